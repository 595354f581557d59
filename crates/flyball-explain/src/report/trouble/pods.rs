//! Pods of the target that stay Pending, unready or without metrics. Pods that are starting are no problem.

use flyball_api::pod::Pod;
use flyball_core::groups::Class;
use flyball_core::metric::Aim;
use flyball_core::pod::ReadyState;
use flyball_core::step::Hold;
use flyball_hpa::pod::requests;

use super::choice::Obstacle;
use super::rollout::can_go_back;
use super::subject::Subject;
use super::trial::giving;
use super::{Finding, scheduling};
use crate::change::Next;
use crate::evidence::owner;
use crate::evidence::symptom::START_MAX;
use crate::evidence::usage;
use crate::report::symptoms::rollout::{StalledRollout, is_paused};
use crate::report::symptoms::shortage::with_commonest_reason;
use crate::report::symptoms::unready::Why;
use crate::report::symptoms::{MissingPods, added_pods};
use crate::sentences::answer::compare;
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::words::rounded;
use crate::words::{count, list};

pub(super) fn problem(subject: &Subject<'_>) -> Option<Finding> {
    let symptoms = &subject.symptoms;
    let all = with_commonest_reason(symptoms.failing_pods());
    let why = all.first()?.why;
    let names: Vec<_> = all.iter().map(|one| one.name).collect();
    let age = all.iter().map(|one| one.age).min()?;

    let (has, is) = if all.len() == 1 {
        ("has", "is")
    } else {
        ("have", "are")
    };
    let pending = format!("{has} been Pending for {}", rounded(age));
    let what = match why {
        Why::Unschedulable => {
            let message = scheduling::message(subject, names[0]);
            format!("{pending}, because no node fits{message}")
        }
        Why::Container { name, reason } => {
            format!("{is} not ready, because container {name} is in {reason}")
        }
        Why::Pending | Why::Volume => pending,
        Why::Unready => format!("{has} not been ready for {}", rounded(age)),
    };

    let rollout = StalledRollout::of(subject);
    let of_rollout = rollout.as_ref().map_or(&[][..], |rollout| &rollout.pods);
    let are_of_rollout = names.iter().all(|name| of_rollout.contains(name));
    let halted = if subject.workload().is_some_and(is_paused) {
        "paused"
    } else {
        "stalled"
    };
    let mut sentences = vec![format!(
        "{} has {}, and {}{} {what}.",
        subject.name,
        count(symptoms.pods.len() as i64, "pod"),
        all.len(),
        if are_of_rollout {
            format!(" of a {halted} rollout")
        } else {
            String::new()
        }
    )];

    if symptoms.not_serving().some > all.len() {
        sentences.push(format!("In all, {} don't serve.", symptoms.not_serving()));
    }
    let lacks_pods = (symptoms.pods.len() as i64) < subject.present.from().into();
    if starts_pods_in_order(subject) && lacks_pods {
        sentences
            .push("With OrderedReady, a StatefulSet adds no pod until all are ready.".to_owned());
    }
    if rollout.is_some() && !are_of_rollout {
        sentences.push(format!("A rollout has {halted} with {}.", list(of_rollout)));
    }
    if why == Why::Unschedulable {
        sentences.extend(scheduling::node_autoscaler(subject, &names));
    }
    sentences.extend(prevented_scale_up(subject));

    let next = step(subject, why, &names);
    let mut said = next.statement(sentences.join(" ")).pods(&names);
    said = said.also(rollout.is_some(), Id::StalledRollout);

    let short = match rollout {
        Some(_) => format!("{halted} rollout"),
        None => symptoms.shortage()?,
    };
    let finding = Finding::of(State::Failing, short, said, Some(next));
    Some(finding.with_obstacle(obstacle(subject, rollout.as_ref())))
}

/// The step that shows why these pods fail.
fn step(subject: &Subject<'_>, why: Why<'_>, pods: &[&str]) -> Next {
    let next = match why {
        Why::Container { name, .. } if why.is_crash() => {
            let next = Next::new(Id::PodsUnready, "This shows the log before the last crash:");
            return subject.kubectl(next, &["logs", pods[0], "-c", name, "--previous"]);
        }
        Why::Container { .. } => Next::new(Id::PodsUnready, "The pod shows the error:"),
        Why::Unschedulable => Next::new(Id::PodsPending, scheduling::advice(subject, pods)),
        Why::Pending | Why::Volume => Next::new(
            Id::PodsPending,
            "The events of a pod show what it waits for:",
        ),
        Why::Unready if are_all_throttled_and_unready(subject) => Next::new(
            Id::PodsUnready,
            "All pods are at their CPU limit. If the load makes them fail their probe, raise the minimum or that limit. This shows which probe fails:",
        ),
        Why::Unready => Next::new(
            Id::PodsUnready,
            "The events of a pod show which probe fails:",
        ),
    };
    subject.kubectl(next, &["describe", &format!("pod/{}", pods[0])])
}

/// Without a ready pod, no other rule sees the load.
fn are_all_throttled_and_unready(subject: &Subject<'_>) -> bool {
    let mut pods = subject.symptoms.pods.iter();
    pods.all(|pod| !usage::is_ready(pod) && usage::is_throttled(subject.present, pod))
}

/// What to add to the advice for a higher CPU limit. A throttled pod may need that limit to become ready, but any other unready pod
/// shows that the rollout can stall.
pub(super) fn condition_for_new_limit(subject: &Subject<'_>) -> Option<&'static str> {
    let mut pods = subject.symptoms.pods.iter();
    pods.any(|pod| !usage::is_ready(pod) && !usage::is_throttled(subject.present, pod))
        .then_some("A new limit replaces the pods, so set it only when new pods start.")
}

/// Whether the target creates no further pod while one is not ready.
fn starts_pods_in_order(subject: &Subject<'_>) -> bool {
    let workload = subject.workload();
    workload.is_some_and(|it| it["spec"]["podManagementPolicy"] == "OrderedReady")
}

/// However briefly a pod has been unready, such a target adds none.
pub(super) fn obstacle_of_order(subject: &Subject<'_>) -> Option<Obstacle> {
    let is_blocked = starts_pods_in_order(subject) && !subject.symptoms.unready.is_empty();
    is_blocked.then_some(Obstacle::AddedPodsFail)
}

/// A sentence if the ready pods are above the target, and the others keep the autoscaler from adding more.
fn prevented_scale_up(subject: &Subject<'_>) -> Option<String> {
    let view = subject.present;
    let metric = view.winner().filter(|metric| metric.refill.is_some())?;
    metric.ratio_above_target()?;

    (view.recommended? <= view.from()).then(|| {
        let compared = compare(metric);
        format!("In the ready pods, {compared}, but the others count as idle, which prevents a scale-up.")
    })
}

fn obstacle(subject: &Subject<'_>, rollout: Option<&StalledRollout<'_>>) -> Option<Obstacle> {
    let rollout = rollout.filter(|it| it.serving.is_some() && can_go_back(subject, it));
    let of_rollout = rollout.map_or(&[][..], |rollout| &rollout.pods);
    let failing = subject.symptoms.failing_pods();

    let others = failing.filter(|pod| !of_rollout.contains(&pod.name));

    if added_pods::would_fail(subject, others) {
        Some(Obstacle::AddedPodsFail)
    } else {
        rollout.map(|_| Obstacle::NewRevisionFails)
    }
}

/// A `Value` target multiplies only the ready pods, so a metric far above it can recommend fewer replicas than there are.
pub(super) fn too_few_ready(subject: &Subject<'_>) -> Option<Finding> {
    const ID: Id = Id::TooFewReadyPods;

    let view = subject.present;
    let metric = view.winner()?;
    let is_above_value = matches!(metric.metric.aim(), Aim::Value(_)) && metric.ratio()? > 1.0;
    let pods = &subject.symptoms.pods;
    let unready = pods.iter().find(|pod| !usage::is_ready(pod))?;
    if !is_above_value || view.recommended? >= view.from() {
        return None;
    }

    let text = "The metric is above its target, but a target of type Value counts only ready pods.";
    let next = Next::new(ID, "This shows why a pod is not ready:");
    let next = subject.kubectl(
        next,
        &["describe", &format!("pod/{}", unready.metadata.name)],
    );
    Some(Finding::risk(
        "its target counts only ready pods",
        Statement::new(ID, text),
        Some(next),
    ))
}

/// Pods in the phase Succeeded still count, as pods without metrics.
pub(super) fn completed(subject: &Subject<'_>) -> Option<Finding> {
    const ID: Id = Id::TerminalPodsCounted;

    let is_completed = |pod: &Pod| pod.status.phase == "Succeeded";
    let view = subject.case.view?;
    let metric = view.metrics.iter().find(|metric| metric.refill.is_some())?;
    let mut pods = view.pods_of(metric, Class::Missing);
    pods.retain(|pod| is_completed(pod));
    let first = pods.first()?;

    let names = usage::names(&pods);
    let text = format!(
        "{} completed, and such pods still count, as pods without metrics: {}",
        count(names.len() as i64, "pod"),
        list(&names)
    );
    let said = Statement::new(ID, text).pods(&names);

    // The pods of other workloads have their own finding.
    let without = subject.trial(|changed| changed.pods.retain(|pod| !is_completed(pod)));
    let without = without.filter(|trial| Some(trial.replicas) != subject.replicas_needed());
    if !owner::is_own(view, first) || without.is_none() {
        return Some(Finding::remark(said));
    }

    let next = giving(Next::new(ID, "Delete the completed pods."), without);
    let next = subject.kubectl(next, &[&["delete", "pod"], &names[..]].concat());
    let said = said.reworded(|text| format!("{text}."));
    Some(Finding::of(
        State::Failing,
        "completed pods still count",
        said,
        Some(next),
    ))
}

/// The ready pods are above the target, and pods that are not ready yet keep the autoscaler from adding more.
pub(super) fn awaited(subject: &Subject<'_>) -> Option<Finding> {
    let view = subject.present;
    let metric = view.winner()?;
    let is_held = matches!(
        metric.hold?,
        Hold::InsideToleranceAfterRefill | Hold::DirectionFlip
    );
    let is_above = metric.ratio()? > 1.0 + metric.band?.up;

    let mut unready = view.pods_of(metric, Class::Unready).into_iter();
    let pod = unready.find(|pod| !usage::is_ready(pod))?;
    if !is_held || !is_above || problem(subject).is_some() {
        return None;
    }

    let said = Statement::new(
        Id::ScaleUpDelayed,
        "The load has to wait for pods that are not ready.",
    );
    let next = Next::new(
        Id::ScaleUpDelayed,
        "If that lasts, this shows what a pod waits for:",
    );
    let next = subject.kubectl(next, &["describe", &format!("pod/{}", pod.metadata.name)]);
    Some(Finding::of(
        State::Fine,
        "the load waits for unready pods",
        said,
        Some(next),
    ))
}

/// The target's controller has not created the pods of a scale-up, and no pod is starting or terminating.
pub(super) fn not_created(subject: &Subject<'_>) -> Option<Finding> {
    let MissingPods { wanted, has } = subject.symptoms.missing?;
    let age = subject
        .age(&subject.raw["status"]["lastScaleTime"])
        .filter(|age| *age >= START_MAX)?;

    let pods = &subject.case.situation.pods;
    let is_old = |pod: &Pod| {
        pod.metadata.deletion_timestamp.is_none()
            && usage::age(subject.present, pod) >= Some(START_MAX)
    };
    if !pods.iter().all(is_old) {
        return None;
    }

    let text = format!(
        "{} should have {} but has {has}, {} after it last scaled.",
        subject.name,
        count(wanted, "pod"),
        rounded(age)
    );
    let advice = "Check that the target's controller runs, and that the target is not paused. This shows its events:";
    let next = subject.kubectl(
        Next::new(Id::PodsNotCreated, advice),
        &["describe", &subject.target()],
    );
    Some(
        Finding::new(State::Failing, subject.symptoms.shortage()?, text, next)
            .with_obstacle(Obstacle::AddedPodsFail),
    )
}

/// Whether the pod has long been ready, and is not terminating.
fn is_settled(subject: &Subject<'_>, pod: &Pod) -> bool {
    let ready = flyball_hpa::pod::lower(pod, requests(pod).into()).ready;
    pod.metadata.deletion_timestamp.is_none()
        && ready.is_some_and(|ready| {
            ready.state == ReadyState::True && subject.present.age(ready.since) >= START_MAX
        })
}

/// Pods that have long been ready, and have no value although other pods have one.
pub(super) fn without_metrics(subject: &Subject<'_>) -> Option<Finding> {
    const ID: Id = Id::PodsWithoutMetrics;

    let view = subject.present;
    view.metrics
        .iter()
        .filter(|metric| metric.first.is_some())
        .find_map(|metric| {
            let silent = view
                .pods_of(metric, Class::Missing)
                .into_iter()
                .filter(|pod| is_settled(subject, pod));
            let silent =
                silent.filter(|pod| pod.status.phase == "Running" && owner::is_own(view, pod));
            let names: Vec<_> = silent.map(|pod| pod.metadata.name.as_str()).collect();
            let first = format!("pod/{}", names.first()?);

            let text = format!(
                "{} has pods without metrics: {} has no value for {} of {} ({}), more \
                 than {} after the start.",
                subject.name,
                metric.name(),
                names.len(),
                count(subject.symptoms.pods.len() as i64, "pod"),
                list(&names),
                rounded(START_MAX)
            );
            let has_strays = metric.counts.is_some_and(|counts| counts.extraneous > 0);
            let advice = match metric.metric.resource() {
                None if has_strays => {
                    "The API returns values under other names than those of the pods. The \
                     adapter must return one for each pod, such as this one:"
                }
                Some(_) => {
                    "Look in the log of metrics-server for errors about the pod's node. This \
                     shows the node:"
                }
                None => {
                    "Check that the pod exports the metric, and that it is scraped. This shows \
                     its address:"
                }
            };
            let next = subject.kubectl(Next::new(ID, advice), &["get", &first, "-o", "wide"]);
            Some(Finding::of(
                State::Failing,
                format!("no metrics for {}", count(names.len() as i64, "pod")),
                Statement::new(ID, text).pods(&names),
                Some(next),
            ))
        })
}
