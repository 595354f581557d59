//! Decides who has access: clients with the token, clients with a certificate of a known authority,
//! or everybody. Source of the second: apiserver pkg/authentication/request/headerrequest and x509
//! (the front proxy's certificate). There are no users and roles; a front proxy has checked both
//! before it forwards a request.

use std::fmt;
use std::sync::Arc;

use flyball_api::InputError;
use http::HeaderMap;
use rustls::RootCertStore;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::server::WebPkiClientVerifier;
use rustls::server::danger::ClientCertVerifier;

use super::ListenError;
use crate::auth::{Token, is_public};

/// The rule of a listener.
#[derive(Clone, Debug)]
pub(crate) enum Gate {
    /// Whoever has the token.
    Token(Arc<Token>),
    /// Clients with a certificate of this authority.
    Certificate(Arc<Authority>),
    /// Everybody.
    Open,
}

/// Whose certificates let in.
pub(crate) struct Authority {
    roots: Arc<RootCertStore>,
    names: Vec<String>,
}

impl fmt::Debug for Authority {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Authority")
            .field("names", &self.names)
            .finish_non_exhaustive()
    }
}

impl Authority {
    /// The certificate authorities in a PEM text. If `names` is not empty, only certificates with one of these common names are accepted.
    ///
    /// # Errors
    /// The text has no certificate, or an invalid one.
    pub(crate) fn new(pem: &str, names: Vec<String>) -> Result<Self, InputError> {
        let mut roots = RootCertStore::empty();
        for certificate in CertificateDer::pem_slice_iter(pem.as_bytes()) {
            let certificate = certificate.map_err(InputError::new)?;
            roots.add(certificate).map_err(InputError::new)?;
        }
        if roots.is_empty() {
            return Err("it holds no certificate in PEM form".into());
        }
        Ok(Self {
            roots: Arc::new(roots),
            names,
        })
    }
}

/// The client of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Caller {
    /// One whose certificate lets in.
    Known,
    /// Anybody.
    Unknown,
}

impl Gate {
    /// The client certificate in TLS: requested if there is an authority, but optional, because the health paths are public.
    pub(super) fn verifier(
        &self,
        provider: Arc<CryptoProvider>,
    ) -> Result<Arc<dyn ClientCertVerifier>, ListenError> {
        let Self::Certificate(authority) = self else {
            return Ok(WebPkiClientVerifier::no_client_auth());
        };
        WebPkiClientVerifier::builder_with_provider(Arc::clone(&authority.roots), provider)
            .allow_unauthenticated()
            .build()
            .map_err(|error| ListenError::Certificate(Box::new(error)))
    }

    /// Identifies a client by its certificates, which TLS has verified; the first one is its own.
    pub(super) fn caller(&self, chain: Option<&[CertificateDer<'_>]>) -> Caller {
        let Self::Certificate(authority) = self else {
            return Caller::Unknown;
        };
        let Some(own) = chain.and_then(<[_]>::first) else {
            return Caller::Unknown;
        };
        if authority.names.is_empty() || authority.names.contains(&common_name(own)) {
            Caller::Known
        } else {
            Caller::Unknown
        }
    }

    /// Whether a request is allowed.
    pub(super) fn admits(&self, path: &str, headers: &HeaderMap, caller: Caller) -> bool {
        match self {
            Self::Token(token) => token.admits(path, headers),
            Self::Certificate(_) => caller == Caller::Known || is_public(path),
            Self::Open => true,
        }
    }
}

/// The common name of a certificate, empty if it has none.
fn common_name(certificate: &CertificateDer<'_>) -> String {
    let Ok((_, parsed)) = x509_parser::parse_x509_certificate(certificate) else {
        return String::new();
    };
    let mut names = parsed.subject().iter_common_name();
    let name = names.next().and_then(|name| name.as_str().ok());
    name.unwrap_or_default().to_owned()
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, DnType, KeyPair};

    use super::*;

    /// A certificate with this common name.
    fn certificate(name: &str) -> rcgen::Certificate {
        let mut params = CertificateParams::default();
        params.distinguished_name.push(DnType::CommonName, name);
        params.self_signed(&KeyPair::generate().unwrap()).unwrap()
    }

    #[test]
    fn a_certificate_needs_one_of_the_common_names_if_there_are_any() {
        let proxy = certificate("front-proxy-client");
        let table: [(&[&str], Caller); 3] = [
            (&[], Caller::Known),
            (&["aggregator", "front-proxy-client"], Caller::Known),
            (&["aggregator"], Caller::Unknown),
        ];
        for (names, expected) in table {
            let names = names.iter().map(ToString::to_string).collect();
            let authority = Authority::new(&proxy.pem(), names).unwrap();
            let gate = Gate::Certificate(Arc::new(authority));
            assert_eq!(gate.caller(Some(&[proxy.der().clone()])), expected);
            assert_eq!(gate.caller(None), Caller::Unknown);
        }
    }

    #[test]
    fn without_a_certificate_only_health_and_version_are_allowed() {
        let authority = Authority::new(&certificate("a").pem(), Vec::new()).unwrap();
        let gate = Gate::Certificate(Arc::new(authority));
        let path = "/apis/metrics.k8s.io/v1beta1/pods";
        for (path, caller, admitted) in [
            (path, Caller::Known, true),
            (path, Caller::Unknown, false),
            ("/readyz", Caller::Unknown, true),
        ] {
            assert_eq!(gate.admits(path, &HeaderMap::new(), caller), admitted);
        }
    }

    #[test]
    fn a_text_without_certificates_is_refused() {
        let refusal = Authority::new("hello", Vec::new()).unwrap_err();
        assert_eq!(refusal.0, "it holds no certificate in PEM form");
    }
}
