//! The rules for the overload that a change adds in the replay of a week.

use flyball_sim::figures::request_usage::RequestUsage;
use flyball_sim::number::float;
use flyball_text::screen::duration::duration_in_words;

use super::{Hold, Reason};
use crate::study::score::SLIGHT;

pub(super) const WEEK: f64 = 7.0 * 86_400.0;

/// The seconds in a week that a change may add above the request: with the recorded load, and with twice as much. With ten minutes for
/// the second, a later week was harmed.
const SLACK: f64 = 60.0;
const SLACK_WITH_TWICE: f64 = 300.0;

/// Whether so many seconds of a replay are more than `weekly` in a week.
pub(super) fn exceeds(week: RequestUsage, seconds: i64, weekly: f64) -> bool {
    float(seconds) > weekly * week.seconds / WEEK
}

/// Fails if a change adds overload to the recorded load.
pub(super) fn check_recorded(new: RequestUsage, old: RequestUsage) -> Result<(), Reason> {
    let added = new.above - old.above;

    Hold::Overload.refuse_if(exceeds(new, added, SLACK), || {
        format!(
            "pods would be above their CPU request for {} longer",
            duration_in_words(added)
        )
    })
}

/// Fails if twice the load finds many pods missing, however short that is. A minimum is often there for one burst.
pub(super) fn check_bursts(new: RequestUsage, old: RequestUsage) -> Result<(), Reason> {
    Hold::TwiceTheLoad.refuse_if(new.missing - old.missing > SLIGHT * new.pod_seconds, || {
        "with twice the load, a burst would find too few pods".to_owned()
    })
}

/// The same for twice the load. What only fits the recorded week adds overload in a third of the later ones.
pub(super) fn check_doubled(new: RequestUsage, old: RequestUsage) -> Result<(), Reason> {
    // A maximum that is rounded up can remove hours of overload, which would hide a slower reaction to each burst.
    let before_maximum = new.above_before_maximum - old.above_before_maximum;

    for (added, slack, place) in [
        (
            new.above - old.above,
            SLACK_WITH_TWICE,
            "above their CPU request",
        ),
        (
            before_maximum,
            SLACK_WITH_TWICE,
            "above their CPU request during scale-ups",
        ),
        (new.at_limit - old.at_limit, 0.0, "at their CPU limit"),
    ] {
        Hold::TwiceTheLoad.refuse_if(exceeds(new, added, slack), || {
            format!(
                "with twice the load, pods would be {place} for {} longer",
                duration_in_words(added)
            )
        })?;
    }
    Ok(())
}
