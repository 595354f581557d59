//! What surrounds a simulated autoscaler: the Kubernetes release, KEDA, and `--assist`.
//!
//! Scenario files and links store these in annotations of the HPA. Only this module knows those annotations.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::release::Release;
use flyball_hpa::assist::Way;
use serde_json::{Value, json};

use crate::keda::Plan;

const RELEASE: &str = "flyball.dev/release";
const KEDA: &str = "flyball.dev/keda";
const ASSIST: &str = "flyball.dev/assist";

/// How one autoscaler is run.
#[derive(Debug, Default)]
pub struct Setup {
    /// The Kubernetes release of its controller. It is only read: earlier releases of `flyball up` put it on their HPAs.
    pub release: Option<Release>,
    /// What KEDA does alongside it, if it belongs to a ScaledObject.
    pub keda: Option<Plan>,
    /// Set if the built-in controller syncs it, and Flyball only assists.
    pub assist: Option<Way>,
}

impl Setup {
    /// What the annotations of an HPA say.
    pub fn of(hpa: &HorizontalPodAutoscaler) -> Self {
        Self::read(|name| hpa.metadata.annotations.get(name).map(String::as_str))
    }

    /// The same for a manifest.
    pub fn of_manifest(hpa: &Value) -> Self {
        Self::read(|name| hpa["metadata"]["annotations"][name].as_str())
    }

    fn read<'a>(annotation: impl Fn(&str) -> Option<&'a str>) -> Self {
        Self {
            release: annotation(RELEASE).and_then(Release::named),
            keda: annotation(KEDA).and_then(|text| serde_json::from_str(text).ok()),
            assist: annotation(ASSIST).map(|way| way.parse().unwrap_or_default()),
        }
    }

    /// Stores the fields that are set in the manifest of an HPA. A manifest with invalid metadata
    /// stays as it is; its validation reports that.
    pub fn add_to(&self, hpa: &mut Value) {
        let Some(Value::Object(metadata)) = hpa.get_mut("metadata") else {
            return;
        };
        let annotations = metadata.entry("annotations").or_insert(Value::Null);
        if !(annotations.is_object() || annotations.is_null()) {
            return;
        }

        if let Some(plan) = &self.keda {
            annotations[KEDA] = json!(plan).to_string().into();
        }
        if let Some(way) = self.assist {
            annotations[ASSIST] = json!(way);
        }
    }
}
