//! Tests the binary as users run it, without any other server or tool. Every test has its own processes and directories.
#![expect(
    clippy::unwrap_used,
    clippy::panic,
    reason = "a test that cannot go on fails by panicking"
)]

mod adapter_rules;
mod advice;
mod annotations;
mod capacity;
mod command_line;
mod conversions;
mod diagnosis;
mod exports;
mod first_minute;
mod fixes;
mod habits;
mod keda;
mod pages;
mod pastes;
mod releases;
mod repositories;
mod same_everywhere;
mod sync_timing;
mod up;
mod upgrade;
mod wrong_types;
