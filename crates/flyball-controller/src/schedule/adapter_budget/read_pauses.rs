//! Pauses the extra reads of an autoscaler whose reads from an adapter fail. Extra reads are those that Kubernetes alone would not make.
//!
//! KEDA starts its fallback after a number of failed reads, however fast they come. And a hosted source refuses everyone's requests once
//! its quota is used up, without becoming slower first.
//!
//! An isolated failure pauses its autoscaler for one global period. A *run* of failures starts a longer [`Pause`]:
//! - of the autoscaler, if two of its reads fail in a row;
//! - of the whole adapter, if several autoscalers begin to fail together, or one keeps failing between values. Those that read early in the
//!   interval of a quota never fail, but they use it up.
//!
//! Failures of the built-in controller count like Flyball's own.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::time::UnixMs;
use flyball_core::policy::Text;

use crate::schedule::adapter_budget::reads::{adapters, metric_id, reported_error};
use crate::schedule::lanes::{MetricId, MetricsApi};
use crate::schedule::queue::millis;

/// The pause after the first run and after each further one, in global periods. Each return to a used-up quota costs the other
/// autoscalers most of a minute, so it has to be rare.
const PAUSES: [i64; 4] = [2, 16, 120, 240];
/// Failures *return* if they begin within so many global periods. That is a little more than the minute of most quotas.
const RETURN_PERIODS: i64 = 5;
/// Autoscalers fail together if so many begin within so many of Flyball's reads, and within one global period.
const TOGETHER: usize = 3;
const RECENT_READS: usize = 6;
/// One keeps failing if its failures return so often, each time before Flyball has read so many values.
const RETURNS: u32 = 2;
const VALUES_BETWEEN: u32 = 5;
/// For so many global periods, an autoscaler that has failed without any extra read says nothing about its adapter.
const FAILS_ANYWAY_PERIODS: i64 = 240;
/// Parts of the errors with which the API server and KEDA say that an adapter is down. That has no quota.
const UNREACHABLE: [&str; 4] = [
    "the server is currently unable to handle the request",
    "service unavailable",
    "error trying to reach service",
    "rpc error: code = Unavailable",
];
/// How much later than its period the built-in controller may sync.
const LATENESS_MS: i64 = 5_000;
/// An autoscaler is forgotten this long after its pause has ended.
const FORGET_MS: i64 = 4 * 3_600_000;

/// A pause of extra reads. If a run returns soon after it, those reads may be the cause, so the next pause is longer.
#[derive(Debug, Default)]
struct Pause {
    /// The index in [`PAUSES`].
    step: usize,
    since_ms: UnixMs,
    until_ms: UnixMs,
}

impl Pause {
    /// Takes a run whose first failure was at `began_ms`.
    fn add_run(&mut self, began_ms: UnixMs, period_ms: i64, now_ms: UnixMs) {
        if began_ms >= self.until_ms {
            // A quota for a longer time also fails for longer, and is used up later.
            let soon_ms = (self.until_ms - self.since_ms).max(RETURN_PERIODS * period_ms);
            let has_returned = began_ms - self.until_ms < soon_ms;

            self.step = if has_returned {
                (self.step + 1).min(PAUSES.len() - 1)
            } else {
                0
            };
            self.since_ms = began_ms;
        }
        self.until_ms = self.until_ms.max(now_ms + PAUSES[self.step] * period_ms);
    }
}

/// Failures of one autoscaler that have returned between values.
#[derive(Clone, Copy, Debug)]
struct Streak {
    since_ms: UnixMs,
    returns: u32,
    values: u32,
}

/// The failures of one autoscaler.
#[derive(Debug, Default)]
struct Failures {
    /// The metrics whose last read has failed, with the error and its time.
    errors: BTreeMap<MetricId, (Text, UnixMs)>,
    built_in_fails: bool,
    /// When the present failures began, or the last ones.
    began_ms: UnixMs,
    /// The end of a pause that never becomes longer: after an isolated failure, or while the adapter is down.
    short_pause_until_ms: UnixMs,
    pause: Pause,
    streak: Option<Streak>,
    fails_anyway_until_ms: UnixMs,
}

impl Failures {
    fn is_failing(&self) -> bool {
        self.built_in_fails || !self.errors.is_empty()
    }

    fn paused_until_ms(&self) -> UnixMs {
        self.short_pause_until_ms.max(self.pause.until_ms)
    }

    /// A read has had a value. While the built-in controller fails, nothing is read, so a run's pause has lasted until now.
    fn recover(&mut self, now_ms: UnixMs) {
        if std::mem::take(&mut self.built_in_fails) && self.began_ms < self.pause.until_ms {
            self.pause.until_ms = self.pause.until_ms.max(now_ms);
        }
    }

    /// Takes the beginning of new failures. If they keep returning, the result is the time of the first one.
    ///
    /// Those from before the adapter's last pause have had their answer. With them, a return would pass for the same run.
    fn extend_streak(
        &mut self,
        resumed_ms: UnixMs,
        period_ms: i64,
        now_ms: UnixMs,
    ) -> Option<UnixMs> {
        let has_returned = now_ms - self.began_ms < RETURN_PERIODS * period_ms;
        let before = self.streak.filter(|streak| {
            has_returned && streak.values < VALUES_BETWEEN && streak.since_ms >= resumed_ms
        });

        let streak = Streak {
            since_ms: before.map_or(now_ms, |streak| streak.since_ms),
            returns: before.map_or(0, |streak| streak.returns + 1),
            values: 0,
        };
        self.streak = (streak.returns < RETURNS).then_some(streak);
        self.streak.is_none().then_some(streak.since_ms)
    }
}

#[derive(Debug, Default)]
struct AdapterFailures {
    pause: Pause,
    /// Flyball's newest reads. If an autoscaler began to fail, the entry has the time.
    recent: VecDeque<Option<UnixMs>>,
}

impl AdapterFailures {
    /// If autoscalers now fail together, returns when the first began.
    fn add_read(&mut self, read: Option<UnixMs>, period_ms: i64) -> Option<UnixMs> {
        self.recent.truncate(RECENT_READS - 1);
        self.recent.push_front(read);

        let now_ms = read?;
        let began = self.recent.iter().flatten().copied();
        began
            .filter(|at_ms| now_ms - at_ms < period_ms)
            .nth(TOGETHER - 1)
    }
}

/// A read without a value.
struct FailedRead<'a> {
    uid: &'a str,
    api: MetricsApi,
    error: &'a str,
    is_own: bool,
}

#[derive(Debug, Default)]
struct State {
    /// By the UID of the autoscaler.
    autoscalers: BTreeMap<String, Failures>,
    adapters: BTreeMap<MetricsApi, AdapterFailures>,
    swept_ms: UnixMs,
}

impl State {
    /// Counts a failure, and returns the autoscaler so that the caller can note which read it was.
    fn fail(&mut self, read: &FailedRead<'_>, period_ms: i64, now_ms: UnixMs) -> &mut Failures {
        self.sweep(now_ms);
        let failures = self.autoscalers.entry(read.uid.to_owned()).or_default();
        let adapter = self.adapters.entry(read.api).or_default();
        let may_be_quota = !UNREACHABLE.iter().any(|part| read.error.contains(part));

        failures.short_pause_until_ms = now_ms + period_ms;
        if failures.is_failing() {
            if may_be_quota {
                failures.pause.add_run(failures.began_ms, period_ms, now_ms);
            }

            // The built-in controller often reads a moment before Flyball, and is then refused first.
            let begins_too =
                read.is_own && failures.errors.is_empty() && now_ms - failures.began_ms < period_ms;
            let counts = now_ms >= adapter.pause.until_ms.max(failures.fails_anyway_until_ms);
            if may_be_quota
                && begins_too
                && counts
                && let Some(began_ms) = adapter.add_read(Some(now_ms), period_ms)
            {
                adapter.pause.add_run(began_ms, period_ms, now_ms);
            }
            return failures;
        }

        let Pause { step, until_ms, .. } = adapter.pause;
        if !may_be_quota || now_ms < failures.fails_anyway_until_ms {
            failures.streak = None;
        } else if now_ms >= until_ms {
            let streak_ms = failures.extend_streak(until_ms, period_ms, now_ms);
            // The values of the built-in controller can't be counted, so its failures have no share that would say something.
            let together_ms = read
                .is_own
                .then(|| adapter.add_read(Some(now_ms), period_ms));
            if let Some(began_ms) = streak_ms.or_else(|| together_ms.flatten()) {
                adapter.pause.add_run(began_ms, period_ms, now_ms);
            }
        } else if now_ms - (until_ms - PAUSES[step] * period_ms) > RETURN_PERIODS * period_ms {
            // The quota would have been renewed since the pause began.
            failures.fails_anyway_until_ms = now_ms + FAILS_ANYWAY_PERIODS * period_ms;
        }

        failures.began_ms = now_ms;
        failures
    }

    fn sweep(&mut self, now_ms: UnixMs) {
        if now_ms - self.swept_ms >= FORGET_MS {
            self.autoscalers
                .retain(|_, failures| now_ms - failures.paused_until_ms() < FORGET_MS);
            self.swept_ms = now_ms;
        }
    }
}

/// **Bound:** one entry for each autoscaler that has failed in the last nine hours.
#[derive(Debug)]
pub(crate) struct ReadPauses {
    global_period_ms: i64,
    state: Mutex<State>,
}

impl ReadPauses {
    pub(crate) fn new(global_period: Duration) -> Self {
        Self {
            global_period_ms: millis(global_period),
            state: Mutex::default(),
        }
    }

    /// Takes the result of a request for the metric with this `index` in the spec: its `error`, if it has no value.
    pub(crate) fn observe(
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

        let api = MetricsApi::of_type(&hpa.spec.metrics[index].r#type);
        if let Some(error) = error {
            let read = FailedRead {
                uid,
                api,
                error,
                is_own: true,
            };
            let failures = state.fail(&read, self.global_period_ms, now_ms);
            failures.errors.insert(metric, (error.clone(), now_ms));
            return;
        }

        state
            .adapters
            .entry(api)
            .or_default()
            .add_read(None, self.global_period_ms);
        if let Some(failures) = state.autoscalers.get_mut(uid) {
            failures.errors.remove(&metric);
            failures.recover(now_ms);
            if let Some(streak) = &mut failures.streak {
                streak.values = streak.values.saturating_add(1);
            }
        }
    }

    /// Like [`Self::observe`], with the `errors` of all metrics of the spec.
    pub(crate) fn observe_all<'e>(
        &self,
        hpa: &HorizontalPodAutoscaler,
        errors: impl Iterator<Item = Option<&'e Text>>,
        now_ms: UnixMs,
    ) {
        for (index, error) in errors.enumerate() {
            self.observe(hpa, index, error, now_ms);
        }
    }

    /// The status shows that the built-in controller has begun to fail.
    pub(crate) fn built_in_fails(&self, hpa: &HorizontalPodAutoscaler, now_ms: UnixMs) {
        let mut failed =
            adapters(hpa).filter_map(|(index, api)| Some((api, reported_error(hpa, index)?)));
        let Some((api, error)) = failed.next() else {
            return;
        };

        let read = FailedRead {
            uid: &hpa.metadata.uid,
            api,
            error,
            is_own: false,
        };
        self.state()
            .fail(&read, self.global_period_ms, now_ms)
            .built_in_fails = true;
    }

    /// The status shows that the built-in controller can read the metrics again.
    pub(crate) fn built_in_recovers(&self, hpa: &HorizontalPodAutoscaler, now_ms: UnixMs) {
        if let Some(failures) = self.state().autoscalers.get_mut(&hpa.metadata.uid) {
            failures.recover(now_ms);
            failures.errors.clear();
        }
    }

    /// When the extra reads of an autoscaler may resume. That is in the past if they are not paused.
    pub(crate) fn paused_until_ms(&self, hpa: &HorizontalPodAutoscaler) -> UnixMs {
        let state = self.state();
        let failures = state.autoscalers.get(&hpa.metadata.uid);
        let own_ms = failures.map_or(0, Failures::paused_until_ms);

        let adapters = adapters(hpa).filter_map(|(_, api)| state.adapters.get(&api));
        adapters
            .map(|one| one.pause.until_ms)
            .fold(own_ms, UnixMs::max)
    }

    /// The first time after `after_ms` at which Kubernetes would read one of its failed metrics again.
    pub(crate) fn next_retry_ms(
        &self,
        hpa: &HorizontalPodAutoscaler,
        after_ms: UnixMs,
    ) -> Option<UnixMs> {
        let state = self.state();
        let errors = state.autoscalers.get(&hpa.metadata.uid)?.errors.values();

        let retries = errors.map(|(_, at_ms)| at_ms + self.global_period_ms);
        retries.filter(|at_ms| *at_ms > after_ms).min()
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
