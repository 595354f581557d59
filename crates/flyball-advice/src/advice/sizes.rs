//! The sizes of a piece of advice: the requests and limits of each container, the minimum and the maximum, and how they become a patch.

mod container;
mod held;
mod result;
#[cfg(test)]
mod tests;
mod too_small;

use std::collections::BTreeMap;

use flyball_api::json::items;
use flyball_manifest::change::entry;
use flyball_sim::figures::cost::{PodSize, Requested};
use flyball_sim::figures::usage::Usage;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

pub use self::container::ContainerSizes;
pub use self::held::{Held, Size};
pub use self::result::UNSEEN;
pub use self::too_small::{Action, TooSmall};
use crate::candidate::{Fields, MAXIMUM, MINIMUM};

/// The result. A value that stays is `None`. All numbers compare today with the whole result, which includes the advice for the
/// autoscaler.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Sizes {
    /// The main container.
    #[serde(flatten)]
    pub main: ContainerSizes,
    /// The other containers of the template.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sidecars: Vec<ContainerSizes>,
    /// `spec.minReplicas`.
    pub minimum: Option<FromTo<i32>>,
    /// `spec.maxReplicas`, if it follows a smaller CPU request.
    pub maximum: Option<FromTo<i32>>,
    /// A lower CPU target, if only that makes the smaller sizes safe.
    pub target: Option<LowerTarget>,
    /// What is too small today.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub too_small: Vec<TooSmall>,
    /// Why values stay.
    pub held: Vec<Held>,
    /// What today's pods reserve.
    pub before: Requested,
    /// The same with the result.
    pub after: Requested,
    /// The cost of a month, if the user has given a price.
    pub monthly: Option<FromTo<f64>>,
    /// The overload with the result.
    pub overload_seconds: i64,
    /// How the results differ, such as `40% less cost`.
    pub gain: String,
    /// The result in sentences; none if nothing changes.
    pub notes: Vec<String>,
    /// What was not checked, and what the user should look at. Many services have the same sentences.
    pub checks: Vec<String>,
    /// What the user has to change by hand, in a few words.
    pub by_hand: Option<String>,
    /// The requests of a pod with the result.
    #[serde(skip)]
    pub pod: PodSize,
    /// What all pods together request more, on average, because something was too small.
    #[serde(skip)]
    pub raised: PodSize,
    /// The run with the result.
    #[serde(skip)]
    pub usage: Usage,
}

/// Today's value and the new one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[expect(missing_docs, reason = "the names of the fields say all")]
pub struct FromTo<T> {
    pub from: T,
    pub to: T,
}

/// A CPU target in percent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LowerTarget {
    /// Its path in an HPA.
    pub field: String,
    /// Today's.
    pub from: i32,
    /// The new one.
    pub to: i32,
}

impl Sizes {
    /// Whether any value changes.
    pub fn is_change(&self) -> bool {
        !self.fields().is_empty() || self.changes_pods()
    }

    /// The new bounds and target of the autoscaler. They replace those of the advice.
    pub fn fields(&self) -> Fields {
        let bounds = [(MINIMUM, self.minimum), (MAXIMUM, self.maximum)].into_iter();
        bounds
            .filter_map(|(field, it)| Some((field.to_owned(), it?.to.into())))
            .chain(
                self.target
                    .iter()
                    .map(|it| (it.field.clone(), it.to.into())),
            )
            .collect()
    }

    /// Whether any request or limit changes, so that the pods restart.
    pub fn changes_pods(&self) -> bool {
        self.resized_containers().next().is_some()
    }

    /// Whether the result costs less than today's settings.
    pub fn is_saving(&self) -> bool {
        self.is_change() && self.after.weighted_pod_hours < self.before.weighted_pod_hours
    }

    /// The containers that change.
    pub fn resized_containers(&self) -> impl Iterator<Item = &ContainerSizes> {
        let all = [&self.main].into_iter().chain(&self.sidecars);
        all.filter(|container| container.changes().next().is_some())
    }

    /// The path of each new amount in the manifest of a workload; `None` if its template lacks a container.
    pub fn resources_in(&self, workload: &Value) -> Option<Vec<(String, &str)>> {
        let mut all = Vec::new();
        for container in self.resized_containers() {
            let list = container.list();
            let index = items(&workload["spec"]["template"]["spec"][list])
                .position(|own| own["name"] == *container.container)?;
            let path = format!("spec.template.spec.{list}[{index}].resources");
            all.extend(
                container
                    .changes()
                    .map(|(resource, amount)| (format!("{path}.{}", resource.path()), &*amount.to)),
            );
        }
        Some(all)
    }

    /// The manifest of a workload with these resources; `None` if its template lacks a container.
    pub fn resized(&self, workload: &Value) -> Option<Value> {
        let mut new = workload.clone();
        for (path, amount) in self.resources_in(workload)? {
            *entry(&mut new, &path)? = amount.into();
        }
        Some(new)
    }

    /// The strategic merge patch for the workload; `None` if its resources stay.
    pub fn workload_patch(&self) -> Option<Value> {
        let mut lists = BTreeMap::<_, Vec<_>>::new();
        for container in self.resized_containers() {
            lists
                .entry(container.list())
                .or_default()
                .push(json!({"name": container.container}));
        }
        self.resized(&json!({"spec": {"template": {"spec": lists}}}))
            .filter(|_| self.changes_pods())
    }
}

fn changed<T: PartialEq>(from: T, to: T) -> Option<FromTo<T>> {
    (from != to).then_some(FromTo { from, to })
}
