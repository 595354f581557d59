//! A symptom without a known cause is a problem if it lasts, and else a risk. And what was not read gets no verdict.

use serde_json::{Value, json};

use super::rollouts::ago;
use super::steps::{add_event, commands, set_usage};
use super::{assert_leads, changed, output, report, unwrapped};

pub(super) fn of_kind<'a>(all: &'a mut [Value], kind: &str) -> &'a mut Value {
    all.iter_mut().find(|one| one["kind"] == kind).unwrap()
}

pub(super) fn items<'a>(all: &'a mut [Value], kind: &str) -> &'a mut Vec<Value> {
    of_kind(all, kind)["items"].as_array_mut().unwrap()
}

pub(super) fn now(all: &[Value]) -> Value {
    all[0]["metadata"]["creationTimestamp"].clone()
}

fn set_limits(all: &mut [Value], limits: &Value) {
    for pod in items(all, "PodList") {
        pod["spec"]["containers"][0]["resources"]["limits"] = limits.clone();
    }
}

/// Makes each pod use the whole of its CPU limit.
pub(super) fn throttle(all: &mut [Value]) {
    let used = items(all, "PodMetricsList")[0]["containers"][0]["usage"]["cpu"].clone();
    set_limits(all, &json!({"cpu": used}));
}

fn fail_probe(all: &mut [Value]) {
    let unready = json!({"type": "Ready", "status": "False", "lastTransitionTime": now(all)});
    items(all, "PodList")[0]["status"]["conditions"] = json!([unready]);
}

#[track_caller]
fn assert_risk(text: &str, id: &str, phrase: &str) {
    let report = report(text);
    assert_eq!(report["state"], "unknown", "{report}");
    let mut steps = report["next"].as_array().unwrap().iter();
    assert!(steps.any(|step| step["id"] == id), "{report}");
    assert_leads(text, phrase);
}

#[test]
fn a_pod_that_has_just_become_unready_is_a_risk() {
    let text = changed("steady", |all| fail_probe(all));
    assert_risk(&text, "symptom-unready-pods", "1 of 4 pods is not ready");
}

#[test]
fn a_pod_that_was_not_created_is_a_risk() {
    let text = changed("steady", |all| {
        items(all, "PodList").pop();
        of_kind(all, "Scale")["status"]["replicas"] = 3.into();
    });
    assert_risk(
        &text,
        "symptom-missing-pods",
        "should have 4 pods but has 3",
    );
}

#[test]
fn a_restart_for_any_reason_is_a_risk() {
    let text = changed("steady", |all| {
        let end = json!({"reason": "Error", "finishedAt": now(all)});
        let status = json!({"name": "app", "restartCount": 1, "lastState": {"terminated": end}});
        items(all, "PodList")[0]["status"]["containerStatuses"] = json!([status]);
    });
    assert_risk(&text, "symptom-restarts", "1 pod had a restart");
}

#[test]
fn throttling_is_a_problem_unless_it_may_be_brief() {
    let throttled = |change: fn(&mut Vec<Value>)| {
        changed("busy-with-a-memory-metric", |all| {
            all[1]["status"]["lastScaleTime"].take();
            throttle(all);
            change(all);
        })
    };
    assert_eq!(report(&throttled(|_| ()))["state"], "failing");

    let just_scaled = throttled(|all| all[1]["status"]["lastScaleTime"] = now(all));
    let just_started = throttled(|all| {
        let started = ago(all, 100);
        for pod in items(all, "PodList") {
            pod["status"]["startTime"] = started.clone();
        }
    });
    let only_one = throttled(|all| {
        for pod in &mut items(all, "PodList")[1..] {
            pod["spec"]["containers"][0]["resources"]["limits"].take();
        }
    });
    for text in [just_scaled, just_started, only_one] {
        assert_risk(&text, "symptom-at-limit", "at a CPU limit");
    }
}

#[test]
fn pods_that_have_long_failed_their_probes_in_turn_are_a_problem() {
    for (began, times, state) in [
        (1500, 45, "failing"),
        (100, 9, "unknown"),
        (3000, 3, "unknown"),
    ] {
        let text = changed("steady", |all| {
            fail_probe(all);
            for pod in items(all, "PodList").clone() {
                let about = json!({"kind": "Pod", "name": pod["metadata"]["name"]});
                let first = ago(all, began);
                add_event(
                    all,
                    json!({"reason": "Unhealthy", "count": times, "firstTimestamp": first, "involvedObject": about}),
                );
            }
        });

        assert_eq!(report(&text)["state"], state, "{began}");
        assert_eq!(commands(&text).contains("minReplicas"), state == "failing");
        assert_eq!(
            output("explain -A -f", &text).contains("Failing  25m"),
            state == "failing"
        );
    }
}

/// The first `lost` pods have just become unready. All have failed their probes for so many `seconds`.
fn fail_in_turn(all: &mut Vec<Value>, lost: usize, seconds: i64) {
    let unready = json!({"type": "Ready", "status": "False", "lastTransitionTime": now(all)});
    for pod in &mut items(all, "PodList")[..lost] {
        pod["status"]["conditions"] = json!([unready]);
    }
    for pod in items(all, "PodList").clone() {
        let about = json!({"kind": "Pod", "name": pod["metadata"]["name"]});
        let first = ago(all, seconds);
        add_event(
            all,
            json!({"reason": "Unhealthy", "count": 9, "firstTimestamp": first, "involvedObject": about}),
        );
    }
}

#[test]
fn the_loss_of_most_pods_is_a_problem_after_a_minute() {
    for (lost, seconds, state) in [(3, 100, "failing"), (3, 30, "unknown"), (2, 100, "unknown")] {
        let text = changed("steady", |all| fail_in_turn(all, lost, seconds));
        assert_eq!(report(&text)["state"], state, "{lost} pods, {seconds} s");
    }
}

#[test]
fn an_ordered_stateful_set_with_an_unready_pod_gets_no_higher_minimum() {
    for (policy, has_minimum) in [("Parallel", true), ("OrderedReady", false)] {
        let text = changed("steady", |all| {
            fail_in_turn(all, 1, 400);
            let workload = of_kind(all, "Deployment");
            workload["spec"]["podManagementPolicy"] = policy.into();
            workload["kind"] = "StatefulSet".into();
            all[1]["spec"]["scaleTargetRef"]["kind"] = "StatefulSet".into();
            for pod in items(all, "PodList") {
                pod["metadata"]["ownerReferences"].take();
            }
        });
        assert_eq!(commands(&text).contains("minReplicas"), has_minimum);
    }
}

#[test]
fn a_refused_scale_up_has_failed_since_its_first_event() {
    let text = changed("steady", |all| {
        let refused = json!({"type": "AbleToScale", "status": "False", "reason": "FailedUpdateScale", "lastTransitionTime": ago(all, 8)});
        all[1]["status"]["conditions"][0] = refused;
        let about = json!({"kind": "HorizontalPodAutoscaler", "name": all[1]["metadata"]["name"]});
        let first = ago(all, 330);
        add_event(
            all,
            json!({"reason": "FailedRescale", "count": 23, "firstTimestamp": first, "involvedObject": about}),
        );
    });

    let answer = unwrapped(&output("explain -f", &text));
    assert!(
        answer.contains("first known failure (5 min ago)"),
        "{answer}"
    );
}

#[test]
fn restarts_are_a_problem_if_they_repeat_and_go_on() {
    for (times, last, state) in [(5, 60, "failing"), (2, 60, "unknown"), (5, 1200, "unknown")] {
        let text = changed("steady", |all| {
            let end = json!({"reason": "Error", "startedAt": ago(all, last + 200), "finishedAt": ago(all, last)});
            let status =
                json!({"name": "app", "restartCount": times, "lastState": {"terminated": end}});
            items(all, "PodList")[0]["status"]["containerStatuses"] = json!([status]);
        });
        assert_eq!(report(&text)["state"], state, "{times} times, {last} s ago");
    }
}

#[test]
fn a_load_that_has_long_waited_for_a_policy_is_a_problem() {
    for (since, state) in [(400, "failing"), (100, "fine")] {
        let text = changed("slow-scale-up-policy", |all| {
            all.retain(|one| one["kind"] != "Event");
            let since = ago(all, since);
            let status = &mut all[1]["status"];
            status["lastScaleTime"] = since.clone();
            status["conditions"][2]["lastTransitionTime"] = since;
        });
        assert_eq!(report(&text)["state"], state, "{since}");
    }
}

#[test]
fn a_busy_leader_among_idle_followers_has_no_row() {
    let text = changed("steady", |all| {
        set_usage(all, "5m");
        items(all, "PodMetricsList")[0]["containers"][0]["usage"]["cpu"] = "900m".into();
        for pod in items(all, "PodList") {
            pod["spec"]["containers"][0]["resources"]["requests"]["cpu"] = "300m".into();
        }
    });

    let table = output("explain -A -f", &text);
    assert!(table.contains("1 with no problem found"), "{table}");
}

#[test]
fn without_a_finding_the_answer_says_what_is_not_seen() {
    let answer = unwrapped(&output("explain -f", &changed("steady", |_| ())));
    assert!(
        answer.contains("can't see latency, errors or the duration of jobs. First check latency")
    );
}

#[test]
fn the_changes_name_who_has_set_zero_replicas() {
    let text = changed("scaled-to-zero-by-hand", |_| ());
    assert!(unwrapped(&output("explain -f", &text)).contains("editor set spec.replicas ("));
}

#[test]
fn the_row_has_the_first_finding_of_the_answer() {
    let text = changed("operator-undoes-scale-ups", |all| {
        let status = &all[1]["status"];
        all[1]["spec"]["maxReplicas"] = status["desiredReplicas"].clone();
        set_usage(all, "9");
    });

    assert_eq!(report(&text)["state"], "overridden");
    let table = output("explain -A -f", &text);
    assert!(table.contains("sets the replicas"), "{table}");
}

#[test]
fn usage_at_a_memory_limit_is_a_risk() {
    let memory = |limit| changed("steady", |all| set_limits(all, &json!({"memory": limit})));
    assert_risk(
        &memory("105Mi"),
        "symptom-at-limit",
        "uses 100Mi (limit 105Mi)",
    );
    assert_eq!(report(&memory("106Mi"))["state"], "fine");
}

#[test]
fn a_value_that_stays_above_its_target_is_a_risk() {
    // The pods without metrics are too new for their own rule.
    let text = changed("pods-without-metrics", |all| {
        let now = now(all);
        let measured = json!(items(all, "PodMetricsList")).to_string();
        let is_silent =
            |pod: &&mut Value| !measured.contains(pod["metadata"]["name"].as_str().unwrap());
        for pod in items(all, "PodList").iter_mut().filter(is_silent) {
            pod["status"]["conditions"][0]["lastTransitionTime"] = now.clone();
            pod["status"]["startTime"] = now.clone();
        }
    });
    assert_risk(&text, "symptom-above-target", "stays above its target");
}

#[test]
fn a_trigger_that_fails_at_zero_replicas_is_a_risk() {
    let text = changed("keda-wakes-up", |all| {
        let list = of_kind(all, "ExternalMetricValueList");
        *list = json!({"kind": "Status", "code": 500, "message": "no operator", "metadata": list["metadata"]});
    });
    assert_risk(&text, "symptom-failing-metric", "no operator");
    assert_leads(&text, "In KEDA's last status");
}

#[test]
fn an_unready_pod_does_not_hide_that_the_others_are_throttled() {
    let text = changed("steady", |all| {
        throttle(all);
        fail_probe(all);
    });
    assert_eq!(report(&text)["state"], "failing");
    assert_leads(&text, "The ready pods are at their CPU limit");
}

#[test]
fn no_maximum_is_called_enough_for_throttled_pods() {
    let text = changed("maximum-too-low", |all| throttle(all));
    assert_leads(&text, "maxReplicas must be at least");
    assert!(!report(&text).to_string().contains("is enough"));
}

#[test]
fn pods_with_a_limit_and_no_usage_get_no_verdict() {
    let text = changed("keda-schedule-reached", |all| {
        set_limits(all, &json!({"cpu": "2"}));
        items(all, "PodMetricsList").clear();
    });
    assert_eq!(report(&text)["state"], "unknown");
    assert!(unwrapped(&output("explain -f", &text)).contains("below their limits"));
}

#[test]
fn an_autoscaler_without_its_pods_gets_no_verdict() {
    let text = changed("steady", |all| {
        all.retain(|one| one["kind"] == "HorizontalPodAutoscaler");
    });
    assert_eq!(report(&text)["state"], "unknown");
    assert!(output("explain -f", &text).contains("Not known: whether the pods"));
}

#[test]
fn a_terminating_pod_without_a_successor_is_only_missing_after_its_grace_period() {
    let terminating = |deadline: &str| {
        changed("steady", |all| {
            items(all, "PodList")[0]["metadata"]["deletionTimestamp"] = deadline.into();
        })
    };

    assert_risk(
        &terminating("2020-01-01T00:00:00Z"),
        "symptom-missing-pods",
        "but has 3",
    );
    assert!(
        !report(&terminating("2040-01-01T00:00:00Z"))
            .to_string()
            .contains("symptom-missing-pods")
    );
}

#[test]
fn no_corrected_target_is_offered_that_idle_pods_would_exceed() {
    for (name, target, request, is_offered) in [
        ("cpu-target-in-cores", "500", "200m", true),
        ("cpu-target-in-cores", "1", "20m", false),
        ("cpu-target-in-cores", "50", "1", false),
        ("memory-target-without-unit", "500", "200m", true),
        ("memory-target-without-unit", "80", "200m", false),
    ] {
        let text = changed(name, |all| {
            all[1]["spec"]["metrics"][0]["resource"]["target"]["averageValue"] = target.into();
            for pod in items(all, "PodList") {
                pod["spec"]["containers"][0]["resources"]["requests"]["cpu"] = request.into();
            }
        });

        let steps = report(&text)["next"].to_string();
        assert_eq!(
            steps.contains("averageValue"),
            is_offered,
            "{target}: {steps}"
        );
    }
}
