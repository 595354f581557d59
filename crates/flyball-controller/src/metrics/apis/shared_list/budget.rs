//! Whether lists of all pod metrics cost less than the requests that they save. Costs are counted in pods of a list.
//!
//! Nothing here decides whether a list is current.

use crate::cache::pod_index::Census;

/// A request costs controller and API server about as much as this number of pods in a list.
pub(super) const PODS_A_REQUEST: usize = 50;
/// prometheus-adapter sends as many queries for each namespace of a list as for a request of one HPA.
const NAMESPACES_AN_HPA: usize = 2;
/// **Bound:** each set of labels takes some kilobytes in a list, and each pod of a Job has its own.
const LABEL_SETS_MAX: usize = 40_000;

/// Whether lists can be worth it for this number of HPAs.
pub(super) fn can_pay(hpas: usize, census: Census) -> bool {
    census.pods <= hpas * PODS_A_REQUEST
        && census.namespaces <= hpas * NAMESPACES_AN_HPA
        && census.label_sets <= LABEL_SETS_MAX
}

/// What lists have cost and saved so far.
#[derive(Debug, Default)]
pub(super) struct Budget {
    /// What the last list has cost.
    cost: usize,
    /// How much more lists and checks have cost than the requests that they saved.
    debt: usize,
    /// How many lists in a row were out of date as soon as they had arrived.
    short_lived: usize,
}

impl Budget {
    /// Whether to read another list. One or two that few HPAs have used are chance, such as those just before a measurement.
    pub(super) fn pays(&self) -> bool {
        self.debt <= 2 * self.cost
    }

    /// A list was read. If the figures are always new, the server computes them on request, with queries for each namespace.
    pub(super) fn listed(&mut self, pods: usize, namespaces: usize) {
        let requests = if self.short_lived < 2 { 1 } else { namespaces };
        self.cost = pods.max(requests * PODS_A_REQUEST);
        self.debt += self.cost;
    }

    /// A check has read some pods.
    pub(super) fn requested(&mut self, pods: usize) {
        self.debt += pods.max(PODS_A_REQUEST);
    }

    /// A list was compared with what the server reports now.
    pub(super) fn compared(&mut self, is_unchanged: bool, is_new: bool) {
        if is_unchanged {
            self.short_lived = 0;
        } else if is_new {
            self.short_lived += 1;
        }
    }

    /// A sync has used the list.
    pub(super) fn saved_request(&mut self) {
        self.debt = self.debt.saturating_sub(PODS_A_REQUEST);
    }

    /// A sync has found no list. So lists are tried again, and waste at most a tenth of what the single requests cost.
    pub(super) fn went_without(&mut self) {
        self.debt = self.debt.saturating_sub(PODS_A_REQUEST / 10);
    }
}
