//! The options of one autoscaler: what each does, their order, and what none of them may do.

use flyball_core::condition::{Condition, ConditionKind, ConditionState, Phrase};
use flyball_core::failure::{ComputeError, ScaleProblem};
use flyball_core::options::busy::Busy;
use flyball_core::options::{
    Fallback, InForce, METRICS_FAILING, Minimum, OVERRIDDEN, Override, Pause, SAFER_RULES,
    overridden,
};
use flyball_core::outcome::{Action, Effect, Outcome, WriteResult};
use flyball_core::policy::{Behavior, PolicyKind, Rules, ScalingPolicy};
use flyball_core::safer::{SaferRule, SaferRules};
use flyball_core::snapshot::ScaleView;
use flyball_core::time::Span;
use proptest::option;
use proptest::prelude::*;

use crate::support::{Answer, World, cpu_metric, external};

const MINUTE: Span = Span::seconds(60);

/// `from` replicas between 1 and 20, without a window. The metric asks for `asked`, or fails.
fn world(from: i32, asked: Option<i32>) -> World {
    let mut world = World::new(from, vec![external("jobs", 1000)]);
    world.policy.replicas_max = 20;
    world.policy.settings.tolerance = 0.0;
    world.history.recommendations = Some(Vec::new());
    world.answers = vec![answer(asked)];
    world
}

fn answer(asked: Option<i32>) -> Answer {
    asked.map_or(Answer::Unavailable("down"), |asked| {
        Answer::Series(vec![i64::from(asked) * 1000])
    })
}

fn minimum(replicas: i32) -> Minimum {
    Minimum::new(replicas, "18:00".into())
}

fn size(world: &World, outcome: &Outcome) -> i32 {
    match outcome.action {
        Action::None => world.scale.as_ref().map_or(-1, |scale| scale.spec),
        _ => outcome.status.desired,
    }
}

/// Runs a sync, keeps its status and size, with `behavior` also its history, and lets a minute pass.
fn step(world: &mut World) -> i32 {
    let (outcome, _) = world.sync();
    let size = size(world, &outcome);
    if let Ok(scale) = &mut world.scale {
        (scale.spec, scale.status) = (size, size);
    }
    world.previous.conditions = outcome.status.conditions;
    if world.policy.behavior.is_some() {
        world.history = outcome.history;
    }
    world.now = world.now.plus(MINUTE);
    size
}

fn steps<const N: usize>(world: &mut World) -> [i32; N] {
    std::array::from_fn(|_| step(world))
}

fn condition(conditions: &[Condition], kind: &str) -> Option<String> {
    let one = conditions.iter().find(|one| one.kind.name() == kind)?;
    Some(format!(
        "{} {}: {}",
        one.state.name(),
        one.reason,
        one.message
    ))
}

fn last_event(outcome: &Outcome) -> Option<String> {
    outcome
        .effects
        .iter()
        .rev()
        .find_map(|effect| match effect {
            Effect::Emit(event) => Some(event.message.to_string()),
            Effect::PatchStatus(_) => None,
        })
}

fn asleep() -> Condition {
    Condition {
        kind: ConditionKind::ScaledToZero,
        state: ConditionState::True,
        reason: Phrase::Kept("ScaledToZero".into()),
        message: Phrase::Kept("".into()),
        since: None,
    }
}

#[test]
fn the_event_about_a_new_size_names_the_option() {
    let mut world = world(2, Some(3));
    world.options.minimum = Some(minimum(10));
    let why = "New size: 10; reason: the schedule requires at least 10 until 18:00; otherwise the replica count would be 3";
    assert_eq!(last_event(&world.sync().0).unwrap(), why);
    world.write = WriteResult::Failed("forbidden".into());
    let failed = last_event(&world.sync().0).unwrap();
    assert_eq!(failed, format!("{why}; error: forbidden"));
}

#[test]
fn the_fallback_waits_and_begins_again_after_one_good_sync() {
    let mut world = world(2, None);
    world.options.fallback = Some(Fallback::new(5, Span::seconds(120)));
    assert_eq!(steps(&mut world), [2, 2]);
    world.answers = vec![answer(Some(2))];
    assert_eq!(step(&mut world), 2);
    assert_eq!(condition(&world.previous.conditions, METRICS_FAILING), None);
    world.answers = vec![answer(None)];
    assert_eq!(steps(&mut world), [2, 2, 5, 5]);
    assert_eq!(
        condition(&world.previous.conditions, OVERRIDDEN).unwrap(),
        "False SizeUnchanged: a metric has failed for 2m, so the fallback requires at least 5"
    );
}

#[test]
fn one_failed_metric_of_two_is_enough_for_the_fallback() {
    let mut world = world(1, Some(1));
    world.policy.metrics.push(external("queue", 1000).into());
    world.answers.push(answer(None));
    world.options.fallback = Some(Fallback::new(5, MINUTE));
    assert_eq!(steps(&mut world), [1, 5, 5]);
}

#[test]
fn a_scale_that_cannot_be_read_does_not_restart_the_time_of_the_fallback() {
    let mut world = world(2, None);
    world.options.fallback = Some(Fallback::new(5, Span::seconds(120)));
    step(&mut world);
    let problem = Err(ScaleProblem::Unreadable("timeout".into()));
    let scale = std::mem::replace(&mut world.scale, problem);
    step(&mut world);
    world.scale = scale;
    assert_eq!(step(&mut world), 5);
}

#[test]
fn time_at_zero_replicas_or_without_a_selector_is_no_failure_of_metrics() {
    let mut world = world(0, None);
    world.options.fallback = Some(Fallback::new(5, MINUTE));
    assert_eq!(steps(&mut world), [0, 0, 0]);
    world.scale = Ok(ScaleView { spec: 1, status: 1 });
    world.selection = Err(ComputeError::SelectorMissing);
    assert_eq!(steps(&mut world), [1, 1, 1]);
    world.selection = Ok(());
    assert_eq!(steps(&mut world), [1, 5]);
}

#[test]
fn a_schedule_wakes_what_the_autoscaler_has_scaled_to_zero() {
    let mut world = world(0, Some(0));
    world.policy.replicas_min = Some(0);
    world.previous.conditions = vec![asleep()];
    world.options.minimum = Some(minimum(3));
    assert_eq!(step(&mut world), 3);
    let zero = condition(&world.previous.conditions, "ScaledToZero").unwrap();
    assert!(zero.starts_with("False"), "{zero}");
}

#[test]
fn busy_pods_delay_a_scale_down_until_the_timeout() {
    let mut world = world(8, Some(2));
    world.options.busy = Some(Busy::new(5, Span::seconds(120)));
    assert_eq!(steps(&mut world), [5, 5, 2, 2]);
}

#[test]
fn a_timeout_that_ends_no_jobs_starts_when_no_pod_reports_one() {
    let mut world = world(8, Some(2));
    world.options.busy = Some(Busy::new(5, Span::seconds(120)).until_jobs_end());

    let sizes = [0, 0, 0, 4, 5, 0, 5, 5, 5].map(|unknown| {
        world.options = world.options.clone().with_unknown_pods(unknown);
        step(&mut world)
    });

    assert_eq!(sizes, [5, 5, 5, 5, 5, 5, 5, 5, 2]);
}

#[test]
fn a_failed_read_does_not_restart_the_wait_for_busy_pods() {
    let mut world = world(8, Some(2));
    world.options.busy = Some(Busy::new(5, Span::seconds(120)));

    let sizes = [Some(2), None, Some(2)].map(|asked| {
        world.answers = vec![answer(asked)];
        step(&mut world)
    });

    assert_eq!(sizes, [5, 5, 2]);
}

/// Scales down by at most `pods` in two minutes, after this window.
fn slow_down(world: &mut World, pods: i32, window: Span) {
    let mut down = Rules::default_down();
    down.window = Some(window);
    down.policies = vec![ScalingPolicy {
        kind: PolicyKind::Pods,
        value: pods,
        period_seconds: 120,
    }];
    let up = Rules::default_up();
    world.policy.behavior = Some(Behavior { up, down });
}

#[test]
fn the_timeout_is_for_all_steps_of_a_scaling_policy_together() {
    let mut world = world(4, Some(1));
    let timeout = Span::seconds(180);
    slow_down(&mut world, 1, Span(0));
    let mut last = 0;
    let sizes = [(); 7].map(|()| {
        let from = world.scale.as_ref().unwrap().spec;
        // The controller counts busy pods only if the policy allows a step.
        let is_counted = std::mem::replace(&mut last, from) <= from;
        let counted = is_counted.then(|| Busy::new(from, timeout));
        world.options.busy = counted.or_else(|| Some(Busy::uncounted(timeout)));
        step(&mut world)
    });
    assert_eq!(sizes, [4, 4, 4, 3, 3, 2, 2]);
}

#[test]
fn the_timeout_does_not_run_while_a_policy_removes_idle_pods() {
    let mut world = world(5, Some(1));
    let timeout = Span::seconds(180);
    slow_down(&mut world, 1, Span(0));
    world.options.busy = Some(Busy::new(5, timeout));
    assert_eq!(step(&mut world), 5);
    world.options.busy = Some(Busy::new(3, timeout));
    assert_eq!(steps(&mut world), [4, 4, 3, 3, 3, 3, 3, 2]);
}

#[test]
fn a_scale_down_stops_where_busy_pods_are_safe_and_says_so() {
    let mut world = world(8, Some(1));
    world.options.busy = Some(Busy::new(3, MINUTE).with_safe_replicas(6));
    assert_eq!(
        last_event(&world.sync().0).unwrap(),
        "New size: 6; reason: 3 pods are busy and might be removed with fewer than 6 replicas, and a scale-down waits for at \
         most 1m; otherwise the replica count would be 1"
    );
}

#[test]
fn the_window_keeps_the_replicas_of_a_fallback_and_its_history_stays_short() {
    let mut world = world(2, None);
    slow_down(&mut world, 100, Span::seconds(150));
    world.options.fallback = Some(Fallback::new(9, Span(0)));
    assert_eq!(steps(&mut world), [9; 20]);
    assert_eq!(world.history.recommendations().len(), 3);
    world.answers = vec![answer(Some(1))];
    assert_eq!(steps(&mut world), [9, 9, 1]);
}

#[test]
fn the_window_also_keeps_more_replicas_than_the_fallback_requires() {
    let mut world = world(12, None);
    slow_down(&mut world, 100, Span::seconds(150));
    world.options.fallback = Some(Fallback::new(5, Span(0)));
    assert_eq!(steps(&mut world), [12; 5]);

    world.answers = vec![answer(Some(1))];
    assert_eq!(steps(&mut world), [12, 12, 1]);
}

#[test]
fn at_zero_replicas_only_a_metric_that_needs_no_pods_can_have_an_outage() {
    for (queue, expected) in [(Some(0), 0), (None, 9)] {
        let mut world = world(0, queue);
        world.policy.replicas_min = Some(0);
        world.previous.conditions = vec![asleep()];
        world.policy.metrics.push(cpu_metric(50).into());
        world.answers.push(answer(None));
        world.options.fallback = Some(Fallback::new(9, MINUTE));
        assert_eq!(steps(&mut world), [0, expected]);
    }
}

#[test]
fn policies_count_the_step_that_was_written() {
    let mut world = world(8, Some(2));
    world.policy.behavior = Some(Behavior {
        up: Rules::default_up(),
        down: Rules::default_down(),
    });
    world.options.minimum = Some(minimum(5));
    let downs = world.sync().0.history.downs;
    assert_eq!(downs.iter().map(|one| one.change).sum::<i32>(), 3);
    world.options.pause = Some(Pause::new(false, true, None));
    assert_eq!(world.sync().0.history.downs, []);
}

#[test]
fn the_conditions_of_options_go_with_the_options() {
    let mut world = world(2, None);
    let without = world.sync().0.status.conditions;
    world.options.fallback = Some(Fallback::new(2, Span(0)));
    world.options.safer = SaferRules::default().with(SaferRule::NoShrinkAboveTarget);
    step(&mut world);
    assert_eq!(
        condition(&world.previous.conditions, SAFER_RULES).unwrap(),
        "True InUse: the replica count is computed with no-shrink-above-target"
    );
    assert_eq!(world.previous.conditions.len(), without.len() + 3);
    world.options = InForce::default();
    assert_eq!(world.sync().0.status.conditions, without);
}

#[derive(Clone, Debug)]
struct Case {
    world: World,
    minimum: Option<i32>,
    fallback: Option<i32>,
    busy: Option<i32>,
    pause: Option<(bool, bool)>,
}

fn case() -> impl Strategy<Value = Case> {
    let count = || option::of(0..24);
    let sync = (0..24, count(), 0..6, 0..16, any::<[bool; 2]>());
    let options = (count(), count(), count(), option::of(any::<(bool, bool)>()));
    (sync, options).prop_map(|(sync, (least, fallback, busy, pause))| {
        let (from, asked, min, room, [is_asleep, has_behavior]) = sync;
        let mut world = world(from, asked);
        (world.policy.replicas_min, world.policy.replicas_max) = (Some(min), min + room + 1);
        world.previous.conditions.extend(is_asleep.then(asleep));
        world.policy.behavior = has_behavior.then(|| Behavior {
            up: Rules::default_up(),
            down: Rules::default_down(),
        });
        world.options.minimum = least.map(minimum);
        world.options.fallback = fallback.map(|replicas| Fallback::new(replicas, Span(0)));
        world.options.busy = busy.map(|pods| Busy::new(pods, MINUTE));
        world.options.pause = pause.map(|(up, down)| Pause::new(up, down, None));
        Case {
            world,
            minimum: least,
            fallback,
            busy,
            pause,
        }
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(flyball_testkit::cases(100_000)))]

    #[test]
    fn options_keep_their_order_and_the_bounds(case in case()) {
        let world = &case.world;
        let plain = World { options: InForce::default(), ..world.clone() }.sync().0;
        let outcome = world.sync().0;
        let (from, decided, to) = (world.previous.current, size(world, &plain), size(world, &outcome));
        let (min, max) = (world.policy.min(), world.policy.replicas_max);

        prop_assert!(to == from || (min..=max).contains(&to));
        prop_assert_eq!(overridden(&outcome.status.conditions).is_some(), to != decided);
        if case.fallback.is_none() || plain.error.is_none() {
            prop_assert_eq!(&outcome.history.recommendations, &plain.history.recommendations);
        }
        let writes = outcome.effects.iter().filter(|one| matches!(one, Effect::PatchStatus(_)));
        prop_assert_eq!(writes.count(), 1);
        if from == 0 && world.previous.conditions.is_empty() {
            prop_assert_eq!(outcome, plain);
            return Ok(());
        }

        // A pause goes before everything else.
        let (up, down) = case.pause.unwrap_or_default();
        prop_assert!(!(up && to > from || down && to < from));
        // The largest minimum counts, unless a pause is in its way.
        let has_failed = plain.error.is_some();
        let floors = [case.minimum, case.fallback.filter(|_| has_failed), case.busy.map(|busy| busy.min(from))];
        let floor = floors.into_iter().flatten().max().unwrap_or(0).min(max);
        let wanted = if floor > decided { floor.max(min) } else { decided };
        let is_paused = up && wanted > from || down && wanted < from;
        prop_assert_eq!(to, if is_paused { from } else { wanted });
        if let Some((by, _)) = overridden(&outcome.status.conditions) {
            prop_assert_eq!(by == Override::Pause, is_paused);
        }
    }
}
