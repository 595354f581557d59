//! The service that adds address and credentials to each request and sends it to one API server.

use std::sync::Arc;

use bytes::Bytes;
use flyball_clock::Clock;
use http::{HeaderValue, Request, Response, StatusCode, header};
use http_body_util::Full;
use hyper::body::Incoming;
use kube::client::ConfigExt;
use thiserror::Error;
use tower::{BoxError, ServiceBuilder, service_fn};

use super::Transport;
use super::connection::Connections;
use super::credentials::Credentials;
use super::kubeconfig::Access;
use super::proxy::{Protocol, Proxy};
use super::tls::TlsError;

/// Why no connection to a server can be set up.
#[derive(Debug, Error)]
pub enum ServerError {
    /// Its certificates, or the client's, cannot be used.
    #[error(transparent)]
    Tls(#[from] TlsError),
    /// The user to impersonate cannot be sent in a header.
    #[error("the user to impersonate cannot be sent: {0}")]
    Impersonation(Box<kube::Error>),
}

/// Marks a 401 response after which there are new credentials: the same request may succeed now.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CredentialsRenewed;

struct Server {
    connections: Connections,
    credentials: Credentials,
    /// The credentials for a proxy that receives the requests themselves.
    proxy_login: Option<HeaderValue>,
}

/// A transport to the server of `access`.
pub(super) fn service(access: Access, clock: Clock) -> Result<Transport, ServerError> {
    let config = access.config;
    let address = config.base_uri_layer();
    let impersonation = config.extra_headers_layer();
    let impersonation = impersonation.map_err(|e| ServerError::Impersonation(Box::new(e)))?;
    let forwards = config.cluster_url.scheme_str() == Some("http");
    let proxy = access.proxy.as_ref();
    let proxy = proxy.filter(|proxy| forwards && proxy.protocol == Protocol::Http);
    let server = Arc::new(Server {
        proxy_login: proxy.and_then(Proxy::authorization),
        credentials: Credentials::new(access.login, clock.clone()),
        connections: Connections::new(config, access.certificates, access.proxy, clock)?,
    });
    let service = service_fn(move |request| {
        let server = server.clone();
        async move { server.send(request).await }
    });
    let layers = ServiceBuilder::new().layer(address).layer(impersonation);
    Ok(Transport::in_process(layers.service(service)))
}

impl Server {
    async fn send(
        &self,
        mut request: Request<Full<Bytes>>,
    ) -> Result<Response<Incoming>, BoxError> {
        let proof = self.credentials.current().await?;
        let headers = request.headers_mut();
        if let Some(value) = &proof.header {
            headers.insert(header::AUTHORIZATION, value.clone());
        }
        if let Some(value) = &self.proxy_login {
            headers.insert(header::PROXY_AUTHORIZATION, value.clone());
        }
        let client = self.connections.client(proof.identity.as_ref());
        let mut response = client.request(request).await?;
        if response.status() == StatusCode::UNAUTHORIZED && self.credentials.replace(&proof).await {
            response.extensions_mut().insert(CredentialsRenewed);
        }
        Ok(response)
    }
}

#[cfg(test)]
mod tests;
