//! Chooses the decisions that `flyball up` prints.

use std::collections::BTreeMap;

use flyball_trace::record::{Action, DecisionRecord};

/// The replica count at which a sync stayed, and its reason or error.
type Stay = (Option<i32>, Option<String>, Option<String>);

pub(super) enum Filter {
    All,
    OnlyScaling,
    /// Leaves out a sync that repeats the last one of its autoscaler. The keys are namespaces and names.
    OnlyNew(BTreeMap<(String, String), Stay>),
}

impl Filter {
    pub(super) const fn new(only_scaling: bool, has_details: bool) -> Self {
        match (only_scaling, has_details) {
            (true, _) => Self::OnlyScaling,
            (false, true) => Self::All,
            (false, false) => Self::OnlyNew(BTreeMap::new()),
        }
    }

    pub(super) fn lets_through(&mut self, record: &DecisionRecord) -> bool {
        let has_scaled = record.action != Action::None;
        let last = match self {
            Self::All => return true,
            Self::OnlyScaling => return has_scaled,
            Self::OnlyNew(last) => last,
        };

        let autoscaler = &record.autoscaler;
        let key = (autoscaler.namespace.clone(), autoscaler.name.clone());
        let stay = (record.from, record.hold.clone(), record.error.clone());

        let before = last.insert(key, stay.clone());
        has_scaled || before != Some(stay)
    }
}
