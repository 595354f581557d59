//! Lines of a paste are removed or damaged at random. The answer may become less certain, but never another claim.

use std::collections::BTreeSet;
use std::fs;

use flyball_e2e::process::workspace;
use flyball_testkit::{Dice, cases};
use serde_json::Value;

use super::{answers, explain, paste};

/// Damaged texts for each paste.
const CASES: u64 = 45;
/// No count of replicas and no target can be one of these.
const IMPOSSIBLE: [&str; 3] = ["-1", "-2147483648", "99999999999999999999999"];
/// A metric can have these values.
const EXTREME: [&str; 5] = [
    "0",
    "-5",
    "2147483647",
    "9223372036854775807",
    "-9223372036854775807",
];

/// The line with one of its numbers replaced.
fn with_number(line: &str, numbers: &[&str], random: &mut Dice) -> String {
    let is_digit = |letter: char| letter.is_ascii_digit();
    let starts = line.match_indices(is_digit).map(|(at, _)| at);
    let starts: Vec<_> = starts
        .filter(|at| line[..*at].ends_with([' ', '\t', '/', '(']))
        .collect();
    let Some(&at) = starts.get(random.below(starts.len().max(1))) else {
        return line.to_owned();
    };
    let number = numbers[random.below(numbers.len())];
    format!(
        "{}{number}{}",
        &line[..at],
        line[at..].trim_start_matches(is_digit)
    )
}

/// One kind of damage. A number never becomes another possible number: no reader could notice that.
fn damage(lines: &mut Vec<String>, random: &mut Dice) {
    let index = random.below(lines.len().max(1));
    let Some(line) = lines.get(index).cloned() else {
        return;
    };
    let at = random.below(line.len().max(1));
    let is_figure = |line: &str| line.contains(['%', '"']) || line.contains(" (avg)");
    match random.below(9) {
        0..=2 => drop(lines.remove(index)),
        3 => lines.truncate(index),
        4 => drop(lines.drain(..index)),
        5 => lines[index].truncate(line[..at].rfind([' ', '\t']).unwrap_or(0)),
        6 if !line.is_empty() => lines[index].replace_range(at..=at, "~"),
        7 if !is_figure(&line) => lines[index] = with_number(&line, &IMPOSSIBLE, random),
        _ => lines.insert(index, "and then I see this".to_owned()),
    }
}

fn causes(answer: &Value) -> BTreeSet<&str> {
    let causes = answer["lastSync"]["causes"]
        .as_array()
        .into_iter()
        .flatten();
    causes.filter_map(Value::as_str).collect()
}

/// Whether `damaged` claims nothing that `whole` does not.
fn claims_no_more(damaged: &Value, whole: &Value) -> bool {
    // Without the marks of KEDA, what is left is that the target is at 0 and scaling is disabled.
    if damaged["state"] == "off" {
        return damaged["lastSync"] == whole["lastSync"];
    }
    let sizes = ["/from", "/to", "/lastSync/from", "/lastSync/to"];
    let has_same_sizes = sizes.iter().all(|field| {
        let size = damaged.pointer(field).filter(|size| !size.is_null());
        size.is_none() || size == whole.pointer(field)
    });
    let state = &damaged["state"];
    // Nothing shows that the line of a working metric is missing beside a failing one.
    let holds = [&damaged["hold"], &whole["hold"]];
    let is_same_failure = holds == ["metrics-failed", "partial-failure"];
    has_same_sizes
        && causes(damaged).is_subset(&causes(whole))
        && (damaged["hold"].is_null() || holds[0] == holds[1] || is_same_failure)
        && (*state == whole["state"] || state == "unknown")
}

fn names() -> BTreeSet<String> {
    let files = fs::read_dir(workspace().join("crates/flyball-e2e/tests/commands/pastes")).unwrap();
    let files = files.map(|file| file.unwrap().file_name().into_string().unwrap());
    files
        .filter_map(|file| Some(file.strip_suffix(".txt")?.to_owned()))
        .collect()
}

/// The answers, or none if the text is refused. The program must not crash.
#[track_caller]
fn answers_if_any(text: &str) -> Vec<Value> {
    let (code, out, error) = explain(text, &["-o", "json"]);
    assert!(
        code.is_some() && !error.contains("panicked"),
        "{text}\n{error}"
    );
    serde_json::from_str(&out).unwrap_or_default()
}

#[test]
fn a_damaged_paste_gets_the_same_answer_or_a_less_certain_one() {
    let mut answered = 0;
    let mut all = 0;
    // Without its last row, a watch rightly gets the answer for an earlier moment.
    for name in names().iter().filter(|name| !name.starts_with("watched")) {
        let text = paste(name);
        let whole = answers(&text);
        for seed in 0..cases(CASES) {
            let mut random = Dice::from_state(seed << 32 | text.len() as u64);
            let mut lines: Vec<_> = text.lines().map(str::to_owned).collect();
            for _ in 0..=random.below(3) {
                damage(&mut lines, &mut random);
            }
            let damaged = lines.join("\n");
            let found = answers_if_any(&damaged);
            for one in &found {
                let is_named = |it: &Value| it["autoscaler"] == one["autoscaler"];
                let mut meant = whole
                    .iter()
                    .filter(|it| is_named(it) || !whole.iter().any(is_named));
                let is_right = meant.any(|meant| claims_no_more(one, meant));
                assert!(is_right, "{name}, seed {seed}:\n{damaged}\n{one:#}");
            }
            (answered, all) = (answered + usize::from(!found.is_empty()), all + 1);
        }
    }
    assert!(
        answered * 10 > all * 7,
        "only {answered} of {all} got an answer"
    );
}

#[test]
fn negative_and_huge_values_overflow_nothing() {
    for name in names() {
        let text = paste(&name);
        for seed in 0..cases(CASES / 3) {
            let mut random = Dice::from_state(seed << 32 | text.len() as u64);
            let lines = text.lines().map(|line| match random.below(3) {
                0 => with_number(line, &EXTREME, &mut random),
                _ => line.to_owned(),
            });
            let changed = lines.collect::<Vec<_>>().join("\n");
            for one in answers_if_any(&changed) {
                let sizes = [&one["from"], &one["to"], &one["lastSync"]["to"]];
                let is_size = |size: &&Value| size.is_null() || size.is_u64();
                assert!(
                    sizes.iter().all(is_size),
                    "{name}, seed {seed}:\n{changed}\n{one:#}"
                );
            }
        }
    }
}
