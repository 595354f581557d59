//! The state of a sync in the schedule.

/// The state of a sync.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Place {
    /// It may send its request.
    Seated,
    /// It has to give up its seat, but keeps it until it has done so.
    Displaced,
    /// It waits for a seat.
    InLine,
    /// Its request will not be sent.
    Refused {
        /// Seconds since anybody got a response.
        seconds: i64,
    },
    /// The controller is stopping, and the sync would have to wait.
    Abandoned,
    /// Its adapter had no capacity to spare.
    Skipped,
}
