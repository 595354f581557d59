//! A cause that many autoscalers can share, such as a metrics API that is down.

use crate::change::Next;

/// Its words name no autoscaler, so a table can print equal ones once.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ClusterCause {
    pub(crate) text: String,
    pub(crate) next: Next,
    /// The id of the check of `doctor` that finds the same cause. For a metrics API, that is its group.
    pub(crate) api_group: Option<String>,
}

impl ClusterCause {
    pub(crate) fn new(text: impl Into<String>, next: Next) -> Self {
        Self {
            text: text.into(),
            next,
            api_group: None,
        }
    }
}
