//! The cache of HPAs, and when a change of an HPA queues it: at once or after the sync period.
//!
//! Source: pkg/controller/podautoscaler/horizontal.go (enqueueHPA, updateHPA, deleteHPA), v1.37.2, with KEP-6003's
//! refresh of the interval before the add.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::defaults;
use flyball_api::gates::{Gate, Gates};
use flyball_api::selector::Selector;
use flyball_hpa::keda::period::fields_of_period;
use flyball_hpa::kind::{Kind, kind_of};
use flyball_hpa::trial;

use crate::cache::consistency::ConsistencyStore;
use crate::cache::scaled_objects::ScaledObjects;
use crate::cache::selector_store::SelectorStore;
use crate::cache::watch::{Change, Sink, Watched};
use crate::config::spread::Spread;
use crate::key::ObjectKey;
use crate::schedule::workqueue::WorkQueue;
use crate::telemetry::monitor::Monitor;

impl Watched for HorizontalPodAutoscaler {
    /// Fills in the defaults of a twin once more: the schema has none for a list that is set but
    /// empty. Of `managedFields` little more than the managers is kept, because their lists of fields take
    /// more memory than all the rest.
    fn decode(json: &str) -> Result<Self, serde_json::Error> {
        let mut hpa: Self = serde_json::from_str(json)?;
        let is_of_keda = flyball_api::keda::owner(&hpa.metadata).is_some();
        for entry in &mut hpa.metadata.managed_fields {
            let fields = entry.fields_v1.as_ref().filter(|_| is_of_keda);
            entry.fields_v1 = fields.and_then(fields_of_period);
        }
        // A parsed list has room for four elements. They are large, and most HPAs have fewer.
        hpa.spec.metrics.shrink_to_fit();
        hpa.status.current_metrics.shrink_to_fit();
        hpa.status.conditions.shrink_to_fit();
        hpa.metadata.managed_fields.shrink_to_fit();
        if kind_of(&hpa) == Kind::Twin {
            defaults::apply(&mut hpa);
        }
        Ok(hpa)
    }
}

/// The key of an HPA.
pub(crate) fn key_of(hpa: &HorizontalPodAutoscaler) -> ObjectKey {
    ObjectKey {
        namespace: hpa.metadata.namespace.clone(),
        name: hpa.metadata.name.clone(),
        kind: kind_of(hpa),
    }
}

/// The cache. **Bound:** one entry per HPA. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct HpaCache {
    state: Arc<Mutex<State>>,
    /// They have the options of the KEDA HPAs.
    pub(crate) scaled_objects: ScaledObjects,
}

#[derive(Debug, Default)]
struct State {
    objects: BTreeMap<ObjectKey, Arc<HorizontalPodAutoscaler>>,
    /// The resourceVersion of each list: by kind and namespace, which is empty for all namespaces.
    versions: BTreeMap<(Kind, String), String>,
}

/// What a change does to one HPA.
enum Transition {
    Added(Arc<HorizontalPodAutoscaler>),
    Updated(Arc<HorizontalPodAutoscaler>, Arc<HorizontalPodAutoscaler>),
    Deleted(Arc<HorizontalPodAutoscaler>),
}

impl State {
    /// Applies a change; objects and resourceVersion change together.
    fn change(
        &mut self,
        change: Change<HorizontalPodAutoscaler>,
        kind: Kind,
        namespace: &str,
        version: &str,
    ) -> Vec<Transition> {
        let list = (kind, namespace.to_owned());
        self.versions.insert(list, version.to_owned());
        match change {
            Change::Replaced(items) => self.replace(items, kind, namespace),
            Change::Applied(hpa) => vec![self.apply(hpa)],
            Change::Deleted(hpa) => {
                let known = self.objects.remove(&key_of(&hpa));
                known.map(Transition::Deleted).into_iter().collect()
            }
            Change::Reached => Vec::new(),
        }
    }

    fn apply(&mut self, hpa: HorizontalPodAutoscaler) -> Transition {
        let new = Arc::new(hpa);
        match self.objects.insert(key_of(&new), new.clone()) {
            Some(old) => Transition::Updated(old, new),
            None => Transition::Added(new),
        }
    }

    /// Applies a new list: HPAs that it lacks are deleted, and those that are unchanged are
    /// ignored. The content is compared and not the resourceVersion, because an API server of
    /// another release may return fewer fields for the same version.
    fn replace(
        &mut self,
        items: Vec<HorizontalPodAutoscaler>,
        kind: Kind,
        namespace: &str,
    ) -> Vec<Transition> {
        let mut missing = self.objects.clone();
        missing.retain(|key, _| {
            key.kind == kind && (namespace.is_empty() || key.namespace == namespace)
        });
        let mut transitions = Vec::new();
        for hpa in items {
            let known = missing.remove(&key_of(&hpa));
            if known.as_deref() != Some(&hpa) {
                transitions.push(self.apply(hpa));
            }
        }
        self.objects.retain(|key, _| !missing.contains_key(key));
        transitions.extend(missing.into_values().map(Transition::Deleted));
        transitions
    }
}

impl HpaCache {
    /// The HPA of `key`.
    pub fn get(&self, key: &ObjectKey) -> Option<Arc<HorizontalPodAutoscaler>> {
        self.state().objects.get(key).cloned()
    }

    /// The resourceVersion of the cache for a kind, if all namespaces are in one list.
    pub fn version(&self, kind: Kind) -> String {
        self.version_in(kind, "")
    }

    /// The resourceVersion of the cache for a kind in a namespace.
    pub(crate) fn version_in(&self, kind: Kind, namespace: &str) -> String {
        let state = self.state();
        let of_list = |namespace: &str| state.versions.get(&(kind, namespace.to_owned()));
        let version = of_list("").or_else(|| of_list(namespace));
        version.cloned().unwrap_or_default()
    }

    /// Every HPA of a kind, by key.
    pub fn all(&self, kind: Kind) -> Vec<Arc<HorizontalPodAutoscaler>> {
        let state = self.state();
        let objects = state.objects.iter().filter(|(key, _)| key.kind == kind);
        objects.map(|(_, hpa)| hpa.clone()).collect()
    }

    /// All HPAs of a namespace, of both kinds; empty if only one kind is watched.
    pub(crate) fn mixed(&self, namespace: &str) -> Vec<Arc<HorizontalPodAutoscaler>> {
        let state = self.state();
        let kinds = state.versions.keys().map(|(kind, _)| kind);
        if kinds.clone().min() == kinds.max() {
            return Vec::new();
        }
        let first = ObjectKey::new(namespace, "");
        let later = state.objects.range(first..);
        later
            .take_while(|(key, _)| key.namespace == namespace)
            .map(|(_, hpa)| hpa.clone())
            .collect()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// State that syncs use and that changes when an HPA is created or deleted.
#[derive(Clone, Debug)]
pub struct Records {
    /// The selectors of all HPAs.
    pub selectors: Arc<Mutex<SelectorStore>>,
    /// The last status writes.
    pub consistency: Arc<Mutex<ConsistencyStore>>,
}

impl Records {
    /// The selectors. Don't hold the guard across an await.
    pub fn selectors(&self) -> MutexGuard<'_, SelectorStore> {
        self.selectors
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    /// The last status writes. Don't hold the guard across an await.
    pub(crate) fn consistency(&self) -> MutexGuard<'_, ConsistencyStore> {
        self.consistency
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }
}

/// Applies changes of one kind of HPA to the cache and queues the HPAs.
#[derive(Clone, Debug)]
pub struct HpaHandler {
    /// The kind.
    pub kind: Kind,
    /// Whether these HPAs are synced. The others are only observed.
    pub is_served: bool,
    /// The cache.
    pub cache: HpaCache,
    /// More state that changes when an HPA is created or deleted.
    pub records: Records,
    /// The queue of syncs.
    pub queue: WorkQueue<ObjectKey>,
    /// Counts HPAs.
    pub monitor: Monitor,
    /// Reads `HPAGeneration` and `HPAConfigurableSyncPeriod`.
    pub gates: Gates,
    /// How much later the first periodic sync of a new HPA may run.
    pub spread: Spread,
}

impl HpaHandler {
    /// Like the resync of an informer: queues every HPA for one period later. Those whose sync is in progress are left
    /// out: otherwise all that wait for a worker or a rate limit would be due at the same time, and wait again.
    pub(crate) fn resync(&self) {
        for hpa in self.cache.all(self.kind) {
            let key = key_of(&hpa);
            self.refresh_interval(&key, &hpa);
            if !self.queue.is_in_progress(&key) {
                self.queue.add_rate_limited(&key);
            }
        }
    }

    /// Called at the start of a sync: takes the sync period from the cache, or removes it if the
    /// HPA is gone.
    ///
    /// Note: the HPA may be deleted at the same time. Then its entry in the queue leads to another
    /// sync, which calls this again.
    pub fn begin(&self, key: &ObjectKey) {
        match self.cache.get(key) {
            Some(hpa) => self.refresh_interval(key, &hpa),
            None => self.queue.remove(key),
        }
    }

    fn deleted(&self, hpa: &HorizontalPodAutoscaler) {
        let key = key_of(hpa);
        self.records.consistency().clear(&key, &hpa.metadata.uid);
        self.queue.remove(&key);
        self.records.selectors().delete(&key);
        self.monitor.observe_deletion();

        // Only a sync that finds the HPA gone drops its recommendations. Until then, a new HPA with its name inherits them.
        self.queue.limit_wait(&key);
    }

    fn added(&self, hpa: &HorizontalPodAutoscaler) {
        let key = key_of(hpa);
        self.refresh_interval(&key, hpa);
        let lateness_ppm = self.spread.lateness_ppm(&key.namespace);
        self.queue.delay_first(&key, lateness_ppm);
        self.enqueue(&key);
    }

    fn updated(&self, old: &HorizontalPodAutoscaler, new: &HorizontalPodAutoscaler) {
        let key = key_of(new);
        self.refresh_interval(&key, new);
        // Before Kubernetes 1.37 an HPA has no generation.
        let spec_changed = old.metadata.generation != new.metadata.generation
            || new.metadata.generation == 0 && old.spec != new.spec;
        let asks_for_trial = trial::asked(old) != trial::asked(new);
        if (self.gates.enabled(Gate::Generation) && spec_changed) || asks_for_trial {
            self.enqueue(&key);
        } else {
            // Don't queue at once after status writes, or the HPA would be synced
            // without a pause.
            self.queue.add_rate_limited(&key);
        }
    }

    /// Registers the HPA before it is queued, because its first sync needs the entry.
    fn enqueue(&self, key: &ObjectKey) {
        if self
            .records
            .selectors()
            .put_if_absent(key, Selector::nothing())
        {
            self.monitor.observe_addition();
        }
        self.queue.add(key);
    }

    fn refresh_interval(&self, key: &ObjectKey, hpa: &HorizontalPodAutoscaler) {
        let wanted = self.cache.scaled_objects.sync_period(hpa, self.gates);
        self.queue.set_interval(key, wanted);
    }
}

impl Sink<HorizontalPodAutoscaler> for HpaHandler {
    fn take(&mut self, change: Change<HorizontalPodAutoscaler>, version: &str) {
        self.take_from("", change, version);
    }
}

impl HpaHandler {
    /// Applies a change of the list of one namespace; an empty name is the list of all.
    pub(crate) fn take_from(
        &self,
        namespace: &str,
        change: Change<HorizontalPodAutoscaler>,
        version: &str,
    ) {
        // Release the lock first: a sync that starts now must find both the new objects and their
        // version.
        let transitions = self
            .cache
            .state()
            .change(change, self.kind, namespace, version);
        if !self.is_served {
            return;
        }
        for transition in transitions {
            match transition {
                Transition::Added(new) => self.added(&new),
                Transition::Updated(old, new) => self.updated(&old, &new),
                Transition::Deleted(old) => self.deleted(&old),
            }
        }
    }
}

#[cfg(test)]
mod tests;
