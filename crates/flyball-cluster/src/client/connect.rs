//! The one step that connects a command to its cluster. It logs in, and reads the release and the time of the server.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_client::api_error::ApiError;
use flyball_client::path::collection;
use flyball_client::transport::Transport;
use flyball_client::transport::failure::ConnectionError;
use flyball_client::transport::gateway::is_gateway_page;
use flyball_clock::Clock;
use flyball_core::release::minor_of;
use flyball_core::time::{Instant, Span};
use flyball_explain::doctor::server;
use http::{Method, header};

use crate::client::Cluster;

const VERSION: &str = "/version";
/// A small response that shows whether the server only refuses [`VERSION`].
const DISCOVERY: &str = "/apis/autoscaling/v2";
/// How often [`while_connected`] checks the connection.
const CHECK_EVERY: Duration = Duration::from_secs(5);
/// How long a response may have been on its way. The time of the request says less, because a login can follow it.
const WAY_BACK: Span = Span::seconds(2);

/// What the server has said about itself when it was last asked.
#[derive(Clone, Copy, Debug, Default)]
pub struct ServerInfo {
    /// The minor version of its Kubernetes, such as 34.
    pub minor_version: Option<u8>,
    /// How far its clock is ahead of this machine's.
    pub(crate) ahead: Option<Span>,
    pub(crate) has_responded: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct SharedInfo(Arc<Mutex<ServerInfo>>);

impl SharedInfo {
    /// The same transport, which takes the server's time from each response for [`VERSION`], even from a refusal.
    pub(super) fn reading_dates(&self, transport: Transport, clock: Clock) -> Transport {
        let info = self.clone();

        transport.wrapped(move |inner, request| {
            let info = info.clone();
            let clock = clock.clone();
            async move {
                let is_for_version = request.uri() == VERSION;
                let response = inner.send(request).await?;

                if is_for_version
                    && let Some(date) = response.headers().get(header::DATE)
                    && let Ok(date) = date.to_str()
                {
                    let now = Instant(clock.now_ms());
                    info.lock().ahead = server::ahead(date, Instant(now.0 - WAY_BACK.0), now);
                }
                Ok(response)
            }
        })
    }

    fn lock(&self) -> MutexGuard<'_, ServerInfo> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Logs in, and renews the [`server_info`]. The time limit is for each request, and not for a user's login.
///
/// # Errors
/// No request to this cluster would work.
pub async fn connect(cluster: &Cluster, time_limit: Duration) -> Result<(), ConnectionError> {
    let result = Box::pin(greet(cluster, time_limit)).await;
    cluster.info.lock().has_responded = result.is_ok();

    result.map_err(|error| {
        cluster.transport().drop_connections();
        ConnectionError::of_request(cluster.transport(), &error)
    })
}

/// Runs `work`, and connects again every few seconds. So it notices a lost connection even while no request fails.
///
/// # Errors
/// The connection was lost before the work was done.
pub async fn while_connected<T>(
    cluster: &Cluster,
    work: impl Future<Output = T>,
) -> Result<T, ConnectionError> {
    let loss = async {
        loop {
            cluster.clock.sleep(CHECK_EVERY).await;
            connect(cluster, cluster.request_timeout).await?;
        }
    };

    tokio::select! {
        biased;
        result = work => Ok(result),
        error = loss => error,
    }
}

/// What [`connect`] has read.
pub fn server_info(cluster: &Cluster) -> ServerInfo {
    *cluster.info.lock()
}

/// The present time by the server's clock, which has set the times in objects. If that is not known, it is this machine's.
pub fn server_time(cluster: &Cluster) -> Instant {
    let ahead = server_info(cluster).ahead;
    Instant(cluster.clock.now_ms()).plus(ahead.unwrap_or(Span(0)))
}

async fn greet(cluster: &Cluster, limit: Duration) -> Result<(), ApiError> {
    let started = cluster.clock.elapsed();
    let version = || in_time(cluster, limit, read_version(cluster));

    let Err(error) = reached(version().await) else {
        return Ok(());
    };

    // In both cases, a second request would only delay the news that the connection is lost.
    let has_timed_out = cluster.clock.elapsed() >= started + limit;
    let has_worked = server_info(cluster).minor_version.is_some();
    if error.is_transient() && (has_timed_out || has_worked) {
        return Err(error);
    }
    reach_autoscaling(cluster, limit).await?;

    // The first failure may have been a short one. Commands also work without the release.
    let _ = version().await;
    Ok(())
}

/// A gateway may only pass on the requests for some objects, so its page for the discovery is not the last word.
async fn reach_autoscaling(cluster: &Cluster, limit: Duration) -> Result<(), ApiError> {
    let hpas = |namespace| {
        collection("autoscaling", "v2", namespace, "horizontalpodautoscalers") + "?limit=1"
    };

    let mut result = Ok(());
    for path in [
        DISCOVERY.to_owned(),
        hpas(cluster.transport().namespace()),
        hpas(""),
    ] {
        result = reached(in_time(cluster, limit, cluster.get(&path)).await);
        if !result.as_ref().is_err_and(is_gateway_page) {
            break;
        }
    }
    result
}

async fn in_time<T>(
    cluster: &Cluster,
    limit: Duration,
    request: impl Future<Output = Result<T, ApiError>>,
) -> Result<T, ApiError> {
    tokio::select! {
        biased;
        response = Box::pin(request) => response,
        () = cluster.transport().time_limit(&cluster.clock, limit) => Err(ApiError::NoAnswer {
            method: Method::GET,
            path: VERSION.to_owned(),
            cause: format!("no response within {} s", limit.as_secs_f64()).into(),
        }),
    }
}

pub(super) async fn read_version(cluster: &Cluster) -> Result<Option<u8>, ApiError> {
    let version = cluster.get(VERSION).await?;
    let minor = version["gitVersion"].as_str().and_then(minor_of);

    cluster.info.lock().minor_version = minor;
    Ok(minor)
}

/// An API server that forbids or lacks a path has accepted the connection and the login. A gateway's page has another code here.
fn reached<T>(response: Result<T, ApiError>) -> Result<(), ApiError> {
    match response {
        Err(error) if !matches!(error.code(), Some(403 | 404)) => Err(error),
        _ => Ok(()),
    }
}
