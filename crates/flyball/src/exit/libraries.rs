//! The exit codes for the errors of libraries. An error of a command has its code next to its type.

use std::io;

use flyball_advice::error::CaseError;
use flyball_advice::error::TuneError;
use flyball_apiserver::adapter::AdapterError;
use flyball_apiserver::metrics_server::MetricsServerError;
use flyball_apiserver::{ListenError, PlaneError};
use flyball_backtest::BacktestError;
use flyball_client::api_error::ApiError;
use flyball_client::transport::ConnectError;
use flyball_client::transport::amazon::credentials::AwsError;
use flyball_client::transport::failure::ConnectionError;
use flyball_cluster::client::ClusterError;
use flyball_cluster::handover::HandoverError;
use flyball_controller::leader::lease::UnsafeTimes;
use flyball_explain::input::bundle::BundleError;
use flyball_explain::replay::ReplayError;
use flyball_lint::config::ConfigError;
use flyball_scenario::part::MergeError;
use flyball_scenario::scenario::BuildError;
use flyball_scenario::scenario::load_argument::WishError;
use flyball_scenario::scenario::of_manifests::Missing;

use super::{Exit, HasExitCode, exit_code};

exit_code!(Unexpected: serde_json::Error, std::string::FromUtf8Error, tokio::task::JoinError);
exit_code!(Unexpected: AdapterError, ApiError, ListenError, prometheus::Error);
exit_code!(Usage: ConfigError, UnsafeTimes, WishError);
exit_code!(Cluster: AwsError, BacktestError, ConnectError, ConnectionError);
exit_code!(Object: BuildError, BundleError, MergeError, ReplayError);

impl HasExitCode for io::Error {
    fn exit(&self) -> Exit {
        match self.kind() {
            io::ErrorKind::BrokenPipe => Exit::Done,
            _ => Exit::Unexpected,
        }
    }
}

impl HasExitCode for PlaneError {
    fn exit(&self) -> Exit {
        match self {
            Self::Bind { .. } | Self::Exposed(_) => Exit::Address,
            Self::Store(_) | Self::Certs(_) | Self::File { .. } => Exit::DataDir,
            Self::Namespace { .. } => Exit::Unexpected,
        }
    }

    fn advice(&self) -> Option<&'static str> {
        match self {
            Self::Bind { .. } => {
                Some("choose another port with --port N, or any free one with --port 0")
            }
            Self::Exposed(_) => Some("--expose-to-everybody-on-the-network allows it"),
            Self::Store(_) | Self::Certs(_) | Self::File { .. } => {
                Some("choose another directory with --data-dir DIR")
            }
            Self::Namespace { .. } => None,
        }
    }
}

impl HasExitCode for MetricsServerError {
    fn exit(&self) -> Exit {
        match self {
            Self::Bind { .. } => Exit::Address,
            Self::Certs(_) | Self::Folder { .. } => Exit::DataDir,
            Self::Authorities(_) => Exit::Cluster,
        }
    }
}

impl HasExitCode for ClusterError {
    fn exit(&self) -> Exit {
        match self {
            Self::NoAnswer(_) | Self::Connection(_) | Self::Gateway(_) => Exit::Cluster,
            _ => Exit::Object,
        }
    }
}

impl HasExitCode for HandoverError {
    fn exit(&self) -> Exit {
        match self {
            Self::Cluster(error) => error.exit(),
            Self::Unfinished { source, .. } => {
                let of_cluster = || source.downcast_ref().map(ClusterError::exit);
                source
                    .downcast_ref()
                    .map(Self::exit)
                    .or_else(of_cluster)
                    .unwrap_or(Exit::Unexpected)
            }
            _ => Exit::Object,
        }
    }
}

impl HasExitCode for Missing {
    fn exit(&self) -> Exit {
        match self {
            Self::Load => Exit::Usage,
            Self::Asked(_) | Self::Refused(_) => Exit::Object,
        }
    }
}

impl HasExitCode for TuneError {
    fn exit(&self) -> Exit {
        Exit::Object
    }

    fn advice(&self) -> Option<&'static str> {
        match self {
            Self::Unmeasured => Some(
                "--pain unserved measures the demand that the pods can't serve, and needs no target",
            ),
            Self::Autoscaler { .. } | Self::Unnamed { .. } => Some("choose one with --hpa NAME"),
            _ => None,
        }
    }
}

impl HasExitCode for CaseError {
    fn exit(&self) -> Exit {
        match self {
            Self::Capacity(_) => Exit::Usage,
            _ => Exit::Object,
        }
    }

    fn advice(&self) -> Option<&'static str> {
        match self {
            Self::Tune(error) => error.advice(),
            _ => None,
        }
    }
}
