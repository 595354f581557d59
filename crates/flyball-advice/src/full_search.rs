//! The full search of `flyball tune --runs`: it finds the whole front of trade-offs, and can run in parts.

mod days;
mod found;
mod front;
pub mod problem;
pub(super) mod score;
mod search;

pub use found::Found;
pub use score::Pain;
pub use search::search;
