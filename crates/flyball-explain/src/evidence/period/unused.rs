//! Where the sync period in force is not that of the manifest. `lint` and `simulate` must leave out a period that the cluster doesn't use.

use std::collections::BTreeMap;

use flyball_api::autoscaling::v2::KIND;
use flyball_api::autoscaling::{self, TWIN};
use flyball_api::duration::written::parse_duration;
use flyball_api::json::{items, text};
use flyball_api::keda::{self, SCALED_OBJECT};
use flyball_api::object;
use flyball_api::options::SYNC_PERIOD;
use flyball_api::simulation::kinds::CONTROLLER_FLAGS;
use flyball_core::time::Span;
use flyball_hpa::settings::Controller;
use flyball_hpa::shown::{CONTROLLER_NAMESPACE, ControllerFlags, ScaledBy};
use flyball_manifest::objects::Object;
use serde_json::Value;

use super::{Effect, SyncPeriod};
use crate::input::bundle::Bundle;

/// Whether an object has the annotation for a sync period.
pub fn has_period_annotation(object: &Value) -> bool {
    object["metadata"]["annotations"][SYNC_PERIOD].is_string()
}

/// Whether it has the annotation or the field.
fn has_period(object: &Value) -> bool {
    has_period_annotation(object) || object["spec"]["syncPeriodSeconds"].is_number()
}

/// A period that is not in force, as far as a cluster shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UnusedPeriod {
    /// It has no effect.
    Ignored,
    /// It needs assist mode, and no event shows that this runs.
    NeedsAssist,
}

/// By the kind, namespace and name of an HPA or a ScaledObject. Manifests have none.
#[derive(Clone, Debug, Default)]
pub struct UnusedPeriods {
    unused: BTreeMap<[String; 3], UnusedPeriod>,
    /// The seconds of the periods in force that are set on a KEDA HPA, and not on its ScaledObject.
    of_keda_hpas: BTreeMap<[String; 3], i64>,
}

impl UnusedPeriods {
    /// Those of the autoscalers in a bundle.
    pub fn of_bundle(bundle: &Bundle) -> Self {
        let mut all = Self::default();
        let mut scalers = bundle.of(KIND).iter().chain(bundle.of(SCALED_OBJECT));
        if !scalers.any(has_period) {
            return all;
        }

        let flags = bundle.controller_flags();
        for hpa in bundle.of(KIND).iter().flat_map(autoscaling::stored) {
            let metadata = &hpa.metadata;
            let own = key(KIND, &metadata.namespace, &metadata.name);

            let mut controller = Controller::default();
            ControllerFlags::in_force(ControllerFlags::UNKNOWN, flags, ScaledBy::of(&hpa))
                .apply_to(&mut controller);

            let period = SyncPeriod::of(bundle, &hpa, &controller);
            if period.is_from_keda_hpa() {
                all.of_keda_hpas
                    .insert(own.clone(), period.in_force().whole_seconds());
            }

            let unused = match period.effect {
                Effect::GateOff | Effect::NotAssisted => UnusedPeriod::Ignored,
                Effect::MaybeAssisted => UnusedPeriod::NeedsAssist,
                Effect::Unset | Effect::Applied | Effect::Assumed | Effect::Assisted => continue,
            };

            all.unused.insert(own, unused);
            if let Some(owner) = keda::owner(metadata) {
                all.unused
                    .insert(key(SCALED_OBJECT, &metadata.namespace, owner), unused);
            }
        }
        all
    }

    /// Those of the objects of a file.
    pub fn of_objects(objects: &[Object]) -> Self {
        if !objects.iter().any(|one| has_period(&one.value)) {
            return Self::default();
        }

        let is_evidence = |one: &&Object| {
            [KIND, SCALED_OBJECT, "Event", CONTROLLER_FLAGS].contains(&&*one.kind)
                || one.kind == "Pod" && object::namespace(&one.value) == CONTROLLER_NAMESPACE
        };
        Self::of_bundle(&Bundle::new(
            objects.iter().filter(is_evidence).map(Object::whole),
        ))
    }

    /// Adds those of another file.
    pub fn extend(&mut self, other: Self) {
        self.unused.extend(other.unused);
        self.of_keda_hpas.extend(other.of_keda_hpas);
    }

    /// That of an object with this version and kind.
    pub fn get(&self, api_version: &str, kind: &str, object: &Value) -> Option<UnusedPeriod> {
        if api_version == TWIN || !has_period(object) {
            return None;
        }

        let key = key(kind, object::namespace(object), object::name(object));
        self.unused.get(&key).copied()
    }

    /// The paths and values with which the autoscalers of a scenario get the periods that they really have. Each has a note in `notes`.
    pub fn changes(&self, scenario: &Value, notes: &mut Vec<String>) -> Vec<(String, Value)> {
        let mut changes = Vec::new();

        for (index, workload) in items(&scenario["workloads"]).enumerate() {
            let hpa = &workload["hpa"];
            let name = object::name(hpa);
            let annotation = format!("workloads[{index}].hpa.metadata.annotations.{SYNC_PERIOD}");
            let of_keda_hpa = (self.of_keda_hpas).get(&key(KIND, object::namespace(hpa), name));

            if let Some(unused) = self.get(text(&hpa["apiVersion"]), text(&hpa["kind"]), hpa) {
                notes.push(unused.note(name, scenario));
                changes.push((annotation, Value::Null));
                let field = format!("workloads[{index}].hpa.spec.syncPeriodSeconds");
                changes.push((field, Value::Null));
            } else if let Some(seconds) = of_keda_hpa {
                notes.push(format!(
                    "{name} syncs every {seconds} s, because that is set on KEDA's HPA"
                ));
                changes.push((annotation, (*seconds).into()));
            }
        }
        changes
    }
}

impl UnusedPeriod {
    fn note(self, name: &str, scenario: &Value) -> String {
        let why = match self {
            Self::Ignored => "it has no effect in the cluster; `flyball explain` says why",
            Self::NeedsAssist => {
                "no event shows that Flyball assists; `flyball simulate --assist` uses it"
            }
        };

        let global = parse_duration(text(&scenario["controller"]["syncPeriod"]));
        let global = global.map_or_else(|| Controller::default().sync_period, Span);
        format!(
            "the sync period of {name} is left out, and it syncs every {} s, because {why}",
            global.whole_seconds()
        )
    }
}

fn key(kind: &str, namespace: &str, name: &str) -> [String; 3] {
    [kind, namespace, name].map(str::to_owned)
}
