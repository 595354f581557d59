//! Computes the response for a scenario with changes: the changed text, the values of the controls,
//! problems with their places, and the run. A request has all inputs, so the same request always
//! gets the same response.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_manifest::objects::Contents;
use flyball_manifest::yaml;
use flyball_plane::manifest::Problem;
use flyball_sim::InputError;
use flyball_sim::roll::{self, Alike};
use flyball_sim::scenario::of_manifests::{self, Missing};
use flyball_sim::scenario::{Document, Scenario, Wish};
use flyball_sim::{Recording, Report, World};
use flyball_trace::text;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::control::{self, Changes, Setting};
use crate::difference::Difference;
use crate::table;

/// **Bound:** syncs of all autoscalers of a scenario together: a week with a sync each 15 s.
/// `flyball simulate` has no such limit.
const SYNCS_MAX: i64 = 40_320;

/// **Bound:** workloads of a scenario, and days of all their loads together. The panel can share its process with a cluster, so a
/// request must not take much memory.
const WORKLOADS_MAX: usize = 30;
const LOAD_DAYS_MAX: i64 = 200;

/// **Bound:** syncs of an autoscaler in a response, in addition to those that changed the replica
/// count. It keeps responses below 300 KB, because moving a slider requests many of them.
const LINES_MAX: usize = 600;

/// A scenario with changes by the controls.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Question {
    /// The scenario as YAML.
    text: String,
    /// The changes.
    #[serde(default)]
    pub(crate) changes: Changes,
    /// The changes of a second run, for a comparison.
    #[serde(default)]
    other: Option<Changes>,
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
pub(crate) struct Answer {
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
}

/// A problem in the text.
#[derive(Debug, PartialEq, Serialize)]
pub(crate) struct Trouble {
    /// The line, from 1; 1 if the problem belongs to the whole text.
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

/// A decision with its steps as text.
#[derive(Debug, Serialize)]
pub(crate) struct Explained {
    line: String,
    steps: Vec<String>,
    /// The pods of the target; empty if they are not known.
    pods: Vec<Alike>,
    conditions: Vec<flyball_trace::record::Condition>,
}

/// A scenario that can be run, or its problems.
struct Prepared {
    text: String,
    value: Value,
    world: Result<World, Vec<Trouble>>,
}

/// Responds to a request of the page.
pub(crate) fn answer(question: &Question) -> Answer {
    let prepared = Prepared::of(&question.text, &question.changes);
    let mut answer = Answer {
        controls: control::settings(&prepared.value),
        text: prepared.text,
        problems: Vec::new(),
        run: None,
        other: None,
        differences: Vec::new(),
        every: 1,
    };
    // Problems of the second run were already reported when it was the first.
    let other = question.other.as_ref();
    let other = other.and_then(|changes| Prepared::of(&question.text, changes).world.ok());
    match prepared.world {
        Ok(mut world) => {
            if let Some(other) = &other {
                measure_by(&mut world, other);
            }
            answer.run = Some(Report::of(&world, &Recording::of(&world)));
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
    answer.other = other.map(|world| Report::of(&world, &Recording::of(&world)));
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

/// Removes syncs that did not scale, and returns how many there are for each that is kept.
fn thin(report: &mut Report) -> usize {
    let syncs = report.autoscalers.iter().map(|found| found.syncs.len());
    let every = syncs.max().unwrap_or(0).div_ceil(LINES_MAX).max(1);
    for autoscaler in &mut report.autoscalers {
        let mut numbers = 0..;
        autoscaler.syncs.retain(|sync| {
            let is_next = numbers.next().is_some_and(|number| number % every == 0);
            is_next || sync.from != sync.to
        });
    }
    every
}

/// The steps of one decision; `None` if there is no such sync.
pub(crate) fn explain(question: &DecisionQuestion) -> Option<Explained> {
    let world = Prepared::of(&question.text, &question.changes).world.ok()?;
    let recording = Recording::of(&world);
    let syncs = recording.syncs.get(question.autoscaler)?;
    let decided = syncs.iter().find(|decided| decided.at == question.at)?;
    Some(Explained {
        pods: roll::call(&world, &recording, question.autoscaler, question.at),
        ..Explained::of(&decided.record)
    })
}

/// The syncs of a scenario as CSV; `None` if it has problems.
pub(crate) fn csv(question: &Question) -> Option<String> {
    let world = Prepared::of(&question.text, &question.changes).world.ok()?;
    Some(table::csv(&Report::of(&world, &Recording::of(&world))))
}

/// The scenario with its changes, or its first problem.
pub(crate) fn document(question: &Question) -> Result<Document, InputError> {
    let first = |problems: Vec<Trouble>| problems.into_iter().next();
    let message = |problems| first(problems).map_or_else(String::new, |problem| problem.message);
    let prepared = Prepared::of(&question.text, &question.changes);
    prepared.world.map_err(message)?;
    Ok(read(&prepared.text).map_err(message)?)
}

/// The manifests of the autoscalers; `None` if the scenario has problems.
pub(crate) fn autoscalers(question: &Question) -> Option<String> {
    let prepared = Prepared::of(&question.text, &question.changes);
    prepared.world.ok()?;
    let workloads = prepared.value["workloads"].as_array()?;
    let manifests = workloads.iter().map(|workload| &workload["hpa"]);
    let manifests = manifests.filter(|manifest| !manifest.is_null());
    Some(manifests.map(yaml::write).collect::<Vec<_>>().join("---\n"))
}

impl Explained {
    /// The record as text.
    pub(crate) fn of(record: &flyball_trace::DecisionRecord) -> Self {
        let steps = text::steps(record).to_string();
        Self {
            line: text::line(record).to_string(),
            steps: steps.lines().map(|step| step.trim().to_owned()).collect(),
            pods: Vec::new(),
            conditions: record.conditions.clone(),
        }
    }
}

impl Prepared {
    fn of(text: &str, changes: &Changes) -> Self {
        let refused = |text: &str, problems| Self {
            text: text.to_owned(),
            value: Value::Null,
            world: Err(problems),
        };
        let made;
        let text = match pasted(text) {
            None => text,
            Some(Ok(scenario)) => {
                made = scenario;
                &made
            }
            Some(Err(problems)) => return refused(text, problems),
        };
        let mut document = match read(text) {
            Ok(document) => document,
            Err(problems) => return refused(text, problems),
        };
        if let Err(why) = control::apply(&mut document, changes) {
            return refused(text, vec![Trouble::whole(why.0)]);
        }
        // The places of problems must match the text that the page will show.
        let text = document.text();
        match read(&text) {
            Ok(document) => Self {
                world: world(&document),
                value: document.value().clone(),
                text,
            },
            Err(problems) => refused(&text, problems),
        }
    }
}

/// If the text has manifests, a scenario in which their traffic triples; `None` if the text is a
/// scenario.
fn pasted(text: &str) -> Option<Result<String, Vec<Trouble>>> {
    let contents = Contents::read("this text", text.as_bytes());
    if !contents
        .objects
        .iter()
        .any(|object| !object.kind.is_empty())
    {
        return None;
    }
    let no_files = |_: &str| Err(String::new());
    let threefold = Wish::parse("x3", &no_files).ok()?;
    let made = of_manifests::scenario(&contents.objects, &[threefold]);
    Some(match made {
        Ok(made) => Ok(yaml::write(&made.scenario)),
        Err(Missing::Refused(problems)) => Err(troubles(
            problems.into_iter().map(|(_, problem)| problem).collect(),
        )),
        Err(missing) => Err(vec![Trouble::whole(missing.to_string())]),
    })
}

fn read(text: &str) -> Result<Document, Vec<Trouble>> {
    let no_files =
        |_: &str| Err("the panel can't open files: write the points into the scenario".to_owned());
    Document::read(text.as_bytes(), &no_files).map_err(|refused| troubles(refused.0))
}

/// The world of a scenario, unless it is too large for the panel.
pub(crate) fn small_world(scenario: &Scenario) -> Result<World, InputError> {
    if scenario.workloads.len() > WORKLOADS_MAX || scenario.load_days() > LOAD_DAYS_MAX {
        return Err(format!(
            "the panel takes up to {WORKLOADS_MAX} workloads, and {LOAD_DAYS_MAX} days of all loads together: use flyball simulate"
        ).into());
    }
    scenario.world().map_err(InputError::new)
}

fn world(document: &Document) -> Result<World, Vec<Trouble>> {
    let scenario = document.scenario().map_err(|refused| troubles(refused.0))?;
    let world = small_world(&scenario).map_err(|why| vec![Trouble::whole(why.0)])?;
    let syncs = |autoscaler: &flyball_sim::world::Autoscaler| {
        i64::from(world.end) / i64::from(autoscaler.period.max(1))
    };
    if world.autoscalers.iter().map(syncs).sum::<i64>() > SYNCS_MAX {
        let why = format!(
            "the run has more than {SYNCS_MAX} syncs: shorten duration, or use flyball simulate"
        );
        return Err(vec![Trouble::whole(why)]);
    }
    Ok(world)
}

fn troubles(problems: Vec<Problem>) -> Vec<Trouble> {
    let trouble = |problem: Problem| Trouble {
        line: problem.line,
        column: problem.column,
        field: problem.field,
        message: problem.message,
        advice: problem.advice,
    };
    problems.into_iter().map(trouble).collect()
}

impl Trouble {
    fn whole(message: String) -> Self {
        Self {
            line: 1,
            column: 1,
            field: String::new(),
            message,
            advice: String::new(),
        }
    }
}
