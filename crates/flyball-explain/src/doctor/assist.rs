//! Which autoscalers of the built-in controller have a short sync period, and can `--assist` help them?

use std::collections::BTreeMap;

use flyball_api::{autoscaling, list};
use flyball_hpa::keda;
use flyball_hpa::settings::Controller;
use serde_json::Value;

use super::Finding;
use crate::evidence::assist::Assisted;
use crate::words::count;

/// Nothing if no autoscaler has such a period. `around` has the lists of ScaledObjects.
pub(crate) fn needed_flags(autoscalers: &[Value], around: &[Value]) -> Vec<Finding> {
    let lists = around
        .iter()
        .filter(|one| one["kind"] == "ScaledObjectList");
    let scaled: Vec<_> = lists.cloned().flat_map(list::objects).collect();
    let scaled = scaled.iter().map(|object| {
        let key = ["namespace", "name"].map(|field| object["metadata"][field].as_str());
        (key, object)
    });
    let scaled: BTreeMap<_, _> = scaled.collect();

    let mut helped = BTreeMap::<_, i64>::new();
    for hpa in autoscalers
        .iter()
        .filter_map(|one| autoscaling::stored(one).ok())
    {
        let namespace = &hpa.metadata.namespace;

        let owner = scaled.get(&[Some(namespace.as_str()), keda::owner(&hpa)]);
        let Some(assisted) = Assisted::of(&hpa, owner.copied(), &Controller::default()) else {
            continue;
        };

        if assisted.limit.is_none() {
            *helped
                .entry((assisted.flag(), assisted.missing.is_empty()))
                .or_default() += 1;
        }
    }

    let findings = helped.into_iter().map(|((flag, is_complete), number)| {
        let autoscalers = count(number, "autoscaler");
        let safer = if is_complete {
            ""
        } else {
            " Managed scale-down is safer; `flyball explain NAME` prints the patch for it."
        };

        Finding::fine(
            "assist",
            format!(
                "The short sync period of {autoscalers} takes effect while `flyball controller \
                 {flag}` runs.{safer}"
            ),
        )
    });
    findings.collect()
}
