//! The server of the web page: it serves its files, passes its requests to `flyball-panel-engine`, and adds
//! the decisions of a running controller. It stores no simulation, because each request has all
//! inputs of a run.

mod guard;
mod live;
mod page;
mod router;

pub use live::{Live, Manifests};
pub use router::{Options, Sights, serve};
