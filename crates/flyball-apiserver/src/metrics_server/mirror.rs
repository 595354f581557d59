//! A copy of another cluster's objects with the fields that metrics need, and their past loads. The
//! caller fills it from lists and watches.
//!
//! **Invariant:** until every collection has been listed once, there are no responses and no past
//! loads are recorded. Otherwise a pod that arrives before its workload would be recorded without a
//! load.

use std::collections::BTreeSet;
use std::sync::{Arc, RwLock};

use flyball_api::object::{name, namespace};
use flyball_clock::Clock;
use flyball_workloads::load::ledger::Ledger;
use flyball_workloads::view::{Kind, View};
use serde_json::Value;

use super::kept::kept;
use crate::changes;
use crate::metrics_api::World;
use crate::store::{self, Action, Key, ResourceName, State, Storage, Store};

/// A collection of the cluster that is mirrored.
#[derive(Debug)]
pub struct Collection {
    /// Its name, which is also the resource in RBAC rules: `deployments`.
    pub resource: &'static str,
    /// Its path, over all namespaces: `/apis/apps/v1/deployments`.
    pub path: &'static str,
    pub(super) api_version: &'static str,
    pub(super) kind: Kind,
}

/// All collections that must be watched.
pub static COLLECTIONS: [Collection; 6] = [
    collection("nodes", "/api/v1/nodes", "v1", Kind::NODE),
    collection(
        "deployments",
        "/apis/apps/v1/deployments",
        "apps/v1",
        Kind::DEPLOYMENT,
    ),
    collection(
        "statefulsets",
        "/apis/apps/v1/statefulsets",
        "apps/v1",
        Kind::STATEFUL_SET,
    ),
    collection(
        "replicasets",
        "/apis/apps/v1/replicasets",
        "apps/v1",
        Kind::REPLICA_SET,
    ),
    collection(
        "replicationcontrollers",
        "/api/v1/replicationcontrollers",
        "v1",
        Kind::REPLICATION_CONTROLLER,
    ),
    collection("pods", "/api/v1/pods", "v1", Kind::POD),
];

const fn collection(
    resource: &'static str,
    path: &'static str,
    api_version: &'static str,
    kind: Kind,
) -> Collection {
    Collection {
        resource,
        path,
        api_version,
        kind,
    }
}

/// The mirror. Cheap to clone; clones share the objects.
#[derive(Clone, Debug)]
pub struct Mirror {
    clock: Clock,
    contents: Arc<RwLock<Contents>>,
}

#[derive(Debug)]
struct Contents {
    /// In memory and without history, because it has no watchers.
    store: Store,
    ledger: Ledger,
    /// Collections that have not been listed yet.
    awaited: BTreeSet<&'static str>,
}

impl Mirror {
    pub(super) fn new(clock: Clock) -> Self {
        let store = Store::open(&Storage::Memory, 0).expect("a store in memory needs nothing");
        let awaited = COLLECTIONS.iter().map(|one| one.resource).collect();
        let contents = Contents {
            store,
            ledger: Ledger::default(),
            awaited,
        };
        Self {
            clock,
            contents: Arc::new(RwLock::new(contents)),
        }
    }

    /// Replaces a whole collection: other objects than these are removed.
    pub fn replace(&self, collection: &Collection, objects: &[Value]) {
        self.write(|contents| contents.replace(collection, objects, self.clock.now_ms()));
    }

    /// Adds or replaces an object.
    pub fn apply(&self, collection: &Collection, object: &Value) {
        self.write(|contents| contents.put(collection, object, self.clock.now_ms()));
    }

    /// Removes an object.
    pub fn remove(&self, collection: &Collection, object: &Value) {
        let key = key(collection, object);
        self.write(|contents| contents.remove(key, self.clock.now_ms()));
    }

    /// Whether every collection has been listed.
    pub fn is_ready(&self) -> bool {
        self.read(|contents| contents.awaited.is_empty())
    }

    /// Calls `look` with the present state of the cluster; returns `None` if it is not known yet.
    pub(super) fn look<T>(&self, look: impl FnOnce(World<'_>) -> T) -> Option<T> {
        let now_ms = self.clock.now_ms();
        self.write(|contents| contents.ledger.count(now_ms));
        self.read(|contents| {
            if !contents.awaited.is_empty() {
                return None;
            }
            let state = contents.store.read();
            Some(look(World {
                view: &Objects(&state),
                ledger: &contents.ledger,
                now_ms,
            }))
        })
    }

    fn read<T>(&self, look: impl FnOnce(&Contents) -> T) -> T {
        look(&self.contents.read().expect("no holder of this lock panics"))
    }

    fn write(&self, change: impl FnOnce(&mut Contents)) {
        change(
            &mut self
                .contents
                .write()
                .expect("no holder of this lock panics"),
        );
    }
}

impl Contents {
    fn replace(&mut self, collection: &Collection, objects: &[Value], now_ms: i64) {
        let listed: BTreeSet<Key> = objects.iter().map(|one| key(collection, one)).collect();
        let gone: Vec<Key> = {
            let state = self.store.read();
            let known = state.range(&resource(&collection.kind), None, None);
            known
                .map(|(key, _)| key.clone())
                .filter(|key| !listed.contains(key))
                .collect()
        };
        for key in gone {
            self.remove(key, now_ms);
        }
        for object in objects {
            self.put(collection, object, now_ms);
        }
        if self.awaited.remove(collection.resource) && self.awaited.is_empty() {
            self.begin(now_ms);
        }
    }

    fn put(&mut self, collection: &Collection, object: &Value, now_ms: i64) {
        let key = key(collection, object);
        self.change(key, Action::Put, kept(collection, object), now_ms);
    }

    fn remove(&mut self, key: Key, now_ms: i64) {
        let last = self.store.read().get(&key).cloned();
        // Nothing to remove if it does not exist.
        if let Some(last) = last {
            self.change(key, Action::Remove, (*last.object).clone(), now_ms);
        }
    }

    fn change(&mut self, key: Key, action: Action, object: Value, now_ms: i64) {
        let expected = self.store.read().get(&key).map(|entry| entry.revision);
        let change = store::Change {
            key,
            expected,
            object,
            action,
        };
        let event = self
            .store
            .commit_in_memory(change)
            .expect("the lock leaves no other writer");
        if self.awaited.is_empty() {
            let state = self.store.read();
            self.ledger
                .observe(&Objects(&state), &changes::of_event(&event), now_ms);
        }
    }

    /// Takes every object as new.
    fn begin(&mut self, now_ms: i64) {
        let state = self.store.read();
        for change in changes::all_as_new(&state) {
            self.ledger.observe(&Objects(&state), &change, now_ms);
        }
    }
}

/// The store uses the kind as its resource name, because nobody looks up plurals here.
fn resource(kind: &Kind) -> ResourceName {
    kind.to_string().into()
}

fn key(collection: &Collection, object: &Value) -> Key {
    Key::new(&resource(&collection.kind), namespace(object), name(object))
}

/// The mirrored objects as the load model sees them.
struct Objects<'a>(&'a State);

impl View for Objects<'_> {
    fn get(&self, kind: &Kind, namespace: &str, name: &str) -> Option<Arc<Value>> {
        let entry = self.0.get(&Key::new(&resource(kind), namespace, name))?;
        Some(Arc::clone(&entry.object))
    }

    fn list(&self, kind: &Kind, namespace: Option<&str>) -> Vec<Arc<Value>> {
        let found = self.0.range(&resource(kind), namespace, None);
        found.map(|(_, entry)| Arc::clone(&entry.object)).collect()
    }

    fn owned_by(&self, kind: &Kind, namespace: &str, owner_uid: &str) -> Vec<Arc<Value>> {
        let resource = resource(kind);
        let owned = self.0.owned_by(owner_uid);
        owned
            .filter(|(key, _)| key.resource == resource && *key.namespace == *namespace)
            .map(|(_, entry)| Arc::clone(&entry.object))
            .collect()
    }

    fn uncontrolled(&self, kind: &Kind, namespace: &str) -> Vec<Arc<Value>> {
        let found = self.0.uncontrolled(&resource(kind), namespace);
        found.map(|(_, entry)| Arc::clone(&entry.object)).collect()
    }

    fn dependents(&self, owner_uid: &str) -> Vec<Arc<Value>> {
        let owned = self.0.owned_by(owner_uid);
        owned.map(|(_, entry)| Arc::clone(&entry.object)).collect()
    }

    fn contents(&self, namespace: &str) -> Vec<Arc<Value>> {
        let all = self.0.iter();
        all.filter(|(key, _)| *key.namespace == *namespace)
            .map(|(_, entry)| Arc::clone(&entry.object))
            .collect()
    }

    // The load model counts by kind.
    fn count(&self, _resource: &str, _namespace: &str) -> Option<usize> {
        None
    }

    fn plural(&self, kind: &Kind) -> Option<String> {
        let found = COLLECTIONS.iter().find(|one| one.kind == *kind);
        found.map(|one| one.resource.to_owned())
    }

    fn serves(&self, kind: &Kind) -> bool {
        COLLECTIONS.iter().any(|one| one.kind == *kind)
    }
}
