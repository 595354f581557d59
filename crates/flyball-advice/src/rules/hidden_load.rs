//! No saving rests on a record that may lack a part of the load: behind a CPU limit, or in a gap.

use flyball_api::time;
use flyball_text::screen::duration::duration_in_words;

use super::change::Change;
use super::finding::{Check, Finding};
use super::reserve::exceeds_weekly;
use crate::case::Case;
use crate::case::record::RecordGap;

/// Being at the CPU limit matters from so many seconds a week on.
const THROTTLED_SECONDS: f64 = 600.0;

impl Case {
    /// The seconds that today's main container spends at its CPU limit in a replay, if they matter.
    pub(crate) fn seconds_at_cpu_limit(&self) -> Option<i64> {
        let today = self.recorded(&self.unchanged);
        let seconds = today.main.at_limit;
        (self.has_cpu_usage() && exceeds_weekly(&today, seconds, THROTTLED_SECONDS))
            .then_some(seconds)
    }

    /// Whether the measurement itself shows that the real load may be higher than the given one.
    pub(crate) const fn may_be_throttled(&self) -> bool {
        self.record.may_be_throttled || self.is_at_limit
    }
}

pub(super) fn check_cpu_limit(change: Change<'_>) -> Check {
    match change.case.seconds_at_cpu_limit() {
        Some(seconds) => Err(Finding::missing(format!(
            "the pods were at their CPU limit for {}",
            duration_in_words(seconds)
        ))),
        None if change.case.may_be_throttled() => Err(Finding::missing(
            "a CPU limit may have hidden a part of the load",
        )),
        None => Ok(()),
    }
}

pub(super) fn check_saving_step(change: Change<'_>) -> Check {
    check_cpu_limit(change)
        .map_err(|_| Finding::missing("the real load may be higher than the recorded one"))
}

pub(super) fn check_gaps(change: Change<'_>) -> Check {
    let gaps = &change.case.record.gaps;
    let time = |gap: &RecordGap| {
        format!(
            "{} from {}",
            duration_in_words(gap.seconds),
            time::print(gap.start * 1000)
        )
    };

    if let Some(busiest) = gaps.iter().find(|gap| gap.is_busiest) {
        return Err(Finding::missing(format!(
            "the record lacks the usage of its busiest time, {}",
            time(busiest)
        )));
    }
    match (gaps.iter().max_by_key(|gap| gap.seconds), gaps.len()) {
        (None, _) => Ok(()),
        (Some(only), 1) => Err(Finding::beyond_input(format!(
            "the load in a gap of {}",
            time(only)
        ))),
        (Some(longest), count) => Err(Finding::beyond_input(format!(
            "the load in {count} gaps of up to {}",
            time(longest)
        ))),
    }
}
