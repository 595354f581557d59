//! When the target rises.

use flyball_testkit::{Dice, cases};
use serde_json::json;

use super::{Case, DAY, Load, daily_wave};

const SEED: u64 = 1;
const TARGET: &str = "spec.metrics[0].resource.target.averageUtilization";

#[test]
fn a_short_spike_never_raises_the_advised_target() {
    for number in 0..cases(20) {
        let mut dice = Dice::new(SEED, number);
        let today = *dice.pick(&[40, 50, 70, 80, 95]);
        let minimum = *dice.pick(&[2, 6]);
        let maximum = *dice.pick(&[12, 100]);
        let mut resources = json!({"requests": {"cpu": "500m"}});
        if let Some(limit) = dice.pick(&[None, Some("500m"), Some("2")]) {
            resources["limits"] = json!({"cpu": limit});
        }

        let height = *dice.pick(&[1.0, 3.0, 8.0]);
        let start = 3600 * *dice.pick(&[1, 7, 12, 25, 40]);
        let spike = *dice.pick(&[2.0, 4.0, 8.0]);

        let [calm, with_spike] = [1.0, spike].map(|spike| {
            let load = Load::of_cpu(2 * DAY, 60, |second| {
                let is_spike = (start..start + 120).contains(&second);
                let factor = if is_spike { spike } else { 1.0 };
                factor * (0.5 + height * daily_wave(second))
            });
            let mut case = Case::of_service(&resources, load);
            case.set_replicas(minimum, maximum);
            case.set_target(today);

            case.advice()["set"][TARGET].as_i64().unwrap_or(today)
        });

        assert!(
            with_spike <= calm && calm <= today.max(75),
            "seed {SEED}, case {number}: {today}, {calm}, {with_spike}"
        );
    }
}
