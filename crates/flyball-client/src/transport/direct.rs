//! The connection to a server that is not the API server, such as Prometheus. It must never use the cluster's credentials.

use std::fmt;
use std::path::PathBuf;

use flyball_api::name::dns_label;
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
use crate::path::with_query;

/// The address of a server, and the credentials for it. Files are read again when they change.
#[derive(Clone, Default)]
pub struct Endpoint {
    /// An http or https URL. It may have a path, `user:password@` for basic authentication, and OpenShift's `?namespace=NAME`.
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
pub enum SetupError {
    /// The URL is not valid.
    #[error(
        "the address must be a URL such as http://prometheus:9090, without another query than ?namespace=NAME"
    )]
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

/// The namespaces in the query of an endpoint's URL. OpenShift then only returns their series. `None` if it has another query.
pub fn namespaces_of(endpoint: &Endpoint) -> Option<Vec<String>> {
    let address = endpoint.address();
    let Some((_, query)) = address.split_once('?') else {
        return Some(Vec::new());
    };

    let name = |pair: &str| {
        let name = pair.strip_prefix("namespace=")?;
        dns_label(name).is_empty().then(|| name.to_owned())
    };
    query.split('&').map(name).collect()
}

/// A transport to a server, through the proxy that `environment` names for it. It does not connect yet.
pub fn connect_to(
    endpoint: &Endpoint,
    environment: &Environment,
    clock: Clock,
) -> Result<Transport, SetupError> {
    let (address, login) = endpoint.split();
    let namespaces = namespaces_of(endpoint).ok_or(SetupError::Url)?;
    let uri = base_url(&address).parse::<Uri>().ok();
    let uri = uri.filter(|uri| matches!(uri.scheme_str(), Some("http" | "https")));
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
        namespace: None,
        config,
        certificates: Sources { roots, identity },
        login,
        proxy,
    };
    Ok(with_namespaces(
        server::service(&access, clock)?,
        namespaces,
    ))
}

/// The address without its query. Amazon's console shows it with the path for queries, which each request adds itself.
fn base_url(address: &str) -> &str {
    let (url, _) = address.split_once('?').unwrap_or((address, ""));
    url.trim_end_matches('/').trim_end_matches("/api/v1/query")
}

/// Adds them to the URL of each request. OpenShift also looks there for those of a POST.
fn with_namespaces(transport: Transport, namespaces: Vec<String>) -> Transport {
    if namespaces.is_empty() {
        return transport;
    }

    transport.wrapped(move |inner, mut request| {
        let pairs: Vec<_> = namespaces.iter().map(|it| ("namespace", &**it)).collect();
        let path = with_query(request.uri().to_string(), &pairs);

        async move {
            *request.uri_mut() = path.parse()?;
            inner.send(request).await
        }
    })
}

impl fmt::Debug for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut fields = f.debug_struct("Endpoint");
        fields.field("url", &self.address()).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_query_of_an_address_may_only_have_namespaces() {
        for (url, expected) in [
            ("https://host/path", Some("")),
            ("https://host?namespace=shop", Some("shop")),
            ("https://me:a?b@host/?namespace=a&namespace=b", Some("a b")),
            ("https://host?namespace=", None),
            ("https://host?namespace=shop&token=secret", None),
        ] {
            let endpoint = Endpoint {
                url: url.to_owned(),
                ..Endpoint::default()
            };

            let found = namespaces_of(&endpoint).map(|names| names.join(" "));

            assert_eq!(found.as_deref(), expected, "{url}");
        }
    }
}
