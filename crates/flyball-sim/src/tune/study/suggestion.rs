//! The one suggestion besides the advice: a lower minimum or another CPU request. Both spend the same reserve, so it is never both.
//!
//! A suggestion builds on the advice for the autoscaler, and must do no harm without it.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::notes::{Note, Place};
use super::{Fields, MINIMUM, Study, minimum, sizing};
use crate::engine::figures::cost::Requested;
use crate::tune::request::CpuRequest;
use crate::tune::study::minimum::record::CpuRecord;
use crate::tune::study::verdict::Verdict;

/// All results are those with the advice for the autoscaler.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Suggestion {
    /// What to change.
    #[serde(flatten)]
    pub change: SuggestedChange,
    /// What the pods reserve without the change.
    pub before: Requested,
    /// The same with it.
    pub after: Requested,
    /// The overload with it.
    pub overload_seconds: i64,
    /// How the results differ, such as `40% less cost`.
    pub gain: String,
    /// The suggestion and what to check, in sentences.
    pub notes: Vec<String>,
}

/// A field with today's value and the new one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
#[expect(missing_docs, reason = "the names of the fields say all")]
pub enum SuggestedChange {
    /// The CPU request of the main container.
    Request {
        container: String,
        from: String,
        to: String,
    },
    /// `spec.minReplicas`.
    Minimum { from: i32, to: i32 },
}

/// A suggestion, or else a note on why there is none, if that is worth one.
pub(super) type Attempt = Result<Suggestion, Option<String>>;

impl Suggestion {
    /// The hours of today's pods that it saves; negative if it costs more.
    pub fn saved_hours(&self) -> f64 {
        self.before.weighted_pod_hours - self.after.weighted_pod_hours
    }

    /// The fields of the autoscaler that it changes; none for a request.
    pub fn fields(&self) -> Fields {
        match self.change {
            SuggestedChange::Minimum { to, .. } => [(MINIMUM.to_owned(), to.into())].into(),
            SuggestedChange::Request { .. } => Fields::new(),
        }
    }

    /// The strategic merge patch for the workload; `None` for a minimum.
    pub fn workload_patch(&self) -> Option<Value> {
        let SuggestedChange::Request { container, to, .. } = &self.change else {
            return None;
        };

        let container = json!({"name": container, "resources": {"requests": {"cpu": to}}});
        Some(json!({"spec": {"template": {"spec": {"containers": [container]}}}}))
    }

    /// The change in a few words, such as `minimum 14 -> 7`.
    pub fn brief(&self) -> String {
        match &self.change {
            SuggestedChange::Request { from, to, .. } => format!("CPU request {from} -> {to}"),
            SuggestedChange::Minimum { from, to } => format!("minimum {from} -> {to}"),
        }
    }
}

/// Adds the suggestion that saves more to the verdict and returns it, or adds notes on why there is none. It only tries a request if it
/// gets one, and a minimum if it gets the `record`.
pub fn suggest(
    study: &Study,
    verdict: &mut Verdict,
    request: Option<&CpuRequest>,
    record: Option<CpuRecord>,
) -> Option<Suggestion> {
    if !study.has_day_of_usage() {
        return None;
    }
    let old = if verdict.set.is_empty() {
        study.today.clone()
    } else {
        study.test(verdict.set.clone())
    };

    let minimum = record.map_or(Err(None), |it| minimum::suggest(study, &old, it));
    let request = request.map_or(Err(None), |it| sizing::suggest(study, &old, it));

    // The rules of a suggestion replace the trade-off with half the minimum.
    verdict
        .alternative
        .take_if(|it| minimum::could_suggest(study, &it.set));

    match (minimum, request) {
        (Ok(minimum), Ok(request)) if request.saved_hours() > minimum.saved_hours() => {
            verdict.request = Some(request);
        }
        (Ok(minimum), _) => verdict.minimum = Some(minimum),
        (Err(why), request) => {
            verdict.has_note_on_minimum = why.is_some();
            verdict.add_note(why);
            verdict.request = request.map_err(|why| verdict.add_note(why)).ok();
        }
    }
    verdict.minimum.clone().or_else(|| verdict.request.clone())
}

impl Study {
    fn has_day_of_usage(&self) -> bool {
        let yardstick = &self.goal.yardstick;
        let is_measured = yardstick.is_recorded && !yardstick.is_from_status;
        let is_load = !self.trials.has_feedback() && self.backlog.is_none() && self.queue.is_none();

        is_measured && is_load && self.trials.has_a_day() && !self.is_paused
    }
}

impl Verdict {
    fn add_note(&mut self, text: Option<String>) {
        if let Some(text) = text {
            self.notes.push(text.clone());
            self.placed_notes.push(Note {
                place: Place::AfterResults,
                text,
            });
        }
    }
}
