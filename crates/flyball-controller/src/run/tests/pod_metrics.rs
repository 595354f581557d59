//! An autoscaler on a MetricSource whose exporters have random faults, while the true load is known and constant.

mod workload;

use flyball_series::source::API_VERSION;
use proptest::prelude::*;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::TestRunner;

use super::*;
use crate::metrics::sources::{Settings, Sources};
use crate::sync::report::Unobserved;
use workload::{Fault, REQUESTS_PER_JOB, Workload};

const SOURCES: &str = "/apis/metrics.flyball.dev/v1/metricsources";
const STATUS: &str = "PATCH /apis/metrics.flyball.dev/v1/namespaces/shop/metricsources/web/status";
const TARGET: f64 = 50.0;
/// Longer than any value is kept or averaged, and shorter than the long faults.
const STABILIZATION: Duration = Duration::from_secs(90);
/// A status is written at most once in ten seconds, so it can be this much out of date.
const STATUS_LAG_S: usize = 11;

#[derive(Clone, Copy, Debug)]
enum Event {
    /// Each pod whose bit is set gets this fault.
    Fault(Fault, u32),
    /// A user adds a metric to the source, or removes it again.
    Edit,
    /// Flyball restarts.
    Restart,
}

/// What the autoscaler scales on.
#[derive(Clone, Copy, Debug)]
enum Signal {
    Gauge,
    Rate,
    /// A rate of about 0.2 for each pod, with this `windowSeconds`.
    RandomArrivals(Option<u32>),
    /// A latency that is at its target with any number of pods.
    LongRequests(Option<u32>),
}

#[derive(Clone, Debug)]
struct Story {
    seed: u64,
    /// The replicas that the load needs.
    needed: u32,
    /// The replicas at the start, and those that a user sets when the faults have ended.
    replicas: [u32; 2],
    signal: Signal,
    is_total: bool,
    absent_as_zero: bool,
    /// Each with its seconds.
    events: Vec<(Event, usize)>,
}

fn stories() -> impl Strategy<Value = Story> {
    let fault = prop_oneof![
        (1..13_u64).prop_map(Fault::Late),
        Just(Fault::Restart),
        Just(Fault::SidecarOnly),
        (1..40_i64).prop_map(Fault::Old),
        Just(Fault::Unready),
    ];
    let pods = prop_oneof![any::<u32>(), Just(u32::MAX)];
    let event = prop_oneof![
        8 => (fault, pods).prop_map(|(fault, pods)| Event::Fault(fault, pods)),
        1 => Just(Event::Edit),
        1 => Just(Event::Restart),
    ];
    let events = prop::collection::vec((event, prop_oneof![1..30_usize, 100..170_usize]), 1..5);
    let replicas = [1..14_u32, 1..14_u32];
    (2..8_u32, replicas, any::<[bool; 3]>(), events).prop_map(|(needed, replicas, is, events)| {
        Story {
            needed,
            replicas,
            seed: 0,
            signal: if is[0] { Signal::Rate } else { Signal::Gauge },
            is_total: is[1],
            absent_as_zero: is[2],
            events,
        }
    })
}

impl Story {
    fn load(&self) -> f64 {
        f64::from(self.needed) * TARGET * 0.97
    }

    fn source(&self, generation: i64) -> Value {
        let mut load = match self.signal {
            Signal::Gauge => json!({"gauge": "in_flight"}),
            Signal::Rate => json!({"rate": "requests_total", "windowSeconds": 9}),
            Signal::RandomArrivals(window) => {
                json!({"rate": "jobs_total", "windowSeconds": window})
            }
            Signal::LongRequests(window) => {
                json!({"histogram": "took", "quantile": 0.5, "windowSeconds": window})
            }
        };
        load["name"] = json!("load");
        load["absentAsZero"] = json!(self.absent_as_zero);
        let other = (generation % 2 == 0).then(|| json!({"name": "other", "gauge": "in_flight"}));
        let metrics: Vec<_> = other.into_iter().chain([load]).collect();
        json!({"metadata": {"namespace": "shop", "name": "web", "generation": generation, "resourceVersion": "1"},
            "spec": {"pods": {"selector": {}, "port": 80}, "metrics": metrics}})
    }

    fn autoscaler(&self) -> Value {
        let target = match self.signal {
            Signal::RandomArrivals(_) => TARGET / REQUESTS_PER_JOB,
            _ => TARGET,
        };
        let mut metric = json!({"metric": {"name": "load"}, "target": {"type": "AverageValue", "averageValue": target.to_string()}});
        let mut hpa = hpa(1, 10);
        hpa["spec"]["maxReplicas"] = json!(20);
        // Without a behavior, the stabilization window would also undo a user's scale-down.
        let rules = |window: u64| {
            let policies = json!([{"type": "Percent", "value": 100, "periodSeconds": 1}]);
            json!({"stabilizationWindowSeconds": window, "selectPolicy": "Max", "policies": policies})
        };
        hpa["spec"]["behavior"] =
            json!({"scaleUp": rules(0), "scaleDown": rules(STABILIZATION.as_secs())});
        hpa["spec"]["metrics"] = if self.is_total {
            metric["describedObject"] =
                json!({"apiVersion": API_VERSION, "kind": "MetricSource", "name": "web"});
            json!([{"type": "Object", "object": metric}])
        } else {
            json!([{"type": "Pods", "pods": metric}])
        };
        hpa
    }

    /// Whether an autoscaler that knows the true load would keep these replicas.
    fn accepts(&self, replicas: u32) -> bool {
        let ratio = self.load() / TARGET / f64::from(replicas);
        replicas == self.needed || (0.9..=1.1).contains(&ratio)
    }
}

struct Run {
    server: Scripted,
    clock: Clock,
    workload: Arc<Workload>,
    flyball: Option<(Controller, CancellationToken)>,
    /// Only this one has the pods, so the controller must use those of the sources.
    sources_server: Scripted,
    source: Value,
    seed: u64,
    pods_made: u32,
    /// For each second, the reasons of the problems in the status.
    reasons: Vec<Vec<Value>>,
    /// The seconds in which pods were added.
    additions: Vec<usize>,
    /// The second, and the replicas before and after.
    actions: Vec<(usize, u32, u32)>,
}

impl Run {
    fn new(story: &Story) -> Self {
        let clock = Clock::starting_at(946_684_800_000);
        let server = World::cluster(vec![story.autoscaler()], Vec::new());
        server.serve(STATUS, json!({}));
        // With a newer version, the controller would wait for its watch to show the write.
        server.serve(&format!("PUT {HPA}/status"), story.autoscaler());
        Self {
            server,
            workload: Arc::new(Workload::new(clock.clone(), story.load())),
            clock,
            flyball: None,
            sources_server: Scripted::default(),
            source: story.source(1),
            seed: story.seed,
            pods_made: 0,
            reasons: Vec::new(),
            additions: Vec::new(),
            actions: Vec::new(),
        }
    }

    async fn start(&mut self) {
        if let Some((controller, sources)) = self.flyball.take() {
            sources.cancel();
            controller.stop().await;
        }
        let list = |items| json!({"metadata": {"resourceVersion": "10"}, "items": items});
        let pods = self.workload.numbers().into_iter();
        let pods = list(pods.map(|pod| self.workload.object(pod)).collect());
        self.sources_server.serve(&format!("GET {PODS}"), pods);
        (self.sources_server).serve(&format!("GET {SOURCES}"), list(vec![self.source.clone()]));
        let settings = Settings {
            scripted: Some(self.workload.clone()),
            ..Settings::default()
        };
        let transport = self.sources_server.transport();
        let stop = CancellationToken::new();
        let sources =
            Sources::start(settings, transport, self.clock.clone(), stop.clone()).unwrap();
        let config = Config {
            sync_period: Duration::from_secs(3),
            ..Config::default()
        };
        let mut surroundings = Surroundings::new(
            self.server.transport(),
            self.clock.clone(),
            Registry::new(),
            Arc::new(Unobserved),
        );
        surroundings.sources = Some(sources);
        let controller = Controller::start(config, surroundings).unwrap();
        self.flyball = Some((controller, stop));
        self.clock.sleep(Duration::from_millis(100)).await;
    }

    fn replicas(&self) -> u32 {
        self.workload.numbers().len() as u32
    }

    fn announce(&self, kind: &str, pod: u32) {
        if self.flyball.is_some() {
            self.sources_server
                .send(PODS, kind, &self.workload.object(pod));
        }
    }

    fn scale(&mut self, replicas: u32) {
        for pod in self.workload.numbers().into_iter().skip(replicas as usize) {
            self.workload.remove(pod);
            self.announce("DELETED", pod);
        }
        while self.replicas() < replicas {
            self.pods_made += 1;
            self.additions.push(self.reasons.len());
            self.workload.add(self.pods_made, self.seed);
            self.announce("ADDED", self.pods_made);
        }
        self.server.serve(&format!("GET {SCALE}"), scale(replicas));
    }

    fn set_fault(&self, fault: Option<Fault>, bits: u32) {
        let pods = self.workload.numbers().into_iter();
        for pod in pods.filter(|pod| bits >> (pod % 32) & 1 == 1) {
            self.workload.set_fault(pod, fault);
            self.announce("MODIFIED", pod);
        }
    }

    /// Lets time pass, and does what the controller writes.
    async fn pass(&mut self, seconds: usize) {
        for _ in 0..seconds {
            self.clock.sleep(Duration::from_secs(1)).await;
            for body in self.server.bodies() {
                if body["kind"] == "Scale" {
                    let replicas = body["spec"]["replicas"].as_u64().unwrap() as u32;
                    (self.actions).push((self.reasons.len(), self.replicas(), replicas));
                    self.scale(replicas);
                } else if body["status"]["problems"].is_array() {
                    self.source["status"] = body["status"].clone();
                    self.sources_server.send(SOURCES, "MODIFIED", &self.source);
                }
            }
            let problems = self.source["status"]["problems"].as_array();
            let reasons = problems
                .into_iter()
                .flatten()
                .map(|one| one["reason"].clone());
            self.reasons.push(reasons.collect());
        }
    }

    /// Whether the status has a problem that can explain a scale-up in this second. The pods that this adds are no such problem.
    fn names_problem(&self, second: usize) -> bool {
        let has_new_pods =
            (self.additions.iter()).any(|added| (added + 1..added + 20).contains(&second));
        let mut near = self
            .reasons
            .iter()
            .skip(second)
            .take(STATUS_LAG_S + 1)
            .flatten();
        near.any(|reason| reason != "Starting" || has_new_pods)
    }

    async fn begin(story: &Story) -> Self {
        let mut run = Self::new(story);
        run.scale(story.replicas[0]);
        run.start().await;
        run
    }

    /// Lets time pass, and returns the replicas of each second.
    async fn watch(&mut self, seconds: usize) -> Vec<u32> {
        let mut replicas = Vec::new();
        for _ in 0..seconds {
            self.pass(1).await;
            replicas.push(self.replicas());
        }
        replicas
    }

    fn reports(&self, reason: &str) -> bool {
        self.reasons.iter().flatten().any(|one| one == reason)
    }

    async fn tell(story: &Story) -> Self {
        let mut run = Self::begin(story).await;
        run.pass(40).await;
        for (event, seconds) in &story.events {
            match *event {
                Event::Fault(fault, bits) => run.set_fault(Some(fault), bits),
                Event::Restart => run.start().await,
                Event::Edit => {
                    let generation = run.source["metadata"]["generation"].as_i64().unwrap();
                    let status = run.source["status"].take();
                    run.source = story.source(generation + 1);
                    run.source["status"] = status;
                    run.sources_server.send(SOURCES, "MODIFIED", &run.source);
                }
            }
            run.pass(*seconds).await;
        }
        run.set_fault(None, u32::MAX);
        run.pass(20).await;
        run.scale(story.replicas[1]);
        run.pass(2 * STABILIZATION.as_secs() as usize + 60).await;
        run
    }
}

fn block_on<T>(future: impl Future<Output = T>) -> T {
    let mut builder = tokio::runtime::Builder::new_current_thread();
    let runtime = builder.enable_time().start_paused(true).build();
    runtime.unwrap().block_on(future)
}

#[test]
fn faulty_exporters_never_cost_needed_replicas_and_never_add_any_in_silence() {
    let mut runner = TestRunner::deterministic();
    let mut failures = Vec::new();
    // 25 stories, unless PROPTEST_CASES asks for more.
    for number in 0..runner.config().cases / 10 {
        let story = stories().new_tree(&mut runner).unwrap().current();
        let run = block_on(Run::tell(&story));
        let is_wrong = |&(second, before, after): &(usize, u32, u32)| {
            if after < before {
                after < story.needed
            } else {
                after > story.needed && !story.accepts(after) && !run.names_problem(second)
            }
        };
        let wrong = run.actions.iter().copied().find(is_wrong);
        let has_recovered =
            run.source["status"]["problems"] == json!([]) && story.accepts(run.replicas());
        if wrong.is_some() || !has_recovered {
            let mut statuses: Vec<_> = run.reasons.iter().enumerate().collect();
            statuses.dedup_by(|later, earlier| later.1 == earlier.1);
            failures.push(format!(
                "{number}: {story:?}\n{wrong:?} of {:?}\n{statuses:?}",
                run.actions
            ));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
}

/// Five stories with random faults, unless PROPTEST_CASES asks for more. Each begins and ends with the replicas that it needs.
fn faulty_stories(signal: Signal) -> impl Iterator<Item = Story> {
    let mut runner = TestRunner::deterministic();
    (0..runner.config().cases / 50).map(move |number| {
        let needed = 4 + number % 4;
        Story {
            seed: number.into(),
            signal,
            needed,
            replicas: [needed; 2],
            ..stories().new_tree(&mut runner).unwrap().current()
        }
    })
}

#[test]
fn faulty_exporters_with_random_arrivals_cost_no_more_replicas_than_chance_does() {
    for story in faulty_stories(Signal::RandomArrivals(None)) {
        let run = block_on(Run::tell(&story));
        let is_right = |&(second, _, after): &(usize, u32, u32)| {
            after + 1 >= story.needed && (after <= 2 * story.needed || run.names_problem(second))
        };
        assert!(
            run.actions.iter().all(is_right),
            "{:?} in {story:?}",
            run.actions
        );
        assert_eq!(run.source["status"]["problems"], json!([]), "{story:?}");
    }
}

#[test]
fn faulty_exporters_never_make_long_requests_look_idle() {
    for mut story in faulty_stories(Signal::LongRequests(None)) {
        story.is_total = false;
        story.absent_as_zero = true;
        let run = block_on(Run::tell(&story));
        assert_eq!(run.actions, [], "{story:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn pods_that_have_restarted_are_not_idle_before_their_first_request_ends() {
    let story = Story {
        signal: Signal::LongRequests(None),
        absent_as_zero: true,
        events: vec![(Event::Fault(Fault::Restart, u32::MAX), 150)],
        ..plain(4)
    };
    assert_eq!(Run::tell(&story).await.actions, []);
}

#[tokio::test(start_paused = true)]
async fn an_invalid_selector_affects_no_other_metric() {
    let story = plain(4);
    let mut run = Run::begin(&story).await;
    run.pass(30).await;

    run.source = story.source(2);
    run.source["spec"]["metrics"][0]["gauge"] = json!("in_flight{");
    run.sources_server.send(SOURCES, "MODIFIED", &run.source);
    run.workload.set_load(2.0 * story.load());
    run.pass(6).await;

    assert!(run.replicas() > 4);
    assert_eq!(run.source["status"]["conditions"][0]["reason"], "Invalid");
}

fn plain(needed: u32) -> Story {
    Story {
        needed,
        replicas: [4; 2],
        seed: 0,
        signal: Signal::Rate,
        is_total: false,
        absent_as_zero: false,
        events: Vec::new(),
    }
}

/// The limits are the times with a rate that takes any two samples for a value, and the 0.15 s until a jump is confirmed.
#[tokio::test(start_paused = true)]
async fn a_jump_of_the_load_scales_up_at_the_next_sync_also_from_idle() {
    for load_before in [0.0, 200.0] {
        let story = plain(16);
        let mut run = Run::new(&story);
        run.workload.set_load(load_before);
        run.scale(4);
        run.start().await;
        run.pass(30).await;
        run.workload.set_load(story.load());
        run.pass(15).await;
        for (replicas, seconds) in [(6, 3), (16, 14)] {
            let is_reached = |action: &(_, _, _)| action.0 <= 30 + seconds && action.2 >= replicas;
            assert!(
                run.actions.iter().any(is_reached),
                "{load_before}: {:?}",
                run.actions
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn counters_in_steps_keep_their_replicas_and_the_status_names_a_window() {
    for (step, window) in [(10, 20), (30, 60), (60, 120)] {
        let mut run = Run::new(&plain(4));
        run.scale(4);
        run.set_fault(Some(Fault::Steps(step)), u32::MAX);
        run.clock.sleep(Duration::from_secs(104)).await;
        run.start().await;
        run.pass(300).await;
        assert_eq!(run.actions, [], "{step}");
        let problems = run.source["status"]["problems"].to_string();
        assert!(
            problems.contains(&format!("set windowSeconds: {window}")),
            "{problems}"
        );
    }
}

/// Four stories without faults, unless PROPTEST_CASES asks for more. Each begins with the replicas that it needs.
fn steady_stories(signal: Signal) -> impl Iterator<Item = Story> {
    let cases = ProptestConfig::default().cases / 64;
    (0..cases).map(move |number| {
        let needed = 4 + number % 3;
        Story {
            seed: number.into(),
            signal,
            replicas: [needed; 2],
            is_total: number % 2 == 1,
            absent_as_zero: true,
            ..plain(needed)
        }
    })
}

#[test]
fn random_arrivals_at_a_low_rate_add_few_replicas_unless_a_short_window_is_set_and_reported() {
    for window in [None, Some(15)] {
        for story in steady_stories(Signal::RandomArrivals(window)) {
            block_on(async {
                let mut run = Run::begin(&story).await;
                run.pass(180).await;
                let replicas = run.watch(400).await;

                let average = f64::from(replicas.iter().sum::<u32>()) / 400.0;
                let is_right = (0.9..1.3).contains(&(average / f64::from(story.needed)));
                assert_eq!(is_right, window.is_none(), "{average} for {story:?}");
                assert_eq!(run.reports("FewEvents"), window.is_some(), "{story:?}");
            });
        }
    }
}

#[test]
fn a_jump_from_a_low_rate_is_followed_as_fast_as_with_the_usual_window() {
    for mut story in steady_stories(Signal::Gauge) {
        let [lengthened, usual] = [None, Some(15)].map(|window| {
            story.signal = Signal::RandomArrivals(window);
            block_on(async {
                let run = Run::begin(&story).await;
                // Both runs must have the same pods, and so the same arrivals.
                run.clock.sleep(Duration::from_secs(150)).await;
                run.server.bodies();
                run.workload.set_load(5.0 * story.load());

                for second in 0..30 {
                    run.clock.sleep(Duration::from_secs(1)).await;
                    let is_doubled = |body: &Value| body["spec"]["replicas"] == 2 * story.needed;
                    if run.server.bodies().iter().any(is_doubled) {
                        return second;
                    }
                }
                panic!("no scale-up in {story:?}")
            })
        });
        // Chance can put the usual window one sync ahead, and the times are cut to seconds.
        assert!(
            lengthened <= usual + 4,
            "{lengthened} s, not {usual} s: {story:?}"
        );
    }
}

#[test]
fn pods_with_long_requests_are_not_removed_as_idle() {
    for window in [None, Some(15)] {
        for mut story in steady_stories(Signal::LongRequests(window)) {
            story.is_total = false;
            block_on(async {
                let mut run = Run::begin(&story).await;
                run.pass(200).await;
                assert_eq!(run.actions, [], "{story:?}");
                assert_eq!(run.reports("FewEvents"), window.is_some(), "{story:?}");
            });
        }
    }
}

#[test]
fn load_that_moves_to_other_pods_is_not_counted_twice() {
    let totals = steady_stories(Signal::Gauge).filter(|story| story.is_total);
    for story in steady_stories(Signal::Rate).chain(totals) {
        block_on(async {
            let mut run = Run::begin(&story).await;
            run.pass(40).await;
            run.set_fault(Some(Fault::Restart), 0b1110);
            run.pass(200).await;
            assert_eq!(run.actions, [], "{story:?}");
        });
    }
}

#[tokio::test(start_paused = true)]
async fn only_a_slow_pod_is_scraped_less_often_and_it_keeps_its_value() {
    let story = Story {
        signal: Signal::Gauge,
        ..plain(4)
    };
    let mut run = Run::begin(&story).await;
    run.workload.set_fault(1, Some(Fault::Slow(1500)));
    run.pass(150).await;

    assert!((10..=13).contains(&run.workload.scrapes(1)));
    assert!(run.workload.scrapes(2) >= 50);
    assert!(run.reports("SlowResponses"));
    assert_eq!(run.actions, []);
}
