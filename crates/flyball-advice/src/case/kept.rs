//! Matches the paths of `--keep` with the fields that advice can change. A field has its path in an HPA, and can have another one in
//! the user's manifest.

use std::collections::BTreeMap;

use flyball_api::options::SYNC_PERIOD;
use flyball_api::simulation::annotations::KEEP;
use flyball_manifest::change::keda::path_in_scaled_object;
use flyball_manifest::change::target_paths;
use flyball_manifest::keda::field_of_scaled_object;
use flyball_manifest::scaled_workload::ScaledWorkload;
use serde_json::Value;

use crate::candidate::{MAXIMUM, MINIMUM};
use crate::sized_value::Resource;

pub(super) const PERIOD: &str = "spec.syncPeriodSeconds";

/// The path of `--keep` that holds everything.
pub const ALL: &str = "all";
/// The path of `--keep` that holds all requests and limits.
pub const ALL_RESOURCES: &str = "resources";

/// One annotation of a namespace is for all its workloads, so these paths need not match a field of each.
const PATHS_OF_SOME_WORKLOADS: [&str; 4] = [
    "spec.metrics",
    "spec.triggers",
    "spec.targetCPUUtilizationPercentage",
    "spec.replicas",
];

/// The targets of an autoscaler by their paths in an HPA, each with its path in the user's manifest.
#[derive(Clone, Debug, Default)]
pub(super) struct FieldNames(BTreeMap<String, String>);

/// Whether a path of `--keep` protects a field of this HPA or ScaledObject, or a resource of its pods, that advice can change.
pub fn keeps_a_field(path: &str, manifest: &Value) -> bool {
    let rules = ["scaleUp", "scaleDown"].into_iter().flat_map(|direction| {
        ["tolerance", "stabilizationWindowSeconds", "policies"]
            .map(|name| format!("spec.behavior.{direction}.{name}"))
    });
    let names = FieldNames::of(manifest);

    let fields = [MINIMUM, MAXIMUM, PERIOD].map(str::to_owned).into_iter();
    let mut fields = fields.chain(rules).chain(names.0.keys().cloned());
    keeps_a_resource(path) || fields.any(|field| names.covers(path, &field))
}

/// Whether a path of `--keep` holds a request or a limit, as `requests.cpu`, `resources` and `containers.app.requests` do.
pub fn keeps_a_resource(path: &str) -> bool {
    let container = path.split('.').nth(1).unwrap_or_default();
    Resource::ALL
        .into_iter()
        .any(|resource| keeps_resource(path, container, resource))
}

/// The path of `--keep` that holds only this resource of one container.
pub fn path_of_resource(container: &str, resource: Resource) -> String {
    format!("containers.{container}.{}", resource.path())
}

pub(crate) fn keeps_resource(path: &str, container: &str, resource: Resource) -> bool {
    let field = resource.path();
    let names = [
        field.to_owned(),
        format!("{ALL_RESOURCES}.{field}"),
        path_of_resource(container, resource),
        format!("containers.{container}.{ALL_RESOURCES}.{field}"),
    ];
    path == ALL || names.iter().any(|name| contains(path, name))
}

/// The paths that the annotations of a workload keep, each with its reason. An owner has said no to something, so a misspelled path
/// keeps everything.
pub(super) fn of_annotations(workload: &ScaledWorkload) -> Vec<(String, String)> {
    let manifest = workload.autoscaler.as_ref().unwrap_or(&Value::Null);
    let is_known = |path: &str| {
        keeps_a_field(path, manifest)
            || PATHS_OF_SOME_WORKLOADS
                .iter()
                .any(|known| contains(known, path))
    };

    let mut kept = Vec::new();
    for (kind, value) in &workload.keep_annotations {
        for path in value
            .split(|letter: char| letter == ',' || letter.is_whitespace())
            .filter(|path| !path.is_empty())
        {
            let asked = format!("the annotation {KEEP} of its {kind} asks for that");
            kept.push(match path {
                _ if path.eq_ignore_ascii_case(ALL) => (ALL.to_owned(), asked),
                "spec.replicas" => (MINIMUM.to_owned(), asked),
                _ if is_known(path) => (path.to_owned(), asked),
                _ => (ALL.to_owned(), format!("the annotation {KEEP} of its {kind} has the unknown path {path}, and so keeps everything")),
            });
        }
    }
    kept
}

impl FieldNames {
    pub(super) fn of(manifest: &Value) -> Self {
        let is_first_version = manifest["apiVersion"] == "autoscaling/v1";
        let with_own_name = |field: String| {
            let of_version =
                is_first_version.then(|| "spec.targetCPUUtilizationPercentage".to_owned());
            let own = path_in_scaled_object(manifest, &field).or(of_version);
            (field.clone(), own.unwrap_or(field))
        };

        Self(
            target_paths(manifest)
                .into_iter()
                .map(with_own_name)
                .collect(),
        )
    }

    /// The first of the user's `paths` that keeps a field.
    pub(super) fn keeping<'p>(&self, paths: &'p [String], field: &str) -> Option<&'p String> {
        paths.iter().find(|path| self.covers(path, field))
    }

    /// Whether a path is that of this field of an HPA, of something that contains it, or of a part of it.
    fn covers(&self, path: &str, field: &str) -> bool {
        let other = match self.0.get(field) {
            Some(target) => Some(target.clone()),
            None if field == PERIOD => Some(format!("metadata.annotations.{SYNC_PERIOD}")),
            None => field_of_scaled_object(field),
        };

        let is_part = |name: &str| {
            path.strip_prefix(name)
                .is_some_and(|it| it.starts_with('['))
        };
        let mut names = other.as_deref().into_iter().chain([field]);
        path == ALL || names.any(|name| contains(path, name) || is_part(name))
    }
}

/// Whether a field is at this path or below it. Only whole names count: `spec.m` would be both bounds and all metrics.
pub(super) fn contains(path: &str, field: &str) -> bool {
    let rest = field.strip_prefix(path.trim_end_matches('.'));
    rest.is_some_and(|it| it.is_empty() || it.starts_with(['.', '[']))
}

#[cfg(test)]
mod tests {
    use flyball_manifest::keda::SCALED_OBJECT;
    use serde_json::json;

    use super::*;

    #[test]
    fn a_path_keeps_what_is_below_it_under_either_name() {
        let cpu = json!({"type": "cpu", "metricType": "Utilization", "metadata": {"value": "70"}});
        let list = json!({"type": "redis", "metadata": {"listName": "mail", "listLength": "5"}});
        let manifest = json!({"apiVersion": "keda.sh/v1alpha1", "kind": SCALED_OBJECT, "metadata": {"name": "web"},
            "spec": {"scaleTargetRef": {"name": "web"}, "minReplicaCount": 1, "triggers": [cpu, list]}});

        // KEDA sorts the metrics by their types.
        let fields = [
            "spec.metrics[0].external.target.averageValue",
            "spec.metrics[1].resource.target.averageUtilization",
            "spec.behavior.scaleUp.policies",
            MAXIMUM,
        ];
        for (path, expected) in [
            (
                "spec.triggers[0].metadata.value",
                [false, true, false, false],
            ),
            ("spec.triggers[1]", [true, false, false, false]),
            ("spec.triggers", [true, true, false, false]),
            ("spec.metrics[0]", [true, false, false, false]),
            ("spec.advanced", [false, false, true, false]),
            (
                "spec.behavior.scaleUp.policies[0].value",
                [false, false, true, false],
            ),
            ("spec.maxReplicaCount", [false, false, false, true]),
            ("spec.triggers[0].metadata.valeu", [false; 4]),
            ("spec.triggers[2]", [false; 4]),
            ("spec.m", [false; 4]),
            ("spec.maxReplica", [false; 4]),
            ("spec.behavior.scale", [false; 4]),
        ] {
            let names = FieldNames::of(&manifest);
            assert_eq!(fields.map(|it| names.covers(path, it)), expected, "{path}");
            assert_eq!(
                keeps_a_field(path, &manifest),
                expected.contains(&true),
                "{path}"
            );
        }
    }
}
