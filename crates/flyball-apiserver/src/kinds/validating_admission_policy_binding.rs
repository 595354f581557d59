//! admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding. Source: registry/admissionregistration/
//! validatingadmissionpolicybinding.

use flyball_api::object;
use flyball_api::validation::metadata::Scope;
use flyball_manifest::kind::{Kind, MetadataRules, PutRule, Strategy};
use serde_json::Value;

use super::validating_admission_policy::default_match;

#[derive(Debug)]
struct ValidatingAdmissionPolicyBinding;

pub(super) fn kind() -> Kind {
    let kind = Kind::new(
        "admissionregistration.k8s.io",
        "v1",
        "ValidatingAdmissionPolicyBinding",
        ValidatingAdmissionPolicyBinding,
    );
    Kind {
        scope: Scope::Cluster,
        categories: vec!["api-extensions".into()],
        put: PutRule::Conditional,
        ..kind
    }
}

impl Strategy for ValidatingAdmissionPolicyBinding {
    fn default(&self, object: &mut Value) {
        object::child(object, "spec");
        default_match(&mut object["spec"], "matchResources");
    }

    fn has_own_status(&self) -> bool {
        false
    }

    fn empty_status(&self) -> Option<Value> {
        None
    }

    fn metadata_rules(&self) -> MetadataRules {
        MetadataRules::General
    }
}
