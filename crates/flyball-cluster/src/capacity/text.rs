//! The arithmetic as text, so that a reader can check it.

use std::fmt::Write as _;
use std::time::Duration;

use flyball_text::words::harmless;
use serde_json::{Value, json};

use super::arithmetic::{Controller, Demand, Limits, RESOURCE_METRICS, is_adapter};
use super::chart::ChartLimits;

const UNKNOWN_ADAPTER_LIMIT: &str = "
These are only the controllers' own limits. Flyball can't know how many requests your metrics adapter can take.
If it can take fewer, syncs are late with any of these values.
";

pub(super) fn text(demands: &[Demand], limits: Limits, request: Duration) -> String {
    let parts: Vec<_> = demands
        .iter()
        .map(|demand| one(demand, limits, request))
        .collect();

    let mut text = parts.join("\n");
    if demands.iter().any(reads_adapter) {
        text += UNKNOWN_ADAPTER_LIMIT;
    }
    text
}

fn reads_adapter(demand: &Demand) -> bool {
    demand.requests.keys().any(|what| is_adapter(what))
}

fn name(demand: &Demand) -> &'static str {
    match demand.controller {
        Controller::Genuine => "kube-controller-manager",
        Controller::Flyball => "flyball controller",
    }
}

fn one(demand: &Demand, limits: Limits, request: Duration) -> String {
    let name = name(demand);
    let count = demand.autoscalers();
    if count == 0 {
        return format!("{name}: no autoscalers\n");
    }

    let mut text = format!("{name}: {}\n  requests a second\n", syncs(demand));
    for (what, rate) in &demand.requests {
        let most = match (what.as_str(), demand.controller) {
            ("statuses", _) => "  at most; only changed ones are written",
            (RESOURCE_METRICS, Controller::Flyball) => "  at most; one list answers for many",
            _ => "",
        };
        let what = harmless(what);
        let _ = writeln!(text, "    {what:<24}{rate:>8.1}{most}");
    }

    let all: f64 = demand.requests.values().sum();
    let fitting = demand.fitting(limits, request);
    let rate = if limits.requests < 0.0 {
        "any number of".to_owned()
    } else {
        limits.requests.to_string()
    };
    let room = match fitting.checked_sub(count) {
        Some(room) => format!("{room} more fit"),
        None => format!("{} too many", count - fitting),
    };

    let _ = write!(
        text,
        "  needs at least
    --kube-api-qps={} --kube-api-burst={0}, because each of these has its own limit
    --concurrent-horizontal-pod-autoscaler-syncs={}, because {all:.1} requests a second x {} ms = {:.1}
  {rate} requests a second and {} workers are enough for {fitting} such autoscalers: {room}
",
        demand.needed_requests(),
        demand.needed_workers(request),
        request.as_secs_f64() * 1000.0,
        demand.busy_workers(request),
        limits.workers,
    );

    if matches!(demand.controller, Controller::Flyball) {
        let chart = ChartLimits::needed(demand);
        let _ = writeln!(text, "  with the Helm chart, instead of flags: {chart}");

        // Whether there are rounds also depends on the pods, which are not read.
        let is_too_many = fitting < count || chart.raises_api_server();
        if is_too_many && demand.requests.contains_key(RESOURCE_METRICS) {
            text += "  autoscalers that share one list of metrics are on time with less, but their statuses wait\n";
        }
    }
    text
}

/// Such as `50 / 3 s + 950 / 15 s = 80.0 syncs a second`.
pub(super) fn syncs(demand: &Demand) -> String {
    if demand.periods.is_empty() {
        return "no syncs".to_owned();
    }

    let periods = demand.periods.iter();
    let periods: Vec<_> = periods
        .map(|(period, count)| format!("{count} / {} s", period.as_secs_f64()))
        .collect();
    format!(
        "{} = {:.1} syncs a second",
        periods.join(" + "),
        demand.syncs()
    )
}

/// The same figures for programs.
pub(super) fn json(demands: &[Demand], limits: Limits, request: Duration) -> Value {
    let one = |demand: &Demand| {
        let periods = demand.periods.iter();
        let periods = periods
            .map(|(period, count)| json!({"seconds": period.as_secs_f64(), "autoscalers": count}));
        json!({
            "controller": name(demand),
            "autoscalers": demand.autoscalers(),
            "periods": periods.collect::<Vec<_>>(),
            "syncsPerSecond": demand.syncs(),
            "requestsPerSecond": demand.requests,
            "needs": {
                "kubeApiQps": demand.needed_requests(),
                "kubeApiBurst": demand.needed_requests(),
                "concurrentHorizontalPodAutoscalerSyncs": demand.needed_workers(request),
            },
            "fitting": demand.fitting(limits, request),
        })
    };

    json!({
        "limits": {
            "kubeApiQps": limits.requests,
            "concurrentHorizontalPodAutoscalerSyncs": limits.workers,
        },
        "requestSeconds": request.as_secs_f64(),
        "controllers": demands.iter().map(one).collect::<Vec<_>>(),
    })
}

#[cfg(test)]
mod tests {
    use super::super::arithmetic::Autoscaler;
    use super::*;

    #[test]
    fn a_reader_can_check_the_arithmetic() {
        let autoscaler = |own_seconds: Option<u64>| Autoscaler {
            own_period: own_seconds.map(Duration::from_secs),
            target: ("apps/v1".to_owned(), "Deployment".to_owned()),
            metrics: vec!["Resource".to_owned()],
            ..Autoscaler::default()
        };
        let mut all = vec![autoscaler(None); 950];
        all.extend(vec![autoscaler(Some(3)); 50]);
        let limits = Limits {
            requests: 20.0,
            workers: 5,
        };
        let demand = |controller| Demand::new(controller, &all, Duration::from_secs(15));
        let demands = Controller::BOTH.map(demand);
        let request = Duration::from_millis(25);
        let text = text(&demands, limits, request);
        assert_eq!(text, include_str!("text/expected.txt"));
        let json = json(&demands, limits, request);
        assert_eq!(json["controllers"][1]["needs"]["kubeApiQps"], 80);
        assert_eq!(json["controllers"][1]["fitting"], 250);
    }
}
