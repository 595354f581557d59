//! A scenario whose results depend on the seed is tried with several.

use flyball_scenario::scenario::{Scenario, Workload};

use super::error::TuneError;

/// The scenario with another seed.
pub(super) fn seeded(scenario: &Scenario, later: u64) -> Scenario {
    Scenario {
        seed: scenario.seed.wrapping_add(later),
        ..scenario.clone()
    }
}

/// Whether the seed changes anything: the loads, or times that pods take.
pub(super) fn depends_on_seed(scenario: &Scenario) -> Result<bool, TuneError> {
    let one = scenario.world()?;
    let other = seeded(scenario, 1).world()?;
    let mut pairs = one.workloads.iter().zip(&other.workloads);
    let is_range = |workload: &Workload| {
        let settings = serde_json::json!([workload.startup, workload.odd_pods]);
        settings.to_string().contains("..")
    };
    Ok(pairs.any(|(one, other)| one.loads != other.loads)
        || scenario.workloads.iter().any(is_range))
}
