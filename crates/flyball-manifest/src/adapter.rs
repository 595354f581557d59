//! The rules of prometheus-adapter. Source: prometheus-adapter 0.12, `pkg/naming` and its two providers.
//!
//! A rule makes metrics from series, and has a template for their query. The `catalog` finds the rule for each request that a server
//! gets, and `convert` makes MetricSources in advance. Both get their queries from `query`.
//!
//! ```text
//! file ─► rule: naming (which series), labels (which objects), template ─► query ─► catalog, convert
//! ```

pub mod catalog;
mod chart_values;
pub(crate) mod convert;
mod file;
pub mod kinds;
mod labels;
mod naming;
mod query;
mod rule;
pub mod selectors;
mod template;

use std::collections::BTreeSet;
use std::sync::Arc;

use flyball_api::InputError;
use flyball_series::source::request::Subject;
use serde::Deserialize;
use serde_json::Value;

use rule::Rule;

const EXTERNAL_RULES: &str = "externalRules";

/// The configuration of prometheus-adapter.
#[derive(Debug, Deserialize)]
#[serde(from = "ConfigFile")]
pub struct AdapterConfig {
    rules: Vec<Arc<Rule>>,
    external_rules: Vec<Arc<Rule>>,
    has_resource_rules: bool,
    /// For `convert`: the names of all series in Prometheus, if they are known.
    series_names: Option<BTreeSet<String>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct ConfigFile {
    rules: Option<Vec<Value>>,
    external_rules: Option<Vec<Value>>,
    resource_rules: Option<Value>,
}

impl From<ConfigFile> for AdapterConfig {
    fn from(file: ConfigFile) -> Self {
        // The user of a chart has only written those after its default rules.
        let all = file.rules.unwrap_or_default();
        let defaults = chart_values::default_rules();
        let (first, custom) = all.split_at(if all.starts_with(&defaults) {
            defaults.len()
        } else {
            all.len()
        });

        Self {
            rules: [
                read_rules("rules", Some(first)),
                read_rules("rules.custom", Some(custom)),
            ]
            .concat(),
            external_rules: read_rules(EXTERNAL_RULES, file.external_rules.as_deref()),
            has_resource_rules: file.resource_rules.is_some(),
            series_names: None,
        }
    }
}

impl AdapterConfig {
    /// Reads the adapter's configuration file, manifests with its ConfigMap, or the values of its Helm chart.
    ///
    /// # Errors
    /// The text has no rules, has them twice, or has an unknown field. Only [`Self::check`] finds other mistakes in a rule.
    pub fn read(text: &[u8]) -> Result<Self, InputError> {
        let config = Self::read_leniently(text)?;
        let unreadable = config.all().find(|rule| !rule.is_readable);

        match unreadable.and_then(|rule| rule.problem()) {
            Some(problem) => Err(InputError::new(problem)),
            None => Ok(config),
        }
    }

    /// As [`Self::read`], but an unknown field in a rule only makes that rule invalid.
    pub fn read_leniently(text: &[u8]) -> Result<Self, InputError> {
        Self::deserialize(file::find_config(text)?).map_err(InputError::new)
    }

    /// Fails unless every rule can be served, and names those that can't.
    pub fn check(&self) -> Result<(), InputError> {
        let problems: Vec<_> = self.all().filter_map(|rule| rule.problem()).collect();
        if problems.is_empty() {
            return Ok(());
        }
        Err(InputError::new(problems.join("; ")))
    }

    /// Whether it has rules for CPU and memory, which Flyball does not serve.
    pub const fn has_resource_rules(&self) -> bool {
        self.has_resource_rules
    }

    fn all(&self) -> impl Iterator<Item = &Arc<Rule>> {
        self.rules.iter().chain(&self.external_rules)
    }

    fn valid(&self) -> impl Iterator<Item = &Arc<Rule>> {
        self.all().filter(|rule| rule.mistake().is_none())
    }

    /// The rules of the API that has a subject, in the order of the file.
    fn rules_for(&self, subject: &Subject<'_>) -> &[Arc<Rule>] {
        match subject {
            Subject::External => &self.external_rules,
            Subject::Pods | Subject::Object { .. } => &self.rules,
        }
    }
}

fn read_rules(list: &str, rules: Option<&[Value]>) -> Vec<Arc<Rule>> {
    let read = |(index, rule)| Arc::new(Rule::read(format!("{list}[{index}]"), rule));
    rules.into_iter().flatten().enumerate().map(read).collect()
}

#[cfg(test)]
mod tests;
