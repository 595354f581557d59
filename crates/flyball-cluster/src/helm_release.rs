//! The controllers of a Helm release of Flyball, as their Deployments show them. The chart's hooks need this, because a rollback runs
//! the hooks of another revision than the one that is running. They also need to know who has created them.

use flyball_client::path::{collection, segment, with_query};
use flyball_hpa::writer::Writer;
use serde_json::Value;

use crate::client::{Cluster, ClusterError};

/// Who has created the Job of a hook. The output of `helm template` has these Jobs, too, and applying it starts them at once.
#[derive(Debug, PartialEq, Eq)]
pub enum JobCreator {
    /// Helm or Argo CD, which create it only for an uninstall or a rollback.
    Installer,
    /// kubectl, which knows no hooks.
    Kubectl,
    /// A tool with this field manager, which may be of either kind.
    Other(String),
}

impl JobCreator {
    /// That of the Job `name`.
    pub async fn of_job(
        cluster: &Cluster,
        namespace: &str,
        name: &str,
    ) -> Result<Self, ClusterError> {
        let jobs = collection("batch", "v1", namespace, "jobs");
        let job = cluster.read(&format!("{jobs}/{}", segment(name))).await?;
        Ok(Self::of(&job))
    }

    fn of(job: &Value) -> Self {
        let entries = job["metadata"]["managedFields"].as_array();
        let mut entries = entries.into_iter().flatten();
        let creation = entries.find(|one| one["fieldsV1"]["f:spec"]["f:template"].is_object());
        let manager = creation.and_then(|one| one["manager"].as_str());
        let manager = manager.unwrap_or("an unknown tool");

        match Writer::of(Some(manager)) {
            Writer::ArgoCd => Self::Installer,
            Writer::User => Self::Kubectl,
            // Helm's library takes the name of its program, such as Flux's helm-controller.
            _ if manager.contains("helm") => Self::Installer,
            _ => Self::Other(manager.to_owned()),
        }
    }
}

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

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_creator_of_a_job_is_the_manager_of_its_template() {
        for (manager, expected) in [
            ("helm", JobCreator::Installer),
            ("helm-controller", JobCreator::Installer),
            ("argocd-controller", JobCreator::Installer),
            ("kubectl-client-side-apply", JobCreator::Kubectl),
            (
                "kustomize-controller",
                JobCreator::Other("kustomize-controller".to_owned()),
            ),
        ] {
            let job = json!({"metadata": {"managedFields": [
                {"manager": "kubectl-label", "fieldsV1": {"f:metadata": {}}},
                {"manager": manager, "fieldsV1": {"f:spec": {"f:template": {}}}},
            ]}});

            assert_eq!(JobCreator::of(&job), expected);
        }
    }
}
