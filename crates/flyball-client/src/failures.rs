//! Finds the writes, and the reads of a scale, that keep failing.
//!
//! Each object counts by itself. A share of all requests would hide that nothing scales, because few syncs write a replica count.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use http::{Method, StatusCode};

use super::api_client::Call;

/// **Bound:** the requests that are remembered.
const REQUESTS_MAX: usize = 10_000;
/// A request keeps failing after so many failures in a row, over at least so much time. Conflicts within one sync are normal.
const FAILURES_MIN: u32 = 3;
const FAILING_MIN: Duration = Duration::from_secs(30);
/// A request that was not sent again for so long is no longer needed. Assist mode waits up to five minutes between two attempts.
const FORGOTTEN_AFTER: Duration = Duration::from_mins(6);

/// What a request does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Operation {
    /// A read of a scale.
    ReadScale,
    /// A write of any object except an event.
    Write,
}

impl Operation {
    /// Each operation.
    pub const ALL: [Self; 2] = [Self::ReadScale, Self::Write];

    /// `None` for requests that have other alerts, or that scaling doesn't need.
    fn of(call: &Call<'_>) -> Option<Self> {
        match call.method {
            Method::GET if call.path.ends_with("/scale") => Some(Self::ReadScale),
            Method::PUT | Method::PATCH if call.asked.resource != "events" => Some(Self::Write),
            _ => None,
        }
    }

    /// Its value in a metric.
    pub const fn label(self) -> &'static str {
        match self {
            Self::ReadScale => "read-scale",
            Self::Write => "write",
        }
    }
}

/// An operation and its path.
type RequestKey = (Operation, String);

/// The failures of one request since its last success.
#[derive(Clone, Debug)]
pub struct FailureStreak {
    /// Such as `deployments`.
    pub resource: String,
    /// That of the last response; `None` if there was none.
    pub status: Option<StatusCode>,
    count: u32,
    first: Duration,
    last: Duration,
}

/// The requests whose last attempt has failed. Clones share them.
#[derive(Clone, Debug, Default)]
pub struct Failures(Arc<Mutex<BTreeMap<RequestKey, FailureStreak>>>);

impl Failures {
    /// Notes the result of one attempt.
    pub(super) fn observe(&self, call: &Call<'_>, status: Option<StatusCode>, now: Duration) {
        let Some(operation) = Operation::of(call) else {
            return;
        };
        let key = (operation, call.path.to_owned());
        let mut streaks = self.lock();
        let earlier = streaks.remove(&key);

        let has_failed = !status.is_some_and(|status| status.is_success());
        if has_failed && streaks.len() < REQUESTS_MAX {
            let (count, first) = earlier.map_or((0, now), |streak| (streak.count, streak.first));
            let streak = FailureStreak {
                resource: call.asked.resource.to_owned(),
                status,
                count: count.saturating_add(1),
                first,
                last: now,
            };
            streaks.insert(key, streak);
        }
    }

    /// The requests that keep failing.
    pub fn lasting(&self, now: Duration) -> BTreeMap<RequestKey, FailureStreak> {
        let mut streaks = self.lock();
        streaks.retain(|_, streak| now < streak.last + FORGOTTEN_AFTER);

        let mut lasting = streaks.clone();
        lasting.retain(|_, streak| {
            streak.count >= FAILURES_MIN && streak.last >= streak.first + FAILING_MIN
        });
        lasting
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<RequestKey, FailureStreak>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_error::Asked;

    #[test]
    fn a_write_keeps_failing_until_it_succeeds_or_is_no_longer_sent() {
        // The second and the status of each attempt, and the second of the report.
        for (attempts, now, expected) in [
            (&[(0, 403), (15, 409), (30, 422)][..], 30, 1),
            (&[(0, 403), (15, 403), (30, 403)], 389, 1),
            (&[(0, 403), (15, 403), (30, 403)], 390, 0),
            (&[(0, 403), (15, 403), (30, 403), (45, 200)], 45, 0),
            (&[(0, 403), (15, 200), (30, 403), (45, 403)], 45, 0),
            (&[(0, 409), (0, 409), (1, 409)], 60, 0),
            (&[(0, 409), (60, 409)], 60, 0),
        ] {
            let asked = Asked {
                resource: "pods",
                name: "web",
            };
            let call = Call {
                method: Method::PATCH,
                ..Call::get("/api/v1/namespaces/shop/pods/web", asked)
            };

            let failures = Failures::default();
            for (second, code) in attempts {
                let status = StatusCode::from_u16(*code).ok();
                failures.observe(&call, status, Duration::from_secs(*second));
            }

            let lasting = failures.lasting(Duration::from_secs(now));
            assert_eq!(lasting.len(), expected, "{attempts:?} at {now}");
        }
    }
}
