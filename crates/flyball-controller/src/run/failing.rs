//! Reports the requests that keep failing, in a metric and in the log.

use std::collections::BTreeMap;

use flyball_client::failures::{FailureStreak, Operation};
use flyball_client::rest_mapper::RestMapper;
use http::StatusCode;

use super::{Loops, Parts};

impl Parts {
    pub(super) fn report_failing_requests(&self, loops: &Loops) {
        let failures = self.client_metrics.failures.clone();
        let monitor = self.handler.monitor.clone();
        let mapper = self.mapper.clone();
        let clock = self.clock.clone();
        let mut logged = BTreeMap::new();

        loops.every(self.config.sync_period, move || {
            let mut failing = failures.lasting(clock.elapsed());
            failing.retain(|(operation, _), streak| {
                *operation == Operation::Write || !has_wrong_target(streak, &mapper)
            });

            for operation in Operation::ALL {
                let count = failing.keys().filter(|(one, _)| *one == operation).count();
                monitor
                    .failing_requests(operation.label())
                    .set(count as i64);
            }

            for (key @ (operation, path), streak) in &failing {
                if !logged.contains_key(key) {
                    let operation = operation.label();
                    let status = streak.status.as_ref().map_or("none", StatusCode::as_str);
                    tracing::error!(operation, path, status, "Request keeps failing");
                }
            }
            logged = failing;
        });
    }
}

/// Whether a scale can't be read because of a mistake in the HPA. A kind without a scale usually gives 403, as no role names it.
fn has_wrong_target(streak: &FailureStreak, mapper: &RestMapper) -> bool {
    streak.status == Some(StatusCode::NOT_FOUND) || !mapper.has_scale(&streak.resource)
}
