//! Tests of the search and its advice.

use std::sync::Arc;

use flyball_manifest::scaled_workload::{
    AutoscalerObjects, ObjectSource, ScaledWorkload, WorkloadObjects,
};
use flyball_scenario::scenario::read::Document;
use flyball_scenario::scenario::{Scenario, of_manifests};
use flyball_sim::world::World;
use flyball_text::screen::Screen;
use serde_json::json;

use super::*;
use crate::case::Worlds;
use crate::case::goal::Goal;
use crate::case::record::Record;
use crate::text::FirstScreen;

const SPIKE: &str = include_str!("../../../../scenarios/article-spike.yaml");
const TARGET: &str = "spec.metrics[0].resource.target.averageUtilization";

fn scenario(changes: &[(&str, Value)]) -> Scenario {
    let open = |_: &str| Err("there are no files".to_owned());
    let mut document = Document::read(SPIKE.as_bytes(), &open).unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    document.scenario().unwrap()
}

fn world(duration: &str, seed: u64, cpu: &Value) -> World {
    let changes = [
        ("duration", json!(duration)),
        ("seed", json!(seed)),
        ("load.cpu", cpu.clone()),
        ("scrape", of_manifests::shown::Shown::default().scrape()),
    ];
    scenario(&changes).world().unwrap()
}

/// Daily waves, with a burst of three minutes in every ten.
fn bursts() -> Value {
    json!({"sum": [
        {"sine": {"low": "6", "high": "14", "period": "24h"}},
        {"spike": {"base": "0", "peak": "8", "start": "1m", "end": "4m"}},
        {"noise": {"amplitude": "5", "every": "4m"}},
    ]})
}

/// The case of worlds that follow each other. Their pods are not known, so it gets no sizes.
fn case_with(worlds: Vec<World>, record: Record, goal: Goal) -> Case {
    let objects = WorkloadObjects {
        workload: &Value::Null,
        autoscaler: Some(AutoscalerObjects {
            manifest: &Value::Null,
            hpa: &Value::Null,
        }),
        others: &[],
        source: ObjectSource::Scenario,
        recorded_pod: None,
    };
    let worlds = Worlds {
        loads: vec![worlds.into_iter().map(|world| (world, 0)).collect()],
        seeded: Vec::new(),
    };
    Case::of_worlds(worlds, ScaledWorkload::new(objects), record, goal).unwrap()
}

fn case_of(world: World) -> Case {
    case_with(vec![world], Record::default(), Goal::default())
}

const fn request(candidates: usize, tradeoffs: Tradeoffs<'_>) -> Request<'_> {
    Request {
        candidates,
        tradeoffs,
        has_levers: false,
    }
}

fn search(case: &Case, candidates: usize) -> Advice {
    advise(case, request(candidates, Tradeoffs::All), &mut |_| true)
}

#[test]
fn advice_from_three_days_holds_on_three_others() {
    let advice = search(&case_of(world("72h", 1, &bursts())), 60);
    assert_eq!(
        (&*advice.judged.on, advice.judged.today.seconds),
        ("the last day", 86_400)
    );
    let later = case_of(world("72h", 2, &bursts()));
    let today = later.today();
    let advised = later.usage_with(advice.set.clone());
    assert!(
        advised.missing_pod_seconds < 0.5 * today.missing_pod_seconds,
        "{advice}"
    );
    assert!(
        gain(&later, &later.candidate(advice.set.clone())) > advice.gain / 2.0,
        "{advice}"
    );
}

#[test]
fn settings_that_only_suit_the_days_of_the_search_are_not_advised() {
    let calm = || {
        world(
            "24h",
            1,
            &json!({"sine": {"low": "20", "high": "30", "period": "24h"}}),
        )
    };
    let wasteful = |mut world: World| {
        let mut hpa = (*world.autoscalers[0].hpa).clone();
        let resource = hpa.spec.metrics[0].resource.as_mut().unwrap();
        resource.target.average_utilization = Some(40);
        world.autoscalers[0] = world.autoscalers[0].with(hpa);
        Arc::make_mut(&mut world.workloads[0]).replicas = 50;
        world
    };
    let advice_for = |last: World| {
        let worlds = [calm(), calm(), last].map(wasteful);
        let goal = Goal {
            fixed: vec!["spec.behavior".to_owned(), "spec.minReplicas".to_owned()],
            ..Goal::default()
        };
        search(&case_with(worlds.into(), Record::default(), goal), 20)
    };
    assert!(advice_for(calm()).set[TARGET].as_i64() > Some(60));
    let jump = json!({"spike": {"base": "20", "peak": "60", "start": "1h", "end": "2h"}});
    let advice = advice_for(world("24h", 1, &jump));
    assert!(advice.set.is_empty(), "{advice}");
}

#[test]
fn the_advice_is_the_same_on_one_thread_and_on_three() {
    let [one, three] = [1, 3].map(|threads| {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads);
        pool.build()
            .unwrap()
            .install(|| search(&case_of(world("3h", 1, &bursts())), 150))
    });
    assert!(one.tried > 10 && one == three, "{one}\n{three}");
}

#[test]
fn a_search_ends_when_its_caller_says_so() {
    let case = case_of(world("1h", 1, &bursts()));
    let tried = advise(&case, request(1000, Tradeoffs::All), &mut |count| count < 1).tried;
    assert!(tried < search(&case, 1000).tried, "{tried}");
}

#[test]
fn a_load_that_may_be_too_low_gets_no_saving() {
    let goal = Goal {
        peak_percent: Some(400),
        ..Goal::default()
    };
    let calm = json!({"sine": {"low": "20", "high": "30", "period": "6h"}});
    let advice_for = |may_save: bool| {
        let mut world = world("6h", 1, &calm);
        Arc::make_mut(&mut world.workloads[0]).replicas = 32;
        search(
            &case_with(
                vec![world],
                Record {
                    may_be_throttled: !may_save,
                    ..Record::default()
                },
                goal.clone(),
            ),
            100,
        )
    };

    let saving = advice_for(true);
    assert!(
        saving.advised.pod_seconds < saving.today.pod_seconds,
        "{saving}"
    );

    let advice = advice_for(false);
    assert!(
        advice.advised.pod_seconds >= advice.today.pod_seconds,
        "{advice}"
    );
    assert!(
        advice
            .set
            .get(TARGET)
            .is_none_or(|it| it.as_i64().unwrap() < 80),
        "{advice}"
    );
}

#[test]
fn a_maximum_that_causes_overload_is_raised_although_that_costs_more() {
    let stuck = scenario(&[("hpa.spec.maxReplicas", json!(6))]);
    let advice = search(&case_of(stuck.world().unwrap()), 50);
    assert_eq!(advice.set["spec.maxReplicas"], 12, "{advice}");
    assert!(advice.sentence().ends_with("% more cost"), "{advice}");
}

#[test]
fn a_maximum_is_also_raised_for_a_peak_on_a_day_that_the_search_does_not_see() {
    let day = |cpu: Value| {
        let changes = [
            ("duration", json!("24h")),
            ("load.cpu", cpu),
            ("hpa.spec.maxReplicas", json!(6)),
        ];
        scenario(&changes).world().unwrap()
    };
    let peak = json!({"spike": {"base": "3", "peak": "8", "start": "1h", "end": "2h"}});
    let worlds = [json!(3), json!(3), peak].map(day);
    let advice = search(
        &case_with(worlds.into(), Record::default(), Goal::default()),
        10,
    );
    assert_eq!(advice.set["spec.maxReplicas"], 10, "{advice}");
}

#[test]
fn stricter_settings_for_scaling_up_have_a_delay_and_others_have_none() {
    let case = case_of(scenario(&[]).world().unwrap());
    let delay = |field: &str, value| {
        case.scale_up_delay(&case.candidate([(format!("spec.behavior.{field}"), value)].into()))
    };
    let policy =
        |kind, value, seconds| json!([{"type": kind, "value": value, "periodSeconds": seconds}]);
    assert_eq!(
        delay("scaleUp.stabilizationWindowSeconds", json!(60)),
        Some(60)
    );
    // The doubled peak needs ten more pods. Today they come within two minutes, and here one in
    // each minute.
    let seconds = delay("scaleUp.policies", policy("Pods", 1, 60)).unwrap();
    assert!((420..=600).contains(&seconds), "{seconds}");
    assert!(delay("scaleUp.tolerance", json!(0.3)).is_some());
    assert_eq!(delay("scaleUp.tolerance", json!(0.05)), None);
    assert_eq!(delay("scaleUp.policies", policy("Percent", 900, 15)), None);
    assert_eq!(delay("scaleDown.policies", policy("Pods", 1, 60)), None);
}

#[test]
fn a_doubled_peak_needs_twice_the_replicas_or_overloads_the_maximum_for_good() {
    let surge = |most: i32| {
        let scenario = scenario(&[("hpa.spec.maxReplicas", json!(most))]);
        let case = case_of(scenario.world().unwrap());
        let today = case.surge(&case.unchanged).unwrap().today;
        (
            today.replicas_before,
            today.replicas_after,
            today.is_lasting,
        )
    };
    // The peak of 9.6 cores needs 12 pods at the target of 80%.
    assert_eq!([surge(100), surge(15)], [(12, 24, false), (12, 15, true)]);
}

#[test]
fn a_target_stays_below_the_cpu_limit_even_if_the_capacity_is_higher() {
    let resources = "deployment.spec.template.spec.containers[0].resources";
    let amounts = json!({"requests": {"cpu": "1"}, "limits": {"cpu": "2"}});
    let mut goal = Goal::default();
    goal.yardstick.capacity = vec!["4".parse().unwrap()];
    let case = case_with(
        vec![scenario(&[(resources, amounts)]).world().unwrap()],
        Record::default(),
        goal,
    );
    let steps = case.steps(&case.unchanged);
    let targets = steps
        .iter()
        .filter_map(|step| step.set.get(TARGET)?.as_i64());
    assert_eq!(targets.max(), Some(170));
}

#[test]
fn each_lever_reduces_the_overload_of_a_spike() {
    let case = case_of(world("10m", 1, &json!({"steps": [[0, 3], [61, 6]]})));
    let levers = case.levers();
    let names: Vec<_> = levers.iter().map(|it| &*it.what).collect();
    assert_eq!(
        names,
        [
            "a sync every 3 s",
            "pods that start in 5 s, not 45 s",
            "none of these"
        ]
    );
    let times: Vec<_> = levers.iter().map(|it| it.usage.overload_seconds).collect();
    assert!(times[..2].iter().all(|it| *it < times[2]), "{times:?}");
}

#[test]
fn a_cpu_limit_at_the_request_slows_a_scale_up() {
    let mut world = world("10m", 1, &json!({"steps": [[0, 3], [61, 9]]}));
    let workload = Arc::make_mut(&mut world.workloads[0]);
    workload.containers[0].cpu_limit = Some(workload.cpu_capacity());

    let levers = case_of(world).levers();
    let [unlimited, today] = ["no CPU limit", "none of these"].map(|what| {
        let lever = levers.iter().find(|it| it.what == what);
        lever.unwrap().usage.overload_seconds
    });
    assert!(unlimited < today, "{unlimited} {today}");
}

#[test]
fn a_cost_that_depends_on_the_day_is_stated_as_a_range() {
    // Bursts of ten minutes in each hour, on the given number of days.
    let notes = |days: i64| {
        let hours = (0..days * 24).map(|hour| hour * 3600);
        let bursts = hours.flat_map(|at| [json!([at + 600, "30"]), json!([at + 1200, "6"])]);
        let points: Vec<_> = [json!([0, "6"])].into_iter().chain(bursts).collect();

        let load = json!({"points": points, "shape": "step"});
        let case = case_of(world("48h", 1, &load));
        let window = "spec.behavior.scaleDown.stabilizationWindowSeconds".to_owned();
        let notes = case.notes(
            &Outcome::of_selection(&case, &case.candidate([(window, json!(1800))].into()), 1),
            &[],
        );

        notes.into_iter().map(|note| note.text).collect::<String>()
    };

    assert!(notes(1).contains("between +0% and +"), "{}", notes(1));
    assert!(!notes(2).contains("depends on the day"), "{}", notes(2));
}

#[test]
fn the_first_screen_is_the_same_without_the_trade_offs() {
    let mut shortened = 0;

    for (maximum, peak) in [(4, "3"), (4, "8"), (6, "12"), (30, "3"), (30, "12")] {
        let load = json!({"points": [[0, "2"], [60, "2"], [360, peak]]});
        let changes = [
            ("duration", json!("30m")),
            ("load.cpu", load),
            ("hpa.spec.maxReplicas", json!(maximum)),
        ];
        let case = case_of(scenario(&changes).world().unwrap());

        let whole = search(&case, 100);
        let short = advise(&case, request(100, Tradeoffs::IfMentioned), &mut |_| true);

        assert_eq!(
            FirstScreen(&short, Screen::PIPE).to_string(),
            FirstScreen(&whole, Screen::PIPE).to_string()
        );
        shortened += usize::from(short.points.is_empty());
    }
    assert!((1..5).contains(&shortened), "{shortened}");
}
