//! The earlier cuts of a workload. A calm week must not wear its reserve away, so the next run has to know them.

use crate::sized_value::SizedValue;

/// For so many days, CPU is not cut a second time, and a cut that was taken back is not repeated.
pub const WAITING_DAYS: i64 = 90;

/// A value that was lowered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cut {
    /// Which one.
    pub value: SizedValue,
    /// Its amount before the first cut.
    pub before: i64,
    /// The days since it was last lowered or taken back.
    pub days_ago: i64,
    /// What has become of it.
    pub state: CutState,
}

/// What has become of a cut.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CutState {
    /// The workload has the lower value.
    Stands,
    /// It has the lower value, and that did this harm, such as `3 OOM kills`.
    DidHarm(String),
    /// It was taken back, or a person has changed the value since.
    Ended,
}

impl Cut {
    pub(crate) const fn is_recent(&self) -> bool {
        self.days_ago < WAITING_DAYS
    }
}
