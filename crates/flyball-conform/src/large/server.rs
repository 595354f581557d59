//! The API server of a large cluster. It stores nothing: a status that is written only goes to the watch.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use http::{Request, Response};
use http_body_util::{BodyExt as _, Full};
use serde_json::{Value, json};
use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};
use tower::{BoxError, service_fn};

use super::objects::number;
use super::{Population, Window};
use crate::timeline::service::{AnswerBody, stream};

const HPAS: &str = "horizontalpodautoscalers";
const PAGE: usize = 500;

/// Cheap to clone.
#[derive(Clone)]
pub(super) struct Server {
    population: Population,
    pub(super) clock: Clock,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
pub(super) struct State {
    pub(super) window: Window,
    /// By resource.
    watches: BTreeMap<String, Watch>,
    version: u64,
    oldest_pod: usize,
}

#[derive(Default)]
struct Watch {
    open: Option<UnboundedSender<Value>>,
    /// The events for the next watch, if none is open.
    missed: Vec<Value>,
}

impl Watch {
    fn send(&mut self, event: Value) {
        self.missed.extend(match &self.open {
            Some(open) => open.send(event).err().map(|closed| closed.0),
            None => Some(event),
        });
    }
}

impl State {
    fn publish(&mut self, resource: &str, kind: &str, object: &mut Value) {
        self.version += 1;
        object["metadata"]["resourceVersion"] = (self.version + 1).to_string().into();
        let watch = self.watches.entry(resource.to_owned()).or_default();
        watch.send(json!({"type": kind, "object": object}));
    }

    fn watch(&mut self, resource: &str) -> AnswerBody {
        let (sender, events) = unbounded_channel();
        let watch = self.watches.entry(resource.to_owned()).or_default();
        watch.open = Some(sender);
        for event in std::mem::take(&mut watch.missed) {
            watch.send(event);
        }
        stream(events)
    }
}

impl Server {
    pub(super) fn new(population: Population, clock: Clock) -> Self {
        Self {
            population,
            clock,
            state: Arc::default(),
        }
    }

    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn transport(&self) -> Transport {
        let server = self.clone();
        Transport::in_process(service_fn(move |request| {
            let server = server.clone();
            async move { server.respond(request).await.map(Response::new) }
        }))
    }

    /// Replaces the pods of one second. Every four minutes it ends the watches, as API servers do.
    pub(super) fn tick(&self) {
        let all = &self.population;
        let mut state = self.state();
        if self.clock.elapsed().as_secs().is_multiple_of(240) {
            state
                .watches
                .values_mut()
                .for_each(|watch| watch.open = None);
        }
        // Pods don't change while they are listed.
        if !state.watches.contains_key("pods") {
            return;
        }
        for old in (state.oldest_pod..).take(all.replaced) {
            state.publish("pods", "ADDED", &mut all.pod(old + all.hpas * all.pods));
            state.publish("pods", "DELETED", &mut all.pod(old));
        }
        state.oldest_pod += all.replaced;
    }

    async fn respond(&self, request: Request<Full<Bytes>>) -> Result<AnswerBody, BoxError> {
        let (parts, body) = request.into_parts();
        let path: Vec<_> = parts.uri.path().split('/').skip(2).collect();
        let query = parts.uri.query().unwrap_or_default();
        if query.contains("watch=true") {
            return Ok(self.state().watch(path[path.len() - 1]));
        }
        let Population {
            adapter_delay,
            delay,
            ..
        } = self.population;
        self.clock
            .sleep(if path[0].starts_with("external.") {
                adapter_delay
            } else {
                delay
            })
            .await;
        let body = serde_json::from_slice(&body.collect().await?.to_bytes()).unwrap_or_default();
        let text = self
            .answer(&path, query, body)
            .ok_or("there is no such path")?;
        Ok(Full::from(text).boxed_unsync())
    }

    fn answer(&self, path: &[&str], query: &str, mut body: Value) -> Option<String> {
        let all = &self.population;
        let mut state = self.state();
        state.window.requests += usize::from(!path.contains(&"events"));
        let usage = |apps| Some(all.usage(apps, state.oldest_pod, self.clock.now_ms()));
        let object = match path {
            ["metrics.k8s.io", _, "pods"] => return usage(0..all.hpas),
            ["metrics.k8s.io", ..] => return usage(number(query)..number(query) + 1),
            ["external.metrics.k8s.io", ..] => json!({"items": [{"value": all.pods.to_string()}]}),
            ["v1", "pods"] => page(query, all.hpas * all.pods, |number| all.pod(number)),
            [.., HPAS] => page(query, all.hpas, |app| all.hpa(app)),
            [.., "deployments"] => page(query, all.hpas, |app| all.target(app)),
            [.., name, "scale"] => all.target(number(name)),
            ["apps"] => {
                json!({"versions": [{"version": "v1"}], "preferredVersion": {"version": "v1"}})
            }
            ["apps", "v1"] => json!({"resources": [{"name": "deployments", "kind": "Deployment"}]}),
            [.., name, "status"] => {
                *state.window.statuses.entry(number(name)).or_default() += 1;
                state.publish(HPAS, "MODIFIED", &mut body);
                body
            }
            [.., "events"] => {
                *state
                    .window
                    .events
                    .entry(body["reason"].as_str()?.to_owned())
                    .or_default() += 1;
                body
            }
            _ => return None,
        };
        Some(object.to_string())
    }
}

fn page(query: &str, count: usize, object: impl Fn(usize) -> Value) -> Value {
    let from = number(query);
    let to = count.min(number(query) + PAGE);
    let next = (to < count).then(|| format!("from-{to}"));
    let mut page = json!({"metadata": {"resourceVersion": "1", "continue": next}});
    page["items"] = (from..to).map(object).collect();
    page
}
