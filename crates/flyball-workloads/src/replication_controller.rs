//! ReplicationController: the same step as for ReplicaSets, with a map of labels as selector
//! (upstream pkg/controller/replication).

use super::replica_set::Flavour;
use super::view::Kind;

/// core/ReplicationController.
pub(crate) const REPLICATION_CONTROLLER: Flavour = Flavour {
    kind: Kind::REPLICATION_CONTROLLER,
    component: "replication-controller",
    counts_terminating: false,
};
