//! Computes when a pod reaches each stage of its life, from the annotations of the pod and its
//! workload.

use flyball_api::time::UnixMs;
use serde_json::Value;

use super::super::object::{created_ms, ready_since, text};
use super::number::number_of;
use super::pace::Pace;
use super::place::placed_ms;

/// The stage of a pod's life.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Stage {
    /// Bound to the node; its containers are being created.
    Scheduled,
    /// Containers run.
    Running,
    /// Takes load.
    Ready,
    /// Its containers have ended, successfully or not.
    Ended,
}

/// When a pod reaches each stage. While its readiness probe fails, it is back in the stage Running.
pub(super) struct Times {
    stages: Vec<(Stage, UnixMs)>,
    pub(super) end: End,
}

/// What happens to a pod whose containers end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum End {
    /// Its containers are restarted again and again.
    CrashLoop,
    /// The pod has failed.
    Failed,
    /// All containers have ended successfully.
    Succeeded,
}

impl End {
    /// The phase of the pod, and the reason for which it is not ready.
    pub(super) fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::CrashLoop => ("Running", "ContainersNotReady"),
            Self::Failed => ("Failed", "PodFailed"),
            Self::Succeeded => ("Succeeded", "PodCompleted"),
        }
    }
}

impl Times {
    /// `phase` is the value of the annotation `flyball.dev/phase`.
    pub(super) fn of(pod: &Value, pace: &Pace, phase: &str) -> Self {
        let number = number_of(pod).unwrap_or(0);
        let waits = pace.waits(number);
        let placed = placed_ms(pod).unwrap_or_else(|| created_ms(pod));
        let scheduled = placed.saturating_add(waits.pending_ms);
        let running = scheduled.saturating_add(waits.start_ms);

        let restarts = matches!(text(pod, "/spec/restartPolicy"), "" | "Always");
        let end = match phase {
            "Failed" if !restarts => End::Failed,
            "Succeeded" if !restarts => End::Succeeded,
            _ => End::CrashLoop,
        };
        let last = if matches!(phase, "Failed" | "Succeeded") {
            Stage::Ended
        } else {
            Stage::Ready
        };

        let mut stages = Vec::new();
        if phase != "Pending" {
            stages.extend([(Stage::Scheduled, scheduled), (Stage::Running, running)]);
            let started = waits
                .ready_ms
                .map(|ready_ms| running.saturating_add(ready_ms));
            if let Some(started) = ready_since(pod).or(started) {
                let ready = pace.odd().ready_from(number, started);
                stages.push((last, ready));

                let outages = pace.odd().outages_of(number).iter();
                let later = outages.filter(|outage| last == Stage::Ready && outage.start > ready);
                stages.extend(later.flat_map(|outage| {
                    [(Stage::Running, outage.start), (Stage::Ready, outage.end)]
                }));
            }
        }

        Self { stages, end }
    }

    /// The last stage reached, and when.
    pub(super) fn reached(&self, now_ms: UnixMs) -> Option<(Stage, UnixMs)> {
        self.stages
            .iter()
            .rev()
            .find(|(_, at)| *at <= now_ms)
            .copied()
    }

    pub(super) fn after(&self, now_ms: UnixMs) -> Option<UnixMs> {
        self.stages
            .iter()
            .map(|(_, at)| *at)
            .find(|at| *at > now_ms)
    }

    pub(super) fn at(&self, stage: Stage) -> UnixMs {
        self.stages
            .iter()
            .find(|(known, _)| *known == stage)
            .map_or(0, |(_, at)| *at)
    }
}

/// A number of seconds, which may have a fraction, in milliseconds; `None` if it is negative,
/// infinite or not a number.
pub(super) fn milliseconds(seconds: &str) -> Option<i64> {
    flyball_api::simulation::values::parse_seconds(seconds).ok()
}
