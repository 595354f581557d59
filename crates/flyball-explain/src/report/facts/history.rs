//! The last hour, as far as events show it: changes and warnings.

use std::collections::BTreeSet;

use flyball_hpa::messages::period_events::PERIOD_IGNORED;

use super::Fact;
use crate::change::Next;
use crate::evidence::events::Event;
use crate::evidence::period::Effect;
use crate::input::gaps::Gap;
use crate::report::changes::Changes;
use crate::report::trouble::subject::Subject;
use crate::statement::Id;
use crate::words::shortened;

/// With its reason and its age, a message of this length fills two lines.
const MESSAGE_MAX: usize = 120;

/// A message that the `answer` quotes is not repeated.
pub(super) fn facts(subject: &Subject<'_>, answer: &str) -> Vec<Fact> {
    let mut changes = Changes::of(subject).entries();
    if changes.is_empty() && subject.case.bundle.has_all_events() {
        changes.push("none in the events of the last hour".to_owned());
    }
    let owner = subject.owner_of(&subject.target());
    let owner = owner.map(|owner| Fact::new("Owner", format!("the target belongs to {owner}")));

    let mut facts = Vec::from_iter(Fact::of_parts("Changes", changes));
    facts.extend(owner);
    facts.extend(warnings(subject, answer));
    facts
}

/// The command for what is older than the events.
pub(super) fn timeline(subject: &Subject<'_>) -> Option<Next> {
    if subject.lacks(Gap::Name) || subject.status.is_manifest() {
        return None;
    }

    let itself = subject.itself();
    let mut words = vec!["flyball", "timeline", &itself, "--since", "12h"];
    if !subject.namespace().is_empty() {
        words.extend(["-n", subject.namespace()]);
    }
    Some(Next::new(Id::SeeTimeline, "").run(&words))
}

/// The newest warning of each reason: first those of the autoscaler, then those of its target and its pods.
fn warnings(subject: &Subject<'_>, answer: &str) -> Vec<Fact> {
    let target = &subject.hpa.spec.scale_target_ref;
    let pods = subject.case.situation.pods.iter();
    let mut of_pods: Vec<_> = pods
        .flat_map(|pod| subject.events_of("Pod", &pod.metadata.name))
        .collect();
    of_pods.sort_by_key(|event| event.age);

    let own = subject.own_events();
    let mut seen = BTreeSet::new();
    // This event only repeats the failure of a metric.
    if own.iter().any(|event| event.reason.ends_with("Metric")) {
        seen.insert("FailedComputeMetricsReplicas");
    }
    // A newer event shows that its cause has ended.
    if subject.case.period.effect == Effect::Applied {
        seen.insert(PERIOD_IGNORED);
    }

    let mut facts = Vec::new();
    for (place, events) in [
        ("", own),
        (
            " on the target",
            subject.events_of(&target.kind, &target.name),
        ),
        (" on a pod", of_pods),
    ] {
        let new = events
            .iter()
            .filter(|event| event.is_warning && seen.insert(event.reason));
        for newest in new {
            // Each different message is an event of its own.
            let alike = events.iter().filter(|event| event.reason == newest.reason);
            let count = alike.map(|event| event.count).sum();
            facts.extend(warning(&Event { count, ..*newest }, place, answer));
        }
    }
    facts
}

fn warning(event: &Event<'_>, place: &str, answer: &str) -> Option<Fact> {
    // A message that was pasted alone has only the reason that we have given it.
    event.age?;

    let head = format!("{}{place} {}", event.reason, event.when());
    // The controller puts the metric and its selector in front of what the server has said.
    let message = event
        .message
        .split_once(" API: ")
        .map_or(event.message, |(_, cause)| cause);
    let text = if answer.contains(message) {
        head
    } else if event.reason.starts_with("Invalid") {
        // The invalid value stands in the middle.
        format!("{head}: {message}")
    } else {
        format!("{head}: {}", shortened(message, MESSAGE_MAX))
    };
    Some(Fact::new("Warning", text))
}
