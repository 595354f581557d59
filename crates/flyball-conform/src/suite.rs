//! The suites: for each the lists that its file may have, and the function that checks one case.
//! One file for each suite; `SCHEMA.md` beside the vectors describes the cases.

use serde_json::Value;

use crate::vectors::Outcome;

mod behavior;
mod conversion;
mod defaults;
mod expected;
mod handler;
mod manifest;
mod monitor;
mod pods;
mod quantity;
mod rate_limiter;
mod reconcile;
mod replica_calculator;
mod selector_store;
mod strategy;
mod sync_period;
mod utilization;
mod validation;

/// A list of cases in a suite's file.
pub(crate) struct List {
    /// Its key in the file.
    pub key: &'static str,
    /// Checks one case; the first argument is the whole file, because it has constants.
    pub check: fn(&Value, &Value) -> Outcome,
}

/// The lists of a suite; `None` if the suite is unknown.
pub(crate) fn lists(suite: &str) -> Option<&'static [List]> {
    Some(match suite {
        "behavior" => behavior::LISTS,
        "conversion" => conversion::LISTS,
        "defaults" => defaults::LISTS,
        "monitor" => monitor::LISTS,
        "quantity" => quantity::LISTS,
        "rate_limiter" => rate_limiter::LISTS,
        "reconcile" => reconcile::LISTS,
        "replica_calculator" => replica_calculator::LISTS,
        "selector_store" => selector_store::LISTS,
        "strategy" => strategy::LISTS,
        "sync_period" => sync_period::LISTS,
        "utilization" => utilization::LISTS,
        "validation" => validation::LISTS,
        _ => return None,
    })
}
