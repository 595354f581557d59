//! From a recommendation to an allowed replica count: stabilization window, rate policies,
//! `minReplicas` and `maxReplicas`; with and without `spec.behavior`.

use crate::condition::{ConditionKind, ConditionState, Statement};
use crate::history::History;
use crate::message::{Message, Reason};
use crate::policy::Policy;
use crate::step::{Recorder, Step, record};
use crate::time::Instant;

pub mod bounds;
pub mod rate;
pub mod stabilize;

use bounds::Limited;
use stabilize::Stabilized;

/// The replica count after windows, policies and bounds, and what the two conditions report about
/// it.
#[derive(Clone, Debug, PartialEq)]
pub struct Normalized {
    /// The allowed replica count.
    pub replicas: i32,
    /// After the windows, before policies and bounds.
    pub stabilized: Stabilized,
    /// Which policy or bound limited the replica count, if any.
    pub limited: Limited,
}

/// Applies windows, policies and bounds to one recommendation and records it in `history`.
/// Upstream: horizontal.go `normalizeDesiredReplicas` and `normalizeDesiredReplicasWithBehaviors`,
/// 1.37.2.
pub fn normalize(
    policy: &Policy,
    history: &mut History,
    current: i32,
    proposed: i32,
    (now, recorder): (Instant, &mut impl Recorder),
) -> Normalized {
    let (stabilized, limited) = match &policy.behavior {
        None => {
            let window = policy.settings.downscale_window;
            let stabilized = stabilize::without_behavior(history, window, proposed, now);
            let range = bounds::Range {
                min: policy.min(),
                max: policy.replicas_max,
            };
            let limit = bounds::GrowthLimit::default();
            (
                stabilized,
                bounds::without_behavior(range, limit, current, stabilized.replicas),
            )
        }
        Some(behavior) => {
            let windows = stabilize::Windows::of(behavior, policy.settings.downscale_window);
            let sizes = stabilize::Sizes { current, proposed };
            let stabilized = stabilize::with_behavior(history, windows, sizes, now);
            let rate = rate::Rate::new(policy, behavior, history, now);
            (stabilized, rate.limit(current, stabilized.replicas))
        }
    };

    record!(
        recorder,
        Step::Stabilized {
            proposed,
            stabilized,
        }
    );
    record!(
        recorder,
        Step::Limited {
            stabilized: stabilized.replicas,
            limited,
        }
    );

    Normalized {
        replicas: limited.replicas,
        stabilized,
        limited,
    }
}

impl Normalized {
    /// The condition `AbleToScale`: which window, if any, replaced the recommendation.
    pub(crate) fn able_to_scale(&self) -> Statement {
        let (reason, message) = match self.stabilized.held {
            None => (Reason::ReadyForNewScale, Message::ReadyForNewScale),
            Some(stabilize::Held::Up) => (Reason::ScaleUpStabilized, Message::ScaleUpStabilized),
            Some(stabilize::Held::Down) => {
                (Reason::ScaleDownStabilized, Message::ScaleDownStabilized)
            }
        };
        Statement::holds(ConditionKind::AbleToScale, reason, message)
    }

    /// The condition `ScalingLimited`: which policy or bound, if any, limited the replica count.
    pub(crate) fn scaling_limited(&self) -> Statement {
        let (reason, message) = self.limited.by.say();
        Statement {
            kind: ConditionKind::ScalingLimited,
            state: if self.replicas == self.stabilized.replicas {
                ConditionState::False
            } else {
                ConditionState::True
            },
            reason,
            message,
        }
    }
}
