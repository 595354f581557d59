//! Tests of scrapes and rates. The one that counts allocations has its own program.

mod jumps;
mod rates;
mod scrapes;
mod untrusted;
