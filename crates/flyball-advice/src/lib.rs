//! Searches for better settings of an autoscaler: the best trade-offs between the cost of pods and
//! the overload, for one or more scenarios.
//!
//! A [`Study`] gives advice in seconds. The [`full_search`] finds the whole front, and can run in
//! parts; a study can try its points.
//!
//! ```text
//! scenarios ──► Study ───────────────────────┬─► Verdict ──► text, patch
//!           └─► Problem ──► search ──► Found ┘
//!               days, knobs  islands    front
//! ```
//!
//! Every setting is simulated, so all printed numbers are results of runs. `flyball tune` reads and
//! writes the files.
//!
//! **Invariant:** the same scenarios and the same number of runs give the same output, byte for
//! byte, with any number of threads and in any number of parts.
//!
//! | term | meaning |
//! |---|---|
//! | knob | a field of the autoscaler that the search may change |
//! | setting | a value for each knob |
//! | day | a scenario with one seed |
//! | pain | what overload costs the users, see [`full_search::Pain`] |
//! | front | the settings for which no other is better in both cost and pain |
//! | island | a part of the search with one value of the target |
//!
//! This crate is not optimized for speed, so that an edit compiles in seconds. A loop over each second of a run belongs in `flyball-sim`.
//!
//! `study/minimum.rs` searches a lower minimum, and `api/pod/availability.rs` has the rules on budgets, rollouts and zones. After a change
//! of those, run `cargo xtask suite past/savings`.

#![cfg_attr(
    not(test),
    warn(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        clippy::cast_possible_wrap,
        clippy::cast_precision_loss
    )
)]

mod ceiling;
pub mod cells;
pub mod error;
pub mod full_search;
mod knob;
pub mod load_facts;
pub mod merge;
mod seeds;
pub mod selection;
pub mod study;

#[cfg(test)]
mod tests;
