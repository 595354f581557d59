//! `cargo xtask sync-cost`: limits the instructions of a sync, and checks that the sync period of a single HPA (KEP-6003) costs
//! nothing if nobody uses it.
//!
//! The controller replays the same recorded timelines twice, with the feature gate off
//! and on, and must make the same decisions. About half of all instructions belong to syncs. So for
//! a limit of 1% per sync, the limit for the whole program is 0.5%. Both counts are from the same
//! program.

use std::fs;
use std::process::ExitCode;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};

use crate::{instructions, project};

/// Largest accepted difference, in thousandths.
const LIMIT_MILLI: u64 = 5;
/// Instructions of a sync of ten pods with steady load, in the debug build. It is about 4% above the count.
const STEADY_MAX: u64 = 975_000;
const TIMELINES: &str = "fixtures/oracle/external.jsonl";
/// Number of timelines. With 40 syncs each, starting the program hardly counts.
const PLAYED: usize = 3;
const GATE: &str = "HPAConfigurableSyncPeriod";

pub(crate) fn run() -> Result<ExitCode> {
    println!("{}", check()?);
    Ok(ExitCode::SUCCESS)
}

/// Counts with the gate off and on; returns the counts as text.
pub(crate) fn check() -> Result<String> {
    project::program("flyball-conform")?;
    let [off, on] = [false, true].map(count);
    let off = off?;
    let on = on?;
    let text = format!("{off} instructions with {GATE} off, {on} with it on");
    ensure!(
        on.abs_diff(off) * 1000 <= off * LIMIT_MILLI,
        "{text}: more than 0.5 % apart"
    );
    let steady = steady()?;
    ensure!(
        steady <= STEADY_MAX,
        "a steady sync takes {steady} instructions, more than {STEADY_MAX}"
    );
    Ok(format!("{text}\n{steady} instructions for a steady sync"))
}

/// The instructions of a sync in the third minute of a hundred autoscalers.
fn steady() -> Result<u64> {
    project::stdout(&mut project::cargo(&[
        "build",
        "--quiet",
        "--workspace",
        "--example",
        "large_cluster",
    ]))?;
    let program = project::root().join("target/debug/examples/large_cluster");
    let count = |minutes| instructions::count(&program, &["100", minutes, "0"]);
    Ok((count("3")? - count("2")?) / 400)
}

fn count(gate: bool) -> Result<u64> {
    let target = project::root().join("target");
    let file = target.join(format!("sync-cost-{gate}.jsonl"));
    fs::write(&file, timelines(gate)?)?;
    let program = target.join("debug/flyball-conform");
    let arguments = ["oracle".as_ref(), file.as_os_str()];
    instructions::count(&program, &arguments)
}

/// The first timelines, with the gate on or off.
fn timelines(gate: bool) -> Result<String> {
    let recorded = fs::read_to_string(project::root().join(TIMELINES))?;
    let mut text = String::new();
    for line in recorded.lines().take(PLAYED) {
        let mut timeline: Value = serde_json::from_str(line)?;
        let scenario = timeline.get_mut("sc").and_then(Value::as_object_mut);
        let scenario = scenario.with_context(|| format!("{TIMELINES} has no scenarios"))?;
        scenario.insert("gates".to_owned(), json!({GATE: gate}));
        text.push_str(&timeline.to_string());
        text.push('\n');
    }
    Ok(text)
}
