//! Writes the files that the flags of `flyball backtest` ask for. It prints nothing.

use std::fs;
use std::path::Path;

use flyball_backtest::offer::{OfferedAutoscaler, STEPS};
use flyball_backtest::patches::Patches;
use flyball_backtest::{Backtest, Outcome, Report, output as render};
use flyball_manifest::yaml;
use serde_json::Value;

use super::Args;
use crate::exit::Context as _;
use crate::{output, text_file};

/// The first line of each patch. A file without it is never removed.
const OWN_PATCH: &str =
    "# Written by flyball backtest. A later run replaces or removes this file.\n";
const PRIVATE_PATCH: &str = "# It has all triggers, with any credentials that are in them.\n";

/// Makes the folders, and fails now if a file can't be written after a long run.
pub(super) fn prepare(args: &Args) -> crate::Result<()> {
    for folder in [&args.patches, &args.scenarios].into_iter().flatten() {
        fs::create_dir_all(folder).with_context(|| unwritable(folder))?;
    }
    for file in [&args.report, &args.csv].into_iter().flatten() {
        let folder = file.parent().filter(|it| !it.as_os_str().is_empty());
        folder
            .map(fs::metadata)
            .transpose()
            .with_context(|| unwritable(file))?;
    }
    Ok(())
}

pub(super) async fn scenarios(backtest: &Backtest, folder: &Path) -> crate::Result<()> {
    let all = backtest.scenarios(|row, scenario| {
        let file = folder.join(format!("{}.json", row.file_name()));
        let scenario = scenario.map_err(crate::exit::Unexpected);
        write(
            &file,
            &format!("{}\n", scenario.with_context(|| unwritable(&file))?),
        )
    });
    all.await
}

pub(super) fn of_report(args: &Args, report: &Report) -> crate::Result<()> {
    if let Some(file) = &args.report {
        write(file, &render::html(report))?;
    }
    if let Some(file) = args.csv.as_ref().filter(|_| !prints_csv(args)) {
        write(file, &render::csv(report))?;
    }
    let Some(folder) = &args.patches else {
        return Ok(());
    };

    // Without a replay, this run can't say that earlier advice is wrong.
    let judged = report.rows().iter();
    for row in judged.filter(|row| row.outcome() != Outcome::Unknown) {
        let name = format!("{}.yaml", row.file_name());
        match row.private_patch() {
            Some(patch) => write_private_patch(&folder.join(&name), patch)?,
            None => replace_patch(folder, &name, row.patch())?,
        }

        // These need a decision of their own, so a loop over the others must not find them.
        let sizes = folder.join("sizes");
        let patches = row.patches();
        let [first, second] =
            ["1-autoscaler", "2-workload"].map(|it| format!("{}.{it}.yaml", row.file_name()));
        match patches.and_then(Patches::autoscaler) {
            Some((patch, true)) => {
                fs::create_dir_all(&sizes).with_context(|| unwritable(&sizes))?;
                write_private_patch(&sizes.join(first), patch)?;
            }
            public => replace_patch(&sizes, &first, public.map(|(patch, _)| patch))?,
        }
        replace_patch(&sizes, &second, patches.and_then(Patches::workload))?;

        replace_offer(&folder.join("offers"), &name, row.offer())?;

        // Earlier releases wrote one part into each of these, which can do harm together with this result.
        for outdated in ["minimums", "requests"] {
            replace_patch(&folder.join(outdated), &name, None)?;
        }
    }
    Ok(())
}

fn replace_patch(folder: &Path, name: &str, patch: Option<&Value>) -> crate::Result<()> {
    replace(folder, name, patch.map(yaml::write))
}

/// An offer is a whole manifest, after the steps that apply it safely.
fn replace_offer(
    folder: &Path,
    name: &str,
    offer: Option<&OfferedAutoscaler>,
) -> crate::Result<()> {
    let text = offer.map(|offer| {
        let steps = STEPS
            .iter()
            .zip(1..)
            .map(|(step, number)| format!("# {number}. {step}\n"));
        steps.chain([yaml::write(&offer.manifest)]).collect()
    });
    replace(folder, name, text)
}

/// Without a `text`, it removes the file of an earlier run.
fn replace(folder: &Path, name: &str, text: Option<String>) -> crate::Result<()> {
    let file = folder.join(name);
    if let Some(text) = text {
        fs::create_dir_all(folder).with_context(|| unwritable(folder))?;
        return write(&file, &format!("{OWN_PATCH}{text}"));
    }

    // Git on Windows can have changed the line ends.
    if fs::read(&file).is_ok_and(|text| text.starts_with(OWN_PATCH.trim_end().as_bytes())) {
        let stays = || {
            format!(
                "{} has advice that no longer holds, and can't be removed",
                file.display()
            )
        };
        fs::remove_file(&file).with_context(|| output::harmless(&stays()))?;
    }
    Ok(())
}

fn write_private_patch(file: &Path, patch: &Value) -> crate::Result<()> {
    let text = format!("{OWN_PATCH}{PRIVATE_PATCH}{}", yaml::write(patch));
    text_file::write_private(file, text.as_bytes()).with_context(|| unwritable(file))
}

pub(super) fn prints_csv(args: &Args) -> bool {
    args.csv
        .as_ref()
        .is_some_and(|file| file.as_os_str() == "-")
}

fn write(file: &Path, text: &str) -> crate::Result<()> {
    text_file::write(file, text.as_bytes()).with_context(|| unwritable(file))
}

fn unwritable(path: &Path) -> String {
    output::harmless(&format!("{} can't be written", path.display()))
}
