//! Rollouts that fail, are refused or take long, and the way back.

use serde_json::{Value, json};

use super::questions::add_event;
use super::steps::{add_quota, answer, commands, crashing, ids, install_with_helm};
use super::symptoms::{items, now, of_kind};
use super::{assert_leads, changed, report};

const REVISION: &str = "deployment.kubernetes.io/revision";
const HOUR: i64 = 3600;

/// A time of the day on which the bundle was recorded.
pub(super) fn ago(all: &[Value], seconds: i64) -> Value {
    let now = now(all);
    let (day, clock) = now.as_str().unwrap().split_once('T').unwrap();
    let parts = clock.trim_end_matches('Z').split(':');

    let then = parts.fold(0, |sum, part| 60 * sum + part.parse::<i64>().unwrap()) - seconds;
    assert!(then >= 0, "record the bundle later in the day");
    format!(
        "{day}T{:02}:{:02}:{:02}Z",
        then / HOUR,
        then / 60 % 60,
        then % 60
    )
    .into()
}

/// Four ready pods of revision 1, after a change.
fn deployed(change: impl FnOnce(&mut Vec<Value>)) -> String {
    changed("steady", |all| {
        let created = ago(all, HOUR);
        for pod in items(all, "PodList") {
            pod["metadata"]["creationTimestamp"] = created.clone();
        }

        let set = &mut items(all, "ReplicaSetList")[0];
        set["metadata"]["annotations"] = json!({REVISION: "1"});
        set["spec"]["template"]["spec"]["containers"][0]["image"] = "app:1".into();
        change(all);
    })
}

/// Adds a pod of a further revision, and returns it.
fn add_pod(all: &mut [Value], revision: u8, age: i64, status: Value) -> &mut Value {
    let created = ago(all, age);
    let pods = items(all, "PodList");
    let mut pod = pods[0].clone();

    let metadata = &mut pod["metadata"];
    metadata["name"] = format!("new-{}", pods.len()).into();
    metadata["ownerReferences"][0]["name"] = format!("profile-r{revision}").into();
    metadata["labels"]["pod-template-hash"] = format!("r{revision}").into();
    metadata["creationTimestamp"] = created;
    pod["status"] = status;

    pods.push(pod);
    pods.last_mut().unwrap()
}

fn running(all: &[Value], age: i64, ready: &str) -> Value {
    let since = ago(all, age);
    let ready = json!({"type": "Ready", "status": ready, "lastTransitionTime": since});
    json!({"phase": "Running", "startTime": since, "conditions": [ready]})
}

fn set_progress(all: &mut [Value], reason: &str) {
    of_kind(all, "Deployment")["status"]["conditions"][1]["reason"] = reason.into();
}

#[test]
fn a_rollback_names_the_revision_that_serves() {
    let text = deployed(|all| {
        add_pod(all, 3, 500, crashing());
    });

    assert_leads(&text, "of a stalled rollout");
    assert_leads(&text, "Revision 1 (app:1) has 4 ready pods");
    assert_leads(&text, "rollout undo deployment/profile --to-revision=1");
}

#[test]
fn the_log_is_read_before_the_rollback_deletes_its_pod() {
    let text = deployed(|all| {
        add_pod(all, 2, 500, crashing());
    });

    assert_eq!(ids(&text), json!(["pods-unready", "stalled-rollout"]));
}

#[test]
fn a_rollout_without_pods_has_its_revision() {
    let text = deployed(|all| {
        let deployment = of_kind(all, "Deployment");
        deployment["metadata"]["annotations"] = json!({REVISION: "7"});
        deployment["status"]["conditions"] =
            json!([{"type": "Progressing", "message": "Created new replica set \"profile-r7\""}]);

        all.retain(|one| one["kind"] != "Event");
        for set in ["old from 0 to 4", "profile-r7 from 0 to 1"] {
            let line = format!("Normal ScalingReplicaSet Scaled up replica set {set}");
            add_event(all, "Deployment", &line);
        }
    });

    assert!(answer(&text).contains("rollout of revision 7"));
}

#[test]
fn after_a_rollback_only_helm_4_needs_a_flag() {
    for (operation, needs_flag) in [("Apply", true), ("Update", false)] {
        let text = deployed(|all| {
            add_pod(all, 2, 500, crashing());
            install_with_helm(of_kind(all, "Deployment"), operation);
        });

        assert_leads(&text, "--to-revision=1");
        assert_eq!(answer(&text).contains("--force-conflicts"), needs_flag);
        assert!(!answer(&text).contains("values"));
    }
}

#[test]
fn a_paused_rollout_is_resumed_only_in_the_line_that_undoes_it() {
    let text = deployed(|all| {
        add_pod(all, 2, 500, crashing());
        set_progress(all, "DeploymentPaused");
    });

    assert_leads(&text, "of a paused rollout");
    assert_leads(
        &text,
        "resume deployment/profile && kubectl -n members rollout undo",
    );
    assert!(!commands(&deployed(|all| set_progress(all, "DeploymentPaused"))).contains("resume"));
}

/// Revision 2 has replaced all pods so many seconds ago. `fail` then changes them.
fn after_rollout(age: i64, age_of_first_revision: i64, fail: impl Fn(&mut Vec<Value>)) -> String {
    deployed(|all| {
        let [began, created] = [age, age_of_first_revision].map(|age| ago(all, age));
        let mut sets = items(all, "ReplicaSetList").clone();
        sets[0]["metadata"]["creationTimestamp"] = created;
        let old = sets[0]["metadata"]["name"].as_str().unwrap().to_owned();

        let mut new = sets[0].clone();
        new["metadata"]["name"] = "profile-r2".into();
        new["metadata"]["annotations"] = json!({REVISION: "2"});
        new["metadata"]["creationTimestamp"] = began.clone();
        sets.push(new);
        *items(all, "ReplicaSetList") = sets;

        all.retain(|one| one["kind"] != "Event");
        for change in [
            "up replica set profile-r2 from 0 to 4".to_owned(),
            format!("down replica set {old} from 4 to 0"),
        ] {
            add_event(
                all,
                "Deployment",
                &format!("Normal ScalingReplicaSet Scaled {change}"),
            );
            all.last_mut().unwrap()["lastTimestamp"] = began.clone();
        }

        for pod in items(all, "PodList") {
            pod["metadata"]["ownerReferences"][0]["name"] = "profile-r2".into();
            pod["metadata"]["labels"]["pod-template-hash"] = "r2".into();
            pod["metadata"]["creationTimestamp"] = began.clone();
            pod["status"]["startTime"] = began.clone();
        }
        fail(all);
    })
}

#[test]
fn a_rollout_is_also_named_between_two_crashes() {
    for (times, run, last, state) in [
        (2, 40, 30, "unknown"),
        (3, 40, 30, "failing"),
        (3, 2, 30, "unknown"),
        (3, 40, 130, "unknown"),
    ] {
        let text = after_rollout(280, HOUR, |all| {
            let end = json!({"reason": "Error", "startedAt": ago(all, last + run), "finishedAt": ago(all, last)});
            let status =
                json!({"name": "app", "restartCount": times, "lastState": {"terminated": end}});
            for pod in items(all, "PodList") {
                pod["status"]["containerStatuses"] = json!([status]);
            }
        });

        assert_leads(&text, "after the rollout of revision 2");
        assert_eq!(report(&text)["state"], state, "{times} {run} {last}");
        assert_eq!(commands(&text).contains("undo"), state == "failing");
    }
}

#[test]
fn crashes_soon_after_a_finished_rollout_name_it_and_lead_back_to_a_revision_that_ran() {
    for (age, crashed, first_revision, is_named, is_undone) in [
        (200, 2, HOUR, true, true),
        (200, 1, HOUR, true, false),
        (200, 2, 100, true, false),
        (2000, 2, HOUR, false, false),
    ] {
        let text = after_rollout(age, first_revision, |all| {
            let mut status = crashing();
            status["containerStatuses"][0]["lastState"] =
                json!({"terminated": {"reason": "Error", "finishedAt": ago(all, 20)}});
            for pod in &mut items(all, "PodList")[..crashed] {
                pod["status"] = status.clone();
            }
        });
        let answer = answer(&text);

        assert_eq!(
            answer.contains("less than 4 min after the rollout of revision 2"),
            is_named,
            "{answer}"
        );
        assert_eq!(
            commands(&text).contains("--to-revision=1"),
            is_undone,
            "{answer}"
        );
        assert!(
            answer.contains("ago); first known failure (20 s ago)"),
            "{answer}"
        );
    }
}

#[test]
fn a_failed_hotfix_does_not_lead_back_to_the_revision_that_it_was_to_fix() {
    let text = deployed(|all| {
        let ready = running(all, 2000, "True");
        add_pod(all, 2, 2000, ready);
        add_pod(all, 3, 500, crashing());
    });

    assert!(commands(&text).contains("--to-revision=1"));
}

#[test]
fn a_revision_without_a_known_number_gets_no_rollback() {
    let text = deployed(|all| {
        add_pod(all, 2, 500, crashing());
        items(all, "ReplicaSetList").clear();
    });

    assert!(!commands(&text).contains("undo"));
    assert!(commands(&text).contains("rollout history"));
}

#[test]
fn a_rollout_that_replaces_crashing_pods_is_not_undone() {
    let text = deployed(|all| {
        add_pod(all, 0, 2 * HOUR, crashing());
    });

    assert_eq!(ids(&text), json!(["pods-unready"]));
}

#[test]
fn a_rollout_that_has_left_no_old_pod_is_named_but_not_undone() {
    let text = deployed(|all| {
        set_progress(all, "ReplicaSetUpdated");
        for pod in items(all, "PodList") {
            pod["status"] = crashing();
        }
    });

    assert_leads(&text, "of a stalled rollout");
    assert!(!commands(&text).contains("undo"));
}

#[test]
fn a_workload_from_git_is_reverted_there() {
    for (mark, is_from_git) in [
        ("argocd.argoproj.io/tracking-id", true),
        ("kustomize.toolkit.fluxcd.io/name", true),
        ("meta.helm.sh/release-name", false),
    ] {
        let text = deployed(|all| {
            add_pod(all, 2, 500, crashing());
            of_kind(all, "Deployment")["metadata"]["annotations"] = json!({mark: "shop"});
        });

        assert_eq!(
            answer(&text).contains("Revert the change in Git"),
            is_from_git
        );
        assert_eq!(commands(&text).contains("undo"), !is_from_git);
    }
}

#[test]
fn a_pod_that_has_not_crashed_gets_its_deadline_and_its_startup_probe() {
    for (age, probe_seconds, restarts, is_undone) in [
        (400, 30, 0, false),
        (700, 30, 0, true),
        (1020, 2400, 0, false),
        (1020, 2400, 1, true),
        (2500, 2400, 0, true),
    ] {
        let text = deployed(|all| {
            let mut status = running(all, age, "False");
            status["containerStatuses"] = json!([{"name": "app", "restartCount": restarts}]);
            let probe = json!({"periodSeconds": 1, "failureThreshold": probe_seconds});
            add_pod(all, 2, age, status)["spec"]["containers"][0]["startupProbe"] = probe;
        });

        assert_eq!(commands(&text).contains("undo"), is_undone, "{age} s");
    }
}

#[test]
fn an_expired_rollout_is_never_fine() {
    let text = deployed(|all| set_progress(all, "ProgressDeadlineExceeded"));

    assert_eq!(report(&text)["state"], "failing");
    assert_leads(&text, "has made no progress within its deadline");
}

#[test]
fn a_refused_rollout_gets_room_for_its_surge() {
    let text = deployed(|all| {
        add_quota(all, 0);
        set_progress(all, "ProgressDeadlineExceeded");
        let message = "exceeded quota: team, requested: pods=1, used: pods=14, limited: pods=14";
        of_kind(all, "Deployment")["status"]["conditions"][0] = json!({"type": "ReplicaFailure", "status": "True", "reason": "FailedCreate", "message": message});
    });

    assert_leads(&text, "can't go on, because the quota team allows no more");
    assert_leads(&text, r#"{"pods":"15"}"#);
    assert_eq!(ids(&text), json!(["quota"]));
}

#[test]
fn a_pod_whose_ephemeral_volume_a_quota_refuses_is_blamed_on_that_quota() {
    let text = deployed(|all| {
        let seen = ago(all, 10);
        let metadata = add_pod(all, 1, 600, json!({"phase": "Pending"}))["metadata"].clone();
        let message = "ephemeral volume scratch: create PVC a: persistentvolumeclaims \"a\" is forbidden: exceeded quota: team, \
            requested: requests.storage=50Gi, used: requests.storage=200Gi, limited: requests.storage=200Gi";

        all.push(json!({
            "kind": "Event", "metadata": {"name": "refused", "namespace": metadata["namespace"]},
            "involvedObject": {"kind": "Pod", "name": metadata["name"], "namespace": metadata["namespace"]},
            "type": "Warning", "reason": "FailedBinding", "message": message, "lastTimestamp": seen,
        }));
    });

    assert_leads(&text, "the quota team allows no more volume claims");
    assert_leads(&text, "Raise requests.storage");
}
