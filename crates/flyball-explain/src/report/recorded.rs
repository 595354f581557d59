//! What the records of a Flyball controller add: its flags and its history, and decisions of the past.

use flyball_api::scale::{Scale, ScaleSpec, ScaleStatus};
use flyball_core::step::Hold;
use flyball_core::time::Instant;
use flyball_hpa::raise;
use flyball_hpa::settings::Controller;
use flyball_trace::record::DecisionRecord;

use super::Report;
use super::options::Past;
use crate::change::Kind;
use crate::evidence::last_sync::{Cause, LastSync};
use crate::evidence::status::Status;
use crate::input::inputs::Inputs;
use crate::input::served::Served;
use crate::input::situation::{Around, Memory, Situation};
use crate::replay::{self, ReplayError};
use crate::report::explanation::Explanation;
use crate::report::group::is_delayed;
use crate::sentences::steps::steps;
use crate::sentences::{answer, observed};
use crate::state::State;
use crate::statement::Id;
use crate::view::View;

/// What a record has added to a situation.
pub(super) struct Known {
    /// Whether later syncs have made recommendations that the record lacks.
    is_old: bool,
}

/// Takes the flags of a record, and its history if the next sync depends on no later one.
pub(super) fn learn(situation: &mut Situation, record: &DecisionRecord) -> Option<Known> {
    let (_, inputs, verdict) = replay::recorded(record).ok()?;
    situation.controller.settings = record.inputs.as_ref()?.settings.clone();
    let age = situation.now.since(inputs.now);
    if age.0 < 0 {
        return Some(Known { is_old: true });
    }
    let is_old = age.0 > situation.sync_period().0 + 1000;
    let held = Some(Hold::StabilizationWindow);
    let size = situation.scale.as_ref().ok().map(|one| one.spec.replicas);
    let was_held = verdict.outcome.hold == held && verdict.to == size;
    let before = std::mem::replace(
        &mut situation.memory,
        Memory::Known(verdict.outcome.history),
    );
    // A running controller only keeps the first of the syncs that a window holds. The others can't make it last longer.
    if is_old && !(was_held && Inputs::new(situation).decide().outcome.hold == held) {
        situation.memory = before;
    }
    Some(Known { is_old })
}

impl Known {
    pub(super) fn apply(self, report: &mut Report) {
        // The sync period is the one flag that a record doesn't have.
        report.assumed.retain(|flag| flag.contains("sync-period"));
        if self.is_old {
            let changes = &mut report.explanation.changes;
            changes.retain(|change| change.kind != Kind::Time);
            report.assumed.clear();
        }
    }
}

impl Report {
    /// Explains a decision of the past.
    ///
    /// # Errors
    /// The record has no inputs that this version can read.
    pub fn recorded(record: &DecisionRecord) -> Result<Self, ReplayError> {
        let (mut hpa, inputs, verdict) = replay::recorded(record)?;
        hpa.status = raise::status(&verdict.outcome.status, &hpa.spec, &hpa.status);

        let scale = inputs.scale.clone().map(|scale| Scale {
            spec: ScaleSpec {
                replicas: scale.spec,
                ..ScaleSpec::default()
            },
            status: ScaleStatus {
                replicas: scale.status,
                ..ScaleStatus::default()
            },
            ..Scale::default()
        });
        let situation = Situation {
            now: Instant(record.at_ms),
            hpa,
            controller: Controller {
                settings: inputs.policy.settings.clone(),
                ..Controller::default()
            },
            memory: Memory::Known(inputs.history.clone()),
            scale,
            pods: Vec::new(),
            served: Served::default(),
            around: Around::default(),
        };

        let status = Status::new(&situation.hpa, &situation.controller.settings);
        if let Some(past) = Past::overridden(&status) {
            return Ok(past.report(&situation));
        }

        let mut last = LastSync::new(&status);
        let view = View::new(&situation, &inputs, &verdict);
        if view.stabilized.is_some_and(|one| one.held.is_some()) {
            last.causes.insert(Cause::Window);
        }
        last.possible.clear();
        last.fitting_tolerance = None;

        // A record has the sums of the pods, but not the pods that a failure is about.
        let (answer, steps) = if verdict.outcome.error.is_some() {
            (observed::answer(&status, &last), observed::steps(&status))
        } else {
            (answer::past(&view), steps(&view))
        };
        let answer = answer.also(is_delayed(&view), Id::ScaleUpDelayed);
        let explanation = Explanation::with(&situation, None, answer, steps);
        let mut report = Self::around(Explanation {
            from: last.from,
            to: last.to,
            hold: verdict.outcome.hold.map(Hold::id),
            state: State::observed(&status, &last).min(explanation.state),
            ..explanation
        });

        report.last_sync = Some(last);
        Ok(report)
    }
}
