//! What one pod can serve: the line above which a load counts as overload, and the words for it.
//!
//! It is determined once, and must not move when other targets are tried.

use std::ops::Range;
use std::str::FromStr;

use flyball_api::InputError;
use flyball_api::pod::admitted::AdmittedPod;
use flyball_core::metric::Aim;
use flyball_core::ratio::Band;
use flyball_core::request::PodLevel;
use flyball_text::words::harmless;
use flyball_workloads::load::curve::{MILLI, amount};
use serde::Serialize;

use super::waits::{USUAL_WAIT, Waits};
use super::yardstick::Yardstick;
use crate::Second;
use crate::demand::Demand;
use crate::number::{float, integer};
use crate::queue::ReadQueue;
use crate::run::Pods;
use crate::world::{Autoscaler, Container, Workload, World};

/// From this part of its limit on, a pod is near it. Throttling begins well below the limit.
pub const NEAR_PERCENT: i64 = 80;

/// **Bound:** a capacity from the user, so that the sum over the pods does not overflow.
const MILLI_MAX: i64 = 1 << 46;

/// How far a pod can go above its CPU request. No node reserves that, so only the user can say it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Burst {
    /// Not at all.
    #[default]
    Never,
    /// Up to this percentage of the request, which is above 100.
    ToPercent(i64),
    /// Up to its limit.
    ToLimit,
}

/// The user's value for what one pod can serve: `800m`, `150%` of its request, or `METRIC=40`.
#[derive(Clone, Debug, PartialEq)]
pub struct Given {
    metric: Option<String>,
    size: Size,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Size {
    Milli(i64),
    Percent(f64),
}

impl FromStr for Given {
    type Err = InputError;

    fn from_str(text: &str) -> Result<Self, InputError> {
        let (metric, size) = match text.split_once('=') {
            Some((metric, size)) => (Some(metric.to_owned()), size),
            None => (None, text),
        };
        let size = if let Some(percent) = size.strip_suffix('%') {
            let percent = percent.trim().parse().ok();
            percent
                .filter(|it| (1.0..1e6).contains(it))
                .map(Size::Percent)
        } else {
            let milli = amount(&size.into()).ok();
            let milli = milli.and_then(|nano| i64::try_from(nano / MILLI).ok());
            milli
                .filter(|it| (1..MILLI_MAX).contains(it))
                .map(Size::Milli)
        };
        let size = size.ok_or_else(|| {
            "write what one pod can serve: 800m, 150% of its request, or METRIC=40".to_owned()
        })?;
        Ok(Self { metric, size })
    }
}

/// Where a capacity comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Basis {
    /// The user's value.
    Given,
    /// The limits of the containers.
    Limit,
    /// 80% of the limits, for recorded usage.
    NearLimit,
    /// The requests. A pod may well be able to use more.
    Request,
    /// The target of the metric.
    Target,
}

impl Basis {
    /// What a pod is when its load is higher, such as `overloaded` or `above the request`.
    pub const fn words(self) -> &'static str {
        match self {
            Self::Given | Self::Limit => "overloaded",
            Self::NearLimit => "near the limit",
            Self::Request => "above the request",
            Self::Target => "above target",
        }
    }
}

/// The capacity of one pod for one metric.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Line {
    /// The name of the metric.
    pub metric: String,
    /// Where the capacity comes from.
    pub basis: Basis,
    /// The capacity in thousandths. For a target of the type `Value`, it is that of all pods.
    pub per_pod_milli: i64,
    /// The index of the metric; `None` for cpu and memory, which are found by their names.
    #[serde(skip)]
    index: Option<usize>,
    /// The same capacity as [`Demand::allowed`].
    #[serde(skip)]
    allowed: i64,
    /// What a pod requests of the metric, in thousandths.
    #[serde(skip)]
    pub(super) request_milli: Option<i64>,
    /// Whether it is a target that the run has replaced with another one.
    #[serde(skip)]
    pub is_old_target: bool,
    /// Whether its metric is that of a simulated queue.
    #[serde(skip)]
    pub is_queue: bool,
}

/// What a pod is when its load is above this line, such as `above the request`.
pub const fn overload_words(line: &Line) -> &'static str {
    if line.is_old_target {
        "above old target"
    } else {
        line.basis.words()
    }
}

impl Line {
    /// Whether it is the target of the autoscaler that runs.
    pub fn is_own_target(&self) -> bool {
        self.basis == Basis::Target && !self.is_old_target
    }

    /// What a peak of 100% is, in thousandths: the request, or else the capacity.
    pub fn whole_milli(&self) -> f64 {
        float(self.request_milli.unwrap_or(self.per_pod_milli).max(1))
    }

    /// What counts, such as `cpu per ready pod above its limit of 1`.
    pub fn describe(&self) -> String {
        let size = |milli: i64| match self.metric.as_str() {
            "memory" => format!("{}Mi", (milli / 1000) >> 20),
            "cpu" if milli % 1000 != 0 => format!("{milli}m"),
            _ => (float(milli) / 1000.0).to_string(),
        };
        let (line, milli) = match self.basis {
            Basis::Given => ("the given capacity".to_owned(), self.per_pod_milli),
            Basis::Limit => ("its limit".to_owned(), self.per_pod_milli),
            Basis::NearLimit => (
                format!("{NEAR_PERCENT}% of its limit"),
                self.allowed / NEAR_PERCENT,
            ),
            Basis::Request => ("its request".to_owned(), self.per_pod_milli),
            Basis::Target if self.is_old_target => {
                ("the old target".to_owned(), self.per_pod_milli)
            }
            Basis::Target => ("the target".to_owned(), self.per_pod_milli),
        };
        let metric = harmless(&self.metric);
        format!("{metric} per ready pod above {line} of {}", size(milli))
    }

    fn new(metric: &str, index: Option<usize>, basis: Basis, allowed: i64) -> Self {
        Self {
            metric: metric.to_owned(),
            basis,
            per_pod_milli: allowed / 100,
            index,
            allowed,
            request_milli: None,
            is_old_target: false,
            is_queue: false,
        }
    }

    /// The line of cpu or memory, if the pods have limits or requests for it.
    fn of_resource(resource: &str, workload: &Workload, is_recorded: bool) -> Option<Self> {
        let (basis, allowed) = match limit(workload, resource) {
            Some(limit) if is_recorded => (Basis::NearLimit, limit.saturating_mul(NEAR_PERCENT)),
            Some(limit) => (Basis::Limit, limit.saturating_mul(100)),
            None => (Basis::Request, request(workload, resource)? * 100),
        };
        Some(Self::new(resource, None, basis, allowed))
    }

    /// The line of cpu: what a pod can count on, or its limit if that is lower.
    fn of_cpu(autoscaler: &Autoscaler, workload: &Workload, yardstick: &Yardstick) -> Option<Self> {
        let of_limit = Self::of_resource("cpu", workload, yardstick.is_recorded)?;
        let has_limit = of_limit.basis != Basis::Request;
        let Some(request) = request(workload, "cpu") else {
            return Some(of_limit);
        };

        let (basis, percent) = match yardstick.burst {
            Burst::ToPercent(percent) => (Basis::Given, percent),
            Burst::Never | Burst::ToLimit => (Basis::Request, 100),
        };
        let allowed = request.saturating_mul(percent).min(MILLI_MAX);

        let counts_on_limit = yardstick.burst == Burst::ToLimit
            || !yardstick.capacity.is_empty()
            || aims_above(request, autoscaler, workload);
        if has_limit && (counts_on_limit || of_limit.allowed <= allowed) {
            return Some(of_limit);
        }
        Some(Self::new("cpu", None, basis, allowed))
    }

    fn take(&mut self, size: Size, workload: &Workload) -> Result<(), InputError> {
        let milli = match size {
            Size::Milli(milli) => milli,
            Size::Percent(percent) => {
                let request = request(workload, &self.metric).ok_or_else(|| {
                    let metric = harmless(&self.metric);
                    format!(
                        "--capacity: the pods request no {metric}: write an amount instead of \
                         a percentage"
                    )
                })?;
                integer(float(request) * percent / 100.0).max(1)
            }
        };

        let allowed = milli.saturating_mul(100);
        *self = Self {
            request_milli: self.request_milli,
            ..Self::new(&self.metric, self.index, Basis::Given, allowed)
        };
        Ok(())
    }
}

/// What the pods of one autoscaler can serve.
#[derive(Clone, Debug)]
pub struct Capacity {
    /// One for each metric that has a load, cpu first.
    lines: Vec<Line>,
    autoscaler: Autoscaler,
    /// The seconds that a job may wait.
    wait: Second,
}

/// The same capacity without the lines of queues, for which the waits say more.
pub fn without_queues(mut capacity: Capacity) -> Capacity {
    capacity.lines.retain(|line| !line.is_queue);
    capacity
}

impl Capacity {
    /// The same capacity if a job may wait so many seconds.
    #[must_use]
    pub fn with_wait(self, wait: Second) -> Self {
        Self { wait, ..self }
    }

    /// The capacity for the autoscaler with this index: the user's value, else the CPU request or
    /// a lower limit, else the target. For memory, the limit comes before the request.
    ///
    /// # Errors
    /// The user's value is for a metric without a load, or a percentage of a missing request.
    pub fn of(world: &World, autoscaler: usize, yardstick: &Yardstick) -> Result<Self, InputError> {
        let mut capacity = Self::assumed(world, autoscaler, yardstick);
        let workload = &world.workloads[capacity.autoscaler.target];
        let names: Vec<_> = capacity.lines.iter().map(|it| &*it.metric).collect();
        let names = harmless(&names.join(", "));

        yardstick.wait_of(&capacity.autoscaler)?;
        let plan = capacity.autoscaler.keda.as_deref();

        for Given { metric, size } in &yardstick.capacity {
            let metric = metric.as_deref().map(|name| {
                let of_trigger = plan.and_then(|it| it.metric_of_trigger(name));
                of_trigger.unwrap_or(name)
            });
            let is_meant = |line: &&mut Line| metric.is_none_or(|it| it == line.metric);
            let line = capacity.lines.iter_mut().find(is_meant).ok_or_else(|| {
                let name = harmless(&capacity.autoscaler.hpa.metadata.name);
                match names.as_str() {
                    "" => format!("--capacity: no metric of {name} has a load: add one"),
                    names => format!(
                        "--capacity: the loads of {name} are {names}: use one of these names"
                    ),
                }
            })?;
            line.take(*size, workload)?;
        }

        // The user knows best what limits the pods.
        if !yardstick.capacity.is_empty() {
            let is_known = |line: &Line| !matches!(line.basis, Basis::Request);
            capacity.lines.retain(is_known);
        }
        Ok(capacity)
    }

    /// The capacity if the user gives none.
    pub fn assumed(world: &World, autoscaler: usize, yardstick: &Yardstick) -> Self {
        let running = &world.autoscalers[autoscaler];
        let autoscaler = if yardstick.is_target {
            running.clone()
        } else {
            yardstick.old_targets.restore(running)
        };

        let workload = &world.workloads[autoscaler.target];
        let of_resource = |resource: &str| {
            Demand::of_resource(resource, workload).filter(|_| !yardstick.is_target)?;
            match resource {
                "cpu" => Line::of_cpu(&autoscaler, workload, yardstick),
                _ => Line::of_resource(resource, workload, yardstick.is_recorded),
            }
        };

        let mut lines: Vec<Line> = of_resource("cpu").into_iter().collect();
        for (index, demand) in Demand::all(&autoscaler, workload) {
            let metric = &autoscaler.policy.metrics[index];
            let line = metric.resource().and_then(|it| of_resource(it));
            let line = line.unwrap_or_else(|| Line {
                is_old_target: metric.aim() != running.policy.metrics[index].aim(),
                is_queue: demand.is_queue(),
                ..Line::new(
                    &super::name(metric),
                    Some(index),
                    Basis::Target,
                    demand.allowed,
                )
            });
            if line.allowed > 0 && !lines.contains(&line) {
                lines.push(line);
            }
        }

        for line in &mut lines {
            line.request_milli = request(workload, &line.metric);
        }

        let wait = yardstick.wait_of(running).ok().flatten();
        Self {
            lines,
            autoscaler,
            wait: wait.unwrap_or(USUAL_WAIT),
        }
    }

    /// The waits of the jobs that arrive in `time`, if the workload has these pods.
    pub(super) fn waits(
        &self,
        world: &World,
        pods: &[(Range<Second>, Pods)],
        time: &Range<Second>,
    ) -> Option<Waits> {
        let queues = ReadQueue::of(&self.autoscaler, &world.workloads[self.autoscaler.target]);
        let each = queues.iter().map(|it| Waits::of(it, pods, time, self.wait));
        each.fold(None, Waits::joined)
    }

    /// The line of cpu, or else of the first metric with a load.
    pub fn main(&self) -> Option<&Line> {
        self.lines.first()
    }

    /// By which part a load can exceed this line without a scale-up.
    pub(super) fn tolerance(&self, line: &Line) -> f64 {
        if line.is_own_target() {
            Band::of(&self.autoscaler.policy).up
        } else {
            0.0
        }
    }

    /// Each line with the demand that it limits.
    pub fn demands<'w>(&self, world: &'w World) -> Vec<(&Line, Demand<'w>)> {
        let workload = &world.workloads[self.autoscaler.target];
        let demands = self.lines.iter().filter_map(|line| {
            let mut demand = match line.index {
                None => Demand::of_resource(&line.metric, workload)?,
                Some(index) => {
                    let mut all = Demand::all(&self.autoscaler, workload).into_iter();
                    all.find(|(known, _)| *known == index)?.1
                }
            };
            demand.allowed = line.allowed;
            Some((line, demand))
        });
        demands.collect()
    }
}

/// Whether a CPU target is above the request. Its author counts on more.
fn aims_above(request: i64, autoscaler: &Autoscaler, workload: &Workload) -> bool {
    Demand::all(autoscaler, workload)
        .iter()
        .any(|(index, demand)| {
            let metric = &autoscaler.policy.metrics[*index];
            let is_above = match metric.aim() {
                Aim::Utilization(percent) => percent > 100,
                _ => demand.whole > request,
            };

            is_above && metric.resource().is_some_and(|name| &**name == "cpu")
        })
}

/// What a pod requests, in thousandths.
fn request(workload: &Workload, resource: &str) -> Option<i64> {
    let request = workload
        .requests
        .of(&resource.into(), None, PodLevel::Honoured);
    request.ok().filter(|request| *request > 0)
}

/// The limit of a pod in thousandths. A sidecar's generous CPU limit doesn't help the busiest container.
pub(super) fn limit(workload: &Workload, resource: &str) -> Option<i64> {
    let of_pod = AdmittedPod::of_template(&workload.manifest, []).limit(resource, None)?;
    let busiest = workload.containers.iter().max_by_key(|it| it.part)?;

    Some(match (resource, busiest.cpu_limit) {
        ("cpu", Some(own)) => {
            let factor = Container::pod_factor(&workload.containers, Some(&busiest.name));
            of_pod.min(integer((float(own) * factor).round()))
        }
        _ => of_pod,
    })
}
