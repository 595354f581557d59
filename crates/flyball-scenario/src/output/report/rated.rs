//! A report with overload and cost by the user's own capacity and price.

pub mod mean;

use flyball_api::InputError;
use flyball_sim::Second;
use flyball_sim::assist;
use flyball_sim::figures::EmptyQueue;
use flyball_sim::figures::capacity::Capacity;
use flyball_sim::figures::cost::{PodSize, Requested};
use flyball_sim::figures::measured_cpu::is_at_limit;
use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::yardstick::Yardstick;
use flyball_sim::queue::assumed_count;
use flyball_sim::timing::{TIMINGS, has_means};
use flyball_sim::world::World;
use serde::Serialize;

use super::Report;

/// One run, with the results that don't depend on the target.
#[derive(Clone, Debug, Serialize)]
pub struct Rated {
    /// The run.
    #[serde(flatten)]
    pub report: Report,
    /// The results, in the order of the autoscalers.
    pub results: Vec<Results>,
    /// The time of second 0 in milliseconds since 1970, if the load has dates. The caller sets it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub start_ms: Option<i64>,
}

/// Overload, cost and scaling actions of one autoscaler.
#[derive(Clone, Debug, Serialize)]
pub struct Results {
    /// The name of the autoscaler.
    pub autoscaler: String,
    /// The results.
    #[serde(flatten)]
    pub usage: Usage,
    /// The cost in hours of one pod.
    pub pod_hours: f64,
    /// The cost in money, if there is a price.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cost: Option<f64>,
    /// The cause and what helps, if an empty queue took the replicas below what the arrivals need.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) empty_queue: Option<String>,
    /// What is assumed, if it is not known which jobs the metric of a queue counts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) assumed_count: Option<String>,
    /// When it syncs, if not once in each of its periods.
    #[serde(skip)]
    pub(crate) pace: Option<String>,
    /// Whether the pods were measured at their CPU limit, so that the true load is unknown.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) measured_at_limit: bool,
    /// Only next to pods with other requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) requested: Option<Requested>,
    /// The number of timings of the syncs, if these results are means. The syncs and series of the report are from one run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) timings: Option<Second>,
    #[serde(skip)]
    size: PodSize,
}

/// What one pod of these results requests.
pub const fn pod_size(results: &Results) -> PodSize {
    results.size
}

/// Adds what the pods have requested. The price is that of a pod of the size `today`.
pub fn weigh(results: &mut Results, today: PodSize, price: Option<f64>) {
    let requested = results.size.requested(results.pod_hours, today);

    // The prices of a core and of a GiB are in the cost already.
    let cost = price.map(|price| price * requested.weighted_pod_hours);
    results.cost = cost.or(results.cost);
    results.requested = Some(requested);
}

impl Rated {
    /// Runs a world.
    ///
    /// # Errors
    /// Those of [`Capacity::of`].
    pub fn run(world: &World, yardstick: &Yardstick) -> Result<Self, InputError> {
        let capacities = (0..world.autoscalers.len()).map(|at| Capacity::of(world, at, yardstick));
        let capacities = capacities.collect::<Result<Vec<_>, _>>()?;
        let (report, usages) = Report::run_with(world, &capacities);
        let results = usages.into_iter().enumerate().map(|(at, usage)| Results {
            timings: has_means(world).then_some(TIMINGS),
            pace: assist::pace(&world.autoscalers[at]),
            empty_queue: EmptyQueue::of(world, at).map(|found| found.to_string()),
            assumed_count: assumed_count(world, at),
            autoscaler: report.autoscalers[at].name.clone(),
            pod_hours: usage.pod_hours(),
            cost: yardstick
                .price_of(PodSize::of_target(world, at))
                .map(|price| price * usage.pod_hours()),
            usage,
            measured_at_limit: is_at_limit(world, at, yardstick),
            requested: None,
            size: PodSize::of_target(world, at),
        });
        Ok(Self {
            results: results.collect(),
            report,
            start_ms: None,
        })
    }

    /// Keeps only the autoscalers whose names `is_wanted`.
    pub fn retain(&mut self, is_wanted: impl Fn(&str) -> bool) {
        self.report.autoscalers.retain(|one| is_wanted(&one.name));
        self.results.retain(|one| is_wanted(&one.autoscaler));
    }
}
