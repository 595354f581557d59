//! Gives the rules for sizes what the record adds to the manifests, and turns their result into a patch for each object.

use flyball_advice::study::sizes::Sizes;
use flyball_advice::study::sizes::record::{CpuRecord, Record};
use flyball_advice::study::sizes::service::Service;
use flyball_api::pod::admitted::AdmittedPod;
use flyball_manifest::change::Change;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::Row;
use crate::judge::Judge;
use crate::past::Past;
use crate::read::query::CpuRate;

const WEEK: i64 = 7 * 86_400;

/// How a result with new sizes is applied. One patch alone can do harm, so there are all or none.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Patches {
    /// A merge patch with all fields of the result; in a report, a JSON patch if a trigger changes.
    pub(crate) autoscaler: Option<Value>,
    /// In that case the merge patch, which has all triggers with their credentials.
    #[serde(skip)]
    pub(crate) private_autoscaler: Option<Value>,
    /// A strategic merge patch. In a custom resource that would replace all containers, so it gets a JSON patch.
    pub(crate) workload: Option<Value>,
    /// The line that applies both. Smaller pods need the higher maximum, so the autoscaler comes first.
    pub(crate) command: String,
}

impl Patches {
    /// The patch for the autoscaler, and whether only the user may see it.
    pub fn autoscaler(&self) -> Option<(&Value, bool)> {
        let private = self.private_autoscaler.as_ref().map(|it| (it, true));
        private.or_else(|| Some((self.autoscaler.as_ref()?, false)))
    }

    /// The patch for the workload.
    pub const fn workload(&self) -> Option<&Value> {
        self.workload.as_ref()
    }
}

/// The service with what was read for it, and with what the `past` shows.
pub(crate) fn with_record(
    mut service: Service,
    record: Record,
    hpa: &Value,
    past: &Past,
    cpu_rate: CpuRate,
) -> Service {
    service.set_recorded_pod(&past.pod);
    service.record = Record {
        cpu: match cpu_rate {
            CpuRate::Smoothed => CpuRecord::Smoothed,
            CpuRate::Latest => CpuRecord::of_step(past.grid.step as f64),
        },
        was_changed: was_changed(past, hpa, service.container()),
        ..record
    };
    service
}

/// Whether a bound or a request of this container has changed in the last week of the record, or since.
fn was_changed(past: &Past, hpa: &Value, container: &str) -> bool {
    let first = past.grid.count.saturating_sub(past.grid.steps(WEEK));
    let first = past.places.partition_point(|place| *place < first);

    let mut bounds = ["minReplicas", "maxReplicas"]
        .into_iter()
        .zip(&past.settings);
    let has_other_bound = bounds.any(|(field, recorded)| {
        let today = hpa["spec"][field].as_f64().unwrap_or(f64::NAN);
        recorded[first..].iter().any(|it| (it - today).abs() > 0.5)
    });

    let requests = |pod: &AdmittedPod| ["cpu", "memory"].map(|it| pod.request(it, Some(container)));
    let mut edits = past.pods.windows(2).filter(|pair| pair[1].0 >= first);
    has_other_bound || edits.any(|pair| requests(&pair[0].1) != requests(&pair[1].1))
}

impl Judge<'_> {
    /// Adds the patches for the row's fields and these sizes, or else a note on what is in their way.
    pub(crate) fn add_patches(&self, row: &mut Row, sizes: &Sizes) -> Result<(), String> {
        let subject = self.subject;
        let in_namespace = |object: &Value| {
            let mut object = object.clone();
            object["metadata"]["namespace"] = subject.namespace().into();
            object
        };

        let autoscaler = Change::in_cluster(&in_namespace(&subject.manifest), &row.fields)?;
        let autoscaler = (!row.fields.is_empty()).then_some(autoscaler);

        let mut old = in_namespace(&subject.template);
        old["spec"] = subject.workload.clone();
        let workload = sizes.resized(&old).filter(|new| *new != old);
        let workload = workload.map(|new| Change { old, new });

        let of_workload = || {
            workload
                .as_ref()
                .and_then(|_| subject.owner_of_workload.clone())
        };
        if let Some(obstacle) = autoscaler
            .as_ref()
            .and_then(Change::obstacle)
            .or_else(of_workload)
        {
            if !row.notes.contains(&obstacle) {
                row.notes.push(obstacle);
            }
            return Ok(());
        }

        let workload_patch = |change: &Change| {
            if change.old["apiVersion"] != "apps/v1" {
                return change.patch().value().clone();
            }
            let mut patch = in_namespace(&subject.template);
            patch["spec"] = sizes.workload_patch().unwrap_or_default()["spec"].take();
            patch
        };
        let commands = autoscaler.iter().chain(&workload);
        let commands = commands.map(|it| it.command(&self.options.kubectl_flags).to_string());

        row.patches = Some(Patches {
            autoscaler: autoscaler
                .as_ref()
                .map(|it| it.named_patch(subject.namespace())),
            private_autoscaler: None,
            workload: workload.as_ref().map(workload_patch),
            command: commands.collect::<Vec<_>>().join(" && "),
        });
        Ok(())
    }
}
