//! One replica of the controller as a process, which is started again whenever it has ended.

use std::sync::Arc;

use anyhow::Result;
use bytes::Bytes;
use flyball_client::api_client::{ApiClient, ClientMetrics, Rate};
use flyball_client::transport::Transport;
use flyball_controller::config::{Config, HistoryPlace};
use flyball_controller::leader::lease::{Candidate, Ended, LeaseSettings};
use flyball_controller::leader::lifecycle::run_replica;
use flyball_controller::leader::term::Term;
use flyball_controller::run::{Controller, Surroundings};
use futures::FutureExt as _;
use http::{Method, Request};
use http_body_util::{BodyExt as _, Full};
use prometheus::Registry;
use serde_json::Value;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;
use tower::service_fn;

use super::checks::Checks;
use super::history::{Witness, without_recommendations};
use super::network::Network;
use super::process::{Process, Time};
use super::{Bug, gates};

/// The namespace and the name of the Lease.
pub(super) const LEASE: [&str; 2] = ["kube-system", "flyball"];

pub(super) struct Replica {
    pub(super) process: Process,
    stop: CancellationToken,
    main: JoinHandle<Result<Ended>>,
}

/// What all starts of all replicas share.
#[derive(Clone)]
pub(super) struct Setup {
    pub(super) network: Network,
    /// From how many HPAs on a request reads for several of them.
    pub(super) shared_reads_from: usize,
    pub(super) keeps_history: bool,
    pub(super) checks: Arc<Checks>,
    pub(super) bug: Option<Bug>,
}

impl Replica {
    /// Starts the `start`th process of a replica.
    pub(super) fn start(process: Process, setup: &Setup, (index, start): (usize, u32)) -> Self {
        let identity = format!("replica-{index}-{start}");
        let time = process.time();
        let transport = setup
            .network
            .transport(index, identity.as_str().into(), time.clone());
        let stop = CancellationToken::new();
        let main = run(setup.clone(), transport, time, (identity, stop.clone()));
        Self {
            main: process.spawn(main),
            stop,
            process,
        }
    }

    /// Asks it to end.
    pub(super) fn stop(&self) {
        self.stop.cancel();
    }

    /// Why the process has ended; `None` while it runs.
    pub(super) fn ended(&mut self) -> Option<String> {
        let ended = (&mut self.main).now_or_never()?;
        Some(match ended {
            Ok(Ok(Ended::Stopped)) => "has stopped".to_owned(),
            Ok(Ok(Ended::Lost)) => "has lost the leadership".to_owned(),
            Ok(Err(error)) => format!("has failed: {error}"),
            Err(panic) => format!("has panicked: {panic}"),
        })
    }
}

async fn run(
    setup: Setup,
    transport: Transport,
    time: Time,
    (identity, stop): (String, CancellationToken),
) -> Result<Ended> {
    let clock = time.clock();
    let metrics = ClientMetrics::register(&Registry::new())?;
    let unlimited = Rate {
        per_second: -1.0,
        burst: 1,
    };
    let client = ApiClient::new(transport.clone(), clock.clone(), unlimited, metrics);
    let [namespace, name] = LEASE;
    let settings = LeaseSettings::new(namespace, name, &identity);
    let witness = Witness {
        checks: setup.checks,
        replica: identity,
        time: time.clone(),
    };
    let term = Term::new(clock.clone(), move || time.uptime());
    let mut candidate = Candidate::new(client, clock.clone(), settings).with_term(term);
    let transport = match setup.bug {
        Some(Bug::NoBounds) => without_bounds(transport),
        Some(Bug::EndedWindows) => witness.watch(transport, without_recommendations),
        _ => witness.watch(transport, |body| body),
    };
    let surroundings = Surroundings::new(transport, clock, Registry::new(), Arc::new(witness));
    let config = Config {
        gates: gates(),
        shared_reads_from: setup.shared_reads_from,
        ..Config::default()
    };
    if setup.bug == Some(Bug::DeposedLeader) {
        candidate.acquire(&stop).await;
        let _controller = Controller::start(config, surroundings)?;
        candidate.hold(&stop).await;
        stop.cancelled().await;
        return Ok(Ended::Lost);
    }

    let config = Config {
        history: setup
            .keeps_history
            .then(|| HistoryPlace::beside_lease(namespace, name)),
        ..config
    };
    Ok(run_replica(config, surroundings, Some(candidate), stop, drop).await?)
}

/// Planted bug: each new size is larger than the decision by 100.
fn without_bounds(transport: Transport) -> Transport {
    Transport::in_process(service_fn(move |request: Request<Full<Bytes>>| {
        let transport = transport.clone();
        async move {
            if request.method() != Method::PUT || !request.uri().path().ends_with("/scale") {
                return transport.send(request).await;
            }
            let (parts, body) = request.into_parts();
            let mut scale: Value = serde_json::from_slice(&body.collect().await?.to_bytes())?;
            let replicas = scale["spec"]["replicas"].as_i64().unwrap_or(0);
            scale["spec"]["replicas"] = (replicas + 100).into();
            let body = Full::new(Bytes::from(scale.to_string()));
            transport.send(Request::from_parts(parts, body)).await
        }
    }))
}
