//! How many pods of a workload the ResourceQuotas of its namespace allow. Apart from the embedded API server, only this file
//! computes that.
//!
//! Source: Kubernetes `pkg/quota/v1/evaluator/core/pods.go`. Amounts are in thousandths.

mod claims;
mod gather;
mod new_pod;
mod planned;
mod refusal;
mod scope;

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::rollout::{RolloutPods, Strategy};
use crate::quantity::{Format, Quantity};
pub use gather::Quotas;
use new_pod::NewPod;
use refusal::Refusal;

/// What the quotas of a namespace leave for the pods of one workload.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QuotaRoom {
    namespace: String,
    /// The workload's pods that the quotas count already.
    existing: i32,
    strategy: Strategy,
    limits: Vec<HardLimit>,
    /// The quotas with a scope that may or may not include the pods, or with an amount that can't be read.
    unjudged: Vec<String>,
    is_upper_bound: bool,
    /// Whether a quota doesn't show what other workloads use.
    lacks_usage: bool,
    required: Option<(String, String)>,
}

/// The most pods that a workload can have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AllowedPods {
    /// It includes those that exist.
    pub pods: i32,
    /// The name of the quota that allows no more.
    pub quota: String,
    /// The entry of its `spec.hard` that does, such as `requests.cpu`.
    pub resource: String,
    /// Whether it can be fewer. Manifests, for example, don't show what other workloads use.
    pub is_upper_bound: bool,
}

/// One entry of `spec.hard`.
#[derive(Clone, Debug, PartialEq, Eq)]
struct HardLimit {
    quota: String,
    resource: String,
    hard: i64,
    used: i64,
    /// Zero if a pod is not known to add anything.
    per_pod: i64,
    /// The part of `used` that may be claims of earlier pods, which new pods would take over.
    reusable: i64,
    /// What the limits of other workloads count for this one, beyond its part of `used`.
    planned: i64,
    /// The existing pods that still wait for their part of `used`: a pod is created before its ephemeral volumes.
    waiting: i64,
}

impl QuotaRoom {
    /// A quota that refuses each pod, and its entry that a container lacks, such as `limits.cpu`. A LimitRange that was not read may set it.
    pub fn required(&self) -> Option<(&str, &str)> {
        let (quota, resource) = self.required.as_ref()?;
        Some((quota, resource))
    }

    /// The quotas that can't hold these workloads with so many pods at once, each with the positions of the workloads that share it.
    pub fn overbooked(workloads: &[(Self, i32)]) -> BTreeSet<(&str, Vec<usize>)> {
        let mut shared = BTreeMap::<_, Vec<_>>::new();
        for (position, (room, pods)) in workloads.iter().enumerate() {
            for limit in room.charged() {
                let base = limit.used.saturating_add(limit.planned);
                let growth = room.needed(limit, *pods).saturating_sub(base);
                let key = (&room.namespace, limit.quota.as_str(), &limit.resource);
                shared.entry(key).or_default().push((
                    position,
                    limit.hard.saturating_sub(base),
                    growth,
                ));
            }
        }

        let exceeded = shared.into_iter().filter(|(_, users)| {
            let growth = users.iter().map(|(.., growth)| *growth);
            users.len() > 1 && growth.fold(0, i64::saturating_add) > users[0].1
        });
        let positions = |users: Vec<(usize, i64, i64)>| users.iter().map(|user| user.0).collect();
        exceeded
            .map(|((_, quota, _), users)| (quota, positions(users)))
            .collect()
    }

    /// `None` if no quota is known to limit the pods.
    pub fn allowed(&self) -> Option<AllowedPods> {
        let lowest = self.charged().min_by_key(|one| one.further_pods())?;
        let pods = self.existing.saturating_add(lowest.further_pods());

        Some(AllowedPods {
            pods,
            quota: lowest.quota.clone(),
            resource: lowest.resource.clone(),
            is_upper_bound: self.is_upper_bound
                || self.lacks_usage
                || !self.unjudged.is_empty()
                || self.may_lack_claims(pods).is_some(),
        })
    }

    /// The room for these pods once those of `today` are gone, whose usage the quotas have reported.
    #[must_use]
    pub fn after_replacing(mut self, today: &Self) -> Self {
        for limit in &mut self.limits {
            let mut old_limits = today.limits.iter().filter(|_| !self.lacks_usage);
            let old =
                old_limits.find(|old| old.quota == limit.quota && old.resource == limit.resource);
            let HardLimit { used, per_pod, .. } = *old.unwrap_or(limit);
            let own = per_pod.saturating_mul(self.existing.into());

            limit.used = used.saturating_sub(own).max(0);
            limit.planned = limit.planned.saturating_add(own);
        }
        self.existing = 0;
        self
    }

    /// What a rollout does to so many pods.
    pub fn rollout(&self, pods: i32) -> RolloutPods {
        self.strategy.rollout(pods)
    }

    /// Whether no quota is known to refuse so many pods, or to stop their rollout.
    pub fn is_enough_for(&self, pods: i32) -> bool {
        let needed = pods.saturating_add(self.rollout(pods).needed);
        self.allowed().is_none_or(|allowed| allowed.pods >= needed)
    }

    /// The name of a quota that only allows so many pods if they find the claims of earlier ones.
    pub fn may_lack_claims(&self, pods: i32) -> Option<&str> {
        let lacking = self
            .charged()
            .find(|one| one.reusable > 0 && self.needed(one, pods) > one.hard)?;
        Some(&lacking.quota)
    }

    /// The names of the quotas that may limit the pods, but whose scope or amount can't be judged.
    pub fn unjudged(&self) -> &[String] {
        &self.unjudged
    }

    /// For each quota that is too small for so many pods and their rollout, by its name: the entries of `spec.hard` that would be
    /// enough. It is empty if the usage of other workloads is not known.
    pub fn raised_for(&self, pods: i32) -> BTreeMap<&str, BTreeMap<&str, String>> {
        let pods = pods.saturating_add(self.rollout(pods).added);
        let mut raised = BTreeMap::<_, BTreeMap<_, _>>::new();

        for limit in self
            .charged()
            .filter(|it| !self.lacks_usage && (pods > self.existing || it.waiting > 0))
        {
            let needed = self.needed(limit, pods);
            if needed > limit.hard {
                let hard = raised.entry(limit.quota.as_str()).or_default();
                hard.insert(limit.resource.as_str(), written(&limit.resource, needed));
            }
        }
        raised
    }

    /// Learns from the message with which a quota has refused a pod, and returns that quota's name. The message shows what a new
    /// pod needs, but a quota that was read is newer.
    pub fn add_refusal<'m>(&mut self, message: &'m str) -> Option<&'m str> {
        let refusal = Refusal::parse(message)?;
        let is_read = self.limits.iter().any(|one| one.quota == refusal.quota);

        for refused in refusal.limits {
            let mut limits = self.limits.iter_mut();
            match limits.find(|one| one.quota == refused.quota && one.resource == refused.resource)
            {
                // It is about one claim, and a pod can have several.
                Some(known) if claims::is_limited_by(&known.resource) => {
                    known.per_pod = known.per_pod.max(refused.per_pod);
                    known.reusable = 0;
                }
                Some(known) => known.per_pod = refused.per_pod,
                None if is_read => {}
                None => self.limits.push(refused),
            }
        }

        // It names only the limits that one more pod exceeds.
        self.is_upper_bound |= !is_read;
        self.unjudged.retain(|name| name != refusal.quota);
        Some(refusal.quota)
    }

    /// The limits to which a pod adds something.
    fn charged(&self) -> impl Iterator<Item = &HardLimit> {
        self.limits.iter().filter(|limit| limit.per_pod > 0)
    }

    /// The usage with so many pods, if none finds an earlier claim.
    fn needed(&self, limit: &HardLimit, pods: i32) -> i64 {
        let missing = i64::from(pods) - i64::from(self.existing) + limit.waiting;
        limit
            .used
            .saturating_add(limit.per_pod.saturating_mul(missing))
    }
}

impl HardLimit {
    fn new(quota: &str, resource: &str, hard: i64, per_pod: i64) -> Self {
        Self {
            quota: quota.to_owned(),
            resource: resource.to_owned(),
            hard,
            used: 0,
            per_pod,
            reusable: 0,
            planned: 0,
            waiting: 0,
        }
    }

    fn further_pods(&self) -> i32 {
        let free = self.hard.saturating_sub(self.used).max(0);
        let pods = free.saturating_add(self.reusable) / self.per_pod - self.waiting;
        pods.try_into().unwrap_or(i32::MAX)
    }
}

/// A manifest can have a number in place of a text.
fn milli(quantity: &Value) -> Option<i64> {
    match quantity {
        Value::String(text) => milli_of_text(text),
        Value::Number(number) => milli_of_text(&number.to_string()),
        _ => None,
    }
}

fn milli_of_text(quantity: &str) -> Option<i64> {
    /// A larger amount limits nothing, and its thousandths overflow.
    const AMOUNT_MAX: f64 = 9e15;

    let quantity = Quantity::parse(quantity.trim()).ok()?;
    let fits = quantity.approximate_f64().abs() < AMOUNT_MAX;
    fits.then(|| quantity.milli_value())
}

fn written(entry: &str, milli: i64) -> String {
    let is_bytes = ["memory", "storage", "hugepages-"]
        .iter()
        .any(|part| entry.contains(part));
    let format = if is_bytes {
        Format::BinarySI
    } else {
        Format::DecimalSI
    };
    Quantity::from_milli(milli, format).to_string()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn container(name: &str, cpu: &str) -> Value {
        json!({"name": name, "resources": {"requests": {"cpu": cpu}, "limits": {"memory": "256Mi"}}})
    }

    fn quota(hard: &Value, used: &Value) -> Value {
        json!({"kind": "ResourceQuota", "metadata": {"name": "team"}, "spec": {"hard": hard}, "status": {"used": used}})
    }

    /// The room of a workload with three such pods.
    fn room(spec: &Value, quota: &Value) -> QuotaRoom {
        QuotaRoom::new(&Value::Null, Some(&json!({"spec": spec})), Some(3), [quota])
    }

    /// A workload whose pods request 500m.
    fn workload(kind: &str, name: &str, replicas: i32) -> Value {
        let spec = json!({"containers": [container("app", "500m")]});
        let template = json!({"metadata": {"labels": {"app": name}}, "spec": spec});
        json!({"kind": kind, "metadata": {"name": name}, "spec": {"replicas": replicas, "template": template}})
    }

    fn room_among(workload: &Value, existing: Option<i32>, objects: &[&Value]) -> QuotaRoom {
        QuotaRoom::new(workload, None, existing, objects.iter().copied())
    }

    fn pods(room: &QuotaRoom) -> i32 {
        room.allowed().unwrap().pods
    }

    #[test]
    fn other_workloads_of_the_manifests_count_with_their_replicas_or_their_minimum() {
        let quota = quota(&json!({"cpu": 4}), &Value::Null);
        let web = workload("Deployment", "web", 2);
        let search = workload("StatefulSet", "search", 5);
        let target = json!({"name": "search"});
        let hpa = json!({"kind": "HorizontalPodAutoscaler", "spec": {"scaleTargetRef": target, "minReplicas": 2}});
        let scaled = json!({"kind": "ScaledObject", "spec": {"scaleTargetRef": target}});
        let mut elsewhere = search.clone();
        elsewhere["metadata"]["namespace"] = "other".into();

        for (others, allowed) in [
            (&[&search][..], 3),
            (&[&search, &search], 3),
            (&[&search, &hpa], 6),
            (&[&search, &scaled], 8),
            (&[&elsewhere], 8),
        ] {
            let objects = [&[&quota, &web], others].concat();
            assert_eq!(
                pods(&room_among(&web, None, &objects)),
                allowed,
                "{others:?}"
            );
        }
    }

    #[test]
    fn workloads_can_exceed_a_quota_together() {
        let quota = quota(&json!({"pods": 10}), &Value::Null);
        let both = ["web", "search"].map(|name| workload("Deployment", name, 2));
        let objects = [&quota, &both[0], &both[1]];

        for (pods, expected) in [(5, json!([])), (6, json!([["team", [0, 1]]]))] {
            let rooms = both
                .each_ref()
                .map(|one| (room_among(one, None, &objects), pods));
            assert_eq!(json!(QuotaRoom::overbooked(&rooms)), expected);
        }
    }

    #[test]
    fn terminating_pods_are_no_lasting_use() {
        let quota = quota(&json!({"pods": 20}), &json!({"pods": 5}));

        for (kind, existing) in [("Deployment", 3), ("StatefulSet", 5)] {
            let web = workload(kind, "web", 3);
            let mut pod = web["spec"]["template"].clone();
            pod["metadata"]["deletionTimestamp"] = "2030-01-01T00:00:00Z".into();
            pod["status"] = json!({"phase": "Running"});

            assert_eq!(
                pods(&room_among(&web, Some(existing), &[&quota, &pod, &pod])),
                20,
                "{kind}"
            );
        }
    }

    #[test]
    fn claims_count_unless_they_may_be_left_from_earlier_pods() {
        let mut cache = workload("StatefulSet", "cache", 4);
        let claim = json!({"spec": {"storageClassName": "fast", "resources": {"requests": {"storage": "10Gi"}}}});
        cache["spec"]["volumeClaimTemplates"] = json!([claim]);
        let of_class = "fast.storageclass.storage.k8s.io/requests.storage";

        for (entry, full, allowed, raised) in [
            ("persistentvolumeclaims", "4", 4, "8"),
            ("persistentvolumeclaims", "6", 6, "10"),
            ("requests.storage", "40Gi", 4, "80Gi"),
            (of_class, "40Gi", 4, "80Gi"),
        ] {
            let quota = quota(&json!({entry: full}), &json!({entry: full}));
            let room = room_among(&cache, Some(4), &[&quota]);

            assert_eq!(pods(&room), allowed, "{entry}");
            assert_eq!(room.may_lack_claims(allowed).is_some(), allowed > 4);
            assert_eq!(room.raised_for(8)["team"][entry], raised);
        }
    }

    #[test]
    fn an_ephemeral_volume_is_a_claim_that_goes_with_its_pod() {
        let mut render = workload("Deployment", "render", 2);
        let claim = json!({"spec": {"resources": {"requests": {"storage": "50Gi"}}}});
        render["spec"]["template"]["spec"]["volumes"] =
            json!([{"emptyDir": {}}, {"ephemeral": {"volumeClaimTemplate": claim}}]);

        for (existing, used, allowed) in [(2, "100Gi", 6), (2, "200Gi", 4), (8, "300Gi", 6)] {
            let entry = "requests.storage";
            let quota = quota(&json!({entry: "300Gi"}), &json!({entry: used}));
            let room = room_among(&render, Some(existing), &[&quota]);

            assert_eq!(pods(&room), allowed, "{existing} pods, {used}");
        }
    }

    #[test]
    fn a_rollout_needs_room_beyond_the_replicas() {
        let quota = quota(&json!({"pods": 8}), &json!({"pods": 4}));
        let mut web = workload("Deployment", "web", 4);
        assert!(room_among(&web, Some(4), &[&quota]).is_enough_for(8));

        web["spec"]["strategy"] = json!({"rollingUpdate": {"maxUnavailable": 0}});
        let room = room_among(&web, Some(4), &[&quota]);

        assert!(room.is_enough_for(7) && !room.is_enough_for(8));
        assert_eq!(json!(room.raised_for(8)), json!({"team": {"pods": "10"}}));
    }

    #[test]
    fn a_limit_that_a_quota_requires_can_come_from_a_limit_range() {
        let quota = quota(&json!({"limits.cpu": 40}), &Value::Null);
        let web = workload("Deployment", "web", 2);
        let limits = json!([{"type": "Container", "default": {"cpu": "1"}}]);
        let range = json!({"kind": "LimitRange", "spec": {"limits": limits}});

        assert_eq!(
            room_among(&web, None, &[&quota]).required(),
            Some(("team", "limits.cpu"))
        );
        assert_eq!(room_among(&web, None, &[&quota, &range]).required(), None);
    }

    #[test]
    fn a_workload_without_a_namespace_gets_no_quota_of_several_namespaces() {
        let quotas = ["a", "b"].map(|namespace| {
            let mut quota = quota(&json!({"pods": 1}), &Value::Null);
            quota["metadata"]["namespace"] = namespace.into();
            quota
        });

        let room = room_among(&workload("Deployment", "web", 2), None, &quotas.each_ref());

        assert_eq!((room.allowed(), room.unjudged().len()), (None, 2));
    }

    #[test]
    fn the_scarcest_resource_decides_and_other_workloads_count() {
        let spec = json!({"containers": [container("app", "100m")]});

        for (hard, used, pods) in [
            (json!({"cpu": "1"}), json!({"cpu": "750m"}), Some(5)),
            (json!({"pods": 4}), json!({"pods": "9"}), Some(3)),
            (
                json!({"count/pods": "9", "limits.memory": "2Gi"}),
                json!({"count/pods": "3", "limits.memory": "1Gi"}),
                Some(7),
            ),
            (json!({"secrets": "0"}), json!({"secrets": "0"}), None),
            (json!({"requests.example.com/gpu": "0"}), json!({}), None),
            (json!({"memory": "1Ei"}), json!({"memory": "1Gi"}), None),
        ] {
            let allowed = room(&spec, &quota(&hard, &used)).allowed();
            assert_eq!(allowed.as_ref().map(|it| it.pods), pods, "{hard}");
            assert!(allowed.is_none_or(|it| !it.is_upper_bound), "{hard}");
        }
    }

    #[test]
    fn an_init_container_counts_with_the_sidecars_before_it() {
        let mut sidecar = container("proxy", "100m");
        sidecar["restartPolicy"] = "Always".into();
        let setup = container("setup", "400m");
        let quota = quota(&json!({"cpu": "2"}), &json!({"cpu": "0"}));

        for (init, further) in [([&sidecar, &setup], 4), ([&setup, &sidecar], 5)] {
            let spec = json!({"containers": [container("app", "100m")], "initContainers": init});
            assert_eq!(room(&spec, &quota).allowed().unwrap().pods, 3 + further);
        }
    }

    #[test]
    fn manifests_give_an_upper_bound_with_the_defaults_of_a_limit_range() {
        let workload = json!({"spec": {"template": {"spec": {"containers": [{"name": "app"}]}}}});
        let limits = json!([{"type": "Container", "defaultRequest": {"cpu": "300m"}}]);
        let range = json!({"kind": "LimitRange", "spec": {"limits": limits}});
        let quota = quota(&json!({"requests.cpu": 2}), &Value::Null);

        let allowed = room_among(&workload, None, &[&quota, &range]).allowed();

        assert_eq!(
            allowed.map(|it| (it.pods, it.is_upper_bound)),
            Some((6, true))
        );
    }

    #[test]
    fn a_quota_counts_only_if_its_scope_is_known_to_include_the_pods() {
        let spec = json!({"containers": [container("app", "1")], "priorityClassName": "high"});
        let class = |operator| json!({"scopeName": "PriorityClass", "operator": operator, "values": ["high"]});

        for (scopes, expressions, applies) in [
            (
                json!(["NotTerminating", "NotBestEffort"]),
                json!([]),
                Some(true),
            ),
            (json!(["Terminating"]), json!([]), Some(false)),
            (json!(["BestEffort"]), json!([]), Some(false)),
            (json!([]), json!([class("In")]), Some(true)),
            (json!([]), json!([class("NotIn")]), Some(false)),
            (json!(["CrossNamespacePodAffinity"]), json!([]), None),
            (
                json!(["CrossNamespacePodAffinity"]),
                json!([class("NotIn")]),
                Some(false),
            ),
        ] {
            let mut quota = quota(&json!({"pods": "3"}), &json!({"pods": "3"}));
            quota["spec"]["scopes"] = scopes;
            quota["spec"]["scopeSelector"] = json!({"matchExpressions": expressions});

            let room = room(&spec, &quota);
            assert_eq!(room.allowed().is_some(), applies == Some(true), "{quota}");
            assert_eq!(room.unjudged().is_empty(), applies.is_some(), "{quota}");
        }
    }

    #[test]
    fn a_quota_whose_amount_is_no_quantity_is_not_judged() {
        let spec = json!({"containers": [container("app", "1")]});

        for (amount, is_judged) in [("3GB", false), ("3G", true), ("1Ei", true)] {
            let room = room(
                &spec,
                &quota(&json!({"limits.memory": amount}), &Value::Null),
            );
            assert_eq!(room.unjudged().is_empty(), is_judged, "{amount}");
        }
    }

    #[test]
    fn only_the_limits_that_are_too_low_are_raised() {
        let spec = json!({"containers": [container("app", "100m")]});
        let hard = json!({"cpu": "10", "limits.memory": "1Gi", "pods": "5"});
        let used = json!({"cpu": "1", "limits.memory": "1Gi", "pods": "4"});
        let room = room(&spec, &quota(&hard, &used));

        assert_eq!(
            json!(room.raised_for(5)),
            json!({"team": {"limits.memory": "1536Mi", "pods": "6"}})
        );
        assert!(room.raised_for(3).is_empty());
    }

    #[test]
    fn a_refusal_stands_in_for_a_quota_that_was_not_read() {
        let message = "pods \"web-1\" is forbidden: exceeded quota: team, requested: cpu=500m, \
                       used: cpu=1800m, limited: cpu=2";
        let mut room = room_among(&Value::Null, Some(3), &[]);

        assert_eq!(room.add_refusal(message), Some("team"));
        assert_eq!(json!(room.raised_for(5)), json!({"team": {"cpu": "2800m"}}));
    }
}
