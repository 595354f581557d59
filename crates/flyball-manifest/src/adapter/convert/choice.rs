//! Chooses the rule and the series for a metric without Prometheus. At most the names of its series are known, and not their labels.

use std::collections::{BTreeMap, BTreeSet};

use flyball_series::source::request::Subject;

use super::WantedMetric;
use super::source_query::SourceQuery;
use crate::adapter::AdapterConfig;
use crate::adapter::naming::SeriesByMetric;
use crate::adapter::rule::Rule;

/// Rules, and the names of all series if they are known.
pub(super) struct RuleChoice<'a> {
    config: &'a AdapterConfig,
    names: Option<&'a BTreeSet<String>>,
    /// By the title of a rule.
    metrics: BTreeMap<&'a str, SeriesByMetric>,
}

pub(super) struct ChosenRule<'a> {
    pub(super) title: &'a str,
    pub(super) query: SourceQuery,
    /// The earlier rules that make the same metric.
    pub(super) overridden: Vec<&'a str>,
}

/// A rule that can make a metric.
struct Candidate<'a> {
    rule: &'a Rule,
    /// The series from which it does, or why they are not known.
    series: Result<Vec<&'a str>, String>,
}

impl<'a> RuleChoice<'a> {
    pub(super) fn new(config: &'a AdapterConfig, names: Option<&'a BTreeSet<String>>) -> Self {
        let metrics = config.all().filter_map(|rule| {
            let metrics = rule.naming().ok()?.metrics(names?);
            Some((rule.title.as_str(), metrics))
        });
        Self {
            config,
            names,
            metrics: metrics.collect(),
        }
    }

    /// The last rule that makes the metric, as in the adapter.
    pub(super) fn choose(&self, wanted: &WantedMetric<'_>) -> Result<ChosenRule<'_>, String> {
        let metric = wanted.request.metric;

        // client-go sends the name of an external metric in lower case.
        let mut candidates = Vec::new();
        if wanted.request.subject == Subject::External {
            candidates = self.candidates(wanted, &metric.to_lowercase());
        }
        if candidates.is_empty() {
            candidates = self.candidates(wanted, metric);
        }

        // A rule that names its series is also used before the application runs, but it overrides no rule then.
        if candidates.iter().any(|one| !self.is_absent(one)) {
            candidates.retain(|one| !self.is_absent(one));
        }

        let Candidate { rule, series } = candidates.pop().ok_or_else(|| self.why_none(wanted))?;
        candidates.retain(|one| one.series.is_ok());
        Ok(ChosenRule {
            title: &rule.title,
            query: only_query(rule, &series?, wanted)?,
            overridden: candidates.iter().map(|one| &*one.rule.title).collect(),
        })
    }

    fn candidates(&self, wanted: &WantedMetric<'_>, metric: &str) -> Vec<Candidate<'_>> {
        let rules = self.config.rules_for(&wanted.request.subject).iter();
        let rules = rules.filter(|rule| rule.may_make(metric) && may_describe(rule, wanted));

        let candidates = rules.map(|rule| Candidate {
            rule,
            series: self.series(rule, metric),
        });
        candidates
            .filter(|one| !one.series.as_ref().is_ok_and(Vec::is_empty))
            .collect()
    }

    fn series<'s>(&'s self, rule: &'s Rule, metric: &str) -> Result<Vec<&'s str>, String> {
        let title = &rule.title;
        let naming = rule.naming().map_err(|why| untranslatable(rule, &why))?;
        if let Some(series) = naming.only_series() {
            return Ok(vec![series]);
        }

        let metrics = self.metrics.get(title.as_str()).ok_or_else(|| {
            format!("{title} selects its series by a pattern, so it needs --series-names")
        })?;
        let series = metrics.get(metric).into_iter().flatten();
        Ok(series.map(String::as_str).collect())
    }

    /// Whether Prometheus is known to have none of its series.
    fn is_absent(&self, candidate: &Candidate<'_>) -> bool {
        let known = self.names.zip(candidate.series.as_ref().ok());
        known.is_some_and(|(names, series)| !series.iter().any(|name| names.contains(*name)))
    }

    fn why_none(&self, wanted: &WantedMetric<'_>) -> String {
        let mut rules = self.config.rules_for(&wanted.request.subject).iter();
        let depends_on_names =
            rules.any(|rule| rule.may_make(wanted.request.metric) && may_describe(rule, wanted));

        let why = if depends_on_names {
            "no rule makes this metric from the series in --series-names; if its application is new, get those names again"
        } else {
            "no rule has a metric with this name and type"
        };
        why.to_owned()
    }
}

/// False if the rule has no label for the objects that a metric describes.
fn may_describe(rule: &Rule, wanted: &WantedMetric<'_>) -> bool {
    let known = rule.labels().ok().zip(wanted.kind.as_ref());
    known.is_none_or(|(labels, kind)| !labels.of_kind(kind).is_empty())
}

/// Fails if the query depends on which of these series Prometheus lists last.
fn only_query(
    rule: &Rule,
    series: &[&str],
    wanted: &WantedMetric<'_>,
) -> Result<SourceQuery, String> {
    let queries = series
        .iter()
        .map(|name| SourceQuery::new(rule, name, wanted));
    let queries: Result<Vec<_>, _> = queries.collect();
    let mut queries = queries.map_err(|why| untranslatable(rule, &why))?;
    queries.dedup();

    let only = queries.pop().filter(|_| queries.is_empty());
    only.ok_or_else(|| {
        format!(
            "{} can make it from {}; remove the wrong names from your copy of --series-names",
            rule.title,
            series.join(" or ")
        )
    })
}

fn untranslatable(rule: &Rule, why: &str) -> String {
    format!("{} can't be translated: {why}", rule.title)
}
