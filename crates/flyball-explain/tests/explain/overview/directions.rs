//! The lines "More" and "Fewer". Their values are read from the text and put into new objects, so the search isn't checked with itself.

use flyball_core::time::Instant;
use flyball_explain::input::bundle::Bundle;
use flyball_explain::input::inputs::Inputs;
use flyball_explain::input::situation::Memory;
use flyball_explain::print::brief::{brief_text, shown_facts};
use flyball_explain::report::{Options, Report};
use flyball_hpa::settings::Controller;
use flyball_testkit::{Dice, cases};
use serde_json::{Value, json};

use super::workload::{CALM, NOW_MS, Workload};
use super::{SCREEN, SEED};

const QUEUE: Workload = Workload {
    queue: Some(200),
    ..CALM
};

fn line(objects: Vec<Value>, label: &str) -> String {
    let mut options = Options::new(Controller::default());
    options.at = Some(Instant(NOW_MS));
    let report = Report::new(&Bundle::new(objects), "web", &options).unwrap();
    assert!(SCREEN.height(&brief_text(&report, SCREEN)) <= 24);

    let mut facts = shown_facts(&report).into_iter().map(|fact| json!(fact));
    let fact = facts
        .find(|fact| fact["about"] == label)
        .unwrap_or_default();
    fact["text"].as_str().unwrap_or_default().to_owned()
}

fn number_after(text: &str, word: &str) -> f64 {
    let (_, rest) = text.split_once(word).unwrap_or_default();
    rest.split([' ', '%']).next().unwrap().parse().expect(text)
}

fn recommended(workload: Workload, value: f64) -> i64 {
    let used = value as i64 * workload.request / 100;
    let mut objects = Workload { used, ..workload }.objects("web");
    if workload.queue.is_some() {
        objects.last_mut().unwrap()["items"][0]["value"] = format!("{value:.3}").into();
    }

    let situation = Bundle::new(objects).situation(
        None,
        Instant(NOW_MS),
        Controller::default(),
        Memory::Unknown,
    );
    let outcome = Inputs::new(&situation.unwrap()).decide().outcome;
    outcome.recommendation.unwrap().replicas.into()
}

#[test]
fn the_printed_value_recommends_the_printed_count_and_a_nearer_one_does_not() {
    for number in 0..cases(300) {
        let dice = &mut Dice::new(SEED, number);
        let replicas = 4 + dice.below(30) as i64;
        let load = 64 + dice.below(12) as i64;
        let workload = Workload {
            replicas,
            used: 5 * load,
            queue: *dice.pick(&[None, Some(load * replicas)]),
            starting: dice.below(2) as i64,
            since: 30,
            ..CALM
        };
        let precision = if workload.queue.is_some() { 0.1 } else { 1.0 };

        for (label, sign) in [("More", 1), ("Fewer", -1)] {
            let text = line(workload.objects("web"), label);
            let value = number_after(&text, " at ");
            let promised = number_after(&text, " recommends ") as i64;

            let case = format!("seed {SEED}, case {number}: {text}");
            assert_eq!((promised - replicas).signum(), sign, "{case}");
            assert_eq!(recommended(workload, value), promised, "{case}");
            assert_eq!(
                recommended(workload, value - sign as f64 * precision),
                replicas,
                "{case}"
            );
        }
    }
}

#[test]
#[rustfmt::skip]
fn each_direction_has_a_step_that_lasts() {
    for (workload, label, step) in [
        (CALM, "More", "raise spec.minReplicas above 3"),
        (Workload { max: 3, ..CALM }, "More", "raise spec.maxReplicas"),
        (CALM, "Fewer", "raise its cpu request"),
        (QUEUE, "Fewer", "a target of 100 gives 2"),
        (Workload { min: 3, used: 200, ..CALM }, "Fewer", "allow 2 if you lower spec.minReplicas"),
    ] {
        let text = line(workload.objects("web"), label);
        assert!(text.contains(step), "{text}");
    }
}

#[test]
fn an_owner_takes_the_place_of_the_field() {
    let mut objects = CALM.objects("web");
    objects[0]["metadata"]["ownerReferences"] =
        json!([{"kind": "Shop", "name": "main", "controller": true}]);

    assert!(line(objects, "More").contains("raise the minimum in Shop main"));
}

#[test]
fn one_metric_can_add_pods_and_all_must_fall_to_remove_one() {
    let mut objects = QUEUE.objects("web");
    for list in ["/spec/metrics", "/status/currentMetrics"] {
        let cpu = CALM.hpa("web").pointer(list).unwrap()[0].clone();
        objects[0]
            .pointer_mut(list)
            .unwrap()
            .as_array_mut()
            .unwrap()
            .push(cpu);
    }

    assert!(line(objects.clone(), "More").contains(", or CPU at 78%"));
    assert!(
        line(objects, "Fewer").starts_with("jobs at 140 in total with CPU at 46% recommends 2")
    );
}

#[test]
fn summed_series_show_in_what_they_differ() {
    let series = |queue| json!({"metricName": "jobs", "metricLabels": {"app": "a", "queue": queue}, "value": "100"});
    let mut objects = QUEUE.objects("web");
    objects.last_mut().unwrap()["items"] = json!([series("mail"), series("sms")]);

    assert!(line(objects, "Measures").ends_with("differ in queue (mail and sms)"));
}

#[test]
fn a_finding_takes_their_place() {
    assert_eq!(
        line(Workload { unready: 2, ..CALM }.objects("web"), "More"),
        ""
    );
}
