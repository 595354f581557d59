//! Where the sync period in force is not that of the manifest. `lint` and `simulate` must leave out a period that the cluster doesn't use.

use std::collections::BTreeMap;

use flyball_api::autoscaling::v2::KIND;
use flyball_api::autoscaling::{self, TWIN};
use flyball_api::keda::{self, SCALED_OBJECT};
use flyball_api::object;
use flyball_api::options::SYNC_PERIOD;
use flyball_hpa::settings::Controller;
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

        for hpa in bundle.of(KIND).iter().flat_map(autoscaling::stored) {
            let metadata = &hpa.metadata;
            let own = key(KIND, &metadata.namespace, &metadata.name);

            let period = SyncPeriod::of(bundle, &hpa, &Controller::default());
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

        let is_evidence = |one: &&Object| [KIND, SCALED_OBJECT, "Event"].contains(&&*one.kind);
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

    /// The seconds of the period in force, if this is the HPA of a ScaledObject that doesn't show it.
    pub fn only_on_keda_hpa(&self, hpa: &Value) -> Option<i64> {
        let key = key(KIND, object::namespace(hpa), object::name(hpa));
        self.of_keda_hpas.get(&key).copied()
    }
}

fn key(kind: &str, namespace: &str, name: &str) -> [String; 3] {
    [kind, namespace, name].map(str::to_owned)
}
