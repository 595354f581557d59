//! Reports slow and failing backends to operators: a log line at the start and at the end, and a
//! metric while it lasts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_api::time::UnixMs;
use flyball_client::transport::{Body, Transport};
use flyball_clock::Clock;
use http::{Method, Request, Response, Uri};
use tower::{BoxError, service_fn};

use super::MetricsApi;
use super::record::PROMPT_MS;
use crate::config::Mode;
use crate::telemetry::monitor::{Monitor, Trouble};

/// **Bound:** namespaces that are reported by name.
const NAMESPACES_MAX: usize = 1_000;

/// A problem ends if no request has shown it for so long. Its HPAs may be gone, need no further write, or be served by one list again.
const UNCONFIRMED_MAX_MS: i64 = 120_000;

/// The name of a backend for operators, and a namespace; an empty one means all.
pub(super) type Place = (String, String);

/// Observes the responses to requests. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct Health {
    tally: Arc<Mutex<Tally>>,
    clock: Clock,
    monitor: Arc<Monitor>,
    /// From when the list of a round is slow.
    slow_list_ms: i64,
    /// The same for a response of an adapter.
    slow_adapter_ms: i64,
}

#[derive(Debug, Default)]
struct Tally {
    /// Responses since the last report.
    counts: BTreeMap<Place, Counts>,
    /// Requests without a response so far, by number.
    in_flight: BTreeMap<u64, SentRequest>,
    sent: u64,
    /// The last good responses. Older requests are no longer counted as a problem.
    good_ms: BTreeMap<Place, UnixMs>,
    troubles: BTreeMap<Place, Trouble>,
    /// The last report in which the requests of a place itself have shown its problem. For an empty namespace, those are the lists.
    confirmed_ms: BTreeMap<Place, UnixMs>,
    /// For each backend, the last report in which any of its requests have shown a problem.
    bad_ms: BTreeMap<String, UnixMs>,
}

#[derive(Debug)]
struct SentRequest {
    place: Place,
    sent_ms: UnixMs,
    slow_from_ms: UnixMs,
}

#[derive(Clone, Copy, Debug, Default)]
struct Counts {
    good: u32,
    slow: u32,
    failed: u32,
}

impl Counts {
    fn trouble(self) -> Option<Trouble> {
        let trouble = if self.slow >= self.failed {
            Trouble::Slow
        } else {
            Trouble::Failing
        };
        (self.slow + self.failed > self.good).then_some(trouble)
    }
}

impl Health {
    /// Reports problems in `monitor`.
    pub(crate) fn new(clock: Clock, monitor: Monitor) -> Self {
        Self {
            tally: Arc::default(),
            clock,
            monitor: Arc::new(monitor),
            slow_list_ms: PROMPT_MS,
            slow_adapter_ms: PROMPT_MS,
        }
    }

    /// A list of all pods takes seconds in a healthy large cluster. It is slow only if it leaves its round less than half of `period`.
    pub(crate) fn with_rounds(self, period: Duration) -> Self {
        let half_ms = i64::try_from(period.as_millis() / 2).unwrap_or(i64::MAX);
        Self {
            slow_list_ms: half_ms.max(PROMPT_MS),
            ..self
        }
    }

    /// A shadow uses an adapter until its responses take about a second, and then yields. That must not fire an alert, so it is as
    /// patient with an adapter as with a list.
    pub(crate) fn for_mode(self, mode: Mode) -> Self {
        let slow_adapter_ms = match mode {
            Mode::Shadow => self.slow_list_ms,
            Mode::Act | Mode::Assist { .. } => PROMPT_MS,
        };
        Self {
            slow_adapter_ms,
            ..self
        }
    }

    /// The same transport, with its responses observed.
    #[must_use]
    pub(crate) fn watch(&self, transport: Transport) -> Transport {
        let health = self.clone();
        Transport::in_process(service_fn(move |request: Request<_>| {
            let health = health.clone();
            let transport = transport.clone();
            async move {
                let place = place(request.method(), request.uri().path());
                let watched = place.map(|place| health.sent(place, request.uri()));
                let answer = transport.send(request).await;
                if let Some(watched) = watched {
                    watched.answered(&answer);
                }
                answer
            }
        }))
    }

    /// Logs and reports what has changed since the last report.
    pub(crate) fn report(&self) {
        let now_ms = self.clock.now_ms();
        let mut tally = self.lock();
        for (backend, _) in tally.counts.keys() {
            self.monitor.show_backend(backend);
        }
        let found = tally.troubles(now_ms);
        let before = std::mem::replace(&mut tally.troubles, found.clone());
        drop(tally);

        for ((backend, namespace), trouble) in &before {
            let place = (backend.clone(), namespace.clone());
            if found.get(&place) != Some(trouble) {
                self.monitor
                    .observe_trouble((backend, namespace), *trouble, false);
            }
            if !found.contains_key(&place) {
                tracing::info!(backend, namespace, "Backend works again");
            }
        }

        for ((backend, namespace), trouble) in &found {
            let place = (backend.clone(), namespace.clone());
            if before.get(&place) != Some(trouble) {
                self.monitor
                    .observe_trouble((backend, namespace), *trouble, true);
                tracing::warn!(backend, namespace, %trouble, "Backend has a problem; HPAs that need it are delayed");
            }
        }
    }

    fn sent(&self, place: Place, uri: &Uri) -> ObservedRequest {
        let slow_ms = if is_list_of_round(uri) {
            self.slow_list_ms
        } else if is_for_adapter(uri) {
            self.slow_adapter_ms
        } else {
            PROMPT_MS
        };
        let sent_ms = self.clock.now_ms();
        let request = SentRequest {
            place,
            sent_ms,
            slow_from_ms: sent_ms.saturating_add(slow_ms),
        };

        let mut tally = self.lock();
        tally.sent += 1;
        let number = tally.sent;
        tally.in_flight.insert(number, request);
        ObservedRequest {
            health: self.clone(),
            number,
        }
    }

    fn lock(&self) -> MutexGuard<'_, Tally> {
        self.tally.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Tally {
    fn ended(&mut self, number: u64, failed: bool, now_ms: UnixMs) {
        let Some(request) = self.in_flight.remove(&number) else {
            return;
        };

        let mut place = request.place;
        if self.counts.len() >= NAMESPACES_MAX && !self.counts.contains_key(&place) {
            place.1.clear();
        }

        let is_late = now_ms >= request.slow_from_ms;
        if !failed && !is_late {
            if self.good_ms.len() >= NAMESPACES_MAX {
                self.good_ms.clear();
            }
            self.good_ms.insert(place.clone(), now_ms);
        }

        let counts = self.counts.entry(place).or_default();
        if failed {
            counts.failed += 1;
        } else if is_late {
            counts.slow += 1;
        } else {
            counts.good += 1;
        }
    }

    /// The present problems. A backend without new requests keeps its state for [`UNCONFIRMED_MAX_MS`].
    fn troubles(&mut self, now_ms: UnixMs) -> BTreeMap<Place, Trouble> {
        let mut counts = std::mem::take(&mut self.counts);
        for request in self.in_flight.values() {
            let is_old_news = self.good_ms.get(&request.place) > Some(&request.sent_ms);
            if now_ms >= request.slow_from_ms && !is_old_news {
                counts.entry(request.place.clone()).or_default().slow += 1;
            }
        }

        // A good response only matters for the requests that were sent before it.
        let oldest_ms = self.in_flight.values().map(|request| request.sent_ms).min();
        self.good_ms
            .retain(|_, at_ms| *at_ms > oldest_ms.unwrap_or(now_ms));

        let mut backends: BTreeMap<String, Vec<(String, Counts)>> = BTreeMap::new();
        for ((backend, namespace), counts) in counts {
            backends
                .entry(backend)
                .or_default()
                .push((namespace, counts));
        }

        let mut troubles = self.troubles.clone();
        self.bad_ms
            .retain(|_, at_ms| *at_ms > now_ms - UNCONFIRMED_MAX_MS);
        troubles.retain(|(backend, _), _| self.bad_ms.contains_key(backend));

        for (backend, namespaces) in backends {
            let asked: BTreeSet<_> = namespaces.iter().map(|(namespace, _)| namespace).collect();
            troubles.retain(|place @ (other, namespace), _| {
                let is_recent = self.confirmed_ms.get(place) > Some(&(now_ms - UNCONFIRMED_MAX_MS));
                *other != backend || is_recent && !asked.contains(namespace)
            });

            let bad = namespaces
                .iter()
                .filter_map(|(namespace, counts)| Some((namespace, counts.trouble()?)));
            let bad: Vec<_> = bad.collect();
            for (namespace, _) in &bad {
                let place = (backend.clone(), (*namespace).clone());
                self.confirmed_ms.insert(place, now_ms);
                self.bad_ms.insert(backend.clone(), now_ms);
            }

            if bad.len() * 2 > namespaces.len() {
                // If most namespaces are affected, the backend itself has the problem. The worst
                // one is reported.
                troubles.retain(|(other, _), _| *other != backend);
                let worst = bad.iter().map(|(_, trouble)| *trouble).max();
                troubles.extend(worst.map(|trouble| ((backend, String::new()), trouble)));
            } else {
                for (namespace, trouble) in bad {
                    troubles.insert((backend.clone(), namespace.clone()), trouble);
                }
            }
        }

        self.confirmed_ms
            .retain(|place, _| troubles.contains_key(place));
        troubles
    }
}

/// A request that is being observed.
struct ObservedRequest {
    health: Health,
    number: u64,
}

impl ObservedRequest {
    fn answered(self, answer: &Result<Response<Body>, BoxError>) {
        let code = answer.as_ref().map_or(0, |answer| answer.status().as_u16());
        let failed = matches!(code, 0 | 429 | 500..);
        let now_ms = self.health.clock.now_ms();
        self.health.lock().ended(self.number, failed, now_ms);
    }
}

impl Drop for ObservedRequest {
    /// A request that was cancelled counts with the time it took.
    fn drop(&mut self) {
        let now_ms = self.health.clock.now_ms();
        self.health.lock().ended(self.number, false, now_ms);
    }
}

/// Any other request for the metrics of pods has a selector.
fn is_list_of_round(uri: &Uri) -> bool {
    let path = uri.path();
    uri.query().is_none() && path.starts_with("/apis/metrics.k8s.io/") && path.ends_with("/pods")
}

fn is_for_adapter(uri: &Uri) -> bool {
    let group = uri.path().split('/').nth(2).unwrap_or_default();
    let name = group.strip_suffix(".metrics.k8s.io");

    name.is_some_and(|name| {
        MetricsApi::ADAPTERS
            .iter()
            .any(|api| api.to_string() == name)
    })
}

/// The backend and namespace of a request; `None` if no sync waits for it.
pub(super) fn place(method: &Method, path: &str) -> Option<Place> {
    let mut parts = path.strip_prefix("/apis/")?.split('/');
    let group = parts.next()?;
    let _version = parts.next();
    let rest = parts.collect::<Vec<_>>();
    let (namespace, rest) = match rest.as_slice() {
        ["namespaces", namespace, rest @ ..] => (*namespace, rest),
        rest => ("", rest),
    };
    let verb = if method == Method::GET {
        "get"
    } else {
        "update"
    };
    let backend = match rest {
        _ if group == "metrics.k8s.io" || group.ends_with(".metrics.k8s.io") => group.to_owned(),
        [resource, _, part @ ("scale" | "status")] => format!("{verb} {resource}.{group}/{part}"),
        _ => return None,
    };
    Some((backend, namespace.to_owned()))
}
