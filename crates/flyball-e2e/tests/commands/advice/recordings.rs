//! Load files that were recorded on real pods: with their replicas, as a utilization, or at the CPU limit.

use std::fmt::Write as _;

use flyball_e2e::repository::Repository;
use serde_json::json;

use super::{cpu_target, export, first_json, manifests, number, printed, simulated};

/// How the log of [`logged`] is described if it is read correctly.
const RIGHT: &str = "cpu from 0.6 to 2.8 cores";

/// Pods that request 500m, and a log with two rows: 2 pods at 60%, and 8 pods at 70%.
fn logged(headings: &str, rows: &str) -> Repository {
    let (first, second) = rows.split_once(' ').unwrap();
    with_log(&format!("seconds,{headings}\n0,{first}\n60,{second}\n"))
}

fn with_log(log: &str) -> Repository {
    let web = manifests(&json!({"requests": {"cpu": "500m"}}), 0, &json!({}));
    Repository::new(&[("web.yaml", &web), ("log.csv", log)])
}

fn messages(repository: &Repository, flags: &str) -> String {
    repository
        .flyball(&format!("simulate web.yaml --load log.csv {flags}"))
        .error
}

#[test]
fn clear_columns_need_no_flag() {
    for (headings, rows) in [
        ("cpu_percent,replicas", "60,2 70,8"),
        ("cpu,replicas", "60%/70%,2 cpu: 70%/70%,8"),
        ("cpu_pct,cpu_ziel_pct,replicas", "60,70,2 70,70,8"),
        ("cpu_m,cpu_pct,replicas", "600,60,2 2800,70,8"),
        ("cpu,Pods", "60%,2 70%,8"),
        ("utilization,pod_count", "60,2 70,8"),
        ("cpu_pct_of_requests,backend_replicas", "60,2 70,8"),
        (
            "cpuUtilization,desiredReplicas,currentReplicas",
            "60,3,2 70,9,8",
        ),
        ("hpa_cpu_pct,hpa_desired,hpa_current", "60,3,2 70,9,8"),
        ("cpu_pct,replicas,ready_pods", "60,2,4 70,9,8"),
        (
            "cpu_pct,max_replicas,pending_pods,pods",
            "60,9,1,2 70,9,1,8",
        ),
        ("cpu_pct,db_replicas,web_replicas", "60,1,2 70,1,8"),
        ("cpu_pct,node_cpu_m,replicas", "60,900,2 70,3900,8"),
        ("cpu_current,cpu_target,replicas", "60,70,2 70,70,8"),
        ("avg_cpu_millicores,replicas", "300,2 350,8"),
        ("cpu_m_total,replicas", "600,2 2800,8"),
        ("cpu,replicas", "0.6,2 2.8,8"),
    ] {
        let said = messages(&logged(headings, rows), "");
        assert!(
            said.contains(RIGHT) && !said.contains("warning"),
            "{headings}: {said}"
        );
    }
}

#[test]
fn unclear_columns_get_a_message_whose_flags_give_the_right_load() {
    let by_replicas = "--load-replicas replicas";
    let by_column = "--load-replicas COLUMN";

    for (headings, rows, flags) in [
        ("cpu_pct,b", "60,2 70,8", &[by_column][..]),
        (
            "cpu_m,cpu_pct,replicas",
            "300,60,2 350,70,8",
            &["--load-column cpu_pct"],
        ),
        (
            "load,util,replicas",
            "2.5,60,2 8.5,70,8",
            &["--load-column util"],
        ),
        (
            "replicas,targets",
            "2,60%/70% 8,70%/70%",
            &["--load-column targets"],
        ),
        ("replicas,b", "2,0.6 8,2.8", &["--load-column b"]),
        ("cpu_pct,load_pods,b", "60,6,2 70,6,8", &[by_column]),
        (
            "cpu_pct,x_replicas,y_replicas,b",
            "60,1,1,2 70,1,1,8",
            &[by_column],
        ),
        ("avg_cpu_cores,b", "0.3,2 0.35,8", &[by_column]),
        (
            "CPU_load,b",
            "0.6,2 0.7,8",
            &["--load-unit fraction", by_column],
        ),
        (
            "cpu_util,replicas",
            "0.6,2 0.7,8",
            &["--load-unit fraction", by_replicas],
        ),
        (
            "cpu,replicas",
            "60,2 70,8",
            &["--load-unit percent", by_replicas],
        ),
        ("cpu,replicas", "600,2 2800,8", &["--load-unit millicores"]),
        ("cpu,replicas", "300m,2 350m,8", &[by_replicas]),
        (
            "total_cpu_pct,replicas",
            "120,2 560,8",
            &["--load-unit percent", "--load-factor N"],
        ),
    ] {
        let repository = logged(headings, rows);
        let said = messages(&repository, "");
        assert!(
            flags.iter().all(|it| said.contains(it)),
            "{headings}: {said}"
        );

        let flags = flags.join(" ").replace("COLUMN", "b").replace('N', "0.5");
        let said = messages(&repository, &flags);
        assert!(
            said.contains(RIGHT) && !said.contains("warning"),
            "{headings}: {said}"
        );
    }
}

#[test]
fn a_constant_factor_for_a_utilization_gets_a_warning() {
    let repository = logged("cpu_percent,replicas", "60,2 70,8");
    let said = messages(&repository, "--load-unit percent --load-factor 0.5");
    assert!(said.contains("add --load-replicas replicas"), "{said}");
}

#[test]
fn another_request_does_not_change_the_recorded_load() {
    let repository = logged("cpu_percent,replicas", "60,2 70,8");
    repository.write(
        "new.yaml",
        &repository.read("web.yaml").replace("500m", "250m"),
    );

    for flags in ["--set request=250m", "--compare new.yaml"] {
        let said = messages(&repository, flags);
        assert!(said.contains(RIGHT) && !said.contains("250m"), "{said}");
    }
}

#[test]
fn a_scenario_reads_a_utilization_with_the_request_of_its_workload() {
    let repository = logged("cpu_percent,b", "60,2 70,8");
    let objects = repository
        .read("web.yaml")
        .replace('\n', "")
        .replace("---", "\n  hpa: ");
    let load = "{cpu: {csv: log.csv, replicas: b}}";
    repository.write(
        "web.yaml",
        &format!("duration: 1m\nworkloads:\n- load: {load}\n  deployment: {objects}"),
    );

    let ended = repository.flyball("simulate web.yaml");
    assert!(ended.code == 0 && ended.error.contains(RIGHT), "{ended:?}");
}

#[test]
fn a_repeated_utilization_is_not_multiplied_by_the_pods_that_it_has_caused() {
    for (second, range) in [(45, "from 2.8 to 2.8"), (60, "from 2.8 to 11.2")] {
        let log = format!("seconds,cpu_pct,replicas\n0,280,2\n{second},280,8\n");
        let said = messages(&with_log(&log), "");
        assert!(said.contains(range), "{said}");
    }
}

#[test]
fn one_line_compares_the_simulation_with_the_recorded_replicas() {
    let repository = with_log("time,cpu,replicas\n10:00,1.4,8\n10:05,1.4,4\n10:20,1.4,4\n");

    for command in ["simulate", "tune"] {
        let said = repository
            .flyball(&format!("{command} web.yaml --load log.csv"))
            .error;
        assert!(
            said.contains("replicas for 75% of the time, with 20% fewer pod-hours"),
            "{said}"
        );
    }
    assert!(!messages(&repository, "--load x2").contains("recorded replicas"));
}

/// A day on which three pods use 98% of their limit for so many seconds. That is within the tolerance.
fn at_limit(seconds: u32, has_replicas: bool) -> Repository {
    let resources = json!({"requests": {"cpu": "1"}, "limits": {"cpu": "1"}});
    let web = manifests(
        &resources,
        0,
        &json!({"minReplicas": 3, "metrics": cpu_target(90)}),
    );

    let [heading, cell] = if has_replicas {
        [",replicas", ",3"]
    } else {
        [""; 2]
    };
    let mut log = format!("seconds,cpu{heading}\n");
    for second in (0..=86_400).step_by(300) {
        let is_busy = (3600..3600 + seconds).contains(&second);
        writeln!(log, "{second},{}{cell}", if is_busy { 2.94 } else { 1.5 }).unwrap();
    }
    Repository::new(&[("web.yaml", &web), ("log.csv", &log)])
}

#[test]
fn the_share_of_time_at_the_limit_decides_the_warning_whatever_settings_are_tried() {
    for has_replicas in [false, true] {
        for (seconds, flags, warns) in [
            (900, "--set max=3", false),
            (14_400, "", true),
            (14_400, "--set target=50", true),
        ] {
            let line = format!("simulate web.yaml --load log.csv {flags}");
            let out = printed(&at_limit(seconds, has_replicas), &line);
            assert_eq!(out.contains("true load is unknown"), warns, "{line}\n{out}");
        }
    }
}

#[test]
fn after_pods_were_at_their_limit_more_of_them_cost_at_least_so_much() {
    let out = printed(
        &at_limit(14_400, false),
        "tune web.yaml --load log.csv --candidates 20",
    );
    let verdict = out.lines().next().unwrap();
    assert!(
        verdict.contains("but at least") && verdict.ends_with("more cost"),
        "{out}"
    );
}

#[test]
fn the_metric_resolution_sets_how_often_and_over_what_time_cpu_is_sampled() {
    let repository = with_log(&export(
        "cpu",
        900,
        5,
        |at| if at < 100 { 0.5 } else { 4.5 },
    ));
    let run = |flags: &str| simulated(&repository, &format!("web.yaml --load log.csv {flags}"));

    let slow = run("--metric-resolution 60s");
    assert_eq!(
        slow,
        run("--set scrape.interval=60s --set scrape.window=60s")
    );
    assert!(number(&slow["overload_seconds"]) > number(&run("")["overload_seconds"]));

    let tuned = first_json(
        &repository,
        "tune web.yaml --load log.csv --metric-resolution 60s",
    );
    assert_eq!(
        tuned["advice"]["today"]["overload_seconds"],
        slow["overload_seconds"]
    );
}

/// Two pods get 1.9 cores, and six more take 45 s to start.
fn slow_start() -> Repository {
    let fields = json!({"maxReplicas": 12, "metrics": cpu_target(50)});
    let web = manifests(&json!({"requests": {"cpu": "500m"}}), 45, &fields);

    let rise = [
        "39,2", "61,2", "190,3", "189,6", "190,8", "191,8", "127,8", "63,8",
    ];
    let mut log = "seconds,cpu_percent,replicas\n".to_owned();
    for (index, row) in rise.into_iter().chain(["47,8"; 30]).enumerate() {
        writeln!(log, "{},{row}", 15 * index).unwrap();
    }
    Repository::new(&[("web.yaml", &web), ("log.csv", &log)])
}

#[test]
fn a_utilization_is_not_multiplied_by_pods_that_are_still_starting() {
    let ended = slow_start().flyball("tune web.yaml --load log.csv");

    assert!(ended.error.contains("to 1.91 cores"), "{ended:?}");
    assert!(!ended.out.contains("maximum"), "{ended:?}");
}

#[test]
fn a_recording_that_contradicts_the_advice_is_said_first_and_stops_the_write() {
    for (replicas, flags, is_contradicted) in [
        (9, "", true),
        (20, "", true),
        (10, "", false),
        (10, "--set max=4", false),
    ] {
        let repository = with_log(&format!(
            "seconds,cpu (cores),replicas\n0,6,{replicas}\n600,6,{replicas}\n"
        ));
        let web = repository.read("web.yaml").replace(": 100", ": 10");
        repository.write("web.yaml", &web);

        let ended = repository.flyball(&format!("tune web.yaml --load log.csv --write {flags}"));
        assert_eq!(
            ended.out.starts_with("The recording contradicts"),
            is_contradicted,
            "{ended:?}"
        );
        assert_eq!(
            repository.read("web.yaml") == web,
            is_contradicted,
            "{ended:?}"
        );
    }
}

#[test]
fn an_absurd_unit_stops_before_the_search() {
    let ended = with_log("seconds,cpu\n0,600\n60,2800\n").flyball("tune web.yaml --load log.csv");

    assert_eq!((ended.code, &*ended.out), (1, ""));
    assert!(ended.error.contains("--load-unit millicores"), "{ended:?}");
}
