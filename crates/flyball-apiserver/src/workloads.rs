//! Runs the workload controllers: passes changes to them, runs the steps that are due, and applies
//! their writes, until the embedded API server stops. It waits only for changes and for the clock, so it also
//! runs in virtual time. `workload` has the steps.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::time::UnixMs;
use flyball_workloads::agenda::Agenda;
use flyball_workloads::react::{Controller, Task};
use flyball_workloads::replica_set::Cause;
use flyball_workloads::view::{ObjectKey, View, Write};
use flyball_workloads::{event, react, replica_set, view};
use http::StatusCode;
use serde_json::Value;

use crate::api::Api;
use crate::changes::Cursor;
use crate::refusal::Refusal;
use crate::registry::{Asked, By, DeleteOptions, Part, Place, Propagation, Registry};
use crate::snapshot::Snapshot;

/// The first wait after a write that was refused; it doubles with every further refusal of the same task.
const BACKOFF_FIRST_MS: UnixMs = 100;
/// The longest such wait.
const BACKOFF_MAX_MS: UnixMs = 60_000;
/// Events of objects are forgotten after an hour. Upstream: `--event-ttl`.
const EVENT_LIFE_MS: UnixMs = 3_600_000;
/// How often old events are looked for.
const EVENT_SWEEP_MS: UnixMs = 60_000;

/// The state of the driver. Bound: the agenda's, and one count for each task whose writes are being refused.
struct Driver {
    api: Arc<Api>,
    agenda: Agenda,
    cursor: Cursor,
    refusals: BTreeMap<Task, u32>,
    next_sweep_ms: UnixMs,
    pods: Pods,
}

/// Who starts and ends pods.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pods {
    /// The driver, with the stages of `workload::pod_life`.
    Live,
    /// Clients.
    Stay,
}

/// Why a step's writes stopped.
enum Stopped {
    /// Somebody else was faster: run the step again immediately.
    Overtaken,
    /// The store refused.
    Refused(Box<(Write, Refusal)>),
}

/// Runs the controllers until the embedded API server stops.
pub(crate) async fn run(api: Arc<Api>, pods: Pods) {
    let stopping = api.stopping.clone();
    let mut changed = api.registry.store.subscribe_all();
    let mut driver = Driver {
        agenda: Agenda::default(),
        cursor: Cursor::default(),
        refusals: BTreeMap::new(),
        next_sweep_ms: api.registry.clock.now_ms().saturating_add(EVENT_SWEEP_MS),
        api,
        pods,
    };

    loop {
        changed.mark_unchanged();
        driver.observe();
        if driver.work_once().await {
            // Steps can cause further steps without end, so let other tasks run in between.
            tokio::task::yield_now().await;
            if stopping.is_cancelled() {
                return;
            }
            continue;
        }

        let wake_ms = driver
            .agenda
            .next_due()
            .unwrap_or(UnixMs::MAX)
            .min(driver.next_sweep_ms);
        let clock = driver.api.registry.clock.clone();
        tokio::select! {
            biased;
            () = stopping.cancelled() => return,
            more = changed.changed() => if more.is_err() { return },
            () = clock.sleep_until(wake_ms) => driver.sweep().await,
        }
    }
}

impl Driver {
    fn registry(&self) -> &Registry {
        &self.api.registry
    }

    fn now_ms(&self) -> UnixMs {
        self.registry().clock.now_ms()
    }

    /// Reads the changes since the last time.
    fn observe(&mut self) {
        let now_ms = self.now_ms();
        loop {
            let served = self.api.registry.served();
            let state = self.api.registry.store.read();
            let changes = self.cursor.read(&state);
            if changes.is_empty() {
                return;
            }

            let view = Snapshot {
                state: &state,
                kinds: &served.kinds,
            };
            for change in &changes {
                self.agenda.observe(&view, change, now_ms);
            }

            // A change needs its own time, even if nobody asks for metrics until much later.
            self.api.past_loads().update(&view, now_ms);
        }
    }

    /// Runs the first task that is due; returns false if none is.
    async fn work_once(&mut self) -> bool {
        let now_ms = self.now_ms();
        let Some(task) = self.agenda.pop(now_ms) else {
            return false;
        };
        if task.controller == Controller::PodLife && self.pods == Pods::Stay {
            return true;
        }
        let step = self.with_view(|view| react::step(view, &task, now_ms));
        if let Some(at_ms) = step.next_due {
            self.agenda.add(task.clone(), at_ms);
        }
        match self.apply(step.writes, now_ms).await {
            Ok(()) => {
                self.refusals.remove(&task);
            }
            Err(Stopped::Overtaken) => self.agenda.add(task, now_ms),
            Err(Stopped::Refused(refused)) => self.back_off(task, &refused.0, &refused.1).await,
        }
        true
    }

    fn with_view<T>(&self, look: impl FnOnce(&dyn View) -> T) -> T {
        let served = self.registry().served();
        let state = self.registry().store.read();
        look(&Snapshot {
            state: &state,
            kinds: &served.kinds,
        })
    }

    async fn back_off(&mut self, task: Task, write: &Write, refusal: &Refusal) {
        let now_ms = self.now_ms();
        tracing::debug!(task = ?task, message = %refusal.message, "a controller's write was refused");
        let refused_write = replica_set::Refusal {
            write,
            message: &refusal.message,
            cause: cause(refusal),
            now_ms,
        };
        let writes = self.with_view(|view| react::refused(view, &task, &refused_write));
        // Events about a refused write may be refused, too. Then they are lost.
        let _ = self.apply(writes, now_ms).await;
        let count = self.refusals.entry(task.clone()).or_insert(0);
        let wait_ms = BACKOFF_FIRST_MS
            .checked_shl(*count)
            .unwrap_or(BACKOFF_MAX_MS)
            .clamp(1, BACKOFF_MAX_MS);
        *count = count.saturating_add(1).min(16);
        self.agenda.add(task, now_ms.saturating_add(wait_ms));
    }

    async fn apply(&self, writes: Vec<Write>, now_ms: UnixMs) -> Result<(), Stopped> {
        for write in writes {
            let write = match write {
                Write::Event(record) => {
                    // If an event cannot be written, it is lost, and nothing waits for it.
                    let write = self.with_view(|view| event::stored(view, &record, now_ms));
                    if let Some(write) = write {
                        let _ = self.write(&write).await;
                    }
                    continue;
                }
                other => other,
            };
            match self.write(&write).await {
                Ok(()) => {}
                Err(refusal) if is_overtaken(&write, &refusal) => return Err(Stopped::Overtaken),
                Err(refusal) => return Err(Stopped::Refused(Box::new((write, refusal)))),
            }
        }
        Ok(())
    }

    async fn write(&self, write: &Write) -> Result<(), Refusal> {
        match write {
            Write::Create(object) => self.create(object).await,
            Write::Update(object) => self.update(object, Part::Main).await,
            Write::UpdateStatus(object) => self.update(object, Part::Status).await,
            Write::Delete {
                key,
                uid,
                grace_seconds,
                propagation,
            } => {
                let options = DeleteOptions {
                    grace_seconds: *grace_seconds,
                    propagation: Some(match propagation {
                        view::Propagation::Background => Propagation::Background,
                        view::Propagation::Foreground => Propagation::Foreground,
                        view::Propagation::Orphan => Propagation::Orphan,
                    }),
                    uid: Some(uid.clone()),
                    resource_version: None,
                };
                self.delete(key, &options).await
            }
            // The caller has turned events into creations and updates.
            Write::Event(_) => Ok(()),
        }
    }

    async fn create(&self, object: &Value) -> Result<(), Refusal> {
        let key = ObjectKey::of(object);
        let kind = self.kind(&key)?;
        let mut object = object.clone();
        kind.strategy.default(&mut object);
        self.registry()
            .create(&kind, &key.namespace, object, Asked::by(By::Controller))
            .await
            .map(|_| ())
    }

    async fn update(&self, object: &Value, part: Part) -> Result<(), Refusal> {
        let key = ObjectKey::of(object);
        let kind = self.kind(&key)?;
        let place = Place {
            kind: &kind,
            namespace: &key.namespace,
            name: &key.name,
        };
        let make = |_: Option<&Value>| Ok(object.clone());
        self.registry()
            .update(place, part, Asked::by(By::Controller), make)
            .await
            .map(|_| ())
    }

    /// If the object does not exist any more or was replaced, that counts as deleted.
    async fn delete(&self, key: &ObjectKey, options: &DeleteOptions) -> Result<(), Refusal> {
        let kind = self.kind(key)?;
        let place = Place {
            kind: &kind,
            namespace: &key.namespace,
            name: &key.name,
        };
        match self
            .registry()
            .delete(place, options, Asked::by(By::Controller))
            .await
        {
            Err(refusal)
                if refusal.reason == "Conflict" || refusal.code == StatusCode::NOT_FOUND =>
            {
                Ok(())
            }
            answer => answer.map(|_| ()),
        }
    }

    fn kind(&self, key: &ObjectKey) -> Result<Arc<flyball_manifest::kind::Kind>, Refusal> {
        let served = self.registry().served();
        let found = served
            .kinds
            .by_kind(&key.kind.group, &key.kind.kind)
            .cloned();
        found.ok_or_else(|| Refusal::internal(format!("{} is not served", key.kind)))
    }

    /// Deletes old events, once a minute.
    async fn sweep(&mut self) {
        let now_ms = self.now_ms();
        if now_ms < self.next_sweep_ms {
            return;
        }
        self.next_sweep_ms = now_ms.saturating_add(EVENT_SWEEP_MS);
        let old = self.with_view(|view| {
            let mut events = view.list(&view::Kind::EVENT, None);
            events.retain(|event| last_seen_ms(event) < now_ms.saturating_sub(EVENT_LIFE_MS));
            events
        });
        for event in old {
            let options = DeleteOptions {
                uid: Some(flyball_api::object::uid(&event).to_owned()),
                ..DeleteOptions::default()
            };
            if let Err(refusal) = self.delete(&ObjectKey::of(&event), &options).await {
                tracing::debug!(message = %refusal.message, "an old event could not be deleted");
            }
        }
    }
}

/// Whether the object has changed or was deleted since the step read it, so that running the step again helps. A creation with
/// 404 has no namespace any more, so that would not help.
fn is_overtaken(write: &Write, refusal: &Refusal) -> bool {
    refusal.reason == "Conflict"
        || (refusal.code == StatusCode::NOT_FOUND && !matches!(write, Write::Create(_)))
}

/// Why a write was refused, in the categories of the steps.
fn cause(refusal: &Refusal) -> Cause {
    let causes = refusal
        .details
        .as_ref()
        .and_then(|details| details.get("causes"));
    let mut causes = causes.and_then(Value::as_array).into_iter().flatten();
    if causes.any(|cause| cause["reason"] == "NamespaceTerminating") {
        Cause::NamespaceEnds
    } else if refusal.reason == "AlreadyExists" {
        Cause::Exists
    } else {
        Cause::Other
    }
}

/// The newest time in an event; its creation time if it has none.
fn last_seen_ms(event: &Value) -> UnixMs {
    let fields = [
        "/lastTimestamp",
        "/series/lastObservedTime",
        "/eventTime",
        "/metadata/creationTimestamp",
    ];
    let times = fields
        .into_iter()
        .filter_map(|field| event.pointer(field)?.as_str());
    times
        .filter_map(flyball_api::time::parse)
        .max()
        .unwrap_or(0)
}
