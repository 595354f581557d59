//! What was not read. An autoscaler is only healthy if every symptom could have been seen.

use std::collections::BTreeSet;

use flyball_api::pod::Pod;
use flyball_core::time::Instant;
use flyball_hpa::lower;

use super::Report;
use super::verdict::Claim;
use crate::evidence::usage;
use crate::input::bundle::Bundle;
use crate::input::question::{api, group};
use crate::input::served::Answer;
use crate::input::situation::Situation;
use crate::input::sources::Sources;
use crate::input::unanswered;
use crate::input::unread::{NotRead, WhyNotRead, request_for_target};

/// A place where a symptom would not have been seen.
enum BlindSpot {
    Target,
    Pods,
    ScaledObject,
    /// A metric of this API.
    Metric(&'static str),
    Usage,
    /// A resource such as `events`, whose request has failed.
    Failed(String),
}

/// Lists what the cluster did not return, and withholds a verdict that the facts don't support.
pub(super) fn add(report: &mut Report, bundle: &Bundle, situation: &Situation) {
    let apis = situation
        .served
        .forbidden
        .iter()
        .map(|api| NotRead::forbidden(group(api)));
    let unread: BTreeSet<_> = NotRead::in_bundle(bundle)
        .chain(apis)
        .chain(unanswered::apis(bundle, &situation.hpa))
        .collect();
    report
        .explanation
        .missing
        .extend(unread.iter().map(NotRead::to_string));
    report.unread = Vec::from_iter(unread);

    let Some(spot) = BlindSpot::find(&report.unread, bundle, situation) else {
        return;
    };

    let source = spot.source();
    let (short, missing) = spot.words();
    if report.grounds.is_calm() && report.unread.iter().all(|one| one.name != source) {
        report.explanation.missing.push(missing.to_owned());
    }
    report.revise(|grounds| grounds.blind_spot = Some(Claim::unknown(short)));
}

impl BlindSpot {
    fn find(unread: &[NotRead], bundle: &Bundle, situation: &Situation) -> Option<Self> {
        let is_unread = |spot: Self| unread.iter().any(|one| one.name == spot.source());
        let is_at_zero = !situation.around.lacks_targets
            && situation
                .scale
                .as_ref()
                .is_ok_and(|scale| scale.spec.replicas == 0);

        if request_for_target(bundle, &situation.hpa).is_some() {
            Some(Self::Target)
        } else if is_unread(Self::Pods)
            || situation.pods.is_empty() && !bundle.is_collected() && !is_at_zero
        {
            Some(Self::Pods)
        } else if is_unread(Self::ScaledObject) {
            Some(Self::ScaledObject)
        } else if let Some(api) = api_without_answer(bundle, situation) {
            Some(Self::Metric(api))
        } else if lacks_usage(situation) {
            Some(Self::Usage)
        } else {
            // A quota only limits what a step can promise, and hides no symptom.
            let mut failed = unread.iter().filter(|one| one.why == WhyNotRead::Failed);
            let failed = failed.find(|one| one.name != "resourcequotas")?;
            Some(Self::Failed(failed.name.clone()))
        }
    }

    /// The resource or API that would show it.
    fn source(&self) -> String {
        match self {
            Self::Target | Self::Pods => "pods".to_owned(),
            Self::ScaledObject => "scaledobjects".to_owned(),
            Self::Metric(api) => group(api),
            Self::Usage => group("resource"),
            Self::Failed(name) => name.clone(),
        }
    }

    /// The short finding, and what is not known.
    const fn words(&self) -> (&'static str, &'static str) {
        match self {
            Self::Target => (
                "its target was not read",
                "whether the pods are healthy: only the target says which they are",
            ),
            Self::Pods => (
                "its pods were not read",
                "whether the pods are healthy: they are only read from a cluster or a bundle",
            ),
            Self::ScaledObject => (
                "its ScaledObject was not read",
                "whether KEDA reports an error",
            ),
            Self::Metric(_) => (
                "its metrics were not read",
                "whether the metrics work now: the input has no answer of their API",
            ),
            Self::Failed(_) => (
                "not everything was read",
                "what the failed request would have shown",
            ),
            Self::Usage => (
                "the usage of pods is not known",
                "whether all pods are below their limits: their usage from metrics.k8s.io is missing",
            ),
        }
    }
}

/// The API of a metric whose present value was not read. Only the controller can read a MetricSource, which has a status of its own.
fn api_without_answer(bundle: &Bundle, situation: &Situation) -> Option<&'static str> {
    let hpa = &situation.hpa;
    let policy = lower::policy(hpa, &situation.controller.settings);
    let sources = Sources::new(bundle, situation);

    let mut metrics = hpa.spec.metrics.iter().zip(situation.answers(hpa, &policy));
    let (spec, _) = metrics.find(|(spec, answer)| {
        matches!(answer, Answer::InStatus(_) | Answer::Unknown) && sources.serving(spec).is_none()
    })?;
    Some(api(&spec.r#type))
}

/// Whether a pod with a limit has no usage, although it is old enough to have been measured.
fn lacks_usage(situation: &Situation) -> bool {
    let is_due = |pod: &&Pod| {
        let age = pod
            .status
            .start_time
            .map(|start| situation.now.since(Instant(start.millis())));
        age > Some(usage::AGE_MAX)
            && usage::is_ready(pod)
            && pod.metadata.deletion_timestamp.is_none()
    };
    let has_limit = |pod: &&Pod| {
        let mut all = usage::containers(pod)
            .map(|one| &one.resources)
            .chain(&pod.spec.resources);
        all.any(|one| one.limits.contains_key("cpu") || one.limits.contains_key("memory"))
    };

    let served = situation.served.resource.as_ref();
    let samples = served.map_or_default(|list| list.samples("cpu", None));
    situation
        .pods
        .iter()
        .filter(is_due)
        .filter(has_limit)
        .any(|pod| !samples.contains_key(pod.metadata.name.as_str()))
}
