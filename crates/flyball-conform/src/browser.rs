//! The simulator in WebAssembly against the native one: both run the same scenarios, and their results must be the same bytes.

use std::io::Write;
use std::path::Path;
use std::process::{Command, Stdio};
use std::thread;

use anyhow::{Context as _, Result, ensure};
use flyball_scenario::scenario::Scenario;
use serde_json::{Value, json};

use crate::report::{Tally, Verdict, difference};

/// Reads scenarios from its input and runs them in a module.
const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../flyball-wasm/run.mjs");

/// Runs every scenario natively and in `module`, the built flyball-wasm, under the program `node`.
pub fn run(
    (node, module): (&Path, &Path),
    scenarios: &[(String, Scenario)],
    out: &mut dyn Write,
) -> Result<Tally> {
    let texts: Vec<String> = scenarios
        .iter()
        .map(|(_, scenario)| json!(scenario).to_string())
        .collect();
    let answers = ask(node, module, &texts)?;
    let mut tally = Tally::default();
    for (((name, _), text), theirs) in scenarios.iter().zip(&texts).zip(&answers) {
        let ours = flyball_wasm::answer(text.as_bytes());
        let verdict = if ours == *theirs {
            Verdict::Passed
        } else {
            Verdict::Failed(difference(&indented(&ours), &indented(theirs)))
        };
        tally.count(&verdict);
        if let Verdict::Failed(difference) = verdict {
            writeln!(
                out,
                "{name}: differs (- native, + WebAssembly)\n{difference}"
            )?;
        }
    }
    Ok(tally)
}

fn ask(node: &Path, module: &Path, texts: &[String]) -> Result<Vec<String>> {
    let mut child = Command::new(node)
        .args([Path::new(SCRIPT), module])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .with_context(|| format!("cannot start {}", node.display()))?;
    let mut input = child.stdin.take().context("its input is a pipe")?;
    let lines: Vec<String> = texts.iter().map(|text| json!(text).to_string()).collect();
    let lines = lines.join("\n");
    // It reads everything before it answers, and it may end before it has read.
    let writer = thread::spawn(move || input.write_all(lines.as_bytes()));
    let output = child.wait_with_output()?;
    ensure!(
        output.status.success(),
        "{} failed in {}",
        node.display(),
        module.display()
    );
    writer.join().ok().context("the writer panicked")??;
    let answers = String::from_utf8(output.stdout)?;
    let answers: Vec<String> = answers.lines().map(str::to_owned).collect();
    ensure!(
        answers.len() == texts.len(),
        "{} answers to {} scenarios",
        answers.len(),
        texts.len()
    );
    Ok(answers)
}

/// JSON that can be compared line by line.
fn indented(answer: &str) -> String {
    serde_json::from_str::<Value>(answer)
        .map_or_else(|_| answer.to_owned(), |value| format!("{value:#}"))
}
