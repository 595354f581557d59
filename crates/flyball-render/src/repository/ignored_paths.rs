//! Whether a JSON pointer or an expression of jq, with which differences are ignored, may cover a field.
//!
//! An expression is not evaluated. It can only choose what is below the paths at its start.

use std::sync::LazyLock;

use flyball_api::json::{items, text};
use regex::Regex;
use serde_json::Value;

/// The step that stands for each element of a list.
const ANY: &str = "[]";
/// The value of the temporary edit of assist mode. An expression that selects it covers no value that a user has.
const MARK: &str = "select(. == 6003";

/// A name, a name in quotes, or an index.
static STEP: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"^(?:\.([[:word:]]+)|\.?\[?"([^"]*)"\]?|\.?\[([0-9]*)\])\??"#)
        .expect("a valid pattern")
});

/// For an entry with `jsonPointers` and `jqPathExpressions`.
pub(super) fn entry_covers(entry: &Value, steps: &[String]) -> bool {
    items(&entry["jsonPointers"]).any(|it| pointer_covers(text(it), steps))
        || items(&entry["jqPathExpressions"]).any(|it| expression_covers(text(it), steps))
}

pub(super) fn pointer_covers(pointer: &str, steps: &[String]) -> bool {
    let own = pointer
        .split('/')
        .skip(1)
        .map(|it| it.replace("~1", "/").replace("~0", "~"));
    overlaps(&own.collect::<Vec<_>>(), steps)
}

fn expression_covers(expression: &str, steps: &[String]) -> bool {
    if expression.contains(MARK) {
        return false;
    }

    let mut paths = vec![Vec::new()];
    for stage in split(expression, '|')
        .into_iter()
        .filter(|it| !it.starts_with("select(") || !it.ends_with(')'))
    {
        let Some(branches) = split(stage, ',')
            .into_iter()
            .map(plain_path)
            .collect::<Option<Vec<_>>>()
        else {
            break;
        };
        let longer = paths
            .iter()
            .flat_map(|path| branches.iter().map(|it| [&path[..], it].concat()));
        paths = longer.filter(|it| overlaps(it, steps)).collect();
        paths.sort();
        paths.dedup();
    }
    !paths.is_empty()
}

/// The parts between those separators that are in no brackets.
fn split(text: &str, separator: char) -> Vec<&str> {
    let mut depth = 0;
    let is_separator = |letter: char| {
        depth += i32::from("([".contains(letter)) - i32::from(")]".contains(letter));
        letter == separator && depth == 0
    };
    text.split(is_separator).map(str::trim).collect()
}

/// The steps of an expression that is nothing but a path.
fn plain_path(mut rest: &str) -> Option<Vec<String>> {
    let mut steps = Vec::new();
    while !rest.is_empty() {
        let found = STEP.captures(rest)?;
        let step = found.iter().skip(1).flatten().next()?.as_str();
        steps.push(if step.is_empty() { ANY } else { step }.to_owned());
        rest = &rest[found[0].len()..];
    }
    Some(steps)
}

/// Whether one of both is inside the other.
fn overlaps(path: &[String], steps: &[String]) -> bool {
    path.iter()
        .zip(steps)
        .all(|(own, step)| own == step || own == ANY)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_expression_covers_a_field_unless_its_paths_rule_that_out() {
        let request = "spec/template/spec/containers/0/resources/requests/cpu";
        let target = "spec/metrics/0/external/target/value";
        let advised = r#".spec.metrics[] | (.external, .object).target.averageUtilization, (.pods, .resource, .containerResource).target.value | select(. == 6003 or . == "6003")"#;

        for (expression, field, expected) in [
            (".spec.replicas", "spec/maxReplicas", false),
            (
                ".spec.minReplicas, .spec.maxReplicas",
                "spec/maxReplicas",
                true,
            ),
            (r#".spec["maxReplicas"]"#, "spec/maxReplicas", true),
            (".spec.template.spec.containers[]?.resources", request, true),
            (
                ".spec.template.spec.containers[1].resources",
                request,
                false,
            ),
            (
                r#".spec.template.spec.containers[] | select(.name == "a" | not) | .image"#,
                request,
                false,
            ),
            (
                r#".spec.template.spec.containers[] | select(.name == "a")"#,
                request,
                true,
            ),
            (
                r#".spec.template.spec.initContainers[] | select(.name == "a")"#,
                request,
                false,
            ),
            (r#".metadata.annotations."a.b/c""#, request, false),
            (".. | .resources?", request, true),
            (".spec | to_entries[]", request, true),
            (".spec.metrics[].external", target, true),
            (advised, target, false),
        ] {
            let steps: Vec<_> = field.split('/').map(str::to_owned).collect();
            assert_eq!(
                expression_covers(expression, &steps),
                expected,
                "{expression}"
            );
        }
    }
}
