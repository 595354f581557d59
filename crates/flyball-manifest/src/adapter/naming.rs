//! From which series a rule makes metrics, and how it names them.

use std::collections::BTreeMap;

use flyball_api::wire::nullable;
use flyball_series::confine::name_matchers;
use regex::Regex;
use serde::Deserialize;

use super::rule::compile;

/// By the name of a metric: the names of the series that it is made from.
pub(super) type SeriesByMetric = BTreeMap<String, Vec<String>>;

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct SeriesFilter {
    is: String,
    is_not: String,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Name {
    #[serde(deserialize_with = "nullable")]
    matches: String,
    #[serde(deserialize_with = "nullable")]
    pub(super) r#as: String,
}

#[derive(Debug)]
pub(super) struct Naming {
    only_series: Option<String>,
    /// Each with whether the name of a series must match it.
    conditions: Vec<(Regex, bool)>,
    pattern: Regex,
    /// The name of the metric, with the groups of `pattern`.
    template: String,
}

impl Naming {
    pub(super) fn new(query: &str, filters: &[SeriesFilter], name: &Name) -> Result<Self, String> {
        if query.trim().is_empty() {
            return Err("it has no seriesQuery".to_owned());
        }

        let mut only_series = None;
        let mut conditions = Vec::new();
        for (operator, value) in
            name_matchers(query).map_err(|why| format!("seriesQuery: {why}"))?
        {
            match only_name(operator, &value) {
                Some(name) if only_series.is_none() => only_series = Some(name.to_owned()),
                _ => conditions.push(condition(operator, &value)?),
            }
        }
        for filter in filters {
            conditions.push(filter.condition()?);
        }

        let Name { matches, r#as } = name;
        let pattern = compile(if matches.is_empty() { ".*" } else { matches })?;
        let template = match (r#as.as_str(), pattern.captures_len()) {
            ("", 1) => "$0",
            ("", 2) => "$1",
            ("", _) => {
                return Err("name.matches has several groups, so it needs name.as".to_owned());
            }
            (template, _) => template,
        };

        Ok(Self {
            only_series,
            conditions,
            pattern,
            template: template.to_owned(),
        })
    }

    /// The name of a series, if `seriesQuery` allows no other.
    pub(super) fn only_series(&self) -> Option<&str> {
        self.only_series.as_deref()
    }

    /// The name of the metric that is made from a series; `None` if the rule is not about that series.
    pub(super) fn metric(&self, series: &str) -> Option<String> {
        self.selects(series).then(|| self.rename(series))?
    }

    /// Whether `seriesQuery` and `seriesFilters` allow this name.
    pub(super) fn selects(&self, series: &str) -> bool {
        let is_met =
            |(pattern, must_match): &(Regex, bool)| pattern.is_match(series) == *must_match;
        let is_selected = self.only_series().is_none_or(|only| only == series);
        is_selected && self.conditions.iter().all(is_met)
    }

    /// What `name` makes of a series; `None` if `name.matches` doesn't match.
    pub(super) fn rename(&self, series: &str) -> Option<String> {
        let mut metric = String::new();
        let groups = self.pattern.captures(series)?;
        groups.expand(&self.template, &mut metric);
        Some(metric)
    }

    /// The metrics that are made from these series.
    pub(super) fn metrics<'s>(&self, all: impl IntoIterator<Item = &'s String>) -> SeriesByMetric {
        let mut metrics = SeriesByMetric::new();
        for series in all {
            if let Some(metric) = self.metric(series) {
                metrics.entry(metric).or_default().push(series.clone());
            }
        }
        metrics
    }
}

impl SeriesFilter {
    fn condition(&self) -> Result<(Regex, bool), String> {
        match (self.is.as_str(), self.is_not.as_str()) {
            (pattern, "") if !pattern.is_empty() => Ok((compile(pattern)?, true)),
            ("", pattern) if !pattern.is_empty() => Ok((compile(pattern)?, false)),
            _ => Err("each of its seriesFilters needs either `is` or `isNot`".to_owned()),
        }
    }
}

/// The name of a series, if a matcher of PromQL allows no other.
fn only_name<'v>(operator: &str, value: &'v str) -> Option<&'v str> {
    let name = value.trim_start_matches('^').trim_end_matches('$');
    (operator.starts_with('=') && regex::escape(name) == name).then_some(name)
}

/// The condition for a matcher of PromQL.
fn condition(operator: &str, value: &str) -> Result<(Regex, bool), String> {
    let pattern = if operator.ends_with('~') {
        value
    } else {
        &regex::escape(value)
    };
    Ok((
        compile(&format!("^(?:{pattern})$"))?,
        !operator.starts_with('!'),
    ))
}
