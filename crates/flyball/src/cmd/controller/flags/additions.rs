//! The flags for two things that need permissions of their own: marks on idle pods, and the stored history.

use flyball_controller::run::Extras;

use crate::leader::LeaderArgs;

#[derive(Debug, clap::Args)]
pub(crate) struct AdditionArgs {
    /// Before a scale-down, give the least loaded pods a low deletion cost, for autoscalers with the annotation
    /// autoscaling.flyball.dev/scale-down-order. Needs the permission to patch pods
    #[arg(long)]
    idle_pods_first: bool,

    /// Let windows and rate policies go on after a restart or a change of leader. Their history is stored in ConfigMaps alongside
    /// the Lease
    #[arg(long)]
    keep_history: bool,
}

impl AdditionArgs {
    pub(crate) fn add_to(&self, extras: &mut Extras, leader: &LeaderArgs) {
        extras.idle_pods_first = self.idle_pods_first;
        extras.history = self.keep_history.then(|| leader.history_place());
    }
}
