//! The recorded working sets of a workload's containers.

use std::collections::BTreeMap;

use flyball_sim::number::{float, integer, signed};

pub(crate) const MIB: f64 = 1_048_576.0;
pub(crate) const DAY_HOURS: usize = 24;

/// The hours that a record should have.
pub const RECORD_HOURS: usize = 14 * DAY_HOURS;

/// Heaps and caches fill in these first hours of a container.
const WARM_UP_HOURS: usize = 12;

/// Working sets in bytes.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MemoryRecord {
    /// The highest working set of each container, by its name.
    pub peaks: BTreeMap<String, f64>,
    /// The highest working set of the main container in any pod, for each recorded hour.
    pub hourly_peaks: Vec<f64>,
    /// The lowest working set of the main container that has lived longest, for each of its hours.
    pub oldest: Vec<f64>,
}

impl MemoryRecord {
    /// The highest working set of the main container.
    pub(crate) fn peak(&self) -> f64 {
        highest(&self.hourly_peaks)
    }

    /// The lowest working set of a warm main container.
    pub(crate) fn lowest(&self) -> f64 {
        lowest(self.warm_hours())
    }

    /// The peak if a pod gets `more` times the load, and all above the `floor` grows with that.
    pub(crate) fn peak_with(&self, more: f64, floor: f64) -> f64 {
        floor + (self.peak() - floor) * more.max(1.0)
    }

    /// The usual daily peak of the second half of the record, as a multiple of that of the first half.
    pub(crate) fn trend(&self) -> f64 {
        let days: Vec<_> = self.hourly_peaks.chunks(DAY_HOURS).map(highest).collect();
        match days.split_at(days.len() / 2) {
            ([], _) => 1.0,
            (earlier, later) => median(later) / median(earlier),
        }
    }

    /// The part of its memory that a container gains each day; `None` unless one was warm for two days.
    pub(crate) fn daily_gain(&self) -> Option<f64> {
        let warm = self.warm_hours();
        let last_day = warm
            .len()
            .checked_sub(DAY_HOURS)
            .filter(|start| *start >= DAY_HOURS)?;

        let days = float(signed(last_day)) / 24.0;
        Some((lowest(&warm[last_day..]) / lowest(&warm[..DAY_HOURS]) - 1.0) / days)
    }

    fn warm_hours(&self) -> &[f64] {
        self.oldest.get(WARM_UP_HOURS..).unwrap_or_default()
    }
}

fn highest(values: &[f64]) -> f64 {
    values.iter().copied().fold(0.0, f64::max)
}

fn lowest(values: &[f64]) -> f64 {
    values.iter().copied().reduce(f64::min).unwrap_or(0.0)
}

fn median(values: &[f64]) -> f64 {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    f64::midpoint(sorted[(sorted.len() - 1) / 2], sorted[sorted.len() / 2])
}

/// Bytes as a quantity, rounded up to `Mi`.
pub(crate) fn memory_in_words(bytes: f64) -> String {
    match integer((bytes / MIB).ceil()) {
        mib if mib > 0 && mib % 1024 == 0 => format!("{}Gi", mib / 1024),
        mib => format!("{mib}Mi"),
    }
}
