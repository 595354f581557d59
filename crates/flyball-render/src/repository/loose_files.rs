//! The files of a named folder that belong to no overlay or chart: which are checked as they are, and which only get a note.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use flyball_manifest::resolve::read::mentions_autoscaler;

use super::Repository;
use super::release::{Release, Source};
use crate::Reading;
use crate::installation::Installation;
use crate::survey::Survey;
use crate::tree;
use crate::unchecked::{Cause, Warning};
use crate::values::Values;

impl Repository {
    /// Adds the manifests that belong to no overlay or chart, and notes on the other files.
    pub(super) fn add_files(
        &self,
        reading: &mut Reading,
        survey: &Survey<'_>,
        rendered: &[Arc<Release>],
        deployed: &[Arc<Release>],
    ) {
        let (tree, options) = (&self.tree, &self.options);
        let files_of = |is_it: fn(&Source) -> bool| -> BTreeSet<_> {
            let own = rendered
                .iter()
                .filter(|it| it.link.is_some() && is_it(&it.source));
            own.flat_map(|it| it.files.iter()).collect()
        };
        let mut used = files_of(|it| matches!(it, Source::Overlay { .. }));
        used.extend(survey.used());
        let mut plain = files_of(|it| matches!(it, Source::Files(_)));

        let governed: BTreeSet<_> = survey
            .kustomizations
            .iter()
            .map(|(folder, _)| folder.as_path())
            .collect();
        let mut unlisted = Vec::new();
        for file in &survey.files {
            let real = file.canonicalize().unwrap_or_default();
            if plain.remove(&real)
                || !used.contains(&real) && !governed.contains(tree::parent(file))
            {
                reading.files.push(tree.path(file));
            } else if !used.contains(&real) && mentions_autoscaler(&options.text(file)) {
                unlisted.push(tree.name(file));
            }
        }
        let outside = plain.into_iter().filter(|it| !it.starts_with(&tree.folder));
        reading.files.extend(outside.map(|it| tree.path(it)));

        // With downloads, kustomize gives its charts their values.
        let of_owners = deployed.iter().filter_map(|it| it.known_values());
        let of_owners: BTreeSet<_> = of_owners.flat_map(Installation::files).collect();
        let is_applied = |file: &PathBuf| {
            of_owners.contains(file) || options.allows_downloads && used.contains(file)
        };
        let others = survey.files.iter().filter(|file| !is_applied(file));
        reading
            .skipped
            .extend(others.filter_map(|file| self.unused_values(survey, file)));

        let templates = survey
            .templates
            .iter()
            .filter(|file| mentions_autoscaler(&options.text(file)));
        let warnings = templates
            .clone()
            .filter_map(|file| Warning::of_source(&tree.name(file), &options.text(file)));
        reading.skipped.extend(warnings);

        reading.notes.extend(survey.notes.iter().cloned());
        for (why, names, advice) in [
            (
                "not checked, because they are templates of other tools",
                templates.map(|file| tree.name(file)).collect(),
                "render them, and pipe the result to `flyball lint -`",
            ),
            (
                "not checked, because no kustomization lists them",
                unlisted,
                "name these files to check them",
            ),
        ] {
            let why = why.to_owned();
            reading
                .unchecked
                .extend(Cause::Shared { why, advice }.of(names));
        }
    }

    /// The warning for a file of values that turns autoscaling on, as one for Terraform or a pipeline does. A chart looks after those
    /// in its own folder, and the user's values take the place of all.
    fn unused_values(&self, survey: &Survey<'_>, file: &Path) -> Option<Warning> {
        let path = file.strip_prefix(&self.tree.folder).ok()?;
        if !path.to_string_lossy().contains("values")
            || self.options.has_values()
            || survey.charts.iter().any(|chart| file.starts_with(chart))
        {
            return None;
        }

        let mut values = Values::default();
        values.add_file(file, &self.options);

        let message = "these values turn autoscaling on, but no chart was rendered with them; \
                       name their chart, and give them with --values";
        values
            .turn_on_autoscaling()
            .then(|| Warning::new(&self.tree.name(file), message))
    }
}
