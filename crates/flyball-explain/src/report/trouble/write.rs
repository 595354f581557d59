//! Puts the ranked findings into the report about the sync. No rule changes a report itself.

use std::collections::BTreeSet;

use super::choice::{self, Circumstances, Load, Offer, Origin};
use super::subject::Subject;
use super::{
    Finding, Listed, Place, events, metrics, more_pods, pasted, pods, quota, settings, target,
};
use crate::change::Next;
use crate::evidence::helm::HelmRelease;
use crate::evidence::keda;
use crate::report::changes::Changes;
use crate::report::facts::Fact;
use crate::report::group::Group;
use crate::report::symptoms::mismatch::Mismatch;
use crate::report::verdict::Claim;
use crate::report::{Report, short};
use crate::sentences::steps::Step;
use crate::state::State;
use crate::statement::{Id, Statement};

pub(super) fn report(subject: &Subject<'_>, findings: Vec<(Place, Finding)>) -> Report {
    let mut report = subject.sync.clone();
    if let Some(answer) = events::only_evidence(subject) {
        report.explanation.answer = answer;
    }

    let sync = if metrics::await_first_values(subject) {
        Claim::unknown("")
    } else {
        Claim::of_sync(&report.explanation)
    };
    let group = sync.group;
    report.revise(|grounds| grounds.sync = Some(sync));

    let circumstances = circumstances(subject, &findings);
    let mut offered = add_statements(&mut report, findings);
    add_coincidence(subject, &mut report);
    for Offer { step, .. } in &mut offered {
        if let Some(lasting) = subject.through_owner(step) {
            *step = lasting;
        }
    }

    let chosen = choice::choose(offered, &circumstances, |next| {
        quota::with_room(subject, next)
    });
    let chosen = chosen.into_iter().map(|next| with_helm(subject, next));
    let steps = choice::with_steps_of_sync(chosen.collect(), report.next, report.explanation.state);
    report.next = pasted::without_repeated_commands(subject, steps);
    name_fields(subject, &mut report);

    let short = short::of_sync(subject, &report, group);
    if let Some(sync) = &mut report.grounds.sync {
        sync.short = short;
    }
    report
}

/// Says if a failure began soon after a change, unless the answer is about that rollout.
fn add_coincidence(subject: &Subject<'_>, report: &mut Report) {
    let answer = &mut report.explanation.answer;
    // Between two crashes, only the restarts show a failure.
    let has_restarts = answer.has_any(&[Id::SymptomRestarts, Id::ContainerOutOfMemory]);
    if (report.explanation.state < State::Unknown || has_restarts)
        && !answer.has(Id::StalledRollout)
        && let Some(text) = Changes::of(subject).coincidence()
    {
        append(answer, Statement::new(Id::FailureAfterChange, text));
    }
}

/// The step with the one further thing that Helm needs. A chart of an autoscaled workload has no replica count.
fn with_helm(subject: &Subject<'_>, next: Next) -> Next {
    let advice = next.changed_objects().filter_map(|name| {
        let release = HelmRelease::of(subject.named(&name)?)?;
        match next.id {
            id if id == Id::SetReplicasOnce => None,
            id if id == Id::StalledRollout => release.after_rollback(),
            _ => Some(release.after_change()),
        }
    });
    let advice: BTreeSet<_> = advice.collect();
    advice.iter().fold(next, |next, one| next.and(one))
}

impl Report {
    /// Makes a problem outside the formula the first line. The answer of the formula becomes the first step.
    fn lead_with(&mut self, said: Statement) {
        let explanation = &mut self.explanation;
        let step = Step {
            about: "sync".to_owned(),
            said: std::mem::replace(&mut explanation.answer, said),
        };
        explanation.steps.insert(0, step);
    }

    /// Adds a note, unless the report says all of it already.
    fn remark(&mut self, said: Statement) {
        let is_said = |id| {
            self.explanation
                .statements()
                .any(|one| one.ids.contains(id))
        };
        if !said.ids.iter().all(is_said) {
            self.explanation.notes.push(as_note(said));
        }
    }

    /// Replaces the answer where no sync takes place, so that nothing is predicted.
    fn stop(&mut self, said: Statement) {
        let explanation = &mut self.explanation;
        explanation.answer = said;
        self.grounds.sync = None;
        explanation.to = None;
        explanation.hold = None;
        self.next_sync = None;
        explanation.steps.clear();
        explanation.changes.clear();
        explanation.safer.clear();
        explanation.missing.clear();
        self.assumed.clear();
        self.next.clear();
    }
}

/// Puts each statement in its place and each claim into the grounds. Returns the offered steps.
fn add_statements(report: &mut Report, findings: Vec<(Place, Finding)>) -> Vec<Offer> {
    let mut leading = Vec::new();
    let mut openings = Vec::new();
    let mut listed_leader = None;
    let mut offers = Vec::new();
    for (place, finding) in findings {
        let mut claim = finding.claim(place);
        let id = finding.id().unwrap_or_default();
        let Finding {
            state,
            said,
            next,
            cluster_cause,
            ..
        } = finding;
        report.cluster_cause = report.cluster_cause.take().or(cluster_cause);
        let mut origin = Origin::Ordinary;
        let mut is_stated = true;
        if let Some(said) = said {
            let explanation = &mut report.explanation;
            let is_known = said
                .ids
                .iter()
                .all(|id| explanation.answer.ids.contains(id));
            let is_calm = Group::of_explanation(explanation) > Group::Risk && leading.is_empty();

            let is_harm = state < State::Unknown;
            let is_risk = place == Place::Lint || said.has(Id::Doubtful);
            let may_lead = match place {
                Place::First => !is_known,
                Place::FirstUnless(worse) => leading.is_empty() && explanation.state > worse,
                _ => false,
            };
            let is_in_answer = matches!(place, Place::Alone | Place::Before | Place::After)
                || place == Place::Risk && is_calm;

            claim.leads = may_lead && leading.is_empty();
            if (is_harm || is_risk) && !(place == Place::First && is_known) {
                if claim.leads {
                    listed_leader = Some(report.findings.len());
                }
                let text = said.text.clone();
                report.findings.push(Listed {
                    id,
                    is_harm,
                    is_in_answer,
                    text,
                });
            }

            match place {
                _ if may_lead => leading.push(said),
                Place::Alone => {
                    explanation.notes.clear();
                    report.stop(said);
                    if !is_harm && !is_risk {
                        origin = Origin::HarmlessStop;
                    }
                }
                Place::First if said.ids.is_empty() && state < explanation.state => {
                    is_stated = false;
                }
                Place::First => {}
                Place::FirstUnless(_) => {
                    if !is_harm && !is_risk {
                        origin = Origin::Hidden;
                    }
                    explanation.notes.insert(0, as_note(said));
                }
                Place::Before => openings.push(said),
                Place::After => append(&mut explanation.answer, said),
                Place::Risk if is_calm => append(&mut explanation.answer, said),
                Place::Risk | Place::Lint => explanation.notes.push(as_note(said)),
                Place::Note => {
                    report.facts.push(Fact::new(Fact::NOTE, &said.text));
                    explanation.notes.push(said);
                }
                Place::Remark => report.remark(said),
            }
        }

        offers.extend(next.map(|step| Offer { step, origin }));
        if is_stated {
            report.revise(|grounds| match place {
                Place::Lint => grounds.lint.push(claim),
                _ => grounds.findings.push(claim),
            });
        }
    }

    for said in openings {
        prepend(&mut report.explanation.answer, said);
    }

    if !leading.is_empty() {
        for (index, listed) in report.findings.iter_mut().enumerate() {
            listed.is_in_answer = Some(index) == listed_leader;
        }
    }

    // In reverse order, so that the highest rank ends up in the first line.
    for said in leading.into_iter().rev() {
        report.lead_with(said);
    }

    offers
}

fn as_note(mut said: Statement) -> Statement {
    said.text.truncate(said.text.trim_end_matches('.').len());
    said
}

fn append(answer: &mut Statement, mut said: Statement) {
    said.ids.retain(|id| !answer.ids.contains(id));
    answer.text = format!("{} {}", answer.text, said.text);
    answer.ids.extend(said.ids);
    answer.pods.extend(said.pods);
    answer.containers.extend(said.containers);
    answer.field = said.field.or_else(|| answer.field.take());
}

fn prepend(answer: &mut Statement, said: Statement) {
    let text = format!("{} {}", said.text, answer.text);
    append(answer, said);
    answer.text = text;
}

fn circumstances(subject: &Subject<'_>, findings: &[(Place, Finding)]) -> Circumstances {
    let obstacles = findings.iter().filter_map(|(_, one)| one.obstacle);
    let situation = subject.case.situation;
    let scale = situation.scale.as_ref().ok();

    let load = match subject.symptoms.mismatch {
        _ if more_pods::are_most_pods_busy(subject) => Load::Overloaded,
        Some(Mismatch::Busy(_) | Mismatch::Working { .. }) => Load::Underrated,
        Some(Mismatch::Idle { .. }) | None => Load::Unremarkable,
    };

    Circumstances {
        obstacles: obstacles.chain(pods::obstacle_of_order(subject)).collect(),
        pods: scale.map_or(0, |scale| scale.spec.replicas.min(scale.status.replicas)),
        load,
        is_at_maximum: subject.sync.explanation.state == State::AtMaximum,
    }
}

/// Points to the fields that the user can change: those of the ScaledObject, if there is one.
fn name_fields(subject: &Subject<'_>, report: &mut Report) {
    let explanation = &mut report.explanation;
    if report.next.iter().any(settings::rules_out_maximum) {
        explanation
            .answer
            .field
            .take_if(|field| field == "spec.maxReplicas");
    }

    let field = explanation.answer.field.as_mut();
    if let Some(field) = field.filter(|field| *field == "spec.scaleTargetRef.name") {
        target::wrong_field(subject).clone_into(field);
    }

    let name = |field: &str| keda::name(subject.hpa, subject.scaled_object(), field);
    for said in explanation.changes.iter_mut().map(|one| &mut one.said) {
        if let Some(field) = &mut said.field {
            said.text = said.text.replace(field.as_str(), &name(field));
            *field = name(field);
        }
    }
    for said in explanation
        .notes
        .iter_mut()
        .chain([&mut explanation.answer])
    {
        said.field = said.field.as_deref().map(name);
    }
}
