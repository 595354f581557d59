//! One world of a load, and how it gets the settings and the pods of a candidate.

use std::ops::Range;
use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_manifest::keda::COMPOSITE_METRIC;
use flyball_sim::Second;
use flyball_sim::figures::capacity::Capacity;
use flyball_sim::figures::yardstick::Yardstick;
use flyball_sim::number::{integer, second};
use flyball_sim::start::start_at_target;
use flyball_sim::table::{Table, Variation};
use flyball_sim::timing::{has_means, needs_timings};
use flyball_sim::world::{Workload, World};
use flyball_workloads::pod_life::spread::{Readiness, Spread};

use super::start::Start;
use super::{ALMOST_A_DAY, DAY, MISSING};

/// The length from which a load is split.
const LONG: i64 = 2 * DAY - MISSING;

/// The seconds within which a load in short form, such as `x3`, has usually reached its last value.
const FIRST_HOUR: Second = 3600;

/// The variations of a short load. A search sees the first, so that it does not rely on the exact
/// second of a rise.
const VARIATIONS: [(Variation, Purpose); 3] = [
    (Variation::new(1.0, 7), Purpose::Choosing),
    (Variation::new(1.1, 4), Purpose::Judging),
    (Variation::new(0.9, 11), Purpose::Judging),
];

/// What a part of a load is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    Choosing,
    Judging,
}

#[derive(Clone, Debug)]
pub(crate) struct Trial {
    pub world: World,
    /// The index of the autoscaler.
    pub at: usize,
    pub capacity: Capacity,
    /// All its seconds, in order.
    pub parts: Vec<(Range<Second>, Purpose)>,
    /// Whether a result is the mean of several timings of the syncs.
    pub has_timings: bool,
    start: Start,
    /// The scaled workload with the user's load, also in a variation.
    given_target: Arc<Workload>,
}

/// By how much the requests of one container differ from today's.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Resize<'r> {
    pub container: &'r str,
    pub cpu_milli: i64,
    pub memory_bytes: i64,
}

impl Trial {
    pub(crate) fn new(world: World, at: usize, capacity: Capacity, start: Start) -> Self {
        Self {
            parts: vec![(0..world.end + 1, Purpose::Choosing)],
            has_timings: false,
            given_target: world.workloads[world.autoscalers[at].target].clone(),
            world,
            at,
            capacity,
            start,
        }
    }

    /// Uses several timings of the syncs if the result depends on them. Only a load that `is_given` must match `flyball simulate`.
    pub(crate) fn timed(self, compares_periods: bool, is_given: bool) -> Self {
        let has_timings =
            compares_periods && needs_timings(&self.world) || is_given && has_means(&self.world);
        Self {
            has_timings,
            ..self
        }
    }

    /// A trial of another world with the same capacity, in one part and with one timing.
    pub(super) fn with_world(&self, world: World) -> Self {
        Self::new(world, self.at, self.capacity.clone(), self.start)
    }

    pub(super) fn seconds(&self) -> i64 {
        i64::from(self.world.end) + 1
    }

    pub(super) fn target_mut(&mut self) -> &mut Workload {
        Arc::make_mut(&mut self.world.workloads[self.world.autoscalers[self.at].target])
    }

    /// The same load with another autoscaler, and with other requests if there are `resizes`.
    pub(crate) fn with(
        &self,
        hpa: &HorizontalPodAutoscaler,
        resizes: &[Resize<'_>],
        yardstick: &Yardstick,
    ) -> Self {
        let mut trial = Self {
            world: self.world.unshared(),
            ..self.clone()
        };
        let old = &self.world.autoscalers[self.at];
        let new = old.with(hpa.clone());

        let replicas = self.start.replicas(&self.given_target, old, &new);
        if replicas != self.given_target.replicas {
            trial.target_mut().replicas = replicas;
        }

        // Other requests change the capacity of a pod. Another target doesn't, so the new autoscaler comes later.
        if !resizes.is_empty() {
            for resize in resizes {
                trial.add_requests(*resize);
            }
            trial.capacity =
                Capacity::of(&trial.world, self.at, yardstick).unwrap_or(trial.capacity);
        }
        trial.world.autoscalers[self.at] = new;
        if !resizes.is_empty() {
            trial.start_at_target();
        }
        trial
    }

    pub(super) fn start_at_target(&mut self) {
        start_at_target(&mut self.world, self.at);
    }

    /// The pods of a backtest have one container, which stands for all, so this adds the difference.
    fn add_requests(&mut self, resize: Resize<'_>) {
        let containers = &mut Arc::make_mut(&mut self.target_mut().requests).containers;
        let index = containers
            .iter()
            .position(|container| *container.name == *resize.container);

        for (resource, request) in &mut containers[index.unwrap_or(0)].requests {
            match &**resource {
                "cpu" => *request += resize.cpu_milli,
                "memory" => *request += resize.memory_bytes * 1000,
                _ => {}
            }
        }
    }

    /// Lets new pods become ready so many seconds later.
    pub(crate) fn delay_start(&mut self, seconds: f64) {
        let pace = &mut self.target_mut().pace;
        let later = pace
            .waits(0)
            .ready_ms
            .map(|ms| ms + 1000 * integer(seconds));

        if let Some(spread) = later.and_then(|ms| Spread::new(vec![ms])) {
            pace.ready = Readiness::After(spread);
        }
    }

    /// Queues and retries are computed from the original load, so their workloads can't get another one.
    pub(super) fn can_vary(&self) -> bool {
        self.given_target.carries.is_none()
    }

    pub(super) fn with_loads(&self, change: impl Fn(&Table) -> Table) -> Self {
        let mut trial = self.clone();
        for workload in trial
            .world
            .workloads
            .iter_mut()
            .filter(|it| it.carries.is_none())
        {
            Arc::make_mut(workload).loads.change(&change);
        }
        trial
    }

    pub(super) fn variations(&self) -> [Self; 3] {
        VARIATIONS.map(|(variation, purpose)| Self {
            parts: vec![(0..self.world.end + 1, purpose)],
            ..self.with_loads(|table| table.like(variation))
        })
    }
}

/// Whether these worlds last a day together. A short load that is only continued with its last value, as it is for a schedule, is no day.
pub(super) fn is_a_day(load: &[Trial], is_whole_record: bool) -> bool {
    let goes_on = |trial: &Trial| {
        let mut loads = trial.given_target.loads.clone();
        // The result of KEDA's formula is no load: it also changes with a cron trigger.
        loads.external.remove(COMPOSITE_METRIC);

        !trial.can_vary() || loads.tables().any(|table| table.changes_after(FIRST_HOUR))
    };

    let seconds: i64 = load.iter().map(Trial::seconds).sum();
    seconds >= ALMOST_A_DAY && (is_whole_record || load.len() > 1 || load.iter().any(goes_on))
}

/// Cuts a long load into days, and keeps the last one and every third before it for judging; never
/// the first. So both parts have weekdays and weekends. Returns the number of kept days; `None` if
/// the load is short.
pub(super) fn keep_days(load: &mut [Trial]) -> Option<i64> {
    let mut left: i64 = load.iter().map(Trial::seconds).sum();
    if left < LONG {
        return None;
    }
    let days = (left + DAY / 2) / DAY;
    for trial in load {
        trial.parts.clear();
        let mut from = 0;
        while from <= trial.world.end {
            // Days are counted from the end.
            let day = (left - 1) / DAY;
            let rest = (left - 1) % DAY + 1;
            let to = (from + second(rest)).min(trial.world.end + 1);
            let is_kept = day % 3 == 0 && day < days - 1;
            trial.parts.push((
                from..to,
                if is_kept {
                    Purpose::Judging
                } else {
                    Purpose::Choosing
                },
            ));
            left -= i64::from(to - from);
            from = to;
        }
    }
    Some((days + 1) / 3)
}
