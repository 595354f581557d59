//! Every exit code of the command, and how an error gets its code.

mod libraries;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::ExitCode;
use std::{fmt, io};

use flyball_text::words::harmless;
use thiserror::Error;

/// An error that can end a command. Only these convert into a [`CommandError`], so the compiler finds a type without an exit code.
pub(crate) trait HasExitCode: std::error::Error + Send + Sync + 'static {
    fn exit(&self) -> Exit;

    /// What to do about an error of a library, which does not know the flags of the command.
    fn advice(&self) -> Option<&'static str> {
        None
    }
}

/// Gives each of these error types one exit code: `exit_code!(Usage: ConfigError, WishError)`.
macro_rules! exit_code {
    ($exit:ident: $($error:ty),+) => {$(
        impl $crate::exit::HasExitCode for $error {
            fn exit(&self) -> $crate::exit::Exit {
                $crate::exit::Exit::$exit
            }
        }
    )+};
}
pub(crate) use exit_code;

exit_code!(Unexpected: Unexpected);
exit_code!(Usage: UsageError);
exit_code!(Address: AddressError);
exit_code!(Object: FileError, ManifestsRefused, NoAutoscaler);
exit_code!(NotChecked: NotChecked);

/// Why a command has failed, with its exit code.
#[derive(Debug)]
pub(crate) struct CommandError {
    pub(crate) exit: Exit,
    pub(crate) advice: Option<&'static str>,
    error: anyhow::Error,
}

impl<E: HasExitCode> From<E> for CommandError {
    fn from(error: E) -> Self {
        Self {
            exit: error.exit(),
            advice: error.advice(),
            error: error.into(),
        }
    }
}

impl CommandError {
    /// The same error with these lines below its message.
    pub(crate) fn with_steps(self, steps: &[String]) -> Self {
        if steps.is_empty() {
            return self;
        }

        // A server's own message may end with a full stop.
        let cause = self.to_string();
        let message = format!("{}.\n{}", cause.trim_end_matches('.'), steps.join("\n"));
        self.with_message(message)
    }

    /// The same exit code and advice with another message.
    pub(crate) fn with_message(self, message: String) -> Self {
        let error = anyhow::Error::msg(message);
        Self { error, ..self }
    }

    /// The error that it was made of, if that has this type.
    pub(crate) fn downcast_ref<E: HasExitCode>(&self) -> Option<&E> {
        self.error.downcast_ref()
    }
}

/// The message with all its causes.
impl fmt::Display for CommandError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut messages: Vec<_> = self.error.chain().map(ToString::to_string).collect();

        // Some libraries put the cause into their own message, too.
        messages.dedup_by(|cause, message| message.ends_with(&format!(": {cause}")));
        f.write_str(&messages.join(": "))
    }
}

/// Puts what was being done before the message of an error. The exit code stays.
pub(crate) trait Context<T>: Sized {
    fn with_context(self, text: impl FnOnce() -> String) -> crate::Result<T>;

    fn context(self, text: &str) -> crate::Result<T> {
        self.with_context(|| text.to_owned())
    }
}

impl<T, E: Into<CommandError>> Context<T> for Result<T, E> {
    fn with_context(self, text: impl FnOnce() -> String) -> crate::Result<T> {
        self.map_err(|error| {
            let inner: CommandError = error.into();
            CommandError {
                error: inner.error.context(text()),
                ..inner
            }
        })
    }
}

/// A failure that has no exit code of its own.
#[derive(Debug, Error)]
#[error("{0}")]
pub(crate) struct Unexpected(pub(crate) String);

/// The process cannot listen on an address.
#[derive(Debug, Error)]
#[error("cannot listen on {address}: {cause}; choose another address")]
pub(crate) struct AddressError {
    /// The address.
    pub(crate) address: SocketAddr,
    /// Why.
    pub(crate) cause: io::Error,
}

/// Something on the command line that cannot be used, with what to do.
#[derive(Debug, Error)]
#[error("{0}")]
pub(crate) struct UsageError(pub(crate) String);

/// A file that cannot be read.
#[derive(Debug, Error)]
#[error("{} cannot be read: {cause}; {help}", harmless(&.file.to_string_lossy()))]
pub(crate) struct FileError {
    /// The file.
    pub(crate) file: PathBuf,
    /// Why. It is part of the message, so that the advice comes last.
    pub(crate) cause: io::Error,
    /// What to do.
    pub(crate) help: String,
}

/// A server would refuse what is in the manifests. The problems have been printed.
#[derive(Debug, Error)]
#[error("problems found: {problems}")]
pub(crate) struct ManifestsRefused {
    /// The number of problems.
    pub(crate) problems: usize,
}

/// The files deploy an autoscaler, but it could not be read. The text says why.
#[derive(Debug, Error)]
#[error("no autoscaler could be read. {0}")]
pub(crate) struct NoAutoscaler(pub(crate) String);

/// A check has found nothing wrong, but has not seen every autoscaler. The text says what to do.
#[derive(Debug, Error)]
#[error("{0}")]
pub(crate) struct NotChecked(pub(crate) String);

/// What each code means, from 0 on, for the manual.
#[cfg(test)]
pub(crate) const CODES: [&str; 8] = [
    "success. `explain` succeeds even if it finds a problem. Ctrl-C, SIGTERM and a closed pipe are not failures",
    "`lint` has findings at or above --fail-on (by default, errors), the proposal of `backtest --with` is worse, \
     a file can't be written, or an unexpected error occurred",
    "the command line: an unknown flag, an invalid value, flags that can't be combined. Also: `lint` can't read an input, or \
     `explain --record` has no decision until that time",
    "the address: the port is taken, or other machines could reach it and the flag that allows this is missing",
    "the data directory or the folder of records: it is missing, belongs to another program, is in use, has another format, or is \
     not writable",
    "the cluster: the kubeconfig can't be used, the server, the controller or Prometheus does not respond, leadership is lost, or `doctor` has \
     found problems",
    "the object: it does not exist or can't be read, the server refuses the change, `validate` or another command has found problems \
     in a manifest, a scenario or a part, `timeline` or `replay` finds no decision, or `replay` computes a different decision",
    "not checked: `lint`, `validate` or `doctor` has found nothing wrong, but could not check every autoscaler",
];

/// The short form, for the help of each command.
pub(crate) const HELP: &str = "\
Exit codes: 0 success or Ctrl-C; 1 other error; 2 wrong usage; 3 can't listen on the address; \
4 can't use the data directory; 5 can't use the cluster; 6 missing or invalid object.";

/// How a command ends after an error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Exit {
    Done = 0,
    Unexpected = 1,
    Usage = 2,
    Address = 3,
    DataDir = 4,
    Cluster = 5,
    Object = 6,
    NotChecked = 7,
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        Self::from(exit as u8)
    }
}
