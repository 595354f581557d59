//! Explains autoscalers of a cluster: those that are named, once or again and again, or all of them.

use std::time::Duration;

use flyball_api::selector::Selector;
use flyball_clock::Clock;
use flyball_cluster::internal::{diagnose, selected, summary_scope};
use flyball_cluster::{Cluster, collect};
use flyball_core::release::Release;
use flyball_core::time::Instant;
use flyball_explain::internal::{add_flags, report_without_hpa, row_of_report, summary};
use flyball_explain::{BundleError, Report};
use serde_json::Value;

use super::history::History;
use super::{Args, Unexplained, key};
use crate::exit::UsageError;
use crate::flags::{Lookup, is_scaled_object};
use crate::output;

/// The default sync period of the built-in controller.
const EVERY: Duration = Duration::from_secs(15);

pub(super) async fn run(args: &Args) -> crate::Result<()> {
    let names = args.autoscaler.names()?;
    if names.is_empty() && args.watch {
        return Err(UsageError("--watch needs a name, such as hpa/web".to_owned()).into());
    }

    let cluster = args.cluster.config.connect()?;
    let release = args.choice().of_cluster(&cluster).await?;

    if let Some(to) = args.upgrade_to {
        return super::upgrade::of_cluster(&cluster, release, to, args).await;
    }
    if names.is_empty() {
        let namespace = args.cluster.scope(&cluster, args.all_namespaces);
        return all(&cluster, release, namespace, args).await;
    }

    let lookup = Lookup::new(&cluster, &args.cluster, args.all_namespaces);
    let mut last = Vec::new();
    loop {
        let mut reports = Vec::new();
        for autoscaler in lookup.all(&args.autoscaler).await? {
            if is_scaled_object(&autoscaler) {
                reports.push(with_flags(report_without_hpa(&autoscaler), args));
            } else {
                let history = History::read(args, Some(&key(&autoscaler))).await?;
                let objects = collect::around(&cluster, &autoscaler).await;
                reports.push(report(objects, &history, release, args, args.lists_pods())?);
            }
        }

        // With --watch, print again only when an answer changes.
        let answers: Vec<_> = reports
            .iter()
            .map(|one| without_ages(&one.explanation.answer.text))
            .collect();
        if answers != last {
            last = answers;
            args.print(&reports)?;
        }

        if !args.watch {
            return Ok(());
        }
        Clock::system().sleep(EVERY).await;
    }
}

/// Explains every autoscaler of a namespace, or of the cluster. For the overview, only the rows are kept.
async fn all(
    cluster: &Cluster,
    release: Option<Release>,
    namespace: Option<&str>,
    args: &Args,
) -> crate::Result<()> {
    let is_overview = args.output.is_text() && !args.output.is_wide();
    let history = History::read(args, None).await?;

    let entry = |report| {
        (
            row_of_report(&report),
            (!is_overview).then(|| Box::new(report)),
        )
    };

    let selector = args.selector.clone().unwrap_or_else(Selector::everything);
    // The dead time needs whole pods.
    let found = selected(cluster, namespace, &selector, args.pods, |name, objects| {
        let report = report(objects, &history, release, args, args.pods)
            .inspect_err(|error| {
                let line = format!("hpa/{name} can't be explained: {error}");
                output::to_stderr(output::harmless(&line));
            })
            .ok()?;
        Some(entry(report))
    });
    let found = found.await?;

    let unexplained = found.iter().filter(|one| one.is_none()).count();
    let mut found: Vec<_> = found.into_iter().flatten().collect();
    let alone = collect::without_autoscaler(cluster, namespace).await;
    for scaled in alone.into_iter().filter(|one| args.selects(one)) {
        found.push(entry(with_flags(report_without_hpa(&scaled), args)));
    }

    found.sort_by(|(one, _), (other, _)| one.cmp(other));
    let (rows, reports): (Vec<_>, Vec<_>) = found.into_iter().unzip();
    let reports: Vec<_> = reports.into_iter().flatten().map(|one| *one).collect();

    if !is_overview {
        args.print(&reports)?;
    }
    if args.output.is_text() {
        let scope = summary_scope(cluster, namespace).await;
        let gap = if reports.is_empty() { "" } else { "\n" };
        output::text(&format!(
            "{gap}{}",
            summary(rows, &scope, args.has_details(), output::screen())
        ))?;
    }

    if unexplained > 0 {
        return Err(Unexplained(unexplained).into());
    }
    Ok(())
}

/// Explains the autoscaler that is the first of these objects.
fn report(
    objects: Vec<Value>,
    history: &History,
    release: Option<Release>,
    args: &Args,
    has_pods: bool,
) -> Result<Report, BundleError> {
    let key = objects.first().map(key).ok_or(BundleError::NoAutoscaler)?;
    let mut options = args.options(release, Some(Instant(Clock::system().now_ms())), has_pods);
    options.record = history.newest(&key);
    Ok(with_flags(diagnose(objects, &options)?, args))
}

/// Gives the commands of a report the flags that choose the cluster.
fn with_flags(mut report: Report, args: &Args) -> Report {
    add_flags(&mut report, &args.cluster.config.kubectl_flags());
    report
}

/// The words of an answer without times such as `40 s ago`, which differ at each look.
fn without_ages(answer: &str) -> Vec<String> {
    let mut words = Vec::new();
    for word in answer.split(' ') {
        if word.trim_end_matches(|letter: char| letter.is_ascii_punctuation()) == "ago" {
            words.truncate(words.len().saturating_sub(2));
        }
        words.push(word.to_owned());
    }
    words
}
