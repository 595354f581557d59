//! Runs one scenario repeatedly, so that `cargo xtask sim-cost` can count the instructions of a
//! run: `run_cost FILE sizes|log RUNS [PATH=VALUE...]`.

use std::hint::black_box;

use flyball_core::step::Steps;
use flyball_scenario::scenario::read::Document;
use flyball_scenario::sweep::scalar;
use flyball_sim::run::{Nobody, Sync, Watcher, run};

/// Keeps the steps of every decision.
#[derive(Default)]
struct Log(Vec<Steps>);

impl Watcher for Log {
    type Voice = Steps;

    fn synced(&mut self, sync: Sync<'_, Steps>) {
        self.0.push(sync.voice);
    }
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut arguments = std::env::args().skip(1);
    let mut next = |what: &str| arguments.next().ok_or_else(|| format!("{what} is missing"));
    let file = next("FILE")?;
    let mode = next("sizes|log")?;
    let runs = next("RUNS")?.parse::<u32>()?;
    let mut document = Document::read(&std::fs::read(file)?, &|_| {
        Err("this example opens no other files".to_owned())
    })?;
    for change in arguments {
        let (path, value) = change.split_once('=').ok_or("write PATH=VALUE")?;
        document.set(path, scalar(value))?;
    }
    let world = document.scenario()?.world()?;
    for _ in 0..runs {
        if mode == "log" {
            let mut log = Log::default();
            black_box(run(&world, &mut log));
            black_box(log);
        } else {
            black_box(run(&world, &mut Nobody));
        }
    }
    Ok(())
}
