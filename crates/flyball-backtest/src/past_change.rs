//! What a change of the settings during the record has done. The load differs from week to week, so the record before and after says
//! little: the old settings are replayed on the load that came after. `cuts.rs` finds the harm that needs no replay.

pub(crate) mod cuts;
pub(crate) mod values;

use std::ops::Range;

use flyball_advice::case::backlog::FixedBacklog;
use flyball_api::time;
use flyball_manifest::scaled_workload::container::WorkloadContainer;
use flyball_scenario::output::text::amount;
use flyball_sim::figures::capacity::{Capacity, Line, without_queues};
use flyball_sim::figures::cost::PodSize;
use flyball_sim::run::Replay;
use flyball_text::screen::duration::duration_in_words;
use serde::{Deserialize, Serialize};

use self::cuts::{Cuts, Harm, seconds_above};
use self::values::{ChangedValue, Resource, changed_values, pod_at};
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
    /// The same in Unix seconds.
    pub at_seconds: i64,
    pub values: Vec<ChangedValue>,
    pub recorded_before: Period,
    pub recorded_after: Period,
    /// The load since the change with the old settings, and with the new ones. `None` if a replay can't show that.
    pub with_old_settings: Option<Period>,
    pub with_new_settings: Option<Period>,
    /// All `harms` in words, such as `70% more cost`.
    pub harm: Option<String>,
    pub harms: Vec<Harm>,
    /// The troubles that would be harm after these cuts, but that the record doesn't show, such as `evictions`.
    pub not_checked: Vec<String>,
    /// The restarts of containers since the change that were no OOM kills; `None` if they are not recorded.
    pub other_restarts: Option<usize>,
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

        let time = |steps: &Range<usize>| {
            past.time(steps.start)..past.time(steps.end - 1) + past.grid.step
        };
        let at_seconds = past.time(before.end);
        let cuts = Cuts {
            values: &values,
            record: self.record,
            troubles: &past.troubles,
            // A cut only shows once the last old pod is gone, and the new pods may have had troubles before that.
            before: past.time(before.start)..at_seconds - ROLLOUT,
            after: at_seconds..time(&after).end,
        };

        let before = self.part(before.clone(), old, &time(&before))?;
        let undone = self.part(after.clone(), old, &time(&after))?;
        let after = self.part(after.clone(), new, &time(&after))?;

        // Other amounts of memory don't change how fast a queue empties.
        let changes_cpu = values.iter().any(|it| it.resource() == Resource::Cpu);
        let is_known = (before.fits || after.fits) && !(after.has_backlog && changes_cpu);
        let with_new = if after.fits {
            after.replayed
        } else {
            after.recorded.clone()
        };

        // Without an autoscaler, more cost is what was asked for, and each container's own usage shows overload.
        let is_replayed = self.subject.has_autoscaler();
        let main = self.workload.main().map(WorkloadContainer::name);
        let mut found = cuts.findings(main.filter(|_| is_replayed));
        if is_replayed && is_known {
            let resource = if changes_cpu {
                Resource::Cpu
            } else {
                Resource::Memory
            };
            let harm = harm(&undone.replayed, &with_new, resource);
            found
                .harms
                .extend(harm.filter(|it| it.resource.is_some() || !cuts.has_needed_raise()));
        }

        let texts: Vec<_> = found.harms.iter().map(|it| it.text.as_str()).collect();
        Some(PastChange {
            at: time::print(at_seconds * 1000),
            at_seconds,
            harm: (!texts.is_empty()).then(|| texts.join(", ")),
            harms: found.harms,
            not_checked: found.not_checked,
            other_restarts: cuts.other_restarts(),
            values,
            recorded_before: before.recorded,
            recorded_after: after.recorded,
            with_old_settings: is_known.then_some(undone.replayed),
            with_new_settings: is_known.then_some(with_new),
        })
    }

    /// The load of some steps, which have this `time`, with the settings and the pods of the step `settings`.
    fn part(&self, steps: Range<usize>, settings: usize, time: &Range<i64>) -> Option<Part> {
        let past = &part_of(self.past, steps, settings);
        if self.subject.has_autoscaler() {
            return self.replayed_part(past);
        }

        let above = self
            .record
            .containers
            .iter()
            .filter_map(|(name, container)| {
                seconds_above(container, Amount::CpuRequest.of(&past.pod, name)?, time)
            });
        let period = self.period(past, &past.desired, above.max(), "above the request");
        Some(Part {
            recorded: period.clone(),
            replayed: period,
            fits: true,
            has_backlog: false,
        })
    }

    /// A `part` of the past with so many pods at each step.
    fn period(
        &self,
        part: &Past,
        sizes: &[f64],
        overload_seconds: Option<i64>,
        overload: &str,
    ) -> Period {
        let pods = sizes.iter().sum::<f64>() / sizes.len() as f64;
        let hours = f64::from(self.past.second(self.past.places.len())) / 3600.0;
        Period {
            seconds: part.second(sizes.len()).into(),
            reserved: self.reserved(pods * hours, PodSize::of(&part.pod)),
            overload_seconds,
            overload: overload.to_owned(),
        }
    }

    fn replayed_part(&self, past: &Past) -> Option<Part> {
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
        let overload = line.map_or("overloaded", |it| it.basis.words());
        let period = |sizes, seconds| self.period(past, sizes, seconds, overload);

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

/// Whether the record has a change that is judged.
pub(crate) fn has_change(past: &Past) -> bool {
    last_change(past).is_some()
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

/// The seconds of overload that a change may add in so many seconds.
fn allowed_overload(seconds: i64) -> i64 {
    MORE_OVERLOAD
        .1
        .max((MORE_OVERLOAD.0 * seconds as f64) as i64)
}

/// What is worse with the `new` settings than with the `old` ones, on the same load. Overload is a lack of this `resource`.
fn harm(old: &Period, new: &Period, resource: Resource) -> Option<Harm> {
    let longer = new.overload_seconds.zip(old.overload_seconds);
    let longer = longer.map_or(0, |(new, old)| new - old);
    let allowed = allowed_overload(new.seconds);
    let more_cost = more_cost(old, new);

    let (resource, text) = if longer > allowed {
        let time = duration_in_words(longer);
        (Some(resource), format!("{time} longer {}", new.overload))
    } else if more_cost > MORE_COST && longer >= -allowed {
        (None, format!("{:.0}% more cost", 100.0 * more_cost))
    } else {
        return None;
    };
    Some(Harm {
        resource,
        container: None,
        text,
    })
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

        let restarts = match self.other_restarts {
            None | Some(0) => String::new(),
            Some(count) => {
                format!(" Restarts of containers since then, apart from OOM kills: {count}.")
            }
        };
        let unknown = match &*self.not_checked.join(" or ") {
            "" => String::new(),
            troubles => format!(" Prometheus doesn't show whether there were {troubles}."),
        };

        format!(
            "Changed at {}: {}. The {} before had {}. The {} since had {}. {effect}{restarts}{unknown}",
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
                "Changes during the record, for {} of {} workloads, have {verb} {:.0}% of the cost, \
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
            let found = harm(&week(1.0, 20), &new, Resource::Cpu).map(|it| it.text);
            assert_eq!(found.as_deref(), expected);
        }
    }
}
