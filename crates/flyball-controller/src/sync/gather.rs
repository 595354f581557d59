//! Reads everything that a decision needs: the scale, the pods, the metrics.
//!
//! Source: pkg/controller/podautoscaler/horizontal.go (reconcileAutoscaler, scaleForResourceMappings,
//! validateAndParseSelector, computeStatusFor*Metric) and replica_calculator.go, v1.37.2: what is read, and in which order.

use std::time::Duration;

use flyball_api::autoscaling::v2::{
    CrossVersionObjectReference, HorizontalPodAutoscaler, MetricIdentifier, MetricSpec,
};
use flyball_api::scale::Scale;
use flyball_api::selector::{LabelSelector, Selector};
use flyball_client::rest_mapper::{Mapping, RestMapper};
use flyball_clock::Clock;
use flyball_core::failure::{ComputeError, ScaleProblem};
use flyball_core::groups::Groups;
use flyball_core::metric::{Aim, Metric};
use flyball_core::policy::{Policy, Text};
use flyball_core::time::Instant;
use flyball_hpa::metrics_list::Samples;
use flyball_hpa::reading;
use flyball_hpa::reading::Gathered;
use flyball_series::source::request::{Request, Subject};

use crate::cache::hpa_cache::{Records, key_of};
use crate::cache::pod_index::SharedPodIndex;
use crate::metrics::apis::{Described, MetricsClient, MetricsError, Query};
use crate::metrics::rules::values::RuleValues;
use crate::metrics::sources::{KeptValues, Sources};
use crate::scale::client::{ScaleClient, ScaleTarget};
use crate::schedule::adapter_budget::reads::metric_id;
use crate::schedule::lanes::{self, Backend, MetricsApi};
use crate::sync::all_metrics::read_all;

pub(crate) use flyball_hpa::reading::{group_of, needs_pods};

/// How many HPAs a search for ambiguous selectors looks for; two are enough.
const AMBIGUOUS_FROM: usize = 2;

/// The clients that read. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Gatherer {
    /// Maps kinds to resources.
    pub mapper: RestMapper,
    /// Scales.
    pub scales: ScaleClient,
    /// Metrics.
    pub metrics: MetricsClient,
    /// The pods in the cache.
    pub pods: SharedPodIndex,
    /// The selectors of all HPAs.
    pub records: Records,
    /// For the age of samples.
    pub clock: Clock,
}

/// A scale, and the resource it was read from.
#[derive(Clone, Debug)]
pub struct FoundScale {
    /// The resource to write it to.
    pub mapping: Mapping,
    /// The scale.
    pub scale: Scale,
}

/// One metric, and how long reading it took.
#[derive(Clone, Debug)]
pub struct TimedReading {
    /// The reading.
    pub gathered: Gathered,
    /// The time from request to result.
    pub took: Duration,
}

/// Why the first metric without a value has none.
pub(crate) fn first_failure(readings: &[TimedReading]) -> Option<&Text> {
    readings.iter().find_map(failure)
}

pub(crate) fn failure(timed: &TimedReading) -> Option<&Text> {
    match &timed.gathered {
        Gathered::Unavailable(why) | Gathered::BadSelector(why) => Some(why),
        _ => None,
    }
}

/// How many metrics a sync reads.
pub(crate) fn metric_count(hpa: &HorizontalPodAutoscaler, policy: &Policy) -> usize {
    hpa.spec.metrics.len().min(policy.metrics.len())
}

/// The reading of a metric that was not requested, or got no response.
pub(crate) fn unavailable(why: impl Into<Text>) -> TimedReading {
    TimedReading {
        gathered: Gathered::Unavailable(why.into()),
        took: Duration::ZERO,
    }
}

impl Gatherer {
    /// Reads the scale of an HPA's target. If several resources have this kind, the first one that
    /// responds is used.
    pub async fn scale(&self, hpa: &HorizontalPodAutoscaler) -> Result<FoundScale, ScaleProblem> {
        let target = &hpa.spec.scale_target_ref;
        let group = group_of(&target.api_version)
            .map_err(|error| ScaleProblem::ApiVersion(error.0.into()))?;
        let mappings = self.mapper.mappings(group, &target.kind).await;
        let mappings =
            mappings.map_err(|error| ScaleProblem::NoMapping(error.to_string().into()))?;

        let mut first_error: Option<Text> = None;
        for mapping in &mappings {
            // Request the preferred version of each resource; it is the first in the list.
            let preferred = mappings
                .iter()
                .find(|other| other.resource == mapping.resource)
                .unwrap_or(mapping);
            let namespace = &hpa.metadata.namespace;
            let target = ScaleTarget {
                mapping: preferred,
                namespace,
                name: &target.name,
            };
            match self.scales.get(target).await {
                Ok(scale) => {
                    return Ok(FoundScale {
                        mapping: preferred.clone(),
                        scale,
                    });
                }
                Err(error) => {
                    first_error.get_or_insert_with(|| error.to_string().into());
                }
            }
        }

        Err(ScaleProblem::Unreadable(
            first_error.unwrap_or_else(|| "unrecognized resource".into()),
        ))
    }

    /// Like [`Self::scale`], once the scheduler admits the request.
    pub(crate) async fn scale_in_lane(
        &self,
        hpa: &HorizontalPodAutoscaler,
    ) -> Result<FoundScale, ScaleProblem> {
        let backend = Backend::ReadScale((&hpa.spec.scale_target_ref).into());
        let lane = backend.lane(&hpa.metadata.namespace);

        let answer = lanes::ask(lane, || self.scale(hpa)).await;
        answer.map_err(|unanswered| ScaleProblem::Unreadable(unanswered.to_string().into()))?
    }

    /// Checks and registers the selector of a scale. It must exist, be valid, and match no pods
    /// that the selector of another HPA matches.
    pub fn selector(
        &self,
        hpa: &HorizontalPodAutoscaler,
        text: &str,
    ) -> Result<Selector, ComputeError> {
        if text.is_empty() {
            return Err(ComputeError::SelectorMissing);
        }
        let selector = Selector::parse(text)
            .map_err(|error| ComputeError::SelectorInvalid(error.to_string().into()))?;

        let key = key_of(hpa);
        if self.records.selectors().is_alone_with(&key, &selector) {
            return Ok(selector);
        }

        let label_sets = self.pods.lock().label_sets(&key.namespace, &selector);
        let mut selectors = self.records.selectors();
        if !selectors.put_if_present(&key, selector.clone()) {
            let namespace = key.namespace.into();
            let name = key.name.into();
            return Err(ComputeError::Deleted { namespace, name });
        }

        let claimants = selectors.matching(&key.namespace, &label_sets, AMBIGUOUS_FROM);
        if claimants.len() > 1 {
            let autoscalers = claimants.iter().map(|key| key.to_string().into()).collect();
            return Err(ComputeError::Ambiguous {
                selector: text.into(),
                autoscalers,
            });
        }
        Ok(selector)
    }

    /// Reads every metric of an HPA, one after the other.
    pub async fn readings(
        &self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        selector: &Selector,
    ) -> Vec<TimedReading> {
        let read = |index| self.reading_in_lane(hpa, policy, selector, index);
        read_all(metric_count(hpa, policy), read).await
    }

    /// Reads the metric with this `index` in the spec, once the scheduler admits its request.
    pub(crate) async fn reading_in_lane(
        &self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        selector: &Selector,
        index: usize,
    ) -> TimedReading {
        let spec = &hpa.spec.metrics[index];
        let metric = &policy.metrics[index];
        let asked = Question {
            hpa,
            policy,
            selector,
            pods: &selector.to_string(),
        };

        let request = || async {
            let started = self.clock.elapsed();
            let gathered = match self.reading(asked, spec, metric).await {
                Ok(gathered) => gathered,
                Err(Absent::BadSelector(text)) => Gathered::BadSelector(text),
                Err(Absent::Unavailable(text)) => Gathered::Unavailable(text),
            };

            let took = self.clock.elapsed().saturating_sub(started);
            TimedReading { gathered, took }
        };

        let api = MetricsApi::of_type(&spec.r#type);
        let lane = Backend::Metrics(api).lane(&asked.hpa.metadata.namespace);
        let id = metric_id(asked.hpa, spec);
        let has_value = |timed: &TimedReading| failure(timed).is_none();

        let answer = lanes::ask_for_metric(lane, id, request, has_value).await;
        answer.unwrap_or_else(|error| {
            unavailable(format!(
                "unable to fetch metrics from {api} metrics API: {error}"
            ))
        })
    }

    /// The reading of the metric with this `index` in the spec, if it needs no request of its own.
    pub(crate) async fn shared_reading_of(
        &self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        selector: &Selector,
        index: usize,
    ) -> Option<Gathered> {
        let spec = hpa.spec.metrics.get(index)?;
        let metric = policy
            .metrics
            .get(index)
            .filter(|metric| metric.aim() != Aim::Nothing)?;
        let asked = Question {
            hpa,
            policy,
            selector,
            // Only requests need the selector as text.
            pods: "",
        };

        if let Some(sources) = self.metrics.sources()
            && let Some(gathered) = Box::pin(self.of_sources(sources, asked, spec, metric)).await
        {
            return Some(gathered);
        }
        if let Some(sources) = self
            .metrics
            .sources()
            .filter(|sources| sources.rules().is_some())
            && let Some(gathered) = Box::pin(self.of_rules(sources, asked, spec, metric)).await
        {
            return Some(gathered);
        }

        if metric.is_external() {
            let external = &spec.external.as_ref()?.metric;
            let series = compile(external).ok()?;
            let values = self
                .metrics
                .known_external(asked.query(&external.name, &series))?;
            return Some(Gathered::External(
                values,
                self.groups(asked, metric, &Samples::new()),
            ));
        }

        // The shared list leaves out a sample that lacks the container.
        if reading::required_container(metric, policy).is_some() {
            return None;
        }
        let resource = metric.resource()?;
        let container = metric.container().map(AsRef::as_ref);

        self.metrics.lists()?.look_up(&key_of(hpa), |list| {
            // Without any sample, only a request of its own has the right error.
            let samples = list.samples(&hpa.metadata.namespace, selector, resource, container)?;
            let groups = self.groups(asked, metric, &samples);

            // The list may have pods that were deleted since it was read. A request would not return them.
            (groups.stray().count == 0).then_some(Gathered::PerPod(groups))
        })
    }

    /// The reading of the `External` or `Object` metric with this `index`, if it has this `total`.
    pub(crate) fn reading_of_total(
        &self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        selector: &Selector,
        index: usize,
        total: i64,
    ) -> TimedReading {
        let metric = &policy.metrics[index];
        let asked = Question {
            hpa,
            policy,
            selector,
            pods: "",
        };

        TimedReading {
            gathered: self.of_total(asked, metric, total),
            took: Duration::ZERO,
        }
    }

    fn of_total(&self, asked: Question<'_>, metric: &Metric, total: i64) -> Gathered {
        let groups = self.groups(asked, metric, &Samples::new());
        if metric.is_external() {
            Gathered::External(vec![total], groups)
        } else {
            Gathered::Object(total, groups)
        }
    }

    /// The reading of a metric, if a MetricSource serves it.
    async fn of_sources(
        &self,
        sources: &Sources,
        asked: Question<'_>,
        spec: &MetricSpec,
        metric: &Metric,
    ) -> Option<Gathered> {
        let namespace = &asked.hpa.metadata.namespace;
        let request = Request::of(spec, namespace)?;

        let groups = |samples: &Samples| self.groups(asked, metric, samples);
        let gathered = if request.subject == Subject::Pods {
            let samples = sources
                .samples(namespace, request.metric, asked.selector, &request.series)
                .await?;
            samples.map(|samples| Gathered::PerPod(groups(&samples)))
        } else {
            let kept = match metric.aim() {
                Aim::AverageValue(_) => KeptValues::Used,
                _ => KeptValues::Refused,
            };
            let total = sources.total(&request, kept).await?;
            total.map(|total| self.of_total(asked, metric, total.milli))
        };
        Some(gathered.unwrap_or_else(|why| Gathered::Unavailable(why.to_string().into())))
    }

    /// The reading of a metric, if a rule of prometheus-adapter serves it.
    async fn of_rules(
        &self,
        sources: &Sources,
        asked: Question<'_>,
        spec: &MetricSpec,
        metric: &Metric,
    ) -> Option<Gathered> {
        let metadata = &asked.hpa.metadata;
        let request = Request::of(spec, &metadata.namespace)?;
        if request.subject == Subject::External && flyball_api::keda::owner(metadata).is_some() {
            return None;
        }

        let found = sources
            .by_rule_unless_preview(&request, asked.selector)
            .await
            .transpose()?;
        let found = match found.and_then(RuleValues::at_least_one) {
            Ok(found) => found,
            Err(why) => return Some(Gathered::Unavailable(why.to_string().into())),
        };

        let groups = |samples: &Samples| self.groups(asked, metric, samples);
        let mut values = found.values.iter().map(|value| value.milli);
        Some(match request.subject {
            Subject::Pods => Gathered::PerPod(groups(&found.samples())),
            Subject::Object { .. } => Gathered::Object(values.next()?, groups(&Samples::new())),
            Subject::External => Gathered::External(values.collect(), groups(&Samples::new())),
        })
    }

    async fn reading(
        &self,
        asked: Question<'_>,
        spec: &MetricSpec,
        metric: &Metric,
    ) -> Result<Gathered, Absent> {
        let aim = metric.aim();
        let none = Samples::new();

        if let Some(pods) = &spec.pods
            && spec.r#type == "Pods"
        {
            let selector = compile(&pods.metric)?;
            let query = asked.query(&pods.metric.name, &selector);
            let samples = fetch(aim, self.metrics.pods(query)).await?;
            return Ok(Gathered::PerPod(self.groups(asked, metric, &samples)));
        }

        if let Some(object) = &spec.object
            && spec.r#type == "Object"
        {
            let selector = compile(&object.metric)?;
            let query = Query {
                pods: "",
                ..asked.query(&object.metric.name, &selector)
            };
            let described = described(&object.described_object);
            let value = fetch(aim, self.metrics.object(query, described)).await?;
            return Ok(Gathered::Object(value, self.groups(asked, metric, &none)));
        }

        if let Some(external) = &spec.external
            && spec.r#type == "External"
        {
            let selector = compile(&external.metric)?;
            let query = asked.query(&external.metric.name, &selector);
            let values = fetch(aim, self.metrics.external(query)).await?;
            return Ok(Gathered::External(
                values,
                self.groups(asked, metric, &none),
            ));
        }

        let Some(resource) = metric.resource() else {
            return Err(Absent::unasked());
        };
        let query = asked.query(resource, "");
        let list = fetch(aim, self.metrics.resources(query)).await?;
        if let Some(error) = reading::container_error(metric, asked.policy, &list) {
            return Err(Absent::Unavailable(error));
        }
        let samples = list.samples(resource, metric.container().map(AsRef::as_ref));
        Ok(Gathered::PerPod(self.groups(asked, metric, &samples)))
    }

    /// The pods that match the selector now, sorted and summed; empty if the metric does not need
    /// the pods.
    fn groups(&self, asked: Question<'_>, metric: &Metric, samples: &Samples) -> Groups {
        let index = self.pods.lock();
        let pods = index.select(&asked.hpa.metadata.namespace, asked.selector);
        let pods = pods.map(|pod| (&pod.facts, &*pod.detail));
        let now = Instant(self.clock.now_ms());
        reading::groups(metric, asked.policy, pods, samples, now)
    }
}

/// What all metrics of one sync have in common.
#[derive(Clone, Copy)]
struct Question<'a> {
    hpa: &'a HorizontalPodAutoscaler,
    policy: &'a Policy,
    selector: &'a Selector,
    pods: &'a str,
}

impl<'a> Question<'a> {
    fn query(self, name: &'a str, metric: &'a str) -> Query<'a> {
        Query {
            namespace: &self.hpa.metadata.namespace,
            name,
            pods: self.pods,
            metric,
        }
    }
}

/// Why there is no value.
enum Absent {
    BadSelector(Text),
    Unavailable(Text),
}

impl Absent {
    /// Not requested, because the core reports the error in the specification first.
    fn unasked() -> Self {
        Self::Unavailable("not requested".into())
    }
}

/// Sends a request, unless the metric has no target to compare the value with.
async fn fetch<T>(
    aim: Aim,
    question: impl Future<Output = Result<T, MetricsError>>,
) -> Result<T, Absent> {
    if aim == Aim::Nothing {
        return Err(Absent::unasked());
    }
    question
        .await
        .map_err(|error| Absent::Unavailable(error.to_string().into()))
}

/// The metric's selector in the form of the query.
fn compile(metric: &MetricIdentifier) -> Result<String, Absent> {
    let selector = LabelSelector::compile(metric.selector.as_ref());
    let selector = selector.map_err(|error| Absent::BadSelector(error.to_string().into()))?;
    Ok(selector.to_string())
}

/// As in upstream, an `apiVersion` that cannot be parsed counts as the core group.
fn described(reference: &CrossVersionObjectReference) -> Described<'_> {
    Described {
        group: group_of(&reference.api_version).unwrap_or_default(),
        kind: &reference.kind,
        name: &reference.name,
    }
}

#[cfg(test)]
mod tests;
