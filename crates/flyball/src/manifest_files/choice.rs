//! The manifests of one cluster, for commands that need exactly one. It never mixes overlays, and never guesses which one is meant.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use flyball_advice::selection::is_selected;
use flyball_manifest::objects::{Contents, Object};
use flyball_manifest::resolve::read::{keep_complete, mentions_autoscaler, why_incomplete};
use flyball_render::Reading;
use flyball_render::cluster::{Cluster, is_autoscaler, title};
use flyball_render::repository::Repository;
use flyball_render::unchecked::Warning;

use super::{RenderArgs, may_be_input, notes, read};
use crate::exit::{NoAutoscaler, UsageError};
use crate::flags::names::{Name, autoscaler_name};
use crate::output::harmless;

/// The folders or names that an error lists.
const SHOWN: usize = 40;

/// A part of what is deployed.
#[derive(Debug)]
pub(crate) enum Input {
    /// A file that belongs to no overlay or chart, or a path that is no file. It has not been read.
    File(PathBuf),
    /// The objects of an overlay or chart.
    Rendered(Vec<Object>),
}

/// What these paths deploy, rendered objects first. `hpa` is the value of `--hpa`. Notes are printed.
///
/// # Errors
/// There are several overlays or charts with autoscalers, or the only one could not be rendered.
pub(crate) fn of_one_cluster(
    paths: &[PathBuf],
    render: &RenderArgs,
    hpa: Option<&str>,
) -> crate::Result<Vec<Input>> {
    let options = render.options();
    let name = hpa.map(Name::parse).transpose()?;
    let is_wanted = |one: &Object| {
        hpa.zip(name.as_ref()).is_none_or(|(wanted, name)| {
            is_selected(one.namespace(), one.name(), autoscaler_name(wanted))
                || name.can_mean(&one.whole())
        })
    };
    // A name can choose among the releases of a folder.
    if let ([folder], Some(hpa)) = (paths, hpa.map(autoscaler_name))
        && folder.is_dir()
        && !options.has_values()
        && let name = hpa.rsplit_once('/').unwrap_or(("", hpa)).into()
        && let Some(mut objects) = Repository::chosen_by_name(folder, &options, name, &is_wanted)
    {
        notes(&keep_complete(&mut objects));
        return Ok(vec![Input::Rendered(objects)]);
    }

    let mut reading = Reading::new(paths, &options, &|_| false);
    let is_own =
        |cluster: &Cluster| cluster.is_named && (cluster.has_autoscaler() || cluster.lacks_objects);
    // Naming a kustomization or chart chooses it, whatever else is in its folder.
    let has_chosen = reading.clusters.iter().any(is_own);

    let own: Vec<_> = reading
        .clusters
        .iter()
        .filter(|one| is_own(one))
        .map(|one| PathBuf::from(&one.name))
        .collect();
    reading
        .clusters
        .retain(|cluster| cluster.is_named || !has_chosen);

    let is_beside_own =
        |file: &mut PathBuf| !paths.contains(file) && own.iter().any(|own| file.starts_with(own));
    let beside: Vec<_> = reading.files.extract_if(.., is_beside_own).collect();
    for folder in plain_folders(beside.iter()).folders {
        reading.notes.push(format!(
            "the autoscalers in the plain files of {} are left out, because you have \
             named a chart or kustomization; name these files to use them",
            folder.display()
        ));
    }

    reading.files.retain(|file| {
        paths.contains(file) || read(file).map_or(true, |bytes| may_be_input(&bytes))
    });
    let found = reading.files.iter().filter(|file| !paths.contains(file));
    let plain = plain_folders(found);
    let is_candidate = |cluster: &&Cluster| cluster.has_autoscaler() || cluster.lacks_objects;
    let candidates: Vec<_> = reading.clusters.iter().filter(is_candidate).collect();
    if candidates.len() + usize::from(!plain.folders.is_empty()) > 1 || plain.has_versions {
        let autoscalers = candidates
            .iter()
            .flat_map(|it| it.groups.iter().flatten())
            .filter(|it| is_autoscaler(it));
        let names: BTreeSet<_> = autoscalers.map(Object::name).collect();
        if let Some(name) = name.as_ref().filter(|it| {
            !names.contains(&*it.name) && !names.is_empty() && plain.folders.is_empty()
        }) {
            notes(reading.all_notes());
            return Err(unknown_name(&name.name, &names).into());
        }

        let names = candidates.iter().map(|cluster| match title(cluster) {
            title if title == cluster.name => title,
            title => format!("{title}; choose it with --hpa NAMESPACE/NAME"),
        });
        return Err(several(names.collect(), &plain.folders).into());
    }

    notes(reading.all_notes());
    if let Some(unknown) = candidates.iter().find(|cluster| !is_usable(cluster)) {
        let name = harmless(&unknown.name);
        return Err(UsageError(format!(
            "it is not known what {name} deploys: see the note above, or name single files"
        ))
        .into());
    }

    let has_no_autoscaler = !reading.clusters.is_empty()
        && candidates.is_empty()
        && plain.folders.is_empty()
        && !reading.files.iter().any(|file| paths.contains(file));
    let is_mentioned = |file: &PathBuf| {
        read(file).map_or(true, |it| {
            mentions_autoscaler(&String::from_utf8_lossy(&it))
        })
    };
    if let Some(Warning { path, message }) = reading.first_skipped()
        && candidates.is_empty()
        && !reading
            .files
            .iter()
            .any(|file| paths.contains(file) || is_mentioned(file))
    {
        return Err(NoAutoscaler(harmless(&format!("{path}: {message}"))).into());
    }

    let unreadable: Vec<_> = reading.unreadable().into_iter().cloned().collect();
    let clusters = reading
        .clusters
        .into_iter()
        .filter(|one| one.is_named || one.has_autoscaler());
    let rendered = clusters.map(|cluster| {
        let mut objects = cluster.groups.concat();
        notes(&keep_complete(&mut objects));
        Input::Rendered(objects)
    });
    let files = reading.files.into_iter().chain(unreadable).map(Input::File);
    let mut inputs: Vec<_> = rendered.chain(files).collect();

    if has_no_autoscaler || inputs.is_empty() && !super::files(paths).is_empty() {
        // There are manifests, but none that deploys an autoscaler.
        inputs.push(Input::Rendered(Vec::new()));
    }
    Ok(inputs)
}

/// The folders of plain files with autoscalers.
#[derive(Default)]
struct Plain {
    folders: BTreeSet<PathBuf>,
    /// Whether two folders have the same autoscaler, so that they are for different clusters.
    has_versions: bool,
}

fn plain_folders<'f>(files: impl Iterator<Item = &'f PathBuf>) -> Plain {
    let mut plain = Plain::default();
    let mut seen = BTreeMap::new();
    for file in files {
        let bytes = read(file).unwrap_or_default();
        if !mentions_autoscaler(&String::from_utf8_lossy(&bytes)) {
            continue;
        }

        let folder = file.parent().unwrap_or(file);
        let objects = Contents::read("", &bytes).objects;
        for object in objects
            .iter()
            .filter(|one| is_autoscaler(one) && why_incomplete(&one.value).is_none())
        {
            let name = (
                object.kind.clone(),
                object.namespace().to_owned(),
                object.name().to_owned(),
            );
            plain.has_versions |= *seen.entry(name).or_insert(folder) != folder;
            plain.folders.insert(folder.to_owned());
        }
    }
    plain
}

/// Files that were not rendered can be used if no patch changes them, and their names work without a namespace or a prefix.
fn is_usable(cluster: &Cluster) -> bool {
    let mut seen = BTreeSet::new();
    let mut objects = cluster
        .groups
        .iter()
        .flatten()
        .filter(|one| one.kind != "LimitRange");
    !cluster.lacks_objects
        && (cluster.groups.len() == 1
            || objects.all(|one| seen.insert((&one.kind, one.namespace(), one.name())))
                && has_targets(cluster))
}

/// An autoscaler of an overlay may name its target as the overlay would rename it.
fn has_targets(cluster: &Cluster) -> bool {
    let objects = || cluster.groups.iter().flatten();
    let others = objects().filter(|one| !is_autoscaler(one));
    let names: BTreeSet<_> = others.map(Object::name).collect();
    let mut targets =
        objects().filter_map(|one| one.value["spec"]["scaleTargetRef"]["name"].as_str());
    targets.all(|name| names.contains(name))
}

fn unknown_name(name: &str, known: &BTreeSet<&str>) -> UsageError {
    let known: Vec<_> = known.iter().copied().take(SHOWN).collect();
    UsageError(harmless(&format!(
        "no release that could be rendered has an autoscaler {name}; they have {}",
        known.join(", ")
    )))
}

fn several(mut names: Vec<String>, plain: &BTreeSet<PathBuf>) -> UsageError {
    let all = names.iter().map(PathBuf::from).chain(plain.iter().cloned());
    let all: Vec<_> = all.collect();
    let parents: BTreeSet<_> = all.iter().flat_map(|one| one.ancestors().skip(1)).collect();
    let rendered: BTreeSet<_> = names.iter().map(PathBuf::from).collect();
    names.extend(plain.iter().map(|folder| {
        // Naming such a folder would lead to this question again.
        let has_others = parents.contains(folder.as_path()) || rendered.contains(folder);
        let advice = if has_others { " (name its files)" } else { "" };
        format!("{}{advice}", folder.display())
    }));

    let mut lines = vec![format!(
        "{} folders have autoscalers, and each can be for another cluster. Name one of them:",
        names.len()
    )];
    lines.extend(
        names
            .iter()
            .take(SHOWN)
            .map(|name| format!("  {}", harmless(name))),
    );
    if names.len() > SHOWN {
        lines.push(format!("  and {} more", names.len() - SHOWN));
    }
    UsageError(lines.join("\n"))
}
