//! apps/v1 DaemonSet. It is only stored, because it gets no pods here. Source:
//! registry/apps/daemonset/strategy.go, apps/v1 defaults.go `SetDefaults_DaemonSet`.

use flyball_api::object;
use flyball_api::object::{default_field, fields};
use flyball_manifest::kind::{Codec, Defaults, Kind, Strategy, Version};
use flyball_manifest::schema::zero::Zeros;
use flyball_manifest::schema::{Gvk, Schema, zero};
use serde_json::{Value, json};

use super::pod_template;

/// The annotation with the template's generation in the served form, for older clients.
const ANNOTATION: &str = "deprecated.daemonset.template.generation";
const GENERATION: &str = "templateGeneration";

#[derive(Debug)]
struct DaemonSet;

pub(super) fn kind() -> Kind {
    let kind = Kind::new("apps", "v1", "DaemonSet", DaemonSet)
        .short(&["ds"])
        .in_all()
        .with_status();
    let version = Version {
        name: "v1".into(),
        codec: Some(Codec {
            decode: |object| Ok(decode(object)),
            encode,
            defaults: Defaults::Stored,
        }),
    };
    Kind {
        versions: vec![version],
        ..kind
    }
}

/// The template's generation is a field in the stored form and an annotation in the served one.
fn decode(mut object: Value) -> Value {
    let annotations = object.pointer_mut("/metadata/annotations");
    let text = annotations.and_then(|annotations| annotations.as_object_mut()?.remove(ANNOTATION));
    let generation = text.and_then(|text| text.as_str()?.parse::<i64>().ok());
    if let Some(generation) = generation {
        object::child(&mut object, "spec").insert(GENERATION.to_owned(), generation.into());
    }
    object
}

fn encode(object: &Value) -> Value {
    let mut served = object.clone();
    let generation = object::child(&mut served, "spec").remove(GENERATION);
    let annotations = object::child(&mut served, "metadata")
        .entry("annotations")
        .or_insert_with(|| json!({}));
    let text = generation.unwrap_or_else(|| 0.into()).to_string();
    fields(annotations).insert(ANNOTATION.to_owned(), text.into());
    served
}

impl Strategy for DaemonSet {
    fn default(&self, object: &mut Value) {
        let spec = object::child(object, "spec");
        default_field(spec, "revisionHistoryLimit", 10);
        let update = fields(spec.entry("updateStrategy").or_insert_with(|| json!({})));
        default_field(update, "type", "RollingUpdate");
        if update["type"] == "RollingUpdate" {
            let rolling = update.entry("rollingUpdate").or_insert_with(|| json!({}));
            default_field(fields(rolling), "maxUnavailable", 1);
            default_field(fields(rolling), "maxSurge", 0);
        }
        pod_template::default_template(object);
    }

    fn empty_status(&self) -> Option<Value> {
        Some(json!({
            "currentNumberScheduled": 0,
            "numberMisscheduled": 0,
            "desiredNumberScheduled": 0,
            "numberReady": 0,
        }))
    }

    fn prepare_create(&self, object: &mut Value) {
        object::child(object, "spec").insert(GENERATION.to_owned(), 1.into());
    }

    fn prepare_update(&self, object: &mut Value, old: &Value) {
        let changed = template(object) != template(old);
        let before = old
            .pointer("/spec/templateGeneration")
            .and_then(Value::as_i64);
        let generation = before.unwrap_or(0) + i64::from(changed);
        object::child(object, "spec").insert(GENERATION.to_owned(), generation.into());
    }
}

/// The template in its stored form.
fn template(object: &Value) -> Option<Value> {
    let mut template = object.pointer("/spec/template")?.clone();
    let kind = Schema::builtin().kind(Gvk::new("apps", "v1", "DaemonSet"))?;
    let node = kind.field("spec")?.field("template")?;
    zero::omit(node, &mut template, Zeros::All);
    zero::write(node, &mut template);
    Some(template)
}
