//! Tests of the embedded API server. The tests `bad_clients` and `kill` measure or end their process, and have their own programs.

mod agreement;
mod api;
mod listen;
mod state_metrics;
mod untrusted;
