//! The counters or buckets of one metric in one pod: adds up their increases, and computes the rate or the quantile of a window.

use super::events::LONGEST_WINDOW_MS;
use super::pauses::Pauses;
use super::rate::{Point, WIDEST_MS, rate, window_start};
use super::steps::Steps;
use super::{LOOKBACK_MS, RoundTrip};
use crate::functions::quantile;
use crate::measurement::{Caveat, Measurement, NoValue};
use crate::plan::{Function, Recipe};
use crate::scrape::Sample;

/// What a counter does in less time is mostly chance.
const INTERVAL_MIN_MS: i64 = 800;
/// As in Prometheus, samples cover a window if they begin within this many average intervals of its start.
const GAP: f64 = 1.1;
/// A longer window has a value after this time, because a new replica serves after a minute.
const FIRST_VALUE_MS: i64 = 50_000;
/// How long to wait for a second timestamp.
const SECOND_TIMESTAMP_MS: i64 = 130_000;

#[derive(Clone, Debug, Default)]
pub(super) struct Counter {
    /// The last value and timestamp of each series, ordered by the hash of its labels.
    series: Vec<LastSample>,
    /// The sum of all increases at each scrape.
    points: Vec<Point>,
    /// Of a histogram, for each point: the same sum for each upper bound.
    buckets: Vec<Vec<(f64, f64)>>,
    steps: Steps,
    /// Only if the samples have their own timestamps, which then are the times of the points.
    timestamps: Option<Timestamps>,
    /// When the last response with the metric was received.
    seen_ms: i64,
    was_reset: bool,
    last_rate: Option<f64>,
    pauses: Pauses,
    /// Whether a series has ever been above zero. A pod that has restarted is not idle just because no request has ended since.
    was_used: bool,
    /// That of the last window with observations.
    last_quantile: Option<Measurement>,
}

#[derive(Clone, Copy, Debug)]
struct LastSample {
    labels_hash: u64,
    value: f64,
    /// 0 if the sample has no timestamp.
    at_ms: i64,
}

#[derive(Clone, Copy, Debug, Default)]
struct Timestamps {
    /// When the newest one was first received.
    received_ms: i64,
    is_repeated: bool,
    /// The time between the last two, if the earlier one was in several responses.
    step_ms: Option<i64>,
    /// If series take turns, as those of several workers do: the time that the last increase covers. Otherwise 0.
    turn_ms: i64,
}

impl Counter {
    pub(super) fn has_just_jumped(&self) -> bool {
        self.buckets.is_empty() && self.timestamps.is_none() && self.steps.has_just_jumped()
    }

    /// The points of a rate, if they show when single events have happened.
    pub(super) fn event_points(&self) -> Option<&[Point]> {
        let is_whole = self.points.iter().all(|point| point.total.fract() == 0.0);
        let is_prompt = self.timestamps.is_none() && !self.steps.is_clearly_stepping();
        (self.buckets.is_empty() && is_whole && is_prompt).then_some(&self.points)
    }

    /// Adds the samples of a response, and returns the value.
    pub(super) fn measure(
        &mut self,
        recipe: &Recipe,
        samples: &[Sample],
        trip: RoundTrip,
    ) -> Result<Measurement, NoValue> {
        // In a long gap, a pod can restart and then pass its earlier count. That would look like a low rate.
        if trip.sent_ms - self.seen_ms > recipe.window_ms.max(WIDEST_MS) {
            self.begin_again();
        }

        self.add(recipe, samples, trip);
        self.seen_ms = trip.received_ms;
        self.was_used |= self.has_counted();

        let turn_ms = self.timestamps.map_or(0, |own| own.turn_ms);
        let interval_ms = match self.points[..] {
            [.., before, last] => Some(before.ms_until(last).max(turn_ms)),
            _ => None,
        };
        let patience_ms = interval_ms.map_or(SECOND_TIMESTAMP_MS, |interval| 2 * interval);
        let is_stale =
            |own: Timestamps| trip.sent_ms - own.received_ms > patience_ms.max(recipe.window_ms);
        if self.timestamps.is_some_and(is_stale) {
            return Err(NoValue::Stale);
        }

        let (first, last) = match self.points[..] {
            [first, .., last] if first.ms_until(last) >= INTERVAL_MIN_MS => (first, last),
            _ if self.was_reset => return Err(NoValue::Reset),
            _ => return Err(NoValue::OneSample),
        };
        let needed_ms = recipe.window_ms.max(turn_ms.min(WIDEST_MS));
        let is_covered = self.covers(needed_ms, first.ms_until(last));
        let is_usable = is_covered || first.ms_until(last) >= FIRST_VALUE_MS.max(turn_ms);
        self.was_reset &= !is_usable;

        let mut measured = match recipe.function {
            Function::Quantile(wanted) => match self.quantile(wanted, recipe.window_ms, last) {
                // A part of a window without observations does not show that the pod is idle.
                Err(NoValue::NoObservations) if !is_covered => return Err(NoValue::OneSample),
                Err(NoValue::NoObservations) => self.between_observations(recipe, last)?,
                found => self.last_quantile.insert(found?).clone(),
            },
            Function::Rate | Function::Gauge => self.rate(recipe.window_ms, turn_ms, last)?,
        };

        if is_covered {
            measured.window_seconds = measured.window_seconds.max(seconds(recipe.window_ms));
        } else if self.was_reset {
            measured.caveat = Some(Caveat::AfterReset);
        } else if !is_usable {
            measured.caveat = Some(Caveat::FirstWindow);
        }
        Ok(measured)
    }

    fn begin_again(&mut self) {
        *self = Self {
            was_used: self.was_used,
            ..Self::default()
        };
    }

    /// One interval does not show whether a counter moves in steps, so it must be a whole window long.
    fn covers(&self, window_ms: i64, span_ms: i64) -> bool {
        let intervals = self.points.len() - 1;
        let allowed_gap_ms = GAP * span_ms as f64 / intervals as f64;
        span_ms >= window_ms || intervals > 1 && ((window_ms - span_ms) as f64) < allowed_gap_ms
    }

    fn add(&mut self, recipe: &Recipe, samples: &[Sample], trip: RoundTrip) {
        let RoundTrip {
            sent_ms,
            received_ms,
        } = trip;
        let own_ms = newest_timestamp(samples, received_ms);
        let goes_back = |last: &Point| own_ms.is_some_and(|own| own < last.latest_ms);
        if own_ms.is_some() != self.timestamps.is_some()
            || self.points.last().is_some_and(goes_back)
        {
            self.begin_again();
        }

        let last = self.points.last().copied();
        if let Some(timestamps) = &mut self.timestamps
            && own_ms == last.map(|last| last.latest_ms)
        {
            timestamps.is_repeated = true;
            return;
        }

        let is_histogram = recipe.function != Function::Rate;
        let change = self.change(samples, is_histogram);
        if change.is_restart && !is_histogram {
            // This response is left out, too: a sidecar can cut one off in the middle of a number.
            self.begin_again();
            self.was_reset = true;
            return;
        }

        let point = Point {
            earliest_ms: own_ms.unwrap_or(sent_ms),
            latest_ms: own_ms.unwrap_or(received_ms),
            total: last.unwrap_or_default().total + change.increase,
        };
        let has_changed = change.increase > 0.0 || change.has_new_series;
        if let Some(last) = last {
            // A late response may have been read at its very end, so only the time since then is sure to be a pause.
            let pause_ms = point.earliest_ms - last.latest_ms;
            if !has_changed && own_ms.is_none() && pause_ms < INTERVAL_MIN_MS {
                return;
            }
            self.steps.add(last, point, has_changed, recipe.window_ms);
        }

        self.pauses.add(point.latest_ms, change.increase > 0.0);

        let was_repeated = self.timestamps.is_some_and(|before| before.is_repeated);
        let has_skipped = |since_ms: &i64| last.is_some_and(|last| *since_ms < last.latest_ms);
        let since_ms = change.since_ms.filter(has_skipped);
        let turn_ms = since_ms.map_or(0, |since_ms| point.latest_ms - since_ms);
        self.timestamps = own_ms.map(|_| Timestamps {
            received_ms,
            is_repeated: false,
            step_ms: last
                .filter(|_| was_repeated)
                .map(|last| last.ms_until(point).max(turn_ms)),
            turn_ms,
        });

        self.series.clear();
        let kept = |one: &Sample| LastSample {
            labels_hash: one.series.1,
            value: one.value,
            at_ms: one.at_ms.unwrap_or_default(),
        };
        self.series.extend(samples.iter().map(kept));
        self.points.push(point);
        self.buckets.extend(is_histogram.then_some(change.buckets));

        // The time of a sample does not matter for a quantile, so that never needs earlier points.
        let kept_ms = recipe
            .window_ms
            .max(if is_histogram { 0 } else { LONGEST_WINDOW_MS });
        let old = window_start(&self.points, kept_ms).saturating_sub(1);
        self.points.drain(..old);
        self.buckets.drain(..old.min(self.buckets.len()));
    }

    /// As in Prometheus, a series that has fallen began again at zero, and a new one has no increase yet.
    fn change(&self, samples: &[Sample], is_histogram: bool) -> Change {
        let mut change = Change {
            buckets: self.buckets.last().cloned().unwrap_or_default(),
            ..Change::default()
        };
        let mut difference = None;
        let mut largest = 0.0;

        for sample in samples {
            let known = self
                .series
                .binary_search_by_key(&sample.series.1, |series| series.labels_hash);
            let before = known.ok().map(|index| self.series[index].value);
            let increase = before.map_or(0.0, |before| {
                *difference.get_or_insert(0.0) += sample.value - before;
                sample.value - if sample.value < before { 0.0 } else { before }
            });
            change.has_new_series |= before.is_none();

            if !is_histogram && increase > largest {
                largest = increase;
                change.since_ms = known.ok().map(|index| self.series[index].at_ms);
            }

            if is_histogram {
                add_to_bucket(&mut change.buckets, sample.bound, increase);
            }
            if !is_histogram || sample.bound == f64::INFINITY {
                change.increase += increase;
            }
        }

        // Bounds that are gone must not pile up.
        if change.has_new_series {
            let is_used = |bound: f64| {
                samples
                    .iter()
                    .any(|one| one.bound.total_cmp(&bound).is_eq())
            };
            change.buckets.retain(|bucket| is_used(bucket.0));
        }

        change.is_restart = difference.map_or(!self.series.is_empty(), |sum| sum < 0.0);
        change
    }

    fn rate(&mut self, window_ms: i64, turn_ms: i64, last: Point) -> Result<Measurement, NoValue> {
        let (found, caveat) = if self.steps.is_stepping() {
            let why = if self.steps.has_just_jumped() {
                NoValue::OneSample
            } else {
                NoValue::FirstStep
            };
            (self.steps.rate(window_ms).ok_or(why)?, None)
        } else {
            // Only a whole turn has the increase of each series once.
            let is_long = turn_ms > window_ms / 10;
            let used_ms = if is_long { turn_ms + 1 } else { window_ms };
            let found = rate(&self.points, used_ms, self.last_rate).ok_or(NoValue::Late)?;
            let start = self.points[window_start(&self.points, used_ms)];
            let is_widened = found.span_ms > start.ms_until(last).max(2 * window_ms);
            (
                found,
                (is_widened || !found.is_precise).then_some(Caveat::Late),
            )
        };

        self.last_rate = Some(found.value);
        let unchanged = self
            .steps
            .may_be_before_first_step(last)
            .then_some(Caveat::Unchanged);
        Ok(Measurement {
            value: found.value,
            window_seconds: seconds(found.span_ms),
            caveat: self.long_steps(window_ms).or(unchanged).or(caveat),
            has_counted: self.has_counted(),
            ..Measurement::default()
        })
    }

    fn quantile(&self, wanted: f64, window_ms: i64, last: Point) -> Result<Measurement, NoValue> {
        let start = window_start(&self.points, window_ms);
        if self.steps.is_stepping() && self.points[start].total >= last.total {
            // The observations since the last step are still to come, so this is no idle pod.
            return Err(match self.long_steps(window_ms) {
                Some(Caveat::Steps { seconds }) => NoValue::BetweenSteps(seconds),
                _ => NoValue::FirstStep,
            });
        }

        let span_ms = self.points[start].ms_until(last);
        let mut buckets = self.buckets.last().cloned().unwrap_or_default();
        for (bound, count) in &mut buckets {
            let before = &self.buckets[start];
            let known = before.binary_search_by(|bucket| bucket.0.total_cmp(bound));
            *count -= known.map_or(0.0, |index| before[index].1);
            *count = count.max(0.0) * 1000.0 / span_ms.max(1) as f64;
        }

        Ok(Measurement {
            value: quantile(wanted, buckets.clone()).ok_or(NoValue::NoObservations)?,
            window_seconds: seconds(span_ms),
            caveat: self.long_steps(window_ms),
            is_quantile: true,
            has_counted: false,
            buckets,
        })
    }

    /// The value of a histogram whose window is empty. Unless the user has set the window, it reaches back to the last observations.
    fn between_observations(&self, recipe: &Recipe, last: Point) -> Result<Measurement, NoValue> {
        let pause_ms = self.pauses.current_ms(last.latest_ms);
        let pause_ms = pause_ms
            .filter(|_| self.was_used)
            .ok_or(NoValue::NoObservations)?;
        if recipe.is_window_fixed {
            return Err(NoValue::BetweenObservations);
        }

        let mut measured = self.last_quantile.clone().ok_or(NoValue::OneSample)?;
        measured.window_seconds = seconds(pause_ms);
        Ok(measured)
    }

    fn has_counted(&self) -> bool {
        self.series.iter().any(|series| series.value > 0.0)
    }

    fn long_steps(&self, window_ms: i64) -> Option<Caveat> {
        let own_ms = self.timestamps.and_then(|own| own.step_ms);
        let own_ms = own_ms.filter(|step_ms| *step_ms > window_ms);
        let step_ms = own_ms.or_else(|| self.steps.interval_above_ms(window_ms))?;
        Some(Caveat::Steps {
            seconds: seconds(step_ms),
        })
    }
}

/// What has happened since the last response.
#[derive(Default)]
struct Change {
    increase: f64,
    /// The earlier timestamp of the counter that has grown most.
    since_ms: Option<i64>,
    /// The sums for the next point, ordered by their bounds.
    buckets: Vec<(f64, f64)>,
    has_new_series: bool,
    /// The sum of the series has fallen, or none of them is left.
    is_restart: bool,
}

fn add_to_bucket(buckets: &mut Vec<(f64, f64)>, bound: f64, increase: f64) {
    match buckets.binary_search_by(|bucket| bucket.0.total_cmp(&bound)) {
        Ok(index) => buckets[index].1 += increase,
        Err(index) => buckets.insert(index, (bound, increase)),
    }
}

/// `None` unless each sample has one. The clock of a pod may be ahead, but a time in the far future has another unit.
fn newest_timestamp(samples: &[Sample], now_ms: i64) -> Option<i64> {
    let all: Option<Vec<_>> = samples.iter().map(|sample| sample.at_ms).collect();
    all?.into_iter()
        .max()
        .filter(|own| *own < now_ms + LOOKBACK_MS)
}

fn seconds(millis: i64) -> u32 {
    ((millis + 500) / 1000) as u32
}
