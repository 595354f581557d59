//! Prints the steps of a decision, one indented line for each.

use std::fmt;

use super::figure::{Compare, Counts, Milli, Name, Target, limit};
use crate::record::DecisionRecord;
use crate::step::{Band, Held, Measure, Remembered, Step, Verdict};

/// The steps of a decision, each on an indented line that ends with a newline. Numbers have all
/// their digits.
pub fn steps(record: &DecisionRecord) -> impl fmt::Display + '_ {
    fmt::from_fn(|f| {
        for step in &record.steps {
            f.write_str("  ")?;
            write_step(f, record, step)?;
            f.write_str("\n")?;
        }
        let options = record.overridden();
        options.map_or(Ok(()), |why| writeln!(f, "  options: {why}"))
    })
}

fn write_step(f: &mut fmt::Formatter<'_>, record: &DecisionRecord, step: &Step) -> fmt::Result {
    let name = |metric: usize| Name::at(record, metric);

    match step {
        Step::Scale {
            spec_replicas,
            status_replicas,
        } => write!(
            f,
            "scale: spec.replicas {spec_replicas}, status.replicas {status_replicas}"
        ),
        Step::NoScale { text, .. } => write!(f, "scale: {text}"),
        Step::Needs { verdict } => write!(f, "metrics: {}", verdict_text(*verdict)),
        Step::Unselectable { text, .. } => write!(f, "pods: {text}"),
        Step::Sorted { metric, pods } => write!(f, "{}: pods {}", name(*metric), Counts(*pods)),
        Step::Ratio {
            metric,
            measure,
            band,
            inside,
        } => {
            let place = if *inside { "inside" } else { "outside" };
            let target = Target(record.metrics.get(*metric).and_then(|m| m.aim.as_ref()));
            write!(f, "{}: target {target}; ", name(*metric))?;
            write_measure(f, measure, name(*metric))?;
            write!(f, ", {place} the tolerance {}", band_text(band))
        }
        Step::Refilled {
            metric,
            missing_pods,
            missing_usage_milli,
            unready_pods,
            measure,
        } => {
            write!(
                f,
                "{}: again, with {missing_pods} missing (assumed usage {}) and {unready_pods} unready (usage 0); ",
                name(*metric),
                Milli(*missing_usage_milli)
            )?;
            write_measure(f, measure, name(*metric))
        }
        Step::Proposed {
            metric,
            replicas,
            exact,
            hold,
        } => {
            write!(f, "{}: recommends {replicas}", name(*metric))?;
            if let Some(exact) = exact {
                write!(f, ", rounded up from {exact}")?;
            }
            write_hold(f, hold.as_deref())
        }
        Step::Corrected {
            metric,
            rule,
            replicas,
        } => write!(f, "{}: {replicas} by the rule {rule}", name(*metric)),
        Step::Failed { metric, text, .. } => write!(f, "{}: {text}", name(*metric)),
        Step::NoProposal { text, .. } => write!(f, "no replica count: {text}"),
        Step::Recommended { replicas, metric } => {
            write!(f, "recommendation: {replicas}")?;
            match metric {
                Some(metric) => write!(f, " from {}", name(*metric)),
                None => Ok(()),
            }
        }
        Step::Stabilized {
            proposed,
            replicas,
            held,
            by,
        } => write_stabilized(f, *proposed, *replicas, *held, *by),
        Step::Limited {
            stabilized,
            replicas,
            by,
        } => write!(
            f,
            "policies and bounds: {stabilized} -> {replicas}, {}",
            limit(*by)
        ),
        Step::RaisedToMin { replicas } => {
            write!(f, "scaled up from zero to minReplicas, {replicas}")
        }
        Step::Decided { from, to, hold } => {
            write!(f, "decision: {from} -> {to}")?;
            write_hold(f, hold.as_deref())
        }
        Step::Unknown => f.write_str("a step that this version of Flyball does not know"),
    }
}

fn write_measure(f: &mut fmt::Formatter<'_>, measure: &Measure, name: Name<'_>) -> fmt::Result {
    let Measure {
        usage_milli,
        request_milli,
        entries,
        ratio,
        ..
    } = measure;
    write!(f, "usage {}", Milli(*usage_milli))?;
    if *request_milli != 0 {
        write!(f, " of {} requested", Milli(*request_milli))?;
    }

    write!(f, ", averaged over {entries}: {}", Compare(measure, name))?;
    if ratio.0.is_finite() {
        write!(f, ", ratio {ratio}")?;
    }
    Ok(())
}

fn band_text(band: &Band) -> impl fmt::Display + '_ {
    fmt::from_fn(|f| write!(f, "{}..{}", band.lowest, band.highest))
}

fn write_stabilized(
    f: &mut fmt::Formatter<'_>,
    proposed: i32,
    replicas: i32,
    held: Option<Held>,
    by: Option<Remembered>,
) -> fmt::Result {
    write!(f, "window: {proposed} -> {replicas}")?;
    f.write_str(match held {
        None => ", no recent recommendation replaces it",
        Some(Held::Up) => ", because a recent recommendation was lower",
        Some(Held::Down) => ", because a recent recommendation was higher",
    })?;
    match by {
        Some(entry) => write!(f, ": {} at {} ms", entry.replicas, entry.at_ms),
        None => Ok(()),
    }
}

fn write_hold(f: &mut fmt::Formatter<'_>, hold: Option<&str>) -> fmt::Result {
    match hold {
        Some(hold) => write!(f, " ({hold})"),
        None => Ok(()),
    }
}

const fn verdict_text(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::ReadMetrics => "read",
        Verdict::Paused => {
            "not read: the target has zero replicas, and this autoscaler did not set them"
        }
        Verdict::AboveMax => "not read: there are more replicas than maxReplicas",
        Verdict::BelowMin => "not read: there are fewer replicas than minReplicas",
    }
}
