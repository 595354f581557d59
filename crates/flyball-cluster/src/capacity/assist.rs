//! The limits that assist mode needs. It only reads the autoscalers that have an option, and no metric of a workload at zero.

use std::fmt::Write as _;
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::Annotated;
use flyball_api::options::scale_down::ManagedScaleDown;
use flyball_hpa::assist::period::assisted_period;
use serde_json::{Value, json};

use super::arithmetic::{Autoscaler, Demand};
use super::chart::ChartLimits;
use super::text::syncs;

#[derive(Clone, Debug)]
pub(super) struct AssistDemand {
    today: Demand,
    /// If no workload is at zero.
    peak: Demand,
}

/// How often assist mode reads the metrics of an HPA, if at all. `built_in` is the period of the built-in controller.
pub(super) fn period(hpa: &HorizontalPodAutoscaler, built_in: Duration) -> Option<Duration> {
    let own = assisted_period(hpa).map(|own| Duration::from_millis(own.0.unsigned_abs()));
    let shorter = own.filter(|own| *own < built_in);

    let options = Annotated::of(hpa);
    let follows_scale_down =
        ManagedScaleDown::of(&options).is_some() || options.least_loaded.is_some();

    shorter.or_else(|| follows_scale_down.then_some(built_in))
}

impl AssistDemand {
    /// `None` if no autoscaler has an option for assist mode.
    pub(super) fn new(all: &[Autoscaler]) -> Option<Self> {
        let today = Demand::assisting(all, |one| !one.is_at_zero);
        let peak = Demand::assisting(all, |_| true);

        (peak.autoscalers() > 0).then_some(Self { today, peak })
    }

    pub(super) fn text(&self) -> String {
        let mut text = format!(
            "flyball in assist mode: {}\n  with the Helm chart: {}\n",
            syncs(&self.today),
            ChartLimits::needed(&self.today),
        );

        if let idle @ 1.. = self.at_zero() {
            let limits = ChartLimits::needed(&self.peak);
            let _ = writeln!(text, "  if the {idle} at zero replicas all run: {limits}");
        }
        text
    }

    pub(super) fn json(&self) -> Value {
        json!({
            "autoscalers": self.peak.autoscalers(),
            "atZero": self.at_zero(),
            "requestsPerSecond": self.today.requests,
            "needs": ChartLimits::needed(&self.today),
            "needsIfAllRun": ChartLimits::needed(&self.peak),
        })
    }

    fn at_zero(&self) -> usize {
        self.peak.autoscalers() - self.today.autoscalers()
    }
}
