//! The four kinds of rbac.authorization.k8s.io/v1. They are only stored, because most charts have
//! some; everybody with the embedded API server's token may do everything. Source: registry/rbac,
//! apis/rbac/v1/defaults.go.

use flyball_api::object::default_field;
use flyball_api::validation::metadata::Scope;
use flyball_api::{name, object};
use flyball_manifest::kind::{Kind, PutRule, Strategy};
use serde_json::Value;

const GROUP: &str = "rbac.authorization.k8s.io";

#[derive(Debug)]
struct RoleOrBinding;

pub(super) fn kinds() -> [Kind; 4] {
    let kinds = [
        ("ClusterRoleBinding", Scope::Cluster),
        ("ClusterRole", Scope::Cluster),
        ("RoleBinding", Scope::Namespaced),
        ("Role", Scope::Namespaced),
    ];
    kinds.map(|(name, scope)| Kind {
        scope,
        put: PutRule::UnconditionalOrCreate,
        ..Kind::new(GROUP, "v1", name, RoleOrBinding)
    })
}

impl Strategy for RoleOrBinding {
    fn default(&self, object: &mut Value) {
        if let Some(role) = object.get_mut("roleRef").and_then(Value::as_object_mut) {
            default_field(role, "apiGroup", GROUP);
        }
        let subjects = object.get_mut("subjects").and_then(Value::as_array_mut);
        for subject in subjects.into_iter().flatten() {
            if matches!(subject["kind"].as_str(), Some("User" | "Group")) {
                default_field(object::fields(subject), "apiGroup", GROUP);
            }
        }
    }

    fn empty_status(&self) -> Option<Value> {
        None
    }

    fn has_generation(&self) -> bool {
        false
    }

    fn name_rule(&self) -> fn(&str) -> Vec<String> {
        name::path_segment
    }
}
