//! The one place where a sync asks `flyball-core` for its decision.
//!
//! Deciding sends no request and changes nothing, so an attempt repeats it when it has new facts.

use std::borrow::Cow;

use flyball_core::decide::{Decider, Decision};
use flyball_core::history::History;
use flyball_core::options::{apply, conclude};
use flyball_core::outcome::{Outcome, WriteResult};
use flyball_core::snapshot::Snapshot;
use flyball_core::step::Steps;
use flyball_core::time::Instant;
use flyball_hpa::options::in_force;
use flyball_hpa::pod_load::ProtectedPods;
use flyball_trace::inputs::Inputs;

use super::attempt::Attempt;
use super::read::TargetState;
use crate::config::Detail;
use crate::sync::gather::TimedReading;
use crate::sync::idle::TargetPods;
use crate::sync::remembered::Gist;

/// What an attempt has found out so far.
pub(super) struct Facts<'a> {
    pub(super) target: TargetState,
    pub(super) history: Cow<'a, History>,
    /// The decision of the last sync.
    pub(super) last: Option<Gist>,
    pub(super) busy: BusyPodFacts<'a>,
}

/// What is known about busy pods. It is only read once a decision scales down.
#[derive(Default)]
pub(super) struct BusyPodFacts<'a> {
    pub(super) count: Option<ProtectedPods>,
    /// The smallest replica count that is sure to keep them.
    pub(super) safe_replicas: Option<i32>,
    /// For checking `safe_replicas` again after a conflict.
    pub(super) pods: Option<Box<TargetPods<'a>>>,
}

/// A decision that is not written yet.
pub(super) struct Draft {
    pub(super) decision: Decision,
    at: Instant,
    gist: Gist,
    trace: Option<Trace>,
}

/// How a decision came about.
pub(super) struct Trace {
    pub(super) steps: Steps,
    pub(super) inputs: Option<Inputs>,
}

/// A decision together with the result of its write.
pub(super) struct Conclusion {
    pub(super) decided_at: Instant,
    pub(super) gist: Gist,
    pub(super) trace: Option<Trace>,
    pub(super) outcome: Outcome,
    pub(super) readings: Vec<TimedReading>,
}

impl Attempt<'_> {
    /// The decision that follows from `facts` at this moment, including the options.
    pub(super) fn decide(&self, facts: &Facts<'_>) -> Draft {
        let Facts {
            target, last, busy, ..
        } = facts;
        let recalled = self.managed.map(|managed| managed.recall(self, target));
        let (policy, history) = match &recalled {
            Some((policy, history)) => (policy, history),
            None => (&self.policy, &*facts.history),
        };
        let detail = self.reconciler.detail;

        let mut readings: Vec<_> = target
            .readings
            .iter()
            .map(|timed| timed.gathered.as_reading())
            .collect();
        if let Some(managed) = self.managed {
            managed.add_status(self, target, &mut readings);
        }
        let snapshot = Snapshot {
            now: self.reconciler.now(),
            scale: target.view(),
            previous: &self.previous,
            generation: self.hpa.metadata.generation,
            selection: target.selection.clone(),
            readings: &readings,
        };

        let protected = busy.count.map(ProtectedPods::total);
        let unknown = busy.count.unwrap_or_default().unknown;
        let options = in_force(&self.options.values, snapshot.now, protected);
        let options = options.with_unknown_pods(unknown);
        let mut options = options.with_safe_replicas(busy.safe_replicas);
        if let Some(managed) = self.managed {
            managed.add_pauses(self, &mut options);
        }
        let with_options = |decision| apply(decision, policy, &snapshot, &options);

        // Recording the steps costs time, so first find out whether the report needs them.
        if matches!(detail, Detail::Outcome | Detail::Changes) {
            let decision = flyball_core::decide::decide(policy, &snapshot, history);
            let draft = Draft::new(with_options(decision), &snapshot, None);
            let explains_changes = detail == Detail::Changes || self.reconciler.explain_events;
            if !explains_changes || *last == Some(draft.gist) {
                return draft;
            }
        }

        let mut decider = Decider::default();
        let mut steps = Steps::default();
        let decision =
            flyball_core::decide::decide_with(&mut decider, &mut steps, policy, &snapshot, history);
        let inputs = (detail == Detail::Inputs).then(|| {
            let hpa = self.options.recorded(&self.after_trial);
            let inputs = Inputs::new(hpa, &policy.settings, &snapshot, history);
            inputs
                .with_unknown_pods(unknown)
                .with_busy_pods(protected)
                .with_safe_replicas(busy.safe_replicas)
        });
        let trace = Trace { steps, inputs };
        Draft::new(with_options(decision), &snapshot, Some(trace))
    }
}

impl Draft {
    fn new(decision: Decision, snapshot: &Snapshot<'_>, trace: Option<Trace>) -> Self {
        Self {
            at: snapshot.now,
            gist: Gist::new(snapshot, &decision),
            decision,
            trace,
        }
    }

    /// The new replica count, if it is lower than the current one.
    pub(super) fn scale_down_to(&self) -> Option<i32> {
        let from = self.gist.replicas_before()?;
        self.decision.scale_to.filter(|to| *to < from)
    }

    /// Determines the status, the events and the history from the result of the write.
    pub(super) fn conclude(
        mut self,
        written: WriteResult,
        written_at: Instant,
        readings: Vec<TimedReading>,
    ) -> Conclusion {
        let outcome = conclude(self.decision, &written, written_at);

        if let Some(inputs) = self.trace.as_mut().and_then(|trace| trace.inputs.as_mut()) {
            inputs.written_at = written_at;
            if let WriteResult::Failed(error) = written {
                inputs.write_error = Some(error);
            }
        }

        Conclusion {
            decided_at: self.at,
            gist: self.gist,
            trace: self.trace,
            outcome,
            readings,
        }
    }
}
