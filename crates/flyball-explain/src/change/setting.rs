//! The setting that keeps the size as it is, and the nearest value of it that doesn't.

use std::cmp::Ordering;

use flyball_api::autoscaling::v2::{
    HorizontalPodAutoscaler, HorizontalPodAutoscalerBehavior, HpaScalingRules, MetricSpec,
    MetricTarget,
};
use flyball_api::defaults;
use flyball_api::quantity::{Format, Quantity};
use flyball_core::behavior::bounds::Limit;
use flyball_core::behavior::stabilize::Held;
use flyball_core::metric::Aim;
use flyball_core::policy::Gate;
use flyball_core::step::Hold;

use super::{Change, Kind, enough, gives, proviso};
use crate::evidence::doubts::{is_demand_false, is_winner_doubted};
use crate::evidence::{keda, memory_metric};
use crate::input::inputs::Inputs;
use crate::sentences::window;
use crate::statement::{Id, Statement};
use crate::view::{MetricView, View};
use crate::words;
use crate::words::quantity;

const RAISE_MAX: Id = Id::RaiseMaxReplicas;
const WINDOW: Id = Id::WindowCanBeSet;
/// How many values of a field are tried: the longest window has as many seconds.
const VALUES_MAX: usize = 3600;

type Set = Box<dyn Fn(&mut HorizontalPodAutoscaler, i64)>;

/// One field of the autoscaler that can be moved step by step.
struct Knob {
    id: Id,
    field: String,
    /// Present value and the ones to try, the nearest first.
    present: i64,
    values: Vec<i64>,
    set: Set,
    show: fn(i64) -> String,
}

/// The nearest value of the deciding setting that gives another replica count.
pub(super) fn change(view: &View<'_>) -> Option<Change> {
    let to = view.verdict.to?;
    knobs(view).into_iter().find_map(|knob| {
        let mut before = knob.present;
        for value in knob
            .values
            .iter()
            .filter(|value| is_accepted(view, &knob, **value))
        {
            let mut hpa = view.situation.hpa.clone();
            (knob.set)(&mut hpa, *value);
            defaults::apply(&mut hpa);
            let size = Inputs::with(view.situation, &hpa).size()?;

            if size != to {
                let field = &knob.field;
                let shown = (knob.show)(*value);
                let text = if let Some(needed) = enough(view).filter(|_| knob.id == RAISE_MAX) {
                    needed.advice(field)
                } else if knob.id == WINDOW {
                    format!("{field} {shown} gives {size}{}", proviso(view))
                } else {
                    format!("{field} {shown} {}", gives(view, size))
                };
                return Some(Change {
                    kind: Kind::Setting,
                    metric: None,
                    value: *value,
                    without_effect: before,
                    replicas: size,
                    said: Statement::new(knob.id, text).field(field),
                });
            }
            before = *value;
        }
        None
    })
}

/// The threshold of a KEDA trigger has no unit, and many scalers take only whole numbers.
fn is_accepted(view: &View<'_>, knob: &Knob, value: i64) -> bool {
    let is_threshold =
        keda::owner(&view.situation.hpa).is_some() && knob.field.contains(".external.");
    !is_threshold || (knob.show)(value).parse::<i64>().is_ok()
}

fn knobs(view: &View<'_>) -> Vec<Knob> {
    let limit = view.limited.map(|limited| limited.by);
    // A doubtful value predicts nothing. A lag that partitions cap even falls with its target.
    let winner = view.winner().filter(|_| !is_winner_doubted(view));

    match (view.hold(), limit) {
        (Some(Hold::InsideTolerance | Hold::InsideToleranceAfterRefill), _) => {
            let can_be_set = (view.inputs.policy.settings.gates).has(Gate::ConfigurableTolerance);
            let knob: fn(&MetricView<'_>) -> _ = if can_be_set { tolerance } else { target };
            winner.and_then(knob).into_iter().collect()
        }
        (Some(Hold::SameCount), _) => winner.and_then(target).into_iter().collect(),
        (Some(Hold::StabilizationWindow), _) => stabilization(view).into_iter().collect(),
        (_, Some(Limit::Max))
            if !memory_metric::is_floor_above_target(view) && !is_demand_false(view) =>
        {
            vec![bound(view, true)]
        }
        (_, Some(Limit::Min)) if view.from() > view.recommended.unwrap_or_default() => {
            vec![bound(view, false)]
        }
        _ => Vec::new(),
    }
}

fn bound(view: &View<'_>, is_max: bool) -> Knob {
    let policy = &view.inputs.policy;
    let present = i64::from(if is_max {
        policy.replicas_max
    } else {
        policy.min()
    });
    let next = if is_max {
        enough(view).map_or(present + 1, |needed| needed.replicas.into())
    } else {
        present - 1
    };
    let (id, field) = if is_max {
        (RAISE_MAX, "spec.maxReplicas")
    } else {
        (Id::LowerMinReplicas, "spec.minReplicas")
    };

    Knob {
        id,
        field: field.to_owned(),
        present,
        values: if next > 0 { vec![next] } else { Vec::new() },
        set: Box::new(move |hpa, value| {
            if is_max {
                hpa.spec.max_replicas = value as i32;
            } else {
                hpa.spec.min_replicas = Some(value as i32);
            }
        }),
        show: |value| value.to_string(),
    }
}

/// The tolerance in thousandths, in the direction in which the load is off.
fn tolerance(metric: &MetricView<'_>) -> Option<Knob> {
    let ratio = metric.last()?.ratio;
    let band = metric.band?;
    let grows = match ratio.partial_cmp(&1.0)? {
        Ordering::Less => false,
        Ordering::Equal => return None,
        Ordering::Greater => true,
    };
    let present = ((if grows { band.up } else { band.down }) * 1000.0).round() as i64;
    let steps = (0..present.min(1000)).rev().filter(|value| value % 10 == 0);
    Some(Knob {
        id: Id::ToleranceCanBeSet,
        field: format!(
            "spec.behavior.{}.tolerance",
            if grows { "scaleUp" } else { "scaleDown" }
        ),
        present,
        values: steps.collect(),
        set: Box::new(move |hpa, value| {
            rules(hpa, grows).tolerance = Some(Quantity::from_milli(value, Format::DecimalSI));
        }),
        show: |value| words::number(value as f64 / 1000.0),
    })
}

/// The length of the window that holds the size.
fn stabilization(view: &View<'_>) -> Option<Knob> {
    let held = view.stabilized?.held?;
    let present = window::length(view, held).whole_seconds();
    let grows = held == Held::Up;
    Some(Knob {
        id: WINDOW,
        field: format!(
            "spec.behavior.{}.stabilizationWindowSeconds",
            if grows { "scaleUp" } else { "scaleDown" }
        ),
        present,
        values: if view.knows_history() {
            (0..present).rev().take(VALUES_MAX).collect()
        } else {
            // Only no window at all is certain to hold nothing.
            vec![0]
        },
        set: Box::new(move |hpa, value| {
            rules(hpa, grows).stabilization_window_seconds = Some(value as i32);
        }),
        show: |value| value.to_string(),
    })
}

/// The target of the deciding metric, moved away from the load that keeps the size.
fn target(metric: &MetricView<'_>) -> Option<Knob> {
    // KEDA gives a cron trigger the fixed target 1.
    if keda::is_cron(metric.spec) {
        return None;
    }

    let index = metric.index;
    let path = metric.target_path();
    match metric.metric.aim() {
        Aim::Utilization(percent) => {
            let present = i64::from(percent);
            let grows = metric.ratio()? > 1.0;
            // Inside the tolerance, the nearest target that changes something lies beyond the nearer edge.
            let is_raised = grows != is_tolerated(metric);
            let values = if is_raised {
                (present + 1..present * 4).take(VALUES_MAX).collect()
            } else {
                (1..present).rev().take(VALUES_MAX).collect()
            };

            Some(Knob {
                id: Id::TargetCanBeSet,
                field: format!("{path}.averageUtilization"),
                present,
                values,
                set: Box::new(move |hpa, value| {
                    if let Some(target) = hpa.spec.metrics.get_mut(index).and_then(target_of) {
                        target.average_utilization = Some(value as i32);
                    }
                }),
                show: |value| value.to_string(),
            })
        }
        Aim::AverageValue(present) => {
            let step = (present / 100).max(1);
            let below = (metric.ratio()? < 1.0) != is_tolerated(metric);
            let values = (1..100).map(|count| {
                if below {
                    present.saturating_sub(count * step)
                } else {
                    present.saturating_add(count * step)
                }
            });

            Some(Knob {
                id: Id::TargetCanBeSet,
                field: format!("{path}.averageValue"),
                present,
                values: values.filter(|value| *value > 0).collect(),
                set: Box::new(move |hpa, value| {
                    if let Some(target) = hpa.spec.metrics.get_mut(index).and_then(target_of) {
                        target.average_value = Some(Quantity::from_milli(value, Format::DecimalSI));
                    }
                }),
                show: |value| quantity(value, words::Unit::Plain),
            })
        }
        Aim::Value(_) | Aim::Nothing => None,
    }
}

fn is_tolerated(metric: &MetricView<'_>) -> bool {
    use Hold::{InsideTolerance, InsideToleranceAfterRefill};
    matches!(
        metric.hold,
        Some(InsideTolerance | InsideToleranceAfterRefill)
    )
}

fn target_of(metric: &mut MetricSpec) -> Option<&mut MetricTarget> {
    let MetricSpec {
        object,
        pods,
        resource,
        container_resource,
        external,
        ..
    } = metric;
    let object = object.as_mut().map(|one| &mut one.target);
    let pods = pods.as_mut().map(|one| &mut one.target);
    let resource = resource.as_mut().map(|one| &mut one.target);
    let container = container_resource.as_mut().map(|one| &mut one.target);
    let external = external.as_mut().map(|one| &mut one.target);
    object.or(pods).or(resource).or(container).or(external)
}

/// The rules of one direction. An autoscaler without a behavior gets one, with everything that this means.
fn rules(hpa: &mut HorizontalPodAutoscaler, up: bool) -> &mut HpaScalingRules {
    let behavior = hpa
        .spec
        .behavior
        .get_or_insert_with(HorizontalPodAutoscalerBehavior::default);
    let rules = if up {
        &mut behavior.scale_up
    } else {
        &mut behavior.scale_down
    };
    rules.get_or_insert_with(HpaScalingRules::default)
}
