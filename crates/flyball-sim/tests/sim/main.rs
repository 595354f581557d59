//! Tests of the simulator through its public functions.

mod answers;
mod scenarios;
