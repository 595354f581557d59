//! Certificates and keys: reads them and makes the TLS settings.
//!
//! Source: client-go transport/transport.go (TLSConfigFor).

mod verifier;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use kube::client::ConfigExt;
use rustls::ClientConfig;
use rustls::pki_types::pem::{self, PemObject};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use thiserror::Error;

use verifier::Verifier;

/// PEM text in the kubeconfig itself, or a file that may change.
#[derive(Clone)]
pub(super) enum Pem {
    /// The text.
    Text(Vec<u8>),
    /// The file.
    File(PathBuf),
}

/// A client's certificates and its key, as PEM.
#[derive(Clone, PartialEq)]
pub(super) struct Identity {
    /// The certificate and its chain.
    pub(super) certificate: Vec<u8>,
    /// The key.
    pub(super) key: Vec<u8>,
}

/// The sources of the certificates for one cluster.
#[derive(Clone, Default)]
pub(super) struct Sources {
    /// The certificate authorities to trust for the server; `None` for those of the system.
    pub(super) roots: Option<Pem>,
    /// Certificate and key of the client.
    pub(super) identity: Option<(Pem, Pem)>,
}

/// The certificates as they were last read.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Material {
    roots: Option<Vec<u8>>,
    /// Certificate and key of the client.
    pub(super) identity: Option<Identity>,
}

/// Why certificates cannot be used.
#[derive(Debug, Error)]
pub enum TlsError {
    /// A file cannot be read.
    #[error("{} cannot be read: {source}", file.display())]
    File {
        /// The file.
        file: PathBuf,
        /// The cause.
        source: io::Error,
    },
    /// The certificate authority contains no certificate.
    #[error("the certificate authority contains no certificate in PEM form")]
    NoAuthority,
    /// A certificate or key is not valid PEM.
    #[error("a certificate or key is not valid PEM")]
    Pem(pem::Error),
    /// Certificate and key do not belong together, or have an unsupported type.
    #[error("the client certificate and its key cannot be used: {0}")]
    Identity(#[from] rustls::Error),
    /// `tls-server-name` is not valid.
    #[error("tls-server-name is neither a host name nor an address")]
    ServerName,
    /// The certificate authority cannot be used.
    #[error("the certificate authority cannot be used: {0}")]
    Settings(Box<kube::Error>),
}

/// The cause is not a source, and so is never printed: it can quote a line of a key.
impl From<pem::Error> for TlsError {
    fn from(error: pem::Error) -> Self {
        Self::Pem(error)
    }
}

impl Pem {
    fn read(&self) -> Result<Vec<u8>, TlsError> {
        match self {
            Self::Text(text) => Ok(text.clone()),
            Self::File(file) => read(file),
        }
    }

    fn is_file(&self) -> bool {
        matches!(self, Self::File(_))
    }
}

fn read(file: &Path) -> Result<Vec<u8>, TlsError> {
    fs::read(file).map_err(|source| TlsError::File {
        file: file.to_owned(),
        source,
    })
}

impl Sources {
    /// Whether the certificates can change, because they are in files.
    pub(super) fn can_change(&self) -> bool {
        let identity = self.identity.iter().flat_map(|(chain, key)| [chain, key]);
        self.roots.iter().chain(identity).any(Pem::is_file)
    }
}

impl Material {
    /// Reads the certificates; that of a credential plugin replaces the client's own.
    pub(super) fn read(sources: &Sources, plugin: Option<&Identity>) -> Result<Self, TlsError> {
        let roots = sources.roots.as_ref().map(Pem::read).transpose()?;
        let identity = match (plugin, &sources.identity) {
            (Some(identity), _) => Some(identity.clone()),
            (None, Some((certificate, key))) => Some(Identity {
                certificate: certificate.read()?,
                key: key.read()?,
            }),
            (None, None) => None,
        };
        Ok(Self { roots, identity })
    }

    /// The TLS settings for the cluster of `config`.
    pub(super) fn settings(&self, config: &kube::Config) -> Result<ClientConfig, TlsError> {
        let mut config = config.clone();
        config.root_cert = self.roots.as_deref().map(authorities).transpose()?;
        let settings = config.rustls_client_config();
        let mut settings = settings.map_err(|error| TlsError::Settings(Box::new(error)))?;

        if let Some(roots) = config.root_cert.filter(|_| !config.accept_invalid_certs) {
            let verifier = Verifier::new(roots, settings.crypto_provider().clone());
            let verifier = Arc::new(verifier.ok_or(TlsError::NoAuthority)?);
            settings.dangerous().set_certificate_verifier(verifier);
        }

        if let Some(identity) = &self.identity {
            let chain = CertificateDer::pem_slice_iter(&identity.certificate);
            let chain = chain.collect::<Result<Vec<_>, _>>()?;
            let key = PrivateKeyDer::from_pem_slice(&identity.key)?;
            let key = settings
                .crypto_provider()
                .key_provider
                .load_private_key(key)?;

            let identity = CertifiedKey::new(chain, key);
            match identity.keys_match() {
                // rustls can't read X.509 v1, which MicroK8s issues. The server checks this certificate anyway.
                Ok(()) | Err(rustls::Error::InvalidCertificate(_)) => {}
                Err(error) => return Err(error.into()),
            }
            settings.client_auth_cert_resolver = Arc::new(SingleCertAndKey::from(identity));
        }
        Ok(settings)
    }
}

fn authorities(pem: &[u8]) -> Result<Vec<Vec<u8>>, TlsError> {
    let certificates = CertificateDer::pem_slice_iter(pem).map(|read| read.map(|one| one.to_vec()));
    let certificates = certificates.collect::<Result<Vec<_>, _>>()?;
    if certificates.is_empty() {
        return Err(TlsError::NoAuthority);
    }
    Ok(certificates)
}
