//! Seeded clusters in which Flyball and the built-in controller share an adapter.
//!
//! To try other seeds, set `FLYBALL_SEEDS` to a range such as `100..150`.

mod adapter;
mod built_in;
mod cluster;
mod delay_ratio;
mod failures;
mod log;
mod objects;
mod scale_ups;
mod sharing;
mod slow_sources;

use flyball_testkit::{Dice, cases_of};

use super::*;
use adapter::{Refusals, Source};
use cluster::{Autoscaler, Case, Role, Stage};
use log::mean;

const GLOBAL_SECONDS: f64 = 15.0;
const FAST_SECONDS: f64 = 3.0;
/// In requests a second.
const PLENTY: f64 = 10_000.0;

// The seconds of a run. The built-in controller runs before Flyball starts.
const START: u64 = 45;
const SETTLED: u64 = START + 120;

fn seeds() -> Vec<u64> {
    let Some(range) = std::env::var_os("FLYBALL_SEEDS") else {
        return cases_of(0..5).collect();
    };

    let (first, end) = range.to_str().unwrap().split_once("..").unwrap();
    (first.parse().unwrap()..end.parse().unwrap()).collect()
}
