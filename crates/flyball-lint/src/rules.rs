//! All rules, one file each: what it finds, why that matters, and examples that are its first tests.

mod api_version_removed;
mod assist_gains_nothing;
mod average_divided_by_pods;
mod behavior_differs_from_unset;
mod container_name_unknown;
mod direction_disabled;
mod disruption_budget_blocks;
mod duplicate_field;
mod duplicate_metric;
mod duplicate_policy;
mod field_needs_newer_release;
pub mod folder_not_checked;
mod keda_field_removed;
mod keda_hpa_edited;
mod keda_paused;
mod keda_polling_unused;
mod keda_refuses;
mod keda_setting_ineffective;
mod keda_timetable_within_tolerance;
mod keda_window_decides;
mod max_required;
mod memory_utilization_target;
mod metric_absent_at_zero;
mod metric_counts_only_waiting;
mod metric_name_unknown;
mod metric_order_changes_through_v1;
mod metric_source_counter_as_gauge;
mod metric_source_invalid;
mod metric_source_misses_pods;
mod min_above_max;
mod no_room_to_scale;
mod option_bypassed_by_keda;
mod option_invalid;
mod option_misses_flagger_primary;
mod option_needs_flyball;
mod option_on_wrong_object;
mod option_outside_bounds;
mod option_paused;
mod percent_from_zero;
mod period_above_limit;
mod policy_allows_everything;
mod quantity_unit_suspicious;
mod quantity_unparsable;
mod quota_too_small;
mod readiness_probe_missing;
mod refused_by_server;
mod replicas_in_manifest;
mod replicas_share_volume;
mod request_missing;
mod scale_down_not_managed;
mod selectors_overlap;
mod short_period_without_behavior;
mod small_utilization_target;
pub(crate) mod suppression;
mod sync_period_below_metric_window;
mod target_above_limit;
mod target_api_group;
mod target_invalid;
mod target_kind_case;
mod target_not_found;
mod target_not_scalable;
mod target_owned;
mod target_type_mismatch;
mod time_divided_by_pods;
mod tolerance_blocks_scale_down;
mod tolerance_hides_full_pool;
mod tolerance_is_a_fraction;
mod tolerance_negative;
mod tolerance_reaches_limit;
mod two_hpas_one_target;
mod two_targets;
mod type_source_mismatch;
mod unknown_field;
mod unsupported_value;
mod use_disabled_policy;
mod utilization_needs_resource;
mod value_target_for_total;
mod vpa_on_same_resource;
mod window_above_limit;
mod window_shorter_than_period;
mod wrong_type;
mod zero_minimum_needs_object_or_external;

use flyball_api::quantity::Quantity;
use flyball_manifest::{Fault, Problem};

use crate::decision;
use crate::finding::{Severity, Violation};
use crate::repository::Item;
use crate::rule::{Check, Rule};
use crate::subject::{Metric, Subject};

/// All rules. Of those about problems that an API server finds, the first one that fits counts.
pub const ALL: &[&Rule] = &[
    &api_version_removed::RULE,
    &unknown_field::RULE,
    &duplicate_field::RULE,
    &quantity_unparsable::RULE,
    &wrong_type::RULE,
    &unsupported_value::RULE,
    &type_source_mismatch::RULE,
    &metric_order_changes_through_v1::RULE,
    &min_above_max::RULE,
    &max_required::RULE,
    &no_room_to_scale::RULE,
    &zero_minimum_needs_object_or_external::RULE,
    &two_targets::RULE,
    &utilization_needs_resource::RULE,
    &target_type_mismatch::RULE,
    &duplicate_metric::RULE,
    &quantity_unit_suspicious::RULE,
    &small_utilization_target::RULE,
    &value_target_for_total::RULE,
    &time_divided_by_pods::RULE,
    &average_divided_by_pods::RULE,
    &metric_counts_only_waiting::RULE,
    &metric_absent_at_zero::RULE,
    &memory_utilization_target::RULE,
    &tolerance_hides_full_pool::RULE,
    &tolerance_reaches_limit::RULE,
    &target_above_limit::RULE,
    &window_above_limit::RULE,
    &period_above_limit::RULE,
    &window_shorter_than_period::RULE,
    &duplicate_policy::RULE,
    &policy_allows_everything::RULE,
    &use_disabled_policy::RULE,
    &direction_disabled::RULE,
    &behavior_differs_from_unset::RULE,
    &percent_from_zero::RULE,
    &tolerance_blocks_scale_down::RULE,
    &tolerance_is_a_fraction::RULE,
    &tolerance_negative::RULE,
    &field_needs_newer_release::RULE,
    &short_period_without_behavior::RULE,
    &assist_gains_nothing::RULE,
    &sync_period_below_metric_window::RULE,
    &option_invalid::RULE,
    &option_needs_flyball::RULE,
    &option_on_wrong_object::RULE,
    &option_bypassed_by_keda::RULE,
    &option_misses_flagger_primary::RULE,
    &option_outside_bounds::RULE,
    &option_paused::RULE,
    &scale_down_not_managed::RULE,
    &target_api_group::RULE,
    &target_kind_case::RULE,
    &target_not_found::RULE,
    &target_not_scalable::RULE,
    &target_owned::RULE,
    &two_hpas_one_target::RULE,
    &selectors_overlap::RULE,
    &target_invalid::RULE,
    &replicas_in_manifest::RULE,
    &replicas_share_volume::RULE,
    &quota_too_small::RULE,
    &request_missing::RULE,
    &container_name_unknown::RULE,
    &metric_name_unknown::RULE,
    &metric_source_invalid::RULE,
    &metric_source_misses_pods::RULE,
    &metric_source_counter_as_gauge::RULE,
    &vpa_on_same_resource::RULE,
    &disruption_budget_blocks::RULE,
    &keda_hpa_edited::RULE,
    &keda_refuses::RULE,
    &keda_field_removed::RULE,
    &keda_setting_ineffective::RULE,
    &keda_paused::RULE,
    &keda_window_decides::RULE,
    &keda_polling_unused::RULE,
    &keda_timetable_within_tolerance::RULE,
    &readiness_probe_missing::RULE,
    &refused_by_server::RULE,
    &folder_not_checked::RULE,
    &suppression::UNUSED,
    &suppression::WITHOUT_REASON,
];

/// A problem in the words of the API server.
fn refused(problem: &Problem) -> Violation<'static> {
    Violation::new(problem.field.clone(), problem.message.clone()).help(problem.advice.clone())
}

#[cfg(test)]
mod tests;
