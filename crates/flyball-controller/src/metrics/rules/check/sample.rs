//! Gets a sample value of a metric, with a request for the object that one of its series names.

use std::collections::BTreeMap;

use flyball_api::selector::Selector;
use flyball_manifest::adapter::catalog::outline::RuleOutline;
use flyball_manifest::adapter::catalog::rule_match::RuleMatch;
use flyball_manifest::adapter::selectors::{SeriesSelector, name_list};
use flyball_series::source::request::{Request, Subject};

use super::{RuleCheck, Verdict, summary};
use crate::metrics::rules::values::Absence;

impl RuleCheck {
    /// A query may be written for only one of the kinds that its series describes, so one kind with a value is enough.
    pub(super) async fn sample(
        &self,
        rule: &RuleOutline,
        metric: &str,
        matches: &[RuleMatch],
    ) -> Verdict {
        let mut doubt = None;
        let mut failure = None;

        for one in matches {
            match self.sample_of_kind(rule, metric, one).await {
                Verdict::Works(value) => {
                    return Verdict::Works(format!(
                        "{} makes {metric}{}: {value}",
                        rule.title,
                        listed_kinds(matches)
                    ));
                }
                Verdict::Doubtful(why) => doubt = doubt.or(Some(why)),
                Verdict::Fails(why) => failure = failure.or(Some(why)),
            }
        }

        let verdict = if doubt.is_some() {
            Verdict::Doubtful
        } else {
            Verdict::Fails
        };
        verdict(format!(
            "{metric} has no sample value: {}",
            doubt.or(failure).unwrap_or_default()
        ))
    }

    async fn sample_of_kind(
        &self,
        outline: &RuleOutline,
        metric: &str,
        rule: &RuleMatch,
    ) -> Verdict {
        let title = rule.title();
        let labels = match self.example(outline, rule).await {
            Ok(Some(labels)) => labels,
            Ok(None) => {
                return Verdict::Doubtful(format!(
                    "{title} lists the series {}, which has no current sample",
                    rule.series
                ));
            }
            Err(why) => {
                return Verdict::Fails(format!("the series of {title} can't be read: {why}"));
            }
        };

        let name = labels.get(&rule.object_label).map_or("", String::as_str);
        let namespace = rule.namespace_label().and_then(|label| labels.get(label));
        let request = Request {
            namespace: namespace.map_or("default", String::as_str),
            subject: rule
                .kind
                .as_ref()
                .map_or(Subject::External, |kind| Subject::Object {
                    resource: kind.resource(),
                    name,
                }),
            metric,
            series: selector(rule, &labels),
        };

        let values = match self.read(rule, &request, &[]).await {
            Ok(values) => values,
            Err(why)
                if rule
                    .requested_labels()
                    .any(|label| !labels.contains_key(label)) =>
            {
                return Verdict::Doubtful(why.to_string());
            }
            Err(why) => return Verdict::Fails(why.to_string()),
        };

        match values.absence {
            Some(Absence::NoObjectLabel) => Verdict::Fails(self.why_absent(&values).await),
            Some(_) => Verdict::Doubtful(self.why_absent(&values).await),
            None => {
                let mut words = vec![summary(&values, 0)];
                words.extend(
                    rule.kind
                        .as_ref()
                        .map(|kind| format!("for {} {name}", kind.singular)),
                );
                words.extend(
                    (!request.series.requirements().is_empty())
                        .then(|| format!("with {}", request.series)),
                );
                words.extend(namespace.map(|name| format!("in namespace {name}")));
                Verdict::Works(words.join(" "))
            }
        }
    }

    /// The labels of one current series of the metric.
    async fn example(
        &self,
        outline: &RuleOutline,
        rule: &RuleMatch,
    ) -> Result<Option<BTreeMap<String, String>>, String> {
        let selectors = SeriesSelector::all_in(&outline.series_query).into_iter();
        let mut matchers: Vec<_> = selectors
            .flat_map(|one| one.matchers)
            .map(|one| one.text)
            .collect();

        matchers.push(format!("__name__={:?}", rule.series));
        if rule.kind.is_some() {
            matchers.push(format!("{}!=\"\"", rule.object_label));
        }

        let query = format!("topk(1, {{{}}})", matchers.join(","));
        let result = self.set.settings.prometheus.evaluate(&query).await;
        let mut series = result.map_err(|error| error.to_string())?.series;
        Ok(series.pop().map(|one| one.labels))
    }
}

/// The labels that the query needs. A query without any other matcher gets `job`, because it may have a comma after its matchers.
fn selector(rule: &RuleMatch, labels: &BTreeMap<String, String>) -> Selector {
    let has_matchers = rule.kind.is_some() || rule.namespace_label().is_some();
    let needed: Vec<_> = rule
        .requested_labels()
        .chain((!has_matchers).then_some("job"))
        .collect();

    let mut labels = labels.clone();
    labels.retain(|label, _| needed.contains(&label.as_str()));
    Selector::of_labels(&labels)
}

fn listed_kinds(matches: &[RuleMatch]) -> String {
    let kinds: Vec<_> = matches
        .iter()
        .filter_map(|one| Some(one.kind.as_ref()?.resource()))
        .collect();
    if kinds.is_empty() {
        return String::new();
    }
    format!(" (listed for {})", name_list(kinds))
}
