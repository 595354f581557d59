//! `flyball load`: changes the load on a workload of the embedded API server, which reads the load from
//! an annotation of the workload.

use std::env;
use std::ffi::OsStr;
use std::path::PathBuf;

use clap::ArgGroup;
use flyball_api::quantity::Quantity;
use flyball_client::path::segment;
use flyball_cluster::client::{Cluster, ClusterError};
use flyball_scenario::scenario::scaled::scaled;
use flyball_workloads::load::LOAD;
use serde_json::{Map, Value, json};
use thiserror::Error;

use crate::connection::ClusterArgs;
use crate::exit::{Context as _, UsageError};
use crate::flags::names::{self, Name, Type};
use crate::{data_dir, output};

/// Change the load on a running workload: the resources that all its pods use together
#[derive(Debug, clap::Args)]
#[command(mut_arg("kubeconfig", |arg| arg.help("Kubeconfig of the embedded API server")))]
#[command(group(ArgGroup::new("amount").required(true).multiple(true)))]
#[command(override_usage = "flyball load [OPTIONS] <KIND/NAME>... <--cpu|--memory> <QUANTITY>")]
pub(crate) struct Args {
    /// The workload, such as deploy/web or deploy web; also sts, rs, rc and pod
    #[arg(value_name = "KIND/NAME", required = true)]
    workload: Vec<String>,

    /// CPU of all pods together, such as 6 or 2500m, or x3 for three times the present load
    #[arg(long, value_name = "QUANTITY", value_parser = parse_amount, group = "amount")]
    cpu: Option<String>,

    /// Memory of all pods together, such as 2Gi
    #[arg(long, value_name = "QUANTITY", value_parser = parse_amount, group = "amount")]
    memory: Option<String>,

    #[command(flatten)]
    cluster: ClusterArgs,

    /// Data directory of the embedded API server [default: that of `KUBECONFIG`, as `flyball up` prints it, or the
    /// default one of `flyball up`]
    #[arg(long, value_name = "DIR", conflicts_with = "kubeconfig")]
    data_dir: Option<PathBuf>,
}

/// A workload that can have a load.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Workload {
    /// The kind as kubectl prints it, such as `deployment.apps`.
    kind: &'static str,
    /// The path of the API group.
    group: &'static str,
    /// The plural.
    resource: &'static str,
    name: String,
}

/// For each kind: its name in lower case, the name that kubectl prints, the path of the group, and the plural.
const KINDS: [[&str; 4]; 5] = [
    [
        "deployment",
        "deployment.apps",
        "/apis/apps/v1",
        "deployments",
    ],
    [
        "statefulset",
        "statefulset.apps",
        "/apis/apps/v1",
        "statefulsets",
    ],
    [
        "replicaset",
        "replicaset.apps",
        "/apis/apps/v1",
        "replicasets",
    ],
    [
        "replicationcontroller",
        "replicationcontroller",
        "/api/v1",
        "replicationcontrollers",
    ],
    ["pod", "pod", "/api/v1", "pods"],
];

fn parse_workload(words: &[String]) -> Result<Workload, UsageError> {
    let unusable = || {
        let text = "the workload must be KIND/NAME, such as deploy/web; the kinds with a load are deploy, sts, rs, rc and pod";
        UsageError(text.to_owned())
    };
    let [Name { of, name, .. }] = &names::parse(words)?[..] else {
        return Err(unusable());
    };
    let known = KINDS.iter().find(|[kind, ..]| *of == Type::Known(kind));
    let [_, kind, group, resource] = known.ok_or_else(unusable)?;
    Ok(Workload {
        kind,
        group,
        resource,
        name: name.clone(),
    })
}

/// The 3 of `x3`.
fn factor(text: &str) -> Option<f64> {
    let factor = text.strip_prefix('x')?.parse().ok()?;
    (0.0..=1e6).contains(&factor).then_some(factor)
}

fn parse_amount(text: &str) -> Result<String, String> {
    if factor(text).is_some() {
        return Ok(text.to_owned());
    }

    let quantity = Quantity::parse(text).map_err(|error| error.to_string())?;
    if quantity.sign() < 0 {
        return Err("must not be negative".to_owned());
    }
    Ok(text.to_owned())
}

/// The annotation with the load of a workload is damaged, or lacks what a factor needs.
#[derive(Debug, Error)]
#[error("the load of {object} cannot be changed: {why}")]
pub(crate) struct LoadError {
    object: String,
    why: String,
}

crate::exit::exit_code!(Object: LoadError);

/// The highest number of attempts. If a controller writes to the workload at the same time, the
/// load is read and written again.
const ATTEMPTS: u32 = 5;

pub(crate) async fn run(mut args: Args) -> crate::Result<()> {
    let workload = parse_workload(&args.workload)?;

    let in_use = || env::var_os("KUBECONFIG").and_then(|files| of_plane(&files));
    let kubeconfig = match (args.cluster.config.kubeconfig, args.data_dir) {
        (Some(file), _) => file,
        (None, Some(folder)) => folder.join("kubeconfig"),
        (None, None) => match in_use() {
            Some(file) => file,
            None => data_dir::choose(None)?.join("kubeconfig"),
        },
    };
    // The user may expect the cluster of KUBECONFIG, so errors say which one was used.
    let place = format!(
        "in the test cluster of {} (--kubeconfig chooses another one)",
        kubeconfig.display()
    );
    args.cluster.config.kubeconfig = Some(kubeconfig);

    let cluster = args.cluster.config.connect().await.context(&place)?;
    let namespace = args.cluster.namespace(&cluster);

    let fields = [("cpu", args.cpu), ("memory", args.memory)];
    let fields: Vec<(&str, String)> = fields
        .into_iter()
        .filter_map(|(field, amount)| Some((field, amount?)))
        .collect();

    let mut attempt = 1;
    while let Err(error) = put(&cluster, &workload, namespace, &fields).await {
        if attempt == ATTEMPTS || !matches!(error.downcast_ref(), Some(ClusterError::Conflict(_))) {
            return Err(error).context(&place);
        }
        attempt += 1;
    }

    let fields: Vec<String> = fields
        .iter()
        .map(|(field, amount)| format!("{field} {amount}"))
        .collect();
    let Workload { kind, name, .. } = &workload;
    output::line(format_args!(
        "{kind}/{name} now has the load {}",
        fields.join(", ")
    ))?;
    Ok(())
}

/// The first of these kubeconfigs that belongs to a plane. Others are ignored, so that no other
/// cluster is changed by mistake.
fn of_plane(kubeconfigs: &OsStr) -> Option<PathBuf> {
    env::split_paths(kubeconfigs).find(|file| file.with_file_name(data_dir::MARKER).is_file())
}

/// Reads the load of a workload and writes the new one. Fails if the workload was changed in
/// between.
async fn put(
    cluster: &Cluster,
    workload: &Workload,
    namespace: &str,
    fields: &[(&str, String)],
) -> crate::Result<()> {
    let Workload {
        kind,
        group,
        resource,
        name,
    } = workload;
    let path = format!(
        "{group}/namespaces/{namespace}/{resource}/{}",
        segment(name)
    );

    let object = cluster.read(&path).await?;
    let load = changed(&object, fields).map_err(|why| LoadError {
        object: format!("{kind}/{name}"),
        why,
    })?;

    let change = json!({"metadata": {
        "resourceVersion": object["metadata"]["resourceVersion"],
        "annotations": {LOAD: load},
    }});
    cluster.merge(&path, &change).await?;
    Ok(())
}

/// The load annotation with these fields replaced.
fn changed(object: &Value, fields: &[(&str, String)]) -> Result<String, String> {
    let before = object["metadata"]["annotations"][LOAD].as_str();
    let mut load: Map<String, Value> = match before {
        None => Map::new(),
        Some(text) => serde_json::from_str(text)
            .map_err(|error| format!("its annotation {LOAD} is not a JSON object: {error}"))?,
    };
    for (field, amount) in fields {
        let curve = match (factor(amount), load.get(*field)) {
            (None, _) => amount.clone().into(),
            (Some(factor), Some(present)) => scaled(present, factor),
            (Some(_), None) => {
                return Err(format!(
                    "it has no {field} load to multiply; give an amount"
                ));
            }
        };
        load.insert((*field).to_owned(), curve);
    }
    Ok(Value::Object(load).to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_workload_has_the_names_that_kubectl_accepts() {
        let parsed =
            |line: &str| parse_workload(&line.split(' ').map(str::to_owned).collect::<Vec<_>>());
        for text in ["deploy/web", "Deployment web", "deployments.apps/web"] {
            let workload = parsed(text).unwrap();
            assert_eq!(
                (workload.resource, workload.name.as_str()),
                ("deployments", "web")
            );
        }
        for text in ["web", "deploy/", "deploy/../x", "cm/web", "deploy a b"] {
            assert!(parsed(text).is_err(), "{text}");
        }
    }

    #[test]
    fn only_the_kubeconfig_of_a_plane_is_used() {
        let folder = tempfile::tempdir().unwrap();
        let [other, plane] = ["other", "plane"].map(|name| folder.path().join(name));
        for folder in [&other, &plane] {
            std::fs::create_dir(folder).unwrap();
            std::fs::write(folder.join("kubeconfig"), "").unwrap();
        }
        let files = [&other, &plane].map(|folder| folder.join("kubeconfig"));
        let listed = env::join_paths(&files).unwrap();
        assert_eq!(of_plane(&listed), None);
        std::fs::write(plane.join(data_dir::MARKER), "1").unwrap();
        assert_eq!(of_plane(&listed).as_ref(), Some(&files[1]));
    }

    #[test]
    fn only_the_given_fields_of_a_load_are_replaced() {
        let load = r#"{"cpu":{"points":[[0,"1"]]},"epoch":"2026-01-01T00:00:00Z","memory":"1Gi"}"#;
        let object = json!({"metadata": {"annotations": {LOAD: load}}});
        let fields = [("cpu", "6".to_owned())];
        let wanted = r#"{"cpu":"6","epoch":"2026-01-01T00:00:00Z","memory":"1Gi"}"#;
        assert_eq!(changed(&object, &fields).unwrap(), wanted);
        assert_eq!(changed(&json!({}), &fields).unwrap(), r#"{"cpu":"6"}"#);
        let broken = json!({"metadata": {"annotations": {LOAD: "[]"}}});
        assert!(
            changed(&broken, &fields)
                .unwrap_err()
                .starts_with("its annotation")
        );
    }

    #[test]
    fn a_factor_multiplies_the_present_load() {
        let object = json!({"metadata": {"annotations": {LOAD: r#"{"cpu":"400m"}"#}}});
        let fields = [("cpu", parse_amount("x3").unwrap())];

        assert_eq!(changed(&object, &fields).unwrap(), r#"{"cpu":"1200m"}"#);
        assert!(
            changed(&json!({}), &fields)
                .unwrap_err()
                .contains("give an amount")
        );
    }
}
