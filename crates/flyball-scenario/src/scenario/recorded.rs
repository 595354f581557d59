//! Connects a load file that has replica counts with its workload, and says what its reader must know.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::pod::admitted::AdmittedPod;
use flyball_sim::number::integer;
use flyball_sim::recorded_pods::RecordedPods;
use flyball_sim::world::Container;
use flyball_workloads::load::curve::{MILLI, Nano};
use flyball_workloads::pod_life::probes;
use serde::Deserialize as _;
use serde_json::{Value, json};

use super::metric::Metric;
use super::of_manifests;
use crate::loads::PodAmounts;
use crate::scenario::load_argument::Wish;

/// For so many seconds after a pod is ready, the HPA can still show an average without it: the window and the lag of metrics-server.
/// A longer time hides real peaks.
const UNMEASURED_SECONDS: i64 = 20;

/// Returns what the manifests of a scenario's workload say about one pod and this metric.
pub(super) fn pod_amounts(workload: &Value, name: &str) -> PodAmounts {
    let deployment = &workload["deployment"];
    let specs = of_manifests::metrics(&workload["hpa"]);
    let (own, others): (Vec<_>, Vec<_>) =
        specs.iter().map(Metric::of).partition(|it| it.name == name);

    let of_whole_pod = json!({"type": "Resource", "resource": {"name": name}});
    let metric = own
        .into_iter()
        .next()
        .unwrap_or_else(|| Metric::of(&of_whole_pod));
    let decides = metric.is_of_resource() && !others.iter().any(Metric::follows_traffic);

    // The utilization may be that of one container, and a load is that of whole pods.
    let shares = BTreeMap::deserialize(&workload["load"]["shares"]).unwrap_or_default();
    let containers = Container::all(&AdmittedPod::of_template(deployment, []), &shares);
    let factor = Container::pod_factor(&containers, metric.container());

    // The average of any other metric is that of all replicas.
    let is_of_pods = metric.is_of_resource() || metric.field == "pods";
    let ready_seconds = probes::ready_seconds(&deployment["spec"]["template"]["spec"]).unwrap_or(1);
    let starting_ms = ready_seconds
        .max(0)
        .saturating_add(UNMEASURED_SECONDS)
        .saturating_mul(1000);

    let nano = |milli: f64| Nano::from(integer((milli * factor).round())) * MILLI;
    PodAmounts {
        request: metric.request(deployment).map(nano).filter(|it| *it > 0),
        target: metric.target(deployment, 1).map(nano).filter(|_| decides),
        starting_ms: if is_of_pods { starting_ms } else { 0 },
    }
}

/// Returns what the file with the CPU load shows about the pods, or else the first file.
pub fn main_recorded_pods(wishes: &[Wish]) -> Option<Arc<RecordedPods>> {
    let files = wishes.iter().filter(|wish| wish.note.is_some());
    let main_file = files.min_by_key(|wish| wish.metric.as_deref() != Some("cpu"));
    main_file?.pods.clone()
}

/// Returns what the file of a load shows about the pods.
pub fn recorded_pods(wish: &Wish) -> Option<Arc<RecordedPods>> {
    wish.pods.clone()
}
