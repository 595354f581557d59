//! `cargo xtask bench large`: do the controllers keep their periods with 5,000 autoscalers?

use anyhow::Result;
use serde_json::{Value, json};

use super::cluster::Cluster;
use super::controller::Controller;
use super::options::Options;
use super::{FEWER_STATUSES, REALISTIC, machine, programs, table, write};
use crate::{project, realplane};

pub(super) const DEFAULTS: [&str; 4] = ["--hpas", "5000", "--seconds", "45"];

/// The controllers that take turns, with their flags.
const TURN: [(Controller, &[&str]); 3] = [
    (Controller::Flyball, &[FEWER_STATUSES]),
    (Controller::Flyball, &[]),
    (Controller::Genuine, &[]),
];

const COLUMNS: [table::Column; 6] = [
    ("syncsPerSecond", "syncs a second", 0),
    ("periodSecondsP99", "period, 99%, s", 1),
    ("requestsPerSync", "requests per sync", 2),
    ("cores", "cores", 2),
    ("serverCores", "cores of the API server", 2),
    ("memoryMib", "memory, MiB", 0),
];

pub(super) fn run(options: &Options) -> Result<()> {
    let bin = programs()?;
    let mut rows: Vec<Value> = Vec::new();

    realplane::measured(|processes, run| {
        let mut cluster = Cluster::fill((processes, run), &bin, &REALISTIC, options)?;

        for (controller, flags) in (0..options.windows).flat_map(|_| TURN) {
            let mut row = cluster.costs_and_periods(controller, flags)?;
            row["controller"] = controller.name().into();
            row["flags"] = flags.into();
            row["autoscalers"] = options.autoscalers.into();

            eprintln!("{row}");
            rows.push(row);
        }
        Ok(())
    })?;

    print!("{}", table::head(["controller", "flags"], &COLUMNS));
    for (place, (controller, flags)) in TURN.into_iter().enumerate() {
        let own: Vec<_> = rows.iter().skip(place).step_by(TURN.len()).collect();
        let cells = table::cells(&own, &COLUMNS);
        print!(
            "{}",
            table::row([controller.name(), &flags.join(" ")], &cells)
        );
    }

    let result = json!({"machine": machine()?, "windowSeconds": options.seconds, "rows": rows});
    write(&project::root().join("target/bench/large.json"), &result)
}
