//! Runs the searches of a case, and collects what they have chosen and what else is worth listing.

use rayon::iter::{IntoParallelRefIterator as _, ParallelIterator as _};

use super::alternative::HeldBack;
use super::{Alternative, Tradeoff, Tradeoffs};
use crate::candidate::Candidate;
use crate::case::Case;
use crate::case::guess::Guess;
use crate::full_search::Found;
use crate::propose::Budget;
use crate::propose::queue::QueueSearch;
use crate::propose::settings::SettingsSearch;
use crate::propose::sizes::{self, Choice};
use crate::rules::NOTHING_TO_SAVE;
use crate::rules::change::Change;
use crate::rules::finding::Objection;
use crate::rules::steps::has_many_flaps;

/// A search with fewer candidates looks for no remedy for flaps.
const FEW: usize = 50;

pub(super) struct Outcome {
    pub choice: Choice,
    /// The best settings for today's pods. The choice lacks some of their fields if new sizes cost less without those.
    pub best_settings: Candidate,
    /// The guess about a queue that rules out clearly cheaper settings.
    pub limited_by: Option<Guess>,
    pub alternative: Option<Alternative>,
    pub points: Vec<Tradeoff>,
    /// The index of the point that stops most of many flaps.
    pub calmer: Option<usize>,
    pub tried: usize,
    /// The number of the point that the user has selected.
    pub selected: Option<usize>,
    /// The worst rule against that point.
    pub objection: Option<Objection>,
}

impl Outcome {
    pub(super) fn of_searches<'s>(
        case: &'s Case,
        budget: Budget<'s>,
        wanted: Tradeoffs<'_>,
    ) -> Self {
        match &case.queue {
            _ if !case.can_tune() => Self::new(case, &case.unchanged, None),
            Some(queue) => Self::of_queue(case, QueueSearch::new(case, queue, budget), wanted),
            None => Self::of_settings(case, budget, wanted),
        }
    }

    pub(super) fn of_selection(case: &Case, settings: &Candidate, number: usize) -> Self {
        let objections = Change::of_user(case, settings)
            .findings()
            .filter(Objection::stops);
        let objection = objections.min_by_key(|objection| {
            (
                !objection.is_known_harm(),
                objection.id() == NOTHING_TO_SAVE,
            )
        });
        Self {
            objection,
            ..Self::new(case, settings, Some(number))
        }
    }

    /// These settings with their sizes, and nothing else.
    fn new(case: &Case, settings: &Candidate, selected: Option<usize>) -> Self {
        Self {
            choice: sizes::choose(case, settings, selected.is_some()),
            best_settings: settings.clone(),
            limited_by: None,
            alternative: None,
            points: Vec::new(),
            calmer: None,
            tried: 0,
            selected,
            objection: None,
        }
    }

    fn of_queue(case: &Case, mut search: QueueSearch<'_>, wanted: Tradeoffs<'_>) -> Self {
        let best = search.run();
        let listed = match wanted {
            Tradeoffs::IfMentioned => Vec::new(),
            Tradeoffs::All => search.tradeoffs(&best.candidate),
            Tradeoffs::Of(found) => points_of(case, found),
        };

        Self {
            limited_by: best.limited_by,
            points: listed
                .iter()
                .map(|other| Tradeoff::without_rule(case, other))
                .collect(),
            tried: search.tried(),
            ..Self::new(case, &best.candidate, None)
        }
    }

    fn of_settings<'s>(case: &'s Case, budget: Budget<'s>, wanted: Tradeoffs<'_>) -> Self {
        let looks_for_calm = budget.candidates >= FEW;
        let mut search = SettingsSearch::new(case, budget);
        let best = search.run();
        let chosen = Self::new(case, &best, None);
        let advised = &chosen.choice.settings;

        let has_flaps = has_many_flaps(&case.usage(advised));
        let steps = case.steps(&best);
        if matches!(wanted, Tradeoffs::IfMentioned)
            && !(best.set.is_empty()
                || has_flaps
                || HeldBack::exists(case, &mut search, &chosen, &steps))
        {
            return chosen;
        }

        let neighbours = search.neighbours(&best, steps);
        let mut listed = match wanted {
            Tradeoffs::Of(found) => points_of(case, found),
            Tradeoffs::IfMentioned | Tradeoffs::All => {
                case.tradeoffs_around(advised, &search.tried)
            }
        };
        let mut index_of = |other: &Candidate| {
            listed
                .iter()
                .position(|known| known == other)
                .unwrap_or_else(|| {
                    listed.push(other.clone());
                    listed.len() - 1
                })
        };

        let alternative = HeldBack::best(case, &chosen, &neighbours)
            .map(|held| Alternative::new(case, &held, index_of(held.settings) + 1));
        let calmer = if looks_for_calm && has_flaps {
            case.calmer_settings(advised)
        } else {
            Vec::new()
        };
        let calmer: Vec<_> = calmer.iter().map(index_of).collect();

        Self {
            alternative,
            points: listed
                .par_iter()
                .map(|other| Tradeoff::new(case, other, advised))
                .collect(),
            calmer: calmer.first().copied(),
            tried: search.tried.len() - 1,
            ..chosen
        }
    }
}

fn points_of(case: &Case, found: &Found) -> Vec<Candidate> {
    found
        .points
        .iter()
        .map(|point| case.candidate(point.set.clone()))
        .collect()
}
