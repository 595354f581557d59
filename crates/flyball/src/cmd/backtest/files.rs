//! Writes the files that the flags of `flyball backtest` ask for. It prints nothing.

use std::fs;
use std::path::Path;

use flyball_backtest::suggestion::suggested_patches;
use flyball_backtest::{Backtest, Report, output as render};
use flyball_manifest::yaml;

use super::Args;
use crate::exit::Context as _;
use crate::{output, text_file};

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
    for row in report.rows() {
        if let Some(patch) = row.patch() {
            let file = folder.join(format!("{}.yaml", row.file_name()));
            write(&file, &yaml::write(patch))?;
        }

        // These need a decision of their own, so a loop over the others must not find them.
        for (name, patch) in suggested_patches(row) {
            let folder = folder.join(name);
            fs::create_dir_all(&folder).with_context(|| unwritable(&folder))?;

            let file = folder.join(format!("{}.yaml", row.file_name()));
            write(&file, &yaml::write(patch))?;
        }
    }
    Ok(())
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
