//! A day with several metrics, outages of seconds and a manual scale. Most days also have a long scale-down policy, and some of these:
//! a restart between two steps, a spec that keeps changing, a drain, and a built-in controller that stalls or has other flags.
//!
//! The metrics recommend whole numbers up to nine, whatever the replica count. So the tolerance plays no part, and both runs of a day
//! need the same pods.

use std::fmt;
use std::ops::Range;
use std::time::Duration;

use anyhow::Result;
use flyball_clock::Clock;
use flyball_controller::config::Config;
use flyball_core::release::Change;
use flyball_sim::world::START;
use flyball_testkit::Dice;
use serde_json::{Value, json};

use crate::days::checks::clock_time;
use crate::days::options::cluster::{Cluster, FLYBALL, Resource};
use crate::days::options::outcomes::case::Mode;
use crate::days::options::outcomes::day::ARGO_CD;
use crate::days::options::server::{Client, Faults, Server};
use crate::days::options::workload::Workload;
use crate::days::options::{Process, built_in};

const MOST_PODS: usize = 9;
/// Each load lasts for two syncs. Kubernetes can miss a shorter one, for which Flyball rightly adds pods and keeps them.
const LOAD_SECONDS_MIN: usize = 35;
const PAUSE_AFTER_UNDO_SECONDS: usize = 600;
/// The window that Flyball assumes for an HPA without its own.
const ASSUMED_WINDOW: usize = 60;

/// These seeds have found faults on days with a policy of one period, and keep those days.
/// - 1008: reads are paused, and each one comes just before the policy allows the next step.
/// - 733025: a step is due between a restart and Flyball's first turn.
/// - 902037: a wake, a rounded average and an outage can each cost a period.
pub(in super::super) const REGRESSIONS: [u64; 3] = [1008, 733_025, 902_037];

#[derive(Clone, Copy)]
pub(super) struct ScaleDownPolicy {
    kind: &'static str,
    value: usize,
    pub(super) seconds: usize,
}

impl ScaleDownPolicy {
    const LONG: [Self; 10] = [
        Self::pods(1, 60),
        Self::pods(3, 60),
        Self::half(60),
        Self::pods(2, 100),
        Self::half(120),
        Self::pods(3, 120),
        Self::pods(2, 180),
        Self::pods(3, 300),
        Self::pods(4, 600),
        Self::pods(4, 1800),
    ];

    const fn pods(value: usize, seconds: usize) -> Self {
        Self {
            kind: "Pods",
            value,
            seconds,
        }
    }

    const fn half(seconds: usize) -> Self {
        Self {
            kind: "Percent",
            value: 50,
            seconds,
        }
    }

    /// The longest time from the first step to the last, on the way from the most pods to one.
    fn longest_fall(self) -> usize {
        let steps = match self.kind {
            "Pods" => (MOST_PODS - 1).div_ceil(self.value),
            _ => MOST_PODS.ilog2() as usize,
        };
        (steps - 1) * self.seconds.next_multiple_of(15)
    }
}

/// The controllers of one run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Controllers {
    Alone,
    /// A stalled controller keeps every pod, so this one shows which pods Kubernetes would keep.
    AloneWithoutStall,
    WithFlyball,
}

#[derive(Clone, Copy)]
enum Event {
    /// The pods that the first metric needs, and those that the others do.
    Load(usize, usize),
    Outage {
        seconds: usize,
    },
    Scale {
        to: usize,
        by: &'static str,
    },
    Restart,
    /// All pods have a job for this time.
    Jobs {
        seconds: usize,
    },
    JobsEnd,
    /// `maxReplicas` changes between 99 and 100.
    Edit,
    /// All pods but two are evicted, and their successors are pending for this time.
    Drain {
        seconds: usize,
    },
    /// The built-in controller does nothing for this time.
    Stall {
        seconds: usize,
    },
}

pub(super) struct Day {
    seed: u64,
    metrics: Vec<Value>,
    /// The sync period of the built-in controller, which Flyball is told.
    pub(super) period: usize,
    window: usize,
    /// Whether the window is a flag of the built-in controller, which Flyball is not told.
    is_window_a_flag: bool,
    pub(super) policy: ScaleDownPolicy,
    events: Vec<(usize, Event)>,
    /// The seconds in which the load has ended. The last of them ends the day.
    pub(super) calms: Vec<Range<usize>>,
}

/// A change of the replica count by a controller.
pub(super) struct Step {
    pub(super) second: usize,
    pub(super) from: usize,
    pub(super) to: usize,
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let time = clock_time(1000 * self.second as u64);
        write!(f, "the step from {} to {} at {time}", self.from, self.to)
    }
}

/// What one run of a day has done.
#[derive(Default)]
pub(super) struct Timeline {
    /// For each second.
    replicas: Vec<usize>,
    pub(super) steps: Vec<Step>,
    /// The seconds in which Flyball need not scale down.
    pub(super) exempt: Vec<Range<usize>>,
    /// The seconds at which a user has added pods.
    pub(super) manual_rises: Vec<usize>,
    /// The seconds at which the built-in controller has begun to fail.
    failed_syncs: Vec<usize>,
    pub(super) log: Vec<String>,
}

impl Timeline {
    /// How many syncs of the built-in controller fall into an outage in this time.
    pub(super) fn failed_syncs(&self, time: Range<usize>) -> usize {
        self.failed_syncs
            .iter()
            .filter(|at| time.contains(at))
            .count()
    }

    pub(super) fn last_scale_up(&self, before: usize) -> Option<&Step> {
        (self.steps.iter()).rfind(|step| step.to > step.from && step.second < before)
    }

    pub(super) fn seconds_until(
        &self,
        from: usize,
        is_reached: impl Fn(usize) -> bool,
    ) -> Option<usize> {
        self.replicas[from..].iter().copied().position(is_reached)
    }
}

impl Day {
    pub(super) fn of_seed(seed: u64) -> Self {
        let mut dice = Dice::new(seed, 4);
        let mut day = Self {
            seed,
            metrics: metrics(&mut dice),
            period: 15,
            window: *dice.pick(&[0, 30, 60, 100]),
            is_window_a_flag: false,
            policy: ScaleDownPolicy::pods(*dice.pick(&[1, 3, MOST_PODS, MOST_PODS]), 15),
            events: Vec::new(),
            calms: Vec::new(),
        };

        let mut memory_dice = Dice::new(seed, 7);
        let tests_memory = !REGRESSIONS.contains(&seed) && !memory_dice.chance(5);
        if tests_memory {
            day.choose_settings(&mut memory_dice);
        }

        let mut end = 30 + dice.below(15);
        let bursts = match day.policy.seconds {
            _ if !tests_memory => 3,
            ..300 => 2,
            _ => 1,
        };
        for _ in 0..bursts {
            for _ in 0..=dice.below(2) {
                let load = Event::Load(3 + dice.below(MOST_PODS - 2), dice.below(MOST_PODS + 1));
                day.events.push((end, load));
                end += LOAD_SECONDS_MIN + dice.below(30);
            }

            let calm = if tests_memory {
                day.add_slow_fall(&mut memory_dice, end)
            } else {
                (day.events).push((end, Event::Load(dice.below(3), dice.below(3))));
                end..end + day.window + 15 * MOST_PODS / day.policy.value + 60 + dice.below(15)
            };
            end = calm.end;
            day.calms.push(calm);
        }

        day.add_disturbances(&mut dice, end);
        day
    }

    fn choose_settings(&mut self, dice: &mut Dice) {
        if dice.chance(6) {
            self.period = 10;
            self.policy.seconds = 10;
        }
        if !dice.chance(5) {
            self.policy = *dice.pick(&ScaleDownPolicy::LONG);
        }
        if dice.chance(3) {
            self.is_window_a_flag = true;
            self.window = *dice.pick(&[ASSUMED_WINDOW, 100, 150]);
        }
    }

    /// Lets the load fall in two steps from the second `start` on. Returns the time until the last scale-down is long over.
    fn add_slow_fall(&mut self, dice: &mut Dice, start: usize) -> Range<usize> {
        // The last step of an earlier fall can delay the first one.
        let wait = self.policy.seconds * self.calms.len();
        let fall = wait + self.policy.longest_fall() + self.period;
        let low = start + LOAD_SECONDS_MIN + dice.below(self.window + fall.min(300));
        let end = low + 2 * self.window + fall + 150;

        let middle = Event::Load(dice.below(4), 2 + dice.below(5));
        self.events.push((start, middle));
        (self.events).push((low, Event::Load(dice.below(3), dice.below(2))));

        if dice.chance(2) {
            let seconds = 30 + dice.below(90);
            self.events.push((low, Event::Drain { seconds }));
        }
        if dice.chance(3) {
            let between_steps = start + self.window + dice.below(fall);
            self.events.push((between_steps, Event::Restart));
        }
        if dice.chance(4) {
            let edits = (start + dice.below(10)..end).step_by(10);
            self.events.extend(edits.map(|at| (at, Event::Edit)));
        }
        if dice.chance(4) {
            let at = low + 2 * self.period + dice.below(self.window + fall / 2);
            let seconds = 20 + dice.below(60);
            self.events.push((at, Event::Stall { seconds }));
        }
        start..end
    }

    fn add_disturbances(&mut self, dice: &mut Dice, end: usize) {
        let mut second = dice.below(120);
        while second < end {
            let seconds = 2 + dice.below(9);
            self.events.push((second, Event::Outage { seconds }));
            second += 45 + dice.below(120);
        }

        let to = 1 + dice.below(MOST_PODS);
        let by = *dice.pick(&["kubectl", "kubectl", "kubectl", ARGO_CD]);
        self.events.push((dice.below(end), Event::Scale { to, by }));

        if dice.chance(4) {
            self.events
                .push((30 + dice.below(end - 30), Event::Restart));
        }
        if dice.chance(4) {
            let start = dice.pick(&self.calms).start;
            let seconds = self.window + dice.below(40) + 1;
            self.events.push((start, Event::Jobs { seconds }));
            self.events.push((start + seconds, Event::JobsEnd));
        }
    }

    /// Without managed scale-down, Flyball's memory plays no part.
    pub(super) fn is_worth_running(&self, mode: Mode) -> bool {
        mode.manages_scale_down() || self.policy.seconds <= self.period
    }

    pub(super) fn has_stall(&self) -> bool {
        (self.events.iter()).any(|(_, event)| matches!(event, Event::Stall { .. }))
    }

    /// Without Flyball, `mode` only gives the release of Kubernetes.
    pub(super) fn run(&self, mode: Mode, controllers: Controllers) -> Result<Timeline> {
        let mut runtime = tokio::runtime::Builder::new_current_thread();
        let runtime = runtime.enable_time().start_paused(true).build()?;
        Ok(runtime.block_on(self.live(mode, controllers)))
    }

    fn with_flags(&self, config: Config, window: usize) -> Config {
        Config {
            sync_period: Duration::from_secs(self.period as u64),
            downscale_stabilization: Duration::from_secs(window as u64),
            ..config
        }
    }

    async fn live(&self, mode: Mode, controllers: Controllers) -> Timeline {
        let has_flyball = controllers == Controllers::WithFlyball;
        let clock = Clock::starting_at(START.0);
        let server = Server::new(self.seed, self.cluster(mode, has_flyball), clock.clone());
        let config = self.with_flags(built_in(mode.release()), self.window);
        let _built_in = Process::start(&server, Client::BuiltIn, config, None);

        let mut events = self.events.clone();
        events.sort_by_key(|(at, _)| *at);
        if controllers == Controllers::AloneWithoutStall {
            events.retain(|(_, event)| !matches!(event, Event::Stall { .. }));
        }
        let mut events = events.into_iter().peekable();
        let mut was_failing = false;

        let first_start = Dice::new(self.seed, 5).below(15);
        let mut flyball: Option<Process> = None;
        let mut timeline = Timeline::default();
        let mut from = server.cluster().workload.replicas;

        for second in 0..self.calms.last().map_or(0, |calm| calm.end) {
            // Late in the second, because requests make the syncs drift. A few milliseconds must decide nothing.
            clock
                .sleep(Duration::from_millis(if second == 0 { 900 } else { 1000 }))
                .await;

            let to = server.cluster().workload.replicas;
            timeline.replicas.push(to);
            if to != from {
                timeline.steps.push(Step { second, from, to });
            }

            let is_failing = is_failing(&server.cluster().hpa);
            if !std::mem::replace(&mut was_failing, is_failing) && is_failing {
                timeline.failed_syncs.push(second);
            }

            let mut starts = second == first_start;
            while let Some((_, event)) = events.next_if(|(at, _)| *at == second) {
                let seconds = self.apply(event, &mut server.cluster(), &timeline, mode);
                starts |= matches!(event, Event::Restart);
                if server.cluster().workload.replicas > to {
                    timeline.manual_rises.push(second);
                }
                timeline
                    .exempt
                    .extend(seconds.map(|seconds| second..second + seconds));
            }

            if starts && has_flyball {
                let client = server.cluster().next_client();
                let config = self.with_flags(mode.config(), ASSUMED_WINDOW);
                let started = Process::start(&server, client, config, None);
                if let Some(killed) = flyball.replace(started) {
                    killed.stop.cancel();
                }
            }

            server.cluster().start_pods();
            from = server.cluster().workload.replicas;
        }

        timeline.log = std::mem::take(&mut server.cluster().log);
        timeline
    }

    /// Returns for how many seconds the event exempts Flyball from scaling down.
    fn apply(
        &self,
        event: Event,
        cluster: &mut Cluster,
        timeline: &Timeline,
        mode: Mode,
    ) -> Option<usize> {
        // With a short period, Flyball's window is at least one global period long.
        let least = if mode.has_short_period() {
            self.period
        } else {
            0
        };
        let window = self.window.max(least);

        match event {
            Event::Load(first, others) => {
                cluster.note(&format!("the loads are {first} and {others}"));
                cluster.load = first;
                cluster.other_load = others;
                None
            }
            Event::Outage { seconds } => {
                cluster.note(&format!("the metrics fail for {seconds} s"));
                cluster.faults = Faults {
                    until_ms: cluster.now_ms + 1000 * seconds as u64,
                    metric_fails: true,
                    is_final: true,
                    ..Faults::default()
                };
                None
            }
            Event::Scale { to, by } => {
                let from = cluster.workload.replicas;
                let has_scaled_down = cluster.manager == FLYBALL
                    && (timeline.steps.last()).is_some_and(|step| step.to < step.from);

                // Argo CD only undoes scale-downs here. After an undone scale-up, it would reset the next scale-down, too.
                let by = if has_scaled_down { by } else { "kubectl" };
                cluster.note(&format!("{by} scales from {from} to {to}"));
                if to != from {
                    cluster.manager = by;
                    cluster.scale(to);
                }

                let is_undone = by == ARGO_CD && to != from;
                let pause = is_undone.then_some(PAUSE_AFTER_UNDO_SECONDS);
                pause.or_else(|| (to > from).then_some(window))
            }
            Event::Restart => Some(window),
            Event::Jobs { seconds } => {
                set_busy(cluster, true);
                Some(seconds)
            }
            Event::JobsEnd => {
                set_busy(cluster, false);
                None
            }
            Event::Edit => {
                let maximum = &mut cluster.hpa["spec"]["maxReplicas"];
                *maximum = if *maximum == 100 { 99 } else { 100 }.into();
                cluster.store_spec();
                None
            }
            Event::Drain { seconds } => {
                cluster.note(&format!("a drain leaves two pods for {seconds} s"));
                let now_ms = cluster.now_ms;
                (cluster.workload).evict(2, now_ms, now_ms + 1000 * seconds as u64);
                cluster.store_workload();
                None
            }
            Event::Stall { seconds } => {
                cluster.note(&format!("the built-in controller stalls for {seconds} s"));
                cluster.stalled_until_ms = cluster.now_ms + 1000 * seconds as u64;
                // A scale-down that was just due waits for the status, and one that takes two steps for the next.
                Some(seconds)
            }
        }
    }

    fn cluster(&self, mode: Mode, has_flyball: bool) -> Cluster {
        let four = json!({"type": "Pods", "value": 4, "periodSeconds": self.period});
        let double = json!({"type": "Percent", "value": 100, "periodSeconds": self.period});
        let ScaleDownPolicy {
            kind,
            value,
            seconds,
        } = self.policy;
        let down = json!({"type": kind, "value": value, "periodSeconds": seconds});
        let window = (!self.is_window_a_flag).then_some(self.window);

        let mut hpa = json!({
            "metadata": {"namespace": "shop", "name": "web", "uid": "1", "managedFields": [{"manager": "kubectl"}]},
            "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
                "minReplicas": 1,
                "maxReplicas": 100,
                "metrics": self.metrics,
                "behavior": {
                    "scaleUp": {"stabilizationWindowSeconds": 0, "selectPolicy": "Max", "policies": [four, double]},
                    "scaleDown": {"stabilizationWindowSeconds": window, "selectPolicy": "Max", "policies": [down]},
                },
            },
        });
        if mode.release().has(Change::Generation) {
            hpa["metadata"]["generation"] = 1.into();
        }

        let mut workload = Workload::default();
        workload.start_ms = 2000;
        let mut cluster = Cluster::with(hpa, workload, 1, Dice::new(self.seed, 6));
        cluster.quiet_until_ms = u64::MAX;
        cluster.store(Resource::Hpas);
        cluster.note(&cluster.hpa["spec"].to_string());
        cluster.note(&format!(
            "the window is {} s, and the period {} s",
            self.window, self.period
        ));

        if has_flyball {
            let mut events = self.events.iter();
            let has_jobs = events.any(|(_, event)| matches!(event, Event::JobsEnd));
            mode.annotate(&mut cluster, has_jobs);
        }
        cluster
    }
}

fn is_failing(hpa: &Value) -> bool {
    let mut conditions = hpa["status"]["conditions"].as_array().into_iter().flatten();
    conditions.any(|one| one["type"] == "ScalingActive" && one["status"] == "False")
}

fn set_busy(cluster: &mut Cluster, is_busy: bool) {
    cluster.note(if is_busy {
        "jobs begin"
    } else {
        "the jobs end"
    });
    for pod in cluster.workload.pods.values_mut() {
        pod.is_busy = is_busy;
    }
}

/// A queue, and up to three more metrics.
fn metrics(dice: &mut Dice) -> Vec<Value> {
    let external = |name: &str, target: Value| json!({"type": "External", "external": {"metric": {"name": name}, "target": target}});
    let average = |value: &str| json!({"type": "AverageValue", "averageValue": value});

    let others = [
        external("mail", average("10")),
        external("latency", json!({"type": "Value", "value": "1"})),
        json!({"type": "Pods", "pods": {"metric": {"name": "requests"}, "target": average("1")}}),
    ];
    let others = others.into_iter().filter(|_| dice.chance(2));
    std::iter::once(external("queue", average("1")))
        .chain(others)
        .collect()
}
