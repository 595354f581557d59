//! Advice for a queue has a reserve, and a saving never rests on a guess.

use flyball_advice::text::FirstScreen;
use flyball_scenario::scenario::load_argument::arrivals::QueueArgument;
use flyball_scenario::scenario::workers::GivenWorkers;
use flyball_text::screen::Screen;
use serde_json::{Value, json};

use super::{Case, Load, MAXIMUM, MINIMUM, number};

const DOWN_WINDOW: &str = "spec.behavior.scaleDown.stabilizationWindowSeconds";

/// From 1 to `maximum` workers without probes, which have an hour to finish their jobs.
pub(crate) fn workers(trigger: &Value, maximum: i32, jobs: Load) -> Case {
    let pod = json!({"terminationGracePeriodSeconds": 3600, "containers": [{"name": "app", "image": "web"}]});
    let spec = json!({"scaleTargetRef": {"name": "web"}, "minReplicaCount": 1, "maxReplicaCount": maximum, "triggers": [trigger]});
    let scaled = json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "web"}, "spec": spec});
    Case::new(&pod, scaled, jobs)
}

pub(crate) fn jobs(arrivals: &str, job_seconds: i64, jobs_per_pod: Option<i64>) -> Load {
    Load::Queue(QueueArgument {
        arrivals: arrivals.to_owned(),
        job_ms: job_seconds * 1000,
        workers: GivenWorkers {
            jobs_per_pod,
            ..GivenWorkers::default()
        },
    })
}

pub(crate) fn sqs(target: &str) -> Value {
    json!({"type": "aws-sqs-queue", "metadata": {"queueURL": "jobs", "awsRegion": "x", "queueLength": target}})
}

pub(crate) fn list(target: &str) -> Value {
    json!({"type": "redis", "metadata": {"listName": "jobs", "listLength": target}})
}

#[test]
fn the_maximum_rises_only_as_far_as_twice_the_load_needs_and_the_quota_allows() {
    for (today, quota, expected) in [
        (30, None, 30.0..=30.0),
        (14, None, 20.0..=28.0),
        (12, Some(16), 16.0..=16.0),
    ] {
        // Twice the load keeps 20 pods busy.
        let mut case = workers(&sqs("1"), today, jobs("1", 10, None));
        case.goal.yardstick.wait = Some(60);
        case.quota = quota;

        let advice = case.advice();
        let maximum = advice["set"][MAXIMUM].as_f64();
        assert!(
            expected.contains(&maximum.unwrap_or_else(|| today.into())),
            "{advice}"
        );

        let names_quota = advice["notes"].to_string().contains("quota allows");
        assert_eq!(names_quota, quota.is_some(), "{advice}");
    }
}

#[test]
fn a_growing_queue_gets_enough_pods_although_no_setting_meets_the_wait() {
    let advice = workers(&list("5"), 8, jobs("6/min", 240, None)).advice();

    assert!(
        number(&advice["advised"]["waits"]["late_percent"]) > 5.0,
        "{advice}"
    );
    assert!(
        (24.0..=72.0).contains(&number(&advice["set"][MAXIMUM])),
        "{advice}"
    );
}

#[test]
fn a_target_for_pending_entries_stays_below_the_jobs_of_a_pod() {
    let metadata = json!({"stream": "jobs", "consumerGroup": "web", "pendingEntriesCount": "3"});
    let stream = json!({"type": "redis-streams", "metadata": metadata});
    let mut case = workers(&stream, 30, jobs("4..12", 10, Some(10)));
    case.goal.yardstick.wait = Some(30);

    let advice = case.advice();
    let target = advice["set"]["spec.metrics[0].external.target.averageValue"].as_str();
    assert!(
        (4..10).contains(&target.unwrap().parse::<i64>().unwrap()),
        "{advice}"
    );
}

#[test]
fn the_window_is_only_shortened_if_the_grace_period_saves_the_jobs() {
    for (grace_seconds, is_shortened) in [(3600, true), (30, false)] {
        let mut case = workers(&sqs("1"), 100, jobs("0.2..3..0.2", 15, None));
        case.pod()["terminationGracePeriodSeconds"] = grace_seconds.into();
        case.goal.yardstick.wait = Some(300);
        case.goal.fixed.push("spec.triggers".to_owned());

        let advice = case.advice();
        let window = advice["set"][DOWN_WINDOW].as_i64();
        assert_eq!(window.is_some_and(|it| it < 300), is_shortened, "{advice}");
    }
}

#[test]
fn a_higher_minimum_is_no_saving_without_a_day_of_load() {
    let mut case = workers(&list("5"), 40, jobs("2..18", 8, Some(10)));
    case.autoscaler["spec"]["minReplicaCount"] = 2.into();
    case.goal.yardstick.wait = Some(10);

    let advice = case.advised();
    assert!(number(&advice.set[MINIMUM]) > 4.0, "{advice:?}");

    let screen = FirstScreen(&advice, Screen::PIPE).to_string();
    let text = screen.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        text.contains("more cost at the lowest load") && !text.contains("less cost"),
        "{text}"
    );
}
