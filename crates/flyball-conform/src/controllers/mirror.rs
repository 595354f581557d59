//! A copy of the objects on one server, kept up to date by watches. It also records when a
//! namespace last changed, and what has to be remembered about deleted objects.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Result, bail};
use bytes::Bytes;
use flyball_api::time::UnixMs;
use flyball_clock::Clock;
use http::{HeaderMap, Method};
use serde_json::{Value, json};

use super::state::holds;
use crate::plane::server::{Events, Outgoing, Server};

/// The collections that are watched. Scripts and controllers change nothing else.
const WATCHED: [&str; 12] = [
    "/api/v1/configmaps",
    "/api/v1/events",
    "/api/v1/namespaces",
    "/api/v1/pods",
    "/api/v1/replicationcontrollers",
    "/api/v1/secrets",
    "/api/v1/serviceaccounts",
    "/api/v1/services",
    "/apis/apps/v1/controllerrevisions",
    "/apis/apps/v1/deployments",
    "/apis/apps/v1/replicasets",
    "/apis/apps/v1/statefulsets",
];

/// Longer than any run, in seconds.
const WATCH_S: u32 = 3600;

/// The objects of a server. Bound: those of one run, because each run has its own server.
#[derive(Clone, Debug, Default)]
pub struct Mirror(Arc<Mutex<Held>>);

#[derive(Debug, Default)]
struct Held {
    spaces: BTreeMap<String, Space>,
    broken: Option<String>,
}

/// One namespace.
#[derive(Clone, Debug, Default)]
pub(crate) struct Space {
    /// The objects by kind and name, the namespace itself among them.
    pub objects: BTreeMap<(String, String), Value>,
    /// For each uid, also of deleted objects: kind, name, and how many objects had that name
    /// before.
    pub uids: BTreeMap<String, (String, String, usize)>,
    /// Names that a server has generated from a prefix, with the prefix.
    pub generated: BTreeMap<String, String>,
    /// Hashes in names that a controller has generated, with the name of the owner and the position among its hashes.
    pub hashes: BTreeMap<String, (String, usize)>,
    /// The time of the last change.
    pub changed_ms: UnixMs,
}

impl Mirror {
    /// Starts to watch a server.
    ///
    /// # Errors
    /// It cannot be reached, or does not serve a kind.
    pub async fn of(server: &Server) -> Result<Self> {
        let mirror = Self::default();
        for path in WATCHED {
            let watch = Outgoing {
                method: Method::GET,
                target: format!("{path}?watch=true&timeoutSeconds={WATCH_S}"),
                headers: HeaderMap::new(),
                body: Bytes::new(),
            };
            let events = server.connect().await?.stream(&watch).await?;
            tokio::spawn(mirror.clone().follow(events, path));
        }
        Ok(mirror)
    }

    async fn follow(self, mut events: Events, path: &'static str) {
        let why = loop {
            match events.next().await {
                Ok(Some(event)) if event["type"] == "ERROR" => break event.to_string(),
                Ok(Some(event)) => self.note(&event),
                Ok(None) => break "it has ended".to_owned(),
                Err(error) => break format!("{error:#}"),
            }
        };
        self.held(|held| held.broken = Some(format!("the watch of {path}: {why}")));
    }

    fn held<T>(&self, look: impl FnOnce(&mut Held) -> T) -> T {
        // A panic while the lock was held can have left at most one object half changed.
        look(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    fn note(&self, event: &Value) {
        let object = &event["object"];
        let text = |pointer| {
            let found = object.pointer(pointer).and_then(Value::as_str);
            found.unwrap_or_default().to_owned()
        };
        let kind = text("/kind");
        let name = text("/metadata/name");
        let namespace = if kind == "Namespace" {
            name.clone()
        } else {
            text("/metadata/namespace")
        };
        let now_ms = Clock::system().now_ms();
        self.held(|held| {
            let space = held.spaces.entry(namespace).or_default();
            // An event that is repeated changes nothing that is compared.
            if kind != "Event" || event["type"] == "ADDED" {
                space.changed_ms = now_ms;
            }
            if event["type"] == "DELETED" {
                space.objects.remove(&(kind, name));
                return;
            }
            space.meet(&kind, &name, object);
            space.objects.insert((kind, name), object.clone());
        });
    }

    /// Whether an object has existed, and is gone.
    pub(super) fn has_seen_deletion(&self, namespace: &str, kind: &str, name: &str) -> bool {
        let key = (kind.to_owned(), name.to_owned());
        let is_deleted = |space: &Space| {
            let mut seen = space.uids.values();
            seen.any(|one| one.0 == kind && one.1 == name) && !space.objects.contains_key(&key)
        };

        self.held(|held| held.spaces.get(namespace).is_some_and(is_deleted))
    }

    /// A namespace as it is now; empty if it never had objects.
    ///
    /// # Errors
    /// A watch has ended, so the copy is out of date.
    pub(crate) fn space(&self, namespace: &str) -> Result<Space> {
        let (space, broken) = self.held(|held| {
            let space = held.spaces.get(namespace).cloned();
            (space.unwrap_or_default(), held.broken.clone())
        });
        match broken {
            Some(why) => bail!(why),
            None => Ok(space),
        }
    }
}

impl Space {
    /// Records the identity of an object when it is first seen.
    fn meet(&mut self, kind: &str, name: &str, object: &Value) {
        let text = |pointer| object.pointer(pointer).and_then(Value::as_str);
        let uid = text("/metadata/uid").unwrap_or_default();
        if self.uids.contains_key(uid) {
            return;
        }
        let is_same =
            |(known_kind, known, _): &&(String, String, usize)| known_kind == kind && known == name;
        let before = self.uids.values().filter(is_same).count();
        let identity = (kind.to_owned(), name.to_owned(), before);
        self.uids.insert(uid.to_owned(), identity);
        if let Some(prefix) =
            text("/metadata/generateName").filter(|prefix| name.starts_with(prefix))
            && name.len() == prefix.len() + 5
        {
            self.generated.insert(name.to_owned(), prefix.to_owned());
        }
        let hash = text("/metadata/labels/pod-template-hash")
            .or_else(|| text("/metadata/labels/controller.kubernetes.io~1hash"));
        if let Some(hash) = hash.filter(|_| kind != "Pod")
            && let Some(owner) = name
                .strip_suffix(hash)
                .and_then(|name| name.strip_suffix('-'))
            && text("/metadata/ownerReferences/0/name") == Some(owner)
        {
            let of_owner = self.hashes.values().filter(|(known, _)| known == owner);
            let number = of_owner.count() + 1;
            self.hashes
                .entry(hash.to_owned())
                .or_insert_with(|| (owner.to_owned(), number));
        }
    }

    /// Whether every controller has processed the newest generation of its objects, and the ready pods of StatefulSets.
    pub(crate) fn is_observed(&self) -> bool {
        self.objects.values().all(|object| {
            let number = |pointer| object.pointer(pointer).and_then(Value::as_i64);
            let is_watched = matches!(
                object["kind"].as_str(),
                Some("Deployment" | "ReplicaSet" | "StatefulSet" | "ReplicationController")
            );
            let is_leaving = object.pointer("/metadata/deletionTimestamp").is_some();
            let generation = number("/metadata/generation");
            let observed = number("/status/observedGeneration");
            !is_watched || is_leaving || observed >= generation && !self.lags_behind_pods(object)
        })
    }

    /// A StatefulSet creates its next pod when it sees that the last one is ready. Until then, it only looks finished.
    fn lags_behind_pods(&self, set: &Value) -> bool {
        let is_own =
            |pod: &&Value| pod["metadata"]["ownerReferences"][0]["uid"] == set["metadata"]["uid"];
        let running =
            json!({"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]});
        let is_ready = |pod: &&Value| holds(&pod["status"], &running);

        let ready = self.objects.values().filter(is_own).filter(is_ready);
        let reported = set["status"]["readyReplicas"].as_u64().unwrap_or(0);
        set["kind"] == "StatefulSet" && reported < ready.count() as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stateful_set_is_not_at_rest_until_it_reports_its_ready_pod() {
        let mirror = Mirror::default();
        let pod = json!({
            "kind": "Pod",
            "metadata": {"ownerReferences": [{"uid": "db"}]},
            "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]},
        });
        mirror.note(&json!({"object": pod}));

        for (reported, is_observed) in [(0, false), (1, true)] {
            let status = json!({"readyReplicas": reported});
            let set = json!({"kind": "StatefulSet", "metadata": {"uid": "db"}, "status": status});
            mirror.note(&json!({"object": set}));

            assert_eq!(mirror.space("").unwrap().is_observed(), is_observed);
        }
    }
}
