//! Runs the commands of `docs/metrics.md` on a cluster and compares replicas, tables and responses
//! with the page. The simulator must predict the same replicas. In the page, `...` stands for any
//! text.

use std::fs;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::markdown::{blocks, commands};
use flyball_e2e::process::{flyball, run, workspace};

use crate::kubectl::Cluster;
use crate::tools::redaction::redact;

const SCENARIO: &str = "scenarios/metric-kinds.yaml";

/// The status shows new pods one sync after the replicas were changed.
const SOON: Duration = Duration::from_mins(1);

fn page() -> String {
    fs::read_to_string(workspace().join("docs/metrics.md")).unwrap()
}

/// The scenario with a second series of `messages`, which the selector of the page must leave out.
fn with_another_queue() -> String {
    let scenario = fs::read_to_string(workspace().join(SCENARIO)).unwrap();
    let orders = "{labels: {queue: orders}, value:";
    assert!(scenario.contains(orders));
    let both = format!("{{labels: {{queue: mails}}, value: 500}}, {orders}");
    scenario.replace(orders, &both)
}

#[test]
fn each_kind_of_metric_scales_as_shown_and_as_simulated() {
    let page = page();
    let shown: Vec<_> = blocks(&page, "console").flat_map(commands).collect();
    let (ups, asked): (Vec<_>, Vec<_>) = shown
        .into_iter()
        .partition(|(line, _)| line.starts_with("flyball up "));
    let [(_, printed)] = ups[..] else {
        panic!("the page starts {} clusters", ups.len())
    };
    let without_times: Vec<_> = printed
        .lines()
        .filter_map(|line| Some(line.split_once("  ")?.1))
        .collect();
    let changes = changes(&without_times.join("\n"));
    assert_eq!(changes, simulated());

    let mut cluster = Cluster::empty();
    let scenario = cluster.path("scenario.yaml");
    fs::write(&scenario, with_another_queue()).unwrap();
    cluster.stage(&scenario);
    let is_change = |line: &str| line.contains(" -> ");
    let mut said: Vec<String> = changes
        .iter()
        .map(|_| cluster.process().decision_that(is_change))
        .collect();
    said.sort();
    assert_eq!(said, changes);

    for (line, shown) in asked {
        let words = line.strip_prefix("kubectl ").unwrap();
        until(SOON, || {
            let found = cluster.ok(words);
            if fits(shown, &found) {
                Ok(())
            } else {
                Err(format!("$ {line}\n{found}\nbut shown is\n{shown}"))
            }
        });
    }
}

/// The lines that report scaling, in the order of their names.
fn changes(text: &str) -> Vec<String> {
    let mut lines: Vec<String> = text
        .lines()
        .filter(|line| line.contains(" -> "))
        .map(str::to_owned)
        .collect();
    lines.sort();
    lines
}

/// The same from the simulator, whose log has three more columns at the start.
fn simulated() -> Vec<String> {
    let mut simulate = flyball();
    simulate
        .args(["simulate", SCENARIO, "-o", "json"])
        .current_dir(workspace());
    let (code, out, err) = run(&mut simulate);
    assert_eq!((code, err.as_str()), (Some(0), ""));
    let report: serde_json::Value = serde_json::from_str(&out).unwrap();
    let autoscalers = report["autoscalers"].as_array().unwrap();
    let syncs = autoscalers
        .iter()
        .flat_map(|one| one["syncs"].as_array().unwrap());
    let texts: Vec<&str> = syncs.map(|sync| sync["text"].as_str().unwrap()).collect();
    changes(&texts.join("\n"))
}

/// Whether `found` equals `shown`, except for ages and the width of columns.
fn fits(shown: &str, found: &str) -> bool {
    let plain = |text: &str| {
        let words: Vec<String> = redact(text).split_whitespace().map(str::to_owned).collect();
        words.join(" ")
    };
    let shown = plain(shown);
    let found = plain(found);
    let mut parts = shown.split("...").map(str::trim);
    let mut rest = found.strip_prefix(parts.next().unwrap_or_default());
    for part in parts {
        rest = rest.and_then(|rest| {
            let at = if part.is_empty() {
                rest.len()
            } else {
                rest.find(part)?
            };
            Some(&rest[at + part.len()..])
        });
    }
    rest == Some("")
}

#[test]
fn only_three_dots_match_any_text() {
    for (shown, found, is_same) in [
        ("a  b", "a b\n", true),
        ("a b", "a b c", false),
        ("... b ...", "a b c", true),
        ("a ... c", "a b c", true),
        ("a ... c", "a b c d", false),
        ("a ... d ...", "a b c", false),
        ("AGE\n41s", "AGE\n3m2s", true),
    ] {
        assert_eq!(fits(shown, found), is_same, "{shown:?} and {found:?}");
    }
}

#[test]
fn the_manifests_of_the_page_are_those_of_the_scenario() {
    let lines = |text: &str| -> String {
        text.lines()
            .map(|line| line.trim().to_owned() + "\n")
            .collect()
    };
    let scenario = lines(&fs::read_to_string(workspace().join(SCENARIO)).unwrap());
    let page = page();
    let manifests: Vec<&str> = blocks(&page, "yaml").collect();
    assert_ne!(manifests, [] as [&str; 0]);
    for manifest in manifests {
        assert!(
            scenario.contains(&lines(manifest)),
            "{SCENARIO} lacks\n{manifest}"
        );
    }
}

#[test]
fn errors_are_reported_with_the_messages_on_the_page() {
    let page = page();
    let scenario = with_another_queue();
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("wrong.yaml");
    let shared = "name: shop}\n          metric: {name: requests_per_second}\n          target: {type: AverageValue, ";
    let by_value = (format!("{shared}averageValue"), format!("{shared}value"));
    for (right, wrong, said, shown) in [
        (
            "image: example/web:1, resources: {requests: {cpu: 500m}}",
            "image: example/web:1",
            "missing request for cpu in container app of Pod",
            "missing request for cpu in container",
        ),
        (
            "container: app, target: {type: Utilization",
            "container: web, target: {type: Utilization",
            "container web not found in Pod",
            "container web not found in Pod",
        ),
        (
            &by_value.0,
            &by_value.1,
            "neither a value target nor an average value target was set",
            "neither a value target nor an average value target was set",
        ),
        (
            "selector: {matchLabels: {queue: orders}}}",
            "selector: {matchLabels: {queue: order}}}",
            "no metrics returned from external metrics API",
            "`no metrics returned`",
        ),
        (
            "metric: {name: messages, selector: {matchLabels: {queue: orders}}}",
            "metric: {name: messages}",
            ", 20 desired but limited by",
            "would be 20 pods",
        ),
    ] {
        assert!(scenario.contains(right), "{right}");
        fs::write(&file, scenario.replace(right, wrong)).unwrap();
        let (code, out, err) = run(flyball().args(["simulate", "--details"]).arg(&file));
        assert_eq!(code, Some(0), "{err}");
        assert!(out.contains(said), "{said:?} is not in:\n{out}");
        assert!(page.contains(shown), "{shown:?} is not on the page");
    }
}
