//! The credentials of a controller and a test's own API server: a certificate on each side, and a
//! token.

use std::path::Path;
use std::sync::Arc;

use http::HeaderValue;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::{ClientConfig, RootCertStore, ServerConfig};
use serde_json::{Value, json};
use tokio_rustls::TlsAcceptor;

/// Both certificates are self-signed, so each is its own certificate authority.
#[derive(Clone)]
pub(crate) struct Credentials {
    pub(crate) server: Arc<Identity>,
    pub(crate) client: Arc<Identity>,
    pub(crate) token: String,
}

/// A certificate and its key.
pub(crate) struct Identity {
    certificate: rcgen::Certificate,
    key: rcgen::KeyPair,
}

impl Identity {
    pub(crate) fn new() -> Arc<Self> {
        let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
        Arc::new(Self {
            certificate: made.cert,
            key: made.signing_key,
        })
    }
}

impl Credentials {
    pub(crate) fn new(token: &str) -> Self {
        Self {
            server: Identity::new(),
            client: Identity::new(),
            token: token.to_owned(),
        }
    }

    /// Writes the files that a kubeconfig of [`kubeconfig`] refers to.
    pub(crate) fn write(&self, folder: &Path) {
        for (name, text) in [
            ("ca.crt", self.server.certificate.pem()),
            ("client.crt", self.client.certificate.pem()),
            ("client.key", self.client.key.serialize_pem()),
            ("token", self.token.clone()),
        ] {
            // Replace the file in one step, so that nobody reads half of it.
            let new = folder.join("new");
            std::fs::write(&new, text).unwrap();
            std::fs::rename(new, folder.join(name)).unwrap();
        }
    }

    /// Whether an `Authorization` header contains the token.
    pub(crate) fn admits(&self, login: Option<&HeaderValue>) -> bool {
        login.is_some_and(|login| login.as_bytes() == format!("Bearer {}", self.token).as_bytes())
    }

    /// TLS settings of a server that requires a client certificate.
    pub(crate) fn acceptor(&self) -> TlsAcceptor {
        let mut clients = RootCertStore::empty();
        clients.add(self.client.certificate.der().clone()).unwrap();
        let provider = crypto_provider();
        let verifier =
            WebPkiClientVerifier::builder_with_provider(clients.into(), provider.clone());
        let key = PrivatePkcs8KeyDer::from(self.server.key.serialize_der());
        let mut settings = ServerConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_client_cert_verifier(verifier.build().unwrap())
            .with_single_cert(
                vec![self.server.certificate.der().clone()],
                PrivateKeyDer::from(key),
            )
            .unwrap();
        settings.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
        Arc::new(settings).into()
    }
}

/// A kubeconfig whose credentials are the files of this folder.
pub(crate) fn kubeconfig(server: &str, folder: &Path) -> Value {
    let file = |name: &str| folder.join(name);
    json!({
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": "own",
        "contexts": [{"name": "own", "context": {"cluster": "own", "user": "own"}}],
        "clusters": [{"name": "own", "cluster": {
            "server": server,
            "certificate-authority": file("ca.crt"),
        }}],
        "users": [{"name": "own", "user": {
            "client-certificate": file("client.crt"),
            "client-key": file("client.key"),
            "tokenFile": file("token"),
        }}],
    })
}

/// TLS settings of a client that trusts the certificates in a file.
pub(crate) fn trusting(authorities: &Path) -> Arc<ClientConfig> {
    let mut roots = RootCertStore::empty();
    for authority in CertificateDer::pem_file_iter(authorities).unwrap() {
        roots.add(authority.unwrap()).unwrap();
    }
    let provider = crypto_provider();
    let settings = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_root_certificates(roots)
        .with_no_client_auth();
    Arc::new(settings)
}

#[expect(
    deprecated,
    reason = "kube uses ring, too, and the program has one provider"
)]
pub(crate) fn crypto_provider() -> Arc<rustls::crypto::CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}
