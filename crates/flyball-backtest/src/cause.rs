//! Says why a replay does not agree with the record. It names a cause only if the record shows it; otherwise it lists possible ones.

use flyball_api::autoscaling::v2::HpaScalingRules;
use flyball_api::time;
use flyball_sim::recorded_pods::is_near;
use flyball_sim::world::World;

use crate::fit::{Comparison, RECORDED_MIN};
use crate::metric::Metric;
use crate::past::Past;
use crate::queue::jobs::Jobs;
use crate::queue::judge::possible_causes;
use crate::read::is_empty;

/// What the autoscaler itself can do between two samples.
pub(crate) struct Reach {
    /// The syncs before the last one, which are not recorded.
    syncs: i64,
    /// The most pods, and the highest percentage, that one sync may add.
    pods: f64,
    percent: f64,
    /// Whether it may take a scale-up back.
    may_return: bool,
}

/// Looks for the cause of one misfit.
pub(crate) struct Causes<'c> {
    pub comparison: Comparison<'c>,
    pub reach: Reach,
    pub metrics: &'c [Metric],
    /// Those of a simulated queue.
    pub jobs: Option<&'c Jobs>,
}

impl Reach {
    /// Of the only autoscaler of a world, in `step` seconds. Its policies may have been the default ones in the past.
    pub(crate) fn of(world: &World, step: i64) -> Self {
        let autoscaler = &world.autoscalers[0];
        let behavior = autoscaler.hpa.spec.behavior.clone().unwrap_or_default();
        let up = behavior
            .scale_up
            .and_then(|it| it.policies)
            .unwrap_or_default();
        let most = |kind: &str, default: i32| {
            let values = up.iter().filter(|it| it.r#type == kind).map(|it| it.value);
            f64::from(values.fold(default, i32::max))
        };
        let window = |it: HpaScalingRules| it.stabilization_window_seconds;
        let window = behavior.scale_down.and_then(window).map(i64::from);
        let window = window.unwrap_or(autoscaler.policy.settings.downscale_window.0 / 1000);
        let period = i64::from(autoscaler.period.max(1));
        Self {
            syncs: ((step - 1) / period).max(1),
            pods: most("Pods", 4),
            percent: most("Percent", 100),
            may_return: window <= step,
        }
    }

    /// The most replicas that it can get to from `replicas`, if it has this minimum.
    fn highest(&self, replicas: f64, minimum: f64) -> f64 {
        let sync = |replicas: f64| {
            let more = self.pods.max(replicas * self.percent / 100.0);
            minimum.max(replicas + more.ceil())
        };
        (0..self.syncs).fold(replicas, |replicas, _| sync(replicas))
    }
}

impl Causes<'_> {
    /// Why the replica counts differ, and what to do.
    pub(crate) fn text(&self) -> String {
        let past = self.comparison.past;
        let fit = self.comparison.fit();
        if fit.recorded_percent < RECORDED_MIN {
            let missing = 100.0 - fit.recorded_percent;
            return format!(
                "the record has gaps, {missing:.0}% of the time; choose a time without them with --since and --until"
            );
        }

        let time = |step| time::print(past.time(step) * 1000);
        let has_targets = !past.settings[2..].iter().any(|it| is_empty(it));
        let edited = if has_targets {
            "behavior"
        } else {
            "behavior or a target"
        };

        if let Some(step) = first_foreign(past, &self.reach) {
            let replicas = past.current[step];
            let at = time(step);
            return format!(
                "probably manual scaling, or a deploy that sets replicas: the autoscaler found replica counts that it can't have set itself, first {replicas} at {at}"
            );
        }

        if let Some(step) = self.comparison.agrees_from() {
            let at = time(step);
            return format!(
                "{edited} was probably edited, or something else was different at first: the replica counts agree with --since {at}"
            );
        }

        let possible = self.possible(edited).join("; ");
        format!("the record does not show why. Possible causes: {possible}")
    }

    fn possible(&self, edited: &str) -> Vec<String> {
        let mut causes = Vec::new();
        if let Some(jobs) = self.jobs {
            causes = possible_causes(jobs);
        } else if let Some(Metric { name, .. }) = self.metrics.iter().find(|it| !it.is_resource()) {
            causes.push(format!(
                "{name} depends on the number of pods, as the length of a queue does"
            ));
        }
        let step = self.comparison.past.grid.step;
        causes.push(format!(
            "the load has peaks that samples every {step} s don't show"
        ));
        if self.metrics.iter().any(Metric::is_resource) {
            causes.push(
                "metrics-server samples at another interval (--metric-resolution)".to_owned(),
            );
        }
        causes.push(format!("{edited} or the controller's flags were different"));
        causes
    }
}

/// The first step at which the autoscaler found a replica count that it can't have set since the step before, if that happened more
/// than once. A sync between two samples is not recorded, so a count that it may have set there does not count.
fn first_foreign(past: &Past, reach: &Reach) -> Option<usize> {
    let desired = &past.desired;
    let current = &past.current;
    let is_foreign = |step: &usize| {
        let before = desired[step - 1];
        let found = current[*step];
        let after = desired[*step];
        // The minimum is recorded less often than the replicas.
        let near = past.grid.steps(120);
        let minimums = &past.settings[0][step.saturating_sub(near)..desired.len().min(step + near)];
        let [lowest, highest] =
            [f64::min, f64::max].map(|pick| minimums.iter().copied().fold(f64::NAN, pick));
        let mut most = reach.highest(before, highest);
        if !reach.may_return {
            most = most.min(before.max(after));
        }
        found > most && !is_near(found, most)
            || found > 0.0 && found < lowest.min(before).min(after) && !lowest.is_nan()
    };
    let steps = (1..desired.len()).filter(|step| !past.is_seam(*step));
    let mut foreign = steps.filter(is_foreign);
    // One may be from a short outage of Prometheus, in which the last value lasts and then jumps.
    foreign.next().filter(|_| foreign.next().is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether the record shows it, if the autoscaler twice goes through these pairs of found and desired replicas.
    fn is_shown(steps: &[(f64, f64)], may_return: bool) -> bool {
        let (current, desired) = steps.repeat(2).into_iter().unzip();
        let reach = Reach {
            syncs: 1,
            pods: 4.0,
            percent: 100.0,
            may_return,
        };
        first_foreign(&Past::of_replicas(current, desired), &reach).is_some()
    }

    #[test]
    fn only_replica_counts_that_the_autoscaler_cannot_have_set_show_manual_scaling() {
        for (steps, may_return, expected, what) in [
            (
                &[(10., 10.), (4., 12.), (12., 10.)][..],
                false,
                false,
                "down and up between two samples",
            ),
            (
                &[(4., 4.), (8., 16.), (16., 4.)],
                false,
                false,
                "two scale-ups",
            ),
            (
                &[(4., 4.), (8., 4.)],
                true,
                false,
                "up and down without a window",
            ),
            (
                &[(4., 4.), (8., 4.)],
                false,
                true,
                "up and down despite a window",
            ),
            (
                &[(12., 12.), (30., 30.), (30., 12.)],
                false,
                true,
                "faster than the policies",
            ),
            (
                &[(4., 4.), (1., 2.), (2., 4.)],
                false,
                true,
                "below the minimum",
            ),
        ] {
            assert_eq!(is_shown(steps, may_return), expected, "{what}");
        }
    }
}
