//! Released functions that Flyball itself no longer calls.

use flyball_explain::doctor::Report;

use crate::Cluster;
use crate::doctor::examine_with;

/// [`examine_with`] without a profile.
#[deprecated(note = "use `examine_with`")]
pub async fn examine(cluster: &Cluster, namespace: &str, as_controller: Option<&str>) -> Report {
    examine_with(cluster, namespace, as_controller, None).await
}

#[cfg(test)]
#[allow(deprecated)]
mod tests {
    use flyball_client::transport::Transport;
    use flyball_clock::Clock;
    use flyball_explain::doctor::scalers::no_namespace;
    use flyball_plane::{Config, Plane};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn examine_runs_the_checks_without_a_profile() {
        let clock = Clock::starting_at(1_767_225_600_000);
        let plane = Plane::open(Config::in_memory(1), clock.clone()).await;
        let plane = plane.unwrap();
        let cluster = Cluster::new(Transport::in_process(plane.service()), clock);

        let report = examine(&cluster, "shop", Some("")).await;

        assert!(report.findings.contains(&no_namespace("shop")));
        assert_eq!(report, examine_with(&cluster, "shop", Some(""), None).await);
    }
}
