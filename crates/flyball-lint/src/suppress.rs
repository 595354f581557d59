//! Suppressions: comments and annotations with a reason, and the annotations of kube-linter, kube-score and Polaris.

pub(crate) mod effect;

use std::sync::Arc;

use flyball_manifest::nested::nested;
use serde_json::Value;

use crate::repository::Item;
use crate::rule::Rule;

/// What a comment begins with: `# flyball-lint: ignore RULE: REASON`.
const COMMENT: &str = "flyball-lint: ignore ";
/// What the name of an annotation begins with. The rule follows, and the value is the reason.
const ANNOTATION: &str = "ignore.lint.flyball.dev/";

/// Which rules are ignored, and why.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Suppression {
    /// Ids, or names of other linters; `None` for all rules.
    pub rules: Option<Vec<String>>,
    pub reason: String,
    /// Whether it is only for this linter, so that it must have an effect.
    pub is_own: bool,
}

/// A suppression in a comment.
#[derive(Clone, Debug)]
pub(crate) struct Comment {
    pub file: Arc<str>,
    /// The line of the comment, from 1.
    pub line: usize,
    /// The line that it is about: its own, or the next one if there is nothing else in its own.
    pub about: usize,
    pub suppression: Suppression,
}

impl Suppression {
    pub(crate) fn covers(&self, rule: &Rule) -> bool {
        let is_meant = |name: &String| rule.id == name || rule.also.contains(&name.as_str());
        self.rules
            .as_ref()
            .is_none_or(|rules| rules.iter().any(is_meant))
    }
}

/// The suppressions in the comments of a file.
pub(crate) fn comments(file: &Arc<str>, text: &str) -> Vec<Comment> {
    if !text.contains(COMMENT) {
        return Vec::new();
    }

    let lines: Vec<&str> = text.lines().collect();
    let found = lines.iter().enumerate().filter_map(|(index, line)| {
        let (before, comment) = line.split_once('#')?;
        let comment = comment.trim().strip_prefix(COMMENT)?;
        let (rules, reason) = comment.split_once(':').unwrap_or((comment, ""));

        let is_alone = before.trim().is_empty();
        let is_content = |line: &&str| !line.trim().is_empty() && !line.trim().starts_with('#');
        let next = lines
            .iter()
            .skip(index)
            .position(is_content)
            .unwrap_or_default();

        Some(Comment {
            file: file.clone(),
            line: index + 1,
            about: index + 1 + if is_alone { next } else { 0 },
            suppression: Suppression {
                rules: Some(names(rules)),
                reason: reason.trim().to_owned(),
                is_own: true,
            },
        })
    });
    found.collect()
}

fn names(list: &str) -> Vec<String> {
    let names = list.split(',').map(|name| name.trim().to_owned());
    names.filter(|name| !name.is_empty()).collect()
}

/// The suppressions in the annotations of an object, by the name of the annotation.
pub(crate) fn annotations(item: &Item) -> Vec<(String, Suppression)> {
    let annotations = nested(&item.value, "/metadata/annotations");
    let annotations = annotations.and_then(Value::as_object).into_iter().flatten();

    let found = annotations.filter_map(|(key, value)| {
        let value = value.as_str().unwrap_or_default();
        let (rules, is_own) = if let Some(rule) = key.strip_prefix(ANNOTATION) {
            (Some(vec![rule.to_owned()]), true)
        } else if let Some(rule) = key.strip_prefix("ignore-check.kube-linter.io/") {
            (Some(vec![rule.to_owned()]), false)
        } else if key == "kube-score/ignore" {
            (Some(names(value)), false)
        } else if let Some(rule) = key
            .strip_prefix("polaris.fairwinds.com/")
            .and_then(|rest| rest.strip_suffix("-exempt"))
        {
            (Some(vec![rule.to_owned()]), false)
        } else if key == "kube-linter.io/ignore-all" || key == "polaris.fairwinds.com/exempt" {
            (None, false)
        } else {
            return None;
        };

        let is_off = key.starts_with("polaris") && value != "true";
        let suppression = Suppression {
            rules,
            reason: value.to_owned(),
            is_own,
        };
        (!is_off).then(|| (key.clone(), suppression))
    });
    found.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_comment_is_about_its_line_or_the_next_one() {
        let text =
            "a: 1 # flyball-lint: ignore x, y: because\n# flyball-lint: ignore z\n# more\nb: 2\n";
        let found = comments(&"a.yaml".into(), text);
        let found: Vec<_> = found
            .iter()
            .map(|one| {
                (
                    one.about,
                    one.suppression.rules.clone().unwrap().join("+"),
                    &*one.suppression.reason,
                )
            })
            .collect();
        assert_eq!(
            found,
            [(1, "x+y".to_owned(), "because"), (4, "z".to_owned(), "")]
        );
    }
}
