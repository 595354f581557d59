//! The diagnosis: what is wrong with an autoscaler, and what to do about it.
//!
//! Each rule reads a [`Subject`] and returns findings. [`CAUSES`] and [`OTHER_RULES`] rank them, and `write` puts them into the report. A rule is only
//! for a cause that neither the facts nor `kubectl describe` show. It only offers its step, and `choice` chooses among all. A step that has a value gets its replica count from `trial`.

mod adapter_rules;
mod assist;
mod choice;
mod controller;
pub(super) mod events;
pub mod flagger;
mod flapping;
pub(crate) mod keda;
pub(super) mod lint;
mod load;
pub(super) mod low_target;
mod memory;
mod metrics;
mod misleading;
mod mismatch;
mod more_pods;
mod options;
mod pasted;
mod period;
mod pods;
pub(super) mod quota;
mod refused;
mod remarks;
mod reported;
pub(super) mod resets;
mod rollout;
mod scale_down;
mod scheduling;
pub(super) mod server;
pub(super) mod settings;
mod sidecar;
mod sources;
pub(super) mod subject;
pub mod target;
pub(super) mod trial;
mod uneven;
mod unexplained;
mod write;
mod writers;

use crate::change::Next;
use crate::input::inputs::Inputs;
use crate::report::cluster_cause::ClusterCause;
use crate::report::group::Group;
use crate::report::routine::Routine;
use crate::report::verdict::Claim;
use crate::report::{Case, Report};
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::view::View;
use Place::{After, Alone, Before, First, FirstUnless, Note, Remark, Risk};
use choice::Obstacle;
use subject::Subject;

/// What a rule has found. A state worse than `Unknown` is harm now, and [`Finding::risk`] makes a risk.
pub(crate) struct Finding {
    /// The autoscaler's state is this or a worse one.
    pub(crate) state: State,
    /// `None` if the sentence about the sync says it already.
    pub(crate) said: Option<Statement>,
    pub(crate) next: Option<Next>,
    /// The words for the column of a table. Only a note or a step has none.
    pub(crate) short: String,
    cluster_cause: Option<ClusterCause>,
    /// Where it goes if the effect is too small for the place of its rule.
    lower_place: Option<Place>,
    routine: Option<Routine>,
    obstacle: Option<Obstacle>,
}

/// A harm or a risk in a report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Listed {
    /// Also the id of its step, if it has one.
    pub(crate) id: &'static str,
    pub(crate) is_harm: bool,
    /// Whether the answer has its text.
    pub(crate) is_in_answer: bool,
    pub(crate) text: String,
}

/// Where the statement of a finding goes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    /// It is the whole answer, because no sync decides the replica count.
    Alone,
    /// It comes before the sentence about the sync.
    First,
    /// The same, but it is only a note after another finding, or in this state or a worse one.
    FirstUnless(State),
    /// It begins the answer, and the sentence about the sync follows.
    Before,
    /// It follows the sentence about the sync.
    After,
    /// The same, but it gets a line of its own if the answer names another harm or risk.
    Risk,
    /// A risk with a line of its own, which doesn't change the state.
    Lint,
    /// A line among the facts.
    Note,
    /// It is only shown with the details.
    Remark,
}

/// The findings that explain these symptoms.
const OF_UNREADY_PODS: &[Id] = &[Id::PodsUnready, Id::PodsPending, Id::SymptomUnreadyPods];
const OF_MISSING_PODS: &[Id] = &[Id::PodsNotCreated, Id::PodsRefused, Id::Quota];
const OF_LASTING_SYMPTOMS: &[Id] = &[
    Id::ContainerOutOfMemory,
    Id::SymptomAboveTarget,
    Id::SymptomAtLimit,
    Id::SymptomRestarts,
    Id::SymptomUnreadyPods,
];

type Rule = fn(&Subject<'_>) -> Vec<Finding>;

/// The rules that can explain a symptom, by rank: a cause comes before its effects.
const CAUSES: &[(Place, Rule)] = &[
    // No sync takes place.
    (Alone, |it| all(pasted::only_keda_error(it))),
    (Alone, |it| all(flagger::at_zero(it))),
    (Alone, |it| all(keda::stopped(it))),
    (Alone, |it| {
        all(controller::absent(it).filter(|_| !it.is_target_missing()))
    }),
    (Alone, |it| all(target::forbidden(it))),
    // Something fails.
    (First, |it| all(pasted::keda_error(it))),
    (First, |it| all(controller::absent(it))),
    (First, |it| all(target::wrong_kind(it))),
    (First, |it| {
        all(refused::problem(it).or_else(|| pods::not_created(it)))
    }),
    (First, |it| {
        all(pods::problem(it).or_else(|| rollout::expired(it)))
    }),
    (Note, |it| all(rollout::way_back(it).map(Finding::step))),
    (First, |it| all(keda::failing(it))),
    (First, metrics::problems),
    (First, |it| all(pasted::lacking_request(it))),
    (First, |it| all(events::refused(it))),
    (FirstUnless(State::Failing), |it| {
        all(reported::unknown_load(it))
    }),
    (Note, |it| all(target::next(it).map(Finding::step))),
    (FirstUnless(State::Failing), |it| {
        all(pods::without_metrics(it))
    }),
    // Something overrules the metrics.
    (First, |it| all(keda::paused_one_way(it))),
    (First, |it| all(options::paused(it))),
    (FirstUnless(State::AtMaximum), |it| all(options::held(it))),
    (FirstUnless(State::Failing), |it| {
        all(writers::overriding(it))
    }),
    (FirstUnless(State::Failing), |it| {
        all(misleading::foreign_pods(it))
    }),
    (After, |it| all(pods::completed(it))),
    // A setting keeps the replica count, or more pods don't help.
    (After, |it| all(memory::keeps_pods(it))),
    (After, |it| {
        all(uneven::start_up(it).or_else(|| uneven::hot_pods(it)))
    }),
    (Note, |it| all(settings::finding(it))),
    (Note, |it| all(low_target::step(it).map(Finding::step))),
    (Note, |it| {
        all(more_pods::higher_minimum(it).map(Finding::step))
    }),
    (FirstUnless(State::AtMaximum), |it| {
        all(scale_down::flagger_primary(it))
    }),
    (After, |it| all(scale_down::decision(it))),
    (After, |it| all(load::disabled(it))),
    (FirstUnless(State::Overridden), |it| {
        all(flapping::finding(it))
    }),
    // The metrics don't show the load.
    (Before, |it| all(mismatch::finding(it))),
    (After, |it| all(misleading::cpu_limit(it))),
    (After, |it| all(misleading::vertical(it))),
    (After, |it| all(misleading::wrong_unit(it))),
    (After, |it| all(misleading::old_value(it))),
    (After, |it| all(sidecar::hides_load(it))),
    (After, |it| all(keda::divided_average(it))),
    (Note, |it| all(keda::capped_lag(it).map(Finding::step))),
    (After, |it| all(load::wide_tolerance(it))),
    (After, |it| all(load::missed_schedule(it))),
    (After, |it| {
        all(controller::silent(it).or_else(|| period::delays(it)))
    }),
    (After, |it| {
        all(load::delayed(it).or_else(|| pods::awaited(it)))
    }),
    // It works for now.
    (Risk, |it| all(pods::too_few_ready(it))),
    (Risk, |it| all(keda::never_active(it))),
    (Risk, |it| all(keda::wakes_often(it))),
];

/// These rank below the symptoms that no rule explains. The findings of `lint` follow them.
const OTHER_RULES: &[(Place, Rule)] = &[
    (Risk, reported::warnings),
    (Risk, |it| all(controller::late(it))),
    (Risk, |it| all(writers::possible(it))),
    (Risk, options::without_effect),
    (Risk, |it| all(period::ignored(it))),
    (Risk, |it| all(assist::limit(it))),
    (Risk, |it| all(assist::refused(it))),
    // It works as it is configured.
    (After, |it| all(keda::manifest_reaches_zero(it))),
    (After, |it| all(keda::above_zero(it))),
    (Note, |it| all(mismatch::note(it))),
    (Note, |it| all(pasted::earlier_keda_error(it))),
    (Note, |it| all(metrics::needs_adapter(it))),
    (Note, options::notes),
    (Note, |it| all(period::on_keda_hpa(it))),
    (Note, sources::notes),
    (Note, adapter_rules::notes),
    (Note, events::notes),
    (Note, |it| all(keda::division(it))),
    (Note, |it| all(assist::note(it))),
    (Remark, remarks::all),
];

impl Finding {
    /// A sentence with the id of its step.
    fn new(state: State, short: impl Into<String>, text: String, next: Next) -> Self {
        Self::of(state, short, next.statement(text), Some(next))
    }

    fn of(state: State, short: impl Into<String>, said: Statement, next: Option<Next>) -> Self {
        Self {
            state,
            said: Some(said),
            next,
            short: short.into(),
            cluster_cause: None,
            lower_place: None,
            routine: None,
            obstacle: None,
        }
    }

    /// Something that can do harm later, or may be intended. It doesn't change the exit code of `doctor`.
    fn risk(short: impl Into<String>, said: Statement, next: Option<Next>) -> Self {
        Self::of(State::Unknown, short, said.also(true, Id::Doubtful), next)
    }

    fn note(said: Statement) -> Self {
        Self::note_with_step(said, None)
    }

    fn note_with_step(said: Statement, next: Option<Next>) -> Self {
        Self::of(State::Fine, "", said, next)
    }

    /// A note with the id of its step.
    fn advice(text: String, next: Next) -> Self {
        Self::note_with_step(next.statement(text), Some(next))
    }

    fn remark(said: Statement) -> Self {
        Self::minor(Remark, said)
    }

    /// A fact with a lower place than that of its rule.
    fn minor(place: Place, said: Statement) -> Self {
        Self {
            lower_place: Some(place),
            ..Self::note(said)
        }
    }

    fn step(next: Next) -> Self {
        Self {
            said: None,
            ..Self::note_with_step(Statement::default(), Some(next))
        }
    }

    /// With a cause that is one of the whole cluster, in words that name no autoscaler.
    fn of_cluster(self, cluster_cause: Option<ClusterCause>) -> Self {
        Self {
            cluster_cause,
            ..self
        }
    }

    fn with_obstacle(self, obstacle: impl Into<Option<Obstacle>>) -> Self {
        Self {
            obstacle: obstacle.into(),
            ..self
        }
    }

    /// An overview only counts it, unless the workload is hurt.
    fn routine(self, routine: Routine) -> Self {
        Self {
            routine: Some(routine),
            ..self
        }
    }

    /// The group of an autoscaler that has only this finding.
    fn group(&self, place: Place) -> Group {
        match &self.said {
            _ if place == Place::Lint => Group::Risk,
            Some(said) => Group::new(self.state, &said.ids),
            None => Group::new(self.state, &[]),
        }
    }

    pub(super) fn claim(&self, place: Place) -> Claim {
        Claim {
            state: self.state,
            group: self.group(place),
            short: self.short.clone(),
            explains_shortage: self.is_for_any(OF_UNREADY_PODS) || self.is_for_any(OF_MISSING_PODS),
            is_symptom: self.is_for_any(OF_LASTING_SYMPTOMS),
            leads: false,
            routine: self.routine,
        }
    }

    fn is_for_any(&self, ids: &[Id]) -> bool {
        self.next.as_ref().is_some_and(|next| next.is_for_any(ids))
    }

    fn id(&self) -> Option<&'static str> {
        let of_step = self.next.as_ref().map(|next| next.id);
        of_step.or_else(|| self.said.as_ref()?.ids.first().copied())
    }
}

fn all(found: Option<Finding>) -> Vec<Finding> {
    Vec::from_iter(found)
}

/// Returns the report about the sync with the findings of all rules.
pub(crate) fn diagnose(case: &Case<'_>, sync: &Report) -> Report {
    let inputs = Inputs::new(case.situation);
    let verdict = inputs.decide();
    let present = View::new(case.situation, &inputs, &verdict);
    let subject = Subject::new(case, sync, &present);

    let mut findings = ranked(&subject);
    lint::add(&subject, &mut findings);

    let mut report = write::report(&subject, findings);
    super::facts::add(&subject, &mut report);
    report.grounds.measured = super::impact::measure(&subject, &report);
    report
}

fn ranked(subject: &Subject<'_>) -> Vec<(Place, Finding)> {
    let mut findings = Vec::new();

    for (place, finding) in applied(CAUSES, subject) {
        if place == Alone {
            return without_sync(subject, finding);
        }
        findings.push((place, finding));
    }

    if let Some(problem) = unexplained::problem(subject, &findings) {
        // It takes the place of the risk with the same symptom.
        findings.retain(|(_, one)| one.id() != problem.id());
        if findings.iter().any(|(_, one)| one.state < State::Unknown) {
            findings.insert(0, (First, problem));
        } else {
            findings.push((Before, problem));
        }
    }

    let risks = unexplained::risks(subject, &findings);
    findings.extend(risks.into_iter().map(|risk| (Risk, risk)));
    findings.extend(applied(OTHER_RULES, subject));
    findings
}

fn applied(
    rules: &[(Place, Rule)],
    subject: &Subject<'_>,
) -> impl Iterator<Item = (Place, Finding)> {
    rules.iter().flat_map(move |(place, rule)| {
        let placed = move |finding: Finding| (finding.lower_place.unwrap_or(*place), finding);
        rule(subject).into_iter().map(placed)
    })
}

/// The reason why no sync decides, with the findings that matter even then.
fn without_sync(subject: &Subject<'_>, reason: Finding) -> Vec<(Place, Finding)> {
    // Flagger is meant to write the replicas, and no metric wakes the workload.
    if reason.id() == Some(Id::FlaggerAtZero.as_str()) {
        return vec![(Alone, reason)];
    }

    let error = pasted::keda_error(subject).filter(|error| error.id() != reason.id());

    let is_harm = reason.state < State::Unknown;
    let mut risks = if is_harm {
        Vec::new()
    } else {
        unexplained::risks(subject, &[])
    };
    risks.extend(keda::wakes_often(subject).filter(|_| !is_harm));
    risks.extend(writers::possible(subject));

    let mut findings = Vec::from_iter(error.map(|error| (First, error)));
    findings.push((Alone, reason));
    findings.extend(risks.into_iter().map(|risk| (Risk, risk)));
    findings
}
