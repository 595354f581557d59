//! Finds the resource that belongs to a kind. Discovery is read for one API group at a time, when
//! it is needed, and cached.
//!
//! Source: client-go restmapper/discovery.go, apimachinery meta.NoKindMatchError, v0.37.2.
//! **Bound:** one entry for each group that a scale target or a described object is in.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use flyball_api::target::{is_kind, serving_group};
use flyball_api::wire::nullable;
use serde::Deserialize;
use thiserror::Error;

use crate::api_client::{ApiClient, Call};
use crate::api_error::{ApiError, Asked};
use crate::discovery::{ApiGroup, discover_group};
use crate::path;

/// The resource of a kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mapping {
    /// API group; empty for core.
    pub group: String,
    /// API version.
    pub version: String,
    /// Plural resource name.
    pub resource: String,
    /// Kind.
    pub kind: String,
}

impl Mapping {
    /// `resource` or `resource.group`.
    pub fn group_resource(&self) -> String {
        if self.group.is_empty() {
            self.resource.clone()
        } else {
            format!("{}.{}", self.resource, self.group)
        }
    }
}

/// Why a kind has no resource.
#[derive(Debug, Error)]
pub enum MapError {
    /// The server does not know this kind.
    #[error("no matches for kind {kind:?} in group {group:?}")]
    NoKind {
        /// The kind.
        kind: String,
        /// The group.
        group: String,
    },
    /// Discovery failed.
    #[error(transparent)]
    Discovery(#[from] ApiError),
}

/// The mapper. Cheap to clone; clones share the cache.
#[derive(Clone, Debug)]
pub struct RestMapper {
    client: ApiClient,
    groups: Arc<Mutex<BTreeMap<String, Arc<[Mapping]>>>>,
    /// The resources of those groups that have a scale. A reset keeps them.
    scalable: Arc<Mutex<BTreeSet<String>>>,
}

impl RestMapper {
    /// A mapper with an empty cache.
    pub fn new(client: ApiClient) -> Self {
        Self {
            client,
            groups: Arc::default(),
            scalable: Arc::default(),
        }
    }

    /// All resources of a kind, the preferred version first. The kind may be written in lower case.
    /// If the cache does not have it, discovery is read again.
    pub async fn mappings(&self, group: &str, kind: &str) -> Result<Vec<Mapping>, MapError> {
        let served = serving_group(group, kind);
        let known = self.groups().get(served).cloned();
        if let Some(known) = known {
            let found = of_kind(&known, kind);
            if !found.is_empty() {
                return Ok(found);
            }
        }
        let (discovered, failure) = self.discover(served).await?;
        let found = of_kind(&discovered, kind);
        if found.is_empty() {
            // The kind may be in a version whose discovery failed.
            return Err(failure.map_or_else(
                || MapError::NoKind {
                    kind: kind.to_owned(),
                    group: group.to_owned(),
                },
                MapError::Discovery,
            ));
        }
        self.groups().insert(served.to_owned(), discovered.into());
        Ok(found)
    }

    /// Whether discovery has shown a scale for a resource such as `deployments`.
    pub fn has_scale(&self, resource: &str) -> bool {
        self.scalable().contains(resource)
    }

    /// Empties the cache, so that changes on the server are seen.
    pub fn reset(&self) {
        self.groups().clear();
    }

    /// The resources in all versions of a group, and the first failure. If one version fails, the
    /// others are still returned.
    async fn discover(&self, group: &str) -> Result<(Vec<Mapping>, Option<ApiError>), ApiError> {
        let mut mappings = Vec::new();
        let mut failure = None;
        for version in self.versions(group).await? {
            let path = path::group_version(group, &version);
            let asked = Asked {
                resource: "",
                name: "",
            };
            let list: ResourceList = match self.client.object(Call::get(&path, asked)).await {
                Ok(list) => list,
                Err(error) => {
                    // A version can disappear between the two calls; that is not a failure.
                    if !error.is_not_found() {
                        failure.get_or_insert(error);
                    }
                    continue;
                }
            };

            let scalable = list
                .resources
                .iter()
                .filter_map(|entry| entry.name.strip_suffix("/scale"));
            self.scalable().extend(scalable.map(str::to_owned));

            let resources = list
                .resources
                .into_iter()
                .filter(|entry| !entry.name.contains('/'));
            mappings.extend(resources.map(|entry| Mapping {
                group: group.to_owned(),
                version: version.clone(),
                resource: entry.name,
                kind: entry.kind,
            }));
        }

        Ok((mappings, failure))
    }

    async fn versions(&self, group: &str) -> Result<Vec<String>, ApiError> {
        if group.is_empty() {
            return Ok(vec!["v1".to_owned()]);
        }
        let found = discover_group(&self.client, group).await?;
        Ok(found.map_or_default(ApiGroup::into_versions))
    }

    fn scalable(&self) -> std::sync::MutexGuard<'_, BTreeSet<String>> {
        self.scalable.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn groups(&self) -> std::sync::MutexGuard<'_, BTreeMap<String, Arc<[Mapping]>>> {
        self.groups.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn of_kind(mappings: &[Mapping], kind: &str) -> Vec<Mapping> {
    mappings
        .iter()
        .filter(|mapping| is_kind(kind, &mapping.kind))
        .cloned()
        .collect()
}

#[derive(Deserialize)]
struct ResourceList {
    #[serde(default, deserialize_with = "nullable")]
    resources: Vec<Resource>,
}

#[derive(Deserialize)]
struct Resource {
    name: String,
    kind: String,
}

#[cfg(test)]
mod tests {
    use flyball_clock::Clock;
    use serde_json::json;

    use super::*;
    use crate::scripted::Scripted;

    fn cluster() -> (Scripted, RestMapper) {
        let server = Scripted::default();
        server.serve(
            "GET /apis/apps",
            json!({"versions": [{"version": "v1beta1"}, {"version": "v1"}], "preferredVersion": {"version": "v1"}}),
        );
        let deployments = json!({"resources": [
            {"name": "deployments", "kind": "Deployment"},
            {"name": "deployments/scale", "kind": "Scale"}]});
        server.serve("GET /apis/apps/v1", deployments.clone());
        server.serve("GET /apis/apps/v1beta1", deployments);
        let mapper = RestMapper::new(server.client(&Clock::starting_at(0)));
        (server, mapper)
    }

    #[tokio::test(start_paused = true)]
    async fn the_preferred_version_comes_first_and_discovery_is_remembered() {
        let (server, mapper) = cluster();
        for _ in 0..2 {
            let found = mapper.mappings("apps", "Deployment").await.expect("known");
            let versions: Vec<_> = found
                .iter()
                .map(|mapping| mapping.version.as_str())
                .collect();
            assert_eq!(versions, ["v1", "v1beta1"]);
        }
        assert_eq!(server.requests().len(), 3);
    }

    #[tokio::test(start_paused = true)]
    async fn a_kind_may_be_written_in_lower_case() {
        let (_, mapper) = cluster();
        let found = mapper.mappings("apps", "deployment").await.expect("known");
        assert_eq!(found[0].kind, "Deployment");
        for other in ["DEPLOYMENT", "deployments", "deployMent"] {
            assert!(mapper.mappings("apps", other).await.is_err(), "{other}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_deployment_config_of_the_core_group_is_found_where_openshift_serves_it() {
        let (server, mapper) = cluster();
        let error = mapper.mappings("", "DeploymentConfig").await;
        assert_eq!(
            error.expect_err("no OpenShift").to_string(),
            "no matches for kind \"DeploymentConfig\" in group \"\""
        );
        server.serve(
            "GET /apis/apps.openshift.io",
            json!({"versions": [{"version": "v1"}], "preferredVersion": null}),
        );
        let configs =
            json!({"resources": [{"name": "deploymentconfigs", "kind": "DeploymentConfig"}]});
        server.serve("GET /apis/apps.openshift.io/v1", configs);
        for kind in ["DeploymentConfig", "deploymentconfig"] {
            let found = mapper.mappings("", kind).await.expect("OpenShift");
            assert_eq!(
                found[0].group_resource(),
                "deploymentconfigs.apps.openshift.io"
            );
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_version_that_does_not_answer_hides_no_other_one() {
        let (server, mapper) = cluster();
        server.answer("GET /apis/apps/v1", 503, json!("down"));
        let found = mapper.mappings("apps", "Deployment").await.expect("known");
        assert_eq!(found[0].version, "v1beta1");
        server.serve("GET /apis/apps/v1beta1", json!({"resources": null}));
        mapper.reset();
        let error = mapper.mappings("apps", "Deployment").await;
        assert!(matches!(error, Err(MapError::Discovery(_))), "{error:?}");
    }

    #[tokio::test(start_paused = true)]
    async fn an_unknown_kind_is_looked_for_again_each_time() {
        let (server, mapper) = cluster();
        for _ in 0..2 {
            let error = mapper
                .mappings("apps", "Rocket")
                .await
                .expect_err("unknown");
            assert_eq!(
                error.to_string(),
                "no matches for kind \"Rocket\" in group \"apps\""
            );
        }
        assert_eq!(server.requests().len(), 6);
        let error = mapper
            .mappings("space", "Rocket")
            .await
            .expect_err("unknown");
        assert_eq!(
            error.to_string(),
            "no matches for kind \"Rocket\" in group \"space\""
        );
    }
}
