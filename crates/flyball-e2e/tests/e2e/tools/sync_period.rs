//! A sync period for each autoscaler (KEP-6003), with a plane and a controller as separate
//! processes in real time. `flyball-controller` tests the rules of the queue in virtual time.

mod counts;

use std::process::Command;

use flyball_e2e::process::{Process, flyball, workspace};
use serde_json::{Value, json};

use crate::kubectl::Cluster;

pub(crate) const ON: &str = "--feature-gates=HPAConfigurableSyncPeriod=true";
pub(crate) const OFF: &str = "--feature-gates=HPAConfigurableSyncPeriod=false";

/// Where an autoscaler's own period is set.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Place {
    /// In the field of autoscaling/v2.
    Field,
    /// In an annotation, for API servers that do not know the field.
    Annotation,
    /// In the field of the twin.
    Twin,
}

/// A Deployment with one pod and its autoscaler. A queue of the same name has one message for each pod, which is the target.
fn workload(name: &str, period: Option<u32>) -> String {
    workload_with(name, period, Place::Field)
}

pub(crate) fn workload_with(name: &str, period: Option<u32>, place: Place) -> String {
    let labels = json!({"app": name});
    let load = json!({"external": {name: 1}}).to_string();
    let container = json!({"name": "app", "image": "example/app:1"});
    let template = json!({"metadata": {"labels": labels}, "spec": {"containers": [container]}});
    let deployment = json!({
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": name, "annotations": {"flyball.dev/load": load}},
        "spec": {"selector": {"matchLabels": labels}, "template": template},
    });
    let target = json!({"type": "AverageValue", "averageValue": "1"});
    let metric =
        json!({"type": "External", "external": {"metric": {"name": name}, "target": target}});
    let mut autoscaler = json!({
        "apiVersion": "autoscaling/v2",
        "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": name},
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
            "maxReplicas": 5,
            "metrics": [metric],
        },
    });
    if let Place::Twin = place {
        autoscaler["apiVersion"] = "autoscaling.flyball.dev/v2".into();
    }
    match (period, place) {
        (None, _) => {}
        (Some(period), Place::Annotation) => {
            let key = "autoscaling.flyball.dev/sync-period-seconds";
            autoscaler["metadata"]["annotations"] = json!({key: period.to_string()});
        }
        (Some(period), _) => autoscaler["spec"]["syncPeriodSeconds"] = period.into(),
    }
    format!("{deployment}\n---\n{autoscaler}")
}

impl Cluster {
    /// Only a plane, with a flag.
    pub(crate) fn plane_with(flag: &str) -> Self {
        let mut cluster = Self::plane();
        cluster.serve_again_with(flag);
        cluster
    }

    /// Stops the embedded API server and starts it with the same data and another flag.
    fn serve_again_with(&mut self, flag: &str) {
        self.take_process().kill_9();
        self.start(&["plane", flag]);
        self.process().line();
    }

    /// Creates the definition of the twin.
    pub(crate) fn define_twin(&self) {
        let definitions = workspace().join("deploy/crds");
        self.ok(&format!("apply -f {}", definitions.display()));
        let name = "horizontalpodautoscalers.autoscaling.flyball.dev";
        self.ok(&format!("wait --for=condition=Established crd/{name}"));
    }

    /// Creates the ScaledObject `owner` with its definition, and makes it the owner of an HPA.
    pub(crate) fn give_to_keda(&self, hpa: &str, owner: &Value) {
        self.ok("apply -f scaled-object-definition.yaml");
        self.ok("wait --for=condition=Established crd/scaledobjects.keda.sh");
        self.apply(&owner.to_string());
        let name = owner["metadata"]["name"].as_str().unwrap();
        let uid = &self.object(&format!("scaledobject/{name}"))["metadata"]["uid"];
        let owner = json!({"apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": name, "uid": uid});
        let patch = json!({"metadata": {"ownerReferences": [owner]}});
        self.ok(&format!("patch hpa {hpa} --type=merge -p '{patch}'"));
    }

    pub(crate) fn apply(&self, objects: &str) {
        let file = self.path("objects.yaml");
        std::fs::write(&file, objects).unwrap();
        self.ok(&format!("apply -f {}", file.display()));
    }

    fn period_of(&self, autoscaler: &str) -> Value {
        self.object(&format!("hpa {autoscaler}"))["spec"]["syncPeriodSeconds"].clone()
    }

    /// A controller for the embedded API server that prints every delay and decision on stdout, so that a test can wait for a line.
    pub(crate) fn controller_with(&self, period: &str, gate: &str) -> Process {
        self.controller_of("native", period, gate)
    }

    /// The same for these kinds.
    pub(crate) fn controller_of(&self, kinds: &str, period: &str, gate: &str) -> Process {
        let mut command = Command::new("sh");
        command
            .args(["-c", "exec \"$0\" \"$@\" 2>&1"])
            .arg(flyball().get_program())
            .args(["controller", "-v=4", "--leader-elect=false", gate])
            .args(["--kinds", kinds])
            .args(["--admin-address=127.0.0.1:0", "--kubeconfig"])
            .arg(self.data().join("kubeconfig"))
            .arg(format!("--horizontal-pod-autoscaler-sync-period={period}"));
        Process::start(&mut command, &self.path("controller"))
    }
}

/// Waits for a periodic sync of the autoscaler with this delay and this source of the period.
#[track_caller]
fn until_delay(controller: &Process, autoscaler: &str, seconds: u32, source: &str) {
    let hpa = format!("hpa=default/{autoscaler} configured_ms={seconds}000 ");
    let source = format!("source=\"{source}\"");
    controller.line_that(|line| line.contains(&hpa) && line.contains(&source));
}

#[test]
fn a_period_survives_storage_and_conversion_between_both_versions() {
    let mut cluster = Cluster::plane_with(ON);
    cluster.apply(&workload("web", Some(30)));
    let versions =
        ["v1", "v2"].map(|version| format!("horizontalpodautoscalers.{version}.autoscaling/web"));
    for version in &versions {
        let mut object = cluster.object(version);
        assert_eq!(object["spec"]["syncPeriodSeconds"], 30, "{object:#}");
        object["spec"]["maxReplicas"] = 6.into();
        cluster.apply(&object.to_string());
    }
    cluster.serve_again_with(ON);
    for version in &versions {
        let object = cluster.object(version);
        assert_eq!(object["spec"]["syncPeriodSeconds"], 30, "{object:#}");
    }
}

#[test]
fn an_autoscaler_uses_its_own_period_beside_one_that_uses_the_global_period() {
    let cluster = Cluster::plane_with(ON);
    cluster.apply(&workload("own", Some(3)));
    cluster.apply(&workload("other", None));
    let controller = cluster.controller_with("2s", ON);
    until_delay(&controller, "own", 3, "spec");
    until_delay(&controller, "other", 2, "global");
}

#[test]
fn the_global_period_is_used_while_the_gate_of_the_controller_is_off() {
    let cluster = Cluster::plane_with(ON);
    cluster.apply(&workload("web", Some(3)));
    let controller = cluster.controller_with("1s", OFF);
    until_delay(&controller, "web", 1, "global");
    assert_eq!(cluster.period_of("web"), 3);
}

#[test]
fn a_new_period_is_dropped_if_the_gate_is_turned_off() {
    for command in ["plane", "up"] {
        let mut cluster = Cluster::empty();
        cluster.start(&[command, OFF]);
        cluster.process().line();

        cluster.apply(&workload("mail", Some(3)));

        assert_eq!(cluster.period_of("mail"), Value::Null, "{command}");
    }
}

/// Switches the feature gates off and on again, once starting with the embedded API server and once with the
/// controller, so that all combinations occur.
#[test]
fn a_stored_period_is_used_ignored_and_used_again_whichever_process_restarts_first() {
    let mut cluster = Cluster::plane_with(ON);
    cluster.apply(&workload("web", Some(3)));
    let mut controller = cluster.controller_with("1s", ON);
    let mut used = true;
    for restarts in [
        [("plane", OFF), ("controller", OFF)],
        [("plane", ON), ("controller", ON)],
        [("controller", OFF), ("plane", OFF)],
        [("controller", ON), ("plane", ON)],
    ] {
        for (part, gate) in restarts {
            if part == "plane" {
                cluster.serve_again_with(gate);
                controller.pass_over();
            } else {
                controller.kill_9();
                controller = cluster.controller_with("1s", gate);
                used = gate == ON;
            }
            let (seconds, source) = if used { (3, "spec") } else { (1, "global") };
            until_delay(&controller, "web", seconds, source);
            assert_eq!(cluster.period_of("web"), 3, "{part} {gate}");
        }
    }
}

#[test]
fn with_an_older_api_server_the_global_period_is_used_until_the_object_is_applied_to_a_newer_one() {
    let mut cluster = Cluster::plane_with(ON);
    let manifest = workload("web", Some(3));
    cluster.apply(&manifest);
    let controller = cluster.controller_with("2s", ON);
    until_delay(&controller, "web", 3, "spec");

    cluster.serve_again_with("--emulate-version=1.37");
    let (code, _, refusal) = cluster.run(&format!(
        "apply -f {}",
        cluster.path("objects.yaml").display()
    ));
    assert_eq!(code, Some(1));
    assert!(
        refusal.contains("unknown field \"spec.syncPeriodSeconds\""),
        "{refusal}"
    );
    cluster.ok("patch hpa web -p '{\"spec\":{\"maxReplicas\":6}}'");
    until_delay(&controller, "web", 2, "global");

    cluster.serve_again_with(ON);
    assert_eq!(cluster.period_of("web"), Value::Null, "the patch took it");
    controller.pass_over();
    until_delay(&controller, "web", 2, "global");
    cluster.apply(&manifest);
    until_delay(&controller, "web", 3, "spec");
}
