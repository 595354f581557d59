//! Prints a record as text: one line for a decision, indented lines for its steps.

mod figure;
mod steps;

use std::fmt;

use flyball_core::step::Hold;

use crate::hold::named_hold;
use crate::record::{Action, DecisionRecord};
use crate::step::{Band, Limit, Measure, Step, Verdict};
use figure::{Brief, Compare, Name};

pub use steps::steps;

/// The decision in one line, without a newline: the replica count and, in a few words, why.
///
/// ```text
/// web 4 -> 5  CPU is at 96% (target 80%): above target
/// web stays at 4: CPU is at 84% (target 80%), and the ratio 1.05 is within 0.9..1.1 (inside-tolerance)
/// ```
pub fn line(record: &DecisionRecord) -> impl fmt::Display + '_ {
    let inputs = record.inputs.as_ref();
    let min_replicas =
        inputs.and_then(|inputs| inputs.hpa["spec"]["minReplicas"].as_i64()?.try_into().ok());

    fmt::from_fn(move |f| write_line(f, record, min_replicas))
}

/// [`line()`] for a record without inputs, whose `minReplicas` the caller knows.
pub fn line_with_minimum(record: &DecisionRecord, min_replicas: i32) -> String {
    fmt::from_fn(|f| write_line(f, record, Some(min_replicas))).to_string()
}

fn write_line(
    f: &mut fmt::Formatter<'_>,
    record: &DecisionRecord,
    min_replicas: Option<i32>,
) -> fmt::Result {
    let autoscaler = &record.autoscaler;
    if autoscaler.namespace != "default" {
        write!(f, "{}/", autoscaler.namespace)?;
    }
    write!(f, "{} ", autoscaler.name)?;

    match (record.from, record.to) {
        (Some(from), Some(to)) if record.action != Action::None => {
            write!(f, "{from} -> {to}  ")?;
            write_change(f, record)
        }
        (Some(size), _) => {
            write!(f, "stays at {size}: ")?;
            write_stay(f, record, min_replicas)
        }
        (None, _) => {
            f.write_str("has no replica count: ")?;
            write_stay(f, record, min_replicas)
        }
    }
}

/// Why the replica count changed.
fn write_change(f: &mut fmt::Formatter<'_>, record: &DecisionRecord) -> fmt::Result {
    if let Some(why) = record.overridden() {
        return f.write_str(why);
    }
    match verdict(record) {
        Some(Verdict::AboveMax) => return f.write_str("above maxReplicas"),
        Some(Verdict::BelowMin) => return f.write_str("below minReplicas"),
        _ => {}
    }

    if let Some(found) = Deciding::of(record) {
        let metric = Name::at(record, found.metric);
        write!(f, "{metric} is at {}: ", Compare(found.first, metric))?;
    }
    f.write_str(match record.action {
        Action::ScaleUp => "above target",
        Action::ScaleDown | Action::None => "below target",
    })?;

    for step in &record.steps {
        match step {
            Step::Limited { stabilized, by, .. } if *by != Limit::Nothing => {
                write!(f, ", {stabilized} desired but {}", figure::limit(*by))?;
            }
            Step::RaisedToMin { .. } => f.write_str(", raised to minReplicas")?,
            _ => {}
        }
    }
    Ok(())
}

/// Why the replica count did not change.
fn write_stay(
    f: &mut fmt::Formatter<'_>,
    record: &DecisionRecord,
    min_replicas: Option<i32>,
) -> fmt::Result {
    let Some(hold) = record.hold.as_deref() else {
        return f.write_str(record.error.as_deref().unwrap_or("no reason recorded"));
    };
    if let Some(why) = record.overridden() {
        return write!(f, "{hold} ({why})");
    }
    if let Some(text) = record.steps.iter().find_map(problem) {
        return write!(f, "{hold}: {text}");
    }
    let wanted = record.recommendation.map(|found| found.replicas);
    let (Some(found), Some(wanted)) = (Deciding::of(record), wanted) else {
        return f.write_str(hold);
    };
    let metric = Name::at(record, found.metric);
    write!(f, "{metric} is at {}", Compare(found.first, metric))?;
    let refilled = record.steps.iter().find_map(|step| match step {
        Step::Refilled {
            metric,
            missing_pods,
            unready_pods,
            ..
        } if *metric == found.metric => Some((*missing_pods, *unready_pods)),
        _ => None,
    });

    let low = Brief(found.band.lowest);
    let high = Brief(found.band.highest);
    let ratio = Brief(found.last.ratio);
    if wanted != record.from.unwrap_or(wanted) {
        write!(f, ", which recommends {wanted}")?;

        let window = Hold::StabilizationWindow;
        if let Some((replicas, min)) = record.from.zip(min_replicas)
            && hold == window.id()
            && named_hold(window, replicas, wanted, min) == Hold::BoundMin
        {
            return write!(f, ", but minReplicas is {min}");
        }
    } else if let Some((missing, unready)) = refilled.filter(|pods| *pods != (0, 0)) {
        write_uncounted(f, missing, unready)?;
        write!(f, ", so the ratio is {ratio}")?;
        if inside(hold) {
            return write!(f, ", which is within the tolerance of {low}..{high}");
        }
    } else if inside(hold) {
        write!(f, ", and the ratio {ratio} is within {low}..{high}")?;
    } else if found.last.ratio.0.is_finite() {
        write!(f, ", a ratio of {ratio}")?;
    }
    write!(f, " ({hold})")
}

/// Names the pods for which the controller assumed a usage.
fn write_uncounted(f: &mut fmt::Formatter<'_>, missing: i64, unready: i64) -> fmt::Result {
    match unready {
        0 => {}
        1 => f.write_str(", but 1 pod is not ready yet and counts as idle")?,
        _ => write!(
            f,
            ", but {unready} pods are not ready yet and count as idle"
        )?,
    }
    let word = if unready == 0 { "but" } else { "and" };
    match missing {
        0 => Ok(()),
        1 => write!(f, ", {word} 1 pod has no metrics"),
        _ => write!(f, ", {word} {missing} pods have no metrics"),
    }
}

/// Whether a hold means that the ratio is within the tolerance.
fn inside(hold: &str) -> bool {
    hold.starts_with("inside-tolerance")
}

fn verdict(record: &DecisionRecord) -> Option<Verdict> {
    record.steps.iter().find_map(|step| match step {
        Step::Needs { verdict } => Some(*verdict),
        _ => None,
    })
}

/// The text of a step that reports a problem. The first such step is printed, as in upstream's
/// conditions.
fn problem(step: &Step) -> Option<&str> {
    match step {
        Step::NoScale { text, .. }
        | Step::Unselectable { text, .. }
        | Step::Failed { text, .. }
        | Step::NoProposal { text, .. } => Some(text),
        _ => None,
    }
}

/// The metric that gave the replica count, with its values.
struct Deciding<'a> {
    metric: usize,
    /// Before missing and unready pods were included; this value is also in the status.
    first: &'a Measure,
    /// After they were included, if there were any.
    last: &'a Measure,
    band: &'a Band,
}

impl<'a> Deciding<'a> {
    fn of(record: &'a DecisionRecord) -> Option<Self> {
        let wanted = record.recommendation?.metric?;
        let (first, band) = record.steps.iter().find_map(|step| match step {
            Step::Ratio {
                metric,
                measure,
                band,
                ..
            } if *metric == wanted => Some((measure, band)),
            _ => None,
        })?;
        let again = record.steps.iter().find_map(|step| match step {
            Step::Refilled {
                metric, measure, ..
            } if *metric == wanted => Some(measure),
            _ => None,
        });
        Some(Self {
            metric: wanted,
            first,
            last: again.unwrap_or(first),
            band,
        })
    }
}
