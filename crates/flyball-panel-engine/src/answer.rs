//! Computes the response for a scenario with changes: the changed text, the values of the controls,
//! problems with their places, and the run. A request has all inputs, so the same request always
//! gets the same response.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_advice::case::backlog::FixedBacklog;
use flyball_api::json::items;
use flyball_manifest::{Problem, yaml};
use flyball_scenario::output::report::{Report, SyncReport};
use flyball_scenario::scenario::assumptions::Assumption;
use flyball_scenario::scenario::read::Document;
use flyball_sim::figures::capacity::{Capacity, overload_words};
use flyball_sim::figures::usage::{Usage, stays_overloaded, waits};
use flyball_sim::figures::yardstick::Yardstick;
use flyball_sim::pod_details;
use flyball_sim::pod_details::Alike;
use flyball_sim::recording::Recording;
use flyball_sim::run::Replay;
use flyball_sim::world::World;
use flyball_trace::text;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::causes::Causes;
use crate::control::{self, Changes, Setting};
use crate::difference::Difference;
use crate::means::Means;
use crate::otherwise::Otherwise;
use crate::overload::Overload;
use crate::prepared::Prepared;
use crate::table;
use crate::target::Target;

/// **Bound:** syncs of an autoscaler in a response, in addition to those that changed the replica
/// count. It keeps responses below 300 KB, because moving a slider requests many of them.
const LINES_MAX: usize = 600;

/// A scenario with changes by the controls.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Question {
    /// The scenario as YAML.
    pub(crate) text: String,
    /// The changes.
    #[serde(default)]
    pub(crate) changes: Changes,
    /// The changes of a second run, for a comparison.
    #[serde(default)]
    other: Option<Changes>,
    /// The scenario of the second run, if it is another one.
    #[serde(default)]
    other_text: Option<String>,
    /// Whether the load is the recorded cpu of pods, which can't exceed their limits.
    #[serde(default)]
    pub(crate) recorded: bool,
}

/// A request for one decision of a run.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct DecisionQuestion {
    text: String,
    #[serde(default)]
    changes: Changes,
    /// The index of the autoscaler.
    autoscaler: usize,
    /// The second of the sync.
    at: flyball_sim::Second,
}

/// The response.
#[derive(Debug, Serialize)]
pub(crate) struct RunResponse {
    /// The sliders for the targets of each workload, with their values without the changes.
    targets: Vec<Vec<Target>>,
    /// The text with the changes; `None` if it can't have them.
    text: Option<String>,
    /// What the scenario says about itself.
    description: Value,
    /// What the run assumes, with the changes.
    assumed: Vec<String>,
    /// The values of the controls.
    controls: BTreeMap<String, Setting>,
    /// Problems of the scenario. If there are any, `run` is `None`.
    problems: Vec<Trouble>,
    /// The run.
    run: Option<Report>,
    /// The second run.
    other: Option<Report>,
    /// The differences between the two runs.
    differences: Vec<Difference>,
    /// One of this many syncs that did not scale is in the response.
    every: usize,
    /// The results for each autoscaler of the run.
    outcomes: Vec<Outcome>,
}

/// A problem in the text.
#[derive(Debug, Serialize)]
struct Trouble {
    /// The line, from 1; 0 if the problem belongs to the whole text.
    line: usize,
    /// The column in characters, from 1.
    column: usize,
    /// The path of the field.
    field: String,
    /// What is wrong.
    message: String,
    /// What to do.
    advice: String,
}

/// The results of one autoscaler that the web UI shows first.
#[derive(Debug, Serialize)]
struct Outcome {
    /// The index of the workload that has the autoscaler's manifest, for the names of its controls.
    workload: usize,
    /// Of the time above the target.
    causes: Causes,
    #[serde(flatten)]
    overload: Overload,
    /// Only if it is compared with another sync period.
    #[serde(skip_serializing_if = "Option::is_none")]
    means: Option<Means>,
    /// The seconds at which its target gets a new version.
    rollouts: Vec<flyball_sim::Second>,
    /// What would have changed the result of each sync in the response, in the same order.
    otherwise: Vec<Option<Otherwise>>,
    figures: Option<Figures>,
    /// The results of the second run, with the same capacity.
    other: Option<Figures>,
    /// Why the results of other settings mislead, if a backlog is given as a curve.
    #[serde(skip_serializing_if = "Option::is_none")]
    backlog: Option<String>,
}

/// Overload, cost and scaling actions.
#[derive(Debug, Serialize)]
pub(crate) struct Figures {
    #[serde(flatten)]
    usage: Usage,
    /// What counts as overload, in a few words and in full; `None` if no metric has a load.
    basis: Option<(&'static str, String)>,
    /// Whether most of the overload lasts to the end of the run.
    stays_overloaded: bool,
    /// For a queue, its waits as a clause, and the part of the late jobs.
    #[serde(skip_serializing_if = "Option::is_none")]
    wait_words: Option<[String; 2]>,
}

/// A decision with its steps as text.
#[derive(Debug, Serialize)]
pub struct Explained {
    line: String,
    /// The time of the decision, in the unit of the times in its steps.
    at_ms: i64,
    steps: Vec<String>,
    /// The pods of the target; empty if they are not known.
    pods: Vec<Alike>,
    conditions: Vec<flyball_trace::record::Condition>,
}

impl Question {
    /// The second run. Its problems were already reported when it was the first.
    pub(crate) fn pinned(&self) -> Option<(Document, World)> {
        let text = self.other_text.as_ref().unwrap_or(&self.text);
        Prepared::of(text, self.other.as_ref()?).runnable.ok()
    }

    pub(crate) fn yardstick(&self, prepared: &Prepared) -> Yardstick {
        Yardstick {
            is_recorded: self.recorded,
            old_targets: prepared.old_targets.clone(),
            ..Yardstick::default()
        }
    }
}

impl Figures {
    pub(crate) fn of(usage: Usage) -> Self {
        let line = usage.line.as_ref();
        Self {
            basis: line.map(|line| (overload_words(line), line.describe())),
            stays_overloaded: stays_overloaded(&usage),
            wait_words: waits(&usage).map(|waits| [waits.in_words(), waits.late()]),
            usage,
        }
    }
}

/// What the pods of an autoscaler can serve; `None` if there is no such autoscaler.
pub(crate) fn capacity(
    world: &World,
    autoscaler: usize,
    yardstick: &Yardstick,
) -> Option<Capacity> {
    world.autoscalers.get(autoscaler)?;
    Capacity::of(world, autoscaler, yardstick).ok()
}

/// Whether the autoscalers of two runs have the same metrics, so that those of one can judge both.
pub(crate) fn is_comparable(one: &World, other: &World) -> bool {
    let sources = |world: &World| {
        let autoscalers = world.autoscalers.iter();
        let sources = autoscalers.map(|it| {
            let metrics = it.policy.metrics.iter();
            (
                it.target,
                metrics.map(|it| it.source.clone()).collect::<Vec<_>>(),
            )
        });
        sources.collect::<Vec<_>>()
    };
    sources(one) == sources(other)
}

/// The indices of the workloads that have an autoscaler.
pub(crate) fn scaled_workloads(scenario: &Value) -> impl Iterator<Item = usize> {
    let workloads = items(&scenario["workloads"]).enumerate();
    workloads.filter_map(|(index, it)| (!it["hpa"].is_null()).then_some(index))
}

/// Responds to a request of the web UI.
pub(crate) fn answer(question: &Question) -> RunResponse {
    let prepared = Prepared::of(&question.text, &question.changes);
    let yardstick = question.yardstick(&prepared);
    let mut answer = RunResponse {
        controls: control::settings(&prepared.value),
        targets: prepared.targets,
        text: prepared.text,
        description: prepared.value["description"].clone(),
        assumed: [prepared.pasted.notes, assumed(&prepared.value)].concat(),
        problems: Vec::new(),
        run: None,
        other: None,
        differences: Vec::new(),
        every: 1,
        outcomes: Vec::new(),
    };

    let pinned = question.pinned();
    let pinned = pinned.as_ref().map(|run| (run, Recording::of(&run.1)));
    match &prepared.runnable {
        Ok(run) => {
            let (report, outcomes) = outcomes(run, pinned.as_ref(), &yardstick);
            answer.run = Some(report);
            answer.outcomes = outcomes;
        }
        Err(problems) => {
            // A problem of another workload may have the same field.
            if items(&prepared.value["workloads"]).count() == 1 {
                mark(&mut answer.controls, problems);
            }
            answer.problems = problems.iter().cloned().map(Trouble::of).collect();
        }
    }

    answer.other = pinned.map(|((_, world), recording)| Report::of(world, &recording));
    if let (Some(run), Some(other)) = (&answer.run, &answer.other) {
        answer.differences = Difference::between(run, other);
    }

    answer.every = [&mut answer.run, &mut answer.other]
        .into_iter()
        .flatten()
        .map(thin)
        .fold(1, usize::max);
    answer
}

fn assumed(scenario: &Value) -> Vec<String> {
    let rise = Assumption::of_load(scenario).map(|it| it.text);
    let startup = Assumption::of_startup(scenario);
    let startup =
        startup.map(|it| format!("{}; set the real start-up time if you know it", it.text));
    rise.into_iter().chain(startup).collect()
}

/// The report of a run, and the results of each of its autoscalers.
fn outcomes(
    run: &(Document, World),
    pinned: Option<&(&(Document, World), Recording)>,
    yardstick: &Yardstick,
) -> (Report, Vec<Outcome>) {
    let (document, own) = run;
    let pinned_world = pinned.map(|((_, world), _)| world);
    let measure = pinned_world.filter(|it| is_comparable(own, it));

    let mut world = own.clone();
    if let Some(measure) = measure {
        measure_by(&mut world, measure);
    }
    let recording = Recording::of(&world);
    let report = Report::of(&world, &recording);

    let outcome = |(index, workload)| {
        let capacity_in = |world| capacity(measure.unwrap_or(world), index, yardstick);
        let figures = |recording, world| {
            let capacity = capacity_in(world)?;
            let replay = Replay::of_recording(world, recording, index);
            Some(Figures::of(replay.usage(
                world,
                &capacity,
                0..world.end + 1,
            )))
        };

        let capacity = capacity_in(own);
        let own_figures = figures(&recording, own);
        let usage = own_figures.as_ref().map(|it| &it.usage);
        Outcome {
            workload,
            overload: capacity
                .as_ref()
                .zip(usage)
                .map_or_else(Overload::default, |(capacity, usage)| {
                    Overload::of(own, &recording, &report, index, capacity, usage)
                }),
            means: capacity
                .as_ref()
                .and_then(|it| Means::of(run, pinned.map(|(run, _)| *run), index, it)),
            rollouts: own.workloads[own.autoscalers[index].target]
                .rollouts
                .clone(),
            backlog: FixedBacklog::of(own, index).map(|it| it.reason()),
            causes: Causes::of(own, &recording, &report, index),
            otherwise: otherwise(&report, &recording, index),
            figures: own_figures,
            other: pinned.and_then(|((_, world), recording)| figures(recording, world)),
        }
    };
    let outcomes = scaled_workloads(document.value())
        .enumerate()
        .map(outcome)
        .collect();
    (report, outcomes)
}

impl Trouble {
    fn of(problem: Problem) -> Self {
        Self {
            line: problem.line,
            column: problem.column,
            field: problem.field,
            message: problem.message,
            advice: problem.advice,
        }
    }
}

/// Adds the problems to the controls whose values they are about.
fn mark(controls: &mut BTreeMap<String, Setting>, problems: &[Problem]) {
    for problem in problems {
        let control = control::of_field(&problem.field).and_then(|name| controls.get_mut(name));
        if let Some(setting) = control {
            setting.problem = Some(problem.message.clone());
        }
    }
}

/// Uses the targets of the second run for the results of both, because otherwise they can't be
/// compared.
fn measure_by(world: &mut World, other: &World) {
    for (autoscaler, measure) in world.autoscalers.iter_mut().zip(&other.autoscalers) {
        autoscaler.measure = Some(Arc::new(measure.clone()));
    }
}

/// What would have changed the result of each sync that [`thin`] keeps. `report` must still have
/// all syncs.
fn otherwise(report: &Report, recording: &Recording, index: usize) -> Vec<Option<Otherwise>> {
    let autoscaler = &report.autoscalers[index];
    let bounds = autoscaler.replicas_min..=autoscaler.replicas_max;
    let mut is_kept = one_of(stride(report));

    let syncs = autoscaler.syncs.iter().zip(&recording.syncs[index]);
    syncs
        .filter(|(sync, _)| is_kept(sync))
        .map(|(sync, decided)| Otherwise::of(sync, &decided.record, bounds.clone()))
        .collect()
}

/// Removes syncs that did not scale, and returns how many there are for each that is kept.
fn thin(report: &mut Report) -> usize {
    let every = stride(report);
    for autoscaler in &mut report.autoscalers {
        autoscaler.syncs.retain(one_of(every));
    }
    every
}

/// The response has one of this many syncs.
fn stride(report: &Report) -> usize {
    let syncs = report.autoscalers.iter().map(|found| found.syncs.len());
    syncs.max().unwrap_or(0).div_ceil(LINES_MAX).max(1)
}

/// A filter for consecutive syncs that accepts one of `every`, and all that scale.
fn one_of(every: usize) -> impl FnMut(&SyncReport) -> bool {
    let mut numbers = 0..;
    move |sync| {
        let is_next = numbers.next().is_some_and(|number| number % every == 0);
        is_next || sync.from != sync.to
    }
}

/// The steps of one decision; `None` if there is no such sync.
pub(crate) fn explain(question: &DecisionQuestion) -> Option<Explained> {
    let (_, world) = Prepared::of(&question.text, &question.changes)
        .runnable
        .ok()?;
    let recording = Recording::of(&world);
    let syncs = recording.syncs.get(question.autoscaler)?;
    let decided = syncs.iter().find(|decided| decided.at == question.at)?;
    let minimum = world.autoscalers[question.autoscaler].policy.min();
    Some(Explained {
        line: text::line_with_minimum(&decided.record, minimum),
        pods: pod_details::call(&world, &recording, question.autoscaler, question.at),
        ..Explained::of(&decided.record)
    })
}

/// The syncs of a scenario as CSV; `None` if it has problems.
pub(crate) fn csv(question: &Question) -> Option<String> {
    let (_, world) = Prepared::of(&question.text, &question.changes)
        .runnable
        .ok()?;
    Some(table::csv(&Report::of(&world, &Recording::of(&world))))
}

/// The manifests of the autoscalers; `None` if the scenario has problems.
pub(crate) fn autoscalers(question: &Question) -> Option<String> {
    let prepared = Prepared::of(&question.text, &question.changes);
    prepared.runnable.ok()?;
    let workloads = prepared.value["workloads"].as_array()?;
    let manifests = workloads.iter().map(|workload| &workload["hpa"]);
    let manifests = manifests.filter(|manifest| !manifest.is_null());
    Some(manifests.map(yaml::write).collect::<Vec<_>>().join("---\n"))
}

impl Explained {
    /// The record as text.
    pub fn of(record: &flyball_trace::record::DecisionRecord) -> Self {
        let steps = text::steps(record).to_string();
        Self {
            line: text::line(record).to_string(),
            at_ms: record.at_ms,
            steps: steps.lines().map(|step| step.trim().to_owned()).collect(),
            pods: Vec::new(),
            conditions: record.conditions.clone(),
        }
    }
}
