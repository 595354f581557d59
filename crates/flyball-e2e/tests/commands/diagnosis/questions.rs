//! Questions from `fixtures/questions`, and the facts that an answer shows whether or not a rule matches.

use std::fs;

use flyball_e2e::process::workspace;
use serde_json::{Value, json};

use super::{assert_leads, changed, output, report, unwrapped};

fn question(file: &str) -> String {
    fs::read_to_string(workspace().join("fixtures/questions").join(file)).unwrap()
}

#[track_caller]
pub(super) fn assert_says(command: &str, text: &str, phrase: &str) {
    let out = output(command, text);
    assert!(
        unwrapped(&out).contains(phrase),
        "{phrase:?} is not in:\n{out}"
    );
}

/// Adds an event of this moment. The objects of a recorded bundle have the same name.
pub(super) fn add_event(all: &mut Vec<Value>, kind: &str, line: &str) {
    let (level, rest) = line.split_once(' ').unwrap();
    let (reason, message) = rest.split_once(' ').unwrap();
    let metadata = &all[1]["metadata"];
    let about = json!({"kind": kind, "name": metadata["name"], "namespace": metadata["namespace"]});

    all.push(json!({
        "apiVersion": "v1",
        "kind": "Event",
        "involvedObject": about,
        "type": level,
        "reason": reason,
        "message": message,
        "lastTimestamp": all[0]["metadata"]["creationTimestamp"],
    }));
}

#[test]
fn the_answer_or_its_step_names_the_cause() {
    #[rustfmt::skip]
    let rows = [
        ("deploy-left-one-pod/describe.txt", "something else has set the replica count below"),
        ("deploy-left-one-pod/rows.txt", "from 6 to 1, below minReplicas"),
        ("three-pods-do-all-the-work/bundle.yaml", "199% or more in 3 pods"),
        ("trigger-was-never-active/bundle.yaml", "has ever been active"),
        ("no-maximum-is-enough/describe.txt", "uses only 20m. If it uses that even when idle, raise its request"),
        ("no-maximum-is-enough/warm-up.yaml", "that just started"),
        ("advised-window-keeps-the-maximum/describe.txt", "3 times in 20 min"),
        ("advised-window-keeps-the-maximum/describe.txt", "600 s keeps up to 10 replicas"),
        ("wrong-api-service/conditions.txt", "apiservice v1beta1.external.metrics.k8s.io"),
        ("known-message-in-another-shape/folded.txt", "\"forum\" not found"),
        ("known-message-in-another-shape/log.txt", "NOAUTH"),
        ("known-message-in-another-shape/sentence.txt", "8 per pod"),
        ("cannot-scale-up-either/bundle.yaml", "can't scale: cpu"),
        ("sidecar-in-another-place/first.yaml", "ContainerResource for container app"),
        ("sidecar-in-another-place/second.yaml", "ContainerResource for container app"),
        ("sidecar-in-another-place/native.yaml", "ContainerResource for container app"),
        ("another-server-answers-for-keda/paste.txt", "another adapter may have answered"),
        ("scaledobject-is-not-active/paste.txt", "the HPA still scales"),
        ("active-below-the-threshold/scaledobject.yaml", "scales it to zero"),
        ("adapter-serves-no-number/bundle.yaml", "look for a query that gives NaN"),
        ("described-kind-is-unknown/bundle.yaml", "Correct apiVersion and kind in describedObject"),
        ("keda-does-not-respond/bundle.yaml", "the external metrics API did not respond"),
        ("keda-does-not-respond/bundle.yaml", "waiting for KEDA's operator"),
        ("all-pods-are-overloaded-and-unready/bundle.yaml", "raise the minimum or that limit"),
        ("pods-start-in-order/bundle.yaml", "adds no pod until all are ready"),
        ("pod-of-another-workload/bundle.yaml", "Don't relabel running pods"),
        ("another-writer-sets-zero/bundle.yaml", "KEDA doesn't set that"),
        ("window-ends-without-a-scale-down/bundle.yaml", "but selectPolicy Disabled switches scaling down off"),
        ("source-cannot-be-reached/keda.txt", "no such host"),
        ("source-cannot-be-reached/adapter.txt", "no such host"),
    ];
    for (file, phrase) in rows {
        assert_leads(&question(file), phrase);
    }
}

#[test]
fn facts_details_and_lint_answer_the_other_questions() {
    let brief = "explain -f";
    let details = "explain --details -f";
    let lint = "lint --show info";

    #[rustfmt::skip]
    let rows = [
        (brief, "peak-was-twenty-minutes-ago/describe.txt", "to the maximum of 17 (40 min ago)"),
        (brief, "peak-was-twenty-minutes-ago/describe.txt", "flyball timeline hpa/sale"),
        (brief, "trigger-was-never-active/bundle.yaml", "(listLength 10 per pod); never active"),
        (brief, "three-pods-do-all-the-work/bundle.yaml", "9 of 9 ready"),
        (details, "two-billion-replicas/bundle.yaml", "an earlier recommendation is cut"),
        (details, "field-of-a-trigger-has-no-name/bundle.yaml", "triggers[0].metadata.value"),
        (lint, "pods-stay-after-the-timetable/scaledobject.yaml", "window keeps pods for 900 s"),
        (lint, "disabled-scale-down-still-reaches-zero/scaledobject.yaml", "scales to zero"),
        (lint, "disabled-scale-down-still-reaches-zero/fixed.yaml", "warnings: 0"),
    ];
    for (command, file, phrase) in rows {
        assert_says(command, &question(file), phrase);
    }
}

#[test]
fn an_autoscaler_with_many_long_warnings_still_fits_on_a_screen() {
    let text = changed("maximum-too-low", |all| {
        for number in 0..30 {
            let line = format!("Warning Odd{number} {}", "long words ".repeat(99));
            add_event(all, "HorizontalPodAutoscaler", &line);
        }
    });

    let out = output("explain -f", &text);

    assert!(out.trim_end().lines().count() <= 24, "{out}");
    assert!(out.lines().all(|line| line.len() <= 100), "{out}");
    for label in ["Pods:", "Warning:", "Next:", " more, "] {
        assert!(out.contains(label), "{out}");
    }
}

#[test]
fn replicas_in_a_manifest_are_a_risk_until_a_reset_is_seen() {
    let name = "replicas-in-the-manifest";
    let reset = changed(name, |all| {
        add_event(
            all,
            "HorizontalPodAutoscaler",
            "Warning ScaleUndone by a tool",
        );
    });

    assert_eq!(report(&changed(name, |_| ()))["state"], "fine");
    assert_eq!(report(&reset)["state"], "overridden");
}

#[test]
fn a_change_of_the_deployment_is_foreign_unless_it_is_a_rollout_or_the_autoscaler_made_it() {
    let own = (
        "HorizontalPodAutoscaler",
        "Normal SuccessfulRescale New size: 1; reason: All metrics below target",
    );
    let rollout = (
        "Deployment",
        "Normal ScalingReplicaSet Scaled up replica set b from 1 to 6",
    );

    for other in [None, Some(own), Some(rollout)] {
        let text = changed("steady", |all| {
            all[1]["metadata"]["creationTimestamp"] = "2020-01-01T00:00:00Z".into();
            all.retain(|one| one["kind"] != "Event");
            add_event(
                all,
                "Deployment",
                "Normal ScalingReplicaSet Scaled down replica set a from 6 to 1",
            );
            if let Some((kind, line)) = other {
                add_event(all, kind, line);
            }
        });

        let out = output("explain -f", &text);
        assert_eq!(
            unwrapped(&out).contains("not by the HPA"),
            other.is_none(),
            "{out}"
        );
    }
}

#[test]
fn warnings_with_one_reason_are_counted_together() {
    let text = changed("steady", |all| {
        add_event(all, "HorizontalPodAutoscaler", "Warning Odd first");
        add_event(all, "HorizontalPodAutoscaler", "Warning Odd second");
    });
    assert_says("explain -f", &text, "Odd 2 times, last 0 s ago: second");
}

#[test]
fn a_warning_of_flyball_is_a_risk() {
    let text = changed("steady", |all| {
        add_event(
            all,
            "HorizontalPodAutoscaler",
            "Warning BusyPodsRemoved 3 pods were busy",
        );
    });

    assert_leads(&text, "BusyPodsRemoved 0 s ago: 3 pods were busy");
    assert_eq!(report(&text)["state"], "unknown");
}

#[test]
fn a_scale_down_that_waits_for_unreadable_pods_is_a_problem() {
    let text = changed("managed-scale-down", |all| {
        all.retain(|one| one["kind"] != "Event");
        for line in [
            "Normal ScaleDownManaged Flyball waits: the load of 6 pods is unknown, and so on",
            "Warning FailedGetPodLoad MetricSource mail gets no response",
        ] {
            add_event(all, "HorizontalPodAutoscaler", line);
        }
    });

    assert_leads(&text, "MetricSource mail gets no response");
    assert_eq!(report(&text)["state"], "failing");
}

#[test]
fn pods_without_values_are_a_problem_only_after_their_start() {
    for (is_new, state) in [(true, "unknown"), (false, "failing")] {
        let text = changed("steady", |all| {
            let now = all[0]["metadata"]["creationTimestamp"].clone();
            for list in all {
                if list["kind"] == "PodMetricsList" {
                    list["items"] = json!([]);
                } else if list["kind"] == "PodList" && is_new {
                    for pod in list["items"].as_array_mut().unwrap() {
                        pod["status"]["startTime"] = now.clone();
                    }
                }
            }
        });

        assert_eq!(report(&text)["state"], state);
    }
}

#[test]
fn no_problem_is_ruled_out_without_the_pods() {
    let unread = json!({"apiVersion": "flyball.dev/v1", "kind": "UnreadResource", "metadata": {"name": "pods"}});
    let without = output("explain -f", &changed("steady", |all| all.push(unread)));

    assert_says("explain -f", &changed("steady", |_| ()), "No symptom found");
    assert!(!without.contains("No symptom found"), "{without}");
}

#[test]
fn a_pause_at_no_number_is_called_invalid() {
    let text = changed("keda-paused", |all| {
        all[1]["metadata"]["annotations"] = json!({"autoscaling.keda.sh/paused-replicas": "two"});
    });
    assert_leads(&text, "\"two\", which is no replica count");
}

#[test]
fn text_that_is_not_understood_gets_the_command_to_run() {
    for text in [
        "<b>oops: a: b\n",
        "12:00\tERROR\t{\"a\": [\n",
        "status: a: b\n",
    ] {
        assert_says("explain -f", text, "kubectl describe hpa NAME");
    }
}

#[test]
fn a_value_target_that_recommends_too_few_because_of_unready_pods_is_a_risk() {
    let phrase = "type Value counts only ready pods";
    let unready = changed("value-target-runs-away", |all| {
        let list = all.iter_mut().find(|one| one["kind"] == "PodList").unwrap();
        for pod in &mut list["items"].as_array_mut().unwrap()[1..] {
            pod["status"]["conditions"][0]["status"] = "False".into();
        }
    });
    let ready = changed("value-target-runs-away", |_| ());

    assert_says("explain -f", &unready, phrase);
    assert!(!unwrapped(&output("explain -f", &ready)).contains(phrase));
}

/// Changes each pod of a recorded bundle; `change` also gets its position.
fn change_pods(all: &mut [Value], change: impl Fn(usize, &mut Value)) {
    let list = all.iter_mut().find(|one| one["kind"] == "PodList").unwrap();
    for (index, pod) in list["items"].as_array_mut().unwrap().iter_mut().enumerate() {
        change(index, pod);
    }
}

#[test]
fn a_request_of_zero_is_named_and_gets_a_value() {
    let text = changed("steady", |all| {
        let request = "/spec/containers/0/resources/requests/cpu";
        change_pods(all, |_, pod| {
            *pod.pointer_mut(request).unwrap() = "0".into();
        });
        *all[2]["spec"]["template"].pointer_mut(request).unwrap() = "0".into();
    });

    assert_leads(&text, "the request for cpu is 0");
    assert_leads(&text, "set resources");
    assert_says("explain -f", &text, "(request 0m, limit not set)");
}

#[test]
fn a_limit_that_only_some_pods_or_containers_have_is_not_shown_for_all() {
    let limits = json!({"cpu": "2"});
    let one_pod = changed("steady", |all| {
        change_pods(all, |index, pod| {
            if index == 0 {
                pod["spec"]["containers"][0]["resources"]["limits"] = limits.clone();
            }
        });
    });
    let one_container = changed("steady", |all| {
        change_pods(all, |_, pod| {
            let containers = pod["spec"]["containers"].as_array_mut().unwrap();
            containers[0]["resources"]["limits"] = limits.clone();
            containers.extend(["a", "b", "c"].map(|name| json!({"name": name})));
        });
    });

    assert_says("explain -f", &one_pod, "limit 2000m but missing in 3 pods");
    assert_says(
        "explain -f",
        &one_container,
        "limit only in some containers",
    );
}

#[test]
fn unready_pods_with_values_are_not_said_to_lack_them() {
    let text = changed("steady", |all| {
        let now = all[0]["metadata"]["creationTimestamp"].clone();
        all[1]["spec"]["metrics"][0]["resource"]["target"]["averageUtilization"] = 50.into();
        change_pods(all, |index, pod| {
            if index < 2 {
                pod["status"]["startTime"] = now.clone();
                pod["status"]["conditions"] =
                    json!([{"type": "Ready", "status": "False", "lastTransitionTime": now}]);
            }
        });
    });

    assert_leads(
        &text,
        "with 2 starting or unready pods counted as idle, it is at 40%",
    );
}

#[test]
fn a_container_that_ran_out_of_memory_is_a_risk_for_an_hour() {
    for (is_recent, state) in [(true, "unknown"), (false, "fine")] {
        let text = changed("steady", |all| {
            let mut end = json!({"reason": "OOMKilled", "finishedAt": "2020-01-01T00:00:00Z"});
            if is_recent {
                end["finishedAt"] = all[0]["metadata"]["creationTimestamp"].clone();
            }

            let status =
                json!({"name": "app", "restartCount": 2, "lastState": {"terminated": end}});
            change_pods(all, |_, pod| {
                pod["status"]["containerStatuses"] = json!([status]);
            });
        });

        assert_says("explain -f", &text, "8 restarts");
        assert_eq!(report(&text)["state"], state);
    }
}

#[test]
fn a_query_at_zero_may_be_empty_unless_keda_refuses_that() {
    for (setting, may_be_empty) in [("true", true), ("false", false)] {
        let text = changed("keda-wakes-up", |all| {
            let scaled = all.iter_mut().find(|one| one["kind"] == "ScaledObject");
            scaled.unwrap()["spec"]["triggers"][0]["metadata"]["ignoreNullValues"] = setting.into();
        });

        let out = unwrapped(&output("explain -f", &text));
        assert_eq!(
            out.contains("an empty result also reads as 0"),
            may_be_empty,
            "{out}"
        );
    }
}

/// The bundle `steady` with half its target, after a change of its first two pods, which have no metrics.
fn overloaded_with(status: &Value) -> String {
    changed("steady", |all| {
        all[1]["spec"]["metrics"][0]["resource"]["target"]["averageUtilization"] = 40.into();
        change_pods(all, |index, pod| {
            if index < 2 {
                pod["status"] = status.clone();
                pod["metadata"]["creationTimestamp"].take();
            }
        });

        let list = all.iter_mut().find(|one| one["kind"] == "PodMetricsList");
        list.unwrap()["items"].as_array_mut().unwrap().drain(..2);
    })
}

#[test]
fn an_overload_that_waits_for_pending_pods_is_delayed() {
    let text = overloaded_with(&json!({"phase": "Pending"}));

    assert_leads(&text, "has to wait for pods that are not ready");
    assert!(!output("explain -f", &text).contains("No symptom found"));
}

#[test]
fn completed_pods_that_change_the_result_are_a_problem() {
    let text = changed("steady", |all| {
        all[1]["spec"]["metrics"][0]["resource"]["target"]["averageUtilization"] = 40.into();

        let list = all.iter_mut().find(|one| one["kind"] == "PodList").unwrap();
        let pods = list["items"].as_array_mut().unwrap();
        for (number, mut pod) in pods.clone().into_iter().enumerate() {
            pod["metadata"]["name"] = format!("done-{number}").into();
            pod["status"]["phase"] = "Succeeded".into();
            pods.push(pod);
        }
    });

    assert_leads(&text, "that gives 8 replicas");
    assert_leads(&text, "delete pod done-0 done-1 done-2 done-3");
    assert_eq!(report(&text)["state"], "failing");
}

#[test]
fn a_selector_that_finds_none_of_the_pods_is_not_blamed_on_the_metrics_server() {
    let text = changed("steady", |all| {
        let list = all.iter_mut().find(|one| one["kind"] == "PodList").unwrap();
        list["items"] = json!([]);
    });
    assert_leads(&text, "get pods --show-labels");
}

#[test]
fn the_owner_of_the_target_is_a_fact() {
    let text = changed("steady", |all| {
        let owner = json!({"kind": "Shop", "name": "main", "controller": true});
        all[2]["metadata"]["ownerReferences"] = json!([owner]);
    });
    assert_says("explain -f", &text, "the target belongs to Shop main");
}

#[test]
fn a_scale_to_zero_is_foreign_unless_keda_may_do_that() {
    for (minimum, is_foreign) in [(0, false), (1, true)] {
        let text = changed("keda-idle-memory", |all| {
            all[1]["metadata"]["creationTimestamp"] = "2020-01-01T00:00:00Z".into();
            all.retain(|one| one["kind"] != "Event");
            let scaled = all.iter_mut().find(|one| one["kind"] == "ScaledObject");
            scaled.unwrap()["spec"]["minReplicaCount"] = minimum.into();

            let line = "Normal ScalingReplicaSet Scaled down replica set a from 2 to 0";
            add_event(all, "Deployment", line);
            let target = all[1]["spec"]["scaleTargetRef"]["name"].clone();
            all.last_mut().unwrap()["involvedObject"]["name"] = target;
        });

        let out = output("explain -f", &text);
        assert_eq!(
            unwrapped(&out).contains("not by the HPA"),
            is_foreign,
            "{out}"
        );
    }
}

#[test]
fn a_value_that_the_controller_ignores_is_not_said_to_run_away() {
    let text = changed("value-target-runs-away", |all| {
        all[1]["spec"]["metrics"][0]["object"]["target"]["type"] = "AverageValue".into();
    });

    assert_leads(&text, "the field that is set is value");
    assert!(!output("explain -f", &text).contains("value-target-for-total"));
}

#[test]
fn a_container_without_a_value_is_not_taken_for_a_new_pod() {
    let text = changed("steady", |all| {
        let list = all.iter_mut().find(|one| one["kind"] == "PodMetricsList");
        for sample in list.unwrap()["items"].as_array_mut().unwrap() {
            let finished = json!({"name": "setup", "usage": {"memory": "1Mi"}});
            sample["containers"].as_array_mut().unwrap().push(finished);
        }
    });
    assert_leads(&text, "values for only some containers of each pod");
}

#[test]
fn pods_that_the_last_sync_has_added_are_not_part_of_its_calculation() {
    let text = question("pods-started-after-the-last-sync/bundle.yaml");
    let out = unwrapped(&output("explain --details -f", &text));

    assert!(out.contains("went from 4 to 6"), "{out}");
    assert!(out.contains("the next sync keeps 6"), "{out}");
    assert!(!out.contains("as in a rollout"), "{out}");
}

#[test]
fn only_busy_pods_contradict_a_trigger_that_reads_zero() {
    let bundle = |name| {
        question(&format!(
            "trigger-reads-zero-while-pods-are-busy/{name}.yaml"
        ))
    };
    assert_says("explain -f", &bundle("idle"), "No symptom found");

    for text in ["empty-query", "long-jobs"].map(bundle) {
        assert_says(
            "explain -f",
            &text,
            "pods are busy, although the autoscaler reads a load of 0",
        );

        let report = report(&text);
        assert_eq!(report["state"], "unknown");
        assert!(!report["next"].to_string().contains("cooldown"), "{report}");
    }
}

#[test]
fn the_step_for_throttled_pods_adds_pods_that_the_autoscaler_keeps() {
    let text = question("added-pods-are-removed-again/bundle.yaml");

    assert_leads(&text, r#"{"spec":{"minReplicaCount":4}}"#);
    assert_leads(&text, "Check the metric that reads 0");
}

#[test]
fn the_changes_show_a_rollout() {
    let text = question("rollout-took-it-to-the-maximum/bundle.yaml");
    assert_says("explain -f", &text, "Changes: rollout");
    assert!(!output("explain -A -f", &text).contains("jumped"));

    assert!(!output("explain -f", &changed("flapping", |_| ())).contains("rollout"));
}
