//! Suggests a lower minimum or another CPU request, with what the record adds to the manifests: sidecars, how pods have started, and
//! earlier minimums.

use flyball_manifest::change::Change;
use flyball_sim::engine::figures::cost::PodSize;
use flyball_sim::tune::request::CpuRequest;
use flyball_sim::tune::study::Study;
use flyball_sim::tune::study::minimum::record::CpuRecord;
use flyball_sim::tune::study::suggestion::{SuggestedChange, Suggestion, suggest};
use flyball_sim::tune::study::verdict::Verdict;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::Row;
use crate::judge::Judge;
use crate::pod::milli;
use crate::read::query::CpuRate;

/// A suggestion with its patch.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Suggested {
    #[serde(flatten)]
    pub suggestion: Suggestion,
    /// A merge patch for a minimum, and a strategic one for a request. `None` if an operator would undo it, and for the request of a
    /// custom resource, in which it would replace all containers.
    pub patch: Option<Value>,
}

/// The folder for each kind of suggestion, with the row's patch for `kubectl patch` and kustomize if it has one.
pub fn suggested_patches(row: &Row) -> [(&'static str, Option<&Value>); 2] {
    let all = [("minimums", &row.minimum), ("requests", &row.request)];
    all.map(|(folder, it)| (folder, it.as_ref().and_then(|it| it.patch.as_ref())))
}

impl Judge<'_> {
    /// Adds the suggestion to the row. If there is none, the verdict may get a note.
    pub(crate) fn suggest(
        &self,
        row: &mut Row,
        study: &Study,
        verdict: &mut Verdict,
    ) -> Result<(), String> {
        let subject = self.subject;
        let target = &subject.hpa["spec"]["scaleTargetRef"];
        let mut workload = json!({
            "apiVersion": target["apiVersion"],
            "kind": target["kind"],
            "metadata": {"name": target["name"], "namespace": subject.namespace()},
            "spec": subject.workload,
        });

        let request = self.cpu_request(&workload);
        let found = suggest(study, verdict, request.as_ref(), Some(self.cpu_record()));
        let Some(mut suggestion) = found else {
            return Ok(());
        };

        let (place, patch, obstacle) = match suggestion.change {
            SuggestedChange::Minimum { .. } => {
                let change = Change::in_cluster(&subject.manifest, &suggestion.fields())?;
                let patch = change.named_patch(subject.namespace());
                (&mut row.minimum, Some(patch), change.obstacle())
            }
            SuggestedChange::Request { .. } => {
                workload["spec"] = suggestion.workload_patch().unwrap_or_default()["spec"].take();
                let patch = (target["apiVersion"] == "apps/v1").then_some(workload);
                (&mut row.request, patch, subject.owner_of_workload.clone())
            }
        };

        let patch = patch.filter(|_| obstacle.is_none());
        suggestion.notes.extend(obstacle);
        *place = Some(Suggested { suggestion, patch });
        Ok(())
    }

    fn cpu_request(&self, workload: &Value) -> Option<CpuRequest> {
        let Self { subject, past, .. } = self;
        let policies = &subject.request_policies;

        let mut request = CpuRequest::of(&subject.hpa, workload, policies)?;
        request.pod = PodSize::of(&past.pod);
        request.startup = past.startup_cores.map(milli);
        request.keep_if_overwritten(&subject.admitted_pod(policies), &past.pod);
        Some(request)
    }

    fn cpu_record(&self) -> CpuRecord {
        let today = self.subject.hpa["spec"]["minReplicas"].as_f64();
        let minimums = self.past.settings[0].iter().copied().chain(today);
        let was_lowered = minimums
            .clone()
            .zip(minimums.skip(1))
            .any(|(before, after)| after < before);

        if was_lowered {
            CpuRecord::MinimumLowered
        } else if self.cpu_rate == CpuRate::Smoothed {
            CpuRecord::Smoothed
        } else {
            CpuRecord::of_step(self.past.grid.step as f64)
        }
    }
}
