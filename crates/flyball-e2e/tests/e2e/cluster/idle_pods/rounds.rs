//! Random scale-downs with uneven load. Each workload grows to its maximum, gets loads for which it shrinks, and grows again.
//! This also stands in for the kubelet, with one connection, because a process for each pod would take too long.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use http::{Method, Request, header};
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper::client::conn::http1::{self, SendRequest};
use hyper_util::rt::TokioIo;
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

use super::jobs::{self, Jobs};
use super::{MOST, TARGET};
use crate::credentials::trusting;
use crate::genuine;

/// If no pod changes for this time, nothing will.
const SILENCE_MAX: Duration = Duration::from_mins(2);

/// What the ReplicaSet controller has removed.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Removed {
    pub(super) scale_downs: usize,
    pub(super) pods: usize,
    /// If a scale-down removes N pods: how many of them are among the N least loaded.
    pub(super) least_loaded: usize,
}

impl fmt::Display for Removed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            scale_downs,
            pods,
            least_loaded,
        } = *self;
        let percent = 100.0 * least_loaded as f64 / pods as f64;
        write!(
            f,
            "{scale_downs} scale-downs, {pods} pods removed, {least_loaded} of them ({percent:.1} %) among the least loaded"
        )
    }
}

#[derive(Default)]
struct Workload {
    ready: BTreeSet<String>,
    /// The loads of the last scale-down, and the pods that have gone since.
    jobs: Jobs,
    gone: Vec<String>,
}

struct Rounds<'a> {
    namespace: &'a str,
    workloads: BTreeMap<String, Workload>,
    /// The scale-downs that have not begun yet.
    left: usize,
    removed: Removed,
    random: u64,
}

/// Runs `count` scale-downs of the workloads in a namespace. `progress` is called after each hundred.
pub(super) fn run(namespace: &str, count: usize, progress: impl Fn(Removed)) -> Removed {
    let mut rounds = Rounds {
        namespace,
        workloads: BTreeMap::new(),
        left: count,
        removed: Removed::default(),
        random: count as u64,
    };
    let mut builder = tokio::runtime::Builder::new_current_thread();
    builder.enable_all().build().unwrap().block_on(async {
        let pods = format!("/api/v1/namespaces/{namespace}/pods");
        let mut watcher = Connection::open().await;
        let mut kubelet = Connection::open().await;
        let watch = format!("{pods}?watch=true&timeoutSeconds=86400");
        let mut events = watcher.send(Method::GET, &watch, String::new()).await;
        let mut text = Vec::new();
        while rounds.removed.scale_downs < count {
            let Some(end) = text.iter().position(|byte| *byte == b'\n') else {
                let frame = tokio::time::timeout(SILENCE_MAX, events.frame()).await;
                let frame = frame.unwrap_or_else(|_| panic!("stuck after {}", rounds.removed));
                text.extend_from_slice(&frame.unwrap().unwrap().into_data().unwrap());
                continue;
            };
            let event: Value = serde_json::from_slice(&text[..end]).unwrap();
            text.drain(..=end);
            let pod = &event["object"];
            let name = pod["metadata"]["name"].as_str().unwrap();
            if event["type"] == "ADDED" {
                let path = format!("{pods}/{name}/status");
                let status = genuine::status(pod);
                let change = json!({"status": status}).to_string();
                let answer = kubelet.send(Method::PATCH, &path, change).await;
                answer.collect().await.unwrap();
            } else if pod["status"]["phase"] == "Running" {
                let is_gone = !pod["metadata"]["deletionTimestamp"].is_null();
                let app = pod["metadata"]["labels"]["app"].as_str().unwrap();
                let hundreds = rounds.removed.scale_downs / 100;
                rounds.see(app, name, is_gone || event["type"] == "DELETED");
                if rounds.removed.scale_downs / 100 > hundreds {
                    progress(rounds.removed);
                }
            }
        }
    });
    rounds.removed
}

impl Rounds<'_> {
    fn see(&mut self, app: &str, pod: &str, is_gone: bool) {
        let workload = self.workloads.entry(app.to_owned()).or_default();
        if is_gone && workload.ready.remove(pod) {
            workload.gone.push(pod.to_owned());
        } else if is_gone || !workload.ready.insert(pod.to_owned()) {
            return;
        }
        // The pods keep their order, in case a sync has read the lower loads a moment ago.
        let overload = |pod: &String| 100 * TARGET + workload.jobs.get(pod).unwrap_or(&0);
        let overload = workload
            .ready
            .iter()
            .map(|pod| (pod.clone(), overload(pod)));
        let mut jobs: Jobs = overload.collect();
        if workload.ready.len() == MOST {
            let mut loads: Vec<u64> = workload.jobs.values().copied().collect();
            loads.sort_unstable();
            let least = &loads[..workload.gone.len()];
            self.removed.scale_downs += usize::from(!least.is_empty());
            self.removed.pods += least.len();
            let gone = workload.gone.drain(..);
            let hits = gone.filter(|pod| least.contains(&workload.jobs[pod]));
            self.removed.least_loaded += hits.count();
            if self.left > 0 {
                self.left -= 1;
                uneven(&mut jobs, &mut self.random);
                workload.jobs.clone_from(&jobs);
            }
        }
        jobs::set(self.namespace, app, jobs);
    }
}

/// Gives the pods different loads, for which one to four fewer pods are enough.
fn uneven(jobs: &mut Jobs, random: &mut u64) {
    let mut below = |end: u64| {
        *random = random
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        (*random >> 33) % end
    };
    let total = (MOST as u64 - 1 - below(4)) * TARGET - TARGET / 2;
    let shares: Vec<u64> = jobs.iter().map(|_| 1 + below(1000)).collect();
    let sum: u64 = shares.iter().sum();
    for (index, (jobs, share)) in jobs.values_mut().zip(shares).enumerate() {
        // The last digit is the number of the pod, so no two are equal.
        *jobs = total * share / sum / 10 * 10 + index as u64;
    }
}

/// A connection to the real API server, as its administrator.
struct Connection {
    sender: SendRequest<Full<Bytes>>,
    token: String,
}

impl Connection {
    async fn open() -> Self {
        let state = genuine::read(&genuine::state_file().unwrap());
        let text = |name: &str| state[name].as_str().unwrap();
        let server: SocketAddr = text("url").trim_start_matches("https://").parse().unwrap();
        let tls = TlsConnector::from(trusting(Path::new(text("ca_file"))));
        let stream = TcpStream::connect(server).await.unwrap();
        stream.set_nodelay(true).unwrap();
        let stream = tls.connect(server.ip().into(), stream).await.unwrap();
        let (sender, connection) = http1::handshake(TokioIo::new(stream)).await.unwrap();
        tokio::spawn(connection);
        let token = format!("Bearer {}", text("token"));
        Self { sender, token }
    }

    async fn send(&mut self, method: Method, target: &str, patch: String) -> Incoming {
        let request = Request::builder()
            .method(method)
            .uri(target)
            .header(header::HOST, "localhost")
            .header(header::AUTHORIZATION, &self.token)
            .header(header::CONTENT_TYPE, "application/merge-patch+json");
        self.sender.ready().await.unwrap();
        let answer = self
            .sender
            .send_request(request.body(patch.into()).unwrap());
        answer.await.unwrap().into_body()
    }
}
