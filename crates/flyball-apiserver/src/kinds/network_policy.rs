//! networking.k8s.io/v1 NetworkPolicy. It is only stored, because simulated pods have no network.
//! Source: apis/networking/v1/defaults.go.

use flyball_api::object;
use flyball_api::object::default_field;
use flyball_manifest::kind::{Kind, Strategy};
use serde_json::{Value, json};

#[derive(Debug)]
struct NetworkPolicy;

pub(super) fn kind() -> Kind {
    let kind = Kind::new("networking.k8s.io", "v1", "NetworkPolicy", NetworkPolicy);
    Kind {
        plural: "networkpolicies".into(),
        stored: "networkpolicies.networking.k8s.io".into(),
        ..kind.short(&["netpol"])
    }
}

impl Strategy for NetworkPolicy {
    fn default(&self, object: &mut Value) {
        let spec = object::child(object, "spec");
        for direction in ["ingress", "egress"] {
            let rules = items(spec.get_mut(direction));
            for port in rules.flat_map(|rule| items(rule.get_mut("ports"))) {
                default_field(object::fields(port), "protocol", "TCP");
            }
        }
        let types = if items(spec.get_mut("egress")).next().is_some() {
            json!(["Ingress", "Egress"])
        } else {
            json!(["Ingress"])
        };
        default_field(spec, "policyTypes", types);
    }

    fn empty_status(&self) -> Option<Value> {
        None
    }
}

fn items(list: Option<&mut Value>) -> impl Iterator<Item = &mut Value> {
    list.and_then(Value::as_array_mut).into_iter().flatten()
}
