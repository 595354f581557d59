//! Tells a symptom that lasts from a passing one. It judges the workload as a whole, because overloaded pods fail and recover in turn.

use flyball_api::metric_kind::kind::MetricKind;
use flyball_api::pod::Pod;
use flyball_core::behavior::bounds::Limit;
use flyball_core::time::Span;

use super::mismatch::Mismatch;
use super::unready::{ready_for, time_to_start};
use crate::evidence::harm::Effect;
use crate::evidence::status::End;
use crate::evidence::symptom::{ABOVE_TARGET_MAX, IDLE_CPU_MAX, LOSS_MIN, MISSING_MAX, START_MAX};
use crate::evidence::usage::{self, AtLimit};
use crate::input::rescales::{LATELY, OFTEN, Why};
use crate::report::trouble::events;
use crate::report::trouble::subject::Subject;
use crate::view::MetricView;

/// A symptom lasts if it has been there for longer than a pod may take to start.
const LASTS: Span = START_MAX;
/// The kubelet reports what goes on at least this often, even when it drops frequent events.
const REPORTED_WITHIN: Span = Span::seconds(360);
/// Restarts have ended after this time without one.
const RESTARTS_END: Span = Span::seconds(900);
/// No usual tolerance of a controller covers this multiple of a target.
const FAR_ABOVE: f64 = 1.5;

/// A symptom that is a problem, whatever its cause is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lasting {
    /// Pods have failed their probes for this long.
    Unready(Span),
    Restarts,
    Throttled,
    AboveTarget,
}

impl Lasting {
    pub(crate) fn of(subject: &Subject<'_>) -> Option<Self> {
        failing_probes(subject)
            .map(Self::Unready)
            .or_else(|| keeps_restarting(subject).then_some(Self::Restarts))
            .or_else(|| stays_throttled(subject).then_some(Self::Throttled))
            .or_else(|| stays_above_target(subject).then_some(Self::AboveTarget))
    }
}

/// For how long pods that had started have failed a probe each minute, if some don't serve because of that.
fn failing_probes(subject: &Subject<'_>) -> Option<Span> {
    let symptoms = &subject.symptoms;
    let lost_pods = symptoms.unready.iter().filter(|pod| pod.has_served);
    let lost_pods: Vec<_> = lost_pods.map(|pod| pod.name).collect();
    let affected = symptoms.among_pods(lost_pods.iter().chain(&symptoms.just_recovered));
    if affected.share() < LOSS_MIN {
        return None;
    }

    let mut began = Span(0);
    let mut each_minute = 0.0;
    for pod in &symptoms.pods {
        let name = pod.metadata.name.as_str();
        let start = subject.object("Pod", name).map(time_to_start);
        let start = start.map_or(START_MAX, |time| time.max(START_MAX));
        let running = usage::age(subject.present, pod).unwrap_or(Span(0));

        for event in subject.events_of("Pod", name) {
            let Some((first, last)) = event.first_age.zip(event.age) else {
                continue;
            };
            let is_after_start = lost_pods.contains(&name) || running.0 - last.0 > start.0;
            if event.reason == "Unhealthy" && last <= REPORTED_WITHIN && is_after_start {
                // Two failures that are far apart are one event, too.
                let times = event.count as u64;
                began = began.max(if times >= OFTEN { first } else { last });
                each_minute += times as f64 * 60_000.0 / first.max(LASTS).0 as f64;
            }
        }
    }
    // If most pods have stopped serving, that is an outage, and a minute of it is a problem.
    let is_outage = symptoms.among_pods(&lost_pods).share() > 0.5;
    let lasts = if is_outage { MISSING_MAX } else { LASTS };
    (began >= lasts && each_minute >= 1.0).then_some(began)
}

/// Whether one container restarts again and again, or many do so over some time. Those of a pod's start don't count.
fn keeps_restarting(subject: &Subject<'_>) -> bool {
    let symptoms = &subject.symptoms;
    let all = symptoms.restarts.iter();
    let mut late = all.filter(|restart| !restart.is_of_start());
    let Some(newest) = late.clone().next().filter(|one| one.age <= RESTARTS_END) else {
        return false;
    };

    let are_many = matches!(
        symptoms.effect_of_restarts(),
        Effect::Restarts { share, times } if times >= OFTEN && share >= LOSS_MIN
    );
    are_many && late.any(|one| one.in_last_hour() >= OFTEN || one.age.0 - newest.age.0 >= LASTS.0)
}

/// Usage has no history. Throttling counts if it hits most pods long after their start, and the autoscaler does nothing to end it.
fn stays_throttled(subject: &Subject<'_>) -> bool {
    let symptoms = &subject.symptoms;
    let view = subject.present;

    // A small sidecar can live at its limit.
    let does_work = |one: &&AtLimit<'_>| one.used > IDLE_CPU_MAX || one.container.is_none();
    let throttled = symptoms.at_cpu_limit.iter().filter(does_work);
    let has_started = |pod: &&&Pod| usage::age(view, pod) >= Some(START_MAX);
    let started = symptoms.pods.iter().filter(has_started);
    let names = started.map(|pod| pod.metadata.name.as_str());
    let lasting = names.filter(|name| throttled.clone().any(|one| one.pod == *name));
    if symptoms.at_cpu_limit.is_empty() || 2 * lasting.count() <= symptoms.pods.len() {
        return false;
    }

    // Workers use all the CPU that they get, and their queue shows whether they keep up.
    let mut metrics = view.metrics.iter();
    let keeps_up = metrics.all(|metric| subject.kind_of(metric) == MetricKind::Backlog)
        && !matches!(symptoms.mismatch, Some(Mismatch::Busy(_)));

    !keeps_up
        && view.recommended <= Some(view.from())
        && !super::has_scaled_within(subject, ABOVE_TARGET_MAX)
}

/// Whether a policy has long held back a scale-up, or the controller ignores a value far above the target.
fn stays_above_target(subject: &Subject<'_>) -> bool {
    let status = &subject.status;
    let winner = subject.present.winner();
    let Some(ratio) = winner.and_then(MetricView::ratio_above_target) else {
        return false;
    };

    if status.limit() == Some(Limit::UpRate) {
        return time_under_policy(subject) >= Some(LASTS);
    }

    let is_settled = |pod: &&Pod| usage::is_ready(pod) && ready_for(subject, pod) >= Some(LASTS);
    ratio >= FAR_ABOVE
        && subject.symptoms.above_target.is_some()
        && status.figures().any(|figure| figure.ratio() >= FAR_ABOVE)
        && status.end() == End::Kept(None)
        && subject.symptoms.pods.iter().all(is_settled)
}

/// The condition keeps its time when only its reason changes, so the scale-ups must be as old.
fn time_under_policy(subject: &Subject<'_>) -> Option<Span> {
    let limited = subject.status.condition("ScalingLimited")?;
    let limited = subject.age(&serde_json::json!(limited.last_transition_time))?;

    let writes = events::writes(subject).into_iter().rev();
    let rises = writes.take_while(|write| write.why == Why::Grow);
    let began = rises.filter_map(|write| write.age).max();
    let scaled = subject.age(&subject.raw["status"]["lastScaleTime"]);
    Some(
        began
            .or_else(|| scaled.filter(|age| *age <= LATELY))?
            .min(limited),
    )
}
