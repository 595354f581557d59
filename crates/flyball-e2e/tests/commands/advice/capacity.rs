//! What a pod can serve: its request, whatever higher limit it has.

use flyball_e2e::repository::Repository;
use flyball_testkit::{Dice, cases};
use serde_json::{Value, json};

use super::{advice, cpu_target, export, manifests, number, printed, simulated, wave};

const SEED: u64 = 1;

fn with_limit(limit: Option<&str>, fields: &Value) -> String {
    let mut resources = json!({"requests": {"cpu": "500m"}});
    if let Some(limit) = limit {
        resources["limits"] = json!({"cpu": limit});
    }
    manifests(&resources, 30, fields)
}

#[test]
fn the_capacity_is_the_request_unless_the_limit_is_lower_or_the_user_counts_on_more() {
    let load = export("cpu (cores)", 600, 60, |_| 1.0);

    for (limit, target, flags, expected) in [
        ("2", 100, "x1", 500),
        ("2", 70, "cpu.csv", 500),
        ("500m", 70, "cpu.csv", 400),
        ("2", 120, "x1", 2000),
        ("2", 120, "cpu.csv", 1600),
        ("2", 70, "x1 --capacity 3", 3000),
        ("2", 70, "x1 --peak 60", 500),
        ("2", 70, "x1 --peak 150", 750),
        ("2", 70, "x1 --peak 900", 2000),
        ("2", 70, "x1 --pain unserved", 2000),
    ] {
        let web = with_limit(Some(limit), &json!({"metrics": cpu_target(target)}));
        let repository = Repository::new(&[("web.yaml", &web), ("cpu.csv", &load)]);

        let advice = advice(
            &repository,
            &format!("web.yaml --candidates 1 --load {flags}"),
        );
        assert_eq!(
            advice["today"]["line"]["per_pod_milli"], expected,
            "{limit} {target} {flags}"
        );
    }
}

#[test]
fn pods_that_a_status_shows_at_their_limit_are_overloaded_by_an_unknown_load() {
    for (limit, usage, is_at_limit) in [("1", "1", true), ("500m", "499m", true), ("2", "1", false)]
    {
        let web = with_limit(Some(limit), &json!({"maxReplicas": 4}));
        let (deployment, hpa) = web.split_once("---").unwrap();

        let metric = json!({"type": "Resource", "resource": {"name": "cpu", "current": {"averageValue": usage}}});
        let mut hpa: Value = serde_json::from_str(hpa).unwrap();
        hpa["status"] =
            json!({"currentReplicas": 4, "desiredReplicas": 4, "currentMetrics": [metric]});
        let repository = Repository::new(&[("web.yaml", &format!("{deployment}---\n{hpa}"))]);

        let arguments = "web.yaml --load x1";
        assert!(number(&simulated(&repository, arguments)["overload_seconds"]) >= 1800.0);
        assert!(number(&advice(&repository, arguments)["set"]["spec.maxReplicas"]) > 4.0);

        for command in ["simulate", "tune"] {
            let out = printed(&repository, &format!("{command} {arguments}"));
            assert_eq!(out.contains("true load is unknown"), is_at_limit, "{out}");
            assert_eq!(out.contains("Measure again"), is_at_limit, "{out}");
        }
    }
}

#[test]
fn a_limit_never_turns_advice_against_overload_into_keep_your_settings() {
    let mut advised = 0;

    for case in 0..cases(40) {
        let mut dice = Dice::new(SEED, case);
        let fields = json!({
            "maxReplicas": dice.pick(&[3, 6, 12]),
            "metrics": cpu_target(*dice.pick(&[40, 60, 80, 100])),
        });
        let limit = *dice.pick(&["500m", "600m", "1", "2", "5"]);
        let peak = *dice.pick(&[3.0, 6.0, 12.0]);

        let repository = Repository::new(&[
            ("free.yaml", &with_limit(None, &fields)),
            ("limited.yaml", &with_limit(Some(limit), &fields)),
            (
                "cpu.csv",
                &export("cpu (cores)", 3600, 60, |at| 0.5 + peak * wave(at, 3600)),
            ),
        ]);
        let load = dice.pick(&["x3", "x10", "x5..x1", "cpu.csv"]);

        let free = advice(&repository, &format!("free.yaml --load {load}"));
        let [after, before] =
            ["advised", "today"].map(|it| number(&free[it]["missing_pod_seconds"]));
        if after < before {
            let out = printed(&repository, &format!("tune limited.yaml --load {load}"));
            assert!(
                !out.contains("keep your"),
                "seed {SEED}, case {case}\n{out}"
            );
            advised += 1;
        }
    }
    assert!(advised > 0);
}
