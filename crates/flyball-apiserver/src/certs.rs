//! The embedded API server's certificates: a certificate authority and a server certificate for loopback. They
//! are created once and stored beside the objects, so that an old kubeconfig still works.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::path::Path;
use std::{fs, io};

use flyball_api::time::UnixMs;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose, SanType,
};
use x509_parser::extensions::GeneralName;

use crate::secret;

/// The certificates outlive every data folder: ten years, as kubeadm's CA.
const LIFE_DAYS: i64 = 3653;
/// They are valid from a day ago, for clients whose clock is slow.
const SLACK_DAYS: i64 = 1;

/// The certificates could not be made or read.
#[derive(Debug, thiserror::Error)]
pub enum CertsError {
    /// A file could not be read or written.
    #[error("the certificates in the data folder cannot be read or written")]
    File(#[from] io::Error),
    /// The library refused.
    #[error("the certificates cannot be made")]
    Make(#[from] rcgen::Error),
}

/// The names in a server's certificate, besides loopback.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Named {
    /// The address it listens on.
    pub(crate) address: IpAddr,
    /// Further DNS names.
    pub(crate) names: Vec<String>,
}

impl From<IpAddr> for Named {
    fn from(address: IpAddr) -> Self {
        Self {
            address,
            names: Vec::new(),
        }
    }
}

/// PEM texts: the authority for clients, and the server's certificate and key.
#[derive(Clone, Debug)]
pub(crate) struct Certs {
    pub(crate) ca: String,
    pub(crate) server: String,
    pub(crate) server_key: String,
}

impl Certs {
    /// The certificates of `folder`, created if there are none, or none for all names in `named`.
    pub(crate) fn of_folder(
        folder: &Path,
        named: &Named,
        now_ms: UnixMs,
    ) -> Result<Self, CertsError> {
        let [ca, server, server_key] =
            ["ca.crt", "server.crt", "server.key"].map(|file| folder.join(file));
        if ca.exists() && server.exists() && server_key.exists() {
            let kept = Self {
                ca: fs::read_to_string(&ca)?,
                server: fs::read_to_string(&server)?,
                server_key: fs::read_to_string(&server_key)?,
            };
            if kept.covers(&named.names) {
                return Ok(kept);
            }
        }
        let made = Self::make(named, now_ms)?;
        secret::write(&server_key, &made.server_key)?;
        secret::write(&server, &made.server)?;
        // Written last, because the files are used only if all three exist.
        secret::write(&ca, &made.ca)?;
        Ok(made)
    }

    /// Whether the server's certificate is for each of these names.
    fn covers(&self, names: &[String]) -> bool {
        if names.is_empty() {
            return true;
        }
        let Ok((_, pem)) = x509_parser::pem::parse_x509_pem(self.server.as_bytes()) else {
            return false;
        };
        let Ok(certificate) = pem.parse_x509() else {
            return false;
        };
        let Ok(Some(alternative_names)) = certificate.subject_alternative_name() else {
            return false;
        };
        let alternative_names = &alternative_names.value.general_names;
        names
            .iter()
            .all(|name| alternative_names.contains(&GeneralName::DNSName(name)))
    }

    /// New certificates. The key of the authority is not kept, because it never signs anything else.
    pub(crate) fn make(named: &Named, now_ms: UnixMs) -> Result<Self, CertsError> {
        let mut ca = params("flyball-plane-ca", now_ms);
        ca.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        ca.key_usages = vec![
            KeyUsagePurpose::KeyCertSign,
            KeyUsagePurpose::CrlSign,
            KeyUsagePurpose::DigitalSignature,
        ];
        let ca_key = KeyPair::generate()?;
        let ca_pem = ca.self_signed(&ca_key)?.pem();
        let issuer = Issuer::new(ca, ca_key);

        let mut server = params("flyball-plane", now_ms);
        server.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
        server.subject_alt_names = vec![
            SanType::DnsName("localhost".try_into()?),
            SanType::DnsName("kubernetes.default.svc".try_into()?),
            SanType::IpAddress(Ipv4Addr::LOCALHOST.into()),
            SanType::IpAddress(Ipv6Addr::LOCALHOST.into()),
        ];

        let address = named.address;
        if !address.is_loopback() && !address.is_unspecified() {
            server.subject_alt_names.push(SanType::IpAddress(address));
        }
        for name in &named.names {
            let name = SanType::DnsName(name.as_str().try_into()?);
            server.subject_alt_names.push(name);
        }

        let server_key = KeyPair::generate()?;
        let server_pem = server.signed_by(&server_key, &issuer)?.pem();
        Ok(Self {
            ca: ca_pem,
            server: server_pem,
            server_key: server_key.serialize_pem(),
        })
    }
}

fn params(name: &str, now_ms: UnixMs) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, name);
    let day = |days: i64| {
        let second = now_ms.div_euclid(1000).saturating_add(days * 86_400);
        let date = Timestamp::from_second(second)
            .unwrap_or(Timestamp::UNIX_EPOCH)
            .to_zoned_datetime(TimeZone::UTC)
            .date();
        // Month and day are small numbers, so the casts are safe.
        rcgen::date_time_ymd(date.year().into(), date.month() as u8, date.day() as u8)
    };
    params.not_before = day(-SLACK_DAYS);
    params.not_after = day(LIFE_DAYS);
    params
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_certificates_of_a_folder_stay_until_another_name_is_wanted() {
        let folder = tempfile::tempdir().unwrap();
        let kept = |names: &[&str]| {
            let named = Named {
                address: [127, 0, 0, 1].into(),
                names: names.iter().map(ToString::to_string).collect(),
            };
            Certs::of_folder(folder.path(), &named, 0).unwrap().server
        };
        let first = kept(&["metrics.kube-system.svc"]);
        assert_eq!(kept(&["metrics.kube-system.svc"]), first);
        assert_eq!(kept(&[]), first);
        let second = kept(&["other.kube-system.svc"]);
        assert_ne!(second, first);
        assert_eq!(kept(&["other.kube-system.svc"]), second);
    }
}
