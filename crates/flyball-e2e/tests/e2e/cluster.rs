//! The tests that need a real control plane. `xtask/src/conform.rs` starts one with the controllers that each needs.

pub(crate) mod aggregator;
mod elections;
mod idle_pods;
mod install;
mod manual;
mod native;
mod outages;
mod rights;
mod scraping;
mod shadowing;
