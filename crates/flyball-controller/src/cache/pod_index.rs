//! The pods of the cluster with the fields that decisions and scrapes read, by namespace and name.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use flyball_api::pod::Pod;
use flyball_api::selector::{Labels, Selector};
use flyball_core::pod::{Phase, PodFacts};
use flyball_hpa::pod::PodDetail;

use crate::cache::labelled::Labelled;
use crate::cache::scrape_target::{self, Target};
use crate::cache::watch::{Change, FromProtobuf, Sink, Watched};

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
        let requests = flyball_hpa::pod::requests(&pod);
        let detail = Arc::new(PodDetail::new(&pod, &requests));
        let facts = flyball_hpa::pod::lower(&pod, Arc::new(requests));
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

/// A pod on its way into the index. Only a process with MetricSources reads its target.
pub(crate) struct PodWithTarget {
    pod: IndexedPod,
    target: Option<Target>,
}

impl From<IndexedPod> for PodWithTarget {
    fn from(pod: IndexedPod) -> Self {
        Self { pod, target: None }
    }
}

impl Watched for PodWithTarget {
    const FROM_PROTOBUF: Option<FromProtobuf<Self>> = Some(|pod| {
        Ok(Self {
            pod: Pod::from_protobuf(pod)?.into(),
            target: Some(scrape_target::from_protobuf(pod)?),
        })
    });

    fn decode(json: &str) -> Result<Self, serde_json::Error> {
        Ok(Self {
            pod: IndexedPod::decode(json)?,
            target: Some(Target::decode(json)?),
        })
    }
}

fn share<T: PartialEq + ?Sized>(own: &mut Arc<T>, other: &Arc<T>) {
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

/// How large a cluster is.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Census {
    pub(crate) pods: usize,
    /// The number of namespaces that have pods.
    pub(crate) namespaces: usize,
    /// The different sets of labels among the pods.
    pub(crate) label_sets: usize,
}

#[derive(Debug, Default)]
struct Namespace {
    /// In boxes, because a map has room for eleven values even if it has only one, as for each pod of a Job.
    pods: Labelled<Box<StoredPod>>,
    by_name: BTreeMap<Arc<str>, PodEntry>,
}

#[derive(Debug)]
struct StoredPod {
    pod: IndexedPod,
    target: Option<Arc<Target>>,
}

impl StoredPod {
    /// It shares memory with `other`, a pod with the same labels.
    fn new(
        PodWithTarget {
            mut pod,
            mut target,
        }: PodWithTarget,
        other: Option<&Self>,
    ) -> Self {
        if let Some(other) = other {
            pod.share(&other.pod);
        }

        if let Some(target) = &mut target {
            target.name = pod.facts.name.clone();
            target.labels = pod.labels.clone();

            if let Some(other) = other.and_then(|other| other.target.as_ref()) {
                share(&mut target.ports, &other.ports);
            }
        }

        let target = target.map(Arc::new);
        Self { pod, target }
    }
}

#[derive(Debug)]
struct PodEntry {
    labels: Arc<Labels>,
    /// Whether a list has begun that has not had this pod so far.
    is_doubted: bool,
}

impl Namespace {
    fn apply(&mut self, mut new: PodWithTarget) {
        let pod = &mut new.pod;
        if let Some((name, known)) = self.by_name.get_key_value(&pod.facts.name) {
            pod.facts.name = name.clone();
            if known.labels != pod.labels {
                self.pods.remove(&known.labels, name);
            }
        }

        let group = self.pods.group(&pod.labels);
        let other = group.and_then(|group| group.values().next());
        let stored = StoredPod::new(new, other.map(Box::as_ref));

        let name = stored.pod.facts.name.clone();
        let labels = stored.pod.labels.clone();
        self.pods.insert(&labels, name.clone(), Box::new(stored));

        let is_doubted = false;
        self.by_name.insert(name, PodEntry { labels, is_doubted });
    }

    fn delete(&mut self, name: &str) {
        if let Some(known) = self.by_name.remove(name) {
            self.pods.remove(&known.labels, name);
        }
    }

    fn delete_doubted(&mut self) {
        self.by_name.retain(|name, known| {
            if known.is_doubted {
                self.pods.remove(&known.labels, name);
            }
            !known.is_doubted
        });
    }
}

impl PodIndex {
    /// The pods of `namespace` that `selector` matches, by name.
    pub fn select<'a>(
        &'a self,
        namespace: &str,
        selector: &'a Selector,
    ) -> impl Iterator<Item = &'a IndexedPod> {
        self.stored(namespace, selector).map(|stored| &stored.pod)
    }

    /// The same pods for scrapes. There are none until the first list is complete, because a sum over some of them would be too low.
    pub(crate) fn targets(&self, namespace: &str, selector: &Selector) -> Vec<Arc<Target>> {
        if self.unlisted(namespace).is_some() {
            return Vec::new();
        }

        let pods = self.stored(namespace, selector);
        pods.filter_map(|stored| stored.target.clone()).collect()
    }

    fn stored<'a>(
        &'a self,
        namespace: &str,
        selector: &'a Selector,
    ) -> impl Iterator<Item = &'a StoredPod> {
        let namespace = self.namespaces.get(namespace).into_iter();
        let pods = namespace.flat_map(|namespace| namespace.pods.select(selector));
        pods.map(|(_, pod)| &**pod)
    }

    /// How many pods that `selector` matches have neither ended nor been deleted; `None` if the pods are not known.
    pub(crate) fn active(&self, namespace: &str, selector: &Selector) -> Option<usize> {
        let pods = self.select(namespace, selector).map(|pod| &pod.facts);
        let active = pods.filter(|pod| {
            !pod.terminating && !matches!(pod.phase, Phase::Succeeded | Phase::Failed)
        });
        self.unlisted(namespace).is_none().then(|| active.count())
    }

    pub(crate) fn census(&self) -> Census {
        let all = self.namespaces.values();
        Census {
            pods: all.clone().map(|one| one.by_name.len()).sum(),
            namespaces: all.len(),
            label_sets: all.map(|one| one.pods.groups().len()).sum(),
        }
    }

    /// The different sets of labels among the pods that `selector` matches.
    pub(crate) fn label_sets(&self, namespace: &str, selector: &Selector) -> Vec<Arc<Labels>> {
        let namespace = self.namespaces.get(namespace).into_iter();
        let sets = namespace.flat_map(|namespace| namespace.pods.label_sets(selector));
        sets.cloned().collect()
    }

    /// Records why the pods of a namespace (empty: of all) are not known. The first list removes
    /// the entry.
    pub(crate) fn miss(&mut self, namespace: &str, why: String) {
        self.unlisted.insert(namespace.to_owned(), why);
    }

    /// Why the pods of a namespace are not known, if they are not.
    pub(crate) fn unlisted(&self, namespace: &str) -> Option<&str> {
        let why = self.unlisted.get("");
        why.or_else(|| self.unlisted.get(namespace))
            .map(String::as_str)
    }

    /// Adds or replaces a pod.
    pub fn apply(&mut self, pod: IndexedPod) {
        self.store(pod.into());
    }

    fn store(&mut self, new: PodWithTarget) {
        let namespace = self.namespaces.entry(new.pod.namespace.clone());
        namespace.or_default().apply(new);
    }

    /// Removes a pod.
    pub fn delete(&mut self, namespace: &str, name: &str) {
        if let Some(pods) = self.namespaces.get_mut(namespace) {
            pods.delete(name);
            if pods.by_name.is_empty() {
                self.namespaces.remove(namespace);
            }
        }
    }

    /// The namespaces of a list; an empty name is the list of all.
    fn of_list(&mut self, list: &str) -> impl Iterator<Item = &mut Namespace> {
        let all = self.namespaces.iter_mut();
        all.filter_map(move |(name, pods)| (list.is_empty() || *name == list).then_some(pods))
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
    pub(crate) fn take_from(&self, namespace: &str, change: Change<IndexedPod>) {
        let mut sink = self.sink(namespace);
        if matches!(change, Change::Replaced(_)) {
            sink.doubt_all();
        }
        sink.take(change, "");
    }

    /// What receives the changes of the list of one namespace; an empty name is the list of all.
    pub(crate) fn sink(&self, namespace: &str) -> PodSink {
        PodSink {
            index: self.clone(),
            list: namespace.to_owned(),
        }
    }
}

/// Applies a list page by page to the pods that are there, and removes those that it lacks at its end. A second index would need
/// as much memory again, and building it in one step would keep the Lease and the probes waiting.
#[derive(Debug)]
pub(crate) struct PodSink {
    index: SharedPodIndex,
    list: String,
}

impl PodSink {
    fn doubt_all(&self) {
        for namespace in self.index.lock().of_list(&self.list) {
            for known in namespace.by_name.values_mut() {
                known.is_doubted = true;
            }
        }
    }
}

impl<T: Into<PodWithTarget>> Sink<T> for PodSink {
    fn listing(&mut self) {
        self.doubt_all();
    }

    fn take_early(&mut self, pods: &mut Vec<T>) {
        let mut index = self.index.lock();
        pods.drain(..).for_each(|pod| index.store(pod.into()));
    }

    fn take(&mut self, change: Change<T>, _version: &str) {
        match change {
            Change::Replaced(mut rest) => {
                self.take_early(&mut rest);
                let mut index = self.index.lock();
                index
                    .of_list(&self.list)
                    .for_each(Namespace::delete_doubted);
                index.namespaces.retain(|_, pods| !pods.by_name.is_empty());
                index.unlisted.remove(&self.list);
            }
            Change::Applied(pod) => self.index.lock().store(pod.into()),
            Change::Deleted(pod) => {
                let PodWithTarget { pod, .. } = pod.into();
                self.index.lock().delete(&pod.namespace, &pod.facts.name);
            }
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
    fn scrapes_get_the_same_pods_once_the_first_list_is_complete() {
        let json = r#"{"metadata": {"namespace": "ns", "name": "a", "labels": {"app": "web"}}}"#;
        let everything = Selector::everything();
        let shared = SharedPodIndex::default();
        shared.lock().miss("", "not yet".to_owned());

        let mut sink = shared.sink("");
        sink.take_early(&mut vec![PodWithTarget::decode(json).unwrap()]);
        assert!(shared.lock().targets("ns", &everything).is_empty());

        sink.take(Change::<PodWithTarget>::Replaced(Vec::new()), "1");
        let index = shared.lock();
        let pod = index.select("ns", &everything).next().unwrap();
        let targets = index.targets("ns", &everything);
        assert!(Arc::ptr_eq(&targets[0].labels, &pod.labels));
    }

    #[test]
    fn a_new_list_replaces_everything() {
        let mut shared = SharedPodIndex::default();
        shared.take(Change::Applied(pod("a", "web")), "1");
        shared.take(Change::Replaced(vec![pod("b", "web")]), "2");
        assert_eq!(names(&shared.lock(), "app=web"), ["b"]);
    }

    #[test]
    fn a_list_is_applied_page_by_page_and_what_it_lacks_is_removed_at_its_end() {
        let shared = SharedPodIndex::default();
        let mut sink = shared.sink("");
        sink.take(
            Change::Replaced(vec![pod("a", "web"), pod("b", "web")]),
            "1",
        );
        // A list that fails.
        sink.doubt_all();
        sink.take_early(&mut vec![pod("c", "web")]);
        sink.doubt_all();
        let mut page = vec![pod("b", "web"), pod("d", "web")];
        sink.take_early(&mut page);
        assert_eq!(page, []);
        assert_eq!(names(&shared.lock(), "app=web"), ["a", "b", "c", "d"]);
        sink.take(Change::Replaced(vec![pod("e", "web")]), "2");
        assert_eq!(names(&shared.lock(), "app=web"), ["b", "d", "e"]);
        shared.take_from("other", Change::Replaced(Vec::new()));
        assert_eq!(shared.lock().census().pods, 3);
    }
}
