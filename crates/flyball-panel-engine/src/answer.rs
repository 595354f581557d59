//! Computes the response for a scenario with changes: the changed text, the values of the controls,
//! problems with their places, and the run. A request has all inputs, so the same request always
//! gets the same response.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_manifest::yaml;
use flyball_sim::engine::figures::capacity::{Capacity, overload_words};
use flyball_sim::engine::figures::usage::{Usage, stays_overloaded, waits};
use flyball_sim::engine::figures::yardstick::Yardstick;
use flyball_sim::engine::recording::Recording;
use flyball_sim::engine::run::Replay;
use flyball_sim::engine::world::World;
use flyball_sim::output::pod_details;
use flyball_sim::output::pod_details::Alike;
use flyball_sim::output::report::{Report, SyncReport};
use flyball_sim::tune::study::backlog::FixedBacklog;
use flyball_trace::text;
use serde::{Deserialize, Serialize};

use crate::causes::Causes;
use crate::control::{self, Changes, Setting};
use crate::difference::Difference;
use crate::means::Means;
use crate::otherwise::Otherwise;
use crate::overload::Overload;
use crate::prepared::{Prepared, Trouble};
use crate::table;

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
    /// Whether the load is the recorded cpu of pods, which can't exceed their limits.
    #[serde(default)]
    recorded: bool,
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
    /// The control for the first metric's average, and its value without the changes.
    #[serde(skip_serializing_if = "Option::is_none")]
    average_target: Option<(&'static str, f64)>,
    /// The scenario with the changes.
    text: String,
    /// The values of the controls.
    controls: BTreeMap<&'static str, Setting>,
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

/// The results of one autoscaler that the web UI shows first.
#[derive(Debug, Serialize)]
struct Outcome {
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
    steps: Vec<String>,
    /// The pods of the target; empty if they are not known.
    pods: Vec<Alike>,
    conditions: Vec<flyball_trace::record::Condition>,
}

impl Question {
    /// The world of the second run. Its problems were already reported when it was the first.
    pub(crate) fn pinned(&self) -> Option<World> {
        let prepared = Prepared::of(&self.text, self.other.as_ref()?);
        prepared.runnable.ok().map(|(_, world)| world)
    }

    pub(crate) fn yardstick(&self, prepared: &Prepared) -> Yardstick {
        let mut yardstick = Yardstick::default();
        yardstick.is_recorded = self.recorded;
        yardstick.old_targets.clone_from(&prepared.old_targets);
        yardstick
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

/// Responds to a request of the web UI.
pub(crate) fn answer(question: &Question) -> RunResponse {
    let prepared = Prepared::of(&question.text, &question.changes);
    let yardstick = question.yardstick(&prepared);
    let mut answer = RunResponse {
        controls: control::settings(&prepared.value),
        average_target: prepared.average_target,
        text: prepared.text,
        problems: Vec::new(),
        run: None,
        other: None,
        differences: Vec::new(),
        every: 1,
        outcomes: Vec::new(),
    };

    let other = question
        .pinned()
        .map(|world| (Recording::of(&world), world));
    match prepared.runnable {
        Ok((_, own)) => {
            let mut world = own.clone();
            if let Some((_, other)) = &other {
                measure_by(&mut world, other);
            }
            let recording = Recording::of(&world);
            let report = Report::of(&world, &recording);

            let outcome = |index| {
                let measure = other.as_ref().map_or(&own, |(_, world)| world);
                let capacity = capacity(measure, index, &yardstick);
                let figures = |recording: &Recording, world: &World| {
                    let capacity = capacity.as_ref()?;
                    let time = 0..world.end + 1;
                    let replay = Replay::of_recording(world, recording, index);
                    Some(Figures::of(replay.usage(world, capacity, time)))
                };
                let own_figures = figures(&recording, &own);
                let usage = own_figures.as_ref().map(|it| &it.usage);
                let pinned = other.as_ref().map(|(_, world)| world);
                Outcome {
                    overload: capacity.as_ref().zip(usage).map_or_else(
                        Overload::default,
                        |(capacity, usage)| {
                            Overload::of(&own, &recording, &report, index, capacity, usage)
                        },
                    ),
                    means: capacity
                        .as_ref()
                        .and_then(|it| Means::of(&own, pinned, index, it)),
                    rollouts: own.workloads[own.autoscalers[index].target]
                        .rollouts
                        .clone(),
                    backlog: FixedBacklog::of(&own, index).map(|it| it.reason()),
                    causes: Causes::of(&own, &recording, &report, index),
                    otherwise: otherwise(&report, &recording, index),
                    figures: own_figures,
                    other: other.as_ref().and_then(|(it, world)| figures(it, world)),
                }
            };
            answer.outcomes = (0..own.autoscalers.len()).map(outcome).collect();
            answer.run = Some(report);
        }
        Err(problems) => {
            // A problem of another workload may have the same field.
            let workloads = prepared.value["workloads"].as_array();
            if workloads.is_some_and(|workloads| workloads.len() == 1) {
                mark(&mut answer.controls, &problems);
            }
            answer.problems = problems;
        }
    }

    answer.other = other.map(|(recording, world)| Report::of(&world, &recording));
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

/// Adds the problems to the controls whose values they are about.
fn mark(controls: &mut BTreeMap<&'static str, Setting>, problems: &[Trouble]) {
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
    Some(Explained {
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
            steps: steps.lines().map(|step| step.trim().to_owned()).collect(),
            pods: Vec::new(),
            conditions: record.conditions.clone(),
        }
    }
}
