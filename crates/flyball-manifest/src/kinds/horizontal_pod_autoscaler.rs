//! HorizontalPodAutoscaler, stored as autoscaling/v2 and also served as v1. Rules and conversions
//! are those of [`flyball_api`]. Source: registry/autoscaling/horizontalpodautoscaler.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler as Typed;
use flyball_api::autoscaling::{annotations, v1};
use flyball_api::field::FieldError;
use flyball_api::gates::Gates;
use flyball_api::gates::proposed::has_sync_period_field;
use flyball_api::time::UnixMs;
use flyball_api::{InputError, defaults, strategy};
use serde::Deserialize as _;
use serde_json::{Value, json};

use crate::field;
use crate::kind::{Codec, Defaults, DeletionStart, Kind, MetadataRules, Strategy, Version};
use crate::schema::Schema;

/// The version of the types.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Release {
    /// Kubernetes 1.37. Fields that are only proposed are removed when an object is read.
    V1_37,
    /// Kubernetes 1.37 with the proposed fields whose feature gates are on.
    #[default]
    Proposed,
}

#[derive(Debug)]
struct HorizontalPodAutoscaler {
    gates: Gates,
    release: Release,
}

/// The kind with the types of a release.
pub fn kind(gates: Gates, release: Release) -> Kind {
    let mut kind = Kind::new(
        "autoscaling",
        "v2",
        "HorizontalPodAutoscaler",
        HorizontalPodAutoscaler { gates, release },
    )
    .short(&["hpa"])
    .in_all()
    .with_status();
    kind.versions.push(Version {
        name: "v1".into(),
        codec: Some(Codec {
            decode,
            encode,
            defaults: Defaults::Decoder,
        }),
    });
    kind
}

fn decode(object: Value) -> Result<Value, InputError> {
    let mut object = v1::HorizontalPodAutoscaler::deserialize(object).map_err(InputError::new)?;
    v1::apply_defaults(&mut object);
    serde_json::to_value(v1::convert::to_v2(object)).map_err(InputError::new)
}

fn encode(object: &Value) -> Value {
    let served = filled(object).map(|object| v1::convert::from_v2(&object));
    // An object that can't be read is never stored.
    served
        .ok()
        .and_then(|served| serde_json::to_value(served).ok())
        .unwrap_or_else(|| object.clone())
}

fn typed(object: &Value) -> Result<Typed, FieldError> {
    field::read("<object>", object)
}

/// A stored object with defaults. Objects that were created as version 1 can lack parts of
/// `spec.behavior`.
fn filled(stored: &Value) -> Result<Typed, FieldError> {
    let mut object = typed(stored)?;
    defaults::apply(&mut object);
    Ok(object)
}

/// Whether the object lacks defaults in `spec.behavior`.
fn is_partial(stored: &Value) -> bool {
    let Some(behavior) = stored.pointer("/spec/behavior") else {
        return false;
    };
    let fields = [
        "/scaleUp/stabilizationWindowSeconds",
        "/scaleUp/selectPolicy",
        "/scaleDown/selectPolicy",
    ];
    fields.iter().any(|field| behavior.pointer(field).is_none())
}

/// Changes an object by its type. If it can't be read, it stays the same, and validation reports
/// the problem.
fn settle(object: &mut Value, change: impl FnOnce(&mut Typed)) {
    if let Ok(mut changed) = typed(object) {
        change(&mut changed);
        if let Ok(value) = serde_json::to_value(changed) {
            *object = value;
        }
    }
}

fn problems(check: impl FnOnce() -> Result<Vec<FieldError>, FieldError>) -> Vec<FieldError> {
    check().unwrap_or_else(|error| vec![error])
}

impl HorizontalPodAutoscaler {
    /// The stored object as this release reads it. An update removes fields that the release does
    /// not have.
    fn replaced(&self, stored: &Value) -> Result<Typed, FieldError> {
        let mut object = filled(stored)?;
        if self.release == Release::V1_37 {
            object.spec.sync_period_seconds = None;
        }
        Ok(object)
    }
}

impl Strategy for HorizontalPodAutoscaler {
    /// By default, `syncPeriodSeconds` is an unknown field as in Kubernetes 1.37, unless the stored
    /// object has it.
    fn schema(&self, stored: Option<&Value>) -> &'static Schema {
        let is_stored =
            stored.is_some_and(|stored| stored.pointer("/spec/syncPeriodSeconds").is_some());
        let is_known = is_stored || has_sync_period_field(self.gates);
        if is_known && self.release == Release::Proposed {
            Schema::proposed()
        } else {
            Schema::builtin()
        }
    }

    fn convert(&self, object: &Value, version: &str) -> Option<Value> {
        if version == "v1" {
            serde_json::to_value(v1::convert::from_v2(&typed(object).ok()?)).ok()
        } else {
            let object = v1::HorizontalPodAutoscaler::deserialize(object).ok()?;
            serde_json::to_value(v1::convert::to_v2(object)).ok()
        }
    }

    fn default(&self, object: &mut Value) {
        settle(object, |filled| {
            annotations::drop_round_trip(&mut filled.metadata);
            defaults::apply(filled);
        });
    }

    /// Parts of `spec.behavior` that version 1 lacks are not stored, so that a write of the
    /// complete object counts as a change.
    fn refill(&self, _object: &mut Value) {}

    fn show(&self, version: &str, served: &mut Value) {
        if version == "v2" && is_partial(served) {
            settle(served, defaults::apply);
        }
        if self.release == Release::V1_37
            && let Some(Value::Object(spec)) = served.get_mut("spec")
        {
            spec.remove("syncPeriodSeconds");
        }
    }

    /// Upstream stores the object with its defaults when the deletion begins.
    fn begin_deletion(&self, object: &mut Value, _now_ms: UnixMs) -> DeletionStart {
        if is_partial(object) {
            settle(object, defaults::apply);
        }
        DeletionStart::Usual
    }

    fn empty_status(&self) -> Option<Value> {
        Some(json!({"currentMetrics": null, "desiredReplicas": 0}))
    }

    /// `prepare_create` and `prepare_update` set the generation.
    fn has_generation(&self) -> bool {
        false
    }

    fn prepare_create(&self, object: &mut Value) {
        settle(object, |new| strategy::prepare_create(new, self.gates));
    }

    fn prepare_update(&self, object: &mut Value, old: &Value) {
        if let Ok(old) = self.replaced(old) {
            settle(object, |new| {
                strategy::prepare_update(new, &old, self.gates);
            });
        }
    }

    fn prepare_status(&self, object: &mut Value, old: &Value) {
        if let Ok(old) = self.replaced(old) {
            settle(object, |new| strategy::prepare_status_update(new, &old));
        }
    }

    fn metadata_rules(&self) -> MetadataRules {
        MetadataRules::General
    }

    fn validate(&self, object: &Value) -> Vec<FieldError> {
        problems(|| Ok(strategy::check_create(&typed(object)?, self.gates)))
    }

    fn validate_update(&self, object: &Value, old: &Value) -> Vec<FieldError> {
        problems(|| {
            Ok(strategy::check_update(
                &typed(object)?,
                &self.replaced(old)?,
                self.gates,
            ))
        })
    }

    fn validate_status(&self, object: &Value, old: &Value) -> Vec<FieldError> {
        problems(|| {
            Ok(strategy::check_status_update(
                &typed(object)?,
                &self.replaced(old)?,
            ))
        })
    }
}
