//! Items that only Flyball's own crates use. They promise nothing, and can change in any release.

pub use crate::assist::period::assisted_period;
pub use crate::assist::scale_down::{
    SCALE_DOWN_CHART_VALUE, SCALE_DOWN_MANAGED, SCALE_DOWN_NOT_MANAGED, enable_scale_down,
    keep_scale_up, lengthen_short_window, missing_for_scale_down,
};
pub use crate::assist::scale_up::{ScaleUpSeries, due_scale_up};
pub use crate::assist::triggers::{limit_of_reads, limit_of_values};
pub use crate::heartbeat::Heartbeat;
pub use crate::keda::period::{
    fields_of_period, has_copied_period, has_period_only_on_hpa, period_source, shows_period_writer,
};
pub use crate::late_syncs::LateSyncsMessage;
pub use crate::period_events::{
    ONLY_TWINS, PERIOD_APPLIED, PERIOD_GATE_ADVICE, PERIOD_GATE_IS_OFF, PERIOD_IGNORED,
    says_no_wake,
};
pub use crate::pod_load::{PodLoad, ProtectedPods};
pub use crate::rescale::Rescale;
pub use crate::write_record::{ScaleWrite, WriteKind, WriteRecord};
pub use crate::writer::{Writer, replicas_entry};
pub use flyball_api::internal::KedaPauses;

/// The pauses in the annotations of a ScaledObject.
pub fn keda_pauses(owner: &crate::keda::Owner) -> &KedaPauses {
    &owner.pauses
}

/// The values of a list as they were served. The controller reads other numbers if they are too large.
pub fn served_quantities(
    list: &crate::metrics_list::MetricList,
) -> impl Iterator<Item = &flyball_api::Quantity> {
    list.quantities()
}
