//! Finds out whether the option `paused` affects the results. No setting overrides a pause, so a
//! search can't improve what happens during one.

use flyball_api::options::Annotated;
use flyball_core::final_reason::FinalReason;

use crate::run::{Mute, Sync, Watcher, run};
use crate::world::World;

/// Whether a pause prevents the autoscaler with this index from scaling at least once.
pub fn prevents_scaling(world: &World, autoscaler: usize) -> bool {
    // Most autoscalers have no options, and need no additional run.
    if Annotated::of(&world.autoscalers[autoscaler].hpa) == Annotated::default() {
        return false;
    }

    let mut watcher = PauseWatcher {
        autoscaler,
        was_paused: false,
    };
    run(world, &mut watcher);
    watcher.was_paused
}

struct PauseWatcher {
    autoscaler: usize,
    was_paused: bool,
}

impl Watcher for PauseWatcher {
    type Voice = Mute;

    fn synced(&mut self, sync: Sync<'_, Mute>) {
        match sync.outcome.final_reason() {
            Some(FinalReason::Pause) => self.was_paused |= sync.autoscaler == self.autoscaler,
            // With the other options, better settings can still remove overload.
            Some(
                FinalReason::Hold(_)
                | FinalReason::Schedule
                | FinalReason::Fallback
                | FinalReason::BusyPods,
            )
            | None => {}
        }
    }
}
