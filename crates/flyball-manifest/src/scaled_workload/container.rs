//! One container of a workload: its requests and limits, and what else in its manifest depends on them.

use flyball_api::json::{items, text};
use flyball_api::pod::admitted::{AdmittedPod, ResourceBound};
use serde_json::Value;

use super::jvm::Jvm;

const DEFAULT_CONTAINER: &str = "kubectl.kubernetes.io/default-container";

/// The requests and limits of a container. CPU is in thousandths of a core, and memory in bytes. A missing request is 0.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names of the fields say all")]
pub struct ContainerResources {
    pub name: String,
    pub cpu_request: i64,
    pub memory_request: i64,
    pub cpu_limit: Option<i64>,
    pub memory_limit: Option<i64>,
}

/// A container that keeps running.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct WorkloadContainer {
    /// Today's requests and limits.
    pub resources: ContainerResources,
    /// Whether admission adds it, so that the template lacks it.
    pub is_injected: bool,
    /// Whether the template has it among the `initContainers`, as a native sidecar.
    pub is_init_container: bool,
    /// The probe that kills it if it has not started in time.
    pub killing_probe: Option<KillingProbe>,
    /// Whether a variable or a volume passes its CPU request to a program.
    pub exposes_cpu_request: bool,
    /// Whether a variable or a volume passes its memory request to a program.
    pub exposes_memory_request: bool,
    /// Whether the template mounts a PersistentVolumeClaim into it.
    pub has_persistent_volume: bool,
    /// What its image, its command and its variables show about a JVM.
    pub jvm: Jvm,
}

/// A startup probe, or else a liveness probe. Its first attempt comes at any time in its first period.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct KillingProbe {
    /// The name of its field.
    pub name: &'static str,
    /// The fewest seconds after which it can kill the container.
    pub earliest: f64,
    /// The seconds after which it is sure to have killed the container.
    pub latest: f64,
}

impl ContainerResources {
    /// Each of the four values, in thousandths of a core or of a byte.
    pub(super) fn amounts(&self) -> [(ResourceBound, &'static str, Option<i64>); 4] {
        let request = |amount: i64| (amount > 0).then_some(amount);
        let milli = |bytes: Option<i64>| bytes.map(|bytes| bytes.saturating_mul(1000));

        [
            (ResourceBound::Request, "cpu", request(self.cpu_request)),
            (
                ResourceBound::Request,
                "memory",
                milli(request(self.memory_request)),
            ),
            (ResourceBound::Limit, "cpu", self.cpu_limit),
            (ResourceBound::Limit, "memory", milli(self.memory_limit)),
        ]
    }
}

impl WorkloadContainer {
    /// The containers of a pod, with the `main` one first. `specs` are that of the template, and that of a running pod, to which a webhook
    /// may have added variables.
    pub(super) fn all(
        pod: &AdmittedPod,
        main: &str,
        specs: &[&Value],
        config_maps: &[&Value],
    ) -> Vec<Self> {
        let parse = |name: &str| {
            let in_spec = |spec| containers_of(spec).find(|container| container["name"] == name);
            let manifests: Vec<_> = specs.iter().copied().filter_map(in_spec).collect();
            let is_exposed = |request| {
                specs
                    .iter()
                    .any(|spec| exposes_request(spec, name, request))
            };

            Self {
                resources: ContainerResources {
                    name: name.to_owned(),
                    cpu_request: pod.request("cpu", Some(name)).unwrap_or(0),
                    memory_request: pod.request("memory", Some(name)).unwrap_or(0) / 1000,
                    cpu_limit: pod.limit("cpu", Some(name)),
                    memory_limit: pod.limit("memory", Some(name)).map(|milli| milli / 1000),
                },
                is_injected: specs.first().copied().and_then(in_spec).is_none(),
                is_init_container: specs.first().is_some_and(|spec| {
                    items(&spec["initContainers"]).any(|container| container["name"] == name)
                }),
                killing_probe: manifests
                    .first()
                    .copied()
                    .and_then(KillingProbe::of_container),
                exposes_cpu_request: is_exposed("requests.cpu"),
                exposes_memory_request: is_exposed("requests.memory"),
                has_persistent_volume: specs.first().is_some_and(|spec| mounts_claim(spec, name)),
                jvm: Jvm::of_container(&manifests, config_maps),
            }
        };

        let mut all: Vec<_> = pod
            .containers()
            .map(|container| parse(&container.name))
            .collect();
        all.sort_by_key(|container| container.name() != main);
        all
    }

    /// Its name.
    pub fn name(&self) -> &str {
        &self.resources.name
    }
}

impl KillingProbe {
    fn of_container(container: &Value) -> Option<Self> {
        let mut names = ["startupProbe", "livenessProbe"].into_iter();
        let name = names.find(|name| container[*name].is_object())?;

        // The API server takes 0 for the default.
        let field = |field: &str| container[name][field].as_f64().filter(|value| *value > 0.0);
        let period = field("periodSeconds").unwrap_or(10.0);
        let latest = field("initialDelaySeconds").unwrap_or(0.0)
            + field("failureThreshold").unwrap_or(3.0) * period;

        Some(Self {
            name,
            earliest: latest - period,
            latest,
        })
    }
}

/// The containers and the init containers of a pod's spec.
pub(super) fn containers_of(spec: &Value) -> impl Iterator<Item = &Value> {
    items(&spec["containers"]).chain(items(&spec["initContainers"]))
}

/// Whether a container mounts a PersistentVolumeClaim. A volume that the spec lacks is one of a StatefulSet's `volumeClaimTemplates`.
fn mounts_claim(spec: &Value, container: &str) -> bool {
    let own = containers_of(spec).filter(|own| own["name"] == container);

    own.flat_map(|own| items(&own["volumeMounts"]))
        .any(|mount| {
            items(&spec["volumes"])
                .find(|volume| volume["name"] == mount["name"])
                .is_none_or(|volume| volume["persistentVolumeClaim"].is_object())
        })
}

/// Whether a variable or a volume passes a request of this container, such as `requests.cpu`, to a program.
fn exposes_request(spec: &Value, container: &str, request: &str) -> bool {
    let refers = |source: &Value, own_container: &str| {
        let reference = &source["resourceFieldRef"];
        let named = reference["containerName"]
            .as_str()
            .filter(|name| !name.is_empty());
        reference["resource"] == request && named.unwrap_or(own_container) == container
    };

    let sources = items(&spec["volumes"])
        .flat_map(|volume| items(&volume["projected"]["sources"]).chain([volume]));
    let mut files = sources.flat_map(|source| items(&source["downwardAPI"]["items"]));

    containers_of(spec).any(|reader| {
        items(&reader["env"]).any(|variable| refers(&variable["valueFrom"], text(&reader["name"])))
    }) || files.any(|file| refers(file, ""))
}

/// The index of the container that a CPU metric names, or else of kubectl's default container, of the one with the workload's
/// name, or of the first with the largest CPU request.
pub fn main_container(hpa: &Value, workload: &Value) -> Option<usize> {
    let template = &workload["spec"]["template"];
    let containers: Vec<_> = items(&template["spec"]["containers"]).collect();
    let named = |name: &Value| containers.iter().position(|it| it["name"] == *name);

    let mut sources = items(&hpa["spec"]["metrics"]).map(|it| &it["containerResource"]);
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
