//! The two times that decide most of a result, although neither manifests nor a load in short form state them: how fast the load
//! changes, and how long a pod takes to start. The CLI and the web UI print the same list.

use flyball_text::screen::duration::duration_in_words;
use flyball_workloads::pod_life::probes;
use serde_json::Value;

use super::metric::milli;
use super::unit::Seconds;

/// One thing that a simulation assumes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assumption {
    /// A clause that begins with `assuming that`.
    pub text: String,
    /// How to change it on the command line.
    pub flag: &'static str,
}

impl Assumption {
    /// How fast the load of a scenario changes, if it is a rise or a spike.
    pub fn of_load(scenario: &Value) -> Option<Self> {
        let of_arrivals = |load: &Value| {
            Some(Self {
                flag: "for 10 s, add @10s to --arrivals",
                ..of_curves(&load["queues"])?
            })
        };
        let mut loads = workloads(scenario).map(|workload| &workload["load"]);
        loads.find_map(|load| of_arrivals(load).or_else(|| of_curves(load)))
    }

    /// How long the pods of a scenario take to start, unless it says so itself.
    pub fn of_startup(scenario: &Value) -> Option<Self> {
        let unstated = workloads(scenario).filter(|workload| workload["startup"].is_null());
        let probed: Vec<_> = unstated
            .map(|workload| {
                probes::ready_seconds(&workload["deployment"]["spec"]["template"]["spec"])
            })
            .collect();

        // The simulator takes one second to start the containers, and another one if they have no probes.
        let seconds = probed.iter().map(|ready| 1 + ready.unwrap_or(1));
        let time = match (seconds.clone().min()?, seconds.max()?) {
            (least, most) if least == most => duration_in_words(most),
            (least, most) => [least, most].map(duration_in_words).join(" to "),
        };

        let has_probes = probed.iter().any(Option::is_some);
        let basis = if has_probes {
            "from probes"
        } else {
            "no probes"
        };
        Some(Self {
            text: format!("assuming that pods start in {time} ({basis})"),
            flag: "--set startup=45s changes it",
        })
    }
}

/// The workloads that have an autoscaler.
fn workloads(scenario: &Value) -> impl Iterator<Item = &Value> {
    let all = scenario["workloads"].as_array().into_iter().flatten();
    all.filter(|workload| !workload["hpa"].is_null())
}

/// The first rise or spike among the curves of a load.
fn of_curves(load: &Value) -> Option<Assumption> {
    match load {
        Value::Array(series) => series.iter().find_map(of_curves),
        Value::Object(fields) if fields.contains_key("points") => None,
        Value::Object(fields) => of_ramp(&load["ramp"])
            .or_else(|| of_spike(&load["spike"]))
            .or_else(|| fields.values().find_map(of_curves)),
        _ => None,
    }
}

fn of_ramp(ramp: &Value) -> Option<Assumption> {
    let verb = match milli(&ramp["to"])? - milli(&ramp["from"])? {
        0.0 => return None,
        ..0.0 => "falls",
        _ => "rises",
    };

    Some(Assumption {
        text: format!("assuming that the load {verb} within {}", length(ramp)?),
        flag: "for 10 s, add @10s to --load",
    })
}

fn of_spike(spike: &Value) -> Option<Assumption> {
    Some(Assumption {
        text: format!("assuming that the load jumps for {}", length(spike)?),
        flag: "for 1 min, add @1m to --load",
    })
}

/// The time from the `start` of a curve to its `end`, such as `5 min`.
fn length(curve: &Value) -> Option<String> {
    let second = |field: &str| {
        Some(
            serde_json::from_value::<Seconds>(curve[field].clone())
                .ok()?
                .0,
        )
    };
    let seconds = second("end")? - second("start")?;

    Some(duration_in_words(seconds))
}
