//! Reads all metrics of one sync, so that none of them is old when the last one has its value.

use crate::schedule::lanes;

/// If a read has waited this long for spare capacity, the values before it are read again.
const STALE_AFTER_MS: i64 = 1000;

/// Reads `count` metrics one after the other, each by its index.
pub(super) async fn read_all<F: Future>(count: usize, read: impl Fn(usize) -> F) -> Vec<F::Output> {
    let mut readings = Vec::with_capacity(count);

    for index in 0..count {
        let yielded_ms = lanes::yielded_ms();
        readings.push(read(index).await);

        // A sync waits only once for each adapter, so these reads don't wait again.
        if lanes::yielded_ms() - yielded_ms >= STALE_AFTER_MS {
            for (earlier, reading) in readings[..index].iter_mut().enumerate() {
                *reading = read(earlier).await;
            }
        }
    }
    readings
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use flyball_clock::Clock;

    use super::*;
    use crate::config::Config;
    use crate::schedule::lanes::{Backend, Lanes, MetricId, MetricsApi, Yielding};
    use crate::schedule::limit::Rates;
    use crate::schedule::overdue::Due;

    /// When a sync has last read its CPU metric, and its external one, if the adapter is paused for `caused_reads`.
    async fn times_of_values(caused_reads: usize) -> Vec<i64> {
        let clock = Clock::starting_at(0);
        let rates = Rates {
            kube_api: Config::default().rate,
            adapter: None,
        };
        let lanes = Lanes::with_rates(5, rates, Duration::from_secs(15), clock.clone());
        let due = Due {
            at_ms: 0,
            period_ms: 3000,
        };

        let read = async |index: usize| {
            let api = [MetricsApi::Resource, MetricsApi::External][index];
            let metric = MetricId::new("shop", "web", &api.to_string());
            let request = || async {
                let sent_ms = clock.now_ms();
                clock.sleep(Duration::from_millis(500)).await;
                sent_ms
            };

            let lane = Backend::Metrics(api).lane("shop");
            let answer = lanes::ask_for_metric(lane, Some(metric), request, |_| true);
            answer.await.unwrap()
        };
        let sync = async {
            let _ = lanes.seat().await.run(due, Yielding::Never, read(1)).await;
            lanes.count_caused_reads(MetricsApi::External, caused_reads);

            let all = read_all(2, &read);
            let seat = lanes.seat().await;
            seat.run(due, Yielding::Until(12_000), all).await.0.unwrap()
        };

        tokio::select! {
            times = sync => times,
            () = lanes.run() => unreachable!(),
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_value_is_read_again_if_a_later_metric_has_yielded() {
        assert_eq!(times_of_values(100).await, [12_500, 12_000]);
    }

    #[tokio::test(start_paused = true)]
    async fn without_a_wait_each_metric_is_read_once() {
        assert_eq!(times_of_values(0).await, [500, 1000]);
    }
}
