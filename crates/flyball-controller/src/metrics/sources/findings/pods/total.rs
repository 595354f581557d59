//! The total of scraped pods, of which some may not answer.
//!
//! A silent pod may be too busy to answer, so it counts with its last value, and then as the average of the others. But its load may
//! also have moved to them. So this estimate has a ceiling: a total that was measured. It can prevent a scale-down, but not cause a scale-up.

use std::borrow::Cow;
use std::sync::Arc;

use flyball_api::selector::Selector;
use flyball_api::time::UnixMs;
use flyball_series::{Measurement, NoValue};

use super::{PodsFindings, Reading, Trouble, Value, value};
use crate::metrics::sources::KeptValues;

/// To leave out one pod for this many others stays within the usual tolerance of an autoscaler.
const NEGLIGIBLE_AMONG: usize = 10;

/// The pods of a source, by what is known of one metric.
#[derive(Default)]
struct Tally<'p> {
    /// The values, each with the time when it was requested.
    found: Vec<(Cow<'p, Measurement>, UnixMs)>,
    /// How many of them are kept from an earlier scrape.
    kept: usize,
    /// The sum of the other values.
    measured: f64,
    /// Pods without a value that have had load.
    silent: usize,
    /// Those of them whose process has ended.
    down: usize,
    /// Why one of the pods has no value.
    why: Option<String>,
}

impl PodsFindings {
    /// The sum of all pods, or for a histogram the quantile of all their observations.
    pub(in crate::metrics::sources::findings) fn total(
        &self,
        reading: Reading<'_>,
    ) -> Result<Value, String> {
        let tally = self.tally(reading)?;
        let why = || {
            tally
                .why
                .clone()
                .unwrap_or_else(|| Trouble::NoPods.to_string())
        };
        let all = || tally.found.iter().map(|(measured, _)| &**measured);
        let at_ms = tally
            .found
            .iter()
            .map(|(_, at_ms)| *at_ms)
            .min()
            .ok_or_else(why)?;
        let pods = tally.found.len() + tally.silent;

        let total = if let Some(wanted) = reading.metric.quantile {
            let together = Measurement::quantile_of_all(wanted, all());
            together
                .or_else(|| (tally.silent == 0).then_some(0.0))
                .ok_or_else(why)?
        } else if pods > 1 && all().any(|measured| measured.is_quantile) {
            return Err(Trouble::SumOfQuantiles.to_string());
        } else {
            let sum: f64 = all().map(|measured| measured.value).sum();
            let estimate = sum + sum / tally.found.len() as f64 * tally.silent as f64;
            estimate.min(self.ceiling_with(reading, &tally).ok_or_else(why)?)
        };

        let window_seconds = all().map(|measured| measured.window_seconds).max();
        value(
            &Arc::default(),
            total,
            at_ms,
            window_seconds.unwrap_or_default(),
        )
        .map_err(|why| why.to_string())
    }

    /// The last total without an estimate, or a higher sum that was measured since; `None` if there has been no such total.
    pub(super) fn ceiling(&self, reading: Reading<'_>) -> Option<f64> {
        self.ceiling_with(reading, &self.tally(reading).unwrap_or_default())
    }

    fn ceiling_with(&self, reading: Reading<'_>, tally: &Tally<'_>) -> Option<f64> {
        let before = self.ceilings.get(reading.index).copied().flatten();
        if tally.found.is_empty() {
            return before;
        }

        let estimated = tally.kept + tally.silent;
        let Some(before) = before else {
            let unknown = estimated - tally.down;
            return (unknown * NEGLIGIBLE_AMONG <= tally.found.len()).then_some(tally.measured);
        };

        // After a scale-down, the rates of the other pods need time to show the load that they have taken over.
        let last_departure = self
            .departed
            .last()
            .filter(|_| reading.metric.rate.is_some());
        let is_settled =
            last_departure.is_none_or(|(_, left_ms)| self.round_ms - left_ms > reading.window_ms);
        let is_complete = estimated == 0 && is_settled;
        Some(if is_complete {
            tally.measured
        } else {
            tally.measured.max(before)
        })
    }

    /// Fails if a ready pod has never had a value: nothing is known about its share.
    fn tally(&self, reading: Reading<'_>) -> Result<Tally<'_>, String> {
        let window = self.window(reading, &Selector::everything());
        let mut tally = Tally::default();

        for (name, pod) in &self.pods {
            let result = &pod.values[reading.index];
            let last_trouble = pod.trouble.as_ref().or(result.trouble.as_ref());
            let refused = last_trouble.filter(|_| reading.kept == KeptValues::Refused);
            let measurement = window
                .measurement(pod)
                .and_then(|found| refused.cloned().map_or(Ok(found), Err));
            let trouble = match measurement {
                Ok((measured, at_ms)) => {
                    if let Some(trouble) = last_trouble {
                        tally.kept += 1;
                        tally.why = Some(format!("{name}: {trouble}"));
                    } else {
                        tally.measured += measured.value;
                    }
                    tally.found.push((measured, at_ms));
                    continue;
                }
                Err(trouble) => trouble,
            };

            let why = format!("{name}: {trouble}");
            let is_new = result.last.is_none();
            if pod.is_ready && is_new && reading.metric.histogram.is_none() {
                return Err(why);
            }
            tally.why = Some(why);

            let is_idle = trouble == NoValue::NoObservations.into();
            // New pods that crash were often ready for a moment.
            let has_failed_to_start = pod.unused_until_ms.is_some() && is_new && !pod.is_ready;
            if pod.was_ready && !is_idle && !has_failed_to_start {
                tally.silent += 1;
                tally.down += usize::from(pod.is_down());
            }
        }
        Ok(tally)
    }
}
