//! `scale-down-order: least-loaded` in a simulation: the load of each pod, as its latest sample
//! shows it.

use std::cmp::Reverse;

use flyball_api::options::BusyPods;
use flyball_hpa::idle::load_metric;
use flyball_hpa::pod_load::{PodLoad, ProtectedPods};

use crate::Second;
use crate::fleet::Fleet;
use crate::input::Input;
use crate::world::{Autoscaler, World};

pub(super) struct Idle<'w> {
    input: Input<'w>,
    target: usize,
    busy: Option<BusyPods>,
}

impl<'w> Idle<'w> {
    /// `None` without the option.
    pub(super) fn of(world: &'w World, autoscaler: &'w Autoscaler) -> Option<Box<Self>> {
        let order = autoscaler.options().least_loaded?;
        let spec = load_metric(&autoscaler.hpa.spec, order.metric.as_deref());
        let metric = flyball_hpa::lower::metric(&spec);
        Some(Box::new(Self {
            input: Input::of_metric(world, autoscaler, &[autoscaler.target], &metric, &spec),
            target: autoscaler.target,
            busy: order.busy,
        }))
    }

    /// The pods that a scale-down waits for; `None` without `busy-above`.
    pub(super) fn protected_pods(
        &self,
        fleets: &[Fleet<'w>],
        now: Second,
    ) -> Option<ProtectedPods> {
        self.busy?;
        Some(ProtectedPods::count(
            self.loads(fleets, now).map(|(_, load)| load),
        ))
    }

    /// The numbers of the ready pods in the order in which they should go; of equal ones the newest first.
    pub(super) fn order(&self, fleets: &[Fleet<'w>], now: Second) -> Vec<u32> {
        let mut loads: Vec<_> = self.loads(fleets, now).collect();
        loads.sort_unstable_by_key(|&(number, load)| (load, Reverse(number)));
        loads.into_iter().map(|(number, _)| number).collect()
    }

    /// The number and the load of each ready pod.
    fn loads(&self, fleets: &[Fleet<'w>], now: Second) -> impl Iterator<Item = (u32, PodLoad)> {
        // They have the order of the fleet. There are none if the workload doesn't have the metric.
        let seen = self.input.pods(fleets, now);
        let pods = fleets[self.target].pods().iter().enumerate();
        let ready = pods.filter(move |(_, pod)| pod.ready <= now);
        ready.map(move |(index, pod)| {
            let sample = seen.get(index).and_then(|seen| seen.sample);
            let value = sample.map(|sample| sample.value);
            (pod.number, PodLoad::of_fresh(value, self.busy))
        })
    }
}
