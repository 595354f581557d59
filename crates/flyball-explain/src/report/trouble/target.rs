//! A target that doesn't exist, can't be read or written, or shares its pods with another autoscaler.

use flyball_api::target::is_kind;
use serde_json::Value;

use super::Finding;
use super::subject::{Subject, quoted, text};
use super::trial::giving;
use crate::change::Next;
use crate::input::gaps::Gap;
use crate::input::situation::Memory;
use crate::input::unread::failed_target;
use crate::sentences::failure::is_similar;
use crate::state::State;
use crate::statement::{Id, Statement};

const COMPARE: &str = "The controller looks only in the autoscaler's namespace. Create the target there, or correct spec.scaleTargetRef. These exist:";
/// The usual kinds of targets.
const KINDS: [&str; 5] = [
    "Deployment",
    "StatefulSet",
    "ReplicaSet",
    "ReplicationController",
    "Rollout",
];

/// The usual kind of target that is spelled like this one, or nearly so.
pub fn meant_kind(written: &str) -> Option<&'static str> {
    KINDS
        .into_iter()
        .find(|kind| kind.eq_ignore_ascii_case(written) || is_similar(kind, written))
}

/// The target is not found, because its kind is misspelled.
pub(super) fn wrong_kind(subject: &Subject<'_>) -> Option<Finding> {
    const FIELD: &str = "spec.scaleTargetRef.kind";

    let written = &subject.hpa.spec.scale_target_ref.kind;
    let meant = meant_kind(written)?;
    if !subject.lacks_scale() || is_kind(written, meant) {
        return None;
    }

    let text = format!(
        "{} scales nothing: the kind of its target is spelled {meant}, not {written}.",
        subject.name
    );
    let said = Statement::of(&[Id::TargetUnreadable, Id::TargetKindCase], text).field(FIELD);
    let next = correction(subject, FIELD, meant);
    Some(Finding::of(
        State::Failing,
        format!("kind {written} should be {meant}"),
        said,
        Some(next),
    ))
}

fn is_not_found(message: &str) -> bool {
    message.contains("not found") || message.contains("no matches for kind")
}

/// The request for the target has failed, so nothing says that it is missing.
pub(super) fn forbidden(subject: &Subject<'_>) -> Option<Finding> {
    // Otherwise, the HPA's status stands in for the target.
    let status = failed_target(subject.case.bundle, subject.hpa)
        .filter(|_| subject.case.situation.scale.is_err())?;
    let why = if status["code"] == 403 {
        format!("you may not read {}", subject.target())
    } else {
        format!(
            "{} can't be read{}",
            subject.target(),
            quoted(&status["message"])
        )
    };
    let advice = "You need permission to get it, and its scale. Until then, `flyball explain -f` explains the output of:";
    let next = Next::new(Id::TargetNotRead, advice);
    let next = subject.kubectl(next, &["get", &subject.itself(), "-o", "yaml"]);
    let text = format!("{} can't be explained: {why}.", subject.name);
    Some(Finding::new(
        State::Unknown,
        "its target could not be read",
        text,
        next,
    ))
}

/// The first line names these problems already.
pub(super) fn next(subject: &Subject<'_>) -> Option<Next> {
    let situation = subject.case.situation;
    let is_read = !situation.around.lacks_targets;
    if wrong_kind(subject).is_some() {
        None
    } else if !is_read && version_by_message(subject).is_some() {
        Some(missing(subject))
    } else if subject.lacks(Gap::Target) {
        subject
            .failed("AbleToScale")
            .filter(|failed| is_not_found(&failed.message))?;
        Some(subject.kubectl(
            Next::new(Id::TargetUnreadable, COMPARE),
            &["get", "hpa,deployments,statefulsets"],
        ))
    } else if subject.is_target_missing() {
        Some(missing(subject))
    } else if let Some(failed) = subject
        .failed("AbleToScale")
        .filter(|one| one.reason.starts_with("Failed"))
    {
        Some(if is_not_found(&failed.message) && !is_read {
            missing(subject)
        } else {
            refused(subject)
        })
    } else if situation.around.claimants.len() > 1 || subject.has_reason("AmbiguousSelector") {
        let advice = "Put all metrics of a target into one autoscaler, and give the targets selectors that don't overlap:";
        Some(subject.kubectl(Next::new(Id::AmbiguousSelector, advice), &["get", "hpa"]))
    } else if subject.has_reason("InvalidSelector") {
        let advice = "The scale of the target needs status.selector. A custom resource gets it through labelSelectorPath in its definition. This shows the scale:";
        let words = [
            "get",
            &subject.target(),
            "--subresource=scale",
            "-o",
            "yaml",
        ];
        Some(subject.kubectl(Next::new(Id::SelectorMissing, advice), &words))
    } else {
        None
    }
}

fn missing(subject: &Subject<'_>) -> Next {
    if let Some((field, value)) = probably_meant(subject) {
        return correction(subject, field, value);
    }

    let next = Next::new(Id::TargetUnreadable, COMPARE);
    subject.kubectl(next, &["get", &kinds_to_list(subject)])
}

/// The field to correct for a target that is missing. Without a sign of which part is wrong, that is the whole reference.
pub(super) fn wrong_field(subject: &Subject<'_>) -> &'static str {
    probably_meant(subject).map_or("spec.scaleTargetRef", |(field, _)| field)
}

/// A field of `scaleTargetRef`, and the value with which it names an object that exists.
fn probably_meant<'a>(subject: &Subject<'a>) -> Option<(&'static str, &'a str)> {
    let target = &subject.hpa.spec.scale_target_ref;
    let mut similar = subject.case.bundle.similar_names(
        &target.kind,
        &subject.hpa.metadata.namespace,
        &target.name,
    );
    similar.retain(|name| *name != target.name);

    let kind = subject
        .object(&target.kind, &target.name)
        .map(|one| text(&one["kind"]));
    let kind = kind.filter(|kind| !is_kind(&target.kind, kind));

    let other_group = subject.case.situation.around.other_group.as_deref();
    match (
        other_group.or_else(|| version_by_message(subject)),
        kind,
        &similar[..],
    ) {
        (Some(version), ..) => Some(("spec.scaleTargetRef.apiVersion", version)),
        (None, Some(kind), _) => Some(("spec.scaleTargetRef.kind", kind)),
        (None, None, [name]) => Some(("spec.scaleTargetRef.name", *name)),
        _ => None,
    }
}

/// The right `apiVersion`, if the controller has looked for a kind of the group `apps` in another group.
fn version_by_message(subject: &Subject<'_>) -> Option<&'static str> {
    let message = &subject.failed("AbleToScale")?.message;
    let (_, rest) = message.split_once("no matches for kind \"")?;
    let (kind, group) = rest.split_once("\" in group \"")?;

    let is_of_apps = ["Deployment", "StatefulSet", "ReplicaSet"].contains(&kind);
    (is_of_apps && !group.starts_with("apps\"")).then_some("apps/v1")
}

/// The kind can be wrong, too: charts that offer both of these often name only one in their HPA.
fn kinds_to_list(subject: &Subject<'_>) -> String {
    if subject.has_apps_target() {
        "deployment,statefulset".to_owned()
    } else {
        subject.target_kind()
    }
}

/// The step that corrects a field of `scaleTargetRef`, tried with the pods and metrics of the target that it then names.
fn correction(subject: &Subject<'_>, field: &str, meant: &str) -> Next {
    const ID: Id = Id::TargetUnreadable;

    let value = Value::from(meant);
    let present = subject.case.situation;
    let corrected = subject
        .spec_with(field, &value)
        .filter(|_| !present.around.lacks_targets)
        .and_then(|spec| {
            let mut hpa = subject.hpa.clone();
            hpa.spec = spec;
            let controller = present.controller.clone();
            subject
                .case
                .bundle
                .situation_of(hpa, present.now, controller, Memory::Unknown)
                .ok()
        });

    // A second autoscaler would stop the one that works.
    if let Some(other) = corrected
        .as_ref()
        .and_then(|it| it.around.claimants.first())
    {
        let advice = format!(
            "If {meant} is meant, delete this autoscaler, because {other} scales those pods. Otherwise create the target, or correct {field}."
        );
        return Next::new(ID, advice);
    }

    let trial = corrected.and_then(|corrected| subject.trial(|changed| *changed = corrected));
    subject.set(field, value, |field| {
        let advice = format!("If {meant} is meant, correct {field}.");
        giving(Next::new(ID, advice), trial)
    })
}

fn refused(subject: &Subject<'_>) -> Next {
    let advice =
        "The controller can't read or write the scale of the target. Its events have the reason:";
    subject.kubectl(
        Next::new(Id::ScaleFailed, advice),
        &["describe", &subject.itself()],
    )
}
