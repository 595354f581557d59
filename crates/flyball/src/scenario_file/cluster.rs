//! Reads the objects for `simulate web` and `tune web` from a cluster. The autoscaler's status has the load right now.

use flyball_api::json::text;
use flyball_api::keda::owner_of_object;
use flyball_api::list;
use flyball_api::pod::availability::DISRUPTION_BUDGETS;
use flyball_api::simulation::kinds::is_simulated_with;
use flyball_api::target::Reference;
use flyball_client::path::segment;
use flyball_cluster::client::connect::server_info;
use flyball_cluster::client::{Cluster, ClusterError};
use flyball_cluster::collect;
use flyball_cluster::zones::note_zones;
use flyball_explain::evidence::period::unused::UnusedPeriods;
use flyball_explain::input::bundle::Bundle;
use flyball_explain::input::unread::{GET_PERMISSIONS, unread_resource};
use flyball_manifest::objects::{Contents, Object};
use serde_json::Value;

use super::load::{LoadArgs, Loads};
use super::notes::with_assumptions;
use super::period;
use super::source::{Source, reviewed};
use crate::connection::ClusterArgs;
use crate::flags::{self, Arguments, TimeoutArgs};
use crate::output;

/// The name that messages have in place of a file's.
const FILE: &str = "the cluster";

/// An autoscaler of a cluster, with all that its simulation reads.
pub(super) struct LiveObjects {
    pub objects: Vec<Object>,
    pub minor_version: Option<u8>,
    pub unused_periods: UnusedPeriods,
}

/// Why the workload of an autoscaler was not read.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
struct NoTarget(String);

crate::exit::exit_code!(Object: NoTarget);

pub(super) fn read(arguments: &Arguments, args: &ClusterArgs) -> crate::Result<LiveObjects> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;

    runtime.block_on(live_objects(arguments, args))
}

/// The scenario of the named autoscaler with this load. What it assumes is printed.
pub(crate) async fn of_cluster(
    arguments: &Arguments,
    args: &ClusterArgs,
    load: &LoadArgs,
) -> crate::Result<Vec<Source>> {
    let live = live_objects(arguments, args).await?;
    let loads = Loads::new(load);

    with_assumptions(|assumed| {
        let (mut source, wishes) = Source::of_objects(
            live.objects,
            live.minor_version,
            live.unused_periods,
            &loads,
            None,
            &[],
            assumed,
        )?;
        period::as_in_cluster(&mut source, assumed)?;

        Ok(reviewed(vec![(source, wishes)], &loads, assumed))
    })
}

async fn live_objects(arguments: &Arguments, args: &ClusterArgs) -> crate::Result<LiveObjects> {
    let (cluster, found) = arguments
        .in_cluster(args, &TimeoutArgs::default(), false)
        .await?;
    let autoscaler = flags::as_hpa(&found);
    let target = Reference::read(&autoscaler["spec"]["scaleTargetRef"]);

    let mut values = collect::around(&cluster, &autoscaler).await;
    let unused_periods = UnusedPeriods::of_bundle(&Bundle::new(values.clone()));
    read_for_simulation(&cluster, &found, &mut values).await;

    let lists = values.iter().filter(|object| object["kind"] == "PodList");
    let pods: Vec<_> = lists.cloned().flat_map(list::objects).collect();
    check_target(&target, &values)?;
    values.retain(|object| {
        let kind = text(&object["kind"]);
        [target.kind, "PodMetricsList"].contains(&kind)
            || is_simulated_with(&autoscaler, kind, object)
    });

    values.extend(pods);
    if flags::is_scaled_object(&found) {
        values.retain(|object| !flags::is_scaled_object(object));
    }
    values.push(found);

    let documents = values.iter().map(Value::to_string);
    let objects = documents.flat_map(|text| Contents::read(FILE, text.as_bytes()).objects);
    Ok(LiveObjects {
        objects: objects.collect(),
        minor_version: server_info(&cluster).minor_version,
        unused_periods,
    })
}

/// Without the workload, its requests, probes and replicas would all be guesses.
fn check_target(target: &Reference<'_>, objects: &[Value]) -> Result<(), NoTarget> {
    let Reference { kind, name, .. } = *target;
    let is_target = |object: &Value| {
        let is_workload = object["kind"] == kind || object["spec"]["template"].is_object();
        is_workload && flags::metadata(object, "name") == name
    };
    if objects.iter().any(is_target) {
        return Ok(());
    }

    let failure = objects.iter().find(|object| {
        let details = &object["details"];
        object["kind"] == "Status" && details["kind"] == kind && details["name"] == name
    });
    Err(NoTarget(output::harmless(&match failure {
        Some(status) if status["code"] == 403 => {
            format!("you may not read {kind} {name}, which a simulation needs; {GET_PERMISSIONS}")
        }
        Some(status) => format!("{kind} {name} can't be read: {}", text(&status["message"])),
        None => format!("the cluster has no {kind} {name}; `flyball explain` says what to do"),
    })))
}

/// Adds to the `objects` of a diagnosis what only a simulation reads.
pub(crate) async fn read_for_simulation(
    cluster: &Cluster,
    autoscaler: &Value,
    objects: &mut Vec<Value>,
) {
    note_zones(cluster, objects).await;
    let namespace = segment(flags::metadata(autoscaler, "namespace"));

    // LimitRanges give the pods default requests, which the workload does not show. Many users may not list them.
    let path = format!("/api/v1/namespaces/{namespace}/limitranges");
    objects.extend(
        cluster
            .read(&path)
            .await
            .into_iter()
            .flat_map(list::objects),
    );

    let path = format!("/apis/policy/v1/namespaces/{namespace}/poddisruptionbudgets");
    match cluster.read(&path).await {
        Ok(budgets) => objects.extend(list::objects(budgets)),
        Err(ClusterError::Missing(_)) => {}
        Err(_) => objects.push(unread_resource(DISRUPTION_BUDGETS)),
    }

    // The ScaledObject of a diagnosis lacks the fields of its triggers that may be secret.
    let scaled = objects.iter_mut().find(|one| flags::is_scaled_object(one));
    if let Some((scaled, name)) = scaled.zip(owner_of_object(autoscaler)) {
        let name = segment(name);
        let path = format!("/apis/keda.sh/v1alpha1/namespaces/{namespace}/scaledobjects/{name}");
        if let Ok(whole) = cluster.read(&path).await {
            *scaled = whole;
        }
    }
}
