//! Tests of the comparisons. Those that count allocations, or compute for minutes, have their own programs.

mod cases;
mod overload;
mod plane;
mod vectors;
