//! Each path of `docs/install.md`, from an empty cluster to a running release and back.

use std::fs;

use flyball_e2e::markdown::blocks;
use flyball_e2e::process::workspace;

use super::{cluster, typed};

const INSTALL: &str = "docs/install.md";

#[test]
fn a_shadow_is_upgraded_scales_twins_replaces_the_controller_and_is_removed() {
    follow_and_remove(&[
        commands(INSTALL, "Compare only"),
        controller_has("--mode=shadow"),
        // An upgrade repeats the command.
        commands(INSTALL, "Compare only"),
        commands("docs/upgrade.md", "Upgrade"),
        commands(INSTALL, "Scale some HPAs as twins"),
        commands(INSTALL, "Replace the built-in controller"),
        controller_has("--feature-gates=HPAConfigurableSyncPeriod=true"),
    ]);
}

#[test]
fn reacting_sooner_wakes_the_built_in_controller() {
    follow_and_remove(&[
        "kubectl create deployment mail --image=mail && kubectl autoscale deployment mail --max=5"
            .to_owned(),
        commands(INSTALL, "Kubernetes 1.37 and later"),
        controller_has("--assist=wake"),
        "kubectl delete deployment,hpa mail".to_owned(),
    ]);
}

#[test]
fn keeping_busy_workers_manages_scale_down_and_reads_the_pods() {
    follow_and_remove(&[
        commands(INSTALL, "Keep busy workers"),
        controller_has("--manage-scale-down"),
        controller_has("--pod-metrics"),
    ]);
}

#[test]
fn replacing_the_adapter_begins_with_a_preview() {
    follow_and_remove(&[
        commands(INSTALL, "Replace the adapter"),
        controller_has("--mode=metrics"),
        "kubectl get apiservice v1beta2.custom.metrics.flyball.dev".to_owned(),
    ]);
}

/// Runs the steps and then the page's uninstall, which must leave no role behind.
fn follow_and_remove(steps: &[String]) {
    let cluster = cluster();
    let remove = commands(INSTALL, "Remove");
    typed(&cluster, &format!("{}\n{remove}", steps.join("\n")));

    let roles = cluster.ok("get clusterroles,clusterrolebindings -o name");
    assert!(!roles.contains("flyball"), "{roles}");
}

/// The commands below one heading of a page.
fn commands(page: &str, heading: &str) -> String {
    let text = fs::read_to_string(workspace().join(page)).unwrap();
    let section = text
        .split("## ")
        .find(|section| section.lines().next() == Some(heading));

    // There is no kubelet that could forward a port, and the pod's port is one of this host already.
    let lines: Vec<&str> = blocks(section.unwrap_or_default(), "sh")
        .flat_map(str::lines)
        .filter(|line| !line.starts_with("kubectl port-forward"))
        .collect();
    assert!(!lines.is_empty(), "{page} has no commands for {heading}");

    lines.join("\n")
}

/// A command that fails unless the installed controller has this flag.
fn controller_has(flag: &str) -> String {
    format!("kubectl get deployment flyball -n flyball -o yaml | grep -e '{flag}$'")
}
