//! Flyball in each mode, in a cluster whose autoscalers share one adapter.

use flyball_api::options::SYNC_PERIOD;
use flyball_testkit::{Fault, Reply, Request, Server, Watch};

use super::super::backends;
use super::adapter::{Adapter, SyncTimes, start_built_in};
use super::*;
use crate::assist::ASSIST_WORKERS;

const WORKERS: usize = 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    Shadow,
    Assist,
    /// The autoscalers with a short period are twins.
    Twin,
    Replace,
}

impl Role {
    pub(super) const ALL: [Self; 4] = [Self::Shadow, Self::Assist, Self::Twin, Self::Replace];

    /// As the chart starts it.
    fn setup(self) -> Setup {
        // Writes change nothing in this cluster, so the check would stop all syncs.
        let gates = Gates::default().with(Gate::StaleCacheCheck, false);
        let mut setup = Setup::from(Config {
            gates: gates.with(Gate::ConfigurableSyncPeriod, self == Self::Replace),
            workers: WORKERS,
            rate: UNLIMITED,
            shared_reads_from: 0,
            ..Config::default()
        });
        setup.adapter_rate = Some(Rate {
            per_second: 20.0,
            burst: 30,
        });

        match self {
            Self::Shadow => setup.config.mode = Mode::Shadow,
            Self::Assist => {
                setup.assist = Some(Way::Wake);
                setup.config.workers = ASSIST_WORKERS;
            }
            Self::Twin => setup.config.kinds = [Kind::Twin].into(),
            Self::Replace => {}
        }
        if matches!(self, Self::Twin | Self::Replace) {
            setup.config.spread = Spread::of_percent(100).unwrap();
        }
        setup
    }

    /// Whether Flyball syncs this autoscaler in place of the built-in controller.
    pub(super) fn takes_over(self, autoscaler: &Autoscaler) -> bool {
        self == Self::Replace || (self == Self::Twin && autoscaler.is_fast)
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Autoscaler {
    pub(super) namespace: usize,
    /// Whether its sync period is 3 s.
    pub(super) is_fast: bool,
    /// That of its external metric; `None` if it scales on CPU.
    pub(super) latency: Option<Duration>,
}

impl Autoscaler {
    fn object(&self, number: usize, role: Role) -> Value {
        let source = self.latency.map_or("Resource", |_| "External");
        let mut hpa = backends::object(&("", format!("web-{number}"), source, "Deployment"));

        hpa["metadata"]["namespace"] = format!("team-{}", self.namespace).into();
        hpa["status"] = json!({"observedGeneration": 1, "desiredReplicas": 1,
            "conditions": [{"type": "ScalingActive", "status": "True"}]});
        if self.is_fast {
            hpa["metadata"]["annotations"] = json!({SYNC_PERIOD: "3"});
        }
        if self.is_fast && role == Role::Twin {
            hpa["apiVersion"] = Kind::Twin.api_version().into();
        }
        hpa
    }
}

fn number_in(name: &str) -> usize {
    name.trim_start_matches("web-").parse().unwrap()
}

#[derive(Clone)]
struct Cluster {
    objects: backends::Cluster,
    autoscalers: Arc<[Autoscaler]>,
    adapter: Adapter,
    reads: SyncTimes,
    clock: Clock,
}

impl flyball_testkit::Cluster for Cluster {
    async fn fault(&self, request: &Request) -> Option<Fault> {
        let number = match request.segments()[..] {
            ["external.metrics.k8s.io", .., name] => number_in(name),
            ["metrics.k8s.io", ..] => number_in(&request.selected("app")?),
            _ => return None,
        };
        self.reads.add(number, &self.clock);

        let latency = self.autoscalers[number].latency?;
        Some(Fault::Delay(self.adapter.serve(latency)))
    }

    fn watch(&self, request: &Request) -> Watch {
        self.objects.watch(request)
    }

    fn respond(&self, request: &Request) -> Reply {
        let hpas = &self.objects.hpas;

        match request.segments()[..] {
            [group, _, "horizontalpodautoscalers"] => {
                let is_of_group =
                    |hpa: &&Value| hpa["apiVersion"].is_null() == (group == "autoscaling");
                Reply::list(9, hpas.iter().filter(is_of_group))
            }
            [.., "horizontalpodautoscalers", name] => Reply::ok(&hpas[number_in(name)]),
            [.., "scaledobjects"] => Reply::list(9, [""; 0]),
            _ => self.objects.respond(request),
        }
    }
}

/// A cluster in which the built-in controller runs from the start.
pub(super) struct Stage {
    pub(super) adapter: Adapter,
    pub(super) built_in_syncs: SyncTimes,
    pub(super) flyball_reads: SyncTimes,
    clock: Clock,
}

impl Stage {
    /// The built-in controller leaves out the autoscalers that Flyball takes over in its `role`.
    pub(super) fn new(autoscalers: &[Autoscaler], capacity: f64, role: Option<Role>) -> Self {
        let clock = Clock::starting_at(946_684_800_000);
        let adapter = Adapter::new(capacity, clock.clone());

        let numbered = autoscalers.iter().enumerate();
        let kept = numbered.filter(|(_, one)| !role.is_some_and(|role| role.takes_over(one)));
        Self {
            built_in_syncs: start_built_in(kept.map(|(hpa, one)| (hpa, one.latency)), &adapter),
            flyball_reads: SyncTimes::default(),
            adapter,
            clock,
        }
    }

    /// It runs as long as the runtime.
    pub(super) fn start_flyball(&self, autoscalers: &[Autoscaler], role: Role) {
        let numbered = autoscalers.iter().enumerate();
        let objects = numbered.map(|(number, one)| one.object(number, role));
        let cluster = Cluster {
            objects: backends::Cluster::of(objects.collect()),
            autoscalers: autoscalers.into(),
            adapter: self.adapter.clone(),
            reads: self.flyball_reads.clone(),
            clock: self.clock.clone(),
        };

        let surroundings = Surroundings {
            transport: Transport::in_process(Server::new(cluster, self.clock.clone())),
            clock: self.clock.clone(),
            registry: Registry::new(),
            observer: Arc::new(crate::sync::report::Unobserved),
        };
        role.setup().start(surroundings).unwrap();
    }

    pub(super) async fn run_until(&self, seconds: u64) {
        let left = Duration::from_secs(seconds).saturating_sub(self.clock.elapsed());
        self.clock.sleep(left).await;
    }
}
