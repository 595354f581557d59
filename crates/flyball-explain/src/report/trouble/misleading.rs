//! Metrics that can be read, but don't show the load of the target.

use std::collections::BTreeSet;

use flyball_api::pod::admitted::{AdmittedPod, ResourceBound};
use flyball_api::quantity::Quantity;
use flyball_api::vertical::conflicts;
use flyball_core::groups::Class;
use flyball_core::metric::Aim;
use flyball_core::safer::SaferRule;
use serde_json::json;

use super::choice::Obstacle;
use super::pods::condition_for_new_limit;
use super::subject::Subject;
use super::{Finding, Place, server};
use crate::change::Next;
use crate::evidence::{doubts, owner, usage};
use crate::input::question::api;
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::view::MetricView;
use crate::words::{Unit, are, count, list, quantity, span};

/// A target of this many times the request of a pod was meant in another unit.
const ABSURD: i64 = 50;
/// The way out if a selector matches the pods of another workload.
pub(super) const SEPARATE: &str = "Deploy the other workload under a new name with its own labels and selector, which can't be edited. \
    Delete its old copy once the new one serves. Don't relabel running pods: their workload would start as many again.";

/// An idle pod uses about so many millicores, or this part of its request.
const IDLE_CPU: i64 = 10;
const IDLE_PART: i64 = 10;
/// The advised target, as a fraction of what throttled pods use.
const BELOW_LIMIT: f64 = 0.7;

/// The selector matches pods of other workloads, and they change the recommendation.
pub(super) fn foreign_pods(subject: &Subject<'_>) -> Option<Finding> {
    const ID: Id = Id::ForeignPodsCounted;

    // Only this decision has the autoscaler's own safer rules.
    let view = subject.case.view?;
    let rules = view.inputs.policy.settings.options.safer;
    let (own, foreign) = owner::own_and_foreign(view);
    let has_measured =
        view.recommended.is_some() || view.metrics.iter().any(|one| one.failure.is_some());
    if foreign.is_empty() || !has_measured || rules.has(SaferRule::CountOwnedPodsOnly) {
        return None;
    }

    let owners: BTreeSet<_> = foreign
        .iter()
        .map(|pod| owner::name(view.situation, pod))
        .collect();
    let target = &subject.hpa.spec.scale_target_ref;
    let target = format!("{}/{}", target.kind, target.name);
    let text = format!(
        "{} of the {} that count don't belong to {target} but to {}, because its selector \
         matches them too; {} its own",
        foreign.len(),
        count((own.len() + foreign.len()) as i64, "pod"),
        list(&Vec::from_iter(owners)),
        are(own.len() as i64)
    );
    let said = Statement::new(ID, text)
        .pods(&usage::names(&foreign))
        .field(format!("{target} spec.selector"));

    let alone = subject.replicas_after(|changed| {
        changed.controller.settings.options.safer = rules.with(SaferRule::CountOwnedPodsOnly);
    });
    let Some(alone) = alone.filter(|_| !own.is_empty() && alone != subject.replicas_needed())
    else {
        // If none is its own, the target's pods may only have an owner that is not known.
        return Some(if own.is_empty() {
            Finding::remark(said)
        } else {
            Finding::minor(Place::Note, said.reworded(|text| format!("{text}.")))
        });
    };

    let advice = format!(
        "{SEPARATE} Its own pods need {}. This shows the labels:",
        count(alone, "replica")
    );
    let next = subject.kubectl(Next::new(ID, advice), &["get", "pods", "--show-labels"]);
    let said = said.reworded(|text| format!("{} measures the wrong pods: {text}.", subject.name));
    Some(
        Finding::of(
            State::Failing,
            "counts pods of other workloads",
            said,
            Some(next),
        )
        .with_obstacle(Obstacle::MorePodsDontHelp),
    )
}

/// All ready pods are at their CPU limit, and that is too little for a scale-up.
pub(super) fn cpu_limit(subject: &Subject<'_>) -> Option<Finding> {
    const ID: Id = Id::CpuAtLimit;

    let view = subject.present;
    let metric = view.cpu_utilization()?;
    let (pods, unready): (Vec<_>, Vec<_>) = view
        .pods_of(metric, Class::Counted)
        .into_iter()
        .partition(|pod| usage::is_ready(pod));
    let are_throttled = !pods.is_empty()
        && pods
            .iter()
            .all(|pod| subject.symptoms.is_throttled(metric, pod));
    if !are_throttled || metric.refill.is_some() || view.recommended? > view.from() {
        return None;
    }

    if !unready.is_empty() {
        let text = "The ready pods are at their CPU limit, and the average includes pods that are not ready.";
        let advice = "If pods fail their probe because they are overloaded, they need more replicas or a higher CPU limit.";
        return Some(Finding::new(
            State::Failing,
            "all ready pods at the CPU limit",
            text.to_owned(),
            Next::new(ID, advice),
        ));
    }

    // A target that is so low already lets the usage recommend more pods.
    let measure = metric.first?;
    let target =
        Some((measure.value * BELOW_LIMIT) as i64).filter(|lower| *lower < measure.target)?;
    let field = format!("{}.averageUtilization", metric.target_path());
    let next = Next::new(
        ID,
        format!("Raise the CPU limit, or lower the target to {target}%."),
    );
    let mut next = subject.replace(next, &field, &json!(target));
    if let Some(condition) = condition_for_new_limit(subject) {
        next = next.and(condition);
    }

    let said = Statement::new(
        ID,
        "The pods are at their CPU limit, so their usage can't show more load.",
    );
    Some(Finding::of(
        State::Failing,
        "the CPU limit hides the load",
        said.field(field),
        Some(next),
    ))
}

/// A VerticalPodAutoscaler changes the request that a utilization is divided by.
pub(super) fn vertical(subject: &Subject<'_>) -> Option<Finding> {
    const ID: Id = Id::VpaOnSameResource;

    let around = &subject.case.situation.around;
    let name = around.verticals.first()?;
    let template = AdmittedPod::new(around.template.clone()?);
    let names: Vec<_> = template.containers().map(|one| one.name.as_str()).collect();
    let object = subject.object("VerticalPodAutoscaler", name)?;
    let (index, resource) = conflicts(object, &subject.hpa.spec.metrics, &names)
        .into_iter()
        .next()?;

    let metric = subject.present.metrics.get(index)?;
    let Aim::Utilization(percent) = metric.metric.aim() else {
        return None;
    };
    let sum = |pod: &AdmittedPod| match usage::container_of(metric) {
        None => pod.total(ResourceBound::Request, resource).unwrap_or(0),
        container => pod.request(resource, container).unwrap_or(0),
    };

    // The usage includes injected containers, so their requests count on both sides.
    let pod = subject.case.situation.pods.first().map(usage::resources);
    let request = sum(&pod
        .clone()
        .unwrap_or_default()
        .after_edit(&AdmittedPod::default(), &template));

    let field = metric.target_path();
    let equal = request.saturating_mul(percent.into()) / 100;
    let value = match metric.unit() {
        Unit::Memory => format!("{}Mi", (equal - 1) / doubts::MEBIBYTE + 1),
        unit => quantity(equal, unit),
    };
    let target = json!({"type": "AverageValue", "averageValue": value});
    let advice = format!(
        "Use an AverageValue target of {value}, which equals {percent}% of the request in the \
         pod template."
    );

    if pod.is_none() && subject.status.is_manifest() {
        return None;
    }
    let actual = pod.map(|pod| sum(&pod)).filter(|actual| *actual != request);

    // Nothing shows that pods with a smaller request can use that much.
    let raises_target = metric.unit() == Unit::Cpu && actual.is_some_and(|actual| actual < request);
    let next = (equal > 0).then_some(Next::new(ID, advice)).map(|next| {
        if raises_target {
            next.and("That raises the target, so try it with `flyball backtest` first.")
        } else {
            subject.replace(next, &field, &target)
        }
    });

    let show = |milli| quantity(milli, metric.unit());
    let numbers = actual.map(|actual| {
        format!(
            ": {} in the template, {} in the pods",
            show(request),
            show(actual)
        )
    });
    let result = actual
        .and_then(|_| subject.replicas_with(&field, &target))
        .map(|replicas| format!("; averageValue {value} gives {replicas}"));
    let text = format!(
        "VerticalPodAutoscaler {name} changes the {resource} request that the target is a \
         percentage of{}{}.",
        numbers.unwrap_or_default(),
        result.unwrap_or_default()
    );

    let said = Statement::of(&[ID, Id::VpaChangesRequests, Id::UseAverageValue], text).field(field);
    Some(match actual {
        Some(_) => Finding::of(State::Overridden, "a VPA changes the request", said, next),
        None => Finding::risk("a VPA can change the request", said, next),
    })
}

/// A target in bytes or cores that was meant in Mi or millicores.
pub(super) fn wrong_unit(subject: &Subject<'_>) -> Option<Finding> {
    let view = subject.present;
    view.metrics
        .iter()
        .filter(|metric| metric.first.is_some())
        .find_map(|metric| {
            let Aim::AverageValue(target) = metric.metric.aim() else {
                return None;
            };
            let correct = |meant: String| {
                let next = Next::new(
                    Id::QuantityUnitSuspicious,
                    format!("If {meant} is meant, correct the target."),
                );
                subject.replace(
                    next,
                    &format!("{}.averageValue", metric.target_path()),
                    &json!(meant),
                )
            };

            match metric.unit() {
                Unit::Memory if target < doubts::MEBIBYTE => {
                    let meant = doubts::meant_in_mebibytes(target)?;
                    let next = below_memory_usage(metric, &meant);
                    Some(Finding::step(next.unwrap_or_else(|| correct(meant))))
                }
                // A few cores can be meant, even with a tiny request. A few millicores can't.
                Unit::Cpu if target / 1000 < IDLE_CPU => None,
                unit @ (Unit::Cpu | Unit::Memory) => {
                    let pod = view.situation.pods.first()?;
                    let request = usage::request(pod, metric.metric_name(), None)?;
                    let meant = Some(target / 1000)
                        .filter(|meant| *meant >= request / IDLE_PART)
                        .map(|meant| quantity(meant, unit));

                    let said = absurd_target(metric, target, request, meant.as_deref())?;
                    let next = meant.filter(|_| unit == Unit::Cpu).map(correct);
                    Some(Finding::risk("the target has the wrong unit", said, next))
                }
                Unit::Plain => None,
            }
        })
}

/// The step if every pod uses more memory than the corrected target, which would keep them at the maximum.
fn below_memory_usage(metric: &MetricView<'_>, meant: &str) -> Option<Next> {
    let lowest = metric.samples()?.values().map(|one| one.value).min()?;
    let is_exceeded = lowest > meant.parse::<Quantity>().ok()?.milli_value();

    let advice = format!(
        "Choose a target in Mi above what an idle pod uses. Each pod now uses more than {meant}."
    );
    is_exceeded.then(|| Next::new(Id::QuantityUnitSuspicious, advice))
}

fn absurd_target(
    metric: &MetricView<'_>,
    target: i64,
    request: i64,
    meant: Option<&str>,
) -> Option<Statement> {
    if !(1..=target / ABSURD).contains(&request) {
        return None;
    }

    let unit = metric.unit();
    let [written, request] = [target, request].map(|milli| quantity(milli, unit));
    let what = if unit == Unit::Cpu { "cores" } else { "bytes" };
    let end = meant.map_or_else(|| ".".to_owned(), |meant| format!("; was {meant} meant?"));
    let text = format!(
        "The target {written} means {written} {what} per pod, but a pod requests {request}{end}"
    );
    let field = format!("{}.averageValue", metric.target_path());
    Some(Statement::new(Id::QuantityUnitSuspicious, text).field(field))
}

pub(super) fn old_value(subject: &Subject<'_>) -> Option<Finding> {
    subject.present.metrics.iter().find_map(|metric| {
        let age =
            Some(subject.present.age(metric.oldest()?)).filter(|age| *age > usage::AGE_MAX)?;
        let text = format!(
            "The value of {} is {} old, and the controller uses it as if it were new.",
            metric.name(),
            span(age)
        );
        let short = format!("the value of {} is stale", metric.name());
        let said = Statement::new(Id::StaleSample, text);
        let next = Next::new(Id::StaleSample, "Find out why there is no newer value.");
        let next = Some(server::sender(next, api(&metric.spec.r#type)));

        // Separate files may have been saved at different times.
        Some(if subject.case.bundle.is_collected() {
            Finding::of(State::Failing, short, said, next)
        } else {
            Finding::risk(short, said, next)
        })
    })
}
