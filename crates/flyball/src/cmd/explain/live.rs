//! Explains autoscalers of a cluster that are named, once or again and again.

use flyball_cluster::collect::reader::Reader;
use flyball_cluster::diagnosis::diagnose;
use flyball_core::release::Release;
use flyball_explain::input::bundle::BundleError;
use flyball_explain::print::brief::add_flags;
use flyball_explain::report::scaled_object::report_without_hpa;
use flyball_explain::report::{Options, Report};
use serde_json::Value;

use super::history::History;
use super::{Args, key, watch};
use crate::flags::{Lookup, is_scaled_object};
use crate::progress::while_reading;

pub(super) async fn run(args: &Args) -> crate::Result<()> {
    let names = args.autoscaler.names()?;
    let cluster = args.timeout.connect(&args.cluster.config).await?;
    let release = args.choice().of_cluster(&cluster)?;

    if let Some(to) = args.upgrade_to {
        return super::upgrade::of_cluster(&cluster, release, to, args).await;
    }
    if names.is_empty() {
        return super::all::run(&cluster, release, args).await;
    }

    let lookup = Lookup::new(&cluster, &args.cluster, args.all_namespaces);
    let read = async |reader: &mut Reader| read(&lookup, reader, release, args).await;
    if !args.watch {
        let reports = while_reading(&cluster, read(&mut Reader::new(&cluster))).await?;
        args.print(&reports)?;
        return Ok(());
    }

    // An answer is printed again when it has changed, and after an error.
    let mut printed = Vec::new();
    let show = |reports: Option<Vec<Report>>| {
        let all = reports.iter().flatten();
        let answers: Vec<_> = all
            .map(|one| without_ages(&one.explanation.answer.text))
            .collect();

        if let Some(reports) = reports.filter(|_| answers != printed) {
            args.print(&reports)?;
        }
        printed = answers;
        Ok(())
    };
    watch::repeat(&cluster, read, show).await
}

/// Reads all named autoscalers together, so that they wait for a slow API only once.
async fn read(
    lookup: &Lookup<'_>,
    reader: &mut Reader,
    release: Option<Release>,
    args: &Args,
) -> crate::Result<Vec<Report>> {
    let named = lookup.all(&args.autoscaler).await?;
    let hpas: Vec<_> = named
        .iter()
        .filter(|one| !is_scaled_object(one))
        .cloned()
        .collect();
    let collected = reader.named(&hpas).await;

    let mut of_hpas = collected.each();
    let mut reports = Vec::new();
    for autoscaler in &named {
        if is_scaled_object(autoscaler) {
            reports.push(with_flags(report_without_hpa(autoscaler), args));
        } else if let Some(objects) = of_hpas.next() {
            let history = History::read(args, Some(&key(autoscaler))).await?;
            let options = args.options(release, Some(collected.read_at()), args.lists_pods());
            reports.push(report(objects, &history, options, args)?);
        }
    }
    Ok(reports)
}

/// Explains the autoscaler that is the first of these objects.
pub(super) fn report(
    objects: Vec<Value>,
    history: &History,
    mut options: Options,
    args: &Args,
) -> Result<Report, BundleError> {
    let key = objects.first().map(key).ok_or(BundleError::NoAutoscaler)?;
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
