//! Compares the embedded API server with the real kube-apiserver: both get the same requests and must return
//! the same responses. `conformance/plane/FORMAT.md` describes the scripts. There are no written
//! expectations: the real server's response is the expectation.

pub mod applies;
pub mod difference;
pub mod matrix;
pub(crate) mod mutation;
pub(crate) mod normalise;
pub mod random;
pub mod run;
pub mod script;
pub mod search;
pub mod server;
pub mod template;
pub mod twin;
