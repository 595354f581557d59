//! Does a workload scale when it would without Flyball? Each day runs twice, and the replica counts are compared second by second:
//!
//! - No scale-up is more than one global period later.
//! - Once the load has ended, no scale-down is more than two periods and Flyball's own requests later, or removes more pods.
//!
//! A scale-down may be later for busy pods, for the pause after an undone scale-down, for a stall of the built-in controller, and for one
//! window after a manual scale-up or a restart of Flyball. It may also be later after another scale-up than that of Kubernetes alone:
//! one that has added more pods, or that its policy counts differently. Nothing excuses a scale-down that removes more pods.

mod day;

use std::io::Write;
use std::ops::Range;

use anyhow::Result;
use rayon::prelude::*;

use super::case::Mode;
use crate::report::{Tally, Verdict};
pub(super) use day::REGRESSIONS;
use day::{Controllers, Day, Step, Timeline};

/// Selects these days in place of a case.
pub(super) const NAME: &str = "Timing";

const MODES_BY_RELEASE: [[Mode; 2]; 2] = [
    [Mode::Wake, Mode::ManagedWake],
    [Mode::Managed, Mode::ManagedWrite],
];

/// How the steps of one day differ from those without Flyball.
#[derive(Default)]
struct Delays {
    /// For each scale-up and each scale-down that was compared, the seconds by which it is later.
    ups: Vec<usize>,
    downs: Vec<usize>,
    /// The scale-downs that were too late, after another scale-up than that of Kubernetes alone.
    after_other_scale_up: usize,
    problems: Vec<String>,
}

/// Runs the day of each seed in each mode. A single seed, or a day with a problem, also prints the logs.
pub(super) fn run(seeds: &[u64], out: &mut dyn Write) -> Result<Tally> {
    let compare = |seed: &u64| -> Result<Vec<_>> {
        let day = Day::of_seed(*seed);
        let mut all = Vec::new();

        for modes in MODES_BY_RELEASE {
            let alone = day.run(modes[0], Controllers::Alone)?;
            let without_stall = (day.has_stall())
                .then(|| day.run(modes[0], Controllers::AloneWithoutStall))
                .transpose()?;
            let references = [&alone, without_stall.as_ref().unwrap_or(&alone)];

            for mode in modes.into_iter().filter(|mode| day.is_worth_running(*mode)) {
                let with = day.run(mode, Controllers::WithFlyball)?;
                let mut delays = Delays::of(&day, &alone, &with);
                (delays.problems).extend(removes_too_many(&day, references, &with));
                all.push((*seed, mode, delays, [alone.log.clone(), with.log]));
            }
        }
        Ok(all)
    };
    let days: Vec<_> = seeds.par_iter().map(compare).collect::<Result<_>>()?;

    let mut tally = Tally::default();
    for (seed, mode, delays, logs) in days.into_iter().flatten() {
        let [ups, downs] = [&delays.ups, &delays.downs].map(|all| {
            let longest = all.iter().max().unwrap_or(&0);
            format!("{} at most {longest} s later", all.len())
        });
        writeln!(
            out,
            "{NAME}/{mode:?}, seed {seed}: scale-ups: {ups}; scale-downs: {downs}, and {} later after another scale-up",
            delays.after_other_scale_up
        )?;

        for (title, log) in ["without", "with"]
            .iter()
            .zip(logs)
            .filter(|_| seeds.len() == 1 || !delays.problems.is_empty())
        {
            writeln!(out, "  {title} Flyball:\n    {}", log.join("\n    "))?;
        }
        for problem in &delays.problems {
            writeln!(out, "  WRONG: {problem}")?;
        }
        let first = delays.problems.into_iter().next();
        tally.count(&first.map_or(Verdict::Passed, Verdict::Failed));
    }
    Ok(tally)
}

impl Delays {
    fn of(day: &Day, alone: &Timeline, with: &Timeline) -> Self {
        let mut delays = Self::default();

        for step in alone.steps.iter().filter(|step| step.to > step.from) {
            let delay = with.seconds_until(step.second, |replicas| replicas >= step.to);
            delays.ups.extend(delay);
            if delay.is_none_or(|delay| delay > day.period) {
                delays.problems.push(format!("{step} comes too late"));
            }
        }

        for calm in &day.calms {
            delays.compare_scale_downs(day, calm, alone, with);
        }
        delays
    }

    /// The load has ended for the seconds in `calm`.
    fn compare_scale_downs(
        &mut self,
        day: &Day,
        calm: &Range<usize>,
        alone: &Timeline,
        with: &Timeline,
    ) {
        let period = day.period;
        // A step can need the next status, and an outage can fail that sync. Flyball then writes a moment after the second period.
        let delay_max = 2 * period + 1;

        let mut first = None;
        // An early scale-up can finish what an outage keeps Kubernetes from finishing.
        let [peak_alone, peak_with] =
            [alone, with].map(|run| run.last_scale_up(calm.start + period).map(|up| up.to));
        let mut has_other_scale_up = peak_with > peak_alone;
        for step in alone.steps.iter().filter(|step| is_scale_down(step, calm)) {
            // With a scaling policy, an exempt time delays all later steps.
            let first = *first.get_or_insert(step.second);
            let mut due = step.second;
            for exempt in &with.exempt {
                if exempt.start <= due + 2 * period {
                    due += exempt.end.saturating_sub(exempt.start.max(first));
                }
            }
            // An exempt time can move a step into an outage, in which Kubernetes would have lost a sync, too.
            if due > step.second {
                due += period * alone.failed_syncs(step.second + 1..due + 2 * period);
            }
            let is_overtaken = |at: &usize| (step.second..due + delay_max).contains(at);
            if due + 2 * period >= calm.end || with.manual_rises.iter().any(is_overtaken) {
                continue;
            }

            has_other_scale_up |= misses_scale_up(day, step.second..due + delay_max, alone, with);
            let delay = with.seconds_until(step.second, |replicas| replicas <= step.to);
            let delay = delay.map(|delay| delay.saturating_sub(due - step.second));
            match delay.filter(|delay| *delay <= delay_max) {
                Some(delay) => self.downs.push(delay),
                None if has_other_scale_up => self.after_other_scale_up += 1,
                None => self.problems.push(format!("{step} comes too late")),
            }
        }
    }
}

fn is_scale_down(step: &Step, calm: &Range<usize>) -> bool {
    step.to < step.from && calm.contains(&step.second)
}

/// Whether the policy of Kubernetes alone counts a scale-up at the start of `time`, and Flyball's may not count the same until its end.
fn misses_scale_up(day: &Day, time: Range<usize>, alone: &Timeline, with: &Timeline) -> bool {
    let is_counted = |up: &&Step, at: usize| at < up.second + day.policy.seconds;
    let counted = alone.last_scale_up(time.start);
    let Some(counted) = counted.filter(|up| is_counted(up, time.start)) else {
        return false;
    };

    let same = with.last_scale_up(time.start).filter(|up| {
        let is_later = |at: &usize| (up.second.saturating_sub(day.period)..time.end).contains(at);
        (up.from, up.to) == (counted.from, counted.to)
            && is_counted(up, time.end)
            && !with.manual_rises.iter().any(is_later)
    });
    same.is_none()
}

/// The steps that leave fewer pods than each of the `references`. A wake shifts the syncs, so Kubernetes may remove the same pods up to
/// one period later.
fn removes_too_many(day: &Day, references: [&Timeline; 2], with: &Timeline) -> Vec<String> {
    let is_compared = |step: &&Step| {
        (day.calms.iter())
            .any(|calm| is_scale_down(step, calm) && step.second + day.period < calm.end)
    };
    let is_early = |step: &&Step| {
        references.iter().all(|alone| {
            let kept = alone.seconds_until(step.second, |replicas| replicas <= step.to);
            kept.is_none_or(|seconds| seconds > day.period)
        })
    };

    let steps = with.steps.iter().filter(is_compared).filter(is_early);
    steps
        .map(|step| format!("{step} removes too many pods"))
        .collect()
}
