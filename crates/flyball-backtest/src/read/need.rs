//! What a reader needs of a series: every sample, or one value for each step. A server computes those values with one function of PromQL,
//! and this module computes the same from samples.

use std::ops::Range;

/// Unix seconds and a value.
pub(super) type Point = (f64, f64);

pub(super) const HOUR: i64 = 3600;
/// The seconds between two rates.
pub(super) const FIVE_MINUTES: i64 = 300;

/// Steps end at the multiples of their seconds, and a value has the time of that end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Need {
    Every,
    Last(i64),
    Lowest(i64),
    Highest(i64),
    /// For each five minutes, the rise of a counter in one second, over a window of so many seconds.
    Rate(i64),
}

impl Need {
    /// The rate of a counter that is scraped every so many seconds. A window needs a few samples.
    pub(super) fn rate(interval: i64) -> Self {
        Self::Rate(FIVE_MINUTES.max(3 * interval))
    }

    pub(super) const fn step(self) -> Option<i64> {
        match self {
            Self::Every => None,
            Self::Last(step) | Self::Lowest(step) | Self::Highest(step) => Some(step),
            Self::Rate(_) => Some(FIVE_MINUTES),
        }
    }

    /// The seconds before the end of a step on which its value depends.
    pub(super) const fn window(self) -> i64 {
        match self {
            Self::Every => 0,
            Self::Last(it) | Self::Lowest(it) | Self::Highest(it) | Self::Rate(it) => it,
        }
    }

    /// The query for the samples of the last so many seconds.
    pub(super) fn query(self, selector: &str, seconds: i64) -> String {
        let function = match self {
            Self::Every => return format!("{selector}[{seconds}s]"),
            Self::Last(_) => "last_over_time",
            Self::Lowest(_) => "min_over_time",
            Self::Highest(_) => "max_over_time",
            Self::Rate(_) => "rate",
        };
        format!("{function}({selector}[{seconds}s])")
    }

    /// What those queries give for the steps of a `time`, from the samples of one series. The time begins with a whole step.
    pub(super) fn points(self, samples: &[Point], time: &Range<i64>) -> Vec<Point> {
        let (Some(step), Some(first), Some(last)) = (self.step(), samples.first(), samples.last())
        else {
            return samples.to_vec();
        };

        let first = (first.0 as i64).max(time.start + 1) - 1;
        let starts = first - first.rem_euclid(step)..time.end.min(last.0 as i64 + self.window());

        // The steps are in order, so each search goes on where the last one ended.
        let mut later = samples;
        let point = |start: i64| {
            let end = time.end.min(start + step) as f64;
            let from = (start + step - self.window()) as f64;
            later = &later[later.iter().take_while(|it| it.0 <= from).count()..];
            let inside = &later[..later.iter().take_while(|it| it.0 <= end).count()];

            let mut values = inside.iter().map(|(_, value)| *value);
            let value = match self {
                Self::Every | Self::Last(_) => values.next_back(),
                Self::Lowest(_) => values.reduce(f64::min),
                Self::Highest(_) => values.reduce(f64::max),
                Self::Rate(window) => rate(inside, end, window as f64),
            };
            Some((end, value?))
        };
        starts.step_by(step as usize).filter_map(point).collect()
    }
}

/// The rate at the time `end`, from the samples of the `window` seconds before it.
///
/// Upstream: `extrapolatedRate` in promql/functions.go of Prometheus 3.5.
pub(super) fn rate(samples: &[Point], end: f64, window: f64) -> Option<f64> {
    let [first, .., last] = samples else {
        return None;
    };
    let resets = samples.windows(2).filter(|pair| pair[1].1 < pair[0].1);
    let rise = last.1 - first.1 + resets.map(|pair| pair[0].1).sum::<f64>();

    let seconds = last.0 - first.0;
    let interval = seconds / (samples.len() - 1) as f64;
    let to_edge = |gap: f64| {
        if gap >= 1.1 * interval {
            interval / 2.0
        } else {
            gap
        }
    };

    let mut before = to_edge(first.0 - (end - window));
    if rise > 0.0 {
        before = before.min(seconds * first.1 / rise);
    }
    Some(rise * (seconds + before + to_edge(end - last.0)) / seconds / window)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_has_the_samples_after_its_start_and_up_to_its_end() {
        let samples = [
            (100.0, 5.0),
            (100.5, 2.0),
            (150.0, 9.0),
            (200.0, 3.0),
            (420.0, 7.0),
        ];
        for (need, expected) in [
            (Need::Last(100), [(100.0, 5.0), (200.0, 3.0), (450.0, 7.0)]),
            (
                Need::Lowest(100),
                [(100.0, 5.0), (200.0, 2.0), (450.0, 7.0)],
            ),
            (
                Need::Highest(100),
                [(100.0, 5.0), (200.0, 9.0), (450.0, 7.0)],
            ),
        ] {
            assert_eq!(need.points(&samples, &(0..450)), expected, "{need:?}");
        }
    }

    #[test]
    fn a_rate_goes_on_after_a_reset_and_begins_no_earlier_than_its_counter() {
        let samples = [
            (30.0, 1000.0),
            (90.0, 1120.0),
            (150.0, 120.0),
            (210.0, 240.0),
            (270.0, 360.0),
        ];
        assert_eq!(rate(&samples, 300.0, 300.0), Some(2.0));
        assert_eq!(
            rate(&[(210.0, 0.0), (270.0, 60.0)], 300.0, 300.0),
            Some(0.3)
        );
    }
}
