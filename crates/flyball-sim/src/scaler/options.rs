//! The options in the annotations of a simulated autoscaler.

use flyball_api::options::Annotated;
use flyball_core::decide::{Decider, Decision, decide_with};
use flyball_core::history::History;
use flyball_core::metric::Metric;
use flyball_core::options::{InForce, apply};
use flyball_core::policy::Policy;
use flyball_core::safer::{SaferRule, SaferRules, container_present};
use flyball_core::snapshot::Snapshot;
use flyball_core::step::Recorder;
use flyball_core::time::{Instant, Span};
use flyball_hpa::options::{add_rules, in_force, same_until};
use flyball_hpa::pod_load::ProtectedPods;

use crate::clock::start_time;
use crate::world::{Autoscaler, START, World};

/// The options of an autoscaler that has some.
pub(super) struct Options {
    /// With its safer rules.
    policy: Policy,
    annotated: Annotated,
    /// Whether the target ignores deletion costs, so that no pod can go while one is busy.
    is_stateful_set: bool,
    /// From the time of the run to that of the options.
    shift: Span,
    in_force: InForce,
    /// When `in_force` has to be found again.
    until: Instant,
}

impl Options {
    pub(super) fn of(autoscaler: &Autoscaler) -> Option<Box<Self>> {
        let annotated = autoscaler.options();
        if annotated == Annotated::default() {
            return None;
        }
        let mut policy = autoscaler.policy.clone();
        add_rules(&mut policy.settings, &annotated);
        let start = start_time(&autoscaler.hpa, autoscaler.keda.as_deref(), &annotated);
        Some(Box::new(Self {
            policy,
            annotated,
            is_stateful_set: autoscaler.hpa.spec.scale_target_ref.kind == "StatefulSet",
            shift: Instant(start.timestamp().as_millisecond()).since(START),
            in_force: InForce::default(),
            until: Instant(i64::MIN),
        }))
    }

    /// Follows an edit of the spec. The safer rules stay.
    pub(super) fn edit(&mut self, policy: &Policy) {
        self.policy = Policy {
            settings: self.policy.settings.clone(),
            ..policy.clone()
        };
    }

    pub(super) const fn policy(&self) -> &Policy {
        &self.policy
    }

    /// The decision after the options.
    pub(super) fn decide<R: Recorder>(
        &mut self,
        decider: &mut Decider,
        voice: &mut R,
        snapshot: &Snapshot<'_>,
        history: &History,
        protected: Option<ProtectedPods>,
    ) -> Decision {
        let now = snapshot.now.plus(self.shift);
        if now >= self.until || protected.is_some() {
            let options = in_force(&self.annotated, now, protected.map(ProtectedPods::total));
            let protected = protected.unwrap_or_default();
            let keeps_all = self.is_stateful_set && protected.total() > 0;
            self.in_force = options
                .with_unknown_pods(protected.unknown)
                .with_safe_replicas(keeps_all.then_some(i32::MAX));
            self.until = same_until(&self.annotated, now);
            if !R::STATUS {
                self.in_force.safer = SaferRules::default();
            }
        }
        let decision = decide_with(decider, voice, &self.policy, snapshot, history);
        apply(decision, &self.policy, snapshot, &self.in_force)
    }
}

/// The `selected` workloads whose pods are counted for a metric. The other two rules about pods are
/// in `faults`.
pub(super) fn counted(
    world: &World,
    target: usize,
    selected: &[usize],
    metric: &Metric,
    rules: SaferRules,
) -> Vec<usize> {
    let counts = |index: &usize| {
        let has = |name| container_present::has(&world.workloads[*index].requests, name);
        let is_foreign = rules.has(SaferRule::CountOwnedPodsOnly) && *index != target;
        let lacks = rules.has(SaferRule::SkipPodsWithoutContainer)
            && !metric.container().is_none_or(|name| has(name));
        !is_foreign && !lacks
    };
    selected.iter().copied().filter(counts).collect()
}
