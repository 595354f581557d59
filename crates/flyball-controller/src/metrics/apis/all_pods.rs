//! The metrics of all pods of a list, by namespace and labels. The items are sorted in while they
//! are parsed, so that a long list is in memory only once.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use flyball_api::pod::PodMeta;
use flyball_api::protobuf::{self, Field, Fields, Malformed};
use flyball_api::selector::Selector;
use flyball_bridge::metrics_list::{PodMetrics, Samples};
use serde::de::{Error as _, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use crate::cache::labelled::{Labelled, Labels};
use crate::cache::watch::read_in_parts;
use crate::client::transport::Body;

/// A check of a list asks for this many workloads, and for more up to [`WITNESSES_MAX`] until they have [`WITNESS_PODS`] pods. A
/// kubelet can report the same point of a pod in two scrapes, so a few unchanged pods prove nothing.
const WITNESSES_MIN: usize = 3;
pub(super) const WITNESSES_MAX: usize = 5;
const WITNESS_PODS: usize = 8;

/// The metrics of pods by their names.
type Group = BTreeMap<Arc<str>, PodMetrics<()>>;

#[derive(Debug, Default)]
pub(super) struct AllPods {
    pub(super) count: usize,
    has_labels: bool,
    namespaces: BTreeMap<String, Labelled<PodMetrics<()>>>,
}

impl AllPods {
    /// Reads a `PodMetricsList` in protobuf or JSON; `None` if that fails, or if no pod has labels.
    pub(super) async fn read(body: Body) -> Option<Self> {
        let mut all = Self::default();
        if let Some(json) = read_in_parts(body, |part| all.add_protobuf(part))
            .await
            .ok()?
        {
            all = Self::from_json(&json)?;
        }
        all.has_labels.then_some(all)
    }

    fn from_json(body: &[u8]) -> Option<Self> {
        #[derive(Deserialize)]
        struct List {
            items: AllPods,
        }
        // One check of the whole text is faster than one of each string in it.
        let list: List = serde_json::from_str(str::from_utf8(body).ok()?).ok()?;
        Some(list.items)
    }

    /// Adds the pods in a part of a list.
    fn add_protobuf(&mut self, part: &[u8]) -> Result<(), Malformed> {
        let mut pod = EncodedMetadata::default();
        let mut before = Vec::new();
        let mut group = None;
        for item in protobuf::repeated(part, 2) {
            let item = item?;
            pod.read(item)?;
            if pod.group != before {
                let metadata = PodMeta::from_protobuf(protobuf::bytes(item, 1)?)?;
                group = Some(self.group(metadata.namespace, metadata.labels));
                before.clone_from(&pod.group);
            }
            let (group, count) = group.as_mut().ok_or(Malformed)?;
            let name = str::from_utf8(pod.name).map_err(|_| Malformed)?;
            let metrics = PodMetrics::from_protobuf(item, group.values().next())?;
            group.insert(name.into(), metrics);
            **count += 1;
        }
        Ok(())
    }

    /// The pods with these labels, to add some, and the number of all pods.
    fn group(&mut self, namespace: String, labels: Labels) -> (&mut Group, &mut usize) {
        self.has_labels |= !labels.is_empty();
        let pods = self.namespaces.entry(namespace).or_default();
        (pods.group_mut(&Arc::new(labels)), &mut self.count)
    }

    /// The number of namespaces.
    pub(super) fn namespaces(&self) -> usize {
        self.namespaces.len()
    }

    /// The namespaces and selectors of some workloads, from all over the list. Each `turn` gives others.
    pub(super) fn witnesses(&self, turn: usize) -> Vec<(&str, Selector)> {
        let all = self.namespaces.iter().flat_map(|(namespace, pods)| {
            let groups = pods.groups().filter(|(labels, _)| !labels.is_empty());
            groups.map(move |(labels, group)| (namespace.as_str(), labels, group.len()))
        });
        let all: Vec<_> = all.collect();
        let step = (all.len() / WITNESSES_MAX).max(1);
        let mut chosen = Vec::new();
        let mut pods = 0;
        while chosen.len() < WITNESSES_MAX.min(all.len())
            && (chosen.len() < WITNESSES_MIN || pods < WITNESS_PODS)
        {
            let (namespace, labels, count) = all[(turn + chosen.len() * step) % all.len()];
            chosen.push((namespace, Selector::of_labels(labels)));
            pods += count;
        }
        chosen
    }

    /// Whether `selector` matches the same pods in `other`, with the same times and usage. Sums are compared, because the
    /// containers of a pod come in any order.
    pub(super) fn agrees_on(&self, other: &Self, namespace: &str, selector: &Selector) -> bool {
        ["cpu", "memory"].into_iter().all(|resource| {
            let samples = |list: &Self| list.samples(namespace, selector, resource, None);
            samples(self) == samples(other)
        })
    }

    /// Whether `other` has the same pods in all namespaces, with the same times and usage.
    pub(super) fn agrees(&self, other: &Self) -> bool {
        let all = Selector::everything();
        let mut namespaces = self.namespaces.keys();
        self.count == other.count
            && namespaces.all(|namespace| self.agrees_on(other, namespace, &all))
    }

    /// The usage of the pods that `selector` matches; `None` if none of them reports it.
    pub(super) fn samples(
        &self,
        namespace: &str,
        selector: &Selector,
        resource: &str,
        container: Option<&str>,
    ) -> Option<Samples> {
        let found = self.namespaces.get(namespace)?.select(selector);
        let samples = found.into_iter().filter_map(|(name, metrics)| {
            Some((name.clone(), metrics.sample(resource, container)?))
        });
        let samples: Samples = samples.collect();
        (!samples.is_empty()).then_some(samples)
    }
}

/// The metadata of a pod in protobuf.
#[derive(Default)]
struct EncodedMetadata<'a> {
    name: &'a [u8],
    /// The namespace and the labels.
    group: Vec<&'a [u8]>,
}

impl<'a> EncodedMetadata<'a> {
    fn read(&mut self, item: &'a [u8]) -> Result<(), Malformed> {
        self.group.clear();
        for field in Fields(protobuf::bytes(item, 1)?) {
            match field? {
                (1, Field::Bytes(name)) => self.name = name,
                (3 | 11, Field::Bytes(part)) => self.group.push(part),
                _ => {}
            }
        }
        Ok(())
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Metadata<'a> {
    #[serde(borrow)]
    namespace: Cow<'a, str>,
    #[serde(borrow)]
    name: Cow<'a, str>,
    /// metrics-server copies the labels of the pod. They stay text, because many pods have the same.
    #[serde(borrow)]
    labels: Option<&'a RawValue>,
}

impl Metadata<'_> {
    /// Namespace and labels.
    fn group(&self) -> (&str, &str) {
        (&self.namespace, self.labels.map_or("{}", RawValue::get))
    }
}

impl<'de> Deserialize<'de> for AllPods {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_seq(Self::default())
    }
}

impl<'de> Visitor<'de> for AllPods {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the metrics of pods")
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut items: A) -> Result<Self, A::Error> {
        let mut next = items.next_element::<PodMetrics<Metadata<'_>>>()?;
        // Lists are sorted by name, so the pods of one template follow each other.
        while let Some(first) = &next {
            let (namespace, text) = first.metadata.group();
            let namespace = namespace.to_owned();
            let text = text.to_owned();
            let labels: Labels = serde_json::from_str(&text).map_err(A::Error::custom)?;
            let (group, count) = self.group(namespace.clone(), labels);
            while let Some(item) =
                next.take_if(|item| item.metadata.group() == (&*namespace, &*text))
            {
                *count += 1;
                let (metadata, metrics) = item.split();
                group.insert(metadata.name.into(), metrics);
                next = items.next_element()?;
            }
        }
        Ok(self)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::client::scripted::{in_parts, recorded};

    #[tokio::test]
    async fn protobuf_in_any_parts_has_the_pods_of_json() {
        let (body, json) = recorded("metrics");
        let expected = AllPods::from_json(json.as_bytes()).unwrap();
        for size in [1, 7, 300, body.len()] {
            let read = AllPods::read(in_parts(&body, size)).await.unwrap();
            assert!(read.count == 4 && read.agrees(&expected));
            for (namespace, pods) in &expected.namespaces {
                assert!(pods.groups().eq(read.namespaces[namespace].groups()));
            }
        }
        // The last four bytes are empty fields of the envelope.
        for end in 0..body.len() - 4 {
            assert!(AllPods::read(in_parts(&body[..end], 100)).await.is_none());
        }
    }

    /// What a real metrics-server has reported after one scrape: in protobuf, and once or twice as JSON.
    async fn scrape(number: usize) -> (AllPods, String) {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../fixtures/metrics-server");
        let body = std::fs::read(format!("{folder}/{number}.pb")).unwrap();
        let json = std::fs::read_to_string(format!("{folder}/{number}.jsonl")).unwrap();
        (AllPods::read(in_parts(&body, 100)).await.unwrap(), json)
    }

    #[tokio::test]
    async fn responses_of_a_real_metrics_server_agree_only_within_a_scrape() {
        let mut before = AllPods::default();
        for number in 1..=8 {
            let (pods, json) = scrape(number).await;
            for line in json.lines() {
                assert!(pods.agrees(&AllPods::from_json(line.as_bytes()).unwrap()));
            }
            assert!(!pods.agrees(&before), "{number}");
            before = pods;
        }
    }

    #[tokio::test]
    async fn a_real_scrape_is_noticed_although_some_pods_have_no_new_point() {
        let (old, _) = scrape(4).await;
        let (new, _) = scrape(5).await;
        let pair = Selector::parse("app=pair").unwrap();
        assert!(old.agrees_on(&new, "default", &pair));
        for turn in 0..3 {
            let mut witnesses = old.witnesses(turn).into_iter();
            assert!(witnesses.any(|(of, selector)| !old.agrees_on(&new, of, &selector)));
        }
    }

    #[test]
    fn pods_are_found_by_namespace_and_labels_in_any_order() {
        let items = [
            ("shop", "a", "web", 1),
            ("shop", "b", "web", 5),
            ("shop", "c", "db", 2),
            ("bank", "d", "db", 3),
            ("shop", "e", "web", 4),
        ];
        let items = items.map(|(namespace, name, app, second)| {
            json!({
                "metadata": {"namespace": namespace, "name": name, "labels": {"app": app}},
                "timestamp": format!("1970-01-01T00:00:0{second}Z"),
                "containers": [{"usage": {"cpu": "1"}}],
            })
        });
        let pods = AllPods::from_json(json!({"items": items}).to_string().as_bytes()).unwrap();
        assert_eq!(pods.count, 5);
        for (namespace, selector, names) in [
            ("shop", "app=web", Some("abe")),
            ("shop", "app=db", Some("c")),
            ("bank", "app=db", Some("d")),
            ("bank", "app=web", None),
        ] {
            let selector = Selector::parse(selector).unwrap();
            let found = pods.samples(namespace, &selector, "cpu", None);
            let found = found.map(|found| found.into_keys().collect::<Vec<_>>().concat());
            assert_eq!(found.as_deref(), names);
        }
    }
}
