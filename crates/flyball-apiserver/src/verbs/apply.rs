//! PATCH with a server-side apply. Source: apiserver handlers/patch.go `applyPatcher`.

use bytes::Bytes;
use flyball_api::object;
use serde_json::Value;

use super::{Call, WholeResponse};
use crate::body::{self, Strictness};
use crate::refusal::Refusal;
use crate::registry::{Asked, Part};
use crate::{apply, negotiation};

const YAML: &str = "application/apply-patch+yaml";

impl Call {
    /// Whether the body is a server-side apply.
    pub(super) fn applies(&self) -> bool {
        negotiation::content_type(&self.headers) == YAML
    }

    pub(super) async fn apply(&self, part: Part, body: &Bytes) -> Result<WholeResponse, Refusal> {
        let (mode, _) = self.write_options("PatchOptions")?;
        let config = configuration(body)?;
        let place = self.place();
        let asked = Asked {
            is_apply: true,
            ..self.asked(mode)
        };

        let make = |current: Option<&Value>| {
            if current.is_none() && !asked.part.is_empty() {
                return Err(Refusal::not_found(self.kind.subject(place.name)));
            }

            let write = self.api.registry.write(&self.kind, part, asked);
            let mut applied = apply::apply(write, self.query.flag("force"), current, &config)?;
            let uid = object::uid(&applied);
            if current.is_none() && !uid.is_empty() {
                let why = format!(
                    "uid mismatch: the provided object specified uid {uid}, and no existing object was found"
                );
                return Err(Refusal::conflict(self.kind.subject(place.name), &why));
            }

            let expected = self.expected(current);
            let text = applied.to_string();
            let (mut object, _) = expected.decode(text.as_bytes(), Strictness::Ignore)?;
            let managers = applied["metadata"]["managedFields"].take();
            apply::set_managed(&mut object, managers);
            if self.kind.custom.is_some() {
                applied["metadata"].take();
                keep_nulls(&mut object, &applied);
            }
            Ok(self.kept(self.named_as_asked(object)?, current))
        };

        let updated = self.api.registry.update(place, part, asked, make).await?;
        Ok(super::write::updated_answer(updated, Vec::new()))
    }
}

/// Puts the nulls of an applied object back. Upstream only removes those that a client sends, and then finds them invalid.
fn keep_nulls(object: &mut Value, applied: &Value) {
    match (object, applied) {
        (Value::Object(fields), Value::Object(applied)) => {
            for (name, value) in applied {
                if value.is_null() {
                    fields.entry(name).or_insert(Value::Null);
                } else if let Some(field) = fields.get_mut(name) {
                    keep_nulls(field, value);
                }
            }
        }
        (Value::Array(items), Value::Array(applied)) => {
            for (item, value) in items.iter_mut().zip(applied) {
                keep_nulls(item, value);
            }
        }
        _ => {}
    }
}

/// The configuration in a body.
///
/// # Errors
/// 400 if it is not a YAML mapping.
pub(super) fn configuration(body: &Bytes) -> Result<Value, Refusal> {
    let config = body::yaml(body).map_err(|refusal| {
        Refusal::bad_request(refusal.message.replacen(
            "error converting YAML to JSON",
            "error encoding patch",
            1,
        ))
    })?;
    if config.is_object() || config.is_null() {
        return Ok(config);
    }
    let found = flyball_manifest::schema::decode::json_kind(&config);
    let why = "while decoding JSON: json: cannot unmarshal";
    Err(Refusal::bad_request(format!(
        "error decoding patch: error unmarshaling JSON: {why} {found} into Go value of type map[string]interface {{}}"
    )))
}
