//! The steps that are chosen if several findings meet. The suite's `diagnosis/steps` runs such commands on real servers.

use serde_json::{Value, json};

use super::rollouts::ago;
use super::symptoms::{items, now, of_kind, throttle};
use super::{assert_leads, changed, output, report, unwrapped};

const LONG_AGO: &str = "2020-01-01T00:00:00Z";

pub(super) fn steps(text: &str) -> Vec<Value> {
    let mut steps = report(text)["next"].as_array().unwrap().clone();
    steps.retain(|step| step["id"] != "set-safer-rule");
    steps
}

pub(super) fn ids(text: &str) -> Value {
    steps(text).iter().map(|step| step["id"].clone()).collect()
}

/// All commands of the steps.
pub(super) fn commands(text: &str) -> String {
    let commands = steps(text)
        .into_iter()
        .map(|mut step| step["command"].take());
    commands.collect::<Value>().to_string()
}

pub(super) fn answer(text: &str) -> String {
    unwrapped(&output("explain -f", text))
}

fn add(all: &mut Vec<Value>, mut object: Value) {
    object["apiVersion"] = "v1".into();
    object["metadata"]["namespace"] = all[1]["metadata"]["namespace"].clone();
    all.push(object);
}

pub(super) fn add_event(all: &mut Vec<Value>, mut event: Value) {
    event["kind"] = "Event".into();
    event["involvedObject"]["namespace"] = all[1]["metadata"]["namespace"].clone();
    event["lastTimestamp"] = now(all);
    add(all, event);
}

/// Adds a quota with room for so many further pods.
pub(super) fn add_quota(all: &mut Vec<Value>, room: usize) {
    let used = items(all, "PodList").len() + 10;
    let quota = json!({
        "kind": "ResourceQuota",
        "metadata": {"name": "team"},
        "spec": {"hard": {"pods": (used + room).to_string()}},
        "status": {"used": {"pods": used.to_string()}},
    });
    add(all, quota);
}

/// Makes the first pod the youngest, with this status and without metrics. Returns it.
pub(super) fn fail_new_pod(all: &mut [Value], status: Value) -> &mut Value {
    for pod in items(all, "PodList") {
        pod["metadata"]["creationTimestamp"] = LONG_AGO.into();
    }
    let name = items(all, "PodList")[0]["metadata"]["name"].clone();
    items(all, "PodMetricsList").retain(|one| one["metadata"]["name"] != name);

    let pod = &mut items(all, "PodList")[0];
    pod["metadata"]["creationTimestamp"] = "2021-01-01T00:00:00Z".into();
    pod["status"] = status;
    pod
}

pub(super) fn crashing() -> Value {
    let container = json!({"name": "app", "state": {"waiting": {"reason": "CrashLoopBackOff"}}});
    json!({"phase": "Running", "containerStatuses": [container]})
}

fn unschedulable(message: &str) -> Value {
    let condition = json!({"type": "PodScheduled", "reason": "Unschedulable", "message": message});
    json!({"phase": "Pending", "conditions": [condition]})
}

pub(super) fn set_usage(all: &mut [Value], cpu: &str) {
    for sample in items(all, "PodMetricsList") {
        sample["containers"][0]["usage"]["cpu"] = cpu.into();
    }
}

#[test]
fn after_a_rollout_a_higher_maximum_waits_until_the_pods_are_warm() {
    for (started, is_warming_up) in [("2026-12-29T10:58:00Z", true), (LONG_AGO, false)] {
        let text = changed("maximum-too-low", |all| {
            for pod in items(all, "PodList") {
                pod["status"]["startTime"] = started.into();
            }

            let name = all[1]["spec"]["scaleTargetRef"]["name"].clone();
            for message in [
                "Scaled up replica set new from 1 to 2",
                "Scaled down replica set old from 1 to 0",
            ] {
                let target = json!({"kind": "Deployment", "name": name});
                add_event(
                    all,
                    json!({"reason": "ScalingReplicaSet", "message": message, "involvedObject": target}),
                );
            }
        });

        assert_eq!(ids(&text), json!(["raise-max-replicas"]));
        assert_eq!(answer(&text).contains("warming up"), is_warming_up);
        assert_eq!(commands(&text).contains("maxReplicas"), !is_warming_up);
        let table = output("explain -A -f", &text);
        assert_eq!(table.contains("needs at least"), !is_warming_up, "{table}");
    }
}

#[test]
fn a_maximum_of_many_times_todays_gets_no_command() {
    for (cpu, has_command) in [("800m", true), ("40", false)] {
        let text = changed("maximum-too-low", |all| set_usage(all, cpu));

        assert_eq!(commands(&text).contains("maxReplicas"), has_command);
        assert_eq!(answer(&text).contains("check the target"), !has_command);
    }
}

#[test]
fn the_maximum_is_not_raised_for_killed_pods_far_above_their_memory_request() {
    for (request, has_command) in [("100Mi", true), ("40Mi", false)] {
        let text = changed("maximum-too-low", |all| {
            let end = json!({"reason": "OOMKilled", "startedAt": LONG_AGO, "finishedAt": now(all)});
            let status =
                json!({"name": "app", "restartCount": 4, "lastState": {"terminated": end}});
            for pod in items(all, "PodList") {
                pod["spec"]["containers"][0]["resources"]["requests"]["memory"] = request.into();
                pod["status"]["containerStatuses"] = json!([status]);
            }
        });
        assert_eq!(
            commands(&text).contains("maxReplicas"),
            has_command,
            "{}",
            answer(&text)
        );
    }
}

#[test]
fn the_maximum_is_not_raised_while_added_pods_crash() {
    let text = changed("maximum-too-low", |all| {
        set_usage(all, "5");
        fail_new_pod(all, crashing());
    });

    assert_eq!(ids(&text), json!(["pods-unready"]));
    assert_leads(&text, "--previous");
}

#[test]
fn the_maximum_is_raised_if_a_pod_has_served_before_it_turned_unready() {
    let text = changed("maximum-too-low", |all| {
        let unready = json!({"type": "Ready", "status": "False", "lastTransitionTime": now(all)});
        items(all, "PodList")[0]["status"]["conditions"] = json!([unready]);
    });

    assert!(commands(&text).contains("maxReplicas"));
}

pub(super) fn install_with_helm(object: &mut Value, operation: &str) {
    let metadata = &mut object["metadata"];
    metadata["annotations"]["meta.helm.sh/release-name"] = "shop".into();
    metadata["managedFields"][0]["manager"] = "helm".into();
    metadata["managedFields"][0]["operation"] = operation.into();
}

#[test]
fn a_change_of_a_helm_release_says_what_the_next_upgrade_needs() {
    for (operation, result) in [("Apply", "fails"), ("Update", "undoes it")] {
        let text = changed("maximum-too-low", |all| {
            install_with_helm(&mut all[1], operation);
        });

        let advice = format!(
            "The Helm release shop needs the same change in its values, or the next `helm upgrade` {result}."
        );
        assert_leads(&text, &advice);
        assert!(!answer(&text).contains("--force-conflicts"));
    }
    assert!(!answer(&changed("maximum-too-low", |_| ())).contains("Helm"));
}

#[test]
fn a_higher_maximum_has_no_command_while_new_pods_give_the_usage() {
    for (old_pods, cpu_of_old, has_command) in [(0, "", false), (1, "300m", false), (1, "2", true)]
    {
        let text = changed("maximum-too-low", |all| {
            all[1]["metadata"]["creationTimestamp"] = LONG_AGO.into();
            set_usage(all, "2");
            for sample in &mut items(all, "PodMetricsList")[..old_pods] {
                sample["containers"][0]["usage"]["cpu"] = cpu_of_old.into();
            }

            let started = ago(all, 100);
            for pod in &mut items(all, "PodList")[old_pods..] {
                pod["status"]["startTime"] = started.clone();
            }
        });

        assert_eq!(
            commands(&text).contains("maxReplicas"),
            has_command,
            "{}",
            answer(&text)
        );
    }
}

#[test]
fn a_description_with_a_behavior_gets_the_step_that_needs_no_tolerance() {
    assert_leads(include_str!("behavior.txt"), r#"{"maxReplicas":30}"#);
}

#[test]
fn the_name_of_a_metric_of_keda_is_never_blamed() {
    let begin = "unable to get external metric shop/s0-mail/&LabelSelector{MatchLabels:map[string]string{\
                 scaledobject.keda.sh/name: mail,},}: unable to fetch metrics from external metrics API";

    for (error, phrase) in [
        (
            "the server could not find the descriptor for metric s0-mail",
            "another adapter",
        ),
        (
            "rpc error: no matching metrics found for s0-mail",
            "its ScaledObject",
        ),
    ] {
        let text = format!("ScalingActive  False  FailedGetExternalMetric  {begin}: {error}");
        assert_leads(&text, phrase);
    }
}

#[test]
fn a_quota_is_raised_with_the_maximum_only_if_it_is_too_small() {
    for (room, commands) in [(0, 2), (50, 1)] {
        let text = changed("maximum-too-low", |all| add_quota(all, room));

        let command = steps(&text)[0]["command"].to_string();
        assert_eq!(command.matches("kubectl").count(), commands, "{command}");
        assert!(command.contains("maxReplicas"), "{command}");
    }
}

#[test]
fn a_full_quota_is_no_problem_but_limits_the_way_to_more_pods() {
    for (room, phrase) in [(0, "allows no further pod"), (2, "allows only 6 pods")] {
        let text = changed("steady", |all| add_quota(all, room));

        assert_eq!(report(&text)["state"], "fine");
        assert!(answer(&text).contains(phrase), "{}", answer(&text));
    }
}

#[test]
fn a_quota_that_was_not_read_is_unknown() {
    let mark =
        json!({"kind": "UnreadResource", "metadata": {"name": "resourcequotas"}, "code": 403});
    let text = changed("maximum-too-low", |all| all.push(mark));

    assert_leads(&text, "whether a quota allows that is not known");
}

#[test]
fn throttled_pods_get_a_higher_minimum_while_their_metric_fails() {
    let text = changed("adapter-lacks-the-metric", |all| {
        all[1]["spec"]["metrics"].as_array_mut().unwrap().remove(0);
        all[1]["status"]["currentMetrics"] = Value::Null;
        throttle(all);
    });

    assert!(commands(&text).contains("minReplicas"));
}

#[test]
fn nodes_are_only_advised_if_the_scheduler_lacks_room() {
    for (message, is_advised) in [
        ("0/3 nodes are available: 3 Insufficient cpu.", true),
        (
            "0/3 nodes are available: 3 node(s) had untolerated taint.",
            false,
        ),
    ] {
        let text = changed("steady", |all| {
            fail_new_pod(all, unschedulable(message));
        });
        assert_eq!(answer(&text).contains("Add nodes"), is_advised);
    }
}

#[test]
fn the_reason_of_the_node_autoscaler_is_quoted() {
    let text = changed("steady", |all| {
        let name = fail_new_pod(all, unschedulable(""))["metadata"]["name"].clone();
        let pod = json!({"kind": "Pod", "name": name});
        let message = "max node group size reached";
        add_event(
            all,
            json!({"reason": "NotTriggerScaleUp", "message": message, "involvedObject": pod}),
        );
    });

    assert_leads(&text, "max node group size reached");
}

#[test]
fn a_usual_target_comes_after_a_higher_maximum_and_changes_nothing() {
    let text = changed("maximum-too-low", |all| {
        all[1]["spec"]["metrics"][0]["resource"]["target"]["averageUtilization"] = 10.into();
        set_usage(all, "60m");
    });

    assert_eq!(ids(&text), json!(["raise-max-replicas", "target-is-low"]));
    assert_leads(
        &text,
        "Databases and other backends must handle that many pods.",
    );
    assert_leads(&text, "flyball backtest hpa/");
    assert!(!commands(&text).contains("averageUtilization"));
}

#[test]
fn a_usual_target_that_the_limit_rules_out_is_not_named() {
    let text = changed("maximum-too-low", |all| {
        all[1]["spec"]["metrics"][0]["resource"]["target"]["averageUtilization"] = 10.into();
        set_usage(all, "60m");
        for pod in items(all, "PodList") {
            pod["spec"]["containers"][0]["resources"]["limits"] = json!({"cpu": "80m"});
        }
    });

    assert_eq!(ids(&text), json!(["raise-max-replicas"]));
}

#[test]
fn throttled_pods_behind_a_quota_get_one_command_and_keep_their_target() {
    let text = changed("quota", |all| throttle(all));

    let commands = commands(&text);
    assert_eq!(commands.matches(" patch ").count(), 1, "{commands}");
    assert!(commands.contains("resourcequota/"), "{commands}");
    assert_leads(&text, "is enough for 8 pods, and 2 more during a rollout");
}

#[test]
fn one_bad_pod_withholds_relief_only_if_no_pod_has_come_with_it() {
    for (has_sibling, is_relieved) in [(true, true), (false, false)] {
        let text = changed("maximum-too-low", |all| {
            set_usage(all, "5");
            let waiting =
                json!({"name": "app", "state": {"waiting": {"reason": "ImagePullBackOff"}}});
            let status = json!({"phase": "Pending", "containerStatuses": [waiting]});
            let created = fail_new_pod(all, status)["metadata"]["creationTimestamp"].clone();
            if has_sibling {
                items(all, "PodList")[1]["metadata"]["creationTimestamp"] = created;
            }
        });

        assert_eq!(commands(&text).contains("maxReplicas"), is_relieved);
    }
}

#[test]
fn an_oom_kill_withholds_relief_only_if_the_pod_has_not_served() {
    for (has_served, is_relieved) in [(true, true), (false, false)] {
        let text = changed("maximum-too-low", |all| {
            set_usage(all, "5");
            let unready = if has_served {
                now(all)
            } else {
                LONG_AGO.into()
            };
            let end = json!({"reason": "OOMKilled", "finishedAt": now(all)});

            let mut status = crashing();
            status["startTime"] = LONG_AGO.into();
            status["conditions"] =
                json!([{"type": "Ready", "status": "False", "lastTransitionTime": unready}]);
            status["containerStatuses"][0]["lastState"] = json!({"terminated": end});
            fail_new_pod(all, status);
        });

        assert_eq!(commands(&text).contains("maxReplicas"), is_relieved);
    }
}

#[test]
fn a_table_shows_that_only_memory_keeps_idle_pods() {
    let table = "NAME    REFERENCE          TARGETS                        MINPODS   MAXPODS   REPLICAS   AGE\n\
                 shelf   Deployment/shelf   cpu: 1%/60%, memory: 66%/70%   2         8         5          30d\n";

    assert_leads(table, "Only memory keeps them");
    assert!(!answer(&table.replace(" 1%/", "40%/")).contains("Only memory"));
}

#[test]
fn a_kind_that_is_not_in_its_group_needs_another_api_version() {
    for (group, is_wrong) in [("", true), ("extensions", true), ("apps", false)] {
        let text = format!("It says: no matches for kind \"Deployment\" in group \"{group}\"");

        assert_eq!(answer(&text).contains("apps/v1"), is_wrong, "{group}");
    }
}

#[test]
fn a_manifest_says_that_a_cpu_trigger_does_not_prevent_zero() {
    let cpu = json!({"type": "cpu", "metricType": "Utilization", "metadata": {"value": "60"}});
    let hours = json!({"timezone": "Etc/UTC", "start": "0 7 * * *", "end": "0 18 * * *", "desiredReplicas": "1"});
    let spec = json!({"scaleTargetRef": {"name": "web"}, "triggers": [cpu, {"type": "cron", "metadata": hours}]});
    let scaled = json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "web"}, "spec": spec});

    assert_leads(&scaled.to_string(), "A cpu trigger can't keep the pods");
}

#[test]
fn a_promise_includes_the_scaling_policies() {
    let text = changed("long-scale-up-window", |all| {
        let policies = json!([{"type": "Pods", "value": 1, "periodSeconds": 600}]);
        all[1]["spec"]["behavior"]["scaleUp"]["policies"] = policies;
    });

    assert_leads(&text, "With the scaling policies, that takes about");
}

#[test]
fn a_request_is_not_sized_from_idle_pods() {
    let text = changed("sidecar-without-request", |all| set_usage(all, "2m"));

    assert_leads(&text, "The pods are idle now");
    assert!(steps(&text)[0]["command"].is_null());
}

#[test]
fn one_keda_pod_gets_both_directions_and_no_command() {
    let text = changed("keda-stays-active", |_| ());

    assert_eq!(ids(&text), json!([]));
    assert!(answer(&text).contains("active above activationThreshold 0"));
}

#[test]
fn a_worker_that_keda_removes_every_few_minutes_is_a_risk() {
    let text = changed("keda-cools-down", |all| {
        let scaled = of_kind(all, "ScaledObject");
        scaled["spec"]["cooldownPeriod"] = 60.into();
        let object = json!({"kind": "ScaledObject", "name": scaled["metadata"]["name"]});

        all.retain(|one| one["kind"] != "Event");
        let reason = "KEDAScaleTargetDeactivated";
        let first = "2020-01-01T00:00:00Z";
        let count = 3_000_000;
        add_event(
            all,
            json!({"reason": reason, "count": count, "firstTimestamp": first, "involvedObject": object}),
        );
    });

    assert_eq!(ids(&text)[0], "keda-flapping");
}

#[test]
fn an_error_in_an_event_gets_the_step_of_a_condition() {
    assert_leads(
        include_str!("event-has-the-error.txt"),
        "Give container daprd a cpu request",
    );
}

#[test]
fn a_rounded_average_promises_no_replica_too_many() {
    assert_leads(
        include_str!("rounded-average.txt"),
        "that gives 50 replicas",
    );
}

#[test]
fn a_higher_limit_waits_while_new_pods_do_not_start() {
    let condition = "set it only when new pods start";

    for (target, advice) in [(70, "Raise the CPU limit"), (20, "raise the limit")] {
        let crashing = changed("new-pods-crash", |all| {
            throttle(all);
            let crashed = &mut items(all, "PodMetricsList")[0];
            crashed["containers"][0]["usage"]["cpu"] = "1m".into();
            all[1]["spec"]["metrics"][0]["resource"]["target"]["averageUtilization"] =
                target.into();
        });
        assert_leads(&crashing, advice);
        assert_leads(&crashing, condition);
    }

    // These pods may crash because of the limit.
    let all_throttled = answer(&changed("new-pods-crash", |all| throttle(all)));
    assert!(all_throttled.contains("Raise the CPU limit") && !all_throttled.contains(condition));

    let all_ready = answer(&changed("busy-with-a-memory-metric", |all| throttle(all)));
    assert!(all_ready.contains("raise the limit") && !all_ready.contains(condition));
}

#[test]
fn a_new_request_says_if_pods_stop_before_others_have_started() {
    let recreated = changed("sidecar-without-request", |all| {
        of_kind(all, "Deployment")["spec"]["strategy"] = json!({"type": "Recreate"});
    });
    assert_leads(&recreated, "stops all pods at once");
    assert!(!commands(&recreated).contains("set resources"));

    let stateful = changed("sidecar-without-request", |all| {
        of_kind(all, "Deployment")["kind"] = "StatefulSet".into();
        all[1]["spec"]["scaleTargetRef"]["kind"] = "StatefulSet".into();
        for pod in items(all, "PodList") {
            let owner = &mut pod["metadata"]["ownerReferences"][0];
            owner["kind"] = "StatefulSet".into();
            owner["name"] = "billing".into();
        }
    });
    assert_leads(&stateful, "first add a replica");
    assert!(commands(&stateful).contains("set resources statefulset/billing"));
}

#[test]
fn pods_of_another_workload_are_no_uneven_load() {
    let text = changed("foreign-pods", |_| {});
    assert_eq!(ids(&text), json!(["foreign-pods-counted"]));
}

#[test]
fn pods_of_another_workload_are_named_also_if_they_change_nothing_now() {
    let text = changed("steady", |all| {
        for kind in ["PodList", "PodMetricsList"] {
            let mut other = items(all, kind)[0].clone();
            other["metadata"]["name"] = "debug".into();
            other["metadata"]["ownerReferences"] = json!([]);
            items(all, kind).push(other);
        }
    });
    assert!(answer(&text).contains("1 of the 5 pods that count don't belong"));
    assert_eq!(report(&text)["state"], "fine");
}
