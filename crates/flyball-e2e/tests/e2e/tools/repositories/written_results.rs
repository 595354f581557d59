//! For generated manifests and loads, `simulate` gets the numbers that `tune` has printed from the files that it has written.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use serde_json::{Value, json};

use super::{Repository, WEB};

const CASES: usize = 36;

/// The value for a case. The lists differ in their lengths, so the cases combine them in many ways.
fn pick<T: Copy>(case: usize, values: &[T]) -> T {
    values[case % values.len()]
}

fn autoscaler(case: usize) -> Value {
    let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
    let percent = pick(case, &[30, 50, 70, 85, 95]);
    let min = pick(case, &[1, 2, 3, 2, 1, 3, 2]);
    let max = pick(case / 5, &[4, 60]);
    let behavior = json!({"scaleUp": {"stabilizationWindowSeconds": pick(case / 7, &[0, 120])}});

    let version = pick(
        case,
        &[
            "autoscaling/v2",
            "autoscaling/v1",
            "autoscaling/v2beta2",
            "keda.sh/v1alpha1",
        ],
    );
    let mut kind = "HorizontalPodAutoscaler";
    let mut spec = json!({"scaleTargetRef": target, "minReplicas": min, "maxReplicas": max});
    match version {
        "autoscaling/v1" => spec["targetCPUUtilizationPercentage"] = json!(percent),
        "keda.sh/v1alpha1" => {
            kind = "ScaledObject";
            spec = json!({
                "scaleTargetRef": target,
                "minReplicaCount": min,
                "maxReplicaCount": max,
                "advanced": {"horizontalPodAutoscalerConfig": {"behavior": behavior}},
                "triggers": [{"type": "cpu", "metricType": "Utilization", "metadata": {"value": percent.to_string()}}],
            });
        }
        _ => {
            let target = json!({"type": "Utilization", "averageUtilization": percent});
            spec["metrics"] =
                json!([{"type": "Resource", "resource": {"name": "cpu", "target": target}}]);
            spec["behavior"] = behavior;
        }
    }
    json!({"apiVersion": version, "kind": kind, "metadata": {"name": "web"}, "spec": spec})
}

/// An hour with waves and bursts.
fn export(case: usize) -> String {
    let mut text = "minutes,cpu (millicores)\n".to_owned();
    for minute in 0..=60 {
        let burst = if (minute + case) % 19 < 2 { 3000 } else { 0 };
        writeln!(
            text,
            "{minute},{}",
            1500 + (minute + case) % 25 * 130 + burst
        )
        .unwrap();
    }
    text
}

#[test]
fn simulate_gets_the_printed_numbers_from_the_written_files() {
    let mut fields = BTreeSet::new();

    for case in 0..CASES {
        let repository = Repository::new(&[
            ("web.yaml", WEB.split("---").next().unwrap()),
            ("hpa.json", &format!("{:#}", autoscaler(case))),
            ("cpu.csv", &export(case)),
        ]);
        let load = pick(
            case,
            &[
                "cpu.csv",
                pick(case / 12, &["x3", "1500m..x4", "5500m"]),
                "cpu.csv",
            ],
        );
        let run = |command: &str| {
            let ended = repository.flyball(&format!("{command} web.yaml hpa.json --load {load}"));
            assert_eq!(ended.code, 0, "case {case}: {ended:?}");
            ended.out
        };
        let first_line =
            |text: String| -> Value { serde_json::from_str(text.lines().next().unwrap()).unwrap() };

        // A peak allows another target, which would also change the load that `x3` assumes.
        let peak = if load == "x3" { "" } else { "--peak 100" };

        let advice = &first_line(run(&format!("tune {peak} -o json")))["advice"];
        let printed = run(&format!("tune {peak} --write"));
        let simulated = &first_line(run("simulate -o json"))["results"][0];

        for (name, promised) in advice["advised"].as_object().unwrap() {
            assert_eq!(simulated[name], *promised, "case {case}: {name}\n{printed}");
        }
        fields.extend(advice["set"].as_object().unwrap().keys().cloned());
    }

    assert!(
        fields.len() >= 3,
        "only these fields were written: {fields:?}"
    );
}
