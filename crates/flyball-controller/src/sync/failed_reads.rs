//! Pauses the extra reads of an autoscaler whose reads from an adapter fail. Extra reads are those that Kubernetes alone would not make.
//!
//! KEDA starts its fallback after a number of failed reads, however fast they come. And a hosted source refuses everyone's requests once
//! its quota is used up, without becoming slower first.
//!
//! An isolated failure pauses for one global period. A *run* is two failures in a row for one autoscaler, or several autoscalers that begin
//! to fail together. If a run begins after the extra reads have resumed, they may be its cause, so the pause becomes longer. Failures of
//! the built-in controller count like Flyball's own.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::time::UnixMs;
use flyball_core::policy::Text;

use crate::schedule::lanes::MetricId;
use crate::schedule::queue::millis;
use crate::sync::adapter_reads::metric_id;
use crate::sync::gather::{TimedReading, failure};

/// The pause after the first run and after each further one, in global periods. Each return to a used-up quota costs the other
/// autoscalers most of a minute, so it has to be rare.
const PAUSES: [i64; 4] = [2, 16, 120, 240];
/// So many reads with a value make up for each of those runs. The first can be chance, and a quota would be used up again within minutes.
const READS_THAT_FORGIVE: [u32; 4] = [60, 200, 200, 200];
/// It is a run if so many autoscalers begin to fail within so many reads, and within one global period.
const TOGETHER: usize = 3;
const RECENT_READS: usize = 6;
/// How much later than its period the built-in controller may sync.
const LATENESS_MS: i64 = 5_000;
/// An autoscaler is forgotten this long after its pause has ended.
const FORGET_MS: i64 = 4 * 3_600_000;

/// The failures of one autoscaler.
#[derive(Debug, Default)]
struct Failures {
    /// The metrics whose last read has failed, with the error and its time.
    errors: BTreeMap<MetricId, (Text, UnixMs)>,
    built_in_fails: bool,
    /// Whether the present failures began while extra reads were made, and have not counted as a run yet.
    may_lengthen: bool,
    runs: usize,
    reads_since_run: u32,
    paused_until_ms: UnixMs,
}

impl Failures {
    fn is_failing(&self) -> bool {
        self.built_in_fails || !self.errors.is_empty()
    }

    fn pause(&mut self, until_ms: UnixMs) {
        self.paused_until_ms = self.paused_until_ms.max(until_ms);
    }

    /// The present failures are a run.
    fn add_run(&mut self, global_period_ms: i64, now_ms: UnixMs) {
        let added = usize::from(std::mem::take(&mut self.may_lengthen));
        self.runs = (self.runs + added).clamp(1, PAUSES.len());
        self.reads_since_run = 0;

        self.pause(now_ms + PAUSES[self.runs - 1] * global_period_ms);
    }

    fn add_value(&mut self, metric: MetricId) {
        self.errors.remove(&metric);
        self.built_in_fails = false;

        self.reads_since_run += 1;
        let runs_before = self.runs.saturating_sub(1);
        if self.reads_since_run >= READS_THAT_FORGIVE[runs_before] {
            self.runs = runs_before;
            self.reads_since_run = 0;
        }
    }
}

#[derive(Debug, Default)]
struct State {
    /// By the UID of the autoscaler.
    autoscalers: BTreeMap<String, Failures>,
    /// The newest reads of all autoscalers. If one began to fail, the entry has its UID and the time.
    recent: VecDeque<Option<(String, UnixMs)>>,
    swept_ms: UnixMs,
}

impl State {
    fn add_recent(&mut self, read: Option<(String, UnixMs)>) {
        self.recent.truncate(RECENT_READS - 1);
        self.recent.push_front(read);
    }

    /// Counts a failure, and returns the autoscaler so that the caller can note which read it was.
    fn fail(&mut self, uid: &str, global_period_ms: i64, now_ms: UnixMs) -> &mut Failures {
        self.sweep(now_ms);
        let failures = self.autoscalers.entry(uid.to_owned()).or_default();

        if failures.is_failing() {
            failures.add_run(global_period_ms, now_ms);
        } else {
            failures.may_lengthen = now_ms >= failures.paused_until_ms;
            failures.pause(now_ms + global_period_ms);

            self.add_recent(Some((uid.to_owned(), now_ms)));
            self.find_common_run(global_period_ms, now_ms);
        }
        self.autoscalers.entry(uid.to_owned()).or_default()
    }

    fn find_common_run(&mut self, global_period_ms: i64, now_ms: UnixMs) {
        let began = self.recent.iter().flatten();
        let lately = began.filter(|(_, at_ms)| now_ms - at_ms < global_period_ms);
        if lately.clone().count() < TOGETHER {
            return;
        }

        for (uid, _) in lately {
            if let Some(failures) = self.autoscalers.get_mut(uid) {
                failures.add_run(global_period_ms, now_ms);
            }
        }
    }

    fn sweep(&mut self, now_ms: UnixMs) {
        if now_ms - self.swept_ms >= FORGET_MS {
            self.autoscalers
                .retain(|_, failures| now_ms - failures.paused_until_ms < FORGET_MS);
            self.swept_ms = now_ms;
        }
    }
}

/// **Bound:** one entry for each autoscaler that has failed in the last nine hours.
#[derive(Debug)]
pub(crate) struct FailedReads {
    global_period_ms: i64,
    state: Mutex<State>,
}

impl FailedReads {
    pub(crate) fn new(global_period: Duration) -> Self {
        Self {
            global_period_ms: millis(global_period),
            state: Mutex::default(),
        }
    }

    /// Takes the result of a request for the metric with this `index` in the spec: its `error`, if it has no value.
    pub(crate) fn add(
        &self,
        hpa: &HorizontalPodAutoscaler,
        index: usize,
        error: Option<&Text>,
        now_ms: UnixMs,
    ) {
        let Some(metric) = metric_id(hpa, &hpa.spec.metrics[index]) else {
            return;
        };
        let uid = &hpa.metadata.uid;
        let mut state = self.state();

        // The error of a metric that was removed from the spec would stay for good.
        if let Some(failures) = state.autoscalers.get_mut(uid) {
            let in_spec = || hpa.spec.metrics.iter().map(|one| metric_id(hpa, one));
            failures
                .errors
                .retain(|metric, _| in_spec().any(|other| other == Some(*metric)));
        }

        if let Some(error) = error {
            let failures = state.fail(uid, self.global_period_ms, now_ms);
            failures.errors.insert(metric, (error.clone(), now_ms));
            return;
        }

        state.add_recent(None);
        if let Some(failures) = state.autoscalers.get_mut(uid) {
            failures.add_value(metric);
        }
    }

    /// Like [`Self::add`], for all metrics of the spec.
    pub(crate) fn add_all(
        &self,
        hpa: &HorizontalPodAutoscaler,
        readings: &[TimedReading],
        now_ms: UnixMs,
    ) {
        for (index, reading) in readings.iter().enumerate() {
            self.add(hpa, index, failure(reading), now_ms);
        }
    }

    /// The status shows that the built-in controller has begun to fail.
    pub(crate) fn built_in_fails(&self, hpa: &HorizontalPodAutoscaler, now_ms: UnixMs) {
        let mut state = self.state();
        let failures = state.fail(&hpa.metadata.uid, self.global_period_ms, now_ms);
        failures.built_in_fails = true;
    }

    /// The status shows that the built-in controller can read the metrics again.
    pub(crate) fn built_in_recovers(&self, hpa: &HorizontalPodAutoscaler) {
        if let Some(failures) = self.state().autoscalers.get_mut(&hpa.metadata.uid) {
            failures.built_in_fails = false;
            failures.errors.clear();
        }
    }

    /// When the extra reads of an autoscaler may resume. That is in the past if they are not paused.
    pub(crate) fn paused_until_ms(&self, hpa: &HorizontalPodAutoscaler) -> UnixMs {
        let state = self.state();
        let failures = state.autoscalers.get(&hpa.metadata.uid);
        failures.map_or(0, |failures| failures.paused_until_ms)
    }

    /// Whether the last read of any of its metrics has failed.
    pub(crate) fn is_failing(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        let state = self.state();
        let failures = state.autoscalers.get(&hpa.metadata.uid);
        failures.is_some_and(Failures::is_failing)
    }

    /// The error of the metric with this `index`, until Kubernetes would read it again.
    pub(crate) fn recent_error(
        &self,
        hpa: &HorizontalPodAutoscaler,
        index: usize,
        now_ms: UnixMs,
    ) -> Option<Text> {
        let state = self.state();
        let errors = &state.autoscalers.get(&hpa.metadata.uid)?.errors;
        let (error, at_ms) = errors.get(&metric_id(hpa, &hpa.spec.metrics[index])?)?;

        (now_ms - at_ms < self.global_period_ms).then(|| error.clone())
    }

    /// Whether a read has failed so recently that the status may not have the built-in controller's own result yet.
    pub(crate) fn awaits_built_in(&self, hpa: &HorizontalPodAutoscaler, now_ms: UnixMs) -> bool {
        let state = self.state();
        let failures = state.autoscalers.get(&hpa.metadata.uid);
        let mut errors = failures.iter().flat_map(|one| one.errors.values());

        errors.any(|(_, at_ms)| now_ms - at_ms < self.global_period_ms + LATENESS_MS)
    }

    /// Whether an autoscaler with this sync period makes extra reads.
    pub(crate) fn is_short(&self, period: Duration) -> bool {
        millis(period) < self.global_period_ms
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests;
