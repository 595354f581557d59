//! The search for settings: it adds the field that lowers the cost most, until none is worth a change.

pub(crate) mod values;

use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};

use super::Budget;
use crate::candidate::{Candidate, MAXIMUM};
use crate::case::Case;
use crate::cost::{Sample, WORTH};
use crate::rules::change::Change;

/// A milder change is preferred if its cost is at most this many times the best.
const AS_GOOD: f64 = 1.01;

/// The number of settings after which the caller is asked whether to go on.
const BATCH: usize = 8;

pub(crate) struct SettingsSearch<'s> {
    case: &'s Case,
    /// Today's settings are first. **Bound:** the number of candidates, and a few for each field of the advice.
    pub tried: Vec<Candidate>,
    budget: Budget<'s>,
}

impl<'s> SettingsSearch<'s> {
    pub(crate) fn new(case: &'s Case, budget: Budget<'s>) -> Self {
        let mut tried = vec![case.unchanged.clone(), case.baseline().clone()];
        tried.dedup();
        Self {
            case,
            tried,
            budget,
        }
    }

    /// Returns the best settings that the rules accept. It ends, because each round lowers the cost by 3%.
    pub(crate) fn run(&mut self) -> Candidate {
        let case = self.case;
        let mut current = case.baseline().clone();

        loop {
            let mut open = case.steps(&current);
            open.retain(|step| Change::step(case, &current, step).bar().is_none());
            self.attempt(&open);
            open.retain(|step| self.tried.contains(step));

            match self.best(&open, &current) {
                Some(better) => current = better.clone(),
                None => return current,
            }
        }
    }

    /// Those of the `steps` from the advice that the budget lets run. This also tries the barred ones, which become trade-offs.
    pub(crate) fn neighbours(
        &mut self,
        advice: &Candidate,
        mut steps: Vec<Candidate>,
    ) -> Vec<Candidate> {
        let mut barred = steps.clone();
        barred.retain(|step| Change::step(self.case, advice, step).bar().is_some());
        self.attempt(&barred);

        // The first is the likeliest alternative, so it is tried with any budget.
        if let Some(first) = barred.first().filter(|first| !self.tried.contains(first)) {
            self.tried.push(first.clone());
        }

        steps.retain(|step| self.tried.contains(step));
        steps
    }

    /// The mildest accepted step that is about as good as any other on the load for choosing. Rules can need further replays, so the
    /// cheapest steps are judged first.
    fn best<'c>(&self, steps: &'c [Candidate], current: &Candidate) -> Option<&'c Candidate> {
        let cost = |step: &Candidate| self.case.cost_on(step, Sample::Chosen).total;
        let mut ranked: Vec<_> = steps.iter().map(|step| (cost(step), step)).collect();
        ranked.sort_by(|one, other| one.0.total_cmp(&other.0));

        let (lowest, _) = ranked
            .into_iter()
            .find(|(_, step)| self.is_accepted(step, current))?;
        steps.iter().find(|step| {
            (lowest..=AS_GOOD * lowest).contains(&cost(step)) && self.is_accepted(step, current)
        })
    }

    fn is_accepted(&self, step: &Candidate, current: &Candidate) -> bool {
        let case = self.case;
        if case.cost(step).gain_over(case.cost(current)) < WORTH {
            return false;
        }
        if Change::step(case, current, step).is_accepted() {
            return true;
        }

        // A later field can make an earlier one too strong, as a faster scale-up does with a low target. A milder value has more
        // overload than that one, so it only has to pass the rules for a new field.
        let mut fields = current.set.iter();
        let revised =
            fields.find(|(field, value)| *field != MAXIMUM && step.set.get(*field) != Some(value));
        let Some((field, _)) = revised else {
            return false;
        };

        let mut before = step.set.clone();
        if before.remove(field).is_none() {
            before.clone_from(&case.baseline().set);
        }
        Change::step(case, &case.candidate(before), step).is_accepted()
    }

    /// Runs the settings that are new, as far as the budget allows.
    fn attempt(&mut self, steps: &[Candidate]) {
        let mut new = Vec::new();
        for step in steps {
            if !self.tried.contains(step) && !new.contains(step) {
                new.push(step.clone());
            }
        }

        let case = self.case;
        for batch in new.chunks(BATCH) {
            let left = self.budget.candidates.saturating_sub(self.tried.len() - 1);
            let batch = &batch[..batch.len().min(left)];
            if batch.is_empty() {
                return;
            }

            batch.into_par_iter().for_each(|step| {
                case.cost_on(step, Sample::Chosen);
            });
            self.tried.extend_from_slice(batch);

            if !(self.budget.go_on)(self.tried.len() - 1) {
                self.budget.candidates = 0;
            }
        }
    }
}
