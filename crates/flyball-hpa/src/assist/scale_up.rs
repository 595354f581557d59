//! Which scale-ups assist mode leaves to the built-in controller, because making them early would harm the workload.
//! The controller and the simulator both use these rules.

use flyball_core::metric::{Aim, Source};
use flyball_core::outcome::Recommended;
use flyball_core::step::Hold;
use flyball_core::time::{Instant, Span};

/// The replica count for an early scale-up, if a sync would scale `from` this count to `decided`.
pub fn due_scale_up(from: i32, decided: i32, best: &Recommended) -> Option<i32> {
    // Within the tolerance, an `AverageValue` target recommends the existing pods, which include the surge of a rollout.
    if best.hold == Some(Hold::InsideTolerance) {
        return None;
    }

    // Without `behavior`, an earlier recommendation can raise the replica count. The built-in controller may never have seen that one.
    Some(decided.min(best.replicas)).filter(|to| *to > from)
}

/// The longest usual time between two syncs of the built-in controller, which can be a little late.
pub fn longest_gap(built_in: Span) -> Span {
    Span(built_in.0 + built_in.0 / 3)
}

/// The recent scale-ups of one workload, which show whether the next one belongs to a series.
#[derive(Debug, Default)]
pub struct ScaleUpSeries {
    /// The last scale-up by any controller.
    grown_at: Option<Instant>,
    /// The last recommendation, and the last one before that scale-up.
    recommended: i32,
    grown_for: i32,
}

impl ScaleUpSeries {
    /// Records a scale-up by any controller.
    pub fn grown(&mut self, now: Instant) {
        self.grown_at = Some(now);
        self.grown_for = self.recommended;
    }

    /// Whether a sync for `best` could scale up in addition to the periodic syncs of the built-in controller, whose period is `built_in`.
    ///
    /// Each sync multiplies the ready pods by the ratio of a `Value` target, so more syncs give more pods for the same value.
    /// Only the first scale-up of a series may come early. The same is true of a `Pods` metric whose recommendation grows with the pods.
    /// That includes times when no scale-up is due, because more pods can become ready before the sync.
    pub fn would_compound(&mut self, best: &Recommended, built_in: Span, now: Instant) -> bool {
        self.recommended = best.replicas;

        // Up to a tenth more may be noise.
        let has_grown = best.replicas > self.grown_for.saturating_add(self.grown_for / 10);
        let multiplies = best
            .metric
            .as_ref()
            .is_some_and(|metric| match metric.source {
                Source::Pods { .. } => has_grown,
                _ => matches!(metric.aim(), Aim::Value(_)),
            });

        multiplies
            && best.hold != Some(Hold::InsideTolerance)
            && self
                .grown_at
                .is_some_and(|at| now.since(at) < longest_gap(built_in))
    }
}
