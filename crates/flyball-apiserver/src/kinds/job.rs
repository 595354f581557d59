//! batch/v1 Job. It is only stored, and no pods are created. Source:
//! registry/batch/job/strategy.go, batch/v1 defaults.go `SetDefaults_Job`.

use flyball_api::object;
use flyball_api::object::{default_field, fields};
use flyball_manifest::kind::{Dependents, Kind, Strategy};
use serde_json::{Map, Value, json};

use super::pod_template;

const UID: &str = "batch.kubernetes.io/controller-uid";
/// Labels of a job's pods with the job's name: the old and the new key.
const NAMES: [&str; 2] = ["job-name", "batch.kubernetes.io/job-name"];
const UIDS: [&str; 2] = ["controller-uid", UID];

#[derive(Debug)]
struct Job;

pub(super) fn kind() -> Kind {
    let kind = Kind::new("batch", "v1", "Job", Job).in_all().with_status();
    // As for a ReplicationController, dependents stay by default, because v1 clients existed before
    // the garbage collector.
    Kind {
        dependents: Dependents::Stay,
        ..kind
    }
}

impl Strategy for Job {
    fn default(&self, object: &mut Value) {
        let spec = object::child(object, "spec");
        if spec.get("completions").is_none() && spec.get("parallelism").is_none() {
            default_field(spec, "completions", 1);
        }
        default_field(spec, "parallelism", 1);
        default_field(spec, "backoffLimit", 6);
        default_field(spec, "completionMode", "NonIndexed");
        default_field(spec, "suspend", false);
        default_field(spec, "manualSelector", false);
        default_field(spec, "podReplacementPolicy", "TerminatingOrFailed");
        let policy = object.pointer("/spec/template/spec/restartPolicy").cloned();
        pod_template::default_template(object);
        // A job must set the restart policy, so there is no default.
        if let (None, Some(Value::Object(spec))) =
            (policy, object.pointer_mut("/spec/template/spec"))
        {
            spec.remove("restartPolicy");
        }
        copy_labels(object);
    }

    fn prepare_create(&self, object: &mut Value) {
        if object.pointer("/spec/manualSelector") != Some(&Value::Bool(true)) {
            select_own(object);
        }
    }
}

/// Adds labels with the job's name and uid to its pods, and selects them by the uid. Upstream:
/// `generateSelector`.
fn select_own(object: &mut Value) {
    let name = object::name(object).to_owned();
    let uid = object::uid(object).to_owned();
    let spec = object::child(object, "spec");
    let template = spec.entry("template").or_insert_with(|| json!({}));
    let metadata = object::child(template, "metadata");
    let labels = fields(metadata.entry("labels").or_insert_with(|| json!({})));
    for key in NAMES {
        default_field(labels, key, name.as_str());
    }
    for key in UIDS {
        default_field(labels, key, uid.as_str());
    }
    let selector = fields(spec.entry("selector").or_insert_with(|| json!({})));
    let labels = fields(selector.entry("matchLabels").or_insert_with(|| json!({})));
    default_field(labels, UID, uid);
}

/// A job without labels gets those of its template.
fn copy_labels(object: &mut Value) {
    let Some(labels) = object.pointer("/spec/template/metadata/labels").cloned() else {
        return;
    };
    let metadata = object::child(object, "metadata");
    if metadata
        .get("labels")
        .and_then(Value::as_object)
        .is_some_and(Map::is_empty)
    {
        metadata.remove("labels");
    }
    default_field(metadata, "labels", labels);
}
