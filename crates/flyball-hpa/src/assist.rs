//! The rules of `flyball controller --assist` that other commands share: which autoscalers it leaves out, and where it gains little.
//!
//! Nothing here reads or writes a cluster.

pub mod mark;
pub mod period;
pub mod scale_down;
pub mod scale_up;
pub mod triggers;

use std::fmt;
use std::str::FromStr;

use flyball_api::InputError;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::behavior::rate::Rate;
use flyball_core::behavior::stabilize::Windows;
use flyball_core::history::History;
use flyball_core::policy::{Behavior, Policy, Rules, SelectPolicy};
use flyball_core::release::{Change, Release};
use flyball_core::time::{Instant, Span};
use serde::{Deserialize, Serialize};

use crate::messages::period_events::NO_WAKE;

/// The reason of the event that a workload has grown earlier.
pub const ASSISTED: &str = "Assisted";
/// The reason of the event with a [`Limit`].
pub const LIMITED: &str = "AssistLimited";
/// The reason of the event that a request has failed.
pub const FAILED: &str = "FailedAssist";

/// **Bound:** sizes at which a policy is compared with the default.
const SIZES_MAX: usize = 1000;

/// With a shorter scale-down window, the sync of a wake can scale to zero while Flyball removes its mark.
const WINDOW_AT_ZERO_MIN: Span = Span::seconds(30);

/// What Flyball does when a scale-up is due.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Way {
    /// It makes the built-in controller sync at once. This needs Kubernetes 1.37.
    #[default]
    Wake,
    /// It raises the size itself.
    Write,
}

impl FromStr for Way {
    type Err = InputError;

    fn from_str(name: &str) -> Result<Self, InputError> {
        match name {
            "wake" => Ok(Self::Wake),
            "write" => Ok(Self::Write),
            _ => Err("must be wake or write".into()),
        }
    }
}

/// Why a short sync period alongside the built-in controller brings an autoscaler nothing, or little. It prints as one sentence
/// without its full stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// Its period is not shorter than that of the built-in controller, which is this.
    NotShorter(Span),
    /// It may not scale up.
    NoScaleUp,
    /// Its scale-up policies or window are stricter than the default, and a write would break them.
    StrictScaleUp,
    /// It can scale to zero so soon after a wake that the [`mark`] could leave it there.
    ShortWindowAtZero,
    /// The built-in controller does not sync after a change of the spec.
    NoWake,
    /// No metric has a free field for the [`mark`].
    NoRoomForMark,
    /// It has only metrics of the resource metrics API.
    ResourcesAlone,
    /// KEDA returns values that it reads only once in this time.
    Cached(Span),
    /// Argo CD would see the [`mark`], and the user has not allowed that.
    VisibleToArgoCd,
    /// Several wakes in a row got no sync in time, although the built-in controller has what it needs for that.
    Unanswered,
    /// A Kafka trigger has `excludePersistentLag`, so each read changes the next value.
    ReadsHideLag,
    /// Like [`Self::Cached`], but such a trigger needs the cache.
    CachedLag(Span),
    /// An early scale-up was undone, so there is none for this time.
    Undone(Span),
}

impl Limit {
    /// Why an autoscaler with its own `period` is left out, beside a controller with the period `built_in`.
    pub fn of_spec(policy: &Policy, period: Span, built_in: Span, way: Way) -> Option<Self> {
        let up = policy.behavior.as_ref().map(|behavior| &behavior.up);
        if period >= built_in {
            Some(Self::NotShorter(built_in))
        } else if up.is_some_and(|up| up.select == SelectPolicy::Disabled) {
            Some(Self::NoScaleUp)
        } else {
            match way {
                Way::Write => is_strict(policy).then_some(Self::StrictScaleUp),
                Way::Wake => reaches_zero_soon(policy).then_some(Self::ShortWindowAtZero),
            }
        }
    }

    /// Why the built-in controller of this release can't be woken at all.
    pub fn of_release(release: Release) -> Option<Self> {
        (!release.has(Change::Generation)).then_some(Self::NoWake)
    }

    /// Why the built-in controller can't be woken for this autoscaler, as far as the object shows.
    pub fn of_waking(hpa: &HorizontalPodAutoscaler) -> Option<Self> {
        // A controller that syncs after a change also reports the generation, with each sync that has read the scale.
        let conditions = &hpa.status.conditions;
        let was_synced = conditions.iter().any(|one| one.r#type == "ScalingActive");
        if was_synced && hpa.status.observed_generation.is_none() {
            return Some(Self::NoWake);
        }
        if mark::tolerance::is_needed(hpa) {
            return (!mark::tolerance::has_room(&hpa.spec)).then_some(Self::VisibleToArgoCd);
        }
        let mut metrics = hpa.spec.metrics.clone();
        let has_room = metrics.is_empty() || mark::remove(&mut metrics) || mark::set(&mut metrics);
        (!has_room).then_some(Self::NoRoomForMark)
    }

    /// Why reading the metrics once in each `period` mostly returns the same values. Such an autoscaler is still assisted.
    /// `cached_seconds` is that of [`crate::keda::Owner`].
    pub fn of_metrics(policy: &Policy, period: Span, cached_seconds: Option<i32>) -> Option<Self> {
        let cached = cached_seconds.map(|seconds| Span::seconds(seconds.into()));
        if policy.metrics.iter().all(|one| one.resource().is_some()) {
            Some(Self::ResourcesAlone)
        } else {
            cached.filter(|cached| *cached > period).map(Self::Cached)
        }
    }

    /// What to do, as one sentence without its full stop.
    pub fn advice(self) -> &'static str {
        match self {
            Self::NotShorter(_) => {
                "write a shorter period, such as \"3\"; a longer one needs a twin or the mode replace"
            }
            Self::NoScaleUp => "remove the sync period",
            Self::ReadsHideLag => "remove the sync period, or excludePersistentLag",
            Self::CachedLag(_) => {
                "remove the sync period, and keep useCachedMetrics: with excludePersistentLag, more reads would hide lag"
            }
            Self::Undone(_) => "follow the advice in the event ScaleUndone",
            Self::StrictScaleUp => {
                "use --assist=wake on Kubernetes 1.37 or later, or remove behavior.scaleUp"
            }
            Self::ShortWindowAtZero => {
                "set behavior.scaleDown.stabilizationWindowSeconds to 30 or more"
            }
            Self::NoWake => {
                "before Kubernetes 1.37, let Flyball manage scale-down, which is safer than --assist=write: that takes the chart value \
                 assist.manageScaleDown, the annotation autoscaling.flyball.dev/manage-scale-down, and \
                 behavior.scaleDown.selectPolicy: Disabled"
            }
            Self::NoRoomForMark => {
                "remove averageUtilization from an External or Object target, or value from another one; they have no effect there"
            }
            Self::ResourcesAlone => {
                "add a metric that follows the load at once, such as the length of a queue"
            }
            Self::Cached(_) => "remove useCachedMetrics, or set pollingInterval to the sync period",
            Self::VisibleToArgoCd => concat!(
                "add this entry to spec.ignoreDifferences of the Application: {group: autoscaling, kind: HorizontalPodAutoscaler, ",
                "jqPathExpressions: ['.spec.metrics[] | (.external, .object).target.averageUtilization, ",
                "(.pods, .resource, .containerResource).target.value | select(. == 6003 or . == \"6003\")']}, and then annotate ",
                "the autoscaler with autoscaling.flyball.dev/argocd-ignores-mark=true",
            ),
            Self::Unanswered => {
                "check how long its metrics take and whether the control plane is overloaded, or use --assist=write"
            }
        }
    }
}

impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotShorter(period) => write!(
                f,
                "the sync period gains nothing, because the built-in controller syncs \
                 every {} s anyway",
                period.whole_seconds()
            ),
            Self::NoScaleUp => f.write_str(
                "the sync period gains nothing, because --assist only speeds up scaling \
                 up, which is disabled",
            ),
            Self::StrictScaleUp => f.write_str(
                "--assist=write leaves this autoscaler out, because its scale-up policies \
                 or window are stricter than the default, and the built-in controller \
                 would not count Flyball's scaling actions",
            ),
            Self::ShortWindowAtZero => write!(
                f,
                "--assist triggers no early sync, because with minReplicas 0 \
                 and a scale-down window below {} s, that could leave the workload at zero",
                WINDOW_AT_ZERO_MIN.whole_seconds()
            ),
            Self::NoWake => f.write_str(NO_WAKE),
            Self::NoRoomForMark => f.write_str(
                "--assist can't trigger an early sync, because the field that it \
                 would set is in use in every metric",
            ),
            Self::VisibleToArgoCd => f.write_str(
                "--assist triggers no early sync, because Argo CD would \
                 see the change of this autoscaler, and might sync its whole application",
            ),
            Self::Unanswered => f.write_str(
                "--assist leaves this autoscaler alone for an hour, because the built-in \
                 controller did not sync it soon after three temporary edits in a row",
            ),
            Self::ResourcesAlone => f.write_str(
                "the sync period gains little or nothing, because metrics-server measures \
                 CPU and memory only every 15 to 60 s",
            ),
            Self::ReadsHideLag => f.write_str(
                "more frequent reads hide the lag of a Kafka trigger with \
                 excludePersistentLag, so assist mode and a shadow leave this autoscaler \
                 alone",
            ),
            Self::Undone(pause) => write!(
                f,
                "--assist makes no early scale-up for {} minutes, because its last change \
                 was undone",
                pause.whole_seconds() / 60
            ),
            Self::Cached(period) | Self::CachedLag(period) => write!(
                f,
                "the sync period gains little or nothing, because with useCachedMetrics \
                 KEDA has a new value only every {} s",
                period.whole_seconds()
            ),
        }
    }
}

/// Whether the built-in controller may scale to zero soon after a scale-up.
fn reaches_zero_soon(policy: &Policy) -> bool {
    let down = policy.behavior.as_ref().map(|behavior| &behavior.down);
    let scales_down = down.is_none_or(|down| down.select != SelectPolicy::Disabled);

    policy.min() == 0 && scales_down && Windows::of_policy(policy).down < WINDOW_AT_ZERO_MIN
}

/// Whether the rules for scaling up allow less than the default at any size, or later.
fn is_strict(policy: &Policy) -> bool {
    let Some(behavior) = &policy.behavior else {
        return false;
    };
    let default = Behavior {
        up: Rules::default_up(),
        ..behavior.clone()
    };
    // A policy with a longer period may allow nothing now, because of earlier steps.
    let mut own = behavior.clone();
    let period = default.up.longest_period().whole_seconds();
    (own.up.policies).retain(|one| i64::from(one.period_seconds) <= period);
    let has_longer = own.up.policies.len() < behavior.up.policies.len();
    let history = History::default();
    let reach = |behavior, size| {
        let rate = Rate::new(policy, behavior, &history, Instant(0));
        rate.up_limit(size).min(policy.replicas_max)
    };
    let mut sizes = (policy.min().max(1)..policy.replicas_max).take(SIZES_MAX);
    own.up.window.is_some_and(|window| window.0 > 0)
        || (has_longer && own.up.select == SelectPolicy::Min)
        || sizes.any(|size| reach(&own, size) < reach(&default, size))
}

#[cfg(test)]
mod tests {
    use flyball_api::defaults;
    use flyball_core::policy::Settings;
    use serde_json::{Value, json};

    use super::*;
    use crate::lower;

    const FAST: Span = Span::seconds(3);
    const BUILT_IN: Span = Span::seconds(15);

    fn hpa(mut spec: Value) -> HorizontalPodAutoscaler {
        spec["maxReplicas"] = 50.into();
        let mut hpa = serde_json::from_value(json!({"spec": spec})).unwrap();
        defaults::apply(&mut hpa);
        hpa
    }

    fn policy(spec: Value) -> Policy {
        lower::policy(&hpa(spec), &Settings::default())
    }

    #[test]
    fn writing_leaves_out_what_is_stricter_than_the_default() {
        let one =
            |kind, value, seconds| json!({"type": kind, "value": value, "periodSeconds": seconds});
        let pods = one("Pods", 4, 15);
        let percent = one("Percent", 100, 15);
        for (up, is_left_out) in [
            (json!({}), false),
            (json!({"policies": [one("Pods", 50, 15)]}), false),
            (json!({"policies": [one("Percent", 900, 5)]}), false),
            (
                json!({"policies": [pods, percent, one("Pods", 1, 60)]}),
                false,
            ),
            (json!({"stabilizationWindowSeconds": 1}), true),
            (json!({"policies": [pods]}), true),
            (json!({"policies": [percent]}), true),
            (json!({"policies": [one("Pods", 50, 60)]}), true),
            (json!({"selectPolicy": "Min"}), true),
            (
                json!({"selectPolicy": "Min", "policies": [one("Pods", 50, 15), one("Pods", 50, 60)]}),
                true,
            ),
        ] {
            let policy = policy(json!({"behavior": {"scaleUp": up}}));
            let limit = |way| Limit::of_spec(&policy, FAST, BUILT_IN, way);
            let expected = is_left_out.then_some(Limit::StrictScaleUp);
            assert_eq!(
                (limit(Way::Write), limit(Way::Wake)),
                (expected, None),
                "{up}"
            );
        }
    }

    #[test]
    fn a_workload_that_may_soon_be_at_zero_is_not_woken() {
        let window = |seconds| json!({"stabilizationWindowSeconds": seconds});
        let disabled = json!({"stabilizationWindowSeconds": 0, "selectPolicy": "Disabled"});

        for (minimum, down, is_left_out) in [
            (0, window(29), true),
            (0, window(30), false),
            (0, json!({}), false),
            (0, disabled, false),
            (1, window(0), false),
        ] {
            let policy = policy(json!({"minReplicas": minimum, "behavior": {"scaleDown": down}}));
            let limit = |way| Limit::of_spec(&policy, FAST, BUILT_IN, way);

            let expected = is_left_out.then_some(Limit::ShortWindowAtZero);
            assert_eq!(limit(Way::Wake), expected, "{minimum} {down}");
            assert_eq!(limit(Way::Write), None);
        }
    }

    #[test]
    fn a_period_gains_nothing_unless_it_is_shorter_and_the_workload_may_grow() {
        let limit = |spec, period| Limit::of_spec(&policy(spec), period, BUILT_IN, Way::Write);
        assert_eq!(limit(json!({}), Span::seconds(14)), None);
        assert_eq!(
            limit(json!({}), BUILT_IN),
            Some(Limit::NotShorter(BUILT_IN))
        );
        let disabled = json!({"behavior": {"scaleUp": {"selectPolicy": "Disabled"}}});
        assert_eq!(limit(disabled, FAST), Some(Limit::NoScaleUp));
    }

    #[test]
    fn metrics_that_change_less_often_than_they_are_read_gain_little() {
        let queue = policy(json!({"metrics": [{"type": "External", "external": {}}]}));
        let cached = Some(Limit::Cached(Span::seconds(30)));
        assert_eq!(Limit::of_metrics(&queue, FAST, None), None);
        assert_eq!(Limit::of_metrics(&queue, FAST, Some(3)), None);
        assert_eq!(Limit::of_metrics(&queue, FAST, Some(30)), cached);
        let cpu = Limit::of_metrics(&policy(json!({})), FAST, None);
        assert_eq!(cpu, Some(Limit::ResourcesAlone));
    }

    #[test]
    fn a_status_without_the_generation_shows_that_a_wake_causes_no_sync() {
        let mut hpa = hpa(json!({}));
        assert_eq!(Limit::of_waking(&hpa), None);
        let status = json!({"conditions": [{"type": "ScalingActive", "status": "True"}]});
        hpa.status = serde_json::from_value(status).unwrap();
        assert_eq!(Limit::of_waking(&hpa), Some(Limit::NoWake));
        hpa.status.observed_generation = Some(0);
        assert_eq!(Limit::of_waking(&hpa), None);
    }

    #[test]
    fn without_a_free_field_there_is_no_wake() {
        let metric =
            json!({"type": "External", "external": {"target": {"averageUtilization": 80}}});
        let limit = Limit::of_waking(&hpa(json!({"metrics": [metric]})));
        assert_eq!(limit, Some(Limit::NoRoomForMark));
    }
}
