//! Counters with a known rate, whose exporters are late, have old samples, or count in steps. They are scraped every 3 s.

#![allow(clippy::unwrap_used, reason = "tests")]

use flyball_series::history::History;
use flyball_series::plan::Plan;
use flyball_series::{Caveat, Format, Measurement, NoValue, Scrape};
use serde_json::{Value, from_value, json};

struct Pod {
    plan: Plan,
    history: History,
}

impl Pod {
    fn new(metric: Value) -> Self {
        Self::with_window(metric, Some(9))
    }

    fn with_window(mut metric: Value, seconds: Option<u32>) -> Self {
        metric["name"] = json!("m");
        metric["windowSeconds"] = json!(seconds);
        let spec = json!({"pods": {"selector": {}, "port": 80}, "metrics": [metric]});
        let plan = Plan::of(&from_value(json!({"spec": spec})).unwrap()).unwrap();
        let history = History::default();
        Self { plan, history }
    }

    fn with_rate() -> Self {
        Self::new(json!({"rate": "a"}))
    }

    /// A response that was requested and received at these seconds.
    fn late(&mut self, (sent, received): (i64, i64), body: &str) -> Result<Measurement, NoValue> {
        let mut scrape = Scrape::new(&self.plan, Format::Text);
        scrape.feed(body.as_bytes()).unwrap();
        let samples = scrape.finish().unwrap();
        let times_ms = (sent * 1000, received * 1000);
        self.history
            .measure(&self.plan, &samples, times_ms)
            .remove(0)
    }

    /// Punctual responses in these seconds. Returns the results, each only if it differs from the one before.
    fn watch(
        &mut self,
        seconds: std::ops::Range<i64>,
        body: impl Fn(i64) -> String,
    ) -> Vec<String> {
        let results = seconds
            .step_by(3)
            .map(|at| text(&self.late((at, at), &body(at))));
        let mut results: Vec<_> = results.collect();
        results.dedup();
        results
    }
}

fn text(result: &Result<Measurement, NoValue>) -> String {
    match result {
        Ok(Measurement {
            value,
            caveat: None,
            ..
        }) => format!("{value:.1}"),
        Ok(Measurement {
            value,
            caveat: Some(caveat),
            ..
        }) => format!("{value:.1} {caveat:?}"),
        Err(why) => format!("{why:?}"),
    }
}

fn steady(at: i64) -> String {
    format!("a {}", 50 * at)
}

#[test]
fn a_late_response_changes_a_rate_only_as_far_as_it_proves() {
    // The counter is read at the start or at the end of 8 s; the last one has grown by 200 a second.
    for (count, expected) in [
        (1500, "50.0 Late"),
        (1900, "50.0 Late"),
        (3550, "200.0 Late"),
    ] {
        let mut pod = Pod::with_rate();
        assert_eq!(
            pod.watch(0..30, steady),
            ["OneSample", "50.0 FirstWindow", "50.0"]
        );
        assert_eq!(text(&pod.late((30, 38), &format!("a {count}"))), expected);
    }
}

#[test]
fn a_scrape_right_after_a_late_response_does_not_show_a_pause() {
    let mut pod = Pod::with_rate();
    pod.watch(0..30, steady);
    // The counter is read at the end of the late response, so the next scrape finds the same value.
    assert_eq!(text(&pod.late((30, 39), &steady(39))), "50.0 Late");
    assert_eq!(pod.watch(39..60, steady), ["50.0 Late", "50.0"]);
}

#[test]
fn a_pod_that_is_always_late_has_a_rate_over_a_longer_time() {
    let mut pod = Pod::with_rate();
    let results = (0..10).map(|round| pod.late((9 * round, 9 * round + 8), &steady(9 * round + 8)));
    let results: Vec<_> = results.collect();
    assert_eq!(results[6], Err(NoValue::Late));
    let last = results[9].clone().unwrap();
    assert_eq!(
        (last.value, last.window_seconds, last.caveat),
        (50.0, 63, Some(Caveat::Late))
    );
}

#[test]
fn samples_with_timestamps_have_their_rate_whatever_the_clock_says() {
    for (age, expected) in [(5, "50.0"), (10, "50.0"), (200, "50.0 Old"), (-10, "50.0")] {
        let body = |at| format!("a {} {}", 50 * (at - age), (at - age) * 1000);
        assert_eq!(
            Pod::with_rate().watch(300..330, body).last().unwrap(),
            expected,
            "{age}"
        );
    }
    let in_microseconds = |at| format!("a {} {}", 50 * at, at * 1_000_000);
    assert_eq!(
        Pod::with_rate()
            .watch(300..330, in_microseconds)
            .last()
            .unwrap(),
        "50.0"
    );
}

#[test]
fn timestamps_show_steps_and_an_exporter_that_has_stopped() {
    let body = |at: i64| {
        format!(
            "a {} {}",
            50 * (at / 30 * 30).min(60),
            (at / 30 * 30).min(60) * 1000
        )
    };
    let expected = ["OneSample", "50.0 Steps { seconds: 30 }", "Stale"];
    assert_eq!(Pod::with_rate().watch(0..150, body), expected);
}

#[test]
fn series_with_timestamps_that_take_turns_never_have_more_than_their_true_rate() {
    // Two workers export every 30 s, the second 6 s after the first.
    let line = |at: i64, delay: i64| {
        let exported = (at - delay) / 30 * 30 + delay;
        format!("a{{w=\"{delay}\"}} {} {}\n", 25 * exported, exported * 1000)
    };
    let mut pod = Pod::with_rate();
    let results = (300..450)
        .step_by(3)
        .map(|at| pod.late((at, at), &(line(at, 0) + &line(at, 6))));
    let complete = results
        .flatten()
        .filter(|one| one.caveat != Some(Caveat::FirstWindow));
    let mut rates: Vec<_> = complete.map(|one| format!("{:.1}", one.value)).collect();
    rates.dedup();
    assert_eq!(rates, ["50.0"]);
}

#[test]
fn a_histogram_is_only_idle_after_two_minutes_without_observations() {
    let mut pod = Pod::new(json!({"histogram": "a", "quantile": 0.5, "absentAsZero": true}));
    let body = |_| "a_bucket{le=\"1\"} 7\na_bucket{le=\"+Inf\"} 7\n".to_owned();
    assert_eq!(pod.watch(0..6, body), ["OneSample"]);
    assert_eq!(pod.watch(6..120, body), ["BetweenObservations"]);
    assert_eq!(pod.watch(120..126, body), ["0.0"]);
}

#[test]
fn a_histogram_of_long_requests_keeps_its_quantile_until_they_end() {
    let metric = json!({"histogram": "a", "quantile": 0.5, "absentAsZero": true});
    let mut pod = Pod::with_window(metric, None);
    let body = |at: i64| {
        let ended = 1 + at.min(450) / 45;
        format!("a_bucket{{le=\"200\"}} {ended}\na_bucket{{le=\"+Inf\"}} {ended}")
    };
    assert_eq!(pod.watch(0..570, body), ["OneSample", "100.0"]);
    assert_eq!(pod.watch(570..600, body), ["100.0", "0.0"]);
}

#[test]
fn a_long_window_has_a_rate_within_a_minute_and_says_what_it_covers() {
    let mut pod = Pod::with_window(json!({"rate": "a"}), Some(180));
    pod.watch(0..54, steady);
    let measured = pod.late((54, 54), &steady(54));
    assert_eq!(text(&measured), "50.0");
    assert_eq!(measured.unwrap().window_seconds, 54);
}

#[test]
fn a_counter_in_steps_never_has_more_than_its_true_rate_and_is_idle_when_they_end() {
    let body = |at: i64| steady(((at + 12) / 60 * 60).min(240));
    let expected = [
        "OneSample",
        "0.0 FirstWindow",
        "0.0 Unchanged",
        "OneSample",
        "FirstStep",
        "50.0 Steps { seconds: 60 }",
        "0.0",
    ];
    assert_eq!(Pod::with_rate().watch(0..400, body), expected);
}

#[test]
fn probes_and_single_requests_are_no_steps() {
    let results = Pod::with_rate().watch(0..300, |at| format!("a {}", at / 20 * 2));
    let is_usual = |result: &String| ["0.0", "0.3"].contains(&result.as_str());
    assert!(results[3..].iter().all(is_usual), "{results:?}");
}

#[test]
fn a_jump_after_a_pause_asks_for_another_scrape_which_confirms_it() {
    let mut pod = Pod::with_rate();
    pod.watch(0..33, |_| steady(0));
    assert_eq!(pod.watch(33..34, |_| steady(3)), ["OneSample"]);
    assert!(pod.history.needs_confirmation());
    assert_eq!(pod.watch(34..35, |_| steady(4)), ["28.6"]);
    assert!(!pod.history.needs_confirmation());
}

#[test]
fn a_histogram_in_steps_is_not_idle_between_them() {
    let mut pod = Pod::new(json!({"histogram": "a", "quantile": 0.5, "absentAsZero": true}));
    let body = |at: i64| {
        format!(
            "a_bucket{{le=\"2\"}} {0}\na_bucket{{le=\"+Inf\"}} {0}",
            at / 30 * 100
        )
    };
    pod.watch(0..60, body);
    assert_eq!(
        pod.watch(60..90, body),
        ["1.0 Steps { seconds: 30 }", "BetweenSteps(30)"]
    );
}

#[test]
fn the_quantile_of_several_pods_is_that_of_all_their_observations() {
    let all = [(30, 0), (0, 10)].map(|(fast, slow)| {
        let mut pod = Pod::new(json!({"histogram": "a", "quantile": 0.9}));
        let body = |at: i64| {
            let (fast, all) = (fast * at, (fast + slow) * at);
            format!(
                "a_bucket{{le=\"1\"}} {fast}\na_bucket{{le=\"2\"}} \
                 {all}\na_bucket{{le=\"+Inf\"}} {all}"
            )
        };
        pod.watch(0..9, body);
        pod.late((9, 9), &body(9)).unwrap()
    });
    let together = Measurement::quantile_of_all(0.9, &all).unwrap();
    assert_eq!(format!("{together:.3}"), "1.600");
}
