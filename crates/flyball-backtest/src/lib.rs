//! The work of `flyball backtest`: it reads the past of workloads from Prometheus, replays it, and looks for better sizes and
//! settings. It parses no flags and prints nothing.
//!
//! ```text
//! objects ──► Subject ──► read ──► Past ──► fit ──► judge ──► Row ──► output
//!                         samples  steps    replay  search
//! ```
//!
//! The length of a queue depends on the pods, so `queue` finds the jobs behind it, and the replay simulates those.
//! `read/scrapes.rs` reads the same Prometheus for `flyball timeline`.
//!
//! **Invariant:** a gain is the difference between two simulations, never between a simulation and the record.
//!
//! Where to change what. Paths of other crates begin with their name, and commands follow `cargo xtask`.
//!
//! - Which series and clusters a store has: `read/inventory.rs`, `read/clusters.rs`. Then add a row to `conformance/backtest/stacks.py`.
//! - What harm a past change has done: `past_change/cuts.rs`, from the series of `read/troubles.rs`. Then run `test backtest`.
//! - Whether a store has the right cluster: `read/same_cluster/verdict.rs`. Then run `test backtest`.
//! - A fact about the pods in a timeline: its query in `read/topics/table.rs`, its words in `explain/report/past/observation.rs`; a symptom
//!   in `explain/report/past/concern.rs`. Then run `test backtest`.

pub mod advised;
mod cause;
mod chart;
pub mod cluster;
pub mod cost;
pub mod cuts;
mod error;
mod fit;
mod fixed_pods;
mod history;
mod judge;
pub mod left_out;
mod metric;
mod model;
mod more_load;
pub mod offer;
pub mod output;
mod past;
mod past_change;
pub mod patches;
mod pod;
pub mod queue;
pub mod read;
mod record;
mod resume;
mod row;
mod run;
pub mod subject;
mod total;
mod unwritable;

pub use error::BacktestError;
use read::missing::Missing;
use row::Row;
pub use row::{Outcome, Report};
pub use run::{Backtest, Options};
