//! A decision by metric: the steps of the core put beside the objects they are about. Every sentence is made from this.
//!
//! It only looks numbers up. A number that the core has not recorded must not be computed here.

use std::collections::BTreeMap;

use flyball_api::autoscaling::v2::MetricSpec;
use flyball_api::pod::Pod;
use flyball_core::behavior::bounds::Limited;
use flyball_core::behavior::stabilize::Stabilized;
use flyball_core::failure::Failure;
use flyball_core::groups::Class;
use flyball_core::metric::{Aim, Metric, Source};
use flyball_core::needs::Needs;
use flyball_core::pod::{PodFacts, ReadyState, Sample};
use flyball_core::ratio::Band;
use flyball_core::step::{Hold, Measure, PodCounts, Step};
use flyball_core::time::{Instant, Span};

use crate::input::inputs::{Inputs, Verdict};
use crate::input::served::Answer;
use crate::input::situation::{Memory, Situation};
use crate::words::Unit;

/// After this time a pod has been measured, and a sync has seen that.
const STEADY: Span = Span::seconds(120);

/// A situation, the decision on it, and what the decision looked at.
pub(crate) struct View<'a> {
    pub(crate) situation: &'a Situation,
    pub(crate) inputs: &'a Inputs,
    pub(crate) verdict: &'a Verdict,
    pub(crate) metrics: Vec<MetricView<'a>>,
    pub(crate) needs: Option<Needs>,
    /// The metric whose proposal counts.
    pub(crate) winner: Option<usize>,
    /// The largest proposal; below zero reads as zero.
    pub(crate) recommended: Option<i32>,
    pub(crate) stabilized: Option<Stabilized>,
    pub(crate) limited: Option<Limited>,
    /// The smallest and the largest size, if earlier syncs that are not known decide between them.
    pub(crate) range: Option<(i32, i32)>,
    pub(crate) is_history_known: bool,
}

/// One metric in the decision.
pub(crate) struct MetricView<'a> {
    pub(crate) index: usize,
    pub(crate) spec: &'a MetricSpec,
    pub(crate) metric: &'a Metric,
    pub(crate) answer: Answer,
    pub(crate) counts: Option<PodCounts>,
    /// The first comparison with the target.
    pub(crate) first: Option<Measure>,
    pub(crate) band: Option<Band>,
    pub(crate) refill: Option<Refill>,
    /// What the metric asks for.
    pub(crate) replicas: Option<i32>,
    /// The same before it was rounded up.
    pub(crate) exact: Option<f64>,
    pub(crate) hold: Option<Hold>,
    pub(crate) failure: Option<&'a Failure>,
    /// What each pod counts as, in the order of the situation; empty if the metric reads no samples of pods.
    pub(crate) classes: Vec<Class>,
}

/// The second comparison, with the pods that the first one left out.
#[derive(Clone, Copy)]
pub(crate) struct Refill {
    pub(crate) missing: i64,
    pub(crate) unready: i64,
    pub(crate) measure: Measure,
}

impl<'a> View<'a> {
    pub(crate) fn new(situation: &'a Situation, inputs: &'a Inputs, verdict: &'a Verdict) -> Self {
        let facts: Vec<_> = situation.facts().collect();
        let answers = situation.answers(&situation.hpa, &inputs.policy);
        let specs = situation.hpa.spec.metrics.iter();
        let metrics = specs.zip(&inputs.policy.metrics).zip(answers).enumerate();
        let metrics = metrics.map(|(index, ((spec, metric), answer))| MetricView {
            classes: inputs.classes(metric, &answer, &facts),
            index,
            spec,
            metric,
            answer,
            counts: None,
            first: None,
            band: None,
            refill: None,
            replicas: None,
            exact: None,
            hold: None,
            failure: None,
        });

        let mut view = Self {
            situation,
            inputs,
            verdict,
            metrics: metrics.collect(),
            needs: None,
            winner: None,
            recommended: None,
            stabilized: None,
            limited: None,
            range: None,
            is_history_known: matches!(situation.memory, Memory::Known(_)),
        };

        for step in &verdict.steps {
            view.take(step);
        }
        view
    }

    fn take(&mut self, step: &'a Step) {
        match step {
            Step::Needs(needs) => self.needs = Some(*needs),
            Step::Recommended { replicas, metric } => {
                self.recommended = Some((*replicas).max(0));
                let same = |view: &&MetricView<'_>| {
                    metric.as_ref().is_some_and(|one| **one == *view.metric)
                };
                self.winner = self.metrics.iter().find(same).map(|view| view.index);
            }
            Step::Stabilized { stabilized, .. } => self.stabilized = Some(*stabilized),
            Step::Limited { limited, .. } => self.limited = Some(*limited),
            Step::Sorted { metric, .. }
            | Step::Ratio { metric, .. }
            | Step::Refilled { metric, .. }
            | Step::Proposed { metric, .. }
            | Step::Failed { metric, .. } => {
                if let Some(view) = self.metrics.get_mut(*metric) {
                    view.take(step);
                }
            }
            _ => {}
        }
    }

    /// Name of the autoscaler.
    pub(crate) fn name(&self) -> &str {
        &self.situation.hpa.metadata.name
    }

    pub(crate) fn from(&self) -> i32 {
        self.verdict.from.unwrap_or_default()
    }

    pub(crate) fn to(&self) -> i32 {
        self.verdict.to.unwrap_or_default()
    }

    pub(crate) fn hold(&self) -> Option<Hold> {
        self.verdict.outcome.hold
    }

    pub(crate) fn winner(&self) -> Option<&MetricView<'a>> {
        self.metrics.get(self.winner?)
    }

    /// The first metric of CPU with a target in percent.
    pub(crate) fn cpu_utilization(&self) -> Option<&MetricView<'a>> {
        self.metrics
            .iter()
            .find(|metric| metric.unit() == Unit::Cpu && metric.is_utilization())
    }

    pub(crate) fn has_behavior(&self) -> bool {
        self.inputs.policy.behavior.is_some()
    }

    /// Whether the values are those of pods. If they are from the status, requests and samples are placeholders.
    pub(crate) fn knows_pods(&self) -> bool {
        let mut answers = self.metrics.iter().map(|metric| &metric.answer);
        !answers.any(|answer| matches!(answer, Answer::InStatus(_)))
    }

    /// Whether the history is the controller's. If not, its sizes and times are placeholders.
    pub(crate) const fn knows_history(&self) -> bool {
        self.is_history_known
    }

    /// Whether the time of the decision is known. A status doesn't say when it was written.
    pub(crate) fn knows_time(&self) -> bool {
        self.is_history_known || self.metrics.iter().any(|metric| metric.oldest().is_some())
    }

    /// Whether the pods are exactly the replicas, and each counts for each metric.
    pub(crate) fn do_all_pods_count(&self) -> bool {
        let pods = &self.situation.pods;
        let from = self.from();
        let mut classes = self.metrics.iter().flat_map(|metric| &metric.classes);
        let is_ready = |pod: PodFacts| pod.ready.is_some_and(|one| one.state == ReadyState::True);
        from > 0
            && pods.len() == from as usize
            && self
                .inputs
                .scale
                .as_ref()
                .is_ok_and(|one| one.status == from)
            && classes.all(|class| *class == Class::Counted)
            && self.situation.facts().all(is_ready)
    }

    /// Whether that has been so since before the last sync.
    pub(crate) fn are_pods_steady(&self) -> bool {
        let is_steady = |pod: PodFacts| pod.ready.is_some_and(|one| self.age(one.since) > STEADY);
        let scaled = self.situation.hpa.status.last_scale_time;
        self.do_all_pods_count()
            && scaled.is_none_or(|time| self.age(Instant(time.millis())) > STEADY)
            && self.situation.facts().all(is_steady)
    }

    /// How long before this sync something was.
    pub(crate) fn age(&self, at: Instant) -> Span {
        self.inputs.now.since(at)
    }

    /// The names of the metrics that the API of this type of metric serves.
    pub(crate) fn served_names(&self, type_name: &str) -> Vec<&str> {
        self.situation.served.names(type_name)
    }

    /// The pods that want another request for the resource of this metric than they were granted.
    pub(crate) fn pods_being_resized(&self, metric: &MetricView<'_>) -> Vec<&'a Pod> {
        let resource = metric.metric_name();
        let differs = |pod: &&Pod| {
            pod.status.container_statuses.iter().any(|status| {
                let granted = status
                    .resources
                    .as_ref()
                    .and_then(|one| one.requests.get(resource));
                let wanted = pod
                    .spec
                    .containers
                    .iter()
                    .find(|one| one.name == status.name);
                let wanted = wanted.and_then(|one| one.resources.requests.get(resource));
                granted
                    .zip(wanted)
                    .is_some_and(|(granted, wanted)| granted.milli_value() != wanted.milli_value())
            })
        };

        let pods = self
            .situation
            .pods
            .iter()
            .filter(|_| metric.is_utilization());
        pods.filter(differs).collect()
    }

    /// The pods that count as `class` for a metric.
    pub(crate) fn pods_of(&self, metric: &MetricView<'_>, class: Class) -> Vec<&'a Pod> {
        let pods = self.situation.pods.iter().zip(&metric.classes);
        pods.filter(|(_, one)| **one == class)
            .map(|(pod, _)| pod)
            .collect()
    }
}

impl<'a> MetricView<'a> {
    fn take(&mut self, step: &'a Step) {
        match step {
            Step::Sorted { pods, .. } => self.counts = Some(*pods),
            Step::Ratio { measure, band, .. } => {
                self.first = Some(*measure);
                self.band = Some(*band);
            }
            Step::Refilled {
                missing,
                unready,
                measure,
                ..
            } => {
                self.refill = Some(Refill {
                    missing: *missing,
                    unready: *unready,
                    measure: *measure,
                });
            }
            Step::Proposed {
                replicas,
                exact,
                hold,
                ..
            } => (self.replicas, self.exact, self.hold) = (Some(*replicas), *exact, *hold),
            Step::Failed { failure, .. } => self.failure = Some(&failure.failure),
            _ => {}
        }
    }

    /// The short name: `cpu`, `cpu of container app`, `hits of Ingress/front`.
    pub(crate) fn name(&self) -> String {
        name(self.metric)
    }

    /// The name that its API knows it by.
    pub(crate) fn metric_name(&self) -> &str {
        metric_name(self.metric)
    }

    /// The ratio that the first comparison gave.
    pub(crate) fn ratio(&self) -> Option<f64> {
        self.first.map(|measure| measure.ratio)
    }

    /// The same, if it is above 1 by more than the tolerance.
    pub(crate) fn ratio_above_target(&self) -> Option<f64> {
        let ratio = self.ratio().filter(|ratio| ratio.is_finite())?;
        (ratio > 1.0 && !self.band?.contains(ratio)).then_some(ratio)
    }

    /// The last ratio, which the proposal is made of.
    pub(crate) fn last(&self) -> Option<Measure> {
        self.refill.map(|refill| refill.measure).or(self.first)
    }

    pub(crate) fn is_utilization(&self) -> bool {
        matches!(self.metric.aim(), Aim::Utilization(_))
    }

    /// What the figures count.
    pub(crate) fn unit(&self) -> Unit {
        unit(self.metric)
    }

    /// The samples of the pods, if the metric has any.
    pub(crate) fn samples(&self) -> Option<&BTreeMap<std::sync::Arc<str>, Sample>> {
        match &self.answer {
            Answer::PerPod(samples) => Some(samples),
            _ => None,
        }
    }

    /// When the oldest figure that counts was measured.
    pub(crate) fn oldest(&self) -> Option<Instant> {
        let oldest = match &self.answer {
            Answer::PerPod(samples) => samples.values().map(|sample| sample.timestamp).min(),
            Answer::Object(_, at) => *at,
            Answer::External(series) => series.iter().filter_map(|one| one.at).min(),
            _ => None,
        };
        oldest.filter(|at| *at > Instant::GO_ZERO)
    }

    /// The path of the metric's target in the autoscaler, such as `spec.metrics[0].resource.target`.
    pub(crate) fn target_path(&self) -> String {
        let source = match self.metric.source {
            Source::Object { .. } => "object",
            Source::Pods { .. } => "pods",
            Source::Resource { .. } => "resource",
            Source::ContainerResource { .. } => "containerResource",
            Source::External { .. } => "external",
            Source::Unknown { .. } => return format!("spec.metrics[{}].type", self.index),
        };
        format!("spec.metrics[{}].{source}.target", self.index)
    }
}

/// The short name of a metric: `cpu`, `cpu of container app`, `hits of Ingress/front`.
pub(crate) fn name(metric: &Metric) -> String {
    match (&metric.source, metric_name(metric)) {
        (Source::Unknown { .. }, kind) => format!("a metric of type {kind:?}"),
        // Tables of kubectl don't name every metric.
        (_, "") => "the metric".to_owned(),
        (Source::ContainerResource { container, .. }, name) => {
            format!("{name} of container {container}")
        }
        (Source::Object { kind, object, .. }, name) => format!("{name} of {kind}/{object}"),
        (_, name) => name.to_owned(),
    }
}

/// The name that its API knows a metric by.
pub(crate) fn metric_name(metric: &Metric) -> &str {
    match &metric.source {
        Source::Resource { resource } | Source::ContainerResource { resource, .. } => resource,
        Source::Pods { name } | Source::External { name, .. } | Source::Object { name, .. } => name,
        Source::Unknown { kind } => kind,
    }
}

/// How the figures of a metric are printed. A target such as `600Mi` shows that they are bytes, whatever the metric is.
pub(crate) fn printed_unit(metric: &Metric) -> Unit {
    const MEBIBYTE_MILLI: i64 = 1000 << 20;

    match metric.aim() {
        Aim::AverageValue(target) | Aim::Value(target)
            if target > 0 && target % MEBIBYTE_MILLI == 0 =>
        {
            Unit::Memory
        }
        _ => unit(metric),
    }
}

/// What the figures of a metric count.
pub(crate) fn unit(metric: &Metric) -> Unit {
    match metric.resource().map(AsRef::as_ref) {
        Some("cpu") => Unit::Cpu,
        Some("memory") => Unit::Memory,
        _ => Unit::Plain,
    }
}
