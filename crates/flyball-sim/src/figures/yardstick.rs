//! What the user says about a run's results: what one pod can serve, its price, and how long a job may wait.

use flyball_api::InputError;
use flyball_api::simulation::annotations::ACCEPTABLE_WAIT;
use flyball_api::simulation::values::parse_wait;

use super::capacity::{Burst, Given};
use super::cost::{PodSize, UnitPrices};
use super::old_targets::OldTargets;
use crate::Second;
use crate::world::Autoscaler;

/// What the user says about capacity and cost. By default, the capacity is the CPU request.
#[derive(Clone, Debug, Default, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Yardstick {
    /// What one pod can serve.
    pub capacity: Vec<Given>,
    /// Whether the load is the recorded usage of pods, which can't exceed their limits.
    pub is_recorded: bool,
    /// Whether a factor has made the load from the values of a file.
    pub is_multiplied: bool,
    /// Whether today's targets are used instead of limits and requests.
    pub is_target: bool,
    /// The price of one pod for one hour, in any currency.
    pub price: Option<f64>,
    /// The prices of its requests, instead.
    pub unit_prices: Option<UnitPrices>,
    /// How many running pods a missing one counts as, when settings are compared.
    pub overload_weight: Option<f64>,
    /// How much CPU a pod can count on.
    pub burst: Burst,
    /// Whether only the load at second 0 was measured.
    pub is_from_status: bool,
    /// Whether the recorded pods were at their CPU limit; `None` if a replay has to show that.
    pub was_at_limit: Option<bool>,
    /// The targets from which capacities are taken.
    pub old_targets: OldTargets,
    /// The seconds that a job may wait. It replaces the autoscaler's annotation.
    pub wait: Option<Second>,
}

impl Yardstick {
    /// The price of one of today's pods for one hour.
    pub fn price_of(&self, today: PodSize) -> Option<f64> {
        self.price_after(today, today)
    }

    /// The same for a pod of a `new` size.
    pub fn price_after(&self, today: PodSize, new: PodSize) -> Option<f64> {
        let of_units = self
            .unit_prices
            .map(|it| it.core * new.cores + it.gib * new.gib());
        of_units.or_else(|| Some(self.price? * new.requested(1.0, today).weighted_pod_hours))
    }

    /// The seconds that a job may wait, if the user has said that with a flag or in this annotation.
    pub fn given_wait(&self, annotation: Option<&str>) -> Result<Option<Second>, InputError> {
        let annotated = annotation.filter(|_| self.wait.is_none());
        let annotated = annotated.map(parse_wait).transpose();

        Ok(self
            .wait
            .or(annotated.map_err(|why| why.at(ACCEPTABLE_WAIT))?))
    }

    /// [`Self::given_wait`] for an autoscaler.
    pub fn wait_of(&self, autoscaler: &Autoscaler) -> Result<Option<Second>, InputError> {
        let annotation = autoscaler.hpa.metadata.annotations.get(ACCEPTABLE_WAIT);
        self.given_wait(annotation.map(String::as_str))
    }
}
