//! Reads the counter of a queue's finished jobs. The user's text is only accepted as a selector, so it can't change a query's structure.

use std::fmt;
use std::str::FromStr;

use flyball_api::InputError;
use flyball_api::simulation::values::parse_counter;
use flyball_client::prometheus::QueryError;
use regex::Regex;

use super::need::Need;
use super::query::quoted;
use super::range::{Column, Grid};
use super::samples::{Labels, SECOND_REPLICA, grouped, interval};
use super::steps::{LOOKBACK, add, held, highest_of_copies};
use super::{Reader, Unread, days, is_empty, names};

/// The labels in which two copies of one series differ.
const OF_COPIES: [&str; 7] = [
    "job",
    "endpoint",
    "service",
    "prometheus",
    "prometheus_replica",
    "replica",
    SECOND_REPLICA,
];

/// A selector for a counter, such as `jobs_total{queue="mail"}`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counter {
    name: String,
    /// The text between the braces, without a last comma.
    matchers: String,
}

/// Which series of a counter are those of a workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scope {
    Pods,
    Namespace,
    Cluster,
}

impl FromStr for Counter {
    type Err = InputError;

    fn from_str(text: &str) -> Result<Self, InputError> {
        let string = r#""(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'"#;
        let matcher = format!(
            r"\s*(?:(?:[a-zA-Z_][a-zA-Z0-9_]*|{string})\s*(?:=|!=|=~|!~)\s*)?(?:{string})\s*"
        );
        let list = Regex::new(&format!(r"^(?:({matcher}(?:,{matcher})*),?)?\s*$"));

        let (name, labels) = parse_counter(text)?;
        let parts = list.map_err(InputError::new)?.captures(labels).ok_or(
            "write only the name of a counter and its labels, such as jobs_total{queue=\"mail\"}, without rate or sum",
        )?;
        Ok(Self {
            name: name.to_owned(),
            matchers: parts.get(1).map_or("", |it| it.as_str()).to_owned(),
        })
    }
}

impl fmt::Display for Counter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.with(""))
    }
}

impl Counter {
    /// The selector with more matchers.
    fn with(&self, more: &str) -> String {
        match [&*self.matchers, more].join(",").trim_matches(',') {
            "" => self.name.clone(),
            all => format!("{}{{{all}}}", self.name),
        }
    }
}

impl Scope {
    /// Where the series are from, in a few words.
    pub(crate) const fn words(self) -> &'static str {
        match self {
            Self::Pods => "of its pods",
            Self::Namespace => "in its namespace",
            Self::Cluster => "in all namespaces",
        }
    }
}

impl Reader<'_> {
    /// The jobs that were finished in the step before each time, from the first of `scopes` that has the counter.
    pub(crate) async fn finished_jobs(
        &mut self,
        counter: &Counter,
        scopes: &[Scope],
    ) -> Result<(Column, Scope), Unread> {
        let place = &self.inventory.place;
        let namespace = place.with(&[("namespace", self.subject.namespace())]);
        let (kind, name) = self.subject.target();

        for scope in scopes {
            let selector = counter.with(&match scope {
                Scope::Pods => format!("{namespace},pod=~{}", quoted(&names::pods(&kind, name))),
                Scope::Namespace => namespace.clone(),
                Scope::Cluster => place.with(&[]),
            });

            let finished = self.increases(&selector).await?;
            if !is_empty(&finished) {
                return Ok((finished, *scope));
            }
        }

        Err(Unread::Missing(match scopes {
            [Scope::Pods] => format!(
                "its pods have no {counter}: name only one autoscaler, or give each its counter in an annotation"
            ),
            _ => format!("Prometheus has no {counter} in this time: check the name and the labels"),
        }))
    }

    /// `increase` would estimate, but these are whole jobs. A restart or a new pod loses those of one step.
    async fn increases(&mut self, selector: &str) -> Result<Column, QueryError> {
        let grid = self.grid;
        let mut sums = grid.empty_column();

        for day in days(self.replayed()) {
            let time = day.start - 3 * LOOKBACK..grid.end().min(day.end + LOOKBACK);
            let series = self.samples.read(selector, time, Need::Every).await?;
            let longest = series.iter().max_by_key(|it| it.points.len());
            let Some(interval) = longest.and_then(|it| interval(&it.points)) else {
                continue;
            };

            // If the counter has fewer samples than the replicas, its jobs are spread over several steps.
            let lag = (interval / grid.step as f64).round().max(1.0) as usize;
            let earlier = Grid {
                start: grid.start - lag as i64 * grid.step,
                count: grid.count + lag,
                ..grid
            };
            let steps = grid.within(&day);

            for copies in grouped(&series, without_copy).values() {
                let rises = copies.iter().flat_map(|it| {
                    let values: Vec<_> =
                        held(&it.points, earlier, steps.start..steps.end + lag).collect();
                    let pairs = values.windows(lag + 1).map(|it| (it[0], it[lag]));
                    let whole = pairs.filter(|(one, next)| next.0 - one.0 == lag);
                    Vec::from_iter(whole.map(|(one, next)| (one.0, (next.1 - one.1).max(0.0))))
                });
                for (step, jobs) in highest_of_copies(rises) {
                    add(&mut sums[step], jobs / lag as f64);
                }
            }
        }
        Ok(sums)
    }
}

fn without_copy(labels: &Labels) -> Vec<(&String, &String)> {
    let own = labels
        .iter()
        .filter(|it| !OF_COPIES.contains(&it.0.as_str()));
    own.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_selector_is_a_counter() {
        for (text, expected) in [
            (" jobs_total ", Some("jobs_total{a=\"b\"}")),
            ("jobs{}", Some("jobs{a=\"b\"}")),
            (
                "jobs{q=~'x|}', s != \"\\\"\",}",
                Some("jobs{q=~'x|}', s != \"\\\"\",a=\"b\"}"),
            ),
            (r#"{"jobs.total"}"#, Some(r#"{"jobs.total",a="b"}"#)),
            (
                r#"{"jobs.total", "q.n"="x"}"#,
                Some(r#"{"jobs.total", "q.n"="x",a="b"}"#),
            ),
            (r#"{q="x"}"#, None),
            ("sum(rate(jobs[5m]))", None),
            ("jobs{q=\"x\"} or up{q=\"y\"}", None),
            ("jobs{q=x}", None),
            ("", None),
        ] {
            let selector = text.parse::<Counter>().ok().map(|it| it.with("a=\"b\""));
            assert_eq!(selector.as_deref(), expected, "{text}");
        }
    }
}
