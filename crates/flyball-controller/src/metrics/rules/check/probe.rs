//! Asks Prometheus which part of a query leaves no series. If one of these questions fails, the cause is not known.

use std::collections::BTreeSet;

use flyball_client::prometheus::{Prometheus, Series};
use flyball_manifest::adapter::catalog::rule_match::RuleMatch;
use flyball_manifest::adapter::selectors::{SeriesSelector, name_list};

/// **Bound:** the values of a label that a message shows.
const EXAMPLES_MAX: usize = 5;
/// Parts of the names of the functions that need two samples.
const DIFFERENCES: [&str; 4] = ["rate(", "increase(", "delta(", "deriv("];

pub(super) struct Probe<'a>(pub(super) &'a Prometheus);

impl Probe<'_> {
    /// What is wrong with the first selector of a query that has too few samples.
    pub(super) async fn why_empty(&self, query: &str) -> Option<String> {
        // After these operators, a selector without series need not be the cause.
        let mut words = query.split(|letter: char| letter.is_whitespace() || "()".contains(letter));
        if words.any(|word| ["or", "unless"].contains(&&*word.to_lowercase())) {
            return None;
        }

        let needs_two_samples = DIFFERENCES.iter().any(|name| query.contains(name));

        for selector in SeriesSelector::all_in(query)
            .iter()
            .filter(|one| !one.name.is_empty())
        {
            let name = &selector.name;
            let whole = with_matchers(selector, selector.matchers.len());
            if !self.exists(&whole).await? {
                return self.why_unmatched(selector).await;
            }

            if let Some(window) = selector.window.as_ref().filter(|_| needs_two_samples)
                && !self
                    .exists(&format!("count_over_time({whole}[{window}]) > 1"))
                    .await?
            {
                return Some(format!(
                    "{name} has fewer than two samples within [{window}]; a rate needs two, so make that window four scrape intervals long"
                ));
            }
        }
        None
    }

    /// Adds one matcher after the other, until no series is left.
    async fn why_unmatched(&self, selector: &SeriesSelector) -> Option<String> {
        let name = &selector.name;
        if !self.exists(name).await? {
            return Some(format!("there is no current series named {name}"));
        }

        for (index, matcher) in selector.matchers.iter().enumerate() {
            if self.exists(&with_matchers(selector, index + 1)).await? {
                continue;
            }

            let before = with_matchers(selector, index);
            let instead = self.examples(&before, &matcher.label).await?;
            return Some(format!(
                "no current series of {before} matches {}: {instead}",
                matcher.text
            ));
        }
        None
    }

    /// The pods in a rule's series that are named like those of a Deployment or a StatefulSet, or why there are none.
    pub(super) async fn pods_of(
        &self,
        target: &str,
        namespace: &str,
        rule: &RuleMatch,
    ) -> Result<Vec<String>, String> {
        let label = &rule.object_label;
        let series = format!("__name__={:?}", rule.series);
        let anywhere = format!("{series},{label}=~{:?}", pod_pattern(target));
        let in_namespace = rule
            .namespace_label()
            .map(|label| format!("{anywhere},{label}={namespace:?}"));

        // With pods that seem to be in another namespace, the rule's own query shows what is wrong.
        for matchers in in_namespace.iter().chain([&anywhere]) {
            let names = self.values(&format!("{{{matchers}}}"), label).await;
            let names = names.ok_or("the names of its pods can't be read from Prometheus")?;
            if !names.is_empty() {
                return Ok(names.into_iter().collect());
            }
        }

        let why = format!(
            "no current series of {} is about a pod that is named like those of {target}",
            rule.series
        );
        Err(match self.examples(&format!("{{{series}}}"), label).await {
            Some(instead) => format!("{why}: {instead}"),
            None => why,
        })
    }

    async fn examples(&self, selector: &str, label: &str) -> Option<String> {
        let values = self.values(selector, label).await?;
        let shown = name_list(values.iter().take(EXAMPLES_MAX));

        Some(match values.len() {
            0 => format!("none has the label {label}"),
            1..=EXAMPLES_MAX => format!("the label {label} only has {shown}"),
            _ => format!("the label {label} has values such as {shown}"),
        })
    }

    async fn values(&self, selector: &str, label: &str) -> Option<BTreeSet<String>> {
        let groups = self
            .series(&format!("count by ({label}) ({selector})"))
            .await?;
        Some(
            groups
                .into_iter()
                .filter_map(|mut one| one.labels.remove(label))
                .collect(),
        )
    }

    async fn exists(&self, query: &str) -> Option<bool> {
        Some(!self.series(&format!("count({query})")).await?.is_empty())
    }

    async fn series(&self, query: &str) -> Option<Vec<Series>> {
        self.0.instant(query, None).await.ok()
    }
}

/// Source: apiserver `names.SimpleNameGenerator`, which cuts a long prefix, and apimachinery `rand.String`.
fn pod_pattern(target: &str) -> String {
    const PREFIX_MAX: usize = 58;
    const RANDOM: &str = "[bcdfghjklmnpqrstvwxz2456789]";

    let prefix: String = target.chars().chain(['-']).take(PREFIX_MAX).collect();
    format!("{target}-[0-9]+|{prefix}({RANDOM}+-?)?{RANDOM}{{5}}")
}

/// The selector with only its first matchers.
fn with_matchers(selector: &SeriesSelector, count: usize) -> String {
    let matchers: Vec<_> = selector.matchers[..count]
        .iter()
        .map(|one| &*one.text)
        .collect();
    match count {
        0 => selector.name.clone(),
        _ => format!("{}{{{}}}", selector.name, matchers.join(",")),
    }
}

/// A selector for the series from which rules usually make a metric with this name.
pub(super) fn similar_series(metric: &str) -> String {
    let stem = metric.trim_end_matches("_per_second");
    let stem = stem.replace(|letter: char| !letter.is_ascii_alphanumeric(), ".");
    format!("{{__name__=~\"(container_)?{stem}(_per_second|_total|_seconds_total|_count)?\"}}")
}
