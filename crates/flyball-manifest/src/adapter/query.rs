//! Fills in the query of a rule, as prometheus-adapter does for a request.
//!
//! Users choose names, selectors, and the names of their series. Each of these is either escaped or refused, so it can't change the
//! structure of a query.

use std::collections::BTreeMap;

use flyball_api::selector::{Operator, Requirement, Selector};
use flyball_series::source::validation::is_label_name;
use serde_json::Value;

use super::template::{Part, QueryTemplate};

/// What a query is about.
pub(super) struct QueryInputs<'a> {
    pub(super) series: &'a str,
    pub(super) selector: &'a Selector,
    /// The label and its value; `None` if the query is not limited to a namespace.
    pub(super) namespace: Option<(&'a str, &'a str)>,
    /// The label that has the described objects; empty for an external metric.
    pub(super) object_label: &'a str,
    /// Their names; none stands for all.
    pub(super) objects: &'a [&'a str],
}

impl QueryInputs<'_> {
    /// The query, or why there is none.
    pub(super) fn fill(&self, template: &QueryTemplate) -> Result<String, String> {
        let matchers = self.matchers()?;
        let mut query = String::new();

        for (part, is_quoted) in &template.parts {
            match part {
                Part::Text(text) => query += text,
                Part::Series => query += &unescaped(&[self.series], *is_quoted)?,
                Part::LabelMatchers => query += &matchers.text()?,
                Part::GroupBy => query += self.object_label,
                Part::LabelValue { label, absent } => match matchers.values.get(label.as_str()) {
                    Some(values) => query += &unescaped(values, *is_quoted)?,
                    None if *is_quoted && label != self.object_label => query += absent,
                    None => return Err(format!("its query needs a value for the label {label}")),
                },
            }
        }
        Ok(query)
    }

    fn matchers(&self) -> Result<Matchers<'_>, String> {
        let mut matchers = Matchers::default();
        for requirement in self.selector.requirements() {
            matchers.add_requirement(requirement)?;
        }

        if let Some((label, namespace)) = self.namespace {
            matchers.add(label, "=", vec![namespace]);
        }

        match (self.object_label, self.objects) {
            ("", _) => {}
            (label, []) => {
                matchers.add(label, "!=", Vec::new());
                matchers.values.remove(label);
            }
            (label, [name]) => matchers.add(label, "=", vec![name]),
            (label, names) => matchers.add(label, "=~", names.to_vec()),
        }
        Ok(matchers)
    }
}

#[derive(Default)]
struct Matchers<'a> {
    all: Vec<String>,
    /// By label.
    values: BTreeMap<&'a str, Vec<&'a str>>,
}

impl<'a> Matchers<'a> {
    /// The key of a selector can't be escaped. A rule that doesn't use the matchers works with any key.
    fn text(&self) -> Result<String, String> {
        match self.values.keys().find(|label| !is_label_name(label)) {
            Some(label) => Err(format!("{label:?} is not the name of a Prometheus label")),
            None => Ok(self.all.join(",")),
        }
    }

    fn add(&mut self, label: &'a str, operator: &str, values: Vec<&'a str>) {
        let text = if operator.ends_with('~') {
            let patterns: Vec<_> = values.iter().copied().map(literal_pattern).collect();
            patterns.join("|")
        } else {
            values.concat()
        };

        // PromQL has all escapes of JSON.
        self.all
            .push(format!("{label}{operator}{}", Value::String(text)));
        self.values.insert(label, values);
    }

    fn add_requirement(&mut self, requirement: &'a Requirement) -> Result<(), String> {
        let operator = match requirement.operator() {
            Operator::In => "=~",
            Operator::NotIn => "!~",
            Operator::Exists | Operator::NotEquals => "!=",
            Operator::GreaterThan | Operator::LessThan => {
                return Err("a selector can't compare numbers".to_owned());
            }
            _ => "=",
        };

        let mut values: Vec<_> = requirement.values().iter().map(String::as_str).collect();
        values.sort_unstable();
        values.dedup();
        self.add(requirement.key(), operator, values);
        Ok(())
    }
}

/// The regular expression for exactly this text. `regex::escape` also escapes `-`, and Prometheus then can't look the names up in its index.
fn literal_pattern(text: &str) -> String {
    let mut pattern = String::with_capacity(text.len());
    for letter in text.chars() {
        pattern.extend(r"\.+*?()|[]{}^$".contains(letter).then_some('\\'));
        pattern.push(letter);
    }
    pattern
}

/// Values that a template puts into the query as they are. Outside a string, that must be a single name or number.
fn unescaped(values: &[&str], is_quoted: bool) -> Result<String, String> {
    let signs = if is_quoted { "_:.-/" } else { "_:." };
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || signs.contains(letter);

    let text = values.join("|");
    let fits = is_quoted || values.len() == 1 && !text.is_empty();
    if fits && values.iter().all(|value| value.chars().all(is_plain)) {
        return Ok(text);
    }
    Err(format!("{text:?} would change the structure of its query"))
}
