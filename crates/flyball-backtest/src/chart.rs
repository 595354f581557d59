//! The lines of the charts of one autoscaler: its replicas, and its utilization against the target. It draws nothing.

use flyball_sim::run::Replay;
use serde::{Deserialize, Serialize};

use crate::fit::tenths;
use crate::metric::{Aim, Metric, MetricType};
use crate::model::{Model, request};
use crate::past::Past;

/// The points of a line.
const POINTS: usize = 336;

/// A value for each of equal parts of the whole time; `None` in a part that was not replayed.
pub(crate) type Line = Vec<Option<f32>>;

/// The average replicas in each part.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Chart {
    pub recorded: Line,
    pub replayed: Line,
    /// Empty if there is no change.
    pub changed: Line,
    #[serde(default)]
    pub utilization: Option<Utilization>,
}

/// The highest value of one metric in each part, in the unit of its target.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Utilization {
    pub metric: String,
    /// Whether the values are percentages of the request.
    pub is_percent: bool,
    pub recorded: Line,
    pub target: Line,
    /// Empty if there is no change.
    pub changed: Line,
}

impl Chart {
    /// `replayed` are the replicas of the replay at each step.
    pub(crate) fn of(model: &Model<'_>, replayed: &[f64]) -> Self {
        Self {
            recorded: averages(model.past, &model.past.desired),
            replayed: averages(model.past, replayed),
            changed: Line::new(),
            utilization: Utilization::of(model).filter(|_| model.fixed_pods.is_none()),
        }
    }

    /// Adds the run of other settings or manifests.
    pub(crate) fn add_changed(&mut self, model: &Model<'_>, replay: &Replay) {
        let past = model.past;
        self.changed = averages(past, &past.replicas(replay));

        let Some(shown) = &mut self.utilization else {
            return;
        };
        let is_shown = |it: &Metric| {
            it.name == shown.metric && (it.aim == Aim::Utilization) == shown.is_percent
        };

        if let Some((metric, load)) = model.loads().find(|(metric, _)| is_shown(metric)) {
            let value = |step: usize| {
                let index = replay
                    .pods()
                    .partition_point(|(time, _)| time.end <= past.second(step));
                let ready = replay.pods().get(index).map_or(0, |(_, pods)| pods.ready);
                value(
                    metric,
                    load[step],
                    ready.into(),
                    request(&model.pod, metric),
                )
            };
            shown.changed = highest(past, &(0..load.len()).map(value).collect::<Vec<_>>());
        }
    }
}

impl Utilization {
    /// The lines of the first metric whose target can be tuned, or else of the first metric.
    fn of(model: &Model<'_>) -> Option<Self> {
        let past = model.past;
        let metrics = &model.metrics;
        let index = metrics
            .iter()
            .position(|it| it.why_fixed().is_none())
            .unwrap_or(0);
        let (metric, load) = model
            .loads()
            .find(|(it, _)| Some(*it) == metrics.get(index))?;

        let recorded = |step: usize| {
            let pods = past.pods.partition_point(|(from, _)| *from <= step);
            let pod = past.pods[..pods].last().map_or(&model.pod, |(_, pod)| pod);
            value(metric, load[step], past.ready[step], request(pod, metric))
        };

        let today = model.target(index).unwrap_or(f64::NAN);
        let targets = past.settings.get(2 + index)?.iter();
        let targets: Vec<_> = targets
            .map(|it| if it.is_nan() { today } else { *it })
            .collect();

        Some(Self {
            metric: metric.name.clone(),
            is_percent: metric.aim == Aim::Utilization,
            recorded: highest(past, &(0..load.len()).map(recorded).collect::<Vec<_>>()),
            target: highest(past, &targets),
            changed: Line::new(),
        })
    }
}

/// What the autoscaler compares with the target of a metric.
fn value(metric: &Metric, load: f64, ready: f64, request: Option<f64>) -> f64 {
    let is_shared = metric.aim != Aim::Value && metric.source != MetricType::Memory;
    let each = if is_shared {
        load / ready.max(1.0)
    } else {
        load
    };
    request.map_or(each, |request| each * 100.0 / request)
}

fn averages(past: &Past, values: &[f64]) -> Line {
    line(past, values, |part| {
        tenths(part.iter().sum::<f64>() / part.len() as f64)
    })
}

fn highest(past: &Past, values: &[f64]) -> Line {
    line(past, values, |part| {
        (part.iter().copied().fold(f64::NAN, f64::max) * 1000.0).round() / 1000.0
    })
}

/// `values` has one for each step, and `combine` makes one of those of a part.
fn line(past: &Past, values: &[f64], combine: impl Fn(&[f64]) -> f64) -> Line {
    let count = past.grid.count;
    let points = POINTS.min(count);
    let mut parts = vec![Vec::new(); points];
    for (place, value) in past.places.iter().zip(values) {
        parts[place * points / count].push(*value);
    }
    let point = |part: &Vec<f64>| Some(combine(part) as f32).filter(|it| it.is_finite());
    parts.iter().map(point).collect()
}
