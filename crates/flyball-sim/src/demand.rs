//! The demand for each second: how much of a metric the ready pods have to handle, and how much the
//! target allows. Metric targets, charts and results all use these values. What a metrics API
//! reports is in `readings`.

use std::borrow::Cow;

use flyball_api::autoscaling::v2::MetricSpec;
use flyball_core::metric::{Aim, Metric, Source};
use flyball_core::request::PodLevel;
use flyball_manifest::keda::COMPOSITE_METRIC;

use crate::Second;
use crate::carry::Carried;
use crate::input::{object_key, selector};
use crate::keda::plan::is_sum;
use crate::number::{count, float, integer};
use crate::table::{Series, Table};
use crate::world::{Autoscaler, Container, Workload};

/// The demand of one metric on the pods of one workload.
pub struct Demand<'w> {
    /// Loads that the ready pods share.
    shared: Vec<&'w Table>,
    /// What each ready pod uses in addition.
    each: Option<&'w Table>,
    left: Left<'w>,
    /// Whether the target is for all pods together (`Value`), and not for one pod.
    is_total: bool,
    /// What the target allows for each pod (or for all, see `is_total`), in hundredths of a
    /// thousandth: the unit of `whole` times percent.
    pub allowed: i64,
    /// 100 percent: the request, or the target if that is not a utilization; in thousandths.
    pub whole: i64,
}

/// What earlier seconds add to the demand, see `carry`.
enum Left<'w> {
    Nothing,
    /// Cpu for retried requests.
    Retried,
    /// The sum of these metrics of queues.
    Queues(Vec<&'w str>),
}

impl<'w> Demand<'w> {
    /// The demand of each metric, with the metric's index. Metrics without a load or a target are
    /// left out.
    pub fn all(autoscaler: &Autoscaler, workload: &'w Workload) -> Vec<(usize, Self)> {
        let metrics = autoscaler.policy.metrics.iter().enumerate();
        let demands = metrics.zip(&autoscaler.hpa.spec.metrics);
        let demands = demands.filter_map(|((index, metric), spec)| {
            Some((index, Self::of_metric(autoscaler, metric, spec, workload)?))
        });
        demands.collect()
    }

    /// The highest total demand that the target allows for `ready` pods.
    pub fn limit(&self, ready: i64) -> f64 {
        float(self.allowed * self.sharers(ready) / 100)
    }

    /// Whether it is the length of a queue that the simulated pods work on.
    pub const fn is_queue(&self) -> bool {
        matches!(self.left, Left::Queues(_))
    }

    /// The divisor of the demand before it is compared with the target.
    pub const fn sharers(&self, ready: i64) -> i64 {
        if self.is_total { 1 } else { ready }
    }

    /// The demand for cpu. A pod may use as much as it can serve.
    pub(crate) fn of_cpu(workload: &'w Workload) -> Option<Self> {
        let whole = workload.cpu_capacity();
        let mut cpu = Self::of_resource("cpu", workload)?;
        cpu.allowed = whole * 100;
        cpu.whole = whole;
        Some(cpu)
    }

    fn of_metric(
        autoscaler: &Autoscaler,
        metric: &Metric,
        spec: &MetricSpec,
        workload: &'w Workload,
    ) -> Option<Self> {
        let loads = &workload.loads;
        let of_name = |name: &str, series: Option<&'w Vec<Series>>| match series {
            Some(series) => Self::of_series(spec, series),
            None => Self::of_queues(autoscaler, name, workload),
        };

        let mut demand = match &metric.source {
            Source::Resource { resource } | Source::ContainerResource { resource, .. } => {
                Self::of_resource(resource, workload)?
            }
            Source::Pods { name } => of_name(name, loads.pods.get(&**name))?,
            Source::External { name, .. } => of_name(name, loads.external.get(&**name))?,
            Source::Object { name, .. } => {
                let metrics = loads.objects.get(&object_key(spec, &workload.namespace));
                of_name(name, metrics.and_then(|it| it.get(&**name)))?
            }
            Source::Unknown { .. } => return None,
        };

        (demand.allowed, demand.whole) = match metric.aim() {
            Aim::Utilization(percent) => {
                let whole = workload
                    .requests
                    .of(metric.resource()?, metric.container(), PodLevel::Honoured)
                    .ok()?;
                (whole * i64::from(percent), whole)
            }
            Aim::AverageValue(target) => (target * 100, target),
            Aim::Value(target) => {
                demand.is_total = true;
                (target * 100, target)
            }
            Aim::Nothing => return None,
        };

        // The load is that of whole pods.
        if let Some(name) = metric.container() {
            let factor = Container::pod_factor(&workload.containers, Some(name));
            for amount in [&mut demand.allowed, &mut demand.whole] {
                *amount = integer((float(*amount) * factor).round());
            }
        }
        Some(demand)
    }

    /// The demand for cpu or memory, without a target; `None` if there is no such load.
    pub fn of_resource(resource: &str, workload: &'w Workload) -> Option<Self> {
        let loads = &workload.loads;
        let shared = loads.resources.get(resource);
        let each = loads.each.get(resource);
        shared.or(each)?;
        let is_retried = resource == "cpu"
            && workload
                .carries
                .as_ref()
                .is_some_and(|load| load.retries.is_some());
        Some(Self {
            shared: shared.into_iter().map(|table| &**table).collect(),
            each: each.map(|table| &**table),
            left: if is_retried {
                Left::Retried
            } else {
                Left::Nothing
            },
            ..Self::nothing()
        })
    }

    /// `None` unless the metric is that of a queue, or a formula that adds up such metrics.
    fn of_queues(autoscaler: &Autoscaler, metric: &str, workload: &'w Workload) -> Option<Self> {
        workload.carries.as_ref()?;
        let name_of = |metric: &str| Some(workload.queue_of(metric)?.0);

        let names = match name_of(metric) {
            Some(name) => vec![name],
            None if metric == COMPOSITE_METRIC => {
                let operator = &autoscaler.keda.as_deref()?.operator;
                let names = operator.triggers.iter().map(|it| name_of(&it.metric));
                names.collect::<Option<_>>().filter(|_| is_sum(operator))?
            }
            None => return None,
        };
        Some(Self {
            left: Left::Queues(names),
            ..Self::nothing()
        })
    }

    /// `None` if the metric's selector matches no series.
    fn of_series(spec: &MetricSpec, series: &'w [Series]) -> Option<Self> {
        let selector = selector(spec);
        let meant = series
            .iter()
            .filter(|one| selector.matches_with(|key| one.labels.get(key)?.as_str()));
        let shared: Vec<_> = meant.map(|one| &*one.table).collect();
        (!shared.is_empty()).then(|| Self {
            shared,
            ..Self::nothing()
        })
    }

    const fn nothing() -> Self {
        Self {
            shared: Vec::new(),
            each: None,
            left: Left::Nothing,
            is_total: false,
            allowed: 0,
            whole: 0,
        }
    }

    /// An upper limit of the demand in any second with `ready` pods; infinite if earlier seconds
    /// add to it.
    pub fn most(&self, ready: i64) -> f64 {
        if let Left::Nothing = self.left {
            let each = self.each.map_or(0.0, Table::most) * float(ready);
            self.shared.iter().map(|table| table.most()).sum::<f64>() + each
        } else {
            f64::INFINITY
        }
    }

    /// The total demand on `ready` pods at each second from `from` up to `to`.
    pub fn between(
        &self,
        carried: Option<&Carried>,
        ready: i32,
        from: Second,
        to: Second,
    ) -> Cow<'w, [f64]> {
        if let (&[only], None, Left::Nothing) = (&*self.shared, self.each, &self.left) {
            return Cow::Borrowed(only.between(from, to));
        }
        if let (&[only], Some(each), Left::Nothing) = (&*self.shared, self.each, &self.left) {
            let pairs = only.between(from, to).iter().zip(each.between(from, to));
            if count(pairs.len()) == to - from {
                return pairs
                    .map(|(shared, each)| shared + each * f64::from(ready))
                    .collect();
            }
        }
        if let ([], Some(each), Left::Nothing) = (&*self.shared, self.each, &self.left)
            && count(each.between(from, to).len()) == to - from
        {
            return each
                .between(from, to)
                .iter()
                .map(|each| each * f64::from(ready))
                .collect();
        }

        let left = |at| match (&self.left, carried) {
            (Left::Retried, Some(carried)) => carried.retried_at(at),
            (Left::Queues(names), Some(carried)) => {
                names.iter().map(|name| carried.backlog_at(name, at)).sum()
            }
            _ => 0,
        };
        let bear = |at| {
            let shared: i64 = self.shared.iter().map(|table| table.at(at)).sum();
            let each = self.each.map_or(0, |table| table.at(at));
            float(shared + left(at) + each * i64::from(ready))
        };
        (from..to).map(bear).collect()
    }
}
