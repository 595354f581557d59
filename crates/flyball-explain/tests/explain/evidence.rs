//! What an answer may claim: what the status shows, what follows from it, and nothing else.

#![expect(clippy::unwrap_used, reason = "a test that can't continue fails")]

use flyball_core::history::{History, Recommendation};
use flyball_core::policy::Settings;
use flyball_core::step::Steps;
use flyball_core::time::Instant;
use flyball_explain::Cause;
use flyball_explain::input::bundle::Bundle;
use flyball_explain::input::inputs::Inputs;
use flyball_explain::input::situation::Memory;
use flyball_explain::print::text::detailed_text;
use flyball_explain::report::{Options, Report};
use flyball_explain::state::State;
use flyball_hpa::settings::Controller;
use flyball_text::screen::Screen;
use flyball_trace::convert;
use flyball_trace::inputs::{self, Summed};
use flyball_trace::record::DecisionRecord;
use serde_json::{Value, json};

/// 2027-01-15T08:00:00Z.
const NOW: Instant = Instant(1_800_000_000_000);

/// An autoscaler with a cpu target of 50%, after a sync from one size to another.
fn autoscaler((from, to): (i32, i32), percent: i32, able: &str, limited: &str) -> Value {
    let condition = |kind, reason| json!({"type": kind, "status": "True", "reason": reason});
    json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web", "namespace": "shop"},
        "spec": {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}, "maxReplicas": 20,
            "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 50}}}]},
        "status": {"currentReplicas": from, "desiredReplicas": to,
            "currentMetrics": [{"type": "Resource", "resource": {"name": "cpu", "current": {"averageUtilization": percent}}}],
            "conditions": [condition("AbleToScale", able), condition("ScalingActive", "ValidMetricFound"), condition("ScalingLimited", limited)]}})
}

fn kept(size: i32, percent: i32) -> Value {
    autoscaler(
        (size, size),
        percent,
        "ReadyForNewScale",
        "DesiredWithinRange",
    )
}

fn held(size: i32, percent: i32) -> Value {
    autoscaler(
        (size, size),
        percent,
        "ScaleDownStabilized",
        "DesiredWithinRange",
    )
}

/// The autoscaler with a target whose pods have been ready for an hour, and now use `percent` of their request.
fn with_pods(hpa: Value, replicas: i32, percent: i32) -> Vec<Value> {
    let metadata = |number| {
        json!({"name": format!("web-{number}"), "namespace": "shop", "labels": {"app": "web", "pod-template-hash": "7b9d"},
        "ownerReferences": [{"kind": "ReplicaSet", "name": "web-7b9d", "controller": true}]})
    };
    let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web", "namespace": "shop"},
        "spec": {"replicas": replicas, "selector": {"matchLabels": {"app": "web"}}}, "status": {"replicas": replicas}});
    let pods = (0..replicas).flat_map(|number| {
        let pod = json!({
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": metadata(number),
            "spec": {
                "containers": [{"name": "app", "resources": {"requests": {"cpu": "100m"}}}],
            },
            "status": {
                "phase": "Running",
                "startTime": "2027-01-15T07:00:00Z",
                "conditions": [
                    {
                        "type": "Ready",
                        "status": "True",
                        "lastTransitionTime": "2027-01-15T07:00:09Z",
                    },
                ],
            },
        });
        let usage = json!({
            "kind": "PodMetrics",
            "metadata": metadata(number),
            "timestamp": "2027-01-15T08:00:00Z",
            "window": "15s",
            "containers": [{"name": "app", "usage": {"cpu": format!("{percent}m")}}],
        });
        [pod, usage]
    });
    [hpa, target].into_iter().chain(pods).collect()
}

fn report_with(objects: Vec<Value>, change: impl FnOnce(&mut Options)) -> Report {
    let mut options = Options::new(Controller::default());
    change(&mut options);
    Report::new(&Bundle::of_files(objects), "web", &options).unwrap()
}

fn report(objects: Vec<Value>) -> Report {
    report_with(objects, |_| {})
}

/// The record of a sync on these objects, `age` milliseconds ago, by a controller with a tolerance of 0.5 that had
/// recommended 10 replicas two minutes before now.
fn record(objects: Vec<Value>, age: i64) -> DecisionRecord {
    let mut controller = Controller::default();
    controller.settings.tolerance = 0.5;
    let settings: Settings = controller.settings.clone();
    let made = Recommendation {
        replicas: 10,
        at: Instant(NOW.0 - 120_000),
    };
    let history = History {
        recommendations: Some(vec![made]),
        ..History::default()
    };
    let hpa = objects[0].clone();
    let at = Instant(NOW.0 - age);
    let situation = Bundle::new(objects).situation(None, at, controller, Memory::Known(history));
    let read = Inputs::new(&situation.unwrap());
    let verdict = read.decide();
    let mut record = convert::record(&read.policy, at, &verdict.outcome, &Steps(verdict.steps));
    let sums = read.readings.iter().map(|reading| match reading {
        flyball_hpa::reading::Gathered::PerPod(groups) => Summed::PerPod(groups.sums()),
        _ => unreachable!("cpu is measured in pods"),
    });
    record.inputs = Some(Box::new(inputs::Inputs {
        hpa,
        settings,
        scale: read.scale.clone(),
        selection: Ok(()),
        readings: sums.collect(),
        history: read.history.clone(),
        written_at: at,
        write_error: None,
    }));
    record
}

#[test]
fn the_status_says_what_happened_and_only_certain_causes_are_named() {
    use Cause::{Bound, NearTarget, Pods, Rate, Scaled, Window};
    let scaled = |sizes, percent, limited| autoscaler(sizes, percent, "SucceededRescale", limited);
    let at_max = autoscaler((20, 20), 90, "ScaleDownStabilized", "TooManyReplicas");
    let rows: [(Value, &[Cause], &[Cause], &str); 8] = [
        (
            kept(4, 52),
            &[NearTarget],
            &[],
            "stays at 4: CPU is at 52% (target 50%), and changes below 10% are ignored.",
        ),
        (
            kept(3, 40),
            &[NearTarget],
            &[],
            "0.8 x 3 pods is 2.4, rounded up to 3.",
        ),
        (
            kept(2, 70),
            &[Pods],
            &[],
            "or the controller's tolerance is 0.4 or more.",
        ),
        (
            held(10, 30),
            &[Window],
            &[],
            "but a higher recommendation in the last 5 min delays the scale-down.",
        ),
        (
            at_max,
            &[Window, Bound],
            &[],
            "recommends 36, but maxReplicas is 20.",
        ),
        (
            scaled((3, 6), 200, "ScaleUpLimit"),
            &[Scaled, Rate],
            &[],
            "recommends 12, but one scale-up may go to 6 at most.",
        ),
        (
            scaled((10, 8), 30, "DesiredWithinRange"),
            &[Scaled],
            &[Window, Pods],
            "or a stabilization window applied.",
        ),
        (
            scaled((10, 4), 30, "DesiredWithinRange"),
            &[Scaled],
            &[Pods],
            "have no metrics, or are extra).",
        ),
    ];
    for (hpa, causes, possible, end) in rows {
        let found = report(vec![hpa]);
        let last = found.last_sync.unwrap();
        let text = found.explanation.answer.text;
        assert!(text.ends_with(end), "{text}");
        assert_eq!(Vec::from_iter(last.causes), causes, "{text}");
        assert_eq!(Vec::from_iter(last.possible), possible, "{text}");
        let is_open = causes.contains(&Pods) || !possible.is_empty();
        assert_eq!(
            found.next.iter().any(|next| next.id == "see-pods"),
            is_open,
            "{text}"
        );
    }
}

#[test]
fn a_healthy_autoscaler_gets_a_short_answer_without_warnings() {
    for percent in [52, 49] {
        let found = report(with_pods(kept(4, 52), 4, percent));
        let text = flyball_explain::print::brief::brief_text(&found, Screen::PIPE);
        let explanation = &found.explanation;
        assert_eq!(explanation.state, State::Fine);
        assert!(
            explanation.notes.is_empty() && explanation.missing.is_empty(),
            "{text}"
        );
        assert!(
            found.next.is_empty() && text.lines().count() <= 15,
            "{text}"
        );
        assert_eq!(found.assumed, ["--horizontal-pod-autoscaler-tolerance=0.1"]);
    }
}

#[test]
fn newer_values_get_a_sentence_of_their_own() {
    let found = report(with_pods(kept(4, 52), 4, 75));
    assert_eq!(
        found.explanation.answer.text,
        "web stays at 4: CPU is at 52% (target 50%), and changes below 10% are ignored. \
        With the newest values, the next sync goes from 4 to 6: CPU is at 75% (target 50%)."
    );
    assert_eq!(
        (found.last_sync.unwrap().to, found.explanation.to),
        (Some(4), Some(6))
    );
}

#[test]
fn a_status_that_the_flags_do_not_explain_names_the_flag_that_would() {
    let objects = with_pods(kept(2, 70), 2, 70);
    let found = report(objects.clone());
    let last = found.last_sync.unwrap();
    assert_eq!((last.fitting_tolerance, last.causes.len()), (Some(0.4), 0));
    assert_eq!(
        (found.explanation.to, found.next_sync.unwrap().to),
        (Some(2), None)
    );
    assert!(
        found
            .explanation
            .answer
            .text
            .starts_with("web stays at 2: ")
    );
    let found = report_with(objects, |options| {
        options.controller.settings.tolerance = 0.5;
    });
    let text = "web stays at 2: CPU is at 70% (target 50%), and changes below 50% are ignored.";
    assert_eq!(
        (&*found.explanation.answer.text, found.assumed.len()),
        (text, 0)
    );
}

#[test]
fn the_end_of_a_window_is_a_bound_without_the_history_and_has_no_time_without_a_clock() {
    let found = report(with_pods(held(10, 30), 10, 30));
    let text = found.explanation.answer.text;
    assert!(
        text.ends_with("that ends at 08:05:15 UTC at the latest."),
        "{text}"
    );
    let next = found.next_sync.unwrap();
    assert_eq!((next.to, next.at_least, next.at_most), (None, 6, 10));
    let alone = report(vec![held(10, 30)]);
    assert!(!detailed_text(&alone, Screen::PIPE).contains("UTC"));
    assert_eq!(json!(alone)["at"], Value::Null);
}

#[test]
fn a_record_gives_the_flags_and_the_history() {
    let objects = with_pods(held(10, 10), 10, 10);
    for age in [5_000, 100_000] {
        let record = Some(record(objects.clone(), age));
        let found = report_with(objects.clone(), |options| options.record = record);
        let text = "web stays at 10: 2 would do now, but 10 were needed 2 min ago, and it may not scale down before 08:03:00 UTC.";
        assert_eq!(found.explanation.answer.text, text);
        assert_eq!(found.explanation.missing, [] as [&str; 0]);
    }
    // Later syncs have recommended sizes that this record lacks.
    let old = Some(record(with_pods(kept(10, 70), 10, 70), 100_000));
    let found = report_with(objects, |options| options.record = old);
    assert!(found.explanation.answer.text.ends_with("at the latest."));
    assert_eq!(found.assumed, [] as [&str; 0]);
}

#[test]
fn a_past_decision_has_the_sentences_of_a_present_one() {
    let found = Report::recorded(&record(with_pods(kept(10, 50), 10, 80), 0)).unwrap();
    let text = "web went from 10 to 16: CPU is at 80% (target 50%).";
    assert_eq!(found.explanation.answer.text, text);
}

#[test]
fn an_autoscaler_that_was_never_synced_is_not_said_to_scale() {
    let mut hpa = kept(0, 0);
    (hpa["status"], hpa["spec"]["minReplicas"]) = (json!({}), json!(2));
    let found = report(with_pods(hpa, 1, 50));
    let text = detailed_text(&found, Screen::PIPE);
    assert!(
        text.starts_with("web has no status yet, and a sync would take it from 1 to 2"),
        "{text}"
    );
    assert!(
        found.last_sync.is_none() && !text.contains("changed"),
        "{text}"
    );
}

#[test]
fn a_twin_and_a_native_autoscaler_do_not_stop_each_other() {
    let mut twin = kept(2, 100);
    twin["apiVersion"] = flyball_api::autoscaling::TWIN.into();
    twin["metadata"]["name"] = "twin".into();
    let message = "hpa/web scales the same target, so this autoscaler does not";
    twin["status"]["conditions"] = json!([{"type": "AbleToScale", "status": "False", "reason": "TargetTaken", "message": message}]);
    let mut objects = with_pods(kept(2, 50), 2, 50);
    objects.push(twin);
    assert_eq!(report(objects.clone()).explanation.state, State::Fine);
    let options = Options::new(Controller::default());
    let idle = Report::new(&Bundle::of_files(objects), "twin", &options).unwrap();
    let answer = format!("twin scales nothing: {message}.");
    assert_eq!(
        (idle.explanation.answer.text, idle.next_sync.is_none()),
        (answer, true)
    );
}

#[test]
fn the_average_of_no_pods_is_not_shown_as_zero() {
    let mut hpa = autoscaler((0, 4), 0, "SucceededRescale", "ScaleUpLimit");
    let metric = json!({"name": "queue"});
    let target = json!({"type": "AverageValue", "averageValue": "25"});
    hpa["spec"]["minReplicas"] = 0.into();
    hpa["spec"]["metrics"] =
        json!([{"type": "External", "external": {"metric": metric, "target": target}}]);
    let current = json!({"averageValue": "-9223372036854775808m"});
    hpa["status"]["currentMetrics"] =
        json!([{"type": "External", "external": {"metric": metric, "current": current}}]);
    let text = report(vec![hpa]).explanation.answer.text;
    assert!(
        text.starts_with("web went from 0 to 4") && !text.contains("is at"),
        "{text}"
    );
}

#[test]
fn a_policy_that_held_the_last_sync_counts_although_the_last_change_seems_old() {
    let mut hpa = autoscaler((4, 4), 100, "ReadyForNewScale", "ScaleUpLimit");
    let policy = json!({"type": "Pods", "value": 1, "periodSeconds": 300});
    hpa["spec"]["behavior"] = json!({"scaleUp": {"policies": [policy]}});
    hpa["status"]["lastScaleTime"] = json!("2027-01-15T07:00:00Z");
    let next = report(with_pods(hpa, 4, 100)).next_sync.unwrap();
    assert_eq!((next.at_least, next.to), (4, None));
}

#[test]
fn a_status_far_above_the_target_is_not_fine_without_a_scale_up() {
    let state = |percent| {
        report(with_pods(kept(4, percent), 4, percent))
            .explanation
            .state
    };
    assert_eq!(state(100), State::Failing);
    assert_eq!(state(70), State::Unknown);
    assert_eq!(state(52), State::Fine);
}

#[test]
fn pods_that_could_not_be_read_are_not_called_absent() {
    let text = |objects: &[Value]| {
        let options = Options::new(Controller::default());
        let report = Report::new(&Bundle::new(objects.to_vec()), "web", &options).unwrap();
        report.explanation.answer.text
    };
    let mut objects = with_pods(kept(4, 50), 4, 50);
    objects.retain(|object| object["kind"] != "Pod");
    assert!(text(&objects).contains("the selector matches none"));

    objects.push(flyball_explain::input::unread::unread_resource("pods"));
    assert!(
        text(&objects).starts_with("web stays at 4"),
        "{}",
        text(&objects)
    );
}
