//! Logs and counts the problems of MetricSources. Each replica does that, because a shadow writes no status, and replicas can differ.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use flyball_api::time::UnixMs;
use flyball_series::source::Problem;

use super::status::{STARTING, is_ready, status};
use super::{Shared, lock, overlap};

const CHECK_EVERY: Duration = Duration::from_secs(3);
/// **Bound:** a problem that comes and goes is logged once, unless it has been gone for this time.
const FORGOTTEN_AFTER_MS: i64 = 300_000;

/// Namespace, name, metric and reason.
type ProblemId = (String, String, Option<String>, String);

/// Never returns.
pub(super) async fn log_all(shared: Arc<Shared>) {
    let mut seen = BTreeMap::<ProblemId, UnixMs>::new();
    loop {
        shared.clock.sleep(CHECK_EVERY).await;
        let entries: Vec<_> = lock(&shared.catalog).all().cloned().collect();
        let now_ms = shared.clock.now_ms();
        overlap::mark(&entries);

        let mut not_ready = 0;
        for entry in entries {
            let namespace = &entry.source.metadata.namespace;
            let name = &entry.source.metadata.name;
            let status = status(&entry, now_ms);
            not_ready += i64::from(!is_ready(&status) && status.pods != Some(0));

            for problem in status.problems {
                let Problem {
                    reason,
                    metric,
                    pods,
                    message,
                    ..
                } = problem;
                let id = (
                    namespace.clone(),
                    name.clone(),
                    metric.clone(),
                    reason.clone(),
                );
                if reason != STARTING && seen.insert(id, now_ms).is_none() {
                    tracing::warn!(
                        namespace,
                        name,
                        metric,
                        reason,
                        pods,
                        "a MetricSource has a problem: {message}"
                    );
                }
            }
        }

        shared.not_ready.set(not_ready);
        seen.retain(|_, seen_ms| now_ms - *seen_ms < FORGOTTEN_AFTER_MS);
    }
}
