//! Computes recorded decisions again: as they were, or with another specification.
//!
//! It uses only what a record contains, and never the present state of a cluster.

pub mod compare;

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerSpec};
use flyball_api::options::Annotated;
use flyball_core::groups::{GroupRule, Groups, Sums};
use flyball_core::history::History;
use flyball_core::metric::{Metric, Named};
use flyball_core::options::PODS_BUSY;
use flyball_core::outcome::WriteResult;
use flyball_core::policy::Policy;
use flyball_core::snapshot::Previous;
use flyball_core::step::Steps;
use flyball_core::time::Instant;
use flyball_hpa::lower;
use flyball_hpa::options::in_force;
use flyball_hpa::reading::Gathered;
use flyball_trace::convert;
use flyball_trace::inputs::Summed;
use flyball_trace::record::DecisionRecord;
use serde::Deserialize as _;
use thiserror::Error;

use crate::input::inputs::{Inputs, Verdict};

/// Why a decision can't be computed again.
#[derive(Debug, Error)]
pub enum ReplayError {
    /// The record says what was decided, but not what that was based on.
    #[error(
        "the record has no inputs; `flyball controller --record DIR` writes records that have them"
    )]
    NoInputs,
    /// The autoscaler in the record has fields that this version can't read.
    #[error("the autoscaler in the record can't be read")]
    Autoscaler(#[source] serde_json::Error),
    /// The other specification reads something that the controller did not read.
    #[error(
        "the records have no values for {0}: you can try other settings for the same metrics, but not other metrics"
    )]
    Metric(String),
}

/// The decision of a record, computed again.
///
/// # Errors
/// The record has no inputs that this version can read.
pub fn again(record: &DecisionRecord) -> Result<DecisionRecord, ReplayError> {
    let autoscaler = autoscaler(record)?;
    decided(record, &autoscaler, None).map(|(again, _)| again)
}

/// Decisions of one autoscaler with another specification and the recorded options. It remembers its own recommendations. This is exact until the
/// replica count becomes another one; later decisions can't be compared, because the number of pods would differ.
#[derive(Debug)]
pub struct Other {
    spec: HorizontalPodAutoscalerSpec,
    history: Option<History>,
}

impl Other {
    /// Begins with the next record.
    pub fn new(spec: HorizontalPodAutoscalerSpec) -> Self {
        Self {
            spec,
            history: None,
        }
    }

    /// What would have been decided in place of `record`, the next one of the autoscaler.
    ///
    /// # Errors
    /// The record has no inputs, or none for a metric of the specification.
    pub fn decide(&mut self, record: &DecisionRecord) -> Result<DecisionRecord, ReplayError> {
        let mut autoscaler = autoscaler(record)?;
        let target = autoscaler.spec.scale_target_ref;
        autoscaler.spec = self.spec.clone();
        autoscaler.spec.scale_target_ref = target;
        let (other, history) = decided(record, &autoscaler, self.history.take())?;
        self.history = Some(history);
        Ok(other)
    }
}

fn autoscaler(record: &DecisionRecord) -> Result<HorizontalPodAutoscaler, ReplayError> {
    let inputs = record.inputs.as_ref().ok_or(ReplayError::NoInputs)?;
    HorizontalPodAutoscaler::deserialize(&inputs.hpa).map_err(ReplayError::Autoscaler)
}

/// The autoscaler of a record, what the controller read, and the decision on it.
pub(crate) fn recorded(
    record: &DecisionRecord,
) -> Result<(HorizontalPodAutoscaler, Inputs, Verdict), ReplayError> {
    let autoscaler = autoscaler(record)?;
    let (inputs, verdict) = verdict(record, &autoscaler, None)?;
    Ok((autoscaler, inputs, verdict))
}

/// The decision on `autoscaler` with the inputs of a record, and what is remembered of it.
fn decided(
    record: &DecisionRecord,
    autoscaler: &HorizontalPodAutoscaler,
    history: Option<History>,
) -> Result<(DecisionRecord, History), ReplayError> {
    let (inputs, verdict) = verdict(record, autoscaler, history)?;
    let steps = Steps(verdict.steps);
    let again = convert::record(&inputs.policy, inputs.now, &verdict.outcome, &steps);
    Ok((again, verdict.outcome.history))
}

fn verdict(
    record: &DecisionRecord,
    autoscaler: &HorizontalPodAutoscaler,
    history: Option<History>,
) -> Result<(Inputs, Verdict), ReplayError> {
    let then = record.inputs.as_ref().ok_or(ReplayError::NoInputs)?;
    let policy = lower::policy(autoscaler, &then.settings);
    let original = lower::policy(&self::autoscaler(record)?, &then.settings);

    let readings = policy
        .metrics
        .iter()
        .map(|metric| reading(metric, &policy, &original, &then.readings))
        .collect::<Result<_, _>>()?;
    let inputs = Inputs {
        now: Instant(record.at_ms),
        previous: previous_status(record, autoscaler),
        generation: autoscaler.metadata.generation,
        scale: then.scale.clone(),
        selection: then.selection.clone(),
        readings,
        history: history.unwrap_or_else(|| then.history.clone()),
        policy,
    };

    let written = match &then.write_error {
        Some(error) => WriteResult::Failed(error.clone()),
        None => WriteResult::Written,
    };
    // The settings of a record have the autoscaler's safer rules already.
    let mut options = Annotated::of(autoscaler);
    flyball_hpa::outdated::hold_scale_downs(autoscaler, &mut options);
    let options = in_force(&options, inputs.now, then.busy_pods());
    let options = options.with_safe_replicas(then.safe_replicas());
    let options = options.with_unknown_pods(then.unknown_pods());
    let verdict = inputs.verdict(Some(&options), &written, then.written_at);
    Ok((inputs, verdict))
}

/// Before 0.3.0, a failed read ended the wait for busy pods. Such a record must still give the same conditions.
fn previous_status(record: &DecisionRecord, autoscaler: &HorizontalPodAutoscaler) -> Previous {
    let mut previous = lower::previous(&autoscaler.status);

    let has_failed = record.recommendation.is_none() && record.error.is_some();
    if has_failed && record.conditions.iter().all(|one| one.kind != PODS_BUSY) {
        previous
            .conditions
            .retain(|one| one.kind.name() != PODS_BUSY);
    }
    previous
}

/// The reading of a metric, found by what it measures.
fn reading(
    metric: &Metric,
    policy: &Policy,
    original: &Policy,
    readings: &[Summed],
) -> Result<Gathered, ReplayError> {
    let is_same =
        |other: &Metric| other.source == metric.source && other.target.kind == metric.target.kind;
    let index = original.metrics.iter().position(|other| is_same(other));
    let index = index.ok_or_else(|| ReplayError::Metric(Named(metric).to_string()))?;

    let rule = GroupRule::new(metric, &policy.settings);
    let groups = |sums: &Sums| {
        let mut sums = sums.clone();
        let before = GroupRule::new(&original.metrics[index], &original.settings);
        if let Some(request) = rule.request.as_ref().filter(|_| rule != before) {
            // The usage assumed for a pod without a sample depends on the target.
            sums.missing.assumed = sums.missing.request.wrapping_mul(request.assumed_percent) / 100;
        }
        Groups::of_sums(rule.clone(), sums)
    };

    Ok(match readings.get(index) {
        Some(Summed::PerPod(sums)) => Gathered::PerPod(groups(sums)),
        Some(Summed::Object(value, sums)) => Gathered::Object(*value, groups(sums)),
        Some(Summed::External(values, sums)) => Gathered::External(values.clone(), groups(sums)),
        Some(Summed::BadSelector(text)) => Gathered::BadSelector(text.clone()),
        Some(Summed::Unavailable(text)) => Gathered::Unavailable(text.clone()),
        None => Gathered::Unavailable("the controller did not need it then".into()),
    })
}
