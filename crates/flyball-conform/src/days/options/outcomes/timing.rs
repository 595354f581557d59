//! Does a workload scale when it would without Flyball? Each day runs twice, and the replica counts are compared second by second:
//!
//! - No scale-up is more than one global period later.
//! - Once the load has ended, no scale-down is more than two periods and Flyball's own requests later, or removes more pods.
//!
//! Only busy pods, the pause after an undone scale-down, and one window after a manual scale-up or a restart of Flyball are exempt.

mod day;

use std::io::Write;
use std::ops::Range;

use anyhow::Result;
use rayon::prelude::*;

use super::case::Mode;
use crate::report::{Tally, Verdict};
use day::{Day, Step, Timeline};

/// Selects these days in place of a case.
pub(super) const NAME: &str = "Timing";

const MODES: [Mode; 4] = [
    Mode::Wake,
    Mode::Managed,
    Mode::ManagedWake,
    Mode::ManagedWrite,
];
const PERIOD: usize = 15;
/// A step can need the next status, and an outage can fail that sync. Flyball then writes a moment after the second period.
const SCALE_DOWN_DELAY_MAX: usize = 2 * PERIOD + 1;

/// How the steps of one day differ from those without Flyball.
#[derive(Default)]
struct Delays {
    /// For each scale-up and each scale-down that was compared, the seconds by which it is later.
    ups: Vec<usize>,
    downs: Vec<usize>,
    problems: Vec<String>,
}

/// Runs the day of each seed in each mode. A single seed also prints the logs.
pub(super) fn run(seeds: &[u64], out: &mut dyn Write) -> Result<Tally> {
    let compare = |seed: &u64| -> Result<Vec<_>> {
        let day = Day::of_seed(*seed);
        let in_mode = |mode: Mode| {
            let alone = day.run(mode, false)?;
            let with = day.run(mode, true)?;
            let delays = Delays::of(&day, &alone, &with);
            Ok((*seed, mode, delays, [alone.log, with.log]))
        };
        MODES.into_iter().map(in_mode).collect()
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
            "{NAME}/{mode:?}, seed {seed}: scale-ups: {ups}; scale-downs: {downs}"
        )?;

        for (title, log) in ["without", "with"]
            .iter()
            .zip(logs)
            .filter(|_| seeds.len() == 1)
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
            if delay.is_none_or(|delay| delay > PERIOD) {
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
        let is_scale_down = |step: &&Step| step.to < step.from && calm.contains(&step.second);

        let mut first = None;
        for step in alone.steps.iter().filter(is_scale_down) {
            // With a scaling policy, an exempt time delays all later steps.
            let first = *first.get_or_insert(step.second);
            let mut due = step.second;
            for exempt in &with.exempt {
                if exempt.start <= due + 2 * PERIOD {
                    due += exempt.end.saturating_sub(exempt.start.max(first));
                }
            }
            // An exempt time can move a step into an outage, in which Kubernetes would have lost a sync, too.
            if due > step.second {
                due += PERIOD * day.failed_syncs(step.second + 1..due + 2 * PERIOD);
            }
            if due + 2 * PERIOD >= calm.end {
                continue;
            }

            let delay = with.seconds_until(step.second, |replicas| replicas <= step.to);
            let delay = delay.map(|delay| delay.saturating_sub(due - step.second));
            self.downs.extend(delay);
            if delay.is_none_or(|delay| delay > SCALE_DOWN_DELAY_MAX) {
                self.problems.push(format!("{step} comes too late"));
            }
        }

        // A wake shifts the syncs, so Kubernetes may remove the same pods up to one period later.
        for step in with.steps.iter().filter(is_scale_down) {
            let kept = alone.seconds_until(step.second, |replicas| replicas <= step.to);
            if kept.is_none_or(|seconds| seconds > PERIOD) && step.second + PERIOD < calm.end {
                self.problems.push(format!("{step} removes too many pods"));
            }
        }
    }
}
