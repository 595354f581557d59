//! What the core reads of a situation, made as the controller makes it, and the decision on it. A question of the kind "what
//! would happen if" changes the inputs, or the situation they are made of, and decides again.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, MetricValueStatus};
use flyball_api::quantity::Quantity;
use flyball_api::selector::Selector;
use flyball_core::conclude::conclude;
use flyball_core::decide::{Decider, Decision, decide_with};
use flyball_core::failure::{ComputeError, ScaleProblem};
use flyball_core::groups::{Class, GroupRule, Groups, Member};
use flyball_core::history::History;
use flyball_core::metric::{Aim, Metric};
use flyball_core::options::{self, InForce, Override};
use flyball_core::outcome::{Outcome, WriteResult};
use flyball_core::pod::PodFacts;
use flyball_core::policy::{Policy, Settings};
use flyball_core::snapshot::{Previous, ScaleView, Snapshot};
use flyball_core::step::{Recorder, Silent, Step, Steps};
use flyball_core::time::Instant;
use flyball_hpa::pod::PodDetail;
use flyball_hpa::reading::{self, Gathered};
use flyball_hpa::{lower, pod};

use crate::input::served::{Answer, entry};
use crate::input::situation::Situation;

/// What the core reads.
#[derive(Clone, Debug)]
pub struct Inputs {
    /// When the sync runs.
    pub now: Instant,
    /// What the autoscaler wants.
    pub policy: Policy,
    /// What the last sync left in the status.
    pub previous: Previous,
    /// `metadata.generation`.
    pub generation: i64,
    /// The two counts of the scale.
    pub scale: Result<ScaleView, ScaleProblem>,
    /// Why the pods can't be told apart, if so.
    pub selection: Result<(), ComputeError>,
    /// One reading a metric.
    pub readings: Vec<Gathered>,
    /// What the controller remembers.
    pub history: History,
}

/// A decision with its steps.
#[derive(Clone, Debug)]
pub struct Verdict {
    /// `spec.replicas` of the target before; `None` if it can't be read.
    pub from: Option<i32>,
    /// The same after the sync.
    pub to: Option<i32>,
    /// What the decision looked at, in order.
    pub steps: Vec<Step>,
    /// The outcome after the write.
    pub outcome: Outcome,
}

impl Inputs {
    /// The inputs of the next sync.
    pub fn new(situation: &Situation) -> Self {
        Self::with(situation, &situation.hpa)
    }

    /// The inputs of the next sync if the autoscaler were `hpa`.
    pub fn with(situation: &Situation, hpa: &HorizontalPodAutoscaler) -> Self {
        Self::under(situation, hpa, &situation.controller.settings)
    }

    /// The inputs of the next sync if the controller had these settings, too.
    pub fn under(
        situation: &Situation,
        hpa: &HorizontalPodAutoscaler,
        settings: &Settings,
    ) -> Self {
        Self::of_pods(situation, &situation.lowered(), hpa, settings)
    }

    /// The same with the pods of [`Situation::lowered`], which many trials can share.
    pub(crate) fn of_pods(
        situation: &Situation,
        pods: &[(PodFacts, PodDetail)],
        hpa: &HorizontalPodAutoscaler,
        settings: &Settings,
    ) -> Self {
        let Situation { now, .. } = situation;
        let policy = lower::policy(hpa, settings);
        let scale = situation.scale.as_ref().map_err(Clone::clone);
        let view = scale.clone().map(|scale| ScaleView {
            spec: scale.spec.replicas,
            status: scale.status.replicas,
        });

        let answers = situation.answers(hpa, &policy);
        // The averages in a status are those of the pods before the last change of the size.
        let replicas = match situation.hpa.status.current_replicas {
            0 => view.as_ref().map_or(0, |view| view.status),
            measured => measured,
        };

        let readings = policy.metrics.iter().zip(&answers).map(|(metric, answer)| {
            let groups = |samples| {
                let pods = pods.iter().map(|(facts, detail)| (facts, detail));
                reading::groups(metric, &policy, pods, samples, *now)
            };
            let none = BTreeMap::default();
            match answer {
                Answer::PerPod(samples) => Gathered::PerPod(groups(samples)),
                Answer::Object(value, _) => Gathered::Object(*value, groups(&none)),
                Answer::External(series) => {
                    Gathered::External(series.iter().map(|one| one.value).collect(), groups(&none))
                }
                Answer::BadSelector(text) => Gathered::BadSelector(text.clone()),
                Answer::Unavailable(text) => Gathered::Unavailable(text.clone()),
                Answer::InStatus(figure) => of_status(metric, &policy, figure, replicas),
                Answer::Unknown => Gathered::Unavailable("it was not requested".into()),
            }
        });
        let readings = readings.collect();

        Self {
            now: *now,
            previous: lower::previous(&hpa.status),
            generation: hpa.metadata.generation,
            selection: situation.selection(),
            scale: view,
            readings,
            history: situation.memory.history(),
            policy,
        }
    }

    /// The decision with its steps, as if the size could be written.
    pub fn decide(&self) -> Verdict {
        self.decide_and_write(&WriteResult::Written, self.now)
    }

    /// The decision with its steps. `written` is what became of the write, and `at` when that was known.
    pub(crate) fn decide_and_write(&self, written: &WriteResult, at: Instant) -> Verdict {
        self.verdict(None, written, at)
    }

    /// The same; with `options`, it is the decision after them.
    pub(crate) fn verdict(
        &self,
        options: Option<&InForce>,
        written: &WriteResult,
        at: Instant,
    ) -> Verdict {
        let mut steps = Steps::default();
        let decision = self.pass(&mut steps, |decision, snapshot| match options {
            Some(options) => options::apply(decision, &self.policy, snapshot, options),
            None => decision,
        });
        let conclude = if options.is_some() {
            options::conclude
        } else {
            conclude
        };
        let from = self.scale.as_ref().ok().map(|scale| scale.spec);
        Verdict {
            from,
            to: decision.scale_to.or(from),
            steps: steps.0,
            outcome: conclude(decision, written, at),
        }
    }

    /// The size after the sync alone.
    pub fn size(&self) -> Option<i32> {
        let from = self.scale.as_ref().ok().map(|scale| scale.spec);
        self.pass(&mut Silent, |decision, _| decision)
            .scale_to
            .or(from)
    }

    /// What options make of a decision that ends with `size`; and if that is another size, the option and its message.
    pub(crate) fn overridden(
        &self,
        size: i32,
        options: &InForce,
    ) -> (i32, Option<(Override, String)>) {
        let decision = self.pass(&mut Silent, |mut decision, snapshot| {
            decision.scale_to = Some(size);
            options::apply(decision, &self.policy, snapshot, options)
        });
        let from = self.scale.as_ref().map_or(size, |scale| scale.spec);
        let to = decision.scale_to.unwrap_or(from);
        let status = conclude(decision, &WriteResult::Written, self.now).status;
        let why = options::overridden(&status.conditions);
        (to, why.map(|(by, message)| (by, message.to_string())))
    }

    /// The names of the samples of one metric whose pod doesn't exist.
    pub fn extraneous(&self, situation: &Situation, metric: usize) -> Vec<String> {
        let answers = situation.answers(&situation.hpa, &self.policy);
        let Some(Answer::PerPod(samples)) = answers.get(metric) else {
            return Vec::new();
        };
        let exists = |name: &str| situation.pods.iter().any(|pod| pod.metadata.name == name);
        let names = samples.keys().filter(|name| !exists(name));
        names.map(ToString::to_string).collect()
    }

    /// What each pod counts as for one metric, by the name of the pod; nothing if the metric has no samples of pods.
    pub fn sorted(&self, situation: &Situation, metric: usize) -> Vec<(String, Class)> {
        let answers = situation.answers(&situation.hpa, &self.policy);
        let facts: Vec<_> = situation.facts().collect();
        let Some((metric, answer)) = self.policy.metrics.get(metric).zip(answers.get(metric))
        else {
            return Vec::new();
        };
        let names = facts.iter().map(|pod| pod.name.to_string());
        names.zip(self.classes(metric, answer, &facts)).collect()
    }

    pub(crate) fn classes(
        &self,
        metric: &Metric,
        answer: &Answer,
        facts: &[PodFacts],
    ) -> Vec<Class> {
        let Answer::PerPod(samples) = answer else {
            return Vec::new();
        };
        let rule = GroupRule::new(metric, &self.policy.settings);
        let release = self.policy.settings.release();
        let class = |pod: &PodFacts| rule.classify(release, pod, samples.get(&pod.name), self.now);
        facts.iter().map(class).collect()
    }

    /// The decision, and what `after` makes of it.
    fn pass(
        &self,
        recorder: &mut impl Recorder,
        after: impl FnOnce(Decision, &Snapshot<'_>) -> Decision,
    ) -> Decision {
        let readings: Vec<_> = self.readings.iter().map(Gathered::as_reading).collect();
        let snapshot = Snapshot {
            now: self.now,
            scale: self.scale.clone(),
            previous: &self.previous,
            generation: self.generation,
            selection: self.selection.clone(),
            readings: &readings,
        };
        let decision = decide_with(
            &mut Decider::default(),
            recorder,
            &self.policy,
            &snapshot,
            &self.history,
        );
        after(decision, &snapshot)
    }
}

impl Situation {
    /// The answers to the metrics of `hpa`, whose policy this is, in order.
    pub(crate) fn answers(&self, hpa: &HorizontalPodAutoscaler, policy: &Policy) -> Vec<Answer> {
        let metrics = hpa.spec.metrics.iter().zip(&policy.metrics).enumerate();
        let answers = metrics.map(|(index, (spec, metric))| {
            let list = self.served.resource.as_ref();
            match list.and_then(|list| reading::container_error(metric, policy, list)) {
                Some(error) => Answer::Unavailable(error),
                None => self.served.answer(spec, metric, entry(hpa, index)),
            }
        });
        answers.collect()
    }

    /// The pods with what safer rules read of them.
    pub(crate) fn lowered(&self) -> Vec<(PodFacts, PodDetail)> {
        let lower = |one| {
            let requests = pod::requests(one);
            let detail = PodDetail::new(one, &requests);
            (pod::lower(one, Arc::new(requests)), detail)
        };
        self.pods.iter().map(lower).collect()
    }

    /// The pods as the core reads them.
    pub fn facts(&self) -> impl Iterator<Item = PodFacts> {
        self.pods
            .iter()
            .map(|one| pod::lower(one, Arc::new(pod::requests(one))))
    }

    /// Whether the pods of the target can be told apart, by the rules of the controller.
    fn selection(&self) -> Result<(), ComputeError> {
        let Ok(scale) = &self.scale else {
            return Ok(());
        };
        let text = &scale.status.selector;
        if text.is_empty() {
            return Err(ComputeError::SelectorMissing);
        }
        Selector::parse(text)
            .map_err(|error| ComputeError::SelectorInvalid(error.to_string().into()))?;
        if self.around.claimants.len() > 1 {
            return Err(ComputeError::Ambiguous {
                selector: text.as_str().into(),
                autoscalers: self
                    .around
                    .claimants
                    .iter()
                    .map(|one| one.as_str().into())
                    .collect(),
            });
        }
        Ok(())
    }
}

/// The reading behind a value in the autoscaler's status. A status has averages only, so every replica counts as a pod at the
/// average.
fn of_status(
    metric: &Metric,
    policy: &Policy,
    figure: &MetricValueStatus,
    replicas: i32,
) -> Gathered {
    let milli = |quantity: &Option<Quantity>| quantity.as_ref().map(Quantity::milli_value);
    let rule = GroupRule::new(metric, &policy.settings);
    let mut groups = Groups::new(rule);

    let usage = match metric.aim() {
        Aim::Utilization(_) => figure
            .average_utilization
            .map(|percent| i64::from(percent) * 1000),
        _ => milli(&figure.average_value),
    };
    let member = Member {
        name: "one of the replicas".into(),
        class: Class::Counted,
        usage,
        request: Ok(100_000),
        running_and_ready: true,
    };
    groups.add_alike(&member, i64::from(replicas));

    let total = || {
        let average = milli(&figure.average_value).map(|average| roundest_total(average, replicas));
        milli(&figure.value).or(average)
    };
    let found = if metric.is_object() {
        total().map(|value| Gathered::Object(value, groups))
    } else if metric.is_external() {
        total().map(|value| Gathered::External(vec![value], groups))
    } else {
        usage.map(|_| Gathered::PerPod(groups))
    };
    found.unwrap_or_else(|| Gathered::Unavailable("the status has no value for it".into()))
}

/// The controller rounds an average up to thousandths, so several totals give the same one. Counts are whole numbers, which makes
/// the roundest of them the likeliest.
fn roundest_total(average: i64, replicas: i32) -> i64 {
    let highest = average.saturating_mul(replicas.into());
    let rests = [1000, 100].map(|unit| highest.rem_euclid(unit));

    let rest = rests.into_iter().find(|rest| *rest < replicas.into());
    highest.saturating_sub(rest.unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_whole_total_is_recovered_from_its_rounded_average() {
        for replicas in 1..200 {
            for total in (0..200_000_i64).step_by(1000) {
                let average = (total + i64::from(replicas) - 1) / i64::from(replicas);
                assert_eq!(roundest_total(average, replicas), total);
            }
        }
    }
}
