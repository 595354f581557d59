//! Tests the binary with kubectl, Helm, Prometheus and real servers. They need the feature `servers`; `cargo xtask test --full`
//! installs and starts the rest. What a cheaper test can check does not belong here.
#![expect(
    clippy::unwrap_used,
    clippy::panic,
    reason = "a test that cannot go on fails by panicking"
)]

// A test's folder says what it needs. The backtest's need the upstream controller and two stores.
mod backtest;
mod cluster;
mod tools;

// What they share.
mod credentials;
mod faulty_proxy;
mod genuine;
mod kubectl;
mod node;
mod servers;
