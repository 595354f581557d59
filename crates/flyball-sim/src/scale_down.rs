//! An autoscaler whose scale-down assist mode manages. It is simulated as one controller that does what the two do together.

use flyball_api::autoscaling::TWIN;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::scale_down::ManagedScaleDown;
use flyball_api::options::{Annotated, Options};
use flyball_core::policy::{Policy, Settings};
use flyball_core::time::Span;
use flyball_hpa::assist::scale_down::{enable_scale_down, lengthen_short_window};

use crate::Second;
use crate::keda::Plan;

/// The options that take effect, and the problems of the others.
pub fn effective_options(hpa: &HorizontalPodAutoscaler) -> Annotated {
    let options = Annotated::of(hpa);
    if ManagedScaleDown::of(&options).is_none() {
        return options;
    }

    if hpa.api_version == TWIN {
        let why = "a twin has no second controller";
        return ManagedScaleDown::refuse(
            options,
            why,
            "remove the annotation, and set selectPolicy: Max",
        );
    }
    options.beside_built_in()
}

/// Whether Flyball scales it down, alongside the built-in controller.
pub fn is_managed(hpa: &HorizontalPodAutoscaler) -> bool {
    ManagedScaleDown::of(&effective_options(hpa)).is_some()
}

/// The policy of any autoscaler. `built_in` is the sync period of the built-in controller.
pub(crate) fn policy(
    hpa: &HorizontalPodAutoscaler,
    keda: Option<&Plan>,
    settings: &Settings,
    built_in: Second,
) -> Policy {
    let mut policy = flyball_hpa::lower::policy(hpa, settings);
    let is_paused = keda.is_some_and(|plan| plan.operator.is_scale_in_paused);

    if let Some(managed) = ManagedScaleDown::of(&effective_options(hpa))
        && !is_paused
    {
        let period = Options::of(hpa).sync_period_seconds.unwrap_or(built_in);
        enable_scale_down(&mut policy, managed);
        lengthen_short_window(
            &mut policy,
            Span::seconds(period.into()),
            Span::seconds(built_in.into()),
        );
    }
    policy
}
