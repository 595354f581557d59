//! Rounds while lists of metrics are slow or fail, and statuses that wait while their writes are slow.

use flyball_testkit::Reply;

use super::*;

impl Day {
    /// Begins one second after the first round, with no request counted.
    async fn after_first_round() -> Self {
        let day = Self::begin(20);
        day.pass(1).await;
        assert_eq!(gauge(&day.registry, "in_rounds"), WORKLOADS);

        day.reads();
        day
    }

    async fn pass(&self, seconds: u64) {
        self.clock.sleep(Duration::from_secs(seconds)).await;
    }

    /// The lists of metrics and the requests for one workload since the last call.
    fn reads(&self) -> (usize, usize) {
        let mut state = self.cluster.state();
        let lists = std::mem::take(&mut state.metric_lists);
        (lists, std::mem::take(&mut state.metric_reads))
    }

    /// Measures a new load of each workload in `apps`. The target is 800.
    fn measure(&self, apps: std::ops::Range<usize>, load: usize) {
        let mut state = self.cluster.state();
        state.load[apps].fill(load);
        state.scrape_all();
    }
}

#[tokio::test(start_paused = true)]
async fn a_slow_list_delays_its_round_and_adds_no_request() {
    let day = Day::after_first_round().await;
    day.cluster.state().list_faults = vec![Fault::Delay(Duration::from_secs(3)); 3];
    day.measure(0..1, 1600);

    day.pass(13).await;

    assert_eq!(day.reads(), (3, 0));
    assert_eq!(day.cluster.state().writes.first(), Some(&(7, 0, 16)));
}

#[tokio::test(start_paused = true)]
async fn after_a_list_that_fails_twice_or_hangs_the_next_rounds_send_single_requests() {
    let refusal = || Fault::Refusal(Reply::failure(503));

    for (faults, reads, scaled_at) in [
        (vec![refusal()], (4, 0), 4),
        (vec![refusal(), refusal()], (2, 3 * WORKLOADS), 4),
        (vec![Fault::Silence], (1, 2 * WORKLOADS), 8),
    ] {
        let day = Day::after_first_round().await;
        day.cluster.state().list_faults = faults;
        day.measure(0..1, 1600);

        day.pass(12).await;

        assert_eq!(day.reads(), reads);
        assert_eq!(
            day.cluster.state().writes.first(),
            Some(&(scaled_at, 0, 16))
        );

        day.pass(12).await;
        day.reads();
        day.pass(4).await;
        assert_eq!(day.reads(), (1, 0));
    }
}

#[tokio::test(start_paused = true)]
async fn the_wait_for_the_next_list_doubles_until_one_works() {
    let day = Day::after_first_round().await;
    let refusals = |count| vec![Fault::Refusal(Reply::failure(503)); count];
    day.cluster.state().list_faults = refusals(6);

    let mut rounds_with_list = Vec::new();
    for round in 1..=40 {
        if round == 34 {
            day.cluster.state().list_faults = refusals(2);
        }
        day.pass(4).await;
        rounds_with_list.extend((day.reads().0 > 0).then_some(round));
    }

    assert_eq!(rounds_with_list, [1, 6, 15, 32, 33, 34, 39, 40]);
}

#[tokio::test(start_paused = true)]
async fn a_changed_spec_is_synced_at_once_and_not_with_the_last_list() {
    let day = Day::after_first_round().await;
    day.measure(0..1, 1600);

    day.cluster.state().change_spec(0, "maxReplicas", 30);
    day.pass(1).await;

    assert_eq!(day.reads(), (0, 1));
    assert_eq!(day.cluster.state().writes.first(), Some(&(1, 0, 16)));
}

#[tokio::test(start_paused = true)]
async fn a_scale_up_after_a_changed_spec_does_not_delay_the_next_round() {
    let day = Day::after_first_round().await;
    day.pass(2).await;
    day.measure(0..1, 6400);

    day.cluster.state().change_spec(0, "maxReplicas", 30);
    day.pass(6).await;

    let writes: Vec<_> = day.cluster.state().writes.iter().copied().collect();
    assert_eq!(writes, [(3, 0, 16), (4, 0, 30)]);
}

#[tokio::test(start_paused = true)]
async fn an_autoscaler_with_its_own_period_waits_for_no_list() {
    let day = Day::after_first_round().await;
    day.cluster.state().list_faults = vec![Fault::Silence; 3];
    day.cluster.state().change_spec(0, "syncPeriodSeconds", 3);

    day.pass(2).await;
    day.measure(0..2, 1600);
    day.pass(6).await;

    let writes: Vec<_> = day.cluster.state().writes.iter().copied().collect();
    assert_eq!(writes, [(4, 0, 16), (8, 1, 16)]);
}

#[tokio::test(start_paused = true)]
async fn autoscalers_keep_their_period_when_too_few_are_left_for_rounds() {
    let day = Day::after_first_round().await;
    (1..WORKLOADS).for_each(|app| day.cluster.state().delete_hpa(app));

    day.pass(12).await;

    assert_eq!(day.reads(), (0, 3));
    assert_eq!(gauge(&day.registry, "in_rounds"), 0);
}

#[tokio::test(start_paused = true)]
async fn a_replica_count_is_written_at_once_and_no_waiting_status_replaces_it() {
    let day = Day::after_first_round().await;
    day.cluster.state().status_fault = Some(Fault::Delay(Duration::from_millis(900)));
    day.measure(0..WORKLOADS, 840);

    // In the next round, the write of this one has begun, and that of the last one still waits.
    let apps = [13, WORKLOADS - 1];
    day.pass(4).await;
    for app in apps {
        day.measure(app..app + 1, 1600);
    }
    day.pass(6).await;

    for app in apps {
        assert_eq!(
            day.cluster.state().status(app)["desiredReplicas"],
            16,
            "{app}"
        );
    }
    day.pass(20).await;

    let state = day.cluster.state();
    assert_eq!(state.conflicts, 0);
    for app in (0..WORKLOADS).filter(|app| !apps.contains(app)) {
        let usage = &state.status(app)["currentMetrics"][0]["resource"]["current"];
        assert_eq!(usage["averageValue"], "105m", "{app}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_controller_that_stops_finishes_its_writes_and_begins_no_more() {
    let day = Day::after_first_round().await;
    day.cluster.state().status_fault = Some(Fault::Delay(Duration::from_millis(900)));
    day.measure(0..WORKLOADS, 840);
    day.pass(4).await;

    let before = day.cluster.state().status_writes;
    day.controller.stop().await;
    let written = day.cluster.state().status_writes;
    day.pass(60).await;

    assert!((before + 1..2 * WORKLOADS).contains(&written), "{written}");
    assert_eq!(day.cluster.state().status_writes, written);
}

#[tokio::test(start_paused = true)]
async fn a_tenth_of_all_workloads_scale_in_one_round_with_one_list() {
    let day = Day::after_first_round().await;
    day.measure(0..WORKLOADS / 10, 1600);

    day.pass(4).await;

    let expected = (0..WORKLOADS / 10).map(|app| (4, app, 16)).collect();
    assert_eq!(day.cluster.state().writes, expected);
    assert_eq!(day.reads(), (1, 0));
}

#[tokio::test(start_paused = true)]
async fn a_scaling_policy_allows_a_step_in_each_of_its_periods() {
    for (period, seconds) in [(4, [4, 8, 12]), (8, [4, 12, 20])] {
        let day = Day::after_first_round().await;
        let policy = json!({"type": "Pods", "value": 1, "periodSeconds": period});
        let rules =
            json!({"selectPolicy": "Max", "stabilizationWindowSeconds": 0, "policies": [policy]});
        let behavior = json!({"scaleUp": rules, "scaleDown": rules});

        day.cluster.state().change_spec(0, "behavior", behavior);
        day.cluster.state().scale_fault = Some(Fault::Delay(Duration::from_millis(20)));
        day.pass(1).await;
        day.measure(0..1, 1600);
        day.pass(20).await;

        let state = day.cluster.state();
        let steps: Vec<_> = state.writes.iter().take(3).map(|write| write.0).collect();
        assert_eq!(steps, seconds);
    }
}

#[tokio::test(start_paused = true)]
async fn a_list_that_was_requested_before_the_sync_of_a_changed_spec_is_not_used_after_it() {
    let day = Day::after_first_round().await;
    day.cluster.state().list_faults = vec![Fault::Delay(Duration::from_millis(1500))];

    day.pass(4).await;
    day.cluster.state().change_spec(0, "maxReplicas", 30);
    day.pass(2).await;

    assert_eq!(day.reads(), (1, 2));
}

#[tokio::test(start_paused = true)]
async fn a_fast_list_after_a_slow_one_has_its_round() {
    let day = Day::after_first_round().await;
    day.cluster.state().list_faults = vec![Fault::Delay(Duration::from_secs(3))];

    day.clock.sleep(Duration::from_millis(6500)).await;
    day.measure(0..1, 1600);
    day.pass(3).await;

    assert_eq!(day.reads(), (2, 0));
    assert_eq!(day.cluster.state().writes.first(), Some(&(9, 0, 16)));
}

/// The rules of one direction of `behavior`, with a policy that allows any step.
fn rules(window_seconds: u64, period_seconds: u64) -> Value {
    let policy = json!({"type": "Pods", "value": 100, "periodSeconds": period_seconds});
    json!({"selectPolicy": "Max", "stabilizationWindowSeconds": window_seconds, "policies": [policy]})
}

#[tokio::test(start_paused = true)]
async fn a_window_ends_in_its_round_although_that_list_is_faster_than_the_first() {
    for (load, replicas) in [(1600, 16), (400, 4)] {
        let day = Day::after_first_round().await;
        let behavior = json!({"scaleUp": rules(8, 4), "scaleDown": rules(8, 4)});
        day.cluster.state().change_spec(0, "behavior", behavior);
        day.cluster.state().list_faults = vec![Fault::Delay(Duration::from_millis(200))];
        day.pass(4).await;
        day.reads();

        day.measure(0..1, load);
        day.pass(12).await;

        assert_eq!(day.cluster.state().writes.first(), Some(&(12, 0, replicas)));
        assert_eq!(day.reads(), (3, 0));
    }
}

#[tokio::test(start_paused = true)]
async fn an_autoscaler_keeps_the_list_while_a_long_policy_counts_its_change() {
    let day = Day::after_first_round().await;
    let behavior = json!({"scaleUp": rules(0, 4), "scaleDown": rules(0, 600)});
    day.cluster.state().change_spec(0, "behavior", behavior);
    day.cluster.state().scale_fault = Some(Fault::Delay(Duration::from_millis(20)));
    day.pass(1).await;
    day.reads();

    day.measure(0..1, 1600);
    day.pass(4).await;
    day.measure(0..1, 1600);
    day.pass(36).await;

    assert_eq!(day.cluster.state().writes.first(), Some(&(4, 0, 16)));
    assert_eq!(day.reads(), (10, 0));
}

#[tokio::test(start_paused = true)]
async fn two_scale_ups_without_behavior_are_a_whole_period_apart_after_a_slow_list() {
    let day = Day::after_first_round().await;
    day.cluster.state().list_faults = vec![Fault::Delay(Duration::from_secs(3))];
    day.measure(0..1, 6400);

    day.pass(12).await;

    let writes: Vec<_> = day.cluster.state().writes.iter().copied().collect();
    assert_eq!(writes, [(7, 0, 16), (11, 0, 20)]);
}

impl Day {
    /// Lets the first workload scale by one pod in each period, with requests for its scale that take 200 ms.
    fn allow_one_pod_a_period(&self) {
        let mut rules = rules(0, 4);
        rules["policies"][0]["value"] = 1.into();

        let mut state = self.cluster.state();
        state.change_spec(0, "behavior", json!({"scaleUp": rules, "scaleDown": rules}));
        state.scale_fault = Some(Fault::Delay(Duration::from_millis(200)));
    }

    fn seconds_of_scaling(&self) -> Vec<u64> {
        let state = self.cluster.state();
        state.writes.iter().map(|write| write.0).collect()
    }
}

#[tokio::test(start_paused = true)]
async fn a_round_that_begins_during_the_sync_of_a_changed_spec_follows_it() {
    let day = Day::after_first_round().await;
    day.clock.sleep(Duration::from_millis(2900)).await;
    day.measure(0..1, 1600);

    day.allow_one_pod_a_period();
    day.pass(6).await;

    assert_eq!(day.seconds_of_scaling(), [4, 8]);
}

#[tokio::test(start_paused = true)]
async fn a_growing_workload_loses_no_round_to_slow_lists() {
    let day = Day::after_first_round().await;
    day.allow_one_pod_a_period();
    day.cluster.state().list_faults = vec![Fault::Delay(Duration::from_millis(3500)); 6];
    day.pass(1).await;

    day.measure(0..1, 1600);
    day.pass(21).await;

    assert_eq!(day.seconds_of_scaling(), [7, 12, 16, 20]);
}

#[tokio::test(start_paused = true)]
async fn a_sync_that_cannot_use_its_list_does_not_get_the_one_that_is_on_its_way() {
    let day = Day::after_first_round().await;
    day.allow_one_pod_a_period();
    day.cluster.state().list_faults = vec![Fault::Delay(Duration::from_millis(3800)); 4];
    day.pass(1).await;
    day.measure(0..1, 1600);

    // At 12 s, the second list has arrived, and the sync still waits for a period after its scale-up.
    day.pass(10).await;
    day.reads();
    day.cluster.state().resize(0, 7);

    day.pass(2).await;
    assert_eq!(day.reads().1, 1, "the second list has a deleted pod");

    day.pass(4).await;
    assert_eq!(day.reads().1, 1, "the third list was requested too early");
}

#[tokio::test(start_paused = true)]
async fn a_scale_up_window_of_one_period_delays_nothing() {
    let day = Day::after_first_round().await;
    let behavior = json!({"scaleUp": rules(4, 4), "scaleDown": rules(8, 4)});
    day.cluster.state().change_spec(0, "behavior", behavior);
    day.cluster.state().list_faults = vec![Fault::Delay(Duration::from_millis(200))];
    day.pass(4).await;

    day.measure(0..1, 1600);
    day.pass(8).await;

    assert_eq!(day.cluster.state().writes.first(), Some(&(8, 0, 16)));
}

#[tokio::test(start_paused = true)]
async fn statuses_replace_each_other_while_a_write_of_their_autoscaler_is_slow() {
    let day = Day::after_first_round().await;
    day.cluster.state().status_fault = Some(Fault::Delay(Duration::from_secs(12)));
    let before = day.cluster.state().status_writes;

    for load in [816, 832, 848] {
        day.measure(0..1, load);
        day.pass(4).await;
    }
    day.pass(16).await;

    let state = day.cluster.state();
    let usage = &state.status(0)["currentMetrics"][0]["resource"]["current"];
    assert_eq!(usage["averageValue"], "106m");
    assert_eq!(state.status_writes, before + 2);
}

#[tokio::test(start_paused = true)]
async fn rounds_start_at_200_autoscalers_or_when_single_requests_exceed_the_limit() {
    for (autoscalers, per_second, rounds_only_if_needed, has_rounds) in [
        (199, 20.0, true, false),
        (200, 20.0, true, true),
        (29, 2.0, true, false),
        (31, 2.0, true, true),
        (19, 1.0, true, false),
        (20, 20.0, false, true),
    ] {
        let clock = Clock::starting_at(946_684_800_000);
        let cluster = Cluster::new(clock.clone());
        (0..autoscalers).for_each(|app| cluster.state().create(app));

        let mut config = Config {
            rounds_only_if_needed,
            ..Config::default()
        };
        config.rate.per_second = per_second;
        let registry = Registry::new();
        let controller = start(&cluster, &clock, config, &registry);
        clock.sleep(Duration::from_secs(1)).await;
        controller.stop().await;

        let members = if has_rounds { autoscalers } else { 0 };
        assert_eq!(gauge(&registry, "in_rounds"), members, "{autoscalers}");
        assert_eq!(
            cluster.state().metric_lists > 0,
            has_rounds,
            "{autoscalers}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn refused_statuses_of_the_background_writer_count_as_failing() {
    let day = Day::after_first_round().await;
    day.cluster.state().status_fault = Some(Fault::Refusal(Reply::failure(403)));
    day.measure(0..3, 840);

    day.pass(45).await;

    assert_eq!(gauge(&day.registry, "failing_requests"), 3);
}

#[tokio::test(start_paused = true)]
async fn one_slow_write_is_a_problem_for_two_minutes() {
    let day = Day::after_first_round().await;
    day.cluster.state().scale_fault = Some(Fault::Delay(Duration::from_millis(1200)));
    day.measure(0..1, 1600);

    day.pass(100).await;
    assert!(gauge(&day.registry, "backend_trouble") > 0);

    day.pass(40).await;
    assert_eq!(gauge(&day.registry, "backend_trouble"), 0);
}
