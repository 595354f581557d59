//! The requests and limits of a pod as a cluster runs it. Apart from the core, only this file adds them up.
//!
//! All amounts are in thousandths of a core or of a byte.

use std::collections::BTreeMap;

use serde::Deserialize as _;
use serde_json::Value;

use super::{PodContainer, PodResources, PodSpec, ResourceList, limit_range};
use crate::object;
use crate::quantity::{Format, Quantity};

/// The resources that a pod can have as a whole, and that an autoscaler can measure.
const RESOURCES: [&str; 2] = ["cpu", "memory"];

/// One of the two lists in `resources`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ResourceBound {
    /// `requests`.
    Request,
    /// `limits`.
    Limit,
}

use ResourceBound::{Limit, Request};

/// A pod with the defaults that an API server adds.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct AdmittedPod(PodSpec);

/// How much of a pod's usage is that of one container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContainerShare<'p> {
    /// The name of the container.
    pub name: &'p str,
    /// Its part, relative to the sum over all containers, which is above zero.
    pub part: i64,
    /// Its own CPU limit, or its part of the pod's if that is lower.
    pub cpu_limit: Option<i64>,
}

impl AdmittedPod {
    /// Adds the default requests. Upstream: `SetDefaults_Pod` and `DefaultPodLevelResources`, 1.37.2.
    pub fn new(mut spec: PodSpec) -> Self {
        for container in spec.containers.iter_mut().chain(&mut spec.init_containers) {
            let PodResources { requests, limits } = &mut container.resources;
            for (name, limit) in limits {
                requests
                    .entry(name.clone())
                    .or_insert_with(|| limit.clone());
            }
        }

        let mut pod = Self(spec);
        if let Some(mut whole) = pod
            .0
            .resources
            .take()
            .filter(|it| *it != PodResources::default())
        {
            for resource in RESOURCES {
                let of_init = pod
                    .0
                    .init_containers
                    .iter()
                    .map(|it| Request.of(&it.resources, resource));
                let of_containers = of_init.fold(pod.total(Request, resource), Option::max);

                let request = Request
                    .of(&whole, resource)
                    .or(of_containers)
                    .or_else(|| Limit.of(&whole, resource));
                Request.set(&mut whole, resource, request);
            }
            pod.0.resources = Some(whole);
        }
        pod
    }

    /// The pod with this `spec`. It has no containers if that can't be read.
    pub fn of_spec(spec: &Value) -> Self {
        Self::new(PodSpec::deserialize(spec).unwrap_or_default())
    }

    /// The pod of a workload's template, with the defaults of those `limit_ranges` that are in its namespace.
    pub fn of_template<'r>(
        workload: &Value,
        limit_ranges: impl IntoIterator<Item = &'r Value>,
    ) -> Self {
        let mut workload = std::borrow::Cow::Borrowed(workload);
        for range in limit_ranges {
            if may_share_namespace(range, &workload) {
                limit_range::apply(range, workload.to_mut());
            }
        }
        Self::of_spec(&workload["spec"]["template"]["spec"])
    }

    /// Its spec, with the defaults.
    pub const fn spec(&self) -> &PodSpec {
        &self.0
    }

    /// The containers that keep running.
    pub fn containers(&self) -> impl Iterator<Item = &PodContainer> {
        running_containers(&self.0)
    }

    /// The request by which an autoscaler divides the usage of a container, or of the pod. `None` if a container lacks it.
    pub fn request(&self, resource: &str, container: Option<&str>) -> Option<i64> {
        let overhead = self
            .0
            .overhead
            .get(resource)
            .map_or(0, Quantity::milli_value);

        match (self.at_pod_level(Request, resource), container) {
            (Some(whole), None) => whole.checked_add(overhead),
            _ => self.sum(Request, resource, container),
        }
    }

    /// The most that a container or the pod can use. `None` if nothing limits that.
    pub fn limit(&self, resource: &str, container: Option<&str>) -> Option<i64> {
        lower(
            self.at_pod_level(Limit, resource),
            self.sum(Limit, resource, container),
        )
    }

    /// The amount of the running containers, to which a container without one adds nothing. `None` if none has one.
    pub fn total(&self, bound: ResourceBound, resource: &str) -> Option<i64> {
        let each = self
            .containers()
            .filter_map(|it| bound.of(&it.resources, resource));

        self.at_pod_level(bound, resource)
            .or_else(|| each.reduce(i64::saturating_add))
    }

    /// The amount for a quota, which includes the overhead and the most that the pod needs during its start. Upstream:
    /// `PodRequests` and `PodLimits`.
    pub(super) fn reserved(&self, bound: ResourceBound, resource: &str) -> Option<i64> {
        let mut sidecars: i64 = 0;
        let mut most = self.total(bound, resource);
        for container in &self.0.init_containers {
            let Some(own) = bound.of(&container.resources, resource) else {
                continue;
            };

            most = most.max(Some(sidecars.saturating_add(own)));
            if is_sidecar(container) {
                sidecars = sidecars.saturating_add(own);
            }
        }

        let overhead = self.0.overhead.get(resource).map(Quantity::milli_value);
        match self.at_pod_level(bound, resource).or(most) {
            Some(amount) => Some(amount.saturating_add(overhead.unwrap_or(0))),
            None => overhead.filter(|_| bound == Request),
        }
    }

    /// Whether the pod as a whole has this amount, or else each container and init container.
    pub(super) fn is_set_for_all(&self, bound: ResourceBound, resource: &str) -> bool {
        let mut all = self.0.containers.iter().chain(&self.0.init_containers);

        self.at_pod_level(bound, resource).is_some()
            || all.all(|it| bound.of(&it.resources, resource).is_some())
    }

    /// Divides the pod's usage by the `given` parts, or else by the CPU requests, or else equally.
    pub fn shares(&self, given: &BTreeMap<String, u32>) -> Vec<ContainerShare<'_>> {
        let parts = self.parts(given);

        // Each container takes from what is left, so that rounding loses nothing of the pod's limit.
        let mut parts_left: i128 = parts.iter().copied().map(i128::from).sum();
        let mut limit_left = self.at_pod_level(Limit, "cpu");

        let shares = self.containers().zip(parts).map(|(container, part)| {
            let of_pod = limit_left.and_then(|left| {
                (i128::from(left) * i128::from(part) / parts_left.max(1))
                    .try_into()
                    .ok()
            });
            limit_left = limit_left.zip(of_pod).map(|(left, taken)| left - taken);
            parts_left -= i128::from(part);

            ContainerShare {
                name: &container.name,
                part,
                cpu_limit: lower(of_pod, Limit.of(&container.resources, "cpu")),
            }
        });
        shares.collect()
    }

    /// Sets an amount of a container, which is added if the pod lacks it.
    pub fn set(
        &mut self,
        container: &str,
        bound: ResourceBound,
        resource: &str,
        milli: Option<i64>,
    ) {
        if self.named(container).is_none() {
            self.0.containers.push(PodContainer {
                name: container.to_owned(),
                ..PodContainer::default()
            });
        }

        let mut all = self
            .0
            .containers
            .iter_mut()
            .chain(&mut self.0.init_containers);
        if let Some(found) = all.find(|it| it.name == container) {
            bound.set(&mut found.resources, resource, milli);
        }
    }

    /// This pod after its template has changed from `old` to `new`. What admission has added stays.
    #[must_use]
    pub fn after_edit(&self, old: &Self, new: &Self) -> Self {
        let mut pod = self.clone();
        pod.0.resources.clone_from(&new.0.resources);
        for list in [&mut pod.0.containers, &mut pod.0.init_containers] {
            list.retain(|it| old.named(&it.name).is_none() || new.named(&it.name).is_some());
        }

        // An init container that ends has no record, so the template says all about it.
        let ends = |container: &&PodContainer| !is_sidecar(container);
        let was_own = |name: &str| {
            old.0
                .init_containers
                .iter()
                .filter(ends)
                .any(|own| own.name == name)
        };
        pod.0
            .init_containers
            .retain(|container| !was_own(&container.name));
        pod.0
            .init_containers
            .extend(new.0.init_containers.iter().filter(ends).cloned());

        for container in new.containers() {
            for (bound, resource) in old.differences(container) {
                pod.set(
                    &container.name,
                    bound,
                    resource,
                    bound.of(&container.resources, resource),
                );
            }
        }
        pod
    }

    /// How it differs from the pod of its `template`, in a few words for each container.
    pub fn changes_from(&self, template: &Self) -> Vec<String> {
        let containers = self
            .containers()
            .filter(|it| template.differences(it).next().is_some());
        let mut changes: Vec<_> = containers
            .map(|PodContainer { name, .. }| match template.named(name) {
                Some(_) => format!("{name} has other requests or limits"),
                None => format!("{name} is injected"),
            })
            .collect();

        if self.0.resources != template.0.resources {
            changes.push("their pod-level resources differ".to_owned());
        }
        changes
    }

    /// The amounts in which a container differs from its namesake in this pod; all if there is none.
    fn differences(
        &self,
        other: &PodContainer,
    ) -> impl Iterator<Item = (ResourceBound, &'static str)> {
        let own = self.named(&other.name);
        let all = RESOURCES
            .into_iter()
            .flat_map(|it| [(Request, it), (Limit, it)]);

        all.filter(move |(bound, it)| {
            own.is_none_or(|own| bound.of(&own.resources, it) != bound.of(&other.resources, it))
        })
    }

    fn named(&self, name: &str) -> Option<&PodContainer> {
        self.containers().find(|it| it.name == name)
    }

    fn at_pod_level(&self, bound: ResourceBound, resource: &str) -> Option<i64> {
        bound.of(self.0.resources.as_ref()?, resource)
    }

    fn sum(&self, bound: ResourceBound, resource: &str, container: Option<&str>) -> Option<i64> {
        let meant = self
            .containers()
            .filter(|it| container.is_none_or(|name| it.name == name));
        let amounts = meant.map(|it| bound.of(&it.resources, resource));

        amounts.reduce(|sum, one| sum?.checked_add(one?))?
    }

    fn parts(&self, given: &BTreeMap<String, u32>) -> Vec<i64> {
        let requests: Vec<_> = self
            .containers()
            .map(|it| Request.of(&it.resources, "cpu"))
            .collect();

        // Containers without a request share what the others leave of the pod's.
        let whole = self.at_pod_level(Request, "cpu").unwrap_or(0);
        let rest = requests
            .iter()
            .flatten()
            .fold(whole, |rest, it| (rest - it).max(0));
        let sharers: i64 = requests.iter().map(|it| i64::from(it.is_none())).sum();

        let mut parts: Vec<i64> = if given.is_empty() {
            requests
                .iter()
                .map(|it| it.unwrap_or_else(|| rest / sharers))
                .collect()
        } else {
            let part = |it: &PodContainer| given.get(&it.name).copied().unwrap_or(0).into();
            self.containers().map(part).collect()
        };
        if parts.iter().all(|part| *part == 0) {
            parts.fill(1);
        }
        parts
    }
}

impl ResourceBound {
    /// A limit of zero is none.
    pub(super) fn of(self, resources: &PodResources, resource: &str) -> Option<i64> {
        let milli = |list: &ResourceList| list.get(resource).map(Quantity::milli_value);

        match self {
            Request => milli(&resources.requests).filter(|it| *it >= 0),
            Limit => milli(&resources.limits).filter(|it| *it > 0),
        }
    }

    fn set(self, resources: &mut PodResources, resource: &str, milli: Option<i64>) {
        let list = match self {
            Request => &mut resources.requests,
            Limit => &mut resources.limits,
        };

        list.remove(resource);
        list.extend(milli.map(|it| {
            (
                resource.to_owned(),
                Quantity::from_milli(it, Format::DecimalSI),
            )
        }));
    }
}

/// The containers of a pod, and then its native sidecars.
pub fn running_containers(spec: &PodSpec) -> impl Iterator<Item = &PodContainer> {
    let sidecars = spec.init_containers.iter().filter(|it| is_sidecar(it));
    spec.containers.iter().chain(sidecars)
}

fn is_sidecar(init_container: &PodContainer) -> bool {
    init_container.restart_policy.as_deref() == Some("Always")
}

/// An object without a namespace can be in any.
pub fn may_share_namespace(one: &Value, other: &Value) -> bool {
    let [one, other] = [one, other].map(object::namespace);
    one == other || one.is_empty() || other.is_empty()
}

fn lower(one: Option<i64>, other: Option<i64>) -> Option<i64> {
    one.into_iter().chain(other).min()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_injected_sidecar_stays_when_the_template_changes() {
        let template = |cpu| {
            let app = json!({"name": "app", "resources": {"limits": {"cpu": cpu}}});
            let setup = json!({"name": "setup", "resources": {"requests": {"cpu": "8"}}});
            AdmittedPod::of_spec(&json!({"containers": [app], "initContainers": [setup]}))
        };
        let mut pod = template("1");
        assert_eq!(pod.limit("cpu", None), Some(1000));

        pod.set("proxy", Request, "cpu", Some(250));
        assert_eq!(pod.limit("cpu", None), None);
        assert_eq!(pod.changes_from(&template("1")), ["proxy is injected"]);

        let pod = pod.after_edit(&template("1"), &template("500m"));
        assert_eq!(pod.request("cpu", None), Some(750));
        assert_eq!(pod.request("cpu", Some("app")), Some(500));
    }

    #[test]
    fn containers_without_resources_share_those_of_the_pod() {
        let proxy = json!({"name": "proxy", "resources": {"requests": {"cpu": "100m"}}});
        let whole = json!({"requests": {"cpu": "300m"}, "limits": {"cpu": "1"}});
        let pod = AdmittedPod::of_spec(
            &json!({"containers": [{"name": "app"}, proxy], "resources": whole}),
        );

        let shares = pod.shares(&BTreeMap::new());
        let shares: Vec<_> = shares.iter().map(|it| (it.part, it.cpu_limit)).collect();
        assert_eq!(shares, [(200, Some(666)), (100, Some(334))]);
    }
}
