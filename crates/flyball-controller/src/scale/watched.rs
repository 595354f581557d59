//! The scales of Kubernetes' own workloads as a watch reports them, so that a sync needs no request
//! to read one.
//!
//! A watch can be late. So a scale is only given out while its watch is open and has reached every version that a request has
//! returned. A sync has further rules for when it uses one, and never writes on the basis of it (`sync/reconcile/read.rs`).
//!
//! If a watch fails or is not allowed, each sync reads its own scale. Only autoscalers that the controller acts on count towards
//! `--shared-reads-from`.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use flyball_api::autoscaling::v2::CrossVersionObjectReference;
use flyball_api::selector::{LabelSelector, Selector};
use flyball_api::wire::nullable;
use flyball_client::rest_mapper::Mapping;
use flyball_clock::Clock;
use flyball_core::snapshot::ScaleView;
use serde::Deserialize;
use tokio_util::task::task_tracker::{TaskTracker, TaskTrackerToken};

use crate::cache::consistency::compare_versions;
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
    /// Parsed on first use, because many workloads have no HPA.
    parsed: OnceLock<Option<Selector>>,
}

impl WatchedScale {
    /// The selector of its pods, if it is valid.
    pub(crate) fn pods(&self) -> Option<&Selector> {
        self.parsed
            .get_or_init(|| Selector::parse(&self.selector).ok())
            .as_ref()
    }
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
            parsed: OnceLock::new(),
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
    /// Counts the sinks whose first watch has neither been opened nor failed.
    unlisted: TaskTracker,
}

/// By resource, and by the namespace of the list, which is empty for all namespaces.
type Lists = BTreeMap<(&'static str, String), List>;

#[derive(Debug, Default)]
struct List {
    /// Whether a watch is open.
    is_followed: bool,
    /// The resourceVersion that the watch has reached.
    version: String,
    /// The newest resourceVersion that a request for a scale has returned; empty if there was none.
    newest_read: String,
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
        let mut lists = self.lists();
        let list = list_of(&mut lists, resource(target)?, namespace)?;
        let scale = list.scales.get(namespace)?.get(&target.name)?;
        (list.is_followed && !list.is_behind()).then(|| scale.clone())
    }

    /// Records the resourceVersion that a request for a scale has returned.
    pub(crate) fn was_read(&self, mapping: &Mapping, namespace: &str, version: &str) {
        let mut resources = KINDS.into_iter().map(|(_, resource)| resource);
        if mapping.group == "apps"
            && !version.is_empty()
            && let Some(resource) = resources.find(|resource| *resource == mapping.resource)
            && let Some(list) = list_of(&mut self.lists(), resource, namespace)
            && compare_versions(version, &list.newest_read) != Some(Ordering::Less)
        {
            version.clone_into(&mut list.newest_read);
        }
    }

    /// What receives the changes of one list.
    pub(crate) fn sink(&self, resource: &'static str, namespace: &str) -> ScaleSink {
        ScaleSink {
            scales: self.clone(),
            list: (resource, namespace.to_owned()),
            unlisted: Some(self.unlisted.token()),
        }
    }

    /// Waits a short time until the first watch of every sink is open or has failed.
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

fn list_of<'a>(
    lists: &'a mut Lists,
    resource: &'static str,
    namespace: &str,
) -> Option<&'a mut List> {
    let is_cluster_wide = lists.contains_key(&(resource, String::new()));
    let of = if is_cluster_wide { "" } else { namespace };
    lists.get_mut(&(resource, of.to_owned()))
}

/// Receives the changes of one list.
#[derive(Debug)]
pub(crate) struct ScaleSink {
    scales: WatchedScales,
    list: (&'static str, String),
    unlisted: Option<TaskTrackerToken>,
}

impl ScaleSink {
    fn set_followed(&mut self, is_followed: bool) {
        self.unlisted = None;
        if let Some(list) = self.scales.lists().get_mut(&self.list) {
            list.is_followed = is_followed;
        }
    }
}

impl Sink<WatchedScale> for ScaleSink {
    /// The list will be newer than all earlier reads, even if its version is lower because etcd was restored.
    fn listing(&mut self) {
        self.scales
            .lists()
            .insert(self.list.clone(), List::default());
    }

    fn take(&mut self, change: Change<WatchedScale>, version: &str) {
        let mut lists = self.scales.lists();
        let list = lists.entry(self.list.clone()).or_default();
        version.clone_into(&mut list.version);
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

    fn following(&mut self) {
        self.set_followed(true);
    }

    fn lost(&mut self) {
        self.set_followed(false);
    }
}

impl List {
    /// Whether a request has returned a version that the watch may not have reached.
    fn is_behind(&self) -> bool {
        !self.newest_read.is_empty()
            && self.version != self.newest_read
            && compare_versions(&self.version, &self.newest_read) != Some(Ordering::Greater)
    }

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
        assert_eq!(replicas(&scales), None);
        sink.following();
        assert_eq!(replicas(&scales), Some((4, 3)));
        sink.take(Change::Applied(deployment("web", "")), "2");
        assert_eq!(replicas(&scales), Some((1, 3)));
        sink.lost();
        assert_eq!(replicas(&scales), None);
        sink.take(Change::Reached, "3");
        assert_eq!(replicas(&scales), None);
        sink.following();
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

    #[test]
    fn no_scale_is_given_out_while_the_watch_is_behind_a_request() {
        let scales = WatchedScales::default();
        let mut sink = scales.sink("deployments", "shop");
        let mapping = Mapping {
            group: "apps".to_owned(),
            version: "v1".to_owned(),
            resource: "deployments".to_owned(),
            kind: "Deployment".to_owned(),
        };
        let list = |sink: &mut ScaleSink, version| {
            sink.listing();
            sink.take(Change::Replaced(vec![deployment("web", "")]), version);
            sink.following();
        };
        list(&mut sink, "9");
        for (read, reached, is_given) in [
            ("8", "9", true),
            ("11", "10", false),
            ("8", "10", false),
            ("8", "11", true),
            ("99", "12", false),
        ] {
            scales.was_read(&mapping, "shop", read);
            sink.take(Change::Reached, reached);
            assert_eq!(replicas(&scales).is_some(), is_given, "{read} {reached}");
        }
        list(&mut sink, "5");
        assert!(replicas(&scales).is_some());
    }
}
