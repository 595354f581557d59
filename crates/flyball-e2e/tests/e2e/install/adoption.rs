//! `flyball adopt` alongside the upstream autoscaler, with RBAC: however it ends, an autoscaler is left that works.

use std::cell::Cell;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::process::{Process, flyball, run};
use serde_json::{Value, json};

use crate::credentials::{Credentials, kubeconfig};
use crate::faulty_proxy::{Fate, Proxy};
use crate::genuine;
use crate::kubectl::Cluster;

const SOON: Duration = Duration::from_mins(1);
const NATIVE: &str = "autoscaling";
const TWIN: &str = "autoscaling.flyball.dev";
const HPAS: &str = "horizontalpodautoscalers";
const STATUS: &str = "horizontalpodautoscalers/status";

/// Group, resource and verb.
type Right = [&'static str; 3];

const OF_CONTROLLER: [Right; 9] = [
    ["apps", "deployments/scale", "get"],
    ["apps", "deployments/scale", "update"],
    [TWIN, STATUS, "update"],
    [TWIN, HPAS, "list"],
    [TWIN, HPAS, "watch"],
    [NATIVE, HPAS, "list"],
    [NATIVE, HPAS, "watch"],
    ["", "pods", "list"],
    ["", "pods", "watch"],
];

/// The Deployment `web` with a native autoscaler, in a cluster that knows twins.
struct Scene {
    cluster: Cluster,
    /// The size that the Deployment was last asked to have.
    size: Cell<u32>,
    users: Cell<u32>,
}

impl Scene {
    fn new() -> Self {
        let cluster = super::cluster();
        cluster.define_twin();
        cluster.ok("create deployment web --image=example/web");
        cluster.ok("autoscale deployment web --min=1 --max=1 --cpu=80%");
        let size = Cell::new(1);
        let users = Cell::new(0);
        Self {
            cluster,
            size,
            users,
        }
    }

    fn admin(&self) -> PathBuf {
        self.cluster.data().join("kubeconfig")
    }

    /// The kubeconfig of a new user with these permissions in the namespace.
    fn user<'r>(&self, rights: impl Iterator<Item = &'r Right>) -> PathBuf {
        let name = format!("user-{}", self.users.replace(self.users.get() + 1));
        let rules = rights.map(|[group, resource, verb]| {
            json!({
                "apiGroups": [group],
                "resources": [resource],
                "verbs": [verb],
            })
        });
        let seen = json!({"apiGroups": [""], "resources": ["limitranges"], "verbs": ["list"]});
        let role = json!({
            "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role", "metadata": {"name": name},
            "rules": rules.chain([seen]).collect::<Value>(),
        });
        self.cluster.apply(&role.to_string());
        self.cluster.ok(&format!(
            "create rolebinding {name} --role={name} --user={name}"
        ));
        until(SOON, || {
            match self.cluster.run(&format!("get limitranges --as={name}")) {
                (Some(0), _, _) => Ok(()),
                (_, _, error) => Err(error),
            }
        });
        let mut config = genuine::read(&self.admin());
        config["users"][0]["user"]["as"] = name.as_str().into();
        let file = self.cluster.path(&name);
        std::fs::write(&file, config.to_string()).unwrap();
        file
    }

    /// A controller for twins with these permissions.
    fn controller<'r>(&self, rights: impl Iterator<Item = &'r Right>) -> Process {
        let mut command = flyball();
        command
            .args([
                "controller",
                "--kinds=twin",
                "--admin-address=127.0.0.1:0",
                "--leader-elect=false",
            ])
            .arg("--horizontal-pod-autoscaler-sync-period=1s")
            .args([
                "--namespaces",
                self.cluster.genuine_namespace().unwrap(),
                "--kubeconfig",
            ])
            .arg(self.user(rights));
        Process::start(&mut command, &self.cluster.path("controller"))
    }

    fn adopting(&self, to: &str, kubeconfig: &Path) -> Command {
        let mut command = flyball();
        command.args([
            "adopt",
            "hpa/web",
            "--to",
            to,
            "-n",
            self.cluster.genuine_namespace().unwrap(),
        ]);
        command.arg("--kubeconfig").arg(kubeconfig);
        command
    }

    /// Checks that an autoscaler works, and that a run with all permissions ends the handover.
    #[track_caller]
    fn works_and_can_go_on(&self, to: &str, case: &str) {
        self.works(case);
        let (code, _, error) = run(&mut self.adopting(to, &self.admin()));
        assert_eq!(code, Some(0), "{case}: {error}");
        assert_eq!(
            self.cluster.ok("get hpa,fhpa -o name").lines().count(),
            1,
            "{case}"
        );
    }

    /// Gives every autoscaler another size as its minimum and maximum, and waits until the Deployment has it.
    #[track_caller]
    fn works(&self, case: &str) {
        let size = self.size.get() % 3 + 1;
        self.size.set(size);
        let bounds = json!({"spec": {"minReplicas": size, "maxReplicas": size}});
        let all = self.cluster.ok("get hpa,fhpa -o name").replace('\n', " ");
        self.cluster
            .ok(&format!("patch {all} --type=merge -p {bounds}"));
        until(SOON, || {
            let now = self.cluster.object("deployment web")["spec"]["replicas"].take();
            (now == size)
                .then_some(())
                .ok_or_else(|| format!("{case}: {now} replicas, not {size}, with {all}"))
        });
    }
}

impl Drop for Scene {
    /// The chart of the other tests brings its own definition.
    fn drop(&mut self) {
        self.cluster.run(&format!(
            "delete crd {HPAS}.{TWIN} metricsources.metrics.flyball.dev"
        ));
    }
}

#[test]
fn killed_at_any_request_it_leaves_an_autoscaler_that_works() {
    let scene = Scene::new();
    let _controller = scene.controller(OF_CONTROLLER.iter());
    let credentials = Credentials::new("adopt");
    let folder = scene.cluster.data();
    credentials.write(&folder);
    let state = genuine::read(&genuine::state_file().unwrap());
    let proxy = Proxy::start(
        &state,
        scene.cluster.genuine_namespace().unwrap(),
        credentials,
    );
    let config = folder.join("proxied.kubeconfig");
    std::fs::write(
        &config,
        kubeconfig(&format!("https://{}", proxy.address), &folder).to_string(),
    )
    .unwrap();
    // The server has executed `served` requests when the process is killed, and never gets the next one.
    for served in 0.. {
        let ended = ["twin", "native"].map(|to| {
            let before = proxy.asked().len();
            let mut count = 0;
            proxy.fail(move |_| {
                count += 1;
                if count > served {
                    Fate::Delayed(Duration::from_hours(1))
                } else {
                    Fate::Served
                }
            });
            let mut adopt = scene
                .adopting(to, &config)
                .stdout(Stdio::null())
                .spawn()
                .unwrap();
            until(SOON, || {
                let is_held = proxy.asked().len() > before + served;
                (is_held || adopt.try_wait().unwrap().is_some())
                    .then_some(())
                    .ok_or_else(String::new)
            });
            adopt.kill().unwrap();
            let code = adopt.wait().unwrap().code();
            assert!(matches!(code, None | Some(0)), "to {to}: {code:?}");
            scene.works_and_can_go_on(to, &format!("to {to}, killed after {served} requests"));
            code.is_some()
        });
        if ended == [true; 2] {
            assert!(served > 4, "it was hardly ever killed");
            break;
        }
    }
}

#[test]
fn refused_any_permission_it_leaves_an_autoscaler_that_works() {
    let scene = Scene::new();
    let _controller = scene.controller(OF_CONTROLLER.iter());
    let rights = [NATIVE, TWIN]
        .map(|group| ["get", "create", "patch", "delete"].map(|verb| [group, HPAS, verb]));
    let rights = rights.as_flattened();
    for missing in rights {
        let user = scene.user(rights.iter().filter(|right| *right != missing));
        for (to, old, new) in [("twin", NATIVE, TWIN), ("native", TWIN, NATIVE)] {
            let needed = [
                [old, HPAS, "get"],
                [old, HPAS, "delete"],
                [new, HPAS, "get"],
                [new, HPAS, "create"],
            ];
            let case = format!("to {to} without {missing:?}");
            let (code, _, error) = run(&mut scene.adopting(to, &user));
            assert_eq!(
                code,
                Some(if needed.contains(missing) { 6 } else { 0 }),
                "{case}: {error}"
            );
            scene.works_and_can_go_on(to, &case);
        }
    }
}

#[test]
fn it_keeps_the_native_autoscaler_if_the_controller_may_not_scale_the_target() {
    let scene = Scene::new();
    for missing in &OF_CONTROLLER[..2] {
        let _controller = scene.controller(OF_CONTROLLER.iter().filter(|right| *right != missing));
        let (code, _, error) = run(&mut scene.adopting("twin", &scene.admin()));
        assert_eq!(code, Some(6), "{missing:?}: {error}");
        let refusal = format!("cannot {} resource \"deployments/scale\"", missing[2]);
        assert!(
            error.contains(&refusal) && error.contains("fhpa/web is left"),
            "{error}"
        );
        scene.works(&format!("{missing:?}"));
    }
    let _controller = scene.controller(OF_CONTROLLER.iter());
    scene.works_and_can_go_on("twin", "with all permissions");
    scene.works("the twin alone");
}
