//! What to do about the options of an autoscaler: end a pause, correct an annotation, set a safer rule.

use flyball_api::meta::ObjectMeta;
use flyball_api::options::ScaleDownHold;
use flyball_api::options::names::{PAUSED, PAUSED_UNTIL, SAFER_RULES, short};
use flyball_api::{options, time};
use flyball_core::options::{self as core, OVERRIDDEN, Override};
use flyball_hpa::keda::Owner;
use flyball_hpa::outdated::is_outdated;
use flyball_hpa::shown::ScaledBy;
use serde::Deserialize as _;
use serde_json::Value;

use super::Finding;
use super::choice::Obstacle;
use super::subject::{Subject, items};
use crate::change::Next;
use crate::evidence::keda;
use crate::input::gaps::Gap;
use crate::input::situation::leaves_scale_down;
use crate::report::options::Chosen;
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::words::count;

/// The options, without a pause that has ended.
fn chosen(subject: &Subject<'_>) -> Chosen {
    let mut chosen = Chosen::of(subject.hpa);
    chosen.options = chosen.options.at(subject.case.situation.now.0);
    chosen
}

/// The options that are set on another object than the one that Flyball reads them from, or that KEDA bypasses.
fn elsewhere(subject: &Subject<'_>, chosen: &Chosen) -> Vec<options::Problem> {
    let metadata = |object: &Value| ObjectMeta::deserialize(object).unwrap_or_default();
    let reference = &subject.hpa.spec.scale_target_ref;
    let target = subject.object(&reference.kind, &reference.name);
    let target = target.unwrap_or(&Value::Null);

    let place = format!("{} {}", reference.kind, reference.name);
    let places = [
        (&target["metadata"], place.clone()),
        (
            &target["spec"]["template"]["metadata"],
            format!("the pods of {place}"),
        ),
    ];
    let of_place = |(object, place): &(&Value, String)| {
        options::Problem::of_other_object(&metadata(object).annotations, place)
    };
    let mut problems: Vec<_> = places.iter().flat_map(of_place).collect();

    let owner = keda::owner(subject.hpa).and_then(|name| subject.object("ScaledObject", name));
    if let Some(owner) = owner.and_then(|object| Owner::deserialize(object).ok()) {
        let mut misplaced = owner.misplaced_options(&metadata(&subject.raw["metadata"]));
        if subject.case.period.is_from_keda_hpa() {
            misplaced.retain(|one| one.annotation != options::SYNC_PERIOD);
        }
        problems.extend(misplaced);

        if chosen.scaled_by != ScaledBy::BuiltIn {
            problems.extend(owner.bypassed_options(&chosen.options));
        }
    }
    problems
}

/// A pause that the controller obeys. One of scale-downs has no effect while the load needs more than the maximum.
pub(super) fn paused(subject: &Subject<'_>) -> Option<Finding> {
    let chosen = chosen(subject);
    let pause = chosen
        .options
        .pause
        .filter(|_| chosen.scaled_by == ScaledBy::Flyball)?;

    if !pause.up && subject.sync.explanation.state == State::AtMaximum {
        return None;
    }

    let verb = match (pause.up, pause.down) {
        (true, true) => "scale up or down",
        (true, false) => "scale up",
        (false, _) => "scale down",
    };
    let until = pause
        .until
        .map(|end| format!(" until {}", time::print(end)));
    let name = subject.name;
    let until = until.unwrap_or_default();
    let text = format!("{name} may not {verb}{until}: it has the option paused.");

    let names = [Some(PAUSED), pause.until.map(|_| PAUSED_UNTIL)];
    let removed: Vec<_> = names
        .iter()
        .flatten()
        .map(|name| format!("{name}-"))
        .collect();
    let next = Next::new(Id::Option(Override::Pause), "To end the pause:");
    let finding = Finding::new(
        State::Off,
        format!("paused: may not {verb}"),
        text,
        annotate(subject, next, &removed),
    );
    Some(finding.with_obstacle(pause.up.then_some(Obstacle::Overruled)))
}

/// The hold that takes the place of an option, if Flyball makes the scale-downs.
fn hold_in_force(subject: &Subject<'_>, chosen: &Chosen) -> Option<ScaleDownHold> {
    let scales_down = chosen.scaled_by == ScaledBy::Flyball || leaves_scale_down(subject.hpa);
    chosen.options.hold.clone().filter(|_| scales_down)
}

/// Scale-downs that wait until a user corrects an annotation, or confirms a twin.
pub(super) fn held(subject: &Subject<'_>) -> Option<Finding> {
    let hold = hold_in_force(subject, &chosen(subject))?;
    let next = format!("To end this hold, {}.", hold.advice);
    let row = if is_outdated(subject.hpa) {
        "no scale-down: outdated twin".to_owned()
    } else if hold.replicas == ScaleDownHold::ALL_REPLICAS {
        format!("no scale-down: invalid {}", short(hold.option))
    } else {
        format!("keeps {}: invalid {}", hold.replicas, short(hold.option))
    };

    Some(Finding::new(
        State::Failing,
        row,
        format!("{}.", hold.describe()),
        Next::new(Id::OptionInvalid, next),
    ))
}

/// The options that only Flyball's controller obeys.
fn ignored_by_built_in(chosen: &Chosen) -> Vec<options::Problem> {
    let mut all = chosen.options.clone().beside_built_in().problems;
    all.split_off(chosen.options.problems.len())
}

/// The annotations that have no effect.
pub(super) fn without_effect(subject: &Subject<'_>) -> Vec<Finding> {
    const ID: Id = Id::OptionInvalid;

    let chosen = chosen(subject);
    let mut problems = chosen.options.problems.clone();
    if let Some(hold) = hold_in_force(subject, &chosen) {
        problems.retain(|problem| problem.message != hold.describe());
    }
    if chosen.scaled_by == ScaledBy::BuiltIn {
        problems.extend(ignored_by_built_in(&chosen));
    }
    problems.extend(elsewhere(subject, &chosen));

    let found = problems.iter().map(|problem| {
        let text = format!(
            "The option {} may not do what is meant.",
            short(&problem.annotation)
        );
        let next = Next::new(ID, format!("Check {}: {problem}.", problem.annotation));
        Finding::risk(
            format!("check the option {}", short(&problem.annotation)),
            Statement::new(ID, text),
            Some(next),
        )
    });
    found.collect()
}

/// The options that apply, and the commands for safer rules.
pub(super) fn notes(subject: &Subject<'_>) -> Vec<Finding> {
    let chosen = chosen(subject);
    let mut found = Vec::new();

    match chosen.scaled_by {
        ScaledBy::BuiltIn => {}
        ScaledBy::Flyball => {
            let notes = applied(subject).chain(next_opening(subject, &chosen));
            found.extend(notes.map(Finding::note));
        }
        ScaledBy::Unknown => found.extend(ignored_by_built_in(&chosen).iter().map(|one| {
            let text = format!(
                "the option {} takes effect only if Flyball's controller scales it, and \
                 nothing here shows that",
                short(&one.annotation)
            );
            Finding::note(Statement::new(Id::OptionNeedsFlyball, text))
        })),
    }

    let text = match chosen.scaled_by {
        ScaledBy::Flyball => "for this autoscaler",
        _ => "for this autoscaler, if Flyball's controller scales it",
    };
    let own = &chosen.options.safer_rules;
    for safer in subject
        .sync
        .explanation
        .safer
        .iter()
        .filter(|one| !own.contains(&one.rule))
    {
        let rules = [own.as_slice(), &[safer.rule]].concat().join(",");
        let words = ["--overwrite".to_owned(), format!("{SAFER_RULES}={rules}")];
        let next = Next::new(Id::SetSaferRule, format!("To set {} {text}:", safer.rule));
        found.push(Finding::step(annotate(subject, next, &words)));
    }

    found
}

/// What the controller reports about options that have not changed the last size.
fn applied<'s>(subject: &Subject<'s>) -> impl Iterator<Item = Statement> + use<'s> {
    let conditions = subject.hpa.status.conditions.iter();
    conditions.filter_map(|one| {
        let id = match (one.r#type.as_str(), one.status.as_str()) {
            (OVERRIDDEN, "False") => Id::OptionApplies,
            (core::SAFER_RULES, "True") => Id::OptionSaferRules,
            (core::METRICS_FAILING, "True") => Id::OptionFallbackWaits,
            _ => return None,
        };
        Some(Statement::new(id, &one.message))
    })
}

/// When a schedule that is closed opens.
fn next_opening(subject: &Subject<'_>, chosen: &Chosen) -> Option<Statement> {
    /// **Bound:** the starts and ends of windows that are looked at.
    const CHANGES_MAX: usize = 40;

    let schedule = chosen.options.schedule.as_ref()?;
    let now = subject.now()?.0;
    if schedule.at(now).is_some() {
        return None;
    }

    let changes = std::iter::successors(Some(now), |at| Some(schedule.same_until(*at)));
    let (at, open) = changes
        .take(CHANGES_MAX)
        .find_map(|at| Some((at, schedule.at(at)?)))?;

    let text = format!(
        "its schedule next opens at {}, with at least {}",
        time::print(at),
        count(open.replicas, "replica")
    );
    Some(Statement::new(Id::OptionScheduleOpens, text))
}

/// The step with a command that changes annotations: those of the ScaledObject, if there is one.
pub(super) fn annotate(subject: &Subject<'_>, mut next: Next, changes: &[String]) -> Next {
    let (title, object) = match keda::owner(subject.hpa) {
        Some(name) => {
            // KEDA copies the labels to the autoscaler.
            let object = subject.object("ScaledObject", name).unwrap_or(subject.raw);
            (format!("scaledobject/{name}"), object)
        }
        None if subject.lacks(Gap::Name) => return next,
        None => (subject.itself(), subject.raw),
    };
    let mut words = vec!["annotate", &title];
    words.extend(changes.iter().map(String::as_str));
    if is_applied_by_flux(object) {
        // Flux removes what kubectl has written under any other name.
        words.push("--field-manager=flux-client-side-apply");
        let text = next.text.trim_end_matches(':');
        next.text =
            format!("{text} (if the annotation is in Git, change it there, or Flux undoes this):");
    }
    subject.kubectl(next, &words)
}

fn is_applied_by_flux(object: &Value) -> bool {
    let metadata = &object["metadata"];
    let labels = [
        "kustomize.toolkit.fluxcd.io/name",
        "helm.toolkit.fluxcd.io/name",
    ];
    labels
        .iter()
        .any(|label| metadata["labels"][label].is_string())
        || items(&metadata["managedFields"]).any(|one| one["manager"] == "kustomize-controller")
}
