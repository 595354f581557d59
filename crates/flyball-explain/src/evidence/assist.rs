//! An autoscaler with a sync period that the built-in controller ignores, and that `flyball controller --assist` obeys. Objects don't
//! show whether that runs, or in which way.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::Options;
use flyball_core::time::Span;
use flyball_hpa::assist::scale_down::missing_for_scale_down;
use flyball_hpa::assist::triggers::{limit_of_reads, limit_of_values};
use flyball_hpa::assist::{ASSISTED, FAILED, LIMITED, Limit, Way};
use flyball_hpa::keda::{self, Owner};
use flyball_hpa::lower;
use flyball_hpa::messages::period_events::{ONLY_TWINS, PERIOD_IGNORED, says_no_wake};
use flyball_hpa::settings::Controller;
use serde::Deserialize as _;
use serde_json::Value;

use crate::input::situation::{leaves_scale_down, own_period};

/// What `--assist` can do for an autoscaler.
pub(crate) struct Assisted {
    pub(crate) period: Span,
    /// Why it gains nothing or little, in the way that is possible.
    pub(crate) limit: Option<Limit>,
    /// The settings that it lacks for managed scale-down, if the release of the built-in controller makes that necessary.
    pub(crate) missing: Vec<String>,
    /// Whether it leaves scale-down to Flyball, which then chooses the way itself.
    pub(crate) is_managed: bool,
    /// Whether the built-in controller can't be woken for it.
    needs_write: bool,
}

impl Assisted {
    /// `None` unless the built-in controller syncs `hpa`, and it or its ScaledObject has the annotation.
    pub(crate) fn of(
        hpa: &HorizontalPodAutoscaler,
        scaled_object: Option<&Value>,
        built_in: &Controller,
    ) -> Option<Self> {
        let owner = scaled_object.and_then(|object| Owner::deserialize(object).ok());
        let changed = owner
            .as_ref()
            .and_then(|owner| keda::with_options(hpa, &owner.options));
        let hpa = changed.as_ref().unwrap_or(hpa);

        let seconds = Options::of(hpa).sync_period_seconds;
        let period = Span::seconds(seconds.filter(|_| own_period(hpa).is_none())?.into());
        let policy = lower::policy(hpa, &built_in.settings);

        let unwoken =
            Limit::of_release(built_in.settings.release()).or_else(|| Limit::of_waking(hpa));
        // Here the user can allow a wake, which is better than a write.
        let needs_opt_in = unwoken.filter(|limit| *limit == Limit::VisibleToArgoCd);
        let needs_write = unwoken.is_some() && needs_opt_in.is_none();
        let way = if needs_write { Way::Write } else { Way::Wake };

        let harm = owner.as_ref().and_then(limit_of_reads);
        let limit = Limit::of_spec(&policy, period, built_in.sync_period, way).or(needs_opt_in);
        Some(Self {
            period,
            limit: harm
                .or(limit)
                .or_else(|| limit_of_values(&policy, period, owner.as_ref())),
            missing: match unwoken {
                Some(Limit::NoWake) => missing_for_scale_down(hpa),
                _ => Vec::new(),
            },
            is_managed: leaves_scale_down(hpa),
            needs_write,
        })
    }

    /// The flag that it needs.
    pub(crate) fn flag(&self) -> &'static str {
        if self.is_managed {
            "--assist --manage-scale-down"
        } else if self.needs_write {
            "--assist=write"
        } else {
            "--assist"
        }
    }
}

/// Whether an event shows what assist mode does, or that Flyball runs in another mode.
pub(crate) fn is_about_assist(event: &Value) -> bool {
    let reason = event["reason"].as_str().unwrap_or_default();
    [ASSISTED, LIMITED, FAILED].contains(&reason) || reports_other_mode(event)
}

pub(crate) fn reports_other_mode(event: &Value) -> bool {
    let message = event["message"].as_str().unwrap_or_default();
    event["reason"] == PERIOD_IGNORED || message.contains(ONLY_TWINS)
}

pub(crate) fn reports_no_wake(event: &Value) -> bool {
    let message = event["message"].as_str().unwrap_or_default();
    says_no_wake(message)
}
