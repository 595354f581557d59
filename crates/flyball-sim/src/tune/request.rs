//! The CPU request of a workload's main container, and the values that it may get. `study/sizing.rs` chooses among them.

use flyball_api::pod::PodSpec;
use flyball_api::pod::admitted::{AdmittedPod, may_share_namespace};
use flyball_api::vertical::policy::changes_request;
use flyball_workloads::load::curve::{MILLI, amount};
use flyball_workloads::object::{items, text};
use serde_json::Value;

use crate::engine::figures::capacity::NEAR_PERCENT;
use crate::engine::figures::cost::PodSize;

/// The requests that are tried, in thousandths of a core.
const ROUND: [i64; 21] = [
    25, 50, 75, 100, 150, 200, 250, 300, 400, 500, 750, 1000, 1500, 2000, 3000, 4000, 6000, 8000,
    12_000, 16_000, 32_000,
];

/// A load shows little about pods of a very different size.
const FACTOR_MAX: i64 = 4;

const DEFAULT_CONTAINER: &str = "kubectl.kubernetes.io/default-container";

/// The kinds of objects that can restrict a request. The last marks a resource that a cluster did not return.
pub const REQUEST_POLICIES: [&str; 3] = ["LimitRange", "VerticalPodAutoscaler", "UnreadResource"];

/// The request that advice may change. Amounts are in thousandths of a core.
#[derive(Clone, Debug)]
pub struct CpuRequest {
    /// The name of the container.
    pub container: String,
    /// Today's request.
    pub today: i64,
    /// Today's requests of the whole pod.
    pub pod: PodSize,
    /// The most that a pod has used while it started, if that is known.
    pub startup: Option<i64>,
    /// Why it must stay as it is.
    pub why_fixed: Option<String>,
    /// The values that it may get.
    pub(super) values: Vec<i64>,
    /// The resources that may restrict it, but that the cluster did not return.
    pub(super) unread: Vec<&'static str>,
}

impl CpuRequest {
    /// The request in the manifest of a `workload`; `None` if there is none. Of the `others`, VPAs and LimitRanges are read.
    pub fn of(hpa: &Value, workload: &Value, others: &[Value]) -> Option<Self> {
        let pod = AdmittedPod::of_template(workload, []);
        let spec = pod.spec();
        let name = &*spec.containers.get(main_container(hpa, workload)?)?.name;

        let today = pod.request("cpu", Some(name)).filter(|it| *it > 0)?;
        let limit = pod.limit("cpu", Some(name));
        let of_kind = |kind| {
            others
                .iter()
                .filter(move |it| it["kind"] == kind && may_share_namespace(it, workload))
        };

        let mut values = round_values(today, limit);
        for range in of_kind("LimitRange") {
            values.retain(|value| allows(range, *value, limit));
        }

        let vertical = of_kind("VerticalPodAutoscaler").find(|it| sets_request(it, workload, name));
        let why_fixed = if let Some(vertical) = vertical {
            Some(format!(
                "the VerticalPodAutoscaler {} sets it",
                text(vertical, "/metadata/name")
            ))
        } else if spec.resources.is_some() {
            Some("the pods have pod-level resources".to_owned())
        } else {
            is_guaranteed(spec).then(|| "the pods would lose the QoS class Guaranteed".to_owned())
        };

        let mut unread = vec!["verticalpodautoscalers", "limitranges"];
        unread.retain(|name| {
            of_kind("UnreadResource").any(|it| text(it, "/metadata/name").starts_with(name))
        });

        Some(Self {
            container: name.to_owned(),
            today,
            pod: PodSize::of(&pod),
            startup: None,
            why_fixed,
            values,
            unread,
        })
    }

    /// Keeps the request as it is if admission has changed it, and so would change a new one, too.
    pub fn keep_if_overwritten(&mut self, template: &AdmittedPod, running: &AdmittedPod) {
        let [written, real] =
            [template, running].map(|it| it.request("cpu", Some(&self.container)));

        if written != real {
            let why = "the pods have another one than the manifest";
            self.why_fixed.get_or_insert_with(|| why.to_owned());
        }
    }
}

/// The index of the container that a CPU metric names, or else of kubectl's default container, of the one with the workload's
/// name, or of the first with the largest CPU request.
pub fn main_container(hpa: &Value, workload: &Value) -> Option<usize> {
    let template = &workload["spec"]["template"];
    let containers = items(template, "/spec/containers");
    let named = |name: &Value| containers.iter().position(|it| it["name"] == *name);

    let mut sources = items(hpa, "/spec/metrics")
        .iter()
        .map(|it| &it["containerResource"]);
    if let Some(source) = sources.find(|it| it["name"] == "cpu") {
        return named(&source["container"]);
    }

    let pod = AdmittedPod::of_template(workload, []);
    let largest = (0..containers.len())
        .rev()
        .max_by_key(|index| pod.request("cpu", containers[*index]["name"].as_str()));
    named(&template["metadata"]["annotations"][DEFAULT_CONTAINER])
        .or_else(|| named(&workload["metadata"]["name"]))
        .or(largest)
}

/// They stay clear of the limit, so the pods are not throttled within their request, and don't become Guaranteed.
fn round_values(today: i64, limit: Option<i64>) -> Vec<i64> {
    let mut highest = today.saturating_mul(FACTOR_MAX);
    if let Some(limit) = limit {
        highest = highest.min(limit.saturating_mul(NEAR_PERCENT) / 100);
    }

    let is_possible =
        |value: &i64| *value != today && *value <= highest && value * FACTOR_MAX >= today;
    ROUND.into_iter().filter(is_possible).collect()
}

fn sets_request(vertical: &Value, workload: &Value, container: &str) -> bool {
    let target = &vertical["spec"]["targetRef"];

    target["name"] == workload["metadata"]["name"]
        && text(target, "/kind").eq_ignore_ascii_case(text(workload, "/kind"))
        && changes_request(vertical, "cpu", &[container])
}

/// Whether a LimitRange admits a container with this CPU request and limit. Its bounds for pods are applied to the container alone.
fn allows(range: &Value, request: i64, limit: Option<i64>) -> bool {
    items(range, "/spec/limits").iter().all(|entry| {
        let bound = |name: &str| i64::try_from(amount(&entry[name]["cpu"]).ok()? / MILLI).ok();
        let limit = limit.or_else(|| bound("default")).or_else(|| bound("max"));
        let keeps_ratio =
            |(limit, ratio_milli): (i64, i64)| limit <= request.saturating_mul(ratio_milli) / 1000;

        bound("min").is_none_or(|min| request >= min)
            && limit.is_none_or(|limit| request < limit)
            && limit
                .zip(bound("maxLimitRequestRatio"))
                .is_none_or(keeps_ratio)
    })
}

/// Upstream: `ComputePodQOS`, 1.37.2.
fn is_guaranteed(spec: &PodSpec) -> bool {
    let mut containers = spec.containers.iter().chain(&spec.init_containers);

    containers.all(|container| {
        ["cpu", "memory"].into_iter().all(|resource| {
            let limit = container.resources.limits.get(resource);
            limit.is_some() && limit == container.resources.requests.get(resource)
        })
    })
}
