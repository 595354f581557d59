//! Bounds, the built-in limit and scaling policies in words.

use flyball_core::behavior::bounds::{Limit, Limited};
use flyball_core::policy::{PolicyKind, Rules, ScalingPolicy, SelectPolicy};

use crate::input::situation::leaves_scale_down;
use crate::statement::{Id, Statement};
use crate::view::View;
use crate::words::{count, list};

/// What limited the replica count.
pub(crate) fn step(view: &View<'_>, limited: Limited) -> Statement {
    let policy = &view.inputs.policy;
    let from = view.from();
    let to = limited.replicas;
    let stabilized = view.stabilized.map_or(to, |one| one.replicas);
    // Without the history, a higher recommendation in the window is only a placeholder.
    let wanted =
        &if !view.knows_history() && stabilized > from && Some(stabilized) > view.recommended {
            "an earlier recommendation".to_owned()
        } else {
            stabilized.to_string()
        };

    match limited.by {
        Limit::Max => Statement::new(
            Id::ClampedToMax,
            format!("{wanted} is cut to maxReplicas {}", policy.replicas_max),
        ),
        Limit::Min => {
            let text = format!("{wanted} is raised to minReplicas {}", policy.min());
            Statement::new(Id::ClampedToMin, text).also(to == from, Id::AtMinimum)
        }
        Limit::UpRate | Limit::DownRate => match &policy.behavior {
            Some(behavior) if limited.by == Limit::UpRate => {
                rate(view, &behavior.up, wanted, to, "scaleUp")
            }
            Some(behavior) => rate(view, &behavior.down, wanted, to, "scaleDown"),
            None => {
                let text = format!(
                    "{wanted} is cut to {to}: without spec.behavior a sync may not go past max(2 x {from}, 4), however short the sync period is"
                );
                Statement::of(&[Id::RateLimitBuiltIn, Id::LimitHasNoTimeBase], text)
                    .field("spec.behavior.scaleUp")
            }
        },
        Limit::UpDisabled => disabled(wanted, "scaleUp"),
        Limit::DownDisabled if leaves_scale_down(&view.situation.hpa) => left_to_flyball(),
        Limit::DownDisabled => disabled(wanted, "scaleDown"),
        Limit::Nothing => Statement::default(),
    }
}

/// What `selectPolicy: Disabled` means together with the annotation `manage-scale-down`.
pub(super) fn left_to_flyball() -> Statement {
    Statement::new(
        Id::ScaleDownLeftToFlyball,
        "the built-in controller leaves scale-down to Flyball",
    )
}

fn disabled(wanted: &str, direction: &str) -> Statement {
    let text = format!("selectPolicy Disabled forbids scaling to {wanted}");
    Statement::new(Id::DirectionDisabled, text)
        .field(format!("spec.behavior.{direction}.selectPolicy"))
}

fn rate(view: &View<'_>, rules: &Rules, wanted: &str, to: i32, direction: &str) -> Statement {
    let field = format!("spec.behavior.{direction}");
    let written: Vec<_> = rules.policies.iter().map(written).collect();
    let which = match (rules.select, written.len()) {
        (_, 0 | 1) => "",
        (SelectPolicy::Min, _) => ", of which the smaller change applies",
        _ => ", of which the larger change applies",
    };
    let mut text = format!(
        "{wanted} is cut to {to}: the policy allows {}{which}",
        list(&written)
    );

    let percent_only = rules
        .policies
        .iter()
        .all(|one| one.kind == PolicyKind::Percent);
    let is_stuck = view.from() == 0 && percent_only;
    if is_stuck {
        text += "; a percentage of 0 pods is 0, so only a policy of type Pods can leave zero";
    }

    Statement::of(&[Id::RateLimitPolicy, Id::PolicyPerPeriod], text)
        .also(is_stuck, Id::PercentOfZero)
        .also(is_stuck, Id::AddPodsPolicy)
        .field(format!("{field}.policies"))
}

/// `4 pods per 60 s`, `10% per 60 s`.
pub(crate) fn written(policy: &ScalingPolicy) -> String {
    let step = match policy.kind {
        PolicyKind::Percent => format!("{}%", policy.value),
        _ => count(policy.value, "pod"),
    };
    format!("{step} per {} s", policy.period_seconds)
}
