//! Why did it (not) scale? One true answer, from the decision itself.
//!
//! A [`Situation`] is what one sync sees. It is made from files ([`Bundle`]), from a cluster or from a record. [`Inputs`] are
//! what the core reads of it, made as the controller makes them, and an [`Explanation`] is what the core decided, in
//! sentences. Everything that "would" happen was decided by the core as well. There is no I/O and no clock here.

mod answer;
pub mod bundle;
pub mod change;
pub mod describe;
pub mod doctor;
pub mod explanation;
mod failure;
pub mod inputs;
mod limits;
mod memory;
mod notes;
pub mod overview;
mod owner;
pub mod pods;
pub mod question;
pub mod replay;
mod rescales;
pub mod safer;
pub mod served;
pub mod share;
pub mod situation;
pub mod startup;
pub mod state;
pub mod statement;
pub mod steps;
pub mod syncs;
pub mod text;
mod view;
mod window;
mod words;

pub use bundle::{Bundle, BundleError};
pub use explanation::Explanation;
pub use inputs::{Inputs, Verdict};
pub use situation::{Controller, Memory, Situation};
pub use state::State;
pub use statement::Statement;
