//! The metrics of all pods of a list, by namespace and labels. The items are sorted in while they
//! are parsed, so that a long list is in memory only once.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use flyball_api::pod::PodMeta;
use flyball_api::protobuf::{self, Field, Fields, Malformed};
use flyball_api::selector::{Labels, Selector};
use flyball_client::transport::Body;
use flyball_hpa::metrics_list::{PodMetrics, Samples};
use serde::de::{Error as _, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use crate::cache::labelled::Labelled;
use crate::cache::watch::read_in_parts;

/// The metrics of pods by their names.
type Group = BTreeMap<Arc<str>, PodMetrics<()>>;

#[derive(Debug, Default)]
pub(crate) struct AllPods {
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
            let group = group.as_mut().ok_or(Malformed)?;
            let name = str::from_utf8(pod.name).map_err(|_| Malformed)?;
            let metrics = PodMetrics::from_protobuf(item, group.values().next())?;
            group.insert(name.into(), metrics);
        }
        Ok(())
    }

    /// The pods with these labels, to add some.
    fn group(&mut self, namespace: String, labels: Labels) -> &mut Group {
        self.has_labels |= !labels.is_empty();
        let pods = self.namespaces.entry(namespace).or_default();
        pods.group_mut(&Arc::new(labels))
    }

    /// The usage of the pods that `selector` matches; `None` if none of them reports it.
    pub(crate) fn samples(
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
            let group = self.group(namespace.clone(), labels);
            while let Some(item) =
                next.take_if(|item| item.metadata.group() == (&*namespace, &*text))
            {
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
    use flyball_client::scripted::{in_parts, recorded};
    use serde_json::json;

    use super::*;

    /// The cpu and the memory of all pods, by namespace.
    fn all_samples(pods: &AllPods) -> Vec<(&String, [Option<Samples>; 2])> {
        let all = Selector::everything();
        let of = |namespace| ["cpu", "memory"].map(|it| pods.samples(namespace, &all, it, None));
        let namespaces = pods.namespaces.keys();
        namespaces.map(|name| (name, of(name))).collect()
    }

    #[tokio::test]
    async fn protobuf_in_any_parts_has_the_pods_of_json() {
        let (body, json) = recorded("metrics");
        let expected = AllPods::from_json(json.as_bytes()).unwrap();
        for size in [1, 7, 300, body.len()] {
            let read = AllPods::read(in_parts(&body, size)).await.unwrap();
            assert_eq!(all_samples(&read), all_samples(&expected));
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
                let of_json = AllPods::from_json(line.as_bytes()).unwrap();
                assert_eq!(all_samples(&pods), all_samples(&of_json));
            }
            assert_ne!(all_samples(&pods), all_samples(&before), "{number}");
            before = pods;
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
