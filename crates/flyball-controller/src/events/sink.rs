//! Writes events in the background, so that no sync waits for them. The events of one namespace are
//! written in order. If one namespace is slow, because of an admission webhook for example, the
//! others are not delayed.
//!
//! Source: client-go tools/record/event.go, v0.37.2. If the buffer is full or the server refuses an
//! event, it is dropped; only if the server cannot be reached is it sent again.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use flyball_api::time::UnixMs;
use flyball_client::api_client::{ApiClient, Call};
use flyball_client::api_error::{ApiError, Asked};
use flyball_client::path;
use flyball_clock::Clock;
use futures::StreamExt;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use http::Method;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;

use crate::events::correlator::{Correlated, EventCorrelator};
use crate::events::event::{Event, Regarding, StoredEvent};
use crate::key::ObjectKey;

/// Events waiting to be written (maxQueuedEvents); more are dropped.
const BUFFER: usize = 1000;
/// Events of one namespace that wait for a write in progress; more are dropped.
const BUFFER_OF_NAMESPACE: usize = 100;
/// Attempts for an event while the server cannot be reached (maxTriesPerEvent).
const ATTEMPTS: u32 = 12;
/// Wait between attempts (defaultSleepDuration).
const RETRY_AFTER: Duration = Duration::from_secs(10);

/// Accepts events. Cheap to clone.
#[derive(Clone, Debug)]
pub struct EventRecorder {
    sender: mpsc::Sender<(Regarding, Event, UnixMs)>,
    deletions: mpsc::Sender<ObjectKey>,
    clock: Clock,
}

/// The task that writes them.
#[derive(Debug)]
pub struct EventSink {
    receiver: mpsc::Receiver<(Regarding, Event, UnixMs)>,
    /// Deleted HPAs have their own channel, so that they never take the place of an event.
    deleted: mpsc::Receiver<ObjectKey>,
    writer: Arc<Writer>,
    correlator: EventCorrelator,
}

#[derive(Debug)]
struct Writer {
    client: ApiClient,
    clock: Clock,
}

/// The writes in progress, at most one for each namespace. Each returns its namespace.
type Writes = FuturesUnordered<BoxFuture<'static, String>>;

/// A recorder, and the task that writes its events.
pub fn channel(client: ApiClient, clock: Clock) -> (EventRecorder, EventSink) {
    let (sender, receiver) = mpsc::channel(BUFFER);
    let (deletions, deleted) = mpsc::channel(BUFFER);
    let recorder = EventRecorder {
        sender,
        deletions,
        clock: clock.clone(),
    };
    (
        recorder,
        EventSink {
            receiver,
            deleted,
            writer: Arc::new(Writer { client, clock }),
            correlator: EventCorrelator::default(),
        },
    )
}

impl EventRecorder {
    /// Passes an event on; it gets the current time.
    pub fn record(&self, regarding: &Regarding, event: Event) {
        tracing::info!(
            object = %format_args!("{}/{}", regarding.namespace, regarding.name),
            r#type = event.event_type.as_str(),
            reason = event.reason,
            message = event.message,
            "Event occurred"
        );
        if self
            .sender
            .try_send((regarding.clone(), event, self.clock.now_ms()))
            .is_err()
        {
            tracing::warn!(
                bound = BUFFER,
                "event dropped because too many are waiting to be written"
            );
        }
    }

    /// Frees what is remembered of the events of a deleted HPA.
    pub(crate) fn forget(&self, hpa: &ObjectKey) {
        // If the channel is full, the entries stay until newer ones replace them.
        let _ = self.deletions.try_send(hpa.clone());
    }
}

impl EventSink {
    /// Writes events until `stop`. Those still waiting then are lost, as in upstream.
    pub async fn run(mut self, stop: CancellationToken) {
        let mut writes = Writes::new();
        // Events that wait for the write in progress, by namespace.
        let mut behind: BTreeMap<String, VecDeque<Correlated>> = BTreeMap::new();

        loop {
            tokio::select! {
                biased;
                () = stop.cancelled() => return,
                Some(namespace) = writes.next() => {
                    let next = behind.get_mut(&namespace).and_then(VecDeque::pop_front);
                    match next {
                        Some(next) => self.write(&writes, namespace, next),
                        None => drop(behind.remove(&namespace)),
                    }
                }
                Some(hpa) = self.deleted.recv() => self.correlator.forget(&hpa),
                next = self.receiver.recv() => {
                    let Some((regarding, event, at_ms)) = next else {
                        return;
                    };
                    let correlated = self.correlator.correlate(&regarding, event, at_ms);
                    let namespace = regarding.namespace;
                    match behind.get_mut(&namespace) {
                        Some(behind) if behind.len() < BUFFER_OF_NAMESPACE => behind.push_back(correlated),
                        Some(_) => tracing::warn!(namespace, "event dropped because too many of its namespace are waiting to be written"),
                        None => {
                            behind.insert(namespace.clone(), VecDeque::new());
                            self.write(&writes, namespace, correlated);
                        }
                    }
                }
            }
        }
    }

    fn write(&self, in_progress: &Writes, namespace: String, correlated: Correlated) {
        let writer = self.writer.clone();
        in_progress.push(Box::pin(async move {
            writer.write(&correlated).await;
            namespace
        }));
    }
}

impl Writer {
    async fn write(&self, correlated: &Correlated) {
        for _ in 0..ATTEMPTS {
            let result = match correlated {
                Correlated::Drop => return,
                Correlated::Create(stored) => self.create(stored).await,
                Correlated::Repeat(stored) => match self.patch(stored).await {
                    // The stored event may have expired.
                    Err(error) if error.is_not_found() => self.create(stored).await,
                    result => result,
                },
            };

            match result {
                Ok(()) => return,
                Err(error) if error.is_transient() => {
                    tracing::error!(%error, "unable to write event, will retry");
                    self.clock.sleep(RETRY_AFTER).await;
                }
                Err(error) => {
                    tracing::error!(%error, "server rejected event");
                    return;
                }
            }
        }

        tracing::error!(attempts = ATTEMPTS, "event dropped after too many attempts");
    }

    async fn create(&self, stored: &StoredEvent) -> Result<(), ApiError> {
        let path = path::collection("", "v1", &stored.regarding.namespace, "events");
        let body = Some((
            "application/json",
            stored.to_object().to_string().into_bytes(),
        ));
        let asked = Asked {
            resource: "events",
            name: "",
        };
        self.client
            .call(Call {
                method: Method::POST,
                path: &path,
                asked,
                body,
            })
            .await
            .map(drop)
    }

    async fn patch(&self, stored: &StoredEvent) -> Result<(), ApiError> {
        let events = path::collection("", "v1", &stored.regarding.namespace, "events");
        let path = format!("{events}/{}", path::segment(&stored.name));
        let change = stored.to_patch().to_string().into_bytes();
        let body = Some(("application/strategic-merge-patch+json", change));
        let asked = Asked {
            resource: "events",
            name: &stored.name,
        };
        self.client
            .call(Call {
                method: Method::PATCH,
                path: &path,
                asked,
                body,
            })
            .await
            .map(drop)
    }
}

#[cfg(test)]
mod tests {
    use flyball_client::scripted::{Scripted, failure};
    use serde_json::json;

    use super::*;
    use crate::events::event::EventType;

    const ALL: &str = "/api/v1/namespaces/shop/events";

    /// The name of the first event that is made at the Unix epoch.
    const FIRST: &str = "/api/v1/namespaces/shop/events/web.1";

    struct Fixture {
        server: Scripted,
        clock: Clock,
        recorder: EventRecorder,
        _stop: tokio_util::sync::DropGuard,
    }

    impl Fixture {
        fn new() -> Self {
            let server = Scripted::default();
            let clock = Clock::starting_at(0);
            let (recorder, sink) = channel(server.client(&clock), clock.clone());
            let stop = CancellationToken::new();
            tokio::spawn(sink.run(stop.clone()));
            server.serve(&format!("POST {ALL}"), json!({}));
            server.serve(&format!("PATCH {FIRST}"), json!({}));
            Self {
                server,
                clock,
                recorder,
                _stop: stop.drop_guard(),
            }
        }

        /// Records an event, lets `time` pass, and returns the requests that were sent.
        async fn record(&self, message: &str, time: Duration) -> Vec<String> {
            let regarding = Regarding {
                api_version: "autoscaling/v2".to_owned(),
                kind: "HorizontalPodAutoscaler".to_owned(),
                namespace: "shop".to_owned(),
                name: "web".to_owned(),
                uid: "u".to_owned(),
                resource_version: "1".to_owned(),
            };
            let reason = "FailedGetScale".to_owned();
            let event = Event {
                event_type: EventType::Warning,
                reason,
                message: message.to_owned(),
            };
            self.recorder.record(&regarding, event);
            self.clock.sleep(time).await;
            self.server.requests()
        }
    }

    const SOON: Duration = Duration::from_millis(1);

    #[tokio::test(start_paused = true)]
    async fn a_first_occurrence_is_created_and_the_next_patches_it() {
        let fixture = Fixture::new();
        assert_eq!(fixture.record("gone", SOON).await, [format!("POST {ALL}")]);
        assert_eq!(
            fixture.record("gone", SOON).await,
            [format!("PATCH {FIRST}")]
        );
        let bodies = fixture.server.bodies();
        assert_eq!(bodies[0]["metadata"]["name"], "web.1");
        let patch = json!({"count": 2, "lastTimestamp": "1970-01-01T00:00:00Z", "message": "gone"});
        assert_eq!(bodies[1], patch);
    }

    #[tokio::test(start_paused = true)]
    async fn an_expired_object_is_created_again() {
        let fixture = Fixture::new();
        fixture.record("gone", SOON).await;
        let expired = failure(404, "NotFound", "events \"web.1\" not found");
        fixture
            .server
            .answer(&format!("PATCH {FIRST}"), 404, expired);
        let expected = [format!("PATCH {FIRST}"), format!("POST {ALL}")];
        assert_eq!(fixture.record("gone", SOON).await, expected);
    }

    #[tokio::test(start_paused = true)]
    async fn a_refused_event_is_dropped() {
        let fixture = Fixture::new();
        let refused = failure(403, "Forbidden", "namespace is being terminated");
        fixture.server.answer(&format!("POST {ALL}"), 403, refused);
        assert_eq!(
            fixture.record("gone", Duration::from_mins(10)).await.len(),
            1
        );
    }

    #[tokio::test(start_paused = true)]
    async fn an_unreachable_server_is_tried_twelve_times() {
        let fixture = Fixture::new();
        fixture.server.refuse(&format!("POST {ALL}"));
        assert_eq!(
            fixture.record("gone", Duration::from_secs(25)).await.len(),
            3
        );
        fixture.clock.sleep(Duration::from_mins(10)).await;
        assert_eq!(fixture.server.requests().len(), 9);
    }

    #[tokio::test(start_paused = true)]
    async fn a_namespace_whose_events_hang_delays_no_other() {
        let fixture = Fixture::new();
        fixture.server.hang(&format!("POST {ALL}"));
        fixture.record("gone", SOON).await;
        let other = Regarding {
            api_version: "autoscaling/v2".to_owned(),
            kind: "HorizontalPodAutoscaler".to_owned(),
            namespace: "bank".to_owned(),
            name: "web".to_owned(),
            uid: "u".to_owned(),
            resource_version: "1".to_owned(),
        };
        let event = Event {
            event_type: EventType::Normal,
            reason: "SuccessfulRescale".to_owned(),
            message: "New size: 4".to_owned(),
        };
        fixture.recorder.record(&other, event);
        fixture.clock.sleep(SOON).await;
        let expected = "POST /api/v1/namespaces/bank/events";
        assert_eq!(fixture.server.requests(), [expected]);
    }
}
