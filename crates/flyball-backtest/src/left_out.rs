//! The requests in the chosen namespaces that get no verdict. They count in the totals, so that a saving is a share of the whole bill.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::pod::admitted::AdmittedPod;
use flyball_manifest::change::owner::ControllingOwner;
use flyball_sim::figures::cost::PodSize;
use flyball_sim::figures::yardstick::Yardstick;
use flyball_workloads::object::text;
use serde::Serialize;
use serde_json::Value;

use crate::cost::Reserved;
use crate::subject::Subject;

/// The kinds of manifests with pods that a backtest doesn't size.
const OTHER_WORKLOADS: [&str; 3] = ["DaemonSet", "Job", "CronJob"];

/// The pods without a verdict, by what they belong to, such as `DaemonSets`. Each entry has their number and the sum of their requests.
/// Manifests don't show how many pods a DaemonSet or a Job has.
#[derive(Clone, Debug, Default)]
pub struct OtherPods(BTreeMap<String, Option<(f64, PodSize)>>);

/// One of those groups in a report.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct LeftOut {
    pub what: String,
    /// What its pods request now; `None` if that is not known.
    pub reserved: Option<Reserved>,
}

impl OtherPods {
    /// The kinds among these manifests.
    pub fn of_manifests(objects: &[Value]) -> Self {
        let kinds = objects
            .iter()
            .map(|object| text(object, "/kind"))
            .filter(|kind| OTHER_WORKLOADS.contains(kind));
        Self(kinds.map(|kind| (format!("{kind}s"), None)).collect())
    }

    /// For a cluster whose pods can't be listed.
    pub fn unread() -> Self {
        Self([("DaemonSets, Jobs and other pods".to_owned(), None)].into())
    }

    /// Adds a running pod, unless its owner is among the `targets` of autoscalers, which have a namespace, a kind in lower case, and a name.
    pub(crate) fn add_pod(&mut self, pod: &Value, targets: &BTreeSet<(&str, (String, &str))>) {
        let what = match ControllingOwner::of(pod) {
            Some(owner)
                if targets.contains(&(
                    text(pod, "/metadata/namespace"),
                    (owner.kind.to_lowercase(), owner.name),
                )) =>
            {
                return;
            }
            // The labels of such pods can be missing, but their workload has a row.
            Some(owner) if ["ReplicaSet", "StatefulSet"].contains(&owner.kind) => return,
            Some(owner) if owner.kind != "Node" => format!("{}s", owner.kind),
            _ => "single pods".to_owned(),
        };
        self.add(what, 1.0, PodSize::of(&AdmittedPod::of_spec(&pod["spec"])));
    }

    /// Adds the present pods of a workload that has no record.
    pub(crate) fn add_unrecorded(&mut self, subject: &Subject) {
        let replicas = subject.workload["replicas"]
            .as_f64()
            .or_else(|| subject.hpa["spec"]["minReplicas"].as_f64());
        if let Some(pods) = replicas.filter(|pods| *pods > 0.0 && !subject.workload.is_null()) {
            self.add(
                "workloads without a replay".to_owned(),
                pods,
                PodSize::of(&subject.admitted_pod()),
            );
        }
    }

    fn add(&mut self, what: String, pods: f64, size: PodSize) {
        let (count, sum) = self.0.entry(what).or_default().get_or_insert_default();
        *count += pods;
        sum.cores += pods * size.cores;
        sum.bytes += pods * size.bytes;
    }

    pub(crate) fn priced(self, yardstick: &Yardstick) -> Vec<LeftOut> {
        let groups = self.0.into_iter().map(|(what, sums)| LeftOut {
            what,
            reserved: sums.map(|(pods, sum)| Reserved::of_sum(pods, sum, yardstick)),
        });
        groups.collect()
    }
}
