//! Says why a command has no connection to its cluster: the login, a certificate, the network or the server has failed.

use std::fmt::Display;

use flyball_text::words::harmless;
use rustls::{AlertDescription, CertificateError};
use thiserror::Error;
use tower::BoxError;

use super::credentials::{CredentialsError, Login};
use super::gateway::is_gateway_page;
use super::kubeconfig::Access;
use super::tls::TlsError;
use super::{ServerError, Transport};
use crate::api_error::ApiError;
use crate::causes::causes;

const USE_PROXY: &str = "If kubectl works, run `kubectl proxy`, and use a kubeconfig whose server is http://127.0.0.1:8001.";
const NEW_KUBECONFIG: &str =
    "Get a new kubeconfig for this cluster, or choose another one with --context.";
const UNSUPPORTED: &str =
    "Flyball supports neither P-521, nor ECDSA with SHA-512, nor RSA below 2048 bits";
/// **Bound:** the characters of a server's message. A gateway sends a whole page.
const MESSAGE_MAX: usize = 200;

/// Why a command has no connection to its cluster.
#[derive(Clone, Debug, Error)]
#[error("can't connect to {cluster}: {cause}. {advice}")]
pub struct ConnectionError {
    /// The context and the address.
    pub cluster: String,
    /// What has failed, as the part of a sentence.
    pub cause: String,
    /// What to do, in whole sentences.
    pub advice: &'static str,
}

/// A [`ConnectionError`] without the cluster.
struct Fault {
    cause: String,
    advice: &'static str,
}

impl ConnectionError {
    /// For a request through this transport.
    pub fn of_request(transport: &Transport, error: &ApiError) -> Self {
        let access = transport.session.as_ref().map(|session| &session.access);

        let fault = match error {
            ApiError::NoAnswer { cause, .. } => Fault::without_response(cause),
            ApiError::Status { message, .. } if is_gateway_page(error) => Fault::new(
                message,
                "Check the address, your VPN, and whether the gateway wants a login in a browser.",
            ),
            ApiError::Status { code: 401, .. } => Fault::of_refusal(access.map(|it| &it.login)),
            ApiError::Status {
                code: 300..=399, ..
            } => Fault::new(
                "the server sends a redirect, which Flyball doesn't follow",
                USE_PROXY,
            ),
            ApiError::Status { code, message, .. } => Fault::new(
                format!(
                    "the API server or a gateway responds with {code}: {message:.MESSAGE_MAX$}"
                ),
                "Try again. `kubectl get --raw /readyz` shows whether the API server is ready.",
            ),
            ApiError::Unreadable { .. } => Fault::new(
                "the response is not from an API server",
                "Check the address, and whether your network or a gateway wants a login in a browser.",
            ),
        };
        fault.at(access)
    }

    pub(super) fn of_setup(access: &Access, error: &ServerError) -> Self {
        let fault = match error {
            ServerError::Tls(error) => Fault::of_own_certificates(error),
            ServerError::Impersonation(_) => {
                Fault::of_login(error, "Correct --as, or the kubeconfig.")
            }
        };
        fault.at(Some(access))
    }
}

impl Fault {
    fn new(cause: impl Into<String>, advice: &'static str) -> Self {
        Self {
            cause: cause.into(),
            advice,
        }
    }

    fn at(self, access: Option<&Access>) -> ConnectionError {
        ConnectionError {
            cluster: access.map_or_else(|| "the cluster".to_owned(), Access::name),
            cause: harmless(self.cause.trim_end_matches('.')),
            advice: self.advice,
        }
    }

    fn of_login(why: impl Display, advice: &'static str) -> Self {
        Self::new(format!("the login failed: {why}"), advice)
    }

    fn of_certificate(why: impl Display, advice: &'static str) -> Self {
        Self::new(format!("the certificate check failed: {why}"), advice)
    }

    fn of_refusal(login: Option<&Login>) -> Self {
        let advice = match login {
            Some(Login::IdToken(_)) => {
                "Any kubectl command renews the id-token. Then start Flyball again."
            }
            Some(Login::TokenFlag(_)) => "Pass a valid token of this cluster with --token.",
            _ => "Log in again, or get a new kubeconfig for this cluster.",
        };
        Self::of_login("the server does not accept your credentials", advice)
    }

    fn without_response(error: &BoxError) -> Self {
        if let Some(error) = error.downcast_ref::<CredentialsError>() {
            return Self::of_login(
                error,
                "Try again when `kubectl get hpa` works with this context.",
            );
        }
        if let Some(error) = error.downcast_ref() {
            return Self::of_own_certificates(error);
        }
        if let Some(error) = causes(error).find_map(|cause| cause.downcast_ref()) {
            return Self::of_handshake(error);
        }

        // People understand `Connection refused` better than the errors that it has led to.
        let first_cause = causes(error).last().map(ToString::to_string);
        Self::new(
            format!(
                "the network request failed: {}",
                first_cause.unwrap_or_default()
            ),
            "Check your VPN, proxy or tunnel, and that the cluster runs at this address.",
        )
    }

    fn of_own_certificates(error: &TlsError) -> Self {
        match error {
            TlsError::Identity(rustls::Error::General(_)) => Self::of_certificate(
                format!("the key of your client certificate can't be used; {UNSUPPORTED}"),
                USE_PROXY,
            ),
            _ => Self::of_certificate(error, NEW_KUBECONFIG),
        }
    }

    fn of_handshake(error: &rustls::Error) -> Self {
        use AlertDescription::{
            BadCertificate, CertificateExpired, CertificateRequired, UnknownCA,
        };

        match error {
            rustls::Error::InvalidCertificate(error) => Self::of_server_certificate(error),
            rustls::Error::AlertReceived(
                BadCertificate | CertificateExpired | CertificateRequired | UnknownCA,
            ) => Self::of_certificate(
                "the server wants a valid client certificate",
                NEW_KUBECONFIG,
            ),
            rustls::Error::InvalidMessage(_) => Self::new(
                "the network request failed: the server does not use TLS",
                "Check the address and the port in the kubeconfig.",
            ),
            _ => Self::of_certificate(format!("{error}; {UNSUPPORTED}"), USE_PROXY),
        }
    }

    fn of_server_certificate(error: &CertificateError) -> Self {
        use CertificateError as E;

        let (what, advice) = match error {
            E::UnknownIssuer | E::BadSignature => (
                "is not from an authority that the kubeconfig trusts".to_owned(),
                "Get a new kubeconfig for this cluster, or pass its authority with --certificate-authority FILE.",
            ),
            E::Expired
            | E::ExpiredContext { .. }
            | E::NotValidYet
            | E::NotValidYetContext { .. } => (
                "has expired, or is not valid yet".to_owned(),
                "Check the clock of this machine. If it is right, the server needs a new certificate.",
            ),
            E::NotValidForName | E::NotValidForNameContext { .. } => (
                "is for another name".to_owned(),
                "Correct the address in the kubeconfig, or set tls-server-name there.",
            ),
            E::UnsupportedSignatureAlgorithmContext { .. }
            | E::UnsupportedSignatureAlgorithmForPublicKeyContext { .. } => (
                format!("has a signature that can't be checked; {UNSUPPORTED}"),
                USE_PROXY,
            ),
            // Only the name of this error is available.
            E::Other(other) if other.to_string() == "CaUsedAsEndEntity" => (
                "is that of an intermediate CA, which Flyball doesn't support".to_owned(),
                USE_PROXY,
            ),
            other => (format!("can't be used: {other}"), USE_PROXY),
        };
        Self::of_certificate(format!("the server's certificate {what}"), advice)
    }
}
