//! Splits a scenario into parts that have no effect on each other. A run keeps each second of its
//! loads and each sync in memory, so one part after the other needs much less than all at once.

use flyball_core::metric::Source;
use flyball_sim::world::{Autoscaler, Workload, World};

use super::unit::Seconds;
use super::{BuildError, Scenario};

impl Scenario {
    /// Scenarios with the same results, which together have all workloads in their order.
    ///
    /// # Errors
    /// The same as [`Scenario::world`].
    pub fn split(mut self) -> Result<Vec<Self>, BuildError> {
        if self.workloads.len() < 2 {
            return Ok(vec![self]);
        }
        let duration = std::mem::replace(&mut self.duration, Seconds(0));
        let last_linked = self.last_linked(&self.world()?);
        self.duration = duration;
        let mut parts = Vec::new();
        let mut workloads = Vec::new();
        let mut end = 0;
        for (index, workload) in std::mem::take(&mut self.workloads).into_iter().enumerate() {
            workloads.push(workload);
            end = end.max(last_linked[index]);
            if index == end {
                parts.push(Self {
                    workloads: std::mem::take(&mut workloads),
                    ..self.clone()
                });
            }
        }
        Ok(parts)
    }

    /// For each workload, the index of the last one that must be in its part.
    fn last_linked(&self, world: &World) -> Vec<usize> {
        let mut last: Vec<_> = (0..self.workloads.len()).collect();
        let mut autoscalers = world.autoscalers.iter();
        for (index, (described, one)) in self.workloads.iter().zip(&world.workloads).enumerate() {
            let autoscaler = described
                .hpa
                .is_object()
                .then(|| autoscalers.next())
                .flatten();
            for (other, workload) in world.workloads.iter().enumerate() {
                let is_read = autoscaler.is_some_and(|it| {
                    it.target == other || reads(it, &world.workloads[it.target], workload)
                });
                if is_read || one.pool.is_some() && one.pool == workload.pool {
                    let first = index.min(other);
                    last[first] = last[first].max(index.max(other));
                }
            }
        }
        last
    }
}

/// Whether an autoscaler may read the pods or a metric of a workload.
fn reads(autoscaler: &Autoscaler, target: &Workload, other: &Workload) -> bool {
    let has = |source: &Source| match source {
        Source::External { name, .. } => {
            other.loads.external.contains_key(&**name) || other.queue_of(name).is_some()
        }
        Source::Object { name, .. } => other
            .loads
            .objects
            .values()
            .any(|metrics| metrics.contains_key(&**name)),
        _ => false,
    };
    let mut metrics = autoscaler.policy.metrics.iter();
    other.namespace == target.namespace
        && (target.selector.matches(&other.labels) || metrics.any(|metric| has(&metric.source)))
}
