//! Converts an autoscaler to another version, without adding fields that the author has not
//! written.

use std::collections::BTreeMap;

use flyball_api::autoscaling::annotations::{BEHAVIOR, METRICS, drop_round_trip};
use flyball_api::autoscaling::v1::{self, convert as between};
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::defaults::complete_behavior;
use flyball_api::gates::{Gate, Gates};
use flyball_api::meta::ObjectMeta;
use flyball_api::options::names::OPTIONS;
use flyball_api::options::scale_down::{MANAGE_SCALE_DOWN, ManagedScaleDown};
use flyball_api::options::{Annotated, SYNC_PERIOD};
use serde::de::{DeserializeOwned, Error as _};
use serde_json::{Error, Value, json};

use super::{KIND, REMOVED, TWIN, first_beta};
use crate::object;
use crate::schema::{Gvk, Schema};

const V1: &str = "autoscaling/v1";
const V2: &str = "autoscaling/v2";
const PERIOD: &str = "syncPeriodSeconds";

/// The version to convert manifests to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// `autoscaling/v1`.
    V1,
    /// `autoscaling/v2`.
    V2,
    /// `autoscaling.flyball.dev/v2`.
    Twin,
}

impl Target {
    pub(super) const fn api_version(self) -> &'static str {
        match self {
            Self::V1 => V1,
            Self::V2 => V2,
            Self::Twin => TWIN,
        }
    }
}

/// What a conversion changes besides the version, as a sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Difference {
    /// The same setting is written in another way.
    Form(String),
    /// The autoscaler can scale differently.
    Loss(String),
}

/// Whether objects of this version can be read.
pub(super) fn is_known(api_version: &str) -> bool {
    let removed = REMOVED.iter().map(|(version, _)| *version);
    removed
        .chain([V1, V2, TWIN])
        .any(|known| known == api_version)
}

/// Converts a valid object of a known version to `target`, and reports what changes.
///
/// # Errors
/// The object can't be read, so it is not valid.
pub(super) fn convert(
    source: &Value,
    api_version: &str,
    target: Target,
    gates: Gates,
) -> serde_json::Result<(Value, Vec<Difference>)> {
    let mut object = source.clone();
    let mut differences = Vec::new();
    if api_version == first_beta::VERSION {
        first_beta::to_second(&mut object);
        if !source["metadata"]["annotations"][BEHAVIOR].is_null() {
            differences.push(Difference::Loss(format!(
                "the annotation {BEHAVIOR} is lost; first write its settings into spec.behavior"
            )));
        }
    }
    match (api_version == V1, target) {
        (true, Target::V1) => {}
        (true, _) => object = from_first(&object, &mut differences)?,
        (false, Target::V1) => object = to_first(&object, &mut differences)?,
        (false, _) => drop_annotations(&mut object, &mut differences),
    }

    let has_period = target == Target::Twin || gates.enabled(Gate::ConfigurableSyncPeriod);
    if !has_period && let Some(period) = object::child(&mut object, "spec").remove(PERIOD) {
        differences.extend(annotate_period(&mut object, &period));
    }

    if target == Target::Twin {
        object::child(&mut object, "spec")
            .values_mut()
            .for_each(quote_fractions);
    }
    differences.extend(match (api_version == TWIN, target == Target::Twin) {
        (false, true) => unmanaged_scale_down(&object),
        (true, false) => ignored_options(&object),
        _ => None,
    });

    if source.get("apiVersion").is_some() {
        object["apiVersion"] = target.api_version().into();
    }
    Ok((object, differences))
}

/// Most servers don't know the field, so the period becomes an annotation, as with `flyball adopt`.
fn annotate_period(object: &mut Value, period: &Value) -> Option<Difference> {
    let seconds = period.as_i64()?;
    object["metadata"]["annotations"][SYNC_PERIOD] = seconds.to_string().into();

    Some(Difference::Form(format!(
        "spec.{PERIOD} becomes the annotation {SYNC_PERIOD}, which needs Flyball in the mode assist or replace"
    )))
}

/// Only assist mode manages the scale-down that `selectPolicy: Disabled` takes from the controller.
fn unmanaged_scale_down(twin: &Value) -> Option<Difference> {
    ManagedScaleDown::of(&Annotated::of(&read("v2", twin).ok()?))?;

    Some(Difference::Loss(format!(
        "the twin would never scale down, because it ignores the annotation {MANAGE_SCALE_DOWN}; \
         first remove that, and `selectPolicy: Disabled`"
    )))
}

/// Flyball's controller always scales a twin, but an HPA only in some modes.
fn ignored_options(hpa: &Value) -> Option<Difference> {
    let annotations = &hpa["metadata"]["annotations"];
    let set = OPTIONS
        .iter()
        .filter(|name| **name != MANAGE_SCALE_DOWN && !annotations[name].is_null());
    let set: Vec<_> = set.copied().collect();

    (!set.is_empty()).then(|| {
        Difference::Loss(format!(
            "Kubernetes' controller ignores {}; unless Flyball has replaced that controller, the HPA would scale differently",
            set.join(", ")
        ))
    })
}

/// CustomResourceDefinitions accept integers and strings for quantities. No other value of the spec
/// can have decimals.
fn quote_fractions(value: &mut Value) {
    match value {
        Value::Number(number) if number.is_f64() => *value = number.to_string().into(),
        Value::Array(items) => items.iter_mut().for_each(quote_fractions),
        Value::Object(fields) => fields.values_mut().for_each(quote_fractions),
        _ => {}
    }
}

/// Reads an object as a server does, and removes nulls.
fn read<T: DeserializeOwned>(version: &str, object: &Value) -> serde_json::Result<T> {
    let gvk = Gvk::new("autoscaling", version, KIND);
    let survey = Schema::proposed().survey(gvk, object.to_string().as_bytes());
    T::deserialize(survey.map_err(Error::custom)?.object)
}

/// Whether an object of version 1 has metrics that a server can't read. It then uses a cpu
/// utilization of 80% instead.
pub(super) fn has_unread_metrics(source: &Value) -> bool {
    let Ok(mut first) = read::<v1::HorizontalPodAutoscaler>("v1", source) else {
        return false;
    };
    let metrics = first.metadata.annotations.get(METRICS);
    let is_empty = metrics.is_none_or(|text| text.trim() == "[]");
    // With a cpu utilization, there are at least two metrics if the others can be read.
    first.spec.target_cpu_utilization_percentage = Some(1);
    !is_empty && between::to_v2(first).spec.metrics.len() == 1
}

/// Converts version 1 to version 2.
fn from_first(source: &Value, differences: &mut Vec<Difference>) -> serde_json::Result<Value> {
    let first: v1::HorizontalPodAutoscaler = read("v1", source)?;
    let has_target = first.spec.target_cpu_utilization_percentage.is_some();
    let annotated = |key: &str| first.metadata.annotations.contains_key(key);
    let metrics = annotated(METRICS);
    let behavior = annotated(BEHAVIOR);
    let mut second = between::to_v2(first);
    // This is the default, which a server adds.
    if !has_target && !metrics {
        second.spec.metrics.clear();
    }
    if behavior && second.spec.behavior.is_none() {
        differences.push(Difference::Form(format!(
            "the annotation {BEHAVIOR} is invalid and is left out, as on a server"
        )));
    }
    let spec = json!(second.spec);
    let status = json!(second.status);
    let annotations = &second.metadata.annotations;
    Ok(assembled(source, annotations, spec, status))
}

/// Converts version 2 to version 1.
fn to_first(source: &Value, differences: &mut Vec<Difference>) -> serde_json::Result<Value> {
    let mut second: HorizontalPodAutoscaler = read("v2", source)?;
    // A server does not add defaults to the annotation, so it must have them.
    if let Some(behavior) = &mut second.spec.behavior {
        complete_behavior(behavior);
        differences.push(Difference::Form(format!(
            "spec.behavior is stored with its defaults in the annotation {BEHAVIOR}"
        )));
    }
    let first = between::from_v2(&second);
    differences.extend(changed_metrics(&second, &first));
    let spec = json!(first.spec);
    let status = json!(first.status);
    let annotations = &first.metadata.annotations;
    Ok(assembled(source, annotations, spec, status))
}

/// Describes metrics that are lost in version 1, or are different if they are converted back.
fn changed_metrics(
    second: &HorizontalPodAutoscaler,
    first: &v1::HorizontalPodAutoscaler,
) -> Vec<Difference> {
    let mut differences = Vec::new();
    let before = &second.spec.metrics;
    let after = between::to_v2(first.clone()).spec.metrics;
    if first.metadata.annotations.contains_key(METRICS) {
        differences.push(Difference::Form(format!(
            "spec.metrics are stored in the annotation {METRICS}, except for a cpu utilization"
        )));
    }

    for (index, metric) in before.iter().enumerate() {
        if after.contains(metric) {
            continue;
        }
        let is_gone = after.len() < before.len()
            && metric
                .resource
                .as_ref()
                .is_some_and(|source| source.name == "cpu");
        differences.push(Difference::Loss(if is_gone {
            format!("spec.metrics[{index}] is lost: {V1} can only have one cpu utilization")
        } else {
            format!(
                "spec.metrics[{index}].target changes its type or value if you convert it \
                 back: {V1} derives the type from the values"
            )
        }));
    }

    if differences.len() < 2 && after.len() == before.len() && after != *before {
        differences.push(Difference::Form(
            "the order of spec.metrics changes if you convert it back: the cpu utilization is \
             then the last"
                .to_owned(),
        ));
    }
    differences
}

/// Removes the annotations of version 1, which servers don't keep on objects of version 2.
fn drop_annotations(object: &mut Value, differences: &mut Vec<Difference>) {
    let metadata = object::child(object, "metadata");
    let Some(Value::Object(annotations)) = metadata.get_mut("annotations") else {
        return;
    };
    let keys = annotations.keys().map(|key| (key.clone(), String::new()));
    let mut kept = ObjectMeta {
        annotations: keys.collect(),
        ..ObjectMeta::default()
    };
    drop_round_trip(&mut kept);
    annotations.retain(|key, _| {
        let is_kept = kept.annotations.contains_key(key);
        if !is_kept {
            differences.push(Difference::Form(format!(
                "the annotation {key} is left out, because only {V1} uses it"
            )));
        }
        is_kept
    });
    if annotations.is_empty() && !differences.is_empty() {
        metadata.remove("annotations");
    }
}

/// The source with another spec and, if it has one, another status.
fn assembled(
    source: &Value,
    annotations: &BTreeMap<String, String>,
    spec: Value,
    status: Value,
) -> Value {
    let mut object = source.clone();
    annotate(&mut object, annotations);
    object["spec"] = spec;
    if source.get("status").is_some() {
        object["status"] = status;
    }
    object
}

fn annotate(object: &mut Value, annotations: &BTreeMap<String, String>) {
    let metadata = object::child(object, "metadata");
    if annotations.is_empty() {
        metadata.remove("annotations");
    } else {
        metadata.insert("annotations".to_owned(), json!(annotations));
    }
}
