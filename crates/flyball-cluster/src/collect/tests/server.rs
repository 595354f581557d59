//! A read-only API server in virtual time, with pages, selectors, compression and watches. It records its requests.

use std::collections::BTreeMap;
use std::io::{self, Write as _};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bytes::Bytes;
use flate2::Compression;
use flate2::write::GzEncoder;
use flyball_api::selector::Selector;
use flyball_api::{list, object};
use flyball_client::transport::{Body, Transport};
use flyball_clock::Clock;
use flyball_core::time::Instant;
use futures::StreamExt as _;
use futures::channel::mpsc::{UnboundedSender, unbounded};
use http::{Request, Response, header};
use http_body::Frame;
use http_body_util::{BodyExt as _, Full, StreamBody};
use percent_encoding::percent_decode_str;
use serde_json::{Value, json};

use crate::client::Cluster;

/// Kubernetes compresses larger responses.
const PLAIN_MAX: usize = 128 * 1024;

#[derive(Clone)]
pub(super) struct Server {
    pub(super) clock: Clock,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
pub(super) struct State {
    /// By API version and resource.
    objects: BTreeMap<String, Vec<Value>>,
    /// Responses of the metrics APIs, by their path.
    answers: BTreeMap<String, Value>,
    /// Requests that contain one of these texts take so many seconds.
    pub(super) delays: Vec<(&'static str, u64)>,
    /// Requests that contain one of these texts are refused.
    pub(super) forbidden: Vec<&'static str>,
    /// Requests that end with this text fail.
    pub(super) fault: Option<(String, Fault)>,
    /// The header `Date` of all responses.
    pub(super) date: Option<&'static str>,
    pub(super) requests: Vec<String>,
    pub(super) sent_pods: usize,
    pub(super) sent_bytes: usize,
    /// By their path.
    pub(super) watches: BTreeMap<String, UnboundedSender<Value>>,
}

/// How a request fails on its way to the API server.
#[derive(Clone, Copy, Debug)]
pub(super) enum Fault {
    Status(u16),
    /// A gateway's own response.
    Page(u16),
    LostConnection,
}

impl Server {
    /// Serves objects in the form of a bundle.
    pub(super) fn new(now_ms: i64, objects: Vec<Value>) -> Self {
        let mut state = State::default();
        for object in objects.into_iter().flat_map(list::objects) {
            state.add(object);
        }

        Self {
            clock: Clock::starting_at(now_ms),
            state: Arc::new(Mutex::new(state)),
        }
    }

    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    pub(super) fn cluster(&self) -> Cluster {
        let server = self.clone();
        let service = tower::service_fn(move |request| server.clone().respond(request));
        Cluster::new(Transport::in_process(service), self.clock.clone())
    }

    pub(super) fn started_at(&self) -> Instant {
        Instant(self.clock.now_ms() - self.clock.elapsed().as_millis() as i64)
    }

    /// How many requests contain this text.
    pub(super) fn count(&self, text: &str) -> usize {
        self.state()
            .requests
            .iter()
            .filter(|one| one.contains(text))
            .count()
    }

    async fn respond(self, request: Request<Full<Bytes>>) -> Result<Response<Body>, io::Error> {
        let url = percent_decode_str(&request.uri().to_string())
            .decode_utf8_lossy()
            .into_owned();
        let (path, query) = url.split_once('?').unwrap_or((&url, ""));
        let query: BTreeMap<_, _> = query
            .split('&')
            .filter_map(|pair| pair.split_once('='))
            .collect();
        self.state().requests.push(url.clone());

        let delay = self
            .state()
            .delays
            .iter()
            .copied()
            .find(|(text, _)| url.contains(text));
        if let Some((_, seconds)) = delay {
            self.clock.sleep(Duration::from_secs(seconds)).await;
        }

        let mut state = self.state();
        let fault = state.fault.clone().filter(|(end, _)| url.ends_with(end));
        let answer = if let Some((_, fault)) = fault {
            match fault {
                Fault::Status(code @ (403 | 404)) => status(code),
                Fault::Status(code) => json!({"code": code}),
                Fault::Page(code) => json!({"code": code, "message": "Not from your network"}),
                Fault::LostConnection => return Err(io::ErrorKind::ConnectionReset.into()),
            }
        } else if state.forbidden.iter().any(|text| url.contains(text)) {
            status(403)
        } else if query.contains_key("watch") {
            return Ok(Response::new(state.watch(path)));
        } else {
            state.answer(path, &query).unwrap_or_else(|| status(404))
        };

        let mut response =
            Response::builder().status(answer["code"].as_u64().unwrap_or(200) as u16);
        if let Some(date) = state.date {
            response = response.header(header::DATE, date);
        }

        let mut body = answer.to_string().into_bytes();
        if body.len() > PLAIN_MAX && request.headers().contains_key(header::ACCEPT_ENCODING) {
            let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
            encoder.write_all(&body).unwrap();
            body = encoder.finish().unwrap();
            response = response.header(header::CONTENT_ENCODING, "gzip");
        }

        state.sent_bytes += body.len();
        Ok(response
            .body(Full::from(body).map_err(Into::into).boxed_unsync())
            .unwrap())
    }
}

impl State {
    fn add(&mut self, mut object: Value) {
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let path = text(&object["metadata"]["selfLink"]);

        if object["kind"] == "PodMetricsList" {
            let items = object["items"].as_array().unwrap().clone();
            self.objects
                .entry("metrics.k8s.io/v1beta1/pods".to_owned())
                .or_default()
                .extend(items);
        } else if path.is_empty() {
            let key = format!(
                "{}/{}s",
                text(&object["apiVersion"]),
                text(&object["kind"]).to_lowercase()
            );
            if object["kind"] == "APIService" {
                // A bundle lacks this field.
                object["spec"]["group"] = object::name(&object).split_once('.').unwrap().1.into();
            }
            self.objects.entry(key).or_default().push(object);
        } else {
            object["status"] = "Failure".into();
            self.answers.insert(path, object);
        }
    }

    fn watch(&mut self, path: &str) -> Body {
        let (sender, events) = unbounded();
        self.watches.insert(path.to_owned(), sender);

        StreamBody::new(events.map(|event| Ok(Frame::data(format!("{event}\n").into()))))
            .boxed_unsync()
    }

    fn answer(&mut self, path: &str, query: &BTreeMap<&str, &str>) -> Option<Value> {
        if let Some(answer) = self.answers.get(path) {
            return Some(answer.clone());
        }

        let segments: Vec<_> = path.split('/').skip(1).collect();
        let (version, rest) = match &segments[..] {
            ["api", version, rest @ ..] => ((*version).to_owned(), rest),
            ["apis", group, version, rest @ ..] => (format!("{group}/{version}"), rest),
            ["version"] => return Some(json!({"gitVersion": "v1.37.2"})),
            _ => return Some(json!({"versions": [{"version": "v1"}]})),
        };
        let (namespace, rest) = match rest {
            ["namespaces", namespace, rest @ ..] => (Some(*namespace), rest),
            _ => (None, rest),
        };

        let key = match rest {
            [] => return Some(self.discovery(&version)),
            [_, _, "scale"] => "autoscaling/v1/scales".to_owned(),
            [resource, ..] => format!("{version}/{resource}"),
        };
        let all = self.objects.get(&key).into_iter().flatten();
        let mut all = all.filter(|one| namespace.is_none_or(|name| name == object::namespace(one)));
        if let Some(name) = rest.get(1) {
            return all.find(|one| object::name(one) == *name).cloned();
        }

        let page = page(all, query);
        if key == "v1/pods" {
            self.sent_pods += page["items"].as_array()?.len();
        }
        Some(page)
    }

    fn discovery(&self, version: &str) -> Value {
        let resources = self.objects.iter().filter_map(|(key, objects)| {
            let name = key.strip_prefix(version)?.strip_prefix('/')?;
            Some(json!({"name": name, "kind": objects.first()?["kind"]}))
        });
        json!({"resources": resources.collect::<Value>()})
    }
}

fn status(code: u16) -> Value {
    let message = http::StatusCode::from_u16(code).unwrap().to_string();
    json!({"kind": "Status", "status": "Failure", "code": code, "message": message})
}

fn page<'a>(all: impl Iterator<Item = &'a Value>, query: &BTreeMap<&str, &str>) -> Value {
    let parameter = |name| query.get(name).copied().unwrap_or_default();
    let labels = Selector::parse(parameter("labelSelector")).unwrap();
    let fields = Selector::parse(parameter("fieldSelector")).unwrap();

    let all =
        all.filter(|one| labels.matches_with(|label| one["metadata"]["labels"][label].as_str()));
    let all = all.filter(|one| {
        fields.matches_with(|field| {
            field
                .split('.')
                .fold(*one, |outer, key| &outer[key])
                .as_str()
        })
    });
    let all: Vec<_> = all.collect();

    let start = parameter("continue").parse().unwrap_or(0);
    let end = all
        .len()
        .min(start + parameter("limit").parse().unwrap_or(all.len()));
    let token = (end < all.len()).then(|| end.to_string());

    let metadata =
        json!({"resourceVersion": "1", "continue": token, "remainingItemCount": all.len() - end});
    json!({"metadata": metadata, "items": all[start..end]})
}
