//! Tests of scenarios and their runs, through public functions.

mod files;
mod pod_details;
mod replays;
mod runs;
