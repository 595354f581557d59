//! The search. Each value of the target is an island, on which the search continues from good
//! settings with one change, and later with two. Islands don't depend on each other, so they can
//! run on any number of threads or machines.
//!
//! **Bound:** after the runs of `--runs`, it ends with the best settings so far. It needs ten bytes for each setting.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicUsize, Ordering};

use flyball_scenario::part::Part;
use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};

use super::days::Days;
use super::found::{Found, Header, Point};
use super::front::Front;
use super::problem::Problem;
use super::score::Score;
use crate::knob::{KNOBS, Setting};

/// Searches for the front with at most `runs` simulations in all parts together. `ran` counts the
/// finished ones.
pub fn search(problem: &Problem, part: Part, runs: usize, ran: &AtomicUsize) -> Found {
    let today = problem.score(&Setting::default());
    let header = Header::new(problem, part, runs, today);
    let targets = problem.knobs[0].choices();
    let settings = runs / problem.days() / targets.len();
    let targets_of_part = targets.filter(|target| part.has((*target).into()));
    let islands: Vec<_> = targets_of_part
        .collect::<Vec<_>>()
        .into_par_iter()
        .map(|target| Island::new(problem, settings, ran).walk(target))
        .collect();
    let points = islands
        .into_iter()
        .flatten()
        .map(|(score, (_, setting))| Point {
            set: problem.fields(&setting),
            score,
        });
    Found::of(header, points)
}

/// The order of settings with equal results: fewer changes first.
type Key = (usize, Setting);

fn key(setting: Setting) -> Key {
    let changes = setting.iter().filter(|choice| **choice != 0).count();
    (changes, setting)
}

struct Island<'p> {
    problem: &'p Problem,
    days: Days,
    /// Days with a slightly different load.
    other_days: Days,
    ran: &'p AtomicUsize,
    /// The number of settings that may still be tried.
    left: usize,
    seen: BTreeSet<Setting>,
    front: Front<Key>,
    /// The settings from which all single changes, and all pairs of changes, have been tried.
    expanded: [BTreeSet<Setting>; 2],
}

impl<'p> Island<'p> {
    fn new(problem: &'p Problem, settings: usize, ran: &'p AtomicUsize) -> Self {
        Self {
            problem,
            days: problem.own_days(),
            other_days: problem.other_days(),
            ran,
            left: settings.max(1),
            seen: BTreeSet::new(),
            front: Front::default(),
            expanded: Default::default(),
        }
    }

    fn walk(mut self, target: u8) -> Vec<(Score, Key)> {
        let mut start = Setting::default();
        start[0] = target;
        self.attempt(start);
        // The first setting may exceed the highest allowed load, although settings close to it
        // don't. So it is used even if it is not on the front.
        self.expanded[0].insert(start);
        self.changes(start, |island, changed, _| island.attempt(changed));
        while self.left > 0 {
            if let Some(setting) = self.next(0) {
                self.changes(setting, |island, changed, _| island.attempt(changed));
            } else if let Some(setting) = self.next(1) {
                self.changes(setting, |island, changed, knob| {
                    island.changes_from(knob + 1, changed, |island, changed, _| {
                        island.attempt(changed);
                    });
                });
            } else {
                break;
            }
        }
        self.simplify();
        self.front.into_points()
    }

    /// The setting from which to continue: one on the front that has not been used yet. The one
    /// with the largest gap between its neighbours is chosen, because better settings are most
    /// likely there.
    fn next(&mut self, reach: usize) -> Option<Setting> {
        let points = self.front.points();
        let gap = |index: usize| {
            let before = points[index.saturating_sub(1)].0;
            let after = points[(index + 1).min(points.len() - 1)].0;
            let cost = after.cost() - before.cost();
            let pain = before.pain - after.pain;
            i128::from(cost) * i128::from(pain)
        };
        let open = (0..points.len()).filter(|index| {
            let (_, (_, setting)) = &points[*index];
            !self.expanded[reach].contains(setting)
        });
        let (_, (_, setting)) = points[open.max_by_key(|index| gap(*index))?];
        self.expanded[reach].insert(setting);
        Some(setting)
    }

    /// Visits every setting that differs in one knob. The target stays the same.
    fn changes(&mut self, setting: Setting, visit: impl Fn(&mut Self, Setting, usize)) {
        self.changes_from(1, setting, visit);
    }

    fn changes_from(
        &mut self,
        first: usize,
        setting: Setting,
        visit: impl Fn(&mut Self, Setting, usize),
    ) {
        for knob in first..KNOBS {
            for choice in self.problem.knobs[knob].choices() {
                let mut changed = setting;
                changed[knob] = choice;
                if changed != setting {
                    visit(self, changed, knob);
                }
            }
        }
    }

    fn attempt(&mut self, setting: Setting) {
        if self.left == 0 || !self.seen.insert(setting) {
            return;
        }
        self.left -= 1;
        let score = self.days.score(&self.problem.with(&setting));
        self.ran.fetch_add(self.problem.days(), Ordering::Relaxed);
        if score.peak_percent <= self.problem.peak_percent
            && self.front.can_add(&score)
            && self
                .problem
                .is_steady(&mut self.other_days, &setting, &score)
        {
            self.front.add(score, key(setting));
        }
    }

    /// Removes changes that have no effect. This takes a few more runs for each setting of the
    /// front.
    fn simplify(&mut self) {
        let mut simplified = BTreeSet::new();
        loop {
            let mut points = self.front.points().iter().map(|(_, (_, setting))| *setting);
            let Some(setting) = points.find(|setting| !simplified.contains(setting)) else {
                return;
            };
            simplified.insert(setting);
            for knob in (0..KNOBS).filter(|knob| setting[*knob] != 0) {
                let mut simpler = setting;
                simpler[knob] = 0;
                self.left = 1;
                self.attempt(simpler);
            }
        }
    }
}
