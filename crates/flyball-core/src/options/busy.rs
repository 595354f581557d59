//! A scale-down keeps as many replicas as the busy pods need. It never adds one.

use super::conditions::{self, PODS_BUSY, duration};
use super::messages::unknown_load;
use super::{InForce, Override, Size};
use crate::condition::ConditionState;
use crate::decide::Decision;
use crate::outcome::Fault;
use crate::policy::Policy;
use crate::step::Hold;
use crate::time::{Instant, Span};

/// The pods that a scale-down should wait for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Busy {
    /// `None` if they were not counted.
    pods: Option<i32>,
    /// How many of `pods` are kept only because their load is unknown.
    unknown: i32,
    /// With fewer replicas, a busy pod may be removed.
    safe_replicas: i32,
    timeout: Span,
    /// Whether the timeout also ends the wait for pods that report a job.
    ends_jobs: bool,
}

impl Busy {
    /// So many `pods` are busy. A scale-down waits for them at most for the time `timeout`.
    pub const fn new(pods: i32, timeout: Span) -> Self {
        Self {
            pods: Some(pods),
            unknown: 0,
            safe_replicas: pods,
            timeout,
            ends_jobs: true,
        }
    }

    /// For a sync that has not counted the busy pods, because it removes no pod anyway.
    pub const fn uncounted(timeout: Span) -> Self {
        Self {
            pods: None,
            unknown: 0,
            safe_replicas: 0,
            timeout,
            ends_jobs: true,
        }
    }

    /// The timeout then runs only while no pod reports a job, and the load of some is unknown.
    #[must_use]
    pub const fn until_jobs_end(mut self) -> Self {
        self.ends_jobs = false;
        self
    }

    /// Sets the lowest replica count that is sure to keep the busy pods. During a rollout, it can
    /// be higher than their number.
    #[must_use]
    pub fn with_safe_replicas(mut self, replicas: i32) -> Self {
        self.safe_replicas = self.safe_replicas.max(replicas);
        self
    }
}

impl InForce {
    /// The same options if the load of so many of the pods that a scale-down waits for is `unknown`.
    #[must_use]
    pub fn with_unknown_pods(mut self, unknown: i32) -> Self {
        if let Some(busy) = &mut self.busy {
            busy.unknown = unknown;
        }
        self
    }

    /// The same options if only `safe_replicas` are sure to keep the busy pods.
    #[must_use]
    pub fn with_safe_replicas(mut self, safe_replicas: Option<i32>) -> Self {
        if let Some((busy, replicas)) = self.busy.as_mut().zip(safe_replicas) {
            *busy = busy.with_safe_replicas(replicas);
        }
        self
    }
}

/// For how long a scale-down has waited for busy pods, if one does.
pub fn waited_for_busy_pods(decision: &Decision, now: Instant) -> Option<Span> {
    conditions::age(&decision.status.conditions, PODS_BUSY, now)
}

pub(super) fn apply(
    busy: Option<Busy>,
    policy: &Policy,
    decision: &mut Decision,
    now: Instant,
    size: &mut Size,
) {
    let conditions = &mut decision.status.conditions;
    let Some(busy) = busy else {
        return conditions::remove(conditions, PODS_BUSY);
    };

    let least = busy.safe_replicas.min(size.from).min(policy.replicas_max);
    let Some(pods) = busy.pods.filter(|_| least > size.to) else {
        // A failed read doesn't show that the scale-down is no longer due, so the time goes on.
        let mut computations = decision.computations.iter();
        if size.to == size.from && computations.any(|one| one.fault != Fault::None) {
            return;
        }

        // A scaling policy can split a scale-down over several syncs. The condition stays during
        // those, so that they don't wait again after the timeout.
        let is_over = conditions::age(conditions, PODS_BUSY, now) >= Some(busy.timeout);
        let recommended = decision.recommendation.as_ref().map(|best| best.replicas);
        let goes_on = match busy.pods {
            None => decision.hold == Some(Hold::RateLimit) && recommended < Some(size.from),
            Some(_) => recommended.is_some_and(|replicas| replicas.max(policy.min()) < least),
        };
        let is_policy = size.to < size.from || decision.hold == Some(Hold::RateLimit);
        if !(is_over && goes_on && is_policy) {
            conditions::remove(conditions, PODS_BUSY);
        }
        return;
    };

    let with_job = pods.saturating_sub(busy.unknown);
    let timeout = (busy.ends_jobs || with_job == 0).then_some(busy.timeout);
    let limit = |start: &str| {
        let wait = timeout.map(|time| format!("{start} waits for at most {}", duration(time)));
        wait.unwrap_or_default()
    };

    // After a long wait for jobs, a single failed read of the loads must not end them.
    let reason = if busy.ends_jobs || with_job > 0 {
        "TooFewIdlePods"
    } else {
        "LoadUnknown"
    };
    conditions::remove_unless(conditions, PODS_BUSY, reason);
    let message = format!("a scale-down would remove busy pods{}", limit("; it"));
    let waited = conditions::set(
        conditions,
        PODS_BUSY,
        ConditionState::True,
        reason,
        message,
        now,
    );

    if timeout.is_none_or(|timeout| waited < timeout) {
        let text = describe(with_job, busy.unknown, least) + &limit(", and a scale-down");
        size.raise(least, policy, Override::Busy, text);
    }
}

/// The pods for which a scale-down keeps these `replicas`, in words.
fn describe(busy: i32, unknown: i32, replicas: i32) -> String {
    let are_busy = match busy {
        1 => "1 pod is busy".to_owned(),
        _ => format!("{busy} pods are busy"),
    };
    let are_unknown = match unknown {
        1 => unknown_load("1 pod"),
        _ => unknown_load(&format!("{unknown} pods")),
    };
    let pods = match (busy, unknown) {
        (_, 0) => are_busy,
        (0, _) => are_unknown,
        _ => format!("{are_busy} and {are_unknown}"),
    };

    if replicas <= busy.saturating_add(unknown) {
        return pods;
    }
    let subject = if unknown == 0 { " and" } else { "; such a pod" };
    format!("{pods}{subject} might be removed with fewer than {replicas} replicas")
}
