//! Names the rule that holds each value that stays. It asks the table about the mildest cut of that value.

use flyball_manifest::scaled_workload::Input;
use flyball_manifest::scaled_workload::container::ContainerResources;
use flyball_sim::number::{float, integer};
use flyball_text::words::harmless;
use serde::{Deserialize, Serialize};

use super::Sizes;
use crate::candidate::Candidate;
use crate::case::Case;
use crate::propose::sizes::{Choice, WORTH_A_CHANGE, memory};
use crate::rules::NOTHING_TO_SAVE;
use crate::rules::change::Change;
use crate::rules::finding::Objection;
use crate::rules::replicas::LOWEST_MINIMUM;
use crate::sized_value::Resource;

/// One of the four values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "`words` says what they are")]
pub enum Size {
    Request,
    Memory,
    Minimum,
    Maximum,
}

/// A value that stays.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Held {
    /// Which one.
    pub value: Size,
    /// The sidecar that has it; `None` for the main container and the autoscaler.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub container: Option<String>,
    /// The id of the rule that holds it.
    pub rule: String,
    /// The same with this service's numbers, as a clause.
    pub why: String,
    /// The hours of today's pods that a lower one could save at most.
    pub withheld_hours: f64,
}

impl Size {
    /// Such as `CPU request`.
    pub const fn words(self) -> &'static str {
        match self {
            Self::Request => "CPU request",
            Self::Memory => "memory request",
            Self::Minimum => "minimum",
            Self::Maximum => "maximum",
        }
    }
}

impl Sizes {
    /// Why values stay, with one sentence for each reason. That an unused maximum is free needs none.
    pub fn reasons(&self) -> Vec<String> {
        let mut groups: Vec<Vec<&Held>> = Vec::new();
        for held in self.held.iter().filter(|it| it.value != Size::Maximum) {
            match groups
                .iter_mut()
                .find(|group| group[0].why == held.why && group[0].container == held.container)
            {
                Some(group) => group.push(held),
                None => groups.push(vec![held]),
            }
        }

        let sentence = |group: Vec<&Held>| {
            let names: Vec<_> = group.iter().map(|it| it.value.words()).collect();
            let verb = if names.len() > 1 { "stay" } else { "stays" };
            format!(
                "The {}{} {verb}, because {}.",
                names.join(" and the "),
                group[0]
                    .container
                    .as_ref()
                    .map_or_default(|name| format!(" of {}", harmless(name))),
                group[0].why
            )
        };
        groups.into_iter().map(sentence).collect()
    }
}

/// The values that stay, each with its rule. A sidecar without any record has none.
pub(super) fn held_values(case: &Case, choice: &Choice) -> Vec<Held> {
    let (today, new) = (&case.unchanged, &choice.whole);
    let main = today.main();

    let containers = case
        .declared_containers()
        .map(|container| &container.resources);
    let containers = containers.filter(|container| {
        *container == main || case.record.container(&container.name).memory != Input::Absent
    });
    let requests = containers.flat_map(|container| {
        let own = new.container(&container.name).unwrap_or(container);
        [
            (
                Size::Request,
                container,
                own.cpu_request == container.cpu_request,
            ),
            (
                Size::Memory,
                container,
                own.memory_request == container.memory_request,
            ),
        ]
    });
    let bounds = [
        (
            Size::Minimum,
            main,
            new.has_autoscaler && new.minimum() == today.minimum(),
        ),
        (
            Size::Maximum,
            main,
            new.has_autoscaler && new.maximum() == today.maximum(),
        ),
    ];

    let held = requests
        .chain(bounds)
        .filter(|(.., stays)| *stays)
        .map(|(value, container, _)| {
            let (rule, why) = match objection_to_less(case, choice, value, container) {
                Ok(objection) => (objection.id(), objection.why()),
                Err(why) => (NOTHING_TO_SAVE, why.to_owned()),
            };
            let withheld = if rule == NOTHING_TO_SAVE {
                0.0
            } else {
                (case.estimate_pods(new)
                    - case.estimate_pods(&deepest_cut(case, new, value, container)))
                .max(0.0)
            };

            Held {
                value,
                container: (container != main).then(|| container.name.clone()),
                rule: rule.to_owned(),
                why,
                withheld_hours: (withheld / 360.0).round() / 10.0,
            }
        });
    held.collect()
}

/// The candidate with the lowest value that the usage alone would allow.
fn deepest_cut(
    case: &Case,
    whole: &Candidate,
    value: Size,
    container: &ContainerResources,
) -> Candidate {
    let name = &container.name;
    match value {
        Size::Request => {
            let half = container.cpu_request / 2;
            let needed = case.needed_cpu(whole, name).map_or(half, |milli| {
                integer(milli).max(case.smallest_cpu_request(name))
            });
            let most = if whole.has_cpu_target() {
                half
            } else {
                container.cpu_request
            };
            case.with_cpu_request(whole, name, needed.min(most))
        }
        Size::Memory => {
            let record = case.record.container(name).memory.read();
            let needed = record.map_or(0, |record| integer(record.margin() * record.peak()));
            whole.with_resource(
                name,
                Resource::MemoryRequest,
                needed.clamp(container.memory_request / 2, container.memory_request),
            )
        }
        Size::Minimum => case.with_bounds(
            whole,
            (whole.minimum() / 2)
                .max(LOWEST_MINIMUM)
                .min(whole.minimum()),
            whole.maximum(),
        ),
        Size::Maximum => whole.clone(),
    }
}

/// The rule against a lower value. The error says why no rule is needed.
fn objection_to_less(
    case: &Case,
    choice: &Choice,
    value: Size,
    container: &ContainerResources,
) -> Result<Objection, &'static str> {
    let cuts = cuts(case, &choice.whole, value, container)?;
    let change = |cut| Change::advised(case, &choice.reference, cut);

    // A smaller memory request needs no replay. For the others, one only says something about a cut that would be worth it.
    let goal = WORTH_A_CHANGE * case.cost(&choice.whole).pods;
    let worth_it = || {
        cuts.iter()
            .find(|cut| value == Size::Memory || case.estimate_pods(cut) < goal)
    };

    change(&cuts[0])
        .bar()
        .or_else(|| change(worth_it()?).objection())
        .ok_or("less would save too little")
}

/// The candidate with each lower value that the search tries, the mildest first. If it tries none, a rule says why for any lower one.
fn cuts(
    case: &Case,
    whole: &Candidate,
    value: Size,
    container: &ContainerResources,
) -> Result<Vec<Candidate>, &'static str> {
    fn or_else<T>(mut tried: Vec<T>, slightly_lower: T) -> impl Iterator<Item = T> {
        if tried.is_empty() {
            tried.push(slightly_lower);
        }
        tried.into_iter().rev()
    }

    let name = &container.name;
    let slightly_less = |amount: i64| integer((WORTH_A_CHANGE * float(amount)).floor());
    Ok(match value {
        Size::Request if container.cpu_request > 0 => {
            let is_searched = *name == whole.main().name && whole.has_cpu_target();
            let tried = if is_searched {
                case.smaller_cpu_requests(whole)
            } else {
                Vec::new()
            };
            or_else(tried, slightly_less(container.cpu_request))
                .map(|milli| case.with_cpu_request(whole, name, milli))
                .collect()
        }
        Size::Memory if container.memory_request > 0 => or_else(
            memory::smaller_requests(container.memory_request),
            slightly_less(container.memory_request),
        )
        .take(1)
        .map(|bytes| whole.with_resource(name, Resource::MemoryRequest, bytes))
        .collect(),
        Size::Request | Size::Memory => return Err("there is none"),
        Size::Minimum if whole.minimum() > 1 => {
            or_else(case.lower_minimums(whole), whole.minimum() - 1)
                .map(|minimum| case.with_bounds(whole, minimum, whole.maximum()))
                .collect()
        }
        Size::Minimum => return Err("it can't be lower"),
        Size::Maximum => return Err("pods that don't run cost nothing"),
    })
}
