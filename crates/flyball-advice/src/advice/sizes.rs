//! The sizes of a piece of advice: the CPU request, the memory request, the minimum and the maximum, and how they become a patch.

mod held;
mod result;
#[cfg(test)]
mod tests;

use flyball_api::json::items;
use flyball_manifest::change::entry;
use flyball_sim::figures::cost::{PodSize, Requested};
use flyball_sim::figures::usage::Usage;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

pub use self::held::{Held, Size};
pub use self::result::UNSEEN;
use crate::candidate::{Fields, MAXIMUM, MINIMUM};
use crate::case::kept::RESOURCES;

/// The result. A value that stays is `None`. All numbers compare today with the whole result, which includes the advice for the
/// autoscaler.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Sizes {
    /// The main container. No other changes.
    pub container: String,
    /// Its CPU request.
    pub request: Option<FromTo<String>>,
    /// Its memory request.
    pub memory: Option<FromTo<String>>,
    /// Its CPU limit, which is only ever raised.
    pub cpu_limit: Option<FromTo<String>>,
    /// `spec.minReplicas`.
    pub minimum: Option<FromTo<i32>>,
    /// `spec.maxReplicas`, if it follows a smaller CPU request.
    pub maximum: Option<FromTo<i32>>,
    /// A lower CPU target, if only that makes the smaller sizes safe.
    pub target: Option<LowerTarget>,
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
        !self.fields().is_empty() || !self.resources().is_empty()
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

    /// The new resources of the container, such as `requests.cpu` with `250m`.
    pub fn resources(&self) -> Vec<(&'static str, &str)> {
        let amounts = [&self.request, &self.memory, &self.cpu_limit];
        let all = RESOURCES.into_iter().zip(amounts);
        all.filter_map(|(path, it)| Some((path, &*it.as_ref()?.to)))
            .collect()
    }

    /// The manifest of a workload with these resources; `None` if its template lacks the container.
    pub fn resized(&self, workload: &Value) -> Option<Value> {
        let containers = &workload["spec"]["template"]["spec"]["containers"];
        let index = items(containers).position(|it| it["name"] == *self.container)?;

        let mut new = workload.clone();
        for (path, amount) in self.resources() {
            let path = format!("spec.template.spec.containers[{index}].resources.{path}");
            *entry(&mut new, &path)? = amount.into();
        }
        Some(new)
    }

    /// The strategic merge patch for the workload; `None` if its resources stay.
    pub fn workload_patch(&self) -> Option<Value> {
        let containers = json!([{"name": self.container}]);
        let unchanged = json!({"spec": {"template": {"spec": {"containers": containers}}}});

        self.resized(&unchanged).filter(|it| *it != unchanged)
    }
}
