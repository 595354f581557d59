//! POST, PUT and PATCH of objects. Source: apiserver handlers/{create,update,patch}.go.

use bytes::Bytes;
use flyball_api::object;
use flyball_manifest::schema::decode::{Decoded, Origin, decode_untyped};
use flyball_manifest::schema::node::Node;
use flyball_manifest::schema::order;
use http::StatusCode;
use serde_json::Value;

use super::{Call, Content, WholeResponse};
use crate::body::{self, Expected, Patched, Strictness};
use crate::patch::{self, PatchError};
use crate::refusal::Refusal;
use crate::registry::{Mode, Part, Updated, check_uid};
use crate::{metadata, negotiation};

/// A parsed patch.
pub(super) struct Patch {
    form: Form,
    value: Value,
    /// The problems that strict field validation reports.
    strict: Vec<String>,
}

#[derive(Clone, Copy)]
enum Form {
    Json,
    Merge,
    Strategic,
}

impl Call {
    /// The expected type of a body that replaces `stored`.
    pub(super) fn expected(&self, stored: Option<&Value>) -> Expected<'_> {
        Expected {
            kind: &self.kind,
            version: &self.version,
            schema: self.kind.strategy.schema(stored),
        }
    }

    pub(super) async fn create(&self, body: &Bytes) -> Result<WholeResponse, Refusal> {
        let (mode, strictness) = self.write_options("CreateOptions")?;
        let json = body::json(&negotiation::content_type(&self.headers), body)?;
        let (object, warnings) = self.expected(None).decode(&json, strictness)?;
        let created = self
            .api
            .registry
            .create(&self.kind, self.place().namespace, object, self.asked(mode))
            .await
            .map_err(|refusal| refusal.warned(&warnings))?;
        Ok(updated_answer(created, warnings))
    }

    pub(super) async fn put(&self, part: Part, body: &Bytes) -> Result<WholeResponse, Refusal> {
        let (mode, strictness) = self.write_options("UpdateOptions")?;
        let json = body::json(&negotiation::content_type(&self.headers), body)?;
        let stored = self.api.registry.get(self.place()).ok();
        let expected = self.expected(stored.as_ref().map(|stored| &*stored.object));
        let (object, warnings) = expected.decode(&json, strictness)?;
        let object = self
            .named_as_asked(object)
            .map_err(|refusal| refusal.warned(&warnings))?;
        let make = |current: Option<&Value>| {
            check_uid(self.place(), mode, &object, current.unwrap_or(&Value::Null))?;
            Ok(self.kept(object.clone(), current))
        };
        let updated = self
            .api
            .registry
            .update(self.place(), part, self.asked(mode), make)
            .await
            .map_err(|refusal| refusal.warned(&warnings))?;
        Ok(updated_answer(updated, warnings))
    }

    /// PUT of a namespace's `/finalize`: only the finalizers of the spec change.
    pub(super) async fn finalize(&self, body: &Bytes) -> Result<WholeResponse, Refusal> {
        let json = body::json(&negotiation::content_type(&self.headers), body)?;
        let (object, warnings) = self.expected(None).decode(&json, Strictness::Ignore)?;
        let object = self.named_as_asked(object)?;
        let list = object.pointer("/spec/finalizers").cloned();
        let make = |current: Option<&Value>| {
            let mut new = current
                .cloned()
                .ok_or_else(|| Refusal::not_found(self.kind.subject(self.place().name)))?;
            let spec = object::child(&mut new, "spec");
            match &list {
                Some(list) => spec.insert("finalizers".to_owned(), list.clone()),
                None => spec.remove("finalizers"),
            };
            Ok(new)
        };
        let updated = self
            .api
            .registry
            .update(self.place(), Part::Main, self.asked(Mode::Commit), make)
            .await?;
        Ok(updated_answer(updated, warnings))
    }

    pub(super) async fn patch(&self, part: Part, body: &Bytes) -> Result<WholeResponse, Refusal> {
        let (mode, strictness) = self.write_options("PatchOptions")?;
        let patch = self.read_patch(body)?;
        let mut warnings = Vec::new();
        let make = |current: Option<&Value>| {
            let current =
                current.ok_or_else(|| Refusal::not_found(self.kind.subject(self.place().name)))?;
            let expected = self.expected(Some(current));
            let root = expected.schema.kind(expected.gvk());
            let served = self.served(current);
            let patched = patch.apply(&served, root)?;
            let (object, found) = expected.decode_patched(&patched, strictness)?;
            warnings = found;
            let object = self.named_as_asked(object)?;
            Ok(self.kept(object, Some(current)))
        };
        let updated = self
            .api
            .registry
            .update(self.place(), part, self.asked(mode), make)
            .await;
        let updated = updated.map_err(|refusal| refusal.warned(&warnings))?;
        Ok(updated_answer(updated, warnings))
    }

    /// The spec of a namespace changes only through `finalize`, except for the embedded API server's own controllers.
    pub(super) fn kept(&self, mut object: Value, current: Option<&Value>) -> Value {
        if let Some(current) = current.filter(|_| *self.kind.stored == *"namespaces") {
            object::take_field(&mut object, current, "spec");
        }
        object
    }

    /// Refuses an object whose namespace or name differs from the path.
    pub(super) fn named_as_asked(&self, mut object: Value) -> Result<Value, Refusal> {
        let place = self.place();
        metadata::settle_namespace(&self.kind, &mut object, place.namespace)?;
        body::check_name(&object, place.name)?;
        Ok(object)
    }

    /// The patch of a body by its media type.
    ///
    /// # Errors
    /// 415 for another type, 400 if it is not JSON.
    pub(super) fn read_patch(&self, body: &Bytes) -> Result<Patch, Refusal> {
        let media_type = negotiation::content_type(&self.headers);
        let form = match media_type.as_str() {
            "application/json-patch+json" => Form::Json,
            "application/merge-patch+json" => Form::Merge,
            "application/strategic-merge-patch+json" if self.kind.custom.is_some() => {
                return Err(Refusal::unsupported_media_type(
                    "the body of the request was in an unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml",
                ));
            }
            "application/strategic-merge-patch+json" => Form::Strategic,
            _ => return Err(Refusal::unknown_patch()),
        };

        let Decoded { object, mut strict } =
            decode_untyped(body).map_err(|_| Refusal::bad_request("invalid JSON patch"))?;
        if matches!(form, Form::Json) {
            strict.extend(patch::json::unknown_members(&object));
            for problem in &mut strict {
                problem.insert_str(0, "json patch ");
            }
        }

        Ok(Patch {
            form,
            value: object,
            strict,
        })
    }
}

pub(super) fn updated_answer(updated: Updated, mut warnings: Vec<String>) -> WholeResponse {
    warnings.extend(updated.warnings);
    let code = if updated.created {
        StatusCode::CREATED
    } else {
        StatusCode::OK
    };
    WholeResponse {
        code,
        content: Content::Object(updated.object),
        warnings,
    }
}

impl Patch {
    /// `document` with the patch applied; `root` is its type, if it is built in.
    pub(super) fn apply(
        &self,
        document: &Value,
        root: Option<Node<'_>>,
    ) -> Result<Patched, Refusal> {
        let (patched, origin) = match self.form {
            Form::Strategic => {
                let root = root.ok_or_else(|| refused(patch::strategic::unsupported()))?;
                let merged = patch::strategic::apply(document, &self.value, root);
                (merged.map_err(refused)?, Origin::Merged)
            }
            Form::Json | Form::Merge => {
                let mut patched = document.clone();
                let done = if matches!(self.form, Form::Json) {
                    patch::json::apply(&mut patched, &self.value)
                } else {
                    patch::json::merge(&mut patched, &self.value)
                };
                done.map_err(refused)?;
                (patched, Origin::Document)
            }
        };

        // If the result of a strategic merge can't be decoded, upstream's error shows only the patch.
        let shown =
            (origin == Origin::Merged).then(|| patch::strategic::printed(document, &self.value));

        // Upstream sorts the top-level fields by name, and keeps the order inside them.
        let text = match (&patched, origin) {
            (Value::Object(fields), Origin::Document) => {
                let fields = fields.iter().map(|(name, value)| {
                    let node = root.and_then(|root| root.field(name));
                    format!(
                        "{}:{}",
                        Value::from(name.as_str()),
                        order::text(node, value)
                    )
                });
                format!("{{{}}}", fields.collect::<Vec<_>>().join(","))
            }
            _ => order::text(root, &patched),
        };

        Ok(Patched {
            text,
            shown,
            origin,
            strict: self.strict.clone(),
        })
    }
}

fn refused(error: PatchError) -> Refusal {
    match error {
        PatchError::BadRequest(why) => Refusal::bad_request(why),
        PatchError::TooLarge { .. } => Refusal::too_large_patch(&error.to_string()),
        PatchError::Unprocessable(_) => Refusal::unprocessable_patch(),
        PatchError::Internal(why) => Refusal::unknown(why),
    }
}
