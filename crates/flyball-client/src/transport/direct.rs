//! The connection to a server that is not the API server, such as Prometheus. It must never use the cluster's credentials.

use std::fmt;
use std::path::PathBuf;

use flyball_clock::Clock;
use http::Uri;
use percent_encoding::percent_decode_str;
use thiserror::Error;

use super::credentials::Login;
use super::environment::Environment;
use super::kubeconfig::Access;
use super::proxy::{self, Proxy};
use super::tls::{Pem, Sources};
use super::{ServerError, Transport, server};

/// The address of a server, and the credentials for it. Files are read again when they change.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct Endpoint {
    /// An http or https URL. It may have a path, and `user:password@` for basic authentication.
    pub url: String,
    /// A file with a bearer token.
    pub token_file: Option<PathBuf>,
    /// The certificate authorities to trust, in place of those of the system.
    pub ca_file: Option<PathBuf>,
    /// The client's certificate.
    pub cert_file: Option<PathBuf>,
    /// The key of that certificate.
    pub key_file: Option<PathBuf>,
    /// Whether any certificate of the server is accepted.
    pub insecure: bool,
}

/// Why no client for an [`Endpoint`] can be made. The messages have no passwords or tokens.
#[derive(Debug, Error)]
#[non_exhaustive]
pub enum SetupError {
    /// The URL is not valid.
    #[error("the address must be a URL such as http://prometheus:9090, without a query")]
    Url,
    /// There is a token and a password.
    #[error("there is a token file, and a password in the URL: remove one")]
    TwoLogins,
    /// There is a certificate without a key, or a key without a certificate.
    #[error("a client certificate and its key are both needed")]
    HalfIdentity,
    /// The certificates can't be used.
    #[error(transparent)]
    Tls(#[from] ServerError),
    /// A header is not valid.
    #[error("a header must be written as `Name: value`, on one line")]
    Header,
}

impl Endpoint {
    /// The URL without user and password, for messages.
    pub fn address(&self) -> String {
        self.split().0
    }

    /// The URL without its login, and the login.
    fn split(&self) -> (String, Option<&str>) {
        let (scheme, rest) = self.url.split_once("://").unwrap_or(("http", &self.url));
        let (login, place) = match rest.rsplit_once('@') {
            Some((login, place)) => (Some(login), place),
            None => (None, rest),
        };
        (format!("{scheme}://{}", place.trim_end_matches('/')), login)
    }
}

/// A transport to a server, through the proxy that `environment` names for it. It does not connect yet.
pub fn connect_to(
    endpoint: &Endpoint,
    environment: &Environment,
    clock: Clock,
) -> Result<Transport, SetupError> {
    let (address, login) = endpoint.split();
    let uri = address.parse::<Uri>().ok();
    let uri = uri.filter(|uri| matches!(uri.scheme_str(), Some("http" | "https")));
    let uri = uri.filter(|uri| uri.query().is_none());
    let uri = uri.ok_or(SetupError::Url)?;

    let login = match (login, endpoint.token_file.clone()) {
        (Some(_), Some(_)) => return Err(SetupError::TwoLogins),
        (Some(login), None) => {
            let (user, password) = login.split_once(':').unwrap_or((login, ""));
            let [user, password] =
                [user, password].map(|text| percent_decode_str(text).decode_utf8_lossy());
            Login::Header(proxy::basic(&user, &password))
        }
        (None, Some(file)) => Login::of_file(file),
        (None, None) => Login::Nothing,
    };

    let identity = match (endpoint.cert_file.clone(), endpoint.key_file.clone()) {
        (Some(certificate), Some(key)) => Some((Pem::File(certificate), Pem::File(key))),
        (None, None) => None,
        _ => return Err(SetupError::HalfIdentity),
    };

    let proxy = Proxy::of_environment(&uri, environment);
    let mut config = kube::Config::new(uri);
    config.accept_invalid_certs = endpoint.insecure;
    let roots = endpoint.ca_file.clone().map(Pem::File);
    let access = Access {
        context: None,
        config,
        certificates: Sources { roots, identity },
        login,
        proxy,
    };
    Ok(server::service(&access, clock)?)
}

impl fmt::Debug for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut fields = f.debug_struct("Endpoint");
        fields.field("url", &self.address()).finish_non_exhaustive()
    }
}
