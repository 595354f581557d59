//! The APIServices of a cluster: which Service is behind each metrics API.

use flyball_api::time::Time;
use flyball_explain::input::api_service::is_of_flyball;
use flyball_explain::input::unanswered::is_unavailable;
use flyball_series::source::request::Subject;
use serde_json::Value;

use crate::client::{Cluster, ClusterError};

pub(crate) const PATH: &str = "/apis/apiregistration.k8s.io/v1/apiservices";
pub(super) const CUSTOM: &str = "custom.metrics.k8s.io";
pub(super) const EXTERNAL: &str = "external.metrics.k8s.io";
/// That of an APIService that names none.
pub(super) const DEFAULT_PORT: u64 = 443;
/// On an APIService that was switched to Flyball: the merge patch that undoes this.
pub(super) const SWITCH_BACK: &str = "metrics.flyball.dev/switch-back";
/// The aggregator checks a new APIService within this time.
const FIRST_CHECK_MS: i64 = 10_000;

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

    /// That of its Service.
    pub(super) fn port(&self) -> u64 {
        self.0["spec"]["service"]["port"]
            .as_u64()
            .unwrap_or(DEFAULT_PORT)
    }

    /// What has installed it and would remove it, if its metadata says that: a Helm release, an application of Argo CD, or labelled manifests.
    pub(super) fn owner(&self) -> Option<[&str; 2]> {
        let annotation = |key: &str| self.0["metadata"]["annotations"][key].as_str();
        let label = |key: &str| self.0["metadata"]["labels"][key].as_str();

        let of_helm = annotation("meta.helm.sh/release-name").map(|name| {
            [
                name,
                annotation("meta.helm.sh/release-namespace").unwrap_or_default(),
            ]
        });
        let of_argo_cd = || {
            Some([
                annotation("argocd.argoproj.io/tracking-id")?
                    .split_once(':')?
                    .0,
                "",
            ])
        };
        let of_manifests = || Some([label("app.kubernetes.io/name")?, ""]);
        of_helm.or_else(of_argo_cd).or_else(of_manifests)
    }

    /// Whether Flyball can serve its API.
    pub(super) fn is_replaceable(&self) -> bool {
        [CUSTOM, EXTERNAL].contains(&self.group())
    }

    fn availability(&self) -> &Value {
        let mut conditions = self.0["status"]["conditions"]
            .as_array()
            .into_iter()
            .flatten();
        conditions
            .find(|one| one["type"] == "Available")
            .unwrap_or(&Value::Null)
    }

    pub(super) fn is_available(&self) -> bool {
        self.availability()["status"] == "True"
    }

    pub(crate) fn is_down(&self) -> bool {
        is_unavailable(&self.0)
    }

    /// Whether it has been unavailable since it was created. The condition's time only changes with its status.
    /// `deploy/chart/templates/serving-check.yaml` has the same rule.
    pub(crate) fn has_never_served(&self) -> bool {
        let millis = |time: &Value| Some(Time::parse(time.as_str()?).ok()?.millis());
        let created = millis(&self.0["metadata"]["creationTimestamp"]);
        let changed = millis(&self.availability()["lastTransitionTime"]);

        !self.is_available()
            && changed
                .zip(created)
                .is_some_and(|(changed, created)| changed - created <= FIRST_CHECK_MS)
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
    pub(crate) fn preferred(&self, group: &str) -> Option<&ApiService> {
        let versions = self.iter().filter(|api| api.group() == group);
        versions.max_by_key(|api| (api.0["spec"]["versionPriority"].as_i64(), api.version()))
    }

    /// Where Flyball serves the values that it would have in a group.
    pub(super) fn preview(&self, group: &str) -> Option<&ApiService> {
        self.preferred(&group.replace("k8s.io", "flyball.dev"))
    }

    /// One that has Flyball's Service and certificate authority, if Flyball's chart has registered any.
    pub(super) fn of_flyball(&self) -> Option<&ApiService> {
        let is_of_chart = |api: &&ApiService| api.group() == CUSTOM && is_of_flyball(&api.0);
        self.preview(CUSTOM)
            .or_else(|| self.iter().find(is_of_chart))
    }
}
