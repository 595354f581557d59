//! Explains why better settings are not advised: what the best other settings would gain, which rule holds them back, and which flag
//! lifts that rule.

use flyball_sim::figures::usage::Usage;
use flyball_sim::number::integer;
use serde::Serialize;

use super::outcome::Outcome;
use crate::candidate::{Candidate, Fields};
use crate::case::Case;
use crate::cost::has_slight_overload;
use crate::knob::{Part, Way};
use crate::propose::settings::SettingsSearch;
use crate::rules::change::Change;
use crate::rules::finding::{Objection, Remedy};
use crate::rules::replicas::LOWEST_MINIMUM;
use crate::rules::{KEPT, OTHER_MINIMUM, SHORT_LOAD};
use crate::text::difference::Difference;
use crate::text::settings;

/// Next to advice, an alternative is only named if it lowers the cost by this part once more.
const FAR_BETTER: f64 = 0.15;

/// Without advice, it is named from this part on.
const BETTER: f64 = 0.005;

/// The best settings that are not advised.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Alternative {
    /// The fields that differ from today's.
    pub set: Fields,
    /// The results with the given load.
    pub usage: Usage,
    /// The id of the rule that holds them back.
    pub rule: &'static str,
    /// The settings, their gain and that rule, in two sentences.
    pub summary: String,
    /// The flag of `flyball tune` that lifts the rule, such as `--peak 150`. For a kept field, it is the flag to leave out.
    pub flag: String,
    /// What the flag does, in a sentence.
    #[serde(skip)]
    pub remedy: String,
    /// Whether the flag lifts the rule. Otherwise it only selects the settings.
    #[serde(skip)]
    pub lifts_rule: bool,
}

impl Alternative {
    /// `point` is the number with which the user can select it.
    pub(super) fn new(case: &Case, held: &HeldBack<'_>, point: usize) -> Self {
        let usage = case.usage(held.settings);
        let gain = Difference::of(&usage, case.today()).at_limit(case.is_at_limit);
        let Remedy { flag, sentence } =
            held.objection.remedy().cloned().unwrap_or_else(|| Remedy {
                flag: format!("--point {point}"),
                sentence: format!("--point {point} selects it anyway."),
            });

        Self {
            set: held.settings.set.clone(),
            rule: held.objection.id(),
            summary: format!(
                "The best alternative is {}: {gain}. It is not advised because {}.",
                settings(&held.settings.set),
                held.objection.why()
            ),
            usage,
            flag,
            remedy: sentence,
            lifts_rule: held.objection.remedy().is_some(),
        }
    }
}

/// Better settings, and the rule against them.
pub(super) struct HeldBack<'h> {
    pub settings: &'h Candidate,
    objection: Objection,
}

impl<'h> HeldBack<'h> {
    /// The best of the `neighbours` of the best settings, if it is worth naming. Settings that one flag turns into advice come first.
    pub(super) fn best(
        case: &Case,
        outcome: &Outcome,
        neighbours: &'h [Candidate],
    ) -> Option<Self> {
        let best = &outcome.best_settings;

        // Another minimum would be a part of new sizes, and no alternative to them.
        let sizes_judge_minimum =
            case.is_sized() && case.has_cpu_usage() && best.minimum() > LOWEST_MINIMUM;
        let is_left_to_sizes = |other: &Candidate| {
            other.minimum() < best.minimum() && sizes_judge_minimum
                || other.minimum() != best.minimum() && outcome.choice.whole != *best
        };
        let mut better: Vec<_> = neighbours
            .iter()
            .filter(|other| is_worth_naming(case, other, best))
            .collect();
        better.retain(|other| outcome.choice.settings == *best && !is_left_to_sizes(other));

        let held_back = better.into_iter().filter_map(|settings| {
            let mut objections = Change::step(case, best, settings)
                .findings()
                .filter(Objection::stops);
            let objection = objections.next()?;

            // The user's wish to keep a field is only questioned if nothing else is against the change.
            let is_unwanted = objection.is(KEPT) && objections.next().is_some();
            let is_of_interest =
                best.set.is_empty() || objection.remedy().is_some() || objection.is(OTHER_MINIMUM);
            (is_of_interest && !is_unwanted).then_some(Self {
                settings,
                objection,
            })
        });
        held_back.min_by_key(|held| {
            (
                held.objection.remedy().is_none(),
                integer(case.cost(held.settings).total),
            )
        })
    }

    /// Whether any of the `steps` is worth naming, with as few runs as possible. It leaves the search as it was.
    pub(super) fn exists(
        case: &Case,
        search: &mut SettingsSearch<'_>,
        outcome: &Outcome,
        steps: &[Candidate],
    ) -> bool {
        let best = &outcome.best_settings;
        let possible = steps
            .iter()
            .filter(|step| can_be_named(case, step, best))
            .cloned();

        let count = search.tried.len();
        let neighbours = search.neighbours(best, possible.collect());
        search.tried.truncate(count);

        HeldBack::best(case, outcome, &neighbours).is_some()
    }
}

/// False for settings that need no run to know that they won't be named next to advice. Of those that need a day of load, only savings are
/// named, and neither a lower target nor a longer scale-down window is one.
fn can_be_named(case: &Case, other: &Candidate, best: &Candidate) -> bool {
    let adds_pods = case.knobs.iter().any(|knob| match knob.part {
        Part::Target(_) => knob.amount_in(&other.set) < knob.amount_in(&best.set),
        Part::Window(Way::Down) => knob.amount_in(&other.set) > knob.amount_in(&best.set),
        _ => false,
    });
    !adds_pods
        || !Change::step(case, best, other)
            .bar()
            .is_some_and(|bar| bar.is(SHORT_LOAD))
}

fn is_worth_naming(case: &Case, other: &Candidate, best: &Candidate) -> bool {
    let new = case.cost(other);
    let old = case.cost(best);
    let halves_overload =
        new.missing_pods < old.missing_pods / 2.0 && !has_slight_overload(&case.usage(best));

    match new.gain_over(old) {
        _ if new.adds_overload_to(old, 1.0) => false,
        gain if best.set.is_empty() => gain >= BETTER || halves_overload,
        gain => gain >= FAR_BETTER,
    }
}
