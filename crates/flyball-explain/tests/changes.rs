//! Each "what would change it" from both sides: the change gives the size that it promises, one step less gives the present one.
//! The changed objects are made anew here, so the search isn't checked with itself.

use std::collections::BTreeMap;

use flyball_core::history::History;
use flyball_core::time::Instant;
use flyball_explain::change::{Change, Kind};
use flyball_explain::input::bundle::Bundle;
use flyball_explain::input::inputs::Inputs;
use flyball_explain::input::situation::{Memory, Situation};
use flyball_explain::report::explanation::Explanation;
use flyball_hpa::settings::Controller;
use flyball_testkit::cases;
use serde_json::{Value, json};

/// Situations that are tried.
const SITUATIONS: u64 = 10_000;
/// How many changes of each subject must be suggested: about half of the counts when these were set.
const CHANGES_MIN: [(&str, u64); 6] = [
    ("load", 5000),
    ("spec.minReplicas", 130),
    ("spec.maxReplicas", 600),
    ("spec.metrics[0].resource.target.averageUtilization", 100),
    ("spec.behavior.scaleUp.tolerance", 100),
    ("spec.behavior.scaleDown.tolerance", 3),
];
const NOW: i64 = 1_800_000_000_000;

/// A workload with one processor metric. All pods that report use the same.
#[derive(Clone, Copy, Debug)]
pub struct World {
    replicas: i64,
    silent: i64,
    percent: i64,
    target: i64,
    min: i64,
    max: i64,
}

impl World {
    /// One of many worlds.
    pub fn new(seed: u64) -> Self {
        let mut state = seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) | 1;
        let mut between = |low: i64, high: i64| {
            state ^= state << 13;
            state ^= state >> 7;
            state ^= state << 17;
            low + (state % (high - low + 1) as u64) as i64
        };
        let replicas = between(1, 12);
        Self {
            replicas,
            silent: between(0, 2).min(replicas - 1),
            percent: between(0, 250),
            target: between(10, 120),
            min: between(1, 4),
            max: between(4, 30),
        }
    }

    fn situation(self, change: impl FnOnce(&mut Value)) -> Situation {
        let mut hpa = json!({
            "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web", "namespace": "ns"},
            "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
                "minReplicas": self.min, "maxReplicas": self.max,
                "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": self.target}}}],
            },
        });
        change(&mut hpa["spec"]);
        let deployment = json!({
            "apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web", "namespace": "ns"},
            "spec": {"replicas": self.replicas, "selector": {"matchLabels": {"app": "web"}}},
            "status": {"replicas": self.replicas},
        });
        let metadata = |number: i64| json!({"name": format!("web-{number}"), "namespace": "ns", "labels": {"app": "web"}});
        let pods = (0..self.replicas).map(|number| {
            json!({
                "apiVersion": "v1",
                "kind": "Pod",
                "metadata": metadata(number),
                "spec": {
                    "containers": [{"name": "app", "resources": {"requests": {"cpu": "1"}}}],
                },
                "status": {
                    "phase": "Running",
                    "startTime": "2026-01-01T00:00:00Z",
                    "conditions": [
                        {
                            "type": "Ready",
                            "status": "True",
                            "lastTransitionTime": "2026-01-01T00:00:09Z",
                        },
                    ],
                },
            })
        });
        let samples = (self.silent..self.replicas).map(|number| {
            json!({
                "metadata": metadata(number),
                "timestamp": "2027-01-15T07:59:50Z",
                "window": "15s",
                "containers": [
                    {"name": "app", "usage": {"cpu": format!("{}m", self.percent * 10)}},
                ],
            })
        });
        let list =
            json!({"kind": "PodMetricsList", "metadata": {}, "items": samples.collect::<Vec<_>>()});
        let objects = [hpa, deployment, list].into_iter().chain(pods);
        let settled = History {
            recommendations: Some(Vec::new()),
            ..History::default()
        };
        let bundle = Bundle::new(objects);
        let found = bundle.situation(
            None,
            Instant(NOW),
            Controller::default(),
            Memory::Known(settled),
        );
        found.expect("the objects are sound")
    }

    /// The size after `change` has the value `value`.
    fn size_with(self, change: &Change, value: i64) -> Option<i32> {
        let field = change.said.field.clone().unwrap_or_default();
        let situation = match change.kind {
            Kind::Load => Self {
                percent: value,
                ..self
            }
            .situation(|_| {}),
            Kind::Setting => self.situation(|spec| set(spec, &field, value)),
            Kind::Time => return None,
        };
        Inputs::new(&situation).size()
    }
}

/// Sets a field of the specification as a user would.
fn set(spec: &mut Value, field: &str, value: i64) {
    match field.trim_start_matches("spec.") {
        name @ ("minReplicas" | "maxReplicas") => spec[name] = value.into(),
        "metrics[0].resource.target.averageUtilization" => {
            spec["metrics"][0]["resource"]["target"]["averageUtilization"] = value.into();
        }
        // Without a behavior the tolerance is that of the controller, which is what a change of 0 steps means.
        "behavior.scaleUp.tolerance" => {
            spec["behavior"] = json!({"scaleUp": {"tolerance": format!("{value}m")}});
        }
        "behavior.scaleDown.tolerance" => {
            spec["behavior"] = json!({"scaleDown": {"tolerance": format!("{value}m")}});
        }
        other => unreachable!("no change has the field {other}"),
    }
}

#[test]
fn a_change_gives_another_size_and_one_step_less_does_not() {
    let mut checked: BTreeMap<String, u64> = BTreeMap::new();

    for seed in 0..cases(SITUATIONS) {
        let world = World::new(seed);
        let explanation = Explanation::new(&world.situation(|_| {}));

        for change in explanation
            .changes
            .iter()
            .filter(|change| change.kind != Kind::Time)
        {
            let with = world.size_with(change, change.value);
            let without = world.size_with(change, change.without_effect);

            let case = format!("seed {seed}, {world:?}: {}", change.said.text);
            assert_eq!(with, Some(change.replicas), "{case}");
            assert_ne!(with, explanation.to, "{case}");
            assert_eq!(without, explanation.to, "{case}");

            let subject = change.said.field.as_deref().unwrap_or("load");
            *checked.entry(subject.to_owned()).or_default() += 1;
        }
    }

    // Without this, the test would pass if no change were ever suggested.
    for (subject, least) in CHANGES_MIN {
        let count = checked.get(subject).copied().unwrap_or(0);
        assert!(
            count >= cases(least),
            "too few changes of {subject}: {checked:?}"
        );
    }
}
