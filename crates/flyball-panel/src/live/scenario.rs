//! Makes a scenario from a running autoscaler: its manifests, and the replica count, the load and
//! the flags in its decisions. The start-up time of pods is not known.

use flyball_api::InputError;
use flyball_core::policy::Settings;
use flyball_manifest::change::owner::copy_owner;
use flyball_trace::record::DecisionRecord;
use flyball_trace::step::{Band, Step};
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

    let loads = seen
        .iter()
        .filter_map(|record| Some((record, Load::of(record)?)));
    let loads: Vec<_> = loads.collect();
    let (Some((first, _)), Some((last, Load { metric, band, .. }))) = (loads.first(), loads.last())
    else {
        return Err(
            "no decision has measured CPU or memory yet, so there is no load to simulate".into(),
        );
    };

    let second = |record: &DecisionRecord| (record.at_ms - first.at_ms) / 1000;
    let steps = loads
        .iter()
        .map(|(record, load)| json!([second(record), format!("{}m", load.usage_milli)]));
    let steps: Vec<_> = steps.collect();

    // The manifest has the present replica count, but the load begins with the first decision.
    target["spec"]["replicas"] = json!(first.from);

    let mut scenario = json!({
        "description": "The recent load of a running autoscaler.",
        // Ten more minutes show the end of a stabilization window.
        "duration": format!("{}s", second(last) + 600),
        "controller": {
            "syncPeriod": format!("{}s", picture::period(seen)),
            "tolerance": band.tolerance_up.0,
            "profile": last.profile,
        },
        "workloads": [{
            "load": {(*metric): {"steps": steps}},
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

/// The usage of the first resource metric in a decision.
struct Load<'r> {
    metric: &'r str,
    usage_milli: i64,
    band: &'r Band,
}

impl<'r> Load<'r> {
    fn of(record: &'r DecisionRecord) -> Option<Self> {
        record.steps.iter().find_map(|step| match step {
            Step::Ratio {
                metric,
                measure,
                band,
                ..
            } => {
                let metric = record.metrics.get(*metric)?;
                (metric.kind == "Resource").then_some(Self {
                    metric: &metric.name,
                    usage_milli: measure.usage_milli,
                    band,
                })
            }
            _ => None,
        })
    }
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
