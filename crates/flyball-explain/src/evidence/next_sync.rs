//! What the next sync will do with the newest values. Without the controller's history that can be a range of sizes.

use flyball_core::behavior::bounds::Limit;
use flyball_core::behavior::stabilize::Held;
use flyball_core::history::{History, Recommendation};
use flyball_core::step::Hold;
use flyball_core::time::{Instant, Span};
use serde::Serialize;

use crate::evidence::last_sync::{Cause, LastSync};
use crate::evidence::status::{End, Status};
use crate::evidence::witness::{Steps, history};
use crate::input::inputs::{Inputs, Verdict};
use crate::input::situation::{Memory, Situation};

/// The next sync, if pods and metrics stay as they were read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct NextSync {
    /// The size before it.
    pub from: i32,
    /// The size after it; `None` if that depends on earlier syncs that are not known.
    pub to: Option<i32>,
    /// The smallest size that it can give.
    pub at_least: i32,
    /// The largest size that it can give.
    pub at_most: i32,
}

/// The next sync, and one decision that leads to it. There is no size if the scale can't be read.
pub(crate) fn predict(
    situation: &Situation,
    status: &Status<'_>,
    last: Option<&LastSync>,
) -> (Inputs, Verdict, Option<NextSync>) {
    let mut inputs = Inputs::new(situation);
    let is_unknown = matches!(situation.memory, Memory::Unknown);
    if is_unknown {
        let size = inputs.scale.as_ref().ok().map(|scale| scale.spec);
        inputs.history = history(size, Steps::None, just_before(situation));
    }

    let mut verdict = inputs.decide();
    let Some((from, to)) = verdict.from.zip(verdict.to) else {
        return (inputs, verdict, None);
    };

    let mut sizes = vec![to];
    if is_unknown {
        let mut other = inputs.clone();
        for history in histories(situation, status, last, from) {
            other.history = history;
            sizes.extend(other.size());
        }

        // A window is no cause if the replica count is the same without it.
        other.history = history(None, Steps::None, situation.now);
        if verdict.outcome.hold == Some(Hold::StabilizationWindow) && other.size() == Some(to) {
            verdict = other.decide();
            inputs = other;
        }
    }

    let at_least = sizes.iter().copied().min().unwrap_or(to);
    let at_most = sizes.iter().copied().max().unwrap_or(to);
    let next = NextSync {
        from,
        to: (at_least == at_most).then_some(to),
        at_least,
        at_most,
    };
    (inputs, verdict, Some(next))
}

/// The latest time of an earlier sync.
const fn just_before(situation: &Situation) -> Instant {
    situation.now.minus(Span(1))
}

/// The histories that give the smallest and the largest size that the status doesn't rule out.
fn histories(
    situation: &Situation,
    status: &Status<'_>,
    last: Option<&LastSync>,
    size: i32,
) -> Vec<History> {
    let now = situation.now;
    let period = situation.sync_period();
    let mut recommended = vec![None, Some(size)];
    if can_remember_more(status, last, size) {
        recommended.push(Some(i32::MAX));
    }

    let mut steps = vec![Steps::None];
    if has_recent_steps(situation, status) || was_held_by_policy(status) {
        steps.extend([true, false].map(Steps::Spent));
        steps.extend([true, false].map(Steps::Undone));
    }

    // The last sync was a period before the next one; the second period is for syncs that are late.
    let known = Recommendation {
        replicas: size,
        at: now.minus(period).minus(period),
    };
    let known = last
        .is_some_and(|last| has_asked_for(status, last, size))
        .then_some(known);

    let mut histories = Vec::new();
    for made in recommended {
        for steps in &steps {
            let mut history = history(made, *steps, just_before(situation));
            history
                .recommendations
                .get_or_insert_default()
                .extend(known);
            histories.push(history);
        }
    }
    histories
}

/// Whether the last sync has recommended this size, or more than `maxReplicas` if that is the size.
fn has_asked_for(status: &Status<'_>, last: &LastSync, size: i32) -> bool {
    let is_asked = match status.limit() {
        Some(Limit::Nothing) => true,
        Some(Limit::Max) => status.max == Some(size),
        _ => false,
    };
    status.end() == End::Kept(None) && last.to == Some(size) && is_asked
}

/// Whether a window can hold a recommendation above this size. A sync that was not limited would have followed it.
fn can_remember_more(status: &Status<'_>, last: Option<&LastSync>, size: i32) -> bool {
    match last {
        Some(last) if status.end() != End::Unknown => {
            let is_free = matches!(status.limit(), Some(Limit::Nothing | Limit::Min));
            // What the scale-up window has delayed applies at once if a user then removes `behavior`.
            let is_pending = matches!(status.end(), End::Unwritten | End::Kept(Some(Held::Up)));
            last.to != Some(size) || !is_free || is_pending
        }
        Some(last) if last.has(Cause::Failure) => true,
        _ => !status.is_blank() && status.desired != Some(size),
    }
}

/// Then there was a recent change, even if `lastScaleTime` lacks it because the status could not be written.
fn was_held_by_policy(status: &Status<'_>) -> bool {
    status.policy.behavior.is_some()
        && matches!(status.end(), End::Kept(_))
        && matches!(status.limit(), Some(Limit::UpRate | Limit::DownRate))
}

/// Whether the last change of the size can be within the period of a policy at the next sync.
fn has_recent_steps(situation: &Situation, status: &Status<'_>) -> bool {
    let (Some(behavior), Some(time)) = (&status.policy.behavior, status.hpa.status.last_scale_time)
    else {
        return false;
    };
    let longest = behavior.up.longest_period();
    let longest = longest.max(behavior.down.longest_period());
    // The status has whole seconds.
    let age = situation
        .now
        .since(Instant(time.millis()).plus(Span::seconds(1)));
    age.max(situation.sync_period()) < longest
}
