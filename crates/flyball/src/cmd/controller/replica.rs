//! One replica of the controller, with its admin endpoint.

use std::sync::{Arc, OnceLock};

use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_controller::config::Config;
use flyball_controller::leader::lease::{Candidate, ElectionMetrics, Ended};
use flyball_controller::leader::lifecycle::run_replica;
use flyball_controller::metrics::sources::Sources;
use flyball_controller::rights::MissingRights;
use flyball_controller::run::{Controller, Surroundings};
use flyball_controller::sync::report::Observer;
use flyball_controller::telemetry::admin::{Admin, Probes, Readers};
use prometheus::{IntGauge, Registry};
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

/// What a replica needs.
pub(crate) struct Replica {
    /// The API server.
    pub(crate) transport: Transport,
    /// Reports missing permissions.
    pub(crate) rights: MissingRights,
    /// Has the metrics of the admin endpoint.
    pub(crate) registry: Registry,
    /// The clock.
    pub(crate) clock: Clock,
    /// Ends the process.
    pub(crate) stop: CancellationToken,
    /// Who may read decisions at the admin endpoint.
    pub(crate) readers: Readers,
    /// Receives the reports of syncs.
    pub(crate) observer: Arc<dyn Observer>,
    /// See [`Surroundings::sources`].
    pub(crate) sources: Option<Sources>,
    /// See [`Surroundings::twin_search`].
    pub(crate) twin_search: Option<Transport>,
}

impl Replica {
    /// Runs the admin endpoint immediately, and the controller while this replica leads, until `stop`.
    pub(crate) async fn serve(
        self,
        config: Config,
        listener: TcpListener,
        candidate: Option<Candidate>,
    ) -> crate::Result<Ended> {
        let Self {
            transport,
            rights,
            registry,
            clock,
            stop,
            readers,
            observer,
            sources,
            twin_search,
        } = self;

        let running = Running::default();
        registry.register(rights.collector())?;
        let tasks = tasks_gauge()?;
        registry.register(Box::new(tasks.clone()))?;
        let candidate = match candidate {
            Some(candidate) => Some(candidate.with_metrics(ElectionMetrics::register(&registry)?)),
            None => None,
        };

        let admin = Admin {
            registry: registry.clone(),
            probes: Arc::new(ControllerProbes {
                running: running.clone(),
                obstacle: candidate.as_ref().map(Candidate::obstacle),
                observer: observer.clone(),
                tasks,
            }),
            clock: clock.clone(),
        };
        // The admin endpoint responds until the work has ended, which can be some time after `stop`.
        let served = CancellationToken::new();
        let _served = served.clone().drop_guard();
        tokio::spawn(admin.serve_to(readers, listener, served));

        let surroundings = Surroundings {
            transport,
            clock,
            registry,
            observer,
            sources,
            twin_search,
        };
        let started = move |controller| {
            // It is set only here, so this cannot fail.
            let _ = running.set(controller);
        };
        Ok(run_replica(config, surroundings, candidate, stop, started).await?)
    }
}

/// What `go_goroutines` is for kube-controller-manager.
pub(crate) fn tasks_gauge() -> prometheus::Result<IntGauge> {
    IntGauge::new(
        "flyball_tasks",
        "[ALPHA] Number of concurrent tasks in the process. If it keeps growing while the cluster doesn't, there is a leak.",
    )
}

/// The controller, once this replica leads.
type Running = Arc<OnceLock<Arc<Controller>>>;

struct ControllerProbes {
    running: Running,
    /// Why this replica cannot lead; `None` without an election.
    obstacle: Option<watch::Receiver<Option<String>>>,
    observer: Arc<dyn Observer>,
    tasks: IntGauge,
}

impl ControllerProbes {
    fn obstacle(&self) -> Option<String> {
        self.obstacle.as_ref()?.borrow().clone()
    }
}

impl Probes for ControllerProbes {
    fn is_healthy(&self) -> bool {
        true
    }

    fn is_ready(&self) -> bool {
        match self.running.get() {
            Some(controller) => controller.is_ready(),
            // A replica that waits for the leadership is ready.
            None => self.obstacle().is_none(),
        }
    }

    fn why_not_ready(&self) -> String {
        match self.running.get() {
            Some(_) => "the controller is reading autoscalers and pods".to_owned(),
            None => self.obstacle().unwrap_or_default(),
        }
    }

    fn before_metrics(&self) {
        let tasks = tokio::runtime::Handle::current()
            .metrics()
            .num_alive_tasks();
        self.tasks.set(tasks.try_into().unwrap_or(i64::MAX));
        if let Some(controller) = self.running.get() {
            controller.queue().update_gauges();
        }
    }

    fn page(&self, path: &str) -> Option<serde_json::Value> {
        self.observer.page(path)
    }
}
