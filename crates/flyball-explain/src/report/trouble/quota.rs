//! What the ResourceQuotas mean for the steps of one autoscaler. [`QuotaRoom`] has the arithmetic.

use flyball_api::pod::Pod;
use flyball_api::pod::quota::QuotaRoom;
use flyball_manifest::change::patch::Patch;
use serde_json::{Value, json};

use super::refused::refusal;
use super::subject::{Subject, patch, text};
use crate::change::Next;
use crate::input::unread;
use crate::statement::Id;
use crate::words::{count, list};

/// The changes of the quotas that make room for more pods.
pub(super) struct Raise {
    /// `requests.cpu=900m and pods=9`.
    pub(super) values: String,
    /// A step without a text, which has the commands.
    pub(super) commands: Next,
}

pub(crate) fn room(subject: &Subject<'_>) -> QuotaRoom {
    let refusal = refusal(subject);
    if refusal.is_none() && subject.objects("ResourceQuota").next().is_none() {
        return QuotaRoom::default();
    }

    let situation = subject.case.situation;
    let workload = subject.workload().unwrap_or(&Value::Null);
    let whole = |pod: &Pod| subject.object("Pod", &pod.metadata.name);
    let any_pod = subject.symptoms.pods.first().and_then(|pod| whole(pod));
    let objects = QuotaRoom::KINDS
        .into_iter()
        .flat_map(|kind| subject.objects(kind));
    let objects = objects.chain(situation.pods.iter().filter_map(whole));

    let is_running = workload["status"]["replicas"].is_number() || !subject.status.is_manifest();
    let scale = situation.scale.as_ref().ok().filter(|_| is_running);
    let mut room = QuotaRoom::new(
        workload,
        any_pod,
        scale.map(|scale| scale.status.replicas),
        objects,
    );

    if let Some(message) = refusal {
        room.add_refusal(text(message));
    }
    room
}

/// Why the quotas may allow fewer pods than is known, as the part of a sentence.
pub(crate) fn doubt(subject: &Subject<'_>, room: &QuotaRoom) -> Option<String> {
    if unread::resources(subject.case.bundle).any(|name| name == "resourcequotas") {
        return Some("whether a quota allows that is not known".to_owned());
    }

    let names = Some(room.unjudged()).filter(|names| !names.is_empty())?;
    Some(format!(
        "whether the quota {} applies to its pods is not known",
        list(names)
    ))
}

/// `None` if the quotas are large enough for so many pods, or if it is not known what they would need.
pub(super) fn raise(subject: &Subject<'_>, room: &QuotaRoom, pods: i32) -> Option<Raise> {
    let mut values = Vec::new();
    let mut commands = Next::new(Id::Quota, "");

    for (name, hard) in room.raised_for(pods) {
        values.extend(hard.iter().map(|(key, value)| format!("{key}={value}")));

        let object = format!("resourcequota/{name}");
        let raised = Patch::Merge(json!({"spec": {"hard": hard}}));
        let next = Next::new(Id::Quota, "");
        commands = patch(next, subject.namespace(), &object, &raised).after(&commands);
    }

    let values = values.join(" and ");
    (!values.is_empty()).then_some(Raise { values, commands })
}

/// `8 pods, and 2 more during a rollout`.
pub(super) fn pods_with_surge(room: &QuotaRoom, pods: i32) -> String {
    match room.rollout(pods).added {
        0 => count(pods, "pod"),
        surge => format!("{}, and {surge} more during a rollout", count(pods, "pod")),
    }
}

/// The step for more pods, with what the quotas need for them.
pub(super) fn with_room(subject: &Subject<'_>, next: Next) -> Next {
    let room = room(subject);
    let pods = next.replicas.unwrap_or(0);

    let Some(allowed) = room.allowed().filter(|_| !room.is_enough_for(pods)) else {
        let of_claims = room.may_lack_claims(pods).map(|name| {
            format!("whether the quota {name} allows their volume claims is not known")
        });
        return match doubt(subject, &room).or(of_claims) {
            Some(doubt) => next.and(&format!("But {doubt}.")),
            None => next,
        };
    };

    let bound = if allowed.is_upper_bound {
        "at most"
    } else {
        "only"
    };
    let limit = format!(
        "The quota {} allows {bound} {}",
        allowed.quota,
        count(allowed.pods, "pod")
    );

    let Some(Raise { values, commands }) = raise(subject, &room, pods) else {
        let advice = format!("{limit}, so raise its {} first.", allowed.resource);
        return next.instead(&next.text).and(&advice);
    };

    let advice = format!(
        "{limit}, so also raise it to {values}. That is enough for {}.",
        pods_with_surge(&room, pods)
    );
    match subject.through_owner(&commands) {
        Some(of_owner) => {
            let place = of_owner.text.trim_start_matches(['.', ' ']);
            next.instead(&next.text).and(&advice).and(place)
        }
        None if next.command.is_none() => next.and(&advice),
        None => next.and(&advice).after(&commands),
    }
}
