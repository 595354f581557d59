//! Why did it (not) scale? One true answer, from the decision itself.
//!
//! A [`Situation`] is what one sync sees. It is made from files ([`Bundle`]), from a cluster or from a record. [`Inputs`] are
//! what the core reads of it, made as the controller makes them, and an [`Explanation`] is what the core decided, in
//! sentences. Everything that "would" happen was decided by the core as well. There is no I/O and no clock here.

pub mod change;
pub mod doctor;
pub mod explanation;
mod input;
mod notes;
pub mod pods;
mod print;
pub mod replay;
mod sentences;
pub mod startup;
pub mod state;
pub mod statement;
mod style;
mod view;
mod words;

// The folders are private. Their public modules keep the paths under which they were released.
pub use change::safer;
pub use input::{bundle, describe, inputs, question, served, share, situation};
pub use print::{overview, text};
pub use sentences::{steps, syncs};

pub use explanation::Explanation;
pub use input::bundle::{Bundle, BundleError};
pub use input::inputs::{Inputs, Verdict};
pub use input::situation::{Controller, Memory, Situation};
pub use state::State;
pub use statement::Statement;
