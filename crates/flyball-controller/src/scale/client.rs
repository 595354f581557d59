//! Reads and writes the scale subresource of any resource, custom ones included.
//!
//! Source: client-go scale/client.go, v0.37.2.

mod forms;

use flyball_api::scale::Scale;
use flyball_client::api_client::{ApiClient, Call};
use flyball_client::api_error::{ApiError, Asked};
use flyball_client::path;
use flyball_client::rest_mapper::Mapping;
use http::Method;

use crate::scale::watched::WatchedScales;
use crate::scale::write_records::WriteRecords;
use forms::AnyForm;

/// The object whose scale to read or write.
#[derive(Clone, Copy, Debug)]
pub struct ScaleTarget<'a> {
    /// Its resource, with the API version to use.
    pub mapping: &'a Mapping,
    /// Its namespace.
    pub namespace: &'a str,
    /// Its name.
    pub name: &'a str,
}

impl ScaleTarget<'_> {
    fn path(&self) -> String {
        let Mapping {
            group,
            version,
            resource,
            ..
        } = self.mapping;
        let collection = path::collection(group, version, self.namespace, resource);
        format!("{collection}/{}/scale", path::segment(self.name))
    }
}

/// The client.
#[derive(Clone, Debug)]
pub struct ScaleClient {
    pub(super) client: ApiClient,
    watched: WatchedScales,
    pub(crate) writes: WriteRecords,
}

impl ScaleClient {
    /// A client that shares the rate limit of `client`.
    pub fn new(client: ApiClient) -> Self {
        Self {
            client,
            watched: WatchedScales::default(),
            writes: WriteRecords::default(),
        }
    }

    /// The scales that are known without a request.
    pub(crate) fn watched(&self) -> &WatchedScales {
        &self.watched
    }

    /// Reads a Scale.
    pub async fn get(&self, target: ScaleTarget<'_>) -> Result<Scale, ApiError> {
        let path = target.path();
        let asked = Asked {
            resource: &target.mapping.resource,
            name: target.name,
        };
        let AnyForm(scale) = self.client.object(Call::get(&path, asked)).await?;
        let version = &scale.metadata.resource_version;
        self.watched
            .was_read(target.mapping, target.namespace, version);
        Ok(scale)
    }

    /// Writes a Scale; fails if its resourceVersion is not the current one.
    pub async fn put(&self, target: ScaleTarget<'_>, scale: &Scale) -> Result<(), ApiError> {
        self.put_while(target, scale, || true).await.map(drop)
    }

    /// Writes a Scale, unless `is_wanted` is false before an attempt. Returns whether the Scale was
    /// written.
    pub(crate) async fn put_while(
        &self,
        target: ScaleTarget<'_>,
        scale: &Scale,
        is_wanted: impl Fn() -> bool,
    ) -> Result<bool, ApiError> {
        let path = target.path();
        let asked = Asked {
            resource: &target.mapping.resource,
            name: target.name,
        };
        let body = Some(("application/json", forms::encode(scale)));
        let call = Call {
            method: Method::PUT,
            path: &path,
            asked,
            body,
        };
        Ok(self.client.call_while(call, is_wanted).await?.is_some())
    }

    /// Asks whether the server would accept [`Self::put`]. Nothing is stored.
    pub(crate) async fn dry_run(
        &self,
        target: ScaleTarget<'_>,
        scale: &Scale,
    ) -> Result<(), ApiError> {
        let call = Call {
            method: Method::PUT,
            path: &format!("{}?dryRun=All", target.path()),
            asked: Asked {
                resource: &target.mapping.resource,
                name: target.name,
            },
            body: Some(("application/json", forms::encode(scale))),
        };
        self.client.call(call).await.map(drop)
    }
}

#[cfg(test)]
mod tests {
    use flyball_client::rest_mapper::RestMapper;
    use flyball_client::scripted::{Scripted, failure};
    use flyball_clock::Clock;
    use serde_json::json;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_scale_is_read_and_written_back_with_its_version() {
        let server = Scripted::default();
        let client = ScaleClient::new(server.client(&Clock::starting_at(0)));
        let mapping = Mapping {
            group: "apps".to_owned(),
            version: "v1".to_owned(),
            resource: "deployments".to_owned(),
            kind: "Deployment".to_owned(),
        };
        let target = ScaleTarget {
            mapping: &mapping,
            namespace: "shop",
            name: "web",
        };
        let path = "/apis/apps/v1/namespaces/shop/deployments/web/scale";
        let scale = json!({"metadata": {"resourceVersion": "7"}, "status": {"replicas": 2, "selector": "app=web"}});
        server.serve(&format!("GET {path}"), scale);
        let mut scale = client.get(target).await.expect("served");
        assert_eq!(
            (scale.spec.replicas, scale.status.selector.as_str()),
            (0, "app=web")
        );
        scale.spec.replicas = 5;
        server.answer(
            &format!("PUT {path}"),
            409,
            failure(409, "Conflict", "the object has been modified"),
        );
        assert!(
            client
                .put(target, &scale)
                .await
                .expect_err("refused")
                .is_conflict()
        );
        let sent = server.bodies();
        assert_eq!(sent[0]["spec"]["replicas"], 5);
        assert_eq!(sent[0]["metadata"]["resourceVersion"], "7");
    }

    #[tokio::test(start_paused = true)]
    async fn a_deployment_config_is_scaled_in_the_old_form() {
        let server = Scripted::default();
        let client = ScaleClient::new(server.client(&Clock::starting_at(0)));
        let mapping = Mapping {
            group: "apps.openshift.io".to_owned(),
            version: "v1".to_owned(),
            resource: "deploymentconfigs".to_owned(),
            kind: "DeploymentConfig".to_owned(),
        };
        let target = ScaleTarget {
            mapping: &mapping,
            namespace: "shop",
            name: "web",
        };
        let path = "/apis/apps.openshift.io/v1/namespaces/shop/deploymentconfigs/web/scale";
        let old = json!({
            "kind": "Scale", "apiVersion": "extensions/v1beta1", "metadata": {"name": "web"}, "spec": {"replicas": 2},
            "status": {"replicas": 2, "selector": {"name": "web"}, "targetSelector": "name=web"},
        });
        server.serve(&format!("GET {path}"), old.clone());
        server.serve(&format!("PUT {path}"), old.clone());
        let mut scale = client.get(target).await.expect("served");
        assert_eq!(scale.status.selector, "name=web");
        scale.spec.replicas = 5;
        client.put(target, &scale).await.expect("accepted");
        let mut written = old;
        written["spec"]["replicas"] = json!(5);
        assert_eq!(server.bodies(), [written]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_custom_resource_is_found_by_discovery_and_scaled_as_any_other() {
        let server = Scripted::default();
        server.serve(
            "GET /apis/example.com",
            json!({"versions": [{"version": "v1alpha1"}], "preferredVersion": {"version": "v1alpha1"}}),
        );
        let rockets = json!({"resources": [
            {"name": "rockets", "kind": "Rocket"},
            {"name": "rockets/scale", "kind": "Scale"}]});
        server.serve("GET /apis/example.com/v1alpha1", rockets);
        let path = "/apis/example.com/v1alpha1/namespaces/shop/rockets/web/scale";
        let scale =
            json!({"spec": {"replicas": 3}, "status": {"replicas": 3, "selector": "app=web"}});
        server.serve(&format!("GET {path}"), scale.clone());
        server.serve(&format!("PUT {path}"), scale);
        let client = server.client(&Clock::starting_at(0));
        let mapper = RestMapper::new(client.clone());
        let found = mapper
            .mappings("example.com", "Rocket")
            .await
            .expect("known");
        let target = ScaleTarget {
            mapping: &found[0],
            namespace: "shop",
            name: "web",
        };
        let scales = ScaleClient::new(client);
        let mut scale = scales.get(target).await.expect("served");
        assert_eq!(scale.spec.replicas, 3);
        scale.spec.replicas = 4;
        scales.put(target, &scale).await.expect("accepted");
        assert_eq!(server.bodies()[0]["spec"]["replicas"], 4);
    }
}
