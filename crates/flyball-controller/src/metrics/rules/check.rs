//! Tries rules against a Prometheus before they are deployed, with the code that would serve them.
//!
//! Its user has access to that Prometheus. So unlike a server, it sends further queries to find a cause, and shows the values of labels.

mod probe;
mod sample;

use std::time::Duration;

use flyball_clock::Clock;
use flyball_manifest::adapter::AdapterConfig;
use flyball_manifest::adapter::catalog::outline::RuleOutline;
use flyball_manifest::adapter::catalog::rule_match::RuleMatch;
use flyball_manifest::adapter::kinds::Kinds;
use flyball_manifest::adapter::selectors::name_list;
use flyball_series::source::request::{Request, Subject};
use futures::stream::{self, StreamExt as _};

use super::problems::RuleProblem;
use super::query::RuleQuery;
use super::rule_set::RuleSet;
use super::values::{Absence, RuleValues};
use super::{NO_RULE, RuleError, RuleSettings};
use crate::metrics::sources::Settings;

/// **Bound:** the listings, or the samples, that are in progress.
const AT_ONCE: usize = 4;

/// Rules whose series have been listed once.
#[derive(Debug)]
pub struct RuleCheck {
    set: RuleSet,
    kinds: Kinds,
}

/// The result of trying a metric. Each has a sentence without its full stop.
#[derive(Debug)]
pub enum Verdict {
    /// It has a value.
    Works(String),
    /// It has none now, and that need not be a mistake.
    Doubtful(String),
    /// It has none.
    Fails(String),
}

/// The pods of an autoscaler's target.
#[derive(Debug)]
pub enum TargetPods {
    /// Their names.
    Named(Vec<String>),
    /// Only the name of the target is known. Its pods are those in Prometheus whose names fit.
    OfTarget(String),
}

impl RuleCheck {
    /// Lists the series. Queries have the default limits of a controller.
    pub async fn new(
        config: AdapterConfig,
        kinds: Kinds,
        settings: RuleSettings,
        clock: Clock,
    ) -> Self {
        let set = RuleSet::new(config, settings.with_limits(&Settings::default()), clock);

        let listings = stream::iter(&set.series_queries).map(|query| set.list(query));
        listings.buffer_unordered(AT_ONCE).count().await;
        Self { set, kinds }
    }

    /// What a server would report about these rules.
    pub fn problems(&self) -> Vec<RuleProblem> {
        self.set.problems()
    }

    /// The metrics of the rules that have none of these problems. Up to `samples_max` of each rule get a sample value.
    pub async fn rules(&self, samples_max: usize) -> Vec<Verdict> {
        let mut verdicts = Vec::new();
        for rule in self
            .set
            .rules
            .iter()
            .filter(|rule| !self.set.has_problem(rule))
        {
            verdicts.extend(self.rule(rule, samples_max).await);
        }
        verdicts
    }

    async fn rule(&self, rule: &RuleOutline, samples_max: usize) -> Vec<Verdict> {
        let title = &rule.title;
        let metrics = self.set.catalog().metrics_of(title, &self.kinds);
        let metrics = match metrics {
            Ok(metrics) => metrics,
            Err(none) => {
                let verdict = if none.is_mistake {
                    Verdict::Fails
                } else {
                    Verdict::Doubtful
                };
                return vec![verdict(format!("{title} makes no metric. It {}", none.why))];
            }
        };

        let samples = stream::iter(metrics.iter().take(samples_max));
        let samples = samples.map(|(metric, matches)| self.sample(rule, metric, matches));
        let mut verdicts: Vec<_> = samples.buffered(AT_ONCE).collect().await;

        if metrics.len() > samples_max {
            let others = name_list(metrics.keys().skip(samples_max));
            verdicts.push(Verdict::Works(format!(
                "{title} also lists these metrics, which only --details tries: {others}"
            )));
        }
        verdicts
    }

    /// What an autoscaler would get.
    pub async fn request(&self, request: &Request<'_>, pods: TargetPods) -> Verdict {
        let rule = match self.set.find(request, &self.kinds) {
            Ok(Some(rule)) => rule,
            Ok(None) => return self.without_rule(request).await,
            Err(why) => return Verdict::Fails(why.to_string()),
        };

        let pods = match pods {
            _ if request.subject != Subject::Pods => Vec::new(),
            TargetPods::Named(names) if names.is_empty() => {
                return Verdict::Doubtful(format!(
                    "{} has the metric, but the target has no pods",
                    rule.title()
                ));
            }
            TargetPods::Named(names) => names,
            TargetPods::OfTarget(target) => match self
                .probe()
                .pods_of(&target, request.namespace, &rule)
                .await
            {
                Ok(names) => names,
                Err(why) => {
                    return Verdict::Fails(format!("{} has the metric, but {why}", rule.title()));
                }
            },
        };
        let pods: Vec<_> = pods.iter().map(String::as_str).collect();

        match self.read(&rule, request, &pods).await {
            Ok(values) if values.absence.is_some() => {
                Verdict::Fails(self.why_absent(&values).await)
            }
            Ok(values) => Verdict::Works(format!(
                "{} from {}",
                summary(&values, pods.len()),
                rule.title()
            )),
            Err(why) => Verdict::Fails(why.to_string()),
        }
    }

    async fn without_rule(&self, request: &Request<'_>) -> Verdict {
        let why = self.set.catalog().why_missing(request, &self.kinds);
        let why = why.unwrap_or_else(|| NO_RULE.to_owned());

        let selector = probe::similar_series(request.metric);
        let mut similar = match self.set.series(&selector).await {
            Ok(none) if none.is_empty() => {
                return Verdict::Fails(why + &self.older_series(&selector).await);
            }
            found => found.unwrap_or_default(),
        };
        similar.retain(|name, _| {
            let is_named = |rule: &RuleOutline| rule.only_series.as_ref() == Some(name);
            !self.set.catalog().has_listed(&request.subject, name)
                && !self.set.rules.iter().any(is_named)
        });

        Verdict::Fails(match similar.first_key_value() {
            Some((name, labels)) => format!(
                "{why}. Prometheus has the series {name} (its labels: {}), but no seriesQuery for this type of metric has found it",
                name_list(labels)
            ),
            None => why,
        })
    }

    /// A further sentence for series that have no recent sample; empty if Prometheus doesn't answer.
    async fn older_series(&self, selector: &str) -> String {
        let Ok(older) = self
            .set
            .series_within(selector, Duration::from_hours(24))
            .await
        else {
            return String::new();
        };

        match older.first_key_value() {
            Some((name, _)) => format!(
                ". Prometheus has the series {name}, but no sample within --metrics-max-age; raise that flag if its samples arrive late"
            ),
            None => ". Prometheus had no series with a similar name in the last day".to_owned(),
        }
    }

    async fn read(
        &self,
        rule: &RuleMatch,
        request: &Request<'_>,
        pods: &[&str],
    ) -> Result<RuleValues, RuleError> {
        self.set.send(&RuleQuery::new(rule, request, pods)?).await
    }

    async fn why_absent(&self, values: &RuleValues) -> String {
        let why = values.why_empty.clone().unwrap_or_default();
        if values.absence == Some(Absence::EmptyResult)
            && let Some(cause) = self.probe().why_empty(&values.query).await
        {
            return format!("{why}. In Prometheus, {cause}");
        }
        why
    }

    const fn probe(&self) -> probe::Probe<'_> {
        probe::Probe(&self.set.settings.prometheus)
    }
}

/// The number that an autoscaler makes of the values. `pods` is how many pods the request has named.
fn summary(found: &RuleValues, pods: usize) -> String {
    let count = found.values.len();
    let milli: f64 = found.values.iter().map(|value| value.milli as f64).sum();

    match (pods, count) {
        (0 | 1, 1) => (milli / 1000.0).to_string(),
        (0, _) => format!("{} (the sum of {count} series)", milli / 1000.0),
        _ => format!(
            "{} (the average of {count} of {pods} pods)",
            (milli / count as f64).round() / 1000.0
        ),
    }
}
