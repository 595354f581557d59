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

use crate::labelled::{Labelled, Labels};

/// The metrics of pods by their names.
type Group = BTreeMap<Arc<str>, PodMetrics<()>>;

#[derive(Debug, Default)]
pub(super) struct AllPods {
    pub(super) count: usize,
    has_labels: bool,
    namespaces: BTreeMap<String, Labelled<PodMetrics<()>>>,
}

impl AllPods {
    /// Parses a `PodMetricsList` in protobuf or JSON; `None` if that fails, or if no pod has labels.
    pub(super) fn parse(body: &[u8]) -> Option<Self> {
        #[derive(Deserialize)]
        struct List {
            items: AllPods,
        }
        let pods = match protobuf::unwrap(body) {
            Ok(list) => Self::from_protobuf(list).ok()?,
            // One check of the whole text is faster than one of each string in it.
            Err(Malformed) => {
                serde_json::from_str::<List>(str::from_utf8(body).ok()?)
                    .ok()?
                    .items
            }
        };
        pods.has_labels.then_some(pods)
    }

    fn from_protobuf(list: &[u8]) -> Result<Self, Malformed> {
        let (mut all, mut pod, mut before) = (Self::default(), Encoded::default(), Vec::new());
        let mut group = None;
        for item in protobuf::repeated(list, 2) {
            let item = item?;
            pod.read(item)?;
            if pod.group != before {
                let metadata = PodMeta::from_protobuf(protobuf::bytes(item, 1)?)?;
                group = Some(all.group(metadata.namespace, metadata.labels));
                before.clone_from(&pod.group);
            }
            let (group, count) = group.as_mut().ok_or(Malformed)?;
            let name = str::from_utf8(pod.name).map_err(|_| Malformed)?;
            group.insert(name.into(), PodMetrics::from_protobuf(item)?);
            **count += 1;
        }
        Ok(all)
    }

    /// The pods with these labels, to add some, and the number of all pods.
    fn group(&mut self, namespace: String, labels: Labels) -> (&mut Group, &mut usize) {
        self.has_labels |= !labels.is_empty();
        let pods = self.namespaces.entry(namespace).or_default();
        (pods.group_mut(&Arc::new(labels)), &mut self.count)
    }

    /// Whether all pods of `other` are here as well, with the same times and figures.
    pub(super) fn contains(&self, other: &Self) -> bool {
        other.namespaces.iter().all(|(namespace, pods)| {
            pods.groups().all(|(labels, group)| {
                let own = self
                    .namespaces
                    .get(namespace)
                    .and_then(|own| own.group(labels));
                own.is_some_and(|own| {
                    group
                        .iter()
                        .all(|(name, metrics)| own.get(name) == Some(metrics))
                })
            })
        })
    }

    /// The usage of the pods that `selector` matches; `None` if none of them reports it.
    pub(super) fn samples(
        &self,
        (namespace, selector): (&str, &Selector),
        (resource, container): (&str, Option<&str>),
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
struct Encoded<'a> {
    name: &'a [u8],
    /// The namespace and the labels.
    group: Vec<&'a [u8]>,
}

impl<'a> Encoded<'a> {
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
            let (namespace, text) = (namespace.to_owned(), text.to_owned());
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
            json!({"metadata": {"namespace": namespace, "name": name, "labels": {"app": app}},
                "timestamp": format!("1970-01-01T00:00:0{second}Z"), "containers": [{"usage": {"cpu": "1"}}]})
        });
        let pods = AllPods::parse(json!({"items": items}).to_string().as_bytes()).unwrap();
        assert_eq!(pods.count, 5);
        for (namespace, selector, names) in [
            ("shop", "app=web", Some("abe")),
            ("shop", "app=db", Some("c")),
            ("bank", "app=db", Some("d")),
            ("bank", "app=web", None),
        ] {
            let selector = Selector::parse(selector).unwrap();
            let found = pods.samples((namespace, &selector), ("cpu", None));
            let found = found.map(|found| found.into_keys().collect::<Vec<_>>().concat());
            assert_eq!(found.as_deref(), names);
        }
    }
}
