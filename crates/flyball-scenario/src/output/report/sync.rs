//! One sync in a report, taken from the steps of the decision.

use flyball_core::final_reason::FinalReason;
use flyball_core::time::Instant;
use flyball_sim::Second;
use flyball_sim::number::{float, integer32, second};
use flyball_sim::recording::Decided;
use flyball_sim::world::{Autoscaler, START};
use flyball_trace::hold::named_hold;
use flyball_trace::real::Real;
use flyball_trace::record::DecisionRecord;
use flyball_trace::step::{Compared, Held, Limit, Measure, Step};
use flyball_trace::text;
use flyball_trace::text::line_with_minimum;
use serde::Serialize;

/// One sync.
#[derive(Clone, Debug, Serialize)]
pub struct SyncReport {
    /// The second of the sync.
    pub at: Second,
    /// The replica count before.
    pub from: i32,
    /// The replica count after.
    pub to: i32,
    /// The replica count that the metrics call for, before stabilization windows, scaling policies,
    /// `minReplicas` and `maxReplicas` apply.
    pub recommendation: Option<i32>,
    /// The recommendation if there were no tolerance: the replica count for the last ratio, rounded
    /// up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub asked: Option<i32>,
    /// Why the autoscaler did not scale.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hold: Option<String>,
    /// Usage and target as first measured.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub compared: Option<Compared>,
    /// Usage divided by the target, as first measured.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ratio: Option<Real>,
    /// The ratio with missing and unready pods included, if there are any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ratio_refilled: Option<Real>,
    /// The range of ratios within the tolerance.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub band: Option<[Real; 2]>,
    /// The number of pods whose samples were used; absent if the metric is not one of pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reporting: Option<i64>,
    /// The number of existing pods.
    pub existing: i32,
    /// The recommendation that a stabilization window kept, with the second in which it was made.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub held_by: Option<[i32; 2]>,
    /// The policy or bound that limited the replica count, if any did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cut_by: Option<Limit>,
    /// The number of pods above the recommendation.
    pub surplus: i32,
    /// The decision in one sentence.
    pub text: String,
}

impl SyncReport {
    /// One sync of a run that began at `start`.
    pub fn of(decided: &Decided, start: Instant) -> Self {
        Self::with_line(decided, start, text::line(&decided.record).to_string())
    }

    /// `line` is the sentence for a decision of the autoscaler itself.
    fn with_line(decided: &Decided, start: Instant, line: String) -> Self {
        let Decided { at, pods, record } = decided;
        let mut found = MetricSteps::of(record, start);
        if record.final_reason() == Some(FinalReason::Pause) {
            // The replica count would be the same without any window or policy.
            found.held_by = None;
            found.cut_by = None;
        }

        let to = record.to.unwrap_or(pods.existing);
        let recommendation = record.recommendation.map(|found| found.replicas.max(0));
        let name = &record.autoscaler.name;
        let from = record.from.unwrap_or(pods.existing);
        let text = match decided.intervention() {
            Some(what) if from == to => format!("{name} stays at {to}: {what}"),
            Some(what) => format!("{name} {from} -> {to}  {what}"),
            None => line,
        };

        Self {
            at: *at,
            from,
            to,
            recommendation,
            asked: found.asked,
            hold: record.hold.clone(),
            compared: found.compared,
            ratio: found.ratio,
            ratio_refilled: found.ratio_refilled,
            band: found.band,
            reporting: found.reporting,
            existing: pods.existing,
            held_by: found.held_by,
            cut_by: found.cut_by,
            surplus: recommendation.map_or(0, |wanted| (to - wanted).max(0)),
            text,
        }
    }

    /// Why the autoscaler did not scale.
    pub(super) fn reason_for_staying(&self) -> Option<FinalReason> {
        FinalReason::of_id(self.hold.as_deref()?)
    }
}

/// What a report keeps of the syncs of one autoscaler.
#[derive(Clone, Default)]
pub(super) struct Syncs {
    /// The first sync with all its steps, which say why an autoscaler can't scale.
    pub first: Option<Decided>,
    pub reports: Vec<SyncReport>,
}

impl Syncs {
    pub(super) fn push(&mut self, decided: &Decided, autoscaler: &Autoscaler) {
        self.first.get_or_insert_with(|| decided.clone());

        let min = autoscaler.policy.min();
        let line = line_with_minimum(&decided.record, min);
        let mut report = SyncReport::with_line(decided, START, line);

        if let Some(FinalReason::Hold(hold)) = report.reason_for_staying()
            && let Some(recommended) = report.recommendation
        {
            report.hold = Some(
                named_hold(hold, report.to, recommended, min)
                    .id()
                    .to_owned(),
            );
        }
        self.reports.push(report);
    }
}

/// The steps of the metric that determined the replica count.
#[derive(Default)]
struct MetricSteps {
    asked: Option<i32>,
    compared: Option<Compared>,
    ratio: Option<Real>,
    ratio_refilled: Option<Real>,
    band: Option<[Real; 2]>,
    reporting: Option<i64>,
    held_by: Option<[i32; 2]>,
    cut_by: Option<Limit>,
}

/// The number of replicas with which the metric would meet its target.
fn asked(measure: &Measure) -> i32 {
    integer32((measure.ratio.0 * float(measure.entries)).ceil())
}

impl MetricSteps {
    fn of(record: &DecisionRecord, start: Instant) -> Self {
        let leading = record
            .recommendation
            .and_then(|found| found.metric)
            .unwrap_or(0);

        let mut found = Self::default();
        for step in &record.steps {
            match step {
                Step::Sorted { metric, pods } if *metric == leading => {
                    found.reporting = Some(pods.counted);
                }
                Step::Ratio {
                    metric,
                    measure,
                    band,
                    ..
                } if *metric == leading => {
                    found.asked = Some(asked(measure));
                    found.compared = Some(measure.compared);
                    found.ratio = Some(measure.ratio);
                    found.band = Some([band.lowest, band.highest]);
                }
                Step::Refilled {
                    metric, measure, ..
                } if *metric == leading => {
                    found.asked = Some(asked(measure));
                    found.ratio_refilled = Some(measure.ratio);
                }
                Step::Stabilized {
                    held: Some(Held::Up | Held::Down),
                    by: Some(by),
                    ..
                } => {
                    found.held_by = Some([by.replicas, second((by.at_ms - start.0) / 1000)]);
                }
                Step::Limited { by, .. } if *by != Limit::Nothing => found.cut_by = Some(*by),
                _ => {}
            }
        }
        found
    }
}
