//! A small chart, with rows for the ready pods, the replicas and each metric. It shows dips as well as peaks.

use flyball_text::screen::Screen;
use flyball_text::screen::bar_chart::BarChart;

use super::history::History;
use super::moment::{Moment, distinct_metrics};
use super::period::Period;
use super::sentences::range;
use super::times::TimeFormat;

const COLUMNS_MIN: usize = 24;
const COLUMNS_MAX: usize = 48;
/// **Bound:** the metrics that get a row.
const METRICS_MAX: usize = 3;
/// A value is a dip if the columns on both sides are at least so many times as high.
const DIP_MIN: f64 = 1.5;

#[derive(Debug)]
pub(super) struct Chart {
    rows: Vec<ChartRow>,
    first_time: String,
    last_time: String,
}

#[derive(Debug)]
struct ChartRow {
    name: String,
    curve: Curve,
    /// The lowest and the highest value, in words.
    range: String,
}

/// Values over time.
#[derive(Debug)]
pub(super) struct Curve {
    /// Unix milliseconds and values.
    points: Vec<(i64, i64)>,
    period: Period,
    interval_ms: i64,
    /// A full bar stands for this value, or for the highest one.
    top_min: i64,
}

impl Chart {
    pub(super) fn new(history: &History<'_>) -> Self {
        let mut rows = Vec::new();
        for (name, curve) in [
            ("ready", Curve::of_ready_pods(history)),
            ("replicas", Curve::of_replicas(history)),
        ] {
            if let Some(range) = range(curve.values(), |one| one.to_string()) {
                let name = name.to_owned();
                rows.push(ChartRow { name, curve, range });
            }
        }
        let rows_max = rows.len() + METRICS_MAX;

        for metric in distinct_metrics(history.shown()) {
            let point = |moment: &Moment<'_>| Some((moment.scrape.at_ms, moment.value_of(metric)?));
            let curve = Curve::new(history, history.shown().iter().filter_map(point));

            if let Some(range) = range(curve.values(), |one| metric.amount(one)) {
                let name = metric.name.clone();
                rows.push(ChartRow { name, curve, range });
            }
        }
        rows.truncate(rows_max);

        let format = TimeFormat::of(history.question);
        Self {
            rows,
            first_time: format.time(history.question.since_ms),
            last_time: format.time(history.question.until_ms),
        }
    }

    /// The bars get narrower if the names and ranges need the room.
    pub(super) fn text(&self, screen: Screen) -> String {
        let longest = |cell: fn(&ChartRow) -> usize| self.rows.iter().map(cell).max().unwrap_or(0);
        let labels = longest(|row| row.name.len() + 2) + longest(|row| row.range.len() + 2);
        let room = screen.width().saturating_sub(labels);
        let width = room.clamp(COLUMNS_MIN, COLUMNS_MAX);

        let cells =
            |row: &ChartRow| vec![row.name.clone(), row.curve.bars(width), row.range.clone()];
        let mut rows: Vec<_> = self.rows.iter().map(cells).collect();

        let rest = width.saturating_sub(self.first_time.len() + 1);
        let axis = format!("{} {:>rest$}", self.first_time, self.last_time);
        rows.push(vec![String::new(), axis, "UTC".to_owned()]);

        screen.table(&rows)
    }
}

impl Curve {
    fn new(history: &History<'_>, points: impl Iterator<Item = (i64, i64)>) -> Self {
        Self {
            points: points.collect(),
            period: history.question.period(),
            interval_ms: history.scrapes.interval_ms,
            top_min: 1,
        }
    }

    /// It has the scale of the replicas, so that missing pods show.
    pub(super) fn of_ready_pods(history: &History<'_>) -> Self {
        let point = |moment: &Moment<'_>| Some((moment.scrape.at_ms, moment.scrape.ready?.into()));
        Self {
            top_min: Self::of_replicas(history).values().fold(1, i64::max),
            ..Self::new(history, history.shown().iter().filter_map(point))
        }
    }

    fn of_replicas(history: &History<'_>) -> Self {
        let counts = history.counts().into_iter();
        Self::new(history, counts.map(|(at_ms, count)| (at_ms, count.into())))
    }

    fn values(&self) -> impl Iterator<Item = i64> + Clone {
        self.points.iter().map(|(_, value)| *value)
    }

    pub(super) fn bars(&self, width: usize) -> String {
        let bars = BarChart {
            values: &peaks_and_dips(&self.extremes(width)),
            top: self.values().fold(self.top_min, i64::max) as f64,
            width,
            height: 1,
        };
        bars.rows().concat()
    }

    /// Divides the time into at most `width` parts, and returns the lowest and the highest value of each.
    fn extremes(&self, width: usize) -> Vec<Option<(f64, f64)>> {
        // A part is longer than the time between two scrapes, so an empty one means that samples are missing.
        let length_ms = self.period.length().0 + 1;
        let count = (length_ms / (self.interval_ms * 5 / 4 + 1)).clamp(1, width as i64);

        let mut parts = vec![None; count as usize];
        for (at_ms, value) in &self.points {
            let position = (at_ms - self.period.since_ms) * count / length_ms;
            let part = &mut parts[position.clamp(0, count - 1) as usize];

            let value = *value as f64;
            let (low, high) = part.unwrap_or((value, value));
            *part = Some((value.min(low), value.max(high)));
        }
        parts
    }
}

/// Returns the highest value of each part, or its lowest if that stands out more from the neighbours.
fn peaks_and_dips(parts: &[Option<(f64, f64)>]) -> Vec<Option<f64>> {
    let mut shown: Vec<Option<f64>> = Vec::new();

    for (index, part) in parts.iter().enumerate() {
        let value = part.map(|(low, high)| {
            let before = shown.last().copied().flatten().unwrap_or(high);
            let after = parts.get(index + 1).copied().flatten();
            let after = after.map_or(high, |(_, high)| high);

            let dip = before.min(after) / low;
            let peak = high / before.max(after);
            if dip >= peak.max(DIP_MIN) { low } else { high }
        });
        shown.push(value);
    }
    shown
}
