//! Explains why better settings are not advised: what the best other settings would gain, which
//! rule holds them back, and which flag lifts that rule.

use flyball_scenario::scenario::scaled::written;
use flyball_sim::figures::usage::Usage;
use flyball_sim::number::integer;
use flyball_text::command_line::CommandLine;
use serde::Serialize;

use super::choices::amount;
use super::difference::{Difference, above};
use super::limits::{Rule, adds_overload};
use super::minimum::LOWEST;
use super::score::is_slight;
use super::text::settings;
use super::{Fields, Study, Tested};
use crate::knob::{Part, Way};

/// Next to advice, an alternative is only named if it lowers the score by this part once more.
const FAR_BETTER: f64 = 0.15;

/// Without advice, it is named from this part on.
const BETTER: f64 = 0.005;

/// A reason calls an excess load below this slight.
const SLIGHT_EXCESS_PERCENT: f64 = 1.0;

/// The best settings that are not advised.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Alternative {
    /// The fields that differ from today's.
    pub set: Fields,
    /// The results with the given load.
    pub usage: Usage,
    /// The rule that holds them back.
    pub rule: Rule,
    /// The settings, their gain and that rule, in two sentences.
    pub summary: String,
    /// The flag of `flyball tune` that lifts the rule, such as `--peak 150`; for [`Rule::Kept`],
    /// the flag to leave out.
    pub flag: String,
}

impl Alternative {
    /// What the flag does, in a sentence.
    pub fn remedy(&self) -> String {
        let flag = &self.flag;
        match self.rule {
            Rule::Kept => format!("Leave out {flag} to get it."),
            Rule::Peak | Rule::OneCore => format!("If they can, add {flag}."),
            Rule::UnknownCapacity => format!("For advice on the target, add {flag}."),
            _ => format!("{flag} selects it anyway."),
        }
    }
}

impl Rule {
    /// The rule in a few words, for a list of settings.
    pub const fn words(self) -> &'static str {
        match self {
            Self::Kept => "kept field",
            Self::Minimum => "another minimum",
            Self::SlowerScaleUp => "scales up later",
            Self::Overload => "more overload",
            Self::Cost => "costs more than it gains",
            Self::Flaps => "more flaps",
            Self::Saving => "the load may be higher",
            Self::SmallGain => "small gain for its cost",
            Self::OtherLoad => "fails the check",
            Self::Fields => "larger patch",
            Self::Peak => "higher peak",
            Self::ShortLoad => "needs a day of load",
            Self::UnknownCapacity => "unknown capacity",
            Self::OneCore => "needs more than one core",
            Self::OnePod => "leaves one pod",
            Self::AtMaximum => "stays at its maximum",
            Self::Reserve => "too little reserve",
        }
    }
}

/// Whether a flag lifts a rule.
const fn has_flag(rule: Rule) -> bool {
    matches!(
        rule,
        Rule::Kept | Rule::Peak | Rule::UnknownCapacity | Rule::OneCore
    )
}

fn one_core_reason(other: &Tested) -> (String, String) {
    let needed = other
        .results
        .scale_up_milli
        .first()
        .copied()
        .unwrap_or_default();
    let mut lines = other.results.given.peaks();
    let capacity = lines.next().map_or(0.0, |(line, _)| line.whole_milli());

    let reason = format!(
        "its pods must use {} before it scales up, and they may not be able to use more than one core",
        written(needed.round())
    );
    (
        reason,
        format!("--capacity {}", written(capacity.max(needed.ceil()))),
    )
}

impl Study {
    /// The best of the advice's `neighbours`, if it is worth naming. Its flag is empty if it can only be selected as a trade-off,
    /// whose number is not known yet.
    pub(super) fn alternative(
        &self,
        advice: &Tested,
        neighbours: &[Tested],
    ) -> Option<Alternative> {
        let held_back = neighbours.iter().filter_map(|other| {
            let rule = self.rule_against(other, advice)?;

            // The user's wish to keep a field is only questioned if nothing else is against the change.
            let is_unwanted = rule != Rule::Kept && self.kept_path(&other.set).is_some();
            let is_of_interest = advice.set.is_empty() || has_flag(rule) || rule == Rule::Minimum;

            (!is_unwanted && is_of_interest && self.is_worth_naming(other, advice))
                .then_some((other, rule))
        });

        // Settings that one flag turns into advice come first.
        let rank = |(other, rule): &(&Tested, Rule)| {
            (!has_flag(*rule), integer(self.score(&other.results.given)))
        };
        let (best, rule) = held_back.min_by_key(rank)?;

        let settings = settings(&best.set);
        let gain = Difference::of(&best.results.given, self.today()).at_limit(self.is_at_limit);
        let (reason, flag) = self.reason(rule, best, advice);

        Some(Alternative {
            set: best.set.clone(),
            usage: best.results.given.clone(),
            rule,
            summary: format!(
                "The best alternative is {settings}: {gain}. It is not advised because {reason}."
            ),
            flag,
        })
    }

    /// False for settings that need no run to know that they won't be named next to advice. Of those that need a day of load, only
    /// savings are named, and neither a lower target nor a longer scale-down window is one.
    pub(super) fn can_be_alternative(&self, other: &Fields, advice: &Fields) -> bool {
        let adds_pods = self.knobs.iter().any(|knob| {
            let [new, old] = [other, advice].map(|set| set.get(&knob.field).unwrap_or(&knob.today));

            match knob.part {
                Part::Target(_) => amount(new) < amount(old),
                Part::Window(Way::Down) => amount(new) > amount(old),
                _ => false,
            }
        });

        !adds_pods || self.bar(other, advice) != Some(Rule::ShortLoad)
    }

    fn is_worth_naming(&self, other: &Tested, advice: &Tested) -> bool {
        let new = &other.results.given;
        let old = &advice.results.given;
        let gain = self.gain(new, old);

        if adds_overload(new, old, 1.0) {
            return false;
        }
        if !advice.set.is_empty() {
            return gain >= FAR_BETTER;
        }

        let halves_overload = new.missing_pod_seconds < old.missing_pod_seconds / 2.0;
        gain >= BETTER || halves_overload && !is_slight(old)
    }

    /// Why a rule applies, and the flag for it.
    pub(super) fn reason(&self, rule: Rule, other: &Tested, advice: &Tested) -> (String, String) {
        let reason = match rule {
            Rule::Peak => return self.peak_reason(&other.results.given, &advice.results.given),
            Rule::UnknownCapacity => return self.capacity_reason(&other.set, &advice.set),
            Rule::OneCore => return one_core_reason(other),
            Rule::OnePod => "it leaves a single pod, so a drain or a crash is an outage",
            Rule::AtMaximum => "the autoscaler stays at its maximum, above its target",
            Rule::Kept => {
                let path = self.kept_path(&other.set).cloned().unwrap_or_default();
                let flag = CommandLine::new("--keep").arg(&path);
                return (format!("it changes {path}"), flag.to_string());
            }
            Rule::Minimum => &self.minimum_reason(other, advice),
            Rule::ShortLoad => "only a day of load shows what it does at other times",
            Rule::SlowerScaleUp => "advice never scales up more slowly",
            Rule::Cost | Rule::SmallGain => {
                &self.small_gain(&other.results.given, &advice.results.given)
            }
            Rule::Flaps => &format!(
                "it has {} flaps instead of {}",
                other.results.given.flaps, advice.results.given.flaps
            ),
            Rule::Saving => "the real load may be higher than the recorded one",
            Rule::OtherLoad => "it is worse on some days, or if the load is a little different",
            Rule::Fields => "advice changes at most three fields",
            Rule::Overload | Rule::Reserve => &format!("it has {}", rule.words()),
        };
        (reason.to_owned(), String::new())
    }

    /// Why a change is not worth it, in figures that the reader sees.
    fn small_gain(&self, new: &Usage, old: &Usage) -> String {
        let [after, before] =
            [new, old].map(|it| flyball_scenario::output::text::amount(it.overload_percent));
        let above = above(old);

        if self.is_saving(new, old) {
            "the saving is small".to_owned()
        } else if old.overload_percent < SLIGHT_EXCESS_PERCENT {
            format!("the overload is slight: only {before}% of the load is {above}")
        } else {
            format!("for that cost, {after}% of the load is still {above}, instead of {before}%")
        }
    }

    fn minimum_reason(&self, other: &Tested, advice: &Tested) -> String {
        let [new, old] = [other, advice].map(|it| self.with(&it.set).spec.min_replicas);
        if new < old && old <= Some(LOWEST) {
            return "the simulation has no node failures, which need spare pods".to_owned();
        }
        if new < old && self.goal.yardstick.is_multiplied {
            return "a lower minimum needs measured CPU usage, and --load-factor has multiplied the values; \
                for more traffic, add a load such as --load x1.2 instead"
                .to_owned();
        }
        if new < old {
            return "only a week of measured CPU usage shows whether a lower minimum is safe"
                .to_owned();
        }

        match self.pods_at_lowest_load(&other.set).difference() {
            Some(_) => "its minimum is also paid for at the lowest load".to_owned(),
            None => "a minimum is also paid for on quieter days".to_owned(),
        }
    }

    fn peak_reason(&self, new: &Usage, old: &Usage) -> (String, String) {
        let needed = self.peak_to_allow(new, old).unwrap_or(0.0).max(new.peak());
        let round = (integer(needed.round()) + 4) / 5 * 5;

        let unit = new.peak_unit();
        let [peak, today] = [new, self.today()].map(|usage| integer(usage.peak().round()));
        let reason = format!(
            "its pods reach {peak}% of their {unit} (today {today}%), and they may not be able to serve that"
        );
        (reason, format!("--peak {round}"))
    }

    fn capacity_reason(&self, new: &Fields, old: &Fields) -> (String, String) {
        let mut knobs = self.knobs.iter();
        let name = knobs.find_map(|knob| match knob.part {
            Part::Target(metric) if new.get(&knob.field) != old.get(&knob.field) => {
                self.metric_name(metric)
            }
            _ => None,
        });

        let flag =
            CommandLine::new("--capacity").arg(format!("{}=AMOUNT", name.unwrap_or_default()));
        let reason = "it is unknown how much a pod can serve";
        (reason.to_owned(), flag.to_string())
    }
}
