//! Advises settings for an autoscaler and sizes for its pods, and judges a change that a user proposes.
//!
//! ```text
//!                   ┌─► propose ──► Candidate ─┐     ┌─► advise ──► Advice ──► text
//! caller ──► Case ──┤                          ├─► rules
//!                   └─► a user's proposal ─────┘     └─► review ──► ProposalReview
//! ```
//!
//! A caller builds one [`case::Case`], and draws one finished result. The searches in `propose` only suggest candidates. `evaluate` replays
//! them on a `load`, `cost` ranks them, and the table in `rules` accepts them.
//!
//! The [`full_search`] finds all trade-offs between cost and overload, and can run in parts. Advice can list its points.
//!
//! **Invariant:** the same case gives the same output, byte for byte, with any number of threads and in any number of parts.
//!
//! | term | meaning |
//! |---|---|
//! | candidate | the autoscaler's settings, together with the requests and limits of each container |
//! | knob | a field of the autoscaler that a search may change |
//! | step | a candidate that differs from the best one so far in one field |
//! | setting | in the full search, a value for each knob |
//! | day | in the full search, a scenario with one seed |
//! | pain | in the full search, what overload costs the users, see [`full_search::Pain`] |
//! | front | the settings for which no other is better in both cost and pain |
//! | island | a part of the full search with one value of the target |
//!
//! This crate is not optimized for speed, so that an edit compiles in seconds. A loop over each second of a run belongs in `flyball-sim`.
//!
//! After a change of a search or a rule, read the diff of `tests/advice/golden`, and run `tools/measure-advice.py` and
//! `cargo xtask suite past/savings`.

#![cfg_attr(
    not(test),
    warn(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        clippy::cast_possible_wrap,
        clippy::cast_precision_loss
    )
)]

pub mod advice;
mod candidate;
pub mod case;
mod ceiling;
pub mod cells;
mod cost;
pub mod error;
mod evaluate;
pub mod full_search;
mod knob;
mod load;
pub mod load_facts;
pub mod merge;
mod propose;
pub mod review;
pub mod rules;
mod seeds;
pub mod selection;
pub mod sized_value;
pub mod text;

pub use candidate::Fields;
pub use cost::OVERLOAD_WEIGHT;
pub use load::start::Start;
pub use propose::maximum::for_load::MaximumForLoad;

#[cfg(test)]
extern crate self as flyball_advice;
#[cfg(test)]
#[path = "../tests/advice/service.rs"]
mod service;
#[cfg(test)]
mod tests;
