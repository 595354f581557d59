//! Explains autoscalers in files: manifests, bundles, and what kubectl printed. It connects to no cluster.

use flyball_explain::input::bundle::{Bundle, BundleError};
use flyball_explain::input::files;
use flyball_explain::print::summary::row_of_report;
use flyball_explain::print::table::Table;
use flyball_explain::report::Report;
use flyball_explain::report::activity::add_activity_of_bundle;
use flyball_explain::report::scaled_object::report_of_scaled_object;
use serde_json::Value;

use super::history::History;
use super::{Args, key};
use crate::exit::UsageError;
use crate::{flags, manifest_files, output};

pub(super) async fn run(args: &Args) -> crate::Result<()> {
    let mut objects = manifest_files::objects(args.files.paths(), &args.render)?;
    let (mut stopped, notes) = files::resolve(&mut objects, |scaled| {
        Some((scaled.clone(), report_of_scaled_object(scaled)?))
    });
    manifest_files::notes(&notes);
    let bundle = Bundle::of_files(objects);

    let names = args.autoscaler.names()?;
    stopped.retain(|(scaled, _)| {
        let is_wanted = names.is_empty() || names.iter().any(|name| name.can_mean(scaled));
        is_wanted && args.selects(scaled) && flags::is_in(scaled, args.named_namespace())
    });
    let wanted = match wanted(&bundle, args) {
        Err(_) if names.len() == 1 && !stopped.is_empty() => Vec::new(),
        wanted => wanted?,
    };

    let release = args.choice().release(bundle.minor_version())?;
    if let Some(to) = args.upgrade_to.filter(|_| !wanted.is_empty()) {
        return super::upgrade::of_files(&bundle, &wanted, release, to, args);
    }

    if wanted.is_empty() && stopped.is_empty() {
        if let Some(selector) = &args.selector {
            return Err(UsageError(format!(
                "no autoscaler in the files has the labels {selector}"
            ))
            .into());
        }
        return Err(BundleError::NoAutoscaler.into());
    }

    let only = wanted.first().filter(|_| wanted.len() == 1);
    let history = History::read(args, only.map(String::as_str)).await?;
    let mut options = args.options(release, args.at, args.lists_pods());
    add_activity_of_bundle(&mut options, &bundle);
    flyball_lint::add_findings(&bundle, &mut options);

    let mut reports = Vec::new();
    for key in &wanted {
        options.record = history.newest(key);
        reports.push(Report::new(&bundle, key, &options)?);
    }
    reports.extend(stopped.into_iter().map(|(_, report)| report));

    let is_overview = args.all_namespaces && names.is_empty();
    if !is_overview || args.pods || args.prints_all_reports() {
        return args.print(&reports);
    }

    let rows = reports.iter().map(row_of_report).collect();
    let table = Table::of_files(rows, &bundle, args.output.listing(args.details));
    Ok(output::text(
        &table.first_screen(output::visible_rows(), output::screen()),
    )?)
}

fn is_autoscaler(object: &Value) -> bool {
    object["kind"] == "HorizontalPodAutoscaler"
}

/// The autoscalers that are named; else the one that a bundle was made for; else all.
fn wanted(bundle: &Bundle, args: &Args) -> crate::Result<Vec<String>> {
    let all: Vec<_> = bundle.objects().filter(|one| is_autoscaler(one)).collect();
    let names = args.autoscaler.names()?;
    let namespace = args.named_namespace();
    let mut wanted = Vec::new();
    for name in &names {
        let found = name.among(&all, namespace, "the files")?;
        wanted.extend(found.into_iter().map(key));
    }
    if names.is_empty() {
        let mut here = all
            .into_iter()
            .filter(|one| flags::is_in(one, namespace) && args.selects(one));
        match bundle.subject() {
            Some(name) => wanted.extend(here.find(|one| one["metadata"]["name"] == name).map(key)),
            None => wanted.extend(here.map(key)),
        }
    }
    Ok(wanted)
}
