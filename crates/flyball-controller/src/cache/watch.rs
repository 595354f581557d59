//! A list/watch loop: keeps a local copy of a collection up to date, and recovers from every
//! connection problem.
//!
//! Source: client-go tools/cache/reflector.go, v0.37.2, without its jitter. **Invariant:** only
//! stopping ends the loop; after an error it waits and tries again.

mod encoding;
mod frames;

use std::ops::ControlFlow;
use std::time::Duration;

use flyball_api::protobuf::Malformed;
use flyball_clock::Clock;
use thiserror::Error;
use tokio_util::sync::CancellationToken;

use crate::client::api_client::{ApiClient, Call};
use crate::client::api_error::{ApiError, Asked, reasons};
use crate::client::path;
use encoding::Encoded;
pub use encoding::Unparsed;
use frames::{FRAME_MAX, Frame, Frames};

/// Objects per page of a list.
const PAGE: &str = "500";
/// The requested duration of a watch. Then the server ends it, and the loop opens the next one.
const WATCH_SECONDS: &str = "290";
/// A watch that the server has not ended by then is closed.
const WATCH_MAX: Duration = Duration::from_secs(320);
/// A watch that ends sooner counts as failed; otherwise the loop could send requests without a
/// pause.
const WATCH_MIN: Duration = Duration::from_secs(1);
/// The wait after such a watch, if it had events.
const REOPEN_AFTER: Duration = Duration::from_millis(500);
/// The first wait after a failure. It doubles up to [`BACKOFF_MAX`] until something succeeds; the
/// values are the reflector's.
const BACKOFF_FIRST: Duration = Duration::from_millis(800);
const BACKOFF_MAX: Duration = Duration::from_secs(30);

/// Reads an object from its protobuf message.
pub type FromProtobuf<T> = fn(&[u8]) -> Result<T, Malformed>;

/// An object that can be watched.
pub trait Watched: Sized + Send + 'static {
    /// If this is set, the server is asked for protobuf, which costs both sides less than JSON.
    const FROM_PROTOBUF: Option<FromProtobuf<Self>> = None;

    /// Reads the object from its JSON form.
    fn decode(json: &str) -> Result<Self, serde_json::Error>;

    /// Shares memory with the object before it in a list, where both have the same values. A list
    /// is in memory as a whole, and the process keeps what it has once allocated.
    fn share(&mut self, _before: &Self) {}
}

/// A change of a collection. Every change has the resourceVersion after it.
#[derive(Debug)]
pub enum Change<T> {
    /// The whole collection, at the start and after a gap.
    Replaced(Vec<T>),
    /// An object was created or changed.
    Applied(T),
    /// An object was deleted; this is its last state.
    Deleted(T),
    /// No change, but a newer resourceVersion (a bookmark).
    Reached,
}

/// Receives changes.
pub trait Sink<T>: Send {
    /// Applies a change; `version` is the resourceVersion after it.
    fn take(&mut self, change: Change<T>, version: &str);

    /// The collection cannot be followed at the moment. The next change ends this state.
    fn lost(&mut self) {}
}

/// The loop of one collection.
#[derive(Debug)]
pub struct Source {
    client: ApiClient,
    clock: Clock,
    path: String,
    resource: String,
}

/// Why a list or a watch ended.
#[derive(Debug, Error)]
pub enum RoundError {
    /// The request failed, or the watch reported an error.
    #[error(transparent)]
    Api(#[from] ApiError),
    /// The response ended early.
    #[error("the connection was lost: {}", reasons(.0))]
    Broken(tower::BoxError),
    /// The watch lasted less than a second.
    #[error("the server ended it immediately")]
    Brief,
    /// The watch lasted longer than requested.
    #[error("the server did not end it after {WATCH_SECONDS} s")]
    Endless,
    /// It is no list or no event.
    #[error("the response cannot be parsed: {0}")]
    Frame(#[from] Unparsed),
    /// An event is longer than any object can be.
    #[error("an event exceeds {FRAME_MAX} bytes")]
    FrameTooLong,
}

impl RoundError {
    fn is_expired(&self) -> bool {
        matches!(self, Self::Api(error) if error.is_expired())
    }
}

impl Source {
    /// A loop for the collection at `path`; error messages call it `resource`.
    pub fn new(client: ApiClient, clock: Clock, path: String, resource: &str) -> Self {
        Self {
            client,
            clock,
            path,
            resource: resource.to_owned(),
        }
    }

    /// Keeps `sink` up to date until `stop`.
    pub async fn run<T: Watched>(self, sink: impl Sink<T>, stop: CancellationToken) {
        tokio::select! {
            biased;
            () = stop.cancelled() => {}
            () = self.follow(sink) => {}
        }
    }

    async fn follow<T: Watched>(self, mut sink: impl Sink<T>) {
        let mut backoff = BACKOFF_FIRST;
        let mut version: Option<String> = None;
        loop {
            let (verb, result) = if let Some(at) = &mut version {
                let (started, before) = (self.clock.elapsed(), at.clone());
                let result = self.watch(&mut sink, at).await;
                let is_brief = self.clock.elapsed() < started + WATCH_MIN;
                if !is_brief {
                    backoff = BACKOFF_FIRST;
                }
                if result.is_err() {
                    sink.lost();
                }
                match result {
                    Ok(()) if !is_brief => continue,
                    // A server also ends a watch when events come faster than it can send them.
                    Ok(()) if *at != before => {
                        self.clock.sleep(REOPEN_AFTER).await;
                        continue;
                    }
                    // As in client-go, a watch that worked before its connection was lost is opened
                    // again immediately.
                    Err(error @ RoundError::Broken(_)) if !is_brief => {
                        tracing::info!(resource = self.resource, %error, "the watch is opened again");
                        continue;
                    }
                    Ok(()) => ("watch", Err(RoundError::Brief)),
                    Err(error) => ("watch", Err(error)),
                }
            } else {
                ("list", self.list(&mut sink).await)
            };
            match result {
                Ok(listed) => {
                    backoff = BACKOFF_FIRST;
                    version = Some(listed);
                    continue;
                }
                Err(error) if error.is_expired() => {
                    tracing::info!(resource = self.resource, %error, "some changes were missed, will list again");
                    version = None;
                }
                Err(error) => {
                    let seconds = backoff.as_secs_f64();
                    tracing::warn!(resource = self.resource, %error, "cannot {verb}, will try again in {seconds} s");
                }
            }
            self.clock.sleep(backoff).await;
            backoff = (backoff * 2).min(BACKOFF_MAX);
        }
    }

    /// Passes on the whole collection; returns its version.
    async fn list<T: Watched>(&self, sink: &mut impl Sink<T>) -> Result<String, RoundError> {
        let mut items: Vec<T> = Vec::new();
        let keep = |mut item: T| {
            if let Some(before) = items.last() {
                item.share(before);
            }
            items.push(item);
            ControlFlow::Continue(())
        };
        let version = self.list_each(keep).await?.unwrap_or_default();
        sink.take(Change::Replaced(items), &version);
        Ok(version)
    }

    /// Lists the collection once, page by page. Returns its resourceVersion, or `None` if `each` has ended the list early.
    pub async fn list_each<T: Watched>(
        &self,
        mut each: impl FnMut(T) -> ControlFlow<()>,
    ) -> Result<Option<String>, RoundError> {
        let (client, mut token) = (self.client::<T>(), String::new());
        loop {
            let pairs = [("limit", PAGE), ("continue", token.as_str())];
            let path = path::with_query(self.path.clone(), &pairs);
            let body = client.call(Call::get(&path, self.asked())).await?;
            let (metadata, items) = encoding::page(&body)?;
            let mut items = items.into_iter().filter_map(|item| self.decode(item));
            if items.try_for_each(&mut each).is_break() {
                return Ok(None);
            }
            token = metadata.token.unwrap_or_default();
            if token.is_empty() {
                return Ok(Some(metadata.resource_version));
            }
        }
    }

    /// Passes on changes, and sets `version` to the last one, until the watch ends.
    async fn watch<T: Watched>(
        &self,
        sink: &mut impl Sink<T>,
        version: &mut String,
    ) -> Result<(), RoundError> {
        let pairs = [
            ("watch", "true"),
            ("allowWatchBookmarks", "true"),
            ("resourceVersion", version.as_str()),
            ("timeoutSeconds", WATCH_SECONDS),
        ];
        let path = path::with_query(self.path.clone(), &pairs);
        let following = async {
            let mut frames = Frames::new(self.client::<T>().stream(&path, self.asked()).await?);
            while let Some(frame) = frames.next().await? {
                if let Some(reached) = self.take(sink, &frame)? {
                    *version = reached;
                }
            }
            Ok(())
        };
        tokio::select! {
            biased;
            result = following => result,
            () = self.clock.sleep(WATCH_MAX) => Err(RoundError::Endless),
        }
    }

    /// Passes on one event; returns its resourceVersion.
    fn take<T: Watched>(
        &self,
        sink: &mut impl Sink<T>,
        frame: &Frame,
    ) -> Result<Option<String>, RoundError> {
        let (kind, object) = encoding::event(frame)?;
        if kind == "ERROR" {
            return Err(ApiError::from(object.status()?).into());
        }
        let version = object.version()?;
        let change = match kind {
            "ADDED" | "MODIFIED" => self.decode(object).map(Change::Applied),
            "DELETED" => self.decode(object).map(Change::Deleted),
            "BOOKMARK" => Some(Change::Reached),
            _ => None,
        };
        let Some(change) = change else {
            return Ok(None);
        };
        sink.take(change, &version);
        Ok(Some(version))
    }

    /// An object that cannot be parsed is left out, so that one bad object does not hide the
    /// others.
    fn decode<T: Watched>(&self, object: Encoded<'_>) -> Option<T> {
        let decoded = object.decode();
        if let Err(error) = &decoded {
            tracing::error!(resource = self.resource, %error, "object ignored because it cannot be parsed");
        }
        decoded.ok()
    }

    fn client<T: Watched>(&self) -> ApiClient {
        match T::FROM_PROTOBUF {
            Some(_) => self.client.with_protobuf(),
            None => self.client.clone(),
        }
    }

    fn asked(&self) -> Asked<'_> {
        Asked {
            resource: &self.resource,
            name: "",
        }
    }
}

#[cfg(test)]
mod tests;
