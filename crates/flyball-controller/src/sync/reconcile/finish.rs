//! The end of an attempt: the history, the events and the status are written, and the sync is
//! counted and reported.

use std::sync::Arc;

use flyball_core::message::{Event, Message, Reason};
use flyball_core::outcome::{Effect, Fault, Outcome};
use flyball_core::step::Hold;
use flyball_trace::record::DecisionRecord;

use super::attempt::Attempt;
use super::decide::{Conclusion, Trace};
use super::managed::is_own_effect;
use crate::key::ObjectKey;
use crate::sync::act::StatusError;
use crate::sync::gather::TimedReading;
use crate::sync::remembered::Remembered;
use crate::sync::report::SyncReport;

impl Attempt<'_> {
    /// Does everything that follows the write of the replica count, and completes `report`.
    pub(super) async fn finish(
        &self,
        mut conclusion: Conclusion,
        mut remembered: Remembered,
        report: &mut SyncReport,
    ) {
        let reconciler = self.reconciler;
        let outcome = &mut conclusion.outcome;
        if self.managed.is_some() {
            outcome.effects.retain(is_own_effect);
        }

        let mut record = conclusion
            .trace
            .map(|Trace { steps, inputs }| DecisionRecord {
                inputs: inputs.map(Box::new),
                ..flyball_trace::convert::record(
                    &self.policy,
                    conclusion.decided_at,
                    outcome,
                    &steps,
                )
            });
        if reconciler.explain_events
            && remembered.last != Some(conclusion.gist)
            && let Some(record) = &record
        {
            let text = flyball_trace::text::line(record).to_string();
            let event = Event::normal(Reason::Explained, Message::Verbatim(text.into()));
            outcome.effects.push(Effect::Emit(event));
        }

        remembered.update(conclusion.gist.of(self.hpa), &outcome.history);
        if let Some(stored) = self.stored_history() {
            Box::pin(stored.store(&remembered.history, None, report)).await;
        }
        reconciler
            .remembered()
            .insert(report.hpa.clone(), remembered);

        let written = reconciler
            .actor
            .try_perform(self.hpa, outcome, report)
            .await;
        let (fault, error) = failure(written, outcome);
        report.errors.extend(error);
        self.count(&report.hpa, outcome, fault, &conclusion.readings);

        if let Some(record) = &mut record {
            record.error = report.errors.last().cloned();
        }
        report.record = record;
        report.outcome = Some(conclusion.outcome);
        report.readings = Arc::new(conclusion.readings);
    }

    /// Adds this sync to the controller's metrics.
    fn count(&self, key: &ObjectKey, outcome: &Outcome, fault: Fault, readings: &[TimedReading]) {
        let monitor = &self.reconciler.monitor;
        let took = self.reconciler.clock.elapsed().saturating_sub(self.started);
        monitor.observe_reconciliation(outcome.action, fault, took);
        monitor.observe_finished(key);
        // An outdated twin holds nothing while an HPA scales its target.
        let is_held = self.options.values.hold.is_some() && outcome.hold != Some(Hold::TargetTaken);
        monitor.held_scale_downs.set(key, is_held);

        for computation in &outcome.computations {
            let metric = self.policy.metrics.get(computation.metric);
            let type_name = metric.map_or("", |metric| metric.type_name());
            let reading = readings.get(computation.metric);
            let took = reading.map_or_default(|timed| timed.took);
            monitor.observe_computation(type_name, (computation.action, computation.fault), took);
        }

        if outcome.settled {
            monitor.observe_desired_replicas(key, outcome.status.desired);
        }
    }
}

/// Whose fault it is if a sync has failed, and its error. A failed status write has priority.
fn failure(written: Result<(), StatusError>, outcome: &Outcome) -> (Fault, Option<String>) {
    match (written, &outcome.error) {
        (Err(error), _) => (Fault::Internal, Some(error.to_string())),
        (Ok(()), Some(error)) if error.is_spec_error() => (Fault::Spec, Some(error.to_string())),
        (Ok(()), Some(error)) => (Fault::Internal, Some(error.to_string())),
        (Ok(()), None) => (Fault::None, None),
    }
}
