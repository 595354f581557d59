//! Warns about loads that can't be meant for their workloads, and names the likely unit.
//!
//! It changes no load: a user may well want to see an overload.

use flyball_manifest::keda::SCALED_OBJECT;
use flyball_sim::fleet::PODS_MAX;
use flyball_sim::number::{float, integer, signed};
use flyball_text::words::{grouped, harmless};
use serde_json::Value;

use super::{Wish, curves};
use crate::loads::UnitCertainty;
use crate::scenario::keda::{is_of_scaled_object, loaded};
use crate::scenario::metric::{Metric, milli};

/// A load is absurd if its peak needs this many times `maxReplicas`.
const ABSURD_TIMES: f64 = 5.0;
/// A measured load was served somehow, so less is a reason for doubt.
const DOUBTED_TIMES: f64 = 2.0;
/// Arrivals without a unit are absurd if their mean needs this many times `maxReplicas`. Their peaks can wait in the queue.
const ABSURD_ARRIVALS_TIMES: f64 = 3.0;
/// No pod uses less than this part of its target for memory.
const MEMORY_LEAST: f64 = 0.001;

/// Units that are mistaken for that of a metric: the metric, the name for `--load-unit`, the suffix
/// of a quantity, and the size. The more usual ones come first.
const UNITS: [(&str, &str, &str, f64); 8] = [
    ("cpu", "millicores", "m", 1e-3),
    ("cpu", "percent", "", 1e-2),
    ("cpu", "nanocores", "n", 1e-9),
    ("cpu", "microcores", "u", 1e-6),
    ("memory", "MiB", "Mi", 1_048_576.0),
    ("memory", "GiB", "Gi", 1_073_741_824.0),
    ("memory", "KiB", "Ki", 1024.0),
    ("", "per-minute", "", 1.0 / 60.0),
];

/// The warnings about the loads of a scenario.
#[derive(Debug, Default)]
pub struct LoadDoubts {
    /// One line each.
    pub warnings: Vec<String>,
    /// Whether one of the wishes may have been read in the wrong unit.
    pub unit: Option<UnitDoubt>,
}

/// How much speaks against the unit of a load.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum UnitDoubt {
    /// It may be another one.
    Possible,
    /// The load is absurdly high with it.
    Absurd,
    /// With it, the workload would have more pods than a simulation can.
    PastLimit,
}

impl LoadDoubts {
    /// Checks the measured loads of a scenario, and the `wishes` that it was made with.
    pub fn of(scenario: &Value, wishes: &[Wish]) -> Self {
        let amounts = wishes.iter().filter(|wish| !wish.is_factor());
        let given: Vec<&str> = amounts.filter_map(|wish| wish.metric.as_deref()).collect();

        let mut found = find(scenario, &given, wishes);
        if wishes
            .iter()
            .any(|wish| wish.unit == UnitCertainty::Doubted)
        {
            found.unit.get_or_insert(UnitDoubt::Possible);
        }
        found
    }
}

/// What is odd about one load.
struct Doubt {
    text: String,
    /// Whether it may be in another unit.
    unit: Option<UnitDoubt>,
}

fn find(scenario: &Value, given: &[&str], wishes: &[Wish]) -> LoadDoubts {
    let mut found = LoadDoubts::default();
    for workload in scenario["workloads"].as_array().into_iter().flatten() {
        let hpa = &workload["hpa"];
        let mut load = workload["load"].clone();
        let curves = curves(&mut load);
        // Only a ScaledObject may leave it out.
        let most = ["maxReplicas", "maxReplicaCount"].map(|field| hpa["spec"][field].as_i64());
        let most = most.into_iter().flatten().next().unwrap_or(100);
        let name = hpa["metadata"]["name"].as_str().unwrap_or_default();
        for metric in loaded(hpa).iter().map(Metric::of) {
            let curve = curves.iter().find(|(name, _)| name == metric.name);
            let curve = curve.map(|(_, curve)| &**curve);
            let curve = curve.filter(|it| it["points"].is_array() || given.contains(&metric.name));
            let wish = wishes
                .iter()
                .find(|wish| wish.metric.as_deref() == Some(metric.name));
            let has_unit = wish.is_some_and(|wish| wish.unit == UnitCertainty::Given);

            let queue = &workload["load"]["queues"][metric.name];
            let doubt = curve.and_then(|curve| match wish.and_then(|wish| wish.jobs) {
                Some(jobs) => doubt_arrivals(queue, jobs.job_ms, most).filter(|_| !has_unit),
                None => doubt(&metric, curve, workload, most, has_unit),
            });

            if let Some(doubt) = doubt {
                found
                    .warnings
                    .push(harmless(&format!("warning: {name}: {}", doubt.text)));
                found.unit = found.unit.max(wish.and(doubt.unit));
            }
        }
    }
    found
}

/// The doubt about a queue whose arrivals are from a file without a unit.
fn doubt_arrivals(queue: &Value, job_ms: i64, most: i64) -> Option<Doubt> {
    queue["arrivals"].get("points")?;
    let rates = values(&queue["arrivals"]);

    let mean_rate = rates.iter().sum::<f64>() / 1000.0 / float(signed(rates.len()));
    let pods = mean_rate * float(job_ms) / 1000.0 / queue["jobsPerPod"].as_f64()?;

    (pods > ABSURD_ARRIVALS_TIMES * float(most)).then(|| Doubt {
        text: format!(
            "as jobs a second, the arrivals need {} pods, and the maximum is {most}; give their unit with --load-unit: per-second, \
             per-minute, per-interval or counter",
            grouped(integer(pods.ceil()))
        ),
        unit: Some(UnitDoubt::Absurd),
    })
}

fn doubt(
    metric: &Metric<'_>,
    curve: &Value,
    workload: &Value,
    most: i64,
    has_unit: bool,
) -> Option<Doubt> {
    let name = metric.name;
    let values = values(curve);
    let target = metric.target(&workload["deployment"], 1)?;
    let peak = values.iter().copied().reduce(f64::max)? / target;
    let least = values.iter().copied().reduce(f64::min)? / target;
    if !peak.is_finite() {
        return None;
    }

    if !metric.source["target"]["value"].is_null() {
        let text = format!(
            "the target of {name} has the type Value, and this load does not fall when pods are added, so the workload scales up at each sync; if the target is meant for one pod, use AverageValue"
        );
        return (peak > 1.0).then_some(Doubt { text, unit: None });
    }

    // A queue can have any length, and its length doesn't show how many pods it needs.
    if metric.is_backlog(&workload["hpa"]) {
        return None;
    }

    if peak.min(float(most)) > f64::from(PODS_MAX) {
        return Some(Doubt {
            text: format!(
                "the peak of {name} needs {} pods, and a simulation has at most {}",
                grouped(integer(peak.ceil())),
                grouped(PODS_MAX)
            ),
            unit: Some(UnitDoubt::PastLimit),
        });
    }

    let is_measured = curve["points"].is_array();
    let is_absurd = peak > ABSURD_TIMES * float(most);
    let is_large = is_absurd || is_measured && peak > DOUBTED_TIMES * float(most);
    let is_small = name == "memory" && peak > 0.0 && peak < MEMORY_LEAST;
    let size = if is_large {
        let pods = grouped(integer(peak.ceil()));
        let hpa = &workload["hpa"];
        let is_of_keda = hpa["kind"] == SCALED_OBJECT || is_of_scaled_object(hpa);
        let field = if is_of_keda {
            "maxReplicaCount"
        } else {
            "maxReplicas"
        };
        format!("the peak of {name} needs {pods} pods, and {field} is {most}")
    } else if is_small {
        "the peak of memory is less than a thousandth of the target for one pod".to_owned()
    } else {
        return None;
    };

    if has_unit {
        return Some(Doubt {
            text: size,
            unit: None,
        });
    }

    let of = if ["cpu", "memory"].contains(&name) {
        name
    } else {
        ""
    };
    let likely = UNITS.into_iter().filter(|(metric, _, suffix, size)| {
        *metric == of
            && (is_absurd || !of.is_empty())
            && (is_measured || !suffix.is_empty())
            && (0.1..=DOUBTED_TIMES * float(most)).contains(&(peak * size))
    });
    let likely: Vec<_> = likely.take(2).collect();
    let units: Vec<&str> = likely.iter().map(|(_, unit, ..)| *unit).collect();
    let units = units.join(" or ");

    let advice = match likely.first() {
        _ if is_large && values.len() > 10 && values.is_sorted() && least < peak => {
            "the values never fall, so they may be those of a counter (--load-unit counter)"
                .to_owned()
        }
        // The target of such a metric is as likely to be wrong as the unit.
        Some((_, unit, ..)) if is_measured && of.is_empty() => {
            format!("check the target; if the unit of the file is {unit}, add --load-unit {unit}")
        }
        Some((_, unit, ..)) if is_measured => {
            let is = if is_absurd || is_small {
                "is probably"
            } else {
                "may be"
            };
            format!("the unit {is} {units} (--load-unit {unit})")
        }
        Some((_, unit, suffix, _)) => {
            format!("if the unit is {unit}, write {suffix} after the number")
        }
        None if is_measured => "check the column and its unit".to_owned(),
        None => "check the unit".to_owned(),
    };

    let degree = if is_absurd {
        UnitDoubt::Absurd
    } else {
        UnitDoubt::Possible
    };
    Some(Doubt {
        text: format!("{size}; {advice}"),
        unit: (is_measured || !likely.is_empty()).then_some(degree),
    })
}

/// The amounts of a curve that `--load` can make, in thousandths.
fn values(curve: &Value) -> Vec<f64> {
    let points = curve["points"].as_array().into_iter().flatten();
    let ramp = &curve["ramp"];
    let spike = &curve["spike"];
    let others = [
        curve,
        &ramp["from"],
        &ramp["to"],
        &spike["base"],
        &spike["peak"],
    ];
    let others = others.into_iter().filter(|one| !one.is_object());
    let all = points.map(|point| &point[1]).chain(others);
    all.filter_map(milli).collect()
}
