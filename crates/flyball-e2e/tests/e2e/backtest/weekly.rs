//! What one run of `--write` remembers for the next.

use std::fs;

use flyball_e2e::repository::Repository;
use serde_json::Value;

use super::fixed::{IDLE, Pods, add, backtest, deployment, first_autoscaler, manifest, pod};
use super::server::Prometheus;
use super::written::{DAY, END, HOUR, Record};
use crate::tools::repositories::places::texts;

const CUTS: &str = "flyball-cuts.txt";
const PROD: &str = "prod/web.json";
const FIRST_RUN: &str = "--write prod --until 2026-02-15T22:00:00Z";

/// Pods that used so many cores until they were cut, just before the last so many `days`. Since then, they could be smaller still. An
/// HPA would have stayed at its minimum.
fn with_cut(cores: f64, days: i64, are_killed: bool) -> Prometheus {
    let deployed = END - days * DAY - HOUR;
    let mut record = Record::default();
    let before = Pods {
        time: deployed - 8 * DAY..deployed,
        usage: [cores, 100.0],
        ..IDLE
    };
    let after = Pods {
        time: deployed..END,
        requests: [0.4, 2048.0],
        usage: [0.099, 100.0],
        are_killed,
        ..IDLE
    };
    let time = before.time.start..END;
    add(&mut record, "web", &[before, after]);

    for count in ["desired", "current"] {
        record.add(
            &format!(
                "kube_horizontalpodautoscaler_status_{count}_replicas horizontalpodautoscaler=web"
            ),
            &time,
            |_| 2.0,
        );
    }
    record.serve(&[], "")
}

fn repository_with(web: &Value) -> Repository {
    let text = format!("{web:#}\n");
    Repository::new(&[(PROD, &text), ("staging/web.json", &text)])
}

/// The requests of CPU and memory in a file, such as `1 4Gi`.
fn requests(repository: &Repository, file: &str) -> String {
    let mut web = manifest(repository, file);
    let requests = &pod(&mut web)["containers"][0]["resources"]["requests"];
    format!("{} {}", requests["cpu"], requests["memory"]).replace('"', "")
}

/// The entries, without their workload.
fn lines(repository: &Repository) -> Vec<String> {
    let text = repository.read(CUTS);
    let own = text
        .lines()
        .filter_map(|line| line.strip_prefix("prod,shop/deployment/web,app/requests."));
    own.map(str::to_owned).collect()
}

fn write_line(repository: &Repository, line: &str) {
    repository.write(
        CUTS,
        &format!("version 1\nprod,shop/deployment/web,app/requests.{line}T00:00:00Z\n"),
    );
}

#[test]
fn a_second_cut_of_cpu_waits_until_its_line_is_deleted_and_only_in_its_own_environment() {
    let prometheus = with_cut(0.199, 14, false);
    let old = [deployment("web", "1", "4Gi")];
    let repository = repository_with(&old[0]);

    let first = backtest(&prometheus, &repository, &old, FIRST_RUN);
    assert!(
        first.code == 0 && first.error.contains("git add flyball-cuts.txt"),
        "{first:?}"
    );
    assert_eq!(
        lines(&repository),
        [
            "cpu,cut,1,400m,2026-02-15T22:00:00Z",
            "memory,cut,4Gi,2Gi,2026-02-15T22:00:00Z"
        ]
    );

    let written = texts(&repository.at(""));
    let undeployed = backtest(
        &prometheus,
        &repository,
        &old,
        &FIRST_RUN.replace("T22", "T23"),
    );
    assert!(
        undeployed.code == 0 && undeployed.out.contains("already has the advice"),
        "{undeployed:?}"
    );
    assert_eq!(texts(&repository.at("")), written);

    let deployed = [manifest(&repository, PROD)];
    repository.write("staging/web.json", &repository.read(PROD));
    let second = backtest(&prometheus, &repository, &deployed, "--write prod");
    assert!(
        second.out.contains("delete the lines of that workload"),
        "{second:?}"
    );
    assert_eq!(requests(&repository, PROD), "400m 1Gi");
    assert_eq!(
        lines(&repository)[1],
        "memory,cut,4Gi,1Gi,2026-03-02T00:00:00Z"
    );

    backtest(&prometheus, &repository, &deployed, "--write staging");
    assert_eq!(requests(&repository, "staging/web.json"), "200m 1Gi");

    repository.write(CUTS, "version 1\n");
    backtest(&prometheus, &repository, &deployed, "--write prod");
    assert_eq!(requests(&repository, PROD), "200m 1Gi");
}

#[test]
fn without_the_file_a_cut_in_the_record_is_the_first_and_withholds_no_other_advice() {
    let prometheus = with_cut(0.099, 7, false);
    let web = deployment("web", "400m", "2Gi");

    for live in [vec![web.clone()], vec![web.clone(), first_autoscaler(4)]] {
        let repository = repository_with(&web);
        if let Some(autoscaler) = live.get(1) {
            repository.write("prod/hpa.json", &autoscaler.to_string());
        }

        let ended = backtest(&prometheus, &repository, &live, "--write prod --since 14d");

        assert_eq!(requests(&repository, PROD), "400m 1Gi", "{ended:?}");
        assert!(
            ended
                .out
                .contains("The record shows an earlier cut of `shop/web`"),
            "{ended:?}"
        );
        let lines = lines(&repository);
        assert!(
            lines[0].starts_with("cpu,cut,1,400m,2026-02-22T2")
                && lines[1].starts_with("memory,cut,4Gi,1Gi,"),
            "{lines:?}"
        );
    }
}

#[test]
fn a_cut_that_did_harm_is_taken_back_unless_a_person_has_changed_the_value() {
    let prometheus = with_cut(0.099, 7, true);
    let live = [deployment("web", "400m", "2Gi")];

    for (line, since, memory, event) in [
        (
            Some("memory,cut,4Gi,2Gi,2026-02-22"),
            "7d",
            "4Gi",
            "taken-back,4Gi,4Gi",
        ),
        (None, "14d", "4Gi", "taken-back,4Gi,4Gi"),
        (
            Some("memory,cut,4Gi,3Gi,2026-02-22"),
            "14d",
            "2Gi",
            "changed-by-hand,3Gi,2Gi",
        ),
        (
            Some("memory,raised,1Gi,2Gi,2026-03-02"),
            "7d",
            "2Gi",
            "raised,1Gi,2Gi",
        ),
    ] {
        let repository = repository_with(&live[0]);
        if let Some(line) = line {
            write_line(&repository, line);
        }

        let ended = backtest(
            &prometheus,
            &repository,
            &live,
            &format!("--write prod --since {since}"),
        );

        assert!(
            ended.code == 0 && requests(&repository, PROD).ends_with(memory),
            "{line:?}: {ended:?}"
        );
        assert_eq!(
            lines(&repository).last().unwrap(),
            &format!("memory,{event},2026-03-02T00:00:00Z")
        );
    }
}

#[test]
fn a_cut_from_before_the_record_is_taken_back_after_an_eviction_or_failed_probes() {
    let cut = Pods {
        requests: [0.4, 2048.0],
        usage: [0.199, 1700.0],
        ..IDLE
    };
    let pod = "pod=web-7d9f8b6c54-x2x4b";
    let live = [deployment("web", "400m", "2Gi")];

    for (series, line, expected) in [
        (
            format!("kube_pod_status_reason {pod},reason=Evicted"),
            "memory,cut,4Gi,2Gi,2026-02-01",
            "400m 4Gi",
        ),
        (
            format!("prober_probe_total {pod},container=app,probe_type=Readiness,result=failed"),
            "cpu,cut,1,400m,2026-02-01",
            "1 2Gi",
        ),
    ] {
        let mut record = Record::default();
        add(&mut record, "web", std::slice::from_ref(&cut));
        record.add(
            &format!("kube_pod_status_ready_time {pod}"),
            &cut.time,
            |_| cut.time.start as f64,
        );
        record.add(&series, &cut.time, |at| {
            (5 * ((at - cut.time.start) / (3 * DAY))) as f64
        });
        let repository = repository_with(&live[0]);
        write_line(&repository, line);

        let ended = backtest(&record.serve(&[], ""), &repository, &live, "--write prod");

        assert_eq!(
            requests(&repository, PROD).replace("1000m", "1"),
            expected,
            "{ended:?}"
        );
    }
}

#[test]
fn what_was_taken_back_raised_or_changed_by_hand_is_not_cut_again_and_a_worn_cut_rises() {
    let mut record = Record::default();
    add(
        &mut record,
        "web",
        &[Pods {
            usage: [0.799, 100.0],
            ..IDLE
        }],
    );
    let prometheus = record.serve(&[], "");
    let live = [deployment("web", "1", "4Gi")];

    for (line, expected) in [
        ("memory,taken-back,4Gi,4Gi,2025-12-03", "1 4Gi"),
        ("memory,taken-back,4Gi,4Gi,2025-12-02", "1 2Gi"),
        ("memory,taken-back,8Gi,4Gi,2025-12-03", "1 4Gi"),
        ("memory,raised,1Gi,4Gi,2025-01-01", "1 4Gi"),
        ("memory,cut,4Gi,2Gi,2025-01-01", "1 4Gi"),
        ("memory,changed-by-hand,2Gi,4Gi,2025-01-01", "1 4Gi"),
        ("memory,changed-by-hand,8Gi,4Gi,2025-01-01", "1 2Gi"),
        ("cpu,cut,4,1,2026-01-01", "1600m 2Gi"),
    ] {
        let repository = repository_with(&live[0]);
        write_line(&repository, line);

        let ended = backtest(&prometheus, &repository, &live, "--write prod");

        assert_eq!(
            (ended.code, &*requests(&repository, PROD)),
            (0, expected),
            "{line}: {ended:?}"
        );
    }
}

#[test]
fn a_cut_follows_its_folder_unless_the_old_one_is_still_there() {
    let prometheus = with_cut(0.099, 7, false);
    let live = [deployment("web", "400m", "2Gi")];

    for (source, expected) in [("gone", "400m 1Gi"), ("staging", "200m 1Gi")] {
        let repository = repository_with(&live[0]);
        write_line(&repository, "cpu,cut,1,400m,2026-02-22");
        repository.write(CUTS, &repository.read(CUTS).replace("prod", source));

        let ended = backtest(&prometheus, &repository, &live, "--write prod");

        assert_eq!(requests(&repository, PROD), expected, "{ended:?}");
        assert!(!repository.read(CUTS).contains("gone"));
    }
}

#[test]
fn nothing_is_written_if_the_file_is_not_understood() {
    let mut record = Record::default();
    add(&mut record, "web", &[IDLE]);
    let prometheus = record.serve(&[], "");
    let live = [deployment("web", "1", "4Gi")];
    let repository = repository_with(&live[0]);

    for (text, words) in [
        (Some("version 2\n"), "upgrade Flyball"),
        (Some("version 1\n=======\n"), "is damaged in line 2"),
        (None, "is no regular file"),
    ] {
        if let Some(text) = text {
            repository.write(CUTS, text);
        } else {
            fs::remove_file(repository.at(CUTS)).unwrap();
            fs::create_dir(repository.at(CUTS)).unwrap();
        }

        let ended = backtest(&prometheus, &repository, &live, "--write prod");

        assert!(
            ended.code == 1 && ended.error.contains(CUTS) && ended.error.contains(words),
            "{ended:?}"
        );
        assert_eq!(requests(&repository, PROD), "1 4Gi");
    }
}
