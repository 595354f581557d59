//! The pauses of autoscalers and of their adapter after sequences of reads.

use serde_json::{from_value, json};

use super::*;

struct Reads {
    read_pauses: ReadPauses,
    now_ms: UnixMs,
}

fn hpa(name: &str) -> HorizontalPodAutoscaler {
    let metric = json!({"type": "External", "external": {"metric": {"name": "queue"}}});
    from_value(json!({"metadata": {"name": name, "uid": name}, "spec": {"metrics": [metric]}}))
        .unwrap()
}

impl Reads {
    fn new() -> Self {
        Self {
            read_pauses: ReadPauses::new(Duration::from_secs(15)),
            now_ms: 1_000_000,
        }
    }

    fn fail(&self, name: &str) {
        self.read_pauses
            .observe(&hpa(name), 0, Some(&"refused".into()), self.now_ms);
    }

    /// The status shows a failure of the built-in controller, and so many seconds later a value.
    fn built_in_fails_for(&mut self, name: &str, seconds: i64) {
        self.built_in_fails(name);
        self.pass(seconds);
        self.read_pauses.built_in_recovers(&hpa(name), self.now_ms);
    }

    fn built_in_fails(&self, name: &str) {
        let mut hpa = hpa(name);
        hpa.status = from_value(json!({"currentMetrics": [{"type": ""}]})).unwrap();
        self.read_pauses.built_in_fails(&hpa, self.now_ms);
    }

    fn pass(&mut self, seconds: i64) {
        self.now_ms += seconds * 1000;
    }

    fn succeed(&self, name: &str, times: u32) {
        for _ in 0..times {
            self.read_pauses.observe(&hpa(name), 0, None, self.now_ms);
        }
    }

    fn seconds_left(&self, name: &str) -> i64 {
        (self.read_pauses.paused_until_ms(&hpa(name)) - self.now_ms).max(0) / 1000
    }

    /// Lets these reads fail, and then waits until so many seconds after the pause of `web`. Returns that pause in seconds.
    fn outage(&mut self, names: &[&str], error: &str, seconds_after: i64) -> i64 {
        for name in names {
            self.read_pauses
                .observe(&hpa(name), 0, Some(&error.into()), self.now_ms);
        }
        let seconds = self.seconds_left("web");

        self.pass(seconds + seconds_after);
        for name in names {
            self.succeed(name, 10);
        }
        seconds
    }
}

#[test]
fn only_runs_that_return_soon_lengthen_the_pause() {
    let down = "unable to fetch metrics from external metrics API: the server is currently unable to handle the request";
    let several = &["mail", "shop", "search"][..];

    for (names, error, seconds_after, pauses) in [
        (&["web"][..], "refused", 10, [15, 15, 15, 15, 15]),
        (&["web", "web"], "refused", 60, [30, 240, 1800, 3600, 3600]),
        (&["web", "web"], "refused", 80, [30, 30, 30, 30, 30]),
        (&["web", "web"], down, 10, [15, 15, 15, 15, 15]),
        (several, "refused", 60, [30, 240, 1800, 3600, 3600]),
        (several, "refused", 80, [30, 30, 30, 30, 30]),
        (several, down, 10, [0, 0, 0, 0, 0]),
    ] {
        let mut reads = Reads::new();

        let found = pauses.map(|_| reads.outage(names, error, seconds_after));

        assert_eq!(found, pauses, "{names:?}, {error}, {seconds_after}");
    }
}

#[test]
fn one_outage_that_lasts_does_not_lengthen_the_pause() {
    let mut reads = Reads::new();

    for _ in 0..20 {
        reads.pass(60);
        reads.fail("web");
    }

    assert_eq!(reads.seconds_left("web"), 30);
}

#[test]
fn a_run_counts_as_a_return_for_as_long_as_the_last_pause_has_lasted() {
    for (seconds_after, seconds) in [(190, 240), (210, 30)] {
        let mut reads = Reads::new();
        reads.fail("web");
        reads.built_in_fails_for("web", 200);
        reads.pass(seconds_after);

        assert_eq!(reads.outage(&["web", "web"], "refused", 0), seconds);
    }
}

#[test]
fn a_run_during_the_pause_does_not_lengthen_it() {
    let mut reads = Reads::new();
    reads.fail("web");
    reads.fail("web");
    reads.succeed("web", 1);

    assert_eq!(reads.outage(&["web", "web"], "refused", 0), 30);
}

/// The seconds of each pause of an autoscaler that never fails, within an hour. Another one fails in every second sync of the built-in
/// controller: always, or only while the first one makes extra reads.
fn pauses_of_bystander(fails_anyway: bool) -> Vec<i64> {
    let mut reads = Reads::new();
    let mut pauses = Vec::new();

    for _ in 0..120 {
        let is_paused = reads.seconds_left("healthy") > 0;
        if fails_anyway || !is_paused {
            reads.built_in_fails_for("last", 15);
        } else {
            reads.pass(15);
        }
        if !is_paused && reads.seconds_left("healthy") > 0 {
            pauses.push(reads.seconds_left("healthy") + 15);
        }
        reads.pass(15);
    }
    pauses
}

#[test]
fn the_whole_adapter_gives_way_if_one_autoscaler_keeps_losing_reads_to_a_quota() {
    assert_eq!(pauses_of_bystander(false), [30, 240, 1800, 3600]);
}

#[test]
fn a_scaler_that_keeps_failing_without_extra_reads_stops_the_others_only_for_minutes() {
    assert_eq!(pauses_of_bystander(true), [30, 240]);
}

#[test]
fn failures_from_before_a_pause_do_not_keep_the_next_one_short() {
    let mut reads = Reads::new();
    reads.built_in_fails_for("last", 0);
    reads.pass(60);

    // The built-in controller is the first to be refused in each minute.
    let pauses = [(); 2].map(|()| {
        reads.built_in_fails_for("last", 0);
        reads.outage(&["mail", "shop", "search"], "refused", 30)
    });

    assert_eq!(pauses, [30, 240]);
}

#[test]
fn autoscalers_that_begin_to_fail_together_are_a_run() {
    for (values_between, seconds) in [(1, [30, 30]), (2, [15, 0])] {
        let reads = Reads::new();

        for name in ["web", "mail", "shop"] {
            reads.fail(name);
            reads.succeed("healthy", values_between);
        }

        let left = ["web", "healthy"].map(|name| reads.seconds_left(name));
        assert_eq!(left, seconds);
    }
}

#[test]
fn they_also_fail_together_if_the_built_in_controller_has_just_been_refused() {
    for (seconds_before, pause) in [(1, 30), (20, 0)] {
        let mut reads = Reads::new();
        let names = ["web", "mail", "shop"];

        for name in names {
            reads.built_in_fails(name);
        }
        reads.pass(seconds_before);
        for name in names {
            reads.fail(name);
        }

        assert_eq!(reads.seconds_left("healthy"), pause);
    }
}

#[test]
fn broken_scalers_do_not_turn_an_isolated_failure_into_a_run() {
    let reads = Reads::new();
    for _ in 0..4 {
        reads.fail("mail");
        reads.fail("shop");
    }
    reads.succeed("web", 4);
    reads.fail("mail");
    reads.fail("shop");

    reads.fail("web");

    assert_eq!(reads.seconds_left("web"), 15);
}

#[test]
fn a_failure_of_the_built_in_controller_counts_like_an_own_one() {
    let mut reads = Reads::new();
    reads.fail("web");

    reads.built_in_fails_for("web", 0);

    assert_eq!(reads.seconds_left("web"), 30);
}

#[test]
fn the_error_of_a_removed_metric_is_forgotten() {
    let reads = Reads::new();
    let mut before = hpa("web");
    before.spec.metrics[0]
        .external
        .as_mut()
        .unwrap()
        .metric
        .name = "typo".into();
    reads
        .read_pauses
        .observe(&before, 0, Some(&"unknown".into()), reads.now_ms);

    reads.succeed("web", 1);

    assert!(!reads.read_pauses.is_failing(&hpa("web")));
}
