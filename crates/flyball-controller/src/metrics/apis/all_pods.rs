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
use http_body_util::BodyExt as _;
use serde::de::{Error as _, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use crate::cache::labelled::{Labelled, Labels};
use crate::client::transport::Body;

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
    pub(super) async fn read(mut body: Body) -> Option<Self> {
        let (mut all, mut unread) = (Self::default(), Vec::new());
        // The bytes of a protobuf list that are not parsed yet, once its length is known.
        let mut left = None;
        while let Some(frame) = body.frame().await {
            unread.extend_from_slice(frame.ok()?.data_ref().map_or(&[], |data| data));
            left = left.or_else(|| open_envelope(&mut unread));
            if let Some(left) = &mut left {
                let parsed = all.add_protobuf(&unread[..unread.len().min(*left)]).ok()?;
                unread.drain(..parsed);
                *left -= parsed;
            }
        }
        let all = match left {
            Some(0) => all,
            Some(_) => return None,
            None => Self::from_json(&unread)?,
        };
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

    /// Adds the pods in a part of a list, up to the first one that is not complete. Returns how many bytes they have.
    fn add_protobuf(&mut self, part: &[u8]) -> Result<usize, Malformed> {
        let (mut fields, mut parsed) = (Fields(part), 0);
        let (mut pod, mut before) = (Encoded::default(), Vec::new());
        let mut group = None;
        while let Some(Ok(field)) = fields.next() {
            parsed = part.len() - fields.0.len();
            let (2, Field::Bytes(item)) = field else {
                continue;
            };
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
        Ok(parsed)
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

/// Removes what comes before the fields of a protobuf object, and returns their length; `None` if that has not arrived yet.
fn open_envelope(start: &mut Vec<u8>) -> Option<usize> {
    let mut fields = Fields(start.strip_prefix(protobuf::MAGIC)?);
    let _type = fields.next()?.ok()?;
    let (_, length) = fields.enter().filter(|(number, _)| *number == 2)?;
    start.drain(..start.len() - fields.0.len());
    Some(length)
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
    use crate::client::scripted::{in_parts, recorded};

    #[tokio::test]
    async fn protobuf_in_any_parts_has_the_pods_of_json() {
        let (body, json) = recorded("metrics");
        let expected = AllPods::from_json(json.as_bytes()).unwrap();
        for size in [1, 7, 300, body.len()] {
            let read = AllPods::read(in_parts(&body, size)).await.unwrap();
            assert!(read.count == 4 && read.contains(&expected) && expected.contains(&read));
        }
        // The last four bytes are empty fields of the envelope.
        for end in 0..body.len() - 4 {
            assert!(AllPods::read(in_parts(&body[..end], 100)).await.is_none());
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
            json!({"metadata": {"namespace": namespace, "name": name, "labels": {"app": app}},
                "timestamp": format!("1970-01-01T00:00:0{second}Z"), "containers": [{"usage": {"cpu": "1"}}]})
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
            let found = pods.samples((namespace, &selector), ("cpu", None));
            let found = found.map(|found| found.into_keys().collect::<Vec<_>>().concat());
            assert_eq!(found.as_deref(), names);
        }
    }
}
