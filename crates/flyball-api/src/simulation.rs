//! What a simulation reads besides an autoscaler and its workload. Bundles, links, `backtest`, `lint` and the reference all use
//! these lists.

pub mod annotations;
pub mod kinds;
pub mod values;
