//! The lists that the metrics APIs return, and how they become samples in thousandths. Only the
//! fields that a decision needs are parsed, because a list can have thousands of pods. A field may
//! be missing or `null`: adapters written in Go send both.
//!
//! Source: k8s.io/metrics/pkg/apis, v0.37.2; pkg/controller/podautoscaler/metrics/client.go, v1.37.2.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use flyball_api::duration;
use flyball_api::protobuf::{self, Malformed};
use flyball_api::quantity::Quantity;
use flyball_api::time::Time;
use flyball_api::wire::nullable;
use flyball_core::pod::Sample;
use flyball_core::time::{Instant, Span};
use serde::de::{MapAccess, Visitor};
use serde::{Deserialize, Deserializer};

/// One sample a pod, by pod name.
pub type Samples = BTreeMap<Arc<str>, Sample>;

/// The window of a custom metric without one (metricServerDefaultMetricWindow).
const DEFAULT_WINDOW: Span = Span(60_000);

/// `PodMetricsList` of metrics.k8s.io/v1beta1. `M` has the metadata that is read of each pod.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, bound = "M: Default + Deserialize<'de>")]
pub struct PodMetricsList<M = Named> {
    /// One entry for each pod.
    #[serde(deserialize_with = "nullable")]
    pub items: Vec<PodMetrics<M>>,
}

/// The metrics of one pod.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, bound = "M: Default + Deserialize<'de>")]
pub struct PodMetrics<M> {
    /// The metadata of the pod.
    #[serde(deserialize_with = "nullable")]
    pub metadata: M,
    timestamp: Option<Time>,
    #[serde(deserialize_with = "milliseconds")]
    window: i64,
    #[serde(deserialize_with = "nullable")]
    containers: Box<[ContainerMetrics]>,
}

/// A duration such as `30s`; zero if it cannot be parsed.
fn milliseconds<'de, D: Deserializer<'de>>(deserializer: D) -> Result<i64, D::Error> {
    let text = Option::<Borrowed<'_>>::deserialize(deserializer)?;
    let millis = text.and_then(|text| duration::parse_millis(&text.0).ok());
    Ok(millis.unwrap_or_default())
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
struct ContainerMetrics {
    #[serde(deserialize_with = "nullable")]
    name: Arc<str>,
    #[serde(deserialize_with = "nullable")]
    usage: Usage,
}

/// Thousandths by resource. The usual two need no allocation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Usage {
    cpu: Option<i64>,
    memory: Option<i64>,
    others: BTreeMap<String, i64>,
}

impl Usage {
    fn get(&self, resource: &str) -> Option<i64> {
        match resource {
            "cpu" => self.cpu,
            "memory" => self.memory,
            other => self.others.get(other).copied(),
        }
    }

    fn set(&mut self, resource: &str, value: i64) {
        match resource {
            "cpu" => self.cpu = Some(value),
            "memory" => self.memory = Some(value),
            other => drop(self.others.insert(other.to_owned(), value)),
        }
    }
}

impl<'de> Deserialize<'de> for Usage {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Values;
        impl<'de> Visitor<'de> for Values {
            type Value = Usage;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("quantities by resource")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Usage, A::Error> {
                let mut usage = Usage::default();
                while let Some((name, value)) =
                    map.next_entry::<Borrowed<'_>, Option<Quantity>>()?
                {
                    let value = value.map_or(0, |value| value.milli_value());
                    usage.set(&name.0, value);
                }
                Ok(usage)
            }
        }
        deserializer.deserialize_map(Values)
    }
}

/// A string that is not copied, if possible.
#[derive(Deserialize)]
struct Borrowed<'a>(#[serde(borrow)] Cow<'a, str>);

/// Only the name of an object.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct Named {
    #[serde(deserialize_with = "nullable")]
    name: String,
}

impl<M> PodMetricsList<M> {
    /// Whether the API answered with nothing.
    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }
}

impl PodMetricsList {
    /// The name of the first pod whose sample lacks this container.
    pub(crate) fn without(&self, container: &str) -> Option<&str> {
        let has =
            |item: &&PodMetrics<Named>| item.containers.iter().any(|one| &*one.name == container);
        Some(&self.items.iter().find(|item| !has(item))?.metadata.name)
    }

    /// One sample for each pod that reports `resource`: of one container, or of all together.
    pub fn samples(&self, resource: &str, container: Option<&str>) -> Samples {
        let samples = self.items.iter().filter_map(|item| {
            let sample = item.sample(resource, container)?;
            Some((item.metadata.name.as_str().into(), sample))
        });
        samples.collect()
    }
}

impl PodMetrics<()> {
    /// Reads the protobuf message `PodMetrics`, except for its metadata. Names of containers are shared with `sibling` if it has the same.
    pub fn from_protobuf(message: &[u8], sibling: Option<&Self>) -> Result<Self, Malformed> {
        let mut containers = Vec::with_capacity(sibling.map_or(1, |pod| pod.containers.len()));
        for container in protobuf::repeated(message, 4) {
            let container = container?;
            let mut usage = Usage::default();
            for entry in protobuf::repeated(container, 2) {
                let entry = entry?;
                usage.set(
                    protobuf::text(entry, 1)?,
                    protobuf::quantity(entry, 2)?.milli_value(),
                );
            }

            let name = protobuf::text(container, 1)?;
            let known =
                sibling.and_then(|pod| pod.containers.iter().find(|one| *one.name == *name));
            let name = known.map_or_else(|| name.into(), |known| known.name.clone());
            containers.push(ContainerMetrics { name, usage });
        }

        let nanoseconds = protobuf::integer(protobuf::bytes(message, 3)?, 1)?;
        Ok(Self {
            metadata: (),
            timestamp: protobuf::time(message, 2)?,
            window: nanoseconds.unwrap_or_default() / 1_000_000,
            containers: containers.into(),
        })
    }
}

impl<M> PodMetrics<M> {
    /// The metadata, and the metrics without it.
    pub fn split(self) -> (M, PodMetrics<()>) {
        let Self {
            metadata,
            timestamp,
            window,
            containers,
        } = self;
        let metrics = PodMetrics {
            metadata: (),
            timestamp,
            window,
            containers,
        };
        (metadata, metrics)
    }

    /// The usage of one container, or of all together; `None` if the pod does not report it.
    pub fn sample(&self, resource: &str, container: Option<&str>) -> Option<Sample> {
        let value = match container {
            None => self.of_pod(resource),
            Some(container) => self.of_container(resource, container),
        };
        Some(Sample {
            timestamp: instant(self.timestamp),
            window: Span(self.window),
            value: value?,
        })
    }

    /// The sum over the containers; `None` if one of them has no value, or if there are none.
    fn of_pod(&self, resource: &str) -> Option<i64> {
        let mut sum = 0_i64;
        for container in &self.containers {
            sum = sum.wrapping_add(container.usage.get(resource)?);
        }
        (!self.containers.is_empty()).then_some(sum)
    }

    fn of_container(&self, resource: &str, name: &str) -> Option<i64> {
        let container = self.containers.iter().find(|one| &*one.name == name)?;
        container.usage.get(resource)
    }
}

/// `MetricValueList` of custom.metrics.k8s.io, v1beta1 or v1beta2.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct MetricList {
    #[serde(deserialize_with = "nullable")]
    items: Vec<MetricValue>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct MetricValue {
    #[serde(deserialize_with = "nullable")]
    described_object: Named,
    timestamp: Option<Time>,
    /// `window` in v1beta1.
    #[serde(alias = "window")]
    window_seconds: Option<i64>,
    #[serde(deserialize_with = "nullable")]
    value: Quantity,
}

impl MetricList {
    /// Whether the API answered with nothing.
    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// How many objects have a figure.
    pub fn len(&self) -> usize {
        self.items.len()
    }

    /// When the newest value was measured.
    pub fn newest(&self) -> Option<Instant> {
        let times = self.items.iter().filter_map(|item| item.timestamp);
        times.map(|time| Instant(time.millis())).max()
    }

    /// The value, if there is exactly one.
    pub fn single(&self) -> Option<i64> {
        match self.items.as_slice() {
            [one] => Some(one.value.milli_value()),
            _ => None,
        }
    }

    /// The values as they were served. The controller reads other numbers if they are too large.
    pub fn quantities(&self) -> impl Iterator<Item = &Quantity> {
        self.items.iter().map(|item| &item.value)
    }

    /// One sample for each object. If an object occurs several times, the last one counts.
    pub fn samples(&self) -> Samples {
        let sample = |item: &MetricValue| Sample {
            timestamp: instant(item.timestamp),
            window: item.window_seconds.map_or(DEFAULT_WINDOW, Span::seconds),
            value: item.value.milli_value(),
        };
        self.items
            .iter()
            .map(|item| (item.described_object.name.as_str().into(), sample(item)))
            .collect()
    }
}

/// `ExternalMetricValueList` of external.metrics.k8s.io/v1beta1.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct ExternalList {
    /// One entry a series.
    #[serde(deserialize_with = "nullable")]
    pub items: Vec<ExternalValue>,
}

/// One series of an external metric.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct ExternalValue {
    /// What tells the series apart.
    #[serde(deserialize_with = "nullable")]
    pub metric_labels: BTreeMap<String, String>,
    /// When it was measured.
    pub timestamp: Option<Time>,
    /// The figure.
    #[serde(deserialize_with = "nullable")]
    pub value: Quantity,
}

fn instant(timestamp: Option<Time>) -> Instant {
    timestamp.map_or(Instant::GO_ZERO, |timestamp| Instant(timestamp.millis()))
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIST: &str = r#"{"items":[
        {"metadata":{"name":"a"},"timestamp":"2000-01-01T00:00:05Z","window":"30s","containers":[
            {"name":"app","usage":{"cpu":"250m","memory":"1Mi"}},{"name":"log","usage":{"cpu":"1000000n"}}]},
        {"metadata":{"name":"b"},"timestamp":"2000-01-01T00:00:05Z","window":"1m0s","containers":[
            {"name":"app","usage":{"memory":"1Mi"}}]},
        {"metadata":{"name":"c"},"timestamp":null,"window":"","containers":[]}]}"#;

    fn values(container: Option<&str>, resource: &str) -> Vec<(String, i64)> {
        let list: PodMetricsList = serde_json::from_str(LIST).expect("readable");
        let samples = list.samples(resource, container);
        samples
            .iter()
            .map(|(name, sample)| (name.to_string(), sample.value))
            .collect()
    }

    #[test]
    fn a_pod_is_the_sum_of_its_containers_or_has_no_sample() {
        assert_eq!(values(None, "cpu"), [("a".to_owned(), 251)]);
        assert_eq!(values(None, "memory"), [("b".to_owned(), 1_048_576_000)]);
    }

    #[test]
    fn a_container_without_the_resource_or_absent_gives_no_sample() {
        assert_eq!(values(Some("app"), "cpu"), [("a".to_owned(), 250)]);
        assert_eq!(values(Some("log"), "memory"), []);
    }

    #[test]
    fn both_versions_of_the_custom_api_are_read() {
        let text = r#"{"items":[
            {"describedObject":{"name":"a"},"metric":{"name":"m"},"timestamp":"2000-01-01T00:00:00Z","windowSeconds":5,"value":"1500m"},
            {"describedObject":{"name":"b"},"metricName":"m","timestamp":"2000-01-01T00:00:00Z","window":7,"value":"2"},
            {"describedObject":{"name":"c"},"timestamp":"2000-01-01T00:00:00Z","value":"2"}]}"#;
        let list: MetricList = serde_json::from_str(text).expect("readable");
        let samples = list.samples();
        let windows: Vec<_> = samples
            .values()
            .map(|sample| (sample.window.0, sample.value))
            .collect();
        assert_eq!(windows, [(5_000, 1_500), (7_000, 2_000), (60_000, 2_000)]);
        assert_eq!(list.single(), None);
    }

    #[test]
    fn null_is_absent_everywhere() {
        for text in ["{}", r#"{"items":null}"#] {
            let resource: PodMetricsList = serde_json::from_str(text).expect(text);
            let custom: MetricList = serde_json::from_str(text).expect(text);
            let external: ExternalList = serde_json::from_str(text).expect(text);
            assert!(resource.is_empty() && custom.is_empty() && external.items.is_empty());
        }
        let text = r#"{"items":[
            {"metadata":{"name":"new"},"timestamp":null,"window":null,"containers":null},
            {"metadata":{"name":"idle"},"containers":[{"name":null,"usage":{"cpu":null}}]},
            {"metadata":null,"containers":[{"usage":null}]}]}"#;
        let list: PodMetricsList = serde_json::from_str(text).expect("readable");
        let samples = list.samples("cpu", None);
        let idle = Sample {
            timestamp: Instant::GO_ZERO,
            window: Span(0),
            value: 0,
        };
        assert_eq!(samples, Samples::from([("idle".into(), idle)]));
        let text = r#"{"items":[{"describedObject":null,"timestamp":null,"windowSeconds":null,"value":null}]}"#;
        let list: MetricList = serde_json::from_str(text).expect("readable");
        assert_eq!(list.single(), Some(0));
    }

    #[test]
    fn values_may_be_numbers_or_have_an_exponent() {
        let text = r#"{"items":[{"value":1.5},{"value":2e3},{"value":"12e-1"},{"value":"1.5E2"},{"value":7}]}"#;
        let list: ExternalList = serde_json::from_str(text).expect("readable");
        let figures: Vec<_> = list
            .items
            .iter()
            .map(|item| item.value.milli_value())
            .collect();
        assert_eq!(figures, [1_500, 2_000_000, 1_200, 150_000, 7_000]);
    }

    #[test]
    fn of_several_samples_of_a_pod_the_last_counts() {
        let text = r#"{"items":[
            {"describedObject":{"name":"b"},"value":"1"},{"describedObject":{"name":"a"},"value":"2"},
            {"describedObject":{"name":"b"},"value":"3"}]}"#;
        let list: MetricList = serde_json::from_str(text).expect("readable");
        let samples = list.samples();
        let values: Vec<_> = samples
            .iter()
            .map(|(name, sample)| (&**name, sample.value))
            .collect();
        assert_eq!(values, [("a", 2_000), ("b", 3_000)]);
    }
}
