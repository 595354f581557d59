//! The scales of Kubernetes' own workloads as a watch reports them, so that a sync needs no request
//! to read one.
//!
//! A watch can be late. So no write follows from a scale of this file: before a write, the scale is
//! read again, and the decision is made again ([`crate::sync::reconcile`]).

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_api::autoscaling::v2::CrossVersionObjectReference;
use flyball_api::selector::LabelSelector;
use flyball_api::wire::nullable;
use flyball_clock::Clock;
use flyball_core::ScaleView;
use serde::Deserialize;
use tokio_util::task::task_tracker::{TaskTracker, TaskTrackerToken};

use crate::cache::watch::{Change, Sink, Watched};

/// The kinds whose scale can be computed from the object itself, with their resources. All of them
/// are in the API group `apps`.
const KINDS: [(&str, &str); 3] = [
    ("Deployment", "deployments"),
    ("ReplicaSet", "replicasets"),
    ("StatefulSet", "statefulsets"),
];

/// How long the first syncs wait for the lists. They also work without them.
const PATIENCE: Duration = Duration::from_secs(3);

/// The resource of a target whose scale can be watched.
pub(crate) fn resource(target: &CrossVersionObjectReference) -> Option<&'static str> {
    let group = target.api_version.split_once('/').map(|(group, _)| group);
    let known = KINDS.iter().find(|(kind, _)| *kind == target.kind);
    known
        .filter(|_| group == Some("apps"))
        .map(|(_, resource)| *resource)
}

/// The scale of one workload.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct WatchedScale {
    namespace: String,
    name: String,
    /// Desired and existing replicas.
    pub(crate) replicas: ScaleView,
    /// The selector of its pods, as text.
    pub(crate) selector: String,
}

impl Watched for WatchedScale {
    fn decode(json: &str) -> Result<Self, serde_json::Error> {
        let workload: Workload = serde_json::from_str(json)?;
        let selector = LabelSelector::compile(workload.spec.selector.as_ref());
        Ok(Self {
            namespace: workload.metadata.namespace,
            name: workload.metadata.name,
            replicas: ScaleView {
                spec: workload.spec.replicas.unwrap_or(1),
                status: workload.status.replicas,
            },
            selector: selector.map_err(serde::de::Error::custom)?.to_string(),
        })
    }
}

#[derive(Deserialize)]
struct Workload {
    metadata: Meta,
    spec: Spec,
    #[serde(default)]
    status: Status,
}

#[derive(Deserialize)]
struct Meta {
    #[serde(default)]
    namespace: String,
    name: String,
}

#[derive(Deserialize)]
struct Spec {
    replicas: Option<i32>,
    selector: Option<LabelSelector>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Status {
    #[serde(deserialize_with = "nullable")]
    replicas: i32,
}

/// The scales of all watched kinds. **Bound:** one entry for each workload of these kinds. Cheap to
/// clone.
#[derive(Clone, Debug, Default)]
pub(crate) struct WatchedScales {
    lists: Arc<Mutex<Lists>>,
    /// Counts the sinks that wait for their first list.
    unlisted: TaskTracker,
}

/// By resource, and by the namespace of the list, which is empty for all namespaces.
type Lists = BTreeMap<(&'static str, String), List>;

#[derive(Debug, Default)]
struct List {
    /// Whether the watch works, as far as known.
    is_current: bool,
    /// By namespace and name.
    scales: BTreeMap<String, BTreeMap<String, Arc<WatchedScale>>>,
}

impl WatchedScales {
    /// The scale of a target, if it is watched and the watch works.
    pub(crate) fn get(
        &self,
        namespace: &str,
        target: &CrossVersionObjectReference,
    ) -> Option<Arc<WatchedScale>> {
        let resource = resource(target)?;
        let lists = self.lists();
        if lists.is_empty() {
            return None;
        }
        let list = |of: &str| lists.get(&(resource, of.to_owned()));
        let list = list("").or_else(|| list(namespace))?;
        let scale = list.scales.get(namespace)?.get(&target.name)?;
        list.is_current.then(|| scale.clone())
    }

    /// What receives the changes of one list.
    pub(crate) fn sink(&self, resource: &'static str, namespace: &str) -> ScaleSink {
        ScaleSink {
            scales: self.clone(),
            list: (resource, namespace.to_owned()),
            unlisted: Some(self.unlisted.token()),
        }
    }

    /// Waits a short time until every sink has its list or has ended.
    pub(crate) async fn listed(&self, clock: &Clock) {
        self.unlisted.close();
        tokio::select! {
            biased;
            () = self.unlisted.wait() => {}
            () = clock.sleep(PATIENCE) => {}
        }
    }

    fn lists(&self) -> MutexGuard<'_, Lists> {
        self.lists.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Receives the changes of one list.
#[derive(Debug)]
pub(crate) struct ScaleSink {
    scales: WatchedScales,
    list: (&'static str, String),
    unlisted: Option<TaskTrackerToken>,
}

impl Sink<WatchedScale> for ScaleSink {
    fn take(&mut self, change: Change<WatchedScale>, _version: &str) {
        let mut lists = self.scales.lists();
        let list = lists.entry(self.list.clone()).or_default();
        list.is_current = true;
        self.unlisted = None;
        match change {
            Change::Replaced(all) => {
                list.scales.clear();
                for scale in all {
                    list.apply(scale);
                }
            }
            Change::Applied(scale) => list.apply(scale),
            Change::Deleted(scale) => {
                if let Some(names) = list.scales.get_mut(&scale.namespace) {
                    names.remove(&scale.name);
                    if names.is_empty() {
                        list.scales.remove(&scale.namespace);
                    }
                }
            }
            Change::Reached => {}
        }
    }

    fn lost(&mut self) {
        if let Some(list) = self.scales.lists().get_mut(&self.list) {
            list.is_current = false;
        }
    }
}

impl List {
    fn apply(&mut self, scale: WatchedScale) {
        let names = self.scales.entry(scale.namespace.clone()).or_default();
        names.insert(scale.name.clone(), Arc::new(scale));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn deployment(name: &str, replicas: &str) -> WatchedScale {
        let json = format!(
            r#"{{"metadata":{{"namespace":"shop","name":"{name}"}},
                "spec":{{{replicas}"selector":{{"matchLabels":{{"b":"2","a":"1"}}}}}},
                "status":{{"replicas":3}}}}"#
        );
        WatchedScale::decode(&json).expect("a deployment")
    }

    fn target(api_version: &str, kind: &str) -> CrossVersionObjectReference {
        CrossVersionObjectReference {
            api_version: api_version.to_owned(),
            kind: kind.to_owned(),
            name: "web".to_owned(),
            ..CrossVersionObjectReference::default()
        }
    }

    fn replicas(scales: &WatchedScales) -> Option<(i32, i32)> {
        let scale = scales.get("shop", &target("apps/v1", "Deployment"))?;
        assert_eq!(scale.selector, "a=1,b=2");
        Some((scale.replicas.spec, scale.replicas.status))
    }

    #[test]
    fn a_scale_follows_its_workload_and_is_unknown_while_the_watch_is_lost() {
        let scales = WatchedScales::default();
        let mut sink = scales.sink("deployments", "");
        assert_eq!(replicas(&scales), None);
        sink.take(
            Change::Replaced(vec![deployment("web", r#""replicas":4,"#)]),
            "1",
        );
        assert_eq!(replicas(&scales), Some((4, 3)));
        sink.take(Change::Applied(deployment("web", "")), "2");
        assert_eq!(replicas(&scales), Some((1, 3)));
        sink.lost();
        assert_eq!(replicas(&scales), None);
        sink.take(Change::Reached, "3");
        assert_eq!(replicas(&scales), Some((1, 3)));
        sink.take(Change::Deleted(deployment("web", "")), "4");
        assert_eq!(replicas(&scales), None);
    }

    #[test]
    fn other_kinds_and_groups_are_not_watched() {
        assert_eq!(
            resource(&target("apps/v1", "StatefulSet")),
            Some("statefulsets")
        );
        for (version, kind) in [("v1", "Deployment"), ("apps/v1", "DaemonSet"), ("", "")] {
            assert_eq!(resource(&target(version, kind)), None);
        }
    }
}
