//! What a reader needs of a series: every sample, or one value for each step. A server computes those values with one function of PromQL,
//! and this module computes the same from samples.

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

    let sampled = last.0 - first.0;
    let interval = sampled / (samples.len() - 1) as f64;
    let to_edge = |seconds: f64| {
        if seconds >= 1.1 * interval {
            interval / 2.0
        } else {
            seconds
        }
    };

    let mut before = to_edge(first.0 - (end - window));
    if rise > 0.0 {
        before = before.min(sampled * first.1 / rise);
    }
    Some(rise * (sampled + before + to_edge(end - last.0)) / sampled / window)
}
