//! What the tests of several crates share: random choices from a seed, the number of cases, and a fake API server.
//!
//! [`Server`] does what is the same in each test: HTTP, discovery, watches and faults. A test implements [`Cluster`], which has the
//! objects and chooses the faults. To run several controllers in one cluster, give each a server whose `Cluster` shares that state.

mod cases;
mod changes;
mod dice;
mod message;
mod server;
mod traffic;

pub use cases::{cases, cases_of, tries_all_cases};
pub use changes::{Change, Changes, Watch};
pub use dice::Dice;
pub use message::{Reply, Request};
pub use server::{Cluster, Fault, Server};
use traffic::Traffic;
