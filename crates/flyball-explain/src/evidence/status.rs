//! What the controller wrote into the status, as far as it was shown. What was not shown is `None` here, never a default.

use std::ops::RangeInclusive;
use std::sync::Arc;

use flyball_api::autoscaling::is_scaling_disabled;
use flyball_api::autoscaling::v2::{
    HorizontalPodAutoscaler, HorizontalPodAutoscalerCondition as Condition, MetricStatus,
};
use flyball_api::quantity::Quantity;
use flyball_core::behavior::bounds::Limit;
use flyball_core::behavior::stabilize::Held;
use flyball_core::go_amd64;
use flyball_core::metric::{Aim, Metric};
use flyball_core::policy::{Policy, Settings};
use flyball_core::ratio::Band;
use flyball_core::release::Change;
use flyball_core::step::Hold;
use flyball_hpa::lower;

use crate::input::gaps::{Gap, Gaps};
use crate::input::served::{current, entry};
use crate::view;

/// The status of an autoscaler.
pub(crate) struct Status<'a> {
    pub(crate) hpa: &'a HorizontalPodAutoscaler,
    /// It has placeholders where `gaps` says so.
    pub(crate) policy: Policy,
    pub(crate) gaps: Gaps<'a>,
    /// `currentReplicas`: the size before the last sync that could read it.
    pub(crate) current: Option<i32>,
    /// `desiredReplicas`: the size after the last sync that did not fail.
    pub(crate) desired: Option<i32>,
    pub(crate) min: Option<i32>,
    pub(crate) max: Option<i32>,
    /// One for each metric of the policy.
    pub(crate) readings: Vec<Reading>,
}

/// How the last sync ended, by the condition `AbleToScale`. That is the only one that every sync writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum End {
    /// The scale could not be read. Everything else in the status is older.
    NoScale,
    /// The target has zero replicas.
    Paused,
    /// The metrics gave no size.
    NoSize,
    /// The size stays; a window has replaced the recommendation, or not.
    Kept(Option<Held>),
    /// The size stays because it was changed a short time ago, as in Kubernetes before 1.12.
    Backoff,
    Scaled,
    /// Another size could not be written.
    Unwritten,
    /// The condition was not shown, or it does not fit the sizes.
    Unknown,
}

/// What the status says of one metric.
#[derive(Clone, Debug)]
pub(crate) enum Reading {
    Known(Figure),
    /// The entry of the metric with this name is empty: it failed, if the sync read metrics at all.
    Empty(String),
    Unknown,
}

/// The value of a metric beside its target: percent, or thousandths.
#[derive(Clone, Debug)]
pub(crate) struct Figure {
    pub(crate) metric: Arc<Metric>,
    pub(crate) name: String,
    pub(crate) value: i64,
    pub(crate) target: i64,
    /// Whether a replica count that is too large becomes the largest one, and not a negative one.
    pub(crate) is_capped: bool,
}

impl<'a> Status<'a> {
    pub(crate) fn new(hpa: &'a HorizontalPodAutoscaler, settings: &Settings) -> Self {
        let policy = lower::policy(hpa, settings);
        let gaps = Gaps::of(hpa);
        let shown = |gap, size: i32| (!gaps.has(gap) && size >= 0).then_some(size);

        let metrics = policy.metrics.iter().enumerate();
        let readings = metrics.map(|(index, metric)| {
            let is_nameless = view::metric_name(metric).is_empty() && policy.metrics.len() > 1;
            let name = if is_nameless {
                format!("metric {}", index + 1)
            } else {
                view::name(metric)
            };
            match Reading::new(metric, name, entry(hpa, index), settings) {
                Reading::Known(figure) if figure.may_be_of_no_pods(hpa, settings) => {
                    Reading::Unknown
                }
                reading => reading,
            }
        });

        let mut status = Self {
            hpa,
            gaps,
            current: shown(Gap::CurrentReplicas, hpa.status.current_replicas),
            desired: shown(Gap::DesiredReplicas, hpa.status.desired_replicas),
            min: shown(Gap::MinReplicas, policy.min()),
            max: shown(Gap::MaxReplicas, policy.replicas_max),
            readings: readings.collect(),
            policy,
        };

        // Such a sync reads no metrics, so the size is from another moment than the conditions.
        if status.current == Some(0) && status.min > Some(0) && status.end() == End::NoSize {
            status.current = None;
            status.desired = None;
        }
        status
    }

    /// Whether there is anything about a sync beyond the sizes, or nothing but the status to go by.
    pub(crate) fn is_evidence(&self) -> bool {
        let status = &self.hpa.status;
        !status.conditions.is_empty()
            || !status.current_metrics.is_empty()
            || !self.gaps.can_decide()
    }

    /// Whether the status is that of an autoscaler that was just created.
    pub(crate) fn is_blank(&self) -> bool {
        !self.is_evidence() && self.current == Some(0) && self.desired == Some(0)
    }

    /// Whether the input has the settings of the autoscaler, and nothing of its status.
    pub(crate) fn is_manifest(&self) -> bool {
        let is_unknown = |reading: &Reading| matches!(reading, Reading::Unknown);
        let has_status = self.current.is_some()
            || !self.hpa.status.conditions.is_empty()
            || !self.readings.iter().all(is_unknown);
        self.is_blank() || !has_status && !self.gaps.has(Gap::Details)
    }

    pub(crate) fn condition(&self, kind: &str) -> Option<&'a Condition> {
        let mut conditions = self.hpa.status.conditions.iter();
        conditions.find(|one| one.r#type == kind)
    }

    pub(crate) fn reason(&self, kind: &str) -> &'a str {
        self.condition(kind).map_or("", |one| one.reason.as_str())
    }

    /// Whether an autoscaler of the other kind scales the target instead of this one.
    pub(crate) fn is_taken(&self) -> bool {
        self.reason("AbleToScale") == "TargetTaken"
    }

    pub(crate) fn end(&self) -> End {
        let sizes = self.current.zip(self.desired);
        let is_same = sizes.map(|(current, desired)| current == desired);
        let can_be_same = is_same != Some(false);
        let can_differ = is_same != Some(true);
        match self.reason("AbleToScale") {
            "FailedGetScale" | "TargetTaken" => End::NoScale,
            "FailedUpdateScale" => End::Unwritten,
            "SucceededGetScale" => match (self.reason("ScalingActive"), self.current) {
                (reason, Some(0) | None) if is_scaling_disabled(reason) => End::Paused,
                ("", Some(0) | None) => End::Unknown,
                _ => End::NoSize,
            },
            "ReadyForNewScale" if can_be_same => End::Kept(None),
            "ScaleUpStabilized" if can_be_same => End::Kept(Some(Held::Up)),
            "ScaleDownStabilized" if can_be_same => End::Kept(Some(Held::Down)),
            "BackoffUpscale" | "BackoffDownscale" | "BackoffBoth" => End::Backoff,
            "SucceededRescale" if can_differ => End::Scaled,
            _ => End::Unknown,
        }
    }

    /// Whether the size was outside the bounds, so that the sync read no metrics and left the other conditions as they were.
    pub(crate) fn is_clamped(&self) -> Option<bool> {
        if self.figures().next().is_some() {
            return Some(false);
        }
        let current = self.current.filter(|_| self.is_current())?;
        let above = self.max.map(|max| current > max);
        let below = self.min.map(|min| current > 0 && current < min);
        match (above, below) {
            (Some(true), _) | (_, Some(true)) => Some(true),
            _ => above.and(below),
        }
    }

    /// What `ScalingLimited` says, if the last sync wrote it. `selectPolicy: Disabled` is reported as a rate.
    pub(crate) fn limit(&self) -> Option<Limit> {
        let is_written = match self.end() {
            End::Kept(_) => true,
            End::Scaled | End::Unwritten => self.is_clamped() == Some(false),
            _ => false,
        };
        let limits = [
            Limit::Nothing,
            Limit::UpRate,
            Limit::DownRate,
            Limit::Max,
            Limit::Min,
        ];
        let reason = self.reason("ScalingLimited");
        let mut limits = limits.into_iter();
        limits.find(|limit| is_written && limit.say().0.name() == reason)
    }

    /// Why the size stayed, if a condition says so.
    pub(crate) fn hold(&self) -> Option<Hold> {
        match (self.end(), self.limit()) {
            (End::NoScale, _) if self.is_taken() => Some(Hold::TargetTaken),
            (End::NoScale, _) => Some(Hold::ScaleUnreadable),
            (End::Paused, _) => Some(Hold::Paused),
            (End::Kept(Some(_)), _) => Some(Hold::StabilizationWindow),
            (End::Kept(None), Some(Limit::Max)) => Some(Hold::BoundMax),
            (End::Kept(None), Some(Limit::Min)) => Some(Hold::BoundMin),
            (End::Kept(None), Some(Limit::UpRate | Limit::DownRate)) => Some(Hold::RateLimit),
            _ => None,
        }
    }

    /// The condition that says why the last sync failed.
    pub(crate) fn failure(&self) -> Option<&'a Condition> {
        let inactive = self
            .condition("ScalingActive")
            .filter(|one| one.status == "False" && !is_scaling_disabled(&one.reason));
        match self.end() {
            End::NoScale | End::Unwritten => self.condition("AbleToScale"),
            End::NoSize => inactive,
            End::Unknown if self.is_clamped() != Some(true) => inactive,
            _ => None,
        }
    }

    /// The names of the metrics that failed in the last sync.
    pub(crate) fn failed(&self) -> Vec<&str> {
        let has_read = match self.end() {
            End::NoScale | End::Paused => false,
            End::NoSize | End::Kept(_) | End::Backoff => true,
            End::Scaled | End::Unwritten => self.is_clamped() == Some(false),
            End::Unknown => self.is_clamped() == Some(false) && self.current != Some(0),
        };
        let empty = self.readings.iter().filter_map(|reading| match reading {
            Reading::Empty(name) if has_read => Some(name.as_str()),
            _ => None,
        });
        empty.collect()
    }

    pub(crate) fn figures(&self) -> impl Iterator<Item = &Figure> {
        self.readings.iter().filter_map(|reading| match reading {
            Reading::Known(figure) => Some(figure),
            _ => None,
        })
    }

    /// Whether the figures are those of all metrics that did not fail, and their targets those of the last sync.
    pub(crate) fn has_all_figures(&self) -> bool {
        let is_unknown = |reading: &Reading| matches!(reading, Reading::Unknown);
        let active = self.condition("ScalingActive");
        let winner = active.and_then(|one| one.message.split_once("a replica count from "));
        let is_listed = winner.is_none_or(|(_, named)| {
            self.figures()
                .any(|figure| named.contains(view::metric_name(&figure.metric)))
        });
        is_listed
            && self.is_current()
            && !self.gaps.has(Gap::Metrics)
            && !self.readings.iter().any(is_unknown)
    }

    /// Whether the last sync has seen the present specification.
    pub(crate) fn is_current(&self) -> bool {
        let observed = self.hpa.status.observed_generation;
        observed.is_none_or(|observed| observed >= self.hpa.metadata.generation)
    }

    /// Whether the autoscaler's own tolerances are known, or that it has none.
    pub(crate) fn knows_tolerance(&self) -> bool {
        !self.gaps.has_any(&[Gap::Behavior, Gap::Tolerance])
    }

    /// The tolerances of the policy.
    pub(crate) fn band(&self) -> Band {
        Band::of(&self.policy)
    }

    /// Whether the figures ask for more than `maxReplicas`.
    pub(crate) fn asks_above_max(&self) -> bool {
        let asked = self.asked(self.band()).zip(self.max);
        asked.is_some_and(|((_, asked), max)| *asked.start() > max)
    }

    /// The figure that asks for most, and what it asks for if exactly the current replicas count.
    pub(crate) fn asked(&self, band: Band) -> Option<(&Figure, RangeInclusive<i32>)> {
        let current = self.current.filter(|current| *current > 0)?;
        let all = self.figures().map(|one| (one, one.asks(current, band)));
        all.reduce(|(first, a), (second, b)| {
            let figure = if b.end() > a.end() { second } else { first };
            (figure, *a.start().max(b.start())..=*a.end().max(b.end()))
        })
    }
}

impl Reading {
    fn new(
        metric: &Arc<Metric>,
        name: String,
        entry: Option<&MetricStatus>,
        settings: &Settings,
    ) -> Self {
        let Some(entry) = entry else {
            return Self::Unknown;
        };
        let Some(current) = current(entry) else {
            return Self::Empty(name);
        };

        let is_value = |quantity: &&Quantity| !flyball_hpa::raise::is_average_of_no_pods(quantity);
        let milli = |quantity: &Option<Quantity>| {
            quantity
                .as_ref()
                .filter(is_value)
                .map(Quantity::milli_value)
        };
        let (value, target) = match metric.aim() {
            Aim::Utilization(percent) => {
                (current.average_utilization.map(i64::from), percent.into())
            }
            Aim::AverageValue(target) => (milli(&current.average_value), target),
            Aim::Value(target) => (milli(&current.value), target),
            Aim::Nothing => (None, 0),
        };

        match value.filter(|value| *value > -i64::MAX && target > 0) {
            Some(value) => Self::Known(Figure {
                metric: metric.clone(),
                name,
                value,
                target,
                is_capped: settings.release().has(Change::cap_of(metric)),
            }),
            None => Self::Unknown,
        }
    }
}

impl Figure {
    pub(crate) fn ratio(&self) -> f64 {
        self.value as f64 / self.target as f64
    }

    /// Whether it may be the 0 that some releases write for the average of a total while there are no pods.
    fn may_be_of_no_pods(&self, hpa: &HorizontalPodAutoscaler, settings: &Settings) -> bool {
        let from = hpa.status.current_replicas;
        let to = hpa.status.desired_replicas;
        settings.release().has(Change::AverageOfNoPods)
            && self.is_divided()
            && self.value == 0
            && (from == 0 || to > from)
    }

    /// Whether it is a total that was divided by the pods that existed, and rounded up.
    pub(crate) fn is_divided(&self) -> bool {
        let is_total = self.metric.is_object() || self.metric.is_external();
        is_total && matches!(self.metric.aim(), Aim::AverageValue(_))
    }

    /// What it asks for if `replicas` pods count. A rounded figure can stand for several sizes.
    pub(crate) fn asks(&self, replicas: i32, band: Band) -> RangeInclusive<i32> {
        let size = |ratio: f64, exact: f64| {
            if band.contains(ratio) {
                replicas
            } else if !self.is_capped && exact > f64::from(i32::MAX) {
                0
            } else {
                go_amd64::ceil_to_i32_capped(exact.max(0.0))
            }
        };
        let pods = f64::from(replicas);
        let target = self.target as f64;
        if !self.is_divided() {
            let size = size(self.ratio(), self.ratio() * pods);
            return size..=size;
        }
        let of_total = |total: f64| size(total / (target * pods), total / target);
        let highest = self.value as f64 * pods;
        let one = of_total(highest - pods + 1.0);
        let other = of_total(highest);
        one.min(other)..=one.max(other)
    }
}
