//! The pods of the cluster with the fields that decisions read, by namespace and name.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use flyball_api::pod::Pod;
use flyball_api::selector::Selector;
use flyball_bridge::pod::PodDetail;
use flyball_core::pod::PodFacts;

use crate::cache::labelled::Labelled;
use crate::cache::watch::{Change, FromProtobuf, Sink, Watched};

pub use crate::cache::labelled::Labels;

/// One pod.
#[derive(Clone, Debug, PartialEq)]
pub struct IndexedPod {
    /// Its namespace.
    pub namespace: String,
    /// The fields that a decision reads.
    pub facts: PodFacts,
    /// Its labels; pods of one template share them.
    pub labels: Arc<Labels>,
    /// What only safer rules read of it; pods of one template share it.
    pub detail: Arc<PodDetail>,
}

impl From<Pod> for IndexedPod {
    fn from(pod: Pod) -> Self {
        let requests = flyball_bridge::pod::requests(&pod);
        let detail = Arc::new(PodDetail::new(&pod, &requests));
        let facts = flyball_bridge::pod::lower(&pod, Arc::new(requests));
        Self {
            detail,
            namespace: pod.metadata.namespace,
            facts,
            labels: Arc::new(pod.metadata.labels),
        }
    }
}

impl Watched for IndexedPod {
    const FROM_PROTOBUF: Option<FromProtobuf<Self>> =
        Some(|pod| Pod::from_protobuf(pod).map(Self::from));

    fn decode(json: &str) -> Result<Self, serde_json::Error> {
        serde_json::from_str::<Pod>(json).map(Self::from)
    }

    fn share(&mut self, other: &Self) {
        share(&mut self.labels, &other.labels);
        share(&mut self.detail, &other.detail);
        share(&mut self.facts.requests, &other.facts.requests);
    }
}

fn share<T: PartialEq>(own: &mut Arc<T>, other: &Arc<T>) {
    if own == other {
        own.clone_from(other);
    }
}

/// The index. **Bound:** one entry for each pod of the cluster. Pods with equal labels, as those of a
/// ReplicaSet have, share labels and requests.
#[derive(Debug, Default)]
pub struct PodIndex {
    namespaces: BTreeMap<String, Namespace>,
    /// Lists that could not be read yet, by namespace, with the reason. An empty name means all
    /// namespaces.
    unlisted: BTreeMap<String, String>,
}

#[derive(Debug, Default)]
struct Namespace {
    pods: Labelled<IndexedPod>,
    /// The labels of each pod, by its name.
    labels: BTreeMap<Arc<str>, Arc<Labels>>,
}

impl Namespace {
    fn apply(&mut self, mut pod: IndexedPod) {
        let name = pod.facts.name.clone();
        let known = self.labels.get(&name).filter(|known| **known != pod.labels);
        if let Some(old) = known.cloned() {
            self.pods.remove(&old, &name);
        }
        let group = self.pods.group(&pod.labels);
        if let Some((_, other)) = group.and_then(BTreeMap::first_key_value) {
            pod.share(other);
        }
        self.labels.insert(name.clone(), pod.labels.clone());
        self.pods.insert(&pod.labels.clone(), name, pod);
    }

    fn delete(&mut self, name: &str) {
        if let Some(labels) = self.labels.remove(name) {
            self.pods.remove(&labels, name);
        }
    }
}

impl PodIndex {
    /// The pods of `namespace` that `selector` matches, by name.
    pub fn select<'a>(
        &'a self,
        namespace: &str,
        selector: &'a Selector,
    ) -> impl Iterator<Item = &'a IndexedPod> {
        let namespace = self.namespaces.get(namespace).into_iter();
        let pods = namespace.flat_map(|namespace| namespace.pods.select(selector));
        pods.map(|(_, pod)| pod)
    }

    /// The number of pods.
    pub(crate) fn count(&self) -> usize {
        self.namespaces
            .values()
            .map(|namespace| namespace.labels.len())
            .sum()
    }

    /// The different sets of labels among the pods that `selector` matches.
    pub fn label_sets(&self, namespace: &str, selector: &Selector) -> Vec<Arc<Labels>> {
        let namespace = self.namespaces.get(namespace).into_iter();
        let sets = namespace.flat_map(|namespace| namespace.pods.label_sets(selector));
        sets.cloned().collect()
    }

    /// Records why the pods of a namespace (empty: of all) are not known. The first list removes
    /// the entry.
    pub fn miss(&mut self, namespace: &str, why: String) {
        self.unlisted.insert(namespace.to_owned(), why);
    }

    /// Why the pods of a namespace are not known, if they are not.
    pub fn unlisted(&self, namespace: &str) -> Option<&str> {
        let why = self.unlisted.get("");
        why.or_else(|| self.unlisted.get(namespace))
            .map(String::as_str)
    }

    /// Adds or replaces a pod.
    pub fn apply(&mut self, pod: IndexedPod) {
        let namespace = self.namespaces.entry(pod.namespace.clone());
        namespace.or_default().apply(pod);
    }

    /// Removes a pod.
    pub fn delete(&mut self, namespace: &str, name: &str) {
        if let Some(pods) = self.namespaces.get_mut(namespace) {
            pods.delete(name);
            if pods.labels.is_empty() {
                self.namespaces.remove(namespace);
            }
        }
    }
}

/// The index as source and decisions share it. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct SharedPodIndex {
    index: Arc<Mutex<PodIndex>>,
}

impl SharedPodIndex {
    /// The index. Don't hold the guard across an await.
    pub fn lock(&self) -> MutexGuard<'_, PodIndex> {
        self.index.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Sink<IndexedPod> for SharedPodIndex {
    fn take(&mut self, change: Change<IndexedPod>, _version: &str) {
        self.take_from("", change);
    }
}

impl SharedPodIndex {
    /// Applies a change of the list of one namespace; an empty name is the list of all.
    pub fn take_from(&self, namespace: &str, change: Change<IndexedPod>) {
        let mut index = self.lock();
        match change {
            Change::Replaced(pods) => {
                index.unlisted.remove(namespace);
                if namespace.is_empty() {
                    index.namespaces.clear();
                } else {
                    index.namespaces.remove(namespace);
                }
                for pod in pods {
                    index.apply(pod);
                }
            }
            Change::Applied(pod) => index.apply(pod),
            Change::Deleted(pod) => index.delete(&pod.namespace, &pod.facts.name),
            Change::Reached => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pod(name: &str, app: &str) -> IndexedPod {
        let json = format!(
            r#"{{"metadata":{{"namespace":"ns","name":"{name}","labels":{{"app":"{app}"}}}},
                "spec":{{"containers":[{{"name":"c","resources":{{"requests":{{"cpu":"1"}}}}}}]}},
                "status":{{"phase":"Running"}}}}"#
        );
        IndexedPod::decode(&json).expect("a pod")
    }

    fn index(pods: &[(&str, &str)]) -> PodIndex {
        let mut index = PodIndex::default();
        for (name, app) in pods {
            index.apply(pod(name, app));
        }
        index
    }

    fn names(index: &PodIndex, selector: &str) -> Vec<String> {
        let selector = Selector::parse(selector).expect("a selector");
        index
            .select("ns", &selector)
            .map(|pod| pod.facts.name.to_string())
            .collect()
    }

    #[test]
    fn pods_are_selected_by_labels_in_order_of_names() {
        let index = index(&[("web-2", "web"), ("db-1", "db"), ("web-1", "web")]);
        assert_eq!(names(&index, "app=web"), ["web-1", "web-2"]);
        assert_eq!(names(&index, "app!=web"), ["db-1"]);
    }

    #[test]
    fn pods_with_equal_labels_share_them_and_their_requests() {
        let index = index(&[("web-1", "web"), ("web-3", "web"), ("web-2", "web")]);
        let everything = Selector::everything();
        let pods: Vec<_> = index.select("ns", &everything).collect();
        assert!(
            pods.windows(2)
                .all(|two| Arc::ptr_eq(&two[0].labels, &two[1].labels))
        );
        assert!(
            pods.windows(2)
                .all(|two| Arc::ptr_eq(&two[0].facts.requests, &two[1].facts.requests))
        );
        assert_eq!(index.label_sets("ns", &everything).len(), 1);
    }

    #[test]
    fn a_changed_pod_replaces_its_earlier_form_and_a_deleted_one_is_gone() {
        let mut index = index(&[("web-1", "web")]);
        index.apply(pod("web-1", "canary"));
        assert_eq!(names(&index, "app=web"), [] as [&str; 0]);
        assert_eq!(names(&index, "app=canary"), ["web-1"]);
        index.delete("ns", "web-1");
        assert!(index.namespaces.is_empty());
    }

    #[test]
    fn a_new_list_replaces_everything() {
        let mut shared = SharedPodIndex::default();
        shared.take(Change::Applied(pod("a", "web")), "1");
        shared.take(Change::Replaced(vec![pod("b", "web")]), "2");
        assert_eq!(names(&shared.lock(), "app=web"), ["b"]);
    }
}
