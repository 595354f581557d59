//! The warnings about a scale-down that waits for busy pods, or removes them.

use flyball_core::decide::Decision;
use flyball_core::options::busy::waited_for_busy_pods;
use flyball_core::policy::Policy;
use flyball_core::time::{Instant, Span};
use flyball_hpa::pod_load::ProtectedPods;

use super::choice::Choice;
use super::{ListedPods, TargetPods, not_marked};
use crate::events::event::Event;
use crate::sync::report::SyncReport;

/// A scale-down has waited long after this time, or after a quarter of `busy-timeout`.
const LONG_WAIT: Span = Span::seconds(300);
/// Workers that keep taking new jobs never become idle.
const ADVICE: &str = "if a pod runs many jobs at once, remove busy-above, and let jobs end within \
    terminationGracePeriodSeconds; if it runs only one, scale on a metric that also counts running jobs";
const NO_MARKS: &str = "the controller does not mark pods, so a scale-down waits until no pod is busy; \
    start it with --idle-pods-first (in the chart: idlePodsFirst.enabled)";

impl TargetPods<'_> {
    /// Warns if loads are unknown, or if busy pods hold the workload far above its recommendation.
    pub(crate) fn warn_about_loads(
        &self,
        decision: &Decision,
        policy: &Policy,
        report: &mut SyncReport,
    ) {
        self.remind(self.loads.warning(), report);
        self.remind(self.held_far_above(decision, policy), report);
    }

    /// Says why no pod can go, although enough are idle for a scale-down to `wanted`. A rollout is no reason for a warning.
    pub(crate) fn warn_about_obstacle(
        &self,
        listed: &ListedPods,
        wanted: i32,
        report: &mut SyncReport,
    ) {
        let why = match &listed.pods {
            Ok(_) if !self.reader.marker.may_mark => Some(NO_MARKS.to_owned()),
            Ok(pods) => {
                let choice =
                    Choice::new(pods, |pod| self.loads.of(&pod.name), self.replicas, wanted);
                choice.obstacle.map(|why| why.to_string())
            }
            Err(why) => Some(why.clone()),
        };

        self.remind(why.as_deref().map(not_marked), report);
    }

    /// Warns if the scale-down `to` this replica count, which was written, leaves fewer replicas than there are protected pods.
    pub(crate) fn warn_if_removed(&self, to: i32, policy: &Policy, report: &mut SyncReport) {
        let protected = self.protected().unwrap_or_default();
        if to >= self.replicas.min(protected.total()) {
            return;
        }

        let ProtectedPods { busy, unknown } = protected;
        let (pods, advice) = if to < busy {
            (format!("{} of {busy} busy pods", busy - to), ADVICE)
        } else {
            let pods = format!(
                "{} of {unknown} pods whose load is unknown",
                protected.total() - to
            );
            (pods, "the warning FailedGetPodLoad has the cause")
        };
        let why = if to == policy.replicas_max {
            "maxReplicas allows no more".to_owned()
        } else {
            format!("busy-timeout has passed; {advice}")
        };

        let message = format!("the scale-down to {to} removes {pods}, because {why}");
        self.actor.emit(
            &self.reader.hpa,
            Event::warning("BusyPodsRemoved", message),
            report,
        );
    }

    fn held_far_above(&self, decision: &Decision, policy: &Policy) -> Option<Event> {
        let option = self.reader.order.busy?;
        let timeout = Span(option.timeout_ms);
        let now = Instant(self.actor.clock.now_ms());
        let waited = waited_for_busy_pods(decision, now)?;
        let is_over = option.has_own_timeout && waited >= timeout;
        let is_long = waited >= LONG_WAIT.min(Span(timeout.0 / 4)) && !is_over;

        let busy = self.protected()?.busy;
        let recommended = decision.recommendation.as_ref()?.replicas;
        let needed = recommended.max(policy.min());
        let is_far_above = busy - needed >= needed.max(2);

        (is_long && is_far_above).then(|| {
            let message =
                format!("{busy} pods are busy, but the metrics recommend {recommended}; {ADVICE}");
            Event::warning("ScaleDownHeldByBusyPods", message)
        })
    }

    fn remind(&self, warning: Option<Event>, report: &mut SyncReport) {
        if let Some(warning) = warning.filter(|one| self.reader.is_due(one)) {
            self.actor.emit(&self.reader.hpa, warning, report);
        }
    }
}
