//! Reads what the checks of `flyball doctor` need, and changes nothing.

pub mod examination;
mod metrics_apis;
pub mod requests;

use flyball_core::release::Release;
use flyball_explain::doctor::Report;

use crate::client::Cluster;

/// Runs every check for the autoscalers of `namespace`; only the first one if the server can't be reached. With `as_controller`,
/// it also checks the permissions that a controller needs in that namespace. An empty name means all namespaces.
/// `profile` is the release that the controller of all autoscalers follows, if one was chosen.
pub async fn examine_with(
    cluster: &Cluster,
    namespace: &str,
    as_controller: Option<&str>,
    profile: Option<Release>,
) -> Report {
    Box::pin(examination::examination(
        cluster,
        namespace,
        as_controller,
        profile,
    ))
    .await
    .report()
}
