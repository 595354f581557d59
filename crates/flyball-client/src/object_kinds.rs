//! Reads all kinds of the cluster from its aggregated discovery. They say which labels of a series name objects.

use std::time::Duration;

use flyball_api::wire::nullable;
use flyball_manifest::adapter::kinds::{Kinds, ObjectKind};
use serde::Deserialize;

use crate::api_client::{ApiClient, Call};
use crate::api_error::{ApiError, Asked};

const TIME_LIMIT: Duration = Duration::from_secs(20);

#[derive(Deserialize)]
struct GroupList {
    items: Vec<Group>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Group {
    metadata: GroupName,
    /// The preferred one comes first.
    #[serde(deserialize_with = "nullable")]
    versions: Vec<Version>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct GroupName {
    name: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Version {
    version: String,
    #[serde(deserialize_with = "nullable")]
    resources: Vec<Resource>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Resource {
    #[serde(rename = "resource")]
    plural: String,
    #[serde(rename = "singularResource")]
    singular: String,
    #[serde(rename = "responseKind", deserialize_with = "nullable")]
    response: ResponseKind,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct ResponseKind {
    kind: String,
}

/// All kinds of a cluster.
pub async fn read_kinds(client: &ApiClient) -> Result<Kinds, ApiError> {
    let client = client
        .clone()
        .with_aggregated_discovery()
        .with_time_limit(TIME_LIMIT);

    let mut groups = Vec::new();
    for path in ["/api", "/apis"] {
        let asked = Asked {
            resource: "",
            name: "",
        };
        let list: GroupList = client.object(Call::get(path, asked)).await?;
        groups.extend(list.items);
    }

    // The resources of these APIs are metrics.
    groups.retain(|group| !group.metadata.name.ends_with("metrics.k8s.io"));
    Ok(Kinds::new(groups.iter().flat_map(kinds_of)))
}

fn kinds_of(group: &Group) -> Vec<ObjectKind> {
    let mut kinds = Vec::new();

    for version in &group.versions {
        for resource in version
            .resources
            .iter()
            .filter(|one| !one.response.kind.is_empty())
        {
            let kind = &resource.response.kind;
            let singular = Some(&resource.singular).filter(|name| !name.is_empty());

            kinds.push(ObjectKind {
                group: group.metadata.name.clone(),
                version: version.version.clone(),
                kind: kind.clone(),
                plural: resource.plural.clone(),
                singular: singular.unwrap_or(kind).to_lowercase(),
            });
        }
    }
    kinds
}
