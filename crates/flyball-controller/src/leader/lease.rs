//! Leader election with a Lease: only one of several replicas acts. [`Candidate`] reads and writes
//! the Lease; `election` interprets it.
//!
//! Source: client-go tools/leaderelection, v0.37.2, without its jitter. One rule is stricter: the
//! leader writes only within its [`Term`].

mod election;
mod metrics;

use std::time::Duration;

use flyball_client::api_client::{ApiClient, Call};
use flyball_client::api_error::{ApiError, Asked};
use flyball_client::path;
use flyball_clock::Clock;
use http::Method;
use serde_json::Value;
use thiserror::Error;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use crate::leader::term::Term;
use election::Election;

pub use metrics::ElectionMetrics;

/// The default of [`LeaseSettings::lease_duration`].
pub const LEASE_DURATION: Duration = Duration::from_secs(15);
/// The default of [`LeaseSettings::renew_deadline`].
pub const RENEW_DEADLINE: Duration = Duration::from_secs(10);
/// The default of [`LeaseSettings::retry_period`].
pub const RETRY_PERIOD: Duration = Duration::from_secs(2);

/// Attempts to release the Lease. The first may conflict with a renewal that is still pending.
const RELEASE_TRIES: usize = 3;

/// Flags `--leader-elect-*`, with kube-controller-manager's defaults.
#[derive(Clone, Debug)]
pub struct LeaseSettings {
    /// `--leader-elect-resource-namespace`
    pub namespace: String,
    /// `--leader-elect-resource-name`
    pub name: String,
    /// The identity of this replica; a new one at each start, different from all others.
    pub identity: String,
    /// `--leader-elect-lease-duration`: how long others wait if the leader does not renew.
    pub lease_duration: Duration,
    /// `--leader-elect-renew-deadline`: how long a leader continues without renewing.
    pub renew_deadline: Duration,
    /// `--leader-elect-retry-period`: time between attempts.
    pub retry_period: Duration,
}

/// Settings with which two replicas could lead at the same time, or no replica for a long time.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum UnsafeTimes {
    /// Another replica could take over before the leader gives up.
    #[error(
        "--leader-elect-lease-duration ({lease:?}) must be greater than --leader-elect-renew-deadline ({renew:?}): \
         raise the first or lower the second"
    )]
    LeaseDuration {
        /// The lease duration.
        lease: Duration,
        /// The renew deadline.
        renew: Duration,
    },
    /// A leader would give up before its second attempt to renew.
    #[error(
        "--leader-elect-renew-deadline ({renew:?}) must be greater than 1.2 times --leader-elect-retry-period ({retry:?}): \
         raise the first or lower the second"
    )]
    RenewDeadline {
        /// The renew deadline.
        renew: Duration,
        /// The retry period.
        retry: Duration,
    },
    /// There would be no pause between attempts.
    #[error("--leader-elect-retry-period must be greater than zero: the default is 2s")]
    RetryPeriod,
}

impl LeaseSettings {
    /// The defaults for a Lease of this name, held as `identity`.
    pub fn new(namespace: &str, name: &str, identity: &str) -> Self {
        Self {
            namespace: namespace.to_owned(),
            name: name.to_owned(),
            identity: identity.to_owned(),
            lease_duration: LEASE_DURATION,
            renew_deadline: RENEW_DEADLINE,
            retry_period: RETRY_PERIOD,
        }
    }

    /// Refuses the times that client-go's NewLeaderElector refuses.
    pub fn check(&self) -> Result<(), UnsafeTimes> {
        let lease = self.lease_duration;
        let renew = self.renew_deadline;
        let retry = self.retry_period;
        if lease <= renew {
            return Err(UnsafeTimes::LeaseDuration { lease, renew });
        }
        if renew <= retry.saturating_mul(6) / 5 {
            return Err(UnsafeTimes::RenewDeadline { renew, retry });
        }
        if retry.is_zero() {
            return Err(UnsafeTimes::RetryPeriod);
        }
        Ok(())
    }
}

/// One replica that takes part in the election.
#[derive(Debug)]
pub struct Candidate {
    client: ApiClient,
    clock: Clock,
    settings: LeaseSettings,
    election: Election,
    term: Term,
    metrics: Option<ElectionMetrics>,
    obstacle: watch::Sender<Option<String>>,
}

/// Why a replica no longer leads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ended {
    /// It was stopped, and released the Lease.
    Stopped,
    /// It could not renew in time. It must not write any more, and the process has to end.
    Lost,
}

impl Candidate {
    /// A replica that has not read the Lease yet.
    pub fn new(client: ApiClient, clock: Clock, settings: LeaseSettings) -> Self {
        let uptime = clock.clone();
        let not_yet = format!("the lease {} has not been read yet", described(&settings));
        Self {
            client,
            term: Term::new(clock.clone(), move || uptime.elapsed()),
            clock,
            election: Election::new(settings.clone()),
            settings,
            metrics: None,
            obstacle: watch::Sender::new(Some(not_yet)),
        }
    }

    /// Uses this term, which it extends and ends.
    #[must_use]
    pub fn with_term(self, term: Term) -> Self {
        Self { term, ..self }
    }

    /// Reports in these metrics whether it leads.
    #[must_use]
    pub fn with_metrics(self, metrics: ElectionMetrics) -> Self {
        let metrics = Some(metrics);
        let this = Self { metrics, ..self };
        this.show(false);
        this
    }

    /// When this replica may write.
    pub fn term(&self) -> Term {
        self.term.clone()
    }

    /// Why this replica could not lead now, even if it were its turn; `None` if it could.
    pub fn obstacle(&self) -> watch::Receiver<Option<String>> {
        self.obstacle.subscribe()
    }

    /// Waits until this replica leads; returns false if `stop` comes first.
    pub async fn acquire(&mut self, stop: &CancellationToken) -> bool {
        let mut reported = None;
        while !stop.is_cancelled() {
            if self.attempt().await.unwrap_or(false) {
                let identity = &self.settings.identity;
                tracing::info!(identity, "became leader");
                self.show(true);
                return true;
            }
            let holder = self.election.holder();
            if let Some(holder) = holder.filter(|_| holder != reported.as_deref()) {
                tracing::info!("waiting, because {holder} holds the lease");
                reported = Some(holder.to_owned());
            }
            tokio::select! {
                biased;
                () = stop.cancelled() => {}
                () = self.clock.sleep(self.settings.retry_period) => {}
            }
        }
        false
    }

    /// Renews the Lease until `stop`, or until it could not for the renew deadline. The leader's
    /// work must end before `stop`.
    pub async fn hold(&mut self, stop: &CancellationToken) -> Ended {
        let clock = self.clock.clone();
        let retry_period = self.settings.retry_period;
        let ended = loop {
            tokio::select! {
                biased;
                () = stop.cancelled() => break Ended::Stopped,
                () = clock.sleep(retry_period) => {}
            }

            // If the process was paused, no time is left. It may still try once, because perhaps no
            // other replica leads.
            let left = self.term.left().max(self.request_limit());
            let renewed = tokio::select! {
                biased;
                () = stop.cancelled() => break Ended::Stopped,
                renewed = self.renew() => renewed,
                () = clock.sleep(left) => false,
            };
            if !renewed {
                break Ended::Lost;
            }
        };

        let all_answered = self.term.close();
        self.show(false);
        match (ended, all_answered) {
            (Ended::Stopped, true) => self.release().await,
            (Ended::Stopped, false) => tracing::warn!(
                "a write got no response and may still be executed; the lease is not released but expires, so that no other replica writes before then"
            ),
            (Ended::Lost, _) => {}
        }
        ended
    }

    /// Tries until the Lease is renewed; returns false if another replica has it.
    async fn renew(&mut self) -> bool {
        loop {
            if let Ok(leads) = self.attempt().await {
                return leads;
            }
            self.clock.sleep(self.settings.retry_period).await;
        }
    }

    /// Takes or renews the Lease if that is possible, and returns whether this replica leads now.
    async fn attempt(&mut self) -> Result<bool, ApiError> {
        let result = self.take_or_renew().await;
        let obstacle = match &result {
            Ok(_) => None,
            // Another replica was faster, or a user changed the Lease.
            Err(error) if error.code() == Some(409) => None,
            Err(error) => {
                let lease = described(&self.settings);
                let advice = advice(error);
                let obstacle = format!("cannot read or write the lease {lease}: {error}{advice}");
                tracing::error!("{obstacle}; will retry");
                Some(obstacle)
            }
        };
        self.obstacle.send_replace(obstacle);
        result
    }

    async fn take_or_renew(&mut self) -> Result<bool, ApiError> {
        if self.election.leads() && self.term.is_open() {
            match self.claim().await {
                Ok(()) => return Ok(true),
                Err(error) => {
                    tracing::debug!(%error, "cannot renew the lease without reading it, will read it");
                }
            }
            if let Some(metrics) = &self.metrics {
                let name = [self.settings.name.as_str()];
                metrics.slow_path.with_label_values(&name).inc();
            }
        }
        let read_ms = self.clock.now_ms();
        self.look().await?;
        if !self.election.may_write(read_ms) {
            return Ok(false);
        }
        self.claim().await.map(|()| true)
    }

    /// Reads the Lease.
    async fn look(&mut self) -> Result<(), ApiError> {
        let lease = match self.request(Method::GET, &self.path(), None).await {
            Ok(lease) => Some(lease),
            Err(error) if error.is_not_found() => None,
            Err(error) => return Err(error),
        };
        self.election.see(lease, self.clock.now_ms());
        Ok(())
    }

    /// Writes this replica into the last known Lease.
    async fn claim(&mut self) -> Result<(), ApiError> {
        // The others count from the time at which they see the change, which is later.
        let started = self.term.now();
        let lease = self.election.claim(self.clock.now_ms());
        let written = self.write(&lease).await?;
        self.election.see(Some(written), self.clock.now_ms());
        self.term.extend(started, self.settings.renew_deadline);
        Ok(())
    }

    async fn release(&mut self) {
        for _ in 0..RELEASE_TRIES {
            match self.try_release().await {
                Ok(()) => return,
                Err(error) if error.is_conflict() => {}
                Err(error) => {
                    tracing::error!(%error, "cannot release the lease; it will expire");
                    return;
                }
            }
        }
    }

    async fn try_release(&mut self) -> Result<(), ApiError> {
        self.look().await?;
        if self.election.leads() {
            let lease = self.election.release(self.clock.now_ms());
            self.write(&lease).await?;
        }
        Ok(())
    }

    async fn write(&self, lease: &Value) -> Result<Value, ApiError> {
        let (method, path) = match self.election.lease() {
            Some(_) => (Method::PUT, self.path()),
            None => (Method::POST, self.collection()),
        };
        let body = lease.to_string().into_bytes();
        self.request(method, &path, Some(("application/json", body)))
            .await
    }

    /// One request for the Lease. If it takes too long, it is cancelled in time for another
    /// attempt.
    async fn request(
        &self,
        method: Method,
        path: &str,
        body: Option<(&'static str, Vec<u8>)>,
    ) -> Result<Value, ApiError> {
        let asked = Asked {
            resource: "leases.coordination.k8s.io",
            name: &self.settings.name,
        };
        let limit = self.request_limit();
        let call = Call {
            method: method.clone(),
            path,
            asked,
            body,
        };

        tokio::select! {
            biased;
            answer = self.client.object(call) => answer,
            () = self.clock.sleep(limit) => Err(ApiError::NoAnswer {
                method,
                path: path.to_owned(),
                cause: format!("no answer within {limit:?}").into(),
            }),
        }
    }

    /// As client-go's `resourcelock.NewFromKubeconfig`.
    fn request_limit(&self) -> Duration {
        self.settings.renew_deadline / 2
    }

    fn collection(&self) -> String {
        path::collection(
            "coordination.k8s.io",
            "v1",
            &self.settings.namespace,
            "leases",
        )
    }

    fn path(&self) -> String {
        format!(
            "{}/{}",
            self.collection(),
            path::segment(&self.settings.name)
        )
    }

    fn show(&self, leads: bool) {
        if let Some(metrics) = &self.metrics {
            let name = [self.settings.name.as_str()];
            metrics.leads.with_label_values(&name).set(leads.into());
        }
    }
}

/// Advice for errors that do not go away without help.
fn advice(error: &ApiError) -> &'static str {
    match error.code() {
        Some(403) => "; this user needs permission to get, create and update leases there",
        Some(404) => {
            "; create the namespace, or name another one with --leader-elect-resource-namespace"
        }
        _ => "",
    }
}

/// The Lease as `namespace/name`.
fn described(settings: &LeaseSettings) -> String {
    format!("{}/{}", settings.namespace, settings.name)
}

#[cfg(test)]
mod races;
#[cfg(test)]
mod tests;
