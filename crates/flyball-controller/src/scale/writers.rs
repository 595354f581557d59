//! Reads or watches one workload, to find out who sets its replica count.
//!
//! A Scale has no `managedFields`. The controller may list and watch Kubernetes' own workloads, but not get them. For other kinds it
//! may only read the scale.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_client::api_client::Call;
use flyball_client::api_error::Asked;
use flyball_client::path;
use flyball_clock::Clock;
use flyball_hpa::writer::replicas_entry;
use serde_json::Value;
use tokio::sync::mpsc;
use tokio_util::sync::{CancellationToken, DropGuard};

use super::client::ScaleClient;
use super::watched;
use crate::cache::watch::{Change, Sink, Source, Watched};

/// How long the request for a workload may delay a sync.
const PATIENCE: Duration = Duration::from_secs(1);
/// **Bound:** the changes that wait for the next sync. A reset is among the first, so later ones are dropped.
const CHANGES_MAX: usize = 32;

/// A replica count, and who has set it.
#[derive(Debug)]
pub(crate) struct WrittenCount {
    /// The name of the workload. A server that ignores the field selector sends others, too.
    name: String,
    pub(crate) replicas: i32,
    /// The entry of `managedFields` that has it; null if there is none.
    pub(crate) entry: Value,
}

impl WrittenCount {
    fn of(workload: &Value) -> Option<Self> {
        Some(Self {
            name: workload["metadata"]["name"].as_str()?.to_owned(),
            replicas: workload["spec"]["replicas"].as_i64()?.try_into().ok()?,
            entry: replicas_entry(workload).cloned().unwrap_or_default(),
        })
    }
}

impl Watched for WrittenCount {
    fn decode(json: &str) -> Result<Self, serde_json::Error> {
        Self::of(&serde_json::from_str(json)?)
            .ok_or_else(|| serde::de::Error::missing_field("replicas"))
    }
}

/// Collects each change of one replica count until it is dropped.
#[derive(Debug)]
pub(crate) struct TargetWatch {
    changes: mpsc::Receiver<WrittenCount>,
    is_open: Arc<AtomicBool>,
    _stop: DropGuard,
}

impl TargetWatch {
    /// The changes since the last call.
    pub(crate) fn take_changes(&mut self) -> Vec<WrittenCount> {
        std::iter::from_fn(|| self.changes.try_recv().ok()).collect()
    }

    /// False if the target can't be watched, at least at the moment.
    pub(crate) fn is_open(&self) -> bool {
        self.is_open.load(Ordering::Relaxed)
    }
}

struct ChangeSink {
    name: String,
    changes: mpsc::Sender<WrittenCount>,
    is_open: Arc<AtomicBool>,
    replicas: Option<i32>,
}

impl Sink<WrittenCount> for ChangeSink {
    fn take(&mut self, change: Change<WrittenCount>, _: &str) {
        let counts = match change {
            Change::Replaced(all) => all,
            Change::Applied(count) => vec![count],
            Change::Deleted(_) | Change::Reached => return,
        };
        let count = counts.into_iter().find(|count| count.name == self.name);

        if let Some(count) = count.filter(|count| Some(count.replicas) != self.replicas) {
            self.replicas = Some(count.replicas);
            let _ = self.changes.try_send(count);
        }
    }

    fn following(&mut self) {
        self.is_open.store(true, Ordering::Relaxed);
    }

    fn lost(&mut self) {
        self.is_open.store(false, Ordering::Relaxed);
    }
}

impl ScaleClient {
    /// The replica count of the target as the API server has it now; `None` if the target can't be read.
    pub(crate) async fn written_count(
        &self,
        hpa: &HorizontalPodAutoscaler,
        clock: &Clock,
    ) -> Option<WrittenCount> {
        let (resource, path) = list_of_target(hpa)?;
        let asked = Asked { resource, name: "" };

        let list: Value = tokio::select! {
            biased;
            list = self.client.object(Call::get(&path, asked)) => list.ok()?,
            () = clock.sleep(PATIENCE) => return None,
        };

        let mut counts = list["items"]
            .as_array()?
            .iter()
            .filter_map(WrittenCount::of);
        counts.find(|count| count.name == hpa.spec.scale_target_ref.name)
    }

    /// Watches the target from now on, at most until `stop`.
    pub(crate) fn watch_target(
        &self,
        hpa: &HorizontalPodAutoscaler,
        clock: &Clock,
        stop: &CancellationToken,
    ) -> TargetWatch {
        let (sender, changes) = mpsc::channel(CHANGES_MAX);
        let is_open = Arc::default();
        let stop = stop.child_token();

        if let Some((resource, path)) = list_of_target(hpa) {
            let source = Source::new(self.client.clone(), clock.clone(), path, resource);
            let sink = ChangeSink {
                name: hpa.spec.scale_target_ref.name.clone(),
                changes: sender,
                is_open: Arc::clone(&is_open),
                replicas: None,
            };
            tokio::spawn(source.optional().run(sink, stop.clone()));
        }

        TargetWatch {
            changes,
            is_open,
            _stop: stop.drop_guard(),
        }
    }
}

/// The resource of the target, and the path of a list that has only the target.
fn list_of_target(hpa: &HorizontalPodAutoscaler) -> Option<(&'static str, String)> {
    let target = &hpa.spec.scale_target_ref;
    let resource = watched::resource(target)?;
    let all = path::collection("apps", "v1", &hpa.metadata.namespace, resource);
    let by_name = format!("metadata.name={}", target.name);

    Some((
        resource,
        path::with_query(all, &[("fieldSelector", &by_name)]),
    ))
}
