//! Converts a series from the unit of its file to that of its metric: cores, bytes, or an amount
//! per second.

mod arrivals;

use flyball_workloads::load::curve::{Nano, UNIT};

use super::join::{span, step};
use super::name::{PERCENT, Topic, Words, is_in};
use super::number::Suffix;
use super::per_pod::peak;
use super::{MeasuredError, Reading, Remarks, Sample, Series, UnitCertainty, file, gaps};

/// Words of a value that may be that of one pod.
pub(super) const AVERAGE: &str = "avg average mean per-pod";

/// How values become those of the metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Rule {
    Times(Nano),
    DividedBy(Nano),
    /// Each value counts the events since the sample before it.
    PerInterval,
    /// Each value counts the events of so many milliseconds.
    PerPeriod(i64),
    /// Each value counts all events so far.
    Counter,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Unit {
    name: &'static str,
    /// The words for it in a heading.
    words: &'static str,
    topic: Topic,
    rule: Rule,
}

const fn unit(name: &'static str, words: &'static str, topic: Topic, rule: Rule) -> Unit {
    Unit {
        name,
        words,
        topic,
        rule,
    }
}

/// So few rows may be typed by hand, as the points at which a rate changes.
pub(super) const TYPED_MAX: usize = 10;
/// Times from this one on are dates.
pub(super) const DATED_MS: i64 = 100_000_000_000;

const COUNTER: Unit = unit("counter", "", Topic::Unknown, Rule::Counter);

#[rustfmt::skip]
const UNITS: [Unit; 19] = [
    unit("millicores", "millicores millicore milli mcores mcore mcpu m-cpu millicpu m mc", Topic::Cpu, Rule::DividedBy(1000)),
    unit("microcores", "microcores micro-cores usec", Topic::Cpu, Rule::DividedBy(1_000_000)),
    unit("nanocores", "nanocores nanocore nano n ns nanoseconds", Topic::Cpu, Rule::DividedBy(1_000_000_000)),
    unit("cores", "cores", Topic::Cpu, Rule::Times(1)),
    unit("percent", "", Topic::Unknown, Rule::DividedBy(100)),
    unit("fraction", "", Topic::Unknown, Rule::Times(1)),
    unit("KiB", "kib ki kibibytes", Topic::Memory, Rule::Times(1 << 10)),
    unit("MiB", "mib mi mebibytes", Topic::Memory, Rule::Times(1 << 20)),
    unit("GiB", "gib gi gibibytes", Topic::Memory, Rule::Times(1 << 30)),
    unit("kB", "kb kilobytes", Topic::Memory, Rule::Times(1000)),
    unit("MB", "mb megabytes", Topic::Memory, Rule::Times(1_000_000)),
    unit("GB", "gb gigabytes", Topic::Memory, Rule::Times(1_000_000_000)),
    unit("bytes", "bytes", Topic::Memory, Rule::Times(1)),
    unit("per-second", "per-second per-sec per-s rps qps tps", Topic::Requests, Rule::Times(1)),
    unit("per-minute", "per-minute per-min per-m rpm", Topic::Requests, Rule::DividedBy(60)),
    unit("per-hour", "per-hour per-h", Topic::Requests, Rule::DividedBy(3600)),
    unit("per-day", "", Topic::Requests, Rule::DividedBy(86_400)),
    unit("per-interval", "", Topic::Requests, Rule::PerInterval),
    COUNTER,
];

/// What a metric measures. Only `cpu` and `memory` have a unit that is known.
pub(super) fn topic(metric: &str) -> Topic {
    match metric {
        "cpu" => Topic::Cpu,
        "memory" => Topic::Memory,
        _ => Topic::Requests,
    }
}

/// Converts a series whose samples are in the order of time.
pub(super) fn convert(
    mut series: Series,
    reading: &Reading,
    remarks: &mut Remarks,
) -> Result<Vec<Sample>, MeasuredError> {
    let words = series.name.words();
    let mut units = Vec::new();
    let mut doubts = Vec::new();
    if reading.unit.is_none() {
        check_topic(&series, reading)?;
    }

    if let Some(name) = &reading.unit {
        if series.suffix == Suffix::Unit {
            let option = reading.option("unit", name);
            let why = format!("the values have their own unit; leave out {option}");
            return Err(file(why));
        }
        units.push(named(name, reading)?);
    } else if words.has("per-interval") {
        units.push(named("per-interval", reading)?);
    } else if reading.is_of_arrivals {
        units.extend(arrivals::shown_unit(&series, reading)?);
        if units.is_empty() && reading.factor.is_none() && series.suffix != Suffix::Unit {
            arrivals::assume_rate(&series, reading, remarks)?;
        }
    } else {
        units.extend(of_heading(&words, &reading.metric).filter(|_| series.suffix != Suffix::Unit));
        if is_named_counter(&series, &words) {
            if grows_like_counter(&series) {
                units.push(COUNTER);
            } else {
                doubts.push(format!(
                    "{} has the name of a counter, but falls too often, so its values are \
                     read as they are; if it is a counter, add {}",
                    series.name.metric,
                    reading.option("unit", "counter")
                ));
            }
        }
        if units.is_empty() {
            doubts.extend(doubt_interval(&series, &words, reading)?);
            doubts.extend(doubt_cores(&series, reading)?);
            check_fraction(&series, &words, reading)?;
        }
    }

    if reading.unit.is_none() && reading.factor.is_none() {
        if !doubts.is_empty() {
            remarks.unit = UnitCertainty::Doubted;
        } else if units.is_empty() && series.suffix != Suffix::Unit {
            remarks.unit = remarks.unit.max(UnitCertainty::Assumed);
        }
    }
    for doubt in doubts {
        remarks.warn(Some(doubt));
    }

    if !units.contains(&COUNTER) {
        let is_count = is_count(&series, &units, reading);
        gaps::resolve(&mut series, is_count, reading, remarks)?;
    }

    let mut samples = series.samples;
    for unit in units {
        remarks.note(match unit.rule {
            Rule::Times(1) | Rule::PerPeriod(1000) => continue,
            Rule::PerPeriod(ms) => format!("converted from counts for {}", span(ms)),
            Rule::Counter => "converted from a counter to its increase per second".to_owned(),
            _ => format!("converted from {}", unit.name),
        });
        samples = unit.rule.apply(samples);
    }
    Ok(samples)
}

/// Whether each value may be the number of events in a period.
fn is_count(series: &Series, units: &[Unit], reading: &Reading) -> bool {
    let is_of_period = |unit: &Unit| {
        unit.topic == Topic::Requests
            && !matches!(unit.rule, Rule::Times(_) | Rule::PerPeriod(1000))
    };
    let may_be_count = units.iter().any(is_of_period) || reading.is_of_arrivals;

    units.iter().any(|unit| unit.rule == Rule::PerInterval)
        || may_be_count && has_plain_integers(series) && series.samples.len() > TYPED_MAX
}

fn named(name: &str, reading: &Reading) -> Result<Unit, MeasuredError> {
    let wanted = topic(&reading.metric);
    let fitting = UNITS.into_iter().filter(|unit| {
        let both = [wanted, unit.topic];
        !(both.contains(&Topic::Cpu) && both.contains(&Topic::Memory))
    });
    let lower = name.to_lowercase();
    let is_named = |unit: &Unit| unit.name.eq_ignore_ascii_case(name) || is_in(unit.words, &lower);
    fitting.clone().find(is_named).ok_or_else(|| {
        let names: Vec<&str> = fitting.map(|unit| unit.name).collect();
        let option = reading.option("unit", name);
        let names = names.join(", ");
        file(format!("{option}: use one of {names}"))
    })
}

/// The unit in a heading, unless the metric has the same.
fn of_heading(words: &Words, metric: &str) -> Option<Unit> {
    let mut units = UNITS.into_iter();
    let unit = units.find(|unit| unit.topic == topic(metric) && words.has(unit.words))?;
    (!Words::of(metric).has(unit.words)).then_some(unit)
}

/// Whether a metric is CPU or memory.
pub(super) fn is_resource(metric: &str) -> bool {
    topic(metric) != Topic::Requests
}

/// Whether the file says that a series is a percentage, although the metric is not one.
pub(super) fn is_percent(series: &Series, metric: &str) -> bool {
    let words = series.name.words();
    let is_named =
        series.suffix == Suffix::None && words.has(PERCENT) && of_heading(&words, metric).is_none();

    (series.suffix == Suffix::Percent || is_named) && !Words::of(metric).has(PERCENT)
}

/// Whether the unit is a part of some other amount.
pub(super) fn is_share(reading: &Reading) -> bool {
    let unit = reading.unit.as_ref();
    unit.is_some_and(|unit| is_in("percent fraction", &unit.to_lowercase()))
}

/// Whether a series is CPU, and nothing shows its unit.
pub(super) fn is_bare_cpu(series: &Series) -> bool {
    let words = series.name.words();

    words.topic() == Topic::Cpu
        && series.suffix == Suffix::None
        && of_heading(&words, "cpu").is_none()
        && !is_named_counter(series, &words)
}

/// Functions such as `rate` remove the name of a counter, but not from the heading of a panel.
fn is_named_counter(series: &Series, words: &Words) -> bool {
    let is_named = series.name.metric.ends_with("_total")
        || words.has("cumulative total-request-count total-requests usage-seconds");
    is_named && !words.has("rate irate increase m millicores mcores")
}

/// Whether it falls only when it is reset, and seldom. A queue that is emptied now and then can look the same. Seconds of cpu are no
/// queue, so their container may restart often, and soon after its start.
fn grows_like_counter(series: &Series) -> bool {
    let mut rises = 0;
    let mut resets = 0;
    let mut dips = 0;
    for pair in series.samples.windows(2) {
        if pair[1].value >= pair[0].value {
            rises += 1;
        } else if pair[1].value < pair[0].value / 2 {
            resets += 1;
        } else {
            dips += 1;
        }
    }
    if series.name.metric.ends_with("_seconds_total") {
        dips <= rises / 5 && resets <= 1 + rises / 2
    } else {
        dips == 0 && resets <= 1 + rises / 20
    }
}

pub(super) fn has_plain_integers(series: &Series) -> bool {
    let is_joined = !series.rows.is_empty();
    let mut samples = if is_joined {
        &series.rows
    } else {
        &series.samples
    }
    .iter();
    series.suffix == Suffix::None && samples.all(|sample| sample.value % UNIT == 0)
}

/// Whether a program has written the series. What people type by hand has the unit of the metric.
fn is_export(series: &Series) -> bool {
    series.samples.len().max(series.rows.len()) > TYPED_MAX && series.samples[0].at_ms >= DATED_MS
}

/// An error if an export of cpu has no unit, and is as high as percent or millicores are. Typed rows get a warning if they have no
/// fractions, which measured cores always have.
fn doubt_cores(series: &Series, reading: &Reading) -> Result<Option<String>, MeasuredError> {
    let is_cpu = topic(&reading.metric) == Topic::Cpu && reading.factor.is_none();
    let most = peak(&series.samples).max(peak(&series.rows)) / UNIT;
    if !is_cpu || most < 10 || series.suffix != Suffix::None {
        return Ok(None);
    }

    // The rate of seconds is cores, unless the query multiplies it.
    let words = series.name.words();
    let is_of_seconds = words.has("seconds") && !words.has("100 1000");
    if is_export(series) && !is_of_seconds {
        let [cores, millicores, percent] =
            ["cores", "millicores", "percent"].map(|it| reading.option("unit", it));
        return Err(file(format!(
            "values up to {most} can mean cores, millicores or percent; add {cores}, {millicores} or {percent}"
        )));
    }
    Ok(has_plain_integers(series).then(|| {
        format!(
            "the values are read as cores, but all are whole numbers; if they are \
         millicores or percent, add {}",
            reading.option("unit", "UNIT")
        )
    }))
}

/// Fails if CPU has the name and the size of a fraction, such as the JVM's CPU load.
fn check_fraction(series: &Series, words: &Words, reading: &Reading) -> Result<(), MeasuredError> {
    let is_named =
        words.has("ratio fraction") || words.has("cpu-load") && peak(&series.samples) <= UNIT;
    let is_cpu = reading.factor.is_none() && reading.metric == "cpu" && is_bare_cpu(series);
    if !is_named || !is_cpu {
        return Ok(());
    }

    Err(file(format!(
        "{} can mean cores, or the part of its request that a pod uses; add {}, or {} and {} with the column of the pods",
        series.name.metric,
        reading.option("unit", "cores"),
        reading.option("unit", "fraction"),
        reading.option("replicas", "COLUMN")
    )))
}

/// A warning if a column of requests may count those of each interval, and an error if it is an export, or its name suggests that.
fn doubt_interval(
    series: &Series,
    words: &Words,
    reading: &Reading,
) -> Result<Option<String>, MeasuredError> {
    let seconds = step(&series.samples) / 1000;
    let is_of_requests = match words.topic() {
        Topic::Unknown => Words::of(&reading.metric).topic() == Topic::Requests,
        topic => topic == Topic::Requests,
    };
    let is_count = is_of_requests
        && !words.has("rate irate throughput per rps qps tps rpm")
        && has_plain_integers(series);
    if !is_count || seconds <= 1 {
        return Ok(None);
    }

    let name = &series.name.metric;
    let names_count = words.has("count counts increase") || words.each().last() == Some("sum");
    if (names_count || is_export(series)) && *words != Words::of(&reading.metric) {
        return Err(unclear_count(series, "requests", reading));
    }
    Ok(Some(format!(
        "{name} is read as requests per second; if it counts those of {seconds} s, add {}",
        reading.option("unit", "per-interval")
    )))
}

/// The error for whole numbers of `events` without a unit.
fn unclear_count(series: &Series, events: &str, reading: &Reading) -> MeasuredError {
    let name = Some(series.name.metric.as_str()).filter(|it| !it.is_empty());
    let name = name.unwrap_or("a value");
    let seconds = step(&series.samples) / 1000;
    let [per_second, per_minute, per_interval, counter] =
        ["per-second", "per-minute", "per-interval", "counter"]
            .map(|it| reading.option("unit", it));

    // A script that polls a cloud's monitoring gets the sum of a minute, however often it asks.
    let (or_minute, or_per_minute) = match seconds {
        60 => ("", String::new()),
        _ => (", of one minute", format!(", {per_minute}")),
    };
    file(format!(
        "{name} can mean the {events} of {seconds} s{or_minute}, of one second, or all so far; \
         add {per_interval}{or_per_minute}, {per_second} or {counter}"
    ))
}

/// Fails if a percentage is not that of the metric's resource.
pub(super) fn check_percentage(series: &Series, reading: &Reading) -> Result<(), MeasuredError> {
    let words = series.name.words();
    if words.topic() == Topic::Other && !words.has("throttled throttling") {
        return Ok(());
    }
    check_topic(series, reading)
}

/// Fails if the name of a series says that it is something else than the load, and no factor converts it.
fn check_topic(series: &Series, reading: &Reading) -> Result<(), MeasuredError> {
    let name = &series.name.metric;
    let metric = &reading.metric;
    let factor = reading.option("factor", "N");

    let found = series.name.words().topic();
    // The heading can be the name of a workload such as `user-api`.
    let workload = Words::of(&reading.workload);
    let is_by_chance = series.name.words().includes(&workload) && workload.topic() == found;

    let why = match (found, Words::of(metric).topic()) {
        _ if reading.factor.is_some() || is_by_chance || metric.is_empty() => return Ok(()),
        // A metric such as `s0-prometheus` can stand for anything, but seldom for a resource.
        (Topic::Unknown, _)
        | (Topic::Requests | Topic::Other, Topic::Unknown)
        | (_, Topic::Other) => return Ok(()),
        (found, wanted) if found == wanted => return Ok(()),
        (Topic::Requests, Topic::Cpu) => {
            format!("{name} is not cpu; add {factor} with the cores for one request per second")
        }
        _ => format!(
            "{name} does not seem to be {metric}; export that, or convert it with {factor}, which can be 1"
        ),
    };
    Err(file(why))
}

impl Rule {
    fn apply(self, samples: Vec<Sample>) -> Vec<Sample> {
        let (times, divisor) = match self {
            Self::Times(factor) => (factor, 1),
            Self::DividedBy(divisor) => (1, divisor),
            Self::PerInterval => (1000, step(&samples).max(1).into()),
            Self::PerPeriod(ms) => (1000, ms.into()),
            Self::Counter => return samples.windows(2).filter_map(increase).collect(),
        };
        let converted = samples.into_iter().map(|sample| Sample {
            value: sample.value.saturating_mul(times) / divisor,
            ..sample
        });
        converted.collect()
    }
}

/// The increase per second between two samples. A counter that decreases was reset to zero.
fn increase(pair: &[Sample]) -> Option<Sample> {
    let passed_ms = Nano::from(pair[1].at_ms - pair[0].at_ms);
    let grown = if pair[1].value >= pair[0].value {
        pair[1].value - pair[0].value
    } else {
        pair[1].value
    };
    (passed_ms > 0).then(|| Sample {
        at_ms: pair[1].at_ms,
        value: grown.saturating_mul(1000) / passed_ms,
    })
}
