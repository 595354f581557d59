//! Compares the controller's requests to the real API server with the permissions in
//! `deploy/rbac`. `cargo xtask conform native` starts the servers and runs this; without them it
//! cannot run.

use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::process::{Process, flyball, workspace};
use serde_json::{Value, json};

use crate::cluster::aggregator::{available, serve};
use crate::genuine;
use crate::kubectl::Cluster;
use crate::tools::sync_period::{Place, workload_with};

/// Every permission is used within this time, even on a busy machine.
const SOON: Duration = Duration::from_mins(4);

/// Both tests scale in all namespaces, so they must not run at the same time.
static ALONE: Mutex<()> = Mutex::new(());

const TARGETS: [(&str, &str); 5] = [
    ("apps/v1", "Deployment"),
    ("apps/v1", "ReplicaSet"),
    ("apps/v1", "StatefulSet"),
    ("v1", "ReplicationController"),
    ("shop.example.com/v1", "Widget"),
];

#[test]
fn a_controller_uses_every_permission_it_has_and_needs_no_others() {
    scales_with(&["cluster/native", "cluster/twin"], &[]);
}

#[test]
fn a_controller_of_one_namespace_needs_only_a_role_in_it() {
    let files = ["namespace/account", "namespace/native", "namespace/twin"];
    scales_with(&files, &["--namespaces=HOME"]);
}

/// Each kind of target is scaled up and down by a controller with the permissions of these files.
fn scales_with(files: &[&str], flags: &[&str]) {
    let _alone = ALONE.lock().unwrap_or_else(PoisonError::into_inner);
    let (cluster, _metrics) = prepared();
    let account = Account::new(&cluster, "flyball-controller", files);
    let _controller = account.controller(flags);
    cluster.have_size("3");
    // Above its maximum, a target is scaled down without reading metrics, just as it was scaled up
    // below its minimum.
    for (_, kind) in TARGETS {
        let name = kind.to_lowercase();
        cluster.ok(&format!("patch hpa {name} --type=merge -p {SMALLER}"));
    }
    cluster.have_size("2");
    account.uses_its_permissions_and_no_others();
}

#[test]
fn a_shadow_reads_and_writes_nothing() {
    let _alone = ALONE.lock().unwrap_or_else(PoisonError::into_inner);
    let (cluster, _metrics) = prepared();
    let account = Account::new(&cluster, "flyball-shadow", &["cluster/shadow"]);
    let _shadow = account.controller(&["--mode=shadow"]);
    account.uses_its_permissions_and_no_others();
    for request in account.requests() {
        let verb = request["verb"].as_str().unwrap_or_default();
        assert!(["get", "list", "watch"].contains(&verb), "{request:#}");
    }
}

const SMALLER: &str = r#"{"spec":{"minReplicas":1,"maxReplicas":2}}"#;

/// A namespace with a target of each kind, all below the minimum of their autoscalers, with metrics
/// of each type, with a twin, and with an autoscaler of KEDA. The process serves the metrics.
fn prepared() -> (Cluster, Process) {
    assert!(
        genuine::state_file().is_some(),
        "needs the real servers: run `cargo xtask conform native`"
    );
    let cluster = Cluster::referee_or_plane();
    let metrics = serve(&cluster);
    available(&cluster);
    cluster.define_twin();
    cluster.ok("apply -f widgets/definition.yaml");
    cluster.ok("wait --for=condition=Established crd/widgets.shop.example.com");
    for (api_version, kind) in TARGETS {
        cluster.apply(&scaled(api_version, kind));
    }
    cluster.apply(&workload_with("twin", None, Place::Twin));
    cluster.ok("apply -f all-metrics.yaml");
    // The controller reads ScaledObjects only if one of them owns an autoscaler.
    let metadata = json!({"name": "jobs"});
    let owner =
        json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": metadata});
    cluster.give_to_keda("deployment", &owner);
    (cluster, metrics)
}

/// A target with one pod, and an autoscaler with at least three.
fn scaled(api_version: &str, kind: &str) -> String {
    let name = kind.to_lowercase();
    let labels = json!({"app": name});
    let selector = match kind {
        "ReplicationController" => labels.clone(),
        _ => json!({"matchLabels": labels}),
    };
    let container = json!({"name": "app", "image": "example/app:1"});
    let spec = match kind {
        "Widget" => json!({"colour": "red", "replicas": 1}),
        _ => json!({
            "replicas": 1,
            "selector": selector,
            "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}},
        }),
    };
    let target =
        json!({"apiVersion": api_version, "kind": kind, "metadata": {"name": name}, "spec": spec});
    let autoscaler = json!({
        "apiVersion": "autoscaling/v2",
        "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": name},
        "spec": {
            "scaleTargetRef": {"apiVersion": api_version, "kind": kind, "name": name},
            "minReplicas": 3,
            "maxReplicas": 5,
        },
    });
    format!("{target}\n---\n{autoscaler}")
}

impl Cluster {
    /// Waits until the target of each kind has these `spec.replicas`.
    fn have_size(&self, size: &str) {
        for (_, kind) in TARGETS {
            until(SOON, || {
                let name = kind.to_lowercase();
                let (_, now, error) =
                    self.run(&format!("get {name}/{name} -o jsonpath={{.spec.replicas}}"));
                if now == size {
                    Ok(())
                } else {
                    Err(format!("{kind}: {now}{error}"))
                }
            });
        }
    }
}

/// A ServiceAccount with the permissions of files in `deploy/rbac`.
struct Account<'a> {
    cluster: &'a Cluster,
    name: String,
    kubeconfig: PathBuf,
    /// The ClusterRoles and Roles.
    roles: Vec<String>,
}

impl<'a> Account<'a> {
    /// The objects get other names, because other tests use the same files.
    fn new(cluster: &'a Cluster, name: &str, files: &[&str]) -> Self {
        let home = cluster.genuine_namespace().unwrap_or_default();
        let own = format!("{name}-{home}");
        let mut roles = Vec::new();
        for file in files {
            let file = workspace().join(format!("deploy/rbac/{file}.yaml"));
            let text = std::fs::read_to_string(&file)
                .unwrap_or_else(|error| panic!("{}: {error}", file.display()));
            cluster.apply(&text.replace(name, &own).replace("kube-system", home));
            let objects = cluster.ok(&format!(
                "get -f {} -o name",
                cluster.path("objects.yaml").display()
            ));
            roles.extend(
                objects
                    .lines()
                    .filter(|object| object.contains("role.rbac"))
                    .map(str::to_owned),
            );
        }
        let token = cluster.ok(&format!("create token {own}"));
        let admin = std::fs::read_to_string(cluster.data().join("kubeconfig")).unwrap();
        let mut config: Value = serde_json::from_str(&admin).unwrap();
        config["users"][0]["user"] = json!({"token": token.trim()});
        let kubeconfig = cluster.path("controller.kubeconfig");
        std::fs::write(&kubeconfig, config.to_string()).unwrap();
        Self {
            cluster,
            name: own,
            kubeconfig,
            roles,
        }
    }

    /// A controller with this account and short periods. `HOME` in a flag is the namespace of the test.
    fn controller(&self, flags: &[&str]) -> Process {
        let home = self.cluster.genuine_namespace().unwrap_or_default();
        let mut command = flyball();
        command
            .args([
                "controller",
                "--admin-address=127.0.0.1:0",
                "--kinds=native,twin",
                "--shared-reads-from=1",
            ])
            .args(["--horizontal-pod-autoscaler-sync-period=1s", "--kubeconfig"])
            .arg(&self.kubeconfig)
            .arg(format!("--leader-elect-resource-namespace={home}"))
            .arg(format!("--leader-elect-resource-name={}", self.name))
            .args(flags.iter().map(|flag| flag.replace("HOME", home)));
        Process::start(&mut command, &self.cluster.path("controller"))
    }

    /// Its requests so far, as the API server logged them.
    fn requests(&self) -> Vec<Value> {
        let state = std::fs::read_to_string(genuine::state_file().unwrap()).unwrap();
        let state: Value = serde_json::from_str(&state).unwrap();
        let log = std::fs::read_to_string(state["audit_log"].as_str().unwrap()).unwrap();
        let own = log.lines().filter(|line| line.contains(&self.name));
        let own = own.filter_map(|line| serde_json::from_str::<Value>(line).ok());
        let home = self.cluster.genuine_namespace().unwrap_or_default();
        let user = format!("system:serviceaccount:{home}:{}", self.name);
        own.filter(|request| request["user"]["username"] == *user)
            .collect()
    }

    /// Waits until each permission has been used, and checks that no request needs another one.
    fn uses_its_permissions_and_no_others(&self) {
        let rights: Vec<Right> = self
            .roles
            .iter()
            .flat_map(|role| rights(&self.cluster.object(role)))
            .collect();
        until(SOON, || {
            let requests = self.requests();
            for request in &requests {
                assert_ne!(request["responseStatus"]["code"], 403, "{request:#}");
                let is_covered =
                    is_discovery(request) || rights.iter().any(|right| right.allows(request));
                assert!(is_covered, "{request:#}");
            }
            let is_unused = |right: &&Right| !requests.iter().any(|request| right.allows(request));
            let unused: Vec<_> = rights.iter().filter(is_unused).collect();
            if unused.is_empty() {
                Ok(())
            } else {
                Err(format!("not used: {unused:#?}"))
            }
        });
    }
}

/// One verb on one resource.
#[derive(Debug)]
struct Right {
    group: String,
    resource: String,
    verb: String,
    /// The names of the objects; empty for all.
    names: Vec<String>,
}

/// Every permission of a Role or ClusterRole.
fn rights(role: &Value) -> Vec<Right> {
    let texts = |list: &Value| -> Vec<String> {
        let list = list.as_array().into_iter().flatten();
        list.filter_map(|text| text.as_str().map(str::to_owned))
            .collect()
    };
    let mut rights = Vec::new();
    for rule in role["rules"].as_array().into_iter().flatten() {
        for group in texts(&rule["apiGroups"]) {
            for resource in texts(&rule["resources"]) {
                rights.extend(texts(&rule["verbs"]).into_iter().map(|verb| Right {
                    group: group.clone(),
                    resource: resource.clone(),
                    verb,
                    names: texts(&rule["resourceNames"]),
                }));
            }
        }
    }
    rights
}

impl Right {
    fn allows(&self, request: &Value) -> bool {
        let object = &request["objectRef"];
        let text = |field: &str| object[field].as_str().unwrap_or_default();
        let resource = match text("subresource") {
            "" => text("resource").to_owned(),
            subresource => format!("{}/{subresource}", text("resource")),
        };
        let is_its_resource = match self.resource.strip_prefix('*') {
            Some(end) => resource.ends_with(end),
            None => self.resource == resource,
        };

        object.is_object()
            && request["verb"] == *self.verb
            && (self.group == "*" || self.group == text("apiGroup"))
            && is_its_resource
            && (self.names.is_empty() || self.names.iter().any(|name| name == text("name")))
    }
}

/// Every authenticated user may read discovery and the server's version: the ClusterRole `system:discovery`.
fn is_discovery(request: &Value) -> bool {
    request["objectRef"].is_null()
        && request["verb"] == "get"
        && request["requestURI"]
            .as_str()
            .is_some_and(|uri| uri.starts_with("/api") || uri == "/version")
}
