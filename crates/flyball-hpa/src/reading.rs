//! The reading of one metric: what an API answered, and the pods it is about, as the core reads them. Whoever gets the
//! answers, from a cluster, a file or a record, makes the readings here, so that all of them decide alike.

use std::sync::Arc;

use flyball_api::InputError;
use flyball_core::groups::{GroupRule, Groups};
use flyball_core::metric::{Aim, Metric};
use flyball_core::pod::PodFacts;
use flyball_core::policy::{Policy, Text};
use flyball_core::release::Change;
use flyball_core::safer::{SaferRule, container_present, extraneous_samples};
use flyball_core::snapshot::Reading;
use flyball_core::time::Instant;

use crate::metrics_list::{PodMetricsList, Samples};
use crate::pod::PodDetail;

/// The reading of one metric, owned.
#[derive(Clone, Debug)]
pub enum Gathered {
    /// One sample a pod.
    PerPod(Groups),
    /// One figure of an object, and the pods.
    Object(i64, Groups),
    /// The series of an external metric, and the pods.
    External(Vec<i64>, Groups),
    /// The metric's selector cannot be used.
    BadSelector(Text),
    /// There is no figure.
    Unavailable(Text),
}

impl Gathered {
    /// As a snapshot refers to it.
    pub fn as_reading(&self) -> Reading<'_> {
        match self {
            Self::PerPod(groups) => Reading::PerPod(groups),
            Self::Object(value, groups) => Reading::Object {
                value: *value,
                groups,
            },
            Self::External(values, groups) => Reading::External { values, groups },
            Self::BadSelector(text) => Reading::BadSelector(text.clone()),
            Self::Unavailable(text) => Reading::Unavailable(text.clone()),
        }
    }
}

/// The pods that a selector finds, sorted and summed for one metric; none if the metric does not read pods.
pub fn groups<'a>(
    metric: &Metric,
    policy: &Policy,
    pods: impl IntoIterator<Item = (&'a PodFacts, &'a PodDetail)>,
    samples: &Samples,
    now: Instant,
) -> Groups {
    let rule = GroupRule::new(metric, &policy.settings);
    if !needs_pods(metric) {
        return Groups::new(rule);
    }
    let release = policy.settings.release();
    if policy.settings.options.safer.is_empty() {
        let pods = pods.into_iter().map(|(facts, _)| facts);
        return Groups::fold(release, rule, pods, samples, now);
    }
    let (pods, samples) = apply_safer_rules(metric, policy, pods, samples);
    Groups::fold(release, rule, &pods, &samples, now)
}

/// The pods and samples that remain after the safer rules are applied.
fn apply_safer_rules<'a>(
    metric: &Metric,
    policy: &Policy,
    pods: impl IntoIterator<Item = (&'a PodFacts, &'a PodDetail)>,
    samples: &Samples,
) -> (Vec<PodFacts>, Samples) {
    let rules = policy.settings.options.safer;
    let mut kept = Vec::new();
    let mut samples = samples.clone();

    for (facts, detail) in pods {
        let is_foreign =
            rules.has(SaferRule::CountOwnedPodsOnly) && !detail.is_owned_by(&policy.target);
        let has_container = |name| container_present::has(&facts.requests, name);
        let lacks_container = rules.has(SaferRule::SkipPodsWithoutContainer)
            && !metric.container().is_none_or(|name| has_container(name));
        if is_foreign || lacks_container {
            samples.remove(&facts.name);
            continue;
        }

        let mut facts = facts.clone();
        if let Some(granted) = detail
            .granted
            .as_ref()
            .filter(|_| rules.has(SaferRule::DivideByGrantedRequest))
        {
            facts.requests = Arc::new(granted.clone());
        }
        kept.push(facts);
    }

    if rules.has(SaferRule::DropExtraneousSamples) {
        samples = extraneous_samples::of_pods(&samples, &kept);
    }

    (kept, samples)
}

/// A part of the error of [`container_error`], which is also that of Kubernetes.
pub const CONTAINER_NOT_IN_METRICS: &str = "not present in metrics for pod";

/// The container that every sample must have, if this release lets the metric fail otherwise.
pub fn required_container<'m>(metric: &'m Metric, policy: &Policy) -> Option<&'m str> {
    let is_strict = !(policy.settings.release()).has(Change::SampleWithoutContainer);
    metric.container().filter(|_| is_strict).map(AsRef::as_ref)
}

/// Why the metric fails, if a sample lacks its [`required_container`].
/// Upstream: metrics/client.go `getContainerMetrics`, 1.32.13.
pub fn container_error(metric: &Metric, policy: &Policy, list: &PodMetricsList) -> Option<Text> {
    let container = required_container(metric, policy)?;
    let namespace = &policy.target.namespace;
    let pod = list.without(container)?;
    let why = format!("container {container} {CONTAINER_NOT_IN_METRICS} {namespace}/{pod}");
    Some(format!("failed to get container metrics: {why}").into())
}

/// Whether a decision reads the pods themselves. An average of an external metric or of an object needs only their number,
/// which is in the scale.
pub fn needs_pods(metric: &Metric) -> bool {
    !(metric.is_external() || metric.is_object()) || matches!(metric.aim(), Aim::Value(_))
}

/// The group of an `apiVersion`; the error is upstream's text (apimachinery `schema.ParseGroupVersion`).
pub fn group_of(api_version: &str) -> Result<&str, InputError> {
    match api_version.split('/').collect::<Vec<_>>().as_slice() {
        [_] | ["", ""] => Ok(""),
        [group, _] => Ok(group),
        _ => Err(format!("unexpected GroupVersion string: {api_version}").into()),
    }
}
