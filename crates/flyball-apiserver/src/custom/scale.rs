//! Validation of the replica fields that the `scale` subresource of a custom resource uses. Source:
//! apiextensions registry/customresource/validator.go `ValidateScaleSpec` and
//! `ValidateScaleStatus`.

use flyball_api::field::FieldError;
use flyball_manifest::field;
use serde_json::Value;

/// The paths of the replica fields in a version, from the definition: `.spec.replicas`.
#[derive(Debug)]
pub(super) struct Scale {
    wanted: String,
    found: String,
}

impl Scale {
    /// Reads `subresources.scale`; `None` if there is no scale subresource.
    pub(super) fn of(declared: &Value) -> Option<Self> {
        let scale = declared["subresources"].get("scale")?;
        let path = |field: &str| scale[field].as_str().unwrap_or_default().to_owned();
        Some(Self {
            wanted: path("specReplicasPath"),
            found: path("statusReplicasPath"),
        })
    }

    /// The problem of the replicas in the spec.
    pub(super) fn wanted(&self, object: &Value) -> Option<FieldError> {
        problem(object, &self.wanted)
    }

    /// The problem of the replicas in the status.
    pub(super) fn found(&self, object: &Value) -> Option<FieldError> {
        problem(object, &self.found)
    }
}

fn problem(object: &Value, path: &str) -> Option<FieldError> {
    let most = i64::from(i32::MAX);
    let mut names = path.trim_start_matches('.').split('.');
    let value = names.try_fold(object, |at, name| at.get(name))?.as_i64()?;
    let detail = match value {
        ..0 => "should be a non-negative integer".to_owned(),
        value if value > most => format!("should be less than or equal to {most}"),
        _ => return None,
    };
    Some(field::invalid(path, value, detail))
}
