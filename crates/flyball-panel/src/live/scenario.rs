//! Makes a scenario from a running autoscaler: its manifests, and the replica count, the load and
//! the flags in its decisions. The start-up time of pods is not known.

use std::collections::BTreeMap;

use flyball_api::InputError;
use flyball_core::policy::Settings;
use flyball_manifest::change::owner::copy_owner;
use flyball_scenario::scenario::of_manifests::measured::{MeasuredLoad, Readings};
use flyball_trace::record::DecisionRecord;
use flyball_trace::step::{Band, Measure, Step};
use serde_json::{Map, Value, json};

use super::picture;

/// Metadata that a server adds.
const ADDED: [&str; 8] = [
    "uid",
    "resourceVersion",
    "generation",
    "creationTimestamp",
    "managedFields",
    "selfLink",
    "ownerReferences",
    "finalizers",
];

/// The scenario as YAML.
///
/// # Errors
/// The target is not a Deployment, or no decision has a load.
pub(super) fn of(
    hpa: Value,
    mut target: Value,
    seen: &[DecisionRecord],
    settings: Option<&Settings>,
) -> Result<String, InputError> {
    if target["kind"] != "Deployment" {
        return Err("only autoscalers of a Deployment can be simulated".into());
    }

    let mut measuring = seen
        .iter()
        .filter_map(|record| Some((record, measures(record).next()?.2)));
    let Some((first, band)) = measuring.next() else {
        return Err("no sync has measured a metric yet, so there is no load to simulate".into());
    };
    let last = measuring.next_back().map_or(first, |(record, _)| record);

    let second = |record: &DecisionRecord| (record.at_ms - first.at_ms) / 1000;
    let mut readings = BTreeMap::<usize, Readings>::new();
    // After an edit of the autoscaler, an index can mean another metric.
    for record in seen {
        let is_current = |index: usize| name(record, index) == name(last, index);
        for (index, measure, _) in measures(record).filter(|it| is_current(it.0)) {
            let reading = (second(record), measure.usage_milli);
            readings.entry(index).or_default().push(reading);
        }
    }
    let MeasuredLoad { load, left_out } = MeasuredLoad::of(&hpa, &target, &readings);
    let subject = format!("The load that Live has seen for {}.", super::name(last));
    let description = [vec![subject], left_out].concat().join(" ");

    // The manifest has the present replica count, but the load begins with the first decision.
    target["spec"]["replicas"] = json!(first.from);

    let mut scenario = json!({
        "description": description,
        // Ten more minutes show the end of a stabilization window.
        "duration": format!("{}s", second(last) + 600),
        "controller": {
            "syncPeriod": format!("{}s", picture::period(seen)),
            "tolerance": band.tolerance_up.0,
            "profile": last.profile,
        },
        "workloads": [{
            "load": load,
            "deployment": as_applied(target),
            "hpa": as_applied(hpa),
        }],
    });
    if let Some(settings) = settings {
        let window = format!("{}s", settings.downscale_window.whole_seconds());
        scenario["controller"]["downscaleStabilization"] = window.into();
    }

    Ok(flyball_manifest::yaml::write(&scenario))
}

/// What each metric of a decision has read, with the metric's index.
fn measures(record: &DecisionRecord) -> impl Iterator<Item = (usize, &Measure, &Band)> {
    record.steps.iter().filter_map(|step| match step {
        Step::Ratio {
            metric,
            measure,
            band,
            ..
        } => Some((*metric, measure, band)),
        _ => None,
    })
}

/// What tells a metric from the others, whatever its target is.
fn name(record: &DecisionRecord, index: usize) -> Option<(&str, &str, Option<&str>)> {
    let metric = record.metrics.get(index)?;
    Some((&metric.kind, &metric.name, metric.container.as_deref()))
}

/// The object without fields that a server or a controller has added.
fn as_applied(mut object: Value) -> Value {
    let stored = object.clone();
    if let Some(fields) = object.as_object_mut() {
        fields.remove("status");
    }
    if let Some(metadata) = object["metadata"].as_object_mut() {
        metadata.retain(|name, _| !ADDED.contains(&name.as_str()));
        if let Some(annotations) = metadata
            .get_mut("annotations")
            .and_then(Value::as_object_mut)
        {
            annotations.retain(|name, _| !is_of_others(name));
        }
        if metadata.get("annotations") == Some(&Map::new().into()) {
            metadata.remove("annotations");
        }
    }
    copy_owner(&stored, &mut object);
    object
}

/// Whether an annotation would change the scenario, or has a copy of the object.
fn is_of_others(annotation: &str) -> bool {
    [
        "flyball.dev/",
        "deployment.kubernetes.io/",
        "kubectl.kubernetes.io/",
    ]
    .iter()
    .any(|prefix| annotation.starts_with(prefix))
}
