//! What a backtest reads from the API server: autoscalers and workloads, the way to Prometheus, live pods, and the room on the nodes.
//! It writes nothing.

use std::collections::BTreeSet;
use std::time::Duration;

use flyball_api::autoscaling;
use flyball_api::kinds::{self, Resource};
use flyball_api::selector::LabelSelector;
use flyball_api::simulation::annotations::KEEP;
use flyball_api::simulation::kinds::{RECORDED_KINDS, SIMULATED_KINDS};
use flyball_client::path::{collection, segment, with_query};
use flyball_client::prometheus::{Prometheus, QueryError};
use flyball_clock::Clock;
use flyball_cluster::client::{Cluster, ClusterError};
use flyball_cluster::controller_flags::controller_flags;
use flyball_cluster::list;
use flyball_cluster::quota_pods::QuotaPods;
use flyball_cluster::zones::note_zones;
use flyball_explain::input::unread::unread_resource;
use flyball_hpa::shown::status_manager;
use flyball_manifest::scaled_workload::jvm::config_maps_with_variables;
use flyball_workloads::load::curve::{UNIT, amount};
use flyball_workloads::object::{items, text};
use futures::{StreamExt as _, stream};
use serde::Deserialize as _;
use serde_json::{Value, json};

use crate::BacktestError;
use crate::left_out::OtherPods;
use crate::more_load::Allocatable;
use crate::read::query::{DEPLOYMENT_WANTED, DESIRED};
use crate::subject::Subject;
use crate::subject::stand_in::WORKLOADS;

/// The Services of usual installations: a part of the name, the port of the pods, and the path of the API. Those that keep the
/// longest past come first.
const SERVERS: [(&str, &[i64], &str); 6] = [
    // Also `thanos-querier`, which has the port 9091 on OpenShift.
    ("thanos-quer", &[9090, 9091, 10902], ""),
    ("mimir-query-frontend", &[8080], "/prometheus"),
    ("vmselect", &[8481], "/select/0/prometheus"),
    ("vmsingle", &[8428, 8429], ""),
    ("victoria-metrics-single", &[8428], ""),
    ("prometheus", &[9090], ""),
];
/// **Bound:** the Services that are tried.
const TRIES_MAX: usize = 8;
/// **Bound:** the nodes of one workload that are read.
const NODES_MAX: usize = 2;

/// The autoscalers, ScaledObjects and workloads of a namespace, or of all, without the fields that a backtest doesn't need.
/// `skipped` gets each resource that can't be listed.
pub async fn objects(
    cluster: &Cluster,
    namespace: Option<&str>,
    mut skipped: impl FnMut(&str, ClusterError),
) -> Result<Vec<Value>, ClusterError> {
    let settings = SIMULATED_KINDS
        .into_iter()
        .filter(|kind| !RECORDED_KINDS.contains(kind));
    let resources: Vec<_> = settings.chain(WORKLOADS).collect();

    let mut objects = Vec::new();
    let mut pods = QuotaPods::default();
    let keep = |item: Value| {
        pods.notice(&item);
        objects.push(slim(&item));
    };
    let skip = |resource: Resource, error| skipped(&resource.qualified_name(), error);
    list::autoscalers(cluster, namespace, &resources, keep, skip).await?;

    note_zones(cluster, &mut objects).await;
    let (flags, samples) = futures::join!(controller_flags(cluster), samples(cluster, &objects));
    objects.extend(flags.into_iter().chain(samples));

    match pods.read(cluster).await {
        Ok(pods) => objects.extend(pods),
        Err(error) => skipped("pods", error),
    }
    match namespaces(cluster, namespace).await {
        Ok(namespaces) => objects.extend(namespaces),
        Err(error) => skipped("namespaces", error),
    }
    Ok(objects)
}

/// Those of the namespaces whose owners keep something from advice. A role in one namespace lets a user get that one, but not list any.
async fn namespaces(cluster: &Cluster, name: Option<&str>) -> Result<Vec<Value>, ClusterError> {
    let mut found = Vec::new();
    let mut take = |namespace: &Value| {
        let metadata = &namespace["metadata"];
        let kept = metadata["annotations"].get(KEEP);
        found.extend(kept.map(|kept| json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": metadata["name"], "annotations": {KEEP: kept}}})));
    };

    let read = match name {
        Some(name) => cluster
            .read(&format!("/api/v1/namespaces/{}", segment(name)))
            .await
            .map(|namespace| take(&namespace)),
        None => each(cluster, "/api/v1/namespaces", take).await,
    };
    match read {
        Ok(()) | Err(ClusterError::Missing(_)) => Ok(found),
        Err(error) => Err(error),
    }
}

/// The running pods of a namespace, or of all, that belong to no Deployment, Rollout or StatefulSet, and to none of the `subjects`.
pub async fn other_pods(
    cluster: &Cluster,
    namespace: Option<&str>,
    subjects: &[Subject],
) -> Result<OtherPods, ClusterError> {
    let of_others =
        "!pod-template-hash,!rollouts-pod-template-hash,!statefulset.kubernetes.io/pod-name";
    let pods = collection("", "v1", namespace.unwrap_or_default(), "pods");
    let path = with_query(
        pods,
        &[
            ("labelSelector", of_others),
            ("fieldSelector", "status.phase=Running"),
        ],
    );

    let mut others = OtherPods::default();
    let targets = subjects
        .iter()
        .map(|subject| (subject.namespace(), subject.target()))
        .collect();
    each(cluster, &path, |pod| others.add_pod(pod, &targets)).await?;
    Ok(others)
}

/// The samples of one namespace with an autoscaler, which show the window of all. Without them, the default applies.
async fn samples(cluster: &Cluster, objects: &[Value]) -> Option<Value> {
    let hpa = objects.iter().find(|it| it["kind"] == kinds::HPAS.kind)?;
    let namespace = text(hpa, "/metadata/namespace");
    let pods = collection("metrics.k8s.io", "v1beta1", namespace, "pods");
    cluster
        .read(&with_query(pods, &[("limit", "20")]))
        .await
        .ok()
}

/// Gives each object of a collection to `take`.
async fn each(
    cluster: &Cluster,
    path: &str,
    mut take: impl FnMut(&Value),
) -> Result<(), ClusterError> {
    let each = |list: &Value| items(list, "/items").iter().for_each(&mut take);
    cluster.pages(path, each).await
}

fn slim(item: &Value) -> Value {
    let only = |object: &Value, fields: &[&str]| -> Value {
        let all = object.as_object().into_iter().flatten();
        let kept = all.filter(|(name, _)| fields.contains(&name.as_str()));
        kept.map(|(name, value)| (name, value.clone())).collect()
    };
    let mut metadata = only(
        &item["metadata"],
        &[
            "name",
            "namespace",
            "labels",
            "annotations",
            "ownerReferences",
        ],
    );
    if let Some(Value::Object(annotations)) = metadata.get_mut("annotations") {
        annotations.remove("kubectl.kubernetes.io/last-applied-configuration");
    }
    // It shows which controller scales an autoscaler.
    let hpa = (item["kind"] == kinds::HPAS.kind).then(|| autoscaling::stored(item).ok());
    if let Some(manager) = hpa.flatten().as_ref().and_then(status_manager) {
        metadata["managedFields"] = json!([{"manager": manager, "subresource": "status"}]);
    }

    let mut spec = item["spec"].clone();
    if let Some(pod) = spec.pointer_mut("/template/spec") {
        let probes = ["readinessProbe", "startupProbe", "livenessProbe"];
        let of_sizes = [
            "image",
            "command",
            "args",
            "env",
            "envFrom",
            "ports",
            "volumeMounts",
        ];
        let fields = [
            &["name", "resources", "restartPolicy"][..],
            &probes,
            &of_sizes,
        ]
        .concat();
        let list = |name| -> Value {
            let all = items(pod, name).iter();
            all.map(|container| only(container, &fields)).collect()
        };
        let containers = list("/containers");
        let first = list("/initContainers");
        let of_quotas = ["priorityClassName", "activeDeadlineSeconds", "overhead"];
        let of_zones = ["topologySpreadConstraints", "affinity"];
        let mut kept = only(pod, &[&of_quotas[..], &of_zones, &["volumes"]].concat());
        kept["containers"] = containers;
        kept["initContainers"] = first;
        kept["resources"] = pod["resources"].take();
        *pod = kept;
    }

    let status = only(&item["status"], &["replicas", "hard", "used"]);
    json!({"apiVersion": item["apiVersion"], "kind": item["kind"], "metadata": metadata, "spec": spec, "status": status})
}

/// A client for a Service, through the API server. `place` is `NAMESPACE/NAME:PORT`, which a path may follow.
pub fn service(cluster: &Cluster, place: &str, clock: Clock) -> Option<Prometheus> {
    let (namespace, rest) = place.split_once('/')?;
    let (name, path) = rest.split_once('/').unwrap_or((rest, ""));
    let services = collection("", "v1", namespace, "services");
    let prefix = format!("{services}/{}/proxy/{path}", segment(name));
    let transport = cluster.transport().clone();
    Some(Prometheus::through(transport, &prefix, clock))
}

/// Finds the Service of a Prometheus that has series of autoscalers, and returns its place for [`service`]. `connect` makes the
/// client for a place.
pub async fn find(
    cluster: &Cluster,
    connect: impl Fn(&str) -> Option<Prometheus>,
) -> Result<String, BacktestError> {
    let mut places = Vec::new();
    let listed = each(cluster, "/api/v1/services", |one| places.extend(place(one))).await;
    listed.map_err(BacktestError::Services)?;
    places.sort();

    // Behind a firewall, each takes the whole time limit.
    let places = places.into_iter().take(TRIES_MAX);
    let clients = places.filter_map(|(_, place)| Some((connect(&place)?, place)));
    let questions: Vec<_> = clients
        .map(|(client, place)| has_autoscalers(client, place))
        .collect();
    let mut answers = stream::iter(questions).buffered(TRIES_MAX);

    let mut tried = Vec::new();
    let mut out_of_reach = None;
    while let Some((place, answer)) = answers.next().await {
        match answer {
            Ok(true) => return Ok(place),
            Ok(false) => tried.push(format!(" ({place} has no {DESIRED})")),
            Err(error @ QueryError::Unreadable(_)) => tried.push(format!(" ({place}: {error})")),
            Err(error) => {
                out_of_reach.get_or_insert(BacktestError::OutOfReach(place, error));
            }
        }
    }
    Err(out_of_reach.unwrap_or_else(|| BacktestError::NotFound(tried.concat())))
}

async fn has_autoscalers(client: Prometheus, place: String) -> (String, Result<bool, QueryError>) {
    let client = client.with_time_limit(Duration::from_secs(15));
    let question = [DESIRED, DEPLOYMENT_WANTED]
        .map(|it| format!("count(last_over_time({it}[6h]))"))
        .join(" or ");

    let found = client.instant(&question, None).await;
    (place, found.map(|series| !series.is_empty()))
}

/// The rank and the place of a Service that may be a Prometheus.
fn place(service: &Value) -> Option<(usize, String)> {
    let namespace = text(service, "/metadata/namespace");
    let name = text(service, "/metadata/name");
    let mut servers = SERVERS.iter().enumerate();
    servers.find_map(|(rank, (part, numbers, path))| {
        let is_known = |number: &Value| number.as_i64().is_some_and(|it| numbers.contains(&it));
        let mut ports = items(service, "/spec/ports").iter();
        let port = ports.find(|port| is_known(&port["port"]) || is_known(&port["targetPort"]))?;
        let place = format!("{namespace}/{name}:{}{path}", port["port"]);
        name.contains(part).then_some((rank, place))
    })
}

/// Some present pods of a workload, and a few of their nodes.
pub(crate) async fn pods(cluster: &Cluster, subject: &Subject) -> Result<Vec<Value>, ClusterError> {
    let selector = LabelSelector::deserialize(&subject.workload["selector"]).ok();
    let selector = selector.and_then(|selector| LabelSelector::compile(Some(&selector)).ok());
    let Some(selector) = selector.filter(|selector| !selector.is_everything()) else {
        return Ok(Vec::new());
    };

    let pods = collection("", "v1", subject.namespace(), "pods");
    let selector = selector.to_string();
    let path = with_query(pods, &[("labelSelector", &selector), ("limit", "20")]);
    let mut pods = items(&cluster.read(&path).await?, "/items").to_vec();

    for pod in pods.iter_mut().filter(|it| it.is_object()) {
        pod["kind"] = "Pod".into();
    }
    pods.extend(
        nodes_of(cluster, &pods)
            .await
            .unwrap_or_else(|_| vec![unread_resource("nodes")]),
    );
    Ok(pods)
}

async fn nodes_of(cluster: &Cluster, pods: &[Value]) -> Result<Vec<Value>, ClusterError> {
    let names: BTreeSet<_> = pods
        .iter()
        .filter_map(|pod| pod["spec"]["nodeName"].as_str())
        .collect();

    let mut nodes = Vec::new();
    for name in names.into_iter().take(NODES_MAX) {
        let path = with_query(
            "/api/v1/nodes".to_owned(),
            &[("fieldSelector", &format!("metadata.name={name}"))],
        );
        let list = cluster.read(&path).await?;
        nodes.extend(items(&list, "/items").iter().map(|node| json!({"kind": "Node", "status": {"allocatable": node["status"]["allocatable"]}})));
    }
    Ok(nodes)
}

/// The ConfigMaps from which the pods of a workload or of its proposal get variables. A rule names those that can't be read.
pub(crate) async fn config_maps(cluster: &Cluster, subject: &Subject) -> Vec<Value> {
    let mut names = config_maps_with_variables(subject.pod());
    names.extend(
        subject
            .proposal
            .iter()
            .flat_map(|proposal| config_maps_with_variables(proposal.pod())),
    );

    let mut found = Vec::new();
    for name in names {
        let path = format!(
            "{}/{}",
            collection("", "v1", subject.namespace(), "configmaps"),
            segment(name)
        );
        found.extend(cluster.read(&path).await.ok());
    }
    found
}

/// What the schedulable nodes have for pods; `None` if they can't be read.
pub(crate) async fn allocatable(cluster: &Cluster) -> Option<Allocatable> {
    let mut sum = Allocatable::default();
    let add = |node: &Value| {
        let of = |resource: &str| {
            amount(&node["status"]["allocatable"][resource]).unwrap_or(0) as f64 / UNIT as f64
        };
        if node["spec"]["unschedulable"] != true {
            sum.cores += of("cpu");
            sum.gib += of("memory") / f64::from(1 << 30);
        }
    };

    each(cluster, "/api/v1/nodes", add).await.ok()?;
    (sum.cores > 0.0).then_some(sum)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_services_of_usual_installations_are_recognized() {
        for (name, port, target, found) in [
            ("prometheus-operated", 9090, 9090, Some(":9090")),
            ("my-prometheus-server", 80, 9090, Some(":80")),
            ("thanos-query-frontend", 10902, 10902, Some(":10902")),
            ("thanos-querier", 9091, 9091, Some(":9091")),
            ("mimir-query-frontend", 8080, 8080, Some(":8080/prometheus")),
            ("prometheus-node-exporter", 9100, 9100, None),
            ("prometheus-adapter", 443, 6443, None),
            ("shop", 9090, 9090, None),
        ] {
            let ports = json!([{"port": port, "targetPort": target}]);
            let service =
                json!({"metadata": {"namespace": "m", "name": name}, "spec": {"ports": ports}});
            let expected = found.map(|end| format!("m/{name}{end}"));
            assert_eq!(place(&service).map(|(_, place)| place), expected);
        }
    }
}
