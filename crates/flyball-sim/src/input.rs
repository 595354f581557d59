//! Finds the source of each metric: the pods of a workload, or series in the load of some workload.
//! This is done once before a run; every sync then reads the values. What one pod uses is in
//! `readings`.

use flyball_api::autoscaling::v2::MetricSpec;
use flyball_api::selector::{LabelSelector, Selector};
use flyball_core::groups::{Class, GroupRule, Groups, Member};
use flyball_core::metric::{Aim, Metric, Source as Origin};
use flyball_core::pod::{Phase, PodFacts};
use flyball_core::policy::Text;
use flyball_core::release::{self, Release};
use flyball_core::snapshot::Reading;
use flyball_workloads::load::curve::Nano;
use flyball_workloads::load::resource_of;
use serde_json::{Map, Value};

use crate::Second;
use crate::fleet::Fleet;
use crate::readings::{self, Measured, Prototype, Source, TotalSource, Unit};
use crate::seen::SeenPod;
use crate::table::{Series, Table, milli};
use crate::world::{Autoscaler, Workload, World};

/// The source of the values of one metric.
pub(crate) enum Input<'w> {
    /// The pods of these workloads.
    PerPod {
        sources: Vec<(usize, Source<'w>)>,
        /// The error if no pod has a sample.
        no_value: Text,
        /// The error if there are no pods.
        no_pods: Text,
    },
    /// Series in the loads of these workloads. For a `Value` target, the pods are counted as well.
    Total {
        sources: Vec<(usize, TotalSource<'w>)>,
        pods: Vec<(usize, Source<'w>)>,
        found: fn(Vec<Nano>) -> MetricValues,
        /// The error if there is no value.
        no_value: Text,
    },
    /// The API server rejects this type of metric. The text is the type.
    Unknown(Text),
}

/// The values that were read, apart from those of pods.
pub(crate) enum MetricValues {
    PerPod,
    Object(i64),
    External(Vec<i64>),
    Nothing(Text),
}

impl MetricValues {
    /// The value as an input of the core.
    pub(crate) fn with<'a>(&'a self, groups: &'a Groups) -> Reading<'a> {
        match self {
            Self::PerPod => Reading::PerPod(groups),
            Self::Object(value) => Reading::Object {
                value: *value,
                groups,
            },
            Self::External(values) => Reading::External { values, groups },
            Self::Nothing(text) => Reading::Unavailable(text.clone()),
        }
    }
}

/// Looks for a metric in the workloads of a world.
struct Search<'w, 's> {
    world: &'w World,
    autoscaler: &'w Autoscaler,
    /// The workloads whose pods match the autoscaler's selector, by index.
    selected: &'s [usize],
    metric: &'s Metric,
    /// The metric as in the manifest.
    spec: &'s MetricSpec,
    /// The selector for the metric's series.
    selector: Selector,
}

impl<'w> Input<'w> {
    /// Finds the source of the metric with this index.
    pub(crate) fn of(
        world: &'w World,
        autoscaler: &'w Autoscaler,
        selected: &[usize],
        index: usize,
    ) -> Self {
        let metric = &*autoscaler.policy.metrics[index];
        let spec = &autoscaler.hpa.spec.metrics[index];
        Self::of_metric(world, autoscaler, selected, metric, spec)
    }

    /// The input for any metric, also one that is not in the autoscaler's spec.
    pub(crate) fn of_metric(
        world: &'w World,
        autoscaler: &'w Autoscaler,
        selected: &[usize],
        metric: &Metric,
        spec: &MetricSpec,
    ) -> Self {
        let search = Search {
            world,
            autoscaler,
            selected,
            metric,
            spec,
            selector: selector(spec),
        };

        match &metric.source {
            Origin::Resource { resource } | Origin::ContainerResource { resource, .. } => {
                let no_value = empty_list("resource");
                Self::PerPod {
                    sources: search.pods(|workload| Some(Measured::of(workload, resource))),
                    no_pods: no_value.clone(),
                    no_value,
                }
            }
            Origin::Pods { name } => {
                let measured = |workload: &'w Workload| {
                    let Some(series) = workload.loads.pods.get(&**name) else {
                        return Some(Measured::Queue(workload.queue_of(name)?.0));
                    };
                    Some(Measured::Custom(search.meant(series)))
                };
                Self::PerPod {
                    sources: search.pods(measured),
                    no_value: empty_list("custom"),
                    no_pods: unknown("custom", name, "pods"),
                }
            }
            Origin::Object { name, .. } => {
                let (key, described) = search.described();
                let find = |workload: &'w Workload| {
                    let metrics = workload.loads.objects.get(&key);
                    let series = search.series(metrics.and_then(|it| it.get(&**name)));
                    series.or_else(|| Some(vec![TotalSource::Queue(workload.queue_of(name)?.0)]))
                };
                search.total(
                    find,
                    |values| MetricValues::Object(milli(values.iter().sum())),
                    unknown("custom", name, &described),
                )
            }
            Origin::External { name, .. } => {
                let find = |workload: &'w Workload| {
                    let series = search.series(workload.loads.external.get(&**name));
                    let queue = workload.queue_of(name);
                    let meant = queue.filter(|(_, jobs)| search.means(&jobs.labels));
                    let waiting = meant.map(|(name, _)| TotalSource::Queue(name));
                    (series.is_some() || queue.is_some())
                        .then(|| series.into_iter().flatten().chain(waiting).collect())
                };

                let is_known = search
                    .neighbours()
                    .any(|(_, workload)| find(workload).is_some());
                let no_value = if is_known {
                    empty_list("external")
                } else {
                    unknown("external", name, "namespaces")
                };

                let each = |values: Vec<Nano>| {
                    let each = values.into_iter();
                    MetricValues::External(each.map(milli).collect())
                };
                search.total(find, each, no_value)
            }
            Origin::Unknown { kind } => Self::Unknown(kind.clone()),
        }
    }

    /// The pods that the metric considers, each with its own sample and one for each container.
    pub(crate) fn pods(&self, fleets: &[Fleet<'w>], now: Second) -> Vec<SeenPod> {
        let sources = match self {
            Self::PerPod { sources, .. } => sources.as_slice(),
            Self::Total { pods, .. } => pods.as_slice(),
            Self::Unknown(_) => &[],
        };

        let mut seen = Vec::new();
        for (index, source) in sources {
            let fleet = &fleets[*index];
            let first = seen.len();
            let readings = readings::each(fleet, source, now).into_iter();
            seen.extend(readings.map(|(facts, sample)| SeenPod {
                facts,
                sample,
                containers: Vec::new(),
            }));

            if !matches!(source.measured, Measured::Resource { .. }) {
                continue;
            }
            for (number, container) in fleet.workload.containers.iter().enumerate() {
                let one = Source {
                    container: Some(number),
                    ..source.clone()
                };
                let used = readings::each(fleet, &one, now).into_iter();
                for (pod, (_, sample)) in seen[first..].iter_mut().zip(used) {
                    let value = sample.map(|sample| (container.name.clone(), sample.value));
                    pod.containers.extend(value);
                }
            }
        }
        seen
    }

    /// Reads the values at `now` and sorts the pods into `groups`.
    pub(crate) fn read(
        &mut self,
        groups: &mut Groups,
        fleets: &[Fleet<'w>],
        now: Second,
    ) -> MetricValues {
        groups.clear();
        match self {
            Self::Unknown(text) => MetricValues::Nothing(text.clone()),
            Self::PerPod {
                sources,
                no_value,
                no_pods,
            } => {
                let mut samples = 0;
                for (index, source) in sources.iter_mut() {
                    samples += readings::count(groups, &fleets[*index], source, now);
                }

                if samples > 0 {
                    MetricValues::PerPod
                } else if groups.listed() > 0 {
                    MetricValues::Nothing(no_value.clone())
                } else {
                    MetricValues::Nothing(no_pods.clone())
                }
            }
            Self::Total {
                sources,
                pods,
                found,
                no_value,
            } => {
                for (index, source) in pods {
                    readings::count(groups, &fleets[*index], source, now);
                }

                let value = |(index, source): &(usize, TotalSource<'_>)| {
                    readings::value(*source, &fleets[*index], now)
                };
                let values: Vec<_> = sources.iter().filter_map(value).collect();
                if values.is_empty() {
                    return MetricValues::Nothing(no_value.clone());
                }
                found(values)
            }
        }
    }
}

/// The error that client-go returns for an empty list.
fn empty_list(api: &str) -> Text {
    format!("no metrics returned from {api} metrics API").into()
}

/// The error of a metrics API for an unknown metric.
fn unknown(api: &str, name: &str, of: &str) -> Text {
    let text = format!(
        "unable to fetch metrics from {api} metrics API: the server could not find the metric {name} for {of}"
    );
    text.into()
}

/// The selector for a metric's series. Invalid selectors were rejected by validation.
pub(crate) fn selector(spec: &MetricSpec) -> Selector {
    let metrics = [
        spec.pods.as_ref().map(|pods| &pods.metric),
        spec.object.as_ref().map(|object| &object.metric),
        spec.external.as_ref().map(|external| &external.metric),
    ];
    let label_selector = metrics
        .into_iter()
        .flatten()
        .find_map(|metric| metric.selector.as_ref());
    match label_selector {
        None => Selector::everything(),
        Some(_) => LabelSelector::compile(label_selector).unwrap_or_else(|_| Selector::nothing()),
    }
}

/// The object that a metric describes, in the form that loads use:
/// `Ingress.networking.k8s.io/front`.
pub(crate) fn object_key(spec: &MetricSpec, namespace: &str) -> String {
    let Some(source) = &spec.object else {
        return String::new();
    };
    let object = &source.described_object;
    let kind = match object.api_version.split_once('/') {
        Some((group, _)) => format!("{}.{group}", object.kind),
        None => object.kind.clone(),
    };
    // Kubernetes always uses the autoscaler's own namespace, whatever name the metric has.
    let name = if kind == "Namespace" {
        namespace
    } else {
        &object.name
    };
    format!("{kind}/{name}")
}

impl<'w> Search<'w, '_> {
    /// The selected workloads for which `measured` has a source.
    fn pods(
        &self,
        measured: impl Fn(&'w Workload) -> Option<Measured<'w>>,
    ) -> Vec<(usize, Source<'w>)> {
        let settings = &self.autoscaler.policy.settings;
        let rule = GroupRule::new(self.metric, settings);
        let release = settings.release();
        let source = |index: &usize| {
            let workload = &self.world.workloads[*index];
            let measured = measured(workload)?;
            Some((
                *index,
                Source::new(workload, measured, &rule, release, self.metric),
            ))
        };
        self.selected.iter().filter_map(source).collect()
    }

    /// Whether the metric's selector matches these labels.
    fn means(&self, labels: &Map<String, Value>) -> bool {
        self.selector.matches_with(|key| labels.get(key)?.as_str())
    }

    fn meant(&self, series: &'w [Series]) -> Vec<&'w Table> {
        let meant = series.iter().filter(|one| self.means(&one.labels));
        meant.map(|one| &*one.table).collect()
    }

    fn series(&self, series: Option<&'w Vec<Series>>) -> Option<Vec<TotalSource<'w>>> {
        let meant = self.meant(series?);
        Some(meant.into_iter().map(TotalSource::Table).collect())
    }

    /// The object that the metric describes: as in loads, and as in error messages of an API
    /// server.
    fn described(&self) -> (String, String) {
        let objects = self.spec.object.as_ref();
        let object = objects.map(|object| &object.described_object);
        let Some(object) = object else {
            return Default::default();
        };
        let key = object_key(self.spec, &self.autoscaler.policy.target.namespace);
        let (kind, name) = key.split_once('/').unwrap_or((&object.kind, &object.name));
        let described = format!("{} {name}", resource_of(kind));
        (key, described)
    }

    /// The workloads in the autoscaler's namespace.
    fn neighbours(&self) -> impl Iterator<Item = (usize, &'w Workload)> {
        let namespace = &self.autoscaler.policy.target.namespace;
        let workloads = self.world.workloads.iter().map(|workload| &**workload);
        let all = workloads.enumerate();
        all.filter(move |(_, workload)| workload.namespace == *namespace)
    }

    /// Collects what `find` returns for the workloads in the autoscaler's namespace. `no_value` is
    /// the error if there is no value.
    fn total(
        &self,
        find: impl Fn(&'w Workload) -> Option<Vec<TotalSource<'w>>>,
        found: fn(Vec<Nano>) -> MetricValues,
        no_value: Text,
    ) -> Input<'w> {
        let all = self.neighbours().flat_map(|(index, workload)| {
            let found = find(workload).unwrap_or_default().into_iter();
            found.map(move |one| (index, one))
        });
        let looks_at_pods = matches!(self.metric.aim(), Aim::Value(_));
        let nothing = |_| looks_at_pods.then(|| Measured::Custom(Vec::new()));
        Input::Total {
            sources: all.collect(),
            pods: self.pods(nothing),
            found,
            no_value,
        }
    }
}

impl<'w> Source<'w> {
    fn new(
        workload: &'w Workload,
        measured: Measured<'w>,
        rule: &GroupRule,
        release: Release,
        metric: &Metric,
    ) -> Self {
        let name = &workload.name;
        let request = rule.request.as_ref().map_or(Ok(0), |rule| {
            release::request::of(&workload.requests, rule, release)
        });
        let is_asked = |asked: &Text| {
            workload
                .containers
                .iter()
                .position(|one| one.name == *asked)
        };

        Self {
            measured,
            container: metric.container().and_then(is_asked),
            pod: Prototype {
                member: Member {
                    name: name.clone(),
                    class: Class::Counted,
                    usage: None,
                    request,
                    running_and_ready: false,
                },
                facts: PodFacts {
                    name: name.clone(),
                    phase: Phase::Pending,
                    terminating: false,
                    ready: None,
                    start: None,
                    requests: workload.requests.clone(),
                },
            },
        }
    }
}

impl<'w> Measured<'w> {
    fn of(workload: &'w Workload, resource: &str) -> Self {
        let loads = &workload.loads;
        Self::Resource {
            total: loads.resources.get(resource),
            each: loads.each.get(resource),
            idle: loads.idle.get(resource).copied().unwrap_or(0),
            unit: if resource == "cpu" {
                Unit::Cores
            } else {
                Unit::Bytes
            },
        }
    }
}
