//! What advice must not do, however good its score is. Some fields are barred before any run, and other limits follow from the results.
//!
//! **Invariant:** a limit compares new settings with those before the change, and never counts from an earlier state. So a second study,
//! which begins where the first has ended, finds nothing more.

use flyball_sim::figures::capacity::Basis;
use flyball_sim::figures::usage::Usage;
use flyball_sim::number::{float, integer};
use serde::Serialize;

use super::score::{WORTH, is_slight};
use super::trials::Results;
use super::{Fields, MAXIMUM, Study, Tested, speed};
use crate::knob::{Knob, Part, Way};

/// The number of fields that advice may change.
const FIELDS_MAX: usize = 3;

/// The factor by which chance may raise the overload on a part of the load.
const CHANCE: f64 = 1.05;

/// Up to this many flaps a day are few.
const FEW_FLAPS: i64 = 3;

/// Many programs can't use more than this, and would never reach a higher target.
const ONE_CORE_MILLI: f64 = 1000.0;

/// Why settings are not advised.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Rule {
    /// They change a field that the user wants to keep.
    Kept,
    /// They change `minReplicas`.
    Minimum,
    /// They scale up more slowly.
    SlowerScaleUp,
    /// They add overload that matters.
    Overload,
    /// They cost more than they gain.
    Cost,
    /// They save, but add many flaps.
    Flaps,
    /// They cost less, but the real load may be higher than the given one.
    Saving,
    /// They gain too little.
    SmallGain,
    /// They are worse on a part of the load, such as the days on which settings are checked.
    OtherLoad,
    /// They change more than three fields, or one that only the full search changes.
    Fields,
    /// They save, but raise the highest load of a pod above what the user allows.
    Peak,
    /// They change the target or the scale-down window, and the load is shorter than a day.
    ShortLoad,
    /// They change the target of a metric of which it is unknown how much a pod can serve.
    UnknownCapacity,
    /// A pod would have to use more than one core before they scale up.
    OneCore,
    /// They leave one pod where there are several now.
    OnePod,
    /// Their maximum often limits the autoscaler.
    AtMaximum,
    /// They save, but break a rule for sizes, or need the reserve with which other sizes save more.
    Reserve,
}

impl Study {
    /// The rule that keeps `new` from being advised after `old`.
    pub(super) fn rule_against(&self, new: &Tested, old: &Tested) -> Option<Rule> {
        match (self.bar(&new.set, &old.set), self.objection(new, old)) {
            // No result makes up for the first two, and the flags for the peak and the capacity lift no other.
            (bar @ Some(Rule::Minimum | Rule::SlowerScaleUp), _)
            | (bar @ Some(Rule::UnknownCapacity | Rule::Fields), Some(Rule::Peak))
            | (bar @ Some(_), Some(Rule::OneCore)) => bar,
            (bar, objection) => objection.or(bar),
        }
    }

    /// The rule that bars the change from `old` to `new`, whatever its results are.
    pub(super) fn bar(&self, new: &Fields, old: &Fields) -> Option<Rule> {
        let [after, before] = [new, old].map(|set| self.autoscaler.with(self.with(set)));
        if speed::delay(&after, &before).is_some() {
            return Some(Rule::SlowerScaleUp);
        }

        let mut changed = self.knobs.iter().filter(|knob| {
            new.contains_key(&knob.field) && old.get(&knob.field) != new.get(&knob.field)
        });
        let of_field = changed.find_map(|knob| self.bar_of_field(knob));

        let is_large = new.len() > FIELDS_MAX;
        of_field
            .or_else(|| is_large.then_some(Rule::Fields))
            .or_else(|| self.kept_path(new).map(|_| Rule::Kept))
    }

    fn bar_of_field(&self, knob: &Knob) -> Option<Rule> {
        let is_short = !self.trials.has_a_day();

        match knob.part {
            Part::Least => Some(Rule::Minimum),
            Part::Tolerance(_) => Some(Rule::Fields),
            Part::Window(Way::Down) => is_short.then_some(Rule::ShortLoad),
            Part::Target(metric) => match self.known_capacity(metric) {
                None => Some(Rule::UnknownCapacity),
                Some(_) if self.goal.peak_percent.is_some() => None,
                Some(_) => is_short.then_some(Rule::ShortLoad),
            },
            Part::Most | Part::Period | Part::Window(Way::Up) | Part::Policies(_) => None,
        }
    }

    /// The user's path to keep that these settings change.
    pub(super) fn kept_path(&self, set: &Fields) -> Option<&String> {
        set.keys().find_map(|field| self.goal.keeping(field))
    }

    /// The first limit that the results of `new` break, compared with those of `old`.
    pub(super) fn objection(&self, new: &Tested, old: &Tested) -> Option<Rule> {
        let after = &new.results.given;
        let before = &old.results.given;

        let gain = self.gain(after, before);
        let is_cheaper = after.pod_seconds < before.pod_seconds;
        let is_saving = self.is_saving(after, before);
        let is_peak_too_high = self.peak_to_allow(after, before).is_some();

        let limits = [
            (Rule::Overload, adds_overload(after, before, 1.0)),
            (Rule::Cost, gain < 0.0),
            (Rule::SmallGain, gain < WORTH),
            (Rule::Saving, is_cheaper && !self.goal.may_save),
            (Rule::Flaps, is_saving && adds_many_flaps(after, before)),
            (Rule::OtherLoad, !self.holds_on_each_part(new, old)),
            (Rule::Peak, is_saving && is_peak_too_high),
        ];
        let mut limits = limits.into_iter();
        let broken = limits.find_map(|(rule, is_broken)| is_broken.then_some(rule));

        broken.or_else(|| self.hidden_risk(&new.results, &old.results))
    }

    /// The harm of fewer, busier pods that a simulation doesn't show. It has no single-threaded programs, and no drains.
    pub(super) fn hidden_risk(&self, new: &Results, old: &Results) -> Option<Rule> {
        if single_pod_level(new) > single_pod_level(old) {
            return Some(Rule::OnePod);
        }

        let mut pairs = new.scale_up_milli.iter().zip(&old.scale_up_milli);
        let passes_one_core =
            pairs.any(|(new, old)| *old < ONE_CORE_MILLI && *new >= ONE_CORE_MILLI);
        (passes_one_core && !self.is_within_given_capacity(new)).then_some(Rule::OneCore)
    }

    fn is_within_given_capacity(&self, results: &Results) -> bool {
        let mut lines = results.given.peaks().map(|(line, _)| line);
        let given = lines.find(|line| line.metric == "cpu" && line.basis == Basis::Given);

        // `--peak` also gives a capacity, but says nothing about threads.
        !self.goal.yardstick.capacity.is_empty()
            && given.map(|line| float(line.per_pod_milli))
                >= results.scale_up_milli.first().copied()
    }

    /// Whether `new` is no worse on the days for choosing, nor on those for checking. It need not gain on both, because the overload
    /// may have been on one day only.
    fn holds_on_each_part(&self, new: &Tested, old: &Tested) -> bool {
        // The highest peak decides the maximum, whichever day it was on.
        let is_changed = |field: &str| new.set.get(field) != old.set.get(field);
        if is_changed(MAXIMUM) && new.set.keys().filter(|it| is_changed(it)).count() == 1 {
            return true;
        }

        let holds = |after, before| {
            !adds_overload(after, before, CHANCE) && self.gain(after, before) > -WORTH
        };
        holds(&new.results.chosen, &old.results.chosen)
            && holds(&new.results.judged, &old.results.judged)
    }

    /// The peak that the user would have to allow for `new`, in percent of the request; `None` if it is within the limits.
    pub(super) fn peak_to_allow(&self, new: &Usage, old: &Usage) -> Option<f64> {
        let given = float(self.goal.peak_percent?);

        let peaks = new.peaks().zip(old.peaks()).enumerate();
        let too_high = peaks.filter_map(|(index, ((_, peak), (_, before)))| {
            // The user's value is meant for the main metric.
            let allowed = if index == 0 { given } else { given.max(before) };
            (integer(peak.round()) > integer(allowed.round())).then_some(peak)
        });
        too_high.reduce(f64::max)
    }
}

/// Whether there is a single pod at times, mostly, and always. With fixed levels, many small steps can't add up.
const fn single_pod_level(results: &Results) -> [bool; 3] {
    let single = results.single_pod_seconds;
    let all = results.given.seconds;

    [single > 0, 2 * single > all, single == all]
}

/// Whether there are so many flaps that the verdict points to a remedy.
pub(super) fn has_many_flaps(usage: &Usage) -> bool {
    usage.flaps > 2 * few_flaps(usage)
}

pub(super) fn adds_many_flaps(new: &Usage, old: &Usage) -> bool {
    new.flaps - old.flaps > few_flaps(old).max(old.flaps / 4)
}

fn few_flaps(usage: &Usage) -> i64 {
    FEW_FLAPS * (usage.seconds / 86_400).max(1)
}

/// Whether `new` has overload that matters, and more than `factor` times that of `old`.
pub(super) fn adds_overload(new: &Usage, old: &Usage, factor: f64) -> bool {
    !is_slight(new) && new.missing_pod_seconds > factor * old.missing_pod_seconds
}
