//! The controller instead of the autoscaler of the real servers, which is switched off. `cargo
//! xtask conform native` starts the servers and runs this; without them it cannot run.

use crate::cluster::aggregator::{available, serve};
use crate::genuine;
use crate::kubectl::Cluster;
use crate::tools::sync_period::{ON, Place};

#[test]
fn annotations_set_the_sync_period_on_a_server_without_the_field() {
    assert!(
        genuine::state_file().is_some(),
        "needs the real servers: run `cargo xtask conform native`"
    );
    let cluster = Cluster::referee_or_plane();
    let _metrics = serve(&cluster);
    available(&cluster);
    cluster.syncs_by_periods(Place::Annotation, "native", ON);
}
