//! networking.k8s.io/v1 Ingress. It is only stored, and nothing is routed. Source:
//! registry/networking/ingress.

use flyball_api::object;
use flyball_manifest::kind::{Kind, Strategy};
use serde_json::{Value, json};

#[derive(Debug)]
struct Ingress;

pub(super) fn kind() -> Kind {
    let kind = Kind::new("networking.k8s.io", "v1", "Ingress", Ingress)
        .short(&["ing"])
        .with_status();
    Kind {
        plural: "ingresses".into(),
        stored: "ingresses.networking.k8s.io".into(),
        ..kind
    }
}

impl Strategy for Ingress {
    fn default(&self, object: &mut Value) {
        object::child(object, "spec");
    }

    fn empty_status(&self) -> Option<Value> {
        Some(json!({"loadBalancer": {}}))
    }
}
