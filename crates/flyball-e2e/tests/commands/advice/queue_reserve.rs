//! Advice for a queue has a reserve, and a saving never rests on a guess.

use flyball_e2e::repository::Repository;
use serde_json::{Value, json};

use super::{advice, number, printed, simulated};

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
