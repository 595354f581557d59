//! Reads the load of each pod of a target.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::{BusyPods, LeastLoaded};
use flyball_api::selector::{LabelSelector, Selector};
use flyball_core::options::messages::unknown_load;
use flyball_core::pod::Sample;
use flyball_core::time::{Instant, Span};
use flyball_hpa::idle::load_metric;
use flyball_hpa::metrics_list::Samples;
use flyball_hpa::pod_load::{PodLoad, ProtectedPods};
use flyball_series::source::request::{Request, Subject};

use super::Marker;
use super::pods::{Pod, is_active_in};
use crate::events::event::Event;
use crate::events::sink::EventRecorder;
use crate::metrics::apis::Query;
use crate::metrics::rules::values::RuleValues;
use crate::metrics::sources::{Freshness, LoadValues};
use crate::schedule::adapter_budget::reads::metric_id;
use crate::schedule::lanes::{self, Backend, MetricsApi};
use crate::sync::act::regarding;
use crate::sync::gather::Gatherer;

/// A metrics API can't be made to measure again. Its values are fresh up to this age, which is twice the usual longest resolution.
const FRESH_FROM_API: Span = Span::seconds(120);
/// The time between two surveys, unless `busy-timeout` is very short. A MetricSource keeps a value a little longer.
const SURVEY_EVERY: Duration = Duration::from_secs(30);
/// A new pod can take this long to get its first value, so a survey warns no sooner.
const FIRST_VALUE_MAX: Duration = Duration::from_mins(2);

/// Everything that a read of the loads needs.
pub(crate) struct LoadReader {
    pub(crate) marker: Marker,
    pub(crate) gatherer: Gatherer,
    pub(crate) hpa: Arc<HorizontalPodAutoscaler>,
    pub(crate) selector: Selector,
    pub(crate) order: LeastLoaded,
}

/// The load of the pods of one target.
#[derive(Debug)]
pub(crate) struct Loads {
    values: LoadValues,
    busy: Option<BusyPods>,
    ready: Vec<Arc<str>>,
    /// The pods that are not ready, but report a job. They would go first, whatever their deletion cost.
    unready_with_job: Vec<Arc<str>>,
    long_unknown: BTreeSet<Arc<str>>,
}

impl Loads {
    pub(super) fn of(&self, pod: &str) -> PodLoad {
        if self.long_unknown.contains(pod) {
            return PodLoad::LongUnknown;
        }

        let last = self.values.last.get(pod).copied();
        match last {
            Some(old) if !self.values.fresh.contains(pod) => PodLoad::of_old(old, self.busy),
            _ => PodLoad::of_fresh(last, self.busy),
        }
    }

    /// Whether a scale-down with `busy-above` waits for this pod. One that is not ready usually has no value, and no job either.
    pub(super) fn protects(&self, pod: &Pod) -> bool {
        let load = self.of(&pod.name);
        matches!(load, PodLoad::Busy(_)) || (pod.is_ready && load.is_protected())
    }

    /// The pods that a scale-down waits for; `None` without `busy-above`.
    pub(super) fn protected(&self) -> Option<ProtectedPods> {
        self.busy?;
        let unready = self.unready_with_job.iter().map(|pod| self.of(pod));
        Some(ProtectedPods::count(self.of_ready_pods().chain(unready)))
    }

    /// Why the pods can't be put in any order, if none has a value.
    pub(super) fn failure(&self) -> Option<&str> {
        self.values.last.is_empty().then_some(&self.values.cause)
    }

    /// The warning if the load of a pod is unknown.
    pub(super) fn warning(&self) -> Option<Event> {
        let unknown = self
            .of_ready_pods()
            .filter(|load| load.is_unknown())
            .count();
        let example = self.ready.iter().find(|pod| self.of(pod).is_unknown())?;
        let ready = self.ready.len();
        let cause = &self.values.cause;

        let pods = unknown_load(&format!("{unknown} of {ready} pods"));
        let mut message = format!("{pods}: {cause}");
        if unknown < ready && !cause.contains(&**example) {
            message = format!("{message}; check the pod {example}");
        }
        if unknown < ready && self.busy.is_some() {
            message.push_str("; a pod that stays unknown for busy-timeout goes first");
        }
        Some(Event::warning("FailedGetPodLoad", message))
    }

    fn of_ready_pods(&self) -> impl Iterator<Item = PodLoad> {
        self.ready.iter().map(|pod| self.of(pod))
    }
}

impl LoadReader {
    /// Reads the loads for a scale-down.
    pub(crate) async fn read_fresh(&self) -> Loads {
        let could_go =
            |_: &str, value| !PodLoad::of_fresh(Some(value), self.order.busy).is_protected();
        self.read(Freshness::Renewed(&could_go)).await
    }

    /// Reads the loads again, but waits only for the pods that could go `before`.
    pub(super) async fn confirm(&self, before: &Loads) -> Loads {
        let could_go = |pod: &str, _| !before.of(pod).is_protected();
        self.read(Freshness::Renewed(&could_go)).await
    }

    /// With `busy-above`, reads the loads from time to time while no scale-down does. That finds a broken metric early, and shows
    /// for how long a pod has had no value. It runs in the background, so that it delays no scale-up.
    pub(crate) fn survey(self, recorder: &EventRecorder) {
        let Some(timeout) = self.busy_timeout() else {
            return;
        };
        let every = SURVEY_EVERY.min(timeout / 4);
        if !self
            .marker
            .with_memory(&self.hpa, |memory, now| memory.begin_survey(every, now))
        {
            return;
        }

        let recorder = recorder.clone();
        let stop = self.marker.stop.clone();
        let reader = Arc::new(self);
        let read = lanes::in_background(every, {
            let reader = reader.clone();
            async move { reader.read(Freshness::Kept).await }
        });

        tokio::spawn(stop.run_until_cancelled_owned(async move {
            let loads = read.await;
            let longest = reader.marker.with_memory(&reader.hpa, |memory, now| {
                if loads.is_none() {
                    memory.skip_read(now);
                }
                memory.end_survey(now)
            });

            if longest >= FIRST_VALUE_MAX.min(timeout)
                && let Some(warning) = loads.and_then(|loads| loads.warning())
                && reader.is_due(&warning)
            {
                recorder.record(&regarding(&reader.hpa), warning);
            }
        }));
    }

    /// Whether a warning that could come with each sync should be sent now.
    pub(super) fn is_due(&self, warning: &Event) -> bool {
        self.marker.with_memory(&self.hpa, |memory, now| {
            memory.may_warn(&warning.reason, now)
        })
    }

    async fn read(&self, freshness: Freshness<'_>) -> Loads {
        let values = self
            .values(freshness)
            .await
            .unwrap_or_else(|cause| LoadValues {
                cause,
                ..LoadValues::default()
            });
        let (ready, mut unready_with_job) = self.ready_and_unready_pods();
        unready_with_job.retain(|pod| {
            let value = values.last.get(pod).copied();
            matches!(PodLoad::of_fresh(value, self.order.busy), PodLoad::Busy(_))
        });

        let long_unknown = self.busy_timeout().map(|timeout| {
            self.marker.with_memory(&self.hpa, |memory, now| {
                memory.add_read(&ready, |pod| values.last.contains_key(pod), now);
                let is_scale_down = matches!(freshness, Freshness::Renewed(_));
                memory.add_unready_jobs(&unready_with_job, is_scale_down, now);
                memory.hanging_pods(timeout, now)
            })
        });

        Loads {
            values,
            busy: self.order.busy,
            ready,
            unready_with_job,
            long_unknown: long_unknown.unwrap_or_default(),
        }
    }

    fn busy_timeout(&self) -> Option<Duration> {
        Some(Duration::from_millis(
            self.order.busy?.timeout_ms.unsigned_abs(),
        ))
    }

    fn ready_and_unready_pods(&self) -> (Vec<Arc<str>>, Vec<Arc<str>>) {
        let index = self.gatherer.pods.lock();
        let is_active = is_active_in(&self.hpa);
        let pods = index.select(&self.hpa.metadata.namespace, &self.selector);

        let mut ready = Vec::new();
        let mut unready = Vec::new();
        for pod in pods.filter(|pod| is_active(pod)) {
            let names = if pod.facts.is_running_and_ready() {
                &mut ready
            } else {
                &mut unready
            };
            names.push(pod.facts.name.clone());
        }
        (ready, unready)
    }

    /// The values of a metric of the type Pods, Resource or ContainerResource.
    async fn values(&self, freshness: Freshness<'_>) -> Result<LoadValues, String> {
        let metrics = &self.gatherer.metrics;
        let namespace = &self.hpa.metadata.namespace;
        let metric = load_metric(&self.hpa.spec, self.order.metric.as_deref());
        let lowered = flyball_hpa::lower::metric(&metric);
        let resource = lowered.resource();
        let custom = metric.pods.as_ref().filter(|_| resource.is_none());
        let (name, series) = match custom {
            Some(custom) => (&*custom.metric.name, custom.metric.selector.as_ref()),
            None => (resource.map_or("", AsRef::as_ref), None),
        };
        let series = series.map_or_else(
            || Ok(Selector::everything()),
            |own| LabelSelector::compile(Some(own)),
        );
        let request = Request {
            namespace,
            subject: Subject::Pods,
            metric: name,
            series: series.map_err(|error| error.to_string())?,
        };

        if let Some(sources) = metrics.sources().filter(|_| custom.is_some())
            && let Some(values) = sources.pod_loads(&request, &self.selector, freshness).await
        {
            return Ok(values);
        }

        if let Some(sources) = metrics.sources().filter(|_| custom.is_some())
            && let Some(found) = sources
                .by_rule_unless_preview(&request, &self.selector)
                .await
                .transpose()
        {
            let found = found.and_then(RuleValues::at_least_one);
            let found = found.map_err(|why| why.to_string())?;
            return Ok(values_of_api(&found.samples(), name, Instant(found.at_ms)));
        }

        let query = Query {
            namespace,
            name,
            pods: &self.selector.to_string(),
            metric: &request.series.to_string(),
        };
        let container = lowered.container().map(AsRef::as_ref);
        let read = || async move {
            match custom {
                Some(_) => metrics.pods(query).await,
                None => metrics.resource(query, container).await,
            }
        };

        let lane = Backend::Metrics(MetricsApi::of_type(&metric.r#type)).lane(namespace);
        // Only a survey yields. A scale-down that is due needs the loads now.
        let id = metric_id(&self.hpa, &metric).filter(|_| matches!(freshness, Freshness::Kept));
        let answer = lanes::ask_for_metric(lane, id, read, Result::is_ok)
            .await
            .map_err(|unanswered| unanswered.to_string())?;
        let samples = answer.map_err(|error| match (custom, metrics.sources()) {
            (None, _) => error.to_string(),
            (Some(_), Some(_)) => format!("no MetricSource has {name} for these pods, and the metrics API fails: {error}"),
            (Some(_), None) => format!("MetricSources are turned off (chart: podMetrics.enabled), and the metrics API fails: {error}"),
        })?;
        Ok(values_of_api(
            &samples,
            name,
            Instant(self.gatherer.clock.now_ms()),
        ))
    }
}

fn values_of_api(samples: &Samples, metric: &str, now: Instant) -> LoadValues {
    // An adapter that measures for each request may give no time.
    let is_fresh = |sample: &Sample| {
        sample.timestamp == Instant::GO_ZERO || now.since(sample.timestamp) <= FRESH_FROM_API
    };
    let value = |(pod, sample): (&Arc<str>, &Sample)| (pod.clone(), sample.value);

    LoadValues {
        fresh: samples
            .iter()
            .filter(|(_, sample)| is_fresh(sample))
            .map(|(pod, _)| pod.clone())
            .collect(),
        last: samples.iter().map(value).collect(),
        cause: format!(
            "the metrics API has no value for {metric} from the last {} seconds",
            FRESH_FROM_API.whole_seconds()
        ),
    }
}
