//! Finds the field of the scenario that a path of `--set` or `--sweep` means.
//!
//! It accepts short names, the paths that `tune` and `explain` print, and paths in the scenario.

use flyball_advice::cells::policies_of_brief;
use flyball_api::autoscaling;
use flyball_api::json::annotate;
use flyball_api::options::names::is_option;
use flyball_api::options::{PREFIX, SYNC_PERIOD};
use flyball_api::simulation::annotations::{SIMULATION_PREFIX, START_TIME, SimulationAnnotation};
use flyball_manifest::Node;
use flyball_manifest::change::keda::place_in_scaled_object;
use flyball_manifest::change::target_paths;
use flyball_manifest::keda::SCALED_OBJECT;
use flyball_manifest::scaled_workload::container::main_container;
use flyball_scenario::scenario::read::{Document, FIELDS as SCENARIO_FIELDS};
use flyball_scenario::sweep::Axis;
use serde_json::{Value, json};

use super::annotations::AnnotationPath;
use super::names::{manifest_of_workload, selects};
use super::{Source, units};
use crate::exit::UsageError;

/// What a path can be, for an error.
pub(super) const HELP: &str = "a path is a field of the autoscaler (spec.maxReplicas), a field of the scenario (startup), an option (paused), \
    or one of target, min, max, request, tolerance, period, up-window and down-window";

const NO_TARGET: &str =
    "target: the autoscaler has no target in spec.metrics: write the whole path of the field";

const PERIOD: &str = "spec.syncPeriodSeconds";

/// The fields of an HPA's spec that a ScaledObject has under other names.
const OF_HPA: [&str; 5] = [
    "minReplicas",
    "maxReplicas",
    "metrics",
    "behavior",
    "syncPeriodSeconds",
];

/// Gives each change the path and the values that the scenario has for it. Fields are those of the chosen autoscaler, or else of
/// the first one.
pub(super) fn resolve(source: &mut Source, changes: &mut [Axis]) -> Result<(), UsageError> {
    for change in changes.iter_mut() {
        change.path = long_name(&change.path);
    }
    let Some(index) = workload_of(source.document.value(), source.hpa.as_deref()) else {
        return Ok(());
    };

    let lacks_v1_target =
        manifest_of(source, index)["spec"]["targetCPUUtilizationPercentage"].is_null();
    if changes
        .iter()
        .any(|change| needs_v2(&change.path) || change.path == "target" && lacks_v1_target)
    {
        show_as_v2(&mut source.document, index)?;
    }

    // Only the HPA shows which metric is the first, so this comes before its ScaledObject replaces it.
    for change in changes.iter_mut().filter(|change| change.path == "target") {
        change.path =
            target(manifest_of(source, index)).ok_or_else(|| UsageError(NO_TARGET.to_owned()))?;
    }
    for change in changes.iter_mut().filter(|change| change.path == "request") {
        change.path = request(source.document.value(), index)?;
    }
    if changes.iter().any(|change| is_of_keda(&change.path)) {
        restore_scaled_object(source, index)?;
    }

    let manifest = manifest_of(source, index);
    for change in changes {
        // Manifests have got their annotations already.
        let annotation = AnnotationPath::of(&change.path).filter(|_| source.annotated.is_none());
        for value in &mut change.values {
            *value = match &annotation {
                Some(annotation) if annotation.is_listed() => {
                    annotation.text(manifest, value)?.into()
                }
                _ => typed(manifest, &change.path, value.take()),
            };
        }

        let is_of_autoscaler = ["spec", "metadata"].contains(&first_name(&change.path));
        if is_of_autoscaler {
            if manifest["kind"] == SCALED_OBJECT {
                move_into_scaled_object(manifest, change)?;
            }
            change.path.insert_str(0, "hpa.");
        }

        // A path that names no workload belongs to the first one.
        let is_of_workload = is_of_autoscaler
            || source.hpa.is_some() && !SCENARIO_FIELDS.contains(&first_name(&change.path));
        if is_of_workload && index > 0 {
            change.path.insert_str(0, &format!("workloads[{index}]."));
        }

        for value in &mut change.values {
            if let Some(parsed) = of_yaml(&source.document, &change.path, value) {
                *value = parsed;
            }
        }
    }
    Ok(())
}

fn manifest_of(source: &Source, index: usize) -> &Value {
    &source.document.value()["workloads"][index]["hpa"]
}

/// The whole path for a short name.
pub(super) fn long_name(path: &str) -> String {
    let listed = SimulationAnnotation::named(&format!("{SIMULATION_PREFIX}{path}"));
    if let Some(annotation) = listed.filter(|it| it.purpose.is_for_autoscaler()) {
        return format!("metadata.annotations.{}", annotation.name);
    }

    match path {
        "min" => "spec.minReplicas".to_owned(),
        "max" => "spec.maxReplicas".to_owned(),
        "period" => PERIOD.to_owned(),
        "tolerance" => "controller.tolerance".to_owned(),
        "up-window" => "spec.behavior.scaleUp.stabilizationWindowSeconds".to_owned(),
        "down-window" => "spec.behavior.scaleDown.stabilizationWindowSeconds".to_owned(),
        _ if is_option(&format!("{PREFIX}{path}")) => {
            format!("metadata.annotations.{PREFIX}{path}")
        }
        _ if OF_HPA.contains(&first_name(path)) => format!("spec.{path}"),
        _ => path.to_owned(),
    }
}

/// The index of the workload with the autoscaler `hpa`, or else of the first one that has an autoscaler.
fn workload_of(scenario: &Value, hpa: Option<&str>) -> Option<usize> {
    scenario["workloads"]
        .as_array()?
        .iter()
        .position(|workload| selects(hpa, &workload["hpa"]))
}

fn needs_v2(path: &str) -> bool {
    path.starts_with("spec.metrics") || path.starts_with("spec.behavior")
}

/// `tune` and `explain` name the fields of autoscaling/v2, also for a manifest of v1 and for one that leaves out the default metric.
fn show_as_v2(document: &mut Document, index: usize) -> Result<(), UsageError> {
    let manifest = &document.value()["workloads"][index]["hpa"];
    if manifest["kind"] == SCALED_OBJECT || !manifest["spec"]["metrics"][0].is_null() {
        return Ok(());
    }
    // The check of the scenario reports a manifest that can't be read.
    let Ok(stored) = autoscaling::stored(manifest) else {
        return Ok(());
    };

    let fields = if manifest["apiVersion"] == "autoscaling/v1" {
        vec![
            ("apiVersion", json!("autoscaling/v2")),
            ("spec", json!(stored.spec)),
        ]
    } else {
        vec![("spec.metrics", json!(stored.spec.metrics))]
    };
    for (field, value) in fields {
        document
            .set(&format!("workloads[{index}].hpa.{field}"), value)
            .map_err(UsageError)?;
    }
    Ok(())
}

/// The list or object that a text is in YAML, unless the field takes that text itself, as a description does.
fn of_yaml(document: &Document, path: &str, value: &Value) -> Option<Value> {
    let is_always_text = path.contains(".annotations.") || path.contains("].metadata.");
    let text = value.as_str().filter(|_| !is_always_text)?;
    let parsed = Node::of_file(text.as_bytes()).ok()?.to_value();

    let is_accepted = |value: &Value| {
        let mut changed = document.clone();
        changed.set(path, value.clone()).is_ok() && changed.scenario().is_ok()
    };
    let is_nested = parsed.is_array() || parsed.is_object();
    (is_nested && (is_accepted(&parsed) || !is_accepted(value))).then_some(parsed)
}

/// The value in the type that its field has.
fn typed(manifest: &Value, path: &str, value: Value) -> Value {
    // The scenario turns the value of an annotation into a text itself.
    if path.contains(".annotations.") {
        return value;
    }

    let value = units::number(path, &value).unwrap_or(value);

    // KEDA takes only texts in the metadata of a trigger, and a twin takes a decimal quantity only as a text.
    let is_of_twin = manifest["apiVersion"] == autoscaling::TWIN && first_name(path) == "spec";
    let is_text = path.contains("].metadata.") || is_of_twin && value.is_f64();

    match value.as_str() {
        None if is_text => value.to_string().into(),
        Some(text) if !is_text && text.starts_with(['[', '{']) => {
            serde_json::from_str(text).unwrap_or(value)
        }
        Some(text) if path.ends_with(".policies") => policies_of_brief(text).unwrap_or(value),
        _ => value,
    }
}

/// Replaces a field of the HPA with the field of the ScaledObject from which KEDA makes it.
fn move_into_scaled_object(object: &Value, change: &mut Axis) -> Result<(), UsageError> {
    let field = change.path.clone();

    if field == PERIOD {
        change.path = format!("metadata.annotations.{SYNC_PERIOD}");
    } else if OF_HPA.contains(&first_name(field.trim_start_matches("spec."))) {
        for value in &mut change.values {
            (change.path, *value) =
                place_in_scaled_object(object, &field, value).map_err(|why| UsageError(why.0))?;
        }
    }
    Ok(())
}

/// Whether only a ScaledObject has this field.
fn is_of_keda(path: &str) -> bool {
    const OF_KEDA: [&str; 9] = [
        "advanced",
        "cooldownPeriod",
        "fallback",
        "idleReplicaCount",
        "initialCooldownPeriod",
        "maxReplicaCount",
        "minReplicaCount",
        "pollingInterval",
        "triggers",
    ];

    let in_spec = path.trim_start_matches("hpa.").strip_prefix("spec.");
    in_spec.is_some_and(|field| OF_KEDA.contains(&first_name(field)))
}

/// A scenario that was made of manifests has the HPA that KEDA creates. This puts the ScaledObject in its place, if there is one.
fn restore_scaled_object(source: &mut Source, index: usize) -> Result<(), UsageError> {
    let objects = source.simulated_objects().unwrap_or_default();
    let Some(scaled_object) =
        manifest_of_workload(objects, index).filter(|one| one.kind == SCALED_OBJECT)
    else {
        return Ok(());
    };

    // The namespace may be that of the target, and the start that of the load.
    let mut restored = scaled_object.whole();
    let derived = &manifest_of(source, index)["metadata"];
    if let Some(namespace) = derived.get("namespace") {
        restored["metadata"]["namespace"] = namespace.clone();
    }
    if let Some(start) = derived["annotations"].get(START_TIME) {
        annotate(&mut restored, START_TIME, start.clone());
    }

    source
        .document
        .set(&format!("workloads[{index}].hpa"), restored)
        .map_err(UsageError)
}

fn first_name(path: &str) -> &str {
    path.split(['.', '[']).next().unwrap_or_default()
}

/// The path of the first metric's target in the HPA, once `show_as_v2` has given it its default metric.
fn target(manifest: &Value) -> Option<String> {
    if manifest["spec"]["targetCPUUtilizationPercentage"].is_null() {
        target_paths(manifest).into_iter().next()
    } else {
        Some("spec.targetCPUUtilizationPercentage".to_owned())
    }
}

/// The path of the main container's CPU request in the workload with this index.
fn request(scenario: &Value, index: usize) -> Result<String, UsageError> {
    let workload = &scenario["workloads"][index];
    let container = main_container(&workload["hpa"], &workload["deployment"]).ok_or_else(|| {
        UsageError(
            "request: the main container is unknown: write the whole path of the field".to_owned(),
        )
    })?;

    let field = format!("containers[{container}].resources.requests.cpu");
    Ok(format!(
        "workloads[{index}].deployment.spec.template.spec.{field}"
    ))
}
