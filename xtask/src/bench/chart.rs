//! Flyball as the chart installs it: its arguments, its ServiceAccount and its Lease. There is no kubelet, so a
//! process stands in for the pod.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::Result;
use serde_json::{Value, json};

use super::cluster::kubectl;

const KUBECONFIG: &str = "flyball.kubeconfig";
const NAMESPACE: &str = "--namespace=flyball";

/// Creates the chart's objects for these values, and a kubeconfig for its ServiceAccount in the folder `run`.
pub(super) fn install(run: &Path, values: &str) -> Result<()> {
    let objects = run.join("flyball.yaml");
    fs::write(&objects, crate::chart::rendered(values)?)?;
    kubectl(run, &["apply", "-f", &objects.to_string_lossy()])?;

    let token = ["create", "token", "flyball", NAMESPACE, "--duration=24h"];
    let token = kubectl(run, &token)?;
    let mut config: Value = serde_json::from_slice(&fs::read(run.join("kubeconfig"))?)?;
    config["users"][0]["user"] = json!({"token": token.trim()});
    Ok(fs::write(run.join(KUBECONFIG), config.to_string())?)
}

/// Runs `program` with the arguments of the chart's Deployment. Its metrics are on `port`.
pub(super) fn command(program: &Path, run: &Path, port: u16) -> Result<Command> {
    // The last run may have been killed, and then the next one would wait for its Lease.
    kubectl(run, &["delete", "leases", "--all", NAMESPACE])?;
    let arguments = "--output=jsonpath={.spec.template.spec.containers[0].args}";
    let arguments = kubectl(run, &["get", "deployment/flyball", NAMESPACE, arguments])?;
    let mut command = Command::new(program);
    command
        .args(serde_json::from_str::<Vec<String>>(&arguments)?)
        .arg(format!("--admin-address=127.0.0.1:{port}"))
        .arg(format!("--kubeconfig={}", run.join(KUBECONFIG).display()));
    Ok(command)
}
