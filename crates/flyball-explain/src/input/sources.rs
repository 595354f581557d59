//! The MetricSources of a bundle, and which metrics of an autoscaler they serve. `flyball-series` has the rule for that.

use flyball_api::autoscaling::TWIN;
use flyball_api::autoscaling::v2::MetricSpec;
use flyball_series::source::{KIND, MetricSource, serving};
use serde::Deserialize as _;

use crate::input::bundle::Bundle;
use crate::input::served::{Absent, Answer, identifier};
use crate::input::situation::Situation;

/// The sources in the namespace of an autoscaler.
pub(crate) struct Sources<'a> {
    all: Vec<MetricSource>,
    situation: &'a Situation,
}

impl<'a> Sources<'a> {
    pub(crate) fn new(bundle: &Bundle, situation: &'a Situation) -> Self {
        let namespace = &situation.hpa.metadata.namespace;
        let found = bundle.in_namespace(KIND, namespace, None).into_iter();
        let all = found.filter_map(|object| {
            let mut source = MetricSource::deserialize(object).ok()?;
            source.metadata.namespace.clone_from(namespace);
            Some(source)
        });
        Self {
            all: all.collect(),
            situation,
        }
    }

    /// The source that serves a metric for the pods of the autoscaler.
    pub(crate) fn serving(&self, spec: &MetricSpec) -> Option<&MetricSource> {
        let namespace = &self.situation.hpa.metadata.namespace;
        let pods = &self.situation.pods;
        if pods.is_empty() {
            return self.naming(spec);
        }
        let mut labels = pods.iter().map(|pod| &pod.metadata.labels);
        let found = labels.find_map(|labels| serving(&self.all, namespace, spec, Some(labels)));
        found.map(|(source, _)| source)
    }

    /// A source that has the metric, whichever pods it selects.
    pub(crate) fn naming(&self, spec: &MetricSpec) -> Option<&MetricSource> {
        let namespace = &self.situation.hpa.metadata.namespace;
        serving(&self.all, namespace, spec, None).map(|(source, _)| source)
    }
}

/// Flyball's controller reads a source without a metrics API. So an API that lacks such a metric says nothing about it, and the
/// values of the last sync count. For a twin they also count if an adapter has a metric of the same name.
pub(crate) fn trust_status(bundle: &Bundle, situation: &mut Situation) {
    let sources = Sources::new(bundle, situation);
    if sources.all.is_empty() {
        return;
    }

    let hpa = &situation.hpa;
    let policy = flyball_hpa::lower::policy(hpa, &situation.controller.settings);
    let answers = situation.answers(hpa, &policy);
    let is_direct = hpa.spec.metrics.iter().zip(answers).any(|(spec, answer)| {
        matches!(answer, Answer::Unavailable(_)) && sources.serving(spec).is_some()
    });

    let is_read = |spec: &&MetricSpec| {
        let source = sources.serving(spec).filter(|_| hpa.api_version == TWIN);
        source.is_some_and(|source| source.status.observed_generation > 0)
    };
    let read = hpa
        .spec
        .metrics
        .iter()
        .filter(is_read)
        .filter_map(identifier);
    let read: Vec<_> = read.map(|metric| metric.name.clone()).collect();

    let served = &mut situation.served;
    served.custom.retain(|list| !read.contains(&list.metric));
    served.external.retain(|list| !read.contains(&list.metric));
    if is_direct || !read.is_empty() {
        situation.served.absent = Absent::NotAsked;
    }
}
