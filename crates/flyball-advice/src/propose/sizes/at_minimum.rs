//! Proposes the smallest CPU requests with which the minimum of pods holds twice the load alone. An idle workload so gets its size in one
//! run.

use flyball_manifest::scaled_workload::container::WorkloadContainer;
use flyball_sim::number::{float, integer};

use super::{Base, Choice, WORTH_A_CHANGE, memory, smallest_accepted};
use crate::candidate::Candidate;
use crate::case::Case;
use crate::rules::change::Change;

/// A request is a multiple of so many thousandths of a core.
pub(super) const ROUNDED_TO: i64 = 10;

/// One choice for each minimum that has any.
pub(super) fn propose<'p>(case: &'p Case, base: &'p Base) -> impl Iterator<Item = Choice> + 'p {
    let reference = &base.fixed;
    let minimums = [reference.minimum()]
        .into_iter()
        .chain(case.lower_minimums(reference));

    minimums.filter_map(move |minimum| {
        let mut new = case.with_bounds(reference, minimum, reference.maximum());

        // A sidecar's request counts towards the target, too, so the main container has to know it.
        let names: Vec<_> = case
            .declared_containers()
            .map(WorkloadContainer::name)
            .collect();
        for name in names.into_iter().rev() {
            new = with_smallest_request(case, reference, &new, name).unwrap_or(new);
        }

        let change = Change::advised(case, reference, &new);
        (new != *reference && change.holds_at_minimum() && change.is_accepted())
            .then(|| base.choice(memory::with_smallest_requests(case, reference, &new)))
    })
}

fn with_smallest_request(
    case: &Case,
    reference: &Candidate,
    candidate: &Candidate,
    container: &str,
) -> Option<Candidate> {
    let multiples = |milli: f64| milli / float(ROUNDED_TO);
    let least = integer(multiples(case.needed_cpu(candidate, container)?).ceil()).max(1);
    let most = integer(
        multiples(WORTH_A_CHANGE * float(candidate.container(container)?.cpu_request)).floor(),
    );

    // The bound is only reached by a request of 10,000 cores.
    let amounts: Vec<_> = (least..=most)
        .take(1 << 20)
        .map(|multiple| multiple * ROUNDED_TO)
        .collect();
    let with = |milli| case.with_cpu_request(candidate, container, milli);
    smallest_accepted(case, reference, &amounts, with, |change| {
        change.holds_at_minimum()
    })
}
