//! What each rule makes, for those who try rules without a request.

use std::collections::BTreeMap;

use super::{Catalog, RuleMatch, kind_of};
use crate::adapter::kinds::{Kinds, ObjectKind};
use crate::adapter::rule::Rule;

/// One rule, whichever series Prometheus has.
#[derive(Debug)]
pub struct RuleOutline {
    /// Its place in the file, such as `rules[3]`.
    pub title: String,
    /// The query that lists its series.
    pub series_query: String,
    /// The name of a series, if that query allows no other.
    pub only_series: Option<String>,
    /// Why it is invalid.
    pub mistake: Option<String>,
    /// Its query for a series that doesn't exist, which shows whether Prometheus accepts it. `None` if that depends on the request.
    pub trial_query: Option<String>,
}

/// A rule makes no metric.
#[derive(Debug)]
pub struct NoMetrics {
    /// A sentence without the title of the rule.
    pub why: String,
    /// False if the rule may only be waiting for its series.
    pub is_mistake: bool,
}

impl Catalog {
    /// All rules, in the order of the file.
    pub fn outlines(&self) -> Vec<RuleOutline> {
        let outline = |rule: &Rule| RuleOutline {
            title: rule.title.clone(),
            series_query: rule.series_query.clone(),
            only_series: rule.only_series().map(str::to_owned),
            mistake: rule.mistake().map(str::to_owned),
            trial_query: rule.trial_query(),
        };
        self.config.all().map(|rule| outline(rule)).collect()
    }

    /// The metrics of a rule by their names, each with a match for each kind that it describes. Pods come first, and namespaces last.
    pub fn metrics_of(
        &self,
        title: &str,
        kinds: &Kinds,
    ) -> Result<BTreeMap<String, Vec<RuleMatch>>, NoMetrics> {
        let mut metrics = BTreeMap::new();
        let Some(rule) = self.config.all().find(|rule| rule.title == title) else {
            return Ok(metrics);
        };
        let no_metrics = |is_mistake| NoMetrics {
            why: self.why_no_metrics(rule),
            is_mistake,
        };
        let listing = self.listings.get(title).ok_or_else(|| no_metrics(true))?;

        for (metric, all) in &listing.metrics {
            let mut matches = Vec::new();
            for series in all.iter().rev() {
                let labels = &listing.series[series];
                let with = |kind| RuleMatch::new(rule, series, labels, kind);

                if rule.is_external() {
                    matches.push(with(None));
                } else {
                    let described = labels
                        .iter()
                        .filter_map(|label| kind_of(rule, label, kinds));
                    matches.extend(described.map(Some).map(with));
                }
            }

            matches.sort_by_key(|one| order(one.kind.as_ref()));
            matches.dedup_by(|one, other| one.kind == other.kind);
            if !metric.is_empty() && !matches.is_empty() {
                metrics.insert(metric.clone(), matches);
            }
        }

        if metrics.is_empty() {
            let drops_its_series = rule.only_series().is_some() && !listing.series.is_empty();
            return Err(no_metrics(drops_its_series || !listing.metrics.is_empty()));
        }
        Ok(metrics)
    }
}

fn order(kind: Option<&ObjectKind>) -> (bool, bool, String) {
    let resource = kind.map_or_default(ObjectKind::resource);
    (resource != "pods", resource == "namespaces", resource)
}
