//! The real servers as processes that a test can end and start again. Their ids are in the file `pids` next to the state file.

use std::fs::{self, File};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use flyball_e2e::deadline::until;

/// The kernel ends a killed process at once, but a busy machine may take a moment.
const SOON: Duration = Duration::from_mins(1);

/// A server that was killed.
pub(crate) struct Killed {
    name: String,
    /// Program and arguments.
    command: Vec<String>,
    run: PathBuf,
}

impl Killed {
    /// Kills the server of this name, such as `etcd`.
    pub(crate) fn server(name: &str, state: &Path) -> Self {
        let run = state.parent().unwrap().to_owned();
        let pids = fs::read_to_string(run.join("pids")).unwrap();
        let mut lines = pids.lines().filter_map(|line| line.split_once(' '));
        let (pid, _) = lines.find(|(_, program)| program.ends_with(name)).unwrap();
        let command = command_line(pid);
        assert!(!command.is_empty(), "{name} does not run");
        let killed = Command::new("kill").args(["-KILL", pid]).status().unwrap();
        assert!(killed.success());
        until(SOON, || {
            let has_ended = has_ended(pid);
            has_ended
                .then_some(())
                .ok_or_else(|| format!("{name} still runs"))
        });
        Self {
            name: name.to_owned(),
            command,
            run,
        }
    }

    /// Starts it again with the same command.
    #[expect(
        clippy::zombie_processes,
        reason = "it ends with the other servers, by its id"
    )]
    pub(crate) fn start(self) {
        let log = self.run.join(format!("{}.log", self.name));
        let log = File::options().append(true).open(log).unwrap();
        let child = Command::new(&self.command[0])
            .args(&self.command[1..])
            .current_dir(&self.run)
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .process_group(0)
            .spawn()
            .unwrap();
        let pids = self.run.join("pids");
        let text = fs::read_to_string(&pids).unwrap();
        let lines = text.lines().map(|line| match line.split_once(' ') {
            Some((_, program)) if program == self.command[0] => {
                format!("{} {program}\n", child.id())
            }
            _ => format!("{line}\n"),
        });
        fs::write(pids, lines.collect::<String>()).unwrap();
    }
}

/// Whether all threads of a process have ended. Until then, its ports can be taken, although it has no command line any more.
fn has_ended(pid: &str) -> bool {
    let threads = fs::read_dir(format!("/proc/{pid}/task")).map_or(0, Iterator::count);
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
    let state = stat.rsplit(") ").next().unwrap_or_default();
    threads == 0 || threads == 1 && state.starts_with('Z')
}

/// Program and arguments of a process, nothing if it has ended.
fn command_line(pid: &str) -> Vec<String> {
    let line = fs::read_to_string(format!("/proc/{pid}/cmdline")).unwrap_or_default();
    let words = line.split_terminator('\0');
    words.map(str::to_owned).collect()
}
