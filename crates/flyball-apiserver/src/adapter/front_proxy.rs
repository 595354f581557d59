//! The aggregator of a cluster: by which certificate it is known, and in which headers it names the user of a request. Source: apiserver
//! pkg/authentication/request/headerrequest. The headers mean nothing unless the certificate was checked.

use std::collections::BTreeMap;

use http::HeaderMap;
use percent_encoding::percent_decode_str;
use serde::Serialize;
use serde_json::Value;

use crate::metrics_server::Admission;

/// The front proxy of a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FrontProxy {
    /// Its certificate authorities, as PEM.
    pub(super) authorities: String,
    /// Common names of its certificates; empty for any.
    pub(super) names: Vec<String>,
    user_headers: Vec<String>,
    uid_headers: Vec<String>,
    group_headers: Vec<String>,
    extra_prefixes: Vec<String>,
}

/// Who has sent a request, with the field names of a SubjectAccessReview.
#[derive(Debug, Serialize)]
pub(super) struct User {
    #[serde(rename = "user")]
    pub(super) name: String,
    uid: String,
    pub(super) groups: Vec<String>,
    extra: BTreeMap<String, Vec<String>>,
}

impl FrontProxy {
    /// Reads the `data` of the ConfigMap `extension-apiserver-authentication`. `None` if it names no front proxy, or has an invalid list.
    pub fn published_in(data: &Value) -> Option<Self> {
        let list = |key: &str| -> Option<Vec<String>> {
            let text = data[format!("requestheader-{key}")].as_str();
            serde_json::from_str(text.unwrap_or("[]")).ok()
        };
        Some(Self {
            authorities: data["requestheader-client-ca-file"].as_str()?.to_owned(),
            names: list("allowed-names")?,
            user_headers: list("username-headers")?,
            uid_headers: list("uid-headers")?,
            group_headers: list("group-headers")?,
            extra_prefixes: list("extra-headers-prefix")?,
        })
    }

    /// The user that it names in these headers.
    pub(super) fn user(&self, headers: &HeaderMap) -> Option<User> {
        let values = |names: &[String]| -> Vec<String> {
            let all = names.iter().flat_map(|name| headers.get_all(name.as_str()));
            let all = all.filter(|value| !value.is_empty());
            all.map(|value| String::from_utf8_lossy(value.as_bytes()).into_owned())
                .collect()
        };

        let mut extra = BTreeMap::new();
        for prefix in &self.extra_prefixes {
            let prefix = prefix.to_ascii_lowercase();
            for name in headers.keys() {
                if let Some(key) = name.as_str().strip_prefix(&prefix) {
                    let key = percent_decode_str(key).decode_utf8_lossy().into_owned();
                    extra.insert(key, values(&[name.to_string()]));
                }
            }
        }

        let uids = values(&self.uid_headers);
        Some(User {
            name: values(&self.user_headers).into_iter().next()?,
            uid: uids.into_iter().next().unwrap_or_default(),
            groups: values(&self.group_headers),
            extra,
        })
    }
}

impl From<FrontProxy> for Admission {
    fn from(proxy: FrontProxy) -> Self {
        Self::FrontProxy {
            authorities: proxy.authorities,
            names: proxy.names,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_front_proxy_is_the_one_that_the_cluster_publishes() {
        let with = |names: &str| json!({"requestheader-client-ca-file": "PEM", "requestheader-allowed-names": names});
        let table = [
            (json!({"client-ca-file": "PEM"}), None),
            (json!({"requestheader-client-ca-file": "PEM"}), Some("")),
            (
                with(r#"["front-proxy-client"]"#),
                Some("front-proxy-client"),
            ),
            // An invalid list must not allow everybody.
            (with("x"), None),
        ];
        for (data, expected) in table {
            let names = FrontProxy::published_in(&data).map(|proxy| proxy.names.concat());
            assert_eq!(names.as_deref(), expected, "{data}");
        }
    }
}
