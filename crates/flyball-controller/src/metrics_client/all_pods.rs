//! The metrics of all pods of a list, by namespace and labels. The items are sorted in while they
//! are parsed, so that a long list is in memory only once.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use flyball_api::selector::Selector;
use flyball_bridge::metrics_list::{PodMetrics, Samples};
use flyball_core::time::Instant;
use serde::de::{Error as _, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use crate::labelled::{Labelled, Labels};

#[derive(Debug, Default)]
pub(super) struct AllPods {
    pub(super) count: usize,
    /// The time of the newest figure.
    pub(super) newest: Option<Instant>,
    has_labels: bool,
    namespaces: BTreeMap<String, Labelled<PodMetrics<()>>>,
}

impl AllPods {
    /// Parses a `PodMetricsList`; `None` if that fails, or if no pod has labels.
    pub(super) fn parse(body: &[u8]) -> Option<Self> {
        #[derive(Deserialize)]
        struct List {
            items: AllPods,
        }
        // One check of the whole text is faster than one of each string in it.
        let list: List = serde_json::from_str(str::from_utf8(body).ok()?).ok()?;
        Some(list.items).filter(|pods| pods.has_labels)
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
            self.has_labels |= !labels.is_empty();
            let pods = self.namespaces.entry(namespace.clone()).or_default();
            let group = pods.group_mut(&Arc::new(labels));
            while let Some(item) =
                next.take_if(|item| item.metadata.group() == (&*namespace, &*text))
            {
                self.count += 1;
                self.newest = self.newest.max(item.measured());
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
        assert_eq!((pods.count, pods.newest), (5, Some(Instant(5_000))));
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
