//! The search for a queue: the cheapest settings that meet the wait with a reserve. It changes one field at a time, and fits the target
//! to each value: a higher target is cheaper, and lets more jobs wait.
//!
//! The best settings then run with each guess. If one makes them miss the wait, the search goes on with that guess as a condition.

mod choices;
mod maximum;

use std::rc::Rc;

use flyball_sim::figures::waits::LATE_PERCENT_MAX;
use flyball_sim::number::integer;
use serde_json::Value;

use self::choices::{FieldValues, QueueChoices};
use super::Budget;
use crate::candidate::{Candidate, Fields, MINIMUM};
use crate::case::Case;
use crate::case::guess::Guess;
use crate::case::queue::SimulatedQueue;
use crate::cost::{Cost, LATE_PERCENT_AIMED, SAME_LATE_PERCENT, Sample, WORTH, late_percent};
use crate::load::Load;
use crate::load::jobs::JobLoad;
use crate::rules::change::Change;
use crate::rules::queue::meets_wait_if;

/// Settings that miss the wait are only advised if they leave at most this part of today's late jobs.
const FAR_FEWER: f64 = 0.67;

/// If today's settings miss the wait, the advice may cost this many times as much in order to meet it with the guesses, too.
const CAUTION_TIMES: f64 = 1.2;

/// How often each field is tried at most.
const ROUNDS: usize = 2;

/// The number of trade-offs, in addition to today's settings and the advice.
const TRADEOFFS: usize = 5;

pub(crate) struct QueueSearch<'s> {
    case: &'s Case,
    queue: &'s SimulatedQueue,
    choices: Rc<QueueChoices>,
    /// Today's settings are first. **Bound:** the number of candidates.
    tried: Vec<Rc<Ranked>>,
    /// Today's settings with an ample maximum. All others are compared with them, and have that maximum.
    kept: Rc<Ranked>,
    conditions: Vec<Condition>,
    /// Settings with a higher cost are of no interest.
    cost_max: f64,
    budget: Budget<'s>,
}

/// A candidate with what the search sorts it by.
struct Ranked {
    candidate: Candidate,
    cost: Cost,
    /// Whether the rules accept it, apart from the guesses.
    is_accepted: bool,
}

/// A guess with which the rules must accept settings.
#[derive(Clone, Copy)]
struct Condition {
    guess: Guess,
    /// Whether settings must meet the wait with it, although the rules would also accept some that are no worse than today's.
    must_meet_wait: bool,
}

/// The result of a search.
pub(crate) struct QueueChoice {
    pub candidate: Candidate,
    /// The guess that rules out clearly cheaper settings.
    pub limited_by: Option<Guess>,
}

impl<'s> QueueSearch<'s> {
    pub(crate) fn new(case: &'s Case, queue: &'s SimulatedQueue, budget: Budget<'s>) -> Self {
        let mut first = vec![case.unchanged.clone(), case.with_ample_maximum(queue)];
        first.dedup();
        let tried: Vec<_> = first
            .into_iter()
            .map(|candidate| Ranked::new(case, candidate))
            .collect();

        Self {
            case,
            queue,
            choices: Rc::new(QueueChoices::new(case, queue)),
            kept: tried[tried.len() - 1].clone(),
            tried,
            conditions: Vec::new(),
            cost_max: f64::INFINITY,
            budget,
        }
    }

    /// The number of other settings that were simulated.
    pub(crate) const fn tried(&self) -> usize {
        self.tried.len() - 1
    }

    pub(crate) fn run(&mut self) -> QueueChoice {
        let mut best = self.kept.clone();
        for _ in 0..ROUNDS {
            let before = best;
            best = self.improve(&before.candidate.set);
            if best.candidate == before.candidate {
                break;
            }
        }

        let cheapest = self.if_worth(best);
        let (best, limited_by) = self.with_guesses(&cheapest);
        let is_clearly_cheaper = cheapest.cost.pods <= (1.0 - WORTH) * best.cost.pods;

        let candidate = self
            .case
            .with_lowest_maximum(self.queue, &best.candidate, |lower| {
                self.is_as_good(lower, &best)
            });
        if self.find(&candidate.set).is_none() {
            self.tried.push(Ranked::new(self.case, candidate.clone()));
        }
        QueueChoice {
            candidate,
            limited_by: limited_by.filter(|_| is_clearly_cheaper),
        }
    }

    /// Tries each value of each field once, beginning with these settings. Returns the best of all so far.
    fn improve(&mut self, first: &Fields) -> Rc<Ranked> {
        let choices = self.choices.clone();
        self.fit_target(first, &choices.target);

        for field in &choices.others {
            let best = self.best();
            let has_progress =
                !self.is_kept(&best) && (self.conditions.is_empty() || self.meets_reserve(&best));
            let base = if has_progress {
                &best.candidate.set
            } else {
                first
            };

            for value in field.values.iter().chain([&Value::Null]) {
                self.fit_target(&with(base, field, value), &choices.target);
            }
        }

        self.lower_target(&choices.target);
        self.best()
    }

    /// The best settings that no guess speaks against, and the guess that has added most to the cost of the `cheapest` ones.
    fn with_guesses(&mut self, cheapest: &Rc<Ranked>) -> (Rc<Ranked>, Option<Guess>) {
        let mut open = self.queue.guesses.clone();
        let mut best = cheapest.clone();
        let mut limits = Vec::new();

        while let Some(at) = open
            .iter()
            .position(|guess| !meets_wait_if(self.case, &best.candidate, *guess))
        {
            let guess = open.remove(at);
            let before = best;

            best = self.add_condition(guess, &before, cheapest);
            limits.push((guess, best.cost.pods - before.cost.pods));
        }

        self.conditions
            .extend(open.into_iter().map(Condition::strict));
        let costliest = limits
            .into_iter()
            .max_by(|one, other| one.1.total_cmp(&other.1));
        (best, costliest.map(|(guess, _)| guess))
    }

    /// Searches on from the `best` settings, which miss the wait with this guess.
    fn add_condition(&mut self, guess: Guess, best: &Rc<Ranked>, cheapest: &Ranked) -> Rc<Ranked> {
        if self.is_met_today() {
            self.conditions.push(Condition::strict(guess));
            if self.is_kept(best) {
                return best.clone();
            }

            let better = self.improve(&best.candidate.set);
            return self.if_worth(better);
        }

        if self.meets_reserve(best) {
            self.conditions.push(Condition::strict(guess));
            self.cost_max = CAUTION_TIMES * cheapest.cost.total;
            let better = self.improve(&best.candidate.set);

            let is_affordable = better.cost.total <= self.cost_max;
            self.cost_max = f64::INFINITY;
            if is_affordable
                && self.meets_reserve(&better)
                && self.fulfils_conditions(&better.candidate)
            {
                return better;
            }
            self.conditions.pop();
        }

        self.conditions.push(Condition {
            guess,
            must_meet_wait: false,
        });
        if self.fulfils_conditions(&best.candidate) {
            return best.clone();
        }

        let better = self.improve(&best.candidate.set);
        self.if_worth(better)
    }

    /// Today's settings, the advice, and some others for which none is both cheaper and faster. The cheapest is first.
    pub(crate) fn tradeoffs(&self, advice: &Candidate) -> Vec<Candidate> {
        let load = Load::Jobs(JobLoad::Given(self.queue.reserved_wait()));
        let mut all: Vec<_> = self
            .tried
            .iter()
            .map(|ranked| {
                (
                    &ranked.candidate,
                    self.case.evaluator.run(&ranked.candidate, load),
                )
            })
            .collect();
        all.sort_by_key(|(_, measured)| measured.usage.pod_seconds);

        let mut fewest = 100.0;
        let mut front = all.clone();
        front.retain(|(_, measured)| {
            let late = late_percent(&measured.usage);
            let is_better = late < FAR_FEWER * fewest && fewest > 0.1;
            fewest = if is_better { late } else { fewest };
            is_better
        });

        let shown = front.iter().step_by(front.len().div_ceil(TRADEOFFS).max(1));
        let shown: Vec<_> = shown
            .map(|(candidate, _)| *candidate)
            .chain([advice, &self.case.unchanged])
            .collect();
        all.into_iter()
            .map(|(candidate, _)| candidate)
            .filter(|candidate| shown.contains(candidate))
            .cloned()
            .collect()
    }

    /// Tries targets with these settings, until the highest that meets the wait is known. It begins with their own.
    fn fit_target(&mut self, set: &Fields, target: &FieldValues) {
        let Some(first) = position(set, target) else {
            self.attempt(set.clone());
            return;
        };

        // All targets below `low` meet the wait, and none from `high` on does.
        let mut low = 0;
        let mut high = target.values.len();
        let mut next = first;
        let mut stride = 1;
        let mut cost_to_beat = self.cost_to_beat();

        while low < high {
            let Some(tried) = self.attempt(with(set, target, &target.values[next])) else {
                return;
            };

            // Only settings that can become the advice are worth the runs with the guesses.
            let is_too_costly = tried.cost.total > cost_to_beat;
            if self.meets_reserve(&tried)
                && (is_too_costly || self.fulfils_conditions(&tried.candidate))
            {
                cost_to_beat = cost_to_beat.min(tried.cost.total);
                low = next + 1;
                next = (next + stride).min(low.midpoint(high));
            } else if tried.cost.pods > cost_to_beat {
                // A lower target would cost even more.
                return;
            } else {
                high = next;
                next = next.saturating_sub(stride).max(low.midpoint(high));
            }
            stride *= 2;
        }
    }

    /// Once the pods are always busy, a higher target saves nothing, and only lets jobs wait.
    fn lower_target(&mut self, target: &FieldValues) {
        let best = self.best().candidate.set.clone();
        let lower = &target.values[..position(&best, target).unwrap_or(0)];

        for value in lower.iter().rev() {
            let set = with(&best, target, value);
            self.attempt(set.clone());
            if self.best().candidate.set != set {
                break;
            }
        }
        self.attempt(with(&best, target, &Value::Null));
    }

    /// `None` if the settings are invalid, or if no candidate is left.
    fn attempt(&mut self, set: Fields) -> Option<Rc<Ranked>> {
        if let Some(known) = self.find(&set) {
            return Some(known.clone());
        }

        let spec = self.case.hpa_with(&set).spec;
        let is_invalid = set.contains_key(MINIMUM) && spec.min_replicas > Some(spec.max_replicas);
        if is_invalid || self.tried() >= self.budget.candidates {
            return None;
        }

        self.tried
            .push(Ranked::new(self.case, self.case.candidate(set)));
        if !(self.budget.go_on)(self.tried.len() - 1) {
            self.budget.candidates = 0;
        }
        self.tried.last().cloned()
    }

    fn find(&self, set: &Fields) -> Option<&Rc<Ranked>> {
        self.tried
            .iter()
            .find(|ranked| ranked.candidate.set == *set)
    }

    fn is_kept(&self, ranked: &Ranked) -> bool {
        ranked.candidate == self.kept.candidate
    }

    /// Today's settings need no reserve: they are only changed if they miss the whole wait, or for a saving.
    fn is_met_today(&self) -> bool {
        late_percent(self.case.today()) <= LATE_PERCENT_MAX
    }

    fn meets_reserve(&self, ranked: &Ranked) -> bool {
        self.is_kept(ranked) && self.is_met_today()
            || ranked.cost.late_percent <= LATE_PERCENT_AIMED && ranked.is_accepted
    }

    fn fulfils_conditions(&self, candidate: &Candidate) -> bool {
        let case = self.case;

        // The newest condition fails most often.
        self.conditions.iter().rev().all(
            |Condition {
                 guess,
                 must_meet_wait,
             }| {
                if *must_meet_wait {
                    meets_wait_if(case, candidate, *guess)
                } else {
                    Change {
                        guesses: &[*guess],
                        ..Change::step(case, &case.unchanged, candidate)
                    }
                    .is_accepted()
                }
            },
        )
    }

    /// Whether settings with a `lower` maximum do what the `best` ones do with the given load.
    fn is_as_good(&self, lower: &Candidate, best: &Ranked) -> bool {
        let lower = Ranked::new(self.case, lower.clone());
        let is_as_fast = lower.cost.late_percent
            <= LATE_PERCENT_AIMED.max(best.cost.late_percent + SAME_LATE_PERCENT);

        is_as_fast
            && (self.is_kept(best)
                || lower.is_accepted && self.fulfils_conditions(&lower.candidate))
    }

    /// Of the settings that fulfil the conditions, the best that meets the wait, or else the one with the fewest late jobs.
    fn best(&self) -> Rc<Ranked> {
        let missed = |ranked: &Ranked| {
            if self.meets_reserve(ranked) {
                0
            } else {
                integer(ranked.cost.late_percent.round()).max(1)
            }
        };

        let with_maximum = self
            .tried
            .iter()
            .filter(|ranked| ranked.candidate.maximum() == self.kept.candidate.maximum());
        let mut all: Vec<_> = with_maximum
            .map(|ranked| (missed(ranked), ranked))
            .collect();
        all.sort_by(|one, other| {
            one.0
                .cmp(&other.0)
                .then(one.1.cost.total.total_cmp(&other.1.cost.total))
        });

        let best = all.into_iter().map(|(_, ranked)| ranked).find(|ranked| {
            let is_of_interest = self.cost_max.is_infinite()
                || self.meets_reserve(ranked) && ranked.cost.total <= self.cost_max;
            self.is_kept(ranked)
                || is_of_interest
                    && ranked.is_accepted
                    && self.fulfils_conditions(&ranked.candidate)
        });
        best.unwrap_or(&self.kept).clone()
    }

    /// Settings with a higher cost can't become the advice.
    fn cost_to_beat(&self) -> f64 {
        let best = self.best();
        if self.meets_reserve(&best) {
            best.cost.total.min(self.cost_max)
        } else {
            self.cost_max
        }
    }

    /// These settings if they are clearly better than the kept ones, and else those.
    fn if_worth(&self, best: Rc<Ranked>) -> Rc<Ranked> {
        let late = |ranked: &Ranked| late_percent(&self.case.compared_usage(&ranked.candidate));
        let is_worth = if self.is_met_today() {
            best.cost.pods <= (1.0 - WORTH) * self.kept.cost.pods
        } else {
            self.meets_reserve(&best)
                || late(&best) <= LATE_PERCENT_MAX.max(FAR_FEWER * late(&self.kept))
        };

        if is_worth { best } else { self.kept.clone() }
    }
}

impl Ranked {
    fn new(case: &Case, candidate: Candidate) -> Rc<Self> {
        Rc::new(Self {
            cost: case.cost_on(&candidate, Sample::Chosen),
            is_accepted: Change {
                guesses: &[],
                ..Change::step(case, &case.unchanged, &candidate)
            }
            .is_accepted(),
            candidate,
        })
    }
}

impl Condition {
    const fn strict(guess: Guess) -> Self {
        Self {
            guess,
            must_meet_wait: true,
        }
    }
}

/// The settings with another value of one field. Null is today's value.
fn with(set: &Fields, choice: &FieldValues, value: &Value) -> Fields {
    let mut set = set.clone();
    if value.is_null() {
        set.remove(&choice.field);
    } else {
        set.insert(choice.field.clone(), value.clone());
    }
    set
}

/// The index of the value that these settings have.
fn position(set: &Fields, choice: &FieldValues) -> Option<usize> {
    let own = set.get(&choice.field).unwrap_or(&Value::Null);
    choice.values.iter().position(|value| value == own)
}
