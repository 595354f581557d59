//! A Deployment with its ReplicaSets and pods. It follows a new replica count at once.
//!
//! Source: pkg/controller/deployment/sync.go (scale), rolling.go, and pkg/controller/controller_utils.go
//! (ActivePodsWithRanks.Less), v1.37.2.

use std::cmp::Reverse;
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default)]
pub(super) struct Pod {
    /// Whether it belongs to the ReplicaSet of a rollout.
    pub(super) is_new: bool,
    pub(super) is_ready: bool,
    pub(super) is_busy: bool,
    pub(super) annotations: BTreeMap<String, String>,
    pub(super) version: usize,
    created_ms: u64,
    /// It has no node until then.
    pending_until_ms: Option<u64>,
}

/// A rollout that doesn't end by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Rollout {
    /// The new pods never get ready.
    Stalled,
    /// They do, but a user has paused the rollout.
    Paused,
}

#[derive(Debug, Default)]
pub(super) struct Workload {
    pub(super) replicas: usize,
    pub(super) pods: BTreeMap<usize, Pod>,
    pub(super) rollout: Option<Rollout>,
    /// `maxSurge` and `maxUnavailable` in percent.
    pub(super) strategy: (usize, usize),
    /// How long a pod takes to start.
    pub(super) start_ms: u64,
    /// The replica counts of the old and the new ReplicaSet.
    sizes: [usize; 2],
    created: usize,
    /// The pods that were created, changed or removed since the caller took this list.
    pub(super) changes: Vec<(usize, Pod)>,
}

impl Workload {
    pub(super) fn scale(&mut self, replicas: usize, now_ms: u64) {
        let before = self.most();
        self.replicas = replicas;
        if !self.sizes.contains(&0) {
            self.share(before);
        }
        self.roll(now_ms);
    }

    pub(super) fn begin_rollout(&mut self, rollout: Rollout, now_ms: u64) {
        self.rollout = Some(Rollout::Stalled);
        self.roll(now_ms);
        self.rollout = Some(rollout);
    }

    pub(super) fn undo_rollout(&mut self, now_ms: u64) {
        (self.rollout, self.sizes) = (None, [self.replicas, 0]);
        self.roll(now_ms);
    }

    /// Replaces all pods but the `kept` oldest by pods that are pending until `until_ms`.
    pub(super) fn evict(&mut self, kept: usize, now_ms: u64, until_ms: u64) {
        let evicted: Vec<_> = self.pods.keys().copied().skip(kept).collect();
        for number in evicted {
            self.changes.extend(self.pods.remove_entry(&number));

            self.created += 1;
            let pod = Pod {
                created_ms: now_ms,
                pending_until_ms: Some(until_ms),
                ..Pod::default()
            };
            self.pods.insert(self.created, pod.clone());
            self.changes.push((self.created, pod));
        }
    }

    pub(super) fn start_pods(&mut self, now_ms: u64) {
        let is_stalled = self.rollout == Some(Rollout::Stalled);
        for (number, pod) in &mut self.pods {
            if !pod.is_ready
                && now_ms >= pod.pending_until_ms.unwrap_or(pod.created_ms) + self.start_ms
                && !(pod.is_new && is_stalled)
            {
                pod.is_ready = true;
                pod.pending_until_ms = None;
                self.changes.push((*number, pod.clone()));
            }
        }
        self.roll(now_ms);
    }

    /// The replica count with the surge.
    fn most(&self) -> usize {
        self.replicas + (self.replicas * self.strategy.0).div_ceil(100)
    }

    /// Scales both ReplicaSets in proportion; the larger one gets what rounding leaves.
    fn share(&mut self, most_before: usize) {
        let most = self.most();
        let larger = usize::from(self.sizes[1] > self.sizes[0]);
        let mut left = most as i64 - self.sizes.iter().sum::<usize>() as i64;
        for index in [larger, 1 - larger] {
            let size = self.sizes[index];
            let fraction =
                ((2 * size * most + most_before) / (2 * most_before)) as i64 - size as i64;
            let change = match left {
                0 => 0,
                1.. => fraction.min(left),
                _ => fraction.max(left),
            };
            self.sizes[index] = (size as i64 + change) as usize;
            left -= change;
        }
        self.sizes[larger] = (self.sizes[larger] as i64 + left).max(0) as usize;
    }

    fn roll(&mut self, now_ms: u64) {
        // The only ReplicaSet with replicas gets the replica count of the Deployment, without the surge.
        match self.sizes {
            [_, 0] => self.sizes[0] = self.replicas,
            [0, _] => self.sizes[1] = self.replicas,
            _ => {}
        }
        let ready = self.pods.values().filter(|pod| pod.is_new && pod.is_ready);
        match self.rollout {
            Some(Rollout::Stalled) => {
                let available = self.replicas - self.replicas * self.strategy.1 / 100;
                self.sizes[0] = self.sizes[0].min(available);
                self.sizes[1] = (self.most() - self.sizes[0]).min(self.replicas);
            }
            Some(Rollout::Paused)
                if self.sizes[1] == self.replicas && ready.count() >= self.replicas =>
            {
                self.sizes[0] = 0;
            }
            _ => {}
        }
        for is_new in [false, true] {
            self.resize_set(is_new, now_ms);
        }
    }

    fn resize_set(&mut self, is_new: bool, now_ms: u64) {
        let size = self.sizes[usize::from(is_new)];
        let own = self.pods.iter().filter(|(_, pod)| pod.is_new == is_new);
        let count = own.clone().count();
        if count > size {
            // Of equal pods a busy one goes first, as it may in a cluster.
            let mut order: Vec<_> = own
                .map(|(number, pod)| (pod.is_ready, pod.cost(), !pod.is_busy, Reverse(*number)))
                .collect();
            order.sort_unstable();
            for (.., Reverse(number)) in order.into_iter().take(count - size) {
                self.changes.extend(self.pods.remove_entry(&number));
            }
        }
        for _ in count..size {
            self.created += 1;
            let pod = Pod {
                is_new,
                created_ms: now_ms,
                ..Pod::default()
            };
            self.pods.insert(self.created, pod.clone());
            self.changes.push((self.created, pod));
        }
    }
}

impl Pod {
    fn cost(&self) -> i32 {
        let text = self
            .annotations
            .get("controller.kubernetes.io/pod-deletion-cost");
        text.and_then(|text| text.parse().ok()).unwrap_or(0)
    }

    /// Written by hand, because a day can print tens of thousands.
    pub(super) fn json(&self, number: usize) -> String {
        let hash = if self.is_new { "new" } else { "old" };
        let ready = if self.is_ready { "True" } else { "False" };
        let phase = self.pending_until_ms.map_or("Running", |_| "Pending");
        let annotations = serde_json::to_string(&self.annotations).unwrap_or_default();
        format!(
            r#"{{"metadata":{{"namespace":"shop","name":"web-{number}","resourceVersion":"{}","annotations":{annotations},
            "labels":{{"app":"web","pod-template-hash":"{hash}"}},"ownerReferences":[{{"kind":"ReplicaSet","name":"web-{hash}","controller":true}}]}},
            "status":{{"phase":"{phase}","startTime":"1999-01-01T00:00:00Z","conditions":[{{"type":"Ready","status":"{ready}"}}]}}}}"#,
            self.version
        )
        .replace("\n            ", "")
    }
}
