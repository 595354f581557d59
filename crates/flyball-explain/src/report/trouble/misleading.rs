//! Metrics that can be read, but don't show the load of the target.

use flyball_api::Quantity;
use flyball_api::pod::Pod;
use flyball_api::vertical::conflicts;
use flyball_core::groups::Class;
use flyball_core::metric::Aim;
use flyball_core::safer::SaferRule;
use serde_json::json;

use super::subject::Subject;
use super::{Finding, server};
use crate::change::Next;
use crate::notes::{self, doubts, owner};
use crate::sentences::failure::unread::api;
use crate::state::State;
use crate::statement::Statement;
use crate::view::MetricView;
use crate::words::{Unit, count, quantity};

/// A pod that uses this fraction of its CPU limit is throttled.
const THROTTLED: f64 = 0.95;
/// The advised target, as a fraction of what throttled pods use.
const BELOW_LIMIT: f64 = 0.7;

/// The selector matches pods of other workloads, and they change the recommendation.
pub(super) fn foreign_pods(subject: &Subject<'_>) -> Option<Finding> {
    const ID: &str = "foreign-pods-counted";

    let view = subject.present;
    let said = notes::whose(view)
        .into_iter()
        .find(|note| note.ids == [ID])?;
    let has_own = view
        .situation
        .pods
        .iter()
        .any(|pod| owner::is_own(view, pod));
    let alone = subject.replicas_after(|changed| {
        let rules = &mut changed.controller.settings.options.safer;
        *rules = rules.with(SaferRule::CountOwnedPodsOnly);
    })?;

    // A safer rule of the autoscaler can have left them out already.
    let is_counted = subject
        .sync
        .explanation
        .statements()
        .any(|one| one.ids.contains(&ID));
    if !has_own || !is_counted || subject.replicas_needed() == Some(alone) {
        return None;
    }

    let advice = format!(
        "Give the other pods labels that the selector doesn't match. Its own pods need {}. This shows the labels:",
        count(alone, "replica")
    );
    let next = subject.kubectl(Next::new(ID, advice), &["get", "pods", "--show-labels"]);
    let said = said.reworded(|text| format!("{} measures the wrong pods: {text}.", subject.name));
    Some(Finding::of(State::Failing, said, Some(next)))
}

/// All pods are at their CPU limit, and that is too little for a scale-up.
pub(super) fn cpu_limit(subject: &Subject<'_>) -> Option<Finding> {
    const ID: &str = "cpu-at-limit";

    let view = subject.present;
    let metric = view
        .metrics
        .iter()
        .find(|metric| metric.unit() == Unit::Cpu && metric.is_utilization())?;
    let pods = view.pods_of(metric, Class::Counted);
    let are_throttled = !pods.is_empty()
        && pods
            .iter()
            .all(|pod| share_of_limit(metric, pod) >= Some(THROTTLED));
    if !are_throttled || metric.refill.is_some() || view.recommended? > view.from() {
        return None;
    }

    let target = (metric.first?.value * BELOW_LIMIT) as i64;
    let field = format!("{}.averageUtilization", metric.target_path());
    let next = Next::new(
        ID,
        format!("Raise the CPU limit, or lower the target to {target}%."),
    );
    let next = subject.replace(next, &field, &json!(target));

    let said = Statement::new(
        ID,
        "The pods are at their CPU limit, so no load can cause a scale-up.",
    );
    Some(Finding::of(State::Failing, said.field(field), Some(next)))
}

/// `None` if a measured container has no CPU limit.
fn share_of_limit(metric: &MetricView<'_>, pod: &Pod) -> Option<f64> {
    let sidecars = pod
        .spec
        .init_containers
        .iter()
        .filter(|one| one.restart_policy.as_deref() == Some("Always"));
    let containers = pod.spec.containers.iter().chain(sidecars);
    let measured = containers.filter(|one| {
        metric
            .metric
            .container()
            .is_none_or(|name| one.name == **name)
    });
    let limits = measured.map(|one| Some(one.resources.limits.get("cpu")?.milli_value() as f64));

    let limit = limits.sum::<Option<f64>>().filter(|limit| *limit > 0.0)?;
    Some(metric.samples()?.get(pod.metadata.name.as_str())?.value as f64 / limit)
}

/// A VerticalPodAutoscaler changes the request that a utilization is divided by.
pub(super) fn vertical(subject: &Subject<'_>) -> Option<Finding> {
    const ID: &str = "vpa-on-same-resource";

    let around = &subject.case.situation.around;
    let name = around
        .verticals
        .first()
        .filter(|_| !subject.status.is_manifest())?;
    let containers = &around.template.as_ref()?.containers;
    let names: Vec<_> = containers.iter().map(|one| one.name.as_str()).collect();
    let object = subject.object("VerticalPodAutoscaler", name)?;
    let (index, resource) = conflicts(object, &subject.hpa.spec.metrics, &names)
        .into_iter()
        .next()?;

    let metric = subject.present.metrics.get(index)?;
    let Aim::Utilization(percent) = metric.metric.aim() else {
        return None;
    };
    let measured = containers.iter().filter(|one| {
        metric
            .metric
            .container()
            .is_none_or(|name| one.name == **name)
    });
    let requests = measured.filter_map(|one| one.resources.requests.get(resource));
    let request = requests
        .map(Quantity::milli_value)
        .fold(0, i64::saturating_add);

    let field = metric.target_path();
    let equal = request.saturating_mul(percent.into()) / 100;
    let next = (equal > 0).then(|| {
        let value = match metric.unit() {
            Unit::Memory => format!("{}Mi", (equal - 1) / doubts::MEBIBYTE + 1),
            unit => quantity(equal, unit),
        };
        let advice = format!(
            "Use an AverageValue target of {value}, which equals {percent}% of the request in \
             the pod template."
        );
        subject.replace(
            Next::new(ID, advice),
            &field,
            &json!({"type": "AverageValue", "averageValue": value}),
        )
    });

    let text = format!(
        "VerticalPodAutoscaler {name} changes the {resource} request that the target is a percentage of."
    );
    Some(Finding::of(
        State::Overridden,
        Statement::new(ID, text).field(field),
        next,
    ))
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
                    "quantity-unit-suspicious",
                    format!("If {meant} is meant, correct the target."),
                );
                subject.replace(
                    next,
                    &format!("{}.averageValue", metric.target_path()),
                    &json!(meant),
                )
            };

            match metric.unit() {
                Unit::Memory => Some(Finding::step(correct(doubts::meant_in_mebibytes(target)?))),
                Unit::Cpu => {
                    let said = notes::unit(metric, view.situation.pods.first()?)?;
                    let next = correct(quantity(target / 1000, Unit::Cpu));
                    Some(Finding::doubt(
                        said.reworded(|text| format!("Note that {text}")),
                        Some(next),
                    ))
                }
                Unit::Plain => None,
            }
        })
}

pub(super) fn old_value(subject: &Subject<'_>) -> Option<Finding> {
    subject.present.metrics.iter().find_map(|metric| {
        let said = notes::old(subject.present, metric)?.reworded(|text| format!("But {text}."));
        let next = Next::new("stale-sample", "Find out why there is no newer value.");
        let next = Some(server::sender(next, api(&metric.spec.r#type)));

        // Separate files may have been saved at different times.
        Some(if subject.case.bundle.is_collected() {
            Finding::of(State::Failing, said, next)
        } else {
            Finding::doubt(said, next)
        })
    })
}

/// The first container alone needs half as many pods again as the average of all containers does.
pub(super) fn idle_sidecar(subject: &Subject<'_>) -> Option<Finding> {
    const ID: &str = "sidecar-hides-load";

    let view = subject.present;
    let [main, _, ..] = &view.situation.pods.first()?.spec.containers[..] else {
        return None;
    };
    let metric = view.metrics.iter().find(|metric| {
        metric.unit() == Unit::Cpu && metric.is_utilization() && metric.samples().is_some()
    })?;

    let field = format!("spec.metrics[{}]", metric.index);
    let source = json!({"name": "cpu", "container": main.name, "target": metric.spec.resource.as_ref()?.target});
    let alone = json!({"type": "ContainerResource", "containerResource": source});
    let now = subject.replicas_needed()?.max(view.from());

    // One more pod can be the result of rounding.
    if subject.replicas_with(&field, &alone)? - now < (now / 2).max(2) {
        return None;
    }

    let name = &main.name;
    let next = Next::new(
        ID,
        format!("Use a metric of type ContainerResource for container {name}."),
    );
    let next = subject.replace(next, &field, &alone);
    let text = format!(
        "But container {name} is far above the target, and the requests of the other containers hide that."
    );
    Some(Finding::doubt(
        Statement::new(ID, text).field(field),
        Some(next),
    ))
}
