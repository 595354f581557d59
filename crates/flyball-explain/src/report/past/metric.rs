//! The metrics that an autoscaler had at a scrape. The series have names, targets and values, and today's spec adds the types.

use std::sync::Arc;

use flyball_core::metric::{Aim, Metric, Source, Target, TargetKind};
use flyball_core::policy::Policy;
use flyball_core::release::Change;

use super::scrape::{Scrape, ScrapedMetric};
use crate::evidence::status::{Figure, Reading};
use crate::{view, words};

// The positions in `TARGET_TYPES`.
const AVERAGE: usize = 0;
const UTILIZATION: usize = 1;
const VALUE: usize = 2;

/// One metric at one scrape. Its numbers are percent, or thousandths.
pub(super) struct PastMetric {
    metric: Arc<Metric>,
    pub(super) name: String,
    pub(super) target: i64,
    /// Whether the target is recorded. If not, it is today's.
    pub(super) is_target_recorded: bool,
    pub(super) value: Option<i64>,
    pub(super) has_sample: bool,
    /// Several metrics have these labels, and Prometheus has kept only one sample.
    pub(super) is_ambiguous: bool,
}

impl PastMetric {
    pub(super) fn all(scrape: &Scrape, today: &Policy) -> Vec<Self> {
        let mut all = Vec::with_capacity(scrape.metrics.len());
        for samples in &scrape.metrics {
            let metrics = today.metrics.iter().map(|metric| &**metric);
            let matching: Vec<_> = metrics
                .filter(|metric| is_recorded_as(metric, samples, scrape))
                .collect();
            all.extend(Self::with_labels(samples, scrape, &matching));
        }
        all
    }

    /// Returns the metrics behind one set of labels. `matching` are those of today's spec.
    fn with_labels(samples: &ScrapedMetric, scrape: &Scrape, matching: &[&Metric]) -> Vec<Self> {
        // Several targets for one resource share its value. Other metrics with one name can differ in their selectors.
        let is_ambiguous = matching
            .windows(2)
            .any(|pair| pair[0].resource().is_none() || pair[0].source != pair[1].source);
        if is_ambiguous || matching.len() < 2 {
            let present = matching.first().copied();
            return Vec::from_iter(Self::new(samples, scrape, present, is_ambiguous));
        }

        // Only the first target of each type is recorded, so the others are today's.
        let mut unused = samples.targets;
        let metrics = matching.iter().filter_map(|metric| {
            let (kind, _) = target_of(metric)?;
            let mut own = samples.clone();
            own.targets = [None; 3];
            own.targets[kind] = unused[kind].take();
            Self::new(&own, scrape, Some(*metric), false)
        });
        metrics.collect()
    }

    /// Returns `None` if it has no target, neither then nor today.
    fn new(
        samples: &ScrapedMetric,
        scrape: &Scrape,
        present: Option<&Metric>,
        is_ambiguous: bool,
    ) -> Option<Self> {
        let present_target = present.and_then(target_of);
        let preferred = present_target.map(|(kind, _)| kind).into_iter();
        let mut kinds = preferred.chain([AVERAGE, UTILIZATION, VALUE]);
        let recorded = kinds.find_map(|kind| Some((kind, number(samples.targets[kind]?, kind))));
        let (kind, target) = recorded.or(present_target)?;

        let metric = Metric {
            source: present.map_or_else(|| removed_source(samples), |one| one.source.clone()),
            target: Target {
                kind: match kind {
                    AVERAGE => TargetKind::AverageValue,
                    UTILIZATION => TargetKind::Utilization,
                    _ => TargetKind::Value,
                },
                value: (kind == VALUE).then_some(target),
                average_value: (kind == AVERAGE).then_some(target),
                average_utilization: (kind == UTILIZATION).then_some(target as i32),
            },
        };

        // An average over no pods has overflowed, or is a placeholder.
        let is_placeholder =
            |value: i64| scrape.current == 0 || value == 0 && scrape.ready == Some(0);
        let is_real = |value: &i64| {
            value.unsigned_abs() < 1 << 62 && !(kind == AVERAGE && is_placeholder(*value))
        };
        let value = samples.values[kind].or(samples.computed[kind]);
        let value = value.map(|value| number(value, kind));

        Some(Self {
            name: words::in_prose(&view::name(&metric)),
            metric: Arc::new(metric),
            target,
            is_target_recorded: recorded.is_some(),
            value: value.filter(|value| !is_ambiguous && is_real(value)),
            has_sample: samples.values.iter().any(Option::is_some),
            is_ambiguous,
        })
    }

    /// Returns what the status said. If no metric has a value, the series may have been dropped.
    pub(super) fn reading(&self, scrape: &Scrape, today: &Policy) -> Reading {
        match self.value {
            Some(value) if self.has_sample && self.target > 0 => Reading::Known(Figure {
                metric: self.metric.clone(),
                name: self.name.clone(),
                value,
                target: self.target,
                is_capped: today.settings.release().has(Change::cap_of(&self.metric)),
            }),
            None if !self.has_sample && scrape.has_values() => Reading::Empty(self.name.clone()),
            _ => Reading::Unknown,
        }
    }

    /// Returns its value as a multiple of its target, if that value is not the HPA's own.
    pub(super) fn computed_ratio(&self) -> Option<f64> {
        let value = self.value.filter(|_| !self.has_sample && self.target > 0)?;
        Some(value as f64 / self.target as f64)
    }

    pub(super) fn is_external(&self) -> bool {
        self.metric.is_external()
    }

    /// Whether the numbers of both can be compared.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        self.name == other.name && self.metric.target.kind == other.metric.target.kind
    }

    /// Returns a value or a target of this metric with its unit.
    pub(super) fn amount(&self, number: i64) -> String {
        match self.metric.target.kind {
            TargetKind::Utilization => format!("{number}%"),
            _ => words::amount(number as f64, view::unit(&self.metric)),
        }
    }
}

fn is_recorded_as(metric: &Metric, samples: &ScrapedMetric, scrape: &Scrape) -> bool {
    let has_container_label = scrape.metrics.iter().any(|one| !one.container.is_empty());
    let container = match &metric.source {
        Source::ContainerResource { container, .. } if has_container_label => container,
        _ => "",
    };
    *samples.name == *view::metric_name(metric) && *samples.container == *container
}

/// Returns the type of the target, and its number.
fn target_of(metric: &Metric) -> Option<(usize, i64)> {
    match metric.aim() {
        Aim::AverageValue(target) => Some((AVERAGE, target)),
        Aim::Utilization(percent) => Some((UTILIZATION, percent.into())),
        Aim::Value(target) => Some((VALUE, target)),
        Aim::Nothing => None,
    }
}

fn number(sample: f64, kind: usize) -> i64 {
    let factor = if kind == UTILIZATION { 1.0 } else { 1000.0 };
    (sample * factor).round() as i64
}

/// Returns the source of a metric that today's spec lacks. If its name doesn't tell, it is External, which allows the fewest conclusions.
fn removed_source(samples: &ScrapedMetric) -> Source {
    let name = samples.name.clone();

    if !samples.container.is_empty() {
        Source::ContainerResource {
            resource: name,
            container: samples.container.clone(),
        }
    } else if matches!(&*name, "cpu" | "memory") {
        Source::Resource { resource: name }
    } else {
        let selector = "nil".into();
        Source::External { name, selector }
    }
}
