//! The finished advice for a case: the settings with what each field gains, the sizes, or why there are none. It is built once, from what
//! the searches have chosen.

mod alternative;
pub(crate) mod levers;
mod lowest_load;
pub(crate) mod maximum_outcome;
pub(crate) mod notes;
pub mod offer;
mod outcome;
mod queue_notes;
pub mod sizes;
mod surge;
#[cfg(test)]
mod tests;
mod tradeoffs;

use flyball_manifest::change::keda::path_in_scaled_object;
use flyball_sim::figures::cost::PodSize;
use flyball_sim::figures::usage::Usage;
use flyball_sim::run::Replay;
use serde::Serialize;
use serde_json::Value;

pub use self::alternative::Alternative;
pub use self::levers::{Lever, note_on_levers};
use self::lowest_load::PodsAtLowestLoad;
use self::maximum_outcome::MaximumOutcome;
use self::notes::Note;
use self::offer::Offer;
use self::outcome::Outcome;
use self::sizes::Sizes;
pub use self::surge::{Reaction, Surge};
pub use self::tradeoffs::Tradeoff;
use crate::candidate::{Candidate, Fields, MINIMUM};
use crate::case::Case;
use crate::case::backlog::FixedBacklog;
use crate::case::queue::QueueSummary;
use crate::cost::Sample;
use crate::error::TuneError;
use crate::full_search::Found;
use crate::propose::Budget;
use crate::rules::finding::Objection;
use crate::text::difference::Difference;
use crate::text::queue;

/// How much a caller wants to be searched and listed.
#[derive(Clone, Copy, Debug)]
pub struct Request<'r> {
    /// The most settings that are tried. See [`Case::usual_candidates`].
    pub candidates: usize,
    /// Which other settings are listed.
    pub tradeoffs: Tradeoffs<'r>,
    /// Whether changes outside the autoscaler are simulated, too.
    pub has_levers: bool,
}

/// Which other settings advice lists. They can take most of the time.
#[derive(Clone, Copy, Debug)]
pub enum Tradeoffs<'t> {
    /// None, unless the first screen refers to one.
    IfMentioned,
    /// Those that the search finds.
    All,
    /// The points of a full search.
    Of(&'t Found),
}

/// The advice for one autoscaler and its pods.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Advice {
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
    /// What changes outside the autoscaler would gain, if that was requested.
    pub levers: Vec<Lever>,
    /// The cost at the lowest load. The key is that of earlier releases.
    #[serde(rename = "pods_before_rise")]
    pub(crate) pods_at_lowest_load: PodsAtLowestLoad,
    /// The requests and bounds. No other field includes their effect.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sizes: Option<Sizes>,
    /// For a workload without an autoscaler, the HPA that it could get on top of those sizes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub offer: Option<Offer>,
    /// The subjects that the input can't show, although a rule would check them for this change.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub not_checked: Vec<String>,
    /// The backlog because of which there is no advice.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backlog: Option<FixedBacklog>,
    /// The simulated queue by whose waits the settings were chosen.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<QueueSummary>,
    /// Why a recording speaks against all of this.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contradiction: Option<String>,
    /// The known harm of a trade-off that the user has selected, as a clause.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub harm: Option<String>,
    /// The settings together with the sizes.
    #[serde(skip)]
    pub(crate) whole: Candidate,
    /// What the advised maximum does.
    #[serde(skip)]
    pub(crate) maximum_outcome: Option<MaximumOutcome>,
    /// The notes with their places in the text.
    #[serde(skip)]
    pub(crate) placed_notes: Vec<Note>,
    /// If there are many flaps, the index of the point that stops most of them.
    #[serde(skip)]
    pub(crate) calmer: Option<usize>,
    /// The number of the point that the user has selected instead of the advice, from 1.
    #[serde(skip)]
    pub(crate) selected: Option<usize>,
    /// Whether a pause prevents scaling with today's settings.
    #[serde(skip)]
    pub(crate) is_paused: bool,
    /// Whether the pods were measured at their CPU limit.
    #[serde(skip)]
    pub(crate) is_at_limit: bool,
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
    pub(crate) field_in_manifest: Option<String>,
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

/// Searches the settings and the sizes of a case. `go_on` gets the number of settings so far after each few. If it returns false, the best
/// until then is judged.
pub fn advise(case: &Case, request: Request<'_>, go_on: &mut dyn FnMut(usize) -> bool) -> Advice {
    let outcome = Outcome::of_searches(
        case,
        Budget {
            candidates: request.candidates,
            go_on,
        },
        request.tradeoffs,
    );
    Advice::new(
        case,
        outcome,
        if request.has_levers {
            case.levers()
        } else {
            Vec::new()
        },
    )
}

impl Advice {
    /// The advice with the trade-off of this number, from 1, in place of its own settings.
    ///
    /// # Errors
    /// There is no such trade-off.
    pub fn select(self, case: &Case, number: usize) -> Result<Self, TuneError> {
        let last = self.points.len();
        let point = number
            .checked_sub(1)
            .and_then(|index| self.points.get(index));
        let settings = case.candidate(point.ok_or(TuneError::Point { number, last })?.set.clone());

        let outcome = Outcome {
            points: self.points,
            tried: self.tried,
            ..Outcome::of_selection(case, &settings, number)
        };
        Ok(Self::new(case, outcome, self.levers))
    }

    /// The run of the settings and the sizes with the given load.
    pub fn replay(&self, case: &Case) -> Replay {
        case.evaluator.first_replay(&self.whole)
    }

    fn new(case: &Case, outcome: Outcome, levers: Vec<Lever>) -> Self {
        let today = &case.unchanged;
        let settings = &outcome.choice.settings;
        let (world, at) = case.loads().first();
        let has_overload_goal =
            today.has_autoscaler && case.queue.is_none() && case.backlog.is_none();

        let not_checked = outcome.choice.not_checked(case);
        let sizes = Sizes::new(case, &outcome.choice, &not_checked);
        let placed_notes = case.notes(
            &outcome,
            if sizes.as_ref().is_some_and(Sizes::is_change) {
                &[]
            } else {
                &not_checked
            },
        );
        let remedy_for_flaps = outcome.calmer.map(|index| {
            outcome.points[index].remedy_for_flaps(&settings.set, &case.usage(settings))
        });

        Self {
            autoscaler: case.hpa().metadata.name.clone(),
            set: settings.set.clone(),
            changes: changes(case, settings),
            today: case.today().clone(),
            advised: case.usage(settings),
            judged: Judged {
                on: if case.queue.is_some() {
                    "the same load".to_owned()
                } else {
                    case.loads().judged_on.clone()
                },
                today: case.usage_on(today, Sample::HeldOut),
                advised: case.usage_on(settings, Sample::HeldOut),
            },
            gain: gain(case, settings).max(0.0),
            surge: has_overload_goal.then(|| case.surge(settings)).flatten(),
            notes: placed_notes
                .iter()
                .map(|note| note.text.clone())
                .chain(remedy_for_flaps)
                .collect(),
            price: case.goal.yardstick.price_of(PodSize::of_target(world, at)),
            levers,
            pods_at_lowest_load: case.pods_at_lowest_load(settings),
            sizes,
            offer: Offer::new(case, &outcome.choice.whole),
            not_checked,
            backlog: case.backlog.clone(),
            queue: case.queue_summary(settings),
            contradiction: case.record.contradiction.clone(),
            harm: outcome
                .objection
                .as_ref()
                .filter(|objection| objection.is_known_harm())
                .map(Objection::why),
            maximum_outcome: (has_overload_goal && outcome.selected.is_none())
                .then(|| case.maximum_outcome(settings))
                .flatten(),
            placed_notes,
            is_paused: case.is_paused,
            is_at_limit: case.is_at_limit,
            alternative: outcome.alternative,
            points: outcome.points,
            tried: outcome.tried,
            calmer: outcome.calmer,
            selected: outcome.selected,
            whole: outcome.choice.whole,
        }
    }
}

/// For a queue, it is the part of the pods or of the jobs that is better off, whichever is larger.
fn gain(case: &Case, settings: &Candidate) -> f64 {
    let new = case.cost(settings);
    let old = case.cost(&case.unchanged);

    match case.queue {
        Some(_) => {
            (1.0 - new.pods / old.pods.max(1.0)).max((old.late_percent - new.late_percent) / 100.0)
        }
        None => new.gain_over(old),
    }
}

/// Each field of these settings, with what it gains.
fn changes(case: &Case, settings: &Candidate) -> Vec<Changed> {
    let advised = case.usage(settings);

    let changes = case.knobs.iter().filter_map(|knob| {
        let mut others = settings.set.clone();
        let to = others.remove(&knob.field)?;
        let is_only_field = others.is_empty();

        let without = case.usage_with(others);
        let gain = match case.queue {
            Some(_) => queue::difference(&advised, &without),
            None => Difference::of(&advised, &without)
                .at_limit(case.is_at_limit)
                .to_string(),
        };
        let is_from_zero = knob.field == MINIMUM && case.queue.is_some() && case.scales_to_zero();

        Some(Changed {
            field: knob.field.clone(),
            from: if is_from_zero {
                0.into()
            } else {
                knob.today.clone()
            },
            to,
            gain: if is_only_field {
                gain
            } else {
                format!("{gain}, compared with the patch without this field")
            },
            field_in_manifest: path_in_scaled_object(case.manifest(), &knob.field),
        })
    });
    changes.collect()
}
