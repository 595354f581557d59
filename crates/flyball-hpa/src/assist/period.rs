//! Which HPAs ask assist mode to read their metrics.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::Options;
use flyball_core::time::Span;

/// The period at which assist mode reads the metrics of this HPA: that of its annotation.
///
/// `None` if the HPA has `spec.syncPeriodSeconds`. A cluster that stores the field has its own controller for it.
pub fn assisted_period(hpa: &HorizontalPodAutoscaler) -> Option<Span> {
    if hpa.spec.sync_period_seconds.is_some() {
        return None;
    }

    Some(Span::seconds(Options::of(hpa).sync_period_seconds?.into()))
}
