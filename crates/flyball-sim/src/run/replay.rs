//! A fast run that keeps only the pods and the replica counts of one autoscaler's target. Its
//! settings may change on the way.

use std::ops::Range;

use flyball_core::outcome::Action;

use super::quiet::Quiet;
use super::{Intervention, Mute, Pods, Run, Sync, Watcher};
use crate::Second;
use crate::carry::Carried;
use crate::recording::Recording;
use crate::world::{Autoscaler, World};

/// A change that a user makes during a run.
#[derive(Clone, Debug)]
pub struct Edit {
    at: Second,
    change: Change,
}

#[derive(Clone, Debug)]
enum Change {
    Spec(Box<Autoscaler>),
    Size(i32),
}

impl Edit {
    /// Other bounds, targets or behavior from a second on. The autoscaler must have the same
    /// metrics; its windows go on.
    pub fn spec(at: Second, autoscaler: Autoscaler) -> Self {
        let change = Change::Spec(Box::new(autoscaler));
        Self { at, change }
    }

    /// The replica count of the target is set, as by `kubectl scale`.
    pub const fn size(at: Second, replicas: i32) -> Self {
        let change = Change::Size(replicas);
        Self { at, change }
    }
}

/// The pods and the replica counts of one autoscaler's target in a run.
#[derive(Clone, Debug, PartialEq)]
pub struct Replay {
    autoscaler: usize,
    target: usize,
    pods: Vec<(Range<Second>, Pods)>,
    sizes: Vec<(Second, i32)>,
    carried: Option<Carried>,
}

impl Replay {
    /// Runs a world, and keeps the results of the autoscaler with this index. `edits` are in the
    /// order of time.
    pub fn of(world: &World, autoscaler: usize, edits: &[Edit]) -> Self {
        let mut notes = Notes(Self::empty(world, autoscaler));
        let mut run = Run::new(world, &mut notes).without_quiet_syncs(world);
        for Edit { at, change } in edits.iter().filter(|edit| edit.at <= world.end) {
            let at = (*at).max(0);
            let target = run.watcher.0.target;
            run.until_edit(at);
            match change {
                Change::Spec(spec) => {
                    run.scalers[autoscaler].edit(spec);
                    run.quiet.iter_mut().for_each(Quiet::forget);
                }
                Change::Size(size) => {
                    run.share(target, at);
                    run.fleets[target].resize((*size).max(0), at);
                    run.watcher.0.resize(at, (*size).max(0));
                }
            }
        }
        run.until_end(world);
        notes.0
    }

    /// The pods and replica counts of a recorded run.
    pub fn of_recording(world: &World, recording: &Recording, autoscaler: usize) -> Self {
        let syncs = recording.syncs[autoscaler].iter();
        let sizes = syncs.filter_map(|sync| Some((sync.at, sync.record.from?, sync.record.to?)));
        Self::of_syncs(world, recording, autoscaler, sizes)
    }

    /// Like [`Self::of_recording`]. `syncs` has the second of each sync, and the replica counts
    /// before and after it.
    pub fn of_syncs(
        world: &World,
        recording: &Recording,
        autoscaler: usize,
        syncs: impl Iterator<Item = (Second, i32, i32)>,
    ) -> Self {
        let mut replay = Self::empty(world, autoscaler);
        replay.pods.clone_from(&recording.pods[replay.target]);
        replay.carried.clone_from(&recording.carried[replay.target]);
        for (at, _, to) in syncs.filter(|(_, from, to)| from != to) {
            replay.resize(at, to);
        }
        replay
    }

    /// Consecutive times in which the number of pods in each state did not change.
    pub fn pods(&self) -> &[(Range<Second>, Pods)] {
        &self.pods
    }

    /// `spec.replicas` at second 0, and after each change by the autoscaler, KEDA or an edit.
    pub fn sizes(&self) -> &[(Second, i32)] {
        &self.sizes
    }

    /// The queues and retried requests of the target; `None` if its load has neither.
    pub(crate) const fn carried(&self) -> Option<&Carried> {
        self.carried.as_ref()
    }

    fn empty(world: &World, autoscaler: usize) -> Self {
        let target = world.autoscalers[autoscaler].target;
        Self {
            autoscaler,
            target,
            pods: Vec::new(),
            sizes: vec![(0, world.workloads[target].replicas)],
            carried: None,
        }
    }

    fn resize(&mut self, at: Second, size: i32) {
        if self.sizes.last().is_none_or(|(_, last)| *last != size) {
            self.sizes.push((at, size));
        }
    }
}

struct Notes(Replay);

impl Watcher for Notes {
    type Voice = Mute;

    fn passed(&mut self, workload: usize, from: Second, to: Second, pods: Pods) {
        if workload == self.0.target {
            match self.0.pods.last_mut() {
                Some((last, before)) if *before == pods => last.end = to,
                _ => self.0.pods.push((from..to, pods)),
            }
        }
    }

    fn carried(&mut self, workload: usize, carried: &Carried) {
        if workload == self.0.target {
            self.0.carried = Some(carried.clone());
        }
    }

    fn synced(&mut self, sync: Sync<'_, Mute>) {
        if sync.autoscaler == self.0.autoscaler && sync.outcome.action != Action::None {
            self.0.resize(sync.at, sync.outcome.status.desired);
        }
    }

    fn intervened(&mut self, it: Intervention) {
        if it.autoscaler == self.0.autoscaler && it.from != it.to {
            self.0.resize(it.at, it.to);
        }
    }
}
