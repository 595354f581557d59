//! What a ScaledObject means for the autoscaler that KEDA has created for it.
//!
//! KEDA copies annotations to the autoscaler only when the spec changes, so those of the ScaledObject count. How KEDA builds the
//! autoscaler is in `flyball-manifest`.

pub mod period;
mod problems;

use std::collections::BTreeMap;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::keda::pauses::KedaPauses;
use flyball_api::options::names::is_for_flyball;
use flyball_api::wire::nullable;
use serde::Deserialize;
use serde::de::IgnoredAny;

/// The API group of ScaledObjects.
pub const GROUP: &str = flyball_api::keda::GROUP;

/// `pollingInterval` if it is not set, in seconds.
const POLLING_SECONDS: i32 = 30;

/// The name of the ScaledObject that owns `hpa`, if one does.
pub fn owner(hpa: &HorizontalPodAutoscaler) -> Option<&str> {
    flyball_api::keda::owner_by_reference(&hpa.metadata)
}

/// `hpa` with the options among `annotations`, which are those of its ScaledObject, in place of its own. `None` if they are the same.
pub fn with_options(
    hpa: &HorizontalPodAutoscaler,
    annotations: &BTreeMap<String, String>,
) -> Option<HorizontalPodAutoscaler> {
    if options(&hpa.metadata.annotations).eq(options(annotations)) {
        return None;
    }
    let mut hpa = hpa.clone();
    let own = &mut hpa.metadata.annotations;
    own.retain(|name, _| !is_for_flyball(name));
    own.extend(options(annotations).map(|(name, value)| (name.clone(), value.clone())));
    Some(hpa)
}

fn options(annotations: &BTreeMap<String, String>) -> impl Iterator<Item = (&String, &String)> {
    let all = annotations.iter();
    all.filter(|(name, _)| is_for_flyball(name))
}

/// The few facts of a ScaledObject that matter beside its autoscaler. It is deserialized from the whole object.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(from = "Written")]
pub struct Owner {
    /// Its namespace.
    pub namespace: String,
    /// Its name.
    pub name: String,
    /// Its annotations under `autoscaling.flyball.dev/`, and those that have a misspelling of this prefix.
    pub options: BTreeMap<String, String>,
    /// Whether KEDA reports that it adds no pods, because of an annotation.
    pub is_paused: bool,
    /// `pollingInterval` in seconds, if every trigger but cpu and memory has `useCachedMetrics`.
    pub cached_seconds: Option<i32>,
    /// Whether KEDA itself scales the workload to and from zero, without the autoscaler.
    pub scales_to_zero: bool,
    /// Set if any trigger has `excludePersistentLag`.
    pub(crate) persistent_lag: Option<PersistentLag>,
    /// The pauses in its annotations.
    pub pauses: KedaPauses,
}

/// How a Kafka trigger with `excludePersistentLag` is read. It reports no lag for a partition whose offset is that of the previous
/// read, by any client. KEDA's other scalers keep only connections and caches between reads.
///
/// Source: KEDA's `kafka_scaler.go` and `apache_kafka_scaler.go` (`getLagForPartition`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum PersistentLag {
    /// Clients get the value of KEDA's last poll.
    Cached,
    /// Each read reaches the scaler.
    Live,
}

impl From<Written> for Owner {
    fn from(written: Written) -> Self {
        let Written {
            metadata,
            spec,
            status,
        } = written;

        let mut external = spec.triggers;
        external.retain(|trigger| !["cpu", "memory"].contains(&trigger.r#type.as_str()));
        let is_cached = !external.is_empty() && external.iter().all(|one| one.use_cached_metrics);

        let mut options = metadata.annotations;
        let pauses = KedaPauses::read(|name| options.get(name));
        // KEDA also sets the condition if only scaling down is paused.
        let is_paused = !pauses.scale_in
            && (status.conditions.iter()).any(|one| one.r#type == "Paused" && one.status == "True");

        let is_zero_allowed =
            spec.min_replica_count.unwrap_or(0) == 0 || spec.idle_replica_count.is_some();
        // cpu and memory triggers are always active.
        let scales_to_zero = is_zero_allowed && !external.is_empty() && !is_paused;

        options.retain(|name, _| is_for_flyball(name));
        Self {
            namespace: metadata.namespace,
            name: metadata.name,
            options,
            is_paused,
            scales_to_zero,
            pauses,
            persistent_lag: external.iter().filter_map(Trigger::persistent_lag).max(),
            cached_seconds: is_cached.then(|| spec.polling_interval.unwrap_or(POLLING_SECONDS)),
        }
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Written {
    metadata: Metadata,
    spec: Spec,
    #[serde(deserialize_with = "nullable")]
    status: Status,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Metadata {
    namespace: String,
    name: String,
    #[serde(deserialize_with = "nullable")]
    annotations: BTreeMap<String, String>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Spec {
    polling_interval: Option<i32>,
    min_replica_count: Option<i32>,
    idle_replica_count: Option<i32>,
    triggers: Vec<Trigger>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Trigger {
    r#type: String,
    use_cached_metrics: bool,
    metadata: Option<TriggerMetadata>,
}

/// A wrong type here must not make the whole ScaledObject unreadable.
#[derive(Deserialize)]
#[serde(untagged)]
enum TriggerMetadata {
    Kafka {
        #[serde(rename = "excludePersistentLag")]
        excludes: String,
    },
    Other(IgnoredAny),
}

impl Trigger {
    fn persistent_lag(&self) -> Option<PersistentLag> {
        let Some(TriggerMetadata::Kafka { excludes }) = &self.metadata else {
            return None;
        };
        let is_kafka = ["kafka", "apache-kafka"].contains(&self.r#type.as_str());
        // The spellings of Go's `strconv.ParseBool`.
        let is_on = ["1", "t", "T", "true", "True", "TRUE"].contains(&excludes.trim());

        (is_kafka && is_on).then_some(if self.use_cached_metrics {
            PersistentLag::Cached
        } else {
            PersistentLag::Live
        })
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Status {
    conditions: Vec<Condition>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Condition {
    r#type: String,
    status: String,
}

#[cfg(test)]
mod tests {
    use flyball_api::options::SYNC_PERIOD;
    use serde_json::{Value, from_value, json};

    use super::*;

    #[test]
    fn the_options_of_the_scaled_object_replace_those_of_its_autoscaler() {
        let after = |own: Value, theirs: Value| {
            let hpa = from_value(json!({"metadata": {"annotations": own}})).unwrap();
            let hpa = with_options(&hpa, &from_value(theirs).unwrap());
            hpa.map(|hpa| json!(hpa.metadata.annotations))
        };
        let three = json!({SYNC_PERIOD: "3"});
        let five = json!({SYNC_PERIOD: "5"});
        assert_eq!(after(json!({}), three.clone()), Some(three.clone()));
        assert_eq!(after(three.clone(), five.clone()), Some(five));
        let both = json!({SYNC_PERIOD: "3", "team": "shop"});
        assert_eq!(
            after(both.clone(), json!({})),
            Some(json!({"team": "shop"}))
        );
        assert_eq!(after(three, both), None);
    }

    #[test]
    fn values_are_cached_only_if_those_of_every_external_trigger_are() {
        let cached = |spec: Value| {
            from_value::<Owner>(json!({"spec": spec}))
                .unwrap()
                .cached_seconds
        };
        let cpu = json!({"type": "cpu"});
        let fresh = json!({"type": "redis"});
        let kept = json!({"type": "redis", "useCachedMetrics": true});
        assert_eq!(cached(json!({"triggers": [kept, cpu]})), Some(30));
        assert_eq!(
            cached(json!({"triggers": [kept], "pollingInterval": 5})),
            Some(5)
        );
        assert_eq!(cached(json!({"triggers": [kept, fresh]})), None);
        assert_eq!(cached(json!({"triggers": [cpu]})), None);
    }

    #[test]
    fn a_pause_of_scaling_down_alone_is_no_pause() {
        for (annotation, expected) in [("paused", true), ("paused-scale-in", false)] {
            let owner = json!({
                "metadata": {"annotations": {format!("autoscaling.keda.sh/{annotation}"): "true"}},
                "status": {"conditions": [{"type": "Paused", "status": "True"}]},
            });
            assert_eq!(from_value::<Owner>(owner).unwrap().is_paused, expected);
        }
    }
}
