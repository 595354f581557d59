//! Finds the cheapest settings that meet the wait with a reserve. It changes one field at a time, and fits the target to each value: a
//! higher target is cheaper, and lets more jobs wait.
//!
//! The best settings then run with each guess. If one makes them miss the wait, the search goes on with that guess as a condition.

use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::waits::LATE_PERCENT_MAX;
use flyball_sim::number::{float, integer, signed};
use serde_json::Value;

use super::choices::{Choice, Choices};
use super::facts::Guess;
use super::runs::Runs;
use super::text::late_percent;
use crate::study::score::WORTH;
use crate::study::{Fields, MINIMUM};

/// New settings may have this percentage of late jobs. The rest up to 5% is for the luck of another day.
const LATE_PERCENT_AIMED: f64 = 3.5;

/// Between settings that meet the wait, a changed field weighs as much as this part of the cost...
const FIELD_WEIGHT: f64 = 0.015;
/// ...and a percent of late jobs as this part.
const LATE_WEIGHT: f64 = 0.004;

/// Settings that miss the wait are only advised if they leave at most this part of today's late jobs.
const FAR_FEWER: f64 = 0.67;

/// The factor by which the overload of other metrics may grow.
const CHANCE: f64 = 1.05;

/// If today's settings miss the wait, the advice may cost this many times as much in order to meet it with the guesses, too.
const CAUTION_TIMES: f64 = 1.2;

/// How often each field is tried at most.
const ROUNDS: usize = 2;

/// The number of trade-offs, in addition to today's settings and the advice.
const TRADEOFFS: usize = 5;

pub(super) struct Search<'s> {
    runs: Runs<'s>,
    choices: &'s Choices,
    /// Today's settings are first. **Bound:** the number of candidates.
    tried: Vec<Tried>,
    /// Today's settings with an ample maximum. All others are compared with them, and have that maximum.
    kept: Tried,
    conditions: Vec<Condition>,
    /// The percentage of late jobs of some settings with a guess. **Bound:** the candidates times the guesses.
    guessed: Vec<(Fields, Guess, f64)>,
    /// Settings with a higher score are of no interest.
    score_max: f64,
    candidates: usize,
    go_on: &'s mut dyn FnMut(usize) -> bool,
}

#[derive(Clone)]
struct Tried {
    set: Fields,
    /// The results with the given load and the reserved wait.
    given: Usage,
    /// The higher percentage of late jobs: that of the given load, or that of the redrawn ones.
    late_percent: f64,
    /// Those of all loads.
    pod_seconds: f64,
}

/// A guess with which settings must meet the wait.
#[derive(Clone, Copy)]
struct Condition {
    guess: Guess,
    /// Whether that only holds for settings that take capacity away. The others must then be no worse than today's.
    is_only_for_savings: bool,
}

/// The result of a search.
pub(super) struct Advice {
    /// Empty if today's settings should be kept.
    pub set: Fields,
    /// The guess that rules out clearly cheaper settings.
    pub limited_by: Option<Guess>,
}

impl<'s> Search<'s> {
    pub(super) fn new(
        runs: Runs<'s>,
        choices: &'s Choices,
        candidates: usize,
        go_on: &'s mut dyn FnMut(usize) -> bool,
    ) -> Self {
        let mut tried = vec![Tried::of(runs, Fields::new())];
        let ample = runs.ample_maximum();
        if !ample.is_empty() {
            tried.push(Tried::of(runs, ample));
        }

        Self {
            runs,
            choices,
            kept: tried[tried.len() - 1].clone(),
            tried,
            conditions: Vec::new(),
            guessed: Vec::new(),
            score_max: f64::INFINITY,
            candidates,
            go_on,
        }
    }

    /// The number of other settings that were simulated.
    pub(super) const fn tried(&self) -> usize {
        self.tried.len() - 1
    }

    pub(super) fn run(&mut self) -> Advice {
        let mut best = self.kept.clone();
        for _ in 0..ROUNDS {
            let before = best.set;
            best = self.improve(&before);
            if best.set == before {
                break;
            }
        }

        let cheapest = self.if_worth(best);
        let (best, limited_by) = self.with_guesses(&cheapest);
        let is_clearly_cheaper = cheapest.pod_seconds <= (1.0 - WORTH) * best.pod_seconds;

        let runs = self.runs;
        let set = runs.lower_maximum(best.set.clone(), |lower| {
            let lower = Tried::of(runs, lower.clone());
            self.is_as_good(&lower, &best)
        });
        if !self.tried.iter().any(|it| it.set == set) {
            self.tried.push(Tried::of(runs, set.clone()));
        }

        Advice {
            set,
            limited_by: limited_by.filter(|_| is_clearly_cheaper),
        }
    }

    /// Tries each value of each field once, beginning with these settings. Returns the best of all so far.
    fn improve(&mut self, first: &Fields) -> Tried {
        let Choices { target, others } = self.choices;
        self.fit_target(first, target);

        for choice in others {
            let best = self.best();
            let has_progress = best.set != self.kept.set
                && (self.conditions.is_empty() || self.meets_reserve(&best));
            let base = if has_progress { &best.set } else { first };

            for value in choice.values.iter().chain([&Value::Null]) {
                self.fit_target(&with(base, choice, value), target);
            }
        }

        self.lower_target(target);
        self.best()
    }

    /// The best settings that no guess speaks against, and the guess that has added most to the cost of the `cheapest` ones.
    fn with_guesses(&mut self, cheapest: &Tried) -> (Tried, Option<Guess>) {
        let mut open = self.runs.queue.guesses.clone();
        let mut best = cheapest.clone();
        let mut limits = Vec::new();

        while let Some(at) = open.iter().position(|it| !self.is_met_with(&best, *it)) {
            let guess = open.remove(at);
            let before = best;

            best = self.add_condition(guess, &before, cheapest);
            limits.push((guess, best.pod_seconds - before.pod_seconds));
        }

        self.conditions
            .extend(open.into_iter().map(Condition::for_all));
        let costliest = limits
            .into_iter()
            .max_by(|one, other| one.1.total_cmp(&other.1));
        (best, costliest.map(|(guess, _)| guess))
    }

    /// Searches on from the `best` settings, which miss the wait with this guess.
    fn add_condition(&mut self, guess: Guess, best: &Tried, cheapest: &Tried) -> Tried {
        if self.is_met_today() {
            self.conditions.push(Condition::for_all(guess));
            if best.set == self.kept.set {
                return best.clone();
            }

            let better = self.improve(&best.set);
            return self.if_worth(better);
        }

        if self.meets_reserve(best) {
            self.conditions.push(Condition::for_all(guess));
            self.score_max = CAUTION_TIMES * self.score(cheapest);
            let better = self.improve(&best.set);

            let is_affordable = self.score(&better) <= self.score_max;
            self.score_max = f64::INFINITY;
            if is_affordable && self.meets_reserve(&better) && self.fulfils_conditions(&better) {
                return better;
            }
            self.conditions.pop();
        }

        self.conditions.push(Condition {
            guess,
            is_only_for_savings: true,
        });
        if self.fulfils_conditions(best) {
            return best.clone();
        }

        let better = self.improve(&best.set);
        self.if_worth(better)
    }

    /// Today's settings, the advice, and some others for which none is both cheaper and faster. The cheapest is first.
    pub(super) fn tradeoffs(&self, advice: &Fields) -> Vec<Fields> {
        let mut all: Vec<_> = self.tried.iter().collect();
        all.sort_by_key(|it| it.given.pod_seconds);

        let mut fewest = 100.0;
        let mut front = all.clone();
        front.retain(|it| {
            let late = late_percent(&it.given);
            let is_better = late < FAR_FEWER * fewest && fewest > 0.1;
            fewest = if is_better { late } else { fewest };
            is_better
        });

        let shown: Vec<_> = front
            .iter()
            .step_by(front.len().div_ceil(TRADEOFFS).max(1))
            .collect();
        let is_shown =
            |set: &Fields| set.is_empty() || set == advice || shown.iter().any(|it| it.set == *set);
        all.into_iter()
            .map(|it| it.set.clone())
            .filter(is_shown)
            .collect()
    }

    /// Tries targets with these settings, until the highest that meets the wait is known. It begins with their own.
    fn fit_target(&mut self, set: &Fields, target: &Choice) {
        let Some(first) = position(set, target) else {
            self.attempt(set.clone());
            return;
        };

        // All targets below `low` meet the wait, and none from `high` on does.
        let mut low = 0;
        let mut high = target.values.len();
        let mut next = first;
        let mut stride = 1;
        let mut score_to_beat = self.score_to_beat();

        while low < high {
            let Some(tried) = self.attempt(with(set, target, &target.values[next])) else {
                return;
            };

            // Only settings that can become the advice are worth the runs with the guesses.
            let is_too_costly = self.score(&tried) > score_to_beat;
            if self.meets_reserve(&tried) && (is_too_costly || self.fulfils_conditions(&tried)) {
                score_to_beat = score_to_beat.min(self.score(&tried));
                low = next + 1;
                next = (next + stride).min(low.midpoint(high));
            } else if tried.pod_seconds > score_to_beat {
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
    fn lower_target(&mut self, target: &Choice) {
        let best = self.best().set;
        let lower = &target.values[..position(&best, target).unwrap_or(0)];

        for value in lower.iter().rev() {
            let set = with(&best, target, value);
            self.attempt(set.clone());
            if self.best().set != set {
                break;
            }
        }
        self.attempt(with(&best, target, &Value::Null));
    }

    /// `None` if the settings are invalid, or if no candidate is left.
    fn attempt(&mut self, set: Fields) -> Option<Tried> {
        if let Some(known) = self.tried.iter().find(|it| it.set == set) {
            return Some(known.clone());
        }

        let spec = self.runs.study.with(&set).spec;
        let is_invalid = set.contains_key(MINIMUM) && spec.min_replicas > Some(spec.max_replicas);
        if is_invalid || self.tried() >= self.candidates {
            return None;
        }

        self.tried.push(Tried::of(self.runs, set));
        if !(self.go_on)(self.tried.len() - 1) {
            self.candidates = 0;
        }
        self.tried.last().cloned()
    }

    fn today(&self) -> &Tried {
        &self.tried[0]
    }

    /// Today's settings need no reserve: they are only changed if they miss the whole wait, or for a saving.
    fn is_met_today(&self) -> bool {
        late_percent(self.runs.study.today()) <= LATE_PERCENT_MAX
    }

    fn meets_reserve(&self, it: &Tried) -> bool {
        let is_kept = it.set == self.kept.set && self.is_met_today();
        is_kept || it.late_percent <= LATE_PERCENT_AIMED && self.is_harmless(it)
    }

    /// Whether the other metrics are not more overloaded than today, and nothing is saved on a load that may be too low.
    fn is_harmless(&self, it: &Tried) -> bool {
        let today = self.today();
        let may_cost_less = self.runs.study.goal.may_save || it.pod_seconds >= today.pod_seconds;

        may_cost_less && it.given.missing_pod_seconds <= CHANCE * today.given.missing_pod_seconds
    }

    fn late_percent_with(&mut self, set: &Fields, guess: Guess) -> f64 {
        let mut known = self.guessed.iter();
        if let Some((.., late)) = known.find(|it| it.1 == guess && it.0 == *set) {
            return *late;
        }

        let late = self.runs.late_percent_if(set, guess);
        self.guessed.push((set.clone(), guess, late));
        late
    }

    fn is_met_with(&mut self, it: &Tried, guess: Guess) -> bool {
        self.late_percent_with(&it.set, guess) <= LATE_PERCENT_AIMED
    }

    fn fulfils_conditions(&mut self, it: &Tried) -> bool {
        // The newest condition fails most often.
        (0..self.conditions.len()).rev().all(|at| {
            let condition = self.conditions[at];
            let is_excused = condition.is_only_for_savings && !self.takes_capacity(it);

            self.is_met_with(it, condition.guess)
                || is_excused && self.is_no_worse_than_today(it, condition.guess)
        })
    }

    fn is_no_worse_than_today(&mut self, it: &Tried, guess: Guess) -> bool {
        self.late_percent_with(&it.set, guess) <= self.late_percent_with(&Fields::new(), guess)
    }

    /// Whether settings cost less than today's, or have a higher target.
    fn takes_capacity(&self, it: &Tried) -> bool {
        let target = &self.choices.target;
        let has_higher_target = position(&it.set, target) > position(&Fields::new(), target);

        has_higher_target || it.pod_seconds < self.today().pod_seconds
    }

    /// Whether settings with a `lower` maximum do what the `best` ones do with the given load.
    fn is_as_good(&mut self, lower: &Tried, best: &Tried) -> bool {
        let is_as_fast = lower.late_percent <= LATE_PERCENT_AIMED.max(best.late_percent + 0.5);
        is_as_fast && (best.set == self.kept.set || self.fulfils_conditions(lower))
    }

    /// Lower is better.
    fn score(&self, it: &Tried) -> f64 {
        let fields = it.set.len().saturating_sub(self.kept.set.len());
        let weights = FIELD_WEIGHT * float(signed(fields)) + LATE_WEIGHT * it.late_percent;

        it.pod_seconds * (1.0 + weights)
    }

    /// Of the settings that fulfil the conditions, the best that meets the wait, or else the one with the fewest late jobs.
    fn best(&mut self) -> Tried {
        let rank = |it: &Tried| {
            let missed = if self.meets_reserve(it) {
                0
            } else {
                integer(it.late_percent.round()).max(1)
            };
            (missed, self.score(it))
        };

        let has_maximum = |it: &Tried| self.kept.set.keys().all(|key| it.set.contains_key(key));
        let mut ranked: Vec<_> = (0..self.tried.len()).collect();
        ranked.retain(|at| has_maximum(&self.tried[*at]));
        ranked.sort_by(|one, other| {
            let [one, other] = [one, other].map(|at| rank(&self.tried[*at]));
            one.0.cmp(&other.0).then(one.1.total_cmp(&other.1))
        });

        for at in ranked {
            let it = self.tried[at].clone();
            let is_of_interest = self.score_max.is_infinite()
                || self.meets_reserve(&it) && self.score(&it) <= self.score_max;

            if it.set == self.kept.set
                || is_of_interest && self.is_harmless(&it) && self.fulfils_conditions(&it)
            {
                return it;
            }
        }
        self.kept.clone()
    }

    /// Settings with a higher score can't become the advice.
    fn score_to_beat(&mut self) -> f64 {
        let best = self.best();

        if self.meets_reserve(&best) {
            self.score(&best).min(self.score_max)
        } else {
            self.score_max
        }
    }

    /// These settings if they are clearly better than the kept ones, and else those.
    fn if_worth(&self, best: Tried) -> Tried {
        let is_worth = if self.is_met_today() {
            best.pod_seconds <= (1.0 - WORTH) * self.kept.pod_seconds
        } else {
            let wait = self.runs.queue.wait();
            let late = |it: &Tried| late_percent(&self.runs.given(&it.set, wait));

            self.meets_reserve(&best)
                || late(&best) <= LATE_PERCENT_MAX.max(FAR_FEWER * late(&self.kept))
        };

        if is_worth { best } else { self.kept.clone() }
    }
}

impl Tried {
    fn of(runs: Runs<'_>, set: Fields) -> Self {
        let wait = runs.queue.reserved_wait();
        let given = runs.given(&set, wait);
        let redrawn = runs.redrawn(&set, wait);

        Self {
            set,
            late_percent: late_percent(&given).max(late_percent(&redrawn)),
            pod_seconds: float(given.pod_seconds + redrawn.pod_seconds),
            given,
        }
    }
}

impl Condition {
    const fn for_all(guess: Guess) -> Self {
        Self {
            guess,
            is_only_for_savings: false,
        }
    }
}

/// The settings with another value of one field. Null is today's value.
fn with(set: &Fields, choice: &Choice, value: &Value) -> Fields {
    let mut set = set.clone();
    if value.is_null() {
        set.remove(&choice.field);
    } else {
        set.insert(choice.field.clone(), value.clone());
    }
    set
}

/// The index of the value that these settings have.
fn position(set: &Fields, choice: &Choice) -> Option<usize> {
    let own = set.get(&choice.field).unwrap_or(&Value::Null);
    choice.values.iter().position(|value| value == own)
}
