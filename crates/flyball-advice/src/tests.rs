//! Tests of tuning with the scenarios of the article and one with noise.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicUsize;

use flyball_manifest::Node;
use flyball_scenario::part::{Part, WHOLE};
use flyball_scenario::scenario::Scenario;
use flyball_scenario::scenario::read::Document;
use serde_json::{Value, json};

use super::full_search::score::Score;
use super::full_search::*;
use super::knob::Setting;
use crate::full_search::problem::{Options, Problem};
use crate::merge::merge;

const RAMP: &str = include_str!("../../../scenarios/article-ramp.yaml");
const SPIKE: &str = include_str!("../../../scenarios/article-spike.yaml");

fn scenario(text: &str) -> Scenario {
    let document = Document::read(text.as_bytes(), &|_| Err(String::new())).unwrap();
    document.scenario().unwrap()
}

/// A load that always changes, with noise and pods of different speed.
fn noisy() -> String {
    let noise = "cpu: {sum: [{spike: {base: 2400m, peak: 5000m, start: 2m, end: 6m}}, {noise: {amplitude: 400m, every: 15}}]}";
    let (before, rest) = SPIKE.split_once("cpu: {spike").unwrap();
    let (_, after) = rest.split_once('\n').unwrap();
    format!("{before}{noise}\n{after}").replace("startup: 45s", "startup: 20s..1m")
}

fn problem(text: &str, pain: Pain) -> Problem {
    let options = Options {
        pain,
        seeds: 3,
        has_period: false,
        peak_percent: None,
        autoscaler: None,
    };
    Problem::new(&[scenario(text)], &options).unwrap()
}

/// The result of a short search.
fn found(problem: &Problem, part: Part) -> Found {
    search(problem, part, 2000, &AtomicUsize::new(0))
}

#[test]
fn no_point_of_a_coarse_grid_is_better_than_the_front() {
    for (text, pain) in [
        (RAMP.to_owned(), Pain::Above),
        (SPIKE.to_owned(), Pain::Unserved),
        (noisy(), Pain::Above),
    ] {
        let problem = problem(&text, pain);
        let front = search(&problem, WHOLE, 20_000, &AtomicUsize::new(0));
        // Every second value of the target; for the other important knobs the ends and the middle.
        let coarse = |knob: usize| {
            let values = problem.knobs[knob].values.len();
            match knob {
                0 => (0..=values).step_by(3).collect(),
                1 | 4 | 7 => vec![0, 1, values.div_ceil(2), values],
                8 => vec![0, 1],
                _ => vec![0],
            }
        };
        let mut grid = vec![Setting::default()];
        for knob in 0..problem.knobs.len() {
            let more = grid.iter().flat_map(|setting| {
                coarse(knob).into_iter().map(move |choice| {
                    let mut setting = *setting;
                    setting[knob] = choice as u8;
                    setting
                })
            });
            grid = more.collect();
        }
        assert!(grid.len() > 500, "{}", grid.len());
        let mut other_days = problem.other_days();
        for setting in grid {
            let score = problem.score(&setting);
            let is_matched = score.peak_percent > problem.peak_percent
                || front.points.iter().any(|point| {
                    point.score.cost() <= score.cost() && point.score.pain <= score.pain
                })
                || !problem.is_steady(&mut other_days, &setting, &score);
            assert!(is_matched, "{:?} has {score:?}", problem.fields(&setting));
        }
    }
}

#[test]
fn the_result_does_not_depend_on_threads_and_parts() {
    let problem = problem(&noisy(), Pain::Above);
    let lines = |threads: usize, part: Part| {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads);
        pool.build()
            .unwrap()
            .install(|| found(&problem, part).lines())
    };
    let whole = lines(1, WHOLE);
    assert_eq!(whole, lines(2, WHOLE));
    let parts: String = [2, 0, 1]
        .map(|index| lines(2, Part { index, of: 3 }))
        .concat();
    assert_eq!(merge(&parts).as_ref(), Ok(&whole));
    assert_eq!(Found::read(&whole).unwrap(), found(&problem, WHOLE));
}

#[test]
fn the_changed_file_has_the_printed_results() {
    for text in [RAMP.to_owned(), noisy()] {
        let problem = problem(&text, Pain::Above);
        let front = found(&problem, WHOLE);
        for point in &front.points {
            let mut changed = Node::of_file(text.as_bytes()).unwrap().to_value();
            problem.write(&mut changed, &point.set);
            let changed = Node::rewrite(text.as_bytes(), &changed).unwrap();
            let changed = scenario(&changed);
            let days = (0..problem.days() as u64).map(|seed| {
                let world = Scenario {
                    seed,
                    ..changed.clone()
                }
                .world()
                .unwrap();
                flyball_sim::run::results(&world).remove(0)
            });
            let mut days: Vec<_> = days.collect();
            if point
                .set
                .keys()
                .any(|field| field.starts_with("spec.metrics"))
            {
                // With a changed target, this run counts the time above the new one, which can't be
                // compared.
                for day in &mut days {
                    day.seconds_above_target = point.score.pain;
                }
            }
            let score = Score::of(&days, Pain::Above);
            assert_eq!(
                (score.pod_seconds, score.pain, score.peak_percent),
                (
                    point.score.pod_seconds,
                    point.score.pain,
                    point.score.peak_percent
                ),
                "{:?}",
                point.set
            );
        }
    }
}

#[test]
fn an_autoscaler_that_cannot_be_tuned_is_an_error() {
    let options = |autoscaler: Option<&str>| Options {
        pain: Pain::Above,
        seeds: 1,
        has_period: false,
        peak_percent: None,
        autoscaler: autoscaler.map(str::to_owned),
    };
    let first = RAMP.replace("autoscaling/v2", "autoscaling/v1");
    let first = first.split("      metrics:").next().unwrap().to_owned();
    let external = RAMP.replace(
        "resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}",
        "external: {metric: {name: x}, target: {type: Value, value: 5}}",
    );
    let external = external.replace("type: Resource", "type: External");
    for (texts, name, expected) in [
        (
            vec![RAMP],
            Some("api"),
            "no autoscaler api: the scenario has web",
        ),
        (vec![&*first], None, "the autoscaler is autoscaling/v1"),
        (vec![&*external], None, "no metric of the autoscaler"),
        (
            vec![RAMP, &*RAMP.replace("maxReplicas: 100", "maxReplicas: 9")],
            None,
            "have different autoscalers",
        ),
    ] {
        let scenarios: Vec<_> = texts.into_iter().map(scenario).collect();
        let refused = Problem::new(&scenarios, &options(name))
            .unwrap_err()
            .to_string();
        assert!(refused.contains(expected), "{refused}");
    }
    let ramp = problem(RAMP, Pain::Above);
    let spike = problem(SPIKE, Pain::Above);
    let refused = spike.check(&found(&ramp, WHOLE)).unwrap_err();
    assert!(refused.to_string().contains("from another scenario"));
    let other: BTreeMap<String, Value> = [("spec.minReplicas".to_owned(), json!(77))].into();
    let refused = ramp.setting(&other).unwrap_err();
    assert!(refused.to_string().contains("from another scenario"));
}
