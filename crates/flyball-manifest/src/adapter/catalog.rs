//! The metrics that rules make from the series in Prometheus, and the rule for each request. As in the adapter, the last rule wins.

mod miss;
pub mod outline;
pub mod rule_match;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use flyball_series::source::request::{NAMESPACES, Request, Subject};

use super::AdapterConfig;
use super::kinds::{Kinds, ObjectKind};
use super::naming::SeriesByMetric;
use super::rule::Rule;
use rule_match::RuleMatch;

/// What a `seriesQuery` has found: for each name of a series, the names of its labels.
pub type SeriesLabels = BTreeMap<String, BTreeSet<String>>;

/// Rules with the series that were last listed for them.
#[derive(Debug)]
pub struct Catalog {
    config: AdapterConfig,
    /// By the title of a rule.
    listings: BTreeMap<String, Listing>,
    /// By `seriesQuery`: why it has last failed. That only matters for a rule without a listing.
    failures: BTreeMap<String, String>,
    /// By a `seriesQuery` that finds nothing: what the name of its series finds alone.
    unselected: BTreeMap<String, SeriesLabels>,
}

#[derive(Debug)]
struct Listing {
    series: Arc<SeriesLabels>,
    metrics: SeriesByMetric,
}

/// A rule may have the metric of a request, but its series are not known. An earlier rule could give another value.
#[derive(Debug)]
pub struct UnlistedRule {
    /// Its place in the file.
    pub title: String,
    /// A sentence without that title.
    pub why: String,
}

impl Catalog {
    /// No series is listed yet.
    pub const fn new(config: AdapterConfig) -> Self {
        Self {
            config,
            listings: BTreeMap::new(),
            failures: BTreeMap::new(),
            unselected: BTreeMap::new(),
        }
    }

    /// Begins with what an earlier version of the rules has found.
    pub fn inherit(&mut self, before: &Self) {
        for query in self.series_queries() {
            if let Some(series) = before.series(&query) {
                self.set_series(&query, &series);
            }
        }
    }

    /// Whether any rule for this subject has listed a series with this name.
    pub fn has_listed(&self, subject: &Subject<'_>, series: &str) -> bool {
        self.listed(subject)
            .any(|(_, listing)| listing.series.contains_key(series))
    }

    /// The different values of `seriesQuery` in the valid rules.
    pub fn series_queries(&self) -> BTreeSet<String> {
        let queries = self.config.valid().map(|rule| rule.series_query.clone());
        queries.collect()
    }

    fn series(&self, query: &str) -> Option<Arc<SeriesLabels>> {
        let rule = self
            .config
            .valid()
            .find(|rule| rule.series_query == query)?;
        Some(self.listings.get(&rule.title)?.series.clone())
    }

    /// Notes why a `seriesQuery` has failed. Its last series stay.
    pub fn set_failure(&mut self, query: &str, why: String) {
        self.failures.insert(query.to_owned(), why);
    }

    /// For a `seriesQuery` that finds nothing: notes what the name of its series finds alone, or that this is not known.
    pub fn set_unselected(&mut self, query: &str, series: Option<SeriesLabels>) {
        match series {
            Some(series) => self.unselected.insert(query.to_owned(), series),
            None => self.unselected.remove(query),
        };
    }

    /// Replaces the series of the rules that have this `seriesQuery`.
    pub fn set_series(&mut self, query: &str, series: &Arc<SeriesLabels>) {
        for rule in self
            .config
            .valid()
            .filter(|rule| rule.series_query == query)
        {
            let metrics = rule.naming().map(|naming| naming.metrics(series.keys()));
            let listing = Listing {
                series: series.clone(),
                metrics: metrics.unwrap_or_default(),
            };
            self.listings.insert(rule.title.clone(), listing);
        }
    }

    /// The names of the external metrics.
    pub fn external_metrics(&self) -> BTreeSet<String> {
        let listings = self.listed(&Subject::External);
        let names = listings.flat_map(|(_, listing)| listing.metrics.keys());
        names.cloned().collect()
    }

    /// The custom metrics as `RESOURCE/METRIC`, each with whether it is served in a namespace.
    pub fn custom_metrics(&self, kinds: &Kinds) -> BTreeMap<String, bool> {
        let mut all = BTreeMap::new();

        for (rule, listing) in self.listed(&Subject::Pods) {
            let mut known = BTreeMap::new();

            for (metric, series) in &listing.metrics {
                for label in series.iter().flat_map(|name| &listing.series[name]) {
                    let find = || kind_of(rule, label, kinds);
                    if let Some(kind) = known.entry(label).or_insert_with(find) {
                        let name = format!("{}/{metric}", kind.resource());
                        all.insert(name, kind.is_namespaced());
                    }
                }
            }
        }
        all
    }

    /// The rule for a request; `None` if no rule has its metric. The namespace of the request is empty for a node.
    pub fn find(
        &self,
        request: &Request<'_>,
        kinds: &Kinds,
    ) -> Result<Option<RuleMatch>, UnlistedRule> {
        if request.subject != Subject::External {
            return match described_kind(request, kinds) {
                Ok(kind) => self.last_match(&request.subject, request.metric, kind, kinds),
                Err(_) => Ok(None),
            };
        }

        // client-go sends the name of an external metric in lower case.
        let sent = request.metric.to_lowercase();
        if let Some(found) = self.last_match(&request.subject, &sent, None, kinds)? {
            return Ok(Some(found));
        }

        let listings = self.listed(&request.subject);
        let names = listings.flat_map(|(_, listing)| listing.metrics.keys());
        let same = names.filter(|name| name.eq_ignore_ascii_case(request.metric));
        match same.max() {
            Some(name) => self.last_match(&request.subject, name, None, kinds),
            None => Ok(None),
        }
    }

    fn listed(&self, subject: &Subject<'_>) -> impl Iterator<Item = (&Rule, &Listing)> + use<'_> {
        let rules = self.config.rules_for(subject).iter();
        rules.filter_map(|rule| Some((&**rule, self.listings.get(&rule.title)?)))
    }

    fn last_match(
        &self,
        subject: &Subject<'_>,
        metric: &str,
        kind: Option<&ObjectKind>,
        kinds: &Kinds,
    ) -> Result<Option<RuleMatch>, UnlistedRule> {
        for rule in self.config.rules_for(subject).iter().rev() {
            let Some(listing) = self.listings.get(&rule.title) else {
                if may_answer(rule, metric, kind) {
                    return Err(UnlistedRule {
                        title: rule.title.clone(),
                        why: self.why_unlisted(rule),
                    });
                }
                continue;
            };

            for series in listing.metrics.get(metric).into_iter().flatten().rev() {
                let labels = &listing.series[series];
                let describes = |label: &String| kind_of(rule, label, kinds) == kind;

                if kind.is_none() || labels.iter().any(describes) {
                    return Ok(Some(RuleMatch::new(rule, series, labels, kind)));
                }
            }
        }
        Ok(None)
    }

    fn why_unlisted(&self, rule: &Rule) -> String {
        match (rule.mistake(), self.failures.get(&rule.series_query)) {
            (Some(mistake), _) => format!("is invalid: {mistake}"),
            (None, Some(failure)) => format!("can't list its series: {failure}"),
            (None, None) => "has not listed its series yet".to_owned(),
        }
    }
}

/// Whether a rule without a listing could have a metric. An earlier rule must not answer then, because its value may be another one.
fn may_answer(rule: &Rule, metric: &str, kind: Option<&ObjectKind>) -> bool {
    let lacks_kind =
        rule.labels().is_ok() && kind.is_some_and(|kind| rule.labels_for(kind).is_empty());
    !lacks_kind && (rule.states(metric) || rule.may_make(metric))
}

fn kind_of<'k>(rule: &Rule, label: &str, kinds: &'k Kinds) -> Option<&'k ObjectKind> {
    rule.labels().ok()?.kind_of(label, kinds)
}

/// `None` for an external metric. Fails if the request is in a namespace and the object is not, because access is only checked for that namespace.
fn described_kind<'k>(
    request: &Request<'_>,
    kinds: &'k Kinds,
) -> Result<Option<&'k ObjectKind>, String> {
    let (resource, name) = match &request.subject {
        Subject::External => return Ok(None),
        Subject::Pods => return Ok(kinds.find("", "pods")),
        Subject::Object { resource, name } => (resource, name),
    };

    let (plural, group) = resource.split_once('.').unwrap_or((resource, ""));
    let kind = kinds
        .find(group, plural)
        .ok_or_else(|| format!("the cluster lists no resource {resource}"))?;

    let is_own_namespace = resource == NAMESPACES && *name == request.namespace;
    let has_namespace = !request.namespace.is_empty();
    if is_own_namespace || kind.is_namespaced() == has_namespace {
        return Ok(Some(kind));
    }

    let place = if has_namespace { "outside" } else { "in" };
    Err(format!(
        "rules serve metrics of {resource} only {place} a namespace"
    ))
}
