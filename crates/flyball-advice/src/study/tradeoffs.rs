//! The settings that are listed alongside the advice, each with the rule that keeps it from being
//! advised.

use flyball_core::policy::{Gate, Profile};
use flyball_sim::figures::usage::Usage;
use flyball_text::screen::duration::duration_in_words;
use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};
use serde::Serialize;
use serde_json::{Value, json};

use super::choices::{amount, with_value};
use super::limits::Rule;
use super::lowest_load::PodsAtLowestLoad;
use super::{Fields, MAXIMUM, MINIMUM, Study, Tested};
use crate::knob::{Part, Way};

/// What is tried against flaps, the mildest first: windows in seconds, and tolerances.
const DOWN_WINDOWS: [i64; 3] = [600, 900, 1800];
const UP_WINDOWS: [i64; 4] = [30, 60, 120, 300];
const UP_TOLERANCES: [f64; 2] = [0.2, 0.3];

/// Settings and their results with the given load.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Tradeoff {
    /// The fields that differ from today's.
    pub set: Fields,
    /// The results.
    pub usage: Usage,
    /// The rule that keeps them from being advised; `None` for today's settings, the advice, and
    /// those that only gain less.
    pub rule: Option<Rule>,
    /// If they scale up more slowly than today's, the seconds by which they do; 0 if they only
    /// delay some scale-ups.
    pub scale_up_delay_seconds: Option<i64>,
    /// Their cost at the lowest load. The key is that of earlier releases.
    #[serde(rename = "pods_before_rise")]
    pub(super) pods_at_lowest_load: PodsAtLowestLoad,
}

impl Tradeoff {
    /// Why they are not advised, in a few words.
    pub fn drawback(&self) -> Option<String> {
        if let Some(seconds @ 1..) = self.scale_up_delay_seconds {
            return Some(format!("scales up {} later", duration_in_words(seconds)));
        }

        if self.usage.waits.is_some_and(|waits| !waits.is_met()) {
            return Some("jobs wait too long".to_owned());
        }

        let rule = self.rule?;
        let cost = match rule {
            Rule::Minimum | Rule::ShortLoad => self.pods_at_lowest_load.difference(),
            _ => None,
        };
        Some(cost.unwrap_or_else(|| rule.words().to_owned()))
    }
}

impl Study {
    /// The trade-offs of settings from another search.
    pub(super) fn measured(&self, sets: Vec<Fields>, advice: &Tested) -> Vec<Tradeoff> {
        let measure = |set: Fields| self.tradeoff(&self.test(set), advice);
        sets.into_par_iter().map(measure).collect()
    }

    /// Today's settings, the advice, the best other minimum, the lowest maximum without overload, and the front of all that were `tried`. The cheapest is first.
    pub(super) fn around(&self, advice: &Tested, tried: &[Tested]) -> Vec<Tradeoff> {
        let mut free = vec![&self.today, advice];
        free.extend(tried.iter().filter(|it| self.kept_path(&it.set).is_none()));

        let score = |it: &Tested| self.score(&it.results.given);
        let minimums = free.iter().filter(|it| it.set.contains_key(MINIMUM));
        let minimum = minimums.min_by(|one, other| score(one).total_cmp(&score(other)));

        let maximum = self.lower_maximum();

        let named = [&self.today, advice]
            .into_iter()
            .chain(minimum.copied())
            .chain(&maximum);
        let mut points = Vec::new();
        for tested in named.chain(front(free.clone())) {
            add(&mut points, self.tradeoff(tested, advice));
        }

        points.sort_by_key(|point| point.usage.pod_seconds);
        points
    }

    /// Today's settings with the lowest maximum that removes their overload, if that is below the advised one.
    pub(super) fn lower_maximum(&self) -> Option<Tested> {
        let advised = amount(self.baseline.set.get(MAXIMUM)?);
        let lowest = self.lowest_sufficient_maximum(&self.today)?;

        (f64::from(lowest) < advised)
            .then(|| self.test([(MAXIMUM.to_owned(), lowest.into())].into()))
    }

    /// The advice with the mildest change that stops two thirds of its flaps: one by a later scale-down and one by a later scale-up,
    /// as far as they exist. The better one is first.
    pub(super) fn calmer(&self, advice: &Tested) -> Vec<Tested> {
        let settings = &self.autoscaler.policy.settings;
        let has_tolerance = self.goal.has_tolerance
            && settings.gates.has(Gate::ConfigurableTolerance)
            && settings.profile != Profile::Upstream132;

        let later_down = DOWN_WINDOWS.map(|it| (Part::Window(Way::Down), json!(it)));
        let mut later_up = Vec::from(UP_WINDOWS.map(|it| (Part::Window(Way::Up), json!(it))));
        if has_tolerance {
            later_up.extend(UP_TOLERANCES.map(|it| (Part::Tolerance(Way::Up), json!(it))));
        }

        let calm = |(part, value): (Part, Value)| {
            let knob = self.knobs.iter().find(|knob| knob.part == part)?;
            let now = advice.set.get(&knob.field).unwrap_or(&knob.today);
            if self.goal.keeps(&knob.field) || amount(&value) <= amount(now) {
                return None;
            }

            let tested = self.test(with_value(&advice.set, knob, value));
            (tested.results.given.flaps * 3 <= advice.results.given.flaps).then_some(tested)
        };

        let mut found = Vec::new();
        found.extend(later_down.into_iter().find_map(calm));
        found.extend(later_up.into_iter().find_map(calm));

        let score = |it: &Tested| self.score(&it.results.given);
        found.sort_by(|one, other| score(one).total_cmp(&score(other)));
        found
    }

    pub(super) fn tradeoff(&self, tested: &Tested, advice: &Tested) -> Tradeoff {
        let set = tested.set.clone();
        let is_named = set.is_empty() || set == advice.set;
        let rule = if is_named {
            None
        } else if set.contains_key(MAXIMUM) && self.with_needed_maximum(set.clone()) != set {
            Some(Rule::AtMaximum)
        } else {
            self.rule_against(tested, advice)
        };

        Tradeoff {
            usage: tested.results.given.clone(),
            rule,
            scale_up_delay_seconds: self.delay(&set),
            pods_at_lowest_load: self.pods_at_lowest_load(&set),
            set,
        }
    }
}

/// Adds a point unless it is there. Returns its index.
pub(super) fn add(points: &mut Vec<Tradeoff>, point: Tradeoff) -> usize {
    let known = points.iter().position(|known| known.set == point.set);
    known.unwrap_or_else(|| {
        points.push(point);
        points.len() - 1
    })
}

/// The settings that no other beats in both cost and overload, the cheapest first. Of equal ones, the first is kept.
fn front(mut all: Vec<&Tested>) -> Vec<&Tested> {
    let cost = |it: &Tested| it.results.given.pod_seconds;
    let overload = |it: &Tested| it.results.given.missing_pod_seconds;

    all.sort_by(|one, other| {
        let by_cost = cost(one).cmp(&cost(other));
        by_cost.then(overload(one).total_cmp(&overload(other)))
    });

    let mut least = f64::INFINITY;
    all.retain(|it| {
        // Less than a twentieth makes no new trade-off.
        let is_better = overload(it) < least * 0.95;
        if is_better {
            least = overload(it);
        }
        is_better
    });
    all
}
