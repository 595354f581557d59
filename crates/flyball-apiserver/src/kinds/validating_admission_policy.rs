//! admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy. Source:
//! registry/admissionregistration/validatingadmissionpolicy. `admission` applies the policies.

use flyball_api::field::FieldError;
use flyball_api::object;
use flyball_api::object::default_field;
use flyball_api::validation::metadata::Scope;
use flyball_manifest::field;
use flyball_manifest::kind::{Kind, MetadataRules, PutRule, Strategy};
use serde_json::{Value, json};

use super::reading::{given, list, text};
use crate::cel::Program;

/// Lists in a policy's spec, and their fields that have CEL expressions.
const EXPRESSIONS: [(&str, &[&str]); 4] = [
    ("matchConditions", &["expression"]),
    ("variables", &["expression"]),
    ("validations", &["expression", "messageExpression"]),
    ("auditAnnotations", &["valueExpression"]),
];

#[derive(Debug)]
struct ValidatingAdmissionPolicy;

pub(super) fn kind() -> Kind {
    let kind = Kind::new(
        "admissionregistration.k8s.io",
        "v1",
        "ValidatingAdmissionPolicy",
        ValidatingAdmissionPolicy,
    );
    Kind {
        plural: "validatingadmissionpolicies".into(),
        stored: "validatingadmissionpolicies.admissionregistration.k8s.io".into(),
        scope: Scope::Cluster,
        categories: vec!["api-extensions".into()],
        put: PutRule::Conditional,
        ..kind.with_status()
    }
}

impl Strategy for ValidatingAdmissionPolicy {
    fn default(&self, object: &mut Value) {
        let spec = object::child(object, "spec");
        default_field(spec, "failurePolicy", "Fail");
        default_match(&mut object["spec"], "matchConstraints");
    }

    fn empty_status(&self) -> Option<Value> {
        Some(json!({}))
    }

    fn prepare_status(&self, object: &mut Value, old: &Value) {
        object::keep_meta(object, old);
    }

    fn metadata_rules(&self) -> MetadataRules {
        MetadataRules::General
    }

    /// A policy must have `matchConstraints` and valid expressions, because an invalid one would
    /// reject every change.
    fn validate(&self, object: &Value) -> Vec<FieldError> {
        let spec = &object["spec"];
        let mut errors = Vec::new();
        if given(spec, "matchConstraints").is_none() {
            errors.push(field::required("spec.matchConstraints", ""));
        }
        for (name, fields) in EXPRESSIONS {
            for (index, one) in list(spec, name).iter().enumerate() {
                for field in fields.iter().filter(|field| !text(one, field).is_empty()) {
                    let said = text(one, field);
                    let why = Program::parse(said).err();
                    errors.extend(why.map(|why| {
                        let path = format!("spec.{name}[{index}].{field}");
                        field::invalid(path, said, format!("compilation failed: {why}"))
                    }));
                }
            }
        }
        errors
    }
}

/// Sets the defaults of the match rules of a policy or binding, in `field` of its spec. Source:
/// admissionregistration v1/defaults.go.
pub(super) fn default_match(spec: &mut Value, field: &str) {
    let Some(Value::Object(matched)) = spec.get_mut(field) else {
        return;
    };
    default_field(matched, "matchPolicy", "Equivalent");
    default_field(matched, "namespaceSelector", json!({}));
    default_field(matched, "objectSelector", json!({}));
    for rules in ["resourceRules", "excludeResourceRules"] {
        let rules = matched.get_mut(rules).and_then(Value::as_array_mut);
        for rule in rules.into_iter().flatten().filter_map(Value::as_object_mut) {
            default_field(rule, "scope", "*");
        }
    }
}
