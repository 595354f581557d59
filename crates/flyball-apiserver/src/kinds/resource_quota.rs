//! core/v1 ResourceQuota. Source: registry/core/resourcequota. Objects are counted by `admission::quota` and
//! `workload::resource_quota`.

use flyball_api::object;
use flyball_manifest::kind::{DeleteAnswer, Kind, Strategy};
use serde_json::{Value, json};

#[derive(Debug)]
struct ResourceQuota;

pub(super) fn kind() -> Kind {
    let kind = Kind::new("", "v1", "ResourceQuota", ResourceQuota)
        .short(&["quota"])
        .with_status();
    Kind {
        delete: DeleteAnswer::Object,
        ..kind
    }
}

impl Strategy for ResourceQuota {
    fn default(&self, object: &mut Value) {
        object::child(object, "spec");
        object::child(object, "status");
    }

    fn empty_status(&self) -> Option<Value> {
        Some(json!({}))
    }

    fn has_generation(&self) -> bool {
        false
    }
}
