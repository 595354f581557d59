//! The controllers of a Helm release of Flyball, as their Deployments show them. The chart's hooks need this, because a rollback runs
//! the hooks of another revision than the one that is running.

use flyball_client::path::{collection, with_query};
use serde_json::Value;

use crate::client::{Cluster, ClusterError};

/// The arguments of a controller, split at each flag's `=`.
pub(crate) struct Arguments(Vec<String>);

impl Arguments {
    /// Those of each Deployment of `release` that has replicas. `home` is the namespace of the release.
    pub(crate) async fn of_release(
        cluster: &Cluster,
        home: &str,
        release: &str,
    ) -> Result<Vec<Self>, ClusterError> {
        let selector = format!("app.kubernetes.io/instance={release}");
        let path = with_query(
            collection("apps", "v1", home, "deployments"),
            &[("labelSelector", &selector)],
        );
        let list = cluster.read(&path).await?;

        let deployments = list["items"].as_array().into_iter().flatten();
        Ok(deployments
            .filter(|one| one["spec"]["replicas"] != 0)
            .map(Self::of)
            .collect())
    }

    fn of(deployment: &Value) -> Self {
        let args = deployment["spec"]["template"]["spec"]["containers"][0]["args"].as_array();
        let args = args.into_iter().flatten().filter_map(Value::as_str);
        Self(
            args.flat_map(|arg| arg.splitn(2, '='))
                .map(str::to_owned)
                .collect(),
        )
    }

    pub(crate) fn has(&self, flag: &str) -> bool {
        self.0.iter().any(|word| word == flag)
    }

    pub(crate) fn values(&self, flag: &str) -> Vec<&str> {
        let pairs = self.0.windows(2).filter(|pair| pair[0] == flag);
        pairs.flat_map(|pair| pair[1].split(',')).collect()
    }

    /// The namespaces that the controller watches; `None` stands for all.
    pub(crate) fn namespaces(&self) -> Vec<Option<&str>> {
        let namespaces = self.values("--namespaces");
        if namespaces.is_empty() {
            return vec![None];
        }
        namespaces.into_iter().map(Some).collect()
    }
}
