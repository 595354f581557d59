//! Finds metrics that call for more pods than `maxReplicas` allows.

use flyball_sim::demand::Demand;
use flyball_sim::figures;
use flyball_sim::number::integer;
use flyball_sim::recommendations::recommendation;
use flyball_sim::world::World;

/// A metric that calls for more pods than allowed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Ceiling {
    /// Its index in the autoscaler.
    pub(super) metric: usize,
    /// Its name.
    pub(super) name: String,
    /// `maxReplicas`.
    most: i32,
    /// The number of pods that the metric calls for.
    pub(super) wanted: i32,
    /// The target for one pod, in thousandths, with which `maxReplicas` is enough.
    pub(super) fitting: i64,
}

impl Ceiling {
    /// The metrics of the tuned autoscaler that call for too many pods, each with its highest
    /// number on any day.
    pub(super) fn all(worlds: &[(World, usize)]) -> Vec<Self> {
        let mut found: Vec<Self> = Vec::new();
        for (world, at) in worlds {
            let autoscaler = &world.autoscalers[*at];
            let most = autoscaler.policy.replicas_max;
            for (metric, demand) in Demand::all(autoscaler, &world.workloads[autoscaler.target]) {
                let total = demand.most(i64::from(most));
                let described = &autoscaler.policy.metrics[metric];
                let (ratio, wanted) = recommendation(described, &demand, total, most);
                if !ratio.is_finite() || wanted <= most {
                    continue;
                }

                let ceiling = Self {
                    metric,
                    name: figures::name(described),
                    most,
                    wanted,
                    fitting: integer((total / f64::from(most)).ceil()),
                };

                match found.iter_mut().find(|known| known.metric == metric) {
                    Some(known) if known.wanted < ceiling.wanted => *known = ceiling,
                    Some(_) => {}
                    None => found.push(ceiling),
                }
            }
        }
        found
    }

    /// The problem alone, without a full stop.
    pub(super) fn problem(&self, autoscaler: &str) -> String {
        let Self {
            name, most, wanted, ..
        } = self;
        let pods = if *most == 1 { "pod" } else { "pods" };
        format!(
            "{autoscaler} is stuck at its maximum of {most} {pods}, but {name} recommends {wanted}"
        )
    }
}
