//! What a change of the settings during the record has done. The load differs from week to week, so the record before and after says
//! little: the old settings are replayed on the load that came after.

use std::ops::Range;

use flyball_advice::case::backlog::FixedBacklog;
use flyball_api::pod::admitted::AdmittedPod;
use flyball_api::time;
use flyball_scenario::output::text::amount;
use flyball_sim::figures::capacity::{Capacity, Line, without_queues};
use flyball_sim::figures::cost::PodSize;
use flyball_sim::run::Replay;
use flyball_text::screen::duration::duration_in_words;
use serde::{Deserialize, Serialize};

use crate::Row;
use crate::cost::{Cost, Reserved};
use crate::fit::Comparison;
use crate::judge::Judge;
use crate::metric::{Aim, Metric, MetricType};
use crate::past::Past;
use crate::pod::Amount;
use crate::total::saved_percent;

/// Changes within so many seconds are one: a rollout takes time, and requests are read less often than bounds.
const ROLLOUT: i64 = 3600;
/// The seconds that must be recorded after a change.
const AFTER_MIN: i64 = 3600;
/// With more changes than these, a schedule or a program makes them.
const CHANGES_MAX: usize = 4;
/// A change does harm if it adds overload in this part of the time (ten minutes a week), and for at least so many seconds...
const MORE_OVERLOAD: (f64, i64) = (0.001, 300);
/// ...or this part of the cost without removing more overload than that.
const MORE_COST: f64 = 0.1;

/// The last change of the settings in the record.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct PastChange {
    pub at: String,
    pub values: Vec<ChangedValue>,
    pub recorded_before: Period,
    pub recorded_after: Period,
    /// The load since the change with the old settings, and with the new ones. `None` if a replay can't show that.
    pub with_old_settings: Option<Period>,
    pub with_new_settings: Option<Period>,
    /// Such as `70% more cost`.
    pub harm: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct ChangedValue {
    pub name: String,
    pub from: String,
    pub to: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Period {
    pub seconds: i64,
    pub reserved: Reserved,
    /// `None` if the record does not show it.
    pub overload_seconds: Option<i64>,
    /// Such as `above the request`.
    pub overload: String,
}

/// What all changes during the record have done.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct PastChanges {
    /// Those whose effect is known, and the others.
    pub autoscalers: usize,
    pub unknown: usize,
    pub harmful: usize,
    /// All autoscalers with the old settings and with the new ones, on the same load.
    pub cost: Cost,
    /// Negative if the changes have added cost.
    pub saved_percent: f64,
}

/// Some time of the record with one set of settings.
struct Part {
    recorded: Period,
    replayed: Period,
    fits: bool,
    /// Whether its load depends on the pods, as the length of a queue does.
    has_backlog: bool,
}

impl Judge<'_> {
    /// The last change during the record. A proposal and another load have none.
    pub(crate) fn past_change(&self) -> Option<PastChange> {
        if self.subject.proposal.is_some() || self.options.load_factor.is_some() {
            return None;
        }

        let past = self.past;
        let [before, after] = last_change(past)?;
        let [old, new] = [before.start, after.start];
        let values = changed_values(past, &Metric::all(&self.subject.hpa).ok()?, [old, new]);
        if values.is_empty() {
            return None;
        }

        let at = time::print(past.time(before.end) * 1000);
        let before = self.part(before, old)?;
        let undone = self.part(after.clone(), old)?;
        let after = self.part(after, new)?;

        // Other requests of memory don't change how fast a queue empties.
        let changes_load = after.has_backlog && values.iter().any(|it| !it.name.contains("memory"));
        let is_known = (before.fits || after.fits) && !changes_load;
        let with_new = if after.fits {
            after.replayed
        } else {
            after.recorded.clone()
        };

        Some(PastChange {
            at,
            values,
            harm: harm(&undone.replayed, &with_new).filter(|_| is_known),
            recorded_before: before.recorded,
            recorded_after: after.recorded,
            with_old_settings: is_known.then_some(undone.replayed),
            with_new_settings: is_known.then_some(with_new),
        })
    }

    /// The load of some steps, with the settings and the pods of the step `settings`.
    fn part(&self, steps: Range<usize>, settings: usize) -> Option<Part> {
        let past = &part_of(self.past, steps, settings);
        let judge = Judge {
            past,
            jobs: Ok(None),
            ..*self
        };
        let (world, edits) = judge.today().ok()?.replay().ok()?;
        let capacity = without_queues(Capacity::of(&world, 0, &self.options.yardstick).ok()?);

        let replay = Replay::of(&world, 0, &edits);
        let usage = replay.usage(&world, &capacity, 0..world.end + 1);
        let sizes = &past.replicas(&replay);

        let line = usage.line.as_ref();
        let period = |sizes: &[f64], overload_seconds| {
            let pods = sizes.iter().sum::<f64>() / sizes.len() as f64;
            let hours = f64::from(self.past.second(self.past.places.len())) / 3600.0;
            Period {
                seconds: past.second(sizes.len()).into(),
                reserved: self.reserved(pods * hours, PodSize::of(&past.pod)),
                overload_seconds,
                overload: line.map_or("overloaded", |it| it.basis.words()).to_owned(),
            }
        };

        Some(Part {
            recorded: period(
                &past.desired,
                line.and_then(|it| recorded_overload(past, it)),
            ),
            replayed: period(sizes, line.map(|_| usage.overload_seconds)),
            fits: Comparison { past, sizes }.fit().is_good(),
            has_backlog: FixedBacklog::of(&world, 0).is_some(),
        })
    }
}

/// The steps before the last change, from the one before that, and the steps after it.
fn last_change(past: &Past) -> Option<[Range<usize>; 2]> {
    let end = past.places.len();
    let has_other_settings = |step: &usize| {
        (past.settings.iter()).any(|it| it[*step].to_bits() != it[*step - 1].to_bits())
    };
    let mut steps: Vec<_> = (1..end).filter(has_other_settings).collect();
    let pods = past.pods.windows(2).filter(|pair| pair[0].1 != pair[1].1);
    steps.extend(pods.map(|pair| pair[1].0));
    steps.sort_unstable();

    let changes: Vec<_> = steps
        .chunk_by(|a, b| b - a <= past.grid.steps(ROLLOUT))
        .collect();
    let (last, earlier) = changes.split_last()?;
    let start = earlier.last().and_then(|it| it.last()).copied();
    let after = *last.last()?..end;

    let is_long = after.len() >= past.grid.steps(AFTER_MIN);
    (is_long && changes.len() <= CHANGES_MAX).then(|| [start.unwrap_or(0)..last[0], after])
}

fn pod_at(past: &Past, step: usize) -> &AdmittedPod {
    let pod = past.pods.iter().rfind(|(from, _)| *from <= step);
    pod.map_or(&past.pod, |(_, pod)| pod)
}

fn part_of(past: &Past, steps: Range<usize>, settings: usize) -> Past {
    let cut = |column: &Vec<f64>| column[steps.clone()].to_vec();
    let constant = |column: &Vec<f64>| vec![column[settings]; steps.len()];
    let loads = past.loads.iter();
    let pod = pod_at(past, settings).clone();

    Past {
        places: past.places[steps.clone()].to_vec(),
        desired: cut(&past.desired),
        current: cut(&past.current),
        ready: cut(&past.ready),
        settings: past.settings.iter().map(constant).collect(),
        loads: loads
            .map(|(metric, it)| (metric.clone(), cut(it)))
            .collect(),
        pods: vec![(0, pod.clone())],
        pod,
        recorded: steps.len(),
        asleep: 0,
        ..past.clone()
    }
}

/// The seconds in which the load of a ready pod was above a line.
fn recorded_overload(past: &Past, line: &Line) -> Option<i64> {
    let (metric, load) = past.loads.iter().find(|(it, _)| it.name == line.metric)?;
    let is_total = metric.source != MetricType::Memory && metric.aim != Aim::Value;
    let capacity = line.per_pod_milli as f64 / 1000.0;

    let steps = load.iter().zip(&past.ready);
    let above =
        steps.filter(|(load, ready)| **load > capacity * if is_total { **ready } else { 1.0 });
    Some(above.count() as i64 * past.grid.step)
}

/// What differs between two steps.
fn changed_values(past: &Past, metrics: &[Metric], steps: [usize; 2]) -> Vec<ChangedValue> {
    let mut all = Vec::new();
    let mut add = |name: String, [from, to]: [String; 2]| {
        all.extend((from != to).then_some(ChangedValue { name, from, to }));
    };

    let targets = metrics.iter().map(|it| format!("{} target", it.name));
    let names = ["minReplicas", "maxReplicas"].map(str::to_owned);
    for (name, column) in names.into_iter().chain(targets).zip(&past.settings) {
        add(name, steps.map(|step| column[step].to_string()));
    }

    let pods = steps.map(|step| pod_at(past, step));
    for container in pods[1].containers().map(|it| &it.name) {
        let has_others = pods[1].containers().count() > 1;
        let of = if has_others {
            format!(" of {container}")
        } else {
            String::new()
        };

        for (which, name, unit, size) in [
            (Amount::CpuRequest, "CPU request", "m", 0.001),
            (Amount::CpuLimit, "CPU limit", "m", 0.001),
            (Amount::MemoryRequest, "memory request", "Mi", 1_048_576.0),
        ] {
            let words = |pod| match which.of(pod, container) {
                Some(amount) => format!("{:.0}{unit}", amount / size),
                None => "none".to_owned(),
            };
            add(format!("{name}{of}"), pods.map(words));
        }
    }
    all
}

/// What is worse with the `new` settings than with the `old` ones, on the same load.
fn harm(old: &Period, new: &Period) -> Option<String> {
    let longer = new.overload_seconds.zip(old.overload_seconds);
    let longer = longer.map_or(0, |(new, old)| new - old);
    let allowed = MORE_OVERLOAD
        .1
        .max((MORE_OVERLOAD.0 * new.seconds as f64) as i64);
    let more_cost = more_cost(old, new);

    if longer > allowed {
        Some(format!(
            "{} longer {}",
            duration_in_words(longer),
            new.overload
        ))
    } else {
        (more_cost > MORE_COST && longer >= -allowed)
            .then(|| format!("{:.0}% more cost", 100.0 * more_cost))
    }
}

/// Negative for a saving. Of pods without requests, only the number counts.
fn more_cost(old: &Period, new: &Period) -> f64 {
    let [old, new] = [old.reserved, new.reserved];
    if old.weight > 0.0 && new.weight > 0.0 {
        new.weight / old.weight - 1.0
    } else {
        new.pods / old.pods.max(f64::MIN_POSITIVE) - 1.0
    }
}

impl Row {
    pub(crate) fn has_harmful_change(&self) -> bool {
        self.past_change
            .as_ref()
            .is_some_and(|it| it.harm.is_some())
    }
}

impl PastChange {
    /// Such as `minReplicas 6, CPU request 500m`.
    pub(crate) fn old_values(&self) -> String {
        let values = self
            .values
            .iter()
            .map(|it| format!("{} {}", it.name, it.from));
        values.collect::<Vec<_>>().join(", ")
    }

    /// The old and the new settings on the same load.
    fn replayed(&self) -> Option<(&Period, &Period)> {
        self.with_old_settings
            .as_ref()
            .zip(self.with_new_settings.as_ref())
    }

    /// What has changed, what was recorded, and what the change has done.
    pub(crate) fn sentences(&self) -> String {
        let values = self
            .values
            .iter()
            .map(|it| format!("{} {} -> {}", it.name, it.from, it.to));
        let effect = match self.replayed() {
            Some((old, new)) => format!(
                "With the old settings, the same load would have had {}: the change made it {:+.0}% cost.",
                old.words(),
                (100.0 * more_cost(old, new)).round() + 0.0
            ),
            None => {
                "A replay can't show what the old settings would have done since then.".to_owned()
            }
        };

        format!(
            "Changed at {}: {}. The {} before had {}. The {} since had {}. {effect}",
            self.at,
            values.collect::<Vec<_>>().join(", "),
            duration_in_words(self.recorded_before.seconds),
            self.recorded_before.words(),
            duration_in_words(self.recorded_after.seconds),
            self.recorded_after.words()
        )
    }
}

impl Period {
    fn words(&self) -> String {
        let Reserved {
            pods, cores, gib, ..
        } = self.reserved;
        let overload = match self.overload_seconds {
            None => String::new(),
            Some(0) => format!(", never {}", self.overload),
            Some(seconds) => format!(", {} {}", duration_in_words(seconds), self.overload),
        };
        let [pods, cores, gib] = [pods, cores, gib].map(amount);
        format!("{pods} pods with {cores} cores and {gib} GiB{overload}")
    }
}

impl PastChanges {
    /// `None` if no row has a change.
    pub(crate) fn of(rows: &[Row]) -> Option<Self> {
        let changes = || rows.iter().filter_map(|row| row.past_change.as_ref());
        changes().next()?;

        let cost = |row: &Row| match row.past_change.as_ref().and_then(PastChange::replayed) {
            Some((old, new)) => Some(Cost {
                before: old.reserved,
                after: new.reserved,
            }),
            None => row.judgement.cost.map(|it| Cost {
                after: it.before,
                ..it
            }),
        };
        let cost: Cost = rows.iter().filter_map(cost).sum();
        let autoscalers = changes().filter(|it| it.replayed().is_some()).count();

        Some(Self {
            autoscalers,
            unknown: changes().count() - autoscalers,
            harmful: changes().filter(|it| it.harm.is_some()).count(),
            saved_percent: saved_percent(cost),
            cost,
        })
    }

    /// The changes that did harm, and then the total.
    pub(crate) fn lines(&self, rows: &[Row]) -> Vec<String> {
        let harmful = rows.iter().filter_map(|row| {
            let change = row.past_change.as_ref()?;
            Some(format!(
                "The change of {} at {} did harm: {}. Restore {}.",
                row.title(),
                change.at,
                change.harm.as_ref()?,
                change.old_values()
            ))
        });

        let verb = if self.saved_percent < 0.0 {
            "added"
        } else {
            "saved"
        };
        let mut total = Vec::new();
        if self.autoscalers > 0 {
            total.push(format!(
                "Changes during the record, for {} of {} autoscalers, have {verb} {:.0}% of the cost, \
                 compared with the old settings on the same load.",
                self.autoscalers,
                rows.len(),
                self.saved_percent.abs()
            ));
        }
        if let Some((old, new)) = self.cost.before.monthly.zip(self.cost.after.monthly) {
            let costs = format!("A month costs {} instead of {}.", amount(new), amount(old));
            total.extend((self.autoscalers > 0).then_some(costs));
        }
        if self.unknown > 0 {
            total.push(format!(
                "For {} changed during the record, the effect is unknown.",
                self.unknown
            ));
        }
        harmful.chain([total.join(" ")]).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Days in which the minimum has these values.
    fn with_minimums(hours: &[(usize, f64)]) -> Past {
        let minimums = hours.iter().flat_map(|(hours, it)| vec![*it; hours * 120]);
        let minimums: Vec<_> = minimums.collect();
        let mut past = Past::of_replicas(minimums.clone(), minimums.clone());
        past.settings = vec![minimums];
        past
    }

    #[test]
    fn only_the_last_lasting_change_counts_and_no_schedule() {
        let schedule = [(12, 2.0), (12, 8.0)].repeat(3);
        for (hours, expected) in [
            (&[(9, 2.0)][..], None),
            (&[(9, 8.0), (5, 4.0)], Some([0..9, 9..14])),
            (&[(9, 8.0), (1, 6.0), (5, 4.0)], Some([0..9, 10..15])),
            (&[(9, 8.0), (3, 6.0), (5, 4.0)], Some([9..12, 12..17])),
            (&schedule, None),
        ] {
            let found = last_change(&with_minimums(hours));
            let in_hours = found.map(|both| both.map(|it| it.start / 120..it.end / 120));
            assert_eq!(in_hours, expected, "{hours:?}");
        }
    }

    #[test]
    fn more_cost_is_only_harm_if_it_buys_almost_nothing() {
        let week = |weight, minutes: i64| Period {
            seconds: 7 * 86_400,
            reserved: Reserved {
                weight,
                ..Reserved::default()
            },
            overload_seconds: Some(minutes * 60),
            overload: "above the request".to_owned(),
        };
        for (new, expected) in [
            (week(0.5, 25), None),
            (week(0.5, 50), Some("30 min longer above the request")),
            (week(1.7, 20), Some("70% more cost")),
            (week(1.7, 16), Some("70% more cost")),
            (week(1.7, 0), None),
        ] {
            assert_eq!(harm(&week(1.0, 20), &new).as_deref(), expected);
        }
    }
}
