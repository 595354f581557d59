//! Reads the pods of the namespaces that have a ResourceQuota. They show injected sidecars, and which usage will end.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::object;
use flyball_client::path::collection;
use flyball_explain::input::export::parse::shared_pod;
use serde_json::Value;

use crate::client::{Cluster, ClusterError};

/// With more namespaces, one list of all pods needs fewer requests.
const NAMESPACES_MAX: usize = 16;
/// **Bound:** the pods of one owner that are kept, apart from terminating ones. They are enough to find the usual pod.
const PODS_MAX: usize = 10;

/// Collects the namespaces of quotas, and then reads their pods.
#[derive(Debug, Default)]
pub struct QuotaPods(BTreeSet<String>);

impl QuotaPods {
    /// Notes the namespace of an object if that is a quota.
    pub fn notice(&mut self, object: &Value) {
        if object["kind"] == "ResourceQuota" {
            self.0.insert(object::namespace(object).to_owned());
        }
    }

    /// The pods, with only the fields that a diagnosis reads.
    ///
    /// # Errors
    /// They can't be listed.
    pub async fn read(&self, cluster: &Cluster) -> Result<Vec<Value>, ClusterError> {
        let mut scopes: Vec<_> = self.0.iter().map(String::as_str).collect();
        if scopes.len() > NAMESPACES_MAX {
            scopes = vec![""];
        }

        let mut pods = Vec::new();
        let mut counts = BTreeMap::<_, usize>::new();
        let mut add = |page: &Value| {
            for pod in page["items"].as_array().into_iter().flatten() {
                let namespace = object::namespace(pod);
                let owner = pod["metadata"]["ownerReferences"][0]["uid"].to_string();
                let count = counts.entry([namespace.to_owned(), owner]).or_default();
                *count += usize::from(!object::is_being_deleted(pod));

                let is_needed = *count <= PODS_MAX || object::is_being_deleted(pod);
                if is_needed && self.0.contains(namespace) {
                    pods.extend(trimmed(pod));
                }
            }
        };

        for scope in scopes {
            cluster
                .pages(&collection("", "v1", scope, "pods"), &mut add)
                .await?;
        }
        Ok(pods)
    }
}

fn trimmed(pod: &Value) -> Option<Value> {
    let mut pod = shared_pod(&pod.to_string()).ok().filter(Value::is_object)?;
    pod["apiVersion"] = "v1".into();
    pod["kind"] = "Pod".into();
    Some(pod)
}
