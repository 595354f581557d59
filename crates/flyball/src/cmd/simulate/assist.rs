//! What `simulate --assist` gains over the built-in controller alone.

use std::fmt::Write as _;

use flyball_api::options::SYNC_PERIOD;
use flyball_scenario::output::report::Report;
use flyball_scenario::scenario::Scenario;
use flyball_sim::timing::{TIMINGS, needs_timings};
use flyball_sim::world::World;

use crate::output;

/// The same assisted scenario, but no autoscaler has the annotation with a period, so assist mode does nothing.
pub(super) fn left_alone(assisted: &Scenario) -> Scenario {
    let mut scenario = assisted.clone();
    for workload in &mut scenario.workloads {
        let annotations = workload.hpa.pointer_mut("/metadata/annotations");
        if let Some(annotations) = annotations.and_then(|all| all.as_object_mut()) {
            annotations.remove(SYNC_PERIOD);
        }
    }
    scenario
}

/// A line for each autoscaler, with its time to react in both runs.
pub(super) fn gains(assisted: &Report, alone: &Report) -> String {
    let mut text = String::new();
    for (one, other) in assisted.autoscalers.iter().zip(&alone.autoscalers) {
        let name = output::harmless(&one.name);
        let with = one.figures.reaction_seconds;
        let without = other.figures.reaction_seconds;
        let _ = writeln!(
            text,
            "{name}: time to react is {with} s with assist mode, and {without} s without"
        );
    }
    text
}

/// The line below the gains; empty if they are from one run.
pub(super) fn note(world: &World) -> String {
    if !needs_timings(world) {
        return String::new();
    }
    format!("these times are means of {TIMINGS} runs whose syncs fall at different times\n")
}
