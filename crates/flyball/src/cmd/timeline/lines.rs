//! The text for one recorded decision, and for a change between two.

use flyball_api::keda::{HPA_PREFIX, NAME_LABEL};
use flyball_api::time::Time;
use flyball_core::final_reason::FinalReason;
use flyball_core::step::Hold;
use flyball_trace::record::DecisionRecord;
use flyball_trace::text;

/// The time and the replica counts of a decision.
#[derive(Clone, Copy)]
pub(super) struct Counted {
    at_ms: i64,
    from: i32,
    to: i32,
}

impl Counted {
    pub(super) fn of(record: &DecisionRecord) -> Option<Self> {
        Some(Self {
            at_ms: record.at_ms,
            from: record.from?,
            to: record.to?,
        })
    }

    /// Returns the line for a change between this decision and the next one. A shadow sees most changes only this way.
    pub(super) fn change_until(self, next: &DecisionRecord) -> Option<String> {
        let Self { at_ms, from, to } = self;
        let found = next.from.filter(|found| *found != to)?;
        let since = Time::from_millis(at_ms);

        let what = if found == from {
            format!(
                "is at {found}, not at {to}: the last decision was a shadow's, or another writer undid it"
            )
        } else if is_of_keda(next) && to.min(found) == 0 {
            format!("{to} -> {found}  probably by KEDA, after the decision of {since}")
        } else {
            format!(
                "{to} -> {found}  by another controller or writer, after the decision of {since}"
            )
        };
        Some(format!("{} {what}", name(next)))
    }
}

/// Returns the autoscaler's name as the line of a decision has it.
fn name(record: &DecisionRecord) -> String {
    let name = &record.autoscaler.name;
    match record.autoscaler.namespace.as_str() {
        "default" => name.clone(),
        namespace => format!("{namespace}/{name}"),
    }
}

/// A record has no owner references, but KEDA puts a label into the selectors of its metrics.
fn is_of_keda(record: &DecisionRecord) -> bool {
    let inputs = record.inputs.iter();
    let mut metrics = inputs
        .filter_map(|one| one.hpa["spec"]["metrics"].as_array())
        .flatten();
    record.autoscaler.name.starts_with(HPA_PREFIX)
        || metrics
            .any(|one| one["external"]["metric"]["selector"]["matchLabels"][NAME_LABEL].is_string())
}

/// Returns the line of a decision. KEDA's zero is not called "paused", which means something else there.
pub(super) fn decision(record: &DecisionRecord) -> String {
    if record.final_reason() == Some(FinalReason::Hold(Hold::Paused)) && is_of_keda(record) {
        let name = name(record);
        format!("{name} stays at 0: scaled to zero, where KEDA decides and the HPA is inactive")
    } else {
        text::line(record).to_string()
    }
}
