//! What pods with other requests cost, and which CPU request `tune` suggests.

use flyball_e2e::repository::Repository;
use flyball_testkit::{Dice, cases};
use serde_json::{Value, json};

use super::{advice, cpu_target, export, first_json, manifests, number, printed, simulated, wave};

const SEED: u64 = 1;
pub(super) const DAY: &str = "web.yaml --load cpu.csv";

pub(super) fn requests(cpu: &str) -> Value {
    json!({"requests": {"cpu": cpu, "memory": "1Gi"}})
}

/// These manifests, and a day on which all pods together use from `low` to `high` cores.
pub(super) fn with_day(web: &str, low: f64, high: f64) -> Repository {
    let load = export("cpu (cores)", 86_400, 600, |second| {
        low + (high - low) * wave(second, 86_400)
    });
    Repository::new(&[("web.yaml", web), ("cpu.csv", &load)])
}

#[test]
fn half_as_many_pods_of_twice_the_size_cost_the_same() {
    for case in 0..cases(20) {
        let mut dice = Dice::new(SEED, case);
        let pods = 2 * (1 + dice.below(10));
        let milli = 10 * (1 + dice.below(200));
        let mebibytes = 64 * dice.below(64);

        let [small, large] = [1, 2].map(|size| {
            let amounts = json!({"cpu": format!("{}m", milli * size), "memory": format!("{}Mi", mebibytes * size)});
            manifests(&json!({"requests": amounts}), 5, &json!({"minReplicas": pods / size}))
        });
        let repository = Repository::new(&[("small.yaml", &small), ("large.yaml", &large)]);

        let both = first_json(
            &repository,
            "simulate small.yaml --compare large.yaml --load x1 --price 1",
        );
        let ratio =
            |key: &str| number(&both[1]["results"][0][key]) / number(&both[0]["results"][0][key]);

        assert!(
            (ratio("cost") - 1.0).abs() < 1e-9,
            "seed {SEED}, case {case}"
        );
        assert!(
            (ratio("pod_hours") - 0.5).abs() < 1e-9,
            "seed {SEED}, case {case}"
        );
    }
}

#[test]
fn both_sides_of_a_comparison_get_the_load_of_the_first() {
    let web = |cpu, target| manifests(&requests(cpu), 5, &json!({"metrics": cpu_target(target)}));

    for other in [web("500m", 50), web("1", 25)] {
        let repository = Repository::new(&[("web.yaml", &web("1", 50)), ("other.yaml", &other)]);

        let both = first_json(
            &repository,
            "simulate web.yaml --compare other.yaml --load x3",
        );
        let alone = simulated(&repository, "other.yaml --load 1..3");
        assert_eq!(both[1]["results"][0]["pod_seconds"], alone["pod_seconds"]);

        let notes = repository
            .flyball("simulate web.yaml --compare other.yaml --load x3")
            .error;
        assert!(
            notes.contains("is 1 cpu") && !notes.contains("500m"),
            "{notes}"
        );
    }
}

#[test]
fn set_and_sweep_take_the_request_and_print_what_the_pods_reserve() {
    let repository = with_day(&manifests(&requests("2"), 5, &json!({})), 0.1, 0.2);

    for (flag, has_core_hours) in [
        ("--set request=1", true),
        ("--sweep request=500m,1", true),
        ("--set min=3", false),
    ] {
        let out = printed(&repository, &format!("simulate web.yaml --load 1 {flag}"));
        assert_eq!(out.contains("core-hours"), has_core_hours, "{out}");
    }
}

#[test]
fn a_smaller_request_needs_a_day_of_measured_cpu_and_says_what_that_does_not_show() {
    let repository = with_day(&manifests(&requests("2"), 5, &json!({})), 0.1, 0.2);

    let notes = advice(&repository, DAY)["sizes"]["checks"].to_string();
    assert!(
        notes.contains("Not checked") && notes.contains("how pods start"),
        "{notes}"
    );

    // This is what a cluster gives a user who may not list VPAs.
    repository.write("unread.yaml", "{apiVersion: flyball.dev/v1, kind: UnreadResource, metadata: {name: verticalpodautoscalers}}");
    let blind = advice(&repository, &format!("unread.yaml {DAY}"));
    assert_eq!(blind["sizes"]["held"][0]["rule"], "unread", "{blind}");

    for flags in ["--set duration=6h", "--load-factor 0.5"] {
        assert_eq!(
            advice(&repository, &format!("{DAY} {flags}"))["sizes"]["request"],
            Value::Null
        );
    }
}

#[test]
fn the_request_is_only_written_with_its_flag_and_keeps_its_promise() {
    let web = manifests(&requests("100m"), 5, &json!({"maxReplicas": 8}));
    // The change of the HPA moves the Deployment in the file.
    let (deployment, hpa) = web.split_once("---\n").unwrap();
    let web = format!("{hpa}---\n{deployment}");

    let repository = with_day(&web, 0.5, 1.5);
    let sizes = advice(&repository, DAY)["sizes"].take();

    let out = printed(&repository, &format!("tune {DAY} --write"));
    let without_request = repository.read("web.yaml");
    assert!(
        out.contains("--resize") && without_request != web && without_request.contains("100m"),
        "{out}"
    );

    repository.write("web.yaml", &web);
    printed(&repository, &format!("tune {DAY} --write --resize"));
    assert_eq!(
        repository.read("web.yaml"),
        without_request.replace("100m", sizes["request"]["to"].as_str().unwrap())
    );

    let hours = number(&simulated(&repository, DAY)["pod_hours"]);
    assert!(
        (hours / number(&sizes["after"]["gib_hours"]) - 1.0).abs() < 0.01,
        "{hours} {sizes}"
    );
}
