//! KEDA starts its fallback after a number of failed reads, however fast they come. So with a short sync period, a metric that has failed
//! is only read again after the global period. Until then, syncs use the same error, and go on with their other metrics.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_core::policy::Text;

use crate::schedule::lanes::MetricId;

/// Each error, with the elapsed time at which its metric may be read again.
type Errors = BTreeMap<MetricId, (Text, Duration)>;

/// **Bound:** the metrics that have failed within one global period.
#[derive(Debug)]
pub(crate) struct FailedReads {
    global_period: Duration,
    errors: Mutex<Errors>,
}

impl FailedReads {
    pub(crate) fn new(global_period: Duration) -> Self {
        Self {
            global_period,
            errors: Mutex::default(),
        }
    }

    /// The error of a metric that must not be read yet.
    pub(crate) fn recent(&self, metric: MetricId, now: Duration) -> Option<Text> {
        let errors = self.errors();
        let (error, until) = errors.get(&metric)?;

        (now < *until).then(|| error.clone())
    }

    /// Keeps the error of a metric, if its autoscaler's `period` is below the global one.
    pub(crate) fn add(&self, metric: MetricId, error: Text, period: Duration, now: Duration) {
        if period >= self.global_period {
            return;
        }

        let mut errors = self.errors();
        errors.retain(|_, (_, until)| now < *until);
        errors.insert(metric, (error, now + self.global_period));
    }

    fn errors(&self) -> MutexGuard<'_, Errors> {
        self.errors.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
