//! The flags that say what overload is and what pods cost.

use flyball_advice::OVERLOAD_WEIGHT;
use flyball_api::simulation::values::parse_wait;
use flyball_scenario::scenario::measured_cpu::MeasuredCpu;
use flyball_sim::figures::capacity::Given;
use flyball_sim::figures::cost::UnitPrices;
use flyball_sim::figures::yardstick::Yardstick;

/// What a pod can serve, and its price.
#[derive(Clone, Debug, Default, clap::Args)]
pub(crate) struct MeasureArgs {
    /// What one pod can serve; more is overload: 800m, 150% of its request, or METRIC=40 [default: its CPU request or a lower limit, else the target]
    #[arg(long, value_name = "AMOUNT")]
    capacity: Vec<Given>,

    /// For a queue: how long a job may wait. The wait is met if at most 5% of the jobs wait longer. With it, less than a day of
    /// load is enough for all advice [default: the annotation flyball.dev/acceptable-wait, else 60s]
    #[arg(long, value_name = "DURATION", value_parser = |text: &str| parse_wait(text).map_err(String::from))]
    wait: Option<flyball_sim::Second>,

    /// The price of one hour, in any currency: core=0.032,gib=0.004 for a requested core and GiB, or one number for one of today's pods
    #[arg(long, value_name = "PRICE", value_parser = price)]
    price: Option<Price>,
}

#[derive(Clone, Copy, Debug)]
enum Price {
    OfPod(f64),
    OfUnits(UnitPrices),
}

fn price(text: &str) -> Result<Price, String> {
    if text.contains('=') {
        Ok(Price::OfUnits(text.parse()?))
    } else {
        Ok(Price::OfPod(super::load::factor(text)?))
    }
}

impl MeasureArgs {
    pub(crate) fn yardstick(&self, measured: Option<MeasuredCpu>) -> Yardstick {
        let mut yardstick = Yardstick::default();
        yardstick.capacity.clone_from(&self.capacity);
        if let Some(measured) = measured {
            measured.apply_to(&mut yardstick);
        }
        match self.price {
            Some(Price::OfPod(price)) => yardstick.price = Some(price),
            Some(Price::OfUnits(prices)) => yardstick.unit_prices = Some(prices),
            None => {}
        }
        yardstick.wait = self.wait;
        yardstick
    }
}

/// How advice weighs overload against cost.
#[derive(Clone, Copy, Debug, clap::Args)]
pub(crate) struct WeightArgs {
    /// How many running pods you would pay for to avoid one missing pod. A higher number gives less overload and more cost
    #[arg(long, value_name = "NUMBER", default_value_t = OVERLOAD_WEIGHT, value_parser = weight)]
    overload_weight: f64,
}

impl WeightArgs {
    pub(crate) const fn apply_to(self, yardstick: &mut Yardstick) {
        yardstick.overload_weight = Some(self.overload_weight);
    }
}

fn weight(text: &str) -> Result<f64, &'static str> {
    let number = text.parse().ok();
    let number = number.filter(|number| (0.0..=1e6).contains(number));
    number.ok_or("write a number from 0 to 1000000, such as 10")
}
