//! The rules of the queue one by one, and random scripts that compare it with a very simple model.

use proptest::prelude::*;

use super::*;

const PERIOD_MS: i64 = 15_000;

fn queue() -> Queue<&'static str> {
    Queue::new(Duration::from_millis(PERIOD_MS as u64))
}

/// Runs `key` at `now_ms`, which takes no time, and schedules the next run as a worker does.
fn sync(queue: &mut Queue<&'static str>, now_ms: UnixMs) -> Option<Run<&'static str>> {
    let run = queue.get(now_ms)?;
    queue.requeue(&run.key, now_ms);
    queue.done(&run.key, now_ms);
    Some(run)
}

#[test]
fn a_new_key_does_not_wait_longer_because_its_interval_is_short() {
    let mut queue = queue();
    queue.set_interval(&"short", Duration::from_secs(3));
    queue.add(&"short", 0);
    queue.add(&"plain", 1000);

    let run = queue.get(5000).unwrap();

    assert_eq!(run.key, "short");
    let place = queue.place_in_line(queue.due(&run), run.origin);
    assert_eq!(place.stretched_ms(PERIOD_MS), 0);
}

#[test]
fn the_interval_is_the_global_period_unless_the_item_has_its_own() {
    let mut queue = queue();
    assert_eq!(queue.delay(&"a"), (15_000, PeriodSource::Global));
    queue.set_interval(&"a", Duration::from_secs(3));
    assert_eq!(queue.delay(&"a"), (3_000, PeriodSource::Spec));
    queue.forget(&"a");
    assert_eq!(queue.delay(&"a"), (3_000, PeriodSource::Spec));
    assert_eq!(queue.num_requeues(&"a"), 1);
    queue.remove(&"b");
    queue.clear_interval(&"a");
    assert_eq!(queue.delay(&"a"), (15_000, PeriodSource::Global));
}

#[test]
fn a_first_delay_is_longer_until_a_periodic_run_has_started() {
    let mut queue = queue();
    queue.delay_first(&"a", 200_000);
    queue.add(&"a", 0);
    let delay_ms = |run: Option<Run<_>>| match run?.origin {
        Origin::Event => Some(0),
        Origin::Period { delay_ms, .. } => Some(delay_ms),
    };
    assert_eq!(delay_ms(sync(&mut queue, 0)), Some(0));
    // The run has written a status, which leads to an event.
    queue.add_rate_limited(&"a", 10);
    assert_eq!(queue.next_due(), Some(18_000));
    let asked = [18_000, 33_000, 48_000].map(|now_ms| delay_ms(sync(&mut queue, now_ms)));
    assert_eq!(asked, [18_000, 15_000, 15_000].map(Some));
}

#[test]
fn the_earliest_of_several_delays_counts() {
    let mut queue = queue();
    queue.add_after(&"a", Duration::from_secs(5), 0);
    queue.add_after(&"a", Duration::from_secs(9), 0);
    assert_eq!(queue.next_due(), Some(5_000));
    queue.add_after(&"a", Duration::from_secs(2), 1_000);
    assert_eq!(queue.next_due(), Some(3_000));
    assert!(queue.get(3_000).is_some());
    assert_eq!(queue.next_due(), None);
}

#[test]
fn an_immediate_add_leaves_the_waiting_entry() {
    let mut queue = queue();
    queue.add(&"a", 0);
    sync(&mut queue, 0);
    queue.add(&"a", 14_500);
    assert_eq!(
        sync(&mut queue, 14_500).map(|run| run.origin),
        Some(Origin::Event)
    );
    let origin = Origin::Period {
        delay_ms: PERIOD_MS,
        source: PeriodSource::Global,
    };
    assert_eq!(sync(&mut queue, 15_000).map(|run| run.origin), Some(origin));
    assert_eq!(queue.next_due(), Some(30_000));
}

#[test]
fn an_add_during_the_run_runs_right_after_it() {
    let mut queue = queue();
    queue.add(&"a", 0);
    let run = queue.get(0).expect("ready");
    assert!(queue.add(&"a", 10));
    assert!(!queue.add(&"a", 20));
    assert_eq!(queue.get(20), None);
    assert_eq!(queue.done(&run.key, 30), Some(30));
    assert_eq!(queue.get(30).map(|run| run.ready_ms), Some(10));
}

#[test]
fn a_shorter_interval_pulls_the_waiting_entry_forward_and_a_longer_one_does_not_push_it() {
    let mut queue = queue();
    queue.add(&"a", 0);
    sync(&mut queue, 0);
    queue.set_interval(&"a", Duration::from_secs(3));
    queue.add_rate_limited(&"a", 1_000);
    assert_eq!(queue.next_due(), Some(4_000));
    queue.set_interval(&"a", Duration::from_mins(1));
    queue.add_rate_limited(&"a", 2_000);
    assert_eq!(queue.next_due(), Some(4_000));
}

#[test]
fn deleting_forgets_the_interval_but_not_the_waiting_entry() {
    let mut queue = queue();
    queue.set_interval(&"a", Duration::from_secs(3));
    queue.add_rate_limited(&"a", 0);
    queue.remove(&"a");
    assert_eq!(queue.delay(&"a"), (PERIOD_MS, PeriodSource::Global));
    assert_eq!(queue.next_due(), Some(3_000));
}

#[test]
fn equal_due_times_run_in_the_order_they_were_asked_for() {
    let mut queue = queue();
    for key in ["c", "a", "b"] {
        queue.add_rate_limited(&key, 0);
    }
    let order: Vec<_> = std::iter::from_fn(|| sync(&mut queue, PERIOD_MS))
        .map(|run| run.key)
        .collect();
    assert_eq!(order, ["c", "a", "b"]);
}

#[test]
fn a_removed_key_leaves_nothing_behind() {
    let mut queue = queue();
    queue.set_interval(&"a", Duration::from_secs(3));
    queue.add(&"a", 0);
    sync(&mut queue, 0);
    queue.remove(&"a");
    let run = queue.get(3_000).expect("the waiting entry runs");
    queue.done(&run.key, 3_000);
    assert!(queue.items.is_empty() && queue.waiting.is_empty() && queue.ready.is_empty());
}

/// The delay ratio of KEP-6003: which of the runs at these times are measured.
#[test]
fn a_delay_is_sampled_from_the_second_periodic_run_on() {
    let mut queue = queue();
    queue.add(&"a", 0);
    let sample = |run: Option<Run<_>>| run.and_then(|run| run.delay);
    assert_eq!(sample(sync(&mut queue, 0)), None, "an event");
    assert_eq!(
        sample(sync(&mut queue, 15_000)),
        None,
        "the first periodic run"
    );
    let expected = DelaySample {
        observed_ms: 16_500,
        asked_ms: PERIOD_MS,
        source: PeriodSource::Global,
    };
    assert_eq!(sample(sync(&mut queue, 31_500)), Some(expected));
    queue.add(&"a", 40_000);
    assert_eq!(sample(sync(&mut queue, 40_000)), None, "an event");
    let sampled = sample(sync(&mut queue, 46_500)).expect("scheduled before the event");
    assert_eq!(
        sampled.observed_ms, PERIOD_MS,
        "measured from where it was scheduled"
    );
    assert!(sample(sync(&mut queue, 61_500)).is_some());
}

#[test]
fn a_run_that_an_event_and_a_delay_ask_for_is_not_sampled() {
    for event_first in [false, true] {
        let mut queue = queue();
        queue.add(&"a", 0);
        for now_ms in [0, 15_000, 30_000] {
            sync(&mut queue, now_ms);
        }
        if event_first {
            queue.add(&"a", 44_000);
        }
        queue.advance(45_000);
        queue.add(&"a", 46_000);
        assert_eq!(sync(&mut queue, 47_000).and_then(|run| run.delay), None);
        let next = sync(&mut queue, 62_000).and_then(|run| run.delay);
        assert_eq!(next.map(|sample| sample.observed_ms), Some(PERIOD_MS));
    }
}

#[test]
fn a_longer_period_is_measured_from_the_run_that_asked_for_it() {
    let mut queue = queue();
    queue.set_interval(&"a", Duration::from_secs(5));
    queue.add(&"a", 0);
    for now_ms in [0, 5_000] {
        sync(&mut queue, now_ms);
    }
    queue.set_interval(&"a", Duration::from_secs(30));
    queue.add(&"a", 7_000);
    sync(&mut queue, 7_000);
    let asked = [10_000, 40_000].map(|now_ms| sync(&mut queue, now_ms)?.delay);
    assert_eq!(
        asked.map(|sample| sample.map(|sample| sample.asked_ms)),
        [Some(5_000), Some(30_000)]
    );
}

#[test]
fn a_delay_pulled_forward_is_not_sampled() {
    let mut queue = queue();
    queue.add(&"a", 0);
    sync(&mut queue, 0);
    sync(&mut queue, 15_000);
    queue.set_interval(&"a", Duration::from_secs(3));
    queue.add_rate_limited(&"a", 20_000);
    assert_eq!(sync(&mut queue, 23_000).and_then(|run| run.delay), None);
    let next = sync(&mut queue, 26_000).and_then(|run| run.delay);
    let expected = DelaySample {
        observed_ms: 3_000,
        asked_ms: 3_000,
        source: PeriodSource::Spec,
    };
    assert_eq!(next, Some(expected));
}

#[test]
fn deleting_forgets_the_timing_so_that_the_run_which_finds_nothing_is_not_sampled() {
    let mut queue = queue();
    queue.add(&"a", 0);
    for now_ms in [0, 15_000, 30_000] {
        sync(&mut queue, now_ms);
    }
    queue.remove(&"a");
    let run = queue.get(45_000).expect("the waiting entry runs");
    assert_eq!(run.delay, None);
}

/// The same queue as plain lists, searched completely at every step.
#[derive(Default)]
struct Model {
    intervals: Vec<(u8, i64)>,
    /// (due, order, key)
    waiting: Vec<(UnixMs, usize, u8)>,
    /// (key, since, delay)
    ready: Vec<(u8, UnixMs, i64)>,
    now_ms: UnixMs,
    /// Whether the run is periodic, by key.
    again: BTreeMap<u8, bool>,
    running: Vec<u8>,
    order: usize,
}

impl Model {
    fn delay(&self, key: u8) -> i64 {
        self.intervals
            .iter()
            .find(|(k, _)| *k == key)
            .map_or(PERIOD_MS, |(_, ms)| *ms)
    }

    fn add(&mut self, key: u8) {
        self.want(key, false);
    }

    fn want(&mut self, key: u8, is_periodic: bool) {
        if self.running.contains(&key) {
            *self.again.entry(key).or_default() |= is_periodic;
        } else if self.ready.iter().all(|(k, ..)| *k != key) {
            let least_ms = if is_periodic { 0 } else { PERIOD_MS };
            self.ready
                .push((key, self.now_ms, self.delay(key).max(least_ms)));
        }
    }

    fn add_after(&mut self, key: u8, delay_ms: i64, now_ms: UnixMs) {
        if delay_ms == 0 {
            return self.add(key);
        }
        let due_ms = now_ms + delay_ms;
        if self
            .waiting
            .iter()
            .any(|(due, _, k)| *k == key && *due <= due_ms)
        {
            return;
        }
        self.waiting.retain(|(_, _, k)| *k != key);
        self.waiting.push((due_ms, self.order, key));
        self.order += 1;
    }

    fn get(&mut self, now_ms: UnixMs) -> Option<u8> {
        self.waiting.sort_unstable();
        let (due, later) = self.waiting.iter().partition(|(due, _, _)| *due <= now_ms);
        self.waiting = later;
        let due: Vec<_> = due;
        for (_, _, key) in due {
            self.want(key, true);
        }
        let is_latest = |(_, since, delay): &(u8, i64, i64)| {
            self.ready
                .iter()
                .all(|(_, other, its)| (now_ms - since) * its >= (now_ms - other) * delay)
        };
        let deadline = |(_, since, delay): &(u8, i64, i64)| {
            since - delay + PERIOD_MS.max(*delay) + PERIOD_MS / 20
        };
        let missed = self
            .ready
            .iter()
            .map(deadline)
            .min()
            .filter(|at| *at <= now_ms);
        self.ready
            .iter()
            .position(|one| missed.map_or_else(|| is_latest(one), |at| deadline(one) == at))
            .map(|latest| self.ready.remove(latest).0)
            .inspect(|key| self.running.push(*key))
    }

    fn done(&mut self, key: u8) {
        self.running.retain(|k| *k != key);
        if let Some(is_periodic) = self.again.remove(&key) {
            self.want(key, is_periodic);
        }
    }
}

#[derive(Clone, Debug)]
enum Step {
    Add(u8),
    AddAfter(u8, i64),
    AddRateLimited(u8),
    SetInterval(u8, i64),
    ClearInterval(u8),
    Remove(u8),
    Get,
    Finish(usize, bool),
    Pass(i64),
}

fn step() -> impl Strategy<Value = Step> {
    let key = 0_u8..4;
    prop_oneof![
        key.clone().prop_map(Step::Add),
        (key.clone(), 0_i64..20_000).prop_map(|(key, ms)| Step::AddAfter(key, ms)),
        key.clone().prop_map(Step::AddRateLimited),
        (key.clone(), 1_i64..20_000).prop_map(|(key, ms)| Step::SetInterval(key, ms)),
        key.clone().prop_map(Step::ClearInterval),
        key.prop_map(Step::Remove),
        Just(Step::Get),
        Just(Step::Get),
        (0_usize..4, any::<bool>()).prop_map(|(index, next)| Step::Finish(index, next)),
        (0_i64..10_000).prop_map(Step::Pass),
    ]
}

fn play(queue: &mut Queue<u8>, model: &mut Model, step: &Step, now_ms: &mut UnixMs) {
    model.now_ms = *now_ms;
    match *step {
        Step::Add(key) => {
            queue.add(&key, *now_ms);
            model.add(key);
        }
        Step::AddAfter(key, delay_ms) => {
            queue.add_after(&key, Duration::from_millis(delay_ms as u64), *now_ms);
            model.add_after(key, delay_ms, *now_ms);
        }
        Step::AddRateLimited(key) => {
            queue.add_rate_limited(&key, *now_ms);
            model.add_after(key, model.delay(key), *now_ms);
        }
        Step::SetInterval(key, interval_ms) => {
            queue.set_interval(&key, Duration::from_millis(interval_ms as u64));
            model.intervals.retain(|(k, _)| *k != key);
            model.intervals.push((key, interval_ms));
        }
        Step::ClearInterval(key) => {
            queue.clear_interval(&key);
            model.intervals.retain(|(k, _)| *k != key);
        }
        Step::Remove(key) => {
            queue.remove(&key);
            model.intervals.retain(|(k, _)| *k != key);
        }
        Step::Get => {
            assert_eq!(queue.get(*now_ms).map(|run| run.key), model.get(*now_ms));
        }
        Step::Finish(index, next) => {
            let Some(key) = model.running.get(index).copied() else {
                return;
            };
            if next {
                queue.requeue(&key, *now_ms);
                model.add_after(key, model.delay(key), *now_ms);
            }
            queue.done(&key, *now_ms);
            model.done(key);
        }
        Step::Pass(passed_ms) => *now_ms += passed_ms,
    }
}

proptest! {
    /// Each status write adds a delay, at any time between two runs.
    #[test]
    fn a_first_delay_is_never_early_and_never_later_than_allowed_and_the_next_ones_are_plain(
        lateness_ppm in 0..1_000_000_u32,
        interval_ms in 3_000..3_600_000_i64,
        written in prop::collection::vec(0.0..1.0, 0..5),
    ) {
        let mut queue = queue();
        queue.set_interval(&"a", Duration::from_millis(interval_ms as u64));
        queue.delay_first(&"a", lateness_ppm);
        queue.add(&"a", 0);
        let mut starts = vec![0];
        for _ in 0..3 {
            let now_ms = starts[starts.len() - 1];
            prop_assert!(sync(&mut queue, now_ms).is_some());
            for part in &written {
                queue.add_rate_limited(&"a", now_ms + (interval_ms as f64 * part) as i64);
            }
            starts.push(queue.next_due().expect("it runs again"));
        }
        let late_ms = starts[1] - interval_ms;
        prop_assert_eq!(late_ms, interval_ms.min(PERIOD_MS) * i64::from(lateness_ppm) / 1_000_000);
        prop_assert_eq!((starts[2] - starts[1], starts[3] - starts[2]), (interval_ms, interval_ms));
    }

    #[test]
    fn random_scripts_run_the_same_keys_as_the_model(steps in prop::collection::vec(step(), 1..200)) {
        let mut queue = Queue::new(Duration::from_millis(PERIOD_MS as u64));
        let (mut model, mut now_ms) = (Model::default(), 0);
        for step in &steps {
            play(&mut queue, &mut model, step, &mut now_ms);
            prop_assert_eq!(queue.next_due(), model.waiting.iter().map(|(due, _, _)| *due).min());
            prop_assert_eq!(queue.depth(), model.ready.len());
            prop_assert!(queue.waiting.len() <= queue.items.len());
        }
    }
}
