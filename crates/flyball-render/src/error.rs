//! Why a kustomization or chart was not rendered.

use thiserror::Error;

/// Why a kustomization or chart was not rendered, and what to do.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub(crate) enum NotRendered {
    /// The user does not want it.
    #[error("--no-render was given")]
    Unwanted,
    /// The tool is not installed.
    #[error("{0} was not found in PATH; install it")]
    NoTool(&'static str),
    /// The tool has refused it, or has reached a limit.
    #[error("{tool} failed: {why}")]
    Failed {
        /// The name of the program.
        tool: String,
        /// Its message, or the limit.
        why: String,
    },
    /// It needs something from the network.
    #[error("it needs a download of {0}; --allow-downloads allows that")]
    Download(String),
    /// It refers to something outside the repository.
    #[error("{path} is outside the repository {repository}; --repository DIR names a larger one")]
    Outside {
        /// The reference or link.
        path: String,
        /// The folder that it leaves.
        repository: String,
    },
    /// It refers to something that does not exist.
    #[error("{0} does not exist")]
    Missing(String),
    /// It is not known which files the tool would read.
    #[error("{0}; render it yourself, and pipe the result to flyball")]
    Unknown(String),
}

impl NotRendered {
    /// The reason without what a tool has said and without addresses, which can have passwords.
    pub(crate) fn without_values(&self) -> String {
        match self {
            Self::Failed { why, .. } if why.contains("missing in charts/ directory") => {
                "the dependencies of its chart are missing; run `helm dependency build`, or add --allow-downloads".to_owned()
            }
            Self::Failed { tool, why } if !why.starts_with("it ") => {
                format!("{tool} failed; run it yourself to see why")
            }
            Self::Download(_) => "it needs a download; --allow-downloads allows that".to_owned(),
            Self::Unknown(why) => why.clone(),
            other => other.to_string(),
        }
    }
}
