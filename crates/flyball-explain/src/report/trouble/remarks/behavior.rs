//! Traps around `spec.behavior`, the tolerance and the rounding.

use flyball_api::autoscaling::v2::HorizontalPodAutoscalerBehavior;
use flyball_api::defaults;
use flyball_core::behavior::bounds::Limit;
use flyball_core::behavior::stabilize::Held;
use flyball_core::policy::{PolicyKind, Profile, Rules};
use flyball_core::step::Hold;

use crate::input::inputs::Inputs;
use crate::sentences::limits::written;
use crate::sentences::window;
use crate::statement::{Id, Statement};
use crate::view::View;
use crate::words::{count, number, span};

pub(super) fn notes(view: &View<'_>) -> Vec<Statement> {
    let notes = [
        wide_tolerance(view),
        raised_by_window(view),
        whole_fleet(view),
        unset_and_default(view),
        short_window(view),
        fewer_would_exceed(view),
        older_edge(view),
    ];
    notes.into_iter().flatten().collect()
}

fn wide_tolerance(view: &View<'_>) -> Option<Statement> {
    let behavior = view.inputs.policy.behavior.as_ref()?;
    let sides = [("scaleDown", &behavior.down), ("scaleUp", &behavior.up)];
    let (side, tolerance) = sides.into_iter().find_map(|(side, rules)| {
        let tolerance = rules.tolerance.filter(|tolerance| *tolerance >= 1.0)?;
        Some((side, tolerance))
    })?;
    let text = format!(
        "a tolerance is a fraction: {} means {}%, and {}% is {}m",
        number(tolerance),
        number(tolerance * 100.0),
        number(tolerance),
        number(tolerance * 10.0)
    );
    Some(
        Statement::new(Id::ToleranceIsAFraction, text)
            .field(format!("spec.behavior.{side}.tolerance")),
    )
}

/// The window holds recommendations, also after somebody has changed the size by hand.
fn raised_by_window(view: &View<'_>) -> Option<Statement> {
    let stabilized = view
        .stabilized
        .filter(|stabilized| stabilized.held == Some(Held::Down))?;
    let by = stabilized
        .by
        .filter(|by| by.replicas > view.from() && view.knows_history())?;
    let raises = stabilized.replicas > view.from();
    let text = if raises {
        format!(
            "the window remembers recommendations, not replica counts that users set: it raises the replica count to {}, which an autoscaler with spec.behavior doesn't do",
            by.replicas
        )
    } else {
        format!(
            "the window remembers recommendations, not replica counts that users set: {} is still in it",
            by.replicas
        )
    };
    Some(
        Statement::new(Id::ManualChangeNotRemembered, text)
            .also(raises, Id::WindowRaisesWithoutBehavior),
    )
}

fn whole_fleet(view: &View<'_>) -> Option<Statement> {
    let behavior = view.inputs.policy.behavior.as_ref()?;
    let from = view.from();
    let to = view.to();
    if to >= from {
        return None;
    }
    let all = |one: &&flyball_core::policy::ScalingPolicy| {
        one.kind == PolicyKind::Pods && one.value >= from
    };
    let policy = behavior.down.policies.iter().find(all)?;
    let text = format!(
        "the policy of {} limits nothing: it lets {from} pods go down to {} in one scale-down",
        written(policy),
        from.saturating_sub(policy.value).max(0)
    );
    Some(Statement::new(Id::PolicyAllowsEverything, text).field("spec.behavior.scaleDown.policies"))
}

/// An autoscaler without `spec.behavior` has other limits than one that writes out the defaults.
fn unset_and_default(view: &View<'_>) -> Option<Statement> {
    let limited = view.limited.filter(|limited| limited.by == Limit::UpRate)?;
    let is_default = view
        .inputs
        .policy
        .behavior
        .as_ref()
        .is_none_or(|behavior| behavior.up == Rules::default_up());
    if !is_default {
        return None;
    }

    let mut hpa = view.situation.hpa.clone();
    hpa.spec.behavior = match hpa.spec.behavior {
        None => Some(HorizontalPodAutoscalerBehavior::default()),
        Some(_) => None,
    };
    defaults::apply(&mut hpa);
    let other = Inputs::with(view.situation, &hpa).size()?;

    let (unset, explicit) = if view.has_behavior() {
        (other, limited.replicas)
    } else {
        (limited.replicas, other)
    };
    let text = format!(
        "this scale-up reaches {unset} pods without spec.behavior, and {explicit} with the default behavior written out"
    );
    (unset != explicit)
        .then(|| Statement::new(Id::DefaultsDifferFromUnset, text).field("spec.behavior"))
}

fn short_window(view: &View<'_>) -> Option<Statement> {
    let period = view.situation.sync_period();
    let grows = view.recommended? > view.from();
    let (held, side) = if grows {
        (Held::Up, "scaleUp")
    } else {
        (Held::Down, "scaleDown")
    };
    let length = window::length(view, held);
    if length.0 == 0 || length.0 >= period.0 {
        return None;
    }
    let text = format!(
        "a window of {} does nothing with a sync every {}: the recommendation before this one is older",
        span(length),
        span(period)
    );
    Some(
        Statement::new(Id::WindowTooShort, text)
            .field(format!("spec.behavior.{side}.stabilizationWindowSeconds")),
    )
}

/// Why one pod less isn't enough.
fn fewer_would_exceed(view: &View<'_>) -> Option<Statement> {
    let metric = view
        .winner()
        .filter(|metric| metric.hold == Some(Hold::SameCount) && metric.is_utilization())?;
    let measure = metric
        .last()
        .filter(|measure| measure.ratio < 1.0 && measure.entries > 1)?;
    let fewer = measure.entries - 1;
    let would_be = (measure.value * measure.entries as f64 / fewer as f64).round();
    let text = format!(
        "with {} it would be at about {}%",
        count(fewer, "pod"),
        number(would_be)
    );
    (would_be > measure.target as f64).then(|| Statement::new(Id::OneFewerWouldExceed, text))
}

fn older_edge(view: &View<'_>) -> Option<Statement> {
    if view.inputs.policy.settings.gates.named_release().is_some() {
        return None;
    }
    let mut older = view.inputs.clone();
    older.policy.settings.profile = Profile::Upstream132;
    let size = older.size().filter(|size| view.verdict.to != Some(*size))?;
    let text = format!(
        "the ratio is exactly at the edge of the tolerance: Kubernetes 1.32 and earlier would go to {size}"
    );
    Some(Statement::new(Id::BandEdgeMoved, text))
}
