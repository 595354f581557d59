//! One result for a service: its CPU request, its memory request, its minimum and its maximum. They spend the same reserve, so they are
//! judged together, and with the advice for the autoscaler.
//!
//! ```text
//! objects ──► Service ──► search ──► Sizes
//! record  ──┘ what holds  candidates, each replayed in a `week`
//! ```
//!
//! `service` has what the objects forbid, `memory`, `spread` and `start` what the record does, and `policies` the LimitRanges and quotas. `review`
//! applies the same rules to a change of the user's. `docs/benchmarks.md` has the results of later weeks.

mod larger;
pub mod memory;
mod pods;
mod policies;
pub mod record;
pub mod review;
mod search;
pub mod service;
pub mod spread;
pub mod start;
#[cfg(test)]
mod tests;
mod week;
mod words;

use flyball_api::json::items;
use flyball_manifest::change::entry;
use flyball_sim::figures::cost::{PodSize, Requested};
use flyball_sim::figures::usage::Usage;
use flyball_sim::world::World;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use self::search::Search;
use self::service::Service;
use super::kept::contains;
use super::minimum::could_suggest;
use super::verdict::Verdict;
use super::{Alternative, Fields, MAXIMUM, MINIMUM, Study};

pub use self::words::UNSEEN;

/// The path of `--keep` that holds both requests and the limit.
pub const ALL_RESOURCES: &str = "resources";

/// The paths of the main container's resources that a result can change.
const RESOURCES: [&str; 3] = [CPU_REQUEST, MEMORY_REQUEST, CPU_LIMIT];
const CPU_REQUEST: &str = "requests.cpu";
const MEMORY_REQUEST: &str = "requests.memory";
const CPU_LIMIT: &str = "limits.cpu";

/// The result. A value that stays is `None`. All figures compare today with the whole result, which includes the advice for the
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
    #[serde(skip)]
    values: Values,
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

/// One of the four values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "`words` says what they are")]
pub enum Size {
    Request,
    Memory,
    Minimum,
    Maximum,
}

/// A value that stays.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Held {
    /// Which one.
    pub value: Size,
    /// The rule that holds it.
    pub rule: Hold,
    /// The same with this service's figures, as a clause.
    pub why: String,
    /// The hours of today's pods that half of it could save at most.
    pub withheld_hours: f64,
}

/// The rules that can hold a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "`words` says what they are")]
pub enum Hold {
    Kept,
    Unread,
    ShortRecord,
    RecentChange,
    CpuLimit,
    Metric,
    SetByOthers,
    Guaranteed,
    ReadByProgram,
    Jvm,
    StatefulSet,
    LimitRange,
    Quota,
    Availability,
    Start,
    WarmUp,
    IdleUsage,
    UnevenLoad,
    Overload,
    TwiceTheLoad,
    MorePods,
    MemoryGrows,
    OomKill,
    MemoryPerPod,
    MemoryTarget,
    /// The value is as low as it may be, or a lower one saves too little.
    NothingToSave,
}

/// A rule, and what it has found, as a clause.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Reason {
    rule: Hold,
    why: String,
}

impl Hold {
    fn because(self, why: impl Into<String>) -> Reason {
        Reason {
            rule: self,
            why: why.into(),
        }
    }

    /// An error if it `applies`.
    fn refuse_if(self, applies: bool, why: impl FnOnce() -> String) -> Result<(), Reason> {
        if applies {
            Err(self.because(why()))
        } else {
            Ok(())
        }
    }
}

/// One choice of the values. CPU is in thousandths of a core, and memory in bytes; 0 is no request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Values {
    cpu: i64,
    memory: i64,
    cpu_limit: Option<i64>,
    minimum: i32,
    maximum: i32,
}

impl Study {
    /// Sets [`Verdict::sizes`], unless too little is known to judge any value. A cheaper target or window leaves the advice if it breaks
    /// the same rules, or if other sizes save more with the reserve that it needs.
    pub fn size(&self, verdict: &mut Verdict, service: &Service) {
        let Some(search) = Search::new(self, service) else {
            return;
        };
        let found = search.run(&verdict.set, verdict.selected.is_some());

        if let Some(why) = &found.withdrawn {
            self.withdraw(verdict, found.advice(), why);
        }

        let sizes = search.result(&found, verdict);
        [verdict.request, verdict.minimum] = sizes.parts();
        verdict.sizes = Some(sizes);

        // These rules replace the trade-off with half the minimum.
        if search.has_usage {
            let lowers_minimum = |it: &mut Alternative| could_suggest(self, &it.set);
            verdict.alternative.take_if(lowers_minimum);
        }
    }
}

impl Service {
    /// Gives the pods of the first autoscaler the requests of a result.
    pub fn resize(&self, world: &mut World, sizes: &Sizes) {
        pods::resize(world, 0, &self.container, self.values(0, 0), sizes.values);
    }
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

    /// The CPU request and the minimum as the JSON keys `request` and `minimum` have them, each with the figures of the whole result.
    pub fn parts(&self) -> [Option<Value>; 2] {
        let with_figures = |mut part: Value| {
            part["before"] = json!(self.before);
            part["after"] = json!(self.after);
            part["overload_seconds"] = self.overload_seconds.into();
            part["gain"] = self.gain.clone().into();
            part["notes"] = [&self.notes[..], &self.checks].concat().into();
            part
        };

        let request = self.request.as_ref();
        let request =
            request.map(|it| json!({"container": self.container, "from": it.from, "to": it.to}));
        [request, self.minimum.map(|it| json!(it))].map(|part| part.map(with_figures))
    }
}

/// Whether a path of `--keep` holds a request or the limit, as `requests.cpu`, `resources.requests` and `resources` do.
pub fn keeps_a_resource(path: &str) -> bool {
    RESOURCES.iter().any(|it| keeps_resource(path, it))
}

fn keeps_resource(path: &str, resource: &str) -> bool {
    contains(path, resource) || contains(path, &format!("{ALL_RESOURCES}.{resource}"))
}
