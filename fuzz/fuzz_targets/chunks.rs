//! Fuzzes `entry::chunks`, which the tests of flyball-client run as well, with changed examples.

#![no_main]

#[path = "../../crates/flyball-client/tests/chunks/entry.rs"]
mod entry;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| entry::chunks(bytes));
