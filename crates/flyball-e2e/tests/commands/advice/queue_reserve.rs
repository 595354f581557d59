//! Advice for a queue has a reserve, and a saving never rests on a guess.

use flyball_e2e::repository::Repository;
use serde_json::{Value, json};

use super::{DOWN_WINDOW, MAXIMUM, advice, number, printed, simulated};

const MINIMUM: &str = "spec.minReplicas";

/// Workers without probes, and from 1 to 30 replicas unless the `fields` of the ScaledObject say otherwise.
fn manifests(trigger: &Value, grace_seconds: i64, fields: &Value) -> String {
    let labels = json!({"app": "web"});
    let pod = json!({"terminationGracePeriodSeconds": grace_seconds, "containers": [{"name": "app", "image": "web"}]});
    let deployment = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {
        "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod},
    }});

    let mut spec = json!({"scaleTargetRef": {"name": "web"}, "minReplicaCount": 1, "maxReplicaCount": 30, "triggers": [trigger]});
    for (field, value) in fields.as_object().unwrap() {
        spec[field] = value.clone();
    }
    let scaled = json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "web"}, "spec": spec});
    format!("{deployment:#}\n---\n{scaled:#}\n")
}

fn workers(trigger: &Value, fields: &Value) -> Repository {
    Repository::new(&[("web.yaml", &manifests(trigger, 3600, fields))])
}

fn sqs(target: &str) -> Value {
    json!({"type": "aws-sqs-queue", "metadata": {"queueURL": "jobs", "awsRegion": "x", "queueLength": target}})
}

fn list(target: &str) -> Value {
    json!({"type": "redis", "metadata": {"listName": "jobs", "listLength": target}})
}

#[track_caller]
fn late_percent(repository: &Repository, arguments: &str) -> f64 {
    number(&simulated(repository, &format!("web.yaml {arguments}"))["waits"]["late_percent"])
}

/// The output in one line.
#[track_caller]
fn tuned(repository: &Repository, arguments: &str) -> String {
    let out = printed(repository, &format!("tune web.yaml {arguments}"));
    out.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn the_advice_meets_three_quarters_of_the_wait_and_the_whole_one_with_twice_the_load() {
    let repository = workers(&sqs("40"), &json!({"maxReplicaCount": 10}));
    let out = tuned(
        &repository,
        "--arrivals 1..2 --job-time 8s --wait 120s --write",
    );
    assert!(
        out.contains("can take twice this load") && out.contains("backends must handle"),
        "{out}"
    );

    assert!(late_percent(&repository, "--arrivals 1..2 --job-time 8s --wait 90s") <= 5.0);
    assert!(late_percent(&repository, "--arrivals 2..4 --job-time 8s --wait 120s") <= 5.0);
}

#[test]
fn the_maximum_rises_only_as_far_as_twice_the_load_needs_and_the_quota_allows() {
    // Twice the load keeps 20 pods busy.
    let queue = "web.yaml --arrivals 1 --job-time 10s --wait 60s";

    for (today, flags, expected) in [
        (30, "", 30.0..=30.0),
        (14, "", 20.0..=28.0),
        (12, "--set quota=16", 16.0..=16.0),
    ] {
        let repository = workers(&sqs("1"), &json!({"maxReplicaCount": today}));
        let advice = advice(&repository, &format!("{queue} {flags}"));

        let maximum = advice["set"][MAXIMUM]
            .as_f64()
            .unwrap_or_else(|| today.into());
        assert!(expected.contains(&maximum), "{advice}");
        assert_eq!(
            advice["notes"].to_string().contains("quota allows"),
            !flags.is_empty(),
            "{advice}"
        );
    }
}

#[test]
fn a_growing_queue_gets_enough_pods_although_no_setting_meets_the_wait() {
    let repository = workers(&list("5"), &json!({"maxReplicaCount": 8}));
    let advice = advice(&repository, "web.yaml --arrivals 6/min --job-time 4m");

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
fn a_saving_holds_with_each_guess_and_stating_the_facts_allows_more() {
    let queue = "--arrivals 2..4 --job-time 10s --jobs-per-pod 4 --wait 40s";
    let repository = workers(&list("2"), &json!({"minReplicaCount": 2}));

    let cost = |flags: &str| {
        let advice = advice(&repository, &format!("web.yaml {queue} {flags}"));
        number(&advice["advised"]["pod_seconds"])
    };
    assert!(cost("--prefetch 4 --job-variation none --set startup=2s") < cost(""));

    let out = tuned(&repository, &format!("{queue} --write"));
    assert!(out.contains("--prefetch gives"), "{out}");
    for fact in ["--prefetch 16", "--job-variation high", "--set startup=30s"] {
        assert!(
            late_percent(&repository, &format!("{queue} {fact}")) <= 5.0,
            "{fact}: {out}"
        );
    }
}

#[test]
fn prefetched_jobs_wait_unseen_whether_a_flag_or_the_annotation_names_them() {
    let repository = workers(&list("20"), &json!({}));
    let queue = "--arrivals 4 --job-time 10s --jobs-per-pod 4 --wait 65s";

    let [without, flag, annotation] = ["", "--prefetch 16", "--set prefetch=16"]
        .map(|it| late_percent(&repository, &format!("{queue} {it}")));
    assert!(without < 5.0 && flag > 25.0, "{without} {flag}");
    assert!((annotation - flag).abs() < f64::EPSILON);

    let ended = repository.flyball(&format!("simulate web.yaml {queue} --prefetch 2"));
    assert!(
        ended.code == 6 && ended.error.contains("including the running"),
        "{ended:?}"
    );
}

#[test]
fn a_target_for_pending_entries_stays_below_the_jobs_of_a_pod() {
    let metadata = json!({"stream": "jobs", "consumerGroup": "web", "pendingEntriesCount": "3"});
    let repository = workers(
        &json!({"type": "redis-streams", "metadata": metadata}),
        &json!({}),
    );

    let advice = advice(
        &repository,
        "web.yaml --arrivals 4..12 --job-time 10s --jobs-per-pod 10 --wait 30s",
    );
    let target = &advice["set"]["spec.metrics[0].external.target.averageValue"];
    assert!(
        (4..10).contains(&target.as_str().unwrap().parse::<i64>().unwrap()),
        "{advice}"
    );
}

#[test]
fn the_metric_of_pub_sub_is_minutes_old() {
    let trigger =
        json!({"type": "gcp-pubsub", "metadata": {"subscriptionName": "jobs", "value": "50"}});
    let repository = workers(&trigger, &json!({}));
    let queue = "--arrivals 4..12 --job-time 10s --jobs-per-pod 10";

    assert!(late_percent(&repository, queue) > 10.0);
    assert!(late_percent(&repository, &format!("{queue} --no-delays")) < 1.0);

    let ended = repository.flyball("simulate web.yaml --load 0..200");
    assert!(
        ended.error.contains("delays of Cloud Monitoring"),
        "{ended:?}"
    );
}

#[test]
fn the_window_is_only_shortened_if_the_grace_period_saves_the_jobs() {
    for (grace_seconds, is_shortened) in [(3600, true), (30, false)] {
        let web = manifests(&sqs("1"), grace_seconds, &json!({"maxReplicaCount": 100}));
        let queue = "web.yaml --arrivals 0.2..3..0.2 --job-time 15s --wait 5m --keep spec.triggers";
        let advice = advice(&Repository::new(&[("web.yaml", &web)]), queue);

        let window = advice["set"][DOWN_WINDOW].as_i64();
        assert_eq!(window.is_some_and(|it| it < 300), is_shortened, "{advice}");
    }
}

#[test]
fn settings_that_kill_the_jobs_are_not_called_good() {
    let fields = json!({"minReplicaCount": 0, "pollingInterval": 5, "cooldownPeriod": 30});

    for (grace_seconds, kills) in [(30, true), (3600, false)] {
        let web = manifests(&list("1"), grace_seconds, &fields);
        let out = tuned(
            &Repository::new(&[("web.yaml", &web)]),
            "--arrivals 6/h --job-time 2m",
        );

        assert_eq!(out.contains("scale-downs kill"), kills, "{out}");
        assert_eq!(
            out.contains("terminationGracePeriodSeconds"),
            kills,
            "{out}"
        );
        assert!(!(kills && out.contains("keep your settings")), "{out}");
    }
}

#[test]
fn a_higher_minimum_is_no_saving_without_a_day_of_load() {
    let repository = workers(
        &list("5"),
        &json!({"minReplicaCount": 2, "maxReplicaCount": 40}),
    );
    let queue = "--arrivals 2..18 --job-time 8s --jobs-per-pod 10 --wait 10s";

    let advice = advice(&repository, &format!("web.yaml {queue}"));
    assert!(number(&advice["set"][MINIMUM]) > 4.0, "{advice}");

    let out = tuned(&repository, queue);
    assert!(
        out.contains("more cost at the lowest load") && !out.contains("less cost"),
        "{out}"
    );
}

#[test]
fn a_count_in_sql_gets_advice_but_a_divided_one_gets_none_even_with_the_annotation() {
    for (count, is_advised) in [("COUNT(*)", true), ("ceil(COUNT(*) / 16.0)", false)] {
        let query = format!("SELECT {count} FROM tasks WHERE state IN ('queued', 'running')");
        let trigger =
            json!({"type": "postgresql", "metadata": {"query": query, "targetQueryValue": "1"}});
        let repository = workers(&trigger, &json!({}));

        for flags in ["", "--set metric-kind=waiting+running"] {
            let out = tuned(
                &repository,
                &format!("--arrivals 1..4 --job-time 10s --jobs-per-pod 16 --wait 60s {flags}"),
            );
            assert_eq!(!out.contains("no advice"), is_advised, "{out}");
            assert!(
                is_advised || out.contains("plain number of jobs") && !out.contains("annotation"),
                "{out}"
            );
        }
    }
}

#[test]
fn a_saving_survives_the_unknown_delay_of_a_query_and_stating_it_allows_more() {
    let queue = "--arrivals 4..12 --job-time 10s --jobs-per-pod 10 --wait 60s \
        --job-variation none --set startup=2s";
    let metadata = json!({"query": "sum:jobs.in_flight{*}", "queryValue": "7"});
    let trigger = json!({"type": "datadog", "name": "jobs_in_flight", "metadata": metadata});
    let repository = workers(&trigger, &json!({}));

    let cost = |flags: &str| {
        let advice = advice(&repository, &format!("web.yaml {queue} {flags}"));
        number(&advice["advised"]["pod_seconds"])
    };
    assert!(cost("--set metric-delay=lag=0s") < cost(""));

    let out = tuned(&repository, &format!("{queue} --write"));
    let delayed = format!("{queue} --set metric-delay=interval=1m,lag=1m");
    assert!(late_percent(&repository, &delayed) <= 5.0, "{out}");
}
