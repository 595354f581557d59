//! A list/watch loop: keeps a local copy of a collection up to date, and recovers from every
//! connection problem.
//!
//! Source: client-go tools/cache/reflector.go, v0.37.2, without its jitter. **Invariant:** only
//! stopping ends the loop; after an error it waits and tries again.

mod encoding;
mod frames;
mod list;
mod parts;

use std::error::Error as StdError;
use std::io;
use std::time::Duration;

use flyball_api::protobuf::Malformed;
use flyball_client::api_client::ApiClient;
use flyball_client::api_error::{ApiError, Asked};
use flyball_client::causes::reasons;
use flyball_client::path;
use flyball_clock::Clock;
use thiserror::Error;
use tokio_util::sync::CancellationToken;

use encoding::Encoded;
pub(crate) use encoding::Unparsed;
use frames::{FRAME_MAX, Frame, Frames};

pub(crate) use parts::read_in_parts;

/// The requested duration of a watch. Then the server ends it, and the loop opens the next one.
const WATCH_SECONDS: &str = "290";
/// A watch that the server has not ended by then is closed.
const WATCH_MAX: Duration = Duration::from_secs(320);
/// A watch that ends sooner counts as failed; otherwise the loop could send requests without a
/// pause.
const WATCH_MIN: Duration = Duration::from_secs(1);
/// The wait after such a watch, if it had events.
const REOPEN_AFTER: Duration = Duration::from_millis(500);
/// The first wait after a failure. It doubles up to [`BACKOFF_MAX`] until a watch works; the
/// values are the reflector's.
const BACKOFF_FIRST: Duration = Duration::from_millis(800);
const BACKOFF_MAX: Duration = Duration::from_secs(30);
/// A watch that leads to a new list has worked if it lasted this long.
const BACKOFF_RESET: Duration = Duration::from_mins(2);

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

    /// The collection cannot be followed at the moment. The next change, or [`Sink::following`], ends this state.
    fn lost(&mut self) {}

    /// The server does not have this resource. [`Sink::lost`] follows.
    fn absent(&mut self) {}

    /// A watch is open and has had time to send what was missed. This lasts until [`Sink::lost`].
    fn following(&mut self) {}

    /// A list begins. If it is read to its end, [`Change::Replaced`] follows.
    fn listing(&mut self) {}

    /// Offers the objects of a list that have arrived so far. A sink that takes them out does not get them in
    /// [`Change::Replaced`]; this spreads the work for a long list, and keeps it from being in memory twice.
    fn take_early(&mut self, _objects: &mut Vec<T>) {}
}

/// The loop of one collection.
#[derive(Debug)]
pub struct Source {
    client: ApiClient,
    clock: Clock,
    path: String,
    resource: String,
    is_optional: bool,
}

/// Why a list or a watch ended.
#[derive(Debug, Error)]
pub(crate) enum RoundError {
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

    /// Whether the server is down or busy, so that the same watch can work later and a list would only add load.
    fn is_passing(&self) -> bool {
        match self {
            Self::Api(ApiError::NoAnswer { cause, .. }) => is_refused(&**cause),
            Self::Api(error) => error.code() == Some(429),
            _ => false,
        }
    }
}

fn is_refused(error: &(dyn StdError + 'static)) -> bool {
    match error.downcast_ref::<io::Error>() {
        Some(error) if error.kind() == io::ErrorKind::ConnectionRefused => true,
        // The source of an io::Error skips the error inside it.
        Some(error) => error.get_ref().is_some_and(|inner| is_refused(inner)),
        None => error.source().is_some_and(is_refused),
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
            is_optional: false,
        }
    }

    /// Marks the collection as one that the controller can do without. Of several failures in a
    /// row, only the first is logged by default.
    pub(crate) fn optional(mut self) -> Self {
        self.is_optional = true;
        self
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
        loop {
            let (verb, error) = match self.list(&mut sink).await {
                Ok(version) => (
                    "watch",
                    self.watches(&mut sink, version, &mut backoff).await,
                ),
                Err(error) => ("list", error),
            };
            if matches!(&error, RoundError::Api(error) if error.is_not_found()) {
                sink.absent();
            }
            sink.lost();
            self.back_off(verb, &error, &mut backoff).await;
        }
    }

    /// Opens one watch after the other, until one ends with an error that only a new list can repair.
    async fn watches<T: Watched>(
        &self,
        sink: &mut impl Sink<T>,
        mut version: String,
        backoff: &mut Duration,
    ) -> RoundError {
        let mut catch_up = Duration::ZERO;
        loop {
            let started = self.clock.elapsed();
            let before = version.clone();
            let result = self.watch(sink, &mut version, catch_up).await;
            sink.lost();

            let lasted = self.clock.elapsed().saturating_sub(started);
            if lasted >= BACKOFF_RESET {
                *backoff = BACKOFF_FIRST;
            }

            catch_up = WATCH_MIN;
            match result {
                Ok(()) if lasted >= WATCH_MIN => {
                    *backoff = BACKOFF_FIRST;
                    catch_up = Duration::ZERO;
                }
                // As in client-go, a watch that worked before its connection was lost is opened
                // again immediately.
                Err(error @ (RoundError::Broken(_) | RoundError::Endless))
                    if lasted >= WATCH_MIN =>
                {
                    tracing::info!(resource = self.resource, %error, "the watch is opened again");
                    *backoff = BACKOFF_FIRST;
                }
                // A server also ends a watch when events come faster than it can send them.
                Ok(()) | Err(RoundError::Broken(_)) if version != before => {
                    self.clock.sleep(REOPEN_AFTER).await;
                }
                Ok(()) => return RoundError::Brief,
                Err(error) if error.is_passing() => self.back_off("watch", &error, backoff).await,
                Err(error) => return error,
            }
        }
    }

    /// Logs a failure and waits.
    async fn back_off(&self, verb: &str, error: &RoundError, backoff: &mut Duration) {
        self.log(verb, error, *backoff);
        self.clock.sleep(*backoff).await;
        *backoff = (*backoff * 2).min(BACKOFF_MAX);
    }

    fn log(&self, verb: &str, error: &RoundError, wait: Duration) {
        let resource = &self.resource;
        let text = format!("cannot {verb}, will try again in {} s", wait.as_secs_f64());
        if error.is_expired() {
            tracing::info!(resource, %error, "some changes were missed, will list again");
        } else if !self.is_optional {
            tracing::warn!(resource, %error, "{text}");
        } else if wait == BACKOFF_FIRST {
            tracing::info!(resource, %error, "{text}; syncs work without it");
        } else {
            tracing::debug!(resource, %error, "{text}");
        }
    }

    /// Passes on changes, and sets `version` to the last one, until the watch ends. It counts as followed once it has been open
    /// for `catch_up`: a server responds first, and only then sends the missed changes or an error.
    async fn watch<T: Watched>(
        &self,
        sink: &mut impl Sink<T>,
        version: &mut String,
        catch_up: Duration,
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
            if !catch_up.is_zero() {
                tokio::select! {
                    biased;
                    result = self.take_all(sink, &mut frames, version) => return result,
                    () = self.clock.sleep(catch_up) => {}
                }
            }
            sink.following();
            self.take_all(sink, &mut frames, version).await
        };

        tokio::select! {
            biased;
            result = following => result,
            () = self.clock.sleep(WATCH_MAX) => Err(RoundError::Endless),
        }
    }

    /// Passes on events until the watch ends. No event is lost if this is cancelled.
    async fn take_all<T: Watched>(
        &self,
        sink: &mut impl Sink<T>,
        frames: &mut Frames,
        version: &mut String,
    ) -> Result<(), RoundError> {
        while let Some(frame) = frames.next().await? {
            if let Some(reached) = self.take(sink, &frame)? {
                *version = reached;
            }
        }
        Ok(())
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
