//! One sync of one autoscaler: read (`gather`), decide (`flyball-core`), write (`act`), report. `reconcile` has the order.
//!
//! Only `act` writes to the cluster. No rule of the decision belongs here.

pub mod act;
pub mod gather;
pub mod other_controller;
pub mod reconcile;
pub mod remembered;
pub mod report;
pub mod status_pace;
pub mod twin_conflict;
