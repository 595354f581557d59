//! `cargo xtask conform faults`: runs scripts. Each starts a faulty API server and the controller,
//! and checks how the controller behaves. `conformance/faults/README.md` describes them.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitCode, ExitStatus, Stdio};
use std::sync::Mutex;
use std::sync::mpsc::channel;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};

use crate::suite::programs;
use crate::{project, tools};

/// Leaves the faults out. Then every script must print `ok`.
const WITHOUT_FAULT: &str = "--without-fault";
/// Scripts that run at the same time. They mostly wait, so there are more than processors.
const AT_ONCE: usize = 12;
/// The time between two checks of a script.
const PAUSE: Duration = Duration::from_millis(100);
/// Number of checks before a script is interrupted: seven minutes. A script ends by itself before that.
const LOOKS: usize = 4200;
/// Number of checks before an interrupted script is killed.
const LAST_LOOKS: usize = 50;

pub(crate) fn run(args: &[&str]) -> Result<ExitCode> {
    check(args, &mut io::stdout())?;
    Ok(ExitCode::SUCCESS)
}

/// Runs the scripts of a folder (by default the project's own) and prints a line for each, in
/// order. Returns an error if one finds a fault or cannot run.
pub(crate) fn check(args: &[&str], out: &mut impl Write) -> Result<()> {
    let (flags, folders): (Vec<&str>, Vec<&str>) =
        args.iter().partition(|arg| **arg == WITHOUT_FAULT);
    ensure!(
        folders.len() < 2,
        "usage: cargo xtask conform faults [{WITHOUT_FAULT}] [DIR]"
    );
    let folder = folders.first().map_or_else(own, PathBuf::from);
    let scripts = scripts(&folder)?;
    tools::openssl()?;
    let runner = Runner {
        binary: programs::flyball()?,
        prometheus: tools::prometheus()?,
        logs: project::root().join("target/xtask-logs/faults"),
        flags: flags.into_iter().map(str::to_owned).collect(),
    };
    fs::create_dir_all(&runner.logs)?;
    let results = runner.run_all(&scripts, out)?;
    let count = |verdict| results.iter().filter(|(one, _)| *one == verdict).count();
    let passed = count(Verdict::Ok);
    let broken = count(Verdict::Error);
    if broken > 0 {
        writeln!(
            out,
            "{broken} could not run, which says nothing about the controller; their output is in {}",
            runner.logs.display()
        )?;
    }
    let failed = scripts.len() - passed;
    writeln!(out, "{passed} passed, {failed} failed")?;
    // The end of a long run shows only this error, so it must say which scripts failed and how.
    let failures = results
        .iter()
        .filter(|(verdict, _)| *verdict != Verdict::Ok);
    let failures: Vec<_> = failures.map(|(_, line)| line.as_str()).collect();
    ensure!(failed == 0, "{}", failures.join("; "));
    Ok(())
}

/// The folder with the project's scripts and the modules that all scripts use.
fn own() -> PathBuf {
    project::root().join("conformance/faults")
}

/// The files `NUMBER-name.py` of a folder, in the order of their numbers.
fn scripts(folder: &Path) -> Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder);
    let entries = entries.with_context(|| format!("cannot read {}", folder.display()))?;
    let files: io::Result<Vec<PathBuf>> = entries.map(|entry| Ok(entry?.path())).collect();
    let mut files = files?;
    ensure_none_is_skipped(&files)?;

    files.retain(|file| is_script(file));
    files.sort_by_key(|file| (name(file).find('-'), name(file)));
    ensure!(
        !files.is_empty(),
        "{} has no scripts: their names are like 01-name.py",
        folder.display()
    );
    Ok(files)
}

fn is_script(file: &Path) -> bool {
    let name = name(file);
    let digits = name.bytes().take_while(u8::is_ascii_digit).count();
    digits >= 2 && name[digits..].starts_with('-') && is_python(file)
}

fn is_python(file: &Path) -> bool {
    file.extension().is_some_and(|end| end == "py")
}

fn ensure_none_is_skipped(files: &[PathBuf]) -> Result<()> {
    for file in files {
        let source = fs::read_to_string(file).unwrap_or_default();
        ensure!(
            !is_skipped(file, &source),
            "{} would never run: name it like 01-name.py",
            file.display()
        );
    }
    Ok(())
}

/// Whether a file has the number or the function of a script, but not its name.
fn is_skipped(file: &Path, source: &str) -> bool {
    let has_number = name(file).starts_with(|first: char| first.is_ascii_digit());
    let has_check = is_python(file) && source.lines().any(|line| line.starts_with("def check("));

    (has_number || has_check) && !is_script(file)
}

fn name(file: &Path) -> String {
    let name = file.file_name().unwrap_or_default();
    name.to_string_lossy().into_owned()
}

/// The result of a script.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    /// The controller behaved correctly.
    Ok,
    /// It did not behave correctly.
    Fault,
    /// The script could not run or came to no result.
    Error,
}

struct Runner {
    binary: PathBuf,
    prometheus: PathBuf,
    logs: PathBuf,
    flags: Vec<String>,
}

impl Runner {
    /// Runs several scripts at the same time and prints their results in order. Returns each verdict with its line.
    fn run_all(&self, scripts: &[PathBuf], out: &mut impl Write) -> Result<Vec<(Verdict, String)>> {
        let next = Mutex::new(scripts.iter().enumerate());
        let (send, ended) = channel();
        std::thread::scope(|scope| {
            for _ in 0..AT_ONCE {
                let next = &next;
                let send = send.clone();
                scope.spawn(move || {
                    loop {
                        let Some((index, script)) = next.lock().ok().and_then(|mut n| n.next())
                        else {
                            return;
                        };
                        let result = self.run_one(script);
                        let result = result.unwrap_or_else(|e| (Verdict::Error, format!("{e:#}")));
                        if send.send((index, result)).is_err() {
                            return;
                        }
                    }
                });
            }
            drop(send);
            let mut results = vec![None; scripts.len()];
            let mut verdicts = Vec::new();
            for (index, result) in ended {
                results[index] = Some(result);
                while let Some(Some((verdict, text))) = results.get(verdicts.len()) {
                    let name = name(&scripts[verdicts.len()]);
                    let line = line(&name, *verdict, text);
                    writeln!(out, "{line}")?;
                    verdicts.push((*verdict, line));
                }
            }
            Ok(verdicts)
        })
    }

    fn run_one(&self, script: &Path) -> Result<(Verdict, String)> {
        let log = self.logs.join(format!("{}.log", name(script)));
        let output = File::create(&log)?;
        let mut python = Command::new("python3");
        python
            .arg("-B")
            .arg(script)
            .arg(&self.binary)
            .args(&self.flags)
            // Python looks for modules in the script's own folder first.
            .env("PYTHONPATH", own())
            .env("PROMETHEUS", &self.prometheus)
            .stdin(Stdio::null())
            .stdout(output.try_clone()?)
            .stderr(output);
        let mut child = python.spawn().context("cannot start python3")?;
        let status = wait(&mut child)?;
        let output = String::from_utf8_lossy(&fs::read(&log)?).into_owned();
        Ok(judge(status.and_then(|status| status.code()), &output))
    }
}

/// Waits for the end of a script. If it takes too long, it is interrupted, so that it can stop its controller, and has no status.
fn wait(child: &mut Child) -> Result<Option<ExitStatus>> {
    for look in 0..LOOKS + LAST_LOOKS {
        if let Some(status) = child.try_wait()? {
            return Ok((look < LOOKS).then_some(status));
        }
        if look == LOOKS {
            let interrupt = Command::new("kill")
                .args(["-INT", &child.id().to_string()])
                .status();
            interrupt.context("cannot start kill")?;
        }
        std::thread::sleep(PAUSE);
    }
    child.kill()?;
    child.wait()?;
    Ok(None)
}

/// Requires both the exit code and the word of a result, because Python also returns 1 if a script cannot be parsed.
fn judge(code: Option<i32>, output: &str) -> (Verdict, String) {
    let figure = |word| {
        let mut lines = output.lines().rev();
        lines.find_map(|line| Some(line.strip_prefix(word)?.trim().to_owned()))
    };
    let verdict = match code {
        Some(0) => figure("ok ").map(|figure| (Verdict::Ok, figure)),
        Some(1) => figure("FAULT ").map(|figure| (Verdict::Fault, figure)),
        None => Some((Verdict::Error, "ended before it had a result".to_owned())),
        Some(_) => None,
    };
    verdict.unwrap_or_else(|| {
        let last = output.lines().rev().find(|line| !line.trim().is_empty());
        (Verdict::Error, last.unwrap_or("no output").to_owned())
    })
}

fn line(name: &str, verdict: Verdict, text: &str) -> String {
    let word = match verdict {
        Verdict::Ok => "ok",
        Verdict::Fault => "FAULT",
        Verdict::Error => "ERROR",
    };
    format!("{:<24} {word:<5}  {text}", name.trim_end_matches(".py"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_verdict_needs_its_exit_code_and_its_word() {
        let traceback = "Traceback (most recent call last):\nModuleNotFoundError: No module\n";
        for (code, output, verdict, text) in [
            (Some(0), "ok    3 of 3\n", Verdict::Ok, "3 of 3"),
            (Some(1), "FAULT 1 of 3\n", Verdict::Fault, "1 of 3"),
            (
                Some(1),
                traceback,
                Verdict::Error,
                "ModuleNotFoundError: No module",
            ),
            (
                Some(2),
                traceback,
                Verdict::Error,
                "ModuleNotFoundError: No module",
            ),
            (Some(0), "", Verdict::Error, "no output"),
            (
                None,
                "FAULT 1 of 3\n",
                Verdict::Error,
                "ended before it had a result",
            ),
        ] {
            let wanted = (verdict, text.to_owned());
            assert_eq!(judge(code, output), wanted, "{code:?} {output}");
        }
    }

    #[test]
    fn a_script_with_a_wrong_name_is_noticed() {
        let script = "import trial\ndef check(binary, faulty):";
        for (name, source, expected) in [
            ("01-dead.py", script, false),
            ("mock.py", "import json", false),
            ("README.md", script, false),
            ("1-dead.py", "", true),
            ("01_dead.py", "", true),
            ("01-dead.sh", "", true),
            ("dead.py", script, true),
        ] {
            assert_eq!(is_skipped(Path::new(name), source), expected, "{name}");
        }
    }

    #[test]
    fn only_numbered_python_files_are_scripts() {
        for (name, expected) in [
            ("01-dead.py", true),
            ("240-slow.py", true),
            ("mock.py", false),
            ("1-dead.py", false),
            ("01-dead.md", false),
            ("01", false),
        ] {
            assert_eq!(is_script(Path::new(name)), expected, "{name}");
        }
    }
}
