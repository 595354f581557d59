//! Makes one load of the series of a file, and describes it.

use std::collections::{BTreeMap, BTreeSet};

use flyball_text::screen::duration::duration_in_words;
use flyball_text::words::harmless;
use flyball_workloads::load::curve::{MILLI, Nano, UNIT};

use super::choose::{choose, listed};
use super::per_pod::{Context, is_percent_target, utilization_among};
use super::replicas::Candidates;
use super::{
    Export, Measured, MeasuredError, ParsedFile, Reading, RecordedPods, Remarks, SAMPLES_MAX,
    Sample, Series, file, number, repeats,
};

/// If a series has no sample for this many of its usual intervals, its pod did not exist then.
pub(super) const MISSED: i64 = 3;

/// Makes one load of the series.
pub(super) fn join(mut found: ParsedFile, reading: &Reading) -> Result<Export, MeasuredError> {
    let remarks = &mut found.remarks;
    let is_empty = |series: &Series| series.samples.is_empty() && series.fault.is_none();
    found.series.retain(|series| !is_empty(series));
    let nothing = || file("the file has no samples; check whether the query returns any");
    if found.series.is_empty() {
        return Err(nothing());
    }

    let candidates = Candidates::among(&found.series, reading)?;
    let has_percent_target = found.series.iter().any(is_percent_target);
    let utilization = utilization_among(&found.series, &reading.metric);

    let mut choice = choose(found.series, reading, &mut remarks.notes)?;
    let pods = candidates.of_load(&choice.series, reading);

    choice
        .unused
        .retain(|name| !pods.as_ref().is_some_and(|pods| pods.has_column(name)));
    if !choice.unused.is_empty() {
        remarks.note(format!("columns not used: {}", listed(&choice.unused)));
    }

    let context = Context {
        reading,
        pods: pods.as_ref(),
        is_sum: choice.series.len() > 1,
        has_percent_target,
    };
    let (mut samples, step_ms) = total(choice.series, &context, remarks)?;
    let first_ms = samples.first().ok_or_else(nothing)?.at_ms;

    let mut recorded = context.pods.map(|pods| {
        let mut measured = samples.clone();
        multiply(&mut measured, reading.factor.unwrap_or(1.0));
        context.check(&measured, utilization.as_ref(), remarks);

        let usage = remarks.averages.take().map(|mut averages| {
            multiply(&mut averages, reading.factor.unwrap_or(1.0));
            averages
        });

        // Other traffic would have had other replicas.
        let replicas = &pods.replicas.samples;
        let is_comparable = replicas.len() > 1 && reading.growth.is_none();
        RecordedPods {
            usage: usage.unwrap_or_else(|| pods.divide(&measured)),
            replicas: is_comparable.then(|| replicas.clone()),
        }
    });

    let times = multiply_exactly(
        &mut samples,
        reading.factor.unwrap_or(1.0) * reading.growth.unwrap_or(1.0),
    );
    // Thousandths are too coarse for a few jobs in an hour.
    if !reading.is_of_arrivals {
        round_up(&mut samples);
    }
    if times != UNIT {
        remarks.note(format!("multiplied by {}", number::text(times)));
    }

    if !found.counts_from_zero {
        let of_pods = recorded.iter_mut().flat_map(RecordedPods::samples);
        for sample in samples.iter_mut().chain(of_pods) {
            sample.at_ms -= first_ms;
        }
    }

    let mut parts = vec![
        format!(
            "{}: {}",
            found.format,
            describe(&samples, step_ms, &choice.name)?
        ),
        range(&samples, reading),
    ];
    parts.append(&mut remarks.notes);
    parts.extend(gaps(&samples, step_ms));

    let understood = harmless(&parts.join("; "));
    let warnings = remarks.warnings.iter().map(|one| harmless(one)).collect();
    let measured = Measured {
        samples,
        understood,
    };
    Ok(Export {
        measured,
        warnings,
        pods: recorded,
        unit: remarks.unit,
        start_ms: (!found.counts_from_zero && remarks.unclear_date.is_none()).then_some(first_ms),
        unclear_date: remarks.unclear_date.take(),
        lacks_zone: found.lacks_zone,
    })
}

/// Returns the sum of the series in the unit of the metric, and the usual interval between their samples.
fn total(
    all: Vec<Series>,
    context: &Context<'_>,
    remarks: &mut Remarks,
) -> Result<(Vec<Sample>, i64), MeasuredError> {
    let count: usize = all.iter().map(|one| one.samples.len()).sum();
    if count > SAMPLES_MAX {
        return Err(file(format!(
            "the file has {count} samples, and the limit is {SAMPLES_MAX}; export it with a longer step"
        )));
    }

    let mut parts = Vec::new();
    for mut series in all {
        if let Some(fault) = series.fault.take() {
            return Err(fault);
        }
        repeats::check_clock(&series.samples)?;
        sort(&mut series.samples);
        repeats::resolve(&mut series, context.reading, remarks)?;
        parts.push(context.total(series, remarks)?);
    }

    let step_ms = median(parts.iter().flat_map(|part| intervals(part)));
    let samples = match <[Vec<Sample>; 1]>::try_from(parts) {
        Ok([one]) => one,
        Err(several) => sum(&several, step_ms),
    };
    Ok((samples, step_ms))
}

fn multiply(samples: &mut [Sample], factor: f64) {
    multiply_exactly(samples, factor);
    round_up(samples);
}

/// Kubernetes rounds quantities up to thousandths.
fn round_up(samples: &mut [Sample]) {
    for sample in samples {
        sample.value = sample.value.saturating_add(MILLI - 1) / MILLI * MILLI;
    }
}

/// Multiplies the values, and returns the factor as it was used.
fn multiply_exactly(samples: &mut [Sample], factor: f64) -> Nano {
    let times = number::nano(factor).unwrap_or(Nano::MAX);

    for sample in samples {
        let whole = sample.value / UNIT;
        let rest = sample.value % UNIT;
        sample.value = whole
            .saturating_mul(times)
            .saturating_add(rest.saturating_mul(times) / UNIT);
    }
    times
}

/// The number of samples, their name, and their times.
fn describe(samples: &[Sample], step_ms: i64, name: &str) -> Result<String, MeasuredError> {
    let span_ms = samples.last().map_or(0, |last| last.at_ms)
        - samples.first().map_or(0, |first| first.at_ms);
    if samples.len() > 1 && span_ms < 1000 {
        return Err(file(
            "all samples are within one second; add the unit to the heading of the time column, for example minutes",
        ));
    }
    let comma = if name.is_empty() { "" } else { ", " };
    if samples.len() == 1 {
        return Ok(format!("1 sample{comma}{name}"));
    }
    Ok(format!(
        "{} samples{comma}{name}, one every {}, {} in all",
        samples.len(),
        span(step_ms),
        span(span_ms)
    ))
}

/// The lowest and the highest value, with the unit of the metric.
fn range(samples: &[Sample], reading: &Reading) -> String {
    let metric = reading.metric.as_str();
    let values = || samples.iter().map(|sample| sample.value);
    let least = values().min().unwrap_or(0);
    let most = values().max().unwrap_or(0);
    let (size, unit) = match metric {
        "cpu" => (1, " cores"),
        "memory" if most >= UNIT << 20 => (1 << 20, " MiB"),
        "memory" => (1, " bytes"),
        _ => (1, ""),
    };
    let [least, most] = [least, most].map(|value| number::text(value / size / MILLI * MILLI));

    if reading.is_of_arrivals {
        format!("{least} to {most} jobs a second")
    } else {
        format!("{metric} from {least} to {most}{unit}")
    }
}

fn gaps(samples: &[Sample], step_ms: i64) -> Option<String> {
    let longest_ms = MISSED.saturating_mul(step_ms);
    let gaps = intervals(samples).filter(|ms| *ms > longest_ms).count();
    (gaps > 0).then(|| format!("gaps interpolated: {gaps}"))
}

/// Puts the samples in the order of time. Of two with the same time, the one further down in the
/// file comes last.
pub(super) fn sort(samples: &mut [Sample]) {
    if samples.first().map(|one| one.at_ms) > samples.last().map(|one| one.at_ms) {
        samples.reverse();
    }
    samples.sort_by_key(|sample| sample.at_ms);
}

/// The times between the samples that are not 0.
pub(super) fn intervals(samples: &[Sample]) -> impl Iterator<Item = i64> {
    let all = samples.windows(2).map(|pair| pair[1].at_ms - pair[0].at_ms);
    all.filter(|ms| *ms > 0)
}

/// The usual interval between two samples.
pub(super) fn step(samples: &[Sample]) -> i64 {
    median(intervals(samples))
}

fn median(values: impl Iterator<Item = i64>) -> i64 {
    let mut values: Vec<i64> = values.collect();
    values.sort_unstable();
    let middle = values.len().saturating_sub(1) / 2;
    values.get(middle).copied().unwrap_or(0)
}

/// The sum of all series at each time for which any has a sample. A value counts until the next
/// one of its series. If there is none soon, the pod is gone when that one is due.
fn sum(parts: &[Vec<Sample>], usual_ms: i64) -> Vec<Sample> {
    // Samples are not taken at exact times, so one is due a little before a whole interval.
    let due = |step_ms: i64| (step_ms - step_ms / 10).max(1);
    let mut changes: BTreeMap<i64, Nano> = BTreeMap::new();
    let mut change = |at_ms: i64, by: Nano| {
        let change = changes.entry(at_ms).or_default();
        *change = change.saturating_add(by);
    };

    for part in parts {
        let step_ms = if part.len() > 3 { step(part) } else { usual_ms };
        for (index, sample) in part.iter().enumerate() {
            let next_ms = part.get(index + 1).map(|next| next.at_ms);
            let next_ms = next_ms.filter(|at_ms| at_ms - sample.at_ms <= MISSED * step_ms);
            change(sample.at_ms, sample.value);
            change(
                next_ms.unwrap_or_else(|| sample.at_ms + due(step_ms)),
                -sample.value,
            );
        }
    }

    // Pods are scraped one after the other, so the sum begins when each had its turn.
    let starts = || parts.iter().filter_map(|part| Some(part.first()?.at_ms));
    let turn_ms = starts().min().unwrap_or(0) + due(usual_ms);
    let start_ms = starts().filter(|at_ms| *at_ms < turn_ms).max().unwrap_or(0);

    let times: BTreeSet<i64> = parts.iter().flatten().map(|one| one.at_ms).collect();
    let mut value: Nano = 0;
    let running = changes.into_iter().map(|(at_ms, by)| {
        value = value.saturating_add(by);
        Sample { at_ms, value }
    });
    running
        .filter(|sample| sample.at_ms >= start_ms && times.contains(&sample.at_ms))
        .collect()
}

/// The samples of a file can be less than a second apart.
pub(super) fn span(ms: i64) -> String {
    match ms {
        ..1000 => format!("{ms} ms"),
        _ => duration_in_words(ms / 1000),
    }
}
