//! Measures a controller for some time: from its metrics, and from what Linux counts for each process.

use std::fs;
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use super::options::Options;
use super::statistics::{median, numbers, percentile};

const SYNCS: &str = "horizontal_pod_autoscaler_controller_reconciliations_total";
const SUCCEEDED: &str = "error=\"none\"";
const REQUESTS: &str = "rest_client_requests_total";

/// The unit of CPU time in /proc, for all processors that Linux supports.
const TICK_MS: f64 = 10.0;

/// A page of metrics in the text format of Prometheus.
pub(super) struct Metrics(pub(super) String);

impl Metrics {
    pub(super) fn syncs(&self) -> f64 {
        self.total(SYNCS, "")
    }

    /// The sum of a metric's series whose labels contain this text.
    fn total(&self, name: &str, label: &str) -> f64 {
        let series = self
            .series(name)
            .filter(|(labels, _)| labels.contains(label));
        series.map(|(_, value)| value).sum()
    }

    /// The labels and values of these series.
    fn series<'a>(&'a self, begin: &'a str) -> impl Iterator<Item = (&'a str, f64)> {
        self.0.lines().filter_map(move |line| {
            let (labels, value) = line.strip_prefix(begin)?.rsplit_once(' ')?;
            Some((labels, value.parse().ok()?))
        })
    }
}

/// Measures a controller and its API server, whose process ids are given, for one window. `of_metrics` returns the controller's requests
/// for metrics since its last call. Without any sync, the costs of one are null.
pub(super) fn measure(
    ids: [u32; 2],
    options: &Options,
    read: &dyn Fn() -> Result<Metrics>,
    of_metrics: &dyn Fn() -> Result<Value>,
) -> Result<Value> {
    let before = read()?;
    of_metrics()?;
    let [own, server] = [cpu_ms(ids[0])?, cpu_ms(ids[1])?];
    let began = uptime_seconds()?;
    let idle = idle_seconds()?;

    let mut memory = Vec::new();
    for _ in 0..options.seconds {
        sleep(Duration::from_secs(1));
        memory.push(memory_mib(ids[0])?);
    }

    let [own, server] = [cpu_ms(ids[0])? - own, cpu_ms(ids[1])? - server];
    let elapsed = uptime_seconds()? - began;
    let idle = idle_seconds()? - idle;
    let of_metrics = of_metrics()?;
    let after = read()?;

    let counted = |name, label| after.total(name, label) - before.total(name, label);
    let syncs = counted(SYNCS, "");
    let requests = counted(REQUESTS, "");
    let reads = counted(REQUESTS, "method=\"GET\"");

    Ok(json!({
        "syncs": syncs,
        "failedSyncs": syncs - counted(SYNCS, SUCCEEDED),
        "cpuMsPerSync": own / syncs,
        "serverCpuMsPerSync": server / syncs,
        "requestsPerSync": requests / syncs,
        "syncsPerSecond": syncs / elapsed,
        "readsPerSecond": reads / elapsed,
        "writesPerSecond": (requests - reads) / elapsed,
        "metricLists": of_metrics["lists"],
        "metricReadsPerSecond": of_metrics["singles"].as_f64().map(|count| count / elapsed),
        "metricPeriodSecondsP99": percentile(&numbers(&of_metrics["periods"]), 99),
        "cores": own / 1000.0 / elapsed,
        "serverCores": server / 1000.0 / elapsed,
        "idleCores": idle / elapsed,
        "memoryMib": median(memory),
        "peakMemoryMib": status_mib(ids[0], "VmHWM:")?,
    }))
}

/// CPU time of a process, in user mode and in the kernel.
pub(super) fn cpu_ms(id: u32) -> Result<f64> {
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

/// On a saturated machine, a window lasts longer than the sum of its sleeps.
pub(super) fn uptime_seconds() -> Result<f64> {
    uptime_field(0)
}

/// How long all cores together have had nothing to do.
pub(super) fn idle_seconds() -> Result<f64> {
    uptime_field(1)
}

fn uptime_field(index: usize) -> Result<f64> {
    let text = fs::read_to_string("/proc/uptime")?;
    let field = text.split_whitespace().nth(index);
    Ok(field.unwrap_or_default().parse()?)
}

pub(super) fn memory_mib(id: u32) -> Result<f64> {
    status_mib(id, "VmRSS:")
}

fn status_mib(id: u32, field: &str) -> Result<f64> {
    let text = fs::read_to_string(format!("/proc/{id}/status")).context("a process has ended")?;
    let line = text.lines().find_map(|line| line.strip_prefix(field));
    let kib = line.and_then(|line| line.split_whitespace().next()?.parse::<f64>().ok());
    Ok(kib.context("the process has ended")? / 1024.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn series_are_added_by_their_name_and_a_label() {
        let page = Metrics(format!(
            "# TYPE {SYNCS} counter\n{SYNCS}{{action=\"none\",error=\"none\"}} 7\n{SYNCS}{{action=\"none\",error=\"spec\"}} 2e+00\n"
        ));
        assert_eq!((page.syncs(), page.total(SYNCS, SUCCEEDED)), (9.0, 7.0));
    }
}
