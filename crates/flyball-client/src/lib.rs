//! Requests to an API server: the kubeconfig, the login, the connection, rate limits, retries and errors. The CLI and the controller
//! both use it.
//!
//! It follows client-go, so that Flyball connects as kubectl does, and behaves like kube-controller-manager on a bad network. It knows
//! nothing about autoscalers.
//!
//! In [`transport`], `kubeconfig.rs` reads the file, `credentials.rs` logs in, and `failure.rs` words the errors. [`prometheus`] sends queries
//! through the same connections.
//!
//! Where to change what. Paths of other crates begin with their name, and commands follow `cargo xtask`.
//!
//! - Signatures for Amazon: `transport/amazon/`; `flyball/src/flags/prometheus.rs` decides when to sign. Then run `test backtest`.

pub mod api_client;
pub mod api_error;
pub mod causes;
pub mod discovery;
pub mod failures;
pub mod object_kinds;
pub mod path;
pub mod prometheus;
pub mod rest_mapper;
#[cfg(any(test, feature = "testing"))]
pub mod scripted;
pub mod status;
pub mod token_bucket;
pub mod transport;
