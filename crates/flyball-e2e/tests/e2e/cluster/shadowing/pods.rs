//! Runs the pods of many targets on the real servers. One request through `kubectl proxy` is
//! enough for each pod, without a process of its own. A pod without a node disappears as soon as it
//! is deleted.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{Shutdown, TcpStream};
use std::thread::JoinHandle;

use flyball_e2e::process::Process;
use serde_json::{Value, json};

use crate::genuine;
use crate::kubectl::Cluster;

/// Replaces scheduler and kubelet for one namespace.
pub(super) struct Pods {
    watch: TcpStream,
    thread: Option<JoinHandle<()>>,
    _proxy: Process,
}

impl Pods {
    pub(super) fn bring_up(cluster: &Cluster, namespace: &str) -> Self {
        let mut command = cluster.kubectl();
        command.args(["proxy", "--port=0"]);
        let proxy = Process::start(&mut command, &cluster.path("proxy"));
        let said = proxy.line();
        let address = said.split(' ').next_back().unwrap().to_owned();
        let path = format!("/api/v1/namespaces/{namespace}/pods");
        let watch = send(&address, "GET", &format!("{path}?watch=1"), "");
        let events = BufReader::new(watch.try_clone().unwrap());
        let thread = std::thread::spawn(move || {
            for line in events.lines() {
                let Ok(line) = line else { return };
                // The headers of the response are not JSON.
                let event: Value = serde_json::from_str(&line).unwrap_or_default();
                let pod = &event["object"];
                if event["type"] == "ADDED" && pod["status"]["phase"] == "Pending" {
                    let name = pod["metadata"]["name"].as_str().unwrap_or_default();
                    let path = format!("{path}/{name}/status");
                    let status = json!({"status": genuine::status(pod)}).to_string();
                    let mut answer = send(&address, "PATCH", &path, &status);
                    // It is no error if the pod was deleted in the meantime.
                    let _ = answer.read_to_end(&mut Vec::new());
                }
            }
        });
        Self {
            watch,
            thread: Some(thread),
            _proxy: proxy,
        }
    }
}

impl Drop for Pods {
    fn drop(&mut self) {
        // The thread ends when the watch does.
        let _ = self.watch.shutdown(Shutdown::Both);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

/// Sends an HTTP request; HTTP/1.0, because it has no chunks.
fn send(address: &str, method: &str, path: &str, body: &str) -> TcpStream {
    let mut stream = TcpStream::connect(address).unwrap();
    write!(
        stream,
        "{method} {path} HTTP/1.0\r\nhost: localhost\r\ncontent-type: \
         application/merge-patch+json\r\ncontent-length: {}\r\n\r\n{body}",
        body.len()
    )
    .unwrap();
    stream
}
