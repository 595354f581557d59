//! The autoscalers that the API server has, and the replica counts of their workloads.

use std::sync::MutexGuard;

use flyball_api::time::Time;
use flyball_testkit::{Changes, Reply, Request, Watch};

use super::*;

/// The target of each metric, in thousandths.
const TARGET: u64 = 100;

/// By the numbers of the autoscalers. Cheap to clone.
#[derive(Clone)]
pub(super) struct Objects {
    state: Arc<Mutex<State>>,
    /// Notified when a spec has changed.
    pub(super) edits: Arc<[tokio::sync::Notify]>,
    /// The seconds at which each workload begins to need one more pod.
    jumps: Arc<[Vec<u64>]>,
    clock: Clock,
}

struct State {
    hpas: Vec<Value>,
    changes: Changes,
    /// The seconds at which each workload has got its second pod, its third, and so on.
    scale_ups: Vec<Vec<f64>>,
}

impl State {
    fn publish(&mut self, hpa: usize) {
        let object = &mut self.hpas[hpa];
        object["metadata"]["resourceVersion"] = self.changes.next_version().to_string().into();

        self.changes
            .publish("horizontalpodautoscalers", "MODIFIED", object);
        self.changes.compact();
    }
}

/// The result of a sync of the built-in controller.
pub(super) struct Synced {
    pub(super) generation: u64,
    pub(super) replicas_before: u64,
    /// The total of each metric; `None` if its read has failed.
    pub(super) totals: Vec<Option<u64>>,
}

impl Objects {
    pub(super) fn new(hpas: Vec<Value>, mut jumps: Vec<Vec<u64>>, clock: Clock) -> Self {
        jumps.resize(hpas.len(), Vec::new());

        Self {
            edits: hpas.iter().map(|_| tokio::sync::Notify::new()).collect(),
            state: Arc::new(Mutex::new(State {
                scale_ups: vec![Vec::new(); hpas.len()],
                hpas,
                changes: Changes::default(),
            })),
            jumps: jumps.into(),
            clock,
        }
    }

    pub(super) fn all(&self) -> Vec<Value> {
        self.state().hpas.clone()
    }

    pub(super) fn get(&self, hpa: usize) -> Reply {
        Reply::ok(&self.state().hpas[hpa])
    }

    pub(super) fn list(&self, are_twins: bool) -> Reply {
        let state = self.state();
        let is_listed = |hpa: &&Value| hpa["apiVersion"].is_string() == are_twins;
        Reply::list(state.changes.version(), state.hpas.iter().filter(is_listed))
    }

    /// Twins never change.
    pub(super) fn watch_hpas(&self, request: &Request) -> Watch {
        self.state().changes.watch(request)
    }

    pub(super) fn generation(&self, hpa: usize) -> u64 {
        self.state().hpas[hpa]["metadata"]["generation"]
            .as_u64()
            .unwrap()
    }

    /// Sets or removes the mark of a wake.
    pub(super) fn patch(&self, hpa: usize, patch: &Value) -> Reply {
        let generation = self.generation(hpa) + 1;
        let mut state = self.state();

        state.hpas[hpa]["spec"]["metrics"] = patch["spec"]["metrics"].clone();
        state.hpas[hpa]["metadata"]["generation"] = generation.into();
        state.publish(hpa);

        self.edits[hpa].notify_one();
        Reply::ok(&state.hpas[hpa])
    }

    /// The present value of a metric, in thousandths. Only the first one of each autoscaler has jumps.
    pub(super) fn total(&self, hpa: usize, metric: usize) -> u64 {
        let now = self.clock.elapsed().as_secs();
        let jumps = self.jumps[hpa]
            .iter()
            .filter(|at| metric == 0 && **at <= now);
        TARGET * (1 + jumps.count() as u64)
    }

    pub(super) fn replicas(&self, hpa: usize) -> u64 {
        1 + self.state().scale_ups[hpa].len() as u64
    }

    pub(super) fn scale_ups(&self, hpa: usize) -> Vec<f64> {
        self.state().scale_ups[hpa].clone()
    }

    /// No load ever falls, so no controller may remove a pod.
    pub(super) fn scale(&self, hpa: usize, replicas: u64) {
        assert!(replicas >= self.replicas(hpa));
        let now = self.clock.elapsed().as_secs_f64();
        self.state().scale_ups[hpa].resize(replicas as usize - 1, now);
    }

    /// Scales as the built-in controller does. It writes the status if that has changed, or if its value `always_changes`.
    pub(super) fn finish_sync(&self, hpa: usize, synced: &Synced, always_changes: bool) {
        let before = synced.replicas_before;
        let needed = synced.totals.iter().flatten().map(|total| total / TARGET);
        let replicas = needed.fold(before, u64::max);
        self.scale(hpa, replicas);

        let has_values = synced.totals.iter().all(Option::is_some);
        let entry = |total: &Option<u64>| match total {
            Some(total) => {
                let current = json!({"averageValue": format!("{}m", total.div_ceil(before))});
                json!({"type": "External", "external": {"current": current}})
            }
            None => json!({"type": ""}),
        };

        let mut state = self.state();
        let object = &mut state.hpas[hpa];
        let mut status = object["status"].clone();
        status["observedGeneration"] = synced.generation.into();
        status["currentReplicas"] = before.into();
        status["desiredReplicas"] = replicas.into();
        status["currentMetrics"] = synced.totals.iter().map(entry).collect();
        status["conditions"][0] = if has_values || replicas > before {
            json!({"type": "ScalingActive", "status": "True"})
        } else {
            json!({"type": "ScalingActive", "status": "False", "reason": "FailedGetExternalMetric"})
        };

        if status != object["status"] || (has_values && always_changes) {
            let time = Time::from_millis(self.clock.now_ms() / 1000 * 1000);
            object["metadata"]["managedFields"] = json!([{"subresource": "status", "time": time}]);
            object["status"] = status;
            state.publish(hpa);
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }
}
