//! `cargo xtask bench large`: do the controllers keep their periods with 10,000 autoscalers?

use anyhow::Result;

use super::cluster::Cluster;
use super::options::Options;
use super::table::{REACTIONS, REQUESTS, Row};
use super::{Configuration, FLYBALL, REALISTIC, programs, report};
use crate::realplane;

pub(super) const DEFAULTS: [&str; 4] = ["--hpas", "10000", "--seconds", "45"];

const LARGE: Configuration = Configuration {
    name: "large",
    logs_syncs: true,
    ..REALISTIC
};

const ROWS: &[Row] = &[
    ("syncsPerSecond", "syncs a second", 0),
    ("periodSecondsP50", "period, median, s", 1),
    ("periodSecondsP99", "period, 99%, s", 1),
    ("statusWaitSecondsMax", "longest wait of a status, s", 0),
    ("cores", "cores", 2),
    ("serverCores", "cores of the API server", 2),
    ("idleCores", "idle cores", 2),
    ("peakMemoryMib", "highest memory, MiB", 0),
];

pub(super) fn run(options: &Options) -> Result<()> {
    let bin = programs()?;
    let mut windows = Vec::new();

    realplane::measured(|processes, run| {
        let mut cluster = Cluster::fill((processes, run), &bin, &LARGE, options)?;

        // Creating the autoscalers and their first statuses takes minutes, so all turns use the same ones.
        cluster.start(FLYBALL)?;
        cluster.wait_for_syncs(FLYBALL.controller, 3 * options.autoscalers)?;
        cluster.stop();

        for contender in (0..options.windows).flat_map(|_| LARGE.turn) {
            windows.push(cluster.costs(*contender)?);
        }
        Ok(())
    })?;

    report(
        &LARGE,
        options,
        &windows,
        &[ROWS, REQUESTS, REACTIONS].concat(),
    )
}
