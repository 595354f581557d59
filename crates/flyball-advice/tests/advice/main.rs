//! Tests of the simulator and its advice, through public functions.

mod answers;
mod golden;
mod properties;
mod rules;
mod service;
mod weeks;
