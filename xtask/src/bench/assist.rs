//! `cargo xtask bench assist`: assist mode with many ScaledObjects, of which most are at zero. It takes turns with the chart's limits
//! and with those that `flyball capacity` advises, while the real kube-controller-manager syncs the HPAs.

use std::path::Path;
use std::process::Command;

use anyhow::{Context as _, Result};
use serde_json::Value;

use super::cluster::{Cluster, Contender, kubectl};
use super::options::Options;
use super::table::{REQUESTS, Row};
use super::{Configuration, FLYBALL, STEADY, UPSTREAM, programs, report};
use crate::{project, realplane};

const DEFINITION: &str = "crates/flyball-e2e/tests/e2e/manifests/scaled-object-definition.yaml";

const ASSIST: Configuration = Configuration {
    name: "assist",
    flags: &["-moving", "-uneven", "-external", "-keda"],
    idle_percent: 80,
    chart: "mode=assist,assist.manageScaleDown=true,podMetrics.enabled=true",
    ..STEADY
};

const ROWS: &[Row] = &[
    ("metricPeriodSecondsP99", "period, 99%, s", 1),
    ("reactionSecondsMean", "mean time to a scale-up, s", 1),
    ("missedScaleUps", "missed scale-ups", 0),
    ("cores", "cores", 2),
    ("peakMemoryMib", "highest memory, MiB", 0),
];

pub(super) fn run(options: &Options) -> Result<()> {
    let bin = programs()?;
    let mut windows = Vec::new();

    realplane::measured(|processes, run| {
        let definition = project::root().join(DEFINITION);
        kubectl(run, &["apply", "-f", &definition.to_string_lossy()])?;
        let mut cluster = Cluster::fill((processes, run), &bin, &ASSIST, options)?;

        cluster.start(UPSTREAM)?;
        cluster.wait_for_syncs(UPSTREAM.controller, 2 * options.autoscalers)?;
        let advised = advised_limit(&options.flyball, run)?;

        for _ in 0..options.windows {
            for flags in [&[][..], &[advised.as_str()]] {
                windows.push(cluster.costs(Contender {
                    flags,
                    has_rises: true,
                    ..FLYBALL
                })?);
            }
        }
        Ok(())
    })?;

    report(&ASSIST, options, &windows, &[ROWS, REQUESTS].concat())
}

fn advised_limit(flyball: &Path, run: &Path) -> Result<String> {
    let mut command = Command::new(flyball);
    command.args(["capacity", "-A", "-o", "json", "--kubeconfig"]);
    command.arg(run.join("kubeconfig"));

    let capacity: Value = serde_json::from_str(&project::stdout(&mut command)?)?;
    let limit = capacity["assist"]["needs"]["adapterQps"].as_u64();
    let limit = limit.context("`flyball capacity` names no limit for assist mode")?;
    Ok(format!("--adapter-qps={limit}"))
}
