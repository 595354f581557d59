//! Collects the diffs, patches and files of the advice of `flyball tune`, and writes all of the files or none.

use std::collections::BTreeMap;
use std::mem;

use flyball_advice::Fields;
use flyball_advice::advice::Advice;
use flyball_advice::advice::sizes::{Sizes, UNSEEN};
use flyball_advice::case::backlog::FixedBacklog;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_lint::diff::{ShownDiff, unified_diff};

use super::delivery::{self, Delivery};
use super::sizes::change_of_resources;
use super::{Args, DOUBTED_UNIT, comments};
use crate::exit::Unexpected;
use crate::output;
use crate::scenario_file::{Origin, Source};
use crate::text_file::{self, ChangedFile};

const CONTRADICTED: &str = "the recording contradicts the advice";

const ONLY_READS: &str = "this command does not change a cluster: run the kubectl command above";

/// What becomes of the advice for all sources.
#[derive(Default)]
pub(super) struct Changes {
    /// The fields of the advice.
    set: Fields,
    /// The diffs and patches.
    pub text: String,
    /// The files with their old and new contents.
    files: Vec<ChangedFile>,
    /// Those of a part of the change, whose diffs are in the text already.
    shown: Vec<ChangedFile>,
    /// Why `--write` must not change any file.
    refusal: Option<String>,
    /// What the user should check, also without `--write`.
    pub notes: Vec<String>,
}

impl Changes {
    pub(super) fn new(
        args: &Args,
        sources: &[Source],
        hpa: &HorizontalPodAutoscaler,
        advice: &Advice,
    ) -> crate::Result<Self> {
        let set = &advice.set;
        let obstacle = advice
            .queue
            .as_ref()
            .and_then(|queue| queue.obstacle.clone());
        let mut changes = Self {
            set: set.clone(),
            refusal: advice
                .backlog
                .as_ref()
                .map(FixedBacklog::reason)
                .or(obstacle)
                .or_else(|| advice.harm.clone()),
            ..Self::default()
        };

        for source in sources.iter().filter(|_| !set.is_empty()) {
            let change = delivery::of(&args.scenario, source, hpa, set, args.write)?;
            let refusal = changes.add(args, vec![change], source, args.write)?;

            // A built-in scenario is only there to be looked at.
            let is_expected = matches!(source.origin, Origin::BuiltIn(_));
            if let Some(why) = refusal.as_ref().filter(|_| !args.write && !is_expected) {
                changes
                    .notes
                    .push(format!("--write would write nothing: {why}"));
            }
            changes.refusal = changes.refusal.or(refusal);
        }
        Ok(changes)
    }

    /// Adds the parts of one change. Returns why it can't be written.
    fn add(
        &mut self,
        args: &Args,
        parts: Vec<Delivery>,
        source: &Source,
        wants_file: bool,
    ) -> crate::Result<Option<String>> {
        let mut unplaced = Vec::new();
        let mut commands = Vec::new();
        let mut refusals = Vec::new();

        for part in parts {
            match part {
                Delivery::Unplaced(change) => unplaced.push(*change),
                Delivery::Command(command) => commands.push(command),
                Delivery::Files(files) => {
                    for file in files {
                        self.add_file(file);
                    }

                    let doubt = source.export.unit_doubt.map(|_| DOUBTED_UNIT);
                    let contradiction = source.export.contradiction.as_ref().map(|_| CONTRADICTED);
                    refusals.extend(doubt.or(contradiction).map(str::to_owned));
                }
                Delivery::Unwritten { why, patch } => {
                    self.text.extend(patch.map(|patch| format!("\n{patch}\n")));
                    refusals.push(why);
                }
            }
        }

        if !unplaced.is_empty() {
            let placed = delivery::placed(&args.scenario, &unplaced)?;
            refusals.extend(self.add(args, vec![placed], source, wants_file)?);
        }
        if !commands.is_empty() {
            self.text.extend(["\n", &commands.join(" && "), "\n"]);
            refusals.extend((wants_file && refusals.is_empty()).then(|| ONLY_READS.to_owned()));
        }
        refusals.dedup();
        Ok(Some(refusals.join(". Also, ")).filter(|it| !it.is_empty()))
    }

    /// New sizes are always printed, but only written with their flag, and then all or none.
    pub(super) fn add_sizes(
        &mut self,
        args: &Args,
        hpa: &HorizontalPodAutoscaler,
        source: &Source,
        sizes: &Sizes,
    ) -> crate::Result<()> {
        let is_wanted = args.write && (args.resize || args.lower_minimum);
        let flag = if args.lower_minimum {
            "--lower-minimum"
        } else {
            "--resize"
        };

        let saves = sizes.is_saving();
        let sentences = [
            sizes.notes.clone(),
            sizes.checks.clone(),
            sizes.reasons(),
            Vec::from_iter(saves.then(|| UNSEEN.to_owned())),
        ];
        self.text.push('\n');
        for paragraph in sentences.iter().filter(|it| !it.is_empty()) {
            self.text += &output::screen().paragraph("", &paragraph.join(" "));
        }

        // Smaller pods need the higher maximum, so the autoscaler comes first, and its earlier fields are placed again together with them.
        let mut fields = self.set.clone();
        fields.extend(sizes.fields());
        let mut parts = Vec::new();
        if sizes.changes_pods() {
            parts.push(change_of_resources(
                &args.scenario,
                source,
                hpa,
                sizes,
                is_wanted,
            ));
        }
        let is_placed = matches!(parts[..], [Delivery::Unplaced(_)]) && !self.files.is_empty();
        if !sizes.fields().is_empty() || is_placed {
            parts.insert(
                0,
                delivery::of(&args.scenario, source, hpa, &fields, is_wanted)?,
            );
        }

        let mut refusal = None;
        let without_sizes = self.files.clone();
        if !parts.is_empty() {
            self.shown = mem::take(&mut self.files);
            refusal = self.add(args, parts, source, is_wanted)?;
        }

        if is_wanted {
            self.refusal = self.refusal.take().or(refusal);
        } else if let Some(why) = refusal {
            self.files = without_sizes;
            self.notes
                .push(format!("{flag} would write nothing: {why}"));
        } else if self.files != without_sizes {
            self.files = without_sizes;
            let effect = if sizes.changes_pods() {
                "the pods"
            } else {
                "no pod"
            };
            self.text += "\n";
            self.text += &output::screen().paragraph(
                "",
                &format!("This replaces {effect}, and --write only applies it with {flag}."),
            );
        }
        Ok(())
    }

    fn add_file(&mut self, file: ChangedFile) {
        let name = file.path.display().to_string();
        let shown = self.shown.iter().find(|it| it.path == file.path);
        let old = shown.map_or(&file.old, |it| &it.new);

        if *old != file.new {
            for line in comments::next_to_changes(&unified_diff(&name, old, &file.new, 1)) {
                self.notes.push(format!(
                    "{name}:{line}: check this comment, which is next to a changed value"
                ));
            }

            let diff = ShownDiff::new(&name, old, &file.new);
            self.text.extend(["\n", &diff.text]);
            self.notes.extend(diff.note);
        }
        self.files.push(file);
    }

    /// Writes all files, or fails.
    pub(super) fn write(&self, args: &Args, hpa: &HorizontalPodAutoscaler) -> crate::Result<()> {
        if let Some(why) = self.refusal.as_deref().map(output::harmless) {
            return Err(Unexpected(format!("nothing was written: {why}")).into());
        }
        if self.files.is_empty() {
            return Ok(());
        }

        let hpa = &hpa.metadata;
        // A scenario puts an autoscaler without a namespace into this one.
        let namespace = if hpa.namespace == "default" {
            ""
        } else {
            &hpa.namespace
        };
        let linter = args.scenario.linter()?.only_for(namespace, &hpa.name);
        let report = linter.run(&BTreeMap::new());
        text_file::change_all(&self.files, linter.options())?;

        // The user's next step is to apply the files, which would also apply the `spec.replicas` of a target.
        let findings = report.findings.iter();
        for one in findings.filter(|one| one.rule.id == "replicas-in-manifest") {
            let line = format!("warning: {}: {}; {}", one.file, one.message, one.help);
            output::to_stderr(output::harmless(&line));
        }
        Ok(())
    }
}
