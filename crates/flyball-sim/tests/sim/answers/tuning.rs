//! Questions about better settings, with properties that each good answer has.
#![expect(deprecated, reason = "released functions are still tested")]

use std::sync::atomic::AtomicUsize;

use flyball_sim::part::WHOLE;
use flyball_sim::tune::{Advice, Found, Options, Pain, Problem, search};
use serde_json::{Value, json};

use super::{read, resource, run, workload};

fn problem(duration: &str, workload: &Value, pain: Pain, peak_percent: Option<i64>) -> Problem {
    let (_, scenario) = read(duration, std::slice::from_ref(workload));
    let options = Options {
        pain,
        seeds: 1,
        has_period: false,
        peak_percent,
        autoscaler: None,
    };
    Problem::new(vec![scenario], options).unwrap()
}

fn found(problem: &Problem) -> Found {
    search(problem, WHOLE, 4000, &AtomicUsize::new(0))
}

/// The workload with the recommended settings.
fn changed(problem: &Problem, advice: &Advice, workload: &Value) -> Value {
    let mut scenario = json!({"workloads": [workload]});
    problem.write(&mut scenario, &advice.taken.set);
    scenario["workloads"][0].take()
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
fn the_marked_row_and_the_text_and_the_changed_file_have_the_same_results() {
    let workload = evening();
    let problem = problem("1h", &workload, Pain::Above, None);
    let found = found(&problem);
    for point in [0, found.points.len() / 2, found.points.len() - 1] {
        let advice = Advice::new(&problem, found.clone(), Some(point)).unwrap();
        assert_eq!(advice.found.points[point], advice.taken);
        let run = run("1h", changed(&problem, &advice, &workload));
        let above = advice.above_new_target.unwrap_or(advice.taken.score.pain);
        assert_eq!(
            (run.figures.pod_seconds, run.figures.seconds_above_target),
            (advice.taken.score.pod_seconds, above)
        );
    }
}

#[test]
fn recommended_settings_also_hold_on_a_slightly_different_evening() {
    let workload = evening();
    let problem = problem("1h", &workload, Pain::Above, None);
    let advice = Advice::new(&problem, found(&problem), None).unwrap();
    assert!(advice.taken.score.pain < advice.found.header.today.pain);
    let mut next = changed(&problem, &advice, &workload);
    let noise = json!({"noise": {"amplitude": "500m", "every": "1m"}});
    next["load"]["cpu"] = json!({"sum": [workload["load"]["cpu"], noise]});
    let run = run("1h", next);
    assert!(run.figures.flaps <= 3, "{:?}", advice.taken.set);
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
    let advice = Advice::new(&problem, found(&problem), None).unwrap();
    let target = &advice.taken.set["spec.metrics[0].resource.target.averageUtilization"];
    assert!(target.as_i64() > Some(200), "{target}");
    let today = advice.found.header.today;
    let score = advice.taken.score;
    assert!(score.pod_seconds * 2 < today.pod_seconds && score.pain <= today.pain);
}
