//! WATCH: a stream of changes from a revision on, with bookmarks. Source: apiserver
//! handlers/{get,watch}.go, storage/cacher/{cacher,cache_watcher}.go. A watcher has no queue of its
//! own: after the initial objects it reads the store's history at its own speed, so it needs little
//! memory. If the history has moved past it, it gets 410.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use flyball_api::field::FieldError;
use flyball_api::object;
use flyball_api::time::UnixMs;
use flyball_manifest::field;
use flyball_manifest::kind::SelectorForm;
use flyball_manifest::schema::{Gvk, zero};
use futures::stream;
use http::Response;
use http_body::Frame;
use http_body_util::StreamBody;
use serde::Serialize;
use serde_json::{Value, json};
use tokio::sync::{OwnedSemaphorePermit, watch};

use super::list::Choice;
use super::{Call, Content};
use crate::body::invalid_options;
use crate::negotiation::{Encoding, Form, STREAMED, Shape};
use crate::refusal::Refusal;
use crate::respond::{self, Body, BoxError};
use crate::store::{Action, Event, Revision};
use crate::table::Headers;

/// The most changes that are read from the history at once.
const READ_MAX: usize = 256;
/// How often an idle watcher gets a bookmark, if it has requested them. Upstream: `defaultBookmarkFrequency`.
const BOOKMARK_EVERY: Duration = Duration::from_mins(1);
/// How long before its end a watch gets its last bookmark.
const BOOKMARK_BEFORE_END: Duration = Duration::from_secs(2);
/// The default duration of a watch. Upstream: `MinRequestTimeout`, 1800 s and up to as much again at random.
const TIMEOUT_DEFAULT: Duration = Duration::from_mins(30);
/// Marks the bookmark after the initial events. Upstream: `InitialEventsAnnotationKey`.
const INITIAL_EVENTS_END: &str = "k8s.io/initial-events-end";

/// Whether bookmarks are sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Bookmarks {
    None,
    Periodic,
    /// The next bookmark marks the end of the initial events.
    EndOfInitialEvents,
}

struct Watcher {
    call: Call,
    choice: Choice,
    cursor: Revision,
    pending: VecDeque<Bytes>,
    changed: watch::Receiver<Revision>,
    bookmarks: Bookmarks,
    /// The version of the objects, if the watcher gets them unchanged and in JSON, as most do.
    common: Option<Arc<str>>,
    /// Only the first table describes its columns.
    headers: Headers,
    next_bookmark_ms: UnixMs,
    end_ms: UnixMs,
    ended: bool,
    _permit: OwnedSemaphorePermit,
}

impl Call {
    pub(super) fn watch(self) -> Response<Body> {
        let headers = self.headers.clone();
        self.streamed()
            .unwrap_or_else(|refusal| respond::refused_as(&refusal, Form::of_refusals(&headers)))
    }

    fn streamed(self) -> Result<Response<Body>, Refusal> {
        let permit = Arc::clone(&self.api.watches)
            .try_acquire_owned()
            .map_err(|_| Refusal::too_many_requests())?;
        let initial = self.initial_events()?;
        let mut choice = self.choice()?;
        if let Some(name) = &self.path.name {
            // The deprecated path of one object is a watch of its collection with the name as selector.
            choice.keep_name(name)?;
        }
        let watcher = self.watcher(choice, initial, permit)?;
        watcher.call.check_stream()?;
        let frames = stream::unfold(watcher, |mut watcher| async move {
            let bytes = watcher.next().await?;
            Some((Ok::<_, BoxError>(Frame::data(bytes)), watcher))
        });
        Ok(respond::stream(Body::new(StreamBody::new(frames))))
    }

    /// Refuses formats that are not possible for a stream.
    fn check_stream(&self) -> Result<(), Refusal> {
        if self.form.encoding != Encoding::Json {
            return Err(Refusal::not_acceptable(STREAMED));
        }
        if self.form.shape == Shape::Table {
            self.include_object()?;
        }
        Ok(())
    }

    fn watcher(
        self,
        choice: Choice,
        initial: bool,
        permit: OwnedSemaphorePermit,
    ) -> Result<Watcher, Refusal> {
        // As upstream, refuse an invalid `limit`, although a watch doesn't use it.
        self.number("limit")?;
        let timeout = match self.number("timeoutSeconds")? {
            Some(seconds) => Duration::from_secs(seconds as u64),
            None => TIMEOUT_DEFAULT,
        };

        let asked = self.query.get("resourceVersion").map(str::to_owned);
        let changed = self.api.registry.store.subscribe(&self.kind.stored);
        let now_ms = self.api.registry.clock.now_ms();
        let bookmarks = match (
            self.query.flag("allowWatchBookmarks"),
            initial && !self.is_deprecated_path(),
        ) {
            (false, _) => Bookmarks::None,
            (true, false) => Bookmarks::Periodic,
            (true, true) => Bookmarks::EndOfInitialEvents,
        };

        let end_ms = now_ms.saturating_add(millis(timeout));
        let is_common = self.form.shape == Shape::Object && self.form.encoding == Encoding::Json;
        let api_version = self.kind.api_version(&self.version.name);
        let mut watcher = Watcher {
            common: is_common.then(|| api_version.into()),
            choice,
            cursor: 0,
            pending: VecDeque::new(),
            changed,
            bookmarks,
            headers: Headers::Shown,
            next_bookmark_ms: now_ms.saturating_add(millis(BOOKMARK_EVERY)),
            end_ms,
            ended: false,
            _permit: permit,
            call: self,
        };

        let asked = asked.map(|asked| {
            asked.parse::<Revision>().map_err(|_| {
                Refusal::unknown(format!(
                    "resourceVersion: Invalid value: {asked:?}: strconv.ParseUint: parsing \
                     {asked:?}: invalid syntax"
                ))
            })
        });
        if watcher.bookmarks == Bookmarks::Periodic {
            watcher.next_bookmark_ms = next_bookmark(now_ms, end_ms);
        }
        match asked.transpose()? {
            Some(asked) if !initial && asked > 0 => watcher.cursor = asked,
            _ => watcher.start(initial),
        }
        Ok(watcher)
    }

    /// Whether the watch starts with the present objects.
    fn initial_events(&self) -> Result<bool, Refusal> {
        if self.is_deprecated_path() {
            // Upstream validates the options before it knows from the path that this is a watch.
            self.check_list_rules()?;
            return Ok(self.begins_anywhere());
        }
        let asked = self.query.first("sendInitialEvents");
        let errors = self.watch_rules();
        if !errors.is_empty() {
            return Err(invalid_options("ListOptions", &errors));
        }
        Ok(match asked {
            Some(_) => self.query.flag("sendInitialEvents"),
            None => self.begins_anywhere(),
        })
    }

    /// Whether only the path makes this a watch. For these, upstream first checks the options of a
    /// list, and does not mark the end of the initial events.
    fn is_deprecated_path(&self) -> bool {
        self.path.watched && !self.query.flag("watch")
    }

    /// Whether the watch can start at any revision.
    fn begins_anywhere(&self) -> bool {
        matches!(self.query.get("resourceVersion"), None | Some("0"))
    }
}

impl Call {
    /// An object with only this metadata and the fields that upstream's type always writes.
    fn empty(&self, metadata: &Value) -> Value {
        let gvk = Gvk::new(&self.kind.group, &self.version.name, &self.kind.kind);
        let mut object = json!({
            "kind": gvk.kind,
            "apiVersion": self.kind.api_version(gvk.version),
            "metadata": metadata,
        });
        if let Some(node) = self.kind.strategy.schema(None).kind(gvk) {
            zero::write(node, &mut object);
        }
        // Upstream computes with a number where these have a pointer to one.
        if self.kind.scale == Some(SelectorForm::LabelSelector) {
            object["spec"]["replicas"] = 0.into();
        }
        object
    }

    /// The problems of a watch's options. Source: internalversion/validation `validateWatchOptions`.
    fn watch_rules(&self) -> Vec<FieldError> {
        const FIELD: &str = "resourceVersionMatch";
        const ONLY: &str = "NotOlderThan";

        let mut rule = self.query.get(FIELD);
        let mut has_initial_events_option = self.query.first("sendInitialEvents").is_some();
        if rule.is_none() && !has_initial_events_option && self.begins_anywhere() {
            // Upstream sets these defaults before it validates (`SetListOptionsDefaults`).
            rule = Some(ONLY);
            has_initial_events_option = true;
        }

        let mut errors = Vec::new();
        if has_initial_events_option && rule != Some(ONLY) {
            let detail = "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan";
            errors.push(field::forbidden(FIELD, detail));
        }
        let Some(rule) = rule else {
            return errors;
        };

        if !has_initial_events_option {
            let detail =
                "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided";
            errors.push(field::forbidden(FIELD, detail));
        }
        if rule != ONLY {
            errors.push(field::not_supported(FIELD, rule, &[ONLY]));
        }
        if self.query.get("continue").is_some() {
            let detail = "resourceVersionMatch is forbidden when continue is provided";
            errors.push(field::forbidden(FIELD, detail));
        }

        errors
    }
}

impl Watcher {
    /// Starts at the present revision, with the present objects if `initial` is set.
    fn start(&mut self, initial: bool) {
        let (revision, objects) = {
            let state = self.call.api.registry.store.read();
            let namespace = self.choice.namespace.as_deref();
            let chosen: Vec<Arc<Value>> = state
                .range(&self.call.kind.stored, namespace, None)
                .filter(|(_, entry)| initial && self.choice.matches(&entry.object))
                .map(|(_, entry)| Arc::clone(&entry.object))
                .collect();
            (state.revision(), chosen)
        };
        self.cursor = revision;
        for object in objects {
            let frame = self.frame("ADDED", object);
            self.pending.push_back(frame);
        }
    }

    async fn next(&mut self) -> Option<Bytes> {
        loop {
            if let Some(bytes) = self.pending.pop_front() {
                return Some(bytes);
            }
            if self.ended {
                return None;
            }
            if self.bookmarks == Bookmarks::EndOfInitialEvents {
                self.bookmarks = Bookmarks::Periodic;
                return Some(self.bookmark(Some(INITIAL_EVENTS_END)));
            }
            self.changed.mark_unchanged();
            self.read();
            if self.pending.is_empty() && !self.ended {
                self.wait().await?;
            }
        }
    }

    /// Reads the changes since the last time.
    fn read(&mut self) {
        let (events, revision) = {
            let state = self.call.api.registry.store.read();
            (
                state.events_after(&self.call.kind.stored, self.cursor, READ_MAX),
                state.revision(),
            )
        };

        match events {
            Ok(events) => {
                // If fewer were returned, everything up to now was read, so the cursor can skip changes of other resources.
                let complete = events.len() < READ_MAX;
                for event in &events {
                    let frame = self.event_for(event);
                    self.pending.extend(frame);
                    self.cursor = event.revision;
                }
                if complete {
                    self.cursor = self.cursor.max(revision);
                }
            }
            Err(compacted) => {
                let status = Refusal::expired(compacted.to_string()).status();
                self.pending.push_back(frame("ERROR", &status));
                self.ended = true;
            }
        }
    }

    /// The event of a change for this watcher. An object may start or stop matching its selector.
    fn event_for(&mut self, event: &Event) -> Option<Bytes> {
        let was = event
            .previous
            .as_ref()
            .filter(|previous| self.choice.matches(&previous.object));
        let is = event.action == Action::Put && self.choice.matches(&event.object);
        let (kind, object) = match (was, is) {
            (None, false) => return None,
            (None, true) => ("ADDED", Arc::clone(&event.object)),
            (Some(_), true) => ("MODIFIED", Arc::clone(&event.object)),
            (Some(_), false) if event.action == Action::Remove => {
                ("DELETED", Arc::clone(&event.object))
            }
            (Some(previous), false) => {
                let mut last = (*previous.object).clone();
                object::set_resource_version(&mut last, event.revision);
                return Some(self.frame("DELETED", Arc::new(last)));
            }
        };
        Some(self.shared(event.revision, kind, object))
    }

    /// An event that other watchers can share.
    fn shared(&mut self, revision: Revision, kind: &'static str, object: Arc<Value>) -> Bytes {
        let Some(api_version) = self.common.clone() else {
            return self.frame(kind, object);
        };
        let api = Arc::clone(&self.call.api);
        api.frames
            .get_or_make((revision, kind, api_version), || self.frame(kind, object))
    }

    fn frame(&mut self, kind: &str, object: Arc<Value>) -> Bytes {
        let headers = std::mem::replace(&mut self.headers, Headers::Omitted);
        let shaped = self.call.shaped(&Content::Object(object), headers);
        frame(kind, &shaped.unwrap_or_else(|refusal| refusal.status()))
    }

    /// An event with an object that is already in the served version.
    fn served_frame(&mut self, kind: &str, object: Value) -> Bytes {
        match self.call.form.shape {
            Shape::Object => frame(kind, &object),
            _ => self.frame(kind, Arc::new(object)),
        }
    }

    fn bookmark(&mut self, annotation: Option<&str>) -> Bytes {
        let mut metadata = json!({"resourceVersion": self.cursor.to_string()});
        if let Some(annotation) = annotation {
            metadata["annotations"] = json!({annotation: "true"});
        }
        let object = self.call.empty(&metadata);
        self.served_frame("BOOKMARK", object)
    }

    /// Waits for a change, the time for a bookmark, or the end; returns `None` at the end.
    async fn wait(&mut self) -> Option<()> {
        let clock = self.call.api.registry.clock.clone();
        let bookmark_ms = match self.bookmarks {
            Bookmarks::None => UnixMs::MAX,
            Bookmarks::Periodic | Bookmarks::EndOfInitialEvents => self.next_bookmark_ms,
        };
        tokio::select! {
            biased;
            () = self.call.api.stopping.cancelled() => return None,
            changed = self.changed.changed() => changed.ok()?,
            () = clock.sleep_until(bookmark_ms.min(self.end_ms)) => {
                if clock.now_ms() >= self.end_ms {
                    return None;
                }
                let bookmark = self.bookmark(None);
                self.pending.push_back(bookmark);
                self.next_bookmark_ms = next_bookmark(clock.now_ms(), self.end_ms);
            }
        }
        Some(())
    }
}

/// When the next bookmark is due: after a while, or shortly before the end, so that the client can
/// continue from there. Never, if it is too late for both. Upstream: `nextBookmarkTime`.
fn next_bookmark(now_ms: UnixMs, end_ms: UnixMs) -> UnixMs {
    let before_end_ms = end_ms.saturating_sub(millis(BOOKMARK_BEFORE_END));
    let next_ms = before_end_ms.min(now_ms.saturating_add(millis(BOOKMARK_EVERY)));
    if next_ms <= now_ms {
        return UnixMs::MAX;
    }
    next_ms
}

/// Source: apimachinery apis/meta/v1/watch.go, `WatchEvent`.
#[derive(Serialize)]
struct WatchEvent<'a> {
    r#type: &'a str,
    object: &'a Value,
}

fn frame(kind: &str, object: &Value) -> Bytes {
    respond::line(&WatchEvent {
        r#type: kind,
        object,
    })
}

fn millis(duration: Duration) -> UnixMs {
    UnixMs::try_from(duration.as_millis()).unwrap_or(UnixMs::MAX)
}
