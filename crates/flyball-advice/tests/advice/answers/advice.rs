//! Advice answers the question that was asked, and names a metric that can't work.

use flyball_advice::advice::Advice;
use flyball_scenario::output::report::rated::Rated;
use flyball_sim::figures::yardstick::Yardstick;
use serde_json::{Value, json};

use super::{advice_for, case, external, read, resource, workload};

const UP_POLICIES: &str = "spec.behavior.scaleUp.policies";

fn advice(duration: &str, workload: Value) -> Advice {
    advice_for(&case(duration, workload))
}

#[test]
fn a_rise_gets_the_one_field_that_removes_its_overload() {
    let ramp = json!({"from": "2100m", "to": "6300m", "start": "1m", "end": "6m"});
    let mut web = workload(
        "web",
        [3, 3, 12],
        &json!({"cpu": {"ramp": ramp}}),
        &json!([resource("cpu", 70)]),
    );
    web["startup"] = json!(25);
    web["hpa"]["spec"]["behavior"] = json!({"scaleUp": {"stabilizationWindowSeconds": 300}});

    let advised = advice("30m", web);

    let fields: Vec<_> = advised.set.keys().collect();
    assert_eq!(
        fields,
        ["spec.behavior.scaleUp.stabilizationWindowSeconds"],
        "{advised}"
    );
    assert!(advised.advised.missing_pod_seconds < 0.1 * advised.today.missing_pod_seconds);
    assert!(advised.advised.pod_seconds > advised.today.pod_seconds);
    assert!(
        advised
            .to_string()
            .contains("no extra cost at the lowest load")
    );
}

#[test]
fn a_policy_that_limits_a_jump_is_widened_but_not_for_a_value_target() {
    let load = json!({"external": {"requests": {"steps": [[0, 20], [68, 200]]}}});
    let mut web = workload(
        "web",
        [2, 2, 40],
        &load,
        &json!([external("requests", &json!({}), "10")]),
    );
    web["startup"] = json!(10);
    assert!(advice("30m", web.clone()).set.contains_key(UP_POLICIES));

    web["load"]["cpu"] = json!({"steps": [[0, 2], [68, 20]]});
    web["hpa"]["spec"]["metrics"][0]["external"]["target"] =
        json!({"type": "Value", "value": "20"});
    let advised = advice("30m", web);
    assert!(
        advised
            .points
            .iter()
            .all(|point| !point.set.contains_key(UP_POLICIES)),
        "{advised}"
    );
}

#[test]
fn the_lowest_maximum_that_serves_a_peak_with_a_fifth_more_is_a_trade_off() {
    let load =
        json!({"cpu": {"points": [[0, 2], [3600, 20], [5400, 20], [7200, 2]], "shape": "linear"}});
    let advised = advice(
        "2h",
        workload("web", [8, 2, 12], &load, &json!([resource("cpu", 25)])),
    );

    // The target recommends 80 pods, but 24 serve 24 cores.
    assert_eq!(advised.set["spec.maxReplicas"], 80, "{advised}");
    let mut points = advised.points.iter();
    assert!(points.any(|point| point.brief() == "max 24"), "{advised}");
}

#[test]
fn an_empty_queue_is_named_until_the_arrival_rate_is_a_second_metric() {
    let cause = |workload: &Value| {
        let world = read("1h", std::slice::from_ref(workload))
            .1
            .world()
            .unwrap();
        json!(Rated::run(&world, &Yardstick::default()).unwrap())["results"][0]["empty_queue"]
            .take()
    };
    let waiting = external("waiting", &json!({}), "5");
    let load =
        json!({"queues": {"waiting": {"arrivals": 9.5, "serves": 1}}, "external": {"rate": 9.5}});
    let mut worker = workload("worker", [12, 2, 40], &load, &json!([waiting]));
    worker["startup"] = json!(45);

    let sentence = cause(&worker).as_str().unwrap().to_owned();
    assert!(
        sentence.contains("fell to 2, although the arrivals need 10"),
        "{sentence}"
    );
    assert!(advice("1h", worker.clone()).notes.contains(&sentence));

    let mut batch = worker.clone();
    batch["load"]["queues"]["waiting"]["arrivals"] = json!({"steps": [[0, 20], [120, 0]]});
    assert_eq!(cause(&batch), Value::Null);

    worker["hpa"]["spec"]["metrics"] = json!([waiting, external("rate", &json!({}), "800m")]);
    assert_eq!(cause(&worker), Value::Null);
}
