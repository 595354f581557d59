//! `flyball backtest --write`, and `--with` for a GitOps repository. `flyball_render::repository` finds and proves the places.

use std::path::{Path, PathBuf};

use flyball_backtest::Report;
use flyball_backtest::subject::Subject;
use flyball_cluster::client::Cluster;
use flyball_cluster::deployers::deployers;
use flyball_lint::fix::valid::new_problem;
use flyball_render::repository::Repository;
use flyball_render::repository::matching::Advice;
use flyball_render::repository::proposal::POLICIES;
use serde_json::Value;

use super::pull_request::{Outcome, markdown};
use super::{Args, Untested};
use crate::exit::{Context as _, Unexpected, UsageError};
use crate::flags::metadata;
use crate::{manifest_files, output, text_file};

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

/// Prints the text for the pull request, and writes the advice. Fails if some advice is unwritten.
pub(super) fn write(
    args: &Args,
    repository: &Repository,
    report: &Report,
    subjects: &[Subject],
) -> crate::Result<()> {
    let (of_operators, advised): (Vec<_>, Vec<_>) = report
        .advised(subjects)
        .into_iter()
        .partition(|service| service.operator.is_some());
    let objects: Vec<_> = subjects.iter().flat_map(Subject::objects).collect();
    let wanted = advised.iter().map(|service| {
        repository.wanted_for(&Advice {
            autoscaler: &service.autoscaler,
            workload: &service.workload,
            fields: service.fields,
            workload_patch: &service.workload_patch,
            all_objects: &objects,
        })
    });
    let wanted: Vec<_> = wanted.collect();
    let placed = repository.place(&wanted, &new_problem);

    let outcomes =
        advised
            .iter()
            .zip(&wanted)
            .zip(&placed.services)
            .map(|((service, wanted), placed)| Outcome {
                service,
                placed,
                is_elsewhere: placed.is_err()
                    && service.autoscaler.is_null()
                    && !repository.has(&service.workload),
                revision: wanted
                    .iter()
                    .flatten()
                    .find_map(|it| repository.other_revision(it)),
            });
    let outcomes: Vec<_> = outcomes.collect();

    // A second run would only find that the files have the advice, so the text must be out before they change.
    let options = args.render.options();
    text_file::check_unchanged(&options)?;
    output::important(&markdown(report, &outcomes, &of_operators, &placed)).with_context(|| {
        "can't print the text for the pull request, so nothing was written".to_owned()
    })?;
    text_file::change_all(&placed.files, &options)?;

    match outcomes
        .iter()
        .filter(|it| it.placed.is_err() && !it.is_elsewhere)
        .count()
    {
        0 => Ok(()),
        count => Err(Unexpected(format!(
            "the advice for {count} of {} services was not written",
            outcomes.len()
        ))
        .into()),
    }
}
