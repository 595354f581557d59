//! `flyball lint --fix`: prints or writes the fixes. `flyball_lint::fix` decides which of them are safe.

use std::fs;

use flyball_lint::diff::ShownDiff;
use flyball_lint::fix::plan::{Files, Plan, SideEffect, Texts};
use flyball_lint::{Report, Severity};
use flyball_manifest::change::Change;
use serde_json::Value;

use super::Linter;
use crate::text_file::ChangedFile;
use crate::{manifest_files, output, text_file};

/// The safe fixes. The others are removed from the findings.
pub(super) fn plan(linter: &Linter, report: &mut Report) -> Plan {
    Plan::new(report, &|file| linter.read(file), linter)
}

impl Files for Linter {
    fn lint(&self, texts: &Texts) -> Report {
        self.run(texts)
    }

    fn side_effects(
        &self,
        texts: &Texts,
        changes: &[Change],
        check: &(dyn Fn(&Value) -> Option<String> + Sync),
    ) -> Vec<SideEffect> {
        let repositories = self.repositories();
        let all = repositories.iter();
        let objections = all.flat_map(|it| it.objections(texts, changes, &|_, after| check(after)));

        let effects = objections.map(|objection| {
            let is_meant = |name: &&String| {
                fs::canonicalize(name).is_ok_and(|real| objection.files.contains(&real))
            };
            SideEffect {
                files: texts.keys().filter(is_meant).cloned().collect(),
                why: objection.why,
                object: objection.object,
            }
        });
        effects.collect()
    }
}

/// Prints what the fixes change, or changes the files.
pub(super) fn carry_out(plan: &Plan, linter: &Linter, write: bool) -> crate::Result<()> {
    for note in &plan.notes {
        output::to_stderr(output::harmless(note));
    }

    let files = plan.changed.iter().map(|(file, [old, new])| ChangedFile {
        path: file.into(),
        old: old.clone(),
        new: new.clone(),
    });
    let (written, printed): (Vec<_>, Vec<_>) =
        files.partition(|it| write && it.path.as_os_str() != "-");
    let name = |file: &ChangedFile| output::harmless(&file.path.to_string_lossy());

    text_file::change_all(&written, linter.options())?;
    for file in &written {
        output::to_stderr(format_args!("{}: changed", name(file)));
    }
    for file in &printed {
        let shown = ShownDiff::new(&name(file), &file.old, &file.new);
        output::verbatim(&shown.text)?;
        manifest_files::notes(&shown.note);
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
