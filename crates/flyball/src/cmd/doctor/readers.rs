//! The autoscalers for which `doctor` tries rules, and what each of their metrics would get.

use std::sync::atomic::{AtomicBool, Ordering};

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::keda;
use flyball_api::target::group;
use flyball_cluster::adapter::readers::target_pods;
use flyball_cluster::client::{Cluster, ClusterError};
use flyball_controller::metrics::rules::check::{RuleCheck, TargetPods, Verdict};
use flyball_explain::doctor::Finding;
use flyball_explain::input::export::messages::without_secrets;
use flyball_explain::input::unread::GET_PERMISSIONS;
use flyball_manifest::adapter::kinds::ObjectKind;
use flyball_series::source::request::{Request, Subject};
use flyball_series::source::{self, MetricSource};
use futures::stream::{self, StreamExt as _};
use serde::Deserialize as _;
use serde_json::Value;

use crate::exit::UsageError;
use crate::output;

/// **Bound:** the metrics that are tried at the same time.
const AT_ONCE: usize = 8;
/// The id of a finding about one metric of an autoscaler.
pub(super) const ID: &str = "adapter-metric";

#[derive(Default)]
pub(super) struct Readers<'c> {
    /// KEDA's HPAs are left out.
    autoscalers: Vec<HorizontalPodAutoscaler>,
    sources: Vec<MetricSource>,
    /// `None` if they are from files.
    cluster: Option<&'c Cluster>,
    /// Which autoscalers these are, as a sentence.
    scope: String,
    /// Whether a request for pods has failed.
    lacks_pods: AtomicBool,
}

impl<'c> Readers<'c> {
    pub(super) fn none() -> Self {
        Self {
            scope: "No HPA was tried, because no kubeconfig can be used. Give their files with -f."
                .to_owned(),
            ..Self::default()
        }
    }

    /// `namespace` is that of the objects that have none.
    pub(super) fn of_files(objects: &[Value], namespace: Option<&str>) -> Result<Self, UsageError> {
        let readers = Self::among(objects, namespace.unwrap_or("default"))?;
        let scope = format!(
            "HPAs in the files, without KEDA's: {}. Their pods were recognized by their names in Prometheus.",
            readers.autoscalers.len()
        );
        Ok(Self { scope, ..readers })
    }

    pub(super) fn of_cluster(
        objects: &[Value],
        cluster: &'c Cluster,
        namespace: Option<&str>,
    ) -> Result<Self, UsageError> {
        let readers = Self::among(objects, "")?;
        let count = readers.autoscalers.len();

        let scope = match namespace {
            Some(name) => format!(
                "HPAs in the namespace {name}, without KEDA's: {count}. -A tries all namespaces."
            ),
            None => format!("HPAs in all namespaces, without KEDA's: {count}."),
        };
        Ok(Self {
            cluster: Some(cluster),
            scope,
            ..readers
        })
    }

    fn among(objects: &[Value], namespace: &str) -> Result<Self, UsageError> {
        let mut readers = Self::default();

        for object in objects {
            if object["kind"] == source::KIND {
                readers.sources.extend(MetricSource::deserialize(object));
            } else if object["kind"] == "HorizontalPodAutoscaler"
                && keda::owner_of_object(object).is_none()
            {
                let unreadable = |error| {
                    UsageError(output::harmless(&format!(
                        "HPA {}: {error}",
                        object["metadata"]["name"]
                    )))
                };
                readers
                    .autoscalers
                    .push(HorizontalPodAutoscaler::deserialize(object).map_err(unreadable)?);
            }
        }

        let of_autoscalers = readers
            .autoscalers
            .iter_mut()
            .map(|one| &mut one.metadata.namespace);
        let of_sources = readers
            .sources
            .iter_mut()
            .map(|one| &mut one.metadata.namespace);
        for own in of_autoscalers
            .chain(of_sources)
            .filter(|own| own.is_empty())
        {
            namespace.clone_into(own);
        }
        Ok(readers)
    }

    pub(super) fn described_kinds(&self) -> impl Iterator<Item = ObjectKind> {
        let metrics = self.autoscalers.iter().flat_map(|hpa| &hpa.spec.metrics);
        let described = metrics.filter_map(|spec| Some(&spec.object.as_ref()?.described_object));
        described.map(|object| ObjectKind::usual(group(&object.api_version), &object.kind))
    }

    /// One for each custom or external metric, and then the scope.
    pub(super) async fn findings(&self, check: &RuleCheck) -> Vec<Finding> {
        let mut attempts = Vec::new();
        for hpa in &self.autoscalers {
            let requests = hpa
                .spec
                .metrics
                .iter()
                .filter_map(|spec| Request::of(spec, &hpa.metadata.namespace));
            attempts.extend(requests.map(|request| self.finding(check, hpa, request)));
        }

        let mut findings: Vec<_> = stream::iter(attempts).buffered(AT_ONCE).collect().await;
        if self.lacks_pods.load(Ordering::Relaxed) {
            findings.push(Finding::not_checked(format!(
                "Not every HPA was tried, because some pods can't be read; {GET_PERMISSIONS}."
            )));
        }
        findings.push(Finding {
            id: "scope",
            text: self.scope.clone(),
            next: None,
        });
        findings
    }

    async fn finding(
        &self,
        check: &RuleCheck,
        hpa: &HorizontalPodAutoscaler,
        request: Request<'_>,
    ) -> Finding {
        let metric = request.metric;
        let (id, text, next) = match self.verdict(check, hpa, &request).await {
            Verdict::Works(value) if request.subject == Subject::External => (
                ID,
                format!(
                    "would get {metric}: {value}, if podMetrics.serve.external is set or its API is switched to Flyball"
                ),
                None,
            ),
            Verdict::Works(value) => (ID, format!("would get {metric}: {value}"), None),
            Verdict::Doubtful(why) => (
                "autoscaler-unknown",
                format!("was not tried for {metric}: {}", without_secrets(&why)),
                None,
            ),
            Verdict::Fails(why) => (
                ID,
                format!("would get no value for {metric}: {}", without_secrets(&why)),
                Some("Correct the rule, the HPA's metric, or what Prometheus scrapes.".to_owned()),
            ),
        };

        let text = format!("{}/{} {text}.", request.namespace, hpa.metadata.name);
        Finding { id, text, next }
    }

    async fn verdict(
        &self,
        check: &RuleCheck,
        hpa: &HorizontalPodAutoscaler,
        request: &Request<'_>,
    ) -> Verdict {
        let mut sources = self
            .sources
            .iter()
            .filter(|one| one.metadata.namespace == request.namespace);
        if let Some(source) = sources.find(|one| request.position(one).is_some()) {
            return Verdict::Doubtful(format!(
                "MetricSource {} has a metric with this name, and sources come before rules",
                source.metadata.name
            ));
        }

        let pods = match self.cluster.filter(|_| request.subject == Subject::Pods) {
            None => TargetPods::OfTarget(hpa.spec.scale_target_ref.name.clone()),
            Some(cluster) => match target_pods(cluster, hpa).await {
                Ok(names) => TargetPods::Named(names),
                Err(why) => {
                    // An HPA without a target has no value to lose.
                    let has_target = !matches!(why, ClusterError::Missing(_));
                    self.lacks_pods.fetch_or(has_target, Ordering::Relaxed);
                    return Verdict::Doubtful(format!("its pods can't be read ({why})"));
                }
            },
        };
        check.request(request, pods).await
    }
}
