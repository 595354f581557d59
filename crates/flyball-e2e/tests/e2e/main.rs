//! Tests the binary with kubectl, Helm, Prometheus and real servers. They need the feature `servers`; `cargo xtask test --full`
//! installs and starts the rest. What a cheaper test can check does not belong here.
#![expect(
    clippy::unwrap_used,
    clippy::panic,
    reason = "a test that cannot go on fails by panicking"
)]

mod adoption;
mod advice;
mod aggregator;
mod assist;
mod autoscaling;
mod backtest;
mod contexts;
mod controller;
mod credentials;
mod custom;
mod data_directory;
mod doctor;
mod elections;
mod explain;
mod exports;
mod faulty_proxy;
mod first_minute;
mod fixes;
mod genuine;
mod habits;
mod handover;
mod idle_pods;
mod install;
mod kubectl;
mod leadership;
mod lint;
mod manual;
mod metric_kinds;
mod metric_sources;
mod monitoring;
mod native;
mod neighbours;
mod node;
mod options;
mod ordinary_files;
mod outages;
mod redaction;
mod referee;
mod repositories;
mod rights;
mod scraping;
mod servers;
mod shadowing;
mod staging;
mod sync_period;
mod transcript;
mod trouble;
mod up;
mod upgrade;
mod walkthrough;
mod watching;
