//! The release that a command on files means.

use std::path::Path;
use std::slice;
use std::sync::Arc;

use flyball_manifest::objects::Object;

use super::Repository;
use super::fields::Identity;
use super::release::{Release, Source};
use super::roots::of_files;
use crate::Options;
use crate::cluster::{is_autoscaler, listed};
use crate::gitops::APPLICATION;
use crate::kustomization::file_in;
use crate::survey::Survey;
use crate::tree::{self, CHART};

/// Words in the name of a file of values that all installations get.
const COMMON: [&str; 6] = ["base", "common", "default", "defaults", "global", "shared"];

impl Repository {
    /// The objects of the only release in a folder that has a wanted autoscaler, whose `[namespace, name]` the user has given. `None` if there
    /// may be several, or if the folder is an overlay or a chart with an autoscaler, which the user has then chosen.
    pub fn chosen_by_name(
        folder: &Path,
        options: &Options,
        name: [&str; 2],
        is_wanted: &(dyn Fn(&Object) -> bool + Sync),
    ) -> Option<Vec<Object>> {
        let repository = Self::unlisted(&[folder.to_owned()], options)?;
        let tree = &repository.tree;
        let survey = Survey::new(
            tree,
            tree::files_and_templates(slice::from_ref(&tree.folder)),
            options,
        );
        let mut releases = repository.list(&survey, Some(&[name]));
        releases.retain(|it| !it.is_component && repository.may_scale(it));

        let is_named = |it: &Release| {
            it.link.is_none()
                && it.folder.as_ref() == Some(&tree.folder)
                && !matches!(it.source, Source::Files(_))
        };
        let mut own = releases.iter().filter(|it| is_named(it));
        if own.any(|it| {
            repository
                .objects(it)
                .map_or(true, |all| all.iter().any(is_autoscaler))
        }) {
            return None;
        }

        let may_have = |release: &Release| match repository.objects(release) {
            Ok(all) => all.iter().any(|it| is_autoscaler(it) && is_wanted(it)),
            Err(_) => repository.may_have_autoscaler(release, name),
        };
        let found = deployed_first(repository.search_by_name(releases, name, &may_have));

        // The workload of a plain file can be in another folder.
        let first = found
            .first()
            .filter(|it| it.link.is_some() || !matches!(it.source, Source::Files(_)))?;
        let is_certain = found.iter().all(|it| it.is_same_as(first))
            && first
                .installation()
                .is_none_or(|it| it.unresolved.is_empty());
        Some(
            repository
                .objects(first)
                .ok()
                .filter(|_| is_certain)?
                .to_vec(),
        )
    }

    /// The releases from which a command has read an object. The error says why that is not clear.
    pub fn releases_of(&self, object: &Object) -> Result<Vec<Arc<Release>>, String> {
        let identity = Identity::of(&object.whole());
        let file = Path::new(&*object.file).canonicalize().unwrap_or_default();
        let with_it = |mut all: Vec<Arc<Release>>| {
            all.retain(|it| it.files.contains(&file) || object.is_of_template());
            let has_it = |release: &Release| {
                let objects = self.objects(release);
                objects.is_ok_and(|all| all.iter().any(|it| identity.can_be_that_of(it)))
            };
            self.search_by_name(all, [&identity.namespace, &identity.name], &has_it)
        };

        if let Some(named) = with_it(self.named_releases()).into_iter().next() {
            return Ok(vec![named]);
        }

        let mut below = self.releases.clone();
        below.retain(|it| {
            it.chain()
                .any(|link| link.folder.as_ref().is_some_and(|it| self.is_named(it)))
        });
        let found = deployed_first(with_it(below));

        match found.first() {
            // A kustomization that can't be rendered is read file by file.
            None if !object.is_rendered() && file.is_file() && self.is_near(&file) => {
                Ok(vec![named(of_files(&file, vec![file.clone()]))])
            }
            None => Err(format!(
                "it is not known which release has {}; name the root folder of the repository, and choose it with --hpa NAMESPACE/NAME",
                identity.title()
            )),
            Some(first) if found.iter().all(|it| it.is_same_as(first)) => Ok(found),
            Some(_) => {
                let titles = found.iter().map(|it| match &it.namespace {
                    Some(namespace) => format!("{} in the namespace {namespace}", self.title(it)),
                    None => self.title(it),
                });
                let mut titles: Vec<_> = titles.collect();
                titles.sort();
                titles.dedup();
                Err(format!(
                    "{} in {} is deployed by {}; choose one with --hpa NAMESPACE/NAME, or name its folder, file or chart",
                    identity.title(),
                    object.location(""),
                    listed(&titles)
                ))
            }
        }
    }

    fn is_near(&self, file: &Path) -> bool {
        file.starts_with(&self.tree.root) || self.is_named(file)
    }

    /// The files, overlays and charts that the user has named. With values, that is each chart below a named folder.
    pub(super) fn named_releases(&self) -> Vec<Arc<Release>> {
        let mut all = Vec::new();
        for path in &self.named {
            let below = self
                .manifests()
                .iter()
                .filter(|it| it.starts_with(path) && !tree::is_template(it));
            let charts = below
                .clone()
                .filter(|it| it.ends_with(CHART))
                .map(|it| tree::parent(it));
            let charts = charts.filter(|it| it == path || self.flags.has_values());
            all.extend(charts.map(|it| Release {
                doubt: self.other_combination(),
                ..self.of_chart(it, self.flags.clone())
            }));

            if path.is_file() {
                all.push(of_files(path, vec![path.clone()]));
            } else if file_in(path).is_some() {
                all.push(self.of_overlay(path));
            } else {
                let own = below.filter(|it| tree::parent(it) == path);
                all.push(of_files(
                    path,
                    own.flat_map(|it| it.canonicalize()).collect(),
                ));
            }
        }
        all.into_iter().map(named).collect()
    }

    /// A pipeline can combine each cloud with each service, which no file shows. The last file of values is then shared, too.
    fn other_combination(&self) -> Option<String> {
        let given: Vec<_> = self.flags.files().collect();
        let (last, earlier) = given.split_last()?;

        earlier.iter().find_map(|file| {
            let mut others = self
                .manifests()
                .iter()
                .filter(|it| !given.contains(it) && !tree::is_template(it));
            let other = others.find(|it| can_replace(it, file, last))?;
            let [last, other, file] = [last, other, file].map(|it| self.name(it));
            Some(format!(
                "{last} may also be installed with {other} in place of {file}"
            ))
        })
    }

    /// Whether one of its files mentions an autoscaler, or can hide one.
    pub(super) fn may_scale(&self, release: &Release) -> bool {
        let vocabulary = self.vocabulary(release);
        vocabulary.mentions_autoscaler || vocabulary.has_unseen
    }
}

/// Only those that something deploys, if there are any.
fn deployed_first(mut found: Vec<Arc<Release>>) -> Vec<Arc<Release>> {
    if found
        .iter()
        .any(|it| it.link.is_some() && !matches!(it.source, Source::Unknown(..)))
    {
        found.retain(|it| it.link.is_some());
    }
    without_replaced(found)
}

/// In the order of their ids. A later source of an Application replaces the objects of an earlier one.
pub(super) fn without_replaced(mut found: Vec<Arc<Release>>) -> Vec<Arc<Release>> {
    let parent = |it: &Release| it.parent.as_ref().map(|it| it.id.clone());
    found.sort_by(|a, b| b.id.cmp(&a.id));
    found.dedup_by(|a, b| {
        a.is_owned_by(APPLICATION) && a.owner() == b.owner() && parent(a) == parent(b)
    });
    found.reverse();
    found
}

/// Whether the `other` file of values looks like an alternative to this `file`, which is given before the `last` one.
fn can_replace(other: &Path, file: &Path, last: &Path) -> bool {
    let [folder, of_other] = [file, other].map(tree::parent);
    if folder == of_other {
        return !is_common(file) && !is_common(other) && !other.ends_with(CHART);
    }

    other.file_name() == file.file_name()
        && of_other.parent() == folder.parent()
        && !last.starts_with(folder)
        && !folder.join(CHART).exists()
}

fn is_common(file: &Path) -> bool {
    let name = file.file_stem().unwrap_or_default().to_string_lossy();
    name == "values"
        || name
            .split(['-', '_', '.'])
            .any(|word| COMMON.contains(&word))
}

fn named(mut release: Release) -> Arc<Release> {
    release.id.insert_str(0, "named ");
    release.is_named = true;
    Arc::new(release)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_file_of_the_same_kind_is_an_alternative() {
        for (other, file, last, expected) in [
            ("clouds/aws.yaml", "clouds/gcp.yaml", "apps/web.yaml", true),
            (
                "envs/dev/values.yaml",
                "envs/prod/values.yaml",
                "apps/web.yaml",
                true,
            ),
            (
                "envs/dev/values.yaml",
                "envs/prod/values.yaml",
                "envs/prod/web.yaml",
                false,
            ),
            ("envs/dev.yaml", "envs/common.yaml", "envs/prod.yaml", false),
            (
                "web/values.yaml",
                "web/values-aws.yaml",
                "web/values-ha.yaml",
                false,
            ),
            (
                "web/Chart.yaml",
                "web/values-aws.yaml",
                "web/values-ha.yaml",
                false,
            ),
        ] {
            let [other, file, last] = [other, file, last].map(Path::new);
            assert_eq!(
                can_replace(other, file, last),
                expected,
                "{}",
                other.display()
            );
        }
    }
}
