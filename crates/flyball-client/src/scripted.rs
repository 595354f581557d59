//! A scripted API server for tests. It returns fixed responses by method and path, sends watch
//! events on request, and records every request. It has no rules of Kubernetes.
#![expect(
    clippy::missing_panics_doc,
    reason = "a test that cannot go on fails by panicking"
)]

use std::collections::{BTreeMap, VecDeque};
use std::io::{self, Write as _};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bytes::Bytes;
use flate2::Compression;
use flate2::write::GzEncoder;
use flyball_clock::Clock;
use futures::StreamExt;
use futures::channel::mpsc;
use http::{Request, Response, header};
use http_body::Frame;
use http_body_util::{BodyExt, Full, StreamBody};
use prometheus::Registry;
use serde_json::{Value, json};
use tower::{BoxError, service_fn};

use crate::api_client::{ApiClient, ClientMetrics, Rate};
use crate::transport::{Body, Transport};

/// What happens to a request.
#[derive(Clone, Debug)]
pub enum Answer {
    /// It gets a response with this status code and body.
    Reply(u16, String),
    /// The same, with a `Retry-After` header.
    Later(u16, &'static str),
    /// Its response ends in the middle.
    Cut,
    /// Its connection is reset.
    Reset,
    /// The connection is refused.
    Refused,
    /// It never gets a response.
    Silent,
}

#[derive(Default)]
struct Script {
    answers: BTreeMap<String, Answer>,
    first: BTreeMap<String, VecDeque<Answer>>,
    delays: BTreeMap<String, Duration>,
    watches: BTreeMap<String, mpsc::UnboundedSender<io::Result<Bytes>>>,
    requests: Vec<String>,
    bodies: Vec<Value>,
}

enum Reaction {
    Watch(Body),
    Answer(Answer),
}

impl Script {
    /// Records a request and finds the response for it.
    fn react(&mut self, line: &str, parts: &http::request::Parts) -> Reaction {
        self.requests.push(line.to_owned());
        if parts
            .uri
            .query()
            .is_some_and(|query| query.contains("watch=true"))
        {
            let (sender, receiver) = mpsc::unbounded();
            self.watches.insert(parts.uri.path().to_owned(), sender);
            let frames = receiver.map(|sent: io::Result<_>| Ok(Frame::data(sent?)));
            return Reaction::Watch(StreamBody::new(frames).boxed_unsync());
        }
        let plain = format!("{} {}", parts.method, parts.uri.path());
        let first = self.first.get_mut(&plain).and_then(VecDeque::pop_front);
        if let Some(answer) = first {
            return Reaction::Answer(answer);
        }
        let answer = self.answers.get(line).or_else(|| self.answers.get(&plain));
        let unknown = || Answer::Reply(404, "404 page not found".to_owned());
        Reaction::Answer(answer.cloned().unwrap_or_else(unknown))
    }
}

/// The server. Cheap to clone.
#[derive(Clone, Default)]
pub struct Scripted {
    script: Arc<Mutex<Script>>,
}

impl Scripted {
    /// From now on `GET /path` returns 200 and `body`.
    pub fn serve(&self, request: &str, body: Value) {
        self.answer(request, 200, body);
    }

    /// From now on `request` returns `code` and `body`.
    pub fn answer(&self, request: &str, code: u16, body: Value) {
        let text = if let Value::String(text) = body {
            text
        } else {
            body.to_string()
        };
        self.react_with(request, Answer::Reply(code, text));
    }

    /// From now on connections for `request` are refused.
    pub fn refuse(&self, request: &str) {
        self.react_with(request, Answer::Refused);
    }

    /// From now on `request` gets no response.
    pub fn hang(&self, request: &str) {
        self.react_with(request, Answer::Silent);
    }

    /// From now on the response to `request` takes this long.
    pub fn delay(&self, request: &str, time: Duration) {
        self.script().delays.insert(request.to_owned(), time);
    }

    fn react_with(&self, request: &str, answer: Answer) {
        self.script().answers.insert(request.to_owned(), answer);
    }

    /// The next requests that equal `request` get these responses, one each. Later ones get the
    /// usual response.
    pub fn first(&self, request: &str, answers: impl IntoIterator<Item = Answer>) {
        let mut script = self.script();
        let first = script.first.entry(request.to_owned()).or_default();
        first.extend(answers);
    }

    /// Sends an event to the open watch of the collection at `path`.
    pub fn send(&self, path: &str, kind: &str, object: &Value) {
        let frame = json!({"type": kind, "object": object}).to_string() + "\n";
        let watch = self.script().watches.get(path).cloned();
        watch
            .expect("a watch is open")
            .unbounded_send(Ok(frame.into()))
            .expect("the watch is read");
    }

    /// Ends the open watch of the collection at `path`.
    pub fn end_watch(&self, path: &str) {
        self.script().watches.remove(path).expect("a watch is open");
    }

    /// Breaks the connection of the open watch of the collection at `path`.
    pub fn break_watch(&self, path: &str) {
        let watch = self.script().watches.remove(path);
        let reset = io::Error::from(io::ErrorKind::ConnectionReset);
        let sent = watch.expect("a watch is open").unbounded_send(Err(reset));
        sent.expect("the watch is read");
    }

    /// The requests since the last call, as `METHOD /path?query`.
    pub fn requests(&self) -> Vec<String> {
        std::mem::take(&mut self.script().requests)
    }

    /// The bodies sent since the last call.
    pub fn bodies(&self) -> Vec<Value> {
        std::mem::take(&mut self.script().bodies)
    }

    /// A transport to this server.
    pub fn transport(&self) -> Transport {
        let server = self.clone();
        Transport::in_process(service_fn(move |request| {
            let server = server.clone();
            async move { server.respond(request).await }
        }))
    }

    /// A client of this server.
    pub fn client(&self, clock: &Clock) -> ApiClient {
        let metrics = ClientMetrics::register(&Registry::new()).expect("a fresh registry");
        let rate = Rate {
            per_second: 20.0,
            burst: 30,
        };
        ApiClient::new(self.transport(), clock.clone(), rate, metrics)
    }

    async fn respond(&self, request: Request<Full<Bytes>>) -> Result<Response<Body>, BoxError> {
        let (parts, body) = request.into_parts();
        let body = body.collect().await.expect("a body in memory").to_bytes();
        let line = format!("{} {}", parts.method, parts.uri);
        if !body.is_empty() {
            let body = serde_json::from_slice(&body).unwrap_or_default();
            self.script().bodies.push(body);
        }
        let answer = match self.script().react(&line, &parts) {
            Reaction::Watch(body) => return Ok(Response::new(body)),
            Reaction::Answer(answer) => answer,
        };

        let plain = format!("{} {}", parts.method, parts.uri.path());
        let delay = self.script().delays.get(&plain).copied();
        if let Some(time) = delay {
            tokio::time::sleep(time).await;
        }

        let reset = || io::Error::from(io::ErrorKind::ConnectionReset);
        let response = Response::builder();
        let (response, text) = match answer {
            Answer::Reply(code, text) => (response.status(code), text),
            Answer::Later(code, after) => {
                let response = response.status(code).header("retry-after", after);
                (response, "later".to_owned())
            }
            Answer::Cut => {
                let parts = [Ok(Frame::data("{".into())), Err(reset().into())];
                let body = StreamBody::new(futures::stream::iter(parts));
                return Ok(Response::new(body.boxed_unsync()));
            }
            Answer::Reset => return Err(reset().into()),
            Answer::Refused => return Err("connection refused".into()),
            Answer::Silent => std::future::pending().await,
        };
        let body = Full::new(Bytes::from(text)).map_err(Into::into);
        Ok(response.body(body.boxed_unsync()).expect("a response"))
    }

    fn script(&self) -> MutexGuard<'_, Script> {
        self.script
            .lock()
            .expect("no test panics while it holds the script")
    }
}

/// A Status object with an error.
pub fn failure(code: u16, reason: &str, message: &str) -> Value {
    json!({"kind": "Status", "apiVersion": "v1", "status": "Failure", "message": message, "reason": reason, "code": code})
}

/// A response that Kubernetes' own code has written, in protobuf and in JSON.
pub fn recorded(name: &str) -> (Vec<u8>, String) {
    let file = format!(
        "{}/../../fixtures/protobuf/{name}",
        env!("CARGO_MANIFEST_DIR")
    );
    let json = std::fs::read_to_string(format!("{file}.json"));
    (
        std::fs::read(format!("{file}.pb")).expect("a fixture"),
        json.expect("a fixture"),
    )
}

/// A body that arrives in parts of this size.
pub fn in_parts(body: &[u8], size: usize) -> Body {
    let parts = body
        .chunks(size)
        .map(|part| Ok(Frame::data(Bytes::copy_from_slice(part))));
    StreamBody::new(futures::stream::iter(parts.collect::<Vec<_>>())).boxed_unsync()
}

/// A server that only has a compressed response. `change` gets its packed bytes.
pub fn serving_gzip(text: &[u8], change: fn(&mut Vec<u8>)) -> Transport {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(text).expect("bytes in memory");
    let mut packed = encoder.finish().expect("bytes in memory");
    change(&mut packed);

    Transport::in_process(service_fn(move |request: Request<_>| {
        assert_eq!(request.headers()[header::ACCEPT_ENCODING], "gzip");
        let response = Response::builder().header(header::CONTENT_ENCODING, "gzip");
        std::future::ready(response.body(in_parts(&packed, 7)))
    }))
}
