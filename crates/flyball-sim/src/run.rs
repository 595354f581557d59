//! Runs a world, one second after another. In each second, pods change first, then the results are
//! updated, then KEDA polls and autoscalers sync.

mod quiet;
mod replay;

use std::collections::BTreeMap;

use flyball_core::failure::ComputeError;
use flyball_core::needs::Needs;
use flyball_core::outcome::{Action, Outcome};
use flyball_core::snapshot::ScaleView;
use flyball_core::step::Recorder;
use serde::Serialize;

use crate::Second;
use crate::assist::{Assist, Turn};
use crate::carry::Carried;
use crate::figures::{Figures, Meter};
use crate::fleet::Fleet;
use crate::scaler::Scaler;
use crate::seen::Seen;
use crate::world::World;
use quiet::Quiet;

pub use replay::{Edit, Replay};

/// Receives what happens in a run. The results are computed without it.
pub trait Watcher {
    /// Records the steps of each decision.
    type Voice: Recorder + Default;

    /// The pods of a workload from second `from` up to `to`.
    fn passed(&mut self, _workload: usize, _from: Second, _to: Second, _pods: Pods) {}

    /// Called at the end with the queues and retried requests of a workload.
    fn carried(&mut self, _workload: usize, _carried: &Carried) {}

    /// Called at the end of a sync; `look` computes what the sync has read.
    fn saw(&mut self, _look: impl FnOnce() -> Seen) {}

    /// Called after a sync.
    fn synced(&mut self, _sync: Sync<'_, Self::Voice>) {}

    /// Called when KEDA has done something alongside an autoscaler.
    fn intervened(&mut self, _intervention: Intervention) {}
}

/// Something that KEDA does alongside the autoscaler of a ScaledObject, or a write of assist mode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Intervention {
    /// The second.
    pub at: Second,
    /// The index of the autoscaler.
    pub autoscaler: usize,
    /// The pods of its target before.
    pub pods: Pods,
    /// The replica count before.
    pub from: i32,
    /// The replica count after; may be the same.
    pub to: i32,
    /// What KEDA does, in a few words.
    pub what: &'static str,
}

/// The number of pods in each state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Pods {
    /// Pods that are not being deleted.
    pub existing: i32,
    /// Pods of these that are ready.
    pub ready: i32,
    /// Pods of these that run but are not ready.
    pub starting: i32,
    /// Pods that are being deleted.
    pub leaving: i32,
}

/// One sync.
pub struct Sync<'a, V> {
    /// The second of the sync.
    pub at: Second,
    /// The index of the autoscaler.
    pub autoscaler: usize,
    /// The pods of its target before the sync.
    pub pods: Pods,
    /// The outcome.
    pub outcome: &'a Outcome,
    /// The recorded steps.
    pub voice: V,
}

/// The longest stabilization window that the API allows.
const WINDOW_MAX: Second = 3600;

/// Records nothing. Conditions and events are not made either.
#[derive(Clone, Copy, Debug, Default)]
pub struct Nobody;

/// Records neither steps nor messages.
#[derive(Clone, Copy, Debug, Default)]
pub struct Mute;

impl Recorder for Mute {
    const ON: bool = false;
    const STATUS: bool = false;

    fn step(&mut self, _make: impl FnOnce() -> flyball_core::step::Step) {}
}

impl Watcher for Nobody {
    type Voice = Mute;
}

/// Runs a world to its end and returns the results in the order of the autoscalers.
pub fn run<W: Watcher>(world: &World, watcher: &mut W) -> Vec<Figures> {
    let mut run = Run::new(world, watcher);
    run.until(world.end + 1);
    run.meters
        .into_iter()
        .zip(world.autoscalers.iter())
        .map(|(meter, autoscaler)| meter.finish(&run.fleets[autoscaler.target]))
        .collect()
}

/// The same without a watcher. Other crates call this, because they would compile [`run`] themselves, and not for speed.
pub fn results(world: &World) -> Vec<Figures> {
    run(world, &mut Nobody)
}

/// Runs a world to its end, but skips the syncs that can't change anything. That leaves no results, because they need every sync.
pub fn run_without_quiet_syncs<W: Watcher>(world: &World, watcher: &mut W) {
    Run::new(world, watcher)
        .without_quiet_syncs(world)
        .until_end(world);
}

/// For each autoscaler, those that select one of its workloads, including itself.
fn rivals(scalers: &[Scaler<'_>]) -> Vec<Vec<usize>> {
    let of_one = |own: &Scaler<'_>| {
        let overlaps = |other: &usize| {
            scalers[*other]
                .selected
                .iter()
                .any(|one| own.selected.contains(one))
        };
        (0..scalers.len()).filter(overlaps).collect()
    };
    scalers.iter().map(of_one).collect()
}

struct Run<'w, 'r, W> {
    fleets: Vec<Fleet<'w>>,
    scalers: Vec<Scaler<'w>>,
    meters: Vec<Meter<'w>>,
    /// See [`rivals`]; empty if there is only one autoscaler.
    rivals: Vec<Vec<usize>>,
    /// By the index of the autoscaler, for those beside `--assist`.
    assists: BTreeMap<usize, Assist>,
    watcher: &'r mut W,
    /// The first second that is not in the results yet. Seconds are added before the pods change.
    counted: Second,
    /// The next second at which something happens.
    now: Second,
    /// Skips syncs. Only for a run without meters.
    quiet: Option<Quiet<'w>>,
}

impl<'w, 'r, W: Watcher> Run<'w, 'r, W> {
    fn new(world: &'w World, watcher: &'r mut W) -> Self {
        let autoscalers = world.autoscalers.iter();
        let scalers = autoscalers.clone().map(|one| Scaler::new(world, one));
        let mut scalers: Vec<_> = scalers.collect();

        let assists = Assist::all(world);
        for (index, assist) in &assists {
            let scaler = &mut scalers[*index];
            if scaler.due != Second::MAX {
                scaler.due = assist.due();
            }
        }

        let meters = autoscalers.map(|autoscaler| {
            let measure = autoscaler.measure.as_deref().unwrap_or(autoscaler);
            Meter::new(measure, &world.workloads[autoscaler.target])
        });
        Self {
            fleets: world.workloads.iter().map(|one| Fleet::new(one)).collect(),
            rivals: if scalers.len() > 1 {
                rivals(&scalers)
            } else {
                Vec::new()
            },
            scalers,
            meters: meters.collect(),
            watcher,
            assists,
            counted: 0,
            now: 0,
            quiet: None,
        }
    }

    fn without_quiet_syncs(mut self, world: &'w World) -> Self {
        self.quiet = Quiet::of(world);
        self.meters.clear();
        self
    }

    /// Runs the seconds before that of an edit. Other settings can read each recommendation of the longest window, so none of those is skipped.
    fn until_edit(&mut self, at: Second) {
        self.quiet
            .iter_mut()
            .for_each(|quiet| quiet.stop_at(at - WINDOW_MAX));
        self.until(at);
    }

    fn until_end(&mut self, world: &World) {
        self.quiet
            .iter_mut()
            .for_each(|quiet| quiet.stop_at(world.end + 1));
        self.until(world.end + 1);
    }

    /// Runs the seconds before `stop`.
    fn until(&mut self, stop: Second) {
        // An edit may have made pods due.
        self.now = self.now.min(self.due().max(self.counted));
        while self.now < stop {
            self.advance(self.now);
            self.sync(self.now);
            self.now = self.due();
        }
        self.count(stop);
        for (index, fleet) in self.fleets.iter().enumerate() {
            if let Some(carried) = fleet.carried() {
                self.watcher.carried(index, carried);
            }
        }
    }

    /// The next second at which something happens.
    fn due(&self) -> Second {
        let fleets = self.fleets.iter().map(Fleet::due);
        fleets
            .chain(self.scalers.iter().map(Scaler::next))
            .min()
            .unwrap_or(Second::MAX)
    }

    /// Brings pods to the stages that they have reached.
    fn advance(&mut self, now: Second) {
        let is_due = |fleet: &Fleet<'_>| fleet.due() <= now || fleet.carried().is_some();
        if self.fleets.iter().any(is_due) {
            self.count(now);
            // A workload can free places that one before it needs.
            let is_shared = |fleet: &Fleet<'_>| fleet.workload.pool.is_some();
            let rounds = if self.fleets.iter().any(is_shared) {
                2
            } else {
                1
            };
            let all = 0..self.fleets.len();
            for index in (0..rounds).flat_map(|_| all.clone()) {
                self.share(index, now);
                self.fleets[index].advance(now);
            }
        }
    }

    /// Counts the places that other workloads have on the nodes of this one.
    fn share(&mut self, index: usize, now: Second) {
        let workload = self.fleets[index].workload;
        if workload.pool.is_none() {
            return;
        }
        let fleets = self.fleets.iter().enumerate();
        let others =
            fleets.filter(|(other, fleet)| *other != index && fleet.workload.pool == workload.pool);
        let taken = others.map(|(_, fleet)| fleet.placed(now)).sum();
        self.fleets[index].share(taken, now);
    }

    /// Adds the seconds up to `to`, in which the pods did not change.
    fn count(&mut self, to: Second) {
        let from = self.counted;
        if from >= to {
            return;
        }
        self.counted = to;
        for fleet in &mut self.fleets {
            fleet.pass(from, to);
        }
        for (meter, scaler) in self.meters.iter_mut().zip(&self.scalers) {
            meter.pass(&self.fleets[scaler.autoscaler.target], from, to);
        }
        for (index, fleet) in self.fleets.iter().enumerate() {
            self.watcher.passed(index, from, to, fleet.count());
        }
    }

    /// Runs the syncs that are due, one after another: each sees the changes of the previous ones.
    fn sync(&mut self, now: Second) {
        for index in 0..self.scalers.len() {
            if self.scalers[index].keda.is_some() {
                self.poll(index, now);
            }
            if self.scalers[index].due > now {
                continue;
            }

            let target = self.scalers[index].autoscaler.target;
            let scale = self.fleets[target].scale();
            let selection = self.selection(index, scale);
            let mut voice = W::Voice::default();
            let scaler = &mut self.scalers[index];
            let outcome = scaler.sync(&self.fleets, now, scale, selection, &mut voice);
            scaler.due = now + scaler.autoscaler.period;

            if let Some(assist) = self.assists.get_mut(&index) {
                let turn = assist.turn(&outcome, &scaler.autoscaler.policy, now);
                scaler.due = assist.due();
                match turn {
                    Turn::Sync => {}
                    Turn::Look => continue,
                    Turn::Write(to) => {
                        self.intervene(index, to, "Flyball sets the replica count", now);
                        continue;
                    }
                }
            }

            if scaler.keda.is_some() {
                // While KEDA keeps the target at zero, syncs do nothing and are not reported.
                if scale.spec == 0 {
                    scaler.remember(outcome);
                    continue;
                }
                self.report_fallback(index, now);
            }

            // This second still belongs to the old pods, so it is counted before they change.
            if outcome.action != Action::None {
                self.count(now + 1);
            }
            if let Some(meter) = self.meters.get_mut(index) {
                meter.sync(&outcome, self.scalers[index].autoscaler.policy.min(), now);
            }
            if let Some(quiet) = &mut self.quiet {
                let scaler = &mut self.scalers[index];
                let last = quiet.last(scaler.autoscaler, &self.fleets[target], &outcome, now);
                scaler.due = last.unwrap_or(scaler.due);
            }

            self.watcher
                .saw(|| self.scalers[index].saw(&self.fleets, now));
            let pods = self.fleets[target].count();
            if outcome.action != Action::None {
                self.share(target, now);
                self.scalers[index].mark_idle_pods(&mut self.fleets, now);
                self.fleets[target].resize(outcome.status.desired, now);
            }

            self.watcher.synced(Sync {
                at: now,
                autoscaler: index,
                pods,
                outcome: &outcome,
                voice,
            });
            self.scalers[index].remember(outcome);
        }
    }

    /// Runs KEDA's poll, if it is due.
    fn poll(&mut self, index: usize, now: Second) {
        let scaler = &mut self.scalers[index];
        let fleet = &self.fleets[scaler.autoscaler.target];
        let keda = scaler.keda.as_mut().filter(|keda| keda.due <= now);
        let step = keda.and_then(|keda| keda.poll(fleet, now));
        self.report_fallback(index, now);
        if let Some((to, what)) = step {
            self.intervene(index, to, what, now);
        }
    }

    fn report_fallback(&mut self, index: usize, now: Second) {
        let scaler = &mut self.scalers[index];
        let size = self.fleets[scaler.autoscaler.target].scale().spec;
        if let Some(news) = scaler.keda.as_mut().and_then(|keda| keda.news()) {
            self.intervene(index, size, news, now);
        }
    }

    fn intervene(&mut self, index: usize, to: i32, what: &'static str, now: Second) {
        let target = self.scalers[index].autoscaler.target;
        let from = self.fleets[target].scale().spec;
        let pods = self.fleets[target].count();

        if to != from {
            self.count(now + 1);
            let action = if to > from {
                Action::ScaleUp
            } else {
                Action::ScaleDown
            };
            if let Some(meter) = self.meters.get_mut(index) {
                meter.scaled(action, to, now);
            }
            self.share(target, now);
            self.fleets[target].resize(to, now);
        }

        self.watcher.intervened(Intervention {
            at: now,
            autoscaler: index,
            pods,
            from,
            to,
            what,
        });
    }

    /// Checks that no other autoscaler selects the same pods. Upstream: horizontal.go
    /// `validateAndParseSelector`, 1.37.2.
    fn selection(&mut self, index: usize, scale: ScaleView) -> Result<(), ComputeError> {
        let is_alone = self.rivals.get(index).is_none_or(|all| all.len() < 2);
        if is_alone || self.scalers[index].needs(scale) != Needs::Metrics {
            return Ok(());
        }

        self.scalers[index].is_known = true;
        let mine = &self.scalers[index];
        let shares = |other: &&Scaler<'_>| {
            other.is_known
                && other.selected.iter().any(|workload| {
                    let pods = self.fleets[*workload].count();
                    mine.selected.contains(workload) && pods.existing + pods.leaving > 0
                })
        };
        let name = |scaler: &Scaler<'_>| {
            let target = &scaler.autoscaler.policy.target;
            format!("{}/{}", target.namespace, target.autoscaler).into()
        };

        let rivals = self.rivals[index].iter().map(|other| &self.scalers[*other]);
        let mut claimants: Vec<_> = rivals.filter(shares).map(name).collect();
        if claimants.len() < 2 {
            return Ok(());
        }

        // The controller reports two autoscalers, in the order of their names.
        claimants.sort();
        claimants.truncate(2);
        Err(ComputeError::Ambiguous {
            selector: self.fleets[mine.autoscaler.target]
                .workload
                .selector
                .to_string()
                .into(),
            autoscalers: claimants,
        })
    }
}
