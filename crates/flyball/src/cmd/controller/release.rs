//! How a controller learns the release of its cluster.

use std::sync::Arc;
use std::time::Duration;

use flyball_clock::Clock;
use flyball_cluster::client::Cluster;
use flyball_controller::shadow::Shadow;
use flyball_core::release::Release;
use thiserror::Error;

use crate::release::{Choice, Named};

/// How often the version is asked for at the start, and the wait between two attempts.
const ATTEMPTS: u32 = 5;
const RETRY: Duration = Duration::from_secs(2);
/// How often a shadow checks whether its cluster was upgraded.
const AGAIN: Duration = Duration::from_mins(10);

/// A controller must not guess the release that it was told to follow.
#[derive(Debug, Error)]
#[error(
    "--profile cluster: the API server does not tell its version: check `kubectl get --raw /version`, or name the release, such as \
     --profile 1.34"
)]
pub(crate) struct NoVersion;

crate::exit::exit_code!(Cluster: NoVersion);

/// The release that the controller decides as. Unlike other commands, it follows the cluster only if it is told to, or if it
/// `assists`: it would otherwise write replica counts that the built-in controller takes back.
pub(super) async fn at_start(
    choice: Choice<'_>,
    assists: bool,
    cluster: &Cluster,
    clock: &Clock,
) -> crate::Result<Option<Release>> {
    let is_told = choice.profile == Some(Named::Cluster);
    if !is_told && (choice.profile.is_some() || !assists) {
        return Ok(choice.release(None)?);
    }

    for _ in 0..ATTEMPTS {
        if let Ok(Some(release)) = choice.release(cluster.minor_version().await) {
            tracing::info!("Deciding as Kubernetes {release}, the release of the cluster");
            return Ok(Some(release));
        }
        if !is_told {
            tracing::warn!(
                "The API server does not tell its version; assuming Kubernetes {}",
                Release::DEFAULT
            );
            return Ok(None);
        }
        clock.sleep(RETRY).await;
    }
    Err(NoVersion.into())
}

/// Tells a shadow the release of its cluster, as long as the process runs.
pub(super) async fn follow(shadow: Arc<Shadow>, cluster: Cluster, clock: Clock) {
    let mut wait = RETRY;
    loop {
        match cluster.minor_version().await {
            Some(minor) => {
                shadow.set_cluster(Release::nearest(minor));
                wait = AGAIN;
            }
            None => wait = AGAIN.min(wait * 2),
        }
        clock.sleep(wait).await;
    }
}
