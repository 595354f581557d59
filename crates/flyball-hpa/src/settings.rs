//! The settings of a controller as decisions read them, with the defaults of kube-controller-manager.
//!
//! Flags, scenarios and the linter's configuration each have their own spelling. They all start from
//! [`Controller::default`], and must not have default values of their own.

use flyball_api::gates::{Gate, Gates};
use flyball_core::policy::{self, Settings};
use flyball_core::release::Release;
use flyball_core::time::Span;

/// The settings of the controller.
#[derive(Clone, Debug)]
pub struct Controller {
    /// What a decision reads.
    pub settings: Settings,
    /// Time between two syncs of an autoscaler that has no period of its own.
    pub sync_period: Span,
}

impl Default for Controller {
    fn default() -> Self {
        Self {
            settings: Settings::default(),
            sync_period: Span::seconds(15),
        }
    }
}

/// Those of the feature gates that a decision reads, and their release.
pub fn gates(all: Gates) -> policy::Gates {
    let pairs = [
        (Gate::ScaleToZero, policy::Gate::ScaleToZero),
        (
            Gate::ConfigurableTolerance,
            policy::Gate::ConfigurableTolerance,
        ),
        (Gate::Generation, policy::Gate::Generation),
        (Gate::PodLevelResources, policy::Gate::PodLevelResources),
    ];
    let off = pairs.iter().filter(|(gate, _)| !all.enabled(*gate));
    let gates = off.fold(policy::Gates::default(), |gates, (_, gate)| {
        gates.without(*gate)
    });
    let release = all.release().map(Release::nearest);
    release.map_or(gates, |release| gates.in_release(release))
}
