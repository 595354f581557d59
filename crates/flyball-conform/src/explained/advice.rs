//! What an explanation must say, with its pods, containers and numbers, and what it must not say.

use std::collections::BTreeSet;

use flyball_core::time::{Instant, Span};
use flyball_explain::report::explanation::Explanation;
use flyball_explain::statement::Statement;
use serde_json::Value;

use super::case::{Advice, Case};

/// Figures may be rounded by this part.
const ROUNDING: f64 = 0.006;

/// Compares the statements of all explanations of a case with those it asks for. `extra` are statements about syncs.
pub(super) fn check(
    case: &Case,
    explanations: &[Explanation],
    extra: &[Statement],
    differences: &mut Vec<String>,
) {
    let statements = explanations
        .iter()
        .flat_map(Explanation::statements)
        .chain(extra);
    let statements: Vec<_> = statements.collect();
    let mut said: BTreeSet<&str> = statements
        .iter()
        .flat_map(|one| one.ids.iter().copied())
        .collect();
    if said.contains("metric-failed") {
        said.insert("metrics-broken");
    }
    let start = case.now().unwrap_or(Instant(0));
    for advice in &case.expected.advice {
        let Advice {
            id,
            pods,
            containers,
            numbers,
        } = advice;
        let with_id: Vec<_> = statements
            .iter()
            .filter(|one| one.ids.iter().any(|own| own == id))
            .collect();
        if with_id.is_empty() {
            differences.push(format!("  advice: {id} isn't said"));
            continue;
        }
        let has_pod = |name: &&String| !with_id.iter().any(|one| one.pods.contains(name));
        let has_container =
            |name: &&String| !with_id.iter().any(|one| one.containers.contains(name));
        for name in pods
            .iter()
            .filter(has_pod)
            .chain(containers.iter().filter(has_container))
        {
            differences.push(format!("  advice: {id} doesn't name {name}"));
        }
        for (key, value) in numbers.as_object().into_iter().flatten() {
            let mut texts = with_id.iter().map(|one| one.text.as_str());
            let is_shown = texts.any(|text| match key.strip_suffix("_at_s") {
                Some(_) => text.contains(&clock(start, value)),
                None if key.ends_with("_s") => shows(text, value) || shows_time(text, value),
                None => shows(text, value),
            });
            if !is_shown {
                differences.push(format!("  advice: {id} doesn't show {key} {value}"));
            }
        }
    }
    for wrong in case
        .expected
        .must_not_say
        .iter()
        .filter(|id| said.contains(id.as_str()))
    {
        differences.push(format!("  {wrong} is said, which is wrong here"));
    }
}

fn clock(start: Instant, seconds: &Value) -> String {
    let at = start.plus(Span::seconds(seconds.as_i64().unwrap_or_default()));
    let text = flyball_api::time::Time::from_millis(at.0).to_string();
    text.split_once('T').map_or(String::new(), |(_, time)| {
        time.trim_end_matches('Z').to_owned()
    })
}

/// Whether a text shows a figure, perhaps rounded, or a word.
fn shows(text: &str, value: &Value) -> bool {
    match value {
        Value::Array(all) => all.iter().all(|one| shows(text, one)),
        Value::Number(number) => {
            let wanted = number.as_f64().unwrap_or_default();
            numbers(text).any(|found| (found - wanted).abs() <= wanted.abs() * ROUNDING)
        }
        Value::String(word) => {
            text.contains(word.as_str())
                || has_digits(word)
                    && numbers(word)
                        .all(|one| numbers(text).any(|found| (found - one).abs() < f64::EPSILON))
        }
        _ => true,
    }
}

/// Whether a text shows so many seconds, also as minutes or hours.
fn shows_time(text: &str, seconds: &Value) -> bool {
    let words: Vec<&str> = text
        .split([' ', ',', ';', ':', '(', ')'])
        .filter(|word| !word.is_empty())
        .collect();
    let part = |index: usize| {
        let count: i64 = words.get(index)?.parse().ok()?;
        let unit = match *words.get(index + 1)? {
            "days" => 86400,
            "h" => 3600,
            "min" => 60,
            "s" => 1,
            _ => return None,
        };
        Some(count * unit)
    };
    let wanted = seconds.as_i64();
    (0..words.len()).any(|index| {
        let first = part(index);
        first == wanted
            || first
                .zip(part(index + 2))
                .map(|(first, second)| first + second)
                == wanted
    })
}

fn has_digits(word: &str) -> bool {
    word.contains(|one: char| one.is_ascii_digit())
}

/// The numbers in a text, without their units.
fn numbers(text: &str) -> impl Iterator<Item = f64> {
    let parts = text.split(|one: char| !one.is_ascii_digit() && one != '.');
    parts.filter_map(|part| part.trim_matches('.').parse().ok())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn figures_are_found_in_sentences() {
        let text = "0.671 x 2 pods is 1.341, rounded up to 2 (spec of web).";
        for (value, expected) in [
            (json!(1.34), true),
            (json!([2, 0.671]), true),
            (json!(3), false),
            (json!("web"), true),
            (json!("2 / 1.341s"), true),
        ] {
            assert_eq!(shows(text, &value), expected, "{value}");
        }
    }
}
