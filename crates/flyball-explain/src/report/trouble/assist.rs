//! What a short sync period does alongside the built-in controller. Only events show that `--assist` runs.

use flyball_api::options::scale_down::MANAGE_SCALE_DOWN;
use flyball_hpa::assist::ASSISTED;
use flyball_hpa::assist::scale_down::SCALE_DOWN_CHART_VALUE;
use serde_json::{Value, json};

use super::subject::{Subject, text};
use super::{Finding, scale_down};
use crate::change::Next;
use crate::evidence::assist::{Assisted, is_about_assist, reports_no_wake, reports_other_mode};
use crate::statement::{Id, Statement};
use crate::words::{rounded, span};

fn assisted(subject: &Subject<'_>) -> Option<Assisted> {
    if !subject.case.period.needs_assist() {
        return None;
    }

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

/// Flyball has reported that it can't wake the built-in controller, and a setting for managed scale-down is still missing.
pub(super) fn refused(subject: &Subject<'_>) -> Option<Finding> {
    let assisted = assisted(subject).filter(|assisted| assisted.limit.is_none())?;
    let event = last_event(subject).filter(|event| reports_no_wake(event))?;

    let text = format!(
        "The sync period of {} has no effect. {}.",
        span(assisted.period),
        needs(&assisted)?
    );
    let said = Statement::new(Id::AssistLimited, text);

    let is_allowed = !event["message"]
        .to_string()
        .contains("assist.manageScaleDown");
    let next = hand_over(subject, Id::AssistLimited, is_allowed);
    Some(Finding::risk(
        "its sync period has no effect",
        said,
        Some(next),
    ))
}

pub(super) fn note(subject: &Subject<'_>) -> Option<Finding> {
    let assisted = assisted(subject).filter(|assisted| assisted.limit.is_none())?;
    if refused(subject).is_some() {
        return None;
    }

    // These events outlast their causes.
    let is_solved = assisted.is_managed && scale_down::current_event(subject).is_some();
    let is_refusal = |event: &Value| reports_no_wake(event) || reports_other_mode(event);
    let last = last_event(subject).filter(|event| !(is_solved && is_refusal(event)));

    let Some(needs) = needs(&assisted).filter(|_| last.is_none()) else {
        return Some(Finding::note(activity(subject, &assisted, last)));
    };

    let text = format!(
        "The sync period of {} has no effect, unless `flyball controller --assist=write` runs. {needs}.",
        span(assisted.period)
    );
    Some(Finding::advice(
        text,
        hand_over(subject, Id::AssistNeeded, false),
    ))
}

fn last_event<'a>(subject: &Subject<'a>) -> Option<&'a Value> {
    subject.event("HorizontalPodAutoscaler", subject.name, is_about_assist)
}

/// The sentence about the settings that the autoscaler lacks, if it lacks any.
fn needs(assisted: &Assisted) -> Option<String> {
    let missing = assisted.missing.join(", and ");
    (!missing.is_empty()).then(|| format!("Before Kubernetes 1.37, it needs {missing}"))
}

/// The step for managed scale-down. `is_allowed` is true if the controller is known to have its own setting.
fn hand_over(subject: &Subject<'_>, id: Id, is_allowed: bool) -> Next {
    let advice =
        "Let Flyball manage scale-down. While Flyball is down, the workload then only scales up";
    if !is_allowed {
        // After the patch, nothing would scale the workload down.
        let advice = format!(
            "First run assist mode with {SCALE_DOWN_CHART_VALUE}. {advice}. For the command, run `flyball explain` again."
        );
        return Next::new(id, advice);
    }

    let annotations = json!({MANAGE_SCALE_DOWN: annotation_value(subject)});
    subject.set_with(
        json!({"metadata": {"annotations": annotations}}),
        "spec.behavior.scaleDown.selectPolicy",
        json!("Disabled"),
        |_| Next::new(id, format!("{advice}:")),
    )
}

/// The value that keeps the user's choice among the scale-down policies.
fn annotation_value(subject: &Subject<'_>) -> &'static str {
    let choices = [
        &subject.raw["spec"]["behavior"]["scaleDown"]["selectPolicy"],
        &scale_down::written(subject)["metadata"]["annotations"][MANAGE_SCALE_DOWN],
    ];

    let is_min = choices
        .iter()
        .any(|choice| text(choice).eq_ignore_ascii_case("Min"));
    if is_min { "Min" } else { "true" }
}

/// What the last event of assist mode shows.
fn activity(subject: &Subject<'_>, assisted: &Assisted, last: Option<&Value>) -> Statement {
    let period = span(assisted.period);
    let Some(last) = last else {
        if scale_down::current_event(subject).is_some() {
            return Statement::new(
                Id::Assisted,
                format!("Flyball assists with a period of {period}"),
            );
        }
        let text = format!(
            "the built-in controller ignores the sync period of {period}; it takes effect only while `flyball controller {}` runs, and \
             no event shows that",
            assisted.flag()
        );
        return Statement::new(Id::AssistNeeded, text);
    };

    let age = subject.age(&last["lastTimestamp"]);
    let when = age.map_or_else(|| "last".to_owned(), |age| format!("{} ago", rounded(age)));
    let message = text(&last["message"]);
    if last["reason"] == ASSISTED {
        let text = format!(
            "Flyball assists with a period of {period}, and reported {when}: \"{message}\""
        );
        Statement::new(Id::Assisted, text)
    } else {
        Statement::new(
            Id::AssistLimited,
            format!("Flyball reported {when}: \"{message}\""),
        )
    }
}
