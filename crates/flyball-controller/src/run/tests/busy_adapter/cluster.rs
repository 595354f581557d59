//! Flyball in each mode, in a cluster whose autoscalers share one adapter.

use flyball_api::options::SYNC_PERIOD;
use flyball_hpa::assist::Way;
use flyball_testkit::{Fault, Reply, Request, Server, Watch};

use super::super::backends;
use super::adapter::Adapter;
use super::built_in::BuiltIn;
use super::log::ReadLog;
use super::objects::Objects;
use super::*;
use crate::assist::ASSIST_WORKERS;
use crate::metrics::totals::KnownTotal;
use crate::shadow::Shadow;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use http::Method;

const WORKERS: usize = 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// The metrics have the type `Pods`, which a shadow reads in each sync.
    Shadow,
    /// They are external, as in the other roles.
    ShadowOfTotals,
    Assist,
    /// The autoscalers with a short period are twins.
    Twin,
    Replace,
}

impl Role {
    pub(super) const ALL: [Self; 4] = [Self::Shadow, Self::Assist, Self::Twin, Self::Replace];

    /// As the chart starts it.
    fn setup(self) -> Config {
        // Writes change nothing in this cluster, so the check would stop all syncs.
        let gates = Gates::default().with(Gate::StaleCacheCheck, false);
        let mut setup = Config {
            gates: gates.with(Gate::ConfigurableSyncPeriod, self == Self::Replace),
            workers: WORKERS,
            rate: UNLIMITED,
            shared_reads_from: 0,
            ..Config::default()
        };
        setup.adapter_rate = Some(Rate {
            per_second: 20.0,
            burst: 30,
        });

        match self {
            Self::Shadow | Self::ShadowOfTotals => setup.mode = Mode::Shadow,
            Self::Assist => {
                setup.mode = Mode::assist(Way::Wake);
                setup.workers = ASSIST_WORKERS;
            }
            Self::Twin => setup.kinds = [Kind::Twin].into(),
            Self::Replace => {}
        }
        if matches!(self, Self::Twin | Self::Replace) {
            setup.spread = Spread::of_percent(100).unwrap();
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
    /// That of its metrics; `None` if it scales on CPU.
    pub(super) source: Option<Source>,
    pub(super) metrics: usize,
}

impl Autoscaler {
    fn object(&self, number: usize, role: Option<Role>) -> Value {
        let kind = if role == Some(Role::Shadow) {
            "Pods"
        } else {
            "External"
        };
        let kind = self.source.map_or("Resource", |_| kind);
        let object = |name| backends::object(&("", name, kind, "Deployment"));

        let mut hpa = object(format!("web-{number}"));
        for metric in 1..self.metrics {
            let further = object(format!("web-{number}-{metric}"))["spec"]["metrics"][0].take();
            hpa["spec"]["metrics"].as_array_mut().unwrap().push(further);
        }

        hpa["metadata"]["namespace"] = format!("team-{}", self.namespace).into();
        hpa["status"] = json!({"observedGeneration": 1, "desiredReplicas": 1,
            "conditions": [{"type": "ScalingActive", "status": "True"}, {"type": "AbleToScale", "status": "True"}]});
        if self.is_fast {
            hpa["metadata"]["annotations"] = json!({SYNC_PERIOD: "3"});
        }
        if self.is_fast && role == Some(Role::Twin) {
            hpa["apiVersion"] = Kind::Twin.api_version().into();
        }
        hpa
    }
}

/// The number of the autoscaler in its name, or in that of its metric.
fn number_in(name: &str) -> usize {
    name.split('-').nth(1).unwrap().parse().unwrap()
}

fn index_of_metric(name: &str) -> usize {
    name.split('-')
        .nth(2)
        .map_or(0, |index| index.parse().unwrap())
}

/// Lets a shadow compare.
struct Compared(Arc<Shadow>);

impl Observer for Compared {
    fn synced(&self, report: SyncReport) {
        self.0.synced(&report);
    }

    fn watched(&self, change: &Change<HorizontalPodAutoscaler>) {
        self.0.watched(change);
    }

    fn known_total(&self, hpa: &HorizontalPodAutoscaler, index: usize) -> Option<KnownTotal> {
        self.0.known_total(hpa, index)
    }
}

#[derive(Clone)]
struct Cluster {
    workloads: backends::Cluster,
    objects: Objects,
    autoscalers: Arc<[Autoscaler]>,
    adapter: Adapter,
    reads: ReadLog,
    clock: Clock,
}

impl flyball_testkit::Cluster for Cluster {
    async fn fault(&self, request: &Request) -> Option<Fault> {
        let name = match request.segments()[..] {
            [
                "external.metrics.k8s.io" | "custom.metrics.k8s.io",
                _,
                "namespaces",
                ..,
                name,
            ] => name.to_owned(),
            ["metrics.k8s.io", ..] => request.selected("app")?,
            _ => return None,
        };
        let number = number_in(&name);
        let source = self.autoscalers[number].source;
        let response = source.map(|source| self.adapter.serve(source));
        if index_of_metric(&name) == 0 {
            self.reads.add(number, response.as_ref(), &self.clock);
        }

        let response = response?;
        self.clock.sleep(response.after).await;
        (!response.has_value).then(|| Fault::Refusal(Reply::failure(500)))
    }

    fn watch(&self, request: &Request) -> Watch {
        match request.segments()[..] {
            ["autoscaling", ..] => self.objects.watch_hpas(request),
            _ => self.workloads.watch(request),
        }
    }

    fn respond(&self, request: &Request) -> Reply {
        match request.segments()[..] {
            [group, _, "horizontalpodautoscalers"] => self.objects.list(group != "autoscaling"),
            [.., "horizontalpodautoscalers", name] if request.method == Method::PATCH => {
                self.objects.patch(number_in(name), &request.body)
            }
            [.., "horizontalpodautoscalers", name] => self.objects.get(number_in(name)),
            [.., name, "scale"] => {
                if let Some(replicas) = request.body["spec"]["replicas"].as_u64() {
                    self.objects.scale(number_in(name), replicas);
                }
                let replicas = self.objects.replicas(number_in(name));
                Reply::ok(
                    json!({"metadata": {"name": name, "resourceVersion": "9"}, "spec": {"replicas": replicas},
                    "status": {"replicas": replicas, "selector": format!("app={name}")}}),
                )
            }
            ["external.metrics.k8s.io", _, "namespaces", _, name] => {
                let total = self.objects.total(number_in(name), index_of_metric(name));
                Reply::ok(json!({"items": [{"metricName": name, "value": format!("{total}m")}]}))
            }
            [.., "scaledobjects"] => Reply::list(9, [""; 0]),
            _ => self.workloads.respond(request),
        }
    }
}

/// Everything about a cluster but Flyball's role in it.
pub(super) struct Case {
    pub(super) seed: u64,
    pub(super) autoscalers: Vec<Autoscaler>,
    /// In requests a second.
    pub(super) capacity: f64,
    /// The second from which the adapter has plenty of capacity.
    pub(super) relief: u64,
    pub(super) refusals: Refusals,
    /// Of so many autoscalers, one has a value that changes with each sync; `None` if all values are constant.
    pub(super) one_status_changes_in: Option<usize>,
    /// For the first autoscalers, the seconds at which their workload begins to need one more pod.
    pub(super) jumps: Vec<Vec<u64>>,
    pub(super) change_setup: fn(&mut Config),
}

impl Case {
    /// The adapter has no limit, and nothing fails.
    pub(super) fn new(seed: u64, autoscalers: Vec<Autoscaler>) -> Self {
        Self {
            seed,
            autoscalers,
            capacity: PLENTY,
            relief: u64::MAX,
            refusals: Refusals::None,
            one_status_changes_in: Some(5),
            jumps: Vec::new(),
            change_setup: |_| {},
        }
    }

    /// With so many autoscalers that have a short period, and then so many others.
    pub(super) fn of(seed: u64, fast: (usize, Source), others: (usize, Source)) -> Self {
        let team = |is_fast: bool, (count, source)| {
            let autoscaler = Autoscaler {
                namespace: usize::from(is_fast),
                is_fast,
                source: Some(source),
                metrics: 1,
            };
            vec![autoscaler; count]
        };
        Self::new(seed, [team(true, fast), team(false, others)].concat())
    }

    pub(super) fn numbered(&self) -> impl Iterator<Item = (usize, &Autoscaler)> {
        self.autoscalers.iter().enumerate()
    }

    /// The autoscalers whose metric Flyball reads more often than Kubernetes, each with the seconds between two reads if nothing is in
    /// the way.
    pub(super) fn wishes(&self, role: Role) -> impl Iterator<Item = (usize, f64)> {
        self.numbered().filter_map(move |(hpa, one)| {
            let response = match one.source? {
                Source::Takes(ms) => ms as f64 / 1000.0,
                Source::Between(least, most) => (least + most) as f64 / 2000.0,
                other => unreachable!("{other:?} has no usual time"),
            };

            // A period begins when a sync has ended, except in assist mode.
            match role {
                Role::Shadow => Some((hpa, GLOBAL_SECONDS + response)),
                Role::ShadowOfTotals => None,
                Role::Assist => one.is_fast.then_some((hpa, FAST_SECONDS)),
                Role::Twin | Role::Replace => one.is_fast.then_some((hpa, FAST_SECONDS + response)),
            }
        })
    }

    /// Runs until the second `end`. The controllers end with their runtime.
    #[tokio::main(flavor = "current_thread", start_paused = true)]
    pub(super) async fn run(&self, role: Option<Role>, end: u64) -> Stage {
        let stage = Stage::new(self, role);

        stage.run_until(START).await;
        if let Some(role) = role {
            stage.start_flyball(self, role);
        }

        stage.run_until(self.relief.min(end)).await;
        stage.adapter.set_capacity(PLENTY);

        stage.run_until(end).await;
        stage
    }
}

/// A cluster in which the built-in controller runs from the start.
pub(super) struct Stage {
    pub(super) built_in: BuiltIn,
    pub(super) flyball_reads: ReadLog,
    pub(super) objects: Objects,
    /// It is used only in [`Role::ShadowOfTotals`].
    pub(super) shadow: Arc<Shadow>,
    adapter: Adapter,
    registry: Registry,
    clock: Clock,
}

impl Stage {
    /// The built-in controller leaves out the autoscalers that Flyball takes over in its `role`.
    fn new(case: &Case, role: Option<Role>) -> Self {
        let clock = Clock::starting_at(946_684_800_000);
        let adapter = Adapter::new(case.capacity, case.refusals, case.seed, clock.clone());
        let objects = case.numbered().map(|(hpa, one)| one.object(hpa, role));
        let objects = Objects::new(objects.collect(), case.jumps.clone(), clock.clone());

        let built_in = BuiltIn::new(adapter.clone(), objects.clone(), clock.clone());
        for (hpa, one) in case.numbered() {
            let changes = (case.one_status_changes_in).is_some_and(|count| hpa % count == 0);
            if !role.is_some_and(|role| role.takes_over(one)) {
                tokio::spawn(built_in.clone().run(hpa, *one, changes));
            }
        }

        Self {
            built_in,
            flyball_reads: ReadLog::default(),
            shadow: Arc::new(Shadow::new(&Config::default(), clock.clone())),
            adapter,
            objects,
            registry: Registry::new(),
            clock,
        }
    }

    /// The sum of Flyball's series whose name ends like this.
    pub(super) fn total(&self, end_of_name: &str) -> f64 {
        let page = prometheus::TextEncoder::new().encode_to_string(&self.registry.gather());
        let page = page.unwrap();

        let samples = page.lines().filter_map(|line| line.rsplit_once(' '));
        samples
            .filter(|(series, _)| series.contains(&format!("{end_of_name}{{")))
            .map(|(_, value)| value.parse::<f64>().unwrap())
            .sum()
    }

    /// It runs as long as the runtime.
    fn start_flyball(&self, case: &Case, role: Role) {
        let cluster = Cluster {
            workloads: backends::Cluster::of(self.objects.all()),
            objects: self.objects.clone(),
            autoscalers: case.autoscalers.as_slice().into(),
            adapter: self.adapter.clone(),
            reads: self.flyball_reads.clone(),
            clock: self.clock.clone(),
        };
        let surroundings = Surroundings::new(
            Transport::in_process(Server::new(cluster, self.clock.clone())),
            self.clock.clone(),
            self.registry.clone(),
            match role {
                Role::ShadowOfTotals => Arc::new(Compared(self.shadow.clone())),
                _ => Arc::new(crate::sync::report::Unobserved),
            },
        );

        let mut setup = role.setup();
        (case.change_setup)(&mut setup);
        Controller::start(setup, surroundings).unwrap();
    }

    async fn run_until(&self, seconds: u64) {
        let left = Duration::from_secs(seconds).saturating_sub(self.clock.elapsed());
        self.clock.sleep(left).await;
    }
}
