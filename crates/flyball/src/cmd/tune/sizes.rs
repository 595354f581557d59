//! Puts the new requests of `flyball tune` into the manifest of the workload.

use flyball_advice::advice::sizes::Sizes;
use flyball_advice::selection::workload_of;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_manifest::change::Change;

use super::delivery::{Delivery, Unplaced, needs_command};
use crate::scenario_file::{ScenarioArgs, Source, template_of_workload};

/// The change of the workload that `hpa` scales. An exported workload gets a command, unless the user `wants_file`.
pub(super) fn change_of_resources(
    args: &ScenarioArgs,
    source: &Source,
    hpa: &HorizontalPodAutoscaler,
    sizes: &Sizes,
    wants_file: bool,
) -> Delivery {
    let by_hand = || {
        Delivery::impossible(
            "the container is in no manifest of its own: set its resources by hand",
        )
    };
    let workload = workload_of(source.document.value(), hpa);
    let Some(object) = workload.and_then(|index| template_of_workload(source.objects(), index))
    else {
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
