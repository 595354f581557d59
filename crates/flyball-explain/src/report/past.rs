//! What happened to an autoscaler, from the series of kube-state-metrics. `flyball-backtest` reads them from Prometheus.
//!
//! ```text
//! scrape ──► metric, sync ──► moment ──► stretch ───┐                  ┌─► fold, sentences, chart, notes ──► timeline
//! samples    their causes     context    equal ones ├─► history ──► concern
//! topic ───► observation ───────────────────────────┘                  └─► facts, impact ──► overview
//! ```
//!
//! `events` adds what the cluster still has, also without those series.

mod chart;
mod concern;
mod events;
mod facts;
mod fold;
mod history;
mod impact;
mod line;
mod metric;
mod moment;
pub mod next_step;
mod notes;
mod observation;
pub mod overview;
mod period;
mod reason;
pub mod scrape;
mod sentences;
mod stretch;
mod sync;
pub mod timeline;
mod times;
pub mod topic;
mod writer;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::{PREFIX, SYNC_PERIOD};
use flyball_hpa::settings::Controller;

use crate::input::situation::own_period;
use period::Period;

/// The autoscaler and the time that a user asks about.
#[derive(Clone, Debug)]
pub struct PastQuestion {
    /// The autoscaler as it is today.
    pub hpa: HorizontalPodAutoscaler,
    /// The settings of its controller.
    pub controller: Controller,
    /// The beginning, in Unix milliseconds.
    pub since_ms: i64,
    /// The end.
    pub until_ms: i64,
    /// The moment to explain, if it is about one.
    pub at_ms: Option<i64>,
    /// Whether each stretch gets its own line, however many there are.
    pub is_detailed: bool,
}

impl PastQuestion {
    /// Returns the time from which scrapes are needed. A stabilization window can reach back for an hour.
    pub const fn first_needed_ms(&self) -> i64 {
        self.since_ms - 60 * times::MINUTE_MS
    }

    const fn period(&self) -> Period {
        Period::new(self.since_ms, self.until_ms)
    }

    /// `namespace/name`.
    fn key(&self) -> String {
        format!("{}/{}", self.hpa.metadata.namespace, self.hpa.metadata.name)
    }

    fn sync_period_ms(&self) -> i64 {
        let own = own_period(&self.hpa).map(|seconds| i64::from(seconds) * 1000);
        own.unwrap_or(self.controller.sync_period.0)
    }

    fn is_of_keda(&self) -> bool {
        flyball_api::keda::owner(&self.hpa.metadata).is_some()
    }

    /// Whether it has an option, such as a schedule, that can overrule the metrics. No series shows what an option did.
    fn has_options(&self) -> bool {
        let mut names = self.hpa.metadata.annotations.keys();
        names.any(|name| name.starts_with(PREFIX) && name != SYNC_PERIOD)
    }
}
