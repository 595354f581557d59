//! The lists that must be read before syncs begin: HPAs of each kind, and pods, for each namespace.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use flyball_client::status::WireStatus;
use flyball_client::transport::{Body, Transport};
use flyball_clock::Clock;
use flyball_hpa::kind::Kind;
use futures::future::{join_all, select_all};
use http::{Request, Response};
use http_body_util::{BodyExt, Full};
use tokio::sync::watch;
use tower::{BoxError, service_fn};

use crate::cache::watch::{Change, Sink};

/// How long syncs wait for a list that has failed. A server that restarts is back by then. A list
/// that is only slow is waited for without a limit.
const PATIENCE: Duration = Duration::from_secs(15);

/// The state of the first list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum First {
    Awaited,
    Failed,
    Refused,
    Listed,
}

/// One list that syncs wait for. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct Feed {
    /// The kind of HPA; `None` for pods.
    kind: Option<Kind>,
    first: watch::Sender<First>,
}

impl Feed {
    pub(crate) fn new(kind: Option<Kind>) -> Self {
        let (first, _) = watch::channel(First::Awaited);
        Self { kind, first }
    }

    /// The sink, which also records when the first list has arrived.
    pub(crate) fn noting<S>(&self, sink: S) -> FeedSink<S> {
        let first = self.first.clone();
        FeedSink { sink, first }
    }

    /// The transport, which also records refused lists. `failed` is called with the reason whenever
    /// a list fails.
    pub(crate) fn through(
        &self,
        transport: Transport,
        failed: impl Fn(String) + Send + Sync + 'static,
    ) -> Transport {
        let first = self.first.clone();
        let failed = Arc::new(failed);
        Transport::in_process(service_fn(move |request: Request<Full<Bytes>>| {
            let transport = transport.clone();
            let first = first.clone();
            let failed = failed.clone();
            async move {
                if *first.borrow() == First::Listed {
                    return transport.send(request).await;
                }

                let answer = match transport.send(request).await {
                    Ok(answer) if answer.status().is_success() => return Ok(answer),
                    answer => answer.inspect_err(|error| {
                        first.send_replace(First::Failed);
                        failed(error.to_string());
                    })?,
                };

                let refused = matches!(answer.status().as_u16(), 403 | 404);
                let answer = read(answer, &*failed).await?;
                let state = if refused {
                    First::Refused
                } else {
                    First::Failed
                };
                first.send_replace(state);
                Ok::<_, BoxError>(answer)
            }
        }))
    }

    /// Waits until the first list has arrived.
    pub(crate) async fn listed(&self) {
        self.reached(&[First::Listed]).await;
    }

    async fn reached(&self, wanted: &[First]) {
        let mut first = self.first.subscribe();
        // `self` owns the sender, so this cannot fail.
        let _ = first.wait_for(|first| wanted.contains(first)).await;
    }
}

/// Waits until syncs can begin: at least one list of each kind has arrived, and every other one has
/// arrived, was refused, or has had enough time.
pub(crate) async fn begun(feeds: &[Feed], clock: &Clock) {
    let answered = feeds.iter().map(async |feed| {
        feed.reached(&[First::Failed, First::Refused, First::Listed])
            .await;
        tokio::select! {
            biased;
            () = feed.reached(&[First::Refused, First::Listed]) => {}
            () = clock.sleep(PATIENCE) => {}
        }
    });
    join_all(answered).await;
    for kind in [Kind::Native, Kind::Twin] {
        let of_kind = feeds.iter().filter(|feed| feed.kind == Some(kind));
        let listed: Vec<_> = of_kind.map(|feed| Box::pin(feed.listed())).collect();
        if !listed.is_empty() {
            select_all(listed).await;
        }
    }
}

/// Calls `failed` if the response is an error, and returns the response unchanged.
async fn read(
    answer: Response<Body>,
    failed: &(impl Fn(String) + ?Sized),
) -> Result<Response<Body>, BoxError> {
    let (parts, body) = answer.into_parts();
    let body = body.collect().await?.to_bytes();
    let status = WireStatus::parse(&body).map(|status| status.message);
    let status = status.filter(|message| !message.is_empty());
    failed(status.unwrap_or_else(|| format!("the server answered with {}", parts.status)));
    let body = Full::new(body).map_err(Into::into).boxed_unsync();
    Ok(Response::from_parts(parts, body))
}

/// A sink that records when it has received its first list.
pub(crate) struct FeedSink<S> {
    sink: S,
    first: watch::Sender<First>,
}

impl<T, S: Sink<T>> Sink<T> for FeedSink<S> {
    fn take(&mut self, change: Change<T>, version: &str) {
        let listed = matches!(change, Change::Replaced(_));
        self.sink.take(change, version);
        if listed {
            self.first.send_replace(First::Listed);
        }
    }

    fn listing(&mut self) {
        self.sink.listing();
    }

    fn take_early(&mut self, objects: &mut Vec<T>) {
        self.sink.take_early(objects);
    }
}
