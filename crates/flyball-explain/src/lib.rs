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
mod compat;
pub mod doctor;
mod evidence;
mod fit;
mod input;
#[doc(hidden)]
pub mod internal;

mod print;
pub mod replay;
mod report;
mod sentences;
pub mod startup;
pub mod state;
pub mod statement;
mod style;
mod view;
mod words;

// The folders are private. Their public modules keep the paths under which they were released.
pub use change::safer;
pub use input::{bundle, describe, files, inputs, paste, question, served, share, situation};
pub use print::{overview, text};
pub use report::{explanation, pods, upgrade};
pub use sentences::{steps, syncs};

pub use evidence::last_sync::{Cause, LastSync};
pub use evidence::next_sync::NextSync;
pub use explanation::Explanation;
pub use input::bundle::{Bundle, BundleError};
pub use input::inputs::{Inputs, Verdict};
pub use input::situation::{Controller, Memory, Situation};
pub use report::{LintFinding, Options, Report};
pub use state::State;
pub use statement::Statement;
