//! Names the rule that holds each value that stays. It asks the table about the mildest cut of that value.

use flyball_sim::number::{float, integer};
use serde::{Deserialize, Serialize};

use super::Sizes;
use crate::candidate::Candidate;
use crate::case::Case;
use crate::propose::sizes::{Choice, WORTH_A_CHANGE, memory};
use crate::rules::NOTHING_TO_SAVE;
use crate::rules::change::Change;
use crate::rules::finding::Objection;
use crate::rules::replicas::LOWEST_MINIMUM;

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
    /// The id of the rule that holds it.
    pub rule: String,
    /// The same with this service's numbers, as a clause.
    pub why: String,
    /// The hours of today's pods that half of it could save at most.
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
            match groups.iter_mut().find(|group| group[0].why == held.why) {
                Some(group) => group.push(held),
                None => groups.push(vec![held]),
            }
        }

        let sentence = |group: Vec<&Held>| {
            let names: Vec<_> = group.iter().map(|it| it.value.words()).collect();
            let verb = if names.len() > 1 { "stay" } else { "stays" };
            format!(
                "The {} {verb}, because {}.",
                names.join(" and the "),
                group[0].why
            )
        };
        groups.into_iter().map(sentence).collect()
    }
}

/// The values that stay, each with its rule.
pub(super) fn held_values(case: &Case, choice: &Choice) -> Vec<Held> {
    let today = &case.unchanged;
    let new = &choice.whole;
    let cpu = new.main().cpu_request;
    let half_minimum = (new.minimum() / 2).max(LOWEST_MINIMUM).min(new.minimum());

    let values = [
        (
            Size::Request,
            cpu == today.main().cpu_request,
            case.with_cpu_and_minimum(new, cpu / 2, new.minimum()),
        ),
        (
            Size::Memory,
            new.main().memory_request == today.main().memory_request,
            new.resized(|main| main.memory_request /= 2),
        ),
        (
            Size::Minimum,
            new.minimum() == today.minimum(),
            case.with_bounds(new, half_minimum, new.maximum()),
        ),
        (Size::Maximum, new.maximum() == today.maximum(), new.clone()),
    ];

    let held = values
        .into_iter()
        .filter(|(_, stays, _)| *stays)
        .map(|(value, _, halved)| {
            let (rule, why) = match objection_to_less(case, choice, value) {
                Ok(objection) => (objection.id(), objection.why()),
                Err(why) => (NOTHING_TO_SAVE, why.to_owned()),
            };
            let withheld = if rule == NOTHING_TO_SAVE {
                0.0
            } else {
                (case.estimate_pods(new) - case.estimate_pods(&halved)).max(0.0)
            };

            Held {
                value,
                rule: rule.to_owned(),
                why,
                withheld_hours: (withheld / 360.0).round() / 10.0,
            }
        });
    held.collect()
}

/// The rule against a lower value. The error says why no rule is needed.
fn objection_to_less(case: &Case, choice: &Choice, value: Size) -> Result<Objection, &'static str> {
    let cuts = cuts(case, &choice.whole, value)?;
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
fn cuts(case: &Case, whole: &Candidate, value: Size) -> Result<Vec<Candidate>, &'static str> {
    fn or_else<T>(mut tried: Vec<T>, slightly_lower: T) -> impl Iterator<Item = T> {
        if tried.is_empty() {
            tried.push(slightly_lower);
        }
        tried.into_iter().rev()
    }

    let main = whole.main();
    let slightly_less = |amount: i64| integer((WORTH_A_CHANGE * float(amount)).floor());
    Ok(match value {
        Size::Request if main.cpu_request > 0 => {
            or_else(case.smaller_cpu_requests(), slightly_less(main.cpu_request))
                .map(|milli| case.with_cpu_and_minimum(whole, milli, whole.minimum()))
                .collect()
        }
        Size::Memory if main.memory_request > 0 => or_else(
            memory::smaller_requests(case),
            slightly_less(main.memory_request),
        )
        .take(1)
        .map(|bytes| whole.resized(|main| main.memory_request = bytes))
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
