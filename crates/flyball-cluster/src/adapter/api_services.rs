//! The APIServices of a cluster: which Service is behind each metrics API.

use flyball_series::internal::Subject;
use serde_json::Value;

use crate::{Cluster, ClusterError};

pub(super) const PATH: &str = "/apis/apiregistration.k8s.io/v1/apiservices";
pub(super) const CUSTOM: &str = "custom.metrics.k8s.io";
pub(super) const EXTERNAL: &str = "external.metrics.k8s.io";
/// On an APIService that was switched to Flyball: the merge patch that undoes this.
pub(super) const SWITCH_BACK: &str = "metrics.flyball.dev/switch-back";

/// The API group in which autoscalers ask for a subject.
pub(crate) const fn group_of(subject: &Subject<'_>) -> &'static str {
    match subject {
        Subject::External => EXTERNAL,
        Subject::Pods | Subject::Object { .. } => CUSTOM,
    }
}

#[derive(Debug)]
pub(crate) struct ApiService(pub(super) Value);

impl ApiService {
    pub(crate) fn name(&self) -> &str {
        self.0["metadata"]["name"].as_str().unwrap_or_default()
    }

    pub(crate) fn group(&self) -> &str {
        self.0["spec"]["group"].as_str().unwrap_or_default()
    }

    pub(super) fn version(&self) -> &str {
        self.0["spec"]["version"].as_str().unwrap_or_default()
    }

    /// `NAMESPACE/NAME`.
    pub(crate) fn service(&self) -> String {
        let field = |name: &str| self.0["spec"]["service"][name].as_str().unwrap_or_default();
        format!("{}/{}", field("namespace"), field("name"))
    }

    /// Whether Flyball can serve its API.
    pub(super) fn is_replaceable(&self) -> bool {
        [CUSTOM, EXTERNAL].contains(&self.group())
    }

    pub(super) fn is_available(&self) -> bool {
        let mut conditions = self.0["status"]["conditions"]
            .as_array()
            .into_iter()
            .flatten();
        conditions.any(|one| one["type"] == "Available" && one["status"] == "True")
    }

    /// The fields that it had before it was switched to Flyball.
    pub(super) fn previous(&self) -> Option<Self> {
        let patch = self.0["metadata"]["annotations"][SWITCH_BACK].as_str()?;
        serde_json::from_str(patch).ok().map(Self)
    }

    pub(crate) fn previous_service(&self) -> Option<String> {
        Some(self.previous()?.service())
    }
}

#[derive(Debug, Default)]
pub(crate) struct ApiServices(Vec<ApiService>);

impl ApiServices {
    pub(crate) async fn read(cluster: &Cluster) -> Result<Self, ClusterError> {
        let list = cluster.read(PATH).await?;
        let items = list["items"].as_array().into_iter().flatten();
        Ok(Self(items.cloned().map(ApiService).collect()))
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &ApiService> {
        self.0.iter()
    }

    /// The version of a group that autoscalers read.
    pub(super) fn preferred(&self, group: &str) -> Option<&ApiService> {
        let versions = self.iter().filter(|api| api.group() == group);
        versions.max_by_key(|api| (api.0["spec"]["versionPriority"].as_i64(), api.version()))
    }

    /// Where Flyball serves the values that it would have in a group.
    pub(super) fn preview(&self, group: &str) -> Option<&ApiService> {
        self.preferred(&group.replace("k8s.io", "flyball.dev"))
    }

    /// One that has Flyball's Service and certificate authority, if Flyball serves a preview.
    pub(super) fn flyball(&self) -> Option<&ApiService> {
        self.preview(CUSTOM)
    }
}
