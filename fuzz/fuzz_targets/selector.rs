//! Fuzzes `entry::selector`, which the tests of flyball-apiserver run as well, with random and mutated seeds.

#![no_main]

#[path = "../../crates/flyball-apiserver/tests/plane/untrusted/entry.rs"]
mod entry;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| entry::selector(bytes));
