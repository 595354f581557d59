//! Makes the row of a workload from its past: first the replay, and then advice or the verdict on a proposal. If the replay doesn't agree
//! with the record, only the sizes that need none are advised. It reads nothing.

mod advice;
mod notes;
mod proposal;
pub(crate) mod replay;

use flyball_advice::case::Case;
use flyball_advice::case::goal::Goal;
use flyball_advice::case::record::Record;
use flyball_api::pod::admitted::AdmittedPod;
use flyball_manifest::scaled_workload::ScaledWorkload;
use flyball_sim::figures::capacity::Basis;
use flyball_sim::figures::cost::PodSize;
use flyball_sim::figures::usage::{Usage, waits};
use flyball_sim::world::World;

use self::replay::Replayed;
use crate::cost::Cost;
use crate::cuts::floors;
use crate::fixed_pods::FixedPods;
use crate::metric::{Aim, Metric};
use crate::model::{self, Model};
use crate::past::Past;
use crate::past_change::PastChange;
use crate::queue::jobs::Jobs;
use crate::queue::{Queue, QueueMetrics};
use crate::read::query::CpuRate;
use crate::row::{Figures, Judgement};
use crate::subject::Subject;
use crate::{Options, Outcome, Row};

/// The shortest past from which advice is given, in seconds.
const ADVICE_FROM: i32 = 3600;
/// The shortest past for a queue whose user has said how long a job may wait.
const ADVICE_WITH_WAIT_FROM: i32 = 600;
/// A workload is overloaded if it is above its capacity for this percentage of the time, or with this percentage of its load.
const OVERLOADED: (f64, f64) = (1.0, 0.1);
/// An autoscaler is often a little above its target. If that is all the capacity that is known, this percentage of the load counts.
const FAR_ABOVE_TARGET: f64 = 5.0;

/// Judges one workload.
#[derive(Clone, Copy)]
pub(crate) struct Judge<'j> {
    pub subject: &'j Subject,
    pub past: &'j Past,
    pub workload: &'j ScaledWorkload,
    /// The workload with the manifests of the proposal, if there is one.
    pub proposed_workload: Option<&'j ScaledWorkload>,
    pub record: &'j Record,
    /// The error of a query for that record.
    pub failed_query: Option<&'j str>,
    /// The jobs of its queue, if that has a counter. The error says why they can't be simulated.
    pub jobs: Result<Option<&'j Jobs>, &'j str>,
    pub options: &'j Options,
    pub cpu_rate: CpuRate,
}

/// How long to look for better settings.
pub(crate) enum Effort<'e> {
    Quick,
    /// The full search, for as long as this returns true. If it is stopped, its row does not count as searched.
    Full(&'e dyn Fn() -> bool),
}

impl Judge<'_> {
    pub(crate) fn row(&self, effort: &Effort<'_>) -> Row {
        let past_change = self.past_change();
        let record = &Record {
            cuts: self.cuts(past_change.as_ref()),
            ..self.record.clone()
        };
        Judge { record, ..*self }.row_after(past_change, effort)
    }

    fn row_after(&self, past_change: Option<PastChange>, effort: &Effort<'_>) -> Row {
        let replayed = match self.replay() {
            Ok(replayed) => replayed,
            Err(why) => {
                let outcome = if self.jobs.is_err() {
                    Outcome::NoAdvice
                } else {
                    Outcome::Unknown
                };
                return Row {
                    past_change,
                    ..Row::without_replay(self.subject, Judgement::new(outcome, why))
                };
            }
        };

        let judgement = match (
            &replayed.misfit,
            self.subject.proposal.as_deref().zip(self.proposed_workload),
            self.options.load_factor,
        ) {
            // The cause of the misfit says more than a backlog, but the row keeps the way to advice.
            (Some(why), proposal, factor) => Ok((proposal.is_none() && factor.is_none())
                .then(|| self.advise_without_replay(&replayed, why))
                .flatten()
                .unwrap_or_else(|| self.without_results(&replayed, Outcome::NoFit, why.clone()))
                .with_backlog(replayed.backlog.as_ref())),
            (None, Some((proposal, workload)), _) => {
                self.judge_proposal(&replayed, proposal, workload)
            }
            (None, None, Some(factor)) => self.judge_more_load(&replayed, factor),
            (None, None, None) => self.advise(&replayed, past_change.as_ref(), effort),
        };

        Row {
            fit: replayed.fit,
            is_misfit: replayed.misfit.is_some(),
            injected_sidecars: self.injected_sidecars(),
            smoothed: self.cpu_rate == CpuRate::Smoothed,
            calibration: replayed.calibration(),
            startup_seconds: Some(replayed.model.startup()),
            queue: self.jobs.ok().flatten().map(|jobs| jobs.summary.clone()),
            failed_query: self.failed_query.map(str::to_owned),
            past_change,
            ..Row::without_replay(
                self.subject,
                judgement
                    .unwrap_or_else(|why| self.without_results(&replayed, Outcome::NoAdvice, why))
                    .with_later_notes(self.notes(&replayed)),
            )
        }
    }

    /// The model of today's autoscaler.
    pub(crate) fn today(&self) -> Result<Model<'_>, String> {
        self.model(self.subject, self.past.pod.clone())
    }

    pub(crate) fn model<'m>(
        &'m self,
        subject: &'m Subject,
        pod: AdmittedPod,
    ) -> Result<Model<'m>, String> {
        if self.past.places.is_empty() {
            return Err("there is no time in which it had pods and a recorded load".to_owned());
        }
        let metrics = Metric::all(&subject.hpa)?;
        let lacks = |it: &&Metric| it.aim == Aim::Utilization && model::request(&pod, it).is_none();
        if let Some(Metric { name, .. }) = metrics.iter().find(lacks) {
            return Err(format!(
                "neither the record nor the manifests have a {name} request for each container, and without one, an autoscaler can't compute the utilization"
            ));
        }

        let queue = self
            .jobs?
            .map(|jobs| Ok::<_, String>((jobs, QueueMetrics::of(subject)?)));
        Ok(Model {
            queue: queue.transpose()?,
            fixed_pods: (!subject.has_autoscaler())
                .then(|| FixedPods::of(self.subject, self.past).count_with(self.subject, subject)),
            subject,
            metrics,
            pod,
            past: self.past,
            options: self.options,
            load_factor: 1.0,
        })
    }

    /// The case of today's autoscaler in this world.
    pub(crate) fn case(
        &self,
        world: World,
        workload: ScaledWorkload,
        goal: Goal,
    ) -> Result<Case, String> {
        let record = Record {
            unexplained_pods: self.record.unexplained_pods.or_else(|| {
                FixedPods::of(self.subject, self.past)
                    .mean
                    .filter(|_| !self.subject.has_autoscaler())
            }),
            ..self.record.clone()
        };
        Case::new(world, workload, record, goal).map_err(|why| why.to_string())
    }

    pub(crate) fn goal(&self, metrics: &[Metric]) -> Goal {
        let fixed = metrics
            .iter()
            .enumerate()
            .filter(|(_, metric)| metric.why_fixed().is_some());
        let hides_minimum = self.subject.may_sleep() && self.queue().is_none();

        Goal {
            yardstick: self.options.yardstick.clone(),
            is_whole_record: true,
            peak_percent: self.options.peak_percent,
            fixed: self.options.keep.clone(),
            fixed_by_others: self.subject.unwritable.kept.clone(),
            floors: floors(&self.subject.entries)
                .chain(self.subject.unwritable.floors.clone())
                .collect(),
            unknown: fixed
                .map(|(at, _)| format!("spec.metrics[{at}]"))
                .chain(hides_minimum.then(|| "spec.minReplicas".to_owned()))
                .collect(),
            allowed: self.options.allowed.clone(),
            ..Goal::default()
        }
    }

    /// Fails if a replay can't show what other settings would do.
    pub(crate) fn check_advisable(&self, metrics: &[Metric]) -> Result<(), String> {
        let total = metrics.iter().find(|metric| metric.aim == Aim::Value);
        let are_all_fixed = metrics.iter().all(|metric| metric.why_fixed().is_some());
        let unfit = total.or_else(|| metrics.first().filter(|_| are_all_fixed));
        if let Some(why) = unfit.and_then(Metric::why_fixed) {
            return Err(why.to_owned());
        }

        let (least, why) = match self.queue().map(|queue| queue.wait) {
            None => (ADVICE_FROM, "less than an hour is recorded"),
            Some(None) => (
                ADVICE_FROM,
                "less than an hour is recorded; with --wait, ten minutes are enough",
            ),
            Some(Some(_)) => (ADVICE_WITH_WAIT_FROM, "less than ten minutes are recorded"),
        };
        if self.past.second(self.past.places.len()) < least {
            return Err(why.to_owned());
        }
        Ok(())
    }

    fn queue(&self) -> Option<&Queue> {
        Some(&self.jobs.ok()??.queue)
    }

    /// A judgement that has only the recorded pods.
    pub(crate) fn without_results(
        &self,
        replayed: &Replayed<'_>,
        outcome: Outcome,
        summary: String,
    ) -> Judgement {
        let pod_hours = self.past.desired.iter().sum::<f64>() * self.past.grid.step as f64 / 3600.0;
        let recorded = self.reserved(pod_hours, PodSize::of(&self.past.pod));

        Judgement {
            cost: Some(Cost {
                before: recorded,
                after: recorded,
            }),
            chart: replayed.chart(None),
            ..Judgement::new(outcome, summary)
        }
    }

    /// A judgement with the results of today's settings, and with those of a change whose pods have this size.
    pub(crate) fn with_results(
        &self,
        outcome: Outcome,
        summary: String,
        today: &Usage,
        changed: Option<(&Usage, PodSize)>,
    ) -> Judgement {
        let yardstick = &self.options.yardstick;
        let old_size = PodSize::of(&self.past.pod);
        let (after, new_size) = changed.unwrap_or((today, old_size));

        let figures = |usage: &Usage, size: PodSize, price| {
            Figures::of(
                usage,
                (new_size != old_size).then(|| size.requested(usage.pod_hours(), old_size)),
                price,
            )
        };
        Judgement {
            today: Some(figures(today, old_size, yardstick.price_of(old_size))),
            changed: changed
                .map(|(usage, size)| figures(usage, size, yardstick.price_after(old_size, size))),
            overloaded: is_overloaded(today),
            cost: Some(Cost {
                before: self.reserved(today.pod_hours(), old_size),
                after: self.reserved(after.pod_hours(), new_size),
            }),
            ..Judgement::new(outcome, summary)
        }
    }
}

/// Whether there is more than a little overload.
pub(crate) fn is_overloaded(usage: &Usage) -> bool {
    let time = 100.0 * usage.overload_seconds as f64 / usage.seconds.max(1) as f64;

    match (waits(usage), usage.line.as_ref().map(|line| line.basis)) {
        (Some(waits), _) => !waits.is_met(),
        (None, Some(Basis::Target)) => usage.overload_percent >= FAR_ABOVE_TARGET,
        (None, _) => time >= OVERLOADED.0 || usage.overload_percent >= OVERLOADED.1,
    }
}

/// A clause as a sentence.
pub(crate) fn sentence(clause: &str) -> String {
    let mut letters = clause.chars();
    let first = letters.next().map(|first| first.to_ascii_uppercase());
    first.into_iter().chain(letters).chain(['.']).collect()
}
