//! Starts the real servers of a run, and writes the files with their addresses and credentials.

use std::fs::{self, File};
use std::io::Read as _;
use std::net::TcpListener;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::json;

use super::folder;
use super::processes::Processes;
use crate::{project, tools};

/// Short periods for the upstream autoscaler, so that tests take only seconds.
const HASTE: [&str; 4] = [
    "--horizontal-pod-autoscaler-sync-period=1s",
    "--horizontal-pod-autoscaler-downscale-stabilization=2s",
    "--horizontal-pod-autoscaler-initial-readiness-delay=0s",
    "--horizontal-pod-autoscaler-cpu-initialization-period=0s",
];

/// The folder of the certificates with which kube-apiserver calls aggregated API servers.
const PROXY: &str = "front-proxy";

/// The policy that determines what the audit log contains.
const AUDIT_POLICY: &str = "audit-policy.json";
/// One JSON line for each request: its user, its path and the status code.
const AUDIT_LOG: &str = "audit.log";

/// How long a server may take to start, in quarters of a second.
const READY_TRIES: usize = 480;

/// Starts etcd and kube-apiserver in the folder `run`, and kube-controller-manager if there are
/// `controllers`. `flags` are further ones of kube-apiserver. Returns when they are ready. The file
/// `state.json` has their addresses.
pub(super) fn start(
    bin: &Path,
    run: &Path,
    controllers: &str,
    flags: &[&str],
) -> Result<Processes> {
    let [api, etcd, peer] = free_ports()?;
    let ports = Ports { api, etcd, peer };
    let tokens = Tokens {
        admin: random_word()?,
        controllers: random_word()?,
    };
    let users = format!(
        "{},admin,admin,\"system:masters\"\n{},system:kube-controller-manager,system:kube-controller-manager,\"system:masters\"\n",
        tokens.admin, tokens.controllers
    );
    folder::secret(&run.join("tokens.csv"), &users)?;
    let key = project::stdout(&mut Command::new(bin.join("key")))?;
    folder::secret(&run.join("accounts.key"), &key)?;
    let proxy = run.join(PROXY);
    folder::create(&proxy)?;
    project::stdout(Command::new(bin.join("key")).arg("front-proxy").arg(&proxy))?;
    describe(run, &ports, &tokens)?;
    let mut processes = Processes::new(run)?;
    start_server(&mut processes, bin, run, &ports, flags)?;
    if !controllers.is_empty() {
        start_controllers(&mut processes, bin, run, controllers)?;
    }
    Ok(processes)
}

struct Tokens {
    admin: String,
    controllers: String,
}

struct Ports {
    api: u16,
    etcd: u16,
    peer: u16,
}

/// Ports that are free now. They are below the range from which the kernel assigns ports, so they stay free.
pub(crate) fn free_ports<const N: usize>() -> Result<[u16; N]> {
    // Two runs at the same time start with different ports.
    let first = 10_000 + std::process::id() % 1_000 * 20;
    let free = (first..first + 20)
        .filter_map(|port| u16::try_from(port).ok())
        .filter(|port| TcpListener::bind(("127.0.0.1", *port)).is_ok());
    let ports: Vec<u16> = free.take(N).collect();
    ports
        .try_into()
        .ok()
        .context("all ports that may be used are taken")
}

fn random_word() -> Result<String> {
    let mut bytes = [0_u8; 16];
    File::open("/dev/urandom")?.read_exact(&mut bytes)?;
    Ok(u128::from_be_bytes(bytes)).map(|word| format!("{word:032x}"))
}

fn start_server(
    processes: &mut Processes,
    bin: &Path,
    run: &Path,
    ports: &Ports,
    flags: &[&str],
) -> Result<()> {
    let policy = json!({
        "apiVersion": "audit.k8s.io/v1",
        "kind": "Policy",
        "omitStages": ["RequestReceived"],
        "rules": [{"level": "Metadata"}],
    });
    fs::write(run.join(AUDIT_POLICY), policy.to_string())?;
    let client = format!("http://127.0.0.1:{}", ports.etcd);
    let peer = format!("http://127.0.0.1:{}", ports.peer);
    let mut etcd = Command::new(bin.join("etcd"));
    etcd.arg("--name=real")
        .arg(format!("--data-dir={}", run.join("etcd").display()))
        .arg("--unsafe-no-fsync")
        // The 100,000 pods of a benchmark come close to the default of 2 GiB.
        .arg("--quota-backend-bytes=8000000000")
        .arg(format!("--listen-client-urls={client}"))
        .arg(format!("--advertise-client-urls={client}"))
        .arg(format!("--listen-peer-urls={peer}"))
        .arg(format!("--initial-advertise-peer-urls={peer}"))
        .arg(format!("--initial-cluster=real={peer}"))
        .arg("--log-level=warn");
    processes.start("etcd", &mut etcd)?;
    let mut api = Command::new(bin.join("kube-apiserver"));
    api.arg(format!("--etcd-servers={client}"))
        .arg("--bind-address=127.0.0.1")
        .arg("--advertise-address=127.0.0.1")
        // The same setting as in clusters made with kubeadm.
        .arg("--allow-privileged=true")
        .arg(format!("--secure-port={}", ports.api))
        .arg(format!("--cert-dir={}", run.join("pki").display()))
        .arg(format!(
            "--token-auth-file={}",
            run.join("tokens.csv").display()
        ))
        .arg("--authorization-mode=RBAC")
        .arg("--anonymous-auth=false")
        .arg("--service-account-issuer=https://kubernetes.default.svc")
        .arg("--service-cluster-ip-range=10.96.0.0/16")
        // The host has only loopback addresses, and needs no others.
        .arg("--endpoint-reconciler-type=none")
        .arg(format!(
            "--audit-policy-file={}",
            run.join(AUDIT_POLICY).display()
        ))
        .arg(format!(
            "--audit-log-path={}",
            run.join(AUDIT_LOG).display()
        ));
    for flag in [
        "--service-account-key-file",
        "--service-account-signing-key-file",
    ] {
        api.arg(format!("{flag}={}", run.join("accounts.key").display()));
    }
    api.args(front_proxy(&run.join(PROXY))).args(flags);
    processes.start("kube-apiserver", &mut api)?;
    let kubectl = tools::kubectl()?;
    processes.wait("kube-apiserver", READY_TRIES, || is_ready(&kubectl, run))
}

/// The flags of the aggregator.
fn front_proxy(folder: &Path) -> Vec<String> {
    let file = |flag: &str, name: &str| format!("--{flag}={}", folder.join(name).display());
    vec![
        file("requestheader-client-ca-file", "ca.crt"),
        file("proxy-client-cert-file", "client.crt"),
        file("proxy-client-key-file", "client.key"),
        "--requestheader-allowed-names=front-proxy-client".to_owned(),
        "--requestheader-username-headers=X-Remote-User".to_owned(),
        "--requestheader-group-headers=X-Remote-Group".to_owned(),
        "--requestheader-extra-headers-prefix=X-Remote-Extra-".to_owned(),
    ]
}

/// Whether the server reports that it is ready; earlier requests can fail.
fn is_ready(kubectl: &Path, run: &Path) -> bool {
    let mut ask = Command::new(kubectl);
    ask.arg("--kubeconfig").arg(run.join("kubeconfig")).args([
        "--request-timeout=5s",
        "get",
        "--raw",
        "/readyz",
    ]);
    project::stdout(&mut ask).is_ok_and(|answer| answer.trim() == "ok")
}

/// Writes the kubeconfigs and the state file.
fn describe(run: &Path, ports: &Ports, tokens: &Tokens) -> Result<()> {
    let url = format!("https://127.0.0.1:{}", ports.api);
    let ca = run.join("pki/apiserver.crt");
    let kubeconfig = |token: &str| {
        json!({
            "apiVersion": "v1",
            "kind": "Config",
            "current-context": "real",
            "clusters": [{"name": "real", "cluster": {"server": url, "certificate-authority": ca}}],
            "users": [{"name": "user", "user": {"token": token}}],
            "contexts": [{"name": "real", "context": {"cluster": "real", "user": "user"}}],
        })
        .to_string()
    };
    let admin = run.join("kubeconfig");
    folder::secret(&admin, &kubeconfig(&tokens.admin))?;
    folder::secret(
        &run.join("controllers.kubeconfig"),
        &kubeconfig(&tokens.controllers),
    )?;
    let state = json!({
        "url": url,
        "token": tokens.admin,
        "ca_file": ca,
        "kubeconfig": admin,
        "etcd": format!("http://127.0.0.1:{}", ports.etcd),
        "audit_log": run.join(AUDIT_LOG),
    });
    folder::secret(&run.join("state.json"), &format!("{state:#}\n"))
}

fn start_controllers(
    processes: &mut Processes,
    bin: &Path,
    run: &Path,
    controllers: &str,
) -> Result<()> {
    let mut command = Command::new(bin.join("kube-controller-manager"));
    command
        .arg(format!(
            "--kubeconfig={}",
            run.join("controllers.kubeconfig").display()
        ))
        .arg(format!("--controllers={controllers}"))
        .arg("--leader-elect=false")
        .args(HASTE)
        // Its rate limit is not part of the comparison.
        .arg("--kube-api-qps=500")
        .arg("--kube-api-burst=1000")
        .arg("--bind-address=127.0.0.1")
        .arg("--secure-port=0")
        .arg(format!(
            "--service-account-private-key-file={}",
            run.join("accounts.key").display()
        ))
        .arg(format!(
            "--root-ca-file={}",
            run.join("pki/apiserver.crt").display()
        ));
    processes.start("kube-controller-manager", &mut command)?;
    std::thread::sleep(Duration::from_secs(1));
    processes.wait("kube-controller-manager", 1, || true)
}
