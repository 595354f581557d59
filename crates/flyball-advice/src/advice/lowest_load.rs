//! What settings cost while the load is at its lowest. A short or busy load hides that, and it is where a higher minimum is paid for.

use flyball_sim::number::{integer32, units};
use flyball_sim::queue::ReadQueue;
use flyball_sim::world::World;
use serde::Serialize;

use crate::candidate::Candidate;
use crate::case::Case;
use crate::load::Load;
use crate::text::difference::percent_more;

/// The replicas while the load stays at its lowest value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
pub(crate) struct PodsAtLowestLoad {
    /// With today's settings.
    today: f64,
    /// With the new settings.
    changed: f64,
}

impl Case {
    pub(crate) fn pods_at_lowest_load(&self, settings: &Candidate) -> PodsAtLowestLoad {
        PodsAtLowestLoad {
            today: self.replicas_at_lowest_load(&self.unchanged),
            changed: self.replicas_at_lowest_load(settings),
        }
    }

    /// The replicas at which the autoscaler settles if each load stays at its lowest value.
    fn replicas_at_lowest_load(&self, settings: &Candidate) -> f64 {
        // A queue and retries are computed from the original load. At their lowest, nothing waits.
        let replicas = if self.loads().has_feedback() {
            let trials = self.evaluator.trials(settings, Load::Recorded);
            trials
                .iter()
                .map(|trial| replicas_for_fewest_jobs(&trial.world, trial.at))
                .min()
        } else {
            self.evaluator.run(settings, Load::Lowest).last_replicas
        };
        f64::from(replicas.unwrap_or(0))
    }
}

/// The minimum, or the pods that the lowest rate of a queue keeps busy if those are more.
fn replicas_for_fewest_jobs(world: &World, at: usize) -> i32 {
    let autoscaler = &world.autoscalers[at];
    let keda = autoscaler.keda.as_deref();
    let minimum = keda.map_or_else(|| autoscaler.policy.min(), |plan| plan.operator.min);

    let busy = ReadQueue::all(world, at).into_iter().map(|queue| {
        let minutes = (0..=i64::from(world.end)).step_by(60);
        let lowest = minutes.map(|second| queue.jobs.rate(second, 0)).min();
        integer32((units(lowest.unwrap_or(0)) / units(queue.jobs.serves.max(1))).ceil())
    });
    busy.fold(minimum, i32::max)
        .min(autoscaler.policy.replicas_max)
}

impl PodsAtLowestLoad {
    /// The difference in a few words, such as `50% more cost at the lowest load`; `None` if there is none.
    pub(crate) fn difference(self) -> Option<String> {
        let Self { today, changed } = self;

        let words = match percent_more(changed, today) {
            0 => return None,
            _ if today <= 0.0 => format!("a replica count of {changed} instead of 0"),
            percent @ ..0 => format!("{}% less cost", -percent),
            percent => format!("{percent}% more cost"),
        };
        Some(format!("{words} at the lowest load"))
    }

    /// The same in a sentence.
    pub(super) fn sentence(self) -> String {
        let difference = self.difference();
        let difference = difference.as_deref();

        format!(
            "These settings have {}.",
            difference.unwrap_or("no extra cost at the lowest load")
        )
    }
}
