//! What one step of the search for settings must not do, however good its cost is.
//!
//! **Invariant:** these rules compare a step with the candidate before it, and never count from an earlier state. So a second search,
//! which begins where the first has ended, finds nothing more.

use flyball_scenario::output::text::amount;
use flyball_scenario::scenario::scaled::written;
use flyball_sim::figures::capacity::Basis;
use flyball_sim::figures::usage::Usage;
use flyball_sim::number::{float, integer};
use flyball_text::command_line::CommandLine;

use super::change::Change;
use super::finding::{Check, Finding, fail_if};
use super::replicas::LOWEST_MINIMUM;
use super::speed;
use crate::candidate::{Candidate, MAXIMUM};
use crate::cost::{Sample, WORTH};
use crate::evaluate::Measured;
use crate::knob::{Knob, Part, Way};
use crate::text::difference::above;

/// The number of fields that advice may change.
const FIELDS_MAX: usize = 3;

/// The factor by which chance may raise the overload on a part of the load.
pub(super) const CHANCE: f64 = 1.05;

/// Up to this many flaps a day are few.
const FEW_FLAPS: i64 = 3;

/// Many programs can't use more than this, and would never reach a higher target.
pub(super) const ONE_CORE_MILLI: i64 = 1000;

/// A reason calls an excess load below this slight.
const SLIGHT_EXCESS_PERCENT: f64 = 1.0;

/// The knobs to which the step gives a new value that is not today's.
fn changed_knobs(change: Change<'_>) -> impl Iterator<Item = &Knob> {
    let Change {
        case, before, new, ..
    } = change;
    case.knobs.iter().filter(|knob| {
        new.set.contains_key(&knob.field) && new.set.get(&knob.field) != before.set.get(&knob.field)
    })
}

pub(super) fn check_at_maximum(change: Change<'_>) -> Check {
    let needs_more = change.case.with_needed_maximum(change.new).maximum() > change.new.maximum();
    fail_if(
        needs_more,
        || "the autoscaler stays at its maximum, above its target",
    )
}

pub(super) fn check_speed(change: Change<'_>) -> Check {
    let delay = speed::delay(&change.new.autoscaler, &change.before.autoscaler);
    fail_if(delay.is_some(), || "advice never scales up more slowly")
}

/// Only the search for sizes changes the minimum.
pub(super) fn check_minimum(change: Change<'_>) -> Check {
    let Change {
        case, before, new, ..
    } = change;

    fail_if(
        changed_knobs(change).any(|knob| knob.part == Part::Least),
        || {
            if new.minimum() >= before.minimum() {
                match case.pods_at_lowest_load(new).difference() {
                    Some(_) => "its minimum is also paid for at the lowest load",
                    None => "a minimum is also paid for on quieter days",
                }
            } else if before.minimum() <= LOWEST_MINIMUM {
                "the simulation has no node failures, which need spare pods"
            } else if case.goal.yardstick.is_multiplied {
                "a lower minimum needs measured CPU usage, and --load-factor has multiplied the values; \
             for more traffic, add a load such as --load x1.2 instead"
            } else {
                "only a week of measured CPU usage shows whether a lower minimum is safe"
            }
        },
    )
}

pub(super) fn check_missing_pods(change: Change<'_>) -> Check {
    let Change {
        case, before, new, ..
    } = change;
    fail_if(
        case.cost(new).adds_overload_to(case.cost(before), 1.0),
        || "it has more overload",
    )
}

pub(super) fn check_cost(change: Change<'_>) -> Check {
    check_gain_of(change, 0.0)
}

pub(super) fn check_gain(change: Change<'_>) -> Check {
    check_gain_of(change, WORTH)
}

/// Fails unless a step lowers the cost by this part. The reason has numbers that the reader sees.
fn check_gain_of(change: Change<'_>, least: f64) -> Check {
    let Change {
        case, before, new, ..
    } = change;

    fail_if(case.cost(new).gain_over(case.cost(before)) < least, || {
        let old = case.usage(before);
        let old_excess = amount(old.overload_percent);
        let new_excess = amount(case.usage(new).overload_percent);
        let above = above(&old);

        if is_saving(change) {
            "the saving is small".to_owned()
        } else if old.overload_percent < SLIGHT_EXCESS_PERCENT {
            format!("the overload is slight: only {old_excess}% of the load is {above}")
        } else {
            format!(
                "for that cost, {new_excess}% of the load is still {above}, instead of {old_excess}%"
            )
        }
    })
}

fn is_saving(change: Change<'_>) -> bool {
    change
        .case
        .cost(change.new)
        .is_saving_over(change.case.cost(change.before))
}

pub(super) fn check_flaps(change: Change<'_>) -> Check {
    let new = change.case.usage(change.new);
    let old = change.case.usage(change.before);

    fail_if(is_saving(change) && adds_many_flaps(&new, &old), || {
        format!("it has {} flaps instead of {}", new.flaps, old.flaps)
    })
}

/// A step must be no worse on the days for choosing, nor on those that are held out. It need not gain on both, because the overload may
/// have been on one day only.
pub(super) fn check_each_part(change: Change<'_>) -> Check {
    let Change {
        case, before, new, ..
    } = change;

    // The highest peak decides the maximum, whichever day it was on.
    if changed_knobs(change).map(|knob| &*knob.field).eq([MAXIMUM]) {
        return Ok(());
    }

    let is_worse_on = |sample| {
        let new = case.cost_on(new, sample);
        let old = case.cost_on(before, sample);
        new.adds_overload_to(old, CHANCE) || new.gain_over(old) <= -WORTH
    };
    fail_if(
        is_worse_on(Sample::Chosen) || is_worse_on(Sample::HeldOut),
        || "it is worse on some days, or if the load is a little different",
    )
}

pub(super) fn check_known_capacity(change: Change<'_>) -> Check {
    let unknown = changed_knobs(change).find_map(|knob| match knob.part {
        Part::Target(metric) if change.case.known_capacity(metric).is_none() => {
            change.case.metric_name(metric)
        }
        _ => None,
    });
    let Some(name) = unknown else {
        return Ok(());
    };

    let flag = CommandLine::new("--capacity")
        .arg(format!("{name}=AMOUNT"))
        .to_string();
    let sentence = format!("For advice on the target, add {flag}.");
    Err(Finding::with_remedy(
        "it is unknown how much a pod can serve".to_owned(),
        flag,
        sentence,
    ))
}

/// Only the full search changes more fields, or a tolerance.
pub(super) fn check_fields(change: Change<'_>) -> Check {
    let has_tolerance = changed_knobs(change).any(|knob| matches!(knob.part, Part::Tolerance(_)));
    fail_if(
        has_tolerance || change.new.set.len() > FIELDS_MAX,
        || "advice changes at most three fields",
    )
}

/// A saving must not raise the highest load of a pod above what the user allows.
pub(super) fn check_peak(change: Change<'_>) -> Check {
    let Change {
        case, before, new, ..
    } = change;
    let Some(given) = case
        .goal
        .peak_percent
        .map(float)
        .filter(|_| is_saving(change))
    else {
        return Ok(());
    };

    let new = case.usage(new);
    let old = case.usage(before);
    let too_high = new.peaks().zip(old.peaks()).enumerate().filter_map(
        |(index, ((_, peak), (_, old_peak)))| {
            // The user's value is meant for the main metric.
            let allowed = if index == 0 {
                given
            } else {
                given.max(old_peak)
            };
            (integer(peak.round()) > integer(allowed.round())).then_some(peak)
        },
    );
    let Some(needed) = too_high.reduce(f64::max) else {
        return Ok(());
    };

    let why = format!(
        "its pods reach {}% of their {} (today {}%), and they may not be able to serve that",
        integer(new.peak().round()),
        new.peak_unit(),
        integer(case.today().peak().round())
    );
    let round = (integer(needed.max(new.peak()).round()) + 4) / 5 * 5;
    Err(if_pods_can_serve(why, format!("--peak {round}")))
}

fn if_pods_can_serve(why: String, flag: String) -> Finding {
    let sentence = format!("If they can, add {flag}.");
    Finding::with_remedy(why, flag, sentence)
}

/// A simulation has no drains and no crashes.
pub(super) fn check_one_pod(change: Change<'_>) -> Check {
    let level = |candidate| single_pod_level(&change.case.recorded(candidate));
    fail_if(
        level(change.new) > level(change.before),
        || "it leaves a single pod, so a drain or a crash is an outage",
    )
}

/// Whether there is a single pod at times, mostly, and always. With fixed levels, many small steps can't add up.
const fn single_pod_level(measured: &Measured) -> [bool; 3] {
    let single = measured.single_pod_seconds;
    let all = measured.usage.seconds;

    [single > 0, 2 * single > all, single == all]
}

/// The target and the scale-down window also act in the quiet hours. A user who names a peak has judged the target.
pub(super) fn check_day_of_load(change: Change<'_>) -> Check {
    let needs_a_day = changed_knobs(change).any(|knob| match knob.part {
        Part::Window(Way::Down) => true,
        Part::Target(_) => change.case.goal.peak_percent.is_none(),
        _ => false,
    });
    fail_if(
        needs_a_day && !change.case.loads().has_a_day,
        || "only a day of load shows what it does at other times",
    )
}

/// A simulation has no single-threaded programs.
pub(super) fn check_one_core(change: Change<'_>) -> Check {
    let Change {
        case, before, new, ..
    } = change;
    let new = case.recorded(new);
    let old = case.recorded(before);

    let mut pairs = new.scale_up_milli.iter().zip(&old.scale_up_milli);
    if !pairs.any(|(new, old)| *old < float(ONE_CORE_MILLI) && *new >= float(ONE_CORE_MILLI)) {
        return Ok(());
    }

    // `--peak` also gives a capacity, but says nothing about threads.
    let needed = new.scale_up_milli[0];
    let mut lines = new.usage.peaks().map(|(line, _)| line);
    let is_within_capacity = lines.any(|line| {
        line.metric == "cpu" && line.basis == Basis::Given && float(line.per_pod_milli) >= needed
    });
    if is_within_capacity && !case.goal.yardstick.capacity.is_empty() {
        return Ok(());
    }

    let why = format!(
        "its pods must use {} before it scales up, and they may not be able to use more than one core",
        written(needed.round())
    );
    let capacity = new
        .usage
        .peaks()
        .next()
        .map_or(0.0, |(line, _)| line.whole_milli());
    Err(if_pods_can_serve(
        why,
        format!("--capacity {}", written(capacity.max(needed.ceil()))),
    ))
}

/// The workload may be deployed before its autoscaler, so a larger request must also be safe with today's settings.
pub(super) fn check_request_alone(change: Change<'_>) -> Check {
    let alone = Candidate {
        containers: change.new.containers.clone(),
        ..change.today.clone()
    };
    let step = Change::step(change.case, change.today, &alone);

    let is_unsafe = !change.new.set.is_empty()
        && [check_one_pod, check_one_core, check_missing_pods]
            .iter()
            .any(|check| check(step).is_err());
    fail_if(
        is_unsafe,
        || "a larger request would not be safe with today's settings",
    )
}

/// Whether there are so many flaps that advice points to a remedy.
pub(crate) fn has_many_flaps(usage: &Usage) -> bool {
    usage.flaps > 2 * few_flaps(usage)
}

pub(crate) fn adds_many_flaps(new: &Usage, old: &Usage) -> bool {
    new.flaps - old.flaps > few_flaps(old).max(old.flaps / 4)
}

fn few_flaps(usage: &Usage) -> i64 {
    FEW_FLAPS * (usage.seconds / 86_400).max(1)
}
