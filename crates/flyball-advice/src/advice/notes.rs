//! What the user should know besides the advice, and where the text says it.

use flyball_api::options::names::PAUSED;
use flyball_sim::figures::capacity::Basis;
use flyball_sim::figures::measured_cpu::TRUE_LOAD_UNKNOWN;
use flyball_sim::figures::usage::Usage;
use flyball_sim::number::{float, integer};
use flyball_sim::timing::timings_note;
use flyball_text::command_line::CommandLine;
use flyball_text::screen::duration::duration_in_words;
use flyball_text::words::harmless;

use super::Alternative;
use super::outcome::Outcome;
use crate::candidate::{Candidate, MAXIMUM, MINIMUM};
use crate::case::Case;
use crate::case::backlog::assumed_kind;
use crate::knob::{Part, amount};
use crate::propose::settings::values::RAISED_TARGET_MAX;
use crate::rules::change::Change;
use crate::rules::steps::adds_many_flaps;
use crate::text::difference::percent_more;
use crate::text::{not_checked_sentence, settings};

/// The cost of settings counts as steady if its days differ by at most this many percentage points.
const STEADY_COST_POINTS: i64 = 6;

/// A trade-off is named if it saves this much of the cost of the advice.
const CHEAPER_PERCENT: i64 = 10;

/// One or a few sentences.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Note {
    pub place: Place,
    pub text: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Place {
    /// It describes today's state.
    BeforeChanges,
    /// It describes the new settings.
    AfterResults,
    /// It is left out of the first screen.
    Details,
}

/// A note that may not apply.
pub(super) type PossibleNote = (Place, Option<String>);

impl Case {
    /// The notes for what was chosen. They don't repeat what its alternative says.
    pub(super) fn notes(&self, outcome: &Outcome, not_checked: &[String]) -> Vec<Note> {
        let warning = outcome
            .objection
            .as_ref()
            .map(|objection| format!("Warning: {}.", objection.why()));
        let mut notes = vec![(Place::BeforeChanges, warning)];

        notes.extend(match (&self.backlog, &self.queue) {
            (Some(backlog), _) => backlog
                .remedies()
                .map(|text| (Place::BeforeChanges, Some(text)))
                .into(),
            (None, Some(queue)) => self.notes_on_waits(queue, outcome),
            (None, None) if !self.unchanged.has_autoscaler => Vec::new(),
            (None, None) => {
                self.notes_on_overload(&outcome.choice.settings, outcome.alternative.as_ref())
            }
        });
        notes.push((Place::AfterResults, outranked_note(outcome)));
        notes.push((Place::AfterResults, not_checked_sentence(not_checked)));

        notes
            .into_iter()
            .filter_map(|(place, text)| Some(Note { place, text: text? }))
            .collect()
    }

    fn notes_on_overload(
        &self,
        new: &Candidate,
        alternative: Option<&Alternative>,
    ) -> Vec<PossibleNote> {
        let (world, at) = self.loads().first();
        let usage = self.usage(new);

        // A rule of the search is only part of the answer if it explains why nothing is advised.
        let place_of_rules = if new.set.is_empty() {
            Place::AfterResults
        } else {
            Place::Details
        };

        vec![
            (Place::BeforeChanges, self.pause_note()),
            (
                Place::BeforeChanges,
                self.is_at_limit.then(|| TRUE_LOAD_UNKNOWN.to_owned()),
            ),
            (Place::BeforeChanges, self.quota_note(new)),
            (Place::BeforeChanges, self.stuck_note(new, alternative)),
            (Place::AfterResults, assumed_kind(world, at)),
            (Place::AfterResults, self.timings_note()),
            (Place::AfterResults, self.capacity_note()),
            (Place::AfterResults, settled_note(&usage)),
            (Place::AfterResults, self.maximum_note(new)),
            (Place::AfterResults, self.daily_cost_note(new)),
            self.cost_note(new),
            (Place::AfterResults, self.lower_maximum_note(new)),
            (Place::AfterResults, self.delay_note(new)),
            (Place::AfterResults, self.tolerance_note(new)),
            (Place::AfterResults, self.flaps_note(&usage)),
            (Place::AfterResults, self.peak_note(&usage)),
            (place_of_rules, self.short_load_note()),
            (place_of_rules, self.target_cap_note(new)),
        ]
    }

    /// That a quota allows fewer pods than these settings scale to.
    pub(super) fn quota_note(&self, new: &Candidate) -> Option<String> {
        let quota = self.simulated_target(new).quota?;
        let replicas_max = self.recorded(new).most_replicas;

        (quota < replicas_max).then(|| {
            format!(
                "It scales to {replicas_max} replicas, but the quota allows only {quota} pods. Raise the ResourceQuota first; \
                 no setting gets past it."
            )
        })
    }

    pub(super) fn timings_note(&self) -> Option<String> {
        let note = || format!("To compare sync periods, {}.", timings_note());
        (self.loads().compares_periods && self.loads().has_means()).then(note)
    }

    pub(super) fn pause_note(&self) -> Option<String> {
        self.is_paused.then(|| {
            format!(
                "A pause prevented scaling, and no setting overrides it. To tune without it, \
                 remove the annotation {PAUSED}."
            )
        })
    }

    /// That the target of a rate stands for the capacity of a pod, which may be far higher.
    fn capacity_note(&self) -> Option<String> {
        let name = self.knobs.iter().find_map(|knob| {
            let Part::Target(metric) = knob.part else {
                return None;
            };
            let is_rate = knob.field.ends_with("averageValue")
                && self.policy().metrics.get(metric)?.resource().is_none()
                && !self.is_unknown(&knob.field);

            let is_unknown = is_rate && self.known_capacity(metric).is_none();
            self.metric_name(metric).filter(|_| is_unknown)
        })?;

        let flag = CommandLine::new("--capacity").arg(format!("{name}=AMOUNT"));
        Some(format!(
            "It is unknown how much a pod can serve, so this takes the target for its capacity. The advice can be very different with {flag}."
        ))
    }

    /// That the autoscaler is stuck at its maximum, and why the settings leave it so. It never asks for a change.
    fn stuck_note(&self, new: &Candidate, alternative: Option<&Alternative>) -> Option<String> {
        let today = &self.unchanged;
        let name = &self.hpa().metadata.name;
        let ceiling = self.ceiling(today)?;
        let has_new_maximum = new.set.contains_key(MAXIMUM);

        if has_new_maximum
            && new.maximum() < ceiling.wanted
            && let Some(deciding) = self
                .deciding_ceiling()
                .filter(|deciding| deciding.metric != ceiling.metric)
        {
            return Some(harmless(&format!(
                "{} at its peak. The new maximum is not enough for {}, which recommends {}.",
                deciding.problem(name),
                ceiling.name,
                ceiling.wanted
            )));
        }

        let why = if !has_new_maximum && self.recorded(new).most_replicas < today.maximum() {
            return None;
        } else if self.is_single_pod() {
            Some("A maximum of 1 stays, because it usually has a reason, such as a volume that pods can't share.".to_owned())
        } else if self.keeps(MAXIMUM) && !has_new_maximum {
            Some("The maximum stays because of --keep.".to_owned())
        } else if new.maximum() < ceiling.wanted
            && let Some(bar) =
                Change::advised(self, today, &self.with_maximum(today, new.maximum() + 1)).bar()
        {
            Some(format!(
                "A higher maximum is not advised, because {}.",
                bar.why()
            ))
        } else if has_new_maximum {
            None
        } else {
            self.reason_against_higher_maximum(new, alternative)
        };

        let problem = format!("{} at its peak.", harmless(&ceiling.problem(name)));
        Some(why.map_or_else(|| problem.clone(), |why| format!("{problem} {why}")))
    }

    /// Why the maximum that would end the overload is not advised, in a sentence. `None` if the alternative says that.
    fn reason_against_higher_maximum(
        &self,
        new: &Candidate,
        alternative: Option<&Alternative>,
    ) -> Option<String> {
        if self.usage(new).missing_pod_seconds <= 0.0 {
            return Some("That causes no overload.".to_owned());
        }
        let Some(maximum) = self.lowest_sufficient_maximum(new) else {
            return Some("More pods would not reduce the overload.".to_owned());
        };
        if alternative.is_some_and(|other| other.set.contains_key(MAXIMUM)) {
            return None;
        }

        let objection = Change::step(self, new, &self.with_maximum(new, maximum)).objection()?;
        Some(format!(
            "A maximum of {maximum} is not advised, because {}.",
            objection.why()
        ))
    }

    /// The range of the cost, if it depends so much on the day that the total is no promise. Pods for bursts cost as often as bursts come.
    fn daily_cost_note(&self, new: &Candidate) -> Option<String> {
        let after = &self.recorded(new).daily_pod_seconds;
        let before = &self.recorded(&self.unchanged).daily_pod_seconds;

        let days = after.iter().zip(before).filter(|(_, before)| **before > 0);
        let changes = days.map(|(after, before)| percent_more(float(*after), float(*before)));
        let lowest = changes.clone().min()?;
        let highest = changes.max()?;

        (highest - lowest > STEADY_COST_POINTS)
            .then(|| format!("The cost depends on the day: between {lowest:+}% and {highest:+}%."))
    }

    /// What a setting that costs more with the given load, or has another minimum, costs at other times. That they cost nothing more is a
    /// detail, unless the minimum changes.
    fn cost_note(&self, new: &Candidate) -> PossibleNote {
        let costs_more = self.usage(new).pod_seconds > self.today().pod_seconds;
        let has_new_minimum = new.set.contains_key(MINIMUM);
        let pods = self.pods_at_lowest_load(new);

        let place = if has_new_minimum || pods.difference().is_some() {
            Place::AfterResults
        } else {
            Place::Details
        };
        let is_relevant = costs_more || has_new_minimum;
        (place, is_relevant.then(|| pods.sentence()))
    }

    /// The trade-off for users who only want to end the overload, if it is clearly cheaper.
    fn lower_maximum_note(&self, new: &Candidate) -> Option<String> {
        let lower = self.with_lower_maximum()?;
        let saving = -percent_more(self.cost(&lower).pods, self.cost(new).pods);

        (saving >= CHEAPER_PERCENT).then(|| {
            format!(
                "A trade-off: {} serves this load for {saving}% less, but stays above the target.",
                settings(&lower.set)
            )
        })
    }

    fn delay_note(&self, new: &Candidate) -> Option<String> {
        Some(match self.scale_up_delay(new)? {
            0 => "These settings delay some scale-ups.".to_owned(),
            seconds => format!(
                "These settings scale up {} later than today's.",
                duration_in_words(seconds)
            ),
        })
    }

    fn tolerance_note(&self, new: &Candidate) -> Option<String> {
        let policy = self.policy();

        let mut rules = policy.behavior.iter().flat_map(|it| [&it.up, &it.down]);
        let has_tolerance = rules.any(|it| it.tolerance.is_some());
        let is_release_known = policy.settings.gates.named_release().is_some();
        let sets_tolerance = new.set.keys().any(|field| field.ends_with("tolerance"));

        (sets_tolerance && !has_tolerance && !is_release_known)
            .then(|| "A tolerance in behavior needs Kubernetes 1.35 or later.".to_owned())
    }

    pub(super) fn flaps_note(&self, after: &Usage) -> Option<String> {
        let before = self.today();

        adds_many_flaps(after, before).then(|| {
            format!(
                "These settings have more flaps than today's: {} instead of {}.",
                after.flaps, before.flaps
            )
        })
    }

    fn peak_note(&self, usage: &Usage) -> Option<String> {
        let percent = self.goal.peak_percent?;

        (usage.peak().round() > float(percent)).then(|| {
            format!(
                "The load of a pod is at times above {percent}% of its {}.",
                usage.peak_unit()
            )
        })
    }

    /// Why no higher target was tried, if the pods have room for one.
    fn target_cap_note(&self, new: &Candidate) -> Option<String> {
        let today = self.today();
        let is_capped = self.knobs.iter().any(|knob| {
            self.target_cap(knob)
                .is_some_and(|cap| amount(&knob.today) >= cap)
        });
        let has_room = today.peak_percent < RAISED_TARGET_MAX && today.changes > 0;

        let reference = match today.line.as_ref()?.basis {
            Basis::Given => "capacity",
            _ => today.peak_unit(),
        };
        (new.set.is_empty() && is_capped && has_room).then(|| {
            format!(
                "Without --peak, no target is raised above {RAISED_TARGET_MAX}% of the {reference}."
            )
        })
    }

    fn short_load_note(&self) -> Option<String> {
        let fields = match self.goal.peak_percent {
            Some(_) => "the scale-down window",
            None => "the target and the scale-down window",
        };

        (!self.loads().has_a_day).then(|| format!("Advice on {fields} needs a day of load."))
    }

    /// How much more load a higher maximum takes without overload.
    fn maximum_note(&self, new: &Candidate) -> Option<String> {
        let maximum = new.maximum();
        if maximum <= self.unchanged.maximum() {
            return None;
        }

        let busiest = self.loads().busiest();
        let quota = self.simulated_target(new).quota;
        let pods = i64::from(maximum.min(quota.unwrap_or(maximum)));

        // What each pod uses by itself doesn't grow with the load.
        let demands = busiest.capacity.demands(&busiest.world).into_iter();
        let shared = demands.filter(|(_, it)| it.sharers(2) == 2 && it.most(0) > 0.0);
        let times = shared.map(|(_, it)| 1.0 + (it.limit(pods) - it.most(pods)) / it.most(0));
        let times = times
            .reduce(f64::min)
            .filter(|it| it.is_finite() && !self.may_be_throttled());

        let behind = format!("Databases and other backends must handle {maximum} pods.");
        Some(times.map_or_else(
            || behind.clone(),
            |it| format!("{} {behind}", room_of_maximum(it)),
        ))
    }
}

/// How many `times` the given load a new maximum takes, as a sentence.
pub(super) fn room_of_maximum(times: f64) -> String {
    match integer((times * 10.0 + 1e-6).floor()) {
        ..=10 => "The new maximum has no room for more load.".to_owned(),
        20 => "The new maximum can take twice this load.".to_owned(),
        tenths => format!(
            "The new maximum can take {} times this load.",
            float(tenths) / 10.0
        ),
    }
}

/// The table has the whole time above the target.
fn settled_note(usage: &Usage) -> Option<String> {
    let time = duration_in_words(usage.settled_seconds?);
    Some(format!(
        "The last {time} above target are within the tolerance."
    ))
}

/// The fields that would save with today's pods, but less than new sizes do.
fn outranked_note(outcome: &Outcome) -> Option<String> {
    let mut fields = outcome.best_settings.set.clone();
    fields.retain(|field, _| !outcome.choice.settings.set.contains_key(field));

    (!fields.is_empty()).then(|| {
        format!("A cheaper setting, {}, is not advised, because the new sizes save more with the reserve that it needs.", settings(&fields))
    })
}
