//! The same status as JSON, as a description and as a table: what a form shows gives the same notes in it, and no two answers
//! contradict each other.

use std::collections::BTreeSet;

use flyball_explain::input::bundle::Bundle;
use flyball_explain::input::files;
use flyball_explain::report::{Options, Report};
use flyball_hpa::settings::Controller;
use flyball_manifest::resolve::read::FileOrigin;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

/// The notes whose facts every form has.
const OF_VALUES: [&str; 4] = [
    "negative-metric",
    "metric-overflow",
    "milli-suffix",
    "quantity-unit-suspicious",
];
/// Those that also need the name of an external metric, which a table only has next to a manifest.
const OF_NAMES: [&str; 2] = ["time-divided-by-pods", "lag-capped-by-partitions"];
/// Statements that can't both be true.
const OPPOSITES: [[&str; 2]; 4] = [
    ["clamped-to-max", "clamped-to-min"],
    ["inside-tolerance", "clamped-to-max"],
    ["inside-tolerance", "load-above-target"],
    ["inside-tolerance", "load-below-target"],
];

/// An autoscaler with 2 to 12 replicas and one metric, after a sync that kept its replicas. Amounts are in thousandths.
#[derive(Debug)]
struct Case {
    metric: &'static str,
    value: i64,
    target: i64,
    replicas: i32,
}

impl Case {
    fn is_external(&self) -> bool {
        self.metric != "memory"
    }

    /// The reasons of AbleToScale and ScalingLimited; `None` if the controller would scale up.
    fn reasons(&self) -> Option<[&'static str; 2]> {
        let ratio = self.value as f64 / self.target as f64;
        let wanted = (ratio * f64::from(self.replicas)).ceil();
        match self.replicas {
            _ if (ratio - 1.0).abs() < 0.1 => Some(["ReadyForNewScale", "DesiredWithinRange"]),
            12 if ratio > 1.0 => Some(["ReadyForNewScale", "TooManyReplicas"]),
            _ if ratio > 1.0 => None,
            2 if wanted < 2.0 => Some(["ReadyForNewScale", "TooFewReplicas"]),
            replicas if wanted < f64::from(replicas) => {
                Some(["ScaleDownStabilized", "DesiredWithinRange"])
            }
            _ => Some(["ReadyForNewScale", "DesiredWithinRange"]),
        }
    }

    fn conditions(&self) -> [[&'static str; 3]; 3] {
        let [able, limited] = self.reasons().unwrap_or_default();
        let is_limited = if limited == "DesiredWithinRange" {
            "False"
        } else {
            "True"
        };
        [
            ["AbleToScale", "True", able],
            ["ScalingActive", "True", "ValidMetricFound"],
            ["ScalingLimited", is_limited, limited],
        ]
    }

    fn source(&self, field: &str, milli: i64) -> Value {
        let amount = json!({"type": "AverageValue", "averageValue": format!("{milli}m")});
        if self.is_external() {
            json!([{"type": "External", "external": {"metric": {"name": self.metric}, field: amount}}])
        } else {
            json!([{"type": "Resource", "resource": {"name": self.metric, field: amount}}])
        }
    }

    fn manifest(&self) -> Value {
        json!({
            "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web"},
            "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
                "minReplicas": 2, "maxReplicas": 12, "metrics": self.source("target", self.target),
            },
        })
    }

    fn json(&self) -> String {
        let conditions = self.conditions().map(
            |[kind, status, reason]| json!({"type": kind, "status": status, "reason": reason}),
        );
        let mut hpa = self.manifest();
        hpa["status"] = json!({
            "currentReplicas": self.replicas, "desiredReplicas": self.replicas,
            "currentMetrics": self.source("current", self.value), "conditions": conditions,
        });
        hpa.to_string()
    }

    fn description(&self) -> String {
        let Self {
            metric,
            value,
            target,
            replicas,
        } = self;
        let what = if self.is_external() {
            format!("\"{metric}\" (target average value)")
        } else {
            format!("resource {metric} on pods")
        };
        let conditions = self.conditions().map(|row| row.join("  ")).join("\n  ");
        format!(
            "Name: web\nReference: Deployment/web\nMetrics: ( current / target )\n  {what}: {value}m / {target}m\nMin replicas: 2\n\
             Max replicas: 12\nDeployment pods: {replicas} current / {replicas} desired\nConditions:\n  {conditions}\n"
        )
    }

    fn table(&self) -> String {
        let Self {
            value,
            target,
            replicas,
            ..
        } = self;
        let (before, after) = if self.is_external() {
            ("", " (avg)")
        } else {
            ("memory: ", "")
        };
        format!(
            "NAME REFERENCE TARGETS MINPODS MAXPODS REPLICAS AGE\nweb Deployment/web {before}{value}m/{target}m{after} 2 12 {replicas} 3d\n"
        )
    }
}

fn explained(text: &str) -> Report {
    let mut objects = files::read("text", text.as_bytes(), FileOrigin::Named)
        .expect("it is read")
        .objects;
    files::resolve(&mut objects, |_| None::<()>);
    let options = Options::new(Controller::default());
    Report::new(&Bundle::of_files(objects), "web", &options).expect("it is explained")
}

fn ids(report: &Report) -> BTreeSet<&'static str> {
    report
        .explanation
        .statements()
        .flat_map(|said| said.ids.clone())
        .collect()
}

fn cases() -> impl Strategy<Value = Case> {
    let metric = select(vec![
        "memory",
        "jobs_waiting",
        "edge_latency_p95",
        "s0-kafka-orders",
    ]);
    let target = select(vec![80, 15_000, 250_000, 300_000_000_000]);
    let percent = select(vec![-40, 0, 33, 95, 100, 183, 2157]);
    let cases = (metric, target, percent, select(vec![2, 5, 12])).prop_map(
        |(metric, target, percent, replicas)| Case {
            metric,
            value: target * percent / 100,
            target,
            replicas,
        },
    );
    cases.prop_filter("it would scale up", |case| case.reasons().is_some())
}

proptest! {
    #![proptest_config(ProptestConfig { cases: flyball_testkit::cases(200), rng_seed: RngSeed::Fixed(50), ..ProptestConfig::default() })]

    #[test]
    fn every_form_of_a_status_gets_the_notes_for_what_it_shows(case in cases()) {
        let with_manifest = format!("{}\n{}", case.manifest(), case.table());
        let reports = [case.json(), case.description(), with_manifest, case.table()].map(|text| explained(&text));
        let said = reports.each_ref().map(ids);
        prop_assert_eq!(said[0].contains("negative-metric"), case.value < 0);
        prop_assert_eq!(said[0].contains("lag-capped-by-partitions"), case.metric.contains("kafka") && case.value == case.target);
        for (form, (report, ids)) in reports.iter().zip(&said).enumerate() {
            let text = &report.explanation.answer.text;
            for id in OF_VALUES.iter().chain(&OF_NAMES) {
                let is_shown = form < 3 || OF_VALUES.contains(id);
                prop_assert_eq!(ids.contains(id), is_shown && said[0].contains(id), "{} in form {}: {}", id, form, text);
            }
            prop_assert_eq!(report.explanation.from, Some(case.replicas));
            prop_assert!(report.explanation.to.is_none_or(|to| to == case.replicas), "{}", text);
            let causes = |report: &Report| report.last_sync.as_ref().map_or_default(|last| last.causes.clone());
            prop_assert!(causes(report).is_subset(&causes(&reports[0])), "{}", text);
        }
        let all: BTreeSet<_> = said.iter().flatten().collect();
        for pair in OPPOSITES {
            prop_assert!(!pair.iter().all(|id| all.contains(id)), "{:?}", pair);
        }
    }
}

#[test]
fn several_bundles_are_not_read_as_one_without_a_word() {
    let collected = |name| json!({"kind": "CollectedAutoscaler", "metadata": {"name": name}});
    let notes = |mut objects| files::resolve(&mut objects, |_| None::<()>).1.concat();

    assert_eq!(notes(vec![collected("web")]), "");
    assert!(notes(vec![collected("web"), collected("mail")]).contains("2 bundles"));
}
