//! Rows of one series with the same time. They can be pods without names, or samples whose seconds a spreadsheet has dropped.

use flyball_sim::number::signed;
use flyball_workloads::load::curve::Nano;

use super::unit::{DATED_MS, TYPED_MAX};
use super::{Meaning, MeasuredError, Reading, Remarks, Sample, Series, file};

/// Fails if times without dates rise and fall all the time, as response times do. The samples are in the order of the file.
pub(super) fn check_clock(samples: &[Sample]) -> Result<(), MeasuredError> {
    let pairs = samples.windows(2);
    let rises = pairs.clone().filter(|it| it[1].at_ms > it[0].at_ms).count();
    let falls = pairs.filter(|it| it[1].at_ms < it[0].at_ms).count();

    if samples.len() > TYPED_MAX
        && samples[0].at_ms < DATED_MS
        && 5 * rises.min(falls) > samples.len()
    {
        return Err(file(format!(
            "the time goes back in {falls} of {} rows, so its column may have durations; export the time of each sample, or sort the rows",
            samples.len()
        )));
    }
    Ok(())
}

/// Makes one sample of those with the same time if the user says how. The samples are in the order of time.
///
/// # Errors
/// Many times have several values. A few are jumps, or a change of the clocks.
pub(super) fn resolve(
    series: &mut Series,
    reading: &Reading,
    remarks: &mut Remarks,
) -> Result<(), MeasuredError> {
    let Some(meaning) = reading.answer(Meaning::RepeatsSum) else {
        if !are_many(&series.samples) {
            return Ok(());
        }
        let readings = [
            (Meaning::RepeatsSum, "a value of each pod"),
            (Meaning::RepeatsMean, "that the times are rounded"),
        ];
        let readings = readings.map(|(meaning, text)| (meaning, text.to_owned()));
        return Err(file(reading.ask("a time in several rows", &readings)));
    };

    let is_sum = meaning == Meaning::RepeatsSum;
    let groups = series.samples.chunk_by(|one, next| one.at_ms == next.at_ms);
    let joined = groups.map(|rows| {
        let values = rows.iter().map(|row| row.value);
        let divisor = if is_sum { 1 } else { signed(rows.len()) };
        Sample {
            at_ms: rows[0].at_ms,
            value: values.fold(0, Nano::saturating_add) / Nano::from(divisor),
        }
    });
    let joined = joined.collect();
    series.rows = std::mem::replace(&mut series.samples, joined);

    let how = if is_sum { "added up" } else { "averaged" };
    remarks.note(format!("rows with the same time are {how}"));
    Ok(())
}

fn are_many(samples: &[Sample]) -> bool {
    let groups: Vec<_> = samples
        .chunk_by(|one, next| one.at_ms == next.at_ms)
        .collect();

    // A step is drawn with two rows, of which the first repeats the value before it.
    let ends = groups.iter().map(|rows| rows.last().map(|row| row.value));
    let with_before = groups.iter().zip(std::iter::once(None).chain(ends));
    let repeated = with_before.filter(|(rows, before)| match rows {
        [_] => false,
        [first, _] => *before != Some(first.value),
        _ => true,
    });
    let differing = repeated
        .clone()
        .filter(|(rows, _)| rows.iter().any(|row| row.value != rows[0].value));

    differing.count() > 1 && repeated.count() * 2 > groups.len()
}
