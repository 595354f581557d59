//! Finds the unit of a file with the arrivals of a queue. Exporters seldom write jobs per second, so each sign of another unit counts.

use flyball_api::duration::written::parse_duration;
use flyball_workloads::load::curve::UNIT;

use super::{
    COUNTER, Rule, Unit, grows_like_counter, has_plain_integers, is_export, named, unclear_count,
    unit,
};
use crate::loads::join::step;
use crate::loads::name::{Topic, Words};
use crate::loads::{MeasuredError, Reading, Remarks, Series, file};

const RATES: &str = "rate irate throughput";

/// Words for the events of each period, also in Datadog.
const COUNTS: &str = "count counts increase delta";

/// Metrics of clouds that count each period by itself, even if the values only rise.
const CLOUD_COUNTS: &str = "number-of-messages-sent number-of-messages-published incoming-messages";

const COUNTERS: &str = "total count offset";

/// Words for the jobs that are in a queue.
const LENGTHS: &str = "approximate backlog depth lag length undelivered messages-ready queue-size";

/// Statistics that say nothing about the number of CloudWatch's events.
const NO_SUMS: &str = "average avg maximum minimum";

/// A series that never falls is a counter if it has this many samples and ends above this value, whatever its name is. A smaller one can
/// be a rising rate.
const COUNTER_SAMPLES: usize = 10;
const COUNTER_LEAST: i128 = 1000 * UNIT;

/// The unit that a series shows; `None` if it shows none.
///
/// # Errors
/// Its name says that it has no arrivals.
pub(super) fn shown_unit(
    series: &Series,
    reading: &Reading,
) -> Result<Option<Unit>, MeasuredError> {
    let name = &series.name;
    let heading = name.query.as_ref().unwrap_or(&name.metric);
    let words = name.words();
    let is_rate = words.has(RATES);

    if let Some(why) = why_no_arrivals(&words).filter(|_| !is_rate) {
        let option = reading.option("unit", "per-second");
        return Err(file(format!(
            "{heading} {why}; if it has the jobs of each second after all, add {option}"
        )));
    }

    let unit = if let Some(unit) = of_words(&words) {
        unit
    } else if heading.contains("rate(") {
        per(factor(heading).unwrap_or(1) * 1000)
    } else if is_rate {
        return Ok(None);
    } else if let Some(range_ms) = range_of_increase(heading) {
        per(range_ms)
    } else if is_counter(series, &words) {
        COUNTER
    } else if words.has(COUNTS) || words.has(CLOUD_COUNTS) || is_sum_of_each_period(series) {
        named("per-interval", reading)?
    } else {
        return Ok(None);
    };
    Ok(Some(unit))
}

/// Says that a series without a unit is read as a rate.
///
/// # Errors
/// Its rows may be single jobs, or the jobs of each period.
pub(super) fn assume_rate(
    series: &Series,
    reading: &Reading,
    remarks: &mut Remarks,
) -> Result<(), MeasuredError> {
    let usual_ms = step(&series.samples);
    let pairs = series.samples.windows(2);
    let regular = pairs.filter(|it| (it[1].at_ms - it[0].at_ms - usual_ms).abs() <= usual_ms / 10);

    if !series.name.words().has(RATES) {
        if series.samples.len() > 30 && 3 * regular.count() < series.samples.len() {
            return Err(file(format!(
                "the times are irregular; if each row is one job, export their number for each minute, and add {}; for a rate, add {}",
                reading.option("unit", "per-minute"),
                reading.option("unit", "per-second")
            )));
        }
        if usual_ms >= 2000 && is_export(series) && has_plain_integers(series) {
            return Err(unclear_count(series, "jobs", reading));
        }
    }

    let option = reading.option("unit", "UNIT");
    remarks.note(format!(
        "the file names no unit, so it is read as jobs a second; {option} changes that"
    ));
    Ok(())
}

fn why_no_arrivals(words: &Words) -> Option<&'static str> {
    if words.has(LENGTHS) {
        Some(
            "is the length of the queue, which doesn't show its arrivals: export the jobs that were sent",
        )
    } else if words.has("number-of-messages-sent number-of-messages-published")
        && words.has(NO_SUMS)
    {
        Some("doesn't show the number of jobs: export the statistic Sum")
    } else {
        None
    }
}

/// The unit in a heading such as `jobs per day` or `ops/s`.
fn of_words(words: &Words) -> Option<Unit> {
    let after_per = words.each().skip_while(|word| *word != "per").skip(1);
    let time: Vec<_> = after_per.take(2).collect();

    let of_time = parse_duration(&time.concat())
        .or_else(|| parse_duration(time.first()?))
        .or_else(|| parse_duration(&format!("1 {}", time.first()?)));
    let of_abbreviation = || super::of_heading(words, "");
    of_time
        .filter(|ms| *ms > 0)
        .map(per)
        .or_else(of_abbreviation)
}

/// The jobs of each period with this length.
const fn per(period_ms: i64) -> Unit {
    unit("", "", Topic::Requests, Rule::PerPeriod(period_ms))
}

/// The number with which a query such as `rate(x[5m]) * 60` multiplies.
fn factor(query: &str) -> Option<i64> {
    let (before, after) = query.split_once('*')?;
    let number = |text: &str| text.trim_matches([' ', '(', ')']).parse::<u32>().ok();

    let factor = number(after).or_else(|| number(before))?;
    (factor > 0).then_some(factor.into())
}

/// The milliseconds in a query such as `increase(x[5m])`.
fn range_of_increase(query: &str) -> Option<i64> {
    let (_, argument) = query.split_once("increase(")?;
    let (_, range) = argument.rsplit_once('[')?;

    parse_duration(range.split([']', ':']).next()?).filter(|ms| *ms > 0)
}

fn is_counter(series: &Series, words: &Words) -> bool {
    let values = || series.samples.iter().map(|sample| sample.value);
    let pairs = values().zip(values().skip(1));
    let rises = pairs.filter(|(one, next)| next > one).count();

    let is_large = series.samples.len() >= COUNTER_SAMPLES && values().max() >= Some(COUNTER_LEAST);
    let has_suffix = series.name.metric.contains("_total") || words.has("cumulative");
    let is_named = has_suffix || series.samples.len() >= COUNTER_SAMPLES && words.has(COUNTERS);

    // The counts of rare jobs also fall only to 0, but they seldom rise.
    let mostly_rises = 2 * rises >= series.samples.len() || values().is_sorted() && rises > 0;
    (is_named || is_large && has_plain_integers(series))
        && !words.has("increase delta")
        && (has_suffix || !words.has(CLOUD_COUNTS))
        && mostly_rises
        && grows_like_counter(series)
}

/// Whether it has the statistic Sum. The `sum` of a query begins its heading, and adds up series.
fn is_sum_of_each_period(series: &Series) -> bool {
    let statistic = series.name.label("stat statistic");
    let words = Words::of(statistic.unwrap_or(&series.name.metric));

    words.each().last() == Some("sum")
}
