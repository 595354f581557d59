//! A list/watch loop: keeps a local copy of a collection up to date, and recovers from every
//! connection problem.
//!
//! Source: client-go tools/cache/reflector.go, v0.37.2, without its jitter. **Invariant:** only
//! stopping ends the loop; after an error it waits and tries again.

use std::borrow::Cow;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use flyball_clock::Clock;
use http_body_util::BodyExt;
use serde::Deserialize;
use serde_json::value::RawValue;
use thiserror::Error;
use tokio_util::sync::CancellationToken;

use crate::api_client::{ApiClient, Call};
use crate::api_error::{ApiError, Asked, WireStatus, reasons};
use crate::path;
use crate::transport::Body;

/// Objects per page of a list.
const PAGE: &str = "500";
/// The requested duration of a watch. Then the server ends it, and the loop opens the next one.
const WATCH_SECONDS: &str = "290";
/// A watch that the server has not ended by then is closed.
const WATCH_MAX: Duration = Duration::from_secs(320);
/// A watch that ends sooner counts as failed; otherwise the loop could send requests without a
/// pause.
const WATCH_MIN: Duration = Duration::from_secs(1);
/// The first wait after a failure. It doubles up to [`BACKOFF_MAX`] until something succeeds; the
/// values are the reflector's.
const BACKOFF_FIRST: Duration = Duration::from_millis(800);
const BACKOFF_MAX: Duration = Duration::from_secs(30);
/// **Bound:** if an event is longer than this, the watch is closed.
const FRAME_MAX: usize = 32 << 20;

/// An object that can be watched.
pub trait Watched: Sized + Send + 'static {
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
enum RoundError {
    #[error(transparent)]
    Api(#[from] ApiError),
    #[error("the connection was lost: {}", reasons(.0))]
    Broken(tower::BoxError),
    #[error("the server ended it immediately")]
    Brief,
    #[error("the server did not end it after {WATCH_SECONDS} s")]
    Endless,
    #[error("the response cannot be parsed: {0}")]
    Frame(serde_json::Error),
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
        let mut version = None;
        loop {
            let (verb, result) = if let Some(at) = &mut version {
                let started = self.clock.elapsed();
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
        let mut token = String::new();
        loop {
            let pairs = [("limit", PAGE), ("continue", token.as_str())];
            let path = path::with_query(self.path.clone(), &pairs);
            let body = self.client.call(Call::get(&path, self.asked())).await?;
            let page: Page<'_> = serde_json::from_slice(&body).map_err(RoundError::Frame)?;
            let listed = page.items.iter().flatten();
            for mut item in listed.filter_map(|item| self.decode::<T>(item)) {
                if let Some(before) = items.last() {
                    item.share(before);
                }
                items.push(item);
            }
            token = page.metadata.token.unwrap_or_default().into_owned();
            if token.is_empty() {
                let version = page.metadata.resource_version.into_owned();
                sink.take(Change::Replaced(items), &version);
                return Ok(version);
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
            let mut frames = Frames::new(self.client.stream(&path, self.asked()).await?);
            while let Some(line) = frames.next().await? {
                if let Some(reached) = self.take(sink, &line)? {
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
        line: &[u8],
    ) -> Result<Option<String>, RoundError> {
        let frame: Frame<'_> = serde_json::from_slice(line).map_err(RoundError::Frame)?;
        if frame.kind == "ERROR" {
            let status: WireStatus =
                serde_json::from_str(frame.object.get()).map_err(RoundError::Frame)?;
            return Err(ApiError::from(status).into());
        }
        let partial: Partial<'_> =
            serde_json::from_str(frame.object.get()).map_err(RoundError::Frame)?;
        let version = partial.metadata.resource_version.into_owned();
        let change = match frame.kind.as_ref() {
            "ADDED" | "MODIFIED" => self.decode(frame.object).map(Change::Applied),
            "DELETED" => self.decode(frame.object).map(Change::Deleted),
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
    fn decode<T: Watched>(&self, json: &RawValue) -> Option<T> {
        let decoded = T::decode(json.get());
        if let Err(error) = &decoded {
            tracing::error!(resource = self.resource, %error, "object ignored because it cannot be parsed");
        }
        decoded.ok()
    }

    fn asked(&self) -> Asked<'_> {
        Asked {
            resource: &self.resource,
            name: "",
        }
    }
}

#[derive(Deserialize)]
struct Page<'a> {
    #[serde(borrow)]
    metadata: PageMeta<'a>,
    /// `null` if there are no items.
    #[serde(borrow, default)]
    items: Option<Vec<&'a RawValue>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct PageMeta<'a> {
    #[serde(borrow, default)]
    resource_version: Cow<'a, str>,
    #[serde(borrow, default, rename = "continue")]
    token: Option<Cow<'a, str>>,
}

#[derive(Deserialize)]
struct Frame<'a> {
    #[serde(borrow, rename = "type")]
    kind: Cow<'a, str>,
    #[serde(borrow)]
    object: &'a RawValue,
}

#[derive(Deserialize)]
struct Partial<'a> {
    #[serde(borrow)]
    metadata: PageMeta<'a>,
}

/// The lines of a watch.
struct Frames {
    body: Body,
    buffer: BytesMut,
}

impl Frames {
    fn new(body: Body) -> Self {
        Self {
            body,
            buffer: BytesMut::new(),
        }
    }

    /// The next line that is not blank; `None` when the watch ended.
    async fn next(&mut self) -> Result<Option<Bytes>, RoundError> {
        loop {
            if let Some(end) = self.buffer.iter().position(|byte| *byte == b'\n') {
                let line = self.buffer.split_to(end + 1).freeze();
                if !line.trim_ascii().is_empty() {
                    return Ok(Some(line));
                }
                continue;
            }
            if self.buffer.len() > FRAME_MAX {
                return Err(RoundError::FrameTooLong);
            }
            match self.body.frame().await {
                None if self.buffer.trim_ascii().is_empty() => return Ok(None),
                None => return Ok(Some(self.buffer.split().freeze())),
                Some(Err(error)) => return Err(RoundError::Broken(error)),
                Some(Ok(frame)) => {
                    if let Ok(data) = frame.into_data() {
                        self.buffer.extend_from_slice(&data);
                    }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests;
