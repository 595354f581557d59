//! What is known about the loads of a scenario besides their values. The CLI and the web UI both take it from here, so that the same
//! files get the same advice.

use std::sync::Arc;

use flyball_manifest::objects::Object;
use flyball_scenario::scenario::fit::RecordingFit;
use flyball_scenario::scenario::load_argument::Wish;
use flyball_scenario::scenario::load_argument::doubts::UnitDoubt;
use flyball_scenario::scenario::measured_cpu::MeasuredCpu;
use flyball_scenario::scenario::read::Document;
use flyball_scenario::scenario::recorded::main_recorded_pods;
use flyball_sim::figures::measured_cpu::was_at_limit;
use flyball_sim::figures::yardstick::Yardstick;
use flyball_sim::recorded_pods::RecordedPods;
use flyball_sim::world::World;

use crate::Start;

/// By default, the loads are assumed, and nothing is known.
#[derive(Clone, Debug, Default)]
pub struct LoadFacts {
    /// The time of second 0 in milliseconds since 1970, if their files have dates.
    pub start_ms: Option<i64>,
    /// `None` unless the CPU load is the measured usage of pods.
    pub measured_cpu: Option<MeasuredCpu>,
    /// Whether a warning has said that a load may be in another unit.
    pub unit_doubt: Option<UnitDoubt>,
    /// Why the recorded replicas speak against the simulation.
    pub contradiction: Option<String>,
    /// What decides the replicas at second 0.
    pub start: Start,
    /// What the files show about the pods. If CPU was measured, it is from that file.
    pub pods: Option<Arc<RecordedPods>>,
    /// Whether a factor has changed the values.
    is_multiplied: bool,
    /// Whether the recorded pods were at their CPU limit; `None` if the simulation itself shows that.
    was_at_limit: Option<bool>,
}

impl LoadFacts {
    /// Those of manifests with these loads. A scenario has no `objects`.
    pub fn of(objects: &[Object], wishes: &[Wish], is_multiplied: bool) -> Self {
        Self {
            start_ms: wishes.iter().find_map(Wish::start_ms),
            measured_cpu: MeasuredCpu::of(objects, wishes, is_multiplied),
            start: if objects.is_empty() {
                Start::Fixed
            } else {
                Start::of_manifests(wishes)
            },
            pods: main_recorded_pods(wishes),
            is_multiplied,
            ..Self::default()
        }
    }

    /// Compares the recorded pods with the simulation of `document`, and returns how well they match. If the user has changed
    /// settings, `unchanged` is the scenario without that, because the recording didn't have them.
    pub fn compare(
        &mut self,
        document: &Document,
        unchanged: Option<&Document>,
    ) -> Option<RecordingFit> {
        let pods = self.pods.as_deref();
        let is_recording = self.measured_cpu == Some(MeasuredCpu::Recording);
        if is_recording && (pods.is_some() || unchanged.is_some()) {
            let recorded = world(unchanged.unwrap_or(document));
            self.was_at_limit = recorded.map(|it| was_at_limit(&it, 0, pods));
        }

        // A change can correct an assumption, or try what was never recorded. So a contradiction only counts if it is there with and
        // without it.
        let fit_of = |document| RecordingFit::of(pods?, &world(document)?);
        let fit = fit_of(document)?;
        let before = unchanged.and_then(fit_of).unwrap_or(fit);
        self.contradiction = before.contradiction().and_then(|_| fit.contradiction());
        Some(fit)
    }

    /// Tells a yardstick about them.
    pub fn apply_to(&self, yardstick: &mut Yardstick) {
        if let Some(measured) = self.measured_cpu {
            measured.apply_to(yardstick);
        }
        yardstick.is_multiplied = self.is_multiplied;
        yardstick.was_at_limit = self.was_at_limit;
    }
}

/// `None` unless it has exactly one autoscaler. The caller reports an invalid scenario.
fn world(document: &Document) -> Option<World> {
    let world = document.scenario().ok()?.world().ok()?;
    (world.autoscalers.len() == 1).then_some(world)
}
