//! `flyball backtest`: finds the workloads and Prometheus, shows the progress, and prints the report. The work is in
//! `flyball-backtest`.

mod cuts_on_disk;
mod files;
mod flags;
mod pull_request;
mod repository;
mod subjects;
mod write;

use flyball_backtest::output::terminal::report_on_screen;
use flyball_backtest::subject::manifest_of;
use flyball_backtest::{Backtest, Outcome, Report, output as render};
use flyball_clock::Clock;
use thiserror::Error;
use tokio::runtime::Handle;

pub(crate) use self::flags::Args;
use self::write::Destination;
use crate::exit::Context as _;
use crate::{output, progress};

/// There is nothing to say about the autoscalers that were asked for.
#[derive(Debug, Error)]
#[error("{0}")]
pub(crate) struct Untested(String);

/// A query for the past of some autoscalers has failed.
#[derive(Debug, Error)]
#[error(
    "a query has failed for {failed} of {all} {noun}, so they could not be judged; check Prometheus, and run the command again"
)]
struct FailedQueries {
    failed: usize,
    all: usize,
    noun: &'static str,
}

crate::exit::exit_code!(Object: Untested);
crate::exit::exit_code!(Cluster: FailedQueries);

pub(crate) async fn run(mut args: Args) -> crate::Result<()> {
    args.names.move_paths_to(&mut args.files);

    let clock = Clock::system();
    // Refuse wrong flags before anything is read or written.
    args.options(&clock, "")?;
    files::prepare(&args)?;

    let has_files = !args.files.paths().is_empty();
    let needs_cluster = !has_files || !args.prometheus.is_direct();
    let live = if needs_cluster {
        let cluster = args.cluster.config.connect().await;
        Some(cluster.map_err(|error| args.names.with_path_reading(error))?)
    } else {
        None
    };

    let source = if has_files { None } else { live.as_ref() };
    let proposed = repository::of_proposal(&args, source).await?;
    let found = subjects::find(&args, source, proposed.as_ref()).await;
    let subjects::Found {
        mut subjects,
        other_pods,
    } = found.map_err(|error| args.names.with_path_reading(error))?;
    if subjects.is_empty() {
        return Ok(output::line(
            "The repository has the same settings as the cluster.",
        )?);
    }

    let with_way_out = |error| args.prometheus.with_way_out(error, &args.cluster.config);
    let connected = args.prometheus.connect(live.as_ref(), &clock).await;
    let (client, address) = connected.map_err(with_way_out)?;
    let checked = args
        .prometheus
        .check_source(&client, &address, source, &subjects);
    checked.await.map_err(with_way_out)?;

    let server = live.as_ref().map(|live| live.transport().server());
    let choice = args.render.choice(args.profile);
    let profile = choice.scenario_profile(match &live {
        Some(live) => choice.of_cluster(live)?,
        None => choice.release(None)?,
    });
    let mut options = args.options(&clock, &format!("{server:?} {address} {profile:?}"))?;
    options.other_pods = other_pods;
    options.profile = profile.map(str::to_owned);

    super::tune::check_kept(&args.keep, &subjects.iter().map(manifest_of))?;

    let mut destination = None;
    if let Some(folder) = &args.write {
        let owners = repository::owners(source).await;
        destination = Some(Destination::new(
            &args,
            folder,
            owners,
            &mut subjects,
            options.until,
        )?);
    }

    let all = subjects.len();
    let context = || output::harmless(&address);
    let begun = Backtest::begin(subjects, client, live, options).await;
    let mut backtest = begun.with_context(context).map_err(with_way_out)?;
    let runtime = Handle::current();

    let unread = backtest.unread();
    if unread < all {
        let done = all - unread;
        output::to_stderr(format_args!(
            "going on with an interrupted run: {done} of {all} workloads are done"
        ));
    }

    let replay = |backtest: &mut Backtest| {
        let replayed = progress::watch("replayed", backtest.unread(), |done| {
            runtime.block_on(backtest.replay(&clock, args.search_time, done))
        });
        replayed.with_context(|| format!("{}; the same command goes on from here", context()))
    };
    replay(&mut backtest)?;
    let plan = destination
        .as_ref()
        .map(|destination| destination.plan(&mut backtest, replay))
        .transpose()?;

    if let Some(folder) = &args.scenarios {
        files::scenarios(&backtest, folder).await?;
    }
    let report = backtest.report();
    backtest.finish();
    files::of_report(&args, &report)?;
    if let Some((destination, plan)) = destination.zip(plan) {
        destination.write(&plan, &report)?;
    } else if files::prints_csv(&args) {
        output::text(&render::csv(&report))?;
    } else {
        let has_details = args.details || args.output.is_wide();
        let text = |screen| report_on_screen(&report, has_details, screen, output::free_rows());
        args.output.print(&report, text)?;
    }

    check_outcomes(&args, &report)
}

/// Fails if a proposal is worse or a query has failed. `--with` and `--load` answer for all autoscalers, and `--with` for each size that
/// it changes, so they also fail for one that is not judged.
fn check_outcomes(args: &Args, report: &Report) -> crate::Result<()> {
    let all = report.rows().len();
    let noun = report.noun();
    let worse = report
        .rows()
        .iter()
        .filter(|row| row.outcome() == Outcome::Worse && !row.is_of_operator())
        .count();
    if worse > 0 {
        return Err(crate::exit::Unexpected(format!(
            "the proposal is worse for {worse} of {all} {noun}; --allow-overload, --allow-cost and --wait set the limits, and \
             --allow-rule accepts a rule by its name"
        ))
        .into());
    }

    match (report.failed_queries(), report.missing_verdicts()) {
        (failed @ 1.., _) => Err(FailedQueries { failed, all, noun }.into()),
        (_, open @ 1..) if !args.with.is_empty() => Err(Untested(format!(
            "the proposal can't be judged for {open} of {all} {noun}"
        ))
        .into()),
        (_, open @ 1..) if args.load.is_some() => Err(Untested(format!(
            "{open} of {all} {noun} could not be judged, so the totals leave out what they need"
        ))
        .into()),
        _ => Ok(()),
    }
}
