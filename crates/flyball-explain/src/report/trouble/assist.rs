//! What a short sync period does alongside the built-in controller. Only events show that `--assist` runs.

use flyball_bridge::assist::{ASSISTED, FAILED, LIMITED};

use super::subject::{Subject, text};
use super::{Finding, scale_down};
use crate::change::Next;
use crate::evidence::assist::Assisted;
use crate::statement::{Id, Statement};
use crate::words::rounded;
use crate::words::span;

fn assisted(subject: &Subject<'_>) -> Option<Assisted> {
    let owner = Some(subject.scaled_object()).filter(|object| object.is_object());
    Assisted::of(subject.hpa, owner, &subject.case.situation.controller)
}

/// The short period gains nothing or little.
pub(super) fn limit(subject: &Subject<'_>) -> Option<Finding> {
    let limit = assisted(subject)?.limit?;
    let said = Statement::new(Id::AssistLimited, format!("In assist mode, {limit}."));
    let next = Next::new(
        Id::AssistLimited,
        format!("To gain from it, {}.", limit.advice()),
    );
    Some(Finding::risk(
        "its sync period gains little",
        said,
        Some(next),
    ))
}

pub(super) fn note(subject: &Subject<'_>) -> Option<Statement> {
    let assisted = assisted(subject).filter(|assisted| assisted.limit.is_none())?;
    let period = span(assisted.period);
    let last = subject.event("HorizontalPodAutoscaler", subject.name, |event| {
        [ASSISTED, LIMITED, FAILED].contains(&text(&event["reason"]))
    });
    let Some(last) = last else {
        if scale_down::current_event(subject).is_some() {
            return Some(Statement::new(
                Id::Assisted,
                format!("Flyball assists with a period of {period}"),
            ));
        }
        let text = format!(
            "the built-in controller ignores the sync period of {period}; it takes effect only while `flyball controller {}` runs, and \
             no event shows that",
            assisted.flag()
        );
        return Some(Statement::new(Id::AssistNeeded, text));
    };

    let age = subject.age(&last["lastTimestamp"]);
    let when = age.map_or_else(|| "last".to_owned(), |age| format!("{} ago", rounded(age)));
    let message = text(&last["message"]);
    Some(if last["reason"] == ASSISTED {
        let text = format!(
            "Flyball assists with a period of {period}, and reported {when}: \"{message}\""
        );
        Statement::new(Id::Assisted, text)
    } else {
        Statement::new(
            Id::AssistLimited,
            format!("Flyball reported {when}: \"{message}\""),
        )
    })
}
