//! Replays a candidate on a load, and remembers the result. Each cost and each rule gets its results from here.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use flyball_core::ratio::Band;
use flyball_manifest::scaled_workload::container::ContainerResources;
use flyball_sim::demand::Demand;
use flyball_sim::figures::Figures;
use flyball_sim::figures::mean::mean_figures;
use flyball_sim::figures::measured_cpu::AT_LIMIT;
use flyball_sim::figures::request_usage::RequestUsage;
use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::yardstick::Yardstick;
use flyball_sim::number::{float, integer, signed};
use flyball_sim::run::{self, Replay};
use flyball_sim::timing::timings;
use flyball_sim::world::{Container, World};
use serde_json::json;

use crate::candidate::{Candidate, reads};
use crate::case::record::cpu_use::CpuUse;
use crate::case::record::{Record, StartRecord};
use crate::load::trial::{Purpose, Resize, Trial};
use crate::load::{ALMOST_A_DAY, Load, Loads};

#[derive(Debug)]
pub(crate) struct Evaluator {
    pub loads: Loads,
    unchanged: Candidate,
    yardstick: Yardstick,
    start: Option<StartRecord>,
    /// The main container's part of the recorded CPU usage.
    main_share: Option<f64>,
    /// The busiest pod as a multiple of the mean one.
    imbalance: f64,
    /// The highest CPU use of each sidecar, as a part of the main container's.
    sidecar_shares: BTreeMap<String, f64>,
    unexplained_pods: Option<f64>,
    known: KnownResults,
}

/// The results so far, for the worlds of today or of one proposal. **Bound:** a few entries of some hundred bytes for each candidate.
pub(crate) type KnownResults = Mutex<BTreeMap<String, Arc<Measured>>>;

/// The results of one candidate on one load.
#[derive(Clone, Debug, Default)]
pub(crate) struct Measured {
    /// The cost and the overload of the whole load.
    pub usage: Usage,
    /// The cost and the overload of the parts on which a search chooses.
    pub chosen: Usage,
    /// The cost and the overload of the parts that are held out to judge its result.
    pub held_out: Usage,
    /// The CPU usage of the busiest pod against the requests of its containers, and that of the mean pod against the main one's limit.
    pub main: RequestUsage,
    /// The lowest replica count; `None` if the load is empty.
    pub fewest_replicas: Option<i32>,
    pub most_replicas: i32,
    /// The highest replica count once it has come down from that of the start.
    pub most_settled_replicas: i32,
    /// The replica count at the end; of several runs, the lowest.
    pub last_replicas: Option<i32>,
    /// The most pods that were ready at one time.
    pub most_ready: i32,
    /// The time with at most one replica.
    pub single_pod_seconds: i64,
    /// The CPU usage at which the autoscaler scales up, in thousandths of a core: that of a pod, and then that of each container.
    /// Empty without a CPU metric.
    pub scale_up_milli: Vec<f64>,
    /// The pod-seconds of each whole day; empty if the load is shorter than two days.
    pub daily_pod_seconds: Vec<i64>,
}

impl Evaluator {
    pub(crate) fn new(
        loads: Loads,
        unchanged: Candidate,
        record: &Record,
        yardstick: &Yardstick,
    ) -> Self {
        let main = record.container(&unchanged.main().name);
        let share = |sidecar: &ContainerResources| {
            let [own, main] = [record.container(&sidecar.name), main]
                .map(|past| Some(past.cpu.read()?.highest(f64::INFINITY)));
            Some((sidecar.name.clone(), own? / main?.max(1e-6)))
        };

        Self {
            loads,
            yardstick: yardstick.clone(),
            start: main.start.read().copied(),
            imbalance: main.cpu.read().map_or(1.0, CpuUse::imbalance),
            sidecar_shares: unchanged
                .containers
                .iter()
                .skip(1)
                .filter_map(share)
                .collect(),
            unexplained_pods: record.unexplained_pods,
            unchanged,
            main_share: record.main_share,
            known: Mutex::default(),
        }
    }

    /// The results of a candidate on a load. Each is only simulated once.
    pub(crate) fn run(&self, candidate: &Candidate, load: Load) -> Arc<Measured> {
        let load = match load {
            Load::Crowded if self.start_delay(candidate).is_none() => Load::Recorded,
            load => load,
        };
        let known = candidate
            .proposal
            .as_ref()
            .map_or(&self.known, |proposal| &proposal.known);
        let key = format!(
            "{load:?} {:?} {}",
            self.differences(candidate),
            json!(candidate.set)
        );

        // The lock is not held during a replay, so that threads run side by side.
        let known = || known.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(measured) = known().get(&key) {
            return measured.clone();
        }
        let measured = Arc::new(self.measure(candidate, load));
        known().insert(key, measured.clone());
        measured
    }

    /// Each world of a load with its runs: one, or one for each timing. It is for drawing, and remembers nothing.
    pub(crate) fn replays(
        &self,
        candidate: &Candidate,
        load: Load,
    ) -> impl Iterator<Item = (Trial, Vec<Replay>)> {
        self.trials(candidate, load).into_iter().map(|trial| {
            let replay = |world: &World| Replay::of(world, trial.at, &[]);
            let replays = if trial.has_timings {
                timings(&trial.world).iter().map(replay).collect()
            } else {
                vec![replay(&trial.world)]
            };
            (trial, replays)
        })
    }

    /// The first run of a candidate with the given load.
    pub(crate) fn first_replay(&self, candidate: &Candidate) -> Replay {
        let trial = self.trials(candidate, Load::Recorded).swap_remove(0);
        Replay::of(&trial.world, trial.at, &[])
    }

    /// The worlds of a load, with the settings and the pods of a candidate.
    pub(crate) fn trials(&self, candidate: &Candidate, load: Load) -> Vec<Trial> {
        let delay = self.start_delay(candidate).filter(|_| load.is_crowded());
        let configure = |trial: &Trial| {
            let mut trial = trial.with(
                &candidate.autoscaler.hpa,
                &self.resizes(candidate),
                &self.yardstick,
            );
            if let Some(seconds) = delay {
                trial.delay_start(seconds);
            }
            load.apply(trial)
        };

        let trials = self
            .loads_of(candidate)
            .trials(load, || self.first_replay(&self.unchanged));
        trials.iter().flat_map(configure).collect()
    }

    pub(crate) fn loads_of<'c>(&'c self, candidate: &'c Candidate) -> &'c Loads {
        candidate
            .proposal
            .as_ref()
            .map_or(&self.loads, |proposal| &proposal.loads)
    }

    /// How the requests differ from today's, as far as a replay can tell. A proposal has its own worlds. A smaller memory request is only
    /// accepted if its target stays silent, and a higher limit reveals a load that no record has, so neither is simulated.
    fn differences<'c>(&self, candidate: &'c Candidate) -> Vec<Resize<'c>> {
        let [reads_cpu, reads_memory] =
            ["cpu", "memory"].map(|resource| i64::from(candidate.scales_on(resource)));
        let pairs = candidate
            .containers
            .iter()
            .zip(&self.unchanged.containers)
            .filter(|_| candidate.proposal.is_none());

        let all = pairs.map(|(new, today)| Resize {
            container: &new.name,
            cpu_milli: reads_cpu * (new.cpu_request - today.cpu_request),
            memory_bytes: reads_memory * (new.memory_request - today.memory_request).max(0),
        });
        all.filter(|resize| resize.cpu_milli != 0 || resize.memory_bytes != 0)
            .collect()
    }

    /// Those that the simulated pods get. If a metric names a container, a backtest only simulates that one.
    fn resizes<'c>(&self, candidate: &'c Candidate) -> Vec<Resize<'c>> {
        let mut resizes = self.differences(candidate);
        if let Some(named) = candidate
            .metrics_of("cpu")
            .find_map(|metric| metric.container())
        {
            resizes.retain(|resize| *resize.container == **named);
        }
        resizes
    }

    /// The use of the main container at which it, or a sidecar before it, reaches its CPU request.
    fn carried_milli(&self, candidate: &Candidate) -> f64 {
        let sidecars = candidate
            .containers
            .iter()
            .filter(|container| container.cpu_request > 0);
        let carried = sidecars.filter_map(|sidecar| {
            Some(float(sidecar.cpu_request) / self.sidecar_shares.get(&sidecar.name)?)
        });
        carried.fold(float(candidate.main().cpu_request), f64::min)
    }

    /// The seconds by which a start takes longer if it only gets the CPU request; `None` if that is less than one.
    fn start_delay(&self, candidate: &Candidate) -> Option<f64> {
        let request = Some(candidate.main().cpu_request).filter(|milli| *milli > 0)?;
        let delay = self
            .start
            .map(|start| start.seconds_with(request) - start.seconds);
        delay.filter(|seconds| *seconds >= 1.0)
    }

    fn measure(&self, candidate: &Candidate, load: Load) -> Measured {
        let loads = self.loads_of(candidate);
        let has_main = !candidate.containers.is_empty()
            && loads.has_one_world()
            && (load == Load::Recorded || load.is_crowded());

        let mut measured = Measured::default();
        for (trial, replays) in self.replays(candidate, load) {
            for (time, purpose) in &trial.parts {
                let each = replays
                    .iter()
                    .map(|replay| replay.usage(&trial.world, &trial.capacity, time.clone()));
                let usage = Usage::mean(&each.collect::<Vec<_>>());

                measured.usage.add(&usage);
                match purpose {
                    Purpose::Choosing => measured.chosen.add(&usage),
                    Purpose::Judging => measured.held_out.add(&usage),
                }
                if loads.has_other_days && usage.seconds >= ALMOST_A_DAY {
                    measured.daily_pod_seconds.push(usage.pod_seconds);
                }
            }

            for replay in &replays {
                measured.add_replicas(&trial.world, replay, replays.len());
            }
            measured.scale_up_milli = scale_up_milli(&trial.world, trial.at);
            if has_main {
                measured.main = self.main_usage(candidate, &trial, &replays[0]);
            }
        }

        let is_scaled_as_today = candidate.has_autoscaler == self.unchanged.has_autoscaler
            && candidate.minimum() == self.unchanged.minimum();
        if let Some(pods) = self.unexplained_pods.filter(|_| is_scaled_as_today) {
            measured.usage.pod_seconds = integer(pods * float(measured.usage.seconds));
        }
        measured
    }

    fn main_usage(&self, candidate: &Candidate, trial: &Trial, replay: &Replay) -> RequestUsage {
        let Trial { world, at, .. } = trial;
        let main = candidate.main();
        let containers = &world.workloads[world.autoscalers[*at].target].containers;
        let assumed_factor = Container::pod_factor(containers, Some(&main.name));
        let recorded_factor = self.main_share.map(|share| 1.0 / share.max(0.01));

        // A simulation only guesses the parts of the containers, so the main one may have to serve the whole load.
        let is_named = candidate
            .metrics_of("cpu")
            .any(|metric| metric.container().is_some());
        let request_factor = recorded_factor.unwrap_or(if is_named { assumed_factor } else { 1.0 });
        let limit = main
            .cpu_limit
            .map_or(f64::INFINITY, |milli| AT_LIMIT.start() * float(milli));

        RequestUsage::of(
            world,
            *at,
            replay,
            request_factor * self.carried_milli(candidate) / self.imbalance,
            recorded_factor.unwrap_or(assumed_factor) * limit,
        )
    }
}

impl Measured {
    /// Adds one of so many runs of the same load.
    fn add_replicas(&mut self, world: &World, replay: &Replay, runs: usize) {
        let sizes = replay.sizes();
        let ends = sizes
            .iter()
            .skip(1)
            .map(|(at, _)| *at)
            .chain([world.end + 1]);

        for (&(from, size), until) in sizes.iter().zip(ends) {
            self.fewest_replicas =
                Some(self.fewest_replicas.map_or(size, |fewest| fewest.min(size)));
            self.most_replicas = self.most_replicas.max(size);
            if size <= 1 {
                self.single_pod_seconds += i64::from(until - from) / signed(runs);
            }
        }

        let falling = sizes
            .windows(2)
            .take_while(|pair| pair[1].1 < pair[0].1)
            .count();
        self.most_settled_replicas = sizes[falling..]
            .iter()
            .map(|(_, size)| *size)
            .fold(self.most_settled_replicas, i32::max);
        self.last_replicas = sizes
            .last()
            .map(|(_, size)| *size)
            .into_iter()
            .chain(self.last_replicas)
            .min();

        let ready = replay.pods().iter().map(|(_, pods)| pods.ready);
        self.most_ready = ready.fold(self.most_ready, i32::max);
    }
}

/// The figures of each autoscaler of a world, as the full search stores them. To compare periods, they are means of several timings.
pub(crate) fn all_figures(world: &World, compares_periods: bool) -> Vec<Figures> {
    if compares_periods {
        mean_figures(world)
    } else {
        run::results(world)
    }
}

/// The lowest CPU target of the autoscaler with this index, in thousandths of a core for each pod.
pub(crate) fn cpu_target_milli(world: &World, at: usize) -> Option<f64> {
    let autoscaler = &world.autoscalers[at];
    let demands = Demand::all(autoscaler, &world.workloads[autoscaler.target]).into_iter();

    let of_cpu = demands.filter(|(index, _)| reads(&autoscaler.policy.metrics[*index], "cpu"));
    of_cpu.map(|(_, demand)| demand.limit(1)).reduce(f64::min)
}

fn scale_up_milli(world: &World, at: usize) -> Vec<f64> {
    let Some(target) = cpu_target_milli(world, at) else {
        return Vec::new();
    };

    let autoscaler = &world.autoscalers[at];
    let of_pod = target * (1.0 + Band::of(&autoscaler.policy).up);
    let containers = &world.workloads[autoscaler.target].containers;

    let names = [None]
        .into_iter()
        .chain(containers.iter().map(|it| Some(&*it.name)));
    names
        .map(|name| of_pod / Container::pod_factor(containers, name))
        .collect()
}
