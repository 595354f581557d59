//! What a reference such as `spec.scaleTargetRef` means. Every command compares kinds and API groups by these rules.

use serde_json::Value;

/// A reference to a workload in the namespace of the object that has it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reference<'a> {
    /// Such as `apps/v1`; empty if it is missing.
    pub api_version: &'a str,
    /// As it is written, which may be in lower case.
    pub kind: &'a str,
    /// Empty if it is missing.
    pub name: &'a str,
}

impl<'a> Reference<'a> {
    /// Reads the fields `apiVersion`, `kind` and `name`.
    pub fn read(reference: &'a Value) -> Self {
        let text = |field: &str| reference[field].as_str().unwrap_or_default().trim();
        Self {
            api_version: text("apiVersion"),
            kind: text("kind"),
            name: text("name"),
        }
    }

    /// The same reference with the defaults of a ScaledObject: a Deployment of `apps/v1`.
    #[must_use]
    pub fn with_defaults(self) -> Self {
        let or = |text: &'a str, default| if text.is_empty() { default } else { text };
        Self {
            api_version: or(self.api_version, "apps/v1"),
            kind: or(self.kind, "Deployment"),
            ..self
        }
    }

    /// The kind in lower case, and the name. Two autoscalers of a namespace have the same target if these are equal.
    pub fn key(&self) -> (String, String) {
        (self.kind.to_lowercase(), self.name.to_owned())
    }

    /// The API group in which the controller looks for the workload.
    pub fn group(&self) -> &'a str {
        serving_group(group(self.api_version), self.kind)
    }
}

/// Whether the controller takes `written` for this kind. It also finds a kind in lower case, but in no other spelling.
pub fn is_kind(written: &str, kind: &str) -> bool {
    written == kind || written == kind.to_lowercase()
}

/// The API group of an `apiVersion`; empty for the core group.
pub fn group(api_version: &str) -> &str {
    api_version.rsplit_once('/').map_or("", |(group, _)| group)
}

/// The API group that serves a kind. OpenShift's tools still write `apiVersion: v1` for a DeploymentConfig, and its own controller
/// looks for that in the present group.
pub fn serving_group<'a>(group: &'a str, kind: &str) -> &'a str {
    if group.is_empty() && is_kind(kind, "DeploymentConfig") {
        "apps.openshift.io"
    } else {
        group
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_kind_is_found_as_it_is_and_in_lower_case() {
        let found = ["StatefulSet", "statefulset", "Statefulset", "STATEFULSET"];
        let found = found.map(|written| is_kind(written, "StatefulSet"));
        assert_eq!(found, [true, true, false, false]);
    }

    #[test]
    fn the_group_is_the_one_that_serves_the_kind() {
        for (version, kind, expected) in [
            ("apps/v1", "Deployment", "apps"),
            ("v1", "ReplicationController", ""),
            ("v1", "DeploymentConfig", "apps.openshift.io"),
        ] {
            let reference = json!({"apiVersion": version, "kind": kind});
            assert_eq!(Reference::read(&reference).group(), expected);
        }
    }
}
