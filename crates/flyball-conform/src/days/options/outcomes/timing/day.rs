//! A day with several metrics, outages of seconds and a manual scale.
//!
//! The metrics recommend whole numbers up to nine, whatever the replica count. So the tolerance plays no part, and both runs of a day
//! need the same pods.

use std::fmt;
use std::ops::Range;
use std::time::Duration;

use anyhow::Result;
use flyball_clock::Clock;
use flyball_core::release::Change;
use flyball_sim::world::START;
use flyball_testkit::Dice;
use serde_json::{Value, json};

use super::PERIOD;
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
}

pub(super) struct Day {
    seed: u64,
    metrics: Vec<Value>,
    window: usize,
    /// How many pods the scale-down policy removes in a period.
    step: usize,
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
    pub(super) log: Vec<String>,
}

impl Timeline {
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
            window: *dice.pick(&[0, 30, 60, 100]),
            step: *dice.pick(&[1, 3, MOST_PODS, MOST_PODS]),
            events: Vec::new(),
            calms: Vec::new(),
        };

        let mut end = 30 + dice.below(15);
        for _ in 0..3 {
            for _ in 0..=dice.below(2) {
                let load = Event::Load(3 + dice.below(MOST_PODS - 2), dice.below(MOST_PODS + 1));
                day.events.push((end, load));
                end += LOAD_SECONDS_MIN + dice.below(30);
            }

            (day.events).push((end, Event::Load(dice.below(3), dice.below(3))));
            let calm = end..end + day.window + 15 * MOST_PODS / day.step + 60 + dice.below(15);
            end = calm.end;
            day.calms.push(calm);
        }

        day.add_disturbances(&mut dice, end);
        day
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

    /// How many syncs of Kubernetes alone fall into an outage in this time.
    pub(super) fn failed_syncs(&self, time: Range<usize>) -> usize {
        let fails = |sync: &usize| {
            self.events.iter().any(|(at, event)| {
                matches!(event, Event::Outage { seconds } if (at + 1..=at + seconds).contains(sync))
            })
        };
        time.filter(|it| it % PERIOD == 0).filter(fails).count()
    }

    /// Without Flyball, `mode` only gives the release of Kubernetes.
    pub(super) fn run(&self, mode: Mode, has_flyball: bool) -> Result<Timeline> {
        let mut runtime = tokio::runtime::Builder::new_current_thread();
        let runtime = runtime.enable_time().start_paused(true).build()?;
        Ok(runtime.block_on(self.live(mode, has_flyball)))
    }

    async fn live(&self, mode: Mode, has_flyball: bool) -> Timeline {
        let clock = Clock::starting_at(START.0);
        let server = Server::new(self.seed, self.cluster(mode, has_flyball), clock.clone());
        let _built_in = Process::start(&server, Client::BuiltIn, built_in(mode.release()), None);

        let first_start = Dice::new(self.seed, 5).below(15);
        let mut flyball: Option<Process> = None;
        let mut timeline = Timeline::default();
        let mut from = server.cluster().workload.replicas;

        for second in 0..self.calms.last().map_or(0, |calm| calm.end) {
            // Late in the second, because requests make the syncs drift by up to 0.7 s in a day. A few milliseconds must decide nothing.
            clock
                .sleep(Duration::from_millis(if second == 0 { 900 } else { 1000 }))
                .await;

            let to = server.cluster().workload.replicas;
            timeline.replicas.push(to);
            if to != from {
                timeline.steps.push(Step { second, from, to });
            }

            let mut starts = second == first_start;
            for (_, event) in self.events.iter().filter(|(at, _)| *at == second) {
                starts |= matches!(event, Event::Restart);
                let seconds = self.apply(*event, &mut server.cluster(), &timeline, mode);
                timeline
                    .exempt
                    .extend(seconds.map(|seconds| second..second + seconds));
            }

            if starts && has_flyball {
                let client = server.cluster().next_client();
                let started = Process::start(&server, client, mode.config(), None);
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
        let least = if mode.has_short_period() { 15 } else { 0 };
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
        }
    }

    fn cluster(&self, mode: Mode, has_flyball: bool) -> Cluster {
        let pods = |value| json!({"type": "Pods", "value": value, "periodSeconds": 15});
        let double = json!({"type": "Percent", "value": 100, "periodSeconds": 15});
        let mut hpa = json!({
            "metadata": {"namespace": "shop", "name": "web", "uid": "1", "managedFields": [{"manager": "kubectl"}]},
            "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
                "minReplicas": 1,
                "maxReplicas": 100,
                "metrics": self.metrics,
                "behavior": {
                    "scaleUp": {"stabilizationWindowSeconds": 0, "selectPolicy": "Max", "policies": [pods(4), double]},
                    "scaleDown": {"stabilizationWindowSeconds": self.window, "selectPolicy": "Max", "policies": [pods(self.step)]},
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

        if has_flyball {
            let mut events = self.events.iter();
            let has_jobs = events.any(|(_, event)| matches!(event, Event::JobsEnd));
            mode.annotate(&mut cluster, has_jobs);
        }
        cluster
    }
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
