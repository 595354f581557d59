//! Advice for workloads that Argo CD deploys. It is no proven problem: Argo CD's settings are often in another cluster.

use serde_json::Value;

use super::Target;
use crate::evidence::writer::{is_of_argo_cd, last_applied};
use crate::words::count;

/// What to add in Argo CD before Flyball writes the replicas of these workloads; `None` if it would reset none of them.
pub fn argo_cd_advice<'v>(workloads: impl IntoIterator<Item = &'v Value>) -> Option<String> {
    let exposed: Vec<_> = workloads
        .into_iter()
        .filter(|one| may_be_reset(one))
        .collect();
    let what = match exposed[..] {
        [] => return None,
        [one] => Target::itself(one).title(),
        _ => count(exposed.len() as i64, "target"),
    };

    Some(format!(
        "Argo CD deploys {what}. If its ignoreDifferences have kube-controller-manager in managedFieldsManagers, add flyball \
         there before Flyball scales; otherwise Argo CD resets the replicas."
    ))
}

fn may_be_reset(workload: &Value) -> bool {
    // Server-side apply leaves no copy of the manifest.
    let applied = last_applied(workload);
    is_of_argo_cd(workload) && (applied.is_null() || applied["spec"]["replicas"].is_number())
}
