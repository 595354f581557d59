//! Idle pods first: before a scale-down, the pods with the least load get a negative deletion cost, so that their ReplicaSet
//! removes them. `choice` says which, `load` reads their load, and `listed` says how far a scale-down can go without removing a
//! busy pod. `sweep` and `unmark` remove marks that are left.
//!
//! Each error here becomes a warning. It delays a scale-down only if that waits for busy pods.
//!
//! The admission policy for the marks is in `deploy/chart/templates/idle-pods.yaml`. After a change here, run `cargo xtask suite
//! options/idle_pods`.

mod choice;
mod listed;
mod load;
mod memory;
mod pods;
mod scale_down;
mod sets;
mod sweep;
mod unmark;
mod warnings;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_client::api_client::ApiClient;
use flyball_client::api_error::ApiError;
use flyball_clock::Clock;
use futures::future::try_join_all;
use tokio_util::sync::CancellationToken;

use crate::cache::hpa_cache::key_of;
use crate::events::event::Event;
use crate::key::ObjectKey;
use crate::schedule::lanes;
use choice::Choice;
use listed::ListedPods;

pub(crate) use load::{LoadReader, Loads};
use memory::LoadMemory;
use pods::Pods;
pub(crate) use scale_down::TargetPods;
use sets::Set;
use unmark::Target;

/// The longest time that a sync waits for its marks, or for a list of pods.
const TIME_LIMIT: Duration = Duration::from_secs(10);
/// The ReplicaSet controller gets pods and replica counts by separate watches. Without a head
/// start, some marks arrive too late.
const HEAD_START: Duration = Duration::from_millis(500);
/// How many pods of one workload are written at the same time.
const AT_ONCE: usize = 8;
/// How long a mark stays after it was last wanted. A step that has failed is tried again within this time.
const MARK_LIFE: Duration = Duration::from_mins(1);
/// How often pods are marked anew while another controller waits for its window.
const AHEAD_EVERY: Duration = Duration::from_secs(15);

/// Sets and removes marks, and remembers the loads of pods. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct Marker {
    /// False without `--idle-pods-first`. A scale-down with `busy-above` then waits until no pod is busy.
    pub(crate) may_mark: bool,
    client: ApiClient,
    clock: Clock,
    state: Arc<Mutex<State>>,
    /// Cancelled when the controller stops; no pod is marked after that.
    stop: CancellationToken,
}

/// **Bound:** `sweep` removes each entry when its time is over.
#[derive(Debug, Default)]
struct State {
    /// By the namespace and name of each pod that may have a mark.
    marked: BTreeMap<(String, String), Mark>,
    /// When [`Marker::mark_ahead`] may act again.
    ahead: BTreeMap<ObjectKey, Duration>,
    loads: BTreeMap<ObjectKey, LoadMemory>,
}

#[derive(Debug)]
struct Mark {
    /// Until when it is wanted.
    until: Duration,
    /// `None` if an earlier leader has set it.
    target: Option<Arc<Target>>,
}

impl Marker {
    pub(crate) fn new(
        client: ApiClient,
        clock: Clock,
        may_mark: bool,
        stop: CancellationToken,
    ) -> Self {
        Self {
            may_mark,
            client,
            clock,
            state: Arc::default(),
            stop,
        }
    }

    /// Lists the pods of a target that has this replica count.
    async fn list(&self, reader: &LoadReader, replicas: i32) -> ListedPods {
        let hpa = &reader.hpa;
        let client = self.client.with_time_limit(TIME_LIMIT);
        let api = Pods::new(&client, &hpa.metadata.namespace);
        let pods = lanes::without_seat(api.of_target(hpa, &reader.selector)).await;
        let pods = pods.map_err(|error| format!("they can't be listed: {error}"));
        ListedPods { pods, replicas }
    }

    /// Marks the pods that should go if the target is scaled down `to` this replica count. Returns a warning if others may go.
    async fn mark(
        &self,
        reader: &LoadReader,
        listed: &ListedPods,
        loads: &Loads,
        to: i32,
    ) -> Option<Event> {
        if !self.may_mark {
            return None;
        }

        let marked = lanes::without_seat(async {
            tokio::select! {
                biased;
                () = self.stop.cancelled() => Ok(()),
                marked = self.try_mark(reader, listed, loads, to) => marked,
                () = self.clock.sleep(TIME_LIMIT) => {
                    self.clock.sleep(HEAD_START).await;
                    Err(format!("they were not all marked within {} s", TIME_LIMIT.as_secs()))
                }
            }
        });

        marked.await.err().as_deref().map(not_marked)
    }

    /// Marks pods while another controller waits for the end of its window. `scale_down` has the
    /// current replica count and the one that may follow; `None` if no scale-down is pending.
    ///
    /// It can be called at any rate. Marks are removed when no call has renewed them for a while.
    pub(crate) async fn mark_ahead(
        &self,
        reader: &LoadReader,
        scale_down: Option<(i32, i32)>,
    ) -> Option<Event> {
        let key = key_of(&reader.hpa);
        let now = self.clock.elapsed();
        let Some((from, to)) = scale_down else {
            self.state().ahead.remove(&key);
            return None;
        };
        if self.state().ahead.get(&key).is_some_and(|next| now < *next) {
            return None;
        }
        self.state().ahead.insert(key, now + AHEAD_EVERY);

        let loads = reader.read_fresh().await;
        let listed = self.list(reader, from).await;
        // It may not remove all pods at once, so even then their order matters.
        let warning = self.mark(reader, &listed, &loads, to.max(1)).await;
        warning.or_else(|| loads.warning().filter(|one| reader.is_due(one)))
    }

    async fn try_mark(
        &self,
        reader: &LoadReader,
        listed: &ListedPods,
        loads: &Loads,
        to: i32,
    ) -> Result<(), String> {
        if let Some(why) = loads.failure() {
            return Err(format!("their load is unknown: {why}"));
        }

        let LoadReader { gatherer, hpa, .. } = reader;
        let pods = listed.pods.as_ref()?;
        let namespace = &hpa.metadata.namespace;

        // In a rollout, the number of pods doesn't show whether a user has scaled down before they were listed. Marks that
        // are set after a scale-down would wait for it without end.
        if Set::all(pods, listed.replicas).len() > 1
            && let Ok(found) = gatherer.scale(hpa).await
            && found.scale.spec.replicas < listed.replicas
        {
            return Ok(());
        }

        let choice = Choice::new(pods, |pod| loads.of(&pod.name), listed.replicas, to);
        let target = Arc::new(Target::new(hpa, &reader.selector, pods, listed.replicas));
        let until = self.clock.elapsed() + MARK_LIFE;
        // Note the marks first: a write without a response may still set one.
        for (pod, _) in choice.costs.iter().filter(|(_, cost)| cost.is_some()) {
            let name = (namespace.clone(), pod.name.clone());
            let target = Some(target.clone());
            self.state().marked.insert(name, Mark { until, target });
        }

        let api = Pods::new(&self.client, namespace);
        let mut result = choice.obstacle.map_or(Ok(()), |why| Err(why.to_string()));
        for some in choice.costs.chunks(AT_ONCE) {
            let writes = some.iter().map(|(pod, cost)| api.set_cost(pod, *cost));
            if let Err(error) = try_join_all(writes).await {
                result = Err(refusal(&error));
                break;
            }
        }

        if !choice.costs.is_empty() {
            self.clock.sleep(HEAD_START).await;
        }
        result
    }

    /// Uses what is remembered of the loads of a target, with the elapsed time of the clock.
    fn with_memory<T>(
        &self,
        hpa: &HorizontalPodAutoscaler,
        action: impl FnOnce(&mut LoadMemory, Duration) -> T,
    ) -> T {
        let mut state = self.state();
        action(
            state.loads.entry(key_of(hpa)).or_default(),
            self.clock.elapsed(),
        )
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn not_marked(why: &str) -> Event {
    let message = format!("the pods with the least load may not go first: {why}");
    Event::warning("FailedMarkIdlePods", message)
}

/// Why a pod was not marked, and what to do.
fn refusal(error: &ApiError) -> String {
    let text = error.to_string();
    let advice = if text.contains(pods::POLICY_MESSAGE) {
        "; a mutating webhook or policy changes pods on every update: limit it to CREATE, or exclude Flyball's account"
    } else if text.contains("cannot patch resource") {
        "; the controller needs the permission to patch pods (chart: idlePodsFirst.enabled)"
    } else {
        ""
    };
    format!("{text}{advice}")
}
