//! What a workload needs its pods for besides the load: a disruption budget must allow an eviction, a rollout must leave
//! enough pods, and pods that are spread over zones must bear the loss of one.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::admitted::may_share_namespace;
use super::rollout::Strategy;
use crate::json::{annotate, items, text};
use crate::object;
use crate::selector::LabelSelector;
use crate::simulation::annotations::{AVAILABILITY, LARGEST_ZONE};
use crate::simulation::values::parse_fraction;
use flyball_text::words::harmless;

/// The label of a node, and since Kubernetes 1.35 of its pods. The second is its old name.
const ZONE_LABELS: [&str; 2] = [
    "topology.kubernetes.io/zone",
    "failure-domain.beta.kubernetes.io/zone",
];

/// **Bound:** the minimums that are tried.
const PODS_MAX: i32 = 100_000;

/// The name of the resource in the mark that says that a cluster did not return it.
pub const DISRUPTION_BUDGETS: &str = "poddisruptionbudgets.policy";

/// What is known about one workload.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Availability {
    /// The two numbers of each budget that selects its pods, by the budget's name.
    budgets: BTreeMap<String, Value>,
    /// Whether the cluster did not return its budgets.
    pub has_unread_budgets: bool,
    /// Whether a spread constraint or an anti-affinity names the zone.
    pub is_spread_by_zone: bool,
    /// The share of its pods in the largest zone, as a numerator and a denominator.
    largest_zone: Option<(i32, i32)>,
    /// The `maxUnavailable` of a rolling update, if it is unusually high. Other strategies stop few pods, or all whatever the minimum is.
    #[serde(skip_serializing_if = "Option::is_none")]
    stopped_by_rollout: Option<Value>,
}

/// The field of a budget's `spec` that is in force, and how many of these `pods` it keeps. Upstream: the disruption controller.
pub fn kept_by_budget(spec: &Value, pods: i32) -> Option<(&'static str, i32)> {
    // The controller then expects no pods, and allows no disruption.
    if spec["minAvailable"].is_null() && spec["maxUnavailable"].is_null() {
        return Some(("spec", pods));
    }
    let kept = count(&spec["minAvailable"], pods).map(|kept| ("spec.minAvailable", kept));

    kept.or_else(|| {
        let lost = count(&spec["maxUnavailable"], pods)?;
        Some(("spec.maxUnavailable", pods.saturating_sub(lost)))
    })
}

/// A number, or a percentage of `all` that is rounded up.
fn count(value: &Value, all: i32) -> Option<i32> {
    if let Some(number) = value.as_i64() {
        return i32::try_from(number).ok();
    }
    let percent: i32 = value.as_str()?.strip_suffix('%')?.parse().ok()?;
    Some(all.checked_mul(percent)?.checked_add(99)? / 100)
}

impl Availability {
    /// No lower minimum than this is suggested.
    pub const LOWEST_SUGGESTED: i32 = 3;

    /// That of the `workload` with the pod template. Of the `others`, budgets, pods and nodes are read.
    pub fn of<'o>(
        workload: &Value,
        others: impl IntoIterator<Item = &'o Value, IntoIter: Clone>,
    ) -> Self {
        let others = others.into_iter();
        let of_kind = |kind| others.clone().filter(move |it| it["kind"] == kind);
        let labels = &workload["spec"]["template"]["metadata"]["labels"];

        let budgets = of_kind("PodDisruptionBudget")
            .filter(|it| may_share_namespace(it, workload) && selects(it, labels));
        let numbers = |budget: &Value| {
            let fields = ["minAvailable", "maxUnavailable"].into_iter();
            let fields = fields.filter_map(|it| Some((it, budget["spec"].get(it)?.clone())));
            (object::name(budget).to_owned(), fields.collect())
        };

        let is_spread_by_zone = is_spread_by_zone(workload);
        let given = parse_fraction(text(&workload["metadata"]["annotations"][LARGEST_ZONE]));
        let seen = || is_spread_by_zone.then(|| largest_zone(workload, others.clone()))?;

        Self {
            budgets: budgets.map(numbers).collect(),
            has_unread_budgets: of_kind("UnreadResource")
                .any(|it| object::name(it) == DISRUPTION_BUDGETS),
            is_spread_by_zone: is_spread_by_zone || given.is_ok(),
            largest_zone: given.ok().or_else(seen),
            stopped_by_rollout: Strategy::of(workload).unusual_unavailable(),
        }
    }

    /// Lets the copy of a workload in a scenario show it, because a scenario has no other objects.
    pub fn write_to(&self, workload: &mut Value) {
        if *self != Self::default() {
            annotate(workload, AVAILABILITY, serde_json::json!(self).to_string());
        }
    }

    /// That of the workload of a scenario.
    pub fn in_scenario(workload: &Value) -> Self {
        let written = text(&workload["metadata"]["annotations"][AVAILABILITY]);
        serde_json::from_str(written).unwrap_or_else(|_| Self::of(workload, []))
    }

    /// Whether a budget selects its pods.
    pub fn has_budget(&self) -> bool {
        !self.budgets.is_empty()
    }

    /// How many of these `pods` are left after [`Self::failure`].
    pub fn survivors(&self, pods: i32) -> i32 {
        let (part, whole) = self.largest_zone.unwrap_or((1, 3));
        let lost =
            (i64::from(pods) * i64::from(part) + i64::from(whole) - 1) / i64::from(whole.max(1));

        pods - i32::try_from(lost).unwrap_or(pods)
    }

    /// What it should survive, as a clause.
    pub const fn failure(&self) -> &'static str {
        match self.largest_zone {
            Some(_) => "the largest zone fails",
            None => "a third of the pods fail",
        }
    }

    /// Why a minimum of so many `pods` is too low, as a clause. The highest load fills the CPU requests of `needed_pods`.
    pub fn objection(&self, pods: i32, needed_pods: f64) -> Option<String> {
        self.blocked_drain(pods)
            .or_else(|| self.too_few_for_peak(pods, needed_pods))
    }

    /// Why the loss of a zone or a rollout would leave too few of so many `pods` for the highest load, as a clause.
    pub fn too_few_for_peak(&self, pods: i32, needed_pods: f64) -> Option<String> {
        self.too_few_after_failure(pods, needed_pods)
            .or_else(|| self.too_few_in_rollout(pods, needed_pods))
    }

    /// Why no node could be drained with so many `pods`, as a clause.
    pub fn blocked_drain(&self, pods: i32) -> Option<String> {
        let budgets = self.budgets.len();
        if budgets > 1 {
            return Some(format!(
                "{budgets} PodDisruptionBudgets select the same pods, so Kubernetes refuses each eviction"
            ));
        }

        let (name, spec) = self.budgets.first_key_value()?;
        let (_, kept) = kept_by_budget(spec, pods).filter(|(_, kept)| *kept >= pods)?;
        Some(format!(
            "the PodDisruptionBudget {} keeps {kept} pods, so no node could be drained",
            harmless(name)
        ))
    }

    fn too_few_after_failure(&self, pods: i32, needed_pods: f64) -> Option<String> {
        let survivors = self.survivors(pods);

        (self.is_spread_by_zone && f64::from(survivors) < needed_pods).then(|| {
            format!(
                "the pods are spread over zones, and if {}, {survivors} are left of the {:.0} that the load needs",
                self.failure(),
                needed_pods.ceil()
            )
        })
    }

    fn too_few_in_rollout(&self, pods: i32, needed_pods: f64) -> Option<String> {
        let strategy = Strategy::stopping(self.stopped_by_rollout.as_ref()?);
        let stopped = strategy.rollout(pods).stopped;

        (f64::from(pods.saturating_sub(stopped)) < needed_pods.max(1.0)).then(|| {
            format!("a rollout may stop {stopped} pods at once (maxUnavailable), which leaves too few for the load")
        })
    }

    /// The lowest minimum of a range that has no [`Self::objection`].
    pub fn lowest(&self, mut range: std::ops::Range<i32>, needed_pods: f64) -> Option<i32> {
        range.end = range.end.min(range.start.saturating_add(PODS_MAX));
        range.find(|pods| self.objection(*pods, needed_pods).is_none())
    }
}

/// An empty selector has all pods, and a missing one has none.
fn selects(object: &Value, labels: &Value) -> bool {
    let selector = Option::deserialize(&object["spec"]["selector"]).unwrap_or_default();
    let selector = LabelSelector::compile(selector.as_ref());

    selector.is_ok_and(|it| it.matches_with(|name| labels[name].as_str()))
}

/// Whether the pod template of a workload has a spread constraint or an anti-affinity by zone.
pub fn is_spread_by_zone(workload: &Value) -> bool {
    let pod = &workload["spec"]["template"]["spec"];
    let against = &pod["affinity"]["podAntiAffinity"];
    let preferred = items(&against["preferredDuringSchedulingIgnoredDuringExecution"]);

    items(&pod["topologySpreadConstraints"])
        .chain(items(
            &against["requiredDuringSchedulingIgnoredDuringExecution"],
        ))
        .chain(preferred.map(|it| &it["podAffinityTerm"]))
        .any(|term| ZONE_LABELS.contains(&text(&term["topologyKey"])))
}

/// The zone of a node, or of a pod that has the label.
pub fn zone_of(object: &Value) -> Option<&str> {
    ZONE_LABELS.iter().find_map(|it| object::label(object, it))
}

/// The share of a workload's running pods in the largest zone. `None` unless the pods and nodes among the `objects` show the zone of
/// each, and there are several zones.
pub fn largest_zone<'o>(
    workload: &Value,
    objects: impl Iterator<Item = &'o Value> + Clone,
) -> Option<(i32, i32)> {
    let nodes = objects.clone().filter(|it| it["kind"] == "Node");
    let nodes: BTreeMap<_, _> = nodes.map(|it| (object::name(it), it)).collect();
    let pods = objects.filter(|it| {
        it["kind"] == "Pod"
            && it["status"]["phase"] == "Running"
            && may_share_namespace(it, workload)
            && selects(workload, &it["metadata"]["labels"])
    });

    let mut counts = BTreeMap::<_, i32>::new();
    for pod in pods {
        let of_node = || zone_of(nodes.get(text(&pod["spec"]["nodeName"]))?);
        *counts.entry(zone_of(pod).or_else(of_node)?).or_default() += 1;
    }

    let zones = i32::try_from(counts.len()).ok().filter(|it| *it > 1)?;
    let most = *counts.values().max()?;
    let is_even = counts.values().all(|pods| pods + 1 >= most);
    Some(if is_even {
        (1, zones)
    } else {
        (most, counts.values().sum())
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn workload(pod: &Value) -> Value {
        let labels = json!({"app": "web"});
        json!({"metadata": {"name": "web", "namespace": "shop"},
            "spec": {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}})
    }

    fn spread() -> Value {
        workload(&json!({"topologySpreadConstraints": [{"topologyKey": ZONE_LABELS[0]}]}))
    }

    #[test]
    fn a_budget_that_selects_the_pods_must_allow_an_eviction() {
        let own = json!({"matchLabels": {"app": "web"}});

        for (namespace, spec, lowest) in [
            (
                "shop",
                json!({"selector": own, "minAvailable": 9}),
                Some(10),
            ),
            (
                "shop",
                json!({"selector": {}, "minAvailable": "90%"}),
                Some(10),
            ),
            (
                "shop",
                json!({"selector": own, "maxUnavailable": "10%"}),
                Some(3),
            ),
            ("shop", json!({"selector": own, "maxUnavailable": 0}), None),
            ("shop", json!({"selector": own}), None),
            ("shop", json!({"minAvailable": 9}), Some(3)),
            (
                "shop",
                json!({"selector": {"matchLabels": {"app": "mail"}}, "minAvailable": 9}),
                Some(3),
            ),
            ("post", json!({"selector": own, "minAvailable": 9}), Some(3)),
        ] {
            let budget = json!({"kind": "PodDisruptionBudget", "metadata": {"name": "web", "namespace": namespace}, "spec": spec});
            let availability = Availability::of(&workload(&json!({})), [&budget]);

            assert_eq!(availability.lowest(3..16, 0.0), lowest, "{budget}");
        }
    }

    #[test]
    fn a_rolling_update_must_leave_the_pods_for_the_load() {
        for (unavailable, lowest) in [
            (json!("75%"), Some(13)),
            (json!(5), Some(9)),
            (json!("100%"), None),
            (json!("25%"), Some(3)),
        ] {
            let strategy = json!({"rollingUpdate": {"maxUnavailable": unavailable}});
            let mut web =
                json!({"kind": "Deployment", "metadata": {}, "spec": {"strategy": strategy}});
            Availability::of(&web, []).write_to(&mut web);

            let found = Availability::in_scenario(&web).lowest(3..30, 4.0);
            assert_eq!(found, lowest, "{unavailable}");
        }
    }

    #[test]
    fn only_pods_that_are_spread_by_zone_must_bear_the_loss_of_a_third() {
        let preferred = json!([{"podAffinityTerm": {"topologyKey": ZONE_LABELS[1]}}]);
        let against = json!({"podAntiAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": preferred}});
        let by_node =
            json!({"topologySpreadConstraints": [{"topologyKey": "kubernetes.io/hostname"}]});

        for (workload, lowest) in [
            (spread(), 11),
            (workload(&json!({"affinity": against})), 11),
            (workload(&by_node), 3),
        ] {
            let availability = Availability::of(&workload, []);
            assert_eq!(availability.lowest(3..30, 6.4), Some(lowest), "{workload}");
        }
    }

    #[test]
    fn the_largest_zone_is_lost_if_the_zone_of_each_pod_is_known() {
        for (zones, lowest) in [
            ("aabb", 14),
            ("aabbc", 11),
            ("aaab", 28),
            ("aaaa", 11),
            ("aab?", 11),
        ] {
            let pod = |zone: char| json!({"kind": "Pod", "metadata": {"labels": {"app": "web"}}, "spec": {"nodeName": zone}, "status": {"phase": "Running"}});
            let node = |zone: char| json!({"kind": "Node", "metadata": {"name": zone, "labels": {ZONE_LABELS[0]: zone}}});
            let objects: Vec<_> = zones
                .chars()
                .map(pod)
                .chain("abc".chars().map(node))
                .collect();

            let availability = Availability::of(&spread(), &objects);
            assert_eq!(availability.lowest(3..30, 6.4), Some(lowest), "{zones}");
        }
    }
}
