//! Reads all kinds of the cluster from its aggregated discovery. They say which labels of a series name objects.

use std::sync::Arc;
use std::time::Duration;

use flyball_api::wire::nullable;
use flyball_client::api_client::{ApiClient, Call};
use flyball_client::api_error::{ApiError, Asked};
use flyball_clock::Clock;
use flyball_manifest::adapter::kinds::{Kinds, ObjectKind};
use serde::Deserialize;
use tokio::sync::watch;

use super::repeat;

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

/// After a failure, the last list stays.
pub(super) async fn keep_current(
    client: ApiClient,
    kinds: watch::Sender<Option<Result<Arc<Kinds>, String>>>,
    interval: Duration,
    clock: Clock,
) {
    let list = || async {
        let result = read_kinds(&client).await.map(Arc::new);
        let has_succeeded = result.is_ok();

        if has_succeeded || !matches!(*kinds.borrow(), Some(Ok(_))) {
            kinds.send_replace(Some(result.map_err(|error| error.to_string())));
        }
        has_succeeded
    };
    repeat(interval, &clock, list).await;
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
