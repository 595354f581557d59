//! The values that the search for a queue tries. Like other advice, it never lowers a bound, and never scales up more slowly.

use flyball_manifest::change::keda::place_in_scaled_object;
use flyball_manifest::keda::SCALED_OBJECT;
use flyball_scenario::scenario::scaled::written;
use flyball_sim::number::{float, integer};
use flyball_workloads::load::jobs::JobVariation;
use serde_json::{Value, json};

use crate::case::Case;
use crate::case::queue::SimulatedQueue;
use crate::knob::{Knob, Part, Way, amount};
use crate::propose::settings::values::wider_policies;

/// Round numbers up to ten. Their multiples of ten are round, too.
const ROUND: [f64; 9] = [1.0, 1.5, 2.0, 2.5, 3.0, 4.0, 5.0, 6.0, 8.0];

/// Targets as parts of the jobs that a pod runs at once. The cost changes most between them.
const NEAR_FULL: [f64; 6] = [0.7, 0.8, 0.9, 1.0, 1.1, 1.25];

/// Scale-down windows in seconds.
const DOWN_WINDOWS: [i64; 7] = [60, 120, 180, 300, 600, 1200, 3600];

/// The steps between the lowest and the highest minimum: two to the power of its three square roots.
const STEPS: usize = 8;

/// A field with the values to try, in addition to today's.
pub(super) struct FieldValues {
    pub field: String,
    pub values: Vec<Value>,
}

pub(super) struct QueueChoices {
    /// Its values ascend, and today's is null.
    pub target: FieldValues,
    pub others: Vec<FieldValues>,
}

impl QueueChoices {
    pub(super) fn new(case: &Case, queue: &SimulatedQueue) -> Self {
        // Without the quiet hours, it is unknown what these fields cost.
        let knows_enough = queue.has_a_day() || queue.given_wait.is_some();

        let choice = |part: Part, is_open: bool, values: &dyn Fn(&Knob) -> Vec<Value>| {
            let knob = case.knobs.iter().find(|knob| knob.part == part);
            let knob = knob.filter(|knob| is_open && !case.keeps(&knob.field));
            FieldValues {
                field: knob.map_or_default(|it| it.field.clone()),
                values: knob.map_or_default(values),
            }
        };

        // A higher minimum is paid for in the quiet hours, so only a day of load can show that it saves.
        let misses_wait = case.today().waits.is_some_and(|waits| !waits.is_met());
        let may_raise_minimum = queue.has_a_day() || knows_enough && misses_wait;

        Self {
            target: choice(Part::Target(queue.metric), knows_enough, &|knob| {
                targets(case, queue, knob)
            }),
            others: vec![
                choice(Part::Window(Way::Down), knows_enough, &|knob| {
                    windows(queue, knob)
                }),
                choice(Part::Policies(Way::Up), true, &|knob| {
                    let wider = wider_policies().into_iter();
                    wider.filter(|it| *it != knob.today).collect()
                }),
                choice(Part::Window(Way::Up), true, &|knob| {
                    Vec::from_iter((knob.today != 0).then(|| json!(0)))
                }),
                choice(Part::Least, may_raise_minimum, &|knob| {
                    minimums(case, queue, knob)
                }),
            ],
        }
    }
}

fn targets(case: &Case, queue: &SimulatedQueue, knob: &Knob) -> Vec<Value> {
    // Some scalers fix their target.
    let manifest = case.manifest();
    if manifest["kind"] == SCALED_OBJECT
        && place_in_scaled_object(manifest, &knob.field, &json!("7")).is_err()
    {
        return Vec::new();
    }

    let today = amount(&knob.today);
    let slots = float(queue.summary.jobs_per_pod);
    let wait = f64::from(queue.wait());

    // A pod starts so many jobs within the wait. A far higher target can't meet it.
    let started = slots * wait / queue.summary.job_seconds;
    let lowest = if queue.summary.counts_running {
        slots / 2.0
    } else {
        (started / 20.0).min(0.5)
    };
    let range = lowest.min(today)..=(2.0 * (slots + started)).max(today);

    let powers = [0.1, 1.0, 10.0, 100.0, 1e3, 1e4, 1e5, 1e6].into_iter();
    let round = powers.flat_map(|power| ROUND.map(|it| it * power));
    let near_full = NEAR_FULL.map(|part| part * slots).into_iter();
    let all = round.chain(near_full.filter(|_| queue.summary.counts_running));

    let unit = if takes_fractions(case, knob) && today.min(slots) < 10.0 {
        100
    } else {
        1000
    };
    let milli = |value: f64| integer((value * 1000.0 / float(unit)).round()) * unit;
    let mut all: Vec<_> = all.filter(|it| range.contains(it)).map(milli).collect();

    let today = integer((today * 1000.0).round());
    all.push(today);
    all.retain(|milli| *milli > 0);
    all.sort_unstable();
    all.dedup();

    let value = |milli| json!((milli != today).then(|| written(float(milli))));
    all.into_iter().map(value).collect()
}

/// Most of KEDA's scalers only take whole numbers.
fn takes_fractions(case: &Case, knob: &Knob) -> bool {
    let manifest = case.manifest();
    if manifest["kind"] == SCALED_OBJECT {
        place_in_scaled_object(manifest, &knob.field, &json!("1500m")).is_ok()
    } else {
        case.unchanged.autoscaler.keda.is_none()
    }
}

/// A shorter window brings more scale-downs, so it is only tried if hardly any job can outlast the grace period.
fn windows(queue: &SimulatedQueue, knob: &Knob) -> Vec<Value> {
    let longest_times = match queue.variation.unwrap_or(JobVariation::High) {
        JobVariation::None => 1.0,
        JobVariation::Moderate => 7.0,
        JobVariation::High => 40.0,
    };
    let kills_jobs = longest_times * queue.summary.job_seconds > float(queue.grace_seconds);

    let today = integer(amount(&knob.today));
    // A window that is long for the load acts like a minimum, whose cost that load doesn't show.
    let longer = today + 1..=queue.seconds / 3;
    let is_allowed = |window: &i64| longer.contains(window) || *window < today && !kills_jobs;

    DOWN_WINDOWS
        .into_iter()
        .filter(is_allowed)
        .map(Value::from)
        .collect()
}

fn minimums(case: &Case, queue: &SimulatedQueue, knob: &Knob) -> Vec<Value> {
    let least = (amount(&knob.today) + 1.0).max(queue.mean_pods / 2.0);
    let higher = ladder(least, 1.2 * queue.peak_pods);

    let one = case.scales_to_zero().then(|| json!(1));
    one.into_iter().chain(higher).collect()
}

/// Whole numbers from about `least` up to `most`. Each is higher than the one before by the same factor.
fn ladder(least: f64, most: f64) -> impl Iterator<Item = Value> {
    // Square roots are exact on every machine, and other roots are not.
    let factor = (most / least).max(1.0).sqrt().sqrt().sqrt();
    let all = std::iter::successors(Some(least), |value| Some(value * factor));

    let mut all: Vec<_> = all
        .take(STEPS + 1)
        .map(|it| integer((it - 1e-6).ceil()))
        .collect();
    all.dedup();
    all.into_iter().map(Value::from)
}
