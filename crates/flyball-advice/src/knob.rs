//! The fields of an autoscaler that a search may change. `values` has the values that it tries.

mod values;

use std::ops::RangeInclusive;

use flyball_api::autoscaling::v2::{
    HorizontalPodAutoscalerSpec, HpaScalingPolicy, HpaScalingRules, MetricSpec, MetricTarget,
};
use flyball_api::quantity::Quantity;
use flyball_sim::number::float;
use flyball_sim::world::Autoscaler;
use serde::Deserialize as _;
use serde_json::Value;

use super::ceiling::Ceiling;
use crate::Fields;

/// The number of knobs.
pub(super) const KNOBS: usize = 10 + MORE_TARGETS;

/// The number of metrics, after the first, whose targets are tuned.
const MORE_TARGETS: usize = 3;

/// A choice for each knob: 0 leaves the field as it is, `n` sets the `n`-th value.
pub(crate) type Setting = [u8; KNOBS];

/// A field that may be changed.
#[derive(Clone, Debug)]
pub struct Knob {
    /// The path in the manifest.
    pub field: String,
    /// Today's value, which may be a default.
    pub today: Value,
    /// The other values to try.
    pub values: Vec<Value>,
    pub(super) part: Part,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Part {
    /// The target of the metric with this index.
    Target(usize),
    Least,
    Most,
    Period,
    Tolerance(Way),
    Window(Way),
    Policies(Way),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Way {
    Up,
    Down,
}

/// What the values to try depend on, besides the autoscaler.
#[derive(Clone, Copy, Debug)]
pub(super) struct Room<'c> {
    /// Metrics that call for more pods than `maxReplicas`.
    pub ceilings: &'c [Ceiling],
    /// The cpu that a pod may use, in percent of its request.
    pub cpu_percent: i64,
    /// The same in thousandths of a core.
    pub cpu_milli: i64,
    /// The highest replica count with today's setting.
    pub replicas_max: i32,
    /// Whether the cluster supports `spec.syncPeriodSeconds`.
    pub has_period: bool,
}

/// All knobs of an autoscaler, always in the same order. A knob that doesn't apply has no values.
pub(super) fn knobs(autoscaler: &Autoscaler, room: Room<'_>) -> Vec<Knob> {
    let parts = [
        Part::Target(0),
        Part::Least,
        Part::Most,
        Part::Period,
        Part::Tolerance(Way::Up),
        Part::Tolerance(Way::Down),
        Part::Window(Way::Up),
        Part::Window(Way::Down),
        Part::Policies(Way::Up),
        Part::Policies(Way::Down),
        Part::Target(1),
        Part::Target(2),
        Part::Target(3),
    ];
    assert_eq!(parts.len(), KNOBS);
    parts
        .into_iter()
        .map(|part| part.of(autoscaler, room))
        .collect()
}

impl Knob {
    /// All choices, from 0 on.
    pub(super) fn choices(&self) -> RangeInclusive<u8> {
        0..=u8::try_from(self.values.len()).unwrap_or(u8::MAX)
    }

    /// The value of a choice; `None` for today's.
    pub(super) fn value(&self, choice: u8) -> Option<&Value> {
        self.values.get(usize::from(choice).checked_sub(1)?)
    }

    /// The choice of a value that is tried.
    pub(super) fn choice(&self, value: &Value) -> Option<u8> {
        self.choices()
            .find(|choice| self.value(*choice) == Some(value))
    }

    /// The fields that a setting changes, with their values.
    pub(super) fn fields(knobs: &[Self], setting: &Setting) -> Fields {
        let chosen = knobs.iter().zip(setting);
        let chosen = chosen
            .filter_map(|(knob, choice)| Some((knob.field.clone(), knob.value(*choice)?.clone())));
        chosen.collect()
    }

    /// Sets the field of an object.
    pub(super) fn assign(&self, spec: &mut HorizontalPodAutoscalerSpec, value: &Value) {
        let whole = || i32::try_from(value.as_i64()?).ok();
        match self.part {
            Part::Least => spec.min_replicas = whole(),
            Part::Most => spec.max_replicas = whole().unwrap_or(spec.max_replicas),
            Part::Period => spec.sync_period_seconds = whole(),
            Part::Target(metric) => {
                if let Some((_, target)) = spec.metrics.get_mut(metric).and_then(target) {
                    match Aim::of(target) {
                        Aim::Utilization(_) => target.average_utilization = whole(),
                        Aim::AverageValue(_) => target.average_value = quantity(value),
                        Aim::Value(_) => target.value = quantity(value),
                    }
                }
            }
            Part::Tolerance(way) => given(spec, way).tolerance = quantity(value),
            Part::Window(way) => given(spec, way).stabilization_window_seconds = whole(),
            Part::Policies(way) => {
                given(spec, way).policies = Vec::<HpaScalingPolicy>::deserialize(value).ok();
            }
        }
    }

    /// The number that this field has with these settings.
    pub(super) fn amount_in(&self, set: &Fields) -> f64 {
        amount(set.get(&self.field).unwrap_or(&self.today))
    }

    /// Whether it is a target in percent of the request.
    pub(super) fn is_utilization(&self) -> bool {
        self.field.ends_with("averageUtilization")
    }
}

/// The scaling rules of the object for a direction; created if missing.
fn given(spec: &mut HorizontalPodAutoscalerSpec, way: Way) -> &mut HpaScalingRules {
    let behavior = spec.behavior.get_or_insert_default();
    let rules = match way {
        Way::Up => &mut behavior.scale_up,
        Way::Down => &mut behavior.scale_down,
    };
    rules.get_or_insert_default()
}

/// The type of a metric's target.
enum Aim {
    Utilization(i32),
    AverageValue(Quantity),
    Value(Quantity),
}

impl Aim {
    fn of(target: &MetricTarget) -> Self {
        match (&target.average_utilization, &target.average_value) {
            (Some(percent), _) => Self::Utilization(*percent),
            (None, Some(value)) => Self::AverageValue(value.clone()),
            (None, None) => Self::Value(target.value.clone().unwrap_or_default()),
        }
    }
}

/// The target of a metric, and the name of the field that contains it.
fn target(metric: &mut MetricSpec) -> Option<(&'static str, &mut MetricTarget)> {
    let MetricSpec {
        resource,
        container_resource,
        pods,
        object,
        external,
        ..
    } = metric;
    let resource = resource
        .as_mut()
        .map(|source| ("resource", &mut source.target));
    resource
        .or_else(|| {
            Some((
                "containerResource",
                &mut container_resource.as_mut()?.target,
            ))
        })
        .or_else(|| Some(("pods", &mut pods.as_mut()?.target)))
        .or_else(|| Some(("object", &mut object.as_mut()?.target)))
        .or_else(|| Some(("external", &mut external.as_mut()?.target)))
}

/// Parses a quantity, which may be a string or a number.
fn quantity(value: &Value) -> Option<Quantity> {
    Quantity::deserialize(value).ok()
}

/// A number or a quantity as a number.
pub(super) fn amount(value: &Value) -> f64 {
    let quantity = Quantity::deserialize(value);
    quantity.map_or(0.0, |quantity| float(quantity.milli_value()) / 1000.0)
}
