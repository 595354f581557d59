//! The Prometheus metrics of `--assist`: how often it has helped, and by how many seconds.

use flyball_core::time::Span;
use prometheus::core::Collector;
use prometheus::{Histogram, HistogramOpts, IntCounterVec, IntGauge, IntGaugeVec, Opts, Registry};

const PREFIX: &str = "horizontal_pod_autoscaler_controller_assist";

/// What is done for an HPA with a period of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AssistState {
    /// Its metrics are read at that period.
    Assisted,
    /// It is left alone for now: it is at zero or paused, a metric fails, or the adapter is busy.
    Waiting,
    /// It can't be assisted; an event says why.
    LeftOut,
}

/// What came of a scale-up that was due.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EarlyScaleUpResult {
    /// The workload was scaled up.
    Scaled,
    /// It has not, although nothing failed.
    Useless,
    /// The built-in controller has not synced.
    Unanswered,
    /// A request has failed.
    Failed,
}

impl AssistState {
    const ALL: [Self; 3] = [Self::Assisted, Self::Waiting, Self::LeftOut];

    fn label(self) -> &'static str {
        match self {
            Self::Assisted => "assisted",
            Self::Waiting => "waiting",
            Self::LeftOut => "left_out",
        }
    }
}

impl EarlyScaleUpResult {
    const ALL: [Self; 4] = [Self::Scaled, Self::Useless, Self::Unanswered, Self::Failed];

    fn label(self) -> &'static str {
        match self {
            Self::Scaled => "scaled",
            Self::Useless => "useless",
            Self::Unanswered => "unanswered",
            Self::Failed => "failed",
        }
    }
}

/// The metrics of `--assist`. Cheap to clone.
#[derive(Clone, Debug)]
pub struct AssistMetrics {
    autoscalers: IntGaugeVec,
    attempts: IntCounterVec,
    gained: Histogram,
}

impl AssistMetrics {
    /// Registers the metrics, each series with zero.
    pub fn register(registry: &Registry) -> prometheus::Result<Self> {
        let options = |name: &str, help: &str| Opts::new(format!("{PREFIX}_{name}"), help);
        let autoscalers = options(
            "autoscalers",
            "[ALPHA] Number of HPAs with a sync period of their own. The label 'state' is 'assisted', 'waiting' (at zero, paused, \
             a metric fails, or the adapter is busy) or 'left_out' (an event says why).",
        );
        let attempts = options(
            "attempts_total",
            "[ALPHA] Number of early syncs or writes because a scale-up was due. The label 'result' is 'scaled', 'useless' (no pod was \
             added), 'unanswered' (the built-in controller did not sync) or 'failed'.",
        );
        let gained = options(
            "gained_seconds",
            "[ALPHA] Time from a scale-up to the next periodic sync of the built-in controller, to about a second. Scale-ups are \
             left out if no such sync has changed the status in the five minutes before.",
        );
        let buckets = vec![1.0, 3.0, 6.0, 9.0, 12.0, 15.0, 30.0, 60.0];

        let metrics = Self {
            autoscalers: IntGaugeVec::new(autoscalers, &["state"])?,
            attempts: IntCounterVec::new(attempts, &["result"])?,
            gained: Histogram::with_opts(HistogramOpts::from(gained).buckets(buckets))?,
        };
        for collector in metrics.collectors() {
            registry.register(collector)?;
        }

        for state in AssistState::ALL {
            metrics.in_state(state);
        }
        for attempt in EarlyScaleUpResult::ALL {
            metrics.attempts.with_label_values(&[attempt.label()]);
        }
        Ok(metrics)
    }

    /// Each metric, for the reference manual.
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![
            Box::new(self.autoscalers.clone()),
            Box::new(self.attempts.clone()),
            Box::new(self.gained.clone()),
        ]
    }

    /// An HPA has another state; `None` if it has no period of its own.
    pub(super) fn moved(&self, from: Option<AssistState>, to: Option<AssistState>) {
        for (state, change) in [(from, -1), (to, 1)] {
            if let Some(state) = state.filter(|_| from != to) {
                self.in_state(state).add(change);
            }
        }
    }

    pub(super) fn attempted(&self, attempt: EarlyScaleUpResult) {
        self.attempts.with_label_values(&[attempt.label()]).inc();
    }

    pub(super) fn gained(&self, time: Span) {
        self.gained.observe(time.0 as f64 / 1000.0);
    }

    fn in_state(&self, state: AssistState) -> IntGauge {
        self.autoscalers.with_label_values(&[state.label()])
    }
}
