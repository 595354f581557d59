//! The past of an autoscaler without a controller's records, for `timeline` and `explain --at`: from Prometheus, or else from events.

use std::ops::Range;

use flyball_api::autoscaling::{self, TWIN};
use flyball_backtest::internal::read_scrapes;
use flyball_backtest::{BacktestError, Subject};
use flyball_clock::Clock;
use flyball_cluster::Cluster;
use flyball_cluster::internal::events_of_autoscaler;
use flyball_explain::Controller;
use flyball_explain::internal::{PastQuestion, Timeline};
use serde_json::Value;

use crate::cmd::controller::flags::DecisionArgs;
use crate::connection::ClusterArgs;
use crate::exit::{Context as _, Unexpected, UsageError};
use crate::flags::prometheus::PrometheusArgs;
use crate::flags::{Lookup, NameArgs, is_scaled_object, not_one};
use crate::output;
use crate::release::Choice;

/// **Bound:** the length of the time, which is all kept in memory.
const LENGTH_MAX_MS: i64 = 35 * 86_400_000;

/// What the command line says.
pub(crate) struct PastRequest<'a> {
    pub(crate) autoscaler: &'a NameArgs,
    pub(crate) cluster: &'a ClusterArgs,
    pub(crate) all_namespaces: bool,
    pub(crate) prometheus: &'a PrometheusArgs,
    pub(crate) controller: &'a DecisionArgs,
    pub(crate) release: Choice<'a>,
    /// In Unix milliseconds. The part in the future is left out.
    pub(crate) time: Range<i64>,
    pub(crate) at_ms: Option<i64>,
    pub(crate) is_detailed: bool,
}

/// An autoscaler as it is today.
pub(crate) struct FoundAutoscaler {
    cluster: Cluster,
    subject: Subject,
    hpa: Value,
}

impl PastRequest<'_> {
    pub(crate) async fn find(&self) -> crate::Result<FoundAutoscaler> {
        if self.autoscaler.names()?.len() != 1 {
            return Err(not_one([]).into());
        }

        let cluster = self.cluster.config.connect()?;
        let lookup = Lookup::new(&cluster, self.cluster, self.all_namespaces);
        let objects = lookup.all(self.autoscaler).await?;

        let Ok([subject]) = <[_; 1]>::try_from(Subject::all(&objects, "default")) else {
            return Err(not_one(&objects).into());
        };

        // A paused ScaledObject has no HPA, but the subject has the one that KEDA would create.
        let hpa = if is_scaled_object(&objects[0]) {
            subject.autoscaler()
        } else {
            &objects[0]
        };
        Ok(FoundAutoscaler {
            hpa: hpa.clone(),
            cluster,
            subject,
        })
    }

    pub(crate) async fn timeline(&self, found: &FoundAutoscaler) -> crate::Result<Timeline> {
        let question = self.question(found).await?;
        let cluster = &found.cluster;
        let of_events = async |lack: &str| -> crate::Result<Timeline> {
            let events = events_of_autoscaler(cluster, &found.hpa).await;
            let events = events.with_context(|| format!("{lack} The events can't be read"))?;
            Ok(Timeline::of_events(&question, &events, lack))
        };

        if found.hpa["apiVersion"] == TWIN {
            let lack = "kube-state-metrics doesn't record twins. Read the controller's decisions with --record or --address.";
            return of_events(lack).await;
        }

        let connected = self
            .prometheus
            .connect(Some(cluster), &Clock::system())
            .await;
        let (client, address) = match connected {
            Err(error) if error.downcast_ref::<BacktestError>().is_some() => {
                return of_events(&format!("There are no samples because {error}.")).await;
            }
            connected => connected?,
        };

        let labels = &self.prometheus.cluster_label;
        let scrapes = read_scrapes(&client, labels, &found.subject, &question).await;
        let scrapes = scrapes.with_context(|| output::harmless(&address))?;

        if let Some(timeline) = Timeline::of_scrapes(&question, &scrapes) {
            return Ok(timeline);
        }
        of_events(&format!(
            "{address} has no kube_horizontalpodautoscaler_status_desired_replicas of this autoscaler at that time. \
             Check its retention, and that it scrapes kube-state-metrics."
        ))
        .await
    }

    async fn question(&self, found: &FoundAutoscaler) -> crate::Result<PastQuestion> {
        let since_ms = self.time.start;
        let until_ms = self.time.end.min(Clock::system().now_ms());
        if !(1..=LENGTH_MAX_MS / 1000).contains(&((until_ms - since_ms) / 1000)) {
            let why = "--since must be in the past, and at most 35 days before --until; times of day are in UTC";
            return Err(UsageError(why.to_owned()).into());
        }

        let unreadable = |why| Unexpected(format!("the autoscaler can't be read: {why}"));
        Ok(PastQuestion {
            hpa: autoscaling::stored(&found.hpa).map_err(unreadable)?,
            controller: self.controller_of(&found.cluster).await?,
            since_ms,
            until_ms,
            at_ms: self.at_ms,
            is_detailed: self.is_detailed,
        })
    }

    /// The feature gates don't follow the release: a cluster only stores a tolerance if its gate is on.
    async fn controller_of(&self, cluster: &Cluster) -> Result<Controller, UsageError> {
        let mut controller = self.controller.controller(None);
        if let Some(release) = self.release.of_cluster(cluster).await? {
            controller.settings.gates = controller.settings.gates.in_release(release);
        }
        Ok(controller)
    }
}
