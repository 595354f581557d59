//! The embedded API server as a process, with its objects on a disk that can fail.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::{Result, ensure};
use bytes::Bytes;
use flyball_apiserver::respond::Body;
use flyball_apiserver::store::{FaultyDisk, Storage};
use flyball_apiserver::{Config, Plane, Service};
use http::{Method, Request, Response};
use http_body_util::{BodyExt as _, Full};
use serde_json::Value;
use tokio::sync::mpsc;

use super::checks::{Checks, Write};
use super::network::{Answer, Letter, Network, Piece, is_watch};
use super::process::{Process, Time};
use super::{Bug, gates};

/// The name under which the checks know the user's requests.
const USER: &str = "user";
/// Planted bug: a status is forgotten if the number of writes before it is a multiple of this.
const FORGETS_EVERY: usize = 20;
/// How long the server waits for requests at once.
const LISTEN_MS: u64 = 60_000;
/// Planted bug: when the watches stop sending events.
const SILENT_FROM_MS: u64 = 5 * 60_000;

pub(super) struct Server {
    pub(super) process: Process,
    plane: Plane,
    front: Front,
}

/// What each request needs.
#[derive(Clone)]
struct Front {
    service: Service,
    time: Time,
    disk: FaultyDisk,
    checks: Arc<Checks>,
    bug: Option<Bug>,
}

impl Server {
    /// Opens the store on `disk` and answers requests. Fails if the disk does.
    pub(super) fn start(
        process: Process,
        disk: &FaultyDisk,
        network: &Network,
        (checks, bug): (&Arc<Checks>, Option<Bug>),
    ) -> Result<Self> {
        let time = process.time();
        let config = Config {
            storage: Storage::Faulty(disk.clone()),
            gates: gates(),
            ..Config::in_memory(1)
        };
        let plane = process.block_on(Plane::open(config, time.clock()))?;
        let front = Front {
            service: plane.service(),
            time,
            disk: disk.clone(),
            checks: checks.clone(),
            bug,
        };
        process.spawn(front.clone().serve(network.listen()));
        Ok(Self {
            process,
            plane,
            front,
        })
    }

    /// Ends the process as a container runtime does.
    pub(super) fn stop(self) {
        self.process.block_on(self.plane.shutdown());
    }

    /// Sends a request of the user, who has no problems with the network.
    pub(super) fn ask(&self, method: &Method, path: &str, body: &Value) -> Result<Value> {
        let content_type = if *method == Method::PATCH {
            "application/merge-patch+json"
        } else {
            "application/json"
        };
        let text = if body.is_null() {
            String::new()
        } else {
            body.to_string()
        };
        let request = Request::builder().method(method).uri(path);
        let request = request.header("content-type", content_type);
        let request = request.body(Full::new(Bytes::from(text)))?;
        let answer = self.front.answer(USER, request);
        let (code, bytes) = self.process.block_on(async {
            let answer = answer.await;
            let code = answer.status();
            (code, answer.into_body().collect().await)
        });
        let bytes = bytes.map_err(|error| anyhow::anyhow!(error))?.to_bytes();
        ensure!(!self.front.disk.is_dead(), "the server was killed");
        ensure!(
            code.is_success(),
            "{code}: {}",
            String::from_utf8_lossy(&bytes)
        );
        Ok(serde_json::from_slice(&bytes)?)
    }
}

impl Front {
    /// Handles requests when they arrive. Of several in the same millisecond, the first by name is the first.
    async fn serve(self, mut letters: mpsc::UnboundedReceiver<Letter>) {
        let mut waiting = BTreeMap::new();
        loop {
            let next_ms = waiting.first_key_value().map(|((due_ms, _), _)| *due_ms);
            let next_ms = next_ms.unwrap_or_else(|| self.time.now_ms() + LISTEN_MS);
            tokio::select! {
                biased;
                letter = letters.recv() => {
                    let Some(letter) = letter else { return };
                    waiting.insert((letter.due_ms, letter.name.clone()), letter);
                }
                () = self.time.sleep_until(next_ms) => {
                    if let Some((_, letter)) = waiting.pop_first() {
                        tokio::spawn(self.clone().handle(letter));
                    }
                }
            }
        }
    }

    async fn handle(self, letter: Letter) {
        let watches = letter.request.uri().query().is_some_and(is_watch);
        let response = self.answer(&letter.sender, letter.request).await;
        let (head, mut body) = response.into_parts();
        let (sender, pieces) = mpsc::unbounded_channel();
        let due_ms = || self.time.now_ms() + letter.back_ms;
        let answer = Answer {
            due_ms: due_ms(),
            head,
            pieces,
        };
        // A killed process responds to nobody. And the client may have closed the connection.
        if self.disk.is_dead() || letter.answer.send(answer).is_err() {
            return;
        }
        loop {
            let frame = tokio::select! {
                biased;
                () = sender.closed() => return,
                frame = body.frame() => frame,
            };
            let data = frame.map(|frame| frame.map(http_body::Frame::into_data));
            let piece = match data {
                Some(Ok(Ok(bytes))) => Piece::Data {
                    due_ms: due_ms(),
                    bytes,
                },
                Some(_) => return,
                None => Piece::End,
            };
            let is_end = matches!(piece, Piece::End);
            let is_silent = self.bug == Some(Bug::SilentWatches)
                && watches
                && self.time.now_ms() > SILENT_FROM_MS;
            if self.disk.is_dead() || (!is_silent && sender.send(piece).is_err()) || is_end {
                return;
            }
        }
    }

    /// Executes a request, and shows writes to the checks.
    async fn answer(&self, sender: &str, request: Request<Full<Bytes>>) -> Response<Body> {
        let (mut parts, body) = request.into_parts();
        let method = parts.method.clone();
        let path = parts.uri.path().to_owned();
        let query = parts.uri.query().unwrap_or_default();
        if self.bug == Some(Bug::ForgottenWrite)
            && path.ends_with("/status")
            && self.checks.count().is_multiple_of(FORGETS_EVERY)
            && let Ok(uri) = format!("{path}?{query}&dryRun=All").parse()
        {
            parts.uri = uri;
        }
        let response = self.service.answer(Request::from_parts(parts, body)).await;
        if method == Method::GET {
            return response;
        }
        let (head, body) = response.into_parts();
        let bytes = match body.collect().await {
            Ok(body) => body.to_bytes(),
            Err(_) => Bytes::new(),
        };
        self.checks.see(&Write {
            at_ms: self.time.now_ms(),
            sender,
            method: &method,
            path: &path,
            is_done: head.status.is_success() && !self.disk.is_dead(),
            body: &bytes,
        });
        let body = Full::new(bytes).map_err(Into::into).boxed_unsync();
        Response::from_parts(head, body)
    }
}
