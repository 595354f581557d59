//! `flyball tune`: finds better settings for the autoscaler of a scenario. The search is in
//! `flyball-advice`.

mod changes;
mod comments;
mod delivery;
mod sizes;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;

use clap::ValueEnum;
use flyball_advice::advice::{Advice, Request, Tradeoffs, advise};
use flyball_advice::case::Case;
use flyball_advice::case::goal::{Goal, SEEDS};
use flyball_advice::case::kept::{ALL_RESOURCES, keeps_a_field, keeps_a_resource};
use flyball_advice::case::scenarios::Scenarios;
use flyball_advice::error::{CaseError, TuneError};
use flyball_advice::full_search::problem::{Options, Problem};
use flyball_advice::full_search::{Found, Pain, search};
use flyball_advice::text::{DetailedAdvice, FirstScreen};
use flyball_api::gates::{Gate, Gates};
use flyball_scenario::part::{Part, WHOLE};
use flyball_scenario::scenario::Scenario;
use flyball_scenario::scenario::load_argument::doubts::UnitDoubt;
use flyball_sim::figures::capacity::Burst;
use serde_json::Value;

use self::changes::Changes;
use crate::exit::{FileError, Unexpected, UsageError};
use crate::flags::OutputArgs;
use crate::scenario_file::{self, ScenarioArgs, Source, WeightArgs};
use crate::{manifest_files, output, progress};

/// The simulations of a full search in parts, unless `--runs` is given.
const RUNS: usize = 50_000;

const DOUBTED_UNIT: &str = "the unit of the load is in doubt; give it with --load-unit or after the number, or add --load-factor 1 if the \
    values of the file are right as they are";

/// Simulate many settings for an autoscaler, and advise those that lower its overload or its cost
#[derive(Debug, clap::Args)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
#[command(mut_arg("paths", |paths| paths.value_name("FILE|DIR|NAME").help("With --load, manifests or an autoscaler: web, shop/web, hpa/web or deploy/web. Or scenarios and folders of them; several scenarios must have the same autoscaler")))]
#[command(mut_arg("output", |arg| arg.help("Output format; json has one line for the search with the advice, and one for each trade-off")))]
pub(crate) struct Args {
    #[command(flatten)]
    scenario: ScenarioArgs,

    /// What counts as overload: `above` is load above today's target, and `unserved` is demand that the pods can't serve
    /// [default: load above --capacity; the trade-offs in JSON and a full search use `above`]
    #[arg(long, value_enum)]
    pain: Option<OverloadMeasure>,

    #[command(flatten)]
    weight: WeightArgs,

    /// The highest load per pod that cheaper settings may cause, in percent of the request. A value above 100 also raises the
    /// pod's capacity, up to its limit. This flag allows targets above 75%, and advice on the target from less than a day of load
    /// [default: none; in a full search, today's]
    #[arg(long, value_name = "PERCENT")]
    peak: Option<i64>,

    /// Number of random seeds for each scenario that has noise or random start-up times
    #[arg(long, value_name = "N", default_value_t = SEEDS, value_parser = clap::value_parser!(u64).range(1..=1000))]
    seeds: u64,

    /// Maximum number of settings to try [default: from 100 to 1500, by the length of the load]
    #[arg(long, value_name = "N", conflicts_with = "part", value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    candidates: Option<u32>,

    /// Run a full search for all trade-offs first, with this number of simulations [default: none; with --part, 50000]
    #[arg(long, value_name = "N")]
    runs: Option<usize>,

    /// Feature gates of the cluster; with HPAConfigurableSyncPeriod=true the sync period is tuned,
    /// too
    #[arg(
        long,
        value_name = "GATE=BOOL,...",
        default_value = "",
        hide_default_value = true
    )]
    feature_gates: Gates,

    /// Leave a field as it is, with all below it, such as spec.minReplicas, spec.behavior.scaleUp, spec.triggers[0], requests.cpu or
    /// requests.memory. Keeping spec.maxReplicas also rules out a smaller CPU request
    #[arg(long, value_name = "PATH", value_parser = field, conflicts_with_all = ["part", "runs", "found"])]
    keep: Vec<String>,

    /// Number of a trade-off to use instead of the advice
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    point: Option<u64>,

    /// Also print the trade-offs, what each field gains, and how the advice was checked
    #[arg(long)]
    details: bool,

    /// Write the changes into the files; the exit code is 1 if they can't be written
    #[arg(long, conflicts_with_all = ["part", "output"])]
    write: bool,

    /// With --write, also write the new sizes: the requests, which replaces the pods, the minimum and the maximum
    #[arg(long, requires = "write")]
    resize: bool,

    /// Keep the requests and limits, so that only the minimum is sized; with --write, also write that
    #[arg(long, conflicts_with = "resize")]
    lower_minimum: bool,

    /// Run only part I of N of a full search, from 0, and print lines of JSON for `flyball merge`
    #[arg(long, value_name = "I/N", conflicts_with_all = ["found", "point"])]
    part: Option<Part>,

    /// List the result of an earlier search as the trade-offs, from `-o json` or `flyball merge`
    #[arg(long, value_name = "FILE|-")]
    found: Option<PathBuf>,

    #[command(flatten)]
    output: OutputArgs,
}

/// A path of `--keep`: that of a field in an HPA or in a ScaledObject, or of something that contains fields.
pub(super) fn field(text: &str) -> Result<String, &'static str> {
    let is_field = ["spec.", "metadata.annotations"]
        .iter()
        .any(|it| text.starts_with(it));
    (is_field || keeps_a_resource(text))
        .then(|| text.to_owned())
        .ok_or("write the path in the autoscaler, such as spec.minReplicas, or requests.cpu, requests.memory or all")
}

/// Refuses a path of `--keep` that protects nothing in these HPAs and ScaledObjects. The field that was meant would be changed.
pub(super) fn check_kept<'m>(
    paths: &[String],
    manifests: &(impl Iterator<Item = &'m Value> + Clone),
) -> Result<(), UsageError> {
    let is_known = |path: &str| manifests.clone().any(|it| keeps_a_field(path, it));

    match paths.iter().find(|path| !is_known(path)) {
        Some(path) => Err(UsageError(output::harmless(&format!(
            "--keep {path} matches no field that advice can change; correct its spelling, or leave it out"
        )))),
        None => Ok(()),
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum OverloadMeasure {
    Above,
    Unserved,
}

pub(crate) fn run(args: &Args) -> crate::Result<()> {
    // The assumptions follow the results, so that the answer is the first line.
    scenario_file::with_assumptions(|assumed| tune(args, &args.scenario.sources(assumed)?))
}

fn tune(args: &Args, sources: &[Source]) -> crate::Result<()> {
    let scenarios = sources.iter().map(Source::scenario);
    let scenarios = scenarios.collect::<crate::Result<Vec<_>>>()?;
    let hpa = sources.first().and_then(|source| source.hpa.as_deref());

    // So many pods would also take minutes to simulate.
    let why = match sources.iter().filter_map(|it| it.export.unit_doubt).max() {
        Some(UnitDoubt::Absurd) => Some(DOUBTED_UNIT),
        Some(UnitDoubt::PastLimit) => {
            Some("the load needs more pods than a simulation can have; check its unit")
        }
        Some(UnitDoubt::Possible) | None => None,
    };
    if let Some(why) = why {
        return Err(Unexpected(format!("nothing was tuned: {why}")).into());
    }

    check_kept(&args.keep, &sources.iter().filter_map(Source::manifest))?;

    // A full search needs no case, so the error of that has to wait.
    let case = case(args, sources, &scenarios);
    let found = match case.as_ref().ok().and_then(Case::backlog) {
        None => full_search(args, &scenarios, hpa)?,
        Some(_) if args.part.is_none() => None,
        Some(backlog) => {
            let why = format!(
                "nothing was tuned: {}; leave out --part to see what to do",
                backlog.reason()
            );
            return Err(Unexpected(why).into());
        }
    };
    if let Some(found) = &found
        && (args.part.is_some() || !args.output.is_text())
    {
        return print_lines(args, found);
    }

    let case = case?;
    let advice = advice(args, &case, found.as_ref())?;

    if !args.output.is_text() {
        let problem = problem(args, &scenarios, hpa)?;
        return print_lines(args, &Found::of_advice(&problem, &case, &advice));
    }

    let mut changes = Changes::new(args, sources, case.hpa(), &advice)?;
    if let Some((source, sizes)) = sources.first().zip(advice.sizes.as_ref()) {
        changes.add_sizes(args, case.hpa(), source, sizes)?;
    }
    if args.lower_minimum && advice.new_sizes().is_none() {
        let note = "--lower-minimum changes nothing, because no lower minimum is suggested";
        changes.notes.push(note.to_owned());
    }

    let screen = output::screen();
    if advice.backlog.is_some() {
        output::text(&FirstScreen(&advice, screen).to_string())?;
    } else if args.has_details() {
        output::text(&(DetailedAdvice(&advice, screen).to_string() + &changes.text))?;
    } else {
        output::text(&(FirstScreen(&advice, screen).to_string() + &changes.text))?;
        output::line("\n--details prints the trade-offs, and how the advice was checked")?;
    }

    for note in &changes.notes {
        manifest_files::note(&output::harmless(note));
    }
    if args.write {
        changes.write(args, case.hpa())?;
    }
    Ok(())
}

impl Args {
    /// The trade-offs are what a full search is for, so they are printed without the flag.
    const fn has_details(&self) -> bool {
        self.details || self.runs.is_some() || self.found.is_some()
    }
}

fn print_lines(args: &Args, found: &Found) -> crate::Result<()> {
    if args.output.is_text() {
        output::text(&found.lines())?;
    } else {
        args.output.lines(&found.lines())?;
    }
    Ok(())
}

fn case(args: &Args, sources: &[Source], all: &[Scenario]) -> Result<Case, CaseError> {
    let source = sources.first().ok_or(TuneError::Nothing)?;
    let scenarios = Scenarios {
        all,
        document: source.document.value(),
        objects: source.simulated_objects().unwrap_or_default(),
        is_from_cluster: args.scenario.reads_cluster(),
        facts: &source.export,
    };
    Case::of_scenarios(scenarios, goal(args, source))
}

fn goal(args: &Args, source: &Source) -> Goal {
    let mut yardstick = args.scenario.yardstick(source);
    args.weight.apply_to(&mut yardstick);
    yardstick.is_target = args.pain == Some(OverloadMeasure::Above);
    yardstick.is_recorded &= args.pain.is_none();
    if args.pain == Some(OverloadMeasure::Unserved) {
        yardstick.burst = Burst::ToLimit;
    }

    Goal {
        autoscaler: source.hpa.clone(),
        yardstick,
        has_period: args.feature_gates.enabled(Gate::ConfigurableSyncPeriod),
        peak_percent: args.peak,
        seeds: args.seeds,
        fixed: args
            .keep
            .iter()
            .cloned()
            .chain(args.lower_minimum.then(|| ALL_RESOURCES.to_owned()))
            .collect(),
        ..Goal::default()
    }
}

fn advice(args: &Args, case: &Case, found: Option<&Found>) -> crate::Result<Advice> {
    let prints_all = args.has_details() || !args.output.is_text();
    let request = Request {
        candidates: args
            .candidates
            .map_or_else(|| case.usual_candidates(), |count| count as usize),
        tradeoffs: match found {
            Some(found) => Tradeoffs::Of(found),
            None if prints_all || args.point.is_some() => Tradeoffs::All,
            None => Tradeoffs::IfMentioned,
        },
        has_levers: prints_all,
    };

    let advice = progress::watch("settings", request.candidates, |tried| {
        advise(case, request, &mut |count| {
            tried.store(count, Ordering::Relaxed);
            true
        })
    });
    Ok(match args.point {
        Some(point) if advice.backlog.is_none() => advice.select(case, point as usize)?,
        _ => advice,
    })
}

fn problem(args: &Args, scenarios: &[Scenario], hpa: Option<&str>) -> crate::Result<Problem> {
    let options = Options {
        pain: match args.pain {
            None | Some(OverloadMeasure::Above) => Pain::Above,
            Some(OverloadMeasure::Unserved) => Pain::Unserved,
        },
        seeds: args.seeds,
        has_period: args.feature_gates.enabled(Gate::ConfigurableSyncPeriod),
        peak_percent: args.peak,
        autoscaler: hpa.map(str::to_owned),
    };
    Ok(Problem::new(scenarios, &options)?)
}

/// The result of a full search, if the flags ask for one or name one.
fn full_search(
    args: &Args,
    scenarios: &[Scenario],
    hpa: Option<&str>,
) -> crate::Result<Option<Found>> {
    if args.found.is_none() && args.runs.is_none() && args.part.is_none() {
        return Ok(None);
    }
    let problem = problem(args, scenarios, hpa)?;
    flyball_advice::full_search::problem::note_on_search(&problem)
        .into_iter()
        .for_each(output::to_stderr);

    let Some(path) = &args.found else {
        let part = args.part.unwrap_or(WHOLE);
        let runs = args.runs.unwrap_or(RUNS);
        let search = |ran: &_| search(&problem, part, runs, ran);
        return Ok(Some(progress::watch("runs", runs / part.of, search)));
    };
    let found = read(path).map_err(|source| FileError {
        file: path.clone(),
        cause: source,
        help: "give the output of `flyball tune -o json` or `flyball merge`".to_owned(),
    })?;
    if args.output.is_text() {
        problem.check(&found)?;
    }
    Ok(Some(found))
}

/// The result of an earlier search.
fn read(path: &Path) -> io::Result<Found> {
    let bytes = manifest_files::read(path)?;
    Ok(Found::read(&String::from_utf8_lossy(&bytes))?)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use clap::Parser as _;

    use super::*;
    use crate::{Cli, Command};

    fn args(line: &str) -> Args {
        match Cli::try_parse_from(line.split(' ')).unwrap().command {
            Command::Tune(args) => args,
            other => unreachable!("{other:?}"),
        }
    }

    #[test]
    fn the_written_file_has_the_printed_results() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("ramp.yaml");
        let ramp = include_str!("../../../../scenarios/article-ramp.yaml");
        fs::write(&path, ramp).unwrap();
        let line = format!("flyball tune {} --runs 2000", path.display());
        let load = scenario_file::LoadArgs::default();
        let today = scenario_file::scenario(&path, &load).unwrap();
        let found = full_search(&args(&line), &[today], None).unwrap().unwrap();
        let cheapest = found.points[0].score;

        run(&args(&format!("{line} --point 1 --write"))).unwrap();

        let scenario = scenario_file::scenario(&path, &load).unwrap();
        let figures = flyball_sim::run::results(&scenario.world().unwrap());
        assert_eq!(figures[0].pod_seconds, cheapest.pod_seconds);
    }
}
