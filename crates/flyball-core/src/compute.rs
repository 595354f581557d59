//! Asks each metric for a replica count, takes the largest, and decides what a failed metric means
//! for the others. The windows and bounds come later, in `behavior`.

use std::sync::Arc;

use crate::condition::{ConditionKind, ConditionState, Statement};
use crate::decide::Pass;
use crate::failure::{ComputeError, Failure, MetricFailure};
use crate::groups::Groups;
use crate::message::{Event, Message, Reason};
use crate::metric::aggregate::{Aggregate, Origin};
use crate::metric::per_pod::{PerPod, Proposal};
use crate::metric::{Aim, Metric, Source, aggregate};
use crate::outcome::{Action, Computation, Fault, Metrics, Slot};
use crate::policy::Text;
use crate::ratio::Band;
use crate::safer::{self, SaferRule, negative_values};
use crate::snapshot::{Reading, ScaleView};
use crate::step::{Hold, Recorder, Step, record};

/// The result over the metrics read so far.
pub(crate) struct Best {
    pub(crate) replicas: i32,
    pub(crate) metric: Option<Arc<Metric>>,
    pub(crate) hold: Option<Hold>,
    pub(crate) invalid: usize,
    pub(crate) first: Option<MetricFailure>,
}

impl<R: Recorder> Pass<'_, R> {
    /// Upstream: horizontal.go `computeReplicasForMetrics`, 1.37.2.
    pub(crate) fn compute(&mut self, scale: ScaleView) -> Result<Best, ComputeError> {
        if let Err(error) = &self.snapshot.selection {
            return Err(self.unselectable(error));
        }
        let policy = self.policy;
        let mut best = Best {
            replicas: 0,
            metric: None,
            hold: None,
            invalid: 0,
            first: None,
        };
        for (index, metric) in policy.metrics.iter().enumerate() {
            match self.propose(index, metric, scale) {
                Ok(proposal) => {
                    let proposal = self.corrected(index, proposal, scale);
                    self.take(index, metric, proposal, &mut best);
                }
                Err(failure) => self.fail(index, metric, failure, &mut best),
            }
        }
        self.decision.status.metrics = Metrics::Slots(std::mem::take(&mut self.slots));
        self.judge(scale, best)
    }

    fn unselectable(&mut self, error: &ComputeError) -> ComputeError {
        record!(self.recorder, Step::Unselectable(error.clone()));
        self.decision.status.metrics = Metrics::None;
        self.decision.hold = Some(Hold::Selector);

        let text = || Message::Unselectable(error.clone());
        let condition = match error {
            ComputeError::SelectorMissing => Some((
                Reason::SelectorRequired,
                Reason::InvalidSelector,
                Message::SelectorMissing,
            )),
            ComputeError::SelectorInvalid(_) => {
                Some((Reason::InvalidSelector, Reason::InvalidSelector, text()))
            }
            ComputeError::Ambiguous { .. } => {
                Some((Reason::AmbiguousSelector, Reason::AmbiguousSelector, text()))
            }
            // For these two, upstream returns the error and sets neither event nor condition.
            ComputeError::Deleted { .. } | ComputeError::Metrics { .. } => None,
        };

        if let Some((event, reason, message)) = condition {
            self.emit(|| Event::warning(event, text()));
            self.set_condition(|| Statement::fails(ConditionKind::ScalingActive, reason, message));
        }

        error.clone()
    }

    /// The replica count that one metric recommends. Upstream: horizontal.go
    /// `computeReplicasForMetric`, 1.37.2.
    fn propose(
        &mut self,
        index: usize,
        metric: &Metric,
        scale: ScaleView,
    ) -> Result<Proposal, Failure> {
        if matches!(metric.source, Source::Unknown { .. }) {
            return Err(Failure::UnknownSource);
        }

        let reading = self.snapshot.readings.get(index);
        let aim = metric.aim();
        let release = self.policy.settings.release();
        let rules = self.policy.settings.options.safer;
        if rules.has(SaferRule::RejectNegativeValues) && reading.is_some_and(negative_values::is_in)
        {
            return Err(Failure::Negative);
        }

        match (reading, aim) {
            // The order decides which error is reported: Object and Pods parse their selector
            // first, External checks its target first.
            (Some(Reading::BadSelector(text)), _) if !metric.is_external() => {
                Err(Failure::Selector(text.clone()))
            }
            (_, Aim::Nothing) => Err(Failure::NoTarget),
            (Some(Reading::BadSelector(text)), _) => Err(Failure::Selector(text.clone())),
            (Some(Reading::Unavailable(error)), _) => Err(self.fetch_failed(error.clone())),
            (Some(Reading::AtMost(replicas)), _) => Ok(Proposal {
                replicas: *replicas,
                slot: Slot::Empty,
                hold: None,
                ratio: f64::NAN,
            }),
            (Some(Reading::PerPod(groups)), _) => {
                let band = Band::of(self.policy);
                let missing = self.policy.settings.options.missing_pods;
                PerPod {
                    index,
                    groups,
                    aim,
                    band,
                    missing,
                }
                .propose(release, scale.spec, self.recorder)
            }
            (Some(Reading::Object { value, groups }), _) => {
                let total = self.total(index, Origin::Object, *value, aim);
                self.propose_total(total, aim, scale, groups)
            }
            (Some(Reading::External { values, groups }), _) => {
                let usage = aggregate::sum(values, matches!(aim, Aim::AverageValue(_)), release);
                let total = self.total(index, Origin::External, usage, aim);
                self.propose_total(total, aim, scale, groups)
            }
            (None, _) => Err(self.fetch_failed("no reading was taken".into())),
        }
    }

    /// What the safer rules leave of a proposal.
    fn corrected(&mut self, index: usize, proposal: Proposal, scale: ScaleView) -> Proposal {
        let rules = self.policy.settings.options.safer;
        if rules.is_empty() {
            return proposal;
        }
        let Some((rule, replicas)) = safer::correct(rules, &proposal, scale.spec) else {
            return proposal;
        };
        record!(
            self.recorder,
            Step::Corrected {
                metric: index,
                rule,
                replicas,
            }
        );
        Proposal {
            replicas,
            hold: Some(Hold::SaferRule),
            ..proposal
        }
    }

    fn fetch_failed(&self, error: Text) -> Failure {
        Failure::Fetch {
            namespace: self.policy.target.namespace.clone(),
            error,
        }
    }

    fn total(&self, index: usize, origin: Origin, usage: i64, aim: Aim) -> Aggregate {
        let target = match aim {
            Aim::Value(target) | Aim::AverageValue(target) => target,
            Aim::Utilization(percent) => i64::from(percent),
            Aim::Nothing => 0,
        };
        Aggregate {
            index,
            origin,
            usage,
            target,
            band: Band::of(self.policy),
        }
    }

    fn propose_total(
        &mut self,
        total: Aggregate,
        aim: Aim,
        scale: ScaleView,
        groups: &Groups,
    ) -> Result<Proposal, Failure> {
        let release = self.policy.settings.release();
        match aim {
            Aim::AverageValue(_) => Ok(total.propose_average(release, scale, self.recorder)),
            _ => total.propose_value(release, scale, groups, self.recorder),
        }
    }

    /// Keeps the larger of two proposals. On a tie the earlier metric stays. While the result is
    /// zero, the next proposal replaces it, even a negative one.
    fn take(&mut self, index: usize, metric: &Arc<Metric>, proposal: Proposal, best: &mut Best) {
        self.slots.push(proposal.slot);
        let action = Action::between(self.snapshot.previous.current, proposal.replicas);
        let fault = Fault::None;
        self.decision.computations.push(Computation {
            metric: index,
            action,
            fault,
        });
        if best.replicas == 0 || proposal.replicas > best.replicas {
            best.replicas = proposal.replicas;
            best.metric = Some(metric.clone());
            best.hold = proposal.hold;
        }
    }

    fn fail(&mut self, index: usize, metric: &Arc<Metric>, failure: Failure, best: &mut Best) {
        let failure = MetricFailure {
            metric: metric.clone(),
            failure,
        };
        record!(
            self.recorder,
            Step::Failed {
                metric: index,
                failure: failure.clone(),
            }
        );

        self.slots.push(Slot::Empty);
        let fault = if failure.is_spec_error() {
            Fault::Spec
        } else {
            Fault::Internal
        };
        let action = Action::None;
        self.decision.computations.push(Computation {
            metric: index,
            action,
            fault,
        });

        self.emit(|| {
            Event::warning(
                failure.reason(),
                Message::MetricFailedEvent(failure.clone()),
            )
        });

        best.invalid = best.invalid.saturating_add(1);
        best.first.get_or_insert(failure);
    }

    /// Whether the result may be used. If a metric failed, the target may scale up or stay, but
    /// not scale down.
    fn judge(&mut self, scale: ScaleView, best: Best) -> Result<Best, ComputeError> {
        let total = self.policy.metrics.len();
        let all_failed = best.invalid >= total;
        let blocked = best.invalid > 0 && best.replicas < scale.spec;

        match &best.first {
            Some(first) if all_failed || blocked => {
                self.set_condition(|| {
                    Statement::fails(
                        ConditionKind::ScalingActive,
                        first.reason(),
                        Message::MetricFailed(first.clone()),
                    )
                });

                let hold = if all_failed {
                    Hold::MetricsFailed
                } else {
                    Hold::PartialFailure
                };
                self.decision.hold = Some(hold);

                let first = first.clone();
                Err(ComputeError::Metrics {
                    invalid: best.invalid,
                    total,
                    first,
                })
            }
            None if all_failed => {
                // Only with an empty list of metrics, which the API server never stores. Upstream
                // sets an empty condition and continues with -1 replicas.
                self.set_condition(|| Statement {
                    kind: ConditionKind::Other("".into()),
                    state: ConditionState::Other("".into()),
                    reason: Reason::Nothing,
                    message: Message::Nothing,
                });
                Ok(Best {
                    replicas: -1,
                    ..best
                })
            }
            _ => {
                if let Some(metric) = &best.metric {
                    self.set_condition(|| {
                        Statement::holds(
                            ConditionKind::ScalingActive,
                            Reason::ValidMetricFound,
                            Message::ValidMetric(metric.clone()),
                        )
                    });
                }
                Ok(best)
            }
        }
    }
}
