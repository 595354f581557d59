//! Builds the case of `flyball tune` and of the web UI, so that the same files get the same advice in both.

use flyball_manifest::objects::Object;
use flyball_manifest::resolve::Resolved;
use flyball_manifest::scaled_workload::{
    AutoscalerObjects, ObjectSource, ScaledWorkload, WorkloadObjects,
};
use flyball_scenario::scenario::Scenario;
use flyball_sim::Second;
use serde_json::Value;

use super::goal::Goal;
use super::record::Record;
use super::{Case, Worlds, located};
use crate::error::{CaseError, TuneError};
use crate::load_facts::LoadFacts;
use crate::seeds::{depends_on_seed, seeded};
use crate::selection::{check_alike, workload_of};

/// Scenarios from this length on have enough random values with one seed.
const SEEDED: Second = 6 * 3600;

/// Scenarios with the same autoscaler, and what the first was made of.
#[derive(Clone, Copy, Debug)]
pub struct Scenarios<'s> {
    /// Each is a load of its own.
    pub all: &'s [Scenario],
    /// The document of the first.
    pub document: &'s Value,
    /// The manifests of which that was made; none for a scenario file.
    pub objects: &'s [Object],
    /// Whether the manifests were read from a cluster.
    pub is_from_cluster: bool,
    /// What is known about the loads.
    pub facts: &'s LoadFacts,
}

impl Case {
    /// The case of scenarios. Several get no sizes, because their pods may differ.
    ///
    /// # Errors
    /// As for [`Self::new`], or a scenario can't be run, or the autoscalers differ.
    pub fn of_scenarios(scenarios: Scenarios<'_>, mut goal: Goal) -> Result<Self, CaseError> {
        let mut given = Vec::new();
        let mut with_other_seeds = Vec::new();
        for scenario in scenarios.all {
            given.push(scenario.world().map_err(TuneError::from)?);
            if goal.seeds > 1 && scenario.duration.0 < SEEDED && depends_on_seed(scenario)? {
                for later in 1..goal.seeds {
                    with_other_seeds
                        .push(seeded(scenario, later).world().map_err(TuneError::from)?);
                }
            }
        }
        let given = located(given, &goal)?;
        check_alike(scenarios.all, &given)?;

        let (world, at) = &given[0];
        let index =
            workload_of(scenarios.document, &world.autoscalers[*at].hpa).unwrap_or(usize::MAX);
        let workload = scenarios.workload(index);
        let record = Record::of_scenario(&scenarios.document["workloads"][index], scenarios.facts);

        goal.start = scenarios.facts.start;
        goal.wants_sizes &= given.len() == 1;
        let worlds = Worlds {
            loads: given.into_iter().map(|world| vec![world]).collect(),
            seeded: located(with_other_seeds, &goal)?,
        };
        Self::of_worlds(worlds, workload, record, goal)
    }
}

impl Scenarios<'_> {
    /// The workload with this index in the document.
    fn workload(&self, index: usize) -> ScaledWorkload {
        let entry = &self.document["workloads"][index];
        let objects: Vec<_> = self.objects.iter().map(Object::whole).collect();
        let scalers = Resolved::of_objects(self.objects).scalers;
        let manifest = scalers
            .get(index)
            .map_or(&entry["hpa"], |scaler| &objects[scaler.manifest]);

        ScaledWorkload::new(WorkloadObjects {
            workload: &entry["deployment"],
            autoscaler: Some(AutoscalerObjects {
                manifest,
                hpa: &entry["hpa"],
            }),
            others: &Vec::from_iter(&objects),
            source: match (objects.is_empty(), self.is_from_cluster) {
                (true, _) => ObjectSource::Scenario,
                (false, true) => ObjectSource::Cluster,
                (false, false) => ObjectSource::Files,
            },
            recorded_pod: None,
        })
    }
}
