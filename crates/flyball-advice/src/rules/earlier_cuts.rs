//! A run each week must neither wear the reserve away in calm weeks, nor repeat a cut that had to be taken back.

use super::change::Change;
use super::finding::{Check, fail_if};
use super::when;
use crate::case::record::cuts::{CutState, WAITING_DAYS};

pub(super) fn check_waiting_time(change: Change<'_>) -> Check {
    change.case.record.cuts.iter().try_for_each(|cut| {
        let name = cut.value.words();
        let days_left = WAITING_DAYS - cut.days_ago;
        let is_repeated = if cut.value.is_of_cpu() {
            when::lowers_cpu_or_minimum(change)
        } else {
            change.new.value(&cut.value) < change.reference.value(&cut.value)
        };

        match &cut.state {
            CutState::DidHarm(harm) => fail_if(is_repeated, || format!("the last cut of {name} has caused {harm}")),
            CutState::Ended => fail_if(cut.is_recent() && is_repeated, || {
                format!("a cut of {name} was taken back or changed by hand, and the next one waits for {days_left} more days")
            }),
            CutState::Stands => fail_if(cut.is_recent() && cut.value.is_of_cpu() && when::advises_less_cpu_than_today(change), || {
                format!("{name} was cut before, and a second cut of CPU waits for {days_left} more days")
            }),
        }
    })
}
