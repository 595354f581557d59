//! Why advice or a full search can't begin.

use flyball_api::InputError;
use flyball_scenario::scenario::BuildError;
use flyball_text::words::harmless;
use thiserror::Error;

/// Why an autoscaler can't be tuned.
#[derive(Debug, Error)]
pub enum TuneError {
    /// A scenario can't be run.
    #[error(transparent)]
    Build(#[from] BuildError),
    /// There are no scenarios.
    #[error("there is no scenario: give a file, or a folder with scenarios")]
    Nothing,
    /// The scenario has no autoscaler.
    #[error(
        "the scenario has no autoscaler: add hpa: with your HorizontalPodAutoscaler to a workload"
    )]
    NoAutoscaler,
    /// The scenario has no autoscaler with this name.
    #[error("there is no autoscaler {wanted}: the scenario has {}", .known.join(", "))]
    Autoscaler {
        /// The name that was given.
        wanted: String,
        /// The names of the autoscalers.
        known: Vec<String>,
    },
    /// No name was given, and the scenario doesn't have exactly one autoscaler.
    #[error("give the name of an autoscaler: the scenario has {}", .known.join(", "))]
    Unnamed {
        /// The names of the autoscalers.
        known: Vec<String>,
    },
    /// autoscaling/v1 does not have the fields that matter.
    #[error(
        "the autoscaler is autoscaling/v1, which has few settings to tune: convert it with `flyball convert --to v2`"
    )]
    FirstVersion,
    /// The autoscalers differ between the scenarios.
    #[error("the scenarios have different autoscalers: tune them one by one")]
    Unlike,
    /// No metric of the autoscaler has a load and a target.
    #[error(
        "no metric of the autoscaler has a load and a target, so overload can't be measured: add a load for one of them"
    )]
    Unmeasured,
    /// There is no point with this number.
    #[error("there is no alternative {number}: the last one is {last}")]
    Point {
        /// The requested number, from 1.
        number: usize,
        /// The highest number.
        last: usize,
    },
    /// The points were found for another scenario.
    #[error("the result of the search is from another scenario, or from a search with other flags")]
    OtherPoints,
}

/// Why a case can't be built.
#[derive(Debug, Error)]
pub enum CaseError {
    /// The autoscaler can't be tuned.
    #[error(transparent)]
    Tune(#[from] TuneError),
    /// The given capacity does not fit the workload.
    #[error(transparent)]
    Capacity(#[from] InputError),
    /// A container lacks the request that a utilization target needs.
    #[error("container {} has no {resource} request, so the utilization can't be computed: add the request to the manifest, also if the cluster would add a default", harmless(.container))]
    MissingRequest {
        /// The name of the container.
        container: String,
        /// `cpu` or `memory`.
        resource: String,
    },
}
