//! Runs kustomize, kubectl or helm without the user's environment and kubeconfig, with limits for time, output and, on Unix, memory.
//!
//! The caller has checked which files the tool will read.

use std::env;
use std::ffi::OsString;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::thread;
use std::time::Duration;

use flyball_manifest::BYTES_MAX;

use crate::private_folder::PrivateFolder;
use crate::{NotRendered, Options};

/// **Bound:** the memory of a tool, in MiB. The largest common charts need a third of it.
const MEMORY_MAX: usize = 1024;
/// **Bound:** the address space of a tool, in MiB. A Go program reserves 1,300 MiB that it never uses.
///
/// The limit of memory is not enough: Linux allows one allocation of any size in space that was reserved before, as Go's are.
const ADDRESS_SPACE_MAX: usize = 3 * MEMORY_MAX;
/// **Bound:** the bytes of a tool's messages that are kept.
const MESSAGES_MAX: usize = 64 << 10;
/// **Bound:** the characters of them that are printed.
const PRINTED_MAX: usize = 400;

/// A program of the user.
#[derive(Debug)]
pub(crate) struct Tool<'o> {
    pub name: &'static str,
    program: PathBuf,
    options: &'o Options,
    /// Whether it gets the user's environment, which downloads need.
    pub is_trusted: bool,
}

impl<'o> Tool<'o> {
    /// The first of these programs that is installed. Relative entries of `PATH` could be in the repository, and are ignored.
    pub(crate) fn find(names: &[&'static str], options: &'o Options) -> Result<Self, NotRendered> {
        if !options.renders {
            return Err(NotRendered::Unwanted);
        }
        let folders = env::split_paths(options.variable("PATH").unwrap_or_default());
        let folders: Vec<_> = folders.filter(|folder| folder.is_absolute()).collect();
        let found = names.iter().find_map(|name| {
            let file = format!("{name}{}", env::consts::EXE_SUFFIX);
            let mut programs = folders.iter().map(|folder| folder.join(&file));
            Some(Self {
                name,
                program: programs.find(|program| program.is_file())?,
                options,
                is_trusted: false,
            })
        });
        found.ok_or_else(|| NotRendered::NoTool(names.last().copied().unwrap_or_default()))
    }

    /// What the program prints.
    pub(crate) fn run(&self, arguments: &[OsString]) -> Result<String, NotRendered> {
        let failed = |error: io::Error| self.failure(error.to_string());
        let home = PrivateFolder::new().map_err(failed)?;
        let mut command = self.command(home.path());
        let mut child = command.args(arguments).spawn().map_err(failed)?;

        let output = read(child.stdout.take(), BYTES_MAX + 1, false);
        let messages = read(child.stderr.take(), MESSAGES_MAX, true);

        let timeout = self.options.timeout;
        let too_long = || {
            format!(
                "it took more than {} s; --render-timeout allows more",
                timeout.as_secs()
            )
        };
        let limit = match output.recv_timeout(timeout) {
            Ok(output) if output.len() <= BYTES_MAX => {
                match wait(&mut child, timeout).map_err(failed)? {
                    Some(status) if status.success() => {
                        return Ok(String::from_utf8_lossy(&output).into_owned());
                    }
                    Some(_) => {
                        let messages = messages.recv_timeout(timeout).unwrap_or_default();
                        return Err(self.failure(reason(&String::from_utf8_lossy(&messages))));
                    }
                    None => too_long(),
                }
            }
            Ok(_) => format!("it printed more than {} MiB", BYTES_MAX >> 20),
            Err(_) => too_long(),
        };

        let _ = child.kill().and_then(|()| child.wait());
        Err(self.failure(limit))
    }

    pub(crate) fn failure(&self, why: String) -> NotRendered {
        let tool = self.name.to_owned();
        NotRendered::Failed { tool, why }
    }

    fn command(&self, home: &Path) -> Command {
        let mut command = if cfg!(unix) {
            // Setting a limit between fork and exec would need unsafe code.
            let script = format!(
                "ulimit -c 0; ulimit -d {} 2>/dev/null; ulimit -v {} 2>/dev/null; exec \"$@\"",
                MEMORY_MAX << 10,
                ADDRESS_SPACE_MAX << 10
            );
            let mut shell = Command::new("/bin/sh");
            shell.args(["-c", &script, "sh"]).arg(&self.program);
            shell
        } else {
            Command::new(&self.program)
        };

        command.env_clear();
        if self.is_trusted {
            command.envs(&self.options.environment);
        } else {
            // An empty folder, so that git is not found.
            command.env("PATH", home).env("HOME", home);
            if cfg!(windows) {
                command.envs(["USERPROFILE", "APPDATA", "TEMP"].map(|name| (name, home)));
                command.env(
                    "SYSTEMROOT",
                    self.options.variable("SYSTEMROOT").unwrap_or_default(),
                );
            }
        }

        command
            .env("KUBECONFIG", home.join("none"))
            // Go collects garbage before it reaches the limit, and has few threads with stacks.
            .env("GOMEMLIMIT", format!("{}MiB", MEMORY_MAX / 2))
            .env("GOMAXPROCS", "2")
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        command
    }
}

/// A program can close its output and then hang. `None` if it has not ended after `timeout`.
fn wait(child: &mut Child, timeout: Duration) -> io::Result<Option<ExitStatus>> {
    const PAUSE: Duration = Duration::from_millis(2);

    for _ in 0..=timeout.as_millis() / PAUSE.as_millis() {
        if let Some(status) = child.try_wait()? {
            return Ok(Some(status));
        }
        thread::sleep(PAUSE);
    }
    Ok(None)
}

/// Sends the first bytes of a stream when there are `most` of them or it ends. With `drains`, the writer is never blocked.
fn read(
    stream: Option<impl Read + Send + 'static>,
    most: usize,
    drains: bool,
) -> Receiver<Vec<u8>> {
    let (sender, receiver) = mpsc::channel();
    thread::spawn(move || {
        let mut stream = stream?;
        let mut bytes = Vec::new();
        let _ = stream.by_ref().take(most as u64).read_to_end(&mut bytes);
        sender.send(bytes).ok()?;
        drains.then(|| io::copy(&mut stream, &mut io::sink()))
    });
    receiver
}

/// The error among a tool's messages, in one line.
fn reason(messages: &str) -> String {
    if messages.contains("out of memory") || messages.contains("cannot allocate memory") {
        return format!("it needed more than {MEMORY_MAX} MiB of memory");
    }
    let error = ["Error: ", "error: "].iter().find_map(|mark| {
        let mut starts = messages.match_indices(mark);
        let (start, _) = starts.find(|(at, _)| *at == 0 || messages[..*at].ends_with('\n'))?;
        Some(&messages[start + mark.len()..])
    });
    let error = error.unwrap_or(messages);
    let error = error.split("Use --debug flag").next().unwrap_or(error);
    let words: Vec<_> = error.split_whitespace().collect();
    if words.is_empty() {
        return "it ended without a message".to_owned();
    }
    let all: Vec<_> = words.join(" ").chars().collect();
    if all.len() <= PRINTED_MAX {
        return all.into_iter().collect();
    }
    // The tools print the cause last.
    let [start, end] =
        [&all[..PRINTED_MAX / 2], &all[all.len() - PRINTED_MAX / 2..]].map(String::from_iter);
    format!("{start} ... {end}")
}
