//! Says in one event what Flyball has decided about a scale-down. The status can't, because it belongs to the built-in controller.

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::options::overridden;
use flyball_core::outcome::{Action, Outcome};
use flyball_core::step::Hold;
use flyball_core::time::{Instant, Span};
use flyball_hpa::assist::scale_down::{SCALE_DOWN_MANAGED, SCALE_DOWN_NOT_MANAGED};

use crate::assist::Assistant;
use crate::cache::hpa_cache::key_of;
use crate::events::event::{Event, EventType};
use crate::sync::act::regarding;
use crate::sync::scale_down_memory::StaleStatus;

/// The least and the most time between two writes of the event. Its age shows `flyball doctor` whether Flyball still runs.
const CHANGE_AFTER: Span = Span::seconds(15);
const RENEW_AFTER: Span = Span::seconds(120);

/// Why Flyball makes no decision.
#[derive(Clone, Copy)]
pub(super) enum ScaleDownObstacle<'a> {
    Paused,
    NeverSynced,
    UnknownScaledObject,
    /// With the length of the pause.
    Undone(Span),
    /// With the message of the condition.
    BuiltInFails(&'a str),
    /// With the error of the last sync.
    Failing(&'a str),
    Stale(StaleStatus),
}

pub(super) struct ScaleDownReporter {
    shared: Arc<Assistant>,
    last: Option<(Event, Instant)>,
}

impl ScaleDownReporter {
    pub(super) fn new(shared: Arc<Assistant>) -> Self {
        Self { shared, last: None }
    }

    /// The recommendation `is_exact` unless the status has taken the place of a read.
    pub(super) fn decided(
        &mut self,
        hpa: &HorizontalPodAutoscaler,
        outcome: &Outcome,
        is_exact: bool,
    ) {
        let from = outcome.status.current;
        let what = match (outcome.action, from) {
            _ if !outcome.settled => "does not scale".to_owned(),
            (Action::None, 1) => "keeps 1 replica".to_owned(),
            (Action::None, _) => format!("keeps {from} replicas"),
            _ => format!("has scaled from {from} to {}", outcome.status.desired),
        };

        self.send(hpa, managed(&what, &reason(outcome, is_exact)));
    }

    pub(super) fn stopped(
        &mut self,
        hpa: &HorizontalPodAutoscaler,
        obstacle: ScaleDownObstacle<'_>,
    ) {
        let event = match obstacle {
            ScaleDownObstacle::Paused => managed("does not scale", "the ScaledObject is paused"),
            ScaleDownObstacle::NeverSynced => managed(
                "does not scale",
                "it waits for the first sync of the built-in controller",
            ),
            ScaleDownObstacle::UnknownScaledObject => not_managed(
                "the ScaledObject can't be read, and may be paused; check that Flyball may list scaledobjects.keda.sh",
            ),
            ScaleDownObstacle::Undone(pause) => not_managed(&format!(
                "a user or a tool resets its writes, so it makes no scale-down for {} minutes; follow the advice in the event ScaleUndone",
                pause.whole_seconds() / 60
            )),
            ScaleDownObstacle::BuiltInFails(why) => {
                not_managed(&format!("the built-in controller fails: {why}"))
            }
            ScaleDownObstacle::Failing(why) => not_managed(&format!("its syncs fail: {why}")),
            ScaleDownObstacle::Stale(StaleStatus::SpecKeepsChanging) => not_managed(
                "the metrics or the windows in the spec keep changing, so the HPA's status may be about an earlier spec; \
                 `kubectl get hpa -o yaml --show-managed-fields` shows the clients that write it",
            ),
            ScaleDownObstacle::Stale(StaleStatus::HpaKeepsChanging) => not_managed(
                "another client writes the HPA so often that the built-in controller can't write its status; \
                 `kubectl get hpa -o yaml --show-managed-fields` shows that client",
            ),
            ScaleDownObstacle::Stale(StaleStatus::NoNewStatus) => not_managed(
                "the HPA's status has not changed since the metrics began to recommend fewer pods; look for the event \
                 FailedUpdateStatus, and check that kube-controller-manager runs, and that Flyball has the same tolerance",
            ),
        };

        self.send(hpa, event);
    }

    fn send(&mut self, hpa: &HorizontalPodAutoscaler, event: Event) {
        let gauge = &self.shared.reconciler.monitor.scale_downs;
        gauge.set_managed(&key_of(hpa), event.event_type == EventType::Normal);

        let now = self.shared.now();
        let is_due = self.last.as_ref().is_none_or(|(last, at)| {
            let wait = if *last == event {
                RENEW_AFTER
            } else {
                CHANGE_AFTER
            };
            now.since(*at) >= wait
        });
        if is_due {
            self.shared.recorder.record(&regarding(hpa), event.clone());
            self.last = Some((event, now));
        }
    }
}

fn reason(outcome: &Outcome, is_exact: bool) -> String {
    if let Some(error) = outcome.error.as_ref().filter(|_| !outcome.settled) {
        return error.to_string();
    }
    if let Some((_, message)) = overridden(&outcome.status.conditions) {
        return message.to_string();
    }

    let recommended = match (&outcome.recommendation, outcome.hold) {
        (Some(best), _) => best.replicas,
        (None, Some(Hold::Paused)) => {
            return "it does not start a workload that is at zero".to_owned();
        }
        (None, _) => return "the count was outside minReplicas and maxReplicas".to_owned(),
    };
    let limit = match outcome.hold {
        _ if outcome.action == Action::ScaleUp => ", so it adds pods again that it had removed",
        _ if recommended >= outcome.status.current => {
            return "the metrics recommend no scale-down".to_owned();
        }
        Some(Hold::StabilizationWindow) => ", but the stabilization window has not passed",
        Some(Hold::RateLimit) => ", but the scale-down policies allow no further step yet",
        Some(Hold::BoundMin) => ", but that is below the minimum",
        Some(Hold::Disabled) => ", but the built-in controller does not recommend a scale-down yet",
        _ if recommended < outcome.status.desired => {
            ", but the window, the policies or the minimum allow no more"
        }
        _ => "",
    };
    let at_most = if is_exact { "" } else { "at most " };
    format!("the metrics recommend {at_most}{recommended}{limit}")
}

fn managed(what: &str, why: &str) -> Event {
    Event {
        event_type: EventType::Normal,
        reason: SCALE_DOWN_MANAGED.to_owned(),
        message: format!("Flyball {what}: {why}"),
    }
}

fn not_managed(why: &str) -> Event {
    Event {
        event_type: EventType::Warning,
        reason: SCALE_DOWN_NOT_MANAGED.to_owned(),
        message: format!("Flyball can't scale down, because {why}"),
    }
}
