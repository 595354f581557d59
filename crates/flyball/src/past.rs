//! The past of an autoscaler without a controller's records, for `timeline` and `explain --at`: from Prometheus, or else from events.

mod overview;

use std::ops::Range;

use flyball_api::autoscaling::{self, TWIN};
use flyball_backtest::BacktestError;
use flyball_backtest::read::events::read_events;
use flyball_backtest::read::scrapes::ScrapeReader;
use flyball_backtest::subject::Subject;
use flyball_clock::Clock;
use flyball_cluster::client::Cluster;
use flyball_cluster::client::connect::server_time;
use flyball_cluster::controller_flags::controller_flags;
use flyball_explain::input::export::messages::without_secrets;
use flyball_explain::report::past::PastQuestion;
use flyball_explain::report::past::timeline::Timeline;
use flyball_hpa::settings::Controller;
use flyball_hpa::shown::{ControllerFlags, ScaledBy};
use serde_json::Value;
use tokio::runtime::Handle;

use crate::cmd::controller::flags::DecisionArgs;
use crate::connection::ClusterArgs;
use crate::exit::{CommandError, Context as _, Unexpected, UsageError};
use crate::flags::prometheus::PrometheusArgs;
use crate::flags::{Lookup, NameArgs, is_scaled_object, not_one};
use crate::release::Choice;
use crate::{output, progress};

/// **Bound:** the length of the time, which is all kept in memory.
const LENGTH_MAX_MS: i64 = 35 * 86_400_000;

const NO_TWINS: &str = "kube-state-metrics doesn't record twins. Read the controller's decisions with --record or --address.";

/// What the command line says.
pub(crate) struct PastRequest<'a> {
    pub(crate) autoscaler: &'a NameArgs,
    pub(crate) cluster: ClusterArgs,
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

impl FoundAutoscaler {
    /// `objects` have an HPA, or a ScaledObject without one. Returns `None` if they have several.
    fn new(cluster: &Cluster, objects: &[Value]) -> Option<Self> {
        let [subject] = <[_; 1]>::try_from(Subject::all(objects, "default")).ok()?;

        // A paused ScaledObject has no HPA, but the subject has the one that KEDA would create.
        let hpa = if is_scaled_object(&objects[0]) {
            subject.autoscaler()
        } else {
            &objects[0]
        };
        Some(Self {
            hpa: hpa.clone(),
            cluster: cluster.clone(),
            subject,
        })
    }

    fn is_twin(&self) -> bool {
        self.hpa["apiVersion"] == TWIN
    }
}

impl PastRequest<'_> {
    pub(crate) async fn find(&self) -> crate::Result<FoundAutoscaler> {
        if self.autoscaler.names()?.len() != 1 {
            return Err(not_one([]).into());
        }

        let cluster = self.cluster.config.connect().await?;
        let lookup = Lookup::new(&cluster, &self.cluster, self.all_namespaces);
        let objects = lookup.all(self.autoscaler).await?;

        FoundAutoscaler::new(&cluster, &objects).ok_or_else(|| not_one(&objects).into())
    }

    pub(crate) async fn timeline(&self, found: &FoundAutoscaler) -> crate::Result<Timeline> {
        let cluster = &found.cluster;
        let question = self.question(
            found,
            self.controller_of(cluster)?,
            shown_flags(cluster).await,
        )?;
        let events = || read_events(cluster, &found.subject, &found.hpa);
        let of_events = async |lack: &str| -> crate::Result<Timeline> {
            let events = events()
                .await
                .with_context(|| format!("{lack}\nThe events can't be read"))?;
            Ok(Timeline::of_events(&question, &events, lack))
        };

        if found.is_twin() {
            return of_events(NO_TWINS).await;
        }

        let connected = self
            .prometheus
            .connect(Some(cluster), &Clock::system())
            .await;
        let (client, address) = match connected {
            Err(error) if error.downcast_ref::<BacktestError>().is_some() => {
                let error = self.with_way_out(error);
                return of_events(&format!("There are no samples because {error}")).await;
            }
            connected => connected?,
        };

        let subjects = std::slice::from_ref(&found.subject);
        let checked = self
            .prometheus
            .check_source(&client, &address, Some(cluster), subjects);
        checked.await.map_err(|error| self.with_way_out(error))?;

        let runtime = Handle::current();
        let scrapes = progress::watch("queries", ScrapeReader::STEPS, |done| {
            runtime.block_on(async {
                let labels = &self.prometheus.cluster_label;
                let reader = ScrapeReader::open(client, labels, &question).await?;
                reader.read(&found.subject, &question, done).await
            })
        });
        let scrapes = scrapes.with_context(|| output::harmless(&address));
        let scrapes = scrapes.map_err(|error| self.with_way_out(error))?;

        let events = events().await;
        let known = events.as_deref().unwrap_or_default();
        if let Some(mut timeline) = Timeline::of_scrapes(&question, &scrapes, known) {
            let note = |error| without_secrets(&format!("The events can't be read: {error}."));
            timeline.notes.extend(events.err().map(note));
            return Ok(timeline);
        }

        of_events(&format!(
            "{address} has no kube_horizontalpodautoscaler_status_desired_replicas of this autoscaler at that time. \
             Check its retention, and that it scrapes kube-state-metrics."
        ))
        .await
    }

    fn with_way_out(&self, error: CommandError) -> CommandError {
        self.prometheus.with_way_out(error, &self.cluster.config)
    }

    fn question(
        &self,
        found: &FoundAutoscaler,
        mut controller: Controller,
        shown: ControllerFlags,
    ) -> crate::Result<PastQuestion> {
        let since_ms = self.time.start;
        let until_ms = self.time.end.min(server_time(&found.cluster).0);
        if !(1..=LENGTH_MAX_MS / 1000).contains(&((until_ms - since_ms) / 1000)) {
            let why = "--since must be in the past, and at most 35 days before --until; times of day are in UTC";
            return Err(UsageError(why.to_owned()).into());
        }

        let unreadable = |why| Unexpected(format!("the autoscaler can't be read: {why}"));
        let hpa = autoscaling::stored(&found.hpa).map_err(unreadable)?;
        ControllerFlags::in_force(self.controller.given(), shown, ScaledBy::of(&hpa))
            .apply_to(&mut controller);

        Ok(PastQuestion {
            hpa,
            controller,
            since_ms,
            until_ms,
            at_ms: self.at_ms,
            is_detailed: self.is_detailed,
        })
    }

    /// The feature gates don't follow the release: a cluster only stores a tolerance if its gate is on.
    fn controller_of(&self, cluster: &Cluster) -> Result<Controller, UsageError> {
        let mut controller = self.controller.controller(None);
        if let Some(release) = self.release.of_cluster(cluster)? {
            controller.settings.gates = controller.settings.gates.in_release(release);
        }
        Ok(controller)
    }
}

/// The flags that the built-in controller has today.
async fn shown_flags(cluster: &Cluster) -> ControllerFlags {
    ControllerFlags::of(&controller_flags(cluster).await)
}
