//! Compares this project with recorded results of the upstream controller, and reports every
//! difference.
//!
//! There are three kinds of records. *Vectors* (`vectors`, `suite`) are single function calls with
//! their results. *Timelines* (`timeline`) are whole runs of the controller with a scripted cluster
//! in virtual time. *Cases* (`cases`) are manifests with a server's response, and
//! situations with the decision and its reason (`explained`), and findings of the linter (`linted`). The embedded plane is
//! compared directly with the real control plane: its responses to requests (`plane`), and the
//! objects that its controllers make (`controllers`). Bad days (`days`) compare nothing: they check what must be true while
//! everything fails. A large cluster (`large`) shows what syncs cost, and whether they are on time.
//!
//! This crate is for development only; the product does not depend on it. No expectation is written
//! by hand.

pub mod browser;
pub mod cases;
pub mod controllers;
pub mod days;
pub mod explained;
pub mod genuine;
pub mod large;
pub mod linted;
pub mod panel;
pub mod plane;
pub mod report;
pub mod scripts;
mod suite;
pub mod timeline;
pub mod vectors;
pub mod worlds;
