//! Where a command gets what a controller has decided: from a folder or file, or from the controller itself. It selects no records.

use std::path::PathBuf;
use std::{fmt, io};

use flyball_clock::Clock;
use flyball_controller::telemetry::admin::client;
use flyball_trace::journal::Reader;

use super::{JournalError, recent};
use crate::output;

/// For errors: most people have no records yet.
pub(crate) const ORIGIN: &str = "records are written by `flyball controller --record DIR` and `flyball up --record DIR`, and --address URL reads the last \
    ones of a running controller. The controller of Kubernetes keeps none";

/// Records on disk, or a running controller.
#[derive(Debug, clap::Args)]
#[group(id = "source", multiple = false)]
pub(crate) struct SourceArgs {
    /// Read past decisions from the folder of `flyball controller --record DIR`, or from one of its files
    #[arg(long, value_name = "DIR")]
    record: Option<PathBuf>,

    /// Read past decisions from the admin endpoint of a running controller, such as http://127.0.0.1:8357
    #[arg(long, value_name = "URL")]
    address: Option<String>,
}

impl SourceArgs {
    /// `None` without these flags.
    pub(crate) fn source(&self) -> Option<Source> {
        let address = self.address.clone().map(Source::Address);
        address.or_else(|| self.record.clone().map(Source::of))
    }
}

/// A place with decisions, or with a report about them.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Source {
    /// A folder or a file.
    Path(PathBuf),
    /// The admin endpoint of a controller.
    Address(String),
}

impl Source {
    /// An address if it looks like `http://HOST` or `HOST:PORT` and is no file.
    pub(crate) fn of(path: PathBuf) -> Self {
        let text = path.to_string_lossy();
        let has_port = text.rsplit_once(':').is_some_and(|(host, port)| {
            !host.is_empty() && !host.contains('/') && port.parse::<u16>().is_ok()
        });
        if text.starts_with("http://") || (has_port && !path.exists()) {
            Self::Address(text.into_owned())
        } else {
            Self::Path(path)
        }
    }

    /// Whether it can be read only once.
    pub(super) fn is_pipe(&self) -> bool {
        matches!(self, Self::Path(path) if !path.is_file() && !path.is_dir())
    }

    /// The records there.
    pub(super) async fn open(&self) -> Result<Reader, JournalError> {
        match self {
            Self::Path(path) => Reader::open(path).map_err(|source| self.unreadable(source)),
            Self::Address(address) => {
                let page = client::read(address, recent::PATH, &Clock::system()).await;
                let page = page.map_err(|source| JournalError::Endpoint {
                    address: address.clone(),
                    source,
                })?;
                let records = serde_json::from_slice(&page).unwrap_or_default();
                Ok(Reader::of_values(records))
            }
        }
    }

    pub(super) fn unreadable(&self, source: io::Error) -> JournalError {
        let folder = self.to_string().into();
        JournalError::Unreadable { folder, source }
    }
}

impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match self {
            Self::Path(path) => output::harmless(&path.to_string_lossy()),
            Self::Address(address) => output::harmless(address),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_has_a_scheme_or_a_port() {
        for text in ["http://localhost", "localhost:8357", "[::1]:8357"] {
            assert_eq!(Source::of(text.into()), Source::Address(text.to_owned()));
        }
        for text in ["records", "records/10:30", "a:b", "-"] {
            assert_eq!(Source::of(text.into()), Source::Path(text.into()));
        }
    }
}
