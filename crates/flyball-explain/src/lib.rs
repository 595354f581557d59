//! Why did it (not) scale? One true answer, from the decision itself.
//!
//! A [`Report`] is the answer for one autoscaler of a [`Bundle`]. What the controller wrote into the status says what happened,
//! and the decision says why. A [`Situation`] is what one sync sees, [`Inputs`] are what the core reads of it, and an
//! [`Explanation`] has the sentences. Everything that "would" happen was decided by the core. There is no I/O and no clock here.
//!
//! Each of these folders uses only those before it: `input`, `evidence` (what is known), `sentences`, `change` (what would
//! change the result), `report` and `print`. `doctor` has the findings of `flyball doctor`.
//!
//! A problem outside the formula is one rule in `report/trouble`, and a form of pasted text one file in `input/paste`. The requests
//! to a cluster are in the module `collect` of `flyball-cluster`.

pub mod change;
pub mod doctor;
pub mod evidence;
mod fit;
pub mod input;

pub mod print;
pub mod replay;
pub mod report;
pub mod sentences;
mod startup;
pub mod state;
pub mod statement;
mod view;
mod words;

pub use evidence::last_sync::Cause;
