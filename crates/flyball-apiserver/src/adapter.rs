//! Serves the custom and external metrics APIs behind the aggregator of a cluster, with values from a [`Provider`]. It measures nothing, and never
//! registers itself: an APIService that it wrote could take the API from another adapter, and would outlive it.
//!
//! # Who has access
//!
//! A request must come from the cluster's front proxy, which names the user, and the cluster must allow it for that user. `/healthz`,
//! `/livez` and `/readyz` are public.
//!
//! # Bounds
//!
//! | what | bound | beyond it |
//! |---|---|---|
//! | remembered access reviews | 10 s, 8192 | the cluster is asked again |
//! | requests at the same time | 600 | 429, `Retry-After: 1` |
//! | connections, handshakes, heads | as the plane's | as the plane's |
//!
//! # Callers
//!
//! The CLI provides the values and certificates (`cmd/controller/custom_metrics.rs`). `deploy/chart/templates/custom-metrics.yaml`
//! registers the API.

mod access;
mod apis;
mod front_proxy;
pub mod rules;
mod service;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::{fmt, io, net};

use flyball_api::InputError;
use flyball_api::selector::Selector;
use flyball_api::time::UnixMs;
use flyball_clock::Clock;
use futures::future::BoxFuture;
use http::StatusCode;
use serde_json::Value;
use tokio::net::TcpListener;
use tokio_util::sync::{CancellationToken, DropGuard};

use crate::certs::Certs;
use crate::listen::{Authority, Door, Front, Gate, ListenError};

pub use front_proxy::FrontProxy;
use rules::{Described, RuleReadings, RuleRefusal};
pub(crate) use service::AdapterService;

/// The values of a metric. `None` if there is no such metric; an error if it has no values at the moment.
pub type Readings = Option<Result<Vec<Reading>, InputError>>;

/// Where the values come from.
pub trait Provider: Send + Sync + 'static {
    /// Whether it knows its metrics. Until then, requests for values fail with 503.
    fn is_ready(&self) -> bool;

    /// The names of its metrics in all namespaces.
    fn names(&self) -> BTreeSet<String>;

    /// One value for each selected pod that has one.
    fn pods<'a>(&'a self, metric: Metric<'a>, pods: &'a Selector) -> BoxFuture<'a, Readings>;

    /// The value of an object. `resource` has its group, as in `ingresses.networking.k8s.io`.
    fn object<'a>(
        &'a self,
        metric: Metric<'a>,
        resource: &'a str,
        name: &'a str,
    ) -> BoxFuture<'a, Readings>;

    /// The values of an external metric, which an autoscaler adds up. They describe no object.
    fn external<'a>(&'a self, metric: Metric<'a>) -> BoxFuture<'a, Readings>;

    /// Is asked if the other methods don't have a metric. The namespace is empty for an object that has none.
    fn by_rule<'a>(
        &'a self,
        metric: Metric<'a>,
        described: Described<'a>,
    ) -> BoxFuture<'a, Result<RuleReadings, RuleRefusal>>;

    /// The custom metrics of rules as `RESOURCE/METRIC`, each with whether it is served in a namespace.
    fn custom_rule_metrics(&self) -> BTreeMap<String, bool>;

    /// The names of the external metrics of rules.
    fn external_rule_metrics(&self) -> BTreeSet<String>;

    /// What is wrong with the rules. A list of metrics has that in the field `ruleProblems`, which only `doctor` reads.
    fn rule_problems(&self) -> Vec<Value>;

    /// Is told about each response to a request for values.
    fn served(&self, code: StatusCode);
}

/// Asks the cluster what a user may do.
pub trait Reviewer: Send + Sync + 'static {
    /// Creates this SubjectAccessReview, and returns it with its status.
    fn review(&self, review: Value) -> BoxFuture<'_, Result<Value, InputError>>;
}

/// The metric that a request names.
#[derive(Clone, Copy, Debug)]
pub struct Metric<'a> {
    /// The namespace of the request.
    pub namespace: &'a str,
    /// Its name.
    pub name: &'a str,
    /// Which of its series count.
    pub series: &'a Selector,
}

/// The value of a metric for one object.
#[derive(Clone, Debug)]
pub struct Reading {
    described: Value,
    milli: i64,
    at_ms: UnixMs,
    window_seconds: u32,
}

impl Reading {
    /// `described` is an ObjectReference, and `milli` the value in thousandths.
    pub const fn new(described: Value, milli: i64, at_ms: UnixMs, window_seconds: u32) -> Self {
        Self {
            described,
            milli,
            at_ms,
            window_seconds,
        }
    }
}

/// What an adapter shows to its callers, and whom it believes. All of it can change while it runs.
#[derive(Clone, PartialEq, Eq)]
pub struct Credentials {
    certificate: String,
    key: String,
    proxy: FrontProxy,
}

impl Credentials {
    /// `certificate` and `key` are PEM. Intermediate certificates follow the server's own.
    pub const fn new(certificate: String, key: String, proxy: FrontProxy) -> Self {
        Self {
            certificate,
            key,
            proxy,
        }
    }
}

impl fmt::Debug for Credentials {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Credentials").finish_non_exhaustive()
    }
}

/// An adapter cannot serve with new credentials.
#[derive(Debug, thiserror::Error)]
pub enum AdapterError {
    /// Its own certificate or key.
    #[error(transparent)]
    Certificate(#[from] ListenError),
    /// The front proxy's authorities.
    #[error("the authorities of the front proxy cannot be used: {0}")]
    Authorities(InputError),
    /// Its socket.
    #[error("the listener failed")]
    Listener(#[from] io::Error),
}

/// A server of the custom metrics API. It stops when it is dropped.
#[derive(Debug)]
pub struct Adapter {
    listener: net::TcpListener,
    shared: Arc<service::Shared>,
    /// The credentials in use, and what closes the connections that were made with them.
    serving: Option<(Credentials, DropGuard)>,
}

impl Adapter {
    /// Connections to `listener` wait until the first call of [`Self::serve_with`].
    pub fn new(
        listener: net::TcpListener,
        provider: impl Provider,
        reviewer: impl Reviewer,
        clock: Clock,
    ) -> Self {
        let reviews = access::Reviews::new(Box::new(reviewer), clock);
        Self {
            listener,
            shared: Arc::new(service::Shared::new(Box::new(provider), reviews)),
            serving: None,
        }
    }

    /// Serves with these credentials from now on, and returns whether they are new. Connections that were made with others are
    /// closed after their open requests, so a caller that is no longer trusted can't go on.
    ///
    /// # Errors
    /// The credentials cannot be used. The ones before stay in use.
    pub fn serve_with(&mut self, credentials: Credentials) -> Result<bool, AdapterError> {
        if (self.serving.as_ref()).is_some_and(|(present, _)| *present == credentials) {
            return Ok(false);
        }

        let proxy = &credentials.proxy;
        let authority = Authority::new(&proxy.authorities, proxy.names.clone());
        let gate = Gate::Certificate(Arc::new(authority.map_err(AdapterError::Authorities)?));

        let certs = Certs {
            ca: String::new(),
            server: credentials.certificate.clone(),
            server_key: credentials.key.clone(),
        };
        let service = AdapterService::new(Arc::clone(&self.shared), proxy.clone());
        let door = Door::new(Front::Adapter(service), &certs, gate)?;

        // The socket stays open, so no connection is refused in between.
        self.listener.set_nonblocking(true)?;
        let listener = TcpListener::from_std(self.listener.try_clone()?)?;
        let replaced = CancellationToken::new();
        self.serving = Some((credentials, replaced.clone().drop_guard()));

        tokio::spawn(async move {
            if let Err(error) = door.serve(listener, replaced).await {
                tracing::error!(%error, "custom metrics are no longer served");
            }
        });
        Ok(true)
    }
}

#[cfg(test)]
mod tests;
