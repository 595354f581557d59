//! The last hour, as far as events show it: replica counts, other writers and warnings.

use std::collections::BTreeSet;

use flyball_hpa::messages::period_events::PERIOD_IGNORED;

use super::{Fact, counts};
use crate::change::Next;
use crate::evidence::events::Event;
use crate::evidence::period::Effect;
use crate::input::gaps::Gap;
use crate::input::rescales::Why;
use crate::report::trouble::subject::{Subject, condition};
use crate::report::trouble::{events, resets};
use crate::statement::Id;
use crate::words::{ago, in_prose, shortened};

/// With its reason and its age, a message of this length fills two lines.
const MESSAGE_MAX: usize = 120;

/// A message that the `answer` quotes is not repeated.
pub(super) fn facts(subject: &Subject<'_>, answer: &str) -> Vec<Fact> {
    let mut facts = Vec::from_iter(Fact::of_parts("Last hour", last_hour(subject)));
    facts.extend(Fact::of_parts("Writers", writers(subject)));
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

fn last_hour(subject: &Subject<'_>) -> Vec<String> {
    let mut parts = counts::parts(subject);
    if parts.is_empty() && subject.case.bundle.has_all_events() {
        parts.push("no scaling event".to_owned());
        let scaled = subject.age(&subject.raw["status"]["lastScaleTime"]);
        parts.extend(scaled.map(|_| format!("the HPA last scaled {}", ago(scaled))));
    }

    parts.extend(causes_of_scale_ups(subject));

    let rollout = resets::last_rollout(subject);
    parts.extend(rollout.map(|step| format!("a rollout {}", ago(step.age()))));

    let events = subject.own_events();
    let asleep = events
        .iter()
        .find(|event| event.reason == "KEDAScaleTargetDeactivated");
    parts.extend(asleep.map(|event| format!("KEDA deactivated it {}", event.when())));

    let scaled = subject.scaled_object();
    let active = subject.age(&scaled["status"]["lastActiveTime"]);
    if active.is_some() && condition(scaled, "Active")["status"] == "False" {
        parts.push(format!("a trigger was last active {}", ago(active)));
    }
    parts
}

/// `errors raised it to 30`, for each metric in the order of its highest count. A single metric needs no mention.
fn causes_of_scale_ups(subject: &Subject<'_>) -> Vec<String> {
    if subject.hpa.spec.metrics.len() < 2 {
        return Vec::new();
    }

    let mut writes = events::writes(subject);
    writes.retain(|write| write.error.is_none());
    writes.sort_by_key(|write| std::cmp::Reverse(write.size));

    let mut seen = BTreeSet::new();
    let highest = writes.iter().filter_map(|write| {
        let metric = write.metric.filter(|metric| seen.insert(*metric))?;
        Some(format!("{} raised it to {}", in_prose(metric), write.size))
    });
    highest.collect()
}

fn writers(subject: &Subject<'_>) -> Vec<String> {
    let foreign = resets::unexplained(subject).and_then(|event| {
        Some(format!(
            "the target went from {} to {} with no event of the autoscaler, {}",
            event.replicas_after("from")?,
            event.replicas_after("to")?,
            event.when()
        ))
    });

    let outside = events::writes(subject).into_iter().rev().find_map(|write| {
        let side = match write.why {
            _ if resets::follows_edit(subject, &write) == Some(true) => return None,
            Why::BelowMinimum => "below its minimum",
            Why::AboveMaximum => "above its maximum",
            _ => return None,
        };
        let when = match write.count {
            1 => ago(write.age),
            _ => format!("{}, last {}", write.times(), ago(write.age)),
        };
        Some(format!("the HPA found the count {side} {when}"))
    });

    let owner = subject.owner_of(&subject.target());
    let owner = owner.map(|owner| format!("the target belongs to {owner}"));

    foreign.into_iter().chain(outside).chain(owner).collect()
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
    } else {
        format!("{head}: {}", shortened(message, MESSAGE_MAX))
    };
    Some(Fact::new("Warning", text))
}
