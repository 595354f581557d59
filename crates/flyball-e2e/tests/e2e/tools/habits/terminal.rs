//! Control characters in names reach no terminal and no log of a build server.

use flyball_e2e::deadline::until;
use serde_json::{Value, json};

use super::records::record;
use super::{HPA, REPORT, SOON, project, typed};
use crate::kubectl::Cluster;

/// A name with a colour, a line that GitHub Actions would obey, and a control character that JSON doesn't escape.
const NAME: &str = "jobs\u{1b}[31m\n::error::a line of its own\u{9b}";
const MANIFESTS: &str = include_str!("control-characters.yaml");

#[track_caller]
fn assert_harmless(line: &str, text: &str) {
    let is_control = |char: char| char.is_control() && char != '\n';
    assert!(!text.contains(is_control), "{line}: {text:?}");
    // The filter for whole lines changes the first colon, but the line break is the mistake.
    let is_own = |one: &str| {
        one.trim_start_matches([' ', ':', '\u{fffd}'])
            .starts_with("error::a line")
    };
    let broken = text.lines().zip(text.lines().skip(1));
    let mut broken = broken.filter(|(before, after)| before.ends_with("[31m") && is_own(after));
    assert_eq!(broken.next(), None, "{line}: {text}");
    let is_command = |one: &str| one.trim_start().starts_with("::error::a line");
    assert!(!text.lines().any(is_command), "{line}: {text}");
}

#[test]
fn no_command_prints_the_control_characters_of_a_name() {
    let folder = project();
    let write = |name: &str, text: &str| std::fs::write(folder.path().join(name), text).unwrap();
    let quoted = json!(NAME).to_string().replace('\u{9b}', "\\u009b");
    std::fs::create_dir(folder.path().join("files")).unwrap();
    write("metric.yaml", MANIFESTS);
    write(
        "object.yaml",
        &HPA.replace("name: web", &format!("name: {quoted}")),
    );
    write(&format!("files/{NAME}.yaml"), &HPA.replace(": 9", ": 0"));
    write(&format!("files/{NAME}.yml"), "values: 1");
    write("rec", &record(0, NAME));
    write("report.json", &REPORT.replace("\"web\"", &quoted));
    let mut lines = Vec::new();
    for input in ["metric.yaml", "object.yaml", "files"] {
        for (command, formats) in [
            ("simulate --load x3", "text json yaml csv"),
            ("explain", "text wide json yaml"),
            ("lint --show info", "text json yaml sarif github junit"),
            ("validate", "text json yaml"),
        ] {
            let formats = formats.split(' ');
            lines.extend(formats.map(|format| format!("{command} -f {input} -o {format}")));
        }
        for command in [
            "convert --to v1",
            "lint --fix",
            "capacity",
            "tune --load x3 --runs 1",
        ] {
            lines.push(format!("{command} {input}"));
        }
    }
    for format in ["text", "wide", "json", "yaml"] {
        for command in [
            "timeline rec",
            "explain deploy/web --record rec",
            "shadow report report.json",
        ] {
            lines.push(format!("{command} -o {format}"));
        }
    }
    lines.push("timeline rec -o svg".to_owned());
    lines.extend(
        [
            "explain -f k8s",
            "explain -f",
            "validate",
            "timeline",
            "shadow report",
        ]
        .map(|command| format!("{command} '{NAME}'")),
    );
    for line in lines {
        let (_, out, error) = typed(folder.path(), &line);
        assert!(
            !error.contains("unexpected argument") && !error.contains("invalid value '"),
            "{line}: {error}"
        );
        assert_harmless(&line, &(out + &error));
    }
    let (_, json, _) = typed(folder.path(), "timeline rec -o json");
    let record: Value = serde_json::from_str(&json).unwrap();
    assert_eq!(record["autoscaler"]["name"], NAME);
}

#[test]
fn neither_does_the_log_of_the_controller() {
    let mut cluster = Cluster::empty();
    cluster.start(&["up", "-v", "4"]);
    cluster
        .process()
        .decision_that(|line| line.starts_with("web "));
    cluster.apply(&MANIFESTS.replace("web", "worker"));
    let decision = cluster
        .process()
        .decision_that(|line| line.contains("jobs"));
    assert!(decision.contains("a line of its own"), "{decision}");
    assert_harmless("up", &decision);
    let log = until(SOON, || {
        let log = cluster.process().stderr();
        if log.contains("a line of its own") {
            Ok(log)
        } else {
            Err(log)
        }
    });
    assert_harmless("up", &log);
    for line in [
        "explain worker",
        "explain -A",
        "doctor",
        "bundle worker",
        "lint --live --show info",
    ] {
        let (_, out, error) = typed(&cluster.path(""), line);
        assert_harmless(line, &(out + &error));
    }
}
