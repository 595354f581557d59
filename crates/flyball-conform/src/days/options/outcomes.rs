//! Is a workload worse off with Flyball? The same days run with the built-in controller alone, and with Flyball in each mode.
//!
//! `comparison` says what counts as a problem. Each problem must be one of the `exceptions` or `known_faults`, and each of those
//! must still occur. `timing` has other days, which compare the moments at which the workload scales.
//!
//! Our controller also plays the built-in one. So these days can't show that `twin` and `replace` decide as Kubernetes does; the
//! recorded timelines do that.

mod case;
mod comparison;
mod day;
mod exceptions;
mod known_faults;
mod sample;
mod timing;
mod verdict;

use std::io::Write;

use anyhow::{Result, ensure};
use rayon::prelude::*;

use crate::report::Tally;
use case::Case;
use comparison::Comparison;
use day::{Day, Outcome};

/// Which days of a case run.
#[derive(Clone, Copy)]
enum Extent<'s> {
    All,
    /// The first day, and further ones only while their sum fails. The limits are for averages, so one day can't refute them.
    /// A case that fails this way has run all its days.
    Sample,
    /// These seeds, which need not show any exception or known fault.
    Seeds(&'s [u64]),
}

/// Runs all days of all cases, and prints their measures and what is wrong.
pub fn run_all(out: &mut dyn Write) -> Result<Tally> {
    let cases = run(Case::groups().collect(), Extent::All, out)?;
    with_timing(cases, 12, out)
}

/// The same with fewer repetitions: each story runs with one metric, and most cases run only one day.
pub fn run_sample(out: &mut dyn Write) -> Result<Tally> {
    let cases = run(sample::groups(), Extent::Sample, out)?;
    with_timing(cases, 3, out)
}

fn with_timing(mut tally: Tally, days: u64, out: &mut dyn Write) -> Result<Tally> {
    let seeds: Vec<_> = (0..days).chain(timing::REGRESSIONS).collect();
    let timing = timing::run(&seeds, out)?;
    tally.passed += timing.passed;
    tally.failed += timing.failed;
    Ok(tally)
}

/// Runs the cases whose names contain `name` with these seeds. A single seed also prints the logs.
pub fn run_selected(seeds: &[u64], name: &str, out: &mut dyn Write) -> Result<Tally> {
    if name == timing::NAME {
        return timing::run(seeds, out);
    }

    let mut groups: Vec<_> = Case::groups().collect();
    for cases in &mut groups {
        cases.retain(|case| case.to_string().contains(name));
    }

    ensure!(!seeds.is_empty(), "give at least one seed");
    ensure!(
        groups.iter().any(|cases| !cases.is_empty()),
        "no case has {name:?} in its name; try one such as AllJobs/Fall/Wake"
    );
    run(groups, Extent::Seeds(seeds), out)
}

fn run(groups: Vec<Vec<Case>>, extent: Extent<'_>, out: &mut dyn Write) -> Result<Tally> {
    let compare_group = |cases: Vec<Case>| -> Result<Vec<Comparison>> {
        let mut baselines = Baselines::default();
        cases
            .into_iter()
            .map(|case| compare(case, extent, &mut baselines))
            .collect()
    };
    let groups: Vec<_> = groups
        .into_par_iter()
        .map(compare_group)
        .collect::<Result<_>>()?;

    let mut tally = Tally::default();
    for comparison in groups.iter().flatten() {
        writeln!(out, "{comparison}")?;
        if matches!(extent, Extent::Seeds([_])) {
            print_logs("without Flyball", &comparison.alone, out)?;
            print_logs("with Flyball", &comparison.with_flyball, out)?;
        }

        let failures = failures(comparison, extent);
        for failure in &failures {
            writeln!(out, "  WRONG: {failure}")?;
        }

        if failures.is_empty() {
            tally.passed += 1;
        } else {
            tally.failed += 1;
        }
    }
    Ok(tally)
}

fn compare(case: Case, extent: Extent<'_>, baselines: &mut Baselines) -> Result<Comparison> {
    let seeds = match extent {
        Extent::All | Extent::Sample => case.seeds().collect(),
        Extent::Seeds(seeds) => seeds.to_vec(),
    };

    let mut comparison = Comparison::new(case);
    for seed in seeds {
        let day = Day {
            metric: case.metric,
            story: case.story,
            seed,
            release: case.mode.release(),
            mode: Some(case.mode),
        };
        comparison.add(seed, baselines.of(day)?, day.run()?);

        if matches!(extent, Extent::Sample) && failures(&comparison, extent).is_empty() {
            break;
        }
    }
    Ok(comparison)
}

fn failures(comparison: &Comparison, extent: Extent<'_>) -> Vec<String> {
    let mut failures = verdict::unexpected_problems(comparison);
    if !matches!(extent, Extent::Seeds(_)) {
        failures.extend(verdict::unneeded_allowances(comparison));
    }
    failures
}

fn print_logs(title: &str, days: &[Outcome], out: &mut dyn Write) -> Result<()> {
    for day in days {
        writeln!(out, "  {title}:")?;
        for line in day.log.iter().chain(&day.warnings) {
            writeln!(out, "    {line}")?;
        }
    }
    Ok(())
}

/// The days with the built-in controller alone, which several modes share.
#[derive(Default)]
struct Baselines(Vec<(Day, Outcome)>);

impl Baselines {
    /// The outcome of `day` without Flyball.
    fn of(&mut self, day: Day) -> Result<Outcome> {
        let alone = Day { mode: None, ..day };
        if let Some((_, outcome)) = self.0.iter().find(|(known, _)| *known == alone) {
            return Ok(outcome.clone());
        }

        let outcome = alone.run()?;
        self.0.push((alone, outcome.clone()));
        Ok(outcome)
    }
}
