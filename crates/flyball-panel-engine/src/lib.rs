//! The engine of the web UI. `flyball panel` calls it for requests over HTTP, and the static page
//! calls it as WebAssembly, so both give the same answers. The web UI only displays them.
//!
//! ```text
//! page ── route, JSON ──► respond ──► scenario with the changes ──► run ──► report, causes, problems
//! ```
//!
//! It stores nothing, because each request has all inputs. It reads no file and no clock, and
//! starts no thread.
//!
//! A request is a line in `route.rs`; the web UI's `engine.ts` sends it to the server or to WebAssembly. The labels for `control.rs`
//! are in the web UI's `controls.ts`, and the words for `causes.rs` in its `reasons.ts`.

mod answer;
mod background;
mod better;
mod causes;
mod control;
mod curves;
mod difference;
mod file;
mod link;
mod means;
pub mod otherwise;
mod overload;
mod paste;
mod patch;
mod prepared;
mod preset;
mod route;
mod service;
mod table;
mod target;

pub use answer::Explained;
pub use background::Background;
pub use preset::{Preset, presets, scenario_data, scenarios};
pub use route::{Refusal, respond, respond_with};
