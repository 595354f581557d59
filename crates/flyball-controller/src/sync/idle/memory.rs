//! What earlier reads of the loads of one target have left: which pods lack a value since when, and the warnings that were sent.
//! A pure state machine. All times are the elapsed time of the clock.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// An object gets one more warning in five minutes, and others must still get through.
const WARN_EVERY: Duration = Duration::from_mins(10);

#[derive(Debug, Default)]
pub(super) struct LoadMemory {
    last_read: Option<Duration>,
    is_surveying: bool,
    without_value: BTreeMap<Arc<str>, MissingValue>,
    /// For each pod that reports a job without being ready, when a scale-down has first waited for it.
    unready_jobs: BTreeMap<Arc<str>, Duration>,
    /// When each reason was last sent.
    warned: BTreeMap<String, Duration>,
}

#[derive(Clone, Copy, Debug)]
struct MissingValue {
    since: Duration,
    /// The part of that time in which other pods had a value. An outage of the metric says nothing about one pod.
    while_others_answered: Duration,
}

impl LoadMemory {
    /// Takes the result of a read for the `ready` pods.
    pub(super) fn add_read(
        &mut self,
        ready: &[Arc<str>],
        has_value: impl Fn(&str) -> bool,
        now: Duration,
    ) {
        let passed = now.saturating_sub(self.last_read.replace(now).unwrap_or(now));
        let others_answer = ready.iter().any(|pod| has_value(pod));

        let before = std::mem::take(&mut self.without_value);
        for pod in ready.iter().filter(|pod| !has_value(pod)) {
            let missing = match before.get(pod) {
                Some(known) if others_answer => MissingValue {
                    while_others_answered: known.while_others_answered + passed,
                    ..*known
                },
                Some(known) => *known,
                None => MissingValue {
                    since: now,
                    while_others_answered: Duration::ZERO,
                },
            };
            self.without_value.insert(pod.clone(), missing);
        }
    }

    /// Takes the `pods` that report a job without being ready. Their time only begins with a read for a scale-down.
    pub(super) fn add_unready_jobs(
        &mut self,
        pods: &[Arc<str>],
        is_scale_down: bool,
        now: Duration,
    ) {
        self.unready_jobs.retain(|pod, _| pods.contains(pod));
        for pod in pods.iter().filter(|_| is_scale_down) {
            self.unready_jobs.entry(pod.clone()).or_insert(now);
        }
    }

    /// The pods that have had no value for more than `timeout` while others had one, or that have held a scale-down for so long
    /// without being ready.
    pub(super) fn hanging_pods(&self, timeout: Duration, now: Duration) -> BTreeSet<Arc<str>> {
        let silent = (self.without_value.iter())
            .filter_map(|(pod, missing)| (missing.while_others_answered > timeout).then_some(pod));
        let unready = (self.unready_jobs.iter())
            .filter_map(|(pod, since)| (now >= *since + timeout).then_some(pod));

        silent.chain(unready).cloned().collect()
    }

    /// Returns whether a survey is due, if there should be a read in `every` such time.
    pub(super) fn begin_survey(&mut self, every: Duration, now: Duration) -> bool {
        let is_due = !self.is_surveying && self.last_read.is_none_or(|at| now >= at + every);
        self.is_surveying |= is_due;
        is_due
    }

    /// Called if a survey was skipped. A pod may have had a value since the last read, so that time doesn't count.
    pub(super) const fn skip_read(&mut self, now: Duration) {
        self.last_read = Some(now);
    }

    /// Returns the longest time for which a pod has had no value.
    pub(super) fn end_survey(&mut self, now: Duration) -> Duration {
        self.is_surveying = false;

        let first = self
            .without_value
            .values()
            .map(|missing| missing.since)
            .min();
        now.saturating_sub(first.unwrap_or(now))
    }

    /// Returns whether a warning with this reason may be sent, and then counts it as sent.
    pub(super) fn may_warn(&mut self, reason: &str, now: Duration) -> bool {
        let is_due = self
            .warned
            .get(reason)
            .is_none_or(|at| now >= *at + WARN_EVERY);
        if is_due {
            self.warned.insert(reason.to_owned(), now);
        }
        is_due
    }

    /// False once nothing in it is recent.
    pub(super) fn is_needed(&self, now: Duration) -> bool {
        let mut times = self.warned.values().chain(&self.last_read);
        self.is_surveying || times.any(|at| now < *at + WARN_EVERY)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pod_is_long_unknown_only_for_the_time_in_which_others_answer() {
        // The pods that answer in each minute.
        for (minutes, is_long) in [
            ("b b b", false),
            ("b b b b", true),
            ("b b - b b", true),
            ("- - - - b", false),
            ("b b ab b b", false),
        ] {
            let mut memory = LoadMemory::default();
            for (minute, pods) in (0..).zip(minutes.split(' ')) {
                memory.add_read(
                    &["a".into(), "b".into()],
                    |pod| pods.contains(pod),
                    Duration::from_mins(minute),
                );
            }

            let found = memory.hanging_pods(Duration::from_mins(2), Duration::ZERO);
            assert_eq!(found.contains("a"), is_long, "{minutes}");
        }
    }

    #[test]
    fn the_time_of_skipped_surveys_does_not_count() {
        let mut memory = LoadMemory::default();
        let ready = ["a".into(), "b".into()];

        memory.add_read(&ready, |pod| pod == "b", Duration::ZERO);
        memory.skip_read(Duration::from_mins(9));
        memory.add_read(&ready, |pod| pod == "b", Duration::from_mins(10));

        assert!(
            memory
                .hanging_pods(Duration::from_mins(2), Duration::ZERO)
                .is_empty()
        );
    }
}
