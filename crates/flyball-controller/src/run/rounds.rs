//! Rounds: in each sync period, one list of pod metrics is read, and its HPAs are synced when it arrives.
//!
//! A slow list delays the round, and adds no request. HPAs with other metrics or their own period keep their timers.

mod earliest_sync;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::gates::Gates;
use flyball_core::release::Change;
use futures::future::{join, join_all};
use prometheus::IntGauge;

use crate::cache::hpa_cache::key_of;
use crate::key::ObjectKey;
use crate::metrics::apis::shared_list::{SharedLists, is_list_cheaper};
use crate::schedule::workqueue::WorkQueue;
use crate::sync::reconcile::Reconciler;
pub(super) use earliest_sync::earliest_sync;

/// Fewer autoscalers send their own requests, as in Kubernetes, so that one slow or failing list can't delay them all.
const NEEDED_FROM: usize = 200;

pub(super) struct Rounds {
    pub(super) reconciler: Arc<Reconciler>,
    pub(super) queue: WorkQueue<ObjectKey>,
    pub(super) lists: SharedLists,
    pub(super) period: Duration,
    /// The time between two syncs of a round without a list, so that none waits for the rate limit when the next list arrives.
    pub(super) gap_of_requests: Duration,
    /// `--shared-reads-from`
    pub(super) members_min: usize,
    /// Whether rounds also wait for [`NEEDED_FROM`] members, as long as single requests fit the rate limit.
    pub(super) only_if_needed: bool,
    pub(super) gates: Gates,
    /// The number of members.
    pub(super) gauge: IntGauge,
}

impl Rounds {
    /// Call it before the first sync, so that this one uses a list, too. The future never ends.
    pub(super) fn start(self) -> impl Future<Output = ()> + Send {
        let mut members = self.choose_members();
        self.queue.change(|queue, _| {
            queue.leave_pending_runs_to_round();
            0
        });

        async move {
            loop {
                join(
                    self.reconciler.clock.sleep(self.period),
                    self.round(members),
                )
                .await;
                members = self.choose_members();
            }
        }
    }

    async fn round(&self, members: BTreeSet<ObjectKey>) {
        let mut by_scope: BTreeMap<String, BTreeSet<ObjectKey>> = BTreeMap::new();
        for key in members {
            let scope = self.lists.scope(&key.namespace).to_owned();
            by_scope.entry(scope).or_default().insert(key);
        }
        self.lists.retain(|scope| by_scope.contains_key(scope));

        let scopes = by_scope.into_iter();
        join_all(scopes.map(|(scope, keys)| self.round_of(scope, keys))).await;
    }

    /// The last round keeps its list until the new one has arrived. Otherwise its late syncs would send requests that delay that list.
    async fn round_of(&self, scope: String, mut keys: BTreeSet<ObjectKey>) {
        let requested_ms = self.reconciler.clock.now_ms();
        let pods = self.lists.read(&scope, self.period).await;

        self.queue.change(|queue, now_ms| {
            keys.retain(|key| queue.is_due_in_round(key));

            let Some(pods) = pods else {
                self.lists.retain(|other| other != scope);
                queue.add_slow_round(&keys, self.gap_of_requests, now_ms);
                return 0;
            };

            keys.retain(|key| !queue.has_just_had_turn(key, requested_ms, now_ms));
            let added = queue.add_round(&keys, now_ms);

            // After a long wait, the values of this list would be too old.
            keys.retain(|key| !queue.waits_over_half_a_period(key, now_ms));
            self.lists.share(scope, pods, keys);
            added
        });
    }

    /// The HPAs of the next round; none if they are few, or if their own requests cost less than a list.
    fn choose_members(&self) -> BTreeSet<ObjectKey> {
        let served = self.reconciler.served();
        let readers = served
            .iter()
            .filter(|hpa| self.needs_only_list(hpa) && !self.needs_whole_periods(hpa));
        let mut members: BTreeSet<_> = readers.map(|hpa| key_of(hpa)).collect();
        let census = self.reconciler.gatherer.pods.lock().census();

        let members_min = if self.only_if_needed && self.fit_rate_limit(&served) {
            NEEDED_FROM
        } else {
            self.members_min
        };

        self.queue.change(|queue, now_ms| {
            members.retain(|key| !queue.has_own_interval(key));
            if members.len() < members_min || !is_list_cheaper(members.len(), census) {
                members.clear();
            }
            queue.set_members(&members, now_ms)
        });

        self.report(members.len());
        members
    }

    /// Whether `--kube-api-qps` allows a request for each resource metric in each sync.
    fn fit_rate_limit(&self, hpas: &[Arc<HorizontalPodAutoscaler>]) -> bool {
        let shares_of_limit = hpas.iter().map(|hpa| {
            let metrics = hpa.spec.metrics.iter();
            let requests = metrics
                .filter(|one| one.r#type.ends_with("Resource"))
                .count();
            let scaled_objects = &self.reconciler.cache.scaled_objects;
            let period = scaled_objects
                .sync_period(hpa, self.gates)
                .unwrap_or(self.period);

            requests as f64 * self.gap_of_requests.div_duration_f64(period)
        });
        shares_of_limit.sum::<f64>() <= 1.0
    }

    fn report(&self, autoscalers: usize) {
        match (self.gauge.get(), autoscalers) {
            (0, 1..) => tracing::info!(
                autoscalers,
                "Shared reads are on: syncs share a list of metrics"
            ),
            (1.., 0) => tracing::info!("Shared reads are off: each sync requests its own metrics"),
            _ => {}
        }
        self.gauge.set(autoscalers as i64);
    }

    /// A scale-up window of one period has always ended at the next sync of a timer. Half of all rounds would come a moment too soon.
    fn needs_whole_periods(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        let behavior = hpa.spec.behavior.as_ref();
        let rules = behavior.and_then(|behavior| behavior.scale_up.as_ref());
        let window = rules.and_then(|rules| rules.stabilization_window_seconds);

        window.is_some_and(|seconds| {
            u64::try_from(seconds).map(Duration::from_secs) == Ok(self.period)
        })
    }

    /// HPAs with other metrics, too, would all ask their adapter at the same time, and wait for its rate limit.
    fn needs_only_list(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        // A list leaves out a sample that lacks the container, for which older releases let the metric fail.
        let release = self.reconciler.settings.release();
        let has_containers = release.has(Change::SampleWithoutContainer);

        let mut types = hpa.spec.metrics.iter().map(|metric| &metric.r#type);
        types.all(|name| name == "Resource" || name == "ContainerResource" && has_containers)
    }
}
