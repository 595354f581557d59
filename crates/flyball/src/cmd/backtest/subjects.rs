//! Finds the workloads that `flyball backtest` tests, in a cluster or in files.

use std::collections::{BTreeMap, BTreeSet};

use flyball_backtest::cluster;
use flyball_backtest::left_out::OtherPods;
use flyball_backtest::subject::Subject;
use flyball_cluster::client::Cluster;
use flyball_cluster::unchecked::{not_listed, scaled_jobs};
use flyball_explain::input::unread::{
    NotRead, SCALED_JOB, WhyNotRead, not_checked, unread_resource,
};
use flyball_render::repository::Repository;
use serde_json::Value;

use super::{Args, Untested};
use crate::flags::names::Name;
use crate::flags::{Lookup, is_in, metadata};

/// What a backtest is about.
#[derive(Default)]
pub(super) struct Found {
    pub subjects: Vec<Subject>,
    /// If whole namespaces are meant, their other pods.
    pub other_pods: OtherPods,
}

/// The workloads of the command line. `live` is the cluster, unless they are read from files. There are only none if the
/// `repository` of `--with` changes none.
pub(super) async fn find(
    args: &Args,
    live: Option<&Cluster>,
    repository: Option<&Repository>,
) -> crate::Result<Found> {
    let names = args.names.names()?;
    let mut proposal = Vec::new();
    if !args.with.is_empty() && repository.is_none() {
        proposal = crate::manifest_files::objects(&args.with, &args.render)?;
    }

    let Some(cluster) = live.filter(|_| !args.all_namespaces) else {
        let namespace = args.cluster.namespace.as_deref().unwrap_or("default");
        return in_namespace(args, &proposal, repository, live, &names, namespace).await;
    };
    if names.is_empty() {
        return in_namespace(
            args,
            &proposal,
            repository,
            live,
            &names,
            args.cluster.namespace(cluster),
        )
        .await;
    }

    let lookup = Lookup::new(cluster, &args.cluster, false);
    let mut by_namespace = BTreeMap::<_, Vec<_>>::new();
    let mut unscaled = Vec::new();
    for name in names {
        let namespace = match lookup.find(&name).await {
            Ok(found) => metadata(&found[0], "namespace").to_owned(),
            // A proposal can add an autoscaler, or name its own namespace.
            Err(_) if !args.with.is_empty() && name.written_namespace().is_none() => {
                args.cluster.namespace(cluster).to_owned()
            }
            Err(error) => {
                unscaled.push((name, error));
                continue;
            }
        };
        by_namespace.entry(namespace).or_default().push(name);
    }

    // A name that is no autoscaler's can be that of a workload without one.
    let mut subjects = Vec::new();
    for (name, not_found) in unscaled {
        let written = name
            .written_namespace()
            .filter(|_| args.cluster.namespace.is_none());
        let namespace = written.unwrap_or_else(|| args.cluster.namespace(cluster));
        let found = in_namespace(
            args,
            &proposal,
            repository,
            live,
            std::slice::from_ref(&name),
            namespace,
        )
        .await;
        subjects.extend(found.map_err(|_| not_found)?.subjects);
    }
    for (namespace, names) in &by_namespace {
        subjects.extend(
            in_namespace(args, &proposal, repository, live, names, namespace)
                .await?
                .subjects,
        );
    }
    Ok(Found {
        subjects,
        ..Found::default()
    })
}

/// `default` is the namespace to read, and that of manifests without one.
async fn in_namespace(
    args: &Args,
    proposal: &[Value],
    repository: Option<&Repository>,
    live: Option<&Cluster>,
    names: &[Name],
    default: &str,
) -> crate::Result<Found> {
    let mut objects = Vec::new();
    let mut unread = Vec::new();
    if let Some(live) = live {
        for scope in scopes(args, proposal, default) {
            let skipped = |resource: &str, why| {
                unread.push(not_listed(resource, &why));
                objects.push(unread_resource(resource));
            };
            let found = cluster::objects(live, scope, skipped).await?;
            objects.extend(found);
            if names.is_empty() && proposal.is_empty() {
                unread.extend(scaled_jobs(live, scope).await);
            }
        }
    } else {
        objects = of_files(args)?;

        let jobs = objects.iter().filter(|one| one["kind"] == SCALED_JOB);
        unread.extend(NotRead::scaled_jobs(jobs.count()));
    }

    let mut subjects = if args.with.is_empty() || repository.is_some() {
        Subject::all(&objects, default)
    } else {
        Subject::proposed(&objects, proposal, default)
    };

    let place = if live.is_some() {
        "the cluster"
    } else {
        "the files"
    };
    // A name that matches nothing is an error.
    let all: Vec<_> = subjects.iter().map(Subject::autoscaler).collect();
    for name in names {
        name.among(&all, None, place)?;
    }
    subjects
        .retain(|one| names.is_empty() || names.iter().any(|name| name.can_mean(one.autoscaler())));

    if live.is_none() {
        unread.extend(absent_targets(&subjects, &objects));
    }
    crate::manifest_files::notes(&not_checked(&unread));

    if subjects.is_empty() {
        return Err(Untested(match live {
            _ if !args.with.is_empty() && repository.is_none() => {
                "the files of --with change no autoscaler and no workload".to_owned()
            }
            Some(_) if !args.all_namespaces => {
                format!("there is no autoscaler and no workload in the namespace {default}: -A looks in all")
            }
            _ => format!("there is no autoscaler and no workload in {place}"),
        })
        .into());
    }

    if let Some(repository) = repository {
        let proposal = super::repository::proposal(repository, &subjects, &objects)?;
        subjects = Subject::proposed(&objects, &proposal, default);
    }

    let other_pods = match live {
        _ if !(names.is_empty() && args.with.is_empty()) => OtherPods::default(),
        Some(live) => {
            let namespace = (!args.all_namespaces).then_some(default);
            cluster::other_pods(live, namespace, &subjects)
                .await
                .unwrap_or_else(|_| OtherPods::unread())
        }
        None => OtherPods::of_manifests(&objects),
    };
    Ok(Found {
        subjects,
        other_pods,
    })
}

fn of_files(args: &Args) -> crate::Result<Vec<Value>> {
    let mut objects = crate::manifest_files::objects(args.files.paths(), &args.render)?;
    objects.retain(|object| {
        args.all_namespaces
            || object["kind"] == "Namespace"
            || is_in(object, args.cluster.namespace.as_deref())
    });
    Ok(objects)
}

/// The workloads of these autoscalers that the files don't have.
fn absent_targets(subjects: &[Subject], objects: &[Value]) -> Vec<NotRead> {
    let name = |kind: &Value, name: &Value| Some(format!("{}/{}", kind.as_str()?, name.as_str()?));
    let present: BTreeSet<_> = objects
        .iter()
        .filter_map(|one| name(&one["kind"], &one["metadata"]["name"]))
        .collect();

    subjects
        .iter()
        .map(|one| &one.autoscaler()["spec"]["scaleTargetRef"])
        .filter_map(|target| name(&target["kind"], &target["name"]))
        .filter(|target| !present.contains(target))
        .map(|target| NotRead::new(WhyNotRead::NotInFiles, target))
        .collect()
}

/// The namespaces to read; `None` means all. A proposal names its own.
fn scopes<'s>(args: &Args, proposal: &'s [Value], default: &'s str) -> BTreeSet<Option<&'s str>> {
    if args.all_namespaces {
        return BTreeSet::from([None]);
    }
    let own = proposal.iter().map(|object| metadata(object, "namespace"));
    let own = own.map(|namespace| {
        if namespace.is_empty() {
            default
        } else {
            namespace
        }
    });
    own.chain(proposal.is_empty().then_some(default))
        .map(Some)
        .collect()
}
