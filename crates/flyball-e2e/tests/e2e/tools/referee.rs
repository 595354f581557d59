//! Referees that share no code with Flyball. `tools/referee` compares the answers of `flyball explain` with the recorded syncs of the
//! upstream controller, and a model of single jobs judges the advice for queues.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Command;

use flyball_e2e::process::{flyball, run, workspace};
use flyball_testkit::cases;
use serde_json::Value;

use crate::kubectl::Cluster;

/// Whether the referee accepts the answers of `program`, and what it prints.
fn judged(cluster: &Cluster, program: &str, flags: &str) -> (bool, String) {
    let line =
        format!("python3 -B tools/referee/referee.py {program} fixtures/oracle/*.jsonl {flags}");
    let (code, out, error) = run(cluster.shell(&line).current_dir(workspace()));
    (code == Some(0), out + &error)
}

#[test]
fn no_answer_contradicts_the_genuine_controller_and_most_are_complete() {
    let forms = "json,describe,get,pods,edited,next";
    let flags = format!(
        "--count {} --forms {forms} --kubeconfig $KUBECONFIG",
        cases(300)
    );
    let (is_accepted, printed) = judged(&Cluster::plane(), "flyball", &flags);
    assert!(is_accepted, "{printed}");
}

#[test]
fn an_answer_that_says_nothing_is_not_accepted() {
    let cluster = Cluster::empty();
    let silent = cluster.path("silent");
    fs::write(
        &silent,
        "#!/bin/sh\nflyball \"$@\" | sed s/lastSync/other/\n",
    )
    .unwrap();
    fs::set_permissions(&silent, fs::Permissions::from_mode(0o755)).unwrap();
    let program = silent.display().to_string();
    let (is_accepted, printed) = judged(&cluster, &program, "--count 50 --forms json");
    assert_eq!(printed, "json: 50 answers, 0 wrong, 0.0 % complete\n");
    assert!(!is_accepted);
}

#[test]
fn the_advice_for_queues_meets_the_wait_in_another_model_with_more_load() {
    let mut python = Command::new("python3");
    python.current_dir(workspace());
    python.args(["-B", "conformance/backtest/short_referee.py", "--flyball"]);

    let (code, out, error) = run(python.arg(flyball().get_program()));
    assert!(
        code == Some(0) && out.contains("0 of 4 miss"),
        "{out}{error}"
    );
}

/// `conform cases` checks the sentences with the history of each case. The command has only the files.
#[test]
fn the_size_of_each_case_is_within_what_the_command_predicts() {
    let mut checked = 0;
    for folder in fs::read_dir(workspace().join("fixtures/cases")).unwrap() {
        let folder = folder.unwrap().path();
        let case = fs::read_to_string(folder.join("case.yaml")).unwrap_or_default();
        let value = |key| case.lines().find_map(|line| line.strip_prefix(key));
        if value("input: ") != Some("cluster") || value("  upstream:").is_none() {
            continue;
        }
        let name = value("hpa: ").unwrap().rsplit('/').next().unwrap();
        let now = value("now: ").unwrap().trim_matches('\'');
        let words = ["explain", name, "--at", now, "-o", "json", "-f"];
        let (_, out, error) = run(flyball().args(words).arg(folder.join("bundle.yaml")));
        let answers: Value = serde_json::from_str(&out).expect(&error);
        let next = &answers[0]["nextSync"];
        if let Some(size) = value("    replicas: ").and_then(|size| size.parse().ok())
            && !next.is_null()
        {
            let sizes = next["atLeast"].as_i64()..=next["atMost"].as_i64();
            assert!(sizes.contains(&Some(size)), "{}: {out}", folder.display());
            checked += 1;
        }
    }
    assert!(checked >= 30, "only {checked} cases have a size");
}
