//! Takes back what a decision has done to the pods, so that it can be made again with a later sync's view of them.

use flyball_core::groups::{Groups, Tally};
use flyball_hpa::rescale::Rescale;

/// The pods without those that `rescale` has added, and with those that it has removed.
pub(super) fn before(rescale: Rescale, groups: &Groups) -> Groups {
    let mut sums = groups.sums();
    let present = sums.counted.count + sums.missing.count + sums.unready.count;
    let surplus = present - i64::from(rescale.from);

    // The newest pods are the last to be ready and to have a sample.
    let added = rescale.added(surplus);
    let mut left = added;
    for tally in [&mut sums.unready, &mut sums.missing, &mut sums.counted] {
        let taken = left.min(tally.count);
        resize(tally, -taken);
        left -= taken;
    }
    if added > 0 {
        sums.running_and_ready = sums.running_and_ready.min(present - added);
    }

    // The sample of a removed pod can outlast it.
    let removed = rescale.removed(-surplus);
    resize(&mut sums.counted, removed);
    resize(&mut sums.stray, -removed);
    sums.running_and_ready += (removed - sums.ignored.count).max(0);

    Groups::of_sums(groups.rule().clone(), sums)
}

/// Adds or removes average pods.
fn resize(tally: &mut Tally, change: i64) {
    if tally.count == 0 || change == 0 {
        return;
    }

    let count = (tally.count + change).max(0);
    for sum in [&mut tally.usage, &mut tally.request, &mut tally.assumed] {
        *sum = (*sum / tally.count).saturating_mul(count);
    }
    tally.count = count;
}
