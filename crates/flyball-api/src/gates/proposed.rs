//! Whether an API server knows `syncPeriodSeconds`, which no release of Kubernetes has.
//!
//! A server that implements KEP-6003 knows the field even while its gate is off, and then drops it
//! from new objects. For any other server it is an unknown field, which kubectl reports as an error.

use super::{Gate, Gates};

/// The same gates for an API server that knows the field, whether its gate is on or off.
#[must_use]
pub const fn with_sync_period_field(mut gates: Gates) -> Gates {
    gates.knows_sync_period = true;
    gates
}

/// Whether the API server with these gates knows the field.
pub const fn has_sync_period_field(gates: Gates) -> bool {
    gates.knows_sync_period || gates.enabled(Gate::ConfigurableSyncPeriod)
}
