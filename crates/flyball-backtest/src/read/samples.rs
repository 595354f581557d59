//! The one way to read recorded series: a selector, a time, and what is needed of it. No request has a join, a subquery or an aggregation.
//!
//! It takes the chunks of remote read where the server has them, and asks the query API otherwise. Both give the same points. Staleness markers are left out, because the query API doesn't show them. It sends one request at a time.

use std::collections::BTreeMap;
use std::ops::Range;

use flyball_client::prometheus::{Prometheus, QueryError, Series};

use super::need::{Need, Point};
use super::query::CPU;
use super::replicas::Replicas;

/// **Bound:** the seconds of one query for every sample.
const SAMPLES_SPAN_MAX: i64 = 2 * 86_400;
/// **Bound:** the same for steps of five minutes or more. Azure refuses more than 32 days, and Prometheus more than 11,000 steps.
const STEPS_SPAN_MAX: i64 = 31 * 86_400;
/// A query for so few seconds is not made smaller.
const SPAN_MIN: i64 = 300;
/// **Bound:** the points of one read. A day of 1,700 pods with two containers has as many, at one scrape in 15 seconds.
const POINTS_MAX: usize = 20_000_000;

/// The label of a series that only a second replica of Prometheus has returned. It is a copy of the one without that label.
pub(super) const SECOND_REPLICA: &str = "__replica__";

pub(super) type Labels = BTreeMap<String, String>;

pub(super) struct SampleReader<'c> {
    client: &'c Prometheus,
    replicas: Replicas,
    /// The seconds of a query for every sample, and of one for steps. They get fewer when the server refuses one.
    spans: [i64; 2],
}

impl<'c> SampleReader<'c> {
    pub(super) const fn new(client: &'c Prometheus, replicas: Replicas) -> Self {
        Self {
            client,
            replicas,
            spans: [SAMPLES_SPAN_MAX, STEPS_SPAN_MAX],
        }
    }

    /// Returns the series of a selector after the start of `time` and up to its end, which are in Unix seconds. Fails if any part can't be read.
    ///
    /// The first step is a whole one. The last ends with `time`, but has no rate unless it is whole. Only every sample has `__name__`.
    pub(super) async fn read(
        &mut self,
        selector: &str,
        time: Range<i64>,
        need: Need,
    ) -> Result<Vec<Series>, QueryError> {
        let step = need.step().unwrap_or(1);
        let mut start = time.start - time.start.rem_euclid(step);
        let until = match need {
            Need::Rate(_) => time.end - time.end.rem_euclid(step),
            _ => time.end,
        };

        let mut found = Found::default();
        if start < until {
            let time = start..until;
            let with_window = start + step - need.window().max(step)..until;
            let keep = |samples: &[Point]| need.points(samples, &time);

            let send = || self.client.chunks(selector, with_window.clone(), &keep);
            if let Ok(answers) = self
                .replicas
                .ask(send, |it| is_whole(it, &time, need))
                .await
            {
                found.add(answers, &time, need)?;
                return Ok(found.into_series());
            }
        }

        while start < until {
            let span = &mut self.spans[usize::from(need != Need::Every)];
            let seconds = match (until - start).min(step.max(*span)) {
                rest if rest < step => rest,
                seconds => seconds - seconds % step,
            };
            let part = start..start + seconds;

            let send = || query(self.client, selector, &part, need);
            let answers = self.replicas.ask(send, |it| is_whole(it, &part, need));
            match answers.await {
                Err(QueryError::TooLarge(_) | QueryError::TimedOut(_))
                    if seconds > step.max(SPAN_MIN) =>
                {
                    *span = seconds / 2;
                }
                answers => {
                    found.add(answers?, &part, need)?;
                    start = part.end;
                }
            }
        }
        Ok(found.into_series())
    }
}

/// One request to the query API. A part of a step is asked for by itself: some stores cut off a range that reaches into the future.
async fn query(
    client: &Prometheus,
    selector: &str,
    time: &Range<i64>,
    need: Need,
) -> Result<Vec<Series>, QueryError> {
    let seconds = time.end - time.start;

    if let Some(step) = need.step().filter(|step| seconds >= *step) {
        let query = need.query(selector, need.window());
        let first = time.start + step;
        client.range(&query, first, time.end, step).await
    } else {
        // The digits of a CPU counter hardly shrink, and to compress them doubles the work of the server.
        let is_noisy = need == Need::Every && selector.starts_with(CPU);
        let plain = is_noisy.then(|| client.clone().with_header("Accept-Encoding: identity"));
        let plain = plain.and_then(Result::ok);

        let query = need.query(selector, seconds);
        let client = plain.as_ref().unwrap_or(client);
        client.instant(&query, Some(time.end)).await
    }
}

/// The series of all parts so far.
#[derive(Default)]
struct Found {
    series: BTreeMap<Labels, Vec<Point>>,
    points: usize,
}

impl Found {
    /// Adds the answer of each replica.
    fn add(
        &mut self,
        answers: Vec<Vec<Series>>,
        time: &Range<i64>,
        need: Need,
    ) -> Result<(), QueryError> {
        let start = time.start as f64;

        for (replica, answer) in answers.into_iter().enumerate() {
            for mut series in answer {
                if replica > 0 {
                    let name = SECOND_REPLICA.to_owned();
                    series.labels.insert(name, replica.to_string());
                }
                if need != Need::Every {
                    series.labels.remove("__name__");
                }

                // Prometheus 2 also returns a sample at the very start.
                let is_usable = |(at, value): &Point| *at > start && value.is_finite();
                series.points.retain(is_usable);
                self.points += series.points.len();

                match self.series.entry(series.labels).or_default() {
                    known if known.is_empty() => *known = series.points,
                    known => known.extend(series.points),
                }
            }
        }

        if self.points > POINTS_MAX {
            return Err(QueryError::TooLarge(format!(
                "its series have more than {POINTS_MAX} samples: choose a later time with --since"
            )));
        }
        Ok(())
    }

    /// Each has a point.
    fn into_series(self) -> Vec<Series> {
        let all = self.series.into_iter().filter(|(_, it)| !it.is_empty());
        all.map(|(labels, points)| Series { labels, points })
            .collect()
    }
}

/// Whether the series together have each step, or never lack two scrapes in a row.
fn is_whole(answer: &[Series], time: &Range<i64>, need: Need) -> bool {
    let longest = answer.iter().max_by_key(|it| it.points.len());
    let allowed = match need.step() {
        Some(step) => Some(1.5 * step as f64),
        None => longest.and_then(|it| interval(&it.points).map(|it| 2.5 * it)),
    };

    let points = answer.iter().flat_map(|it| &it.points);
    let mut times: Vec<_> = points.map(|(at, _)| *at).collect();
    let end = time.end + need.step().unwrap_or(0);
    times.extend([time.start as f64, end as f64]);
    times.sort_by(f64::total_cmp);

    !answer.is_empty()
        && allowed.is_some_and(|most| times.windows(2).all(|pair| pair[1] - pair[0] <= most))
}

/// The median seconds between two samples.
pub(super) fn interval(samples: &[Point]) -> Option<f64> {
    let mut pauses: Vec<_> = samples.windows(2).map(|it| it[1].0 - it[0].0).collect();
    let middle = pauses.len().checked_sub(1)? / 2;
    Some(*pauses.select_nth_unstable_by(middle, f64::total_cmp).1)
}

/// Returns the value of a label, which is empty if the series lacks it.
pub(super) fn label<'l>(labels: &'l Labels, name: &str) -> &'l str {
    labels.get(name).map_or("", String::as_str)
}

/// The series by a key of their labels.
pub(super) fn grouped<'s, K: Ord>(
    series: &'s [Series],
    key: impl Fn(&'s Labels) -> K,
) -> BTreeMap<K, Vec<&'s Series>> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for one in series {
        groups.entry(key(&one.labels)).or_default().push(one);
    }
    groups
}

/// The container and the pod of a series of cAdvisor.
pub(super) fn container_and_pod(labels: &Labels) -> (&str, &str) {
    (label(labels, "container"), label(labels, "pod"))
}
