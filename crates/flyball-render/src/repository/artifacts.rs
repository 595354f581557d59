//! The `ExternalArtifacts` that an `ArtifactGenerator` of Flux copies from the repository. One is followed if its files lie next to each other as they do here.
//!
//! Source: fluxcd/source-watcher `docs/spec/v1beta1/artifactgenerators.md`.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use flyball_api::json::{items, text};
use flyball_manifest::objects::Object;
use serde_json::Value;

use super::Repository;
use super::release::{Release, Source};
use super::variables::Sought;
use crate::options::Texts;
use crate::patterns::{self, has_wildcard, is_match};
use crate::tree::{self, CHART};

pub(super) const EXTERNAL_ARTIFACT: &str = "ExternalArtifact";
const GENERATOR: &str = "ArtifactGenerator";

pub(super) struct Artifact {
    copies: Vec<Copied>,
    /// Whether it also has files of other sources, or merges or selects some.
    is_mixed: bool,
    /// The paths that it copies, from the root, each on a line.
    paths: String,
}

/// A file or folder.
struct Copied {
    /// Its real path in the repository.
    from: PathBuf,
    /// Its path in the artifact.
    to: PathBuf,
    excluded: Vec<String>,
}

impl Artifact {
    /// The folder of the repository that is at this path of the artifact.
    pub(super) fn folder_at(&self, path: &str) -> Option<PathBuf> {
        let first = self.copies.first().filter(|_| !self.is_mixed)?;
        // Where a path of the artifact is in the repository, if all is laid out as the first copy.
        let in_repository =
            |path: &Path| tree::cleaned(&first.from.join(tree::relative(&first.to, path)));

        let keeps_layout = self
            .copies
            .iter()
            .all(|it| in_repository(&it.to) == it.from);
        let folder = in_repository(&inside_artifact(path));
        (keeps_layout && folder.is_dir()).then_some(folder)
    }

    /// The folder of the chart that it packs.
    pub(super) fn chart(&self) -> Option<PathBuf> {
        let copy = self.copies.iter().find(|it| it.from.join(CHART).exists())?;
        self.folder_at(&copy.to.to_string_lossy())
    }

    /// Whether it has a file or folder of the repository.
    pub(super) fn has(&self, path: &Path) -> bool {
        self.copies.iter().any(|copy| {
            path.strip_prefix(&copy.from).is_ok_and(|below| {
                let below = format!("/{}", below.display());
                let is_excluded = |it: &String| {
                    is_match(
                        &patterns::with_wildcards(&format!("*/{}", it.trim_start_matches("**/"))),
                        &below,
                    )
                };
                !copy.excluded.iter().any(is_excluded)
            })
        })
    }
}

impl Repository {
    /// The artifact of a reference. `None` if the repository has no generator that makes it of its own files.
    pub(super) fn artifact(
        &self,
        reference: &Value,
        release: &Release,
        texts: &Texts,
    ) -> Option<Artifact> {
        let name = text(&reference["name"]);
        let makes_it =
            |generator: &Object| self.copies_for(&generator.value["spec"], name).is_some();
        let generator = self.defined(
            Sought {
                kind: GENERATOR,
                name: None,
                is_wanted: &makes_it,
            },
            release,
            texts,
            &mut BTreeSet::new(),
        )?;
        let spec = &generator["spec"];

        let mut artifact = Artifact {
            copies: Vec::new(),
            is_mixed: false,
            paths: String::new(),
        };
        for copy in items(&self.copies_for(spec, name)?) {
            let (alias, from) = text(&copy["from"]).split_once('/').unwrap_or_default();
            let source = items(&spec["sources"]).find(|it| {
                alias
                    .strip_prefix('@')
                    .is_some_and(|alias| it["alias"] == alias)
            });
            let is_own = source.is_some_and(|it| {
                ["GitRepository", "OCIRepository"].contains(&text(&it["kind"]))
                    && self.is_this_repository(it, release, texts)
            });
            if is_own {
                artifact.paths.extend(["/", from, "\n"]);
            }

            let is_plain = is_own && ["", "Overwrite"].contains(&text(&copy["strategy"]));
            match self.copied(from, copy).filter(|_| is_plain) {
                Some(copied) => artifact.copies.push(copied),
                None => artifact.is_mixed = true,
            }
        }
        (!artifact.paths.is_empty()).then_some(artifact)
    }

    /// Returns the `folder` that was found in an artifact. If there is none, the release gets the reason, and all that the artifact copies.
    pub(super) fn in_artifact(
        &self,
        release: &mut Release,
        artifact: &Artifact,
        folder: Option<PathBuf>,
    ) -> Option<PathBuf> {
        let folder = folder.and_then(|it| self.tree.inside(&it).ok());
        if folder.is_none() {
            let why = "its ArtifactGenerator merges files, or lays them out in another way than the repository";
            release.source = Source::Unknown(why.to_owned(), None);
            self.may_read(release, self.files_named_in(&artifact.paths, &[]));
        }
        folder
    }

    /// The copies of the artifact with this name, if the generator with this `spec` makes it.
    fn copies_for(&self, spec: &Value, name: &str) -> Option<Value> {
        let (_, pattern) = text(&spec["pathPattern"])
            .split_once('/')
            .unwrap_or_default();
        let root = &self.tree.root;

        let folders = patterns::matches(&self.tree, root, &patterns::with_wildcards(pattern));
        folders.iter().find_map(|folder| {
            let steps = pattern.split('/').zip(folder.strip_prefix(root).ok()?);
            let captures = steps.filter(|(step, _)| step.starts_with('{'));
            let filled = captures.fold(spec["artifacts"].to_string(), |all, (capture, step)| {
                all.replace(capture, &step.to_string_lossy())
            });

            let all: Value = serde_json::from_str(&filled).ok()?;
            let found = items(&all).find(|it| text(&it["name"]).to_lowercase() == name)?;
            Some(found["copy"].clone())
        })
    }

    /// `None` if `from` has another wildcard than one for all in a folder.
    fn copied(&self, from: &str, copy: &Value) -> Option<Copied> {
        let contents = from
            .strip_suffix("**")
            .filter(|it| it.is_empty() || it.ends_with('/'));
        let path = Some(contents.unwrap_or(from)).filter(|it| !has_wildcard(it))?;
        let real = self.tree.inside(&self.tree.root.join(path)).ok()?;

        let written = text(&copy["to"]).strip_prefix("@artifact")?;
        let mut to = inside_artifact(written);
        if contents.is_none() && (real.is_dir() || written.ends_with('/')) {
            to.extend(Path::new(path).file_name());
        }
        Some(Copied {
            from: real,
            to,
            excluded: items(&copy["exclude"])
                .map(|it| text(it).to_owned())
                .collect(),
        })
    }
}

fn inside_artifact(path: &str) -> PathBuf {
    tree::cleaned(&Path::new("/").join(path))
}
