//! Reads which versions of an API group the server has.

use flyball_api::wire::nullable;
use serde::Deserialize;

use crate::api_client::{ApiClient, Call};
use crate::api_error::{ApiError, Asked};
use crate::path;

/// A group as discovery returns it.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct ApiGroup {
    /// All that are served.
    #[serde(deserialize_with = "nullable")]
    pub versions: Vec<GroupVersion>,
    /// The one that clients should use.
    pub preferred_version: Option<GroupVersion>,
}

/// One version of a group.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct GroupVersion {
    /// Such as `v1`.
    pub version: String,
}

impl ApiGroup {
    /// The preferred version, then the others as listed.
    pub(crate) fn into_versions(self) -> Vec<String> {
        let mut versions: Vec<_> = self
            .preferred_version
            .into_iter()
            .map(|v| v.version)
            .collect();
        for GroupVersion { version } in self.versions {
            if !versions.contains(&version) {
                versions.push(version);
            }
        }
        versions
    }
}

/// The group `name`, or `None` if the server does not have it.
pub async fn discover_group(client: &ApiClient, name: &str) -> Result<Option<ApiGroup>, ApiError> {
    let path = format!("/apis/{}", path::segment(name));
    match client
        .object(Call::get(
            &path,
            Asked {
                resource: "",
                name: "",
            },
        ))
        .await
    {
        Ok(group) => Ok(Some(group)),
        Err(error) if error.is_not_found() => Ok(None),
        Err(error) => Err(error),
    }
}
