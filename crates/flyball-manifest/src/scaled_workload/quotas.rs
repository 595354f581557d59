//! The room that the ResourceQuotas of a namespace leave for one workload, with today's requests or with others.

use flyball_api::json::items;
use flyball_api::pod::admitted::ResourceBound;
use flyball_api::pod::quota::{QuotaRoom, Quotas};
use serde_json::{Value, json};

use super::container::ContainerResources;
use super::is_same_workload;
use crate::resolve::Resolved;

/// The maximum of a ScaledObject that names none.
const KEDA_MAXIMUM: i32 = 100;

const CONTAINER_LISTS: [&str; 2] = ["containers", "initContainers"];

/// The quotas of a namespace, and what they count.
#[derive(Clone, Debug)]
pub struct NamespaceQuotas {
    workload: Value,
    running_pod: Option<Value>,
    /// The quotas, the LimitRanges, and the workloads with their autoscalers.
    objects: Vec<Value>,
    /// The workload's `status.replicas`.
    existing: Option<i32>,
    /// The room with the pods whose usage the quotas have reported.
    today: QuotaRoom,
    /// The other autoscaled workloads, each with the pods of its maximum and a rollout.
    pub neighbours: Vec<(QuotaRoom, i32)>,
}

impl NamespaceQuotas {
    /// `None` if there is no quota among the `others`.
    pub(super) fn around(
        workload: &Value,
        running_pod: Option<&Value>,
        others: &[&Value],
    ) -> Option<Self> {
        others
            .iter()
            .find(|other| other["kind"] == "ResourceQuota")?;
        let counted = others
            .iter()
            .filter(|other| QuotaRoom::KINDS.iter().any(|kind| other["kind"] == *kind));
        let objects: Vec<Value> = counted.copied().cloned().collect();

        let own = objects
            .iter()
            .find(|other| is_same_workload(other, workload));
        let existing = own.and_then(|own| replicas(&own["status"]["replicas"]));
        let quotas = Quotas::around(workload, &objects);

        let neighbours = Resolved::of_values(&objects)
            .scalers
            .into_iter()
            .filter_map(|scaler| {
                let target = scaler.target?;
                let scaled = &objects[target.object];
                if is_same_workload(scaled, workload) {
                    return None;
                }

                let spec = &objects[scaler.manifest]["spec"];
                let maximum =
                    replicas(&spec["maxReplicas"]).or_else(|| replicas(&spec["maxReplicaCount"]));
                let maximum = maximum.unwrap_or(KEDA_MAXIMUM);

                let room = quotas.room(
                    &objects[target.template],
                    None,
                    replicas(&scaled["status"]["replicas"]),
                );
                let pods = maximum.saturating_add(room.rollout(maximum).added);
                Some((room, pods))
            });
        let neighbours = neighbours.collect();
        let today = quotas.room(workload, running_pod, existing);

        Some(Self {
            workload: workload.clone(),
            running_pod: running_pod.cloned(),
            objects,
            existing,
            today,
            neighbours,
        })
    }

    /// Takes over what the present pods show, for the quotas of a proposal. Its pods have its own containers, and the injected ones.
    pub(super) fn continue_from(&mut self, present: &Self) {
        self.running_pod = present.running_pod.clone().map(|mut pod| {
            for list in CONTAINER_LISTS {
                let of_template = |workload: &Value| {
                    Vec::from_iter(items(&workload["spec"]["template"]["spec"][list]).cloned())
                };
                let old = of_template(&present.workload);
                let injected = items(&pod["spec"][list])
                    .filter(|container| old.iter().all(|own| own["name"] != container["name"]));
                pod["spec"][list] = of_template(&self.workload)
                    .into_iter()
                    .chain(injected.cloned())
                    .collect();
            }
            pod
        });
        self.today.clone_from(&present.today);
    }

    /// The room for pods whose containers have these requests and limits.
    pub fn room_for(&self, containers: &[ContainerResources]) -> QuotaRoom {
        let mut workload = self.workload.clone();
        let mut running_pod = self.running_pod.clone();
        for pod in workload
            .pointer_mut("/spec/template")
            .into_iter()
            .chain(&mut running_pod)
        {
            set_resources(pod, containers);
        }

        QuotaRoom::new(
            &workload,
            running_pod.as_ref(),
            self.existing,
            &self.objects,
        )
        .after_replacing(&self.today)
    }

    /// The number of other workloads that count against these quotas.
    pub fn other_workloads(&self) -> usize {
        let others = self
            .objects
            .iter()
            .filter(|other| !is_same_workload(other, &self.workload));
        others
            .filter(|other| other["spec"]["template"].is_object())
            .count()
    }

    /// Whether a quota has an entry such as `limits.cpu`. `cpu` means `requests.cpu`.
    pub fn counts(&self, entry: &str) -> bool {
        let mut quotas = self
            .objects
            .iter()
            .filter(|object| object["kind"] == "ResourceQuota");
        let names = [entry, entry.trim_start_matches("requests.")];
        quotas.any(|quota| {
            names
                .iter()
                .any(|name| !quota["spec"]["hard"][name].is_null())
        })
    }
}

fn set_resources(pod: &mut Value, containers: &[ContainerResources]) {
    let fields = pod
        .get_mut("spec")
        .and_then(Value::as_object_mut)
        .into_iter()
        .flatten();
    let lists = fields.filter(|(field, _)| CONTAINER_LISTS.contains(&field.as_str()));

    for manifest in lists.filter_map(|(_, list)| list.as_array_mut()).flatten() {
        let Some(container) = containers
            .iter()
            .find(|container| manifest["name"] == *container.name)
        else {
            continue;
        };

        // Other resources, such as GPUs, stay.
        let list_with = |bound: ResourceBound, list: &str| {
            let mut amounts = manifest["resources"][list]
                .as_object()
                .cloned()
                .unwrap_or_default();
            for (_, resource, milli) in container
                .amounts()
                .into_iter()
                .filter(|amount| amount.0 == bound)
            {
                amounts.remove(resource);
                amounts
                    .extend(milli.map(|milli| (resource.to_owned(), format!("{milli}m").into())));
            }
            amounts
        };
        manifest["resources"] = json!({
            "requests": list_with(ResourceBound::Request, "requests"),
            "limits": list_with(ResourceBound::Limit, "limits"),
        });
    }
}

fn replicas(number: &Value) -> Option<i32> {
    number.as_i64()?.try_into().ok()
}
