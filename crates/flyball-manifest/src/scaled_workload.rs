//! A workload with its autoscaler, its containers, its pods and the policies around it, parsed once for the rules that judge it.
//!
//! **Invariant:** a part that was not read is never empty. It is an [`Input`] that says why.

pub mod container;
pub mod jvm;
pub mod nodes;
pub mod platform;
pub mod quotas;

use std::collections::BTreeMap;

use flyball_api::json::{items, text};
use flyball_api::object;
use flyball_api::pod::PodSpec;
use flyball_api::pod::admitted::{AdmittedPod, ResourceBound, may_share_namespace};
use flyball_api::pod::running::RunningPods;
use flyball_api::simulation::annotations::KEEP;
use flyball_api::vertical::policy::changes_request;
use serde_json::Value;

use self::container::{ContainerResources, WorkloadContainer, main_container};
use self::nodes::NodeSize;
use self::platform::Platform;
use self::quotas::NamespaceQuotas;

/// The default of `progressDeadlineSeconds`.
const PROGRESS_DEADLINE: f64 = 600.0;

/// Something that a rule reads.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum Input<T> {
    /// It was read.
    Read(T),
    /// The source has no such thing, as a CSV file has no memory usage.
    #[default]
    Absent,
    /// It may exist, but is forbidden, or reading it has failed. The text is a clause that says so.
    Unread(String),
}

impl<T> Input<T> {
    /// `None` unless it was read.
    pub const fn read(&self) -> Option<&T> {
        match self {
            Self::Read(value) => Some(value),
            Self::Absent | Self::Unread(_) => None,
        }
    }

    /// Converts the value, if it was read.
    pub fn map<U>(self, convert: impl FnOnce(T) -> U) -> Input<U> {
        match self {
            Self::Read(value) => Input::Read(convert(value)),
            Self::Absent => Input::Absent,
            Self::Unread(why) => Input::Unread(why),
        }
    }
}

/// Where objects come from. That decides whether a missing one is known not to exist.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ObjectSource {
    /// A cluster. What it did not return has a mark of the kind `UnreadResource`.
    Cluster,
    /// Manifests, which may be only a part of a namespace.
    #[default]
    Files,
    /// A scenario, which has its quota as a number.
    Scenario,
}

/// What the present pods of a workload show.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LivePods {
    /// The platform that runs them, if that derives their size from the requests.
    pub platform: Option<Platform>,
    /// The containers whose last end was an OOM kill.
    pub oom_killed: Vec<String>,
}

/// The objects of which a [`ScaledWorkload`] is made.
#[derive(Clone, Copy, Debug)]
pub struct WorkloadObjects<'o> {
    /// The object with the pod template; null if it is not known.
    pub workload: &'o Value,
    /// Its autoscaler, if it has one.
    pub autoscaler: Option<AutoscalerObjects<'o>>,
    /// Any other objects. Pods, their nodes, the namespace, ConfigMaps, VPAs, LimitRanges and quotas are read, and the workloads that share those quotas.
    pub others: &'o [&'o Value],
    /// Where those come from.
    pub source: ObjectSource,
    /// The requests and limits that the pods were recorded with.
    pub recorded_pod: Option<&'o AdmittedPod>,
}

/// The two forms of an autoscaler.
#[derive(Clone, Copy, Debug)]
pub struct AutoscalerObjects<'o> {
    /// What the user edits: the HPA or the ScaledObject.
    pub manifest: &'o Value,
    /// The HPA; for a ScaledObject, the one that KEDA creates.
    pub hpa: &'o Value,
}

/// A workload as the rules for advice see it.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct ScaledWorkload {
    /// The HPA or ScaledObject as the user has written it; `None` if the workload has no autoscaler.
    pub autoscaler: Option<Value>,
    /// The containers that keep running, with injected sidecars. The main one is first. It is empty if the template is not known.
    pub containers: Vec<WorkloadContainer>,
    /// The pod as it runs.
    pub pod: AdmittedPod,
    /// The pod of the template, with the defaults of the LimitRanges.
    template_pod: AdmittedPod,
    /// Where its objects come from.
    pub source: ObjectSource,
    /// Whether it is a Deployment.
    pub is_deployment: bool,
    /// Whether it is a StatefulSet.
    pub is_stateful_set: bool,
    /// Whether its pods have the QoS class Guaranteed.
    pub is_guaranteed: bool,
    /// Whether the manifest comes from a bundle or a link, which leave out the image, the variables and the liveness probe.
    pub is_trimmed: bool,
    /// The containers whose requests admission has changed. It would change new ones, too.
    pub overwritten_containers: Vec<String>,
    /// Whether an anti-affinity or a host port keeps two pods from sharing a node or a zone.
    pub needs_own_nodes: bool,
    /// `progressDeadlineSeconds`.
    pub progress_deadline: f64,
    /// The platform that the labels or annotations of the manifest name.
    pub declared_platform: Option<Platform>,
    /// Its present pods.
    pub pods: Input<LivePods>,
    /// The nodes of those pods.
    pub nodes: Input<Vec<NodeSize>>,
    /// The annotation `flyball.dev/keep` of the workload, its autoscaler and its namespace, each after the kind of that object.
    pub keep_annotations: Vec<(String, String)>,
    /// For each container whose requests a VerticalPodAutoscaler sets, the name of that.
    pub vertical_autoscalers: Input<BTreeMap<String, String>>,
    /// The LimitRanges of its namespace.
    pub limit_ranges: Input<Vec<Value>>,
    /// The ResourceQuotas of its namespace; `None` if it has none.
    pub quotas: Input<Option<NamespaceQuotas>>,
}

impl ScaledWorkload {
    /// Parses the objects.
    pub fn new(objects: WorkloadObjects<'_>) -> Self {
        let WorkloadObjects {
            workload, source, ..
        } = objects;
        let others = objects
            .others
            .iter()
            .copied()
            .filter(|other| may_share_namespace(other, workload));
        let (pods, others): (Vec<_>, Vec<_>) = others.partition(|other| other["kind"] == "Pod");

        let of_kind = |kind: &'static str| {
            others
                .iter()
                .copied()
                .filter(move |other| other["kind"] == kind)
        };
        let listed = |resource: &str, is_empty: bool| {
            if of_kind("UnreadResource").any(|mark| object::name(mark).starts_with(resource)) {
                Input::Unread(format!(
                    "the {resource} can't be read; you need the permission to list them"
                ))
            } else if is_empty && source != ObjectSource::Cluster {
                Input::Absent
            } else {
                Input::Read(())
            }
        };

        // The workload of a scenario already has the resources of the running pods.
        let mut with_template = others
            .iter()
            .copied()
            .filter(|other| other["spec"]["template"].is_object());
        let written = with_template
            .find(|other| is_same_workload(other, workload))
            .unwrap_or(workload);
        let running_pods = RunningPods::new(pods);
        let live_pods = running_pods.of(written);
        let running = running_pods.usual(written);
        let running_pod = running.map(|pod| AdmittedPod::of_spec(&pod["spec"]));

        let template = &workload["spec"]["template"];
        let template_pod = AdmittedPod::of_template(workload, of_kind("LimitRange"));
        let pod = objects.recorded_pod.map_or_else(
            || template_pod.clone(),
            |recorded| with_injected_limits(recorded, &template_pod, running_pod.as_ref()),
        );

        let hpa = objects
            .autoscaler
            .map_or(&Value::Null, |autoscaler| autoscaler.hpa);
        let main = main_container(hpa, workload)
            .map(|index| text(&template["spec"]["containers"][index]["name"]));
        let specs: Vec<_> = [template]
            .into_iter()
            .chain(running)
            .map(|pod| &pod["spec"])
            .collect();
        let config_maps: Vec<_> = of_kind("ConfigMap").collect();
        let containers =
            main.map_or_default(|main| WorkloadContainer::all(&pod, main, &specs, &config_maps));

        let written_pod = AdmittedPod::of_template(written, of_kind("LimitRange"));
        let is_overwritten = |name: &&str| {
            let requests = |pod: &AdmittedPod| {
                ["cpu", "memory"].map(|resource| pod.request(resource, Some(name)))
            };
            requests(&pod) != requests(&template_pod)
                || running_pod
                    .as_ref()
                    .is_some_and(|running| requests(running) != requests(&written_pod))
        };
        let declared = containers
            .iter()
            .filter(|container| !container.is_injected)
            .map(WorkloadContainer::name);
        let overwritten_containers = declared
            .clone()
            .filter(is_overwritten)
            .map(str::to_owned)
            .collect();

        let with_vertical = |name: &str| {
            let vertical = of_kind("VerticalPodAutoscaler")
                .find(|vertical| sets_request(vertical, workload, name))?;
            Some((name.to_owned(), object::name(vertical).to_owned()))
        };
        let verticals = declared.filter_map(with_vertical).collect();
        let nodes: Vec<_> = of_kind("Node").filter_map(NodeSize::of_node).collect();
        let has_verticals = of_kind("VerticalPodAutoscaler").next().is_some();
        let limit_ranges: Vec<_> = of_kind("LimitRange").cloned().collect();
        let quotas = NamespaceQuotas::around(workload, running, &others);

        Self {
            autoscaler: objects
                .autoscaler
                .map(|autoscaler| autoscaler.manifest.clone()),
            containers,
            source,
            is_deployment: workload["kind"] == "Deployment",
            is_stateful_set: workload["kind"] == "StatefulSet",
            is_guaranteed: is_guaranteed(running_pod.as_ref().unwrap_or(&template_pod).spec()),
            is_trimmed: items(&written["spec"]["template"]["spec"]["containers"])
                .all(|container| container["image"].is_null() || container["image"] == "omitted"),
            overwritten_containers,
            needs_own_nodes: needs_own_nodes(&template["spec"]),
            progress_deadline: workload["spec"]["progressDeadlineSeconds"]
                .as_f64()
                .unwrap_or(PROGRESS_DEADLINE),
            declared_platform: Platform::of_object(workload)
                .or_else(|| Platform::of_object(template)),
            pods: listed("pods", live_pods.is_empty()).map(|()| LivePods::new(&live_pods)),
            nodes: match listed("nodes", nodes.is_empty()) {
                Input::Read(()) if nodes.is_empty() => Input::Absent,
                listed => listed.map(|()| nodes),
            },
            keep_annotations: keep_annotations(objects, written),
            vertical_autoscalers: listed("verticalpodautoscalers", !has_verticals)
                .map(|()| verticals),
            limit_ranges: listed("limitranges", limit_ranges.is_empty()).map(|()| limit_ranges),
            quotas: listed(
                "resourcequotas",
                quotas.is_none() && source != ObjectSource::Scenario,
            )
            .map(|()| quotas),
            pod,
            template_pod,
        }
    }

    /// The workload with the manifests of a proposal, which has no pods yet. Its main container and what admission adds stay.
    #[must_use]
    pub fn after_edit(&self, proposal: WorkloadObjects<'_>) -> Self {
        let ranges = proposal
            .others
            .iter()
            .copied()
            .filter(|other| other["kind"] == "LimitRange");
        let template_pod = AdmittedPod::of_template(proposal.workload, ranges);
        let pod = self.pod.after_edit(&self.template_pod, &template_pod);

        let mut edited = Self::new(WorkloadObjects {
            recorded_pod: Some(&pod),
            ..proposal
        });
        edited.containers.sort_by_key(|container| {
            Some(container.name()) != self.main().map(WorkloadContainer::name)
        });
        if let (Input::Read(Some(new)), Input::Read(Some(old))) = (&mut edited.quotas, &self.quotas)
        {
            new.continue_from(old);
        }
        Self {
            // An injected sidecar without limits stays.
            is_guaranteed: edited.is_guaranteed
                && (self.is_guaranteed || !is_guaranteed(self.template_pod.spec())),
            overwritten_containers: self.overwritten_containers.clone(),
            nodes: self.nodes.clone(),
            pods: self.pods.clone(),
            ..edited
        }
    }

    /// Whether an HPA or a ScaledObject scales it.
    pub const fn has_autoscaler(&self) -> bool {
        self.autoscaler.is_some()
    }

    /// The container that serves the load; `None` if the template is not known.
    pub fn main(&self) -> Option<&WorkloadContainer> {
        self.containers.first()
    }

    /// The container with this name.
    pub fn container(&self, name: &str) -> Option<&WorkloadContainer> {
        self.containers
            .iter()
            .find(|container| container.name() == name)
    }

    /// Today's requests and limits of each container.
    pub fn resources(&self) -> Vec<ContainerResources> {
        self.containers
            .iter()
            .map(|container| container.resources.clone())
            .collect()
    }

    /// The pod if its containers have these requests and limits.
    pub fn pod_with(&self, containers: &[ContainerResources]) -> AdmittedPod {
        let mut pod = self.pod.clone();
        for (new, old) in containers.iter().zip(&self.containers) {
            let amounts = new.amounts().into_iter().zip(old.resources.amounts());
            for ((bound, resource, milli), _) in amounts.filter(|(new, old)| new != old) {
                pod.set(&new.name, bound, resource, milli);
            }
        }
        pod
    }
}

impl LivePods {
    fn new(pods: &[&Value]) -> Self {
        let statuses = pods.iter().flat_map(|pod| {
            items(&pod["status"]["containerStatuses"])
                .chain(items(&pod["status"]["initContainerStatuses"]))
        });
        let killed = statuses.filter(|status| {
            ["state", "lastState"]
                .iter()
                .any(|state| status[state]["terminated"]["reason"] == "OOMKilled")
        });

        Self {
            platform: pods.iter().find_map(|pod| Platform::of_object(pod)),
            oom_killed: killed
                .map(|status| text(&status["name"]).to_owned())
                .collect(),
        }
    }
}

/// A record doesn't have all limits, so those of injected sidecars come from a running pod.
fn with_injected_limits(
    recorded: &AdmittedPod,
    template: &AdmittedPod,
    running: Option<&AdmittedPod>,
) -> AdmittedPod {
    let mut pod = recorded.clone();
    let injected = recorded
        .containers()
        .filter(|container| template.containers().all(|own| own.name != container.name));

    for container in injected {
        for resource in ["cpu", "memory"] {
            let limit_in = |pod: &AdmittedPod| pod.limit(resource, Some(&container.name));
            let limit = limit_in(recorded).or_else(|| limit_in(running?));
            pod.set(&container.name, ResourceBound::Limit, resource, limit);
        }
    }
    pod
}

fn keep_annotations(objects: WorkloadObjects<'_>, workload: &Value) -> Vec<(String, String)> {
    let is_own_namespace = |other: &&Value| {
        other["kind"] == "Namespace"
            && other["metadata"]["name"] == objects.workload["metadata"]["namespace"]
    };
    let namespace = objects.others.iter().copied().find(is_own_namespace);
    let autoscaler = objects.autoscaler.map(|autoscaler| autoscaler.manifest);

    let annotated = [Some(workload), autoscaler, namespace]
        .into_iter()
        .flatten()
        .filter_map(|object| {
            let value = object["metadata"]["annotations"].get(KEEP)?;
            let value = value
                .as_str()
                .map_or_else(|| value.to_string(), str::to_owned);
            Some((text(&object["kind"]).to_owned(), value))
        });
    annotated.collect()
}

fn is_same_workload(one: &Value, other: &Value) -> bool {
    one["kind"] == other["kind"] && object::name(one) == object::name(other)
}

fn sets_request(vertical: &Value, workload: &Value, container: &str) -> bool {
    let target = &vertical["spec"]["targetRef"];
    let sets = |resource| changes_request(vertical, resource, &[container]);

    target["name"] == workload["metadata"]["name"]
        && text(&target["kind"]).eq_ignore_ascii_case(text(&workload["kind"]))
        && (sets("cpu") || sets("memory"))
}

fn needs_own_nodes(spec: &Value) -> bool {
    let against = &spec["affinity"]["podAntiAffinity"];
    let mut ports = items(&spec["containers"]).flat_map(|container| items(&container["ports"]));

    against["requiredDuringSchedulingIgnoredDuringExecution"][0].is_object()
        || ports.any(|port| port["hostPort"].as_i64() > Some(0))
}

/// Upstream: `ComputePodQOS`, 1.37.2.
fn is_guaranteed(spec: &PodSpec) -> bool {
    let mut containers = spec.containers.iter().chain(&spec.init_containers);

    !spec.containers.is_empty()
        && containers.all(|container| {
            ["cpu", "memory"].into_iter().all(|resource| {
                let limit = container.resources.limits.get(resource);
                limit.is_some() && limit == container.resources.requests.get(resource)
            })
        })
}
