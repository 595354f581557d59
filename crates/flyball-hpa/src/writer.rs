//! Who has set the replica count of a workload, and what the user can do if that undoes the work of the autoscaler.

use flyball_api::autoscaling::BUILT_IN_MANAGERS;
use flyball_api::keda;
use flyball_api::meta::ObjectMeta;
use serde_json::Value;

/// The newest entry in the `managedFields` of a workload that has `spec.replicas`.
pub fn replicas_entry(target: &Value) -> Option<&Value> {
    let entries = target["metadata"]["managedFields"].as_array()?;
    entries
        .iter()
        .filter(|entry| entry["fieldsV1"]["f:spec"]["f:replicas"].is_object())
        .max_by_key(|entry| entry["time"].as_str())
}

/// The kind of client that has set a replica count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Writer {
    /// The built-in controller.
    BuiltIn,
    /// KEDA's operator.
    Keda,
    /// A replica of Flyball.
    Flyball,
    /// Argo CD.
    ArgoCd,
    /// A user with kubectl.
    User,
    /// Another tool.
    Other,
    /// The field manager can't be read.
    Unknown,
}

impl Writer {
    /// The client that uses this field manager.
    pub fn of(manager: Option<&str>) -> Self {
        match manager {
            None => Self::Unknown,
            // k3s runs all controllers in one program, whose name is their field manager.
            Some(name) if BUILT_IN_MANAGERS.contains(&name) || name == "k3s" => Self::BuiltIn,
            Some(name) if name.starts_with("flyball") => Self::Flyball,
            Some(name) if name.starts_with("keda") => Self::Keda,
            Some(name) if name.starts_with("argocd") => Self::ArgoCd,
            Some(name) if name.starts_with("kubectl") => Self::User,
            Some(_) => Self::Other,
        }
    }

    /// The client of a [`replicas_entry`]. The metadata of the autoscaler shows its controller and KEDA under any name.
    pub fn of_entry(entry: &Value, hpa: &ObjectMeta) -> Self {
        let manager = entry["manager"].as_str();
        let has_written = |subresource: &str| {
            let mut entries = hpa.managed_fields.iter();
            entries.any(|one| manager == Some(&one.manager) && one.subresource == subresource)
        };
        let may_be_keda = keda::owner(hpa).is_some() && entry["subresource"] == "scale";

        match Self::of(manager) {
            Self::Other if has_written("status") => Self::BuiltIn,
            Self::Other if may_be_keda && has_written("") => Self::Keda,
            writer => writer,
        }
    }

    /// Whether it is a part of the autoscaler. Any other client counts as another writer.
    pub fn is_autoscaler(self) -> bool {
        matches!(self, Self::BuiltIn | Self::Keda | Self::Flyball)
    }

    /// What to do if it undoes Flyball's changes, as one sentence without its full stop.
    pub fn remedy(self) -> &'static str {
        match self {
            Self::BuiltIn => {
                "its scale-down window has not kept the early pods, so use a metric that also counts running jobs, or let Flyball manage \
                 scale-down"
            }
            Self::ArgoCd => {
                "in ignoreDifferences of the Application, add flyball to managedFieldsManagers, or /spec/replicas to jsonPointers"
            }
            Self::Unknown => {
                "find the client with kubectl get -o yaml --show-managed-fields, and make it leave the replica count alone"
            }
            Self::Keda | Self::Flyball | Self::User | Self::Other => {
                "unless that was intended, remove spec.replicas from the manifest (that can leave one pod for a moment), or make that \
                 client ignore the field"
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Writer;

    #[test]
    fn the_built_in_controller_is_known_on_gke_and_k3s_too() {
        for name in ["kube-controller-manager", "vpa-recommender", "k3s"] {
            assert_eq!(Writer::of(Some(name)), Writer::BuiltIn);
        }
        assert_eq!(Writer::of(Some("helm")), Writer::Other);
    }
}
