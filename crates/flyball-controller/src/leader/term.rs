//! The term of a leader: the time during which it may write. [`Term::guard`] refuses every write outside it.
//!
//! A term ends by itself. So it also ends if the process was paused and does not know yet that
//! another replica leads.

use std::fmt;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use bytes::Bytes;
use flyball_client::transport::{Body, Transport};
use flyball_clock::Clock;
use http::{Method, Request, Response};
use http_body_util::Full;
use thiserror::Error;
use tokio::sync::watch;
use tokio_util::task::TaskTracker;
use tower::{BoxError, service_fn};

/// The write was refused because this replica does not lead, or cancelled because it no longer
/// does.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
#[error("not written: this replica does not lead at present")]
pub(crate) struct OutsideTerm;

/// When this replica may write. Cheap to clone; clones share the term.
#[derive(Clone)]
pub struct Term {
    shared: Arc<Shared>,
}

struct Shared {
    clock: Clock,
    uptime: Box<dyn Fn() -> Duration + Send + Sync>,
    /// The end of the term, in the time of `uptime`.
    end: watch::Sender<Duration>,
    /// The writes without a response so far.
    writes: TaskTracker,
}

impl Term {
    /// A term that has not begun. `uptime` returns the time since any fixed instant. It must
    /// continue while the process is paused or the machine is suspended; if it returns
    /// [`Duration::MAX`], the time is unknown and no term begins. `clock` is used to wait for the
    /// end.
    pub fn new(clock: Clock, uptime: impl Fn() -> Duration + Send + Sync + 'static) -> Self {
        Self {
            shared: Arc::new(Shared {
                clock,
                uptime: Box::new(uptime),
                end: watch::Sender::new(Duration::ZERO),
                writes: TaskTracker::new(),
            }),
        }
    }

    /// The present time, for [`Term::extend`].
    pub fn now(&self) -> Duration {
        (self.shared.uptime)()
    }

    /// Allows new writes until `length` after `since`.
    pub fn extend(&self, since: Duration, length: Duration) {
        let end = since.checked_add(length).unwrap_or_default();
        self.shared.end.send_replace(end);
    }

    /// Ends the term at once: no new write starts, and pending ones are cancelled. Returns false if
    /// there were any, because a server may still execute a cancelled write.
    pub fn close(&self) -> bool {
        self.shared.end.send_replace(Duration::ZERO);
        self.shared.writes.is_empty()
    }

    /// Whether this replica may write now.
    pub fn is_open(&self) -> bool {
        !self.left().is_zero()
    }

    /// The same transport, which allows reads at any time and writes only within the term.
    #[must_use]
    pub(crate) fn guard(&self, transport: Transport) -> Transport {
        let term = self.clone();
        Transport::in_process(service_fn(move |request: Request<Full<Bytes>>| {
            let term = term.clone();
            let transport = transport.clone();
            async move {
                if is_read(request.method()) {
                    transport.send(request).await
                } else {
                    term.write(&transport, request).await
                }
            }
        }))
    }

    async fn write(
        &self,
        transport: &Transport,
        request: Request<Full<Bytes>>,
    ) -> Result<Response<Body>, BoxError> {
        let _unanswered = self.shared.writes.token();
        let mut ended = pin!(self.ended());
        let mut answer = pin!(transport.send(request));
        // Opening a connection takes several steps, and the process may be paused between them, so
        // check the term at each step.
        poll_fn(|context| {
            if !self.is_open() || ended.as_mut().poll(context).is_ready() {
                return Poll::Ready(Err(OutsideTerm.into()));
            }
            answer.as_mut().poll(context)
        })
        .await
    }

    async fn ended(&self) {
        let mut end = self.shared.end.subscribe();
        while self.is_open() {
            tokio::select! {
                // The sender exists as long as this term.
                _ = end.changed() => {}
                () = self.shared.clock.sleep(self.left()) => {}
            }
        }
    }

    /// How long this replica may still write.
    pub fn left(&self) -> Duration {
        self.shared.end.borrow().saturating_sub(self.now())
    }
}

impl fmt::Debug for Term {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut term = f.debug_struct("Term");
        term.field("left", &self.left()).finish_non_exhaustive()
    }
}

fn is_read(method: &Method) -> bool {
    [Method::GET, Method::HEAD, Method::OPTIONS].contains(method)
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU64, Ordering};

    use flyball_client::scripted::Scripted;
    use serde_json::json;

    use super::*;

    /// A server, its clock, a term, and a number that sets the term's time forward.
    fn begin() -> (Scripted, Clock, Term, Arc<AtomicU64>) {
        let server = Scripted::default();
        let clock = Clock::starting_at(0);
        for method in ["GET", "POST", "PUT", "PATCH", "DELETE"] {
            server.serve(&format!("{method} /a"), json!({}));
        }
        let suspended_s = Arc::new(AtomicU64::new(0));
        let seconds = suspended_s.clone();
        let awake = clock.clone();
        let uptime = move || awake.elapsed() + Duration::from_secs(seconds.load(Ordering::Relaxed));
        let term = Term::new(clock.clone(), uptime);
        (server, clock, term, suspended_s)
    }

    async fn send(transport: &Transport, method: &str) -> Result<(), String> {
        let request = Request::builder().method(method).uri("/a");
        let request = request.body(Full::default()).expect("a request");
        let answer = transport.send(request).await;
        answer.map(drop).map_err(|error| error.to_string())
    }

    #[tokio::test(start_paused = true)]
    async fn writes_start_only_within_the_term_and_reads_always() {
        let (server, clock, term, _) = begin();
        let transport = term.guard(server.transport());
        let refused = Err(OutsideTerm.to_string());
        for (open, expected) in [(false, &refused), (true, &Ok(())), (false, &refused)] {
            if open {
                term.extend(term.now(), Duration::from_secs(10));
            }
            for method in ["POST", "PUT", "PATCH", "DELETE"] {
                assert_eq!(send(&transport, method).await, *expected, "{method} {open}");
            }
            assert_eq!(send(&transport, "GET").await, Ok(()));
            assert_eq!(server.requests().len(), if open { 5 } else { 1 });
            clock.sleep(Duration::from_secs(10)).await;
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_machine_that_was_suspended_writes_nothing_when_it_wakes() {
        let (server, _, term, suspended_s) = begin();
        let transport = term.guard(server.transport());
        term.extend(term.now(), Duration::from_secs(10));
        suspended_s.store(3600, Ordering::Relaxed);
        assert_eq!(send(&transport, "PUT").await, Err(OutsideTerm.to_string()));
        assert_eq!(server.requests(), Vec::<String>::new());
    }

    #[tokio::test(start_paused = true)]
    async fn a_write_without_an_answer_is_given_up_at_the_end_of_the_term_which_may_be_extended() {
        let (server, clock, term, _) = begin();
        let transport = term.guard(server.transport());
        server.hang("PUT /a");
        term.extend(term.now(), Duration::from_secs(10));
        let write = tokio::spawn(async move { send(&transport, "PUT").await });
        clock.sleep(Duration::from_secs(5)).await;
        term.extend(term.now(), Duration::from_secs(10));
        clock.sleep(Duration::from_secs(9)).await;
        assert!(!write.is_finished());
        assert_eq!(write.await.expect("no panic"), Err(OutsideTerm.to_string()));
        assert_eq!(clock.now_ms(), 15_000);
        assert!(term.close());
    }

    #[tokio::test(start_paused = true)]
    async fn closing_returns_whether_every_write_had_a_response() {
        let (server, clock, term, _) = begin();
        let transport = term.guard(server.transport());
        term.extend(term.now(), Duration::from_secs(10));
        assert_eq!(send(&transport, "PUT").await, Ok(()));
        server.hang("PUT /a");
        let write = tokio::spawn(async move { send(&transport, "PUT").await });
        clock.sleep(Duration::from_secs(1)).await;
        assert!(!term.close());
        assert_eq!(write.await.expect("no panic"), Err(OutsideTerm.to_string()));
        assert_eq!(clock.now_ms(), 1_000);
    }
}
