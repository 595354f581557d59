//! Tests of the simulator and its advice, through public functions.

mod answers;
mod golden;
mod rules;
mod service;
