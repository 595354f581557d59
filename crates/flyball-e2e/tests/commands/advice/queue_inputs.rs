//! Times, rates and files of arrivals are understood, or refused. They are never misread silently.

use std::fmt::Write as _;

use flyball_e2e::repository::Repository;
use serde_json::json;

use super::{export, keda_manifests, number, simulated};

fn workers() -> String {
    let list = json!({"type": "redis", "metadata": {"listName": "mail", "listLength": "5"}});
    keda_manifests(&list, 30)
}

/// An hour with this heading, and with a value every five minutes.
fn with_file(heading: &str, value: impl FnMut(u32) -> f64) -> Repository {
    let jobs = export(&format!("\"{heading}\""), 3600, 300, value);
    Repository::new(&[("web.yaml", &workers()), ("jobs.csv", &jobs)])
}

#[test]
fn each_spelling_of_a_rate_and_a_time_is_printed_as_it_was_understood() {
    let repository = Repository::new(&[("web.yaml", &workers())]);

    for (arrivals, time) in [
        ("6/min", "4m"),
        ("360/hr", "4mins"),
        ("30/5m", "4minutes"),
        ("0.1", "240secs"),
    ] {
        let ended = repository.flyball(&format!(
            "simulate web.yaml --arrivals {arrivals} --job-time {time} --set startup=1minute"
        ));
        assert!(
            ended
                .error
                .contains("6 jobs a minute of 4 min each keep 24 pods busy"),
            "{ended:?}"
        );
    }
}

#[test]
fn a_file_is_converted_from_the_unit_that_it_shows() {
    // Two jobs arrive in each second.
    for (heading, value, growth) in [
        ("NumberOfMessagesSent Sum", 600.0, 0.0),
        ("sum:jobs.sent{*}.as_count()", 600.0, 0.0),
        ("NumberOfMessagesPublished", 600.0, 0.0),
        ("count", 600.0, 0.0),
        ("sum(increase(jobs_total[10m]))", 1200.0, 0.0),
        ("sum(rate(jobs_total[5m]))", 2.0, 0.0),
        ("sum(rate(jobs_total[5m])) * 60", 120.0, 0.0),
        ("jobs per day", 172_800.0, 0.0),
        ("ops/s", 2.0, 0.0),
        ("sum(jobs_total)", 50.0, 2.0),
        ("jobs_seconds_count", 50.0, 2.0),
        ("incoming_messages_total", 50.0, 2.0),
        ("mail", 640_000.0, 2.0),
        ("mail", 2.0, 0.0),
    ] {
        let repository = with_file(heading, |second| value + growth * f64::from(second));
        let results = simulated(&repository, "web.yaml --arrivals jobs.csv --job-time 1s");

        let jobs = number(&results["waits"]["jobs"]);
        assert!((6900.0..7500.0).contains(&jobs), "{heading}: {jobs}");
    }
}

#[test]
fn counts_of_a_cloud_that_only_rise_are_no_counter() {
    let repository = with_file("NumberOfMessagesSent Sum", |second| f64::from(600 + second));
    let results = simulated(&repository, "web.yaml --arrivals jobs.csv --job-time 1s");

    // On average, 2,400 jobs arrive in five minutes.
    let jobs = number(&results["waits"]["jobs"]);
    assert!((26_000.0..32_000.0).contains(&jobs), "{jobs}");
}

#[test]
fn a_metric_of_rabbitmq_that_is_not_the_number_of_jobs_gets_no_advice() {
    for metadata in [
        json!({"mode": "ExpectedQueueConsumptionTime"}),
        json!({"mode": "QueueLength", "useRegex": "true", "operation": "max"}),
    ] {
        let mut trigger = json!({"type": "rabbitmq", "metadata": metadata});
        for (field, value) in [
            ("queueName", "mail"),
            ("value", "20"),
            ("protocol", "http"),
            ("hostFromEnv", "HOST"),
        ] {
            trigger["metadata"][field] = value.into();
        }

        let repository = Repository::new(&[("web.yaml", &keda_manifests(&trigger, 10))]);
        let ended = repository.flyball("tune web.yaml --arrivals 1..3 --job-time 2s --wait 30s");
        assert!(ended.out.contains("no advice"), "{ended:?}");
    }
}

#[test]
fn a_few_jobs_in_an_hour_are_not_rounded() {
    let ended = with_file("jobs per hour", |_| 4.0)
        .flyball("simulate web.yaml --arrivals jobs.csv --job-time 15m");
    assert!(ended.error.contains("4 jobs an hour"), "{ended:?}");
}

#[test]
fn a_file_without_a_unit_is_not_tuned_if_it_needs_far_more_pods_than_the_maximum() {
    let repository = with_file("mail", |second| f64::from(600 - second % 7));
    let command = "tune web.yaml --arrivals jobs.csv --job-time 4s";

    let ended = repository.flyball(&format!("{command} --write"));
    assert!(
        ended.code == 1 && ended.error.contains("--load-unit") && ended.out.is_empty(),
        "{ended:?}"
    );
    assert!(ended.error.contains("read as jobs a second"), "{ended:?}");

    let ended = repository.flyball(&format!("{command} --load-unit per-interval"));
    assert_eq!(ended.code, 0, "{ended:?}");
}

#[test]
fn a_file_that_has_no_arrivals_is_named_as_that() {
    for (heading, expected) in [
        ("ApproximateNumberOfMessagesVisible", "length of the queue"),
        ("NumberOfMessagesSent Average", "the statistic Sum"),
    ] {
        let ended = with_file(heading, |_| 1.0)
            .flyball("simulate web.yaml --arrivals jobs.csv --job-time 1s");
        assert!(
            ended.code == 2 && ended.error.contains(expected),
            "{ended:?}"
        );
    }

    let mut rows = "seconds,size\n".to_owned();
    for job in 0..100 {
        writeln!(rows, "{},{}", job * 20 + job * job % 17, job % 3 + 1).unwrap();
    }
    let repository = Repository::new(&[("web.yaml", &workers()), ("jobs.csv", &rows)]);

    for (file, expected) in [
        ("jobs.csv", "each row is one job"),
        ("other.csv", "neither a file"),
    ] {
        let ended = repository.flyball(&format!(
            "simulate web.yaml --arrivals {file} --job-time 1s"
        ));
        assert!(ended.error.contains(expected), "{ended:?}");
    }
}

#[test]
fn a_scaled_job_is_told_that_it_is_not_supported() {
    let job = "{apiVersion: keda.sh/v1alpha1, kind: ScaledJob, metadata: {name: encode}, spec: {}}";
    let ended =
        Repository::new(&[("job.yaml", job)]).flyball("tune job.yaml --arrivals 1 --job-time 1s");

    assert!(
        ended.code == 6 && ended.error.contains("doesn't support"),
        "{ended:?}"
    );
}
