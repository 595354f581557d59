//! Finds the certificate authorities of the cluster's aggregator: from the command line, or from
//! the ConfigMap in which each kube-apiserver publishes them. Source: apiserver
//! pkg/server/options/authentication.go (`extension-apiserver-authentication`). `flyball metrics-server` reads
//! them once, so restart it after a change.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use flyball_apiserver::adapter::FrontProxy;
use flyball_apiserver::metrics_server::Admission;
use flyball_client::api_client::{ApiClient, Call};
use flyball_client::api_error::{ApiError, Asked};
use serde_json::Value;
use thiserror::Error;

/// The ConfigMap in which a kube-apiserver publishes them.
const NAME: &str = "extension-apiserver-authentication";
const PATH: &str = "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication";

/// The certificate authorities could not be determined.
#[derive(Debug, Error)]
pub(crate) enum ProxyError {
    /// The file on the command line cannot be read.
    #[error("{} cannot be read", path.display())]
    File {
        /// The file.
        path: PathBuf,
        /// The cause.
        source: io::Error,
    },
    /// The ConfigMap cannot be read.
    #[error(
        "the ConfigMap kube-system/{NAME} cannot be read: set the certificate authorities with --requestheader-client-ca-file, or bind the role extension-apiserver-authentication-reader to this user"
    )]
    ConfigMap(#[source] ApiError),
    /// The cluster has no aggregator.
    #[error(
        "the ConfigMap kube-system/{NAME} has no certificate authorities of a front proxy: start kube-apiserver with --requestheader-client-ca-file, or allow everybody with --insecure-skip-auth"
    )]
    NoFrontProxy,
}

impl crate::exit::HasExitCode for ProxyError {
    fn exit(&self) -> crate::Exit {
        match self {
            Self::File { .. } => crate::Exit::Usage,
            Self::ConfigMap(_) | Self::NoFrontProxy => crate::Exit::Cluster,
        }
    }
}

/// The certificate authorities in `file`.
pub(super) fn of_file(file: &Path, names: Vec<String>) -> Result<Admission, ProxyError> {
    let authorities = fs::read_to_string(file).map_err(|source| ProxyError::File {
        path: file.to_owned(),
        source,
    })?;
    Ok(Admission::FrontProxy { authorities, names })
}

/// The certificate authorities that the cluster publishes.
pub(super) async fn of_cluster(client: &ApiClient) -> Result<Admission, ProxyError> {
    let proxy = published(client).await.map_err(ProxyError::ConfigMap)?;
    proxy.map(Admission::from).ok_or(ProxyError::NoFrontProxy)
}

/// The front proxy of the cluster, if it has one.
pub(crate) async fn published(client: &ApiClient) -> Result<Option<FrontProxy>, ApiError> {
    let asked = Asked {
        resource: "configmaps",
        name: NAME,
    };
    let published: Value = client.object(Call::get(PATH, asked)).await?;
    Ok(FrontProxy::published_in(&published["data"]))
}
