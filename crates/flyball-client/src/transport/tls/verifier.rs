//! Trusts a server's certificate that is itself among the certificate authorities, such as one from `openssl req -x509`.
//!
//! Source: Go's crypto/x509 `Certificate.Verify`, which builds no chain for such a certificate, but checks its dates, name and usage.

use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{WebPkiServerVerifier, verify_server_name};
use rustls::crypto::CryptoProvider;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};

#[derive(Debug)]
pub(super) struct Verifier {
    authorities: Vec<CertificateDer<'static>>,
    usual: Arc<WebPkiServerVerifier>,
}

impl Verifier {
    /// `None` if none of the authorities is a valid certificate.
    pub(super) fn new(authorities: Vec<Vec<u8>>, provider: Arc<CryptoProvider>) -> Option<Self> {
        let authorities: Vec<_> = authorities.into_iter().map(CertificateDer::from).collect();
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(authorities.iter().cloned());

        let usual = WebPkiServerVerifier::builder_with_provider(Arc::new(roots), provider)
            .build()
            .ok()?;
        Some(Self { authorities, usual })
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if !self.authorities.contains(certificate) {
            // The usual error for this case is `Other(OtherError(CaUsedAsEndEntity))`.
            if x509_parser::parse_x509_certificate(certificate)
                .is_ok_and(|(_, it)| it.is_ca() && it.issuer() == it.subject())
            {
                return Err(CertificateError::UnknownIssuer.into());
            }
            return self.usual.verify_server_cert(
                certificate,
                intermediates,
                name,
                ocsp_response,
                now,
            );
        }

        check_dates_and_usage(certificate, now)?;
        verify_server_name(&ParsedCertificate::try_from(certificate)?, name)?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.usual
            .verify_tls12_signature(message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.usual
            .verify_tls13_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.usual.supported_verify_schemes()
    }
}

fn check_dates_and_usage(der: &[u8], now: UnixTime) -> Result<(), CertificateError> {
    let (_, certificate) =
        x509_parser::parse_x509_certificate(der).map_err(|_| CertificateError::BadEncoding)?;

    let now = now.as_secs() as i64;
    if now < certificate.validity().not_before.timestamp() {
        return Err(CertificateError::NotValidYet);
    }
    if now > certificate.validity().not_after.timestamp() {
        return Err(CertificateError::Expired);
    }

    match certificate.extended_key_usage() {
        Ok(None) => Ok(()),
        Ok(Some(usage)) if usage.value.server_auth || usage.value.any => Ok(()),
        _ => Err(CertificateError::InvalidPurpose),
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use rcgen::ExtendedKeyUsagePurpose::{self, ClientAuth, ServerAuth};
    use rcgen::{BasicConstraints, CertificateParams, IsCa, KeyPair, date_time_ymd};

    use super::*;

    /// It is valid from 2020 to 2030.
    fn self_signed(usages: &[ExtendedKeyUsagePurpose]) -> CertificateDer<'static> {
        let mut fields = CertificateParams::new(["prometheus".to_owned()]).unwrap();
        fields.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        fields.not_before = date_time_ymd(2020, 1, 1);
        fields.not_after = date_time_ymd(2030, 1, 1);
        fields.extended_key_usages = usages.to_vec();

        fields
            .self_signed(&KeyPair::generate().unwrap())
            .unwrap()
            .into()
    }

    #[test]
    fn a_certificate_among_the_authorities_needs_the_right_name_dates_and_usage() {
        let plain = self_signed(&[]);
        let of_server = self_signed(&[ServerAuth]);
        let of_client = self_signed(&[ClientAuth]);

        let trusted = vec![plain.to_vec(), of_server.to_vec(), of_client.to_vec()];
        #[expect(deprecated, reason = "kube uses ring, too")]
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let verifier = Verifier::new(trusted, provider).unwrap();

        for (certificate, name, year, expected) in [
            (&plain, "prometheus", 2025, "Ok("),
            (&of_server, "prometheus", 2025, "Ok("),
            (&plain, "other", 2025, "NotValidForName"),
            (&plain, "prometheus", 2019, "NotValidYet"),
            (&plain, "prometheus", 2031, "Expired"),
            (&of_client, "prometheus", 2025, "InvalidPurpose"),
            (&self_signed(&[]), "prometheus", 2025, "UnknownIssuer"),
        ] {
            let seconds = date_time_ymd(year, 1, 1).unix_timestamp().unsigned_abs();
            let now = UnixTime::since_unix_epoch(Duration::from_secs(seconds));
            let name = ServerName::try_from(name).unwrap();

            let result = verifier.verify_server_cert(certificate, &[], &name, &[], now);
            assert!(
                format!("{result:?}").contains(expected),
                "{expected}: {result:?}"
            );
        }
    }
}
