//! The objects that register this server in a cluster, so that its aggregator forwards requests for
//! the metrics APIs: a Service, and an APIService for each version, in one List for kubectl.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use flyball_apiserver::metrics_server::VERSIONS;
use flyball_render::private_folder::PrivateFolder;
use serde_json::{Value, json};

/// The name of the file.
const FILE: &str = "apiservices.json";
/// The priority of group and version; the same as in metrics-server's own manifest.
const PRIORITY: i64 = 100;

/// A Service, as `NAMESPACE/NAME`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ServiceName {
    namespace: String,
    name: String,
}

impl ServiceName {
    /// The name that the aggregator requires in the server's certificate.
    pub(super) fn dns_name(&self) -> String {
        format!("{}.{}.svc", self.name, self.namespace)
    }
}

impl FromStr for ServiceName {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let label = |text: &str| {
            let plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
            !text.is_empty() && text.len() <= 63 && text.chars().all(plain)
        };
        match text.split_once('/') {
            Some((namespace, name)) if label(namespace) && label(name) => Ok(Self {
                namespace: namespace.to_owned(),
                name: name.to_owned(),
            }),
            _ => Err("must be NAMESPACE/NAME, such as kube-system/metrics".to_owned()),
        }
    }
}

/// The data of the registration.
pub(super) struct Registration<'a> {
    /// The Service of this server.
    pub(super) service: &'a ServiceName,
    /// The host at which the cluster reaches this server.
    pub(super) external_name: &'a str,
    /// The port.
    pub(super) port: u16,
    /// The certificate authority of the server, as PEM.
    pub(super) authority: &'a str,
}

/// The written file. If it is in a temporary folder, it is deleted with this value.
pub(super) struct Written {
    path: PathBuf,
    _folder: Option<PrivateFolder>,
}

impl Written {
    pub(super) fn path(&self) -> &Path {
        &self.path
    }
}

impl Registration<'_> {
    /// Writes the list into `folder`, or into a private one.
    pub(super) fn write(&self, folder: Option<&Path>) -> io::Result<Written> {
        let (path, private) = if let Some(folder) = folder {
            (folder.join(FILE), None)
        } else {
            let private = PrivateFolder::new()?;
            (private.path().join(FILE), Some(private))
        };
        fs::write(&path, format!("{:#}\n", self.list()))?;
        Ok(Written {
            path,
            _folder: private,
        })
    }

    fn list(&self) -> Value {
        let mut items = vec![self.service()];
        for (group, versions) in VERSIONS {
            // The preferred version comes first and gets the highest priority.
            let ranks = (1..=versions.len() as i64).rev();
            let ranked = versions.iter().zip(ranks);
            items.extend(ranked.map(|(version, rank)| self.api_service(group, version, rank)));
        }
        json!({"apiVersion": "v1", "kind": "List", "items": items})
    }

    fn service(&self) -> Value {
        let ServiceName { namespace, name } = self.service;
        json!({
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": {"namespace": namespace, "name": name},
            "spec": {"type": "ExternalName", "externalName": self.external_name, "ports": [{"port": self.port}]},
        })
    }

    fn api_service(&self, group: &str, version: &str, rank: i64) -> Value {
        let ServiceName { namespace, name } = self.service;
        json!({
            "apiVersion": "apiregistration.k8s.io/v1",
            "kind": "APIService",
            "metadata": {"name": format!("{version}.{group}")},
            "spec": {
                "group": group,
                "version": version,
                "groupPriorityMinimum": PRIORITY,
                "versionPriority": PRIORITY * rank,
                "service": {"namespace": namespace, "name": name, "port": self.port},
                "caBundle": encoded(self.authority),
            },
        })
    }
}

/// Bytes in JSON.
fn encoded(text: &str) -> String {
    use base64::Engine as _;
    base64::engine::general_purpose::STANDARD.encode(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_service_is_named_by_namespace_and_name() {
        let service: ServiceName = "kube-system/metrics".parse().unwrap();
        assert_eq!(service.dns_name(), "metrics.kube-system.svc");
        for text in ["metrics", "/metrics", "a/", "a/b.c", "A/b", "a/b/c"] {
            assert!(text.parse::<ServiceName>().is_err(), "{text}");
        }
    }

    #[test]
    fn the_list_names_each_version_and_where_it_is_served() {
        let service = "monitoring/load".parse().unwrap();
        let registration = Registration {
            service: &service,
            external_name: "host.example",
            port: 4443,
            authority: "PEM",
        };
        let list = registration.list();
        let items = list["items"].as_array().unwrap();
        assert_eq!(items[0]["spec"]["externalName"], "host.example");
        let priorities: Vec<(&str, i64)> = items[1..]
            .iter()
            .map(|item| {
                assert_eq!(
                    item["spec"]["service"],
                    json!({"namespace": "monitoring", "name": "load", "port": 4443})
                );
                assert_eq!(item["spec"]["caBundle"], "UEVN");
                let name = item["metadata"]["name"].as_str().unwrap();
                (name, item["spec"]["versionPriority"].as_i64().unwrap())
            })
            .collect();
        let expected = [
            ("v1beta1.metrics.k8s.io", 100),
            ("v1beta2.custom.metrics.k8s.io", 200),
            ("v1beta1.custom.metrics.k8s.io", 100),
            ("v1beta1.external.metrics.k8s.io", 100),
        ];
        assert_eq!(priorities, expected);
    }
}
