//! Stands where a node would for pods of the image: each container runs as a process in a root directory with nothing but the program and
//! what Kubernetes puts there, as the user and with the token of its pod. Not here: pods of any other image.

use std::collections::BTreeMap;
use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU8, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

use flyball_e2e::process::{self, flyball};
use serde_json::{Value, json};
use tempfile::TempDir;

/// Between two looks at the pods.
const PAUSE: Duration = Duration::from_millis(300);
/// The address that the chart gives to the container. All pods share this host's addresses.
const ADDRESS: &str = "[::]:8357";
/// The same for the custom metrics API. For this one, each pod has an address of its own on loopback.
const SERVING: &str = "[::]:10250";
const ACCOUNT: &str = "var/run/secrets/kubernetes.io/serviceaccount";

/// A node for one namespace. It ends its containers when it is dropped.
pub(crate) struct Node {
    stop: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

/// The API server that pods are shown.
#[derive(Clone)]
pub(crate) struct Server {
    /// kubectl's program.
    pub(crate) kubectl: std::path::PathBuf,
    /// The state file of the real servers.
    pub(crate) state: Value,
}

impl Node {
    pub(crate) fn start(server: Server, namespace: &str) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let stopped = stop.clone();
        let namespace = namespace.to_owned();
        let thread = std::thread::spawn(move || {
            let mut containers = BTreeMap::new();
            while !stopped.load(Ordering::Relaxed) {
                look(&server, &namespace, &mut containers);
                std::thread::sleep(PAUSE);
            }
        });
        Self {
            stop,
            thread: Some(thread),
        }
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

/// Starts the containers of new pods, ends those of pods that are gone, and reports the others.
fn look(server: &Server, namespace: &str, containers: &mut BTreeMap<String, Container>) {
    let list = server.run(&["get", "pods", "-n", namespace, "-o", "json"]);
    let Ok(list) = serde_json::from_str::<Value>(&list) else {
        return;
    };
    let pods = list["items"].as_array().cloned().unwrap_or_default();
    let is_there = |uid: &String| pods.iter().any(|pod| pod["metadata"]["uid"] == **uid);
    containers.retain(|uid, _| is_there(uid));
    for pod in &pods {
        let uid = text(&pod["metadata"]["uid"]);
        let container = containers
            .entry(uid.to_owned())
            .or_insert_with(|| Container::start(server, pod));
        let status = container.status(pod);
        if status["phase"] != pod["status"]["phase"] {
            let name = text(&pod["metadata"]["name"]);
            let patch = json!({"status": status});
            let patch = patch.to_string();
            server.run(&[
                "patch",
                "pod",
                name,
                "-n",
                namespace,
                "--subresource=status",
                "-p",
                &patch,
            ]);
        }
    }
}

impl Server {
    /// What kubectl prints; nothing when it fails, since the next look tries again.
    fn run(&self, arguments: &[&str]) -> String {
        let mut command = Command::new(&self.kubectl);
        command
            .arg("--kubeconfig")
            .arg(text(&self.state["kubeconfig"]))
            .args(arguments);
        process::run(&mut command).1
    }
}

/// A name in the certificate of every API server.
const SERVER: &str = "kubernetes.default.svc";

struct Container {
    process: Child,
    address: String,
    pod_ip: String,
    _root: TempDir,
}

impl Container {
    fn start(server: &Server, pod: &Value) -> Self {
        let spec = &pod["spec"];
        let namespace = text(&pod["metadata"]["namespace"]);
        let container = &spec["containers"][0];
        let root = tempfile::tempdir().unwrap();
        let token = server.run(&[
            "create",
            "token",
            text(&spec["serviceAccountName"]),
            "-n",
            namespace,
        ]);
        mount_secrets(server, pod, root.path());
        fill(
            root.path(),
            token.trim(),
            namespace,
            text(&server.state["ca_file"]),
        );
        let free = TcpListener::bind("127.0.0.1:0");
        let address = free.unwrap().local_addr().unwrap().to_string();
        let arguments = container["args"].as_array().into_iter().flatten();
        let pod_ip = pod_ip();
        let serving = SERVING.replace("[::]", &pod_ip);
        let own = |argument| {
            text(argument)
                .replace(ADDRESS, &address)
                .replace(SERVING, &serving)
        };
        let arguments = arguments.map(own);
        let user = &spec["securityContext"];
        let user = format!("--userspec={}:{}", user["runAsUser"], user["runAsGroup"]);
        let url = text(&server.state["url"]).trim_start_matches("https://");
        let (host, port) = url.split_once(':').unwrap();
        // A name instead of the address shows that the program needs no other file to look it up.
        std::fs::write(root.path().join("etc/hosts"), format!("{host} {SERVER}\n")).unwrap();
        let enter = "mount --rbind /dev \"$1/dev\" && mount --rbind /proc \"$1/proc\" && exec chroot \"$2\" \"$1\" /flyball \"${@:3}\"";
        let process = Command::new("unshare")
            .args(["--mount", "bash", "-c", enter, "bash"])
            .arg(root.path())
            .arg(user)
            .args(arguments)
            .env_clear()
            .env("PATH", "/usr/sbin:/usr/bin:/sbin:/bin")
            .env("KUBERNETES_SERVICE_HOST", SERVER)
            .env("KUBERNETES_SERVICE_PORT", port)
            .stdin(Stdio::null())
            .stdout(Stdio::inherit())
            .spawn()
            .unwrap();
        Self {
            process,
            address,
            pod_ip,
            _root: root,
        }
    }

    /// The status of its pod now.
    fn status(&mut self, pod: &Value) -> Value {
        if let Ok(Some(ended)) = self.process.try_wait() {
            let phase = if ended.success() {
                "Succeeded"
            } else {
                "Failed"
            };
            return json!({"phase": phase, "containerStatuses": [{
                "name": pod["spec"]["containers"][0]["name"],
                "image": "flyball",
                "imageID": "",
                "ready": false,
                "restartCount": 0,
                "state": {"terminated": {"exitCode": ended.code().unwrap_or(1)}},
            }]});
        }
        if !is_ready(&self.address) {
            return json!({"phase": pod["status"]["phase"]});
        }
        let since = &pod["metadata"]["creationTimestamp"];
        let ready = json!({"type": "Ready", "status": "True", "lastTransitionTime": since});
        json!({"phase": "Running", "conditions": [ready], "podIP": self.pod_ip})
    }
}

impl Drop for Container {
    fn drop(&mut self) {
        if let Ok(None) = self.process.try_wait() {
            // As a node does: it may give its Lease up.
            let id = self.process.id().to_string();
            let _ = Command::new("kill").arg(id).status();
            let _ = self.process.wait();
        }
    }
}

/// An address that no other pod has, also not one of another run.
fn pod_ip() -> String {
    static NUMBER: AtomicU8 = AtomicU8::new(1);
    let [low, high, ..] = std::process::id().to_le_bytes();
    let number = NUMBER.fetch_add(1, Ordering::Relaxed);
    format!("127.{}.{low}.{number}", high | 128)
}

/// Writes the files of the Secrets that the container mounts.
fn mount_secrets(server: &Server, pod: &Value, root: &Path) {
    let spec = &pod["spec"];
    let namespace = text(&pod["metadata"]["namespace"]);
    for mount in spec["containers"][0]["volumeMounts"]
        .as_array()
        .into_iter()
        .flatten()
    {
        let mut volumes = spec["volumes"].as_array().into_iter().flatten();
        let volume = volumes.find(|volume| volume["name"] == mount["name"]);
        let Some(name) = volume.and_then(|volume| volume["secret"]["secretName"].as_str()) else {
            continue;
        };
        let folder = root.join(text(&mount["mountPath"]).trim_start_matches('/'));
        std::fs::create_dir_all(&folder).unwrap();
        let template = r#"go-template={{range $name, $data := .data}}{{$name}}={{base64decode $data}}{{"\x00"}}{{end}}"#;
        let files = server.run(&["get", "secret", name, "-n", namespace, "-o", template]);
        for (file, data) in files.split('\0').filter_map(|file| file.split_once('=')) {
            std::fs::write(folder.join(file), data).unwrap();
        }
    }
}

/// The image's files and the account's, for everybody to read.
fn fill(root: &Path, token: &str, namespace: &str, authority: &str) {
    let account = root.join(ACCOUNT);
    for folder in [
        &account,
        &root.join("dev"),
        &root.join("etc"),
        &root.join("proc"),
    ] {
        std::fs::create_dir_all(folder).unwrap();
    }
    let program = flyball();
    std::fs::copy(program.get_program(), root.join("flyball")).unwrap();
    // That of a release is static and has none; one that is built for tests needs them.
    let (_, libraries, _) = process::run(Command::new("ldd").arg(program.get_program()));
    // Without its cache, the loader doesn't find those of a compiler outside /usr.
    let files = libraries.split_whitespace().chain(["/etc/ld.so.cache"]);
    for library in files.filter(|word| word.starts_with('/')) {
        let own = root.join(library.trim_start_matches('/'));
        std::fs::create_dir_all(own.parent().unwrap()).unwrap();
        std::fs::copy(library, own).unwrap();
    }
    std::fs::copy(authority, account.join("ca.crt")).unwrap();
    std::fs::write(account.join("token"), token).unwrap();
    std::fs::write(account.join("namespace"), namespace).unwrap();
    let open = Command::new("chmod")
        .args(["-R", "a+rX"])
        .arg(root)
        .status();
    assert!(open.unwrap().success());
}

fn is_ready(address: &str) -> bool {
    let Ok(mut stream) = TcpStream::connect(address) else {
        return false;
    };
    let mut answer = String::new();
    let asked = stream.write_all(b"GET /readyz HTTP/1.1\r\nhost: pod\r\nconnection: close\r\n\r\n");
    asked.is_ok()
        && stream.read_to_string(&mut answer).is_ok()
        && answer.starts_with("HTTP/1.1 200")
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
