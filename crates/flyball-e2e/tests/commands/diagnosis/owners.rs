//! Operators that control an autoscaler or its target, and deploys that reset the replicas.

use serde_json::{Value, json};

use super::questions::{add_event, assert_says};
use super::{assert_leads, changed, output, report};

pub(super) fn set_owner(all: &mut [Value], kind: &str, owner: &str) {
    let object = all.iter_mut().find(|one| one["kind"] == kind).unwrap();
    object["metadata"]["ownerReferences"] =
        json!([{"kind": owner, "name": "main", "controller": true}]);
}

#[test]
fn a_step_names_the_owner_of_the_object_that_it_would_change() {
    for (bundle, kind, is_undone) in [
        ("maximum-too-low", "HorizontalPodAutoscaler", true),
        ("maximum-too-low", "Deployment", false),
        ("keda-idle-memory", "ScaledObject", true),
        ("scaled-to-zero-by-hand", "Deployment", true),
    ] {
        let step = report(&changed(bundle, |all| set_owner(all, kind, "Shop")))["next"][0].take();

        assert_eq!(step["command"].is_null(), is_undone, "{step}");
        assert_eq!(
            step.to_string().contains("in Shop main"),
            is_undone,
            "{step}"
        );
    }
}

#[test]
fn an_owner_of_both_objects_is_no_lint_error() {
    for (owner, is_error) in [("Shop", false), ("Other", true)] {
        let text = changed("steady", |all| {
            set_owner(all, "Deployment", "Shop");
            set_owner(all, "HorizontalPodAutoscaler", owner);
        });
        assert_eq!(output("lint", &text).contains("target-owned"), is_error);
    }
}

#[test]
fn a_deployment_at_zero_is_healthy_only_if_its_primary_of_flagger_serves() {
    for (owner, ready, state) in [
        ("Canary", 3, "fine"),
        ("Canary", 0, "off"),
        ("Shop", 3, "off"),
    ] {
        let text = changed("scaled-to-zero-by-hand", |all| {
            let name = format!("{}-primary", all[1]["metadata"]["name"].as_str().unwrap());
            let mut primary = [json!({
                "apiVersion": "apps/v1",
                "kind": "Deployment",
                "metadata": {"name": name, "namespace": all[1]["metadata"]["namespace"]},
                "spec": {"replicas": 3},
                "status": {"readyReplicas": ready},
            })];
            set_owner(&mut primary, "Deployment", owner);
            all.extend(primary);
        });

        let report = report(&text);
        assert_eq!(report["state"], state, "{report}");
        assert_eq!(
            report["next"].to_string().contains("--replicas"),
            owner != "Canary"
        );
    }
}

#[test]
fn no_step_ends_a_pause_of_flagger() {
    let text = changed("keda-paused", |all| {
        let scaled = all
            .iter_mut()
            .find(|one| one["kind"] == "ScaledObject")
            .unwrap();
        scaled["metadata"]["annotations"] = json!({"autoscaling.keda.sh/paused-replicas": "0"});
        scaled["metadata"]["managedFields"] = json!([{"manager": "flagger"}]);
    });

    assert_leads(&text, "Look at the primary");
    assert_eq!(report(&text)["state"], "unknown");
}

/// Each step has a ReplicaSet, and its replicas before and after.
fn deployed(steps: &[(char, i32, i32)]) -> String {
    changed("steady", |all| {
        all[1]["metadata"]["creationTimestamp"] = "2020-01-01T00:00:00Z".into();
        all.retain(|one| one["kind"] != "Event");

        for (set, from, to) in steps {
            let way = if to > from { "up" } else { "down" };
            let line = format!(
                "Normal ScalingReplicaSet Scaled {way} replica set {set} from {from} to {to}"
            );
            add_event(all, "Deployment", &line);
        }
    })
}

#[test]
fn a_reset_that_came_with_a_rollout_is_kept() {
    let text = deployed(&[('a', 6, 1), ('b', 0, 1), ('a', 1, 0)]);

    assert_leads(&text, "from 6 to 1 0 s ago, when a rollout began");
    assert_says(
        "explain -f",
        &text,
        "scaled from 6 to 1, not by the HPA (0 s ago); rollout",
    );
}

#[test]
fn the_steps_of_one_rise_are_one_change() {
    let rises = (2..11).map(|from| ('a', from, from + 1));
    let steps: Vec<_> = rises.chain([('a', 11, 2)]).collect();

    assert_says(
        "explain -f",
        &deployed(&steps),
        "Changes: scaled from 2 to 11, not by the HPA (0 s ago); scaled from 11 to 2,",
    );
}

#[test]
fn no_strategy_of_a_rollout_looks_like_a_reset() {
    let surge = [('b', 0, 1), ('a', 4, 3), ('b', 1, 4), ('a', 3, 0)];
    let no_surge = [('a', 4, 2), ('b', 0, 2), ('a', 2, 0), ('b', 2, 4)];
    let recreate = [('a', 4, 0), ('b', 0, 4), ('b', 4, 0), ('c', 0, 4)];
    let overtaken = [('b', 0, 1), ('a', 4, 1), ('c', 0, 1), ('b', 1, 0)];

    for steps in [surge, no_surge, recreate, overtaken] {
        let report = report(&deployed(&steps));
        assert_eq!(report["state"], "fine", "{steps:?}");
        assert!(!report.to_string().contains("not by the HPA"), "{steps:?}");
    }
}
