//! The values that the search tries for each knob: a few in the usual range.

use flyball_api::defaults;
use flyball_api::quantity::Quantity;
use flyball_core::policy::{Gate, Rules};
use flyball_scenario::scenario::scaled::written;
use flyball_sim::number::float;
use flyball_sim::world::Autoscaler;
use serde_json::{Value, json};

use super::{Aim, Knob, Part, Room, Way, target};

impl Part {
    /// The knob with its values for this autoscaler.
    pub(super) fn of(self, autoscaler: &Autoscaler, room: Room<'_>) -> Knob {
        let (field, today, mut values) = match self {
            Self::Target(metric) => aims(autoscaler, metric, room),
            Self::Least => {
                let least = autoscaler.policy.min();
                let most = autoscaler.policy.replicas_max;
                // `minReplicas` is never lowered: the simulation has no node failures, which need
                // spare pods.
                let values = [least + 1, least * 3 / 2, least * 2, least * 3].into_iter();
                (
                    "spec.minReplicas".to_owned(),
                    json!(least),
                    values
                        .filter(|value| *value <= most)
                        .map(Value::from)
                        .collect(),
                )
            }
            Self::Most => {
                let most = autoscaler.policy.replicas_max;
                // `maxReplicas` is never lowered: other settings reduce the cost with less
                // overload.
                let mut values = vec![
                    most.saturating_add(most / 2),
                    most.saturating_mul(2),
                    most.saturating_mul(4),
                ];
                values.extend(room.ceilings.iter().map(|ceiling| ceiling.wanted));
                values.sort_unstable();
                let is_reached = room.replicas_max >= most;
                (
                    "spec.maxReplicas".to_owned(),
                    json!(most),
                    values
                        .into_iter()
                        .filter(|_| is_reached)
                        .map(Value::from)
                        .collect(),
                )
            }
            Self::Period => {
                let values = [3, 5, 10, 15, 30, 60].into_iter();
                (
                    "spec.syncPeriodSeconds".to_owned(),
                    json!(autoscaler.period),
                    values
                        .filter(|_| room.has_period)
                        .map(Value::from)
                        .collect(),
                )
            }
            Self::Tolerance(way) => tolerances(autoscaler, way),
            Self::Window(way) => windows(autoscaler, way),
            Self::Policies(way) => policies(autoscaler, way),
        };

        values.retain(|value| *value != today);
        values.dedup();
        Knob {
            field,
            today,
            values,
            part: self,
        }
    }
}

type Choices = (String, Value, Vec<Value>);

fn aims(autoscaler: &Autoscaler, metric: usize, room: Room<'_>) -> Choices {
    let mut spec = autoscaler.hpa.spec.metrics.get(metric).cloned();
    // The target of a cron trigger is always 1.
    spec.take_if(|spec| {
        let both = autoscaler.keda.as_deref().zip(spec.external.as_ref());
        both.is_some_and(|(plan, external)| plan.is_timetable(&external.metric.name))
    });

    let is_cpu = autoscaler
        .policy
        .metrics
        .get(metric)
        .and_then(|metric| metric.resource())
        .is_some_and(|resource| **resource == *"cpu");
    let Some((source, target)) = spec.as_mut().and_then(target) else {
        return ("spec.metrics".to_owned(), Value::Null, Vec::new());
    };

    let parts = |whole: &Quantity| {
        let part = |percent| {
            let milli = whole.milli_value() / 100 * percent;
            Quantity::parse(&format!("{milli}m")).ok()
        };
        [50, 60, 70, 80, 90, 110, 125]
            .into_iter()
            .filter_map(part)
            .map(|part| json!(part))
            .collect::<Vec<Value>>()
    };

    let (name, today, values) = match Aim::of(target) {
        Aim::Utilization(percent) => {
            let least = (i64::from(percent) * 2 / 3 / 5 * 5).clamp(5, 40);
            let of_request = (least..=95).step_by(5);
            // If pods may use more than they request, the target can be relative to the limit.
            let of_limit = (5..=95)
                .step_by(5)
                .map(|part| room.cpu_percent * part / 100)
                .filter(|percent| is_cpu && *percent > 95);
            let values = of_request.chain(of_limit).map(Value::from).collect();
            ("averageUtilization", json!(percent), values)
        }
        Aim::AverageValue(value) => {
            let mut values = parts(&value);
            // The same for an amount of cpu.
            let of_limit = (10..=90)
                .step_by(10)
                .map(|part| room.cpu_milli * part / 100);
            let of_limit = of_limit.filter(|milli| is_cpu && *milli > value.milli_value() / 4 * 5);
            values.extend(of_limit.map(|milli| json!(written(float(milli)))));
            let fitting = room.ceilings.iter().filter(|found| found.metric == metric);
            values.extend(fitting.map(|found| json!(written(float(found.fitting)))));
            ("averageValue", json!(value), values)
        }
        Aim::Value(value) => ("value", json!(value), parts(&value)),
    };

    (
        format!("spec.metrics[{metric}].{source}.target.{name}"),
        today,
        values,
    )
}

fn field(way: Way, name: &str) -> String {
    let way = match way {
        Way::Up => "scaleUp",
        Way::Down => "scaleDown",
    };
    format!("spec.behavior.{way}.{name}")
}

/// The scaling rules that apply if the object has `spec.behavior`.
fn rules(autoscaler: &Autoscaler, way: Way) -> Option<&Rules> {
    let behavior = autoscaler.policy.behavior.as_ref()?;
    Some(match way {
        Way::Up => &behavior.up,
        Way::Down => &behavior.down,
    })
}

fn tolerances(autoscaler: &Autoscaler, way: Way) -> Choices {
    let given = rules(autoscaler, way).and_then(|rules| rules.tolerance);
    let today = given.unwrap_or(autoscaler.policy.settings.tolerance);
    let is_twin = autoscaler.hpa.api_version == flyball_api::autoscaling::TWIN;
    // In the usual form. The schema of a twin only allows strings.
    let written = |value: f64| match value {
        value if is_twin => value.to_string().into(),
        0.0 => json!(0),
        value => json!(value),
    };
    let values = [0.0, 0.02, 0.05, 0.1, 0.15, 0.2, 0.3];
    let can_be_set = (autoscaler.policy.settings.gates).has(Gate::ConfigurableTolerance);
    let values = values.into_iter().filter(|_| can_be_set);
    (
        field(way, "tolerance"),
        written(today),
        values.map(written).collect(),
    )
}

fn windows(autoscaler: &Autoscaler, way: Way) -> Choices {
    let given = rules(autoscaler, way).and_then(|rules| rules.window);
    let (today, values) = match way {
        Way::Up => (0, [0, 15, 30, 60, 120, 300].as_slice()),
        Way::Down => (
            autoscaler.policy.settings.downscale_window.0 / 1000,
            [0, 30, 60, 120, 180, 300, 600, 900].as_slice(),
        ),
    };
    (
        field(way, "stabilizationWindowSeconds"),
        json!(given.map_or(today, |window| window.0 / 1000)),
        values.iter().copied().map(Value::from).collect(),
    )
}

fn policies(autoscaler: &Autoscaler, way: Way) -> Choices {
    let given = autoscaler.hpa.spec.behavior.clone().unwrap_or_default();
    let (rules, values) = match way {
        Way::Up => (
            defaults::scale_up_rules(given.scale_up),
            [
                ("Percent", 900, 15),
                ("Percent", 100, 60),
                ("Percent", 50, 60),
                ("Pods", 1, 60),
            ],
        ),
        Way::Down => (
            defaults::scale_down_rules(given.scale_down),
            [
                ("Percent", 50, 15),
                ("Percent", 50, 60),
                ("Percent", 10, 60),
                ("Pods", 1, 60),
            ],
        ),
    };

    let values = values.map(
        |(kind, value, seconds)| json!([{"type": kind, "value": value, "periodSeconds": seconds}]),
    );
    (field(way, "policies"), json!(rules.policies), values.into())
}
