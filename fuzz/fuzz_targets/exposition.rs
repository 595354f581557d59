//! Fuzzes `entry::exposition`, which the tests of flyball-series run as well, with changed examples.

#![no_main]

#[path = "../../crates/flyball-series/tests/series/untrusted/entry.rs"]
mod entry;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| entry::exposition(bytes));
