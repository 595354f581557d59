//! Compares the simulator's fast engine with the real plane and the real controller in virtual
//! time. The same scenario runs in both, and every decision must be the same, with its steps,
//! conditions and events.

mod full;
mod random;

use std::io::Write;
use std::path::{Path, PathBuf};
use std::{fmt, fs};

use anyhow::{Context as _, Result};
use flyball_scenario::scenario::Scenario;
use flyball_scenario::scenario::read::Document;
use flyball_scenario::scenario::unit::Seconds;
use flyball_sim::Second;
use flyball_sim::recording::{Decided, Recording};
use flyball_sim::world::{START, World};
use flyball_trace::record::DecisionRecord;
use flyball_trace::step::{Failure, Step};
use flyball_trace::text;
use rayon::prelude::*;
use serde_json::json;

use crate::report::{Tally, Verdict};

/// The longest time that is compared: an hour is twelve times the longest default window, and takes the embedded API server only seconds.
const DURATION_MAX: Seconds = Seconds(3600);

/// A scenario to compare.
enum Case {
    File(PathBuf),
    Random { seed: u64, number: u64 },
}

/// Runs every scenario of a folder, and `random` random ones.
pub fn run(folder: &Path, (seed, random): (u64, u64), out: &mut dyn Write) -> Result<Tally> {
    let cases = cases(folder, (seed, random))?;
    let verdicts: Vec<_> = cases
        .par_iter()
        .map(|case| compare(&case.scenario()?))
        .collect();
    let mut tally = Tally::default();
    for (case, verdict) in cases.iter().zip(verdicts) {
        let verdict = verdict.unwrap_or_else(|error| Verdict::unreadable(format!("{error:#}")));
        tally.count(&verdict);
        if let Verdict::Failed(difference) = verdict {
            writeln!(out, "{case}: {difference}")?;
            if let Case::Random { .. } = case {
                // `flyball simulate` can read this.
                writeln!(out, "its scenario: {}", json!(case.scenario()?))?;
            }
        }
    }
    Ok(tally)
}

/// The same scenarios with their names, for another comparison.
pub fn scenarios(folder: &Path, random: (u64, u64)) -> Result<Vec<(String, Scenario)>> {
    let cases = cases(folder, random)?;
    cases
        .iter()
        .map(|case| Ok((case.to_string(), case.scenario()?)))
        .collect()
}

fn cases(folder: &Path, (seed, random): (u64, u64)) -> Result<Vec<Case>> {
    let files = files(folder)?.into_iter().map(Case::File);
    let random = (0..random).map(|number| Case::Random { seed, number });
    Ok(files.chain(random).collect())
}

fn files(folder: &Path) -> Result<Vec<PathBuf>> {
    let entries =
        fs::read_dir(folder).with_context(|| format!("cannot read {}", folder.display()))?;
    let mut files = entries
        .map(|entry| Ok(entry?.path()))
        .collect::<Result<Vec<_>>>()?;
    files.retain(|file| file.extension().is_some_and(|ending| ending == "yaml"));
    files.sort();
    Ok(files)
}

impl Case {
    fn scenario(&self) -> Result<Scenario> {
        let mut scenario = match self {
            Self::Random { seed, number } => random::scenario(*seed, *number)?,
            Self::File(file) => {
                let open = |name: &str| {
                    fs::read_to_string(file.with_file_name(name)).map_err(|error| error.to_string())
                };
                Document::read(&fs::read(file)?, &open)?.scenario()?
            }
        };
        scenario.duration = scenario.duration.min(DURATION_MAX);
        Ok(scenario)
    }
}

impl fmt::Display for Case {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::File(file) => file.display().fmt(f),
            Self::Random { seed, number } => write!(f, "random world {number} of seed {seed}"),
        }
    }
}

/// The first decision that differs.
fn compare(scenario: &Scenario) -> Result<Verdict> {
    let world = scenario.world()?;
    let fast = Recording::of(&world).syncs;
    let full = full::run(scenario)?;

    let end = first_read_pause(&world, &fast).unwrap_or(Second::MAX);
    let end_ms = START.0 + i64::from(end) * 1000;
    let is_compared = |record: &DecisionRecord| record.at_ms <= end_ms;

    for (fast, full) in fast.into_iter().zip(full) {
        let fast = fast.into_iter().map(|sync| timeless(sync.record));
        let fast: Vec<_> = fast.take_while(is_compared).collect();
        let full = full.into_iter().map(timeless);
        let full: Vec<_> = full.take_while(is_compared).collect();

        if let Some((fast, full)) = fast.iter().zip(&full).find(|(fast, full)| fast != full) {
            let text_of =
                |record: &DecisionRecord| format!("{}\n{:#}", text::line(record), json!(record));
            let difference = crate::report::difference(&text_of(full), &text_of(fast));
            return Ok(Verdict::Failed(format!(
                "differs at {} s (- the controller on the plane, + the simulator)\n{difference}",
                (fast.at_ms - START.0) / 1000
            )));
        }
        if fast.len() != full.len() {
            return Ok(Verdict::Failed(format!(
                "{} syncs instead of {}\n",
                fast.len(),
                full.len()
            )));
        }
    }
    Ok(Verdict::Passed)
}

/// When the controller begins to pause short periods, because a read from an adapter has failed. The simulator keeps each period, as KEP-6003 does.
fn first_read_pause(world: &World, syncs: &[Vec<Decided>]) -> Option<Second> {
    let mut autoscalers = world.autoscalers.iter();
    let has_short_period = autoscalers.any(|one| one.period < one.default_period);

    let failed = syncs.iter().flatten();
    let failed = failed.filter(|sync| has_short_period && has_failed_adapter(&sync.record));
    failed.map(|sync| sync.at).min()
}

fn has_failed_adapter(record: &DecisionRecord) -> bool {
    record.steps.iter().any(|step| match step {
        Step::Failed {
            metric,
            failure: Failure::Fetch,
            ..
        } => ["Pods", "Object", "External"].contains(&record.metrics[*metric].kind.as_str()),
        _ => false,
    })
}

/// Times in whole seconds: on the embedded API server a sync runs some milliseconds after the full second, and the API stores only seconds.
fn timeless(mut record: DecisionRecord) -> DecisionRecord {
    let cut = |at_ms: &mut i64| *at_ms = at_ms.div_euclid(1000) * 1000;
    cut(&mut record.at_ms);
    for condition in &mut record.conditions {
        condition.since_ms.as_mut().map(cut);
    }
    for step in &mut record.steps {
        if let Step::Stabilized { by: Some(by), .. } = step {
            cut(&mut by.at_ms);
        }
    }
    record
}
