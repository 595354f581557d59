//! A decision in the form of `expected.upstream`.

use flyball_core::failure::SyncError;
use flyball_core::groups::Class;
use flyball_core::history::History;
use flyball_core::message::Message;
use flyball_core::metric::{Aim, Named};
use flyball_core::outcome::{Effect, Slot};
use flyball_core::step::Step;
use flyball_explain::input::inputs::{Inputs, Verdict};
use flyball_explain::input::situation::{Memory, Situation};
use serde_json::{Map, Value, json};

/// Pods are named up to this many.
const NAMES_MAX: usize = 12;

pub(super) fn summary(situation: &Situation, inputs: &Inputs, verdict: &Verdict) -> Value {
    let outcome = &verdict.outcome;
    let status =
        flyball_hpa::raise::status(&outcome.status, &situation.hpa.spec, &situation.hpa.status);
    let conditions = status.conditions.iter().map(|one| {
        json!({
            "type": one.r#type,
            "status": one.status,
            "reason": one.reason,
            "message": one.message,
        })
    });
    let emitted = outcome.effects.iter().filter_map(|effect| match effect {
        Effect::Emit(event) => Some(event),
        Effect::PatchStatus(_) => None,
    });
    let rescale = emitted.clone().find_map(|event| match &event.message {
        Message::Rescaled { why, .. } => Some(why.to_string()),
        _ => None,
    });
    let error = outcome.error.as_deref().map(|error| match error {
        SyncError::Compute { cause, .. } | SyncError::Partial(cause) => cause.to_string(),
        SyncError::Scale { .. } => "FailedGetScale".to_owned(),
        SyncError::Rescale { error, .. } => error.to_string(),
    });
    let stabilized = verdict.steps.iter().find_map(|step| match step {
        Step::Stabilized { stabilized, .. } => Some(stabilized.replicas),
        _ => None,
    });
    json!({
        "scale_to": verdict.to.filter(|to| verdict.from != Some(*to)),
        "replicas": verdict.to,
        "status": {"currentReplicas": status.current_replicas, "desiredReplicas": status.desired_replicas},
        "proposals": proposals(situation, inputs, verdict),
        "recommendation": outcome.recommendation.as_ref().map(|one| one.replicas.max(0)),
        "stabilized": stabilized,
        "hold": outcome.hold.map(flyball_core::step::Hold::id),
        "rescale_reason": rescale,
        "conditions": conditions.collect::<Vec<_>>(),
        "events": emitted.map(|event| event.reason.to_string()).collect::<Vec<_>>(),
        "error": error,
    })
}

/// The same sync by a controller that has just started.
pub(super) fn fresh(situation: &Situation) -> Value {
    let mut situation = situation.clone();
    situation.memory = Memory::Known(History::default());
    let verdict = Inputs::new(&situation).decide();
    json!({"replicas": verdict.to, "hold": verdict.outcome.hold.map(flyball_core::step::Hold::id)})
}

fn proposals(situation: &Situation, inputs: &Inputs, verdict: &Verdict) -> Vec<Value> {
    let mut found: Vec<Map<String, Value>> = Vec::new();
    for (index, metric) in inputs.policy.metrics.iter().enumerate() {
        let mut proposal = Map::new();
        let steps = verdict.steps.iter();
        for step in steps {
            match step {
                Step::Sorted { metric, pods } if *metric == index => {
                    let names = |class: Class| {
                        let sorted = inputs.sorted(situation, index);
                        let names = sorted.into_iter().filter(|(_, one)| *one == class);
                        names.map(|(name, _)| name).collect::<Vec<_>>()
                    };
                    let mut counts = json!({"selected": pods.selected, "counted": pods.counted});
                    for (key, count, class) in [
                        ("unready", pods.unready, Some(Class::Unready)),
                        ("missing", pods.missing, Some(Class::Missing)),
                        ("ignored", pods.ignored, Some(Class::Ignored)),
                        ("extraneous", pods.extraneous, None),
                    ] {
                        if count > 0 {
                            counts[key] = count.into();
                            let names =
                                class.map_or_else(|| inputs.extraneous(situation, index), names);
                            if names.len() <= NAMES_MAX {
                                counts[format!("{key}_names")] = names.into();
                            }
                        }
                    }
                    proposal.insert("pods".to_owned(), counts);
                }
                Step::Ratio {
                    metric, measure, ..
                } if *metric == index => {
                    proposal.insert("first_ratio".to_owned(), ratio(measure.ratio));
                }
                Step::Refilled {
                    metric, measure, ..
                } if *metric == index => {
                    proposal.insert("second_ratio".to_owned(), ratio(measure.ratio));
                }
                Step::Proposed {
                    metric,
                    replicas,
                    hold,
                    exact,
                } if *metric == index => {
                    proposal.insert("replicas".to_owned(), (*replicas).into());
                    let hold = hold.map(flyball_core::step::Hold::id);
                    proposal.insert("hold".to_owned(), hold.into());
                    ready_pods(situation, inputs, index, *exact, &mut proposal);
                }
                Step::Failed { metric, failure } if *metric == index => {
                    proposal.insert("reason".to_owned(), failure.reason().to_string().into());
                    proposal.insert("error".to_owned(), failure.event_text().to_string().into());
                }
                _ => {}
            }
        }
        if proposal.is_empty() {
            continue;
        }
        proposal.insert("metric".to_owned(), index.into());
        if !proposal.contains_key("error") {
            proposal.insert("name".to_owned(), Named(metric).to_string().into());
        }
        figures(inputs, verdict, index, &mut proposal);
        found.push(proposal);
    }
    found.into_iter().map(Value::from).collect()
}

/// A Value target counts ready pods where the size isn't kept.
fn ready_pods(
    situation: &Situation,
    inputs: &Inputs,
    index: usize,
    exact: Option<f64>,
    into: &mut Map<String, Value>,
) {
    let aim = inputs.policy.metrics[index].aim();
    if !matches!(aim, Aim::Value(_))
        || exact.is_none()
        || inputs.scale.as_ref().is_ok_and(|scale| scale.spec == 0)
    {
        return;
    }
    let ready = situation
        .facts()
        .filter(flyball_core::pod::PodFacts::is_running_and_ready)
        .count();
    into.insert(
        "pods".to_owned(),
        json!({"selected": situation.pods.len(), "counted": ready}),
    );
}

/// The figures that the status gets.
fn figures(inputs: &Inputs, verdict: &Verdict, index: usize, into: &mut Map<String, Value>) {
    let flyball_core::outcome::Metrics::Slots(slots) = &verdict.outcome.status.metrics else {
        return;
    };
    let resource = inputs.policy.metrics[index]
        .resource()
        .map_or("", AsRef::as_ref);
    let quantity = |milli| Value::from(flyball_hpa::raise::quantity(milli, resource).to_string());
    match slots.get(index) {
        Some(Slot::Utilization { percent, average }) => {
            into.insert("utilization".to_owned(), (*percent).into());
            into.insert("averageValue".to_owned(), quantity(*average));
        }
        Some(Slot::Average(average)) => {
            into.insert("averageValue".to_owned(), quantity(*average));
        }
        Some(Slot::Value(value)) => {
            into.insert("value".to_owned(), quantity(*value));
        }
        Some(Slot::Empty) | None => {}
    }
}

fn ratio(ratio: f64) -> Value {
    if ratio.is_nan() {
        "NaN".into()
    } else if ratio.is_infinite() {
        "+Inf".into()
    } else {
        ratio.into()
    }
}
