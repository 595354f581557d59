//! What Prometheus has about a cluster: which series, under which labels, and how often. Each backtest and timeline begins with it.

use std::ops::Range;

use flyball_client::prometheus::{Prometheus, QueryError};

use super::clusters;
use super::place::Place;
use super::probe::{AbsentSeries, Probe};
use super::query::{
    CACHE, CONTAINER_READY, CONTAINER_STARTED, CPU, CREATED, LAST_TERMINATED, LIMITS, MAX, MEMORY,
    MIN, POD_READY, POD_REASON, PODS, PROBES, READY, READY_TIME, REQUESTS, RESTARTS, RSS,
    SET_CREATED, STATUS, TARGET, UPDATED,
};
use super::range::unless_refused;
use super::replicas::Replicas;
use crate::BacktestError;

/// The series that some stacks drop, and on which a query or a message depends.
const ASKED: [&str; 23] = [
    MIN,
    MAX,
    TARGET,
    STATUS,
    PODS,
    READY,
    UPDATED,
    SET_CREATED,
    CREATED,
    POD_READY,
    READY_TIME,
    REQUESTS,
    LIMITS,
    CPU,
    MEMORY,
    LAST_TERMINATED,
    CONTAINER_READY,
    CONTAINER_STARTED,
    RESTARTS,
    RSS,
    CACHE,
    POD_REASON,
    PROBES,
];

#[derive(Clone, Debug)]
pub(crate) struct Inventory {
    pub place: Place,
    pub replicas: Replicas,
    /// The seconds between two samples of the load.
    pub step: i64,
    absent: AbsentSeries,
}

impl Inventory {
    /// Fails unless Prometheus has one of the series of replica `counts`, for exactly one cluster with these `labels` in that `time`, which is in Unix seconds.
    /// It looks for series in `namespace` first, which costs less than the whole cluster.
    pub(crate) async fn take(
        client: &Prometheus,
        labels: &[(String, String)],
        namespace: &str,
        counts: &[&'static str],
        time: Range<i64>,
    ) -> Result<Self, BacktestError> {
        let probe = Probe::at_last_sample(client, labels, namespace, counts, &time).await?;
        let place = probe.place().await?;
        clusters::refuse_several(probe.ranges_since(time.start), &place).await?;

        let of_counts = probe.interval(probe.counts).await?;
        let of_usage = unless_refused(probe.interval(CPU).await)?;
        Ok(Self {
            place,
            replicas: probe.replicas,
            step: of_counts.max(of_usage.unwrap_or_default()),
            absent: probe.absent(&ASKED).await?,
        })
    }

    /// Whether the cluster had this series at the last time with a record.
    #[expect(
        clippy::disallowed_macros,
        reason = "Cargo.toml turns them on for this crate"
    )]
    pub(crate) fn has(&self, series: &str) -> bool {
        debug_assert!(ASKED.contains(&series), "{series} was not asked for");
        !self.absent.all.contains(&series)
    }

    /// Fails if the store has refused to say whether it has this series.
    pub(crate) fn check_not_refused(&self, series: &str) -> Result<(), QueryError> {
        if self.absent.refused.contains(&series) {
            Err(QueryError::Invalid(series.to_owned()))
        } else {
            Ok(())
        }
    }
}
