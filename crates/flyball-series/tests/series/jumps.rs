//! Compares the lengthened window of a rate with a fixed one: how soon it shows a jump, and how high chance takes it.
//! With `--nocapture`, this prints the numbers in docs/reference/metric-source.md.

#![cfg(test)]

use flyball_series::history::events::{LONGEST_WINDOW_MS, longer_window_ms};
use proptest::strategy::{Strategy as _, ValueTree as _};
use proptest::test_runner::TestRunner;

const USUAL_MS: i64 = 15_000;
const PERIOD_MS: usize = 3000;
/// The default stabilization window.
const END_MS: i64 = 300_000;
const RUNS: u32 = 100;

#[derive(Clone, Copy, Debug)]
enum Window {
    Fixed,
    Lengthened,
}

#[derive(Clone, Copy, Debug)]
struct Load {
    /// Events per second until the time 0.
    rate: f64,
    /// By this, the rate is multiplied then.
    factor: f64,
    is_random: bool,
}

impl Load {
    /// The times of its events.
    fn arrivals_ms(self, runner: &mut TestRunner) -> Vec<i64> {
        let mut chance = || (f64::EPSILON..1.0).new_tree(runner).unwrap().current();
        let gap_ms = 1000.0 / self.rate;
        let mut steady_ms = -LONGEST_WINDOW_MS as f64 - chance() * gap_ms;

        let all = std::iter::repeat_with(|| {
            steady_ms += if self.is_random {
                -chance().ln() * gap_ms
            } else {
                gap_ms
            };
            steady_ms.min(steady_ms / self.factor) as i64
        });
        all.take_while(|at_ms| *at_ms < END_MS).collect()
    }

    /// The average of a figure in many runs. It gets the value at each scrape from the time 0 on, as a multiple of the first rate.
    fn average(self, window: Window, figure: impl Fn(&mut dyn Iterator<Item = f64>) -> f64) -> f64 {
        let mut runner = TestRunner::deterministic();
        let figures = (0..RUNS).map(|_| {
            let arrivals_ms = self.arrivals_ms(&mut runner);
            let scrapes = (0..END_MS).step_by(PERIOD_MS);
            figure(&mut scrapes.map(|now_ms| rate(&arrivals_ms, window, now_ms) / self.rate))
        });
        figures.sum::<f64>() / f64::from(RUNS)
    }

    /// The seconds until the value shows three quarters of the jump.
    fn delay(self, window: Window) -> f64 {
        let wanted = 1.0 + 0.75 * (self.factor - 1.0);
        self.average(window, |values| {
            (values.take_while(|value| *value < wanted).count() * PERIOD_MS) as f64 / 1000.0
        })
    }
}

fn rate(arrivals_ms: &[i64], window: Window, now_ms: i64) -> f64 {
    let until = |end_ms: i64| arrivals_ms.partition_point(|at_ms| *at_ms <= end_ms);
    let all = until(now_ms);
    let count = |window_ms: i64| (all - until(now_ms - window_ms)) as f64;

    let window_ms = match window {
        Window::Fixed => USUAL_MS,
        Window::Lengthened => {
            longer_window_ms(USUAL_MS, LONGEST_WINDOW_MS, count).unwrap_or(USUAL_MS)
        }
    };
    count(window_ms) * 1000.0 / window_ms as f64
}

#[test]
fn a_jump_that_chance_cannot_explain_shows_as_soon_as_with_a_fixed_window() {
    for is_random in [true, false] {
        for rate in [0.3, 1.0, 2.0, 4.0] {
            for factor in [1.5, 2.0, 3.0, 5.0] {
                let load = Load {
                    rate,
                    factor,
                    is_random,
                };
                let fixed = load.delay(Window::Fixed);
                let lengthened = load.delay(Window::Lengthened);
                println!("{load:?}: {lengthened:.1} s, fixed {fixed:.1} s");

                let deviations = (factor - 1.0) * (rate * USUAL_MS as f64 / 1000.0).sqrt();
                let is_clear = deviations > if is_random { 7.0 } else { 1.0 };
                assert!(!is_clear || lengthened < fixed + 1.0, "{load:?}");
            }
        }
    }
}

#[test]
fn chance_raises_a_lengthened_window_less_than_a_fixed_one() {
    for rate in [0.3, 1.0, 2.0, 4.0] {
        let load = Load {
            rate,
            factor: 1.0,
            is_random: true,
        };
        let peak = |window| load.average(window, |values| values.fold(0.0, f64::max));
        let fixed = peak(Window::Fixed);
        let lengthened = peak(Window::Lengthened);

        println!("{load:?}: a peak of {lengthened:.2}, fixed {fixed:.2}");
        assert!(lengthened < fixed.min(1.3), "{load:?}");
    }
}
