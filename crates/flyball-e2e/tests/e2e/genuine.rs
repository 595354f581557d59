//! Runs the transcripts on the real kube-apiserver and kube-controller-manager instead of the
//! plane. `FLYBALL_GENUINE` is the state file of `cargo xtask realplane up`; `cargo xtask conform
//! kubectl` sets it. Each transcript has its own namespace there, and a replacement for scheduler
//! and kubelet that runs its pods.

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::process;
use serde_json::{Deserializer, Value, json};

/// How long the controllers may take to fill a new namespace.
const SOON: Duration = Duration::from_mins(1);

/// The state file of the real servers, if the transcripts are to run there.
pub(crate) fn state_file() -> Option<PathBuf> {
    std::env::var_os("FLYBALL_GENUINE").map(PathBuf::from)
}

/// Reads a state file: the addresses of the servers and the credentials.
pub(crate) fn read(file: &Path) -> Value {
    let text = std::fs::read_to_string(file);
    let text = text.unwrap_or_else(|error| panic!("{}: {error}", file.display()));
    serde_json::from_str(&text).unwrap()
}

/// A namespace on the real servers.
pub(crate) struct Genuine {
    /// As long as `default`, so that columns have the same width.
    pub(crate) namespace: String,
    /// Runs its pods; `None` if they are not run.
    kubelet: Option<Kubelet>,
}

impl Genuine {
    /// Makes the namespace and writes a kubeconfig for it.
    pub(crate) fn enter(state: &Path, kubeconfig: &Path, kubectl: impl Fn() -> Command) -> Self {
        static NUMBER: AtomicU32 = AtomicU32::new(0);
        let number = NUMBER.fetch_add(1, Ordering::Relaxed);
        let namespace = format!("t{:04}{number:02}", std::process::id() % 10_000);
        let state = read(state);
        let mut config = read(Path::new(state["kubeconfig"].as_str().unwrap()));
        config["contexts"][0]["context"]["namespace"] = json!(namespace);
        std::fs::create_dir_all(kubeconfig.parent().unwrap()).unwrap();
        std::fs::write(kubeconfig, config.to_string()).unwrap();
        let run = |words: &[&str]| process::run(kubectl().args(words));
        let (code, _, error) = run(&["create", "namespace", &namespace]);
        assert_eq!(code, Some(0), "{error}");
        until(SOON, || match run(&["get", "serviceaccount/default"]) {
            (Some(0), _, _) => Ok(()),
            (_, _, error) => Err(error),
        });
        Self {
            namespace,
            kubelet: None,
        }
    }

    /// From now on its pods are scheduled and run.
    pub(crate) fn run_pods(&mut self, kubectl: impl Fn() -> Command) {
        self.kubelet = Some(Kubelet::start(kubectl));
    }
}

impl Drop for Kubelet {
    fn drop(&mut self) {
        // The thread ends when the watch does.
        let _ = self.watch.kill();
        let _ = self.watch.wait();
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

/// Replaces scheduler and kubelet.
struct Kubelet {
    watch: Child,
    thread: Option<JoinHandle<()>>,
}

impl Kubelet {
    fn start(kubectl: impl Fn() -> Command) -> Self {
        let mut watch = kubectl()
            .args([
                "get",
                "pods",
                "--output=json",
                "--watch",
                "--output-watch-events",
            ])
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .unwrap();
        let events = watch.stdout.take().unwrap();
        // A Command cannot be sent to another thread, so pass on its parts.
        let template = kubectl();
        let program = template.get_program().to_owned();
        let environment: Vec<_> = template
            .get_envs()
            .filter_map(|(name, value)| Some((name.to_owned(), value?.to_owned())))
            .collect();
        let thread = std::thread::spawn(move || {
            let again = || {
                let mut command = Command::new(&program);
                command.env_clear().envs(environment.iter().cloned());
                command
            };
            for event in Deserializer::from_reader(events).into_iter::<Value>() {
                let Ok(event) = event else { return };
                if event["type"] != "DELETED" {
                    step(&event["object"], again());
                }
            }
        });
        Self {
            watch,
            thread: Some(thread),
        }
    }
}

/// Does the next step for one pod. If the pod was changed or deleted in the meantime, the request
/// fails, but another event follows.
fn step(pod: &Value, mut kubectl: Command) {
    let name = text(pod, "/metadata/name");
    let namespace = text(pod, "/metadata/namespace");
    if !pod["metadata"]["deletionTimestamp"].is_null() {
        kubectl.args([
            "delete",
            "pod",
            name,
            "--grace-period=0",
            "--force",
            "--wait=false",
        ]);
    } else if pod["spec"]["nodeName"].is_null() {
        let path = format!("/api/v1/namespaces/{namespace}/pods/{name}/binding");
        kubectl.args(["create", "--raw", &path, "-f", "-"]);
        let binding = json!({
            "apiVersion": "v1",
            "kind": "Binding",
            "metadata": {"name": name},
            "target": {"kind": "Node", "name": "flyball"},
        });
        process::feed(&mut kubectl, &binding.to_string());
        return;
    } else if pod["status"]["phase"] == "Pending" {
        let patch = json!({"status": status(pod)}).to_string();
        kubectl.args([
            "patch",
            "pod",
            name,
            "--subresource=status",
            "--type=merge",
            "-p",
            &patch,
        ]);
    } else {
        return;
    }
    process::run(&mut kubectl);
}

fn text<'a>(object: &'a Value, pointer: &str) -> &'a str {
    object
        .pointer(pointer)
        .and_then(Value::as_str)
        .unwrap_or_default()
}

/// The status of a pod that runs and is ready. Its times do not matter, because the transcripts redact them.
pub(crate) fn status(pod: &Value) -> Value {
    let since = text(pod, "/metadata/creationTimestamp");
    let conditions = [
        "PodReadyToStartContainers",
        "Initialized",
        "Ready",
        "ContainersReady",
        "PodScheduled",
    ]
    .map(|kind| json!({"type": kind, "status": "True", "lastTransitionTime": since}));
    let containers = pod["spec"]["containers"]
        .as_array()
        .into_iter()
        .flatten()
        .map(|container| {
            json!({
                "name": container["name"],
                "image": container["image"],
                "imageID": "",
                "ready": true,
                "started": true,
                "restartCount": 0,
                "state": {"running": {"startedAt": since}},
                "lastState": {},
            })
        });
    json!({
        "phase": "Running",
        "conditions": conditions,
        "startTime": since,
        "hostIP": "10.0.0.1",
        "hostIPs": [{"ip": "10.0.0.1"}],
        "podIP": "10.64.0.1",
        "podIPs": [{"ip": "10.64.0.1"}],
        "containerStatuses": containers.collect::<Vec<_>>(),
    })
}
