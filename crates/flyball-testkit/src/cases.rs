//! How many cases a long test tries. Without `--long`, `cargo xtask test` asks for a fifth of them, which is always the same fifth.

use std::ops::Div;

const ONE_IN: u8 = 5;

/// Whether tests try all their cases. They do unless the variable `FLYBALL_FEWER_CASES` is set.
pub fn tries_all_cases() -> bool {
    std::env::var_os("FLYBALL_FEWER_CASES").is_none()
}

/// How many of `all` random cases to try; at least one.
pub fn cases<T: Div<Output = T> + From<u8> + Ord>(all: T) -> T {
    (all / step().into()).max(1.into())
}

/// The seeds or repetitions to try. Never pass a list of different kinds of cases: continuous integration would not run most of them.
pub fn cases_of<T>(all: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    all.into_iter().step_by(step().into())
}

fn step() -> u8 {
    if tries_all_cases() { 1 } else { ONE_IN }
}
