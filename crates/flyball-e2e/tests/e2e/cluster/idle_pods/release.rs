//! A release of the chart for one namespace. A process with the arguments and the account of its Deployment stands in for the pod.

use std::process::Command;
use std::sync::Once;

use flyball_e2e::process::{self, Process, flyball, workspace};
use serde_json::{Value, json};

use super::jobs;
use crate::genuine;
use crate::kubectl::Cluster;

pub(super) struct Release {
    pub(super) cluster: Cluster,
    pub(super) namespace: String,
}

impl Release {
    /// Installs the chart for twins, with these further values.
    pub(super) fn install(values: &str) -> Self {
        static TWINS: Once = Once::new();
        let state = genuine::state_file().unwrap_or_else(|| {
            panic!("needs the real servers: run `cargo xtask conform idle-pods`")
        });
        let cluster = Cluster::referee_without_pods(&state);
        jobs::serve(&cluster);
        TWINS.call_once(|| cluster.define_twin());
        let namespace = cluster.genuine_namespace().unwrap().to_owned();
        let values = format!(
            "image.repository=flyball,mode=twin,replicaCount=1,crds.install=false,returnTwins=false,\
             rbac.aggregateToDefaultRoles=false,watchNamespace={namespace},{values}"
        );
        let mut helm = Command::new(workspace().join("target/tools/bin/helm"));
        helm.args(["template", "flyball", "--namespace", &namespace])
            .args(["--set", &values])
            .arg(workspace().join("deploy/chart"));
        let (code, objects, error) = process::run(&mut helm);
        assert_eq!(code, Some(0), "{error}");
        cluster.apply(&objects);
        cluster.ok("scale deploy flyball --replicas=0");
        let mut config = genuine::read(&cluster.data().join("kubeconfig"));
        let token = cluster.ok("create token flyball --duration=24h");
        config["users"][0]["user"] = json!({"token": token.trim()});
        std::fs::write(cluster.path("account"), config.to_string()).unwrap();
        Self { cluster, namespace }
    }

    /// Starts its controller, with a sync each second.
    pub(super) fn controller(&self) -> Process {
        let deployment = self.cluster.object("deploy flyball");
        let arguments = &deployment["spec"]["template"]["spec"]["containers"][0]["args"];
        let arguments = arguments.as_array().unwrap().iter();
        let arguments = arguments.filter_map(Value::as_str);
        let mut command = flyball();
        command
            .args(arguments.filter(|one| !one.starts_with("--admin-address")))
            .args(["--admin-address=127.0.0.1:0", "--leader-elect=false"])
            .args([
                "--kube-api-qps=200",
                "--kube-api-burst=200",
                "--adapter-qps=200",
            ])
            .arg("--horizontal-pod-autoscaler-sync-period=1s")
            .arg("--kubeconfig")
            .arg(self.cluster.path("account"));
        let log = self.cluster.path("controller");
        std::fs::write(&log, "").unwrap();
        Process::start(&mut command, &log)
    }

    /// The name of its account.
    fn user(&self) -> String {
        format!("system:serviceaccount:{}:flyball", self.namespace)
    }

    /// How often its account has changed a pod.
    pub(super) fn writes_of_pods(&self) -> usize {
        let state = genuine::read(&genuine::state_file().unwrap());
        let log = std::fs::read_to_string(state["audit_log"].as_str().unwrap()).unwrap();
        let user = format!(r#""username":"{}""#, self.user());
        let parts = [
            r#""verb":"patch""#,
            r#""resource":"pods""#,
            r#""code":200"#,
            &user,
        ];
        let is_write = |line: &&str| parts.iter().all(|part| line.contains(part));
        log.lines().filter(is_write).count()
    }
}
