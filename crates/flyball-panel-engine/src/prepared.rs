//! Makes a scenario that can be run from a text and the changes of the controls, or finds its
//! problems with their places. It refuses what is too large for a page.

use flyball_api::InputError;
use flyball_manifest::objects::{Contents, Object};
use flyball_manifest::{Fault, Node, Problem, yaml};
use flyball_scenario::scenario::load_argument::Wish;
use flyball_scenario::scenario::of_manifests::problems::placed;
use flyball_scenario::scenario::of_manifests::{self, Missing};
use flyball_scenario::scenario::read::Document;
use flyball_scenario::scenario::{BuildError, Scenario};
use flyball_sim::figures::old_targets::OldTargets;
use flyball_sim::timing::without_means;
use flyball_sim::world::{Autoscaler, World};
use serde_json::Value;

use crate::background::Background;
use crate::control::{self, Changes};
use crate::target::Target;

/// **Bound:** syncs of all autoscalers of a scenario together: a week with a sync each 15 s.
/// `flyball simulate` has no such limit.
const SYNCS_MAX: i64 = 40_320;

/// **Bound:** workloads of a scenario, and days of all their loads together. The panel can share
/// its process with a cluster, so a request must not take much memory.
pub(crate) const WORKLOADS_MAX: usize = 30;
const LOAD_DAYS_MAX: i64 = 200;

/// Problems in the text that the user sees. One without a place has the line 0.
type Problems = Vec<Problem>;

/// A scenario with its changes.
pub(crate) struct Prepared {
    /// The text with the changes; `None` if it can't have them, because it has manifests or can't be read.
    pub(crate) text: Option<String>,
    /// Its content; null if it can't be read.
    pub(crate) value: Value,
    /// The sliders for the targets of each workload, with their values before the changes.
    pub(crate) targets: Vec<Vec<Target>>,
    /// The targets before the changes.
    pub(crate) old_targets: OldTargets,
    /// Empty if the text is a scenario.
    pub(crate) pasted: Pasted,
    pub(crate) runnable: Result<(Document, World), Problems>,
}

/// Manifests that a scenario was made of.
#[derive(Default)]
pub(crate) struct Pasted {
    pub(crate) background: Background,
    /// What was assumed for the scenario.
    pub(crate) notes: Vec<String>,
}

impl Prepared {
    pub(crate) fn of(text: &str, changes: &Changes) -> Self {
        Self::changed(text, changes).unwrap_or_else(|problems| Self {
            text: None,
            value: Value::Null,
            targets: Vec::new(),
            old_targets: OldTargets::default(),
            pasted: Pasted::default(),
            runnable: Err(problems),
        })
    }

    fn changed(text: &str, changes: &Changes) -> Result<Self, Problems> {
        let (mut document, pasted) = scenario_or_manifests(text)?;
        let targets = Target::all(document.value());
        let old_targets = document.old_targets();
        control::apply(&mut document, changes).map_err(|why| problem("", why.0))?;

        let text = pasted
            .background
            .objects
            .is_empty()
            .then(|| document.text());
        let world = world(&document).map_err(|problems| {
            if let Some(text) = &text {
                return in_scenario(text, problems);
            }
            let place = |it| placed(&pasted.background.objects, document.value(), it).1;
            problems.iter().map(place).collect()
        });
        Ok(Self {
            text,
            value: document.value().clone(),
            targets,
            old_targets,
            pasted,
            runnable: world.map(|world| (document, world)),
        })
    }
}

/// The scenario before the controls change it. It may have problems.
pub(crate) fn unchanged(text: &str) -> Result<(Document, Pasted), InputError> {
    scenario_or_manifests(text).map_err(first)
}

/// The first problem.
pub(crate) fn first(problems: Problems) -> InputError {
    let first = problems.into_iter().next();
    first.map_or_else(String::new, |it| it.message).into()
}

fn scenario_or_manifests(text: &str) -> Result<(Document, Pasted), Problems> {
    // Scenarios come first, because each step of a slider reads one.
    let problems = match read(text) {
        Ok(document) => return Ok((document, Pasted::default())),
        Err(problems) => problems,
    };

    let contents = Contents::read("this text", text.as_bytes());
    if contents.objects.iter().all(|it| it.kind.is_empty()) {
        Err(problems)
    } else if contents.problems.is_empty() {
        tripled(contents.objects)
    } else {
        Err(contents.problems)
    }
}

/// A scenario in which the traffic of these manifests triples.
fn tripled(objects: Vec<Object>) -> Result<(Document, Pasted), Problems> {
    let no_files = |_: &str| Err(String::new());
    let threefold = Wish::parse("x3", &no_files).map_err(|why| problem("", why.to_string()))?;
    let wishes = [threefold];
    let made = of_manifests::scenario(&objects, &wishes).map_err(|missing| match missing {
        Missing::Refused(problems) => problems.into_iter().map(|(_, problem)| problem).collect(),
        missing => problem("", missing.to_string()),
    })?;

    let document = read(&yaml::write(&made.scenario))?;
    let notes = [
        vec!["there is no load yet: the traffic triples".to_owned()],
        made.notes,
    ]
    .concat();
    let background = Background::of(objects, &wishes, false);
    Ok((document, Pasted { background, notes }))
}

fn read(text: &str) -> Result<Document, Problems> {
    let no_files =
        |_: &str| Err("the web UI can't open files: write the points into the scenario".to_owned());
    Document::read(text.as_bytes(), &no_files).map_err(|refused| refused.0)
}

/// The problems with their places in the changed `text`, whose lines differ from those that were read.
fn in_scenario(text: &str, problems: Problems) -> Problems {
    let again = read(text).and_then(|document| world(&document)).err();
    let mut problems = again.unwrap_or(problems);

    if let Ok(root) = Node::of_file(text.as_bytes()) {
        for problem in problems
            .iter_mut()
            .filter(|it| it.line == 0 && !it.field.is_empty())
        {
            let place = root.place_of(&problem.field);
            problem.line = place.line;
            problem.column = place.column;
        }
    }
    problems
}

/// The world of a scenario, or its problems.
pub(crate) fn world(document: &Document) -> Result<World, Problems> {
    let scenario = document.scenario().map_err(|refused| refused.0)?;
    if scenario.workloads.len() > WORKLOADS_MAX || scenario.load_days() > LOAD_DAYS_MAX {
        let why = format!(
            "the web UI takes up to {WORKLOADS_MAX} workloads, and {LOAD_DAYS_MAX} days \
             of all loads together: use flyball simulate"
        );
        return Err(problem("workloads", why));
    }
    // The slider next to the text shows it in percent.
    if let Some(tolerance) = scenario.controller.tolerance.filter(|it| *it > 1.0) {
        let fraction = tolerance / 100.0;
        let why = format!("the tolerance is a fraction: write {fraction} for {tolerance}%");
        return Err(problem("controller.tolerance", why));
    }

    let world = scenario.world().map_err(|why| unbuilt(&scenario, &why))?;
    let syncs = |it: &Autoscaler| i64::from(world.end) / i64::from(it.period.max(1));
    if world.autoscalers.iter().map(syncs).sum::<i64>() > SYNCS_MAX {
        let why = format!(
            "the run has more than {SYNCS_MAX} syncs: shorten duration, or use flyball simulate"
        );
        return Err(problem("duration", why));
    }
    Ok(without_means(world))
}

fn unbuilt(scenario: &Scenario, why: &BuildError) -> Problems {
    let field = match why {
        BuildError::Target { autoscaler, .. } => {
            let name = autoscaler.rsplit('/').next().unwrap_or_default();
            let mut workloads = scenario.workloads.iter();
            let index = workloads.position(|it| it.hpa["metadata"]["name"] == name);
            format!(
                "workloads[{}].hpa.spec.scaleTargetRef.name",
                index.unwrap_or(0)
            )
        }
        BuildError::Manifest { index, .. } => format!("workloads[{index}]"),
        BuildError::Load(_) => "workloads".to_owned(),
    };
    problem(&field, why.to_string())
}

/// A problem whose place is not known yet.
fn problem(field: &str, message: String) -> Problems {
    vec![Problem {
        line: 0,
        column: 1,
        object: String::new(),
        field: field.to_owned(),
        fault: Fault::Unreadable,
        message,
        advice: String::new(),
    }]
}
