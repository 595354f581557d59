//! Explains autoscalers of a cluster that are named, once or again and again.

use std::time::Duration;

use flyball_clock::Clock;
use flyball_cluster::collect;
use flyball_cluster::internal::diagnose;
use flyball_core::release::Release;
use flyball_core::time::Instant;
use flyball_explain::internal::{add_flags, report_without_hpa};
use flyball_explain::{BundleError, Report};
use serde_json::Value;

use super::history::History;
use super::{Args, key};
use crate::flags::{Lookup, is_scaled_object};

/// The default sync period of the built-in controller.
pub(super) const EVERY: Duration = Duration::from_secs(15);

pub(super) async fn run(args: &Args) -> crate::Result<()> {
    let names = args.autoscaler.names()?;
    let cluster = args.cluster.config.connect()?;
    let release = args.choice().of_cluster(&cluster).await?;

    if let Some(to) = args.upgrade_to {
        return super::upgrade::of_cluster(&cluster, release, to, args).await;
    }
    if names.is_empty() {
        return super::all::run(&cluster, release, args).await;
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

/// Explains the autoscaler that is the first of these objects.
pub(super) fn report(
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
pub(super) fn with_flags(mut report: Report, args: &Args) -> Report {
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
