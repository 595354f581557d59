//! `flyball lint --fix`: prints or writes the fixes. `flyball_lint::fix` decides which of them are safe.

use std::fs;
use std::path::Path;

use flyball_lint::fix::Overlay;
use flyball_lint::fix::plan::{Files, Plan, Texts};
use flyball_lint::{Report, Severity, fix};
use flyball_render::sharing::OtherUser;

use super::Linter;
use crate::exit::Context as _;
use crate::{output, text_file};

/// The safe fixes. The others are removed from the findings.
pub(super) fn plan(linter: &Linter, report: &mut Report) -> Plan {
    Plan::new(report, &|file| linter.read(file), linter)
}

impl Files for Linter {
    fn lint(&self, texts: &Texts) -> Report {
        self.run(texts)
    }

    fn compare(&self, texts: &Texts) -> Vec<Overlay> {
        let templates = texts.keys().filter(|file| is_template(file)).map(|file| {
            let why = "the file is the template of a chart".to_owned();
            Overlay::new(file.clone(), vec![file.clone()], Err(why))
        });
        let overlays = self.overlays(texts).into_iter().map(|one| {
            let name = one.overlay;
            let rendered = match (one.before, one.after) {
                (Ok(before), Ok(after)) => Ok([before, after]),
                (Err(why), _) => Err(format!("its effect on {name} is unknown: {why}")),
                (_, Err(why)) => Err(format!("it would break {name}: {why}")),
            };
            Overlay::new(name, one.files, rendered)
        });
        let unnamed = self
            .other_users(texts)
            .into_iter()
            .map(|OtherUser { overlay, file }| {
                let why = format!(
                    "{overlay} uses this file, too; add a patch to your overlay, or name the \
                     base to change all overlays"
                );
                Overlay::new(overlay, vec![file], Err(why))
            });

        templates.chain(overlays).chain(unnamed).collect()
    }
}

/// Whether Helm would render the file, also if it was read as it is.
fn is_template(file: &str) -> bool {
    let path = fs::canonicalize(file).unwrap_or_default();
    let mut folders = path.ancestors().filter(|one| one.ends_with("templates"));
    folders.any(|folder| folder.with_file_name("Chart.yaml").exists())
}

/// Prints what the fixes change, or changes the files.
pub(super) fn carry_out(plan: &Plan, write: bool) -> crate::Result<()> {
    for note in &plan.notes {
        output::to_stderr(output::harmless(note));
    }
    for (file, [old, new]) in &plan.changed {
        let name = output::harmless(file);
        if write && file != "-" {
            text_file::change(Path::new(file), old, new)
                .with_context(|| format!("can't write {name}; the file is unchanged"))?;
            output::to_stderr(format_args!("{name}: changed"));
        } else {
            output::verbatim(&fix::difference(&name, old, new))?;
        }
    }
    Ok(())
}

/// Counts the findings from the severity `least` up that the user has to fix by hand.
pub(super) fn say_what_is_left(report: &Report, least: Severity) {
    let shown = report
        .findings
        .iter()
        .filter(|finding| finding.severity >= least);

    match shown.filter(|finding| finding.fix.is_empty()).count() {
        0 => {}
        1 => output::to_stderr("1 finding has no safe fix; run without --fix to see it"),
        many => output::to_stderr(format_args!(
            "{many} findings have no safe fix; run without --fix to see them"
        )),
    }
}
