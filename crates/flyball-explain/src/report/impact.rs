//! Measures the present symptoms of one autoscaler: how large each is, and since when. `verdict.rs` judges them.

pub(super) mod age;
mod reasons;

use flyball_api::metric_kind::kind::MetricKind;
use flyball_core::time::Span;

use super::Report;
use super::group::Group;
use super::symptoms::busy::Unseen;
use super::symptoms::lasting::Lasting;
use super::trouble::keda::may_reach_zero;
use super::trouble::subject::Subject;
use crate::evidence::harm::{Course, Effect, Harm, share};
use crate::evidence::onset;
use crate::evidence::symptom::{MISSING_MAX, START_MAX, Symptom, WAKING_MAX};
use crate::input::rescales::LATELY;
use crate::input::served::Answer;
use crate::state::State;
use crate::statement::Id;
use crate::view::MetricView;

/// A load at this multiple of its target does harm even while new pods are coming.
const FAR_ABOVE: f64 = 2.0;
/// The findings which show that the metrics miss some load, or count what is none.
const MISREAD_LOAD: [Id; 7] = [
    Id::AverageDividedByPods,
    Id::HotSubsetHiddenByAverage,
    Id::LagCappedByPartitions,
    Id::NegativeMetric,
    Id::SidecarHidesLoad,
    Id::StartupCpuCounted,
    Id::TooFewReadyPods,
];

/// The symptoms of one autoscaler, whatever its verdict is.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Measurements {
    /// Pods that don't serve.
    pub(crate) shortage: Option<Impact>,
    /// The nodes of the unready pods, or else of those without metrics.
    pub(crate) nodes: Vec<String>,
    /// Why pods don't serve or restart, each once. Only equal ones can have a common cause.
    pub(crate) reasons: Vec<String>,
    pub(crate) others: Vec<Impact>,
    /// A failure that the status shows.
    pub(crate) failure: Option<Impact>,
    pub(crate) time_at_maximum: Option<Span>,
    pub(crate) time_at_zero: Option<Span>,
}

/// When a symptom does harm. A high load, for example, is ordinary while a scale-up is on its way.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Counts {
    WithFinding,
    /// With a delay or a problem.
    WithDelay,
    WithProblem,
    AtMaximum,
}

/// What one symptom does to the workload.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Impact {
    pub(crate) effect: Effect,
    pub(crate) counts: Counts,
    /// For how long it has been so.
    pub(crate) age: Option<Span>,
    /// Its size in a few words, if it has one.
    pub(crate) size: Option<String>,
}

impl Impact {
    pub(crate) const fn new(effect: Effect, age: Option<Span>) -> Self {
        Self {
            effect,
            age,
            counts: Counts::WithFinding,
            size: None,
        }
    }

    fn counting(self, counts: Counts) -> Self {
        Self { counts, ..self }
    }

    fn sized(self, size: &impl ToString) -> Self {
        Self {
            size: Some(size.to_string()),
            ..self
        }
    }

    pub(crate) fn harm<'a>(all: impl IntoIterator<Item = &'a Self>) -> Harm {
        Harm::of(
            all.into_iter()
                .map(|one| (one.effect, Course::of_age(one.age))),
        )
    }

    /// What follows from the group alone.
    pub(crate) const fn of_group(group: Group) -> Option<Self> {
        let effect = match group {
            Group::Problem(State::Failing) => Effect::UnknownLoad,
            Group::Problem(State::Overridden | State::Flapping) => Effect::Unsteady,
            Group::Problem(_) => Effect::Hindered,
            Group::Delayed | Group::Risk | Group::Unknown => Effect::Doubt,
            Group::LongOff | Group::Healthy => return None,
        };
        Some(Self::new(effect, None))
    }
}

pub(super) fn measure(subject: &Subject<'_>, report: &Report) -> Measurements {
    let mut others = Vec::from_iter(restarts(subject));
    others.extend(usage(subject));
    others.extend(above_target(subject));
    others.extend(unknown_load(subject, report));
    if subject.is_at_zero() {
        others.extend(at_zero(subject));
    }

    Measurements {
        shortage: not_serving(subject),
        nodes: nodes(subject, report),
        reasons: reasons::of(subject),
        others,
        failure: failure(subject),
        time_at_maximum: subject.time_since(onset::at_maximum(subject.hpa)),
        time_at_zero: age::at_zero(subject),
    }
}

fn nodes(subject: &Subject<'_>, report: &Report) -> Vec<String> {
    let mut pods: Vec<_> = subject
        .symptoms
        .unready
        .iter()
        .map(|pod| pod.name)
        .collect();
    let answer = &report.explanation.answer;
    if pods.is_empty() && answer.has(Id::PodsWithoutMetrics) {
        pods.extend(answer.pods.iter().map(String::as_str));
    }

    let node = |pod| subject.object("Pod", pod)?["spec"]["nodeName"].as_str();
    pods.into_iter()
        .filter_map(node)
        .map(str::to_owned)
        .collect()
}

fn failure(subject: &Subject<'_>) -> Option<Impact> {
    let age = subject.age_of_failure()?;

    // Metrics often fail for a moment.
    let effect = if age < MISSING_MAX && !subject.lacks_scale() {
        Effect::Hindered
    } else {
        Effect::UnknownLoad
    };
    Some(Impact::new(effect, Some(age)))
}

fn not_serving(subject: &Subject<'_>) -> Option<Impact> {
    let symptoms = &subject.symptoms;
    let size = symptoms.shortage()?;
    let pods = symptoms.not_serving();

    let effect = if pods.some == 0 || are_pods_coming(subject) {
        Effect::Hindered
    } else {
        Effect::NotServing {
            share: pods.share(),
        }
    };
    let age = match symptoms.lasting {
        Some(Lasting::Unready(age)) => Some(age),
        _ => age::of_unready_pods(subject).filter(|_| symptoms.missing.is_none()),
    };
    Some(Impact::new(effect, age).sized(&size))
}

/// Whether some pods are late, but no more than in an ordinary drain, scale-up or waking.
fn are_pods_coming(subject: &Subject<'_>) -> bool {
    let symptoms = &subject.symptoms;
    let late = &symptoms.unready;

    let patience = if may_reach_zero(subject.scaled_object()) {
        WAKING_MAX
    } else if late.len() * 2 <= symptoms.pods.len() {
        START_MAX
    } else {
        return false;
    };
    symptoms.missing.is_none()
        && !late.is_empty()
        && late.iter().all(|pod| pod.is_starting && pod.age < patience)
}

fn restarts(subject: &Subject<'_>) -> Option<Impact> {
    let symptoms = &subject.symptoms;
    let impact = Impact::new(symptoms.effect_of_restarts(), age::of_restarts(subject));
    (!symptoms.restarts.is_empty()).then(|| impact.sized(&symptoms.of_restarts()))
}

/// One sample doesn't show since when the usage is high.
fn usage(subject: &Subject<'_>) -> Vec<Impact> {
    let symptoms = &subject.symptoms;
    let impact = |effect, symptom| Impact::new(effect, None).sized(&symptom);
    let mut all = Vec::new();

    for (resource, at_limit) in [
        ("cpu", &symptoms.at_cpu_limit),
        ("memory", &symptoms.at_memory_limit),
    ] {
        let pods = symptoms.among_pods(at_limit.iter().map(|one| one.pod));
        // Only a ready pod can show this symptom.
        let share = share(pods.some as i64, symptoms.ready() as i64);
        let effect = match resource {
            "cpu" => Effect::AtCpuLimit { share },
            _ => Effect::AtMemoryLimit { share },
        };
        all.extend((pods.some > 0).then(|| impact(effect, Symptom::AtLimit { pods, resource })));
    }

    if let Some(busy) = &symptoms.busy {
        let pods = symptoms.among_pods(busy.pods.iter().map(|one| one.pod));
        let effect = match busy.why {
            Unseen::ReadsTooLow | Unseen::OnlyMemory => Effect::UnknownLoad,
            Unseen::InAverage => Effect::Hindered,
        };
        all.push(impact(effect, Symptom::BusyPods { pods }));
    }
    all
}

pub(super) fn may_be_backlog(subject: &Subject<'_>, metric: &MetricView<'_>) -> bool {
    match subject.kind_of(metric) {
        MetricKind::Load => false,
        MetricKind::Backlog => true,
        MetricKind::Unknown => metric.metric.is_external(),
    }
}

/// One for each metric.
fn above_target(subject: &Subject<'_>) -> Vec<Impact> {
    let impact = |metric: &MetricView<'_>| {
        let ratio = metric.ratio_above_target()?;
        // One reading doesn't show whether a queue grows or shrinks.
        let effect = if may_be_backlog(subject, metric) {
            Effect::Backlog { ratio }
        } else {
            Effect::AboveTarget { ratio }
        };

        let counts = if ratio < FAR_ABOVE && are_pods_coming(subject) {
            Counts::AtMaximum
        } else if subject.symptoms.above_target.is_some() {
            Counts::WithFinding
        } else if ratio < FAR_ABOVE {
            Counts::WithProblem
        } else {
            Counts::WithDelay
        };

        let impact = Impact::new(effect, subject.time_since(onset::at_maximum(subject.hpa)))
            .counting(counts);
        Some(impact.sized(&format!("{ratio:.1}x target")))
    };
    subject.present.metrics.iter().filter_map(impact).collect()
}

fn unknown_load(subject: &Subject<'_>, report: &Report) -> Option<Impact> {
    // A failure that the status shows is in the state, with its age.
    let fails = !subject.symptoms.failing.is_empty()
        && subject.time_since(onset::of_failure(subject.hpa)).is_none();
    let is_misread = subject.sync.explanation.answer.has_any(&MISREAD_LOAD)
        || report
            .findings
            .iter()
            .any(|one| MISREAD_LOAD.iter().any(|id| one.id == *id));

    (fails || is_misread).then(|| Impact::new(Effect::UnknownLoad, None))
}

/// Only external and object metrics can show that work waits for a workload without pods.
fn at_zero(subject: &Subject<'_>) -> Vec<Impact> {
    let metrics = subject.present.metrics.iter();
    let has_work: Vec<_> = metrics
        .filter(|metric| matches!(&*metric.spec.r#type, "External" | "Object"))
        .map(|metric| match &metric.answer {
            Answer::Object(value, _) => Some(*value > 0),
            Answer::External(series) => Some(series.iter().any(|one| one.value > 0)),
            _ => None,
        })
        .collect();

    let age = age::at_zero(subject);
    let unknown = Impact::new(Effect::UnknownLoad, age);

    if has_work.contains(&Some(true)) {
        let waiting = |effect| Impact::new(effect, age).sized(&"work waits");
        // Without a problem, KEDA is about to wake it, or the work is below the activation threshold.
        let outage = waiting(Effect::NotServing { share: 1.0 }).counting(Counts::WithProblem);
        vec![outage, waiting(Effect::Hindered)]
    } else if age.is_some_and(|age| age <= LATELY) {
        vec![unknown]
    } else if has_work.contains(&None) {
        vec![unknown.counting(Counts::WithProblem)]
    } else {
        Vec::new()
    }
}
