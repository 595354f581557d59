//! Suggests the lowest `minReplicas` that a week of CPU usage shows to be safe.
//!
//! The obvious rule, the lowest value that fits the recorded week, adds overload in a third of the later weeks. So it must also fit twice
//! that load. `docs/benchmarks.md` has the results.

pub mod record;

use std::sync::{Arc, OnceLock};

use flyball_api::metric_kind::kind::MetricKind;
use flyball_api::pod::availability::Availability;
use flyball_core::request::PodLevel;
use flyball_text::screen::duration::duration_in_words;

use super::difference::Difference;
use super::limits::adds_overload;
use super::sizing::reads;
use super::suggestion::{Attempt, SuggestedChange, Suggestion};
use super::trials::Trials;
use super::{Fields, MINIMUM, Study, Tested};
use crate::engine::demand::Demand;
use crate::engine::figures::cost::PodSize;
use crate::engine::figures::usage::Usage;
use crate::engine::start::start_at_target;
use crate::engine::world::World;
use crate::number::float;
use record::CpuRecord;

/// No minimum is below this, or below half of today's. That limits what no load shows: the memory and the connections of each pod.
pub(super) const LOWEST: i32 = Availability::LOWEST_SUGGESTED;

/// The part of the cost that a minimum must save. Those that save less are near the load, and did harm in later weeks.
const WORTH_LESS_RESERVE: f64 = 0.2;
/// From this part on, a note says what prevents a saving.
const WORTH_A_NOTE: f64 = 0.1;

/// A week of which a twentieth may be missing.
const ALMOST_A_WEEK: i64 = 7 * 86_400 / 20 * 19;

/// Whether these fields lower a minimum that the rules here could lower.
pub(super) fn could_suggest(study: &Study, set: &Fields) -> bool {
    let today = study.autoscaler.policy.min();
    today > LOWEST && study.with(set).spec.min_replicas < Some(today)
}

/// Half of a minimum, or the lowest higher value that the budgets and the zones allow.
pub(super) fn half_of_minimum(world: &World, at: usize) -> Option<i32> {
    let today = world.autoscalers[at].policy.min();
    let (availability, needed_pods) = availability(world, at);

    availability.lowest(half(today)..today, needed_pods.unwrap_or_default())
}

/// A sentence if anything besides the load of the autoscaler with this index speaks against this `minimum`.
pub fn warning_on_minimum(world: &World, at: usize, minimum: i32) -> Option<String> {
    let (availability, needed_pods) = availability(world, at);

    let why = availability.objection(minimum, needed_pods.unwrap_or_default());
    let unread = "the PodDisruptionBudgets can't be read, so it may block the drain of a node";
    let why = why.or_else(|| availability.has_unread_budgets.then(|| unread.to_owned()));
    let why = why.or_else(|| unseen_need(world, at).map(str::to_owned))?;
    Some(format!("Warning: with a minimum of {minimum}, {why}."))
}

/// What the pods may be needed for, although no load shows it.
fn unseen_need(world: &World, at: usize) -> Option<&'static str> {
    let autoscaler = &world.autoscalers[at];

    if &*world.workloads[autoscaler.target].kind == "StatefulSet" {
        Some("the pods of a StatefulSet may hold shards or a quorum, which only you can judge")
    } else if autoscaler
        .policy
        .metrics
        .iter()
        .any(|it| reads(it, "memory"))
    {
        Some(
            "it also scales on memory, and the load doesn't show how much of that fewer pods would use",
        )
    } else {
        None
    }
}

const fn half(minimum: i32) -> i32 {
    minimum - minimum / 2
}

/// What the target needs its pods for, and the pods whose CPU requests its highest load fills.
fn availability(world: &World, at: usize) -> (Availability, Option<f64>) {
    let autoscaler = &world.autoscalers[at];
    let target = &world.workloads[autoscaler.target];

    let request = target.requests.of(&"cpu".into(), None, PodLevel::Honoured);
    let request = request.ok().filter(|milli| *milli > 0);
    let peak = Demand::of_resource("cpu", target).map(|it| it.most(autoscaler.policy.min().into()));
    let needed_pods = peak
        .zip(request)
        .map(|(peak, request)| peak / float(request));

    (
        target.availability.clone(),
        needed_pods.filter(|pods| pods.is_finite()),
    )
}

/// `old` is the advice with its results.
pub(super) fn suggest(study: &Study, old: &Tested, record: CpuRecord) -> Attempt {
    let (world, at) = study.trials.first();
    let (availability, needed_pods) = availability(world, at);
    let search = Search {
        study,
        old,
        today: study.autoscaler.policy.min(),
        availability,
        needed_pods,
        doubled: OnceLock::new(),
    };

    let lowest = half(search.today).max(LOWEST);
    let is_fixed = study.goal.keeps(MINIMUM) || old.set.contains_key(MINIMUM);
    if is_fixed || search.most_saving(lowest) < WORTH_A_NOTE {
        return Err(None);
    }

    let found = search
        .obstacle(record)
        .map_or_else(|| search.run(lowest), Err);
    found.map_err(|why| Some(format!("No lower minimum is suggested, because {why}.")))
}

struct Search<'s> {
    study: &'s Study,
    old: &'s Tested,
    today: i32,
    availability: Availability,
    needed_pods: Option<f64>,
    /// Twice the load, and the results of the advice with it.
    doubled: OnceLock<Option<(Trials, Usage)>>,
}

impl Search<'_> {
    /// The part of the cost that a minimum would save if the load needed no pod.
    fn most_saving(&self, minimum: i32) -> f64 {
        let results = &self.old.results;
        let saved = f64::from(self.today - minimum) * float(results.minimum_seconds);

        saved / float(results.given.pod_seconds.max(1))
    }

    /// What rules out every lower minimum without a run, and what would allow one.
    fn obstacle(&self, record: CpuRecord) -> Option<String> {
        let study = self.study;
        let (world, at) = study.trials.first();
        let has_cpu_metric = study
            .autoscaler
            .policy
            .metrics
            .iter()
            .any(|it| reads(it, "cpu"));

        let obstacles = [
            (
                study.kinds.contains(&MetricKind::Backlog),
                "a metric is a backlog, which fewer pods would make longer",
            ),
            (
                !has_cpu_metric || self.needed_pods.is_none(),
                "that needs a CPU metric and a CPU request",
            ),
            (
                !study.goal.may_save,
                "a CPU limit may have hidden a part of the load; raise the limit, and record a new week",
            ),
            (
                self.availability.has_unread_budgets,
                "the PodDisruptionBudgets can't be read; you need the permission to list them",
            ),
            (
                study.today().seconds < ALMOST_A_WEEK,
                "that needs a week of CPU usage",
            ),
        ];
        let found = obstacles
            .into_iter()
            .find_map(|(is_so, why)| is_so.then_some(why));
        let found = unseen_need(world, at).or(found);
        found.or_else(|| record.obstacle()).map(str::to_owned)
    }

    /// The error says which rule prevents a saving.
    fn run(&self, lowest: i32) -> Result<Suggestion, String> {
        // Higher minimums can't save enough.
        let is_worth = |minimum: &i32| self.most_saving(*minimum) >= WORTH_LESS_RESERVE;
        let end = (lowest..self.today)
            .find(|it| !is_worth(it))
            .unwrap_or(self.today);
        if end == lowest {
            return Err(self.too_little(lowest, self.most_saving(lowest)));
        }

        let needed_pods = self.needed_pods.unwrap_or_default();
        let objection = |minimum| self.availability.objection(minimum, needed_pods);
        let Some(allowed) = self.availability.lowest(lowest..end, needed_pods) else {
            return Err(objection(self.today).map_or_else(
                || {
                    let why = objection(end - 1).unwrap_or_default();
                    format!("a saving needs at most {} pods, and then {why}", end - 1)
                },
                |why| format!("already today {why}"),
            ));
        };

        // A higher minimum hardly ever adds overload, so this is a binary search. The lowest one is often safe.
        let minimums: Vec<_> = (allowed..end).collect();
        let first = if self.bears_twice_the_load(allowed) {
            0
        } else {
            1 + minimums[1..].partition_point(|it| !self.bears_twice_the_load(*it))
        };

        let open = minimums[first..]
            .iter()
            .filter(|it| objection(**it).is_none());
        let Some((minimum, new)) = open.copied().find_map(|it| Some((it, self.if_safe(it)?)))
        else {
            return Err(format!(
                "a minimum of {} adds overload with this load or with twice as much; pods that start faster may allow it",
                end - 1
            ));
        };

        let saving = 1.0 - float(new.pod_seconds) / float(self.old.results.given.pod_seconds);
        if saving < WORTH_LESS_RESERVE {
            return Err(self.too_little(minimum, saving));
        }

        let limit = (minimum == allowed && allowed > lowest).then(|| objection(minimum - 1));
        Ok(self.suggestion(minimum, &new, limit.flatten()))
    }

    fn too_little(&self, minimum: i32, saving: f64) -> String {
        format!(
            "{minimum} instead of {} saves at most {:.0}%, and the lost reserve is worth {:.0}%",
            self.today,
            (saving * 100.0).floor(),
            WORTH_LESS_RESERVE * 100.0
        )
    }

    /// The results with the given load, if neither that nor twice as much gets more overload without the advice.
    fn if_safe(&self, minimum: i32) -> Option<Usage> {
        let study = self.study;
        let new = self.usage(&study.trials, &self.old.set, minimum);
        if adds_overload(&new, &self.old.results.given, 1.0) {
            return None;
        }

        if !self.old.set.is_empty() {
            let (doubled, _) = self.doubled()?;
            let alone = |trials, minimum| self.usage(trials, &Fields::new(), minimum);

            if adds_overload(&alone(&study.trials, minimum), study.today(), 1.0)
                || adds_overload(&alone(doubled, minimum), &alone(doubled, self.today), 1.0)
            {
                return None;
            }
        }
        Some(new)
    }

    fn bears_twice_the_load(&self, minimum: i32) -> bool {
        self.doubled().is_some_and(|(trials, before)| {
            !adds_overload(&self.usage(trials, &self.old.set, minimum), before, 1.0)
        })
    }

    fn doubled(&self) -> Option<&(Trials, Usage)> {
        let double = |world: &mut World, at: usize| {
            let target = Arc::make_mut(&mut world.workloads[world.autoscalers[at].target]);
            target.loads.change(|table| table.map(|load| 2.0 * load));
            start_at_target(world, at);
        };
        let make = || {
            let study = self.study;
            let trials = study.trials.with_pods(&study.goal.yardstick, double).ok()?;
            let before = self.usage(&trials, &self.old.set, self.today);
            Some((trials, before))
        };
        self.doubled.get_or_init(make).as_ref()
    }

    fn usage(&self, trials: &Trials, set: &Fields, minimum: i32) -> Usage {
        let mut set = set.clone();
        set.insert(MINIMUM.to_owned(), minimum.into());
        trials.given(&self.study.with(&set), |_, _| {})
    }

    /// A sentence about the overload that the minimum adds. The rules let a slight one pass.
    fn added_overload(&self, minimum: i32, new: &Usage) -> String {
        let given = new.overload_seconds - self.old.results.given.overload_seconds;
        let doubled = self.doubled().map_or(0, |(trials, before)| {
            self.usage(trials, &self.old.set, minimum).overload_seconds - before.overload_seconds
        });

        let [in_week, with_twice] = [given, doubled].map(|it| duration_in_words(it.max(0)));
        match (given > 0, doubled > 0) {
            (false, false) => {
                "It adds no overload in this week, even with twice the load.".to_owned()
            }
            (false, true) => {
                format!("With twice the load, it adds {with_twice} of overload in this week.")
            }
            (true, _) => format!(
                "It adds {in_week} of overload in this week, and {with_twice} with twice the load."
            ),
        }
    }

    /// `limit` says why the minimum is not one lower.
    fn suggestion(&self, minimum: i32, new: &Usage, limit: Option<String>) -> Suggestion {
        let today = self.today;
        let old = &self.old.results.given;
        let gain = Difference::of(new, old).to_string();

        let when = if self.old.set.is_empty() {
            "A"
        } else {
            "After that change, a"
        };
        let after_failure = |usage: &Usage, pods: i32| {
            usage.peak() * f64::from(pods) / f64::from(self.availability.survivors(pods).max(1))
        };
        let mut notes = vec![
            format!("{when} minimum of {minimum} instead of {today}: {gain}."),
            self.added_overload(minimum, new),
            format!(
                "A pod peaks at {:.0}% of its {} instead of {:.0}%, and at {:.0}% if {} at that time.",
                new.peak(),
                new.peak_unit(),
                old.peak(),
                after_failure(new, minimum),
                self.availability.failure()
            ),
        ];
        notes.extend(limit.map(|why| format!("With {}, {why}.", minimum - 1)));
        if !self.availability.has_budget() {
            notes.push("No PodDisruptionBudget was found for these pods.".to_owned());
        }
        notes.push(format!(
            "Keep {today} if you need them for a failover or a rarer event, or to spread memory or connections. Record a new week before \
             you lower it again."
        ));

        let (world, at) = self.study.trials.first();
        let pod = PodSize::of_target(world, at);
        Suggestion {
            change: SuggestedChange::Minimum {
                from: today,
                to: minimum,
            },
            before: pod.requested(old.pod_hours(), pod),
            after: pod.requested(new.pod_hours(), pod),
            overload_seconds: new.overload_seconds,
            gain,
            notes,
        }
    }
}
