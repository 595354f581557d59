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
//!
//! Where to change what. Paths of other crates begin with their name, and commands follow `cargo xtask`.
//!
//! - Whether a failed request is a problem or "not read": `input/unanswered.rs`; for `doctor`'s check of a whole API,
//!   `cluster/doctor/metrics_apis.rs`. Then run `test -p flyball-cluster`.
//! - What was not checked, and its line: `input/unread.rs`; `cluster/unchecked.rs` and `lint/unchecked.rs` add to it. `render/unchecked.rs`
//!   says what fails a check of files, and `doctor/diagnosis.rs` what fails `doctor`. Then run `test -p flyball-cluster`.
//! - The table of `explain -A` and `doctor`: `print/table.rs`; `fit/shared_row.rs` gives one event one row, also in `timeline`. Then renew
//!   the picture, as `xtask/README.md` says.
//! - The state, and the order of an overview: `report/verdict.rs` decides; `evidence/harm.rs` weighs what `report/impact.rs` and
//!   `report/past/impact.rs` measure; `report/routine.rs` has what is only counted. Then run `test -p flyball-explain`.
//! - What `explain` concludes: `evidence/`, `report.rs`. Then run `tools/referee`.
//! - Whether a controller runs: `report/trouble/controller.rs` judges one HPA, and `report/activity.rs` compares all statuses.
//! - A symptom: its threshold and words in `evidence/symptom.rs`; `report/symptoms.rs` finds it, and `report/symptoms/unready.rs` has more
//!   thresholds for unready pods. Then run `test -p flyball-explain`.
//! - Which steps `explain` prints, and their order: `report/trouble/choice.rs`; a rule only offers a step, or names an obstacle. Then run
//!   `suite diagnosis/steps`.
//! - The ways to more and fewer pods: `change/threshold.rs` finds the values, `report/facts/directions.rs` has the words. Then run `test -p
//!   flyball-explain`.
//! - Whether the metrics contradict the pods: `report/symptoms/mismatch.rs`. Then run `suite diagnosis/incidents`.
//! - A finding of `doctor` about the cluster: `doctor/`, `cluster/doctor/`.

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
