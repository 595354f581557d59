//! Which pods get which deletion cost before a scale-down. A pure function.
//!
//! Source: pkg/controller/controller_utils.go (ActivePodsWithRanks.Less), v1.37.2: pods that are not ready go first, whatever
//! their cost; then those with the lowest cost, which is 0 without the annotation. Only among equal costs does it prefer
//! pods that share a node. Our costs switch that rule off, so the choice applies it to pods with nearly equal loads.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use flyball_hpa::pod_load::PodLoad;

use super::pods::{COST, Cost, Pod};
use super::sets::Set;

/// Loads that differ by at most this share are nearly equal.
const NEARLY_EQUAL_PERCENT: i64 = 10;

/// The marks for one scale-down.
#[derive(Debug, Default)]
pub(super) struct Choice<'p> {
    /// The pods that should lose a cost of ours, and then those that should have one, the least loaded first. So the first
    /// writes help even if there is no time for the others.
    pub(super) costs: Vec<(&'p Pod, Option<i32>)>,
    pub(super) obstacle: Option<Obstacle<'p>>,
}

/// Why other pods than the least loaded will go.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Obstacle<'p> {
    StatefulSet,
    /// With the name of one such pod.
    ForeignCosts(&'p str),
}

impl<'p> Choice<'p> {
    /// The choice among the active pods of a workload that is scaled down `from` one replica count `to` another.
    pub(super) fn new(pods: &'p [Pod], load: impl Fn(&Pod) -> PodLoad, from: i32, to: i32) -> Self {
        let mut choice = Self::default();
        for set in Set::all(pods, from).into_iter().filter(|_| to > 0) {
            if set.kind == "StatefulSet" {
                choice.obstacle = Some(Obstacle::StatefulSet);
                continue;
            }

            let (ready, unready): (Vec<_>, Vec<_>) =
                set.pods.iter().copied().partition(|pod| pod.is_ready);
            let going = set.loss_at(to).saturating_sub(unready.len());
            let own = Self::among(&ready, &load, going.min(ready.len()));
            choice.costs.extend(own.costs);
            choice.obstacle = choice.obstacle.or(own.obstacle);
        }

        // Pods that have our mark but are no longer chosen lose it.
        let chosen: BTreeSet<_> = choice.costs.iter().map(|(pod, _)| &pod.name).collect();
        let is_left = |pod: &&Pod| matches!(pod.cost, Cost::Ours(_)) && !chosen.contains(&pod.name);
        let left: Vec<_> = pods.iter().filter(is_left).map(|pod| (pod, None)).collect();
        choice.costs.splice(..0, left);
        choice
    }

    fn among(ready: &[&'p Pod], load: &impl Fn(&Pod) -> PodLoad, going: usize) -> Self {
        let is_foreign = |pod: &Pod| matches!(pod.cost, Cost::Foreign(_));
        let mut forced = ready.to_vec();
        forced.retain(|pod| is_foreign(pod) && pod.cost.value() < 0);
        forced.sort_by_key(|pod| pod.cost.value());
        forced.truncate(going);

        // Of equal pods, those that are marked already need no write.
        let mut by_load = ready.to_vec();
        by_load.sort_by_key(|pod| (load(pod), pod.cost.value()));
        let free: Vec<_> = by_load
            .iter()
            .copied()
            .filter(|pod| !is_foreign(pod))
            .collect();
        let count = free.len().min(going - forced.len());

        let rank = |pod: &&Pod| load(pod);
        let mut real: Vec<_> = forced.iter().chain(&free[..count]).map(rank).collect();
        real.sort_unstable();
        real.resize(going, PodLoad::Busy(i64::MAX));
        let best = &by_load[..going.min(by_load.len())];
        let is_worse = best.iter().zip(real).any(|(pod, real)| rank(pod) < real);
        let culprit = forced.iter().chain(best).find(|pod| is_foreign(pod));
        let culprit = culprit.filter(|_| is_worse);

        let is_alike = |least: &Pod, other: &Pod| is_nearly_equal(load(least), load(other));
        let chosen: Vec<_> = crowded_first(free, ready, is_alike).take(count).collect();

        Self {
            costs: costs(&chosen, ready.len().max(chosen.len() + 1)),
            obstacle: culprit.map(|pod| Obstacle::ForeignCosts(&pod.name)),
        }
    }
}

/// A busy pod is never like an idle one, however close their loads are.
fn is_nearly_equal(lower: PodLoad, higher: PodLoad) -> bool {
    match (lower, higher) {
        (PodLoad::Idle(lower), PodLoad::Idle(higher))
        | (PodLoad::Busy(lower), PodLoad::Busy(higher)) => {
            higher.saturating_sub(lower)
                <= lower.saturating_abs().saturating_mul(NEARLY_EQUAL_PERCENT) / 100
        }
        _ => lower == higher,
    }
}

/// The order in which pods should go. Of the pods that are like the least loaded one, the next is on the node that has the most
/// of the `ready` pods left.
fn crowded_first<'p>(
    mut by_load: Vec<&'p Pod>,
    ready: &[&'p Pod],
    is_alike: impl Fn(&Pod, &Pod) -> bool,
) -> impl Iterator<Item = &'p Pod> {
    let mut on_node = BTreeMap::<_, usize>::new();
    for pod in ready {
        *on_node.entry(pod.node.as_deref()).or_default() += 1;
    }

    std::iter::from_fn(move || {
        let least = *by_load.first()?;
        let alike = by_load.partition_point(|pod| is_alike(least, pod));
        let next =
            (0..alike).min_by_key(|index| Reverse(on_node[&by_load[*index].node.as_deref()]))?;

        let pod = by_load.remove(next);
        *on_node.get_mut(&pod.node.as_deref())? -= 1;
        Some(pod)
    })
}

/// Rising negative costs for `chosen`, which are fewer than `ready`. They differ, in case fewer pods go. They are small, because
/// Karpenter takes a pod with a very low one for free to evict.
///
/// A pod keeps its cost if that fits the order, and the first ones leave room for more. So a further step needs no second write of
/// pods that have not gone yet.
fn costs<'p>(chosen: &[&'p Pod], ready: usize) -> Vec<(&'p Pod, Option<i32>)> {
    let mut last = None;
    let highest = -(chosen.len() as i32)..0;
    let cost = |(pod, highest): (&&'p Pod, i32)| {
        let own = Some(pod.cost.value()).filter(|own| *own <= highest && Some(*own) > last);
        let next = last.unwrap_or(-(ready as i32)) + 1;
        last = Some(own.unwrap_or(next));
        (*pod, last)
    };
    chosen.iter().zip(highest).map(cost).collect()
}

impl fmt::Display for Obstacle<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::StatefulSet => f.write_str(
                "they belong to a StatefulSet, which removes those with the highest ordinals",
            ),
            Self::ForeignCosts(pod) => write!(
                f,
                "a user or another controller has set the deletion cost of pods such as {pod}, so Flyball leaves it alone; \
                 remove the annotation {COST} from the pods and their template"
            ),
        }
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// Pods as `NAME:LOAD`, with `?` for no load, and then any of `,unready`, `,new` (of another ReplicaSet), `,node=NAME`, `,ours=COST`
    /// and `,cost=COST`.
    pub(in super::super) fn pods(text: &str) -> Vec<(Pod, Option<i64>)> {
        let pod = |text: &str| {
            let mut words = text.split(',');
            let (name, load) = words.next().unwrap().split_once(':').unwrap();
            let mut pod = Pod {
                name: name.to_owned(),
                is_ready: true,
                owner: Some(("ReplicaSet".into(), "old".into())),
                ..Pod::default()
            };
            for word in words {
                match word.split_once('=').unwrap_or((word, "")) {
                    ("unready", _) => pod.is_ready = false,
                    ("new", _) => pod.owner = Some(("ReplicaSet".into(), "new".into())),
                    ("stateful", _) => pod.owner = Some(("StatefulSet".into(), "db".into())),
                    ("node", node) => pod.node = Some(node.into()),
                    ("ours", cost) => pod.cost = Cost::Ours(cost.parse().unwrap()),
                    (_, cost) => pod.cost = Cost::Foreign(cost.parse().unwrap()),
                }
            }
            (pod, load.parse().ok())
        };
        text.split(' ').map(pod).collect()
    }

    /// The costs as `NAME=COST`, and the obstacle.
    fn chosen(text: &str, size: i32) -> String {
        let (pods, loads): (Vec<_>, Vec<_>) = pods(text).into_iter().unzip();
        let load = |pod: &Pod| loads[pods.iter().position(|one| one.name == pod.name)?];
        let choice = Choice::new(
            &pods,
            |pod| PodLoad::of_fresh(load(pod), None),
            pods.len() as i32,
            size,
        );
        let costs = choice.costs.iter().map(|(pod, cost)| match cost {
            Some(cost) => format!("{}={cost}", pod.name),
            None => format!("{}=none", pod.name),
        });
        let obstacle = choice.obstacle.as_ref().map(|why| format!("{why:?}"));
        costs.chain(obstacle).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn loads_on_both_sides_of_busy_above_are_not_nearly_equal() {
        assert!(is_nearly_equal(PodLoad::Idle(98), PodLoad::Idle(100)));
        assert!(!is_nearly_equal(PodLoad::Idle(100), PodLoad::Busy(102)));
    }

    #[test]
    fn unknown_pods_go_between_idle_and_busy_ones_unless_they_have_been_unknown_for_long() {
        let (pods, _): (Vec<_>, Vec<_>) =
            pods("busy:? unknown:? idle:? hung:?").into_iter().unzip();
        let load = |pod: &Pod| match pod.name.as_str() {
            "busy" => PodLoad::Busy(1),
            "idle" => PodLoad::Idle(0),
            "hung" => PodLoad::LongUnknown,
            _ => PodLoad::Unknown,
        };

        let choice = Choice::new(&pods, load, 4, 1);

        let order: Vec<_> = choice.costs.iter().map(|(pod, _)| &pod.name).collect();
        assert_eq!(order, ["hung", "idle", "unknown"]);
    }

    #[test]
    fn of_nearly_equal_pods_those_that_share_a_node_go_first() {
        assert_eq!(
            chosen("a:102,node=x b:102,node=x c:100,node=y d:100,node=z", 2),
            "a=-3 c=-2"
        );
        assert_eq!(
            chosen("a:111,node=x b:111,node=x c:100,node=y d:100,node=z", 2),
            "c=-3 d=-2"
        );
    }

    #[test]
    fn the_least_loaded_pods_get_small_costs_that_differ() {
        assert_eq!(chosen("a:5 b:1 c:9 d:0 e:3", 2), "d=-4 b=-3 e=-2");
    }

    #[test]
    fn a_further_step_changes_no_cost_of_pods_that_have_not_gone_yet() {
        assert_eq!(chosen("a:5 b:1 c:9 d:0 e:3", 3), "d=-4 b=-3");
        let before = "a:5 b:1,ours=-3 c:9 d:0,ours=-4 e:3";
        assert_eq!(chosen(before, 1), "d=-4 b=-3 e=-2 a=-1");
        assert_eq!(chosen("a:5 b:1,ours=-3 c:9", 1), "b=-3 a=-2");
    }

    #[test]
    fn pods_whose_loads_have_changed_places_get_new_costs() {
        assert_eq!(chosen("a:1,ours=-1 b:2,ours=-2 c:9", 1), "a=-2 b=-1");
    }

    #[test]
    fn pods_that_are_not_ready_go_anyway_so_fewer_are_marked() {
        assert_eq!(chosen("a:9,unready b:1 c:2 d:3", 2), "b=-2");
        assert_eq!(chosen("a:9,unready b:1 c:2", 2), "");
    }

    #[test]
    fn a_pod_without_a_metric_is_not_idle() {
        assert_eq!(chosen("a:? b:7 c:8", 2), "b=-2");
        assert_eq!(chosen("a:? b:? c:8", 1), "c=-2 a=-1");
    }

    #[test]
    fn in_a_rollout_each_replica_set_gets_marks_for_all_pods_that_it_may_lose() {
        assert_eq!(chosen("a:2 b:1 c:3 d:4,new", 2), "d=-1 b=-2 a=-1");
    }

    #[test]
    fn nothing_is_marked_if_all_pods_go() {
        assert_eq!(chosen("a:1 b:2", 0), "");
    }

    #[test]
    fn a_stateful_set_is_reported() {
        assert_eq!(chosen("a:1,stateful b:2,stateful", 1), "StatefulSet");
    }

    #[test]
    fn a_mark_on_a_pod_that_has_become_busy_is_removed_and_one_on_an_equal_pod_stays() {
        assert_eq!(chosen("a:9,ours=-1 b:0 c:5", 2), "a=none b=-2");
        assert_eq!(chosen("a:0 b:0,ours=-1 c:5", 2), "b=-1");
    }

    #[test]
    fn costs_of_others_are_left_alone_and_reported_only_if_they_defeat_the_order() {
        for (pods, size, expected) in [
            ("a:0,cost=-9 b:1 c:2 d:3", 2, "b=-3"),
            ("a:9,cost=5 b:1 c:2", 2, "b=-2"),
            ("a:1,cost=5 b:1 c:2", 2, "b=-2"),
            ("a:9,cost=-9 b:1 c:2", 2, r#"ForeignCosts("a")"#),
            ("a:?,cost=-9 b:1 c:2", 2, r#"ForeignCosts("a")"#),
            ("a:0,cost=5 b:1 c:2", 2, r#"b=-2 ForeignCosts("a")"#),
            ("a:0,cost=0 b:1,cost=0", 1, r#"ForeignCosts("a")"#),
        ] {
            assert_eq!(chosen(pods, size), expected, "{pods}");
        }
    }
}
