//! core/v1 ServiceAccount. Source: registry/core/serviceaccount/strategy.go. Tokens are not issued.

use flyball_manifest::kind::{DeleteAnswer, Kind, Strategy};
use serde_json::Value;

#[derive(Debug)]
struct ServiceAccount;

pub(super) fn kind() -> Kind {
    let kind = Kind::new("", "v1", "ServiceAccount", ServiceAccount).short(&["sa"]);
    Kind {
        delete: DeleteAnswer::Object,
        ..kind
    }
}

impl Strategy for ServiceAccount {
    fn empty_status(&self) -> Option<Value> {
        None
    }

    fn has_generation(&self) -> bool {
        false
    }
}
