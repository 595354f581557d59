//! `flyball backtest`: finds the autoscalers and Prometheus, shows the progress, and prints the report. The work is in
//! `flyball-backtest`.

mod files;
mod flags;

use std::collections::BTreeSet;

use flyball_backtest::internal::report_on_screen;
use flyball_backtest::{Backtest, Outcome, Report, Subject, cluster, output as render};
use flyball_clock::Clock;
use flyball_cluster::Cluster;
use serde_json::Value;
use thiserror::Error;
use tokio::runtime::Handle;

pub(crate) use self::flags::Args;
use crate::exit::Context as _;
use crate::flags::{is_in, metadata};
use crate::{output, progress};

/// There is nothing to say about the autoscalers that were asked for.
#[derive(Debug, Error)]
#[error("{0}")]
pub(crate) struct Untested(String);

crate::exit::exit_code!(Object: Untested);

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    let clock = Clock::system();
    // Refuse wrong flags before anything is read or written.
    args.options(&clock, "")?;
    files::prepare(&args)?;

    let has_files = !args.files.paths().is_empty();
    let needs_cluster = !has_files || !args.prometheus.is_direct();
    let live = needs_cluster
        .then(|| args.cluster.config.connect())
        .transpose()?;
    let subjects = subjects(&args, live.as_ref()).await?;
    let (client, address) = args.prometheus.connect(live.as_ref(), &clock).await?;

    let server = live.as_ref().map(|live| live.transport().server());
    let choice = args.render.choice(args.profile);
    let profile = choice.scenario_profile(match &live {
        Some(live) => choice.of_cluster(live).await?,
        None => choice.release(None)?,
    });
    let mut options = args.options(&clock, &format!("{server:?} {address} {profile:?}"))?;
    options.profile = profile.map(str::to_owned);

    let all = subjects.len();
    let context = || output::harmless(&address);
    let begun = Backtest::begin(subjects, client, live, options).await;
    let mut backtest = begun.with_context(context)?;
    let runtime = Handle::current();

    let unread = backtest.unread();
    if unread < all {
        let done = all - unread;
        output::to_stderr(format_args!(
            "going on with an interrupted run: {done} of {all} autoscalers are done"
        ));
    }

    let replayed = progress::watch("replayed", unread, |done| {
        runtime.block_on(backtest.replay(done))
    });
    let again = || format!("{}; the same command goes on from here", context());
    replayed.with_context(again)?;

    let searched = progress::watch("searched at most", backtest.unsearched(), |done| {
        runtime.block_on(backtest.search(&clock, args.search_time, done))
    });
    searched.with_context(again)?;

    if let Some(folder) = &args.scenarios {
        files::scenarios(&backtest, folder).await?;
    }
    let report = backtest.report();
    files::of_report(&args, &report)?;
    if files::prints_csv(&args) {
        output::text(&render::csv(&report))?;
    } else {
        let text = |screen| report_on_screen(&report, args.output.is_wide(), screen);
        args.output.print(&report, text)?;
    }

    if args.with.is_empty() {
        Ok(())
    } else {
        verdict(&report)
    }
}

async fn subjects(args: &Args, live: Option<&Cluster>) -> crate::Result<Vec<Subject>> {
    let paths = args.files.paths();
    let names = args.names.names()?;
    let namespace = args.cluster.namespace.as_deref();
    let live = live.filter(|_| paths.is_empty());
    let default = match live {
        Some(live) if !args.all_namespaces => args.cluster.namespace(live),
        _ => namespace.unwrap_or("default"),
    };

    let mut proposal = Vec::new();
    if !args.with.is_empty() {
        proposal = crate::manifest_files::objects(&args.with, &args.render)?;
    }

    let mut objects = Vec::new();
    if let Some(live) = live {
        for scope in scopes(args, &proposal, default) {
            let skipped = |resource: &str, why| {
                output::to_stderr(format_args!("note: {resource} can't be read: {why}"));
            };
            objects.extend(cluster::objects(live, scope, skipped).await?);
        }
    } else {
        objects = crate::manifest_files::objects(paths, &args.render)?;
        objects.retain(|object| args.all_namespaces || is_in(object, namespace));
    }

    let mut subjects = if args.with.is_empty() {
        Subject::all(&objects, default)
    } else {
        Subject::proposed(&objects, &proposal, default)
    };

    let place = if live.is_some() {
        "the cluster"
    } else {
        "the files"
    };
    // A name that matches nothing is an error.
    let all: Vec<_> = subjects.iter().flat_map(with_alias).collect();
    for name in &names {
        name.among(&all.iter().collect::<Vec<_>>(), None, place)?;
    }
    let is_named = |one: &Value| names.iter().any(|name| name.matches(one));
    subjects.retain(|one| names.is_empty() || with_alias(one).iter().any(is_named));

    if subjects.is_empty() {
        return Err(Untested(match live {
            _ if !args.with.is_empty() => {
                "the files of --with change no autoscaler, and no target of one".to_owned()
            }
            Some(_) if !args.all_namespaces => {
                format!("there is no autoscaler in the namespace {default}: -A looks in all")
            }
            _ => format!("there is no autoscaler in {place}"),
        })
        .into());
    }
    Ok(subjects)
}

/// The HPA, and for a KEDA HPA one with the name of its ScaledObject, which the table shows.
fn with_alias(subject: &Subject) -> Vec<Value> {
    let hpa = subject.autoscaler();
    let namespace = subject.namespace();
    let owner = hpa.pointer("/metadata/ownerReferences/0/name");
    let alias =
        owner.map(|name| serde_json::json!({"metadata": {"name": name, "namespace": namespace}}));
    [hpa.clone()].into_iter().chain(alias).collect()
}

/// The namespaces to read; `None` means all. A proposal names its own.
fn scopes<'s>(args: &Args, proposal: &'s [Value], default: &'s str) -> BTreeSet<Option<&'s str>> {
    if args.all_namespaces {
        return BTreeSet::from([None]);
    }
    let own = proposal.iter().map(|object| metadata(object, "namespace"));
    let own = own.map(|namespace| {
        if namespace.is_empty() {
            default
        } else {
            namespace
        }
    });
    own.chain(proposal.is_empty().then_some(default))
        .map(Some)
        .collect()
}

/// Fails unless each proposal is acceptable.
fn verdict(report: &Report) -> crate::Result<()> {
    let count = |outcome| {
        report
            .rows()
            .iter()
            .filter(|row| row.outcome() == outcome)
            .count()
    };
    let all = report.rows().len();
    let worse = count(Outcome::Worse);
    if worse > 0 {
        return Err(crate::exit::Unexpected(format!(
            "the proposal is worse for {worse} of {all} autoscalers; --allow-overload and \
             --allow-cost set the limits"
        ))
        .into());
    }
    let open = all - count(Outcome::Acceptable);
    if open > 0 {
        return Err(Untested(format!(
            "the proposal can't be judged for {open} of {all} autoscalers"
        ))
        .into());
    }
    Ok(())
}
