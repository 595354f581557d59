//! The notes on what a replay assumes or leaves out.

use flyball_api::options::names::SCHEDULE;
use flyball_text::screen::duration::duration_in_words;

use super::Judge;
use super::replay::Replayed;
use crate::metric::{Metric, MetricType};
use crate::model::Model;
use crate::past::{IDLE_PERCENT, Throttling};
use crate::read::missing;
use crate::read::query::{CpuRate, PERIODS, THROTTLED};

impl Judge<'_> {
    pub(super) fn notes(&self, replayed: &Replayed<'_>) -> Vec<String> {
        let failure = self
            .failed_query
            .map(|error| format!("A query has failed, so a part of it is not judged: {error}."));
        let calibration = replayed.calibration().map(|factor| {
            format!(
                "The replay had a few percent fewer pods than the record, whose samples hide short peaks. So the load is taken to be {:.0}% higher.",
                (factor - 1.0) * 100.0
            )
        });
        let doubts = if replayed.misfit.is_none() && self.is_scaled() {
            self.doubts(&replayed.model)
        } else {
            Vec::new()
        };

        failure
            .into_iter()
            .chain(calibration)
            .chain(self.assumptions())
            .chain(doubts)
            .collect()
    }

    /// Whether an autoscaler is simulated, today or in the proposal.
    fn is_scaled(&self) -> bool {
        self.subject
            .proposal
            .as_deref()
            .unwrap_or(self.subject)
            .has_autoscaler()
    }

    /// What is assumed or left out.
    fn assumptions(&self) -> Vec<String> {
        let past = self.past;
        let mut notes = match past.throttling {
            Throttling::Rare => Vec::new(),
            Throttling::Often(share) => vec![format!(
                "Pods were throttled in {:.0}% of the time, so the real load was higher, and no saving is advised. \
                 More pods cost at least what is shown.",
                share * 100.0
            )],
            Throttling::Unknown => vec![format!(
                "Pods have cpu limits, but {THROTTLED} or {PERIODS} is missing, so no saving is advised: {}.",
                missing::remedy(THROTTLED)
            )],
        };

        match self.jobs {
            Ok(Some(jobs)) => notes.extend(jobs.notes()),
            _ if self.options.jobs.counter.is_some() => {
                notes.push("No metric is a queue, so --finished-jobs is not used.".to_owned());
            }
            _ => {}
        }

        if self.cpu_rate == CpuRate::Smoothed {
            notes.push(format!(
                "The replay only fits with CPU averaged over {} s. That hides shorter peaks, so \
                 overload may be higher than shown.",
                self.cpu_rate.window(past.grid.step)
            ));
        }

        let time = |steps: usize| duration_in_words(past.grid.step * steps as i64);
        if past.recorded * 10 < past.grid.count * 9 {
            notes.push(format!(
                "Prometheus has only {} of it.",
                time(past.recorded)
            ));
        }
        let left = past.grid.count - past.places.last().map_or(0, |last| last + 1);
        if left > past.grid.steps(120) && past.asleep == 0 {
            notes.push(format!(
                "Prometheus has nothing of its last {}.",
                time(left)
            ));
        }
        if past.asleep > 0 {
            notes.push(format!(
                "It had no pods for {}; that time is left out.",
                time(past.asleep)
            ));
        }

        let mut subjects = [self.subject]
            .into_iter()
            .chain(self.subject.proposal.as_deref());
        let has_schedule =
            subjects.any(|it| it.hpa["metadata"]["annotations"][SCHEDULE].is_string());
        let skipped: usize = past
            .places
            .windows(2)
            .map(|pair| pair[1] - pair[0] - 1)
            .sum();
        if has_schedule && skipped > 0 {
            notes.push(format!(
                "The replay skips gaps in the record, so its schedule is up to {} late.",
                time(skipped)
            ));
        }

        let proposed = self.subject.proposal.as_deref().unwrap_or(self.subject);
        let ignored = proposed.ignored_options.as_deref();
        notes.extend(ignored.map(|why| format!("Options are left out, because {why}.")));

        if past.startups.is_empty() && self.is_scaled() {
            notes.push("Start-up times are unknown, so they follow from the probes.".to_owned());
        }

        notes
    }

    /// What the record does not show, and that can add overload or cost.
    fn doubts(&self, today: &Model<'_>) -> Vec<String> {
        let cpu = today.metrics.iter().find(|it| it.source == MetricType::Cpu);
        let is_assumed = self.options.metric_resolution.is_none()
            && self.subject.shown.window.is_none()
            && today.metrics.iter().any(Metric::is_resource);
        let reasons = [
            cpu.map(|_| "new pods need extra CPU to warm up"),
            is_assumed.then_some(
                "metrics-server samples less often than every 15 s (--metric-resolution)",
            ),
        ];
        let reasons: Vec<_> = reasons.into_iter().flatten().collect();
        let limits = today
            .pod
            .containers()
            .filter(|it| it.resources.limits.contains_key("cpu"));
        let is_summed = cpu.is_some_and(|it| it.container.is_empty())
            && limits.count() > 1
            && today.pod.limit("cpu", None).is_some();
        let notes = [
            (!reasons.is_empty()).then(|| {
                format!(
                    "Overload may be higher than shown if {}.",
                    reasons.join(", or if ")
                )
            }),
            cpu.and_then(|it| self.past.idle(it)).map(|_| {
                format!(
                    "The record does not show what a pod uses without load. Up to {IDLE_PERCENT}% \
                     of its CPU request is assumed; if it is more, a higher maximum costs more \
                     than shown."
                )
            }),
            is_summed.then(|| {
                "The CPU limits of its containers are added up, so one of them may be near \
                 its own limit sooner."
                    .to_owned()
            }),
        ];
        notes.into_iter().flatten().collect()
    }
}
