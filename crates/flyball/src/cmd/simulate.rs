//! `flyball simulate`: runs a scenario and prints the results.

mod assist;

use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};

use clap::ValueEnum;
use clap::builder::PossibleValuesParser;
use flyball_api::InputError;
use flyball_hpa::assist::Way;
use flyball_scenario::output::report::rated::mean::rate_all_timings;
use flyball_scenario::output::report::rated::{Rated, pod_size, weigh};
use flyball_scenario::output::text;
use flyball_scenario::output::text::grid::Rows;
use flyball_scenario::output::text::grid::brief::{SweepTable, note_on_timing};
use flyball_scenario::output::text::{Log, grid};
use flyball_scenario::part::{Part, WHOLE};
use flyball_scenario::scenario::Scenario;
use flyball_scenario::sweep::{Axis, SweepError};
use flyball_sim::Second;
use flyball_sim::figures::yardstick::Yardstick;
use flyball_sim::timing::{has_means, have_different_periods};
use flyball_sim::world::World;

use crate::exit::UsageError;
use crate::scenario_file::{self, ScenarioArgs, Source};
use crate::{drawing, output, progress, text_file};

/// **Bound:** points of a sweep in memory. They are printed before the next ones are computed.
const AT_ONCE: usize = 4096;

/// **Bound:** the syncs that are in memory at once, with about 500 bytes each. YAML is made from a tree that needs ten times as much.
const SYNCS_MAX: i64 = 2_000_000;
const YAML_SYNCS_MAX: i64 = 250_000;

/// The most columns of a chart, and those that its scale takes of them.
const CHART_COLUMNS: usize = 80;
const SCALE_COLUMNS: usize = 8;

/// The longest run, in seconds, whose syncs `--details` prints.
const SHORT: Second = 2 * 3600;

/// Runs a world once, or with several timings of the syncs.
type Run = fn(&World, &Yardstick) -> Result<Rated, InputError>;

/// Simulate how an autoscaler reacts to a load: the number of pods over time, and the reason for
/// each decision
#[derive(Debug, clap::Args)]
#[command(after_help = scenario_file::list_of_built_in())]
pub(crate) struct Args {
    #[command(flatten)]
    scenario: ScenarioArgs,

    /// Print all results, and each sync unless the run is longer than two hours
    #[arg(long)]
    details: bool,

    /// Which syncs to print
    #[arg(long, value_enum, value_name = "SYNCS")]
    log: Option<Printed>,

    /// Simulate assist mode alongside the built-in controller; WAY is `wake` or `write`
    #[arg(long, value_name = "WAY", num_args = 0..=1, require_equals = true, default_missing_value = "wake", conflicts_with_all = ["sweep", "compare"])]
    assist: Option<Way>,

    /// Run every value of a field: PATH=FROM..TO/COUNT or PATH=A,B,C; several fields make a grid
    #[arg(long, value_name = "PATH=VALUES", conflicts_with_all = ["compare", "svg", "price"])]
    sweep: Vec<String>,

    /// Show one result for two fields as a table, such as seconds_above_target
    #[arg(long, value_name = "FIGURE", requires = "sweep", value_parser = PossibleValuesParser::new(grid::FIGURES.map(|(name, _)| name)))]
    map: Option<String>,

    /// Run only a part of a sweep, such as 0/4; `flyball merge` joins the outputs of -o json
    #[arg(long, value_name = "INDEX/COUNT", requires = "sweep")]
    part: Option<Part>,

    /// Run another scenario as well, or other manifests with the same load, and show the results of both next to each other
    #[arg(long, value_name = "FILE")]
    compare: Option<PathBuf>,

    /// Also write a chart to this file
    #[arg(long, value_name = "FILE")]
    svg: Option<PathBuf>,

    /// Output format
    #[arg(short, long, value_enum, default_value_t = Form::Text)]
    output: Form,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Printed {
    /// All syncs
    All,
    /// Syncs that scaled
    Changes,
    /// Syncs that did not scale
    Holds,
    /// No syncs
    None,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Form {
    /// Text for people
    #[value(alias = "wide")]
    Text,
    /// JSON for programs
    Json,
    /// The same data as json
    Yaml,
    /// CSV, with a row for each sync or each point of a sweep
    Csv,
}

pub(crate) fn run(args: &Args) -> crate::Result<()> {
    if !args.sweep.is_empty() {
        return run_sweep(args);
    }

    // The assumptions follow the results, so that the verdict is the first line.
    let verdicts = scenario_file::with_assumptions(|assumed| {
        let verdicts = run_once(args, &args.scenario.source(assumed, &mut [], args.assist)?)?;
        if can_none_scale(&verdicts) {
            assumed.retain(|note| !note.contains("assuming "));
        }
        crate::Result::Ok(verdicts)
    })?;

    if !verdicts.is_empty() && output::has_scrolled() {
        output::lines(&format!("\n{}", output::screen().bold(&verdicts)))?;
    }
    Ok(())
}

/// No assumption changes such an answer.
fn can_none_scale(verdicts: &str) -> bool {
    let mut lines = verdicts.lines();
    !verdicts.is_empty() && lines.all(|line| line.contains(": Can't scale: "))
}

/// Returns a line for each verdict that was printed as text.
fn run_once(args: &Args, source: &Source) -> crate::Result<String> {
    let mut scenario = source.scenario()?;
    if let Some(way) = args.assist {
        scenario
            .assist(way)?
            .into_iter()
            .for_each(output::to_stderr);
    }

    let other = args
        .compare
        .as_ref()
        .map(|file| args.scenario.other(file, &mut scenario));
    let other = other.transpose()?;

    let all = source.count(&scenario)?;
    let is_long = scenario.duration.0 > SHORT;

    // A chart, a comparison and JSON are about all workloads at once.
    let is_whole = args.svg.is_some()
        || args.compare.is_some()
        || matches!(args.output, Form::Json | Form::Yaml);
    let parts = if is_whole {
        check_syncs([&scenario].into_iter().chain(&other), args.output)?;
        vec![scenario]
    } else {
        scenario.split()?
    };

    let log = log(args, is_long);
    let yardstick = args.scenario.yardstick(source);
    let rate_with = |run: Run, scenario: &Scenario| -> crate::Result<Rated> {
        let mut rated = run(&scenario.world()?, &yardstick).map_err(|why| UsageError(why.0))?;
        keep(&mut rated.report.autoscalers, source.wanted(scenario));
        keep(&mut rated.results, source.wanted(scenario));
        rated.start_ms = source.export.start_ms;
        Ok(rated)
    };

    let mut printed = 0;
    let mut gains = String::new();
    let mut verdicts = String::new();
    for (index, part) in parts.iter().enumerate() {
        let run = match &other {
            Some(other) if needs_means(part, other)? => rate_all_timings,
            _ => Rated::run,
        };
        let mut rated = rate_with(run, part)?;
        let sizes = source.sizes_before_set.iter().skip(printed);
        for (results, today) in rated.results.iter_mut().zip(sizes) {
            if pod_size(results) != *today && other.is_none() {
                weigh(results, *today, yardstick.price);
            }
        }

        let report = &rated.report;
        if let Some(file) = &args.svg {
            text_file::write(file, drawing::svg(report)?.as_bytes())
                .map_err(|error| UsageError(format!("--svg {}: {error}", file.display())))?;
        }
        if let Some(other) = &other {
            if args.svg.is_some() {
                crate::manifest_files::note(
                    "the chart shows only the first input, not that of --compare",
                );
            }
            compare(args, rated, rate_with(run, other)?, yardstick.price)?;
            return Ok(verdicts);
        }

        match args.output {
            Form::Json => output::json_line(&rated)?,
            Form::Yaml => output::yaml(&rated)?,
            Form::Csv if index == 0 => output::text(&text::csv(report))?,
            Form::Csv => output::text(&text::csv(report)[text::CSV_HEADER.len()..])?,
            Form::Text => {
                if args.assist.is_some() {
                    let assisted = rate_with(rate_all_timings, part)?;
                    let alone = rate_with(rate_all_timings, &assist::left_alone(part))?;
                    gains += &assist::gains(&assisted.report, &alone.report);
                }
                if matches!(args.log, Some(Printed::Changes)) {
                    for autoscaler in &mut rated.report.autoscalers {
                        autoscaler.syncs.retain(|sync| sync.from != sync.to);
                    }
                }
                let form = if args.details {
                    text::rated
                } else {
                    text::brief
                };
                let columns = output::screen().width().min(CHART_COLUMNS);
                let width = columns.saturating_sub(SCALE_COLUMNS);
                output::lines(&form(&rated, (log, width), printed, all))?;

                for autoscaler in &rated.report.autoscalers {
                    let verdict = format!("{}: {}", autoscaler.name, autoscaler.summary);
                    verdicts.extend([&output::harmless(&verdict), "\n"]);
                }
            }
        }
        printed += rated.report.autoscalers.len();
    }

    if !gains.is_empty() {
        output::lines(&format!("\n{gains}{}", assist::note(&parts[0].world()?)))?;
    } else if args.log.is_none() && args.output == Form::Text && !args.details {
        output::line("--details prints more. For advice, run `flyball tune` with this input.")?;
    } else if args.log.is_none() && args.output == Form::Text && is_long {
        output::line("\n--log all prints each sync")?;
    }
    Ok(verdicts)
}

/// Refuses runs whose syncs would not fit into memory together.
fn check_syncs<'s>(scenarios: impl Iterator<Item = &'s Scenario>, form: Form) -> crate::Result<()> {
    let mut syncs = 0;
    for scenario in scenarios {
        let world = scenario.world()?;
        let each = world.autoscalers.iter();
        let each = each.map(|one| i64::from(world.end / one.period.max(1)));
        syncs += each.sum::<i64>();
    }

    let (limit, flags, instead) = match form {
        Form::Yaml => (YAML_SYNCS_MAX, "-o yaml", "-o json"),
        _ => (SYNCS_MAX, "-o json, --svg and --compare", "-o csv"),
    };
    if syncs > limit {
        return Err(UsageError(format!(
            "the run has {syncs} syncs, and the limit for {flags} is {limit}; \
             simulate a shorter time or fewer autoscalers, or use {instead}"
        ))
        .into());
    }
    Ok(())
}

/// Whether a comparison is one of means: a side has them anyway, or an autoscaler has another sync period or polling interval on the
/// other side.
fn needs_means(one: &Scenario, other: &Scenario) -> crate::Result<bool> {
    let one = one.world()?;
    let other = other.world()?;

    let mut pairs = one.autoscalers.iter().zip(&other.autoscalers);
    let differs = pairs.any(|(one, other)| have_different_periods(one, other));
    Ok(differs || has_means(&one) || has_means(&other))
}

/// Keeps the items for which `wanted` has true.
fn keep<T>(items: &mut Vec<T>, mut wanted: impl Iterator<Item = bool>) {
    items.retain(|_| wanted.next() == Some(true));
}

/// Which syncs are printed.
const fn log(args: &Args, is_long: bool) -> Log {
    match args.log {
        Some(Printed::All | Printed::Changes) => Log::All,
        None if args.details && !is_long => Log::All,
        Some(Printed::Holds) => Log::Holds,
        Some(Printed::None) | None => Log::None,
    }
}

fn compare(args: &Args, mut one: Rated, mut other: Rated, price: Option<f64>) -> crate::Result<()> {
    for (first, second) in one.results.iter_mut().zip(&mut other.results) {
        let today = pod_size(first);
        if pod_size(second) != today {
            weigh(first, today, price);
            weigh(second, today, price);
        }
    }

    match args.output {
        Form::Json => output::json_line(&[one, other])?,
        Form::Yaml => output::yaml(&[one, other])?,
        Form::Text | Form::Csv => output::lines(&text::compared_rated(&one, &other))?,
    }
    Ok(())
}

fn run_sweep(args: &Args) -> crate::Result<()> {
    let axes = args.sweep.iter().map(|text| Axis::parse(text));
    let mut axes = axes.collect::<Result<Vec<_>, _>>().map_err(UsageError)?;
    let source =
        scenario_file::with_assumptions(|assumed| args.scenario.source(assumed, &mut axes, None))?;

    let yardstick = args.scenario.yardstick(&source);
    let has_overload = args.output == Form::Text && !args.details && args.map.is_none();
    if !has_overload && !yardstick.capacity.is_empty() {
        let why = "--capacity: only the short table of a sweep has the overload; leave out --details, --map and -o";
        return Err(UsageError(why.to_owned()).into());
    }

    let map = args
        .map
        .as_deref()
        .map(|name| map_of(name, &axes))
        .transpose()?;
    let sweep = source
        .variants
        .sweep(&source.document, &axes)
        .map_err(explained)?;
    let part = args.part.unwrap_or(WHOLE);
    let points = sweep.points(part);
    note_on_timing(&sweep)
        .into_iter()
        .for_each(output::to_stderr);

    if let Some((axes, figure)) = map {
        let results = sweep.run(points).map_err(explained)?;
        return Ok(output::lines(&grid::map(axes, &results, figure))?);
    }

    if has_overload {
        let autoscaler = source.first_wanted(&source.scenario()?)?;
        let table =
            SweepTable::new(&sweep, autoscaler, yardstick).map_err(|why| UsageError(why.0))?;
        let table = table.fitted(output::screen());
        table.legend().into_iter().for_each(output::to_stderr);

        output::lines(&table.head())?;
        return in_batches(points, |batch| {
            Ok(output::lines(&table.rows(batch).map_err(explained)?)?)
        });
    }

    let rows = match args.output {
        Form::Json | Form::Yaml => Rows::Json(part),
        Form::Csv => Rows::Csv,
        Form::Text => Rows::Columns,
    };
    let print = |lines: &str| match args.output {
        Form::Yaml => output::yaml_of_lines(lines),
        Form::Text => output::lines(lines),
        Form::Json | Form::Csv => output::text(lines),
    };

    let shown = rows.shown(&axes, output::screen());
    if shown.len() < grid::FIGURES.len() {
        output::to_stderr("not all results fit into this terminal; -o csv prints all");
    }

    print(&rows.head_with(&axes, shown))?;
    in_batches(points, |batch| {
        let found = sweep.run(batch).map_err(explained)?;
        let lines: String = found
            .iter()
            .map(|point| rows.row_with(&axes, point, shown))
            .collect();
        Ok(print(&lines)?)
    })
}

/// Calls `run` for at most [`AT_ONCE`] points at a time, and shows the progress.
fn in_batches(
    points: Range<usize>,
    run: impl Fn(Range<usize>) -> crate::Result<()> + Sync,
) -> crate::Result<()> {
    let work = |ran: &AtomicUsize| {
        for from in points.clone().step_by(AT_ONCE) {
            let batch = from..points.end.min(from + AT_ONCE);
            run(batch.clone())?;
            ran.fetch_add(batch.len(), Ordering::Relaxed);
        }
        Ok(())
    };

    // A program such as `tee` would print the rows into the line of the progress.
    if output::is_piped() {
        work(&AtomicUsize::new(0))
    } else {
        progress::watch("runs", points.len(), work)
    }
}

/// Prints the problems of an invalid scenario. The type of the returned error determines the exit
/// code.
fn explained(error: SweepError) -> crate::CommandError {
    match error {
        SweepError::Axis(why) => UsageError(why).into(),
        SweepError::Scenario(refused) => {
            scenario_file::print_problems(Path::new("the scenario"), &refused)
        }
        SweepError::Refused {
            path,
            value,
            refused,
        } => scenario_file::refuse_flag(&format!("--sweep {path}={value}"), &refused),
        SweepError::Build(error) => error.into(),
    }
}

/// The two axes and the result to show.
fn map_of<'a>(
    name: &str,
    axes: &'a [Axis],
) -> crate::Result<(&'a [Axis; 2], &'static grid::Figure)> {
    let axes: &[Axis; 2] = axes.try_into().map_err(|_| {
        let why = "--map needs --sweep twice: one for the rows and one for the columns";
        UsageError(why.to_owned())
    })?;
    let cells: usize = axes.iter().map(|axis| axis.values.len()).product();
    if cells > AT_ONCE {
        let why = format!("--map: {cells} cells are too many; use up to {AT_ONCE}, or -o csv");
        return Err(UsageError(why).into());
    }
    let figure = grid::FIGURES.iter().find(|(known, _)| *known == name);
    let names = || grid::FIGURES.map(|(name, _)| name).join(", ");
    let figure =
        figure.ok_or_else(|| UsageError(format!("--map {name}: use one of {}", names())))?;
    Ok((axes, figure))
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use super::*;
    use crate::exit::Exit;
    use crate::{Cli, Command};

    #[test]
    fn an_invalid_sweep_has_the_exit_code_of_its_cause() {
        for (flags, exit) in [
            ("--sweep startup", Exit::Usage),
            ("--sweep duration.x=1,2", Exit::Usage),
            ("--sweep hpa.spec.maxReplicas=0,4", Exit::Object),
            ("--sweep startup=5s,45s --map flaps", Exit::Usage),
        ] {
            let line = format!("flyball simulate article-ramp {flags}");
            let Command::Simulate(args) = Cli::try_parse_from(line.split(' ')).unwrap().command
            else {
                unreachable!("{line}");
            };
            assert_eq!(run(&args).unwrap_err().exit, exit, "{flags}");
        }
    }
}
