//! A small chart, with one row for the replicas and one for each metric.

use flyball_api::internal::{BarChart, Screen};

use super::PastQuestion;
use super::moment::Moment;
use super::sentences::{distinct_metrics, range, value_at};
use super::times::TimeFormat;

const COLUMNS_MIN: usize = 24;
const COLUMNS_MAX: usize = 48;
/// **Bound:** the metrics that get a row.
const METRICS_MAX: usize = 3;

#[derive(Debug)]
pub(super) struct Chart {
    rows: Vec<ChartRow>,
    first_time: String,
    last_time: String,
}

#[derive(Debug)]
struct ChartRow {
    name: String,
    values: Vec<Option<f64>>,
    /// The lowest and the highest value, in words.
    range: String,
}

impl Chart {
    /// `moments` are those of the question's time.
    pub(super) fn new(question: &PastQuestion, interval_ms: i64, moments: &[Moment<'_>]) -> Self {
        // A period is longer than the time between two scrapes, so an empty one means that samples are missing.
        let length_ms = question.until_ms - question.since_ms + 1;
        let count = (length_ms / (interval_ms * 5 / 4 + 1)).clamp(1, COLUMNS_MAX as i64);

        let highest_of_periods = |value: &dyn Fn(&Moment<'_>) -> Option<i64>| {
            let mut periods = vec![None; count as usize];
            for moment in moments {
                let position = (moment.scrape.at_ms - question.since_ms) * count / length_ms;
                let highest = &mut periods[position.clamp(0, count - 1) as usize];
                *highest = value(moment).max(*highest);
            }
            periods.into_iter().map(|one| Some(one? as f64)).collect()
        };

        let replicas = |moment: &Moment<'_>| moment.replicas().map(i64::from);
        let counts = range(moments.iter().filter_map(replicas), |one| one.to_string());
        let mut rows = vec![ChartRow {
            name: "replicas".to_owned(),
            values: highest_of_periods(&replicas),
            range: counts.unwrap_or_default(),
        }];

        for metric in distinct_metrics(moments) {
            let value = |moment: &Moment<'_>| value_at(moment, metric);
            if let Some(range) = range(moments.iter().filter_map(value), |one| metric.amount(one)) {
                rows.push(ChartRow {
                    name: metric.name.clone(),
                    values: highest_of_periods(&value),
                    range,
                });
            }
        }
        rows.truncate(1 + METRICS_MAX);

        let format = TimeFormat::of(question);
        Self {
            rows,
            first_time: format.time(question.since_ms),
            last_time: format.time(question.until_ms),
        }
    }

    /// The bars get narrower if the names and ranges need the room.
    pub(super) fn text(&self, screen: Screen) -> String {
        let longest = |cell: fn(&ChartRow) -> usize| self.rows.iter().map(cell).max().unwrap_or(0);
        let labels = longest(|row| row.name.len() + 2) + longest(|row| row.range.len() + 2);
        let room = screen.width().saturating_sub(labels);
        let width = room.clamp(COLUMNS_MIN, COLUMNS_MAX);

        let mut rows: Vec<_> = self.rows.iter().map(|row| row.cells(width)).collect();

        let rest = width.saturating_sub(self.first_time.len() + 1);
        let axis = format!("{} {:>rest$}", self.first_time, self.last_time);
        rows.push(vec![String::new(), axis, "UTC".to_owned()]);

        screen.table(&rows)
    }
}

impl ChartRow {
    fn cells(&self, width: usize) -> Vec<String> {
        let bars = BarChart {
            values: &self.values,
            top: self.values.iter().flatten().copied().fold(1.0, f64::max),
            width,
            height: 1,
        };
        vec![self.name.clone(), bars.rows().concat(), self.range.clone()]
    }
}
