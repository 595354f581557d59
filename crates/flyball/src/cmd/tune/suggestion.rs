//! Finds what `flyball tune` may suggest besides its advice, and puts a suggested CPU request into the workload's manifest.

use flyball_api::pod::admitted::AdmittedPod;
use flyball_api::pod::running::RunningPods;
use flyball_manifest::change::Change;
use flyball_manifest::objects::Object;
use flyball_sim::tune::request::CpuRequest;
use flyball_sim::tune::study::minimum::record::CpuRecord;
use flyball_sim::tune::study::suggestion::{Suggestion, suggest};
use flyball_sim::tune::study::verdict::Verdict;
use flyball_sim::tune::study::{Fields, Study};
use serde_json::Value;

use super::Changes;
use super::delivery::{Delivery, in_file, needs_command, why_rendered, workload_of};
use crate::scenario_file::{ScenarioArgs, Source, template_of_workload};

/// A lower minimum or another CPU request for a workload.
pub(super) struct Suggested<'s> {
    pub source: &'s Source,
    pub suggestion: Suggestion,
    /// The index of the workload in the scenario.
    workload: usize,
}

impl<'s> Suggested<'s> {
    /// Also adds it to the verdict. Several scenarios get none, because their pods may differ.
    pub(super) fn find(
        sources: &'s [Source],
        study: &Study,
        verdict: &mut Verdict,
        wants_request: bool,
    ) -> Option<Self> {
        let [source] = sources else {
            return None;
        };
        let workload = workload_of(source, &study.with(&Fields::new()))?;
        let manifests = &source.document.value()["workloads"][workload];

        let request = cpu_request(source, workload, manifests);
        let record = CpuRecord::of_workload(manifests, source.export.pods.as_deref());
        let record = (!wants_request).then_some(record);
        Some(Self {
            source,
            suggestion: suggest(study, verdict, request.as_ref(), record)?,
            workload,
        })
    }

    /// The change of the workload to the request `to`, after the `earlier` ones. An exported workload gets a command, unless the user
    /// `wants_file`.
    pub(super) fn change_of_request(
        &self,
        args: &ScenarioArgs,
        [container, to]: [&str; 2],
        earlier: &Changes,
        wants_file: bool,
    ) -> crate::Result<Delivery> {
        let by_hand = || {
            Delivery::impossible(
                "the container is in no manifest of its own: set its request by hand",
            )
        };
        let Some(object) = template_of_workload(self.source.objects(), self.workload) else {
            return Ok(by_hand());
        };

        let written = object.as_written();
        let old = written.unwrap_or(object).whole();
        let Some((field, new)) = with_request(&old, container, to) else {
            return Ok(by_hand());
        };

        let change = Change { old, new };
        if let Some(obstacle) = Delivery::of_obstacle(&change) {
            return Ok(obstacle);
        }
        if needs_command(args, &change.old, wants_file) {
            return Ok(Delivery::command(args, &change));
        }

        let patch = self.suggestion.workload_patch().unwrap_or_default();
        let patch = format!("As a strategic merge patch: {patch}");
        if let Some(written) = written {
            return in_file(args, written, change.new, patch, earlier);
        }

        let set = Fields::from([(field, to.into())]);
        Ok(Delivery::Unwritten {
            why: why_rendered(object, &set, "workload"),
            patch: Some(patch),
        })
    }
}

/// `manifests` is the workload with this index in the scenario.
fn cpu_request(source: &Source, workload: usize, manifests: &Value) -> Option<CpuRequest> {
    let others: Vec<_> = source.objects().iter().map(Object::whole).collect();
    let mut request = CpuRequest::of(&manifests["hpa"], &manifests["deployment"], &others)?;

    let of_kind = |kind| others.iter().filter(move |it| it["kind"] == kind);
    if let Some(written) = template_of_workload(source.objects(), workload)
        && let Some(pod) = RunningPods::new(of_kind("Pod")).usual(&written.value)
    {
        let template = AdmittedPod::of_template(&written.value, of_kind("LimitRange"));
        request.keep_if_overwritten(&template, &AdmittedPod::of_spec(&pod["spec"]));
    }
    Some(request)
}

/// The path of the request, and the manifest with the new one.
fn with_request(manifest: &Value, container: &str, to: &str) -> Option<(String, Value)> {
    let mut new = manifest.clone();
    let containers = new
        .pointer_mut("/spec/template/spec/containers")?
        .as_array_mut()?;
    let index = containers.iter().position(|it| it["name"] == container)?;

    containers[index]["resources"]["requests"]["cpu"] = to.into();
    Some((
        format!("spec.template.spec.containers[{index}].resources.requests.cpu"),
        new,
    ))
}
