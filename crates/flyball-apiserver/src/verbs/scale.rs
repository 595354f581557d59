//! The `scale` subresource: autoscaling/v1 Scale over the kinds that have replicas.
//! Source: registry/apps/*/storage `ScaleREST`. Not here: the rule for its count, which is the API crate's.

use std::sync::Mutex;

use bytes::Bytes;
use flyball_api::object;
use flyball_api::scale::Scale;
use flyball_api::selector::{LabelSelector, Selector};
use flyball_api::validation::validate_scale;
use flyball_manifest::field;
use flyball_manifest::kind::SelectorForm;
use flyball_manifest::schema::decode::unreadable;
use flyball_manifest::schema::{Gvk, Schema};
use serde_json::{Map, Value, json};

use super::apply::configuration;
use super::{Call, Content, WholeResponse};
use crate::apply::{self, Write};
use crate::refusal::{Refusal, Subject};
use crate::registry::{Asked, Mode, Part, check_uid};
use crate::{body, negotiation};

pub(super) const SCALE: Gvk<'static> = Gvk::new("autoscaling", "v1", "Scale");

/// What upstream writes into the scale of a custom resource that has no replicas yet.
const UNSET: i32 = i32::MIN;

impl Call {
    pub(super) fn get_scale(&self) -> Result<WholeResponse, Refusal> {
        let entry = self.read_one()?;
        let at = self.scale_pointers();
        if self.kind.custom.is_some() && entry.object.pointer(&at.spec).is_none() {
            let path = at.spec.replace('/', ".");
            let why = format!("the spec replicas field {path:?} does not exist");
            return Err(Refusal::internal(why));
        }
        Ok(WholeResponse::ok(Content::Scale(
            self.scale_of(&entry.object),
        )))
    }

    /// The paths of the scale's fields in this kind.
    fn scale_pointers(&self) -> Pointers {
        let Some(custom) = &self.kind.custom else {
            return Pointers {
                spec: "/spec/replicas".to_owned(),
                status: "/status/replicas".to_owned(),
                selector: "/spec/selector".to_owned(),
            };
        };
        let pointer = |field: &str| match custom.scale[field].as_str() {
            Some(path) => path.replace('.', "/"),
            None => "/ ".to_owned(),
        };
        Pointers {
            spec: pointer("specReplicasPath"),
            status: pointer("statusReplicasPath"),
            selector: pointer("labelSelectorPath"),
        }
    }

    pub(super) async fn put_scale(&self, body: &Bytes) -> Result<WholeResponse, Refusal> {
        let (mode, strictness) = self.write_options("UpdateOptions")?;
        let json = body::json(&negotiation::content_type(&self.headers), body)?;
        let decoded = body::typed(Schema::builtin(), SCALE, &json)?;
        let warnings = body::judged(decoded.strict, strictness, |why| {
            Refusal::bad_request(unreadable(SCALE, why))
        })?;
        let scale = self.named_as_asked(decoded.object)?;
        let make = |current: &Value| {
            check_uid(self.place(), mode, &scale, current)?;
            Ok(self.recorded(current, scale.clone()))
        };
        let answer = self.write_scale(mode, make).await;
        warned(answer, warnings)
    }

    pub(super) async fn patch_scale(&self, body: &Bytes) -> Result<WholeResponse, Refusal> {
        let (mode, strictness) = self.write_options("PatchOptions")?;
        let patch = self.read_patch(body)?;
        let warnings = Mutex::default();
        let make = |current: &Value| {
            let schema = Schema::builtin();
            let patched = patch.apply(current, schema.kind(SCALE))?;
            let decoded = patched.decode(schema, SCALE)?;
            let found = body::judged(decoded.strict, strictness, |why| patched.refusal(why))?;
            *warnings.lock().expect("nobody panics with it") = found;
            let scale = self.named_as_asked(decoded.object)?;
            self.check_scale_uid(&scale, current)?;
            Ok(self.recorded(current, scale))
        };
        let answer = self.write_scale(mode, make).await;
        warned(
            answer,
            warnings.into_inner().expect("nobody panics with it"),
        )
    }

    pub(super) async fn apply_scale(&self, body: &Bytes) -> Result<WholeResponse, Refusal> {
        let (mode, _) = self.write_options("PatchOptions")?;
        let config = configuration(body)?;
        let make = |current: &Value| {
            let is_custom = self.kind.custom.is_some();
            if is_custom && current["metadata"]["managedFields"].is_null() {
                let what = "failed to create manager for existing fields: failed to convert live";
                return Err(unconverted(what, &Value::Null));
            }
            let is_forced = self.query.flag("force");
            let mut applied = apply::apply(self.scale_record(), is_forced, Some(current), &config)?;
            let managers = applied["metadata"]["managedFields"].take();
            let is_same = |part: &str| applied.get(part) == current.get(part);
            if is_custom && !(is_same("spec") && is_same("status")) {
                return Err(unconverted("failed to convert new", &config));
            }
            let decoded = body::typed(Schema::builtin(), SCALE, applied.to_string().as_bytes())?;
            let mut scale = self.named_as_asked(decoded.object)?;
            self.check_scale_uid(&scale, current)?;
            apply::set_managed(&mut scale, managers);
            Ok(scale)
        };
        self.write_scale(mode, make).await
    }

    /// The present write of the scale, for the record of managers.
    fn scale_record(&self) -> Write<'_> {
        apply::scale::write(self.manager(), self.api.registry.clock.now_ms())
    }

    /// `scale` with the record of who has set its fields.
    fn recorded(&self, current: &Value, mut scale: Value) -> Value {
        let managers = apply::record(self.scale_record(), Some(current), &scale);
        apply::set_managed(&mut scale, managers);
        scale
    }

    /// Refuses a patched scale with another uid. For a PUT the storage checks this, but it does not see a patched scale.
    fn check_scale_uid(&self, scale: &Value, current: &Value) -> Result<(), Refusal> {
        let asked = object::uid(scale);
        let found = object::uid(current);
        if asked.is_empty() || asked == found || self.kind.custom.is_some() {
            return Ok(());
        }
        let why = format!(
            "Precondition failed: UID in precondition: {asked}, UID in object meta: {found}"
        );
        let subject = Subject {
            group: &self.kind.group,
            resource: &format!("{}/scale", self.kind.plural),
            name: self.place().name,
        };
        Err(Refusal::conflict(subject, &why))
    }

    /// Writes the replicas of the scale that `make` returns for the current one. Both have a record of their managers.
    async fn write_scale(
        &self,
        mode: Mode,
        make: impl Fn(&Value) -> Result<Value, Refusal> + Send + Sync,
    ) -> Result<WholeResponse, Refusal> {
        let name = self.place().name;
        let update = |current: Option<&Value>| {
            let current = current.ok_or_else(|| Refusal::not_found(self.kind.subject(name)))?;
            let mut scale = self.scale_of(current);
            let managers = apply::scale::of_scale(&self.kind, current);
            apply::set_managed(&mut scale, managers);
            let at = self.scale_pointers().spec;
            let is_custom = self.kind.custom.is_some();
            if is_custom && current.pointer(&at).is_none() {
                scale["spec"]["replicas"] = UNSET.into();
            }

            let scale = make(&scale)?;
            if !is_custom {
                check(&scale, name)?;
            }
            let replicas = scale.pointer("/spec/replicas").cloned();
            let replicas = replicas.unwrap_or_else(|| 0.into());
            if replicas == UNSET {
                let path = at.replace('/', ".");
                let why = format!("the spec replicas field {path:?} cannot be empty");
                return Err(Refusal::bad_request(why));
            }

            let mut new = current.clone();
            let version = &self.version.name;
            let managers = apply::scale::of_object(&self.kind, version, current, &scale);
            apply::set_managed(&mut new, managers);
            set(&mut new, &at, replicas);
            // The scale has the object's resourceVersion, which makes the write conditional.
            match object::meta(&scale, "resourceVersion") {
                "" => object::remove_meta(&mut new, "resourceVersion"),
                revision => object::set_meta(&mut new, "resourceVersion", revision),
            }
            Ok(new)
        };

        let asked = Asked {
            scale: Some(&|object| self.scale_of(object)),
            ..self.asked(mode)
        };
        let updated = self
            .api
            .registry
            .update(self.place(), Part::Main, asked, update)
            .await?;
        Ok(WholeResponse {
            warnings: updated.warnings,
            ..WholeResponse::ok(Content::Scale(self.scale_of(&updated.object)))
        })
    }

    fn scale_of(&self, object: &Value) -> Value {
        let mut metadata = Map::new();
        for field in [
            "name",
            "namespace",
            "uid",
            "resourceVersion",
            "creationTimestamp",
        ] {
            if let Some(value) = object.pointer(&format!("/metadata/{field}")) {
                metadata.insert(field.to_owned(), value.clone());
            }
        }

        let at = self.scale_pointers();
        let number = |pointer: &str| object.pointer(pointer).and_then(Value::as_i64).unwrap_or(0);
        let mut spec = Map::new();
        if number(&at.spec) != 0 {
            spec.insert("replicas".to_owned(), number(&at.spec).into());
        }

        let mut status = Map::new();
        status.insert("replicas".to_owned(), number(&at.status).into());
        let selector = self.selector_text(object.pointer(&at.selector));
        if !selector.is_empty() {
            status.insert("selector".to_owned(), selector.into());
        }

        json!({"kind": "Scale", "apiVersion": "autoscaling/v1", "metadata": metadata, "spec": spec, "status": status})
    }

    fn selector_text(&self, selector: Option<&Value>) -> String {
        let selector = selector.cloned().unwrap_or_else(|| json!({}));
        match self.kind.scale {
            Some(SelectorForm::Map) => {
                let labels = serde_json::from_value(selector).unwrap_or_default();
                Selector::of_labels(&labels).to_string()
            }
            Some(SelectorForm::Text) => selector.as_str().unwrap_or_default().to_owned(),
            Some(SelectorForm::LabelSelector) | None => {
                serde_json::from_value::<LabelSelector>(selector)
                    .ok()
                    .and_then(|parsed| LabelSelector::compile(Some(&parsed)).ok())
                    .map_or_else(String::new, |compiled| compiled.to_string())
            }
        }
    }
}

/// The refusal of an apply that would change the scale of a custom resource, which upstream does not support.
fn unconverted(what: &str, object: &Value) -> Refusal {
    let namespace = object::namespace(object);
    let name = object::name(object);
    let object = format!("{namespace}/{name}; autoscaling/v1, Kind=Scale");
    let why = "request to convert CR to an invalid group/version: autoscaling/v1";
    Refusal::unknown(format!("{what} object ({object}) to proper version: {why}"))
}

fn warned(
    answer: Result<WholeResponse, Refusal>,
    mut warnings: Vec<String>,
) -> Result<WholeResponse, Refusal> {
    match answer {
        Ok(answer) => {
            warnings.extend(answer.warnings);
            Ok(WholeResponse { warnings, ..answer })
        }
        Err(refusal) => Err(refusal.warned(&warnings)),
    }
}

/// JSON pointers into an object.
struct Pointers {
    spec: String,
    status: String,
    selector: String,
}

/// Sets the value at a pointer of field names, creating missing objects.
fn set(object: &mut Value, pointer: &str, value: Value) {
    let mut names = pointer.split('/').skip(1).peekable();
    let mut at = object;
    while let Some(name) = names.next() {
        let fields = object::fields(at);
        if names.peek().is_none() {
            fields.insert(name.to_owned(), value);
            return;
        }
        at = fields.entry(name).or_insert_with(|| json!({}));
    }
}

fn check(scale: &Value, name: &str) -> Result<(), Refusal> {
    let problems = match field::read::<Scale>("<object>", scale) {
        Ok(scale) => validate_scale(&scale),
        Err(problem) => vec![problem],
    };
    if problems.is_empty() {
        return Ok(());
    }
    let subject = Subject {
        group: "autoscaling",
        resource: "Scale",
        name,
    };
    Err(Refusal::invalid(subject, &problems))
}
