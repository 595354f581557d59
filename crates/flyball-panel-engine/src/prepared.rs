//! Makes a scenario that can be run from a text and the changes of the controls, or finds its
//! problems with their places. It refuses what is too large for a page.

use flyball_api::InputError;
use flyball_manifest::objects::Contents;
use flyball_manifest::{Problem, yaml};
use flyball_sim::engine::figures::old_targets::OldTargets;
use flyball_sim::engine::world::World;
use flyball_sim::scenario::Scenario;
use flyball_sim::scenario::load_argument::Wish;
use flyball_sim::scenario::of_manifests::{self, Missing};
use flyball_sim::scenario::read::Document;
use serde::Serialize;
use serde_json::Value;

use crate::control::{self, Changes};

/// **Bound:** syncs of all autoscalers of a scenario together: a week with a sync each 15 s.
/// `flyball simulate` has no such limit.
const SYNCS_MAX: i64 = 40_320;

/// **Bound:** workloads of a scenario, and days of all their loads together. The panel can share
/// its process with a cluster, so a request must not take much memory.
const WORKLOADS_MAX: usize = 30;
const LOAD_DAYS_MAX: i64 = 200;

/// A problem in the text.
#[derive(Debug, PartialEq, Serialize)]
pub(crate) struct Trouble {
    /// The line, from 1; 1 if the problem belongs to the whole text.
    line: usize,
    /// The column in characters, from 1.
    column: usize,
    /// The path of the field.
    pub(crate) field: String,
    /// What is wrong.
    pub(crate) message: String,
    /// What to do.
    advice: String,
}

/// A scenario with its changes.
pub(crate) struct Prepared {
    pub(crate) text: String,
    /// Its content; null if it can't be read.
    pub(crate) value: Value,
    /// See [`control::average_target`].
    pub average_target: Option<(&'static str, f64)>,
    /// The targets before the changes.
    pub(crate) old_targets: OldTargets,
    pub(crate) runnable: Result<(Document, World), Vec<Trouble>>,
}

impl Prepared {
    pub(crate) fn of(text: &str, changes: &Changes) -> Self {
        let refused = |text: &str, problems| Self {
            text: text.to_owned(),
            value: Value::Null,
            average_target: None,
            old_targets: OldTargets::default(),
            runnable: Err(problems),
        };
        let mut document = match scenario_or_manifests(text) {
            Ok(document) => document,
            Err(problems) => return refused(text, problems),
        };
        let average_target = control::average_target(document.value());
        let old_targets = OldTargets::of(&document);
        if let Err(why) = control::apply(&mut document, changes) {
            return refused(text, vec![Trouble::whole(why.0)]);
        }
        let text = document.text();
        // The places of problems must match the text that the web UI will show.
        let world = world(&document).or_else(|_| world(&read(&text)?));
        Self {
            value: document.value().clone(),
            average_target,
            old_targets,
            runnable: world.map(|world| (document, world)),
            text,
        }
    }

    /// The scenario and its world, or the first problem.
    pub(crate) fn checked(self) -> Result<(Document, World), InputError> {
        self.runnable.map_err(first)
    }

    /// The scenario before the controls change it. It may have problems.
    pub(crate) fn unchanged(text: &str) -> Result<Document, InputError> {
        scenario_or_manifests(text).map_err(first)
    }
}

fn first(problems: Vec<Trouble>) -> InputError {
    let first = problems.into_iter().next();
    first.map_or_else(String::new, |it| it.message).into()
}

fn scenario_or_manifests(text: &str) -> Result<Document, Vec<Trouble>> {
    // Scenarios come first, because each step of a slider reads one.
    read(text).or_else(|problems| read(&pasted(text).unwrap_or(Err(problems))?))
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
        |_: &str| Err("the web UI can't open files: write the points into the scenario".to_owned());
    Document::read(text.as_bytes(), &no_files).map_err(|refused| troubles(refused.0))
}

/// The world of a scenario, unless it is too large for the panel.
fn small_world(scenario: &Scenario) -> Result<World, InputError> {
    if scenario.workloads.len() > WORKLOADS_MAX || scenario.load_days() > LOAD_DAYS_MAX {
        return Err(format!(
            "the web UI takes up to {WORKLOADS_MAX} workloads, and {LOAD_DAYS_MAX} days \
             of all loads together: use flyball simulate"
        )
        .into());
    }
    let world = scenario.world().map_err(InputError::new)?;
    Ok(flyball_sim::engine::timing::without_means(world))
}

/// The world of a scenario, or its problems.
pub(crate) fn world(document: &Document) -> Result<World, Vec<Trouble>> {
    let scenario = document.scenario().map_err(|refused| troubles(refused.0))?;
    let world = small_world(&scenario).map_err(|why| vec![Trouble::whole(why.0)])?;
    let syncs = |autoscaler: &flyball_sim::engine::world::Autoscaler| {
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
