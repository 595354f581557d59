//! The times of a workload's pods, from annotations and probes. The embedded API server and the
//! simulator, which has no pod objects, both use them.

use serde_json::Value;

use super::super::draw::{Purpose, draw};
use super::super::odd::{ODD_PODS, OddPods};
use super::probes;
use super::spread::{Readiness, Spread};
use super::times::milliseconds;

/// How fast the pods of a workload start.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pace {
    /// The time until a pod is scheduled.
    pub pending: Spread,
    /// From then until its containers run.
    pub start: Spread,
    /// From then until it is ready.
    pub ready: Readiness,
    /// Determines the times of each pod.
    pub seed: u64,
    /// The pods that differ from the others.
    pub odd: OddPods,
    /// The limit for scheduled pods, if there is one.
    pub places: Option<Places>,
}

/// How long a pod stays in each stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Waits {
    /// From the time when a node has room until it is scheduled.
    pub pending_ms: i64,
    /// From then until its containers run.
    pub start_ms: i64,
    /// From then until it is ready; `None` for never.
    pub ready_ms: Option<i64>,
}

/// How many pods of a workload the nodes have room for, and how long further pods wait for a new
/// node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Places {
    /// The number of pods.
    pub count: usize,
    /// `None` if no new node is added.
    pub wait_ms: Option<i64>,
}

impl Pace {
    /// Reads the annotations with the function `annotation`. Invalid ones are ignored. `spec` is
    /// the spec of the pods, whose probes determine when a pod is ready if no annotation does.
    pub fn of<'a>(annotation: impl Fn(&str) -> Option<&'a str>, spec: &Value) -> Self {
        let spread = |key, default_ms| {
            let spread = annotation(key).and_then(|text| Spread::read(text).ok());
            spread.unwrap_or_else(|| Spread::fixed(default_ms))
        };
        let ready =
            annotation("flyball.dev/ready-seconds").and_then(|text| Readiness::read(text).ok());
        let odd = annotation(ODD_PODS).and_then(|text| OddPods::read(text).ok());
        let places = annotation("flyball.dev/places").and_then(|text| text.trim().parse().ok());
        let wait_ms = annotation("flyball.dev/place-seconds").and_then(milliseconds);
        let seed = annotation("flyball.dev/seed").and_then(|text| text.trim().parse().ok());
        Self {
            pending: spread("flyball.dev/pending-seconds", 0),
            start: spread("flyball.dev/start-seconds", 1000),
            ready: ready.unwrap_or_else(|| {
                let seconds = probes::ready_seconds(spec).unwrap_or(1);
                Readiness::After(Spread::fixed(seconds * 1000))
            }),
            seed: seed.unwrap_or(0),
            odd: odd.unwrap_or_default(),
            places: places.map(|count| Places { count, wait_ms }),
        }
    }

    /// True if the pod's number has an effect on its life.
    pub(crate) fn needs_numbers(&self) -> bool {
        let varies = matches!(&self.ready, Readiness::After(ready) if ready.varies());
        varies
            || self.pending.varies()
            || self.start.varies()
            || !self.odd.is_empty()
            || self.places.is_some()
    }

    /// How long the pod with this number stays in each stage.
    pub fn waits(&self, number: u64) -> Waits {
        let wait_ms = |spread: &Spread, purpose| spread.wait_ms(draw(self.seed, number, purpose));
        let ready = self.odd.ready_of(number).unwrap_or(&self.ready);
        Waits {
            pending_ms: wait_ms(&self.pending, Purpose::Pending),
            start_ms: wait_ms(&self.start, Purpose::Start),
            ready_ms: match ready {
                Readiness::After(ready) => Some(wait_ms(ready, Purpose::Ready)),
                Readiness::Never => None,
            },
        }
    }

    /// The limit for scheduled pods; `None` if there is none.
    pub fn places(&self) -> Option<Places> {
        self.places
    }

    /// The pods with more or less load than the others, or with another time until they are ready.
    pub fn odd(&self) -> &OddPods {
        &self.odd
    }
}

impl Places {
    /// True if nodes have room for a pod while `before` pods of the workload with lower numbers
    /// exist.
    pub fn suffice(self, before: usize) -> bool {
        before < self.count
    }

    /// The time after its creation at which a pod is scheduled in any case; `None` for never.
    pub fn wait_ms(self) -> Option<i64> {
        self.wait_ms
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn pace(annotations: &[(&str, &'static str)]) -> Pace {
        pace_of(annotations, &Value::Null)
    }

    fn pace_of(annotations: &[(&str, &'static str)], spec: &Value) -> Pace {
        let annotation = |key: &str| {
            let key = key.strip_prefix("flyball.dev/").unwrap();
            let found = annotations.iter().find(|(name, _)| *name == key);
            found.map(|(_, text)| *text)
        };
        Pace::of(annotation, spec)
    }

    #[test]
    fn an_annotation_takes_precedence_over_the_probes() {
        let probes = json!({"containers": [{"readinessProbe": {"initialDelaySeconds": 60}}]});
        let rows: [(&[_], _); 3] = [
            (&[], 60_000),
            (&[("ready-seconds", "5")], 5_000),
            (&[("start-seconds", "5")], 60_000),
        ];
        for (annotations, expected) in rows {
            let waits = pace_of(annotations, &probes).waits(0);
            assert_eq!(waits.ready_ms, Some(expected), "{annotations:?}");
        }
    }

    #[test]
    fn pods_only_need_numbers_if_they_differ() {
        let rows = [
            (("ready-seconds", "30"), false),
            (("ready-seconds", "never"), false),
            (("seed", "5"), false),
            (("place-seconds", "5"), false),
            (("odd-pods", "[]"), false),
            (("odd-pods", "[{}]"), false),
            (("pending-seconds", "1..2"), true),
            (("start-seconds", "1..2"), true),
            (("ready-seconds", "1..2"), true),
            (("odd-pods", r#"[{"only": [0]}]"#), true),
            (("places", "3"), true),
        ];
        for (annotation, expected) in rows {
            assert_eq!(
                pace(&[annotation]).needs_numbers(),
                expected,
                "{annotation:?}"
            );
        }
    }

    #[test]
    fn the_random_times_of_a_pod_are_independent_and_the_same_in_each_run() {
        let slow = [
            ("pending-seconds", "0..1000"),
            ("start-seconds", "0..1000"),
            ("ready-seconds", "0..1000"),
        ];
        let waits = pace(&slow).waits(5);
        let all = [Some(waits.pending_ms), Some(waits.start_ms), waits.ready_ms];
        assert!(
            all[0] != all[1] && all[1] != all[2] && all[0] != all[2],
            "{all:?}"
        );
        assert_eq!(pace(&slow).waits(5), waits);
        assert_ne!(pace(&slow).waits(6), waits);
        let reseeded = [&slow[..], &[("seed", "1")]].concat();
        assert_ne!(pace(&reseeded).waits(5), waits);
    }

    #[test]
    fn an_odd_pod_has_its_own_time_until_it_is_ready() {
        let odd = r#"[{"only": [1], "readySeconds": "never"}, {"only": [2], "readySeconds": 9}]"#;
        let pace = pace(&[("ready-seconds", "3"), ("odd-pods", odd)]);
        let ready = [0, 1, 2].map(|number| pace.waits(number).ready_ms);
        assert_eq!(ready, [Some(3000), None, Some(9000)]);
    }
}
