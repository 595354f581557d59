//! The results of a backtest as data: the JSON of the command. Later releases may add fields, but don't change or remove any.

use std::cmp::Ordering;

use flyball_advice::Fields;
use flyball_advice::advice::sizes::Sizes;
use flyball_advice::review::ReviewedRule;
use flyball_manifest::change::patch::{Patch, has_private_list};
use flyball_sim::figures::capacity::Line;
use flyball_sim::figures::cost::Requested;
use flyball_sim::figures::usage::{Usage, waits};
use flyball_sim::figures::waits::Waits;
use serde::{Deserialize, Serialize, Serializer};
use serde_json::Value;

use crate::Missing;
use crate::chart::Chart;
use crate::cost::{Cost, Reserved};
use crate::fit::{Fit, tenths};
use crate::more_load::Need;
use crate::offer::OfferedAutoscaler;
use crate::past_change::PastChange;
use crate::patches::Patches;
use crate::queue::jobs::JobsSummary;
use crate::queue::judge::Backlog;
use crate::read::range::Grid;
use crate::subject::Subject;
use crate::subject::stand_in::WORKLOADS;
use crate::total::Total;

/// The results for all workloads.
#[derive(Clone, Debug, Serialize)]
pub struct Report {
    /// The version of this format.
    pub(crate) schema: u32,
    pub(crate) since: String,
    pub(crate) until: String,
    /// The time between two samples of the load.
    pub(crate) step_seconds: i64,
    pub(crate) missing: Vec<Missing>,
    pub(crate) total: Total,
    /// Overloaded workloads first, then the largest savings.
    #[serde(flatten, serialize_with = "by_autoscaler")]
    pub(crate) rows: Vec<Row>,
    #[serde(skip)]
    pub(crate) grid: Grid,
    #[serde(skip)]
    pub(crate) has_unit_prices: bool,
}

/// Programs read fields of `autoscalers` that a workload without one lacks, so those have their own list.
fn by_autoscaler<S: Serializer>(rows: &[Row], serializer: S) -> Result<S::Ok, S::Error> {
    let (autoscalers, workloads): (Vec<_>, Vec<_>) =
        rows.iter().partition(|row| row.has_autoscaler());
    serializer.collect_map([("autoscalers", autoscalers), ("workloads", workloads)])
}

/// What a backtest says about a workload.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    /// The proposed manifests are worse than today's.
    Worse,
    /// They are not.
    Acceptable,
    /// Other settings would have been better.
    Change,
    /// None of the tried settings would have been better.
    Keep,
    /// The replay agrees with the record, but can't show what other settings would do.
    NoAdvice,
    /// The replay does not agree with the record.
    NoFit,
    /// There is no replay, or a query has failed.
    #[default]
    Unknown,
}

/// The results for one workload.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Row {
    pub(crate) namespace: String,
    /// Kind and name of the HPA, or of its ScaledObject. Without an autoscaler, they are those of the workload.
    pub(crate) kind: String,
    pub(crate) name: String,
    #[serde(flatten)]
    pub(crate) judgement: Judgement,
    /// The kind and the name of the object from which an operator makes the workload.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) owner: Option<String>,
    /// Whether the command fails if it is not judged.
    #[serde(skip)]
    pub(crate) needs_verdict: bool,
    /// The part of its cost that injected sidecars have. They are not sized.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) injected_sidecars: Option<Reserved>,
    pub(crate) fit: Option<Fit>,
    /// Whether that is too bad for advice on its settings.
    #[serde(skip)]
    pub(crate) is_misfit: bool,
    /// Whether it only fits with CPU that is averaged over several scrapes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) smoothed: bool,
    pub(crate) startup_seconds: Option<i64>,
    /// The factor by which the recorded load was raised, so that the replay has as many pods as the record.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) calibration: Option<f64>,
    /// The error of a query, because of which it is not judged, or only in part.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) failed_query: Option<String>,
    /// The last change of its settings during the record.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) past_change: Option<PastChange>,
    /// What was derived about the jobs of a simulated queue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) queue: Option<JobsSummary>,
}

/// What follows from the replay of one autoscaler: advice, the verdict on a proposal, or why there is neither.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Judgement {
    pub outcome: Outcome,
    /// The change in a few words, or why there is no advice.
    pub summary: String,
    /// The simulation of today's settings.
    pub today: Option<Figures>,
    /// The simulation of the whole result, or of the proposal.
    pub changed: Option<Figures>,
    /// Both for load that the search has not seen.
    pub judged: Option<Judged>,
    /// Today's pod-hours, times the parts of cost and overload that the advice removes.
    pub gain: f64,
    /// Whether the full search has run, and not only about ten candidates.
    pub searched: bool,
    /// Whether today's settings have more than a little overload.
    #[serde(default)]
    pub overloaded: bool,
    /// A merge patch with the advice for the autoscaler alone, which is safe without the sizes; in a report, a JSON patch if a trigger changes.
    pub patch: Option<Value>,
    /// In that case the merge patch, which has all triggers with their credentials.
    #[serde(skip)]
    pub private_patch: Option<Value>,
    /// What each field of the patch gains, such as `target 50 -> 66: 13% less cost`.
    #[serde(default)]
    pub gains: Vec<String>,
    /// The best alternative to keeping the settings, or one that is far better than the advice; with its rule and its flag.
    #[serde(default)]
    pub held_back: Option<String>,
    #[serde(default)]
    pub surge: Option<Surge>,
    /// All fields of the autoscaler that the result changes, by their paths in an HPA.
    #[serde(default, skip_serializing_if = "Fields::is_empty")]
    pub fields: Fields,
    /// The requests and bounds of the result.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sizes: Option<Sizes>,
    /// If any size changes, the patches for the whole result.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub patches: Option<Patches>,
    /// Without a replay that fits, it is that of the recorded pods.
    #[serde(default)]
    pub cost: Option<Cost>,
    /// The part of the cost after the change that is only there because something was too small.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub raises: Option<Reserved>,
    /// A first HPA, on top of that change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub offer: Option<OfferedAutoscaler>,
    /// Only for a multiple of the load.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub need: Option<Need>,
    /// The rules that a proposal has not passed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rules: Vec<ReviewedRule>,
    /// The subjects that the input can't show, although a rule would check them for this change.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub not_checked: Vec<String>,
    pub notes: Vec<String>,
    /// If a backlog prevents advice, the outline of a scenario with its queue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue_scenario: Option<String>,
    /// If a counter of finished jobs would allow advice, the command that names one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue_command: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chart: Option<Chart>,
}

/// Cost and overload of one simulation.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Figures {
    pub pod_hours: f64,
    /// Only if the requests change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub requested: Option<Requested>,
    /// With a price.
    pub cost: Option<f64>,
    pub overload_seconds: i64,
    /// What those seconds are: `overloaded`, `near the limit`, `above the request` or `above target`.
    pub overload: String,
    /// The same with the metric and the amount.
    pub overload_is: String,
    /// The part of the load that was above that amount.
    pub overload_percent: f64,
    pub changes: i64,
    pub flaps: i64,
    /// Only for a simulated queue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waits: Option<Waits>,
}

/// The results on load that a search has not seen.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Judged {
    pub on: String,
    pub today: Figures,
    pub changed: Figures,
}

/// What happens if the peak load doubles within a minute, in a few words.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Surge {
    pub today: String,
    /// `None` if there is no change.
    pub changed: Option<String>,
}

impl Report {
    /// The results for each workload: overloaded workloads first, then the largest savings.
    pub fn rows(&self) -> &[Row] {
        &self.rows
    }

    /// The name of each workload that is not judged or only in part, with the reason.
    pub fn unjudged(&self) -> impl Iterator<Item = (String, &str)> {
        self.rows().iter().filter_map(|row| {
            let why = row.failed_query.as_ref().or_else(|| {
                (row.outcome() >= Outcome::NoAdvice).then_some(&row.judgement.summary)
            })?;
            Some((row.title(), why.as_str()))
        })
    }

    /// The number of workloads that had to be judged, but were not.
    pub fn missing_verdicts(&self) -> usize {
        self.rows()
            .iter()
            .filter(|row| row.needs_verdict && row.outcome() >= Outcome::NoAdvice)
            .count()
    }

    /// The number of workloads for which a query has failed. That doesn't matter for one that only its operator can change.
    pub fn failed_queries(&self) -> usize {
        self.rows()
            .iter()
            .filter(|row| row.failed_query.is_some() && !row.is_of_operator())
            .count()
    }

    /// What the rows are called in sentences.
    pub fn noun(&self) -> &'static str {
        if self.rows().iter().all(Row::has_autoscaler) {
            "autoscalers"
        } else {
            "workloads"
        }
    }
}

impl Judgement {
    /// One without results.
    pub(crate) fn new(outcome: Outcome, summary: String) -> Self {
        Self {
            outcome,
            summary,
            ..Self::default()
        }
    }

    /// The same with the way to advice for a backlog, which comes before the other notes.
    pub(crate) fn with_backlog(self, backlog: Option<&Backlog>) -> Self {
        let Some(Backlog {
            notes,
            scenario,
            command,
            ..
        }) = backlog.cloned()
        else {
            return self;
        };
        Self {
            notes: [&notes[..], &self.notes].concat(),
            queue_scenario: scenario,
            queue_command: command,
            ..self
        }
    }

    pub(crate) fn with_later_notes(self, later: Vec<String>) -> Self {
        Self {
            notes: [self.notes, later].concat(),
            ..self
        }
    }
}

impl Row {
    pub(crate) fn without_replay(subject: &Subject, judgement: Judgement) -> Self {
        let [kind, name] = subject.kind_and_name().map(str::to_owned);
        Self {
            namespace: subject.namespace().to_owned(),
            kind,
            name,
            owner: subject.operator().map(|(owner, _)| owner),
            needs_verdict: false,
            injected_sidecars: None,
            judgement,
            fit: None,
            is_misfit: false,
            smoothed: false,
            startup_seconds: None,
            calibration: None,
            failed_query: None,
            past_change: None,
            queue: None,
        }
    }

    /// Whether an HPA or a ScaledObject scales the workload.
    pub fn has_autoscaler(&self) -> bool {
        WORKLOADS.iter().all(|workload| workload.kind != self.kind)
    }

    /// Whether it has no autoscaler, and only its operator can change it. Such a workload changes no exit code.
    pub fn is_of_operator(&self) -> bool {
        self.owner.is_some() && !self.has_autoscaler()
    }

    /// The first HPA that it could get.
    pub const fn offer(&self) -> Option<&OfferedAutoscaler> {
        self.judgement.offer.as_ref()
    }

    /// What its pods reserve, today and with the change.
    pub const fn cost(&self) -> Option<Cost> {
        self.judgement.cost
    }

    /// What the backtest says.
    pub const fn outcome(&self) -> Outcome {
        self.judgement.outcome
    }

    /// The advice as a patch that anyone may see: a merge patch, or a list of JSON patch operations.
    pub const fn patch(&self) -> Option<&Value> {
        self.judgement.patch.as_ref()
    }

    /// If that is no merge patch, the one for `kubectl patch --type merge` and kustomize. Only the user may see it.
    pub const fn private_patch(&self) -> Option<&Value> {
        self.judgement.private_patch.as_ref()
    }

    /// All fields of the autoscaler that the result changes, by their paths in an HPA.
    pub const fn fields(&self) -> &Fields {
        &self.judgement.fields
    }

    /// The requests and bounds of the result, with the rules that hold the others.
    pub const fn sizes(&self) -> Option<&Sizes> {
        self.judgement.sizes.as_ref()
    }

    /// The same if any of them changes.
    pub(crate) fn new_sizes(&self) -> Option<&Sizes> {
        self.sizes().filter(|it| it.is_change())
    }

    /// The patches for a result with new sizes.
    pub const fn patches(&self) -> Option<&Patches> {
        self.judgement.patches.as_ref()
    }

    /// The row as a report has it.
    pub(crate) fn published(mut self, subject: &Subject) -> Self {
        let take_private = |patch: &mut Option<Value>| {
            let whole = patch.take_if(|it| has_private_list(it))?;
            *patch = Some(
                Patch::in_place_of(&whole, &subject.manifest)
                    .value()
                    .clone(),
            );
            Some(whole)
        };

        self.needs_verdict = subject.needs_verdict();
        self.judgement.private_patch = take_private(&mut self.judgement.patch);
        if let Some(patches) = &mut self.judgement.patches {
            patches.private_autoscaler = take_private(&mut patches.autoscaler);
        }

        if let Some(need) = &mut self.judgement.need {
            need.requests.clear();
        }
        self
    }

    /// A name for a file about it, without an extension. It is never a path.
    pub fn file_name(&self) -> String {
        let kind = self.kind.to_lowercase();
        let kind = kind.replace("horizontalpodautoscaler", "hpa");
        let name = format!("{}_{kind}_{}", self.namespace, self.name);
        name.replace(
            |c: char| !c.is_ascii_alphanumeric() && !"-_.".contains(c),
            "_",
        )
    }

    /// The order of the table: proposals that are worse or changes that did harm, overloaded workloads by their overload, and the others by their savings.
    pub(crate) fn order(&self, other: &Self) -> Ordering {
        let overload = |row: &Self| {
            let today = row
                .judgement
                .today
                .as_ref()
                .filter(|_| row.judgement.overloaded);
            today.map_or(0, |today| today.overload_seconds)
        };
        let key = |row: &Self| {
            (
                row.judgement.outcome != Outcome::Worse && !row.has_harmful_change(),
                -overload(row),
                row.judgement.outcome,
            )
        };

        let by_saving = other.saving().total_cmp(&self.saving());
        let by_hours = other.saved_hours().total_cmp(&self.saved_hours());
        key(self).cmp(&key(other)).then(by_saving).then(by_hours)
    }

    /// Comparable between rows; negative if the change costs more.
    pub(crate) fn saving(&self) -> f64 {
        self.judgement.cost.map_or(0.0, Cost::saving)
    }

    /// The same in hours of its own pods of today.
    pub(crate) fn saved_hours(&self) -> f64 {
        let both = self
            .judgement
            .today
            .as_ref()
            .zip(self.judgement.changed.as_ref());
        both.map_or(0.0, |(today, changed)| {
            today.weighted_hours() - changed.weighted_hours()
        })
    }

    /// `NAMESPACE/NAME`.
    pub(crate) fn title(&self) -> String {
        format!("{}/{}", self.namespace, self.name)
    }
}

impl Figures {
    /// The cost in hours of today's pods.
    pub(crate) fn weighted_hours(&self) -> f64 {
        self.requested
            .map_or(self.pod_hours, |it| tenths(it.weighted_pod_hours))
    }

    /// The `price` is that of one of these pods for an hour.
    pub(crate) fn of(usage: &Usage, requested: Option<Requested>, price: Option<f64>) -> Self {
        let hours = usage.pod_hours();
        let line = usage.line.as_ref();
        Self {
            // The record of a queue can be as short as ten minutes.
            pod_hours: match waits(usage) {
                Some(_) => (usage.pod_hours() * 100.0).round() / 100.0,
                None => tenths(usage.pod_hours()),
            },
            waits: waits(usage),
            requested,
            cost: price.map(|price| (price * hours * 100.0).round() / 100.0),
            overload_seconds: usage.overload_seconds,
            overload: line.map_or("unknown", |it| it.basis.words()).to_owned(),
            overload_is: line.map_or_else(|| "unknown".to_owned(), Line::describe),
            overload_percent: (usage.overload_percent * 1000.0).round() / 1000.0,
            changes: usage.changes,
            flaps: usage.flaps,
        }
    }
}
