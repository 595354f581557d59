//! The diagnosis: what is wrong with an autoscaler, and what to do about it.
//!
//! Each rule reads a [`Subject`] and returns findings. [`RULES`] ranks them, and `write` puts them into the report. A new cause
//! is one function and one row. A step that has a value gets its replica count from `trial`.

mod assist;
mod controller;
mod events;
pub(crate) mod keda;
pub(super) mod lint;
mod load;
mod memory;
mod metrics;
mod misleading;
mod options;
mod pasted;
mod pods;
mod refused;
mod scale_down;
mod server;
mod settings;
mod sources;
mod subject;
pub(crate) mod target;
mod trial;
mod write;
mod writers;

use crate::change::Next;
use crate::input::inputs::Inputs;
use crate::report::group::DOUBTFUL;
use crate::report::{Case, Report};
use crate::state::State;
use crate::statement::Statement;
use crate::view::View;
use Place::{After, Alone, First, FirstUnless, Note};
use subject::Subject;

/// What a rule has found.
pub(crate) struct Finding {
    /// The autoscaler's state is this or a worse one.
    pub(crate) state: State,
    /// `None` if the sentence about the sync says it already.
    pub(crate) said: Option<Statement>,
    pub(crate) next: Option<Next>,
}

/// Where the statement of a finding goes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    /// It is the whole answer, because no sync decides the replica count.
    Alone,
    /// It comes before the sentence about the sync.
    First,
    /// The same, but it is only a note after another finding, or in this state or a worse one.
    FirstUnless(State),
    /// It follows the sentence about the sync.
    After,
    /// A note that summaries show, too.
    Warning,
    Note,
}

type Rule = fn(&Subject<'_>) -> Vec<Finding>;

/// The rules by rank: a cause comes before its effects. The findings of `lint` follow them.
const RULES: &[(Place, Rule)] = &[
    // No sync takes place.
    (Alone, |it| all(pasted::only_keda_error(it))),
    (Alone, |it| all(keda::stopped(it))),
    (Alone, |it| {
        all(controller::absent(it).filter(|_| !it.is_target_missing()))
    }),
    (Alone, |it| all(target::forbidden(it))),
    // Something fails.
    (First, |it| all(pasted::keda_error(it))),
    (First, |it| all(controller::absent(it))),
    (First, |it| all(target::wrong_kind(it))),
    (First, |it| all(refused::problem(it))),
    (First, |it| all(pods::problem(it))),
    (First, |it| all(pods::not_created(it))),
    (First, |it| all(keda::failing(it))),
    (First, metrics::problems),
    (First, |it| all(pasted::lacking_request(it))),
    (First, |it| all(events::refused(it))),
    (Note, |it| all(target::next(it).map(Finding::step))),
    (FirstUnless(State::Failing), |it| {
        all(pods::without_metrics(it))
    }),
    // Something overrules the metrics.
    (First, |it| all(keda::paused_one_way(it))),
    (First, |it| all(options::paused(it))),
    (First, |it| all(keda::idle_above_zero(it))),
    (FirstUnless(State::Failing), |it| {
        all(writers::overriding(it))
    }),
    (FirstUnless(State::Failing), |it| {
        all(misleading::foreign_pods(it))
    }),
    (After, |it| all(memory::keeps_pods(it))),
    (Note, |it| all(settings::next(it).map(Finding::step))),
    (FirstUnless(State::AtMaximum), |it| {
        all(scale_down::flagger_primary(it))
    }),
    (After, |it| all(scale_down::decision(it))),
    (After, |it| all(load::disabled(it))),
    (FirstUnless(State::Overridden), |it| {
        all(events::flapping(it))
    }),
    // The metrics don't show the load.
    (After, |it| all(misleading::cpu_limit(it))),
    (After, |it| all(misleading::vertical(it))),
    (After, |it| all(misleading::wrong_unit(it))),
    (After, |it| all(misleading::old_value(it))),
    (After, |it| all(misleading::idle_sidecar(it))),
    (After, |it| all(keda::divided_average(it))),
    (After, |it| all(load::wide_tolerance(it))),
    (After, |it| all(load::missed_schedule(it))),
    (After, |it| all(load::unexplained(it))),
    // It works for now.
    (After, |it| all(writers::possible(it))),
    // It works as it is configured.
    (After, |it| all(load::delayed(it))),
    (FirstUnless(State::Off), |it| all(keda::above_zero(it))),
    (Note, |it| all(pasted::earlier_keda_error(it))),
    (Note, |it| all(metrics::needs_adapter(it))),
    (Note, options::notes),
    (Note, sources::notes),
    (Note, events::notes),
    (Note, |it| all(keda::division(it))),
    (Note, |it| all(assist::note(it).map(Finding::note))),
];

/// The ids of a cause, and of the findings that are left out because they only follow from it.
const REPLACES: [(&str, &[&str]); 12] = [
    ("no-controller", &["no-samples-yet"]),
    ("quota", &["pods-not-created", "no-samples-yet"]),
    ("pods-refused", &["pods-not-created", "no-samples-yet"]),
    ("pods-pending", &["no-samples-yet"]),
    ("pods-unready", &["no-samples-yet"]),
    (
        "keda-not-serving",
        &["metric-not-found", "metric-error", "no-series-is-not-zero"],
    ),
    ("keda-paused", &["direction-disabled"]),
    ("flagger-primary-not-managed", &["direction-disabled"]),
    ("keda-idle-above-zero", &["other-writer", "replicas"]),
    (memory::ID, &["raise-max-replicas"]),
    ("other-writer", &["replicas", "scale-up-delayed"]),
    ("average-divided-by-pods", &["divided-by-pods"]),
];

impl Finding {
    /// A sentence with the id of its step.
    fn new(state: State, text: String, next: Next) -> Self {
        Self::of(state, Statement::new(next.id, text), Some(next))
    }

    const fn of(state: State, said: Statement, next: Option<Next>) -> Self {
        Self {
            state,
            said: Some(said),
            next,
        }
    }

    /// Something that is probably a mistake, but may be intended. It is neither healthy nor a problem.
    fn doubt(said: Statement, next: Option<Next>) -> Self {
        Self::of(State::Unknown, said.also(true, DOUBTFUL), next)
    }

    const fn note(said: Statement) -> Self {
        Self::of(State::Fine, said, None)
    }

    const fn step(next: Next) -> Self {
        Self {
            state: State::Fine,
            said: None,
            next: Some(next),
        }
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

    write::report(&subject, ranked(&subject))
}

fn ranked(subject: &Subject<'_>) -> Vec<(Place, Finding)> {
    let mut findings = Vec::new();
    let mut replaced = Vec::new();

    for (place, rule) in RULES {
        for finding in rule(subject) {
            if *place == Alone {
                return without_sync(subject, finding);
            }

            let id = finding.id().unwrap_or_default();
            if !replaced.contains(&id) {
                let rows = REPLACES.iter().filter(|(cause, _)| *cause == id);
                replaced.extend(rows.flat_map(|(_, effects)| effects.iter().copied()));
                findings.push((*place, finding));
            }
        }
    }

    findings
}

/// The reason why no sync decides, with the findings that matter even then.
fn without_sync(subject: &Subject<'_>, mut reason: Finding) -> Vec<(Place, Finding)> {
    let error = pasted::keda_error(subject).filter(|error| error.id() != reason.id());
    let writer = writers::possible(subject);

    // Summaries show only the first step, which must be that of the problem.
    if writer.is_some() && reason.state >= State::Unknown {
        reason.next = None;
    }

    let mut findings = Vec::from_iter(error.map(|error| (First, error)));
    findings.push((Alone, reason));
    findings.extend(writer.map(|writer| (After, writer)));
    findings
}
