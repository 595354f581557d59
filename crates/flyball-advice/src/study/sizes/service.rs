//! What the objects and the record of a service show, and which of its requests the objects forbid to change.

use flyball_api::json::{items, text};
use flyball_api::object;
use flyball_api::pod::PodSpec;
use flyball_api::pod::admitted::{AdmittedPod, may_share_namespace};
use flyball_api::pod::running::RunningPods;
use flyball_api::vertical::policy::changes_request;
use flyball_sim::figures::cost::PodSize;
use flyball_sim::number::float;
use flyball_sim::recorded_pods::RecordedPods;
use serde_json::Value;

use super::record::Record;
use super::{Hold, Reason, Values};

const DEFAULT_CONTAINER: &str = "kubectl.kubernetes.io/default-container";

/// The kinds of objects that can restrict a request. The last marks a resource that a cluster did not return.
pub const REQUEST_POLICIES: [&str; 3] = ["LimitRange", "VerticalPodAutoscaler", "UnreadResource"];

/// Words in an image or a command that show a JVM, and the beginnings of its variables.
const JVM_WORDS: [&str; 7] = [
    "java", "jdk", "jre", "temurin", "corretto", "tomcat", "jetty",
];
const JVM_VARIABLES: [&str; 5] = ["JAVA_", "_JAVA_", "JDK_", "JVM_", "CATALINA_"];

/// Platforms that derive the machine or the limits from the requests: how their labels and annotations begin, and their nodes' names.
const PLATFORMS: [(&str, &str, &str); 2] = [
    ("Fargate", "eks.amazonaws.com/fargate", "fargate-"),
    ("GKE Autopilot", "autopilot.gke.io/", "gk3-"),
];

pub(super) const ONE_CORE: i64 = 1000;

/// A workload with its main container.
#[derive(Clone, Debug)]
pub struct Service {
    /// What is known of its past, besides the load.
    pub record: Record,
    pub(super) container: String,
    /// The object with the pod template.
    pub(super) workload: Value,
    /// The pod as it runs, with injected sidecars.
    pub(super) pod: AdmittedPod,
    /// One of its running pods.
    pub(super) running: Option<Value>,
    /// The objects of its namespace, apart from pods.
    pub(super) others: Vec<Value>,
    /// Whether admission has changed a request, and so would change a new one, too.
    is_overwritten: bool,
    /// Whether the manifest comes from a bundle or a link, which leave out the image, the variables and the liveness probe.
    is_trimmed: bool,
}

impl Service {
    /// That of an HPA and the `workload` with its pod template; `None` if that has no container. Of the `others`, it reads VPAs,
    /// LimitRanges and pods, and quotas with the autoscalers that share them.
    pub fn of(hpa: &Value, workload: &Value, others: &[Value]) -> Option<Self> {
        let others = others.iter().filter(|it| may_share_namespace(it, workload));
        let (pods, others): (Vec<_>, Vec<_>) = others.partition(|it| it["kind"] == "Pod");

        let ranges = || {
            others
                .iter()
                .copied()
                .filter(|it| it["kind"] == "LimitRange")
        };
        let pod = AdmittedPod::of_template(workload, ranges());
        let main = pod.spec().containers.get(main_container(hpa, workload)?)?;
        let container = main.name.clone();

        // The workload of a scenario already has the resources of the running pods.
        let is_same = |it: &&Value| {
            it["kind"] == workload["kind"]
                && object::name(it) == object::name(workload)
                && it["spec"]["template"].is_object()
        };
        let written = others.iter().copied().find(is_same).unwrap_or(workload);
        let running = RunningPods::new(pods).usual(written);
        let is_overwritten = running.is_some_and(|running| {
            let template = AdmittedPod::of_template(written, ranges());
            differ(
                &template,
                &AdmittedPod::of_spec(&running["spec"]),
                &container,
            )
        });
        let mut containers = items(&written["spec"]["template"]["spec"]["containers"]);

        Some(Self {
            record: Record::default(),
            workload: workload.clone(),
            running: running.cloned(),
            is_trimmed: containers.all(|it| it["image"].is_null() || it["image"] == "omitted"),
            others: others.iter().copied().cloned().collect(),
            container,
            pod,
            is_overwritten,
        })
    }

    /// That of an entry of a scenario's `workloads`. The file with its load may also show the `pods`.
    pub fn of_scenario(
        workload: &Value,
        others: &[Value],
        pods: Option<&RecordedPods>,
    ) -> Option<Self> {
        let mut service = Self::of(&workload["hpa"], &workload["deployment"], others)?;
        service.record = Record::of_scenario(workload, pods);
        Some(service)
    }

    /// Takes the requests and limits from the pod that was recorded.
    pub fn set_recorded_pod(&mut self, pod: &AdmittedPod) {
        self.is_overwritten |= differ(&self.pod, pod, &self.container);
        self.pod = pod.clone();
    }

    /// The name of the main container.
    pub fn container(&self) -> &str {
        &self.container
    }

    /// Today's values, with these bounds.
    pub(super) fn values(&self, minimum: i32, maximum: i32) -> Values {
        let main = Some(&*self.container);

        Values {
            cpu: self.pod.request("cpu", main).unwrap_or(0),
            memory: self.pod.request("memory", main).unwrap_or(0) / 1000,
            cpu_limit: self.pod.limit("cpu", main),
            minimum,
            maximum,
        }
    }

    /// The size of a pod with these values.
    pub(super) fn size_with(&self, values: Values) -> PodSize {
        let today = self.values(0, 0);
        let pod = PodSize::of(&self.pod);

        PodSize {
            cores: pod.cores + float(values.cpu - today.cpu) / 1000.0,
            bytes: pod.bytes + float(values.memory - today.memory),
        }
    }

    pub(super) fn of_kind(&self, kind: &str) -> impl Iterator<Item = &Value> {
        self.others.iter().filter(move |it| it["kind"] == kind)
    }

    /// The main container in the template, and then in the running pod, to which a webhook may have added variables.
    pub(super) fn main_containers(&self) -> impl Iterator<Item = &Value> {
        let all = self.specs().flat_map(|spec| items(&spec["containers"]));
        all.filter(|it| it["name"] == *self.container)
    }

    fn specs(&self) -> impl Iterator<Item = &Value> {
        let pods = [&self.workload["spec"]["template"]].into_iter();
        pods.chain(&self.running).map(|pod| &pod["spec"])
    }

    /// Fails if the cluster did not return the objects of this resource, such as `limitranges`.
    pub(super) fn check_read(&self, resource: &str) -> Result<(), Reason> {
        let mut unread = self.of_kind("UnreadResource");
        let is_unread = unread.any(|it| object::name(it).starts_with(resource));

        Hold::Unread.refuse_if(is_unread, || {
            format!("the {resource} can't be read; you need the permission to list them")
        })
    }

    /// Fails if neither a request nor the limit may change.
    pub(super) fn check_resources(&self) -> Result<(), Reason> {
        for resource in ["verticalpodautoscalers", "limitranges", "pods"] {
            self.check_read(resource)?;
        }
        Hold::Unread.refuse_if(self.is_trimmed, || {
            "the probes and variables of the pods are not known; give the workload's manifest, or use flyball backtest".to_owned()
        })?;

        self.check_owned()?;
        Hold::Guaranteed.refuse_if(self.is_guaranteed(), || {
            "the pods would lose the QoS class Guaranteed".to_owned()
        })
    }

    /// Fails if something besides the container's manifest decides its requests.
    pub(super) fn check_owned(&self) -> Result<(), Reason> {
        let mut verticals = self.of_kind("VerticalPodAutoscaler");

        let why = if let Some(vertical) = verticals.find(|it| self.is_set_by(it)) {
            let name = object::name(vertical);
            format!("the VerticalPodAutoscaler {name} sets the requests")
        } else if let Some(platform) = self.platform() {
            format!("{platform} derives the size of a pod from both requests")
        } else if self.pod.spec().resources.is_some() {
            "the pods have pod-level resources".to_owned()
        } else if self.is_overwritten {
            "the pods have other requests than the manifest".to_owned()
        } else {
            return Ok(());
        };
        Err(Hold::SetByOthers.because(why))
    }

    fn is_set_by(&self, vertical: &Value) -> bool {
        let target = &vertical["spec"]["targetRef"];
        let sets = |resource| changes_request(vertical, resource, &[&self.container]);

        target["name"] == self.workload["metadata"]["name"]
            && text(&target["kind"]).eq_ignore_ascii_case(text(&self.workload["kind"]))
            && (sets("cpu") || sets("memory"))
    }

    fn platform(&self) -> Option<&'static str> {
        let objects = [&self.workload, &self.workload["spec"]["template"]];
        let maps = objects
            .into_iter()
            .chain(&self.running)
            .flat_map(|it| ["labels", "annotations"].map(|map| it["metadata"][map].as_object()));
        let keys: Vec<_> = maps.flatten().flat_map(|map| map.keys()).collect();

        PLATFORMS.into_iter().find_map(|(name, key, node)| {
            let is_there = keys.iter().any(|it| it.starts_with(key))
                || self
                    .specs()
                    .any(|it| text(&it["nodeName"]).starts_with(node));
            is_there.then_some(name)
        })
    }

    pub(super) fn is_guaranteed(&self) -> bool {
        let template = AdmittedPod::of_template(&self.workload, self.of_kind("LimitRange"));
        let running = self.running.as_ref();
        let pod = running.map_or(template, |it| AdmittedPod::of_spec(&it["spec"]));

        is_guaranteed(pod.spec())
    }

    /// Fails if a variable or a volume passes this request, such as `requests.cpu`, to a program.
    pub(super) fn check_unread_by_program(&self, request: &str) -> Result<(), Reason> {
        let refers = |source: &Value, own: &str| {
            let reference = &source["resourceFieldRef"];
            let named = reference["containerName"]
                .as_str()
                .filter(|it| !it.is_empty());
            reference["resource"] == request && named.unwrap_or(own) == self.container
        };

        let is_read = self.specs().any(|spec| {
            let mut containers = items(&spec["containers"]).chain(items(&spec["initContainers"]));
            let sources = items(&spec["volumes"])
                .flat_map(|it| items(&it["projected"]["sources"]).chain([it]));
            let mut files = sources.flat_map(|it| items(&it["downwardAPI"]["items"]));

            containers.any(|container| {
                items(&container["env"])
                    .any(|it| refers(&it["valueFrom"], text(&container["name"])))
            }) || files.any(|it| refers(it, ""))
        });
        Hold::ReadByProgram.refuse_if(is_read, || {
            "the program reads it with a resourceFieldRef, and may size itself by it".to_owned()
        })
    }

    /// Fails if a higher maximum may not bring more pods, because no two of them can share a node or a zone.
    pub(super) fn check_room_for_more_pods(&self) -> Result<(), Reason> {
        let pod = &self.workload["spec"]["template"]["spec"];
        let against = &pod["affinity"]["podAntiAffinity"];
        let mut ports = items(&pod["containers"]).flat_map(|it| items(&it["ports"]));

        let is_alone = against["requiredDuringSchedulingIgnoredDuringExecution"][0].is_object()
            || ports.any(|it| it["hostPort"].as_i64() > Some(0));
        Hold::MorePods.refuse_if(is_alone, || {
            "a smaller one needs more pods, and an anti-affinity or a host port may leave no node for them".to_owned()
        })
    }

    /// Without a CPU limit, JDKs before 11.0.17, 17.0.5 and 19 count their processors from the request, and take exactly one core for
    /// the whole node. The version rarely shows.
    pub(super) fn check_jvm(&self, today: Values, new: Values) -> Result<(), Reason> {
        let counts = new.cpu_limit.is_none() && today.cpu.max(new.cpu) >= ONE_CORE;

        Hold::Jvm.refuse_if(counts && new.cpu != today.cpu && self.is_jvm(), || {
            "a JVM without a CPU limit may count its processors from the request".to_owned()
        })
    }

    pub(super) fn is_jvm(&self) -> bool {
        self.main_containers().any(|main| {
            let words = items(&main["command"]).chain(items(&main["args"]));
            let mut words = words.chain([&main["image"]]).map(text);
            let mut names = items(&main["env"]).map(|it| text(&it["name"]));

            words.any(|word| JVM_WORDS.iter().any(|it| word.contains(it)))
                || names.any(|name| JVM_VARIABLES.iter().any(|it| name.starts_with(it)))
        })
    }
}

fn differ(one: &AdmittedPod, other: &AdmittedPod, container: &str) -> bool {
    let mut resources = ["cpu", "memory"].into_iter();
    resources.any(|it| one.request(it, Some(container)) != other.request(it, Some(container)))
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
