//! A short sync period alongside the built-in controller (`--assist`): reads the metrics of
//! annotated HPAs at their period, and acts only when a scale-up is due.
//!
//! The built-in controller stays in charge. Nothing here writes a status, and only `scale_down` lowers a replica count.
//! This file starts one loop for each HPA; `flyball_hpa::assist` has the rules that
//! other commands share.
//!
//! `assisted_hpa` decides when to read and act, and `turn` lets the reads wait for the scheduler. `wake` and `managers` write, and `zero` says when that is safe. The permissions
//! are in `deploy/chart/templates/assist.yaml`.
//!
//! **Bound:** one task for each HPA with an option, and one change of the HPA's spec in each period.

mod assisted_hpa;
mod delays;
mod estimate;
mod hpa_task;
mod managers;
mod metrics;
mod scale_down;
mod turn;
mod wake;
mod warnings;
mod zero;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::names::is_for_flyball;
use flyball_api::options::scale_down::ManagedScaleDown;
use flyball_client::api_client::ApiClient;
use flyball_clock::Clock;
use flyball_core::time::Instant;
use flyball_hpa::assist::period::assisted_period;
use flyball_hpa::assist::{Way, mark};
use flyball_hpa::kind::Kind;
use flyball_hpa::settings::Controller;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::cache::hpa_cache::{HpaCache, key_of};
use crate::events::sink::EventRecorder;
use crate::key::ObjectKey;
use crate::schedule::lanes::Lanes;
use crate::schedule::lateness::Lateness;
use crate::sync::gather::Gatherer;
use crate::sync::idle::Marker;
use crate::sync::reconcile::Reconciler;
pub(crate) use delays::TurnDelays;
use hpa_task::HpaTask;
pub use metrics::AssistMetrics;

/// The default number of workers in assist mode. It keeps 60 autoscalers at three seconds even if a response takes all of that time.
pub const ASSIST_WORKERS: usize = 64;

/// How soon a new or changed annotation is noticed.
const NOTICE: Duration = Duration::from_millis(500);
/// How often HPAs without an option are searched for what an earlier process has left. That needs a copy of their metrics.
const SEARCH: Duration = Duration::from_mins(1);

/// What the loops of all HPAs share.
pub(crate) struct Assistant {
    pub(crate) way: Way,
    /// `--manage-scale-down`, and what runs its syncs.
    pub(crate) manages_scale_down: bool,
    pub(crate) reconciler: Arc<Reconciler>,
    pub(crate) tasks: TaskTracker,
    /// The settings of the built-in controller, as far as the flags say.
    pub(crate) built_in: Controller,
    pub(crate) hpas: HpaCache,
    pub(crate) gatherer: Gatherer,
    pub(crate) lanes: Lanes,
    pub(crate) lateness: Lateness,
    pub(crate) delays: TurnDelays,
    /// Reads and patches HPAs.
    pub(crate) client: ApiClient,
    pub(crate) recorder: EventRecorder,
    /// Set with `--idle-pods-first`.
    pub(crate) marker: Option<Marker>,
    pub(crate) metrics: AssistMetrics,
    pub(crate) clock: Clock,
}

impl Assistant {
    /// Keeps a loop running for each HPA that needs one. After `stop` it waits until they have removed their marks.
    pub(crate) async fn run(self: Arc<Self>, stop: CancellationToken) {
        tracing::info!(way = ?self.way, "Assisting the built-in controller");
        let mut loops: BTreeMap<ObjectKey, HpaTask> = BTreeMap::new();
        let mut next_search = Duration::ZERO;
        while !stop.is_cancelled() {
            let is_search = self.clock.elapsed() >= next_search;
            if is_search {
                next_search = self.clock.elapsed() + SEARCH;
            }

            loops.retain(|_, task| !task.handle.is_finished());
            for (key, task) in &mut loops {
                task.wake_if_changed(&self.hpas, key);
            }

            for hpa in self.hpas.all(Kind::Native) {
                if self.has_options(&hpa) || (is_search && mark::is_waking(&hpa)) {
                    loops
                        .entry(key_of(&hpa))
                        .or_insert_with(|| HpaTask::start(self.clone(), &hpa, stop.clone()));
                }
            }
            stop.run_until_cancelled(self.clock.sleep(NOTICE)).await;
        }
        futures::future::join_all(loops.into_values().map(|task| task.handle)).await;
    }

    /// The HPAs whose metrics it is asked to read.
    pub(crate) fn assisted(&self) -> Vec<Arc<HorizontalPodAutoscaler>> {
        let mut all = self.hpas.all(Kind::Native);
        all.retain(|hpa| {
            let hpa = self.hpas.scaled_objects.with_options(hpa);
            assisted_period(&hpa).is_some() || ManagedScaleDown::of(&self.options(&hpa)).is_some()
        });
        all
    }

    /// Whether the HPA or its ScaledObject has any, even one without an effect.
    fn has_options(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        let owner = self.hpas.scaled_objects.owner(hpa);
        let mut names = hpa.metadata.annotations.keys();
        names.any(|name| is_for_flyball(name))
            || owner.is_some_and(|owner| !owner.options.is_empty())
    }

    fn now(&self) -> Instant {
        Instant(self.clock.now_ms())
    }
}

#[cfg(test)]
mod tests;
