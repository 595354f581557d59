//! When the controller looked at an autoscaler, and what made it look.

use flyball_core::time::Span;

use crate::statement::{Id, Statement};
use crate::words::span;

/// What made a sync run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The autoscaler is new.
    Created,
    /// Its specification was changed.
    Changed,
    /// The sync period passed.
    Period,
}

/// Syncs with their times from a common start, in order.
pub fn syncs(runs: &[(Span, Cause)]) -> Statement {
    let mut text = String::from("syncs at ");
    for (index, (at, cause)) in runs.iter().enumerate() {
        let gap = if index == 0 { "" } else { ", " };
        let why = match cause {
            Cause::Created => " (created)",
            Cause::Changed => " (changed)",
            Cause::Period => "",
        };
        text = format!("{text}{gap}{}{why}", at.0 as f64 / 1000.0);
    }
    let period = runs
        .windows(2)
        .last()
        .map(|two| Span(two[1].0.0 - two[0].0.0));
    text += " s";
    if let Some(period) = period {
        text = format!(
            "{text}; without a cause in brackets the sync period had passed, lately every {}",
            span(period)
        );
    }
    Statement::new(Id::SyncTimes, text)
}
