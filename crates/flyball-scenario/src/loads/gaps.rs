//! Rows that are missing from a series. Many exports leave out a count of 0, so a gap in counts has two readings.

use flyball_sim::number::index;
use flyball_workloads::load::curve::Nano;

use super::join::{MISSED, intervals, span, step};
use super::{Meaning, MeasuredError, Reading, Remarks, SAMPLES_MAX, Sample, Series, file};

/// Both readings give the same result if their totals differ by at most one part in so many.
const SAME_WITHIN: Nano = 100;

/// Adds rows with 0 if the user says so. Otherwise gaps stay, and are interpolated later.
///
/// # Errors
/// The series `is_count`, and its total depends on what the gaps mean.
pub(super) fn resolve(
    series: &mut Series,
    is_count: bool,
    reading: &Reading,
    remarks: &mut Remarks,
) -> Result<(), MeasuredError> {
    let grid = Grid::of(&series.samples);

    match reading.answer(Meaning::GapsZero) {
        Some(Meaning::GapsZero) => {
            let filled = grid.with_zeros(&series.samples)?;
            if filled.len() > series.samples.len() {
                remarks.note("missing rows are read as 0".to_owned());
            }
            series.samples = filled;
        }
        None if is_count && grid.matters(&series.samples) => {
            let longest_ms = intervals(&series.samples).max().unwrap_or(0);
            let gap = format!("a gap of {}", span(longest_ms - grid.period_ms));
            let readings = [
                (Meaning::GapsZero, "that nothing happened"),
                (Meaning::GapsUnrecorded, "that nothing was recorded"),
            ];
            let readings = readings.map(|(meaning, text)| (meaning, text.to_owned()));
            return Err(file(reading.ask(&gap, &readings)));
        }
        _ => {}
    }
    Ok(())
}

/// The times at which a series should have its rows.
struct Grid {
    period_ms: i64,
    /// A longer interval is a gap.
    longest_ms: i64,
}

impl Grid {
    /// With rare events, most rows are missing, so the usual interval is not the period.
    fn of(samples: &[Sample]) -> Self {
        let least_ms = intervals(samples).min().unwrap_or(1);
        if intervals(samples).all(|ms| ms % least_ms == 0) {
            return Self {
                period_ms: least_ms,
                longest_ms: least_ms,
            };
        }

        let period_ms = step(samples);
        Self {
            period_ms,
            longest_ms: period_ms.saturating_mul(MISSED),
        }
    }

    /// The number of rows that are missing between two.
    fn missing(&self, pair: &[Sample]) -> i64 {
        match pair[1].at_ms - pair[0].at_ms {
            ms if ms > self.longest_ms => (ms - self.period_ms / 2) / self.period_ms,
            _ => 0,
        }
    }

    fn matters(&self, samples: &[Sample]) -> bool {
        let interpolated = samples.windows(2).map(|pair| {
            let mean = pair[0].value / 2 + pair[1].value / 2;
            mean.saturating_mul(self.missing(pair).into())
        });
        let counted = samples.iter().map(|sample| sample.value);

        interpolated.fold(0, Nano::saturating_add)
            > counted.fold(0, Nano::saturating_add) / SAME_WITHIN
    }

    fn with_zeros(&self, samples: &[Sample]) -> Result<Vec<Sample>, MeasuredError> {
        let missing: i64 = samples.windows(2).map(|pair| self.missing(pair)).sum();
        if index(missing) > SAMPLES_MAX {
            return Err(file(format!(
                "{missing} rows are missing, and the limit is {SAMPLES_MAX}; export it with a longer step"
            )));
        }

        let mut filled = Vec::from_iter(samples.first().copied());
        for pair in samples.windows(2) {
            filled.extend((1..=self.missing(pair)).map(|number| Sample {
                at_ms: pair[0].at_ms + number * self.period_ms,
                value: 0,
            }));
            filled.push(pair[1]);
        }
        Ok(filled)
    }
}
