//! Connects all parts, from top to bottom: clients, caches, queue, syncs, and the background loops.

mod assisting;
mod built_in_load;
mod built_in_statuses;
mod failing;
pub(crate) mod reading;
mod rounds;
mod scale_watches;
mod syncs;
mod unserved;
mod unsynced;

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use flyball_api::gates::Gate;
use flyball_client::api_client::{ApiClient, ClientMetrics, Rate};
use flyball_client::path;
use flyball_client::rest_mapper::RestMapper;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_core::time::Span;
use flyball_hpa::kind::Kind;
use prometheus::Registry;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::cache::feed::{self, Feed};
use crate::cache::hpa_cache::{HpaCache, HpaHandler, Records};
use crate::cache::pod_index::IndexedPod;
use crate::cache::pod_watch::{PodWatcher, WatchedPods};
use crate::cache::selector_store::{Search, SelectorStore};
use crate::cache::watch::{Change, Sink, Source};
use crate::config::Config;
use crate::events::sink::{self, EventSink};
use crate::key::ObjectKey;
use crate::metrics::apis::MetricsClient;
use crate::metrics::sources::Sources;
use crate::schedule::lanes::Lanes;
use crate::schedule::lanes::health::Health;
use crate::schedule::limit::Rates;
use crate::schedule::queue::millis;
use crate::schedule::queue_metrics::QueueMetrics;
use crate::schedule::workqueue::WorkQueue;
use crate::shadow::watching::Watching;
use crate::sync::act::Actor;
use crate::sync::history::Keeper;
use crate::sync::idle::Marker;
use crate::sync::reconcile::Reconciler;
use crate::sync::report::Observer;
use crate::sync::status_pace::StatusPace;
use crate::telemetry::monitor::Monitor;
use assisting::AssistParts;
use built_in_statuses::BuiltInStatuses;
use rounds::Rounds;
use scale_watches::ScaleWatches;
use syncs::Syncs;

/// How often the discovery cache is emptied; the same as in kube-controller-manager.
const MAPPER_RESET: Duration = Duration::from_secs(30);

/// How often per sync period the problems of backends are checked, so that each is reported within
/// two periods.
const REPORTS_A_PERIOD: u32 = 3;

/// For clients whose requests are limited by [`crate::schedule::lanes`].
const UNLIMITED: Rate = Rate {
    per_second: -1.0,
    burst: 1,
};

/// What a controller needs from outside.
pub struct Surroundings {
    /// The API server.
    pub transport: Transport,
    /// The clock.
    pub clock: Clock,
    /// The registry for its metrics.
    pub registry: Registry,
    /// Receives its reports.
    pub observer: Arc<dyn Observer>,
    /// The MetricSources, which are asked before the metrics APIs. Without them, the controller starts its own watch of pods.
    pub sources: Option<Sources>,
    /// Look for twins without a controller through this connection. The permission for that is optional, so the connection
    /// should not report a refusal.
    pub twin_search: Option<Transport>,
}

impl Surroundings {
    /// Without MetricSources, and without the search for twins.
    pub fn new(
        transport: Transport,
        clock: Clock,
        registry: Registry,
        observer: Arc<dyn Observer>,
    ) -> Self {
        Self {
            transport,
            clock,
            registry,
            observer,
            sources: None,
            twin_search: None,
        }
    }
}

/// A running controller.
pub struct Controller {
    stop: CancellationToken,
    tasks: TaskTracker,
    queue: WorkQueue<ObjectKey>,
    ready: watch::Receiver<bool>,
}

impl Controller {
    /// Starts every loop of a controller. Fails only if a metric is registered already.
    pub fn start(config: Config, surroundings: Surroundings) -> prometheus::Result<Self> {
        let stop = CancellationToken::new();
        let parts = Parts::assemble(config, surroundings, &stop)?;
        let queue = parts.handler.queue.clone();

        let tasks = TaskTracker::new();
        let (announce, ready) = watch::channel(false);
        tasks.spawn(parts.run(announce, stop.clone()));
        tasks.close();

        Ok(Self {
            stop,
            tasks,
            queue,
            ready,
        })
    }

    /// Whether the caches are filled and syncs run.
    pub fn is_ready(&self) -> bool {
        *self.ready.borrow()
    }

    /// Waits until [`Controller::is_ready`].
    pub async fn wait_until_ready(&mut self) {
        // An error means that the controller was stopped, so there is nothing to wait for.
        let _ = self.ready.wait_for(|ready| *ready).await;
    }

    /// The queue, for gauges that are computed when they are read.
    pub fn queue(&self) -> &WorkQueue<ObjectKey> {
        &self.queue
    }

    /// Stops. No new sync begins; this waits for those in progress, unless they wait for a slow backend or a rate limit.
    pub async fn stop(&self) {
        self.stop.cancel();
        self.tasks.wait().await;
    }
}

/// A controller whose parts are connected, but don't run yet.
struct Parts {
    config: Config,
    clock: Clock,
    transport: Transport,
    twin_search: Option<Transport>,
    client_metrics: ClientMetrics,
    health: Health,
    handler: HpaHandler,
    pods_of_sources: Option<WatchedPods>,
    assisting: Option<AssistParts>,
    mapper: RestMapper,
    metrics: MetricsClient,
    sink: EventSink,
    reconciler: Arc<Reconciler>,
}

impl Parts {
    fn assemble(
        mut config: Config,
        surroundings: Surroundings,
        stop: &CancellationToken,
    ) -> prometheus::Result<Self> {
        let assisting = AssistParts::prepare(&mut config, &surroundings.registry)?;
        let Surroundings {
            transport,
            clock,
            registry,
            observer,
            sources,
            twin_search,
        } = surroundings;

        let monitor = Monitor::register(&registry)?;
        let client_metrics = ClientMetrics::register(&registry)?;
        let queue_metrics = QueueMetrics::register(&registry)?;
        let health = Health::new(clock.clone(), monitor.clone())
            .with_rounds(config.sync_period)
            .for_mode(config.mode);
        let client = |rate| {
            let transport = health.watch(transport.clone());
            ApiClient::new(transport, clock.clone(), rate, client_metrics.clone())
        };

        let (recorder, sink) = sink::channel(client(config.rate), clock.clone());
        let handler = handler(&config, &clock, queue_metrics, monitor);

        let records = handler.records.clone();
        let pods_of_sources = sources.as_ref().map(Sources::watched_pods);
        let gatherer = reading::gatherer(&config, sources, client, records.clone(), &clock);
        let mapper = gatherer.mapper.clone();
        let metrics = gatherer.metrics.clone();

        let mut pace = StatusPace::new(config.status_min_interval);
        if config.heartbeats {
            pace.add_heartbeats(config.sync_period);
        }
        let actor = Actor {
            scales: gatherer.scales.clone(),
            statuses: client(UNLIMITED),
            recorder,
            records,
            clock: clock.clone(),
            mode: config.mode,
            pace,
        };

        let mut reconciler = Reconciler::new(&config, &handler, gatherer, actor, observer);
        reconciler.stop = stop.clone();
        // A shadow writes nothing, so it marks no pods and stores no history.
        if config.mode.acts() {
            let client = || {
                let metrics = client_metrics.clone();
                ApiClient::new(transport.clone(), clock.clone(), config.rate, metrics)
            };
            let manages_scale_down = assisting.as_ref().is_some_and(|it| it.manages_scale_down);
            let may_mark = config.idle_pods_first || manages_scale_down;
            reconciler.marker = Some(Marker::new(client(), clock.clone(), may_mark, stop.clone()));
            if let Some(place) = &config.history {
                reconciler.keeper = Some(Keeper::new(place, &client(), &clock));
            }
        }

        Ok(Self {
            config,
            twin_search,
            clock,
            transport,
            client_metrics,
            health,
            handler,
            pods_of_sources,
            assisting,
            mapper,
            metrics,
            sink,
            reconciler: Arc::new(reconciler),
        })
    }

    async fn run(self, announce: watch::Sender<bool>, stop: CancellationToken) {
        tracing::info!(acts = self.config.mode.acts(), "Starting HPA controller");
        let lanes = Lanes::with_rates(
            self.config.workers,
            self.rates(),
            self.config.sync_period,
            self.clock.clone(),
        );
        if self.config.never_yields {
            lanes.never_yield();
        }

        tokio::select! {
            biased;
            () = self.work(&lanes, announce, stop) => {}
            () = lanes.run() => {}
        }
    }

    fn rates(&self) -> Rates {
        Rates {
            kube_api: self.config.rate,
            adapter: self.config.adapter_rate,
        }
    }

    fn replaces_built_in(&self) -> bool {
        self.config.mode.acts() && self.config.kinds.contains(&Kind::Native)
    }

    /// Runs syncs until `stop`, then waits for those in progress.
    async fn work(self, lanes: &Lanes, announce: watch::Sender<bool>, stop: CancellationToken) {
        let loops = Loops {
            tasks: TaskTracker::new(),
            clock: self.clock.clone(),
            stop: stop.clone(),
        };

        let handlers = handlers(&self.handler, &self.config.kinds);
        let feeds = self.follow(&handlers, lanes, &loops);
        self.maintain_marks_and_history(&loops);
        let period = self.config.sync_period;
        let sharing = self.config.shares_reads().then(|| self.sharing(&loops));
        let rounds = self.rounds();
        let assist = self.assist(lanes, &loops);
        let built_in_load = self.built_in_load(lanes);
        let status_writer = self.write_waiting_statuses(&loops);
        self.write_statuses_of_sources(&loops);
        self.report_unserved_options(&loops);
        self.report_managed_scale_downs(&loops);
        self.report_unfinished_syncs(&loops);
        self.report_failing_requests(&loops);
        self.report_twins_without_controller(&loops);

        let metrics = self.metrics;
        let mapper = self.mapper;
        let health = self.health;
        loops.tasks.spawn(self.sink.run(stop.clone()));
        loops.every(period, move || {
            let served = handlers.iter().filter(|handler| handler.is_served);
            served.for_each(HpaHandler::resync);
        });
        loops.every(period, move || metrics.invalidate());
        loops.every(MAPPER_RESET, move || mapper.reset());
        loops.every(period / REPORTS_A_PERIOD, move || health.report());

        let queue = self.handler.queue.clone();
        let scaled_objects = self.handler.cache.scaled_objects.clone();
        let syncs = Syncs::new(self.handler, self.reconciler.clone(), Span(millis(period)));
        tokio::select! {
            biased;
            () = stop.cancelled() => {}
            () = feed::begun(&feeds, &self.clock) => {
                if let Some(mut share) = sharing {
                    share();
                    loops.every(period, share);
                    // Otherwise each of the first syncs would read its scale, and wait for the rate
                    // limit.
                    self.reconciler.gatherer.scales.watched().listed(&self.clock).await;
                }
                if let Some(count) = built_in_load {
                    count();
                    loops.every(period, count);
                }
                scaled_objects.listed(&self.clock).await;
                if let Some(rounds) = rounds {
                    loops.until_stop(rounds.start());
                }
                announce.send_replace(true);
                if let Some(assist) = assist {
                    loops.tasks.spawn(assist);
                }
                Arc::new(syncs).run(lanes, &loops).await;
            }
        }

        tracing::info!("Shutting down HPA controller");
        queue.close();
        lanes.close();
        loops.tasks.close();
        loops.tasks.wait().await;
        self.reconciler.shut_down().await;

        // Last, because the marks on pods and the history must not wait for a slow write.
        status_writer.wait().await;
    }

    /// Starts the loops that remove old marks from pods, and that refresh the stored history.
    fn maintain_marks_and_history(&self, loops: &Loops) {
        if let Some(marker) = self.reconciler.marker.clone() {
            let gatherer = self.reconciler.gatherer.clone();
            let sweep = marker.sweep(self.namespaces(), self.config.rate, gatherer);
            loops.tasks.spawn(sweep);
        }
        if let Some(keeper) = self.reconciler.keeper.clone() {
            loops.tasks.spawn(keeper.run(loops.stop.clone()));
        }
    }

    /// Starts the background writer of statuses. It has its own rate limit, so that no sync waits behind it.
    fn write_waiting_statuses(&self, loops: &Loops) -> TaskTracker {
        let actor = self.reconciler.actor.clone();
        actor.pace.use_writer(false);

        let tasks = TaskTracker::new();
        let client = actor.statuses.with_rate(self.config.rate);
        for _ in 0..self.config.workers.div_ceil(2).max(1) {
            let stop = loops.stop.clone();
            tasks.spawn(actor.clone().write_waiting_statuses(client.clone(), stop));
        }

        let gauge = self.handler.monitor.status_wait_seconds.clone();
        loops.every(self.config.sync_period / REPORTS_A_PERIOD, move || {
            let wait = actor.pace.waiting.longest_wait(actor.clock.elapsed());
            gauge.set(wait.as_secs() as i64);
        });

        tasks.close();
        tasks
    }

    fn rounds(&self) -> Option<Rounds> {
        Some(Rounds {
            reconciler: self.reconciler.clone(),
            queue: self.handler.queue.clone(),
            lists: self.metrics.lists()?.clone(),
            period: self.config.sync_period,
            gap_of_requests: Duration::try_from_secs_f64(self.config.rate.per_second.recip())
                .unwrap_or_default(),
            members_min: self.config.shared_reads_from,
            only_if_needed: self.config.rounds_only_if_needed,
            gates: self.config.gates,
            gauge: self.handler.monitor.in_rounds.clone(),
        })
    }

    fn write_statuses_of_sources(&self, loops: &Loops) {
        if let Some(sources) = self.metrics.sources().filter(|_| self.config.mode.acts()) {
            let transport = self.transport.clone();
            let metrics = self.client_metrics.clone();
            let client = ApiClient::new(transport, self.clock.clone(), self.config.rate, metrics);
            loops
                .tasks
                .spawn(sources.clone().write_statuses(client, loops.stop.clone()));
        }
    }

    /// The namespaces to watch; an empty name means all.
    fn namespaces(&self) -> BTreeSet<String> {
        if self.config.namespaces.is_empty() {
            BTreeSet::from([String::new()])
        } else {
            self.config.namespaces.clone()
        }
    }

    /// A function that starts to read for many HPAs at once, if there are enough of them by now.
    fn sharing(&self, loops: &Loops) -> impl FnMut() + Send + use<> {
        let metrics = self.metrics.clone();
        let reconciler = self.reconciler.clone();
        let mut watches = self.scale_watches(loops);
        move || {
            let hpas = reconciler.served();
            watches.start(&hpas);

            let are_many = hpas.len() >= watches.from;
            metrics.share_external(are_many);
            reconciler.actor.pace.use_writer(are_many);
        }
    }

    fn scale_watches(&self, loops: &Loops) -> ScaleWatches {
        ScaleWatches {
            scales: self.reconciler.gatherer.scales.watched().clone(),
            transport: self.transport.clone(),
            metrics: self.client_metrics.clone(),
            rate: self.config.rate,
            clock: self.clock.clone(),
            namespaces: self.namespaces(),
            from: self.config.shared_reads_from,
            tasks: loops.tasks.clone(),
            stop: loops.stop.clone(),
            started: BTreeSet::new(),
        }
    }

    /// Watches HPAs and pods, in each namespace separately.
    fn follow(&self, handlers: &[HpaHandler], lanes: &Lanes, loops: &Loops) -> Vec<Feed> {
        let mut feeds = Vec::new();
        for namespace in &self.namespaces() {
            for handler in handlers {
                feeds.push(self.follow_hpas(handler.clone(), namespace, lanes, loops));
            }
            self.follow_scaled_objects(namespace, loops);
        }

        feeds.extend(self.follow_pods(loops));
        feeds
    }

    fn follow_hpas(
        &self,
        handler: HpaHandler,
        namespace: &str,
        lanes: &Lanes,
        loops: &Loops,
    ) -> Feed {
        let resource = "horizontalpodautoscalers";
        let path = path::collection(handler.kind.group(), "v2", namespace, resource);
        let name_in_log = match handler.kind {
            Kind::Native => resource,
            Kind::Twin => "horizontalpodautoscalers.autoscaling.flyball.dev",
        };

        // The twin's definition may not exist yet; then its list is tried again until it does.
        let feed = Feed::new(Some(handler.kind));
        let client = self.client_of(&feed);
        let source = Source::new(client, self.clock.clone(), path, name_in_log);

        let is_of_built_in = handler.kind == Kind::Native && !self.replaces_built_in();
        let mut statuses =
            is_of_built_in.then(|| BuiltInStatuses::new(lanes.clone(), self.reconciler.clone()));

        let namespace = namespace.to_owned();
        let sink = feed.noting(Watching {
            sink: FnSink(move |change, version: &str| {
                handler.cache.scaled_objects.notice(&change);
                if let Some(statuses) = &mut statuses {
                    statuses.notice(&change);
                }
                handler.take_from(&namespace, change, version);
            }),
            observer: self.reconciler.observer.clone(),
        });
        loops.tasks.spawn(source.run(sink, loops.stop.clone()));
        feed
    }

    fn follow_scaled_objects(&self, namespace: &str, loops: &Loops) {
        let cache = &self.handler.cache.scaled_objects;
        let client = self.client_of(&Feed::new(None));
        let watch = cache.follow(client, self.clock.clone(), namespace, loops.stop.clone());
        loops.tasks.spawn(watch);
    }

    fn follow_pods(&self, loops: &Loops) -> Vec<Feed> {
        if let Some(pods) = &self.pods_of_sources {
            return pods.feeds.clone();
        }

        let watcher = PodWatcher {
            index: self.reconciler.gatherer.pods.clone(),
            transport: self.transport.clone(),
            rate: self.config.rate,
            metrics: self.client_metrics.clone(),
            clock: self.clock.clone(),
            stop: loops.stop.clone(),
        };
        let follow = |namespace: &String| watcher.follow::<IndexedPod>(namespace);
        self.namespaces().iter().map(follow).collect()
    }

    /// The client for one list and its watch, with its own rate limit.
    fn client_of(&self, feed: &Feed) -> ApiClient {
        let transport = feed.through(self.transport.clone(), |_| {});
        let metrics = self.client_metrics.clone();
        ApiClient::new(transport, self.clock.clone(), self.config.rate, metrics)
    }
}

/// A sink that calls a function.
struct FnSink<F>(F);

impl<T, F: FnMut(Change<T>, &str) + Send> Sink<T> for FnSink<F> {
    fn take(&mut self, change: Change<T>, version: &str) {
        (self.0)(change, version);
    }
}

/// One handler for each kind that is watched. Native HPAs are always watched, because a twin must
/// know who else scales its target.
fn handlers(handler: &HpaHandler, served: &BTreeSet<Kind>) -> Vec<HpaHandler> {
    let mut followed = served.clone();
    followed.insert(Kind::Native);
    let handler = |kind| HpaHandler {
        kind,
        is_served: served.contains(&kind),
        ..handler.clone()
    };
    followed.into_iter().map(handler).collect()
}

/// A handler with an empty cache, queue and records.
pub(crate) fn handler(
    config: &Config,
    clock: &Clock,
    queue_metrics: QueueMetrics,
    monitor: Monitor,
) -> HpaHandler {
    let search = if config.gates.enabled(Gate::OptimizedSelectorStore) {
        Search::Limited
    } else {
        Search::Complete
    };
    let selectors = Arc::new(Mutex::new(SelectorStore::new(search)));

    HpaHandler {
        kind: Kind::Native,
        is_served: true,
        cache: HpaCache::default(),
        records: Records {
            selectors,
            consistency: Arc::default(),
        },
        queue: WorkQueue::new(config.sync_period, clock.clone(), queue_metrics),
        monitor,
        gates: config.gates,
        spread: config.spread,
    }
}

/// What the background loops share.
struct Loops {
    tasks: TaskTracker,
    clock: Clock,
    stop: CancellationToken,
}

impl Loops {
    /// Runs `work` in its own task, and cancels it when the controller stops.
    fn until_stop(&self, work: impl Future<Output = ()> + Send + 'static) {
        self.tasks
            .spawn(self.stop.clone().run_until_cancelled_owned(work));
    }

    /// Calls `action` every `period`, for the first time after one period.
    fn every(&self, period: Duration, mut action: impl FnMut() + Send + 'static) {
        let clock = self.clock.clone();
        let stop = self.stop.clone();
        self.tasks.spawn(async move {
            loop {
                tokio::select! {
                    biased;
                    () = stop.cancelled() => return,
                    () = clock.sleep(period) => action(),
                }
            }
        });
    }
}

#[cfg(test)]
mod tests;
