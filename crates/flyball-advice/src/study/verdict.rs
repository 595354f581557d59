//! Runs the search of a study, and collects its one verdict: the advice with what each field gains,
//! or why there is none.

use flyball_sim::figures::cost::PodSize;
use flyball_sim::figures::usage::Usage;
use serde::Serialize;
use serde_json::Value;

use super::backlog::FixedBacklog;
use super::descent::Descent;
use super::difference::Difference;
use super::limits::{Rule, has_many_flaps};
use super::lowest_load::PodsAtLowestLoad;
use super::maximum::MaximumOutcome;
use super::notes::{Note, Place};
use super::queue::QueueSummary;
use super::sizes::Sizes;
use super::text::settings;
use super::tradeoffs::add;
use super::{Alternative, Fields, Study, Surge, Tested, Tradeoff};
use crate::error::TuneError;
use crate::full_search::Found;
use crate::study::levers::Lever;

/// A search with fewer candidates looks for no remedy for flaps.
const FEW: usize = 50;

/// The result of a study.
#[derive(Clone, Debug, PartialEq, Serialize)]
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
    /// How much the advice gains, from 0 to 1: the part by which it lowers the score of cost and overload.
    pub gain: f64,
    /// If today's settings should be kept, the best others; `None` if nothing that was tried is
    /// better in any way. If there is advice, far better settings that a rule holds back, if any.
    pub alternative: Option<Alternative>,
    /// What both do if the peak load doubles within a minute. `None` for a queue, for retries, and
    /// for a load that pods don't share.
    pub surge: Option<Surge>,
    /// Trade-offs between overload and cost, the cheapest first; then the alternative, and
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
    /// The cost at the lowest load. The key is that of earlier releases.
    #[serde(rename = "pods_before_rise")]
    pub(super) pods_at_lowest_load: PodsAtLowestLoad,
    /// The requests and bounds, once the caller has run [`Study::size`]. No other field includes their effect.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sizes: Option<Sizes>,
    /// See [`Sizes::parts`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) request: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) minimum: Option<Value>,
    /// Whether a note says why cheaper settings have left the advice.
    #[serde(skip)]
    pub(super) has_withdrawn: bool,
    /// The backlog because of which there is no advice.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) backlog: Option<FixedBacklog>,
    /// The simulated queue by whose waits the settings were chosen.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) queue: Option<QueueSummary>,
    /// What the advised maximum does.
    #[serde(skip)]
    pub(super) maximum_outcome: Option<MaximumOutcome>,
    /// Why a recording speaks against all of this.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contradiction: Option<String>,
    /// The notes with their places in the text.
    #[serde(skip)]
    pub(super) placed_notes: Vec<Note>,
    /// If there are many flaps, the index of the point that stops most of them.
    #[serde(skip)]
    pub(super) calmer: Option<usize>,
    /// The number of the point that the user has selected instead of the advice, from 1.
    #[serde(skip)]
    pub(super) selected: Option<usize>,
    /// Whether a pause prevents scaling with today's settings.
    #[serde(skip)]
    pub(super) is_paused: bool,
    /// Whether the pods were measured at their CPU limit.
    #[serde(skip)]
    pub(super) is_at_limit: bool,
}

/// One field of the advice.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Changed {
    /// The path in an HPA.
    pub field: String,
    /// Today's value, which may be a default.
    pub from: Value,
    /// The new value.
    pub to: Value,
    /// How the results differ from those without this field, such as `8% less cost`.
    pub gain: String,
    /// The path in the user's manifest, if that is no HPA.
    #[serde(skip)]
    pub(super) field_in_manifest: Option<String>,
}

/// The results on load that a search has not seen.
#[derive(Clone, Debug, PartialEq, Serialize)]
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

    /// Like [`Self::search`], for a caller that only prints the first screen. Trade-offs can take most of the time, so the verdict has
    /// them only if that screen refers to one.
    pub fn search_for_first_screen(
        &self,
        candidates: usize,
        go_on: &mut dyn FnMut(usize) -> bool,
    ) -> Verdict {
        if let Some(queue) = &self.queue {
            return self.search_queue(queue, Some(Vec::new()), candidates, go_on);
        }

        let mut descent = Descent::new(self, candidates, go_on);
        let (advice, steps) = descent.run();

        let needs_tradeoffs = advice.set.is_empty()
            || has_many_flaps(&advice.results.given)
            || descent.has_alternative(&advice, &steps);
        if needs_tradeoffs {
            self.with_tradeoffs(descent, &advice, &steps, None, candidates)
        } else {
            self.verdict(&advice, None, |set| descent.tested(set))
        }
    }

    /// Like [`Self::search`], but it lists the points of a full search as the trade-offs.
    pub fn search_from(
        &self,
        found: Option<&Found>,
        candidates: usize,
        go_on: &mut dyn FnMut(usize) -> bool,
    ) -> Verdict {
        if let Some(queue) = &self.queue {
            let points = found.map(|it| it.points.iter().map(|point| point.set.clone()).collect());
            return self.search_queue(queue, points, candidates, go_on);
        }

        let mut descent = Descent::new(self, candidates, go_on);
        let (advice, steps) = descent.run();

        self.with_tradeoffs(descent, &advice, &steps, found, candidates)
    }

    /// The verdict at the end of a descent. `steps` differ from the advice in one field.
    fn with_tradeoffs(
        &self,
        mut descent: Descent<'_>,
        advice: &Tested,
        steps: &[Fields],
        found: Option<&Found>,
        candidates: usize,
    ) -> Verdict {
        let neighbours = descent.neighbours(advice, steps);
        let alternative = self.alternative(advice, &neighbours);
        let alternative = alternative.filter(|_| self.backlog.is_none());

        let mut verdict = self.verdict(advice, alternative, |set| descent.tested(set));
        if self.backlog.is_some() {
            return verdict;
        }

        verdict.tried = descent.tried.len() - 1;
        verdict.points = match found {
            Some(found) => {
                let sets = found.points.iter().map(|point| point.set.clone());
                self.measured(sets.collect(), advice)
            }
            None => self.around(advice, &descent.tried),
        };

        if let Some(other) = &mut verdict.alternative {
            let point = self.tradeoff(&descent.tested(&other.set), advice);
            let number = add(&mut verdict.points, point) + 1;
            if other.flag.is_empty() {
                other.flag = format!("--point {number}");
            }
        }

        if candidates >= FEW && has_many_flaps(&verdict.advised) {
            for calmer in self.calmer(advice) {
                let index = add(&mut verdict.points, self.tradeoff(&calmer, advice));
                verdict.calmer.get_or_insert(index);
            }
            verdict.notes.extend(verdict.remedy_for_flaps());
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

        let selected = match &self.queue {
            Some(queue) => self.queue_verdict(queue, set),
            None => self.verdict(&self.test(set), None, |set| self.test(set.clone())),
        };
        Ok(Verdict {
            points: verdict.points,
            tried: verdict.tried,
            selected: Some(number),
            maximum_outcome: None,
            ..selected
        })
    }

    /// Makes the verdict that of `set`, which has some of its fields. `why` is the reason against the others, as a clause.
    pub(super) fn withdraw(&self, verdict: &mut Verdict, set: Fields, why: &str) {
        let mut dropped = verdict.set.clone();
        dropped.retain(|field, _| !set.contains_key(field));

        let mut points = std::mem::take(&mut verdict.points);
        for point in points.iter_mut().filter(|it| it.set == verdict.set) {
            point.rule = Some(Rule::Reserve);
        }

        *verdict = Verdict {
            points,
            tried: verdict.tried,
            levers: std::mem::take(&mut verdict.levers),
            has_withdrawn: true,
            ..self.verdict(&self.test(set), None, |set| self.test(set.clone()))
        };

        let text = format!(
            "A cheaper setting, {}, is not advised, because {why}.",
            settings(&dropped)
        );
        verdict.notes.push(text.clone());
        verdict.placed_notes.push(Note {
            place: Place::AfterResults,
            text,
        });
    }

    /// `test` returns the results of some of the fields of `new`.
    fn verdict(
        &self,
        new: &Tested,
        alternative: Option<Alternative>,
        mut test: impl FnMut(&Fields) -> Tested,
    ) -> Verdict {
        let Tested { set, results } = new;

        let mut changes = Vec::new();
        for knob in &self.knobs {
            let mut others = set.clone();
            let Some(to) = others.remove(&knob.field) else {
                continue;
            };

            let difference = Difference::of(&results.given, &test(&others).results.given)
                .at_limit(self.is_at_limit);
            changes.push(Changed {
                gain: if others.is_empty() {
                    difference.to_string()
                } else {
                    format!("{difference}, compared with the patch without this field")
                },
                field: knob.field.clone(),
                field_in_manifest: None,
                from: knob.today.clone(),
                to,
            });
        }

        let notes = self.notes(new, alternative.as_ref());
        Verdict {
            set: set.clone(),
            changes,
            advised: results.given.clone(),
            judged: Judged {
                on: self.trials.judged_on.clone(),
                today: self.today.results.judged.clone(),
                advised: results.judged.clone(),
            },
            gain: self.gain(&results.given, self.today()).max(0.0),
            surge: self.surge(set).filter(|_| self.backlog.is_none()),
            notes: notes.iter().map(|note| note.text.clone()).collect(),
            pods_at_lowest_load: self.pods_at_lowest_load(set),
            placed_notes: notes,
            alternative,
            maximum_outcome: self.maximum_outcome(new),
            ..self.verdict_of_today()
        }
    }

    /// A verdict that has only today's results.
    pub fn verdict_of_today(&self) -> Verdict {
        let today = self.today();
        let (world, at) = self.trials.first();

        Verdict {
            autoscaler: self.name().to_owned(),
            set: Fields::new(),
            changes: Vec::new(),
            today: today.clone(),
            advised: today.clone(),
            judged: Judged {
                on: String::new(),
                today: today.clone(),
                advised: today.clone(),
            },
            gain: 0.0,
            alternative: None,
            surge: None,
            points: Vec::new(),
            notes: Vec::new(),
            tried: 0,
            price: self.goal.yardstick.price_of(PodSize::of_target(world, at)),
            levers: Vec::new(),
            pods_at_lowest_load: PodsAtLowestLoad::default(),
            placed_notes: Vec::new(),
            request: None,
            minimum: None,
            sizes: None,
            has_withdrawn: false,
            contradiction: None,
            maximum_outcome: None,
            backlog: self.backlog.clone(),
            queue: None,
            calmer: None,
            selected: None,
            is_paused: self.is_paused,
            is_at_limit: self.is_at_limit,
        }
    }
}
