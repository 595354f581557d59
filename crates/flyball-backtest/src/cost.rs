//! What the pods of a row reserve on average, and what a month of that costs.

use std::iter::Sum;

use flyball_sim::figures::cost::{MONTH_HOURS, PodSize};
use flyball_sim::figures::yardstick::Yardstick;
use serde::{Deserialize, Serialize};

use crate::judge::Judge;

/// With today's settings, and with the whole result or the proposal.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[expect(missing_docs, reason = "the names of the fields say all")]
pub struct Cost {
    pub before: Reserved,
    pub after: Reserved,
}

/// Means over the recorded time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Reserved {
    /// The number of pods.
    pub pods: f64,
    /// Their requests of CPU.
    pub cores: f64,
    /// Their requests of memory.
    pub gib: f64,
    /// What costs are compared by: the requests as cores, or their price if the user has given that of a core and of a GiB.
    pub weight: f64,
    /// With a price.
    pub monthly: Option<f64>,
}

impl Cost {
    /// Negative if the change costs more.
    pub(crate) fn saving(self) -> f64 {
        self.before.weight - self.after.weight
    }
}

impl Sum for Cost {
    fn sum<I: Iterator<Item = Self>>(all: I) -> Self {
        all.fold(Self::default(), |sum, one| Self {
            before: sum.before.plus(one.before),
            after: sum.after.plus(one.after),
        })
    }
}

impl Reserved {
    /// That of so many pods, which together request this `sum`. The price of one pod says nothing about it.
    pub(crate) fn of_sum(pods: f64, sum: PodSize, yardstick: &Yardstick) -> Self {
        let monthly = yardstick
            .unit_prices
            .and_then(|_| yardstick.price_of(sum))
            .map(|price| rounded(price * MONTH_HOURS));
        Self {
            pods: rounded(pods),
            cores: rounded(sum.cores),
            gib: rounded(sum.gib()),
            weight: monthly.unwrap_or_else(|| rounded(sum.weight())),
            monthly,
        }
    }

    pub(crate) fn plus(self, other: Self) -> Self {
        Self {
            pods: rounded(self.pods + other.pods),
            cores: rounded(self.cores + other.cores),
            gib: rounded(self.gib + other.gib),
            weight: rounded(self.weight + other.weight),
            monthly: self
                .monthly
                .into_iter()
                .chain(other.monthly)
                .reduce(|one, other| rounded(one + other)),
        }
    }
}

fn rounded(amount: f64) -> f64 {
    (amount * 1e4).round() / 1e4
}

impl Judge<'_> {
    /// What the pods of a row request more, if they request this `sum` more while they run.
    pub(crate) fn reserved_part(&self, sum: PodSize) -> Option<Reserved> {
        let running = self.past.places.len() as f64;
        let share = running / (running + self.past.asleep as f64);
        let mean = PodSize {
            cores: share * sum.cores,
            bytes: share * sum.bytes,
        };
        (sum.weight() > 0.0).then(|| Reserved::of_sum(0.0, mean, &self.options.yardstick))
    }

    /// The part of a row's cost that its injected sidecars have.
    pub(crate) fn injected_sidecars(&self) -> Option<Reserved> {
        let pods = self.past.desired.iter().sum::<f64>() / self.past.desired.len().max(1) as f64;
        let mut sum = PodSize::default();
        for sidecar in self
            .workload
            .containers
            .iter()
            .filter(|container| container.is_injected)
        {
            sum.cores += pods * sidecar.resources.cpu_request as f64 / 1000.0;
            sum.bytes += pods * sidecar.resources.memory_request as f64;
        }
        self.reserved_part(sum)
    }

    /// That of so many hours of pods with this size.
    pub(crate) fn reserved(&self, pod_hours: f64, size: PodSize) -> Reserved {
        let past = self.past;
        let yardstick = &self.options.yardstick;

        let hours = f64::from(past.second(past.places.len() + past.asleep)) / 3600.0;
        let pods = pod_hours / hours;
        let price = yardstick.price_after(PodSize::of(&past.pod), size);
        let monthly = price.map(|it| rounded(it * pods * MONTH_HOURS));

        Reserved {
            pods: rounded(pods),
            cores: rounded(pods * size.cores),
            gib: rounded(pods * size.gib()),
            weight: yardstick
                .unit_prices
                .and(monthly)
                .unwrap_or_else(|| rounded(pods * size.weight())),
            monthly,
        }
    }
}
