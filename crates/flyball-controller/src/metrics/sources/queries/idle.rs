//! Decides when `absentAsZero` applies to NaN in the result of a query.
//!
//! A latency is NaN while no request ends: in an idle pod, but also in one whose requests take long. As with a scraped histogram, only
//! the length of the pause tells them apart.

use std::collections::BTreeMap;

use flyball_api::selector::Labels;
use flyball_api::time::UnixMs;
use flyball_series::history::pauses::LONGEST_PAUSE_MS;

use super::{Prometheus, Row, ask};

#[derive(Default)]
pub(super) struct IdleSeries {
    /// For each series that is NaN, when it begins to count as idle. **Bound:** the series of one result.
    idle_from_ms: BTreeMap<Labels, UnixMs>,
}

impl IdleSeries {
    /// Asks Prometheus which series in the first result of a query are idle already. If that fails, their wait begins now.
    pub(super) async fn look_back(server: &Prometheus, query: &str, rows: &[Row]) -> Self {
        if !rows.iter().any(is_nan) {
            return Self::default();
        }

        // The maximum is NaN only if all values are. The query may end with a comment.
        let seconds = LONGEST_PAUSE_MS / 1000;
        let highest = ask(
            server,
            &format!("max_over_time(({query}\n)[{seconds}s:15s])"),
        )
        .await;

        let idle = highest.into_iter().flatten().filter(is_nan);
        Self {
            idle_from_ms: idle.map(|(labels, _)| (labels, UnixMs::MIN)).collect(),
        }
    }

    /// Takes note of a result, and sets its idle series to zero.
    pub(super) fn set_to_zero(&mut self, rows: &mut [Row], now_ms: UnixMs) {
        let mut before = std::mem::take(&mut self.idle_from_ms);

        for (labels, number) in rows.iter_mut().filter(|row| is_nan(row)) {
            let from_ms = before.remove(labels).unwrap_or(now_ms + LONGEST_PAUSE_MS);
            self.idle_from_ms.insert(labels.clone(), from_ms);
            if now_ms >= from_ms {
                *number = 0.0;
            }
        }
    }
}

const fn is_nan(row: &Row) -> bool {
    row.1.is_nan()
}
