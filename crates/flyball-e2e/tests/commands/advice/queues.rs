//! The length of a queue gets no advice, but its arrivals and the time of its jobs do.

use flyball_e2e::repository::Repository;
use serde_json::{Value, json};

use super::{
    MAXIMUM, advice, export, keda_manifests, manifests, number, printed, prometheus_trigger,
    simulated,
};

const SECONDS: u32 = 4 * 3600;
const SERVES: f64 = 5.0;

/// Eleven pods keep up with the second hour.
const fn arrivals(second: u32) -> f64 {
    if second / 3600 == 1 { 55.0 } else { 5.0 }
}

/// The lengths of the queue if ten pods work on it.
fn recorded(web: &str) -> Repository {
    let mut length = 0.0_f64;
    let lengths = export("value", SECONDS, 60, |at| {
        length = (length + 60.0 * (arrivals(at) - 10.0 * SERVES)).max(0.0);
        length
    });
    Repository::new(&[("web.yaml", web), ("length.csv", &lengths)])
}

fn sqs(metadata: &Value) -> Value {
    let mut trigger = json!({"type": "aws-sqs-queue", "metadata": metadata});
    trigger["metadata"]["queueURL"] = "jobs".into();
    trigger["metadata"]["awsRegion"] = "x".into();
    trigger
}

/// The same workers with each kind of metric that counts waiting and running jobs, and a target of 1.
fn counting_running_jobs(max: i64) -> [String; 3] {
    let list = |name| json!({"type": "redis", "name": name, "metadata": {"listName": name, "listLength": "1"}});
    let lists = keda_manifests(&list("waiting"), max);
    let (deployment, scaled) = lists.split_once("---").unwrap();

    let mut scaled: Value = serde_json::from_str(scaled).unwrap();
    scaled["spec"]["triggers"] = json!([list("waiting"), list("running")]);
    scaled["spec"]["advanced"] =
        json!({"scalingModifiers": {"formula": "waiting + running", "target": "1"}});

    let pods = json!({"metric": {"name": "http_requests_in_flight"}, "target": {"type": "AverageValue", "averageValue": "1"}});
    let fields = json!({"maxReplicas": max, "metrics": [{"type": "Pods", "pods": pods}]});
    [
        keda_manifests(&sqs(&json!({"queueLength": "1"})), max),
        format!("{deployment}---\n{scaled:#}\n"),
        manifests(&json!({}), 10, &fields),
    ]
}

fn late_percent(results: &Value) -> f64 {
    number(&results["waits"]["late_percent"])
}

fn on_backlogs() -> [String; 3] {
    let external = json!({"metric": {"name": "queue_length", "selector": {"matchLabels": {"name": "mail"}}},
        "target": {"type": "AverageValue", "averageValue": "100"}});
    let fields =
        json!({"maxReplicas": 10, "metrics": [{"type": "External", "external": external}]});

    [
        keda_manifests(&sqs(&json!({"queueLength": "100"})), 10),
        keda_manifests(&prometheus_trigger("sum(sidekiq_backlog)"), 10),
        manifests(&json!({}), 10, &fields),
    ]
}

#[test]
fn a_given_backlog_gets_no_patch_and_no_trade_off() {
    for web in on_backlogs() {
        let repository = recorded(&web);
        for load in [
            "length.csv --capacity 500",
            "0..5000",
            "5000",
            "5000 --runs 100",
        ] {
            let advice = advice(&repository, &format!("web.yaml --load {load}"));
            assert_eq!(
                [&advice["set"], &advice["points"]],
                [&json!({}), &json!([])]
            );

            let ended = repository.flyball(&format!("tune web.yaml --load {load} --write"));
            assert!(
                ended.code == 1 && ended.out.contains("is a backlog"),
                "{ended:?}"
            );
        }

        let part = repository.flyball("tune web.yaml --load length.csv --part 1/2");
        assert!(part.code == 1 && part.out.is_empty(), "{part:?}");
    }
}

#[test]
fn the_flags_that_a_backlog_asks_for_get_a_patch_that_simulate_confirms() {
    for web in on_backlogs() {
        let repository = recorded(&web);
        let out = printed(&repository, "tune web.yaml --load length.csv");
        assert!(
            out.contains("--arrivals") && !out.contains("queues:"),
            "{out}"
        );

        let outline = &advice(&repository, "web.yaml --load length.csv")["backlog"]["scenario"];
        assert!(outline.as_str().unwrap().contains("serves: SERVES"));

        let queue = "web.yaml --arrivals 5..55 --job-time 200ms --wait 20s";
        let advice = advice(&repository, queue);
        assert!(late_percent(&advice["today"]) > 50.0 && number(&advice["set"][MAXIMUM]) >= 11.0);

        printed(&repository, &format!("tune {queue} --write"));
        let results = simulated(&repository, queue);
        assert!(late_percent(&results) <= 5.0, "{results}");
        assert_eq!(results["pod_seconds"], advice["advised"]["pod_seconds"]);
    }
}

#[test]
fn running_jobs_keep_their_pods_however_the_metric_counts_them() {
    // Twenty jobs run on average.
    let queue = "web.yaml --arrivals 1 --job-time 20s";

    for web in counting_running_jobs(60) {
        let out = printed(
            &Repository::new(&[("web.yaml", &web)]),
            &format!("simulate {queue}"),
        );
        assert!(
            out.contains("95% of the jobs start at once") && !out.contains("only waiting"),
            "{out}"
        );
    }
    for web in counting_running_jobs(15) {
        let advice = advice(&Repository::new(&[("web.yaml", &web)]), queue);
        assert!(
            (20.0..=60.0).contains(&number(&advice["set"][MAXIMUM])),
            "{advice}"
        );
    }

    let only_waiting = keda_manifests(
        &sqs(&json!({"queueLength": "1", "scaleOnInFlight": "false"})),
        60,
    );
    let out = printed(
        &Repository::new(&[("web.yaml", &only_waiting)]),
        &format!("simulate {queue}"),
    );
    assert!(out.contains("counts only waiting work"), "{out}");
}

#[test]
fn a_metric_that_does_not_show_its_jobs_is_assumed_to_count_the_waiting_ones() {
    let web = keda_manifests(&prometheus_trigger("sum(sidekiq_backlog)"), 60);
    let repository = Repository::new(&[("web.yaml", &web)]);
    let run = |flags: &str| {
        simulated(
            &repository,
            &format!("web.yaml --arrivals 1 --job-time 20s --set target=1 {flags}"),
        )
    };

    let [assumed, told] = ["", "--set metric-kind=waiting+running"].map(run);
    assert!(assumed["assumed_count"].is_string() && told["assumed_count"].is_null());
    assert!(
        number(&assumed["flaps"]) > number(&told["flaps"]),
        "{assumed} {told}"
    );
}

#[test]
fn the_target_needs_a_day_of_load_or_the_users_wait() {
    // Each pod has room for four jobs, but gets one.
    let [web, ..] = counting_running_jobs(60);
    let repository = Repository::new(&[("web.yaml", &web)]);
    let queue = "tune web.yaml --arrivals 1 --job-time 20s --jobs-per-pod 4";

    let out = printed(&repository, queue);
    assert!(
        out.contains("keep your settings") && out.contains("needs a day"),
        "{out}"
    );

    let out = printed(&repository, &format!("{queue} --wait 30s"));
    assert!(
        out.contains("less cost")
            && out.contains("queueLength")
            && out.contains("only knows 30 min"),
        "{out}"
    );

    let out = printed(
        &repository,
        &format!("{queue} --wait 30s --keep spec.triggers"),
    );
    assert!(!out.contains("queueLength"), "{out}");
}

#[test]
fn a_sweep_compares_the_waits() {
    let [web, ..] = counting_running_jobs(60);
    let repository = Repository::new(&[("web.yaml", &web)]);

    for sweep in ["max=15,60", "target=1,100"] {
        let command = format!("simulate web.yaml --arrivals 1 --job-time 20s --sweep {sweep}");
        let out = printed(&repository, &command);
        assert_eq!(out.matches("% wait over 1 min").count(), 2, "{out}");
        assert!(!out.contains("above"), "{out}");
    }
}

#[test]
fn jobs_of_an_hour_need_as_many_pods_as_arrive_in_an_hour() {
    let [web, ..] = counting_running_jobs(6);
    let repository = Repository::new(&[("web.yaml", &web)]);

    let advice = advice(
        &repository,
        "web.yaml --arrivals 9/h --job-time 1h --candidates 20",
    );
    assert!(
        (10.0..=45.0).contains(&number(&advice["set"][MAXIMUM])),
        "{advice}"
    );
    assert!(
        advice["notes"]
            .to_string()
            .contains("terminationGracePeriodSeconds")
    );
}

#[test]
fn partitions_get_no_advice_whatever_the_annotation_says() {
    let kafka = json!({"type": "kafka", "metadata": {"topic": "orders", "consumerGroup": "web", "bootstrapServers": "k:9092"}});
    let repository = Repository::new(&[("web.yaml", &keda_manifests(&kafka, 5))]);
    let queue = "web.yaml --arrivals 10 --job-time 1s";

    let ended = repository.flyball(&format!("tune {queue} --write"));
    assert!(
        ended.code == 1 && ended.out.contains("has partitions"),
        "{ended:?}"
    );

    let advice = advice(
        &repository,
        &format!("{queue} --set metric-kind=waiting+running"),
    );
    assert_eq!(advice["set"], json!({}));
    assert!(!ended.out.contains("annotation"), "{ended:?}");
}

#[test]
fn requests_in_flight_are_no_load() {
    let repository = recorded(&keda_manifests(
        &prometheus_trigger("sum(http_requests_in_flight)"),
        10,
    ));

    let advice = advice(&repository, "web.yaml --load length.csv --load-factor 1");
    assert!(
        advice["set"] == json!({}) && advice["backlog"].is_object(),
        "{advice}"
    );
}

#[test]
fn flags_take_the_name_of_a_trigger_and_a_rate_asks_for_its_capacity() {
    let mut trigger = prometheus_trigger("sum(rate(hits[1m]))");
    trigger["name"] = "hits".into();
    let repository = Repository::new(&[("web.yaml", &keda_manifests(&trigger, 10))]);

    for (command, asks) in [
        ("tune web.yaml --load NAME=200..1800", true),
        (
            "tune web.yaml --load NAME=200..1800 --capacity NAME=200",
            false,
        ),
        (
            "simulate web.yaml --load NAME=200 --load s0-prometheus=x3 --capacity NAME=150",
            false,
        ),
        (
            "simulate web.yaml --load NAME=200..1800 --capacity NAME=150 --sweep spec.maxReplicaCount=5,20",
            false,
        ),
    ] {
        let [by_trigger, by_metric] = ["hits", "s0-prometheus"]
            .map(|name| printed(&repository, &command.replace("NAME", name)));
        assert_eq!(by_trigger, by_metric);
        assert_eq!(by_trigger.contains("--capacity"), asks, "{by_trigger}");
    }
}

#[test]
fn a_kept_path_that_matches_nothing_is_refused() {
    let [web, ..] = counting_running_jobs(60);
    let repository = Repository::new(&[("web.yaml", &web)]);

    for (path, is_refused) in [
        ("spec.triggers[0].metadata.queueLength", false),
        ("spec.maxreplicacount", true),
        ("spec.triggers[0].metadata.length", true),
    ] {
        repository.write("web.yaml", &web);
        let ended = repository.flyball(&format!(
            "tune web.yaml --arrivals 1 --job-time 2s --keep {path} --write"
        ));

        assert_eq!(
            ended.error.contains("matches no field"),
            is_refused,
            "{ended:?}"
        );
        if is_refused {
            assert_eq!((ended.code, repository.read("web.yaml")), (2, web.clone()));
        }
    }
}

#[test]
fn an_unknown_kind_is_an_assumption_and_the_user_can_override_any_kind() {
    for (query, flags, is_advised, is_assumed) in [
        ("sum(rate(hits[1m]))", "", true, false),
        ("sum(jobs)", "", true, true),
        ("sum(jobs)", "--set metric-kind=backlog", false, false),
        (
            "sum(lag)",
            "--set metric-kind=s0-prometheus=load",
            true,
            false,
        ),
        ("sum(lag)", "--set metric-kind=other=load", false, false),
    ] {
        let repository = recorded(&keda_manifests(&prometheus_trigger(query), 10));
        let advice = advice(&repository, &format!("web.yaml --load 200..1800 {flags}"));

        assert_eq!(
            advice["set"][MAXIMUM] != Value::Null,
            is_advised,
            "{query} {flags}"
        );
        assert_eq!(
            advice["notes"].to_string().contains("This assumes"),
            is_assumed,
            "{query} {flags}"
        );
    }
}

#[test]
fn the_assumed_length_of_a_queue_is_a_plain_number() {
    let [.., web] = on_backlogs();
    let notes = recorded(&web.replace("\"100\"", "\"18324m\""))
        .flyball("simulate web.yaml --load x2")
        .error;

    assert!(notes.contains("36.648 queue_length in total"), "{notes}");
}
