//! Questions about better settings, with properties that each good answer has.

use std::sync::atomic::AtomicUsize;

use flyball_advice::Fields;
use flyball_advice::advice::Advice;
use flyball_advice::case::Case;
use flyball_advice::full_search::problem::{Options, Problem};
use flyball_advice::full_search::{Pain, search};
use flyball_scenario::part::WHOLE;
use serde_json::{Value, json};

use super::{advice_for, case, read, resource, run, workload};

fn problem(duration: &str, workload: &Value, pain: Pain, peak_percent: Option<i64>) -> Problem {
    let (_, scenario) = read(duration, std::slice::from_ref(workload));
    let options = Options {
        pain,
        seeds: 1,
        has_period: false,
        peak_percent,
        autoscaler: None,
    };
    Problem::new(&[scenario], &options).unwrap()
}

fn advised(workload: &Value) -> (Case, Advice) {
    let case = case("1h", workload.clone());
    let advice = advice_for(&case);
    (case, advice)
}

/// The workload with these settings.
fn changed(case: &Case, set: &Fields, workload: &Value) -> Value {
    let mut changed = workload.clone();
    changed["hpa"]["spec"] = json!(case.hpa_with(set).spec);
    changed
}

/// An evening on which orders rise for 20 minutes and fall for 20.
fn evening() -> Value {
    let points = json!([[0, 3], [600, 3], [1800, 10], [3000, 3]]);
    let load = json!({"cpu": {"points": points, "shape": "linear"}});
    let mut workload = workload("kitchen", [5, 2, 30], &load, &json!([resource("cpu", 65)]));
    workload["startup"] = json!("25s");
    workload
}

#[test]
fn a_selected_row_and_the_changed_file_have_the_same_cost() {
    let workload = evening();
    let (case, advice) = advised(&workload);

    for point in [0, advice.points.len() / 2, advice.points.len() - 1] {
        let selected = advice.clone().select(&case, point + 1).unwrap();
        assert_eq!(selected.advised, advice.points[point].usage);

        let run = run("1h", changed(&case, &selected.set, &workload));
        assert_eq!(run.figures.pod_seconds, selected.advised.pod_seconds);
    }

    let refused = advice.select(&case, 100).unwrap_err();
    assert!(refused.to_string().contains("there is no alternative 100"));
}

#[test]
fn settings_of_a_full_search_also_hold_on_a_slightly_different_evening() {
    let workload = evening();
    let problem = problem("1h", &workload, Pain::Above, None);
    let found = search(&problem, WHOLE, 4000, &AtomicUsize::new(0));
    let better = found
        .points
        .iter()
        .filter(|point| point.score.pain < found.header.today.pain);
    let cheapest = better.min_by_key(|point| point.score.pod_seconds).unwrap();

    let mut scenario = json!({"workloads": [workload]});
    problem.write(&mut scenario, &cheapest.set);
    let mut next = scenario["workloads"][0].take();
    let noise = json!({"noise": {"amplitude": "500m", "every": "1m"}});
    next["load"]["cpu"] = json!({"sum": [workload["load"]["cpu"], noise]});
    let run = run("1h", next);
    assert!(run.figures.flaps <= 3, "{:?}", cheapest.set);
}

/// The pods request a fifth of what they may use, so a good target is far above 100%.
#[test]
fn a_target_above_the_request_is_tried_up_to_the_limit() {
    let load = json!({"cpu": {"steps": [[0, 2], [300, 6], [1200, 2]]}});
    let mut workload = workload("books", [12, 2, 60], &load, &json!([resource("cpu", 75)]));
    let resources = json!({"requests": {"cpu": "200m"}, "limits": {"cpu": "1"}});
    workload["deployment"]["spec"]["template"]["spec"]["containers"][0]["resources"] = resources;
    workload["startup"] = json!("30s");

    let problem = problem("30m", &workload, Pain::Unserved, Some(500));
    let found = search(&problem, WHOLE, 4000, &AtomicUsize::new(0));

    let today = found.header.today;
    let points = found.points.iter();
    let cheapest = points
        .filter(|point| point.score.pain <= today.pain)
        .min_by_key(|point| point.score.pod_seconds)
        .unwrap();
    let target = &cheapest.set["spec.metrics[0].resource.target.averageUtilization"];
    assert!(target.as_i64() > Some(200), "{target}");
    assert!(cheapest.score.pod_seconds * 2 < today.pod_seconds);
}
