//! What only a pasted text adds to a problem: manifests next to a table, KEDA errors, and commands that were run already.

use flyball_api::pod::PodContainer;
use serde_json::Value;

use super::Finding;
use super::subject::Subject;
use crate::change::Next;
use crate::evidence::keda;
use crate::evidence::status::{End, Reading};
use crate::input::gaps::Gap;
use crate::input::paste::beside::Beside;
use crate::input::paste::prompt::Command;
use crate::state::State;
use crate::statement::Id;

/// A utilization without a value and without a message, while a manifest shows a container without the request.
pub(super) fn lacking_request(subject: &Subject<'_>) -> Option<Finding> {
    let situation = subject.case.situation;
    let status = &subject.status;
    if status.end() != End::Unknown || status.failure().is_some() || status.current == Some(0) {
        return None;
    }

    let mut metrics = subject.hpa.spec.metrics.iter().zip(&status.readings);
    let resource = metrics.find_map(|(spec, reading)| {
        let source = spec
            .resource
            .as_ref()
            .filter(|_| matches!(reading, Reading::Empty(_)))?;
        source
            .target
            .average_utilization
            .map(|_| source.name.as_str())
    })?;

    // A table of an old server doesn't name the resource. A limit is the default of a request.
    let names = if resource.is_empty() {
        vec!["cpu", "memory"]
    } else {
        vec![resource]
    };
    let has_none = |one: &&PodContainer| {
        let has = |name: &&str| {
            one.resources.requests.contains_key(*name) || one.resources.limits.contains_key(*name)
        };
        !names.iter().any(has)
    };
    let is_empty = |one: &Value| {
        names
            .iter()
            .all(|name| one["requests"][name].is_null() && one["limits"][name].is_null())
    };

    let containers = situation
        .around
        .template
        .iter()
        .flat_map(|template| &template.containers);
    let who = match containers.clone().find(has_none) {
        Some(container) => format!("container {} in its manifest has", container.name),
        None if containers.count() == 0
            && Beside::of(subject.hpa).resources.iter().any(is_empty) =>
        {
            "the pasted resources have".to_owned()
        }
        None => return None,
    };

    let resource = names.join(" or ");
    let text = format!(
        "{} has no value for {resource}: {who} no {resource} request, and utilization is a percentage of the request.",
        subject.name
    );
    let advice = format!(
        "Give every container of the pods a {resource} request, unless a LimitRange does. This shows what they use:"
    );
    let next = subject.kubectl(
        Next::new(Id::MissingRequest, advice),
        &["top", "pods", "--containers"],
    );
    Some(Finding::new(
        State::Failing,
        format!("no {resource} request"),
        text,
        next,
    ))
}

/// Replaces the commands whose output the text has.
pub(super) fn without_repeated_commands(subject: &Subject<'_>, mut steps: Vec<Next>) -> Vec<Next> {
    let beside = Beside::of(subject.hpa);
    let is_pasted = |next: &Next| {
        let command = next.command.as_deref().and_then(Command::of);
        command.filter(|command| beside.commands.iter().any(|pasted| pasted.covers(command)))
    };
    steps.retain_mut(|next| {
        let Some(command) = is_pasted(next) else {
            return true;
        };

        let instead = next.instead(&next.text);
        if next.id == Id::SeeMore {
            *next = subject.kubectl(
                next.instead("Give the whole autoscaler to `flyball explain -f -`."),
                &["get", &subject.itself(), "-o", "yaml"],
            );
            return is_pasted(next).is_none();
        } else if command.describes_autoscaler() && !subject.lacks(Gap::Name) {
            let selector = format!("--field-selector=involvedObject.name={}", subject.name);
            *next = subject.kubectl(instead, &["get", "events", &selector]);
        } else {
            *next = next.instead(format!(
                "{} see the output that you have pasted.",
                next.text
            ));
        }
        true
    });
    steps
}

/// A KEDA error in a text that shows nothing of a sync.
pub(super) fn only_keda_error(subject: &Subject<'_>) -> Option<Finding> {
    keda_error(subject)
        .filter(|_| subject.hpa.status.conditions.is_empty() && subject.lacks(Gap::CurrentReplicas))
}

pub(super) fn keda_error(subject: &Subject<'_>) -> Option<Finding> {
    any_keda_error(subject).filter(|_| !subject.has_reason("ValidMetricFound"))
}

/// A KEDA error next to a status whose metrics work.
pub(super) fn earlier_keda_error(subject: &Subject<'_>) -> Option<Finding> {
    let said = any_keda_error(subject)
        .filter(|_| subject.has_reason("ValidMetricFound"))?
        .said?;
    Some(Finding::note(
        said.reworded(|text| text.trim_end_matches('.').to_owned()),
    ))
}

pub(super) fn has_network_error(subject: &Subject<'_>) -> bool {
    Beside::of(subject.hpa)
        .keda_error
        .is_some_and(|error| !error.names_keda)
}

fn any_keda_error(subject: &Subject<'_>) -> Option<Finding> {
    let error = Beside::of(subject.hpa).keda_error?;
    if !error.names_keda {
        let text = format!("The text has a network error (\"{}\").", error.message);
        let advice = "Check the address in that error from the pod that has logged it. A Service in \
                      another namespace resolves only as NAME.NAMESPACE. This lists the Services:";
        let next = Next::new(Id::NetworkError, advice).run(&["kubectl", "get", "services", "-A"]);
        return Some(Finding::new(
            State::Failing,
            "a network error was logged",
            text,
            next,
        ));
    }

    let name = error.name.as_deref().or_else(|| keda::owner(subject.hpa));
    let about = name.map_or_else(String::new, |name| format!(" for ScaledObject {name}"));
    let text = format!("KEDA has reported an error{about} (\"{}\").", error.message);

    let advice = "The message comes from KEDA, or from the service that a trigger queries. The condition Ready shows whether it still fails:";
    let object = name.map_or_else(
        || "scaledobjects".to_owned(),
        |name| format!("scaledobject/{name}"),
    );
    let next = subject.kubectl(Next::new(Id::KedaError, advice), &["get", &object]);
    Some(Finding::new(
        State::Failing,
        "an error from KEDA",
        text,
        next,
    ))
}
