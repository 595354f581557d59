//! Runs the search of a study, and collects its one verdict: the advice with what each field gains,
//! or why there is none.

use flyball_api::options::names::PAUSED;
use flyball_api::words::harmless;
use serde::Serialize;
use serde_json::Value;

use super::descent::Descent;
use super::difference::{Difference, percent_more};
use super::maximum::RESERVE_PERCENT;
use super::rise::PodsBeforeRise;
use super::tradeoffs::add;
use super::trials::Results;
use super::{Alternative, Fields, Lever, MAXIMUM, Rule, Study, Surge, Tradeoff};
use crate::engine::figures::Usage;
use crate::number::float;
use crate::tune::{Found, TuneError};

/// The result of a study.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Verdict {
    /// The name of the autoscaler.
    pub autoscaler: String,
    /// The fields to change; none if today's settings should be kept.
    pub set: Fields,
    /// The changed fields, each with today's value.
    pub changes: Vec<Changed>,
    /// The results of today's settings with the given load.
    pub today: Usage,
    /// The results of the advice with it.
    pub advised: Usage,
    /// Both on load that the search has not seen.
    pub judged: Judged,
    /// How much the advice gains, from 0 to 1: about the part of the overload that it removes, plus
    /// the part of the cost.
    pub gain: f64,
    /// If today's settings should be kept, the best others; `None` if nothing that was tried is
    /// better in any way. If there is advice, far better settings that only a higher peak holds
    /// back, if any.
    pub alternative: Option<Alternative>,
    /// What both do if the peak load doubles within a minute. `None` for a queue, for retries, and
    /// for a load that pods don't share.
    pub surge: Option<Surge>,
    /// Trade-offs between overload and cost, the cheapest first; then the alternative, and slower
    /// settings that stop flapping.
    pub points: Vec<Tradeoff>,
    /// What else the user should know, one sentence each.
    pub notes: Vec<String>,
    /// The number of settings that were simulated.
    pub tried: usize,
    /// The price of one pod for one hour.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub price: Option<f64>,
    /// Empty unless the caller adds [`Study::levers`].
    pub levers: Vec<Lever>,
    /// The cost at today's load, if the load is a rise.
    #[serde(skip_serializing_if = "Option::is_none")]
    pods_before_rise: Option<PodsBeforeRise>,
    /// How the results of the advice differ from today's, in words.
    #[serde(skip)]
    pub(super) difference: String,
    /// The number of the point that the user has selected instead of the advice, from 1.
    #[serde(skip)]
    pub(super) selected: Option<usize>,
    /// Whether a pause prevents scaling with today's settings.
    #[serde(skip)]
    pub(super) is_paused: bool,
}

/// One field of the advice.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Changed {
    /// The path in an HPA.
    pub field: String,
    /// Today's value, which may be a default.
    pub from: Value,
    /// The new value.
    pub to: Value,
    /// How the results differ from those without this field, such as `8% less cost`.
    pub gain: String,
}

/// The results on load that a search has not seen.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Judged {
    /// That load, such as `the last day`.
    pub on: String,
    /// The results of today's settings.
    pub today: Usage,
    /// The results of the advice.
    pub advised: Usage,
}

impl Study {
    /// Tries at most `candidates` settings. `go_on` gets the number so far after each few; if it
    /// returns false, the best until then is judged.
    pub fn search(&self, candidates: usize, go_on: &mut dyn FnMut(usize) -> bool) -> Verdict {
        self.search_from(None, candidates, go_on)
    }

    /// Like [`Self::search`], but it also tries the points of a full search, and lists those as the
    /// trade-offs.
    pub fn search_from(
        &self,
        found: Option<&Found>,
        candidates: usize,
        go_on: &mut dyn FnMut(usize) -> bool,
    ) -> Verdict {
        let given = found.map(|found| found.points.iter().map(|point| point.set.clone()));
        let given: Option<Vec<Fields>> = given.map(Iterator::collect);
        let starts = given.iter().flatten().map(|set| self.choices.setting(set));
        let starts: Vec<_> = starts.collect();
        let mut descent = Descent::new(self, candidates, go_on);
        descent.run(&starts);
        let tried = descent.tried.len() - 1;

        let advice = self.advice(&mut descent);
        let set = self.choices.fields(&advice);
        let without = |set: &Fields| descent.results(self.choices.setting(set)).clone();
        let mut verdict = self.verdict(set, without);
        let base = descent.tried[&descent.base].clone();
        verdict.tried = tried;
        verdict.points = match given {
            Some(sets) => self.measured(sets, &base),
            None => self.around(&mut descent, advice),
        };

        verdict.alternative = if verdict.set.is_empty() {
            self.alternative(&descent)
        } else {
            self.beyond_peak(&descent, &verdict.advised)
        };
        if let Some(other) = &mut verdict.alternative
            && let Some(results) = descent.tried.get(&self.choices.setting(&other.set))
            && other.rule > Rule::Minimum
        {
            let point = self.tradeoff(other.set.clone(), results, &base);
            let number = add(&mut verdict.points, point) + 1;
            if other.flag.is_empty() {
                other.flag = format!("--point {number}");
            }
        }

        if descent.is_thorough
            && let Some(point) = self.calmer(&verdict.set, verdict.advised.flaps, &base)
        {
            add(&mut verdict.points, point);
        }
        verdict
    }

    /// The verdict for the point with this index instead of the advice.
    ///
    /// # Errors
    /// There is no such point.
    pub fn select(&self, verdict: Verdict, point: usize) -> Result<Verdict, TuneError> {
        let number = point + 1;
        let last = verdict.points.len();
        let found = verdict.points.get(point);
        let set = found.ok_or(TuneError::Point { number, last })?.set.clone();
        Ok(Verdict {
            points: verdict.points,
            tried: verdict.tried,
            selected: Some(number),
            ..self.verdict(set, |set| self.results(set))
        })
    }

    /// `run` returns the results of these fields, or of some of them.
    fn verdict(&self, set: Fields, mut run: impl FnMut(&Fields) -> Results) -> Verdict {
        let results = run(&set);

        let mut changes = Vec::new();
        for knob in &self.choices.knobs {
            let mut others = set.clone();
            let Some(to) = others.remove(&knob.field) else {
                continue;
            };
            let difference = self.difference(&results.given, &run(&others).given);
            changes.push(Changed {
                gain: if others.is_empty() {
                    difference.to_string()
                } else {
                    format!("{difference}, compared with the patch without this field")
                },
                field: knob.field.clone(),
                from: knob.today.clone(),
                to,
            });
        }

        let difference = match set.get(MAXIMUM) {
            Some(maximum) => {
                let alone = run(&[(MAXIMUM.to_owned(), maximum.clone())].into());
                self.difference_with_maximum(&results.given, &alone.given)
            }
            None => self.difference(&results.given, self.today()).to_string(),
        };

        let gain = self.rules().gain(&results.given, self.today());
        Verdict {
            autoscaler: self.name().to_owned(),
            changes,
            gain: if set.is_empty() {
                0.0
            } else {
                gain.clamp(0.01, 1.0)
            },
            notes: self.notes(&set, &results),
            difference,
            pods_before_rise: self.pods_before_rise(&set),
            today: self.today().clone(),
            advised: results.given,
            judged: Judged {
                on: self.trials.judged_on.clone(),
                today: self.today.judged.clone(),
                advised: results.judged,
            },
            alternative: None,
            surge: self.surge(&set),
            points: Vec::new(),
            tried: 0,
            price: self.goal.yardstick.price,
            levers: Vec::new(),
            selected: None,
            is_paused: self.is_paused,
            set,
        }
    }

    /// The difference from today's results, with the cost of the higher maximum apart from that of the other fields. `alone` are
    /// the results of that maximum without them.
    fn difference_with_maximum(&self, advised: &Usage, alone: &Usage) -> String {
        let cost =
            |new: &Usage, old: &Usage| percent_more(float(new.pod_seconds), float(old.pod_seconds));

        let of_maximum = match cost(alone, self.today()) {
            percent @ 1.. => format!("{percent}% more"),
            _ => "less than 1% more".to_owned(),
        };
        let of_others = match cost(advised, alone) {
            percent @ 1.. => format!(", and the other fields add {percent}% to that cost"),
            percent if percent < 0 && self.rise.is_none() => {
                format!(", and the other fields lower that cost by {}%", -percent)
            }
            _ => String::new(),
        };

        let gains = Difference::without_cost(advised, self.today());
        format!("{gains}; the higher maximum costs {of_maximum} with this load{of_others}")
    }

    /// That the autoscaler is stuck at its maximum, and why the settings leave it so. It never asks
    /// for a change.
    fn maximum_note(&self, set: &Fields, results: &Results) -> Option<String> {
        let ceiling = self.ceilings.iter().max_by_key(|it| it.wanted)?;
        let why = if let Some(maximum) = self.maximum
            && set.get(MAXIMUM).is_some_and(|it| it == maximum)
            && !self.trials.has_feedback()
            && self.goal.may_save
        {
            &format!(
                " {maximum} is the lowest maximum that adds no overload, also if the peak is {RESERVE_PERCENT}% higher. Its cost depends on how often such peaks come."
            )
        } else if set.contains_key(MAXIMUM) {
            ""
        } else if results.replicas_max < self.autoscaler.policy.replicas_max {
            return None;
        } else if results.given.missing_pod_seconds <= 0.0 {
            " That causes no overload."
        } else if self.goal.keeps(MAXIMUM) {
            " The maximum stays because of --keep."
        } else if self.maximum.is_none() {
            " More pods would not reduce the overload."
        } else {
            ""
        };
        let problem = harmless(&ceiling.problem(self.name()));
        Some(format!("{problem} at its peak.{why}"))
    }

    fn notes(&self, set: &Fields, results: &Results) -> Vec<String> {
        let mut notes = Vec::new();
        if self.is_paused {
            notes.push(format!(
                "A pause prevented scaling, and no setting overrides it. To tune without it, \
                 remove the annotation {PAUSED}."
            ));
        }
        notes.extend(self.empty_queue.as_ref().map(ToString::to_string));
        if let Some(pods) = self.pods_before_rise(set) {
            notes.extend((!set.is_empty()).then(|| pods.sentence()));
            notes.push(
                "This load only rises, so it says nothing about an ordinary day. For advice \
                 on the target and the minimum, give a measured load."
                    .to_owned(),
            );
        }

        notes.extend(self.maximum_note(set, results));
        notes.extend(self.delay(set).map(|seconds| match seconds {
            0 => "These settings delay some scale-ups.".to_owned(),
            _ => format!("These settings scale up {seconds} s later than today's."),
        }));

        let mut rules = self
            .autoscaler
            .policy
            .behavior
            .iter()
            .flat_map(|it| [&it.up, &it.down]);
        let has_tolerance = rules.any(|it| it.tolerance.is_some());
        let is_known = self
            .autoscaler
            .policy
            .settings
            .gates
            .named_release()
            .is_some();
        if !has_tolerance && !is_known && set.keys().any(|field| field.ends_with("tolerance")) {
            notes.push("A tolerance in behavior needs Kubernetes 1.35 or later.".to_owned());
        }

        let pairs = [
            ("the given load", &results.given, &self.today.given),
            (&self.trials.judged_on, &results.judged, &self.today.judged),
        ];
        let flapping = pairs.iter().find(|(_, new, old)| new.flaps > old.flaps);
        notes.extend(flapping.map(|(on, new, old)| {
            let new = new.flaps;
            let old = old.flaps;
            format!("These settings have more flaps than today's: {new} instead of {old} on {on}.")
        }));
        let new = results.given.flaps;
        let old = self.today().flaps;
        if flapping.is_none() && !set.is_empty() && new > 0 && new * 5 > old * 4 {
            notes.push(
                "These settings have about as many flaps as today's, so on other days they \
                 may have more."
                    .to_owned(),
            );
        }

        let peak = self.rules().peak.zip(self.goal.peak_percent);
        if let Some((_, percent)) = peak.filter(|(peak, _)| results.given.peak_percent > *peak) {
            notes.push(format!(
                "The load of a pod is at times above {percent}% of its request, and no better \
                 setting avoids that."
            ));
        }
        notes
    }
}
