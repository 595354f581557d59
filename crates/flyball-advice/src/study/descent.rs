//! The search of a study: it adds the field that lowers the score most, until none is worth a change.

use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};

use super::score::WORTH;
use super::{Fields, MAXIMUM, Study, Tested};

/// A milder change is preferred if its score is at most this many times the best.
const AS_GOOD: f64 = 1.01;

/// The number of settings after which the caller is asked whether to go on.
const BATCH: usize = 8;

pub(super) struct Descent<'s> {
    study: &'s Study,
    /// Today's settings are first. **Bound:** the number of candidates, and a few for each field of the advice.
    pub tried: Vec<Tested>,
    candidates: usize,
    go_on: &'s mut dyn FnMut(usize) -> bool,
}

impl<'s> Descent<'s> {
    pub(super) fn new(
        study: &'s Study,
        candidates: usize,
        go_on: &'s mut dyn FnMut(usize) -> bool,
    ) -> Self {
        let mut tried = vec![study.today.clone(), study.baseline.clone()];
        tried.dedup_by(|one, other| one.set == other.set);

        Self {
            study,
            tried,
            candidates,
            go_on,
        }
    }

    /// Returns the advice, and the settings that differ from it in one field. It ends, because each round lowers the score by 3%.
    pub(super) fn run(&mut self) -> (Tested, Vec<Fields>) {
        let study = self.study;
        let mut current = study.baseline.clone();

        loop {
            let steps = study.steps(&current);
            let is_open = |step: &&Fields| study.bar(step, &current.set).is_none();
            let open: Vec<_> = steps.iter().filter(is_open).collect();
            self.attempt(&open);

            match self.best(&open, &current) {
                Some(better) => current = better,
                None => return (current, steps),
            }
        }
    }

    /// The results of the `steps` from the advice. This tries the barred ones, which become trade-offs.
    pub(super) fn neighbours(&mut self, advice: &Tested, steps: &[Fields]) -> Vec<Tested> {
        let is_barred = |step: &&Fields| self.study.bar(step, &advice.set).is_some();
        let barred: Vec<_> = steps.iter().filter(is_barred).collect();
        self.attempt(&barred);

        // The first is the likeliest alternative, so it is tried with any budget.
        if let Some(first) = barred.first() {
            self.tested(first);
        }

        steps
            .iter()
            .filter_map(|step| self.find(step))
            .cloned()
            .collect()
    }

    /// Whether one of the `steps` is worth naming next to the advice. It leaves `tried` as it is, whose order numbers the trade-offs.
    pub(super) fn has_alternative(&mut self, advice: &Tested, steps: &[Fields]) -> bool {
        let mut possible = steps.to_vec();
        possible.retain(|step| self.study.can_be_alternative(step, &advice.set));

        let count = self.tried.len();
        let neighbours = self.neighbours(advice, &possible);
        self.tried.truncate(count);

        self.study.alternative(advice, &neighbours).is_some()
    }

    /// The results of settings, even if the budget is used up.
    pub(super) fn tested(&mut self, set: &Fields) -> Tested {
        if let Some(known) = self.find(set) {
            return known.clone();
        }

        let tested = self.study.test(set.clone());
        self.tried.push(tested.clone());
        tested
    }

    fn find(&self, set: &Fields) -> Option<&Tested> {
        self.tried.iter().find(|known| known.set == *set)
    }

    /// The first step that keeps all limits, and is about as good as any other on the load for choosing.
    fn best(&mut self, steps: &[&Fields], current: &Tested) -> Option<Tested> {
        let study = self.study;

        let mut allowed: Vec<_> = steps
            .iter()
            .filter_map(|it| self.find(it))
            .cloned()
            .collect();
        allowed.retain(|step| self.is_allowed(step, current));

        let score = |step: &Tested| study.score(&step.results.chosen);
        let lowest = allowed.iter().map(score).reduce(f64::min)?;
        allowed.into_iter().find(|it| score(it) <= AS_GOOD * lowest)
    }

    fn is_allowed(&mut self, step: &Tested, current: &Tested) -> bool {
        let study = self.study;
        if study.gain(&step.results.given, &current.results.given) < WORTH {
            return false;
        }
        if study.objection(step, current).is_none() {
            return true;
        }

        // A later field can make an earlier one too strong, as a faster scale-up does with a low target. A milder value has more
        // overload than that one, so it only has to keep the limits of a new field.
        let mut fields = current.set.iter();
        let revised =
            fields.find(|(field, value)| *field != MAXIMUM && step.set.get(*field) != Some(value));
        let Some((field, _)) = revised else {
            return false;
        };

        let mut before = step.set.clone();
        if before.remove(field).is_none() {
            before.clone_from(&study.baseline.set);
        }
        study.objection(step, &self.tested(&before)).is_none()
    }

    /// Runs the settings that are new, as far as the budget allows.
    fn attempt(&mut self, steps: &[&Fields]) {
        let mut new: Vec<&Fields> = Vec::new();
        for step in steps {
            if self.find(step).is_none() && !new.contains(step) {
                new.push(step);
            }
        }

        let study = self.study;
        for batch in new.chunks(BATCH) {
            let left = self.candidates.saturating_sub(self.tried.len() - 1);
            let batch = &batch[..batch.len().min(left)];
            if batch.is_empty() {
                return;
            }

            let tests = batch.into_par_iter().map(|set| study.test((*set).clone()));
            self.tried.extend(tests.collect::<Vec<_>>());

            if !(self.go_on)(self.tried.len() - 1) {
                self.candidates = 0;
            }
        }
    }
}
