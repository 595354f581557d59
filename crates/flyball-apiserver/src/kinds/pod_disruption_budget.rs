//! policy/v1 PodDisruptionBudget. It is only stored, because no pods are evicted. Source:
//! registry/policy/poddisruptionbudget.

use flyball_api::{name, object};
use flyball_manifest::kind::{Kind, MetadataRules, PutRule, Strategy};
use serde_json::{Value, json};

#[derive(Debug)]
struct PodDisruptionBudget;

pub(super) fn kind() -> Kind {
    let kind = Kind::new("policy", "v1", "PodDisruptionBudget", PodDisruptionBudget)
        .short(&["pdb"])
        .with_status();
    Kind {
        put: PutRule::Conditional,
        ..kind
    }
}

impl Strategy for PodDisruptionBudget {
    fn default(&self, object: &mut Value) {
        object::child(object, "spec");
    }

    fn empty_status(&self) -> Option<Value> {
        Some(
            json!({"disruptionsAllowed": 0, "currentHealthy": 0, "desiredHealthy": 0, "expectedPods": 0}),
        )
    }

    // Upstream only checks that the name can be part of a path.
    fn name_rule(&self) -> fn(&str) -> Vec<String> {
        name::path_segment
    }

    fn metadata_rules(&self) -> MetadataRules {
        MetadataRules::General
    }
}
