//! Tests of the diagnosis through its public functions. The test `changes` computes for minutes, and has its own program.

mod evidence;
mod forms;
mod overview;
mod sources;
mod verdict;
