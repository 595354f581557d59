//! Measures a controller for some time: from its metrics, and from what Linux counts for each process.

use std::fs;
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};

use super::controller::PERIOD_SECONDS;
use super::options::Options;
use super::table::median;

pub(super) const SYNCS: &str = "horizontal_pod_autoscaler_controller_reconciliations_total";
const REQUESTS: &str = "rest_client_requests_total";
/// How long autoscalers that are due wait for their sync. The genuine controller has no better metric for its delays.
const LATE: &str = "workqueue_queue_duration_seconds_bucket{name=\"horizontalpodautoscaler\"";

/// How long syncs take, including the waits for rate limits.
const DURATION: &str = "horizontal_pod_autoscaler_controller_reconciliation_duration_seconds_bucket{action=\"none\",error=\"none\"";

/// The unit of CPU time in /proc, for all processors that Linux supports.
const TICK_MS: f64 = 10.0;

/// A page of metrics in the text format of Prometheus.
pub(super) struct Metrics(pub(super) String);

impl Metrics {
    /// The sum of all series whose name and labels begin so.
    pub(super) fn total(&self, series: &str) -> f64 {
        self.series(series).map(|(_, value)| value).sum()
    }

    /// The labels and values of these series.
    fn series<'a>(&'a self, begin: &'a str) -> impl Iterator<Item = (&'a str, f64)> {
        self.0.lines().filter_map(move |line| {
            let (labels, value) = line.strip_prefix(begin)?.rsplit_once(' ')?;
            Some((labels, value.parse().ok()?))
        })
    }

    /// The buckets of a histogram: how many syncs had at most so many seconds.
    fn buckets(&self, histogram: &str) -> Vec<(f64, f64)> {
        let buckets = self.series(histogram).filter_map(|(labels, count)| {
            let (_, limit) = labels.split_once("le=\"")?;
            let limit = limit.split('"').next()?.replace("+Inf", "inf");
            Some((limit.parse().ok()?, count))
        });
        buckets.collect()
    }
}

/// Measures a controller and its API server, whose process ids are given, for one window.
pub(super) fn measure(
    ids: [u32; 2],
    options: &Options,
    read: &dyn Fn() -> Result<Metrics>,
) -> Result<Value> {
    let (seconds, before) = (options.seconds, read()?);
    let [own, server] = [cpu_ms(ids[0])?, cpu_ms(ids[1])?];
    let mut memory = Vec::new();
    for _ in 0..seconds {
        sleep(Duration::from_secs(1));
        memory.push(memory_mib(ids[0])?);
    }
    let [own, server] = [cpu_ms(ids[0])? - own, cpu_ms(ids[1])? - server];
    let after = read()?;
    let counted = |series: &str| after.total(series) - before.total(series);
    let syncs = counted(SYNCS);
    ensure!(syncs > 0.0, "there was no sync in {seconds} s");
    let [late, duration] = [LATE, DURATION].map(|histogram| {
        let pairs = before
            .buckets(histogram)
            .into_iter()
            .zip(after.buckets(histogram));
        pairs
            .map(|((_, old), (limit, new))| (limit, new - old))
            .collect::<Vec<_>>()
    });
    let period =
        |share| f64::from(PERIOD_SECONDS) + quantile(&late, share) + quantile(&duration, share);
    Ok(json!({
        "syncs": syncs,
        "failedSyncs": syncs - succeeded(&after) + succeeded(&before),
        "cpuMsPerSync": own / syncs,
        "serverCpuMsPerSync": server / syncs,
        "requestsPerSync": counted(REQUESTS) / syncs,
        "memoryMib": median(memory),
        "periodSecondsMean": f64::from(options.autoscalers * seconds) / syncs,
        "periodSecondsP50": period(0.5),
        "periodSecondsP99": period(0.99),
    }))
}

fn succeeded(metrics: &Metrics) -> f64 {
    let syncs = metrics.series(SYNCS);
    let succeeded = syncs.filter(|(labels, _)| labels.contains("error=\"none\""));
    succeeded.map(|(_, count)| count).sum()
}

/// The value that this share of the samples does not exceed. Within a bucket, samples count as evenly spread.
fn quantile(buckets: &[(f64, f64)], share: f64) -> f64 {
    let wanted = buckets.last().map_or(0.0, |(_, all)| all * share);
    let (mut low, mut below) = (0.0, 0.0);
    for (limit, count) in buckets {
        if *count >= wanted && *count > below {
            let part = (wanted - below) / (count - below);
            return if limit.is_finite() {
                low + (limit - low) * part
            } else {
                low
            };
        }
        (low, below) = (*limit, *count);
    }
    low
}

/// CPU time of a process, in user mode and in the kernel.
fn cpu_ms(id: u32) -> Result<f64> {
    let text = fs::read_to_string(format!("/proc/{id}/stat")).context("a process has ended")?;
    // The name, in brackets, may contain spaces.
    let fields = text
        .rsplit(')')
        .next()
        .unwrap_or_default()
        .split_whitespace();
    let ticks: u32 = fields
        .skip(11)
        .take(2)
        .filter_map(|field| field.parse::<u32>().ok())
        .sum();
    Ok(f64::from(ticks) * TICK_MS)
}

fn memory_mib(id: u32) -> Result<f64> {
    let text = fs::read_to_string(format!("/proc/{id}/status")).context("a process has ended")?;
    let line = text.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    let kib = line.and_then(|line| line.split_whitespace().next()?.parse::<f64>().ok());
    Ok(kib.context("the process has ended")? / 1024.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn series_are_added_by_the_begin_of_their_name_and_labels() {
        let page = Metrics(format!(
            "# TYPE {SYNCS} counter\n{SYNCS}{{action=\"none\",error=\"none\"}} 7\n{SYNCS}{{action=\"none\",error=\"spec\"}} 2\n\
             {LATE},le=\"0.1\"}} 5\n{LATE},le=\"+Inf\"}} 6e+00\n"
        ));
        assert_eq!((page.total(SYNCS), succeeded(&page)), (9.0, 7.0));
        assert_eq!(page.buckets(LATE), [(0.1, 5.0), (f64::INFINITY, 6.0)]);
    }

    #[test]
    fn a_quantile_lies_within_its_bucket() {
        let buckets = [
            (0.1, 0.0),
            (1.0, 90.0),
            (10.0, 100.0),
            (f64::INFINITY, 100.0),
        ];
        for (share, wanted) in [(0.45, 0.55), (0.9, 1.0), (0.95, 5.5), (1.0, 10.0)] {
            let found = quantile(&buckets, share);
            assert!((found - wanted).abs() < 1e-9, "{share}: {found}");
        }
        let without_limit = [(1.0, 1.0), (f64::INFINITY, 9.0)];
        assert!(quantile(&without_limit, 0.5) <= 1.0);
    }
}
