//! Sizes the workload of `flyball tune`, and puts new requests into its manifest.

use flyball_advice::study::sizes::Sizes;
use flyball_advice::study::sizes::service::Service;
use flyball_advice::study::verdict::Verdict;
use flyball_advice::study::{Fields, Study};
use flyball_manifest::change::Change;
use flyball_manifest::objects::Object;

use super::delivery::{Delivery, Unplaced, needs_command, workload_of};
use crate::scenario_file::{ScenarioArgs, Source, template_of_workload};

/// The workload whose sizes a verdict has.
pub(super) struct SizedWorkload<'s> {
    pub source: &'s Source,
    /// Its index in the scenario.
    workload: usize,
}

impl<'s> SizedWorkload<'s> {
    /// Adds the sizes to the verdict. Several scenarios get none, because their pods may differ.
    pub(super) fn find(
        sources: &'s [Source],
        study: &Study,
        verdict: &mut Verdict,
    ) -> Option<Self> {
        let [source] = sources else {
            return None;
        };
        let workload = workload_of(source, &study.with(&Fields::new()))?;
        let manifests = &source.document.value()["workloads"][workload];

        let others: Vec<_> = source.objects().iter().map(Object::whole).collect();
        study.size(
            verdict,
            &Service::of_scenario(manifests, &others, source.export.pods.as_deref())?,
        );
        Some(Self { source, workload })
    }

    /// The change of its resources. An exported workload gets a command, unless the user `wants_file`.
    pub(super) fn change_of_resources(
        &self,
        args: &ScenarioArgs,
        sizes: &Sizes,
        wants_file: bool,
    ) -> Delivery {
        let by_hand = || {
            Delivery::impossible(
                "the container is in no manifest of its own: set its resources by hand",
            )
        };
        let Some(object) = template_of_workload(self.source.objects(), self.workload) else {
            return by_hand();
        };

        let old = object.whole();
        let Some(new) = sizes.resized(&old) else {
            return by_hand();
        };

        let change = Change { old, new };
        if let Some(obstacle) = Delivery::of_obstacle(&change) {
            return obstacle;
        }
        if needs_command(args, &change.old, wants_file) {
            return Delivery::command(args, &change);
        }

        let patch = sizes.workload_patch().unwrap_or_default();
        let patch = format!("As a strategic merge patch: {patch}");
        let object = object.clone();
        Delivery::Unplaced(Box::new(Unplaced {
            object,
            change,
            patch,
        }))
    }
}
