//! Replays the upstream controller's timelines with the default settings. `cargo xtask test --long` also replays them with shared
//! reads and with fewer status writes.

use std::fs;
use std::path::Path;

use flyball_conform::report::Verdict;
use flyball_conform::timeline::{replay, replay_all, replay_release};
use flyball_core::release::Release;
use flyball_testkit::cases_of;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../fixtures/oracle");

fn lines() -> Vec<String> {
    let mut lines = Vec::new();
    for entry in Path::new(FOLDER)
        .read_dir()
        .expect("the folder is part of the project")
    {
        let path = entry.expect("the folder can be listed").path();
        if path.extension().is_some_and(|end| end == "jsonl") {
            lines.extend(
                fs::read_to_string(path)
                    .expect("timelines are text")
                    .lines()
                    .map(str::to_owned),
            );
        }
    }

    // A folder lists its files in any order.
    lines.sort();
    lines
}

/// All timelines that were written by hand, and the random ones to try.
fn to_try(lines: &[String]) -> Vec<&str> {
    let (mut chosen, random): (Vec<_>, Vec<_>) = lines
        .iter()
        .map(String::as_str)
        .partition(|line| line.contains(r#""theme":"hand""#));
    assert!(!chosen.is_empty(), "no timeline has the theme `hand`");

    chosen.extend(cases_of(random));
    chosen
}

#[test]
fn every_sync_equals_the_genuine_controllers() {
    let all = lines();
    assert!(all.len() >= 500, "{} lines", all.len());

    let differing: Vec<String> = replay_all(&to_try(&all))
        .into_iter()
        .filter_map(|(name, verdict)| match verdict {
            Verdict::Failed(difference) => Some(format!("{name}: {difference}")),
            Verdict::Passed => None,
        })
        .collect();
    assert!(differing.is_empty(), "{}", differing.join("\n"));
}

/// The difference that is reported when `part` of a file's first timeline is replaced by `other`.
fn difference(file: &str, part: &str, other: &str) -> Option<String> {
    let text = fs::read_to_string(Path::new(FOLDER).join(file)).ok()?;
    let (scenario, timeline) = text.lines().next()?.split_once("\"out\":")?;
    let changed = format!("{scenario}\"out\":{}", timeline.replacen(part, other, 1));
    match replay(&changed).1 {
        Verdict::Failed(difference) if timeline.contains(part) => Some(difference),
        _ => None,
    }
}

#[test]
fn another_time_message_or_size_is_a_difference() {
    let time = difference("hand.jsonl", "\"t\":15000", "\"t\":15001").unwrap();
    assert!(
        time.contains("-began at, ms: 15001\n+began at, ms: 15000"),
        "{time}"
    );
    let message = difference("hand.jsonl", "the desired count is", "the wanted count is").unwrap();
    assert!(message.starts_with("sync 0 of "), "{message}");
    assert!(difference("hand.jsonl", "\"a\":10", "\"a\":11").is_some());
    assert!(difference("hand.jsonl", "\"w\":1", "\"w\":2").is_some());
}

/// The timelines that were recorded with the controller of a release.
fn of_release(name: &str) -> Vec<String> {
    let file = Path::new(FOLDER).join(format!("../releases/{name}.jsonl"));
    let text = fs::read_to_string(file).expect("the file is part of the project");
    text.lines().map(str::to_owned).collect()
}

#[test]
fn each_profile_decides_as_the_controller_of_its_release() {
    for name in ["1.32", "1.33", "1.34", "1.35", "1.36", "1.38"] {
        let lines = of_release(name);
        assert!(lines.len() >= 20, "{name} has {} lines", lines.len());
        for line in to_try(&lines) {
            if let (timeline, Verdict::Failed(difference)) =
                replay_release(Release::named(name), line)
            {
                panic!("{name}, {timeline}: {difference}");
            }
        }
    }
}

#[test]
fn each_change_of_a_release_gives_other_replicas_than_the_default_profile() {
    for (release, name) in [
        ("1.32", "tolerance_edge"),
        ("1.32", "sample_without_container"),
        ("1.34", "tolerance_field"),
        ("1.33", "pod_level_request"),
        ("1.33", "huge_average"),
        ("1.33", "conflict"),
        ("1.34", "huge_value"),
        ("1.34", "pod_without_container"),
        ("1.35", "zero_without_condition"),
        ("1.38", "succeeded_pod"),
        ("1.38", "overhead"),
        ("1.38", "other_pod_level_resource"),
        ("1.38", "huge_pods_metric"),
        ("1.38", "huge_percent_policy"),
    ] {
        let lines = of_release(release);
        let is_it = |line: &&String| line.contains(&format!("\"name\":\"{name}\""));
        let (_, verdict) = replay_release(None, lines.iter().find(is_it).expect(name));
        let differs =
            matches!(&verdict, Verdict::Failed(text) if text.contains("-spec.replicas after"));
        assert!(differs, "{name} of {release}: {verdict:?}");
    }
}
