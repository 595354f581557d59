//! The options of one autoscaler, as steps after the decision. They never change a step of the
//! decision, only the replica count that it ends with. Without an option, a decision stays as it
//! is.
//!
//! ```text
//! decide ──► schedule ─► fallback ─► busy pods ─► hold ─► pause ──► (write) ──► conclude
//! ```
//!
//! An option's timer is the transition time of a condition in the status. So every record has it,
//! and it survives a restart of the controller.
//!
//! **Invariant:** no option writes a replica count outside `minReplicas` and `maxReplicas`, or
//! changes a target that a user has set to zero.

pub mod busy;
mod conditions;
mod fallback;
mod hold;
pub mod messages;
mod minimum;
mod pause;

use crate::decide::{Decision, Pass};
use crate::failure::ScaleProblem;
use crate::message::{Message, RescaleReason};
use crate::needs::{Needs, needs};
use crate::outcome::{Effect, Outcome, WriteResult};
use crate::policy::Policy;
use crate::safer::SaferRules;
use crate::snapshot::{ScaleView, Snapshot};
use crate::step::Silent;
use crate::time::Instant;
use busy::Busy;
pub use conditions::{
    METRICS_FAILING, OVERRIDDEN, Override, PODS_BUSY, SAFER_RULES, is_memory, overridden,
};
pub use fallback::Fallback;
pub use hold::HeldReplicas;
pub use minimum::Minimum;
pub use pause::Pause;

/// The options of an autoscaler at the time of one sync. The default has none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct InForce {
    /// The autoscaler's own safer rules, for its status. They act through the settings of the
    /// policy.
    pub safer: SaferRules,
    /// What the schedule requires now.
    pub minimum: Option<Minimum>,
    /// The replica count for metrics that fail.
    pub fallback: Option<Fallback>,
    /// The busy pods, if a scale-down waits for them.
    pub busy: Option<Busy>,
    /// What takes the place of an option that can't work.
    pub held: Option<HeldReplicas>,
    /// A pause that has not ended.
    pub pause: Option<Pause>,
}

/// The replica count on its way through the options.
struct Size {
    /// Before the sync.
    from: i32,
    /// After the options so far.
    to: i32,
    /// The last option that has changed `to`, and what it requires.
    changed: Option<(Override, String)>,
    /// What the other options require.
    unchanged: Vec<String>,
}

impl Size {
    fn set(&mut self, to: i32, by: Override, text: String) {
        if to == self.to {
            self.unchanged.push(text);
        } else {
            self.to = to;
            let earlier = self.changed.replace((by, text));
            self.unchanged.extend(earlier.map(|(_, text)| text));
        }
    }

    /// Raises the replica count to `least`, as far as `maxReplicas` allows. As with `minReplicas`,
    /// no window or policy delays that.
    fn raise(&mut self, least: i32, policy: &Policy, by: Override, text: String) {
        let to = if self.to < least.min(policy.replicas_max) {
            least.max(policy.min()).min(policy.replicas_max)
        } else {
            self.to
        };
        self.set(to, by, text);
    }
}

/// The decision after the options. `policy` and `snapshot` are those that it was made of.
pub fn apply(
    mut decision: Decision,
    policy: &Policy,
    snapshot: &Snapshot<'_>,
    options: &InForce,
) -> Decision {
    let conditions = &mut decision.status.conditions;
    let scale = match &snapshot.scale {
        _ if *options == InForce::default() => None,
        Ok(scale) if needs(policy, scale, snapshot.previous) != Needs::NothingPaused => {
            Some(*scale)
        }
        Ok(_) | Err(ScaleProblem::Taken(_)) => None,
        // One failed read must not restart the time of a fallback.
        Err(_) => {
            conditions::remove(conditions, OVERRIDDEN);
            return decision;
        }
    };
    let Some(scale) = scale else {
        conditions::remove_all(conditions);
        return decision;
    };

    let decided = decision.scale_to.unwrap_or(scale.spec);
    let mut size = Size {
        from: scale.spec,
        to: decided,
        changed: None,
        unchanged: Vec::new(),
    };
    let now = snapshot.now;

    conditions::report_rules(&mut decision, options.safer, now);
    minimum::apply(options.minimum.as_ref(), policy, &mut size);
    let fallback = fallback::apply(options.fallback, policy, &mut decision, now, &mut size);
    busy::apply(options.busy, policy, &mut decision, now, &mut size);
    hold::apply(options.held.as_ref(), policy, &mut size);
    pause::apply(options.pause.as_ref(), &mut size);

    if let Some(replicas) = fallback {
        let kept = replicas.max(size.from).min(size.to);
        fallback::recommend(&mut decision, policy, kept, now);
    }
    conditions::report_size(&mut decision, &size, decided, now);

    if size.to == decided {
        return decision;
    }
    resized(decision, policy, snapshot, scale, size.to)
}

/// The decision with another replica count.
fn resized(
    mut decision: Decision,
    policy: &Policy,
    snapshot: &Snapshot<'_>,
    scale: ScaleView,
    to: i32,
) -> Decision {
    decision.scale_to = None;
    decision.hold = None;

    // Without metrics, the sync would have ended with a write of the status. Now it goes on, and
    // `conclude` writes the status after the scale.
    let effects = &mut decision.effects;
    effects.retain(|effect| !matches!(effect, Effect::PatchStatus(_)));

    let mut pass = Pass {
        policy,
        snapshot,
        recorder: &mut Silent,
        decision,
        slots: Vec::new(),
    };
    pass.settle(scale, to, RescaleReason::Nothing);
    pass.decision
}

/// [`crate::conclude::conclude()`] for the result of [`apply`]. The event about a new replica count names the
/// option that chose it.
pub fn conclude(decision: Decision, write: &WriteResult, now: Instant) -> Outcome {
    let mut outcome = crate::conclude::conclude(decision, write, now);
    let Some((_, why)) = overridden(&outcome.status.conditions) else {
        return outcome;
    };
    for effect in &mut outcome.effects {
        let Effect::Emit(event) = effect else {
            continue;
        };
        let text = match &event.message {
            Message::Rescaled { replicas, .. } => format!("New size: {replicas}; reason: {why}"),
            Message::RescaleFailed {
                replicas, error, ..
            } => format!("New size: {replicas}; reason: {why}; error: {error}"),
            _ => continue,
        };
        event.message = Message::Verbatim(text.into());
    }
    outcome
}
