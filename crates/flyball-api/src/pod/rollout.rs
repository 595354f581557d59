//! How many pods a rollout stops and adds. Quotas, the lower minimum and `lint` all ask [`Strategy::rollout`].
//!
//! Sources: `ResolveFenceposts` in Kubernetes `pkg/controller/deployment/util`, `updateStatefulSetAfterInvariantEstablished` in
//! `pkg/controller/statefulset`, and `utils/replicaset/canary.go` and `rollout/service.go` of Argo Rollouts.

use serde_json::Value;

use crate::json::items;

/// The default of `maxSurge` and `maxUnavailable` in Deployments and Rollouts.
const DEFAULT: Amount = Amount::Percent(25);

/// How a workload replaces its pods. By default, it deletes one before it creates the next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Strategy(Way);

/// What a rollout does to the pods of a workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RolloutPods {
    /// The most replicas that are missing at once.
    pub stopped: i32,
    /// The most pods beyond the replicas.
    pub added: i32,
    /// Those of the added pods without which it can't finish.
    pub needed: i32,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Way {
    Rolling {
        surge: Amount,
        unavailable: Amount,
    },
    /// All old pods stop before the first new one starts.
    Recreate,
    /// Traffic moves in steps, and old pods only stop after it has left them. A last step moves the rest of the `whole` weight.
    Shifting {
        weights: Vec<u64>,
        whole: u64,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Amount {
    Pods(u64),
    Percent(u64),
}

impl Default for Strategy {
    fn default() -> Self {
        Self::stopping(&Value::Null)
    }
}

impl Strategy {
    /// That of a Deployment, a StatefulSet or an Argo Rollout.
    pub fn of(workload: &Value) -> Self {
        let strategy = &workload["spec"]["strategy"];
        let update = &workload["spec"]["updateStrategy"];
        let canary = &strategy["canary"];
        let rolling = |settings: &Value| Way::Rolling {
            surge: Amount::of(&settings["maxSurge"]).unwrap_or(DEFAULT),
            unavailable: Amount::of(&settings["maxUnavailable"]).unwrap_or(DEFAULT),
        };

        Self(match workload["kind"].as_str() {
            Some("Deployment") if strategy["type"] == "Recreate" => Way::Recreate,
            Some("Deployment") => rolling(&strategy["rollingUpdate"]),
            Some("StatefulSet") if update["type"] == "Recreate" => Way::Recreate,
            Some("StatefulSet") if update["type"] != "OnDelete" => {
                return Self::stopping(&update["rollingUpdate"]["maxUnavailable"]);
            }
            Some("Rollout") if strategy["blueGreen"].is_object() => Way::shifting(&Value::Null),
            Some("Rollout") if canary["trafficRouting"].is_object() => Way::shifting(canary),
            Some("Rollout") => rolling(canary),
            _ => return Self::default(),
        })
    }

    /// One that adds no pods, with this `maxUnavailable`.
    pub(super) fn stopping(unavailable: &Value) -> Self {
        Self(Way::Rolling {
            surge: Amount::Pods(0),
            unavailable: Amount::of(unavailable).unwrap_or(Amount::Pods(1)),
        })
    }

    /// Its `maxUnavailable`, if that can be more than one pod and more than the default.
    pub(super) fn unusual_unavailable(&self) -> Option<Value> {
        let Way::Rolling { unavailable, .. } = self.0 else {
            return None;
        };
        match unavailable {
            Amount::Pods(pods) => (pods > 1).then(|| pods.into()),
            Amount::Percent(percent) => (percent > 25).then(|| format!("{percent}%").into()),
        }
    }

    /// What it does to so many replicas.
    pub fn rollout(&self, replicas: i32) -> RolloutPods {
        let all = u64::try_from(replicas).unwrap_or(0);

        let [stopped, added, needed] = match &self.0 {
            Way::Recreate => [all, 0, 0],
            Way::Rolling { surge, unavailable } => {
                let added = surge.hundredths(all).div_ceil(100).min(all);
                // Otherwise it could not begin.
                let least = u64::from(added == 0);
                let stopped = (unavailable.hundredths(all) / 100).max(least).min(all);
                [stopped, added, added.min(u64::from(stopped == 0))]
            }
            Way::Shifting { weights, whole } => {
                let pods = |weight: u64| all.saturating_mul(weight).div_ceil(*whole);
                let before = std::iter::once(&0).chain(weights);
                let after = weights.iter().chain([whole]);

                let both = before
                    .zip(after)
                    .map(|(old, new)| pods(whole - old) + pods(*new));
                let added = both.max().unwrap_or(0).saturating_sub(all);
                [0, added, added]
            }
        }
        .map(|pods| i32::try_from(pods).unwrap_or(i32::MAX));

        RolloutPods {
            stopped,
            added,
            needed,
        }
    }
}

impl Way {
    /// Without `dynamicStableScale`, all old pods stay until the end. A step that sets the size of the canary may make it a full set, too.
    fn shifting(canary: &Value) -> Self {
        let whole = canary["trafficRouting"]["maxTrafficWeight"].as_u64();
        let whole = whole.filter(|it| *it > 0).unwrap_or(100);

        let steps = items(&canary["steps"]);
        let follows_traffic = canary["dynamicStableScale"] == true
            && steps.clone().all(|it| it["setCanaryScale"].is_null());
        let weights = steps
            .filter(|_| follows_traffic)
            .filter_map(|it| Some(it["setWeight"].as_u64()?.min(whole)));

        Self::Shifting {
            weights: weights.collect(),
            whole,
        }
    }
}

impl Amount {
    fn of(value: &Value) -> Option<Self> {
        let percent = || value.as_str()?.strip_suffix('%')?.parse().ok();
        let pods = value.as_u64().map(Self::Pods);
        pods.or_else(|| percent().map(Self::Percent))
    }

    const fn hundredths(self, replicas: u64) -> u64 {
        match self {
            Self::Pods(pods) => pods.saturating_mul(100),
            Self::Percent(percent) => percent.saturating_mul(replicas),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn each_strategy_stops_adds_and_needs_its_pods() {
        let rolling = |settings: Value| json!({"rollingUpdate": settings});
        let stopping = |amount: Value| rolling(json!({"maxUnavailable": amount}));
        let routed = |is_dynamic: bool, steps: Value| json!({"canary": {"trafficRouting": {}, "maxSurge": 1, "dynamicStableScale": is_dynamic, "steps": steps}});
        let halves = json!([{"setWeight": 25}, {"pause": {}}, {"setWeight": 75}]);
        let sized = json!([{"setCanaryScale": {"weight": 100}}, {"setWeight": 50}]);

        #[rustfmt::skip]
        let rows = [
            ("Deployment", Value::Null, 3, [0, 1, 1]),
            ("Deployment", Value::Null, 5, [1, 2, 0]),
            ("Deployment", stopping(json!(0)), 8, [0, 2, 1]),
            ("Deployment", stopping(json!("75%")), 7, [5, 2, 0]),
            ("Deployment", stopping(json!(9)), 4, [4, 1, 0]),
            ("Deployment", rolling(json!({"maxSurge": 0})), 3, [1, 0, 0]),
            ("Deployment", rolling(json!({"maxSurge": "100%"})), 8, [2, 8, 0]),
            ("Deployment", json!({"type": "Recreate"}), 3, [3, 0, 0]),
            ("Deployment", Value::Null, 0, [0, 0, 0]),
            ("StatefulSet", Value::Null, 8, [1, 0, 0]),
            ("StatefulSet", stopping(json!("50%")), 7, [3, 0, 0]),
            ("StatefulSet", stopping(json!("10%")), 7, [1, 0, 0]),
            ("StatefulSet", json!({"type": "OnDelete"}), 8, [1, 0, 0]),
            ("StatefulSet", json!({"type": "Recreate"}), 8, [8, 0, 0]),
            ("Rollout", json!({"blueGreen": {}}), 8, [0, 8, 8]),
            ("Rollout", json!({"canary": {"maxUnavailable": "50%"}}), 8, [4, 2, 0]),
            ("Rollout", routed(false, halves.clone()), 8, [0, 8, 8]),
            ("Rollout", routed(true, halves.clone()), 8, [0, 4, 4]),
            ("Rollout", routed(true, halves), 10, [0, 6, 6]),
            ("Rollout", routed(true, sized), 8, [0, 8, 8]),
            ("ReplicaSet", Value::Null, 8, [1, 0, 0]),
        ];
        for (kind, strategy, replicas, expected) in rows {
            let field = match kind {
                "StatefulSet" => "updateStrategy",
                _ => "strategy",
            };
            let workload = json!({"kind": kind, "spec": {field: strategy}});

            let pods = Strategy::of(&workload).rollout(replicas);
            assert_eq!(
                [pods.stopped, pods.added, pods.needed],
                expected,
                "{workload}"
            );
        }
    }
}
