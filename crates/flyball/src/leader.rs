//! Leader election of `flyball controller`: its flags, an identity that differs at each start, and
//! a clock that continues while the machine is suspended.

use std::fs::File;
use std::io::{self, Read as _, Seek as _};
use std::sync::Mutex;
use std::time::Duration;

use clap::ArgAction;
use flyball_client::api_client::{ApiClient, ClientMetrics, Rate};
use flyball_client::path::collection;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_cluster::client::Cluster;
use flyball_cluster::lease;
use flyball_controller::config::HistoryPlace;
use flyball_controller::leader::lease::{
    Candidate, LEASE_DURATION, LeaseSettings, RENEW_DEADLINE, RETRY_PERIOD,
};
use flyball_controller::leader::term::Term;
use prometheus::Registry;
use thiserror::Error;

use crate::go_flag;

/// Namespace and name of the Lease, unless flags name another one.
pub(crate) const LEASE: (&str, &str) = ("kube-system", "flyball-controller");

/// The Lease of the controllers that scale twins alongside `flyball up`.
const TWINS_LEASE: &str = "flyball-controller-twins";

/// Whether this is the cluster of `flyball up`, and no controller for twins leads there.
pub(crate) async fn is_test_cluster_without_twins(cluster: &Cluster) -> bool {
    if !lease::is_held(cluster, LEASE).await {
        return false;
    }

    // A controller that stops leaves its Lease behind, without a holder.
    let leases = collection("coordination.k8s.io", "v1", LEASE.0, "leases");
    let lease = cluster
        .read(&format!("{leases}/{TWINS_LEASE}"))
        .await
        .unwrap_or_default();
    lease["spec"]["holderIdentity"]
        .as_str()
        .is_none_or(str::is_empty)
}

/// The Lease could not be renewed in time, or another replica has it.
#[derive(Debug, Error)]
#[error(
    "leadership is lost: the lease {namespace}/{name} could not be renewed in time, or another replica has it; \
     restart this process"
)]
pub(crate) struct LeadershipLost {
    namespace: String,
    name: String,
}

crate::exit::exit_code!(Cluster: LeadershipLost);

/// Flags of the election, with kube-controller-manager's names and times.
#[derive(Clone, Debug, clap::Args)]
pub(crate) struct LeaderArgs {
    /// Act only while holding a Lease, so that several replicas can run
    #[arg(
        long = "leader-elect",
        value_name = "BOOL",
        default_value_t = true,
        default_missing_value = "true",
        num_args = 0..=1,
        require_equals = true,
        action = ArgAction::Set
    )]
    elect: bool,

    /// Namespace of the Lease
    #[arg(
        long = "leader-elect-resource-namespace",
        value_name = "NAME",
        default_value = LEASE.0
    )]
    namespace: String,

    /// Name of the Lease
    #[arg(
        long = "leader-elect-resource-name",
        value_name = "NAME",
        default_value = LEASE.1
    )]
    lease: String,

    /// How long the other replicas wait for a leader that does not renew
    #[arg(long = "leader-elect-lease-duration", value_name = "DURATION", default_value = go_flag::printed(LEASE_DURATION), value_parser = go_flag::positive_duration)]
    lease_duration: Duration,

    /// How long a leader continues without renewing
    #[arg(long = "leader-elect-renew-deadline", value_name = "DURATION", default_value = go_flag::printed(RENEW_DEADLINE), value_parser = go_flag::positive_duration)]
    renew_deadline: Duration,

    /// Time between attempts
    #[arg(long = "leader-elect-retry-period", value_name = "DURATION", default_value = go_flag::printed(RETRY_PERIOD), value_parser = go_flag::positive_duration)]
    retry_period: Duration,
}

impl LeaderArgs {
    /// This replica in the election; `None` if there is no election. Fails if the times are not safe.
    pub(crate) fn candidate(
        &self,
        transport: Transport,
        clock: Clock,
    ) -> crate::Result<Option<Candidate>> {
        if !self.elect {
            return Ok(None);
        }

        let settings = LeaseSettings {
            namespace: self.namespace.clone(),
            name: self.lease.clone(),
            identity: identity()?,
            lease_duration: self.lease_duration,
            renew_deadline: self.renew_deadline,
            retry_period: self.retry_period,
        };
        settings.check()?;

        // Renewals must not wait for other requests, so they have their own rate limit and metrics.
        let rate = Rate {
            per_second: -1.0,
            burst: 1,
        };
        let metrics = ClientMetrics::register(&Registry::new())?;
        let client = ApiClient::new(transport, clock.clone(), rate, metrics);

        let term = Term::new(clock.clone(), uptime(clock.clone()));
        Ok(Some(
            Candidate::new(client, clock, settings).with_term(term),
        ))
    }

    /// `flyball up` holds the usual Lease, but handles no twins. So beside it, controllers of twins alone compete for another one.
    pub(crate) async fn for_twins_alone(&mut self, cluster: &Cluster) {
        let is_usual = self.elect && (self.namespace.as_str(), self.lease.as_str()) == LEASE;
        if is_usual && lease::is_held(cluster, LEASE).await {
            TWINS_LEASE.clone_into(&mut self.lease);
        }
    }

    /// Where the replicas of this election store their history.
    pub(crate) fn history_place(&self) -> HistoryPlace {
        HistoryPlace::beside_lease(&self.namespace, &self.lease)
    }

    /// The error after losing the leadership.
    pub(crate) fn lost(&self) -> LeadershipLost {
        LeadershipLost {
            namespace: self.namespace.clone(),
            name: self.lease.clone(),
        }
    }
}

/// The host name and a random UUID, as in kube-controller-manager. In containers, host names and
/// process ids can be equal.
fn identity() -> io::Result<String> {
    let host = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    let host = host.trim();
    let host = if host.is_empty() { "flyball" } else { host };
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes).map_err(io::Error::other)?;
    Ok(format!("{host}_{}", uuid(u128::from_be_bytes(bytes))))
}

/// A UUID of version 4 from random bits.
fn uuid(random: u128) -> String {
    let bits = random & !(0xf << 76 | 0b11 << 62) | 0x4 << 76 | 0b10 << 62;
    let hex = format!("{bits:032x}");
    let parts = [0..8, 8..12, 12..16, 16..20, 20..32].map(|range| &hex[range]);
    parts.join("-")
}

/// The time since the machine started. On Linux this includes the time while it was suspended,
/// which `clock` does not. If the host pauses a virtual machine, the machine cannot notice, because
/// all its clocks stop.
fn uptime(clock: Clock) -> impl Fn() -> Duration + Send + Sync + 'static {
    // The file stays open, because there may be no free file descriptor later.
    let file = File::open("/proc/uptime").ok().map(Mutex::new);
    move || match &file {
        // If it cannot be read, the term ends.
        Some(file) => seconds_of(file).unwrap_or(Duration::MAX),
        None => clock.elapsed(),
    }
}

/// The first number in the file.
fn seconds_of(uptime: &Mutex<File>) -> Option<Duration> {
    let mut uptime = uptime.lock().ok()?;
    uptime.rewind().ok()?;

    let mut text = [0; 64];
    let length = uptime.read(&mut text).ok()?;
    let text = std::str::from_utf8(&text[..length]).ok()?;
    let seconds = text.split_whitespace().next()?.parse().ok()?;
    Duration::try_from_secs_f64(seconds).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_start_has_an_identity_of_its_own() {
        let one = identity().unwrap();
        let other = identity().unwrap();
        assert_ne!(one, other);
        let (host, _) = one.rsplit_once('_').unwrap();
        assert!(other.starts_with(host), "{one} {other}");
    }

    #[test]
    fn a_uuid_has_its_version_and_variant() {
        assert_eq!(uuid(0), "00000000-0000-4000-8000-000000000000");
        assert_eq!(uuid(u128::MAX), "ffffffff-ffff-4fff-bfff-ffffffffffff");
    }

    #[tokio::test]
    async fn the_uptime_of_the_machine_never_goes_back() {
        let uptime = uptime(Clock::system());
        let earlier = uptime();
        let later = uptime();
        assert!(earlier <= later && later < Duration::MAX);
    }
}
