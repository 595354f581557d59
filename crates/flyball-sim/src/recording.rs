//! Records everything that happens in a run: the pods for each second, and each decision with its
//! explanation.

use std::cmp::Ordering;
use std::ops::Range;

use flyball_core::step::Steps;
use flyball_core::time::Instant;
use flyball_trace::convert;
use flyball_trace::record::{self, Action, DecisionRecord, Event, SCHEMA};

use crate::Second;
use crate::carry::Carried;
use crate::figures::Figures;
use crate::run::{Intervention, Pods, Sync, Watcher, run};
use crate::world::{World, instant};

/// Everything that happened in a run.
#[derive(Clone, Debug, PartialEq)]
pub struct Recording {
    /// The results, in the order of the autoscalers.
    pub figures: Vec<Figures>,
    /// The pods of each workload: consecutive time ranges in which their number did not change.
    pub pods: Vec<Vec<(Range<Second>, Pods)>>,
    /// Queues and retried requests of each workload; `None` if its load has neither.
    pub carried: Vec<Option<Carried>>,
    /// The syncs of each autoscaler, and between them what KEDA has done.
    pub syncs: Vec<Vec<Decided>>,
}

/// One sync.
#[derive(Clone, Debug, PartialEq)]
pub struct Decided {
    /// The second of the sync.
    pub at: Second,
    /// The pods of the target before the sync.
    pub pods: Pods,
    /// The decision with its explanation.
    pub record: DecisionRecord,
}

/// The reason of the only event in the record of an [`Intervention`].
const KEDA: &str = "KEDA";

impl Decided {
    /// What KEDA has done, if this is not a sync of the autoscaler.
    pub fn intervention(&self) -> Option<&str> {
        let event = self.record.events.first()?;
        (event.reason == KEDA).then_some(&event.message)
    }
}

impl Recording {
    /// Runs a world and records everything.
    pub fn of(world: &World) -> Self {
        let mut syncs = vec![Vec::new(); world.autoscalers.len()];
        let rest = Self::without_syncs(world, &mut |autoscaler, decided| {
            syncs[autoscaler].push(decided);
        });
        Self { syncs, ..rest }
    }

    /// Runs a world, and passes each sync to `synced` with the index of its autoscaler, instead of
    /// keeping it.
    pub fn without_syncs(world: &World, synced: &mut dyn FnMut(usize, Decided)) -> Self {
        let mut notes = Notes {
            world,
            pods: vec![Vec::new(); world.workloads.len()],
            carried: vec![None; world.workloads.len()],
            synced,
        };
        Self {
            figures: run(world, &mut notes),
            pods: notes.pods,
            carried: notes.carried,
            syncs: Vec::new(),
        }
    }
}

struct Notes<'w> {
    world: &'w World,
    pods: Vec<Vec<(Range<Second>, Pods)>>,
    carried: Vec<Option<Carried>>,
    synced: &'w mut dyn FnMut(usize, Decided),
}

impl Watcher for Notes<'_> {
    type Voice = Steps;

    fn passed(&mut self, workload: usize, from: Second, to: Second, pods: Pods) {
        let spans = &mut self.pods[workload];
        match spans.last_mut() {
            Some((last, before)) if *before == pods => last.end = to,
            _ => spans.push((from..to, pods)),
        }
    }

    fn carried(&mut self, workload: usize, carried: &Carried) {
        self.carried[workload] = Some(carried.clone());
    }

    fn synced(&mut self, sync: Sync<'_, Steps>) {
        let Sync {
            at,
            autoscaler,
            pods,
            outcome,
            voice,
        } = sync;
        let policy = &self.world.autoscalers[autoscaler].policy;
        let now: Instant = instant(at);
        let record = convert::record(policy, now, outcome, &voice);
        (self.synced)(autoscaler, Decided { at, pods, record });
    }

    fn intervened(&mut self, intervention: Intervention) {
        let Intervention {
            at, pods, from, to, ..
        } = intervention;
        let policy = &self.world.autoscalers[intervention.autoscaler].policy;

        let record = DecisionRecord {
            schema: SCHEMA,
            at_ms: instant(at).0,
            autoscaler: record::Autoscaler {
                namespace: policy.target.namespace.to_string(),
                name: policy.target.autoscaler.to_string(),
            },
            target: record::Target {
                kind: policy.target.kind.to_string(),
                name: policy.target.name.to_string(),
            },
            profile: policy.settings.profile_name().to_owned(),
            metrics: Vec::new(),
            from: Some(from),
            to: Some(to),
            recommendation: None,
            hold: None,
            action: match to.cmp(&from) {
                Ordering::Greater => Action::ScaleUp,
                Ordering::Less => Action::ScaleDown,
                Ordering::Equal => Action::None,
            },
            conditions: Vec::new(),
            events: vec![Event {
                kind: "Normal".to_owned(),
                reason: KEDA.to_owned(),
                message: intervention.what.to_owned(),
            }],
            error: None,
            steps: Vec::new(),
            inputs: None,
        };

        (self.synced)(intervention.autoscaler, Decided { at, pods, record });
    }
}
