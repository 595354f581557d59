//! The recorded working sets of one container.

use flyball_sim::number::{float, integer, signed};

pub(crate) const MIB: f64 = 1_048_576.0;
pub(crate) const DAY_HOURS: usize = 24;

/// The hours that a record should have.
pub const RECORD_HOURS: usize = 14 * DAY_HOURS;

/// Heaps and caches fill in these first hours of a container.
const WARM_UP_HOURS: usize = 12;

/// The margins above the peak, by the hours of the record. A few hours may be missing.
const MARGINS: [(usize, f64); 2] = [(RECORD_HOURS - 12, 1.3), (7 * DAY_HOURS - 6, 1.5)];

/// A container leaks if its lowest memory climbs by this factor from the second to the last quarter of its life.
const CLIMB: f64 = 1.1;

/// Working sets in bytes.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MemoryRecord {
    /// The highest working set in any pod, for each recorded hour.
    pub hourly_peaks: Vec<f64>,
    /// The lowest working set of the container that has lived longest, for each of its hours.
    pub oldest: Vec<f64>,
}

impl MemoryRecord {
    /// The highest working set.
    pub(crate) fn peak(&self) -> f64 {
        highest(&self.hourly_peaks)
    }

    /// Whether it has the week that a smaller request needs.
    pub(crate) const fn has_a_week(&self) -> bool {
        self.hourly_peaks.len() >= MARGINS[1].0
    }

    /// The multiple of the peak that a request should be. It was chosen on 1,042 pairs of weeks of virtual machines.
    pub(crate) const fn margin(&self) -> f64 {
        let [(hours, of_two_weeks), (_, of_less)] = MARGINS;
        if self.hourly_peaks.len() >= hours {
            of_two_weeks
        } else {
            of_less
        }
    }

    /// Whether the memory climbs through a container's whole life. Unlike [`Self::daily_gain`], that also shows in a short one.
    pub(crate) fn climbs(&self) -> bool {
        let hours = self.oldest.len();
        let quarter =
            |number: usize| lowest(&self.oldest[hours * (number - 1) / 4..hours * number / 4]);
        hours >= 4 && quarter(4) > CLIMB * quarter(2)
    }

    /// The lowest working set of a warm container.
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
