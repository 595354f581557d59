//! A small chart, with one row for the replicas and one for each metric. A column shows its highest value, so no peak is lost.

use flyball_api::words::{harmless, row, widths};

use super::PastQuestion;
use super::moment::Moment;
use super::sentences::{distinct_metrics, range, value_at};
use super::times::TimeFormat;

const COLUMNS_MAX: i64 = 48;
/// **Bound:** the metrics that get a row.
const METRICS_MAX: usize = 3;
const BARS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
const NO_SAMPLE: char = '·';

/// Returns the lines of the chart. `moments` are those of the question's time.
pub(super) fn lines(
    question: &PastQuestion,
    interval_ms: i64,
    moments: &[Moment<'_>],
) -> Vec<String> {
    // A column is longer than the time between two scrapes, so an empty one means that samples are missing.
    let length_ms = question.until_ms - question.since_ms + 1;
    let count = (length_ms / (interval_ms * 5 / 4 + 1)).clamp(1, COLUMNS_MAX);
    let stretched = (COLUMNS_MAX / count) as usize;
    let width = count as usize * stretched;

    let bars = |value: &dyn Fn(&Moment<'_>) -> Option<i64>| {
        let mut columns = vec![None; count as usize];
        for moment in moments {
            let position = (moment.scrape.at_ms - question.since_ms) * count / length_ms;
            let column = &mut columns[position.clamp(0, count - 1) as usize];
            *column = value(moment).max(*column);
        }

        let top = columns.iter().flatten().fold(1, |top, one| top.max(*one));
        let bars = columns.iter().map(|value| bar(*value, top).to_string());
        bars.map(|bar| bar.repeat(stretched)).collect::<String>()
    };

    let replicas = |moment: &Moment<'_>| moment.replicas().map(i64::from);
    let counts = range(moments.iter().filter_map(replicas), |one| one.to_string());
    let mut rows = vec![vec![
        "replicas".to_owned(),
        bars(&replicas),
        counts.unwrap_or_default(),
    ]];

    for metric in distinct_metrics(moments) {
        let value = |moment: &Moment<'_>| value_at(moment, metric);
        if let Some(values) = range(moments.iter().filter_map(value), |one| metric.amount(one)) {
            rows.push(vec![harmless(&metric.name), bars(&value), values]);
        }
    }
    rows.truncate(1 + METRICS_MAX);

    let format = TimeFormat::of(question);
    let first = format.time(question.since_ms);
    let last = format.time(question.until_ms);
    let room = width.saturating_sub(first.len() + 1);
    let axis = format!("{first} {last:>room$}");
    rows.push(vec![String::new(), axis, "UTC".to_owned()]);

    let widths = widths(&rows);
    rows.iter().map(|cells| row(cells, &widths, 3)).collect()
}

fn bar(value: Option<i64>, top: i64) -> char {
    value.map_or(NO_SAMPLE, |value| {
        BARS[(value as f64 / top as f64 * 7.0).round() as usize]
    })
}
