//! Checks that a change of leader neither lets a workload exceed its rate policy nor shrink before its window ends, as long as
//! the history can be read and written.
//!
//! Only workloads that the user never changes are checked, because bounds and sizes of the user go before policies.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use flyball_client::transport::Transport;
use flyball_controller::sync::report::{Observer, SyncReport};
use http::{Method, Request, Response};
use http_body_util::{BodyExt as _, Full};
use serde_json::{Value, json};
use tower::{BoxError, service_fn};

use super::checks::{Checks, Write, clock_time};
use super::process::Time;

/// The start of the names of the workloads that are checked.
pub(super) const STEADY: &str = "steady-";
const PODS: i64 = 2;
const PERIOD_MS: u64 = 90_000;
const WINDOW_MS: u64 = 120_000;
/// Processes run in turns, so their times differ a little.
const SLACK_MS: u64 = 1000;
/// A step can arrive this long after its history could not be written.
const TROUBLE_MS: u64 = 20_000;

/// The behavior of their autoscalers.
pub(super) fn behavior() -> Value {
    let policies = json!([{"type": "Pods", "value": PODS, "periodSeconds": PERIOD_MS / 1000}]);
    json!({
        "scaleUp": {"policies": policies},
        "scaleDown": {"policies": policies, "stabilizationWindowSeconds": WINDOW_MS / 1000},
    })
}

/// What the leaders have done.
#[derive(Default)]
pub(super) struct Past(Mutex<Known>);

#[derive(Default)]
struct Known {
    workloads: BTreeMap<String, Workload>,
    /// Until when a replica had trouble with a ConfigMap of the history, by replica and path.
    trouble_ms: BTreeMap<(String, String), u64>,
}

#[derive(Default)]
struct Workload {
    size: Option<i64>,
    /// Pods that were added or removed.
    steps: Vec<Fact>,
    recommendations: Vec<Fact>,
    /// When there last was a step that the next leader can't know.
    unknown_ms: Option<u64>,
}

struct Fact {
    at_ms: u64,
    replica: String,
    pods: i64,
}

impl Past {
    fn known(&self) -> MutexGuard<'_, Known> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Checks a write of a scale.
    pub(super) fn check(&self, write: &Write<'_>) -> Result<(), String> {
        let name = write.path.strip_suffix("/scale");
        let name = name.and_then(|path| path.rsplit('/').next());
        let Some(name) = name.filter(|name| name.starts_with(STEADY)) else {
            return Ok(());
        };
        let answer: Value = serde_json::from_slice(write.body).unwrap_or_default();
        if answer["code"] == 409 {
            return Ok(());
        }
        let mut known = self.known();
        let mut troubles = known.trouble_ms.iter();
        let had_trouble = troubles.any(|((replica, _), until_ms)| {
            replica == write.sender && until_ms.saturating_add(TROUBLE_MS) > write.at_ms
        });
        let workload = known.workloads.entry(name.to_owned()).or_default();
        let size = answer["spec"]["replicas"]
            .as_i64()
            .filter(|_| write.is_done);
        let sizes = std::mem::replace(&mut workload.size, size).zip(size);
        let checked = sizes.map_or(Ok(()), |sizes| workload.step(write, sizes));
        if had_trouble || sizes.is_none() {
            workload.unknown_ms = Some(write.at_ms);
        }
        checked.map_err(|why| format!("{} scales {name} {why}", write.sender))
    }

    fn requested(&self, replica: &str, request: (&Method, &str), (now_ms, is_done): (u64, bool)) {
        let mut known = self.known();
        let place = (replica.to_owned(), request.1.to_owned());
        if is_done {
            if let Some(until_ms) = known.trouble_ms.get_mut(&place) {
                *until_ms = now_ms.min(*until_ms);
            }
            return;
        }
        known.trouble_ms.insert(place, u64::MAX);
        if request.0 == Method::GET {
            for workload in known.workloads.values_mut() {
                workload.recommendations.clear();
                workload.unknown_ms = Some(now_ms);
            }
        }
    }
}

impl Workload {
    fn step(&mut self, write: &Write<'_>, (from, to): (i64, i64)) -> Result<(), String> {
        let at_ms = write.at_ms;
        let replica = write.sender;
        self.steps.push(Fact {
            at_ms,
            replica: replica.to_owned(),
            pods: to - from,
        });
        self.steps
            .retain(|step| step.at_ms + PERIOD_MS > at_ms + SLACK_MS);
        self.recommendations
            .retain(|one| one.at_ms + WINDOW_MS > at_ms + SLACK_MS);
        let is_known = self.unknown_ms.is_none_or(|ms| ms + 2 * PERIOD_MS < at_ms);
        let net: i64 = self.steps.iter().map(|step| step.pods).sum();
        let has_new_leader = self.steps.iter().any(|step| step.replica != replica);
        if is_known && has_new_leader && net * (to - from).signum() > PODS {
            return Err(format!(
                "from {from} to {to}, which makes {net} pods in one period of its policy"
            ));
        }
        let mut earlier = self.recommendations.iter();
        match earlier.rfind(|one| to < from && one.replica != replica && one.pods > to) {
            None => Ok(()),
            Some(one) => Err(format!(
                "down to {to} before its window ends: {} recommended {} at {}",
                one.replica,
                one.pods,
                clock_time(one.at_ms)
            )),
        }
    }
}

/// Shows the checks what one process of a replica decides, and when it can't use the history.
#[derive(Clone)]
pub(super) struct Witness {
    pub(super) checks: Arc<Checks>,
    pub(super) replica: String,
    pub(super) time: Time,
}

impl Observer for Witness {
    fn synced(&self, report: SyncReport) {
        if !report.hpa.name.starts_with(STEADY) {
            return;
        }
        let is_leader = self.checks.is_leader(&self.replica);
        let has = |reason| report.events.iter().any(|event| event.reason == reason);
        let now_ms = self.time.now_ms();
        let mut known = self.checks.past.known();
        let workload = known.workloads.entry(report.hpa.name.clone()).or_default();
        // As in Kubernetes, a write without a response is not remembered, although it may have been executed.
        if has("FailedRescale") || (has("FailedStoreHistory") && report.scale_puts > 0) {
            workload.unknown_ms = Some(now_ms);
        }
        let took_ms = self.time.clock().now_ms() - report.started_ms;
        if let Some((pods, _)) = report.proposal()
            && is_leader
            && !has("FailedStoreHistory")
        {
            workload.recommendations.push(Fact {
                at_ms: now_ms.saturating_sub(took_ms.unsigned_abs()),
                replica: self.replica.clone(),
                pods: pods.into(),
            });
        }
    }
}

impl Witness {
    /// The same transport, with its requests for the history observed. `edit` gets the body of each response to a read.
    pub(super) fn watch(&self, transport: Transport, edit: fn(Bytes) -> Bytes) -> Transport {
        let witness = self.clone();
        Transport::in_process(service_fn(move |request: Request<Full<Bytes>>| {
            let transport = transport.clone();
            let witness = witness.clone();
            async move {
                if !request.uri().path().contains("/configmaps") {
                    return transport.send(request).await;
                }
                let mut attempt = Attempt {
                    witness,
                    method: request.method().clone(),
                    path: request.uri().path().to_owned(),
                    is_done: false,
                };
                let (head, body) = transport.send(request).await?.into_parts();
                let mut body = body.collect().await?.to_bytes();
                attempt.note(matches!(head.status.as_u16(), 200 | 201 | 404 | 409));
                if attempt.method == Method::GET {
                    body = edit(body);
                }
                let body = Full::new(body).map_err(BoxError::from).boxed_unsync();
                Ok(Response::from_parts(head, body))
            }
        }))
    }
}

/// A request for the history. It has failed if it is dropped before its response.
struct Attempt {
    witness: Witness,
    method: Method,
    path: String,
    is_done: bool,
}

impl Attempt {
    fn note(&mut self, is_done: bool) {
        self.is_done = is_done;
    }
}

impl Drop for Attempt {
    fn drop(&mut self) {
        let Witness {
            checks, replica, ..
        } = &self.witness;
        // A killed process is dropped outside of its runtime, where its own clock doesn't work.
        let end = (checks.now_ms(), self.is_done);
        checks
            .past
            .requested(replica, (&self.method, &self.path), end);
    }
}

/// Planted bug: a new leader gets the history without its recommendations, as if their windows were over.
pub(super) fn without_recommendations(body: Bytes) -> Bytes {
    let text = String::from_utf8_lossy(&body);
    if text.contains("recommendations") {
        text.replace("recommendations", "forgotten").into()
    } else {
        body
    }
}
