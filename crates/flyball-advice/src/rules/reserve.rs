//! The one standard for CPU: the pods hold twice their load. Either their minimum does that alone, which the recorded use shows, or the
//! autoscaler adds pods in time, which only a replay shows.

use flyball_core::metric::Aim;
use flyball_manifest::scaled_workload::container::ContainerResources;
use flyball_sim::number::{float, integer};
use flyball_text::screen::duration::duration_in_words;

use super::change::{Change, Origin};
use super::finding::{Check, Finding, fail_if, required};
use super::usage_record::NEEDS_A_DAY;
use super::when;
use crate::candidate::{Candidate, MAXIMUM};
use crate::case::Case;
use crate::cost::SLIGHT;
use crate::evaluate::Measured;
use crate::load::{HELD_LOAD, Load};
use crate::sized_value::Resource;

pub(super) const WEEK: f64 = 7.0 * 86_400.0;

/// The seconds in a week that the busiest pod may be above a request with a higher load. With ten minutes, a later week was harmed.
const SLACK: f64 = 300.0;

/// Without a CPU target, a request is at least this many times the highest use, however rare that is.
const ABOVE_HIGHEST: f64 = 1.2;

/// Whether so many seconds of a replay are more than `weekly` in a week.
pub(super) fn exceeds_weekly(replay: &Measured, seconds: i64, weekly: f64) -> bool {
    float(seconds) > weekly * float(replay.usage.seconds) / WEEK
}

impl Case {
    /// The load that a container has to hold in its busiest pod, in thousandths of a core; `None` if its use is not recorded.
    ///
    /// With a CPU target, it is the highest use with only the minimum of pods. Without one, a rare peak counts less. More pods of a queue
    /// only empty it sooner, so its use stays as it was.
    pub(crate) fn load_of_pod(&self, candidate: &Candidate, container: &str) -> Option<f64> {
        let cpu = self.record.container(container).cpu.read()?;
        let minimum = f64::from(candidate.minimum().max(1));
        let pods = if candidate.has_autoscaler {
            f64::INFINITY
        } else {
            minimum
        };

        Some(
            1000.0
                * if candidate.has_cpu_target() {
                    cpu.highest(minimum)
                } else {
                    cpu.hourly_level(pods)
                        .max(cpu.highest(pods) * ABOVE_HIGHEST / HELD_LOAD)
                },
        )
    }

    /// The smallest CPU request that holds twice that load, and the load together with the warm-up.
    pub(crate) fn needed_cpu(&self, candidate: &Candidate, container: &str) -> Option<f64> {
        let load = self.load_of_pod(candidate, container)?;
        Some((HELD_LOAD * load).max(load + self.warm_up_milli(container)))
    }

    fn warm_up_milli(&self, container: &str) -> f64 {
        let start = self.record.container(container).start.read();
        start.map_or(0.0, |start| 1000.0 * start.warm_up_cores)
    }

    /// Whether the busiest pod is above a request for too long with this load.
    pub(crate) fn is_overloaded_by(&self, candidate: &Candidate, load: Load) -> bool {
        let replay = self.evaluator.run(candidate, load);
        exceeds_weekly(&replay, replay.main.above, SLACK)
    }

    /// Whether the recorded use and the warm-up stay below each CPU target. Above 100%, a request doesn't show what a pod can serve.
    fn stays_at_minimum(&self, candidate: &Candidate) -> bool {
        let main = candidate.main();

        candidate.metrics_of("cpu").all(|metric| {
            let (mut used, mut requested) = (0.0, 0.0);
            for container in candidate.measured_by(metric) {
                used += self.load_of_pod(candidate, &container.name).unwrap_or(0.0);
                used += if container == main {
                    self.warm_up_milli(&main.name)
                } else {
                    0.0
                };
                requested += float(container.cpu_request);
            }

            match metric.aim() {
                Aim::Utilization(percent) => {
                    percent <= 100 && used <= requested * f64::from(percent) / 100.0
                }
                Aim::AverageValue(milli) => used <= float(milli),
                _ => false,
            }
        })
    }
}

impl Change<'_> {
    /// Whether the minimum of pods holds twice the load alone, and the recorded load never adds a pod.
    pub(crate) fn holds_at_minimum(self) -> bool {
        let Self { case, new, .. } = self;
        let holds = |container: &ContainerResources| {
            let needed = case.needed_cpu(new, &container.name);
            needed.map_or_else(
                || container != new.main(),
                |needed| needed <= float(container.cpu_request),
            )
        };

        // A sidecar that keeps its request and its pods is no worse off than before.
        let has_fewer_pods = when::lowers_minimum(self) || when::advises_cheaper_settings(self);
        let sidecars = new
            .containers
            .iter()
            .skip(1)
            .filter(|sidecar| has_fewer_pods && sidecar.cpu_request > 0);
        let main = (new.has_cpu_target() || has_fewer_pods).then(|| new.main());

        main.into_iter()
            .chain(sidecars)
            .chain(when::with_less_cpu(self))
            .all(holds)
            && (!new.has_cpu_target() || case.stays_at_minimum(new))
    }

    /// The seconds that the busiest pod is above a request with twice the load; `None` if the minimum holds that alone.
    pub(crate) fn seconds_above_request(self) -> Option<i64> {
        when::relies_on_new_pods(self)
            .then(|| self.case.evaluator.run(self.new, Load::Doubled).main.above)
    }
}

/// A sidecar, and a main container without a CPU target, can't count on more pods.
pub(super) fn check_use(change: Change<'_>) -> Check {
    let Change { case, new, .. } = change;
    let main = new.main();
    let is_main_affected = when::lowers_cpu_request(change) || when::lowers_minimum(change);
    let sidecars = when::with_less_cpu(change).filter(|container| *container != main);

    let unscaled_main = (is_main_affected && !new.has_cpu_target()).then_some(main);

    for container in unscaled_main.into_iter().chain(sidecars) {
        let name = &container.name;
        required(
            &case.record.container(name).cpu,
            &format!("the input has no CPU usage of the container {name}"),
        )?;

        let needed = case.needed_cpu(new, name).unwrap_or(f64::INFINITY);
        fail_if(needed > float(container.cpu_request), || {
            format!(
                "its busiest pod needs {} to hold twice its load",
                Resource::CpuRequest.quantity(integer(needed.ceil()))
            )
        })?;
    }

    let has_other_settings = new.set.keys().any(|field| field != MAXIMUM);
    fail_if(
        when::lowers_any_cpu(change) && has_other_settings && !new.has_cpu_target(),
        || "the autoscaler's new settings will give a pod another load",
    )?;

    required(&case.main_record().cpu, NEEDS_A_DAY)?;
    if case.knows_single_pods {
        Ok(())
    } else {
        Err(Finding::beyond_input("the load of single pods"))
    }
}

/// What only fits the recorded week adds overload in a third of the later ones.
pub(super) fn check_twice_the_load(change: Change<'_>) -> Check {
    let evaluator = &change.case.evaluator;
    let new = evaluator.run(change.new, Load::Doubled);
    let old = || evaluator.run(change.reference, Load::Doubled);

    let is_caused = || change.origin != Origin::User || new.main.above > old().main.above;
    fail_if(
        change.case.is_overloaded_by(change.new, Load::Doubled) && is_caused(),
        || {
            format!(
                "with twice the load, the busiest pod would be above its CPU request for {}",
                duration_in_words(new.main.above)
            )
        },
    )?;

    // A minimum is often there for one burst, so many missing pods count however short that is.
    let misses_many_pods =
        |more_than: f64| new.main.missing - more_than > SLIGHT * float(new.usage.pod_seconds);
    fail_if(
        when::lowers_minimum(change)
            && misses_many_pods(0.0)
            && misses_many_pods(old().main.missing),
        || "with twice the load, a burst would find too few pods",
    )
}

/// More pods don't lower idle usage. If that is near the target, the autoscaler runs away to its maximum.
pub(super) fn check_idle_usage(change: Change<'_>) -> Check {
    let case = change.case;
    let [new, old] = [change.new, change.reference]
        .map(|candidate| case.evaluator.run(candidate, Load::AllIdle));

    let runs_away =
        new.most_replicas >= change.new.maximum() && old.most_replicas < change.reference.maximum();
    let saves =
        case.cost_of(change.new, &new.usage).pods < case.cost_of(change.reference, &old.usage).pods;
    let adds_overload = exceeds_weekly(&new, new.main.above - old.main.above, SLACK);

    fail_if(
        runs_away || !saves || adds_overload,
        || "a pod may use much of a smaller target without any load, and more pods don't lower that",
    )
}
