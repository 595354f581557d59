//! What a change with kubectl means for the next `helm upgrade`.
//!
//! From version 4, Helm applies on the server, and stops at a field to which another client has given another value. Helm 3 overwrites it.

use flyball_api::deployer::{Deployer, Tool};
use flyball_api::json::items;
use serde_json::Value;

use super::writer::metadata;

/// The release that has installed an object.
pub(crate) struct HelmRelease {
    /// The beginning of a sentence.
    title: String,
    /// Whether Helm applies on the server; `None` without the field managers.
    applies: Option<bool>,
}

impl HelmRelease {
    pub(crate) fn of(object: &Value) -> Option<Self> {
        let metadata = metadata(object);
        let mut managers = items(&object["metadata"]["managedFields"]);
        let applies = managers.any(|one| one["manager"] == "helm" && one["operation"] == "Apply");

        let title = match Deployer::of(&metadata) {
            Some(Deployer {
                tool: Tool::Helm,
                name: Some(release),
            }) => format!("The Helm release {release}"),
            None if applies => "Its Helm release".to_owned(),
            _ => return None,
        };
        let applies = (!metadata.managed_fields.is_empty()).then_some(applies);
        Some(Self { title, applies })
    }

    /// Equal values are no conflict. Forcing the upgrade would undo the change.
    pub(crate) fn after_change(&self) -> String {
        let result = match self.applies {
            Some(true) => "fails",
            Some(false) => "undoes it",
            None => "fails or undoes it",
        };
        format!(
            "{} needs the same change in its values, or the next `helm upgrade` {result}.",
            self.title
        )
    }

    /// The next upgrade is meant to replace the pod template again.
    pub(crate) fn after_rollback(&self) -> Option<String> {
        let condition = match self.applies {
            Some(true) => "",
            Some(false) => return None,
            None => ", with Helm 4",
        };
        Some(format!(
            "{} then needs --force-conflicts in its next `helm upgrade`{condition}.",
            self.title
        ))
    }
}
