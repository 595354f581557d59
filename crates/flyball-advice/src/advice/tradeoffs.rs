//! The settings that are listed alongside the advice, each with the rule that keeps it from being advised.

use flyball_core::policy::{Gate, Profile};
use flyball_sim::figures::usage::Usage;
use flyball_sim::number::float;
use flyball_text::screen::duration::duration_in_words;
use serde::Serialize;
use serde_json::{Value, json};

use super::lowest_load::PodsAtLowestLoad;
use crate::candidate::{Candidate, Fields, MINIMUM};
use crate::case::Case;
use crate::cells::grouped;
use crate::knob::{Part, Way, amount};
use crate::propose::settings::values::with_value;
use crate::rules::change::Change;
use crate::rules::finding::Objection;
use crate::rules::{OTHER_MINIMUM, SHORT_LOAD};
use crate::text::difference::percent_more;
use crate::text::settings;

/// The scale-down windows in seconds that are tried against flaps, the mildest first.
const DOWN_WINDOWS: [i64; 3] = [600, 900, 1800];
/// The scale-up windows in seconds that are tried against flaps.
const UP_WINDOWS: [i64; 4] = [30, 60, 120, 300];
/// The scale-up tolerances that are tried against flaps.
const UP_TOLERANCES: [f64; 2] = [0.2, 0.3];

/// Settings and their results with the given load.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Tradeoff {
    /// The fields that differ from today's.
    pub set: Fields,
    /// The results.
    pub usage: Usage,
    /// The id of the rule that keeps them from being advised; `None` for today's settings, the advice, and those that only gain less.
    pub rule: Option<&'static str>,
    /// If they scale up more slowly than today's, the seconds by which they do; 0 if they only delay some scale-ups.
    pub scale_up_delay_seconds: Option<i64>,
    /// Their cost at the lowest load. The key is that of earlier releases.
    #[serde(rename = "pods_before_rise")]
    pub(super) pods_at_lowest_load: PodsAtLowestLoad,
    /// Why they are not advised, in a few words.
    #[serde(skip)]
    pub drawback: Option<String>,
}

impl Tradeoff {
    pub(super) fn new(case: &Case, other: &Candidate, advised: &Candidate) -> Self {
        let plain = Self::without_rule(case, other);
        let is_named = other.set.is_empty() || other == advised;
        let objection = (!is_named)
            .then(|| Change::step(case, advised, other).objection())
            .flatten();
        let delay = case.scale_up_delay(other);

        let of_rule = |objection: &Objection| {
            let costs_at_other_times = objection.is(OTHER_MINIMUM) || objection.is(SHORT_LOAD);
            let cost = plain
                .pods_at_lowest_load
                .difference()
                .filter(|_| costs_at_other_times);
            cost.unwrap_or_else(|| objection.rule.words.to_owned())
        };
        let drawback = match delay {
            Some(seconds @ 1..) => Some(format!("scales up {} later", duration_in_words(seconds))),
            _ => plain
                .drawback
                .clone()
                .or_else(|| objection.as_ref().map(of_rule)),
        };
        Self {
            rule: objection.as_ref().map(Objection::id),
            scale_up_delay_seconds: delay,
            drawback,
            ..plain
        }
    }

    /// The settings for a queue have no other drawback than their waits.
    pub(super) fn without_rule(case: &Case, other: &Candidate) -> Self {
        let usage = case.usage(other);
        Self {
            set: other.set.clone(),
            rule: None,
            scale_up_delay_seconds: None,
            pods_at_lowest_load: case.pods_at_lowest_load(other),
            drawback: usage
                .waits
                .is_some_and(|waits| !waits.is_met())
                .then(|| "jobs wait too long".to_owned()),
            usage,
        }
    }

    /// Its fields in one line, such as `target 76, down window 900`.
    pub fn brief(&self) -> String {
        settings(&self.set)
    }

    /// What it does against the flaps of the advice, which has the fields `set`, in a sentence.
    pub(crate) fn remedy_for_flaps(&self, set: &Fields, advised: &Usage) -> String {
        let mut added = self.set.clone();
        added.retain(|field, value| set.get(field) != Some(value));

        let drawback = match self.scale_up_delay_seconds {
            Some(0) => "delays some scale-ups".to_owned(),
            Some(seconds) => format!("scales up {} later", duration_in_words(seconds)),
            None => format!(
                "costs {}% more",
                percent_more(float(self.usage.pod_seconds), float(advised.pod_seconds)).max(1)
            ),
        };
        format!(
            "A trade-off: {} leaves {} of {} flaps, but {drawback}.",
            settings(&added),
            grouped(self.usage.flaps),
            grouped(advised.flaps)
        )
    }
}

impl Case {
    /// Today's settings, the advice, the best other minimum, the lowest maximum without overload, and the front of all that were `tried`.
    /// The cheapest is first.
    pub(super) fn tradeoffs_around(
        &self,
        advised: &Candidate,
        tried: &[Candidate],
    ) -> Vec<Candidate> {
        let mut free = vec![&self.unchanged, advised];
        free.extend(
            tried
                .iter()
                .filter(|other| self.kept_path(&other.set).is_none()),
        );

        let minimums = free
            .iter()
            .copied()
            .filter(|other| other.set.contains_key(MINIMUM));
        let minimum =
            minimums.min_by(|one, other| self.cost(one).total.total_cmp(&self.cost(other).total));
        let maximum = self.with_lower_maximum();

        let mut listed = Vec::new();
        for other in [&self.unchanged, advised]
            .into_iter()
            .chain(minimum)
            .chain(&maximum)
            .chain(self.front(free))
        {
            if !listed.contains(other) {
                listed.push(other.clone());
            }
        }
        listed.sort_by_key(|other| self.recorded(other).usage.pod_seconds);
        listed
    }

    /// Today's settings with the lowest maximum that removes their overload, if that is below the advised one.
    pub(super) fn with_lower_maximum(&self) -> Option<Candidate> {
        let today = &self.unchanged;
        let advised =
            Some(self.baseline().maximum()).filter(|maximum| *maximum > today.maximum())?;
        let lowest = self
            .lowest_sufficient_maximum(today)
            .filter(|lowest| *lowest < advised)?;
        Some(self.with_maximum(today, lowest))
    }

    /// The advice with the mildest change that stops two thirds of its flaps: one by a later scale-down and one by a later scale-up,
    /// as far as they exist. The better one is first.
    pub(super) fn calmer_settings(&self, advised: &Candidate) -> Vec<Candidate> {
        let settings = &self.policy().settings;
        let has_tolerance = settings.gates.has(Gate::ConfigurableTolerance)
            && settings.profile != Profile::Upstream132;

        let later_down = DOWN_WINDOWS.map(|seconds| (Part::Window(Way::Down), json!(seconds)));
        let mut later_up =
            Vec::from(UP_WINDOWS.map(|seconds| (Part::Window(Way::Up), json!(seconds))));
        if has_tolerance {
            later_up.extend(
                UP_TOLERANCES.map(|tolerance| (Part::Tolerance(Way::Up), json!(tolerance))),
            );
        }

        let flaps = |candidate: &Candidate| self.recorded(candidate).usage.flaps;
        let calm = |(part, value): (Part, Value)| {
            let knob = self.knobs.iter().find(|knob| knob.part == part)?;
            if self.keeps(&knob.field) || amount(&value) <= knob.amount_in(&advised.set) {
                return None;
            }
            Some(self.candidate(with_value(&advised.set, knob, value)))
                .filter(|other| flaps(other) * 3 <= flaps(advised))
        };

        let mut found = Vec::new();
        found.extend(later_down.into_iter().find_map(calm));
        found.extend(later_up.into_iter().find_map(calm));
        found.sort_by(|one, other| self.cost(one).total.total_cmp(&self.cost(other).total));
        found
    }

    /// The settings that no other beats in both cost and overload, the cheapest first. Of equal ones, the first is kept.
    fn front<'c>(&self, all: Vec<&'c Candidate>) -> impl Iterator<Item = &'c Candidate> + use<'c> {
        let mut all: Vec<_> = all
            .into_iter()
            .map(|other| (self.cost(other), other))
            .collect();
        all.sort_by(|(one, _), (other, _)| {
            one.pods
                .total_cmp(&other.pods)
                .then(one.missing_pods.total_cmp(&other.missing_pods))
        });

        let mut least = f64::INFINITY;
        all.retain(|(cost, _)| {
            // Less than a twentieth makes no new trade-off.
            let is_better = cost.missing_pods < least * 0.95;
            if is_better {
                least = cost.missing_pods;
            }
            is_better
        });
        all.into_iter().map(|(_, other)| other)
    }
}
