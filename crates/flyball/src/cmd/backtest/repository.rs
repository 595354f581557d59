//! Opens the GitOps repository of `--write` or `--with`, and finds what that of `--with` proposes.

use std::path::{Path, PathBuf};

use flyball_backtest::subject::Subject;
use flyball_cluster::client::Cluster;
use flyball_cluster::deployers::deployers;
use flyball_render::repository::Repository;
use flyball_render::repository::proposal::POLICIES;
use serde_json::Value;

use super::{Args, Untested};
use crate::exit::UsageError;
use crate::flags::metadata;
use crate::{manifest_files, output};

/// The Applications, Kustomizations and HelmReleases that the cluster has.
pub(super) async fn owners(live: Option<&Cluster>) -> Vec<Value> {
    match live {
        Some(live) => deployers(live).await,
        None => Vec::new(),
    }
}

/// The repository around a folder, with these `owners`. `subjects` are those that it is opened for, if they are known.
pub(super) fn open(
    args: &Args,
    folder: &Path,
    owners: &[Value],
    subjects: Option<&[Subject]>,
) -> crate::Result<Repository> {
    let objects: Option<Vec<_>> = subjects.map(|all| {
        all.iter()
            .flat_map(Subject::objects)
            .filter(|it| !it.is_null())
            .collect()
    });
    let names: Option<Vec<_>> = objects.as_ref().map(|all| {
        all.iter()
            .map(|it| ["namespace", "name"].map(|field| metadata(it, field)))
            .collect()
    });

    let repository = Repository::new(
        &[folder.to_owned()],
        &args.render.options(),
        names.as_deref(),
    );
    let unreadable = || {
        UsageError(output::harmless(&format!(
            "{} can't be read",
            folder.display()
        )))
    };
    let mut repository = repository.ok_or_else(unreadable)?;

    repository.add_live_owners(owners);
    Ok(repository)
}

/// The value of `--write`.
pub(super) fn folder(text: &str) -> Result<PathBuf, &'static str> {
    let why =
        "it is no folder; name the repository, or put the name of an autoscaler before --write";
    Path::new(text).is_dir().then(|| text.into()).ok_or(why)
}

/// The repository that `--with` names, if Argo CD or Flux deploy it. Other manifests are read as they are.
pub(super) async fn of_proposal(
    args: &Args,
    live: Option<&Cluster>,
) -> crate::Result<Option<Repository>> {
    match &args.with[..] {
        [folder] if folder.is_dir() && !args.render.options().has_values() => {
            Ok(Some(open(args, folder, &owners(live).await, None)?).filter(Repository::has_owners))
        }
        _ => Ok(None),
    }
}

/// The objects of those services for which the repository has other settings. It fails for one whose source is not clear.
pub(super) fn proposal(
    repository: &Repository,
    subjects: &[Subject],
    objects: &[Value],
) -> crate::Result<Vec<Value>> {
    let policies: Vec<_> = objects
        .iter()
        .filter(|object| POLICIES.iter().any(|kind| object["kind"] == *kind))
        .collect();
    let mut proposal = Vec::new();
    let mut absent = Vec::new();
    for subject in subjects {
        let [autoscaler, workload] = subject.objects();
        let name = crate::flags::key(if subject.has_autoscaler() {
            &autoscaler
        } else {
            &workload
        });
        if subject.is_of_operator() {
            absent.push(name);
            continue;
        }

        let unclear = |why| {
            Untested(output::harmless(&format!(
                "{name} can't be compared: {why}. To leave it out, name the others"
            )))
        };
        match repository
            .proposal_for(&autoscaler, &workload, &policies)
            .map_err(unclear)?
        {
            Some(objects) => proposal.extend(objects),
            None => absent.push(name),
        }
    }

    if absent.len() == subjects.len() {
        return Err(
            Untested("the repository of --with has none of these workloads".to_owned()).into(),
        );
    }
    if !absent.is_empty() {
        let note = format!(
            "not compared, because the repository doesn't have them: {}",
            absent.join(", ")
        );
        manifest_files::note(&output::harmless(&note));
    }
    Ok(proposal)
}
