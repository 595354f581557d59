//! The first queries of a backtest or a timeline. They find out how Prometheus has recorded the cluster.

use std::ops::Range;

use flyball_client::prometheus::{Prometheus, Series};
use flyball_text::words::harmless;

use super::place::Place;
use super::query::{CURRENT, DESIRED};
use super::range::{Grid, Ranges, unless_refused};
use super::replicas::Replicas;
use super::samples::label;
use super::steps::LOOKBACK;
use crate::BacktestError;

/// The usual times between two scrapes, in seconds. Shorter ones show nothing that an autoscaler would see.
const INTERVALS: [i64; 7] = [15, 20, 30, 45, 60, 120, 300];
/// The seconds in which samples are counted.
const COUNTED: i64 = 600;

/// **Bound:** the steps of a query about the whole store.
const STEPS_MAX: i64 = 48;

pub(super) struct Probe<'p> {
    client: &'p Prometheus,
    labels: &'p [(String, String)],
    pub(super) replicas: Replicas,
    /// The matchers to try, the cheapest first. The last are those of the whole cluster.
    places: [String; 3],
    /// The series of replica counts that shows the time and the labels of the record.
    pub(super) counts: &'static str,
    at: i64,
}

/// The series that a store has not returned.
#[derive(Clone, Debug)]
pub(super) struct AbsentSeries {
    pub all: Vec<&'static str>,
    /// Those for which it has refused the query, so that they may exist.
    pub refused: Vec<&'static str>,
}

impl<'p> Probe<'p> {
    /// Returns a probe for the last time at which any of the series of replica `counts` is recorded, or for the end of `time` if there is none.
    pub(super) async fn at_last_sample(
        client: &'p Prometheus,
        labels: &'p [(String, String)],
        namespace: &str,
        counts: &[&'static str],
        time: &Range<i64>,
    ) -> Result<Self, BacktestError> {
        let place = Place::new(labels, &[]);
        let [honoured, exported] = place.both_ways(namespace);
        let cluster = place.with(&[]);

        let scraped = counts
            .iter()
            .map(|it| format!("max(timestamp({it}{{{cluster}}}))"));
        let scraped = scraped.collect::<Vec<_>>().join(" or ");
        let mut probe = Self {
            client,
            labels,
            replicas: Replicas::detect(client, &scraped, time.end).await?,
            places: [honoured, exported, cluster],
            counts: counts[0],
            at: time.end,
        };

        let mut latest = None;
        for series in counts {
            let at = probe.last_sample(series, time.end - time.start).await?;
            if at > latest.map(|it| it + LOOKBACK) {
                latest = at;
                probe.counts = series;
            }
            if latest >= Some(time.end - LOOKBACK) {
                break;
            }
        }
        probe.at = latest.map_or(time.end, |at| at.min(time.end));
        Ok(probe)
    }

    /// Returns those of these series that the cluster lacks, or that the store refuses.
    pub(super) async fn absent(
        &self,
        asked: &[&'static str],
    ) -> Result<AbsentSeries, BacktestError> {
        let mut absent = asked.to_vec();
        let mut refused = Vec::new();

        for place in &self.places {
            let found = match unless_refused(self.present(&absent, place).await)? {
                Some(found) => found,
                None => {
                    self.present_one_by_one(&absent, place, &mut refused)
                        .await?
                }
            };

            absent.retain(|series| {
                found
                    .iter()
                    .all(|it| label(&it.labels, "series") != *series)
            });
            if absent.is_empty() {
                break;
            }
        }
        refused.retain(|series| absent.contains(series));
        Ok(AbsentSeries {
            all: absent,
            refused,
        })
    }

    /// Returns a result for each of these series that the place has, with its name in the label `series`.
    async fn present(&self, names: &[&str], place: &str) -> Result<Vec<Series>, BacktestError> {
        let counts = names.iter().map(|series| {
            format!(r#"label_replace(count({series}{{{place}}}),"series","{series}","","")"#)
        });
        let query = counts.collect::<Vec<_>>().join(" or ");

        let send = || self.client.instant(&query, Some(self.at));
        Ok(self.replicas.ask(send, |it| !it.is_empty()).await?.concat())
    }

    /// Asks for each series by itself, and adds those that the store refuses to `refused`.
    async fn present_one_by_one(
        &self,
        names: &[&'static str],
        place: &str,
        refused: &mut Vec<&'static str>,
    ) -> Result<Vec<Series>, BacktestError> {
        let mut found = Vec::new();
        for name in names.chunks(1) {
            match unless_refused(self.present(name, place).await)? {
                Some(counts) => found.extend(counts),
                None => refused.extend(name),
            }
        }
        Ok(found)
    }

    /// Returns a reader for a few times from `since` until the probe's time.
    pub(super) fn ranges_since(&self, since: i64) -> Ranges<'p> {
        let length = (self.at - since).max(0);
        let step = LOOKBACK.max(length / STEPS_MAX);
        let steps = length / step;

        let grid = Grid {
            start: self.at - steps * step,
            step,
            count: steps as usize + 1,
        };
        Ranges::new(self.client, self.replicas, grid)
    }

    /// The first answer that is not empty, to a query that has the series between two texts.
    async fn ask(
        &self,
        series: &str,
        before: &str,
        after: &str,
    ) -> Result<Vec<Series>, BacktestError> {
        for place in &self.places {
            let query = format!("{before}{series}{{{place}}}{after}");
            let send = || self.client.instant(&query, Some(self.at));
            let found = self.replicas.ask(send, |it| !it.is_empty()).await?.concat();
            if !found.is_empty() {
                return Ok(found);
            }
        }
        Ok(Vec::new())
    }

    /// The time of the last sample of a series in the `length` seconds before the probe's time.
    async fn last_sample(&self, series: &str, length: i64) -> Result<Option<i64>, BacktestError> {
        let found = self.ask(series, "max(timestamp(", "))").await?;
        let mut last = found
            .first()
            .and_then(|it| it.points.first())
            .map(|(_, at)| *at);
        if last.is_none() {
            let steps = length / LOOKBACK + 1;
            let grid = Grid {
                start: self.at - steps * LOOKBACK,
                step: LOOKBACK,
                count: steps as usize,
            };
            let query = format!("max(timestamp({series}{{{}}}))", self.places[2]);
            let times = Ranges::new(self.client, self.replicas, grid)
                .column(&query, 0)
                .await?;
            last = times.into_iter().rfind(|at| !at.is_nan());
        }
        Ok(last.map(|at| at.ceil() as i64))
    }

    /// Fails unless replica counts are recorded.
    pub(super) async fn place(&self) -> Result<Place, BacktestError> {
        let mut found = Vec::new();
        let current = (self.counts == DESIRED).then_some(CURRENT);
        for series in [self.counts].into_iter().chain(current) {
            found = self.ask(series, "", "").await?;
            if found.is_empty() {
                let place = harmless(&self.places[2]);
                let at = flyball_api::time::print(self.at * 1000);
                return Err(BacktestError::Series(format!(
                    "Prometheus has no {series}{{{place}}} up to {at}, so the past replica counts are unknown: \
                     check that its retention reaches back so far, or else scrape kube-state-metrics, and keep the series in that scrape"
                )));
            }
        }

        Ok(Place::new(self.labels, &found))
    }

    /// The seconds between two scrapes of a series. Those of young pods have fewer samples, so a high quantile is taken.
    pub(super) async fn interval(&self, series: &str) -> Result<i64, BacktestError> {
        let window = format!("[{COUNTED}s]))");
        let found = self.ask(series, "quantile(0.9, count_over_time(", &window);
        let found = found.await?;
        let count = found.first().and_then(|one| one.points.first());
        let seconds = count.map_or(0, |(_, count)| (COUNTED as f64 / count) as i64);
        let nearest = INTERVALS
            .into_iter()
            .min_by_key(|one| one.abs_diff(seconds));
        Ok(nearest.unwrap_or(INTERVALS[0]))
    }
}
