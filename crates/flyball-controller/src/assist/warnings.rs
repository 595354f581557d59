//! The options of an HPA that the built-in controller scales, and the warnings about those that have no effect.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::scale_down::ManagedScaleDown;
use flyball_api::options::{Annotated, Options};
use flyball_core::message::Reason;
use flyball_hpa::assist::scale_down::{SCALE_DOWN_CHART_VALUE, missing_for_scale_down};
use flyball_hpa::assist::{LIMITED, Limit};

use super::Assistant;
use crate::cache::hpa_cache::key_of;
use crate::events::event::{Event, EventType};
use crate::events::reminders::invalid_options;
use crate::sync::period_events::overridden_by_field;

impl Assistant {
    /// The options that are left. `hpa` has the annotations of its ScaledObject, if it has one.
    pub(super) fn options(&self, hpa: &HorizontalPodAutoscaler) -> Annotated {
        let mut options = Annotated::of(hpa).at(self.clock.now_ms());
        if !self.manages_scale_down {
            let advice = "start Flyball with --manage-scale-down (in the chart: assist.manageScaleDown); until then, nothing scales down";
            options = ManagedScaleDown::refuse(options, "the controller does not allow it", advice);
        }

        options = options.beside_built_in();
        if self.marker.is_none() {
            options = options.without_marks();
        }
        if let Some(owner) = self.hpas.scaled_objects.owner(hpa)
            && let Some(own) = self.hpas.get(&key_of(hpa))
        {
            options
                .problems
                .extend(owner.misplaced_options(&own.metadata));
            options.problems.extend(owner.bypassed_options(&options));
        }
        options
    }

    /// All warnings about the settings of an HPA.
    pub(super) fn warnings(
        &self,
        hpa: &HorizontalPodAutoscaler,
        limit: Option<Limit>,
        options: &Annotated,
    ) -> Vec<Event> {
        let warning = |reason: &str, what: String, advice: &str| Event {
            event_type: EventType::Warning,
            reason: reason.to_owned(),
            message: format!("{what}; {advice}"),
        };
        let limit =
            limit.map(|limit| warning(LIMITED, limit.to_string(), &self.advice(hpa, limit)));
        let period = Options::of(hpa).problem();
        let period =
            period.map(|(what, advice)| warning(Reason::InvalidSyncPeriod.name(), what, &advice));
        let all = [
            limit,
            period,
            overridden_by_field(hpa),
            invalid_options(&options.problems),
        ];
        all.into_iter().flatten().collect()
    }

    /// Unlike the limit's own advice, it names only the settings that are missing.
    fn advice(&self, hpa: &HorizontalPodAutoscaler, limit: Limit) -> String {
        if limit != Limit::NoWake {
            return limit.advice().to_owned();
        }

        let mut missing = missing_for_scale_down(hpa);
        if !self.manages_scale_down {
            missing.insert(0, SCALE_DOWN_CHART_VALUE.to_owned());
        }
        format!(
            "before Kubernetes 1.37, the sync period takes effect if Flyball manages scale-down, so set {}",
            missing.join(", and ")
        )
    }
}
