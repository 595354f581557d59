//! Which autoscaler of a scenario the user has chosen. The simulator knows it only as `NAME` or `NAMESPACE/NAME`.

use std::collections::{BTreeMap, BTreeSet};

use flyball_advice::selection::is_selected;
use flyball_api::keda::HPA_PREFIX;
use flyball_manifest::keda::SCALED_OBJECT;
use flyball_manifest::objects::Object;
use flyball_manifest::resolve::{Resolved, Scaler};
use flyball_render::cluster::is_autoscaler;
use flyball_scenario::scenario::read::Document;
use serde_json::Value;

use super::Source;
use crate::exit::UsageError;
use crate::flags::{self, names};

/// The simulator's name for the autoscaler that `word` means among manifests.
pub(super) fn in_objects(word: &str, objects: &[Object]) -> Result<String, UsageError> {
    let scalers = Resolved::of_objects(objects).scalers;
    // KEDA's HPA also has the names of its ScaledObject.
    let autoscalers = scalers
        .iter()
        .map(|scaler| &objects[scaler.hpa.unwrap_or(scaler.manifest)]);
    let autoscalers: Vec<_> = autoscalers
        .filter(|one| is_autoscaler(one))
        .map(Object::whole)
        .collect();

    plain_name(word, &autoscalers.iter().collect::<Vec<_>>())
}

/// The same in a scenario.
pub(super) fn in_scenario(word: &str, document: &Document) -> Result<String, UsageError> {
    plain_name(word, &autoscalers(document).collect::<Vec<_>>())
}

/// Whether the scenario has the autoscaler that the user has chosen.
pub(super) fn has_chosen(source: &Source) -> bool {
    autoscalers(&source.document).any(|one| selects(source.hpa.as_deref(), one))
}

fn autoscalers(document: &Document) -> impl Iterator<Item = &Value> {
    let workloads = document.value()["workloads"]
        .as_array()
        .into_iter()
        .flatten();
    workloads.map(|workload| &workload["hpa"])
}

/// A word that means no autoscaler is returned, too. The simulator's error then lists those that exist.
fn plain_name(word: &str, autoscalers: &[&Value]) -> Result<String, UsageError> {
    let plain = flags::autoscaler_name(word);
    if autoscalers.iter().any(|one| selects(Some(plain), one)) {
        return Ok(plain.to_owned());
    }

    match names::Name::parse(word)?.select(autoscalers)[..] {
        [] => Ok(plain.to_owned()),
        [one] if flags::metadata(one, "namespace").is_empty() => {
            Ok(flags::metadata(one, "name").to_owned())
        }
        [one] => Ok(flags::key(one)),
        ref several => Err(flags::not_one(several.iter().copied())),
    }
}

/// Removes all autoscalers but `name`, unless there is no such one. `word` is that name as the user has typed it.
/// Returns a warning for each other autoscaler of its target.
pub(super) fn keep_autoscaler(objects: &mut Vec<Object>, name: &str, word: &str) -> Vec<String> {
    let scalers = Resolved::of_objects(objects).scalers;
    let positions = |scaler: &Scaler| [Some(scaler.manifest), scaler.hpa].into_iter().flatten();
    let is_wanted = |scaler: &&Scaler| {
        let namespace = scaler.namespace.as_deref().unwrap_or_default();
        positions(scaler).any(|index| is_selected(namespace, objects[index].name(), name))
    };

    // An HPA and a ScaledObject can have the same name. The one of the wanted kind comes last, and replaces the other.
    let wants_keda = names::Name::parse(word)
        .is_ok_and(|it| it.of.includes(SCALED_OBJECT) || it.name.starts_with(HPA_PREFIX));
    let mut wanted: Vec<_> = scalers.iter().filter(is_wanted).collect();
    wanted.sort_by_key(|one| (objects[one.manifest].kind == SCALED_OBJECT) == wants_keda);

    let chosen: BTreeMap<_, _> = wanted
        .iter()
        .map(|one| (one.target_key(), one.manifest))
        .collect();
    if chosen.is_empty() {
        return Vec::new();
    }

    let others = scalers
        .iter()
        .filter(|one| chosen.get(&one.target_key()) != Some(&one.manifest));
    let rivals = others
        .clone()
        .filter(|one| chosen.contains_key(&one.target_key()));
    let warnings = rivals
        .map(|one| rival_warning(&objects[one.manifest]))
        .collect();

    let others: BTreeSet<_> = others.flat_map(positions).collect();
    let mut index = 0..;
    objects.retain(|_| index.next().is_some_and(|index| !others.contains(&index)));
    warnings
}

fn rival_warning(rival: &Object) -> String {
    format!(
        "warning: {} {} ({}) scales the same target, and is not simulated; two autoscalers don't work together, so keep only one",
        rival.kind,
        rival.name(),
        rival.location("")
    )
}

/// Whether `--hpa` with this value, or without one, selects the autoscaler in a manifest.
pub(super) fn selects(wanted: Option<&str>, manifest: &Value) -> bool {
    let namespace = manifest["metadata"]["namespace"]
        .as_str()
        .unwrap_or_default();
    let name = manifest["metadata"]["name"].as_str();
    name.is_some_and(|name| wanted.is_none_or(|wanted| is_selected(namespace, name, wanted)))
}

/// The HPA or ScaledObject from which the autoscaler of a scenario's workload was made. Each has one workload, in the same order.
pub(crate) fn manifest_of_workload(objects: &[Object], workload: usize) -> Option<&Object> {
    let scalers = Resolved::of_objects(objects).scalers;
    objects.get(scalers.get(workload)?.manifest)
}

/// The object with the pod template of a scenario's workload.
pub(crate) fn template_of_workload(objects: &[Object], workload: usize) -> Option<&Object> {
    let scalers = Resolved::of_objects(objects).scalers;
    objects.get(scalers.get(workload)?.target?.template)
}
