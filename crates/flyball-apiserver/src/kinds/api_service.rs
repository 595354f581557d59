//! apiregistration.k8s.io/v1 APIService. It is only stored, and its status says so: requests are not
//! forwarded to the service. Source: kube-aggregator registry/apiservice.

use flyball_api::object::default_field;
use flyball_api::validation::metadata::Scope;
use flyball_api::{name, object};
use flyball_manifest::kind::{Kind, MetadataRules, PutRule, Strategy};
use serde_json::{Value, json};

/// The status of an APIService with a service.
const NOT_FORWARDED: &str = "this API server answers the metrics APIs itself and forwards no requests; use a real cluster to try a metrics adapter";

#[derive(Debug)]
struct ApiService;

pub(super) fn kind() -> Kind {
    let kind = Kind::new("apiregistration.k8s.io", "v1", "APIService", ApiService).with_status();
    Kind {
        scope: Scope::Cluster,
        put: PutRule::Conditional,
        categories: vec!["api-extensions".into()],
        ..kind
    }
}

impl Strategy for ApiService {
    fn default(&self, object: &mut Value) {
        let spec = object::child(object, "spec");
        if let Some(service) = spec.get_mut("service").filter(|one| one.is_object()) {
            default_field(object::fields(service), "port", 443);
        }
        default_field(spec, "groupPriorityMinimum", 0);
        default_field(spec, "versionPriority", 0);
        object::child(object, "status");
    }

    fn has_generation(&self) -> bool {
        false
    }

    fn metadata_rules(&self) -> MetadataRules {
        MetadataRules::General
    }

    fn name_rule(&self) -> fn(&str) -> Vec<String> {
        name::path_segment
    }

    fn prepare_create(&self, object: &mut Value) {
        let is_local = !object
            .pointer("/spec/service")
            .is_some_and(Value::is_object);
        let (status, reason, message) = if is_local {
            ("True", "Local", "Local APIServices are always available")
        } else {
            ("False", "NotForwarded", NOT_FORWARDED)
        };
        let condition = json!({
            "type": "Available",
            "status": status,
            "lastTransitionTime": object::meta(object, "creationTimestamp"),
            "reason": reason,
            "message": message,
        });
        object::child(object, "status").insert("conditions".to_owned(), json!([condition]));
    }

    fn prepare_status(&self, object: &mut Value, old: &Value) {
        object::keep_meta(object, old);
    }
}
