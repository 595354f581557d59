//! What a load file shows about the pods that it was recorded on.

use flyball_sim::engine::figures::measured_cpu::was_at_limit;
use flyball_sim::engine::world::World;
use flyball_sim::scenario::fit::RecordingFit;
use flyball_sim::scenario::measured_cpu::MeasuredCpu;

use super::Source;

/// Whether they were at their CPU limit; `None` if the simulation itself shows that. The `source` must be that without `--set`, because
/// the recording didn't have those settings.
pub(super) fn reached_limit(source: &Source, has_changes: bool) -> Option<bool> {
    let export = &source.export;
    let pods = export.pods.as_deref();

    let is_needed =
        export.measured_cpu == Some(MeasuredCpu::Recording) && (pods.is_some() || has_changes);
    let world = is_needed.then(|| world(source))??;
    Some(was_at_limit(&world, 0, pods))
}

/// How well the simulation matches the recorded replicas.
pub(super) fn fit(source: &Source) -> Option<RecordingFit> {
    RecordingFit::of(source.export.pods.as_ref()?, &world(source)?)
}

/// `--set` can correct an assumption, or try what was never recorded. So a contradiction only counts if it is there with and without it.
pub(super) fn contradiction(fit: RecordingFit, before_set: Option<RecordingFit>) -> Option<String> {
    before_set.unwrap_or(fit).contradiction()?;
    fit.contradiction()
}

/// `None` unless it has exactly one autoscaler. The command reports an invalid scenario later.
fn world(source: &Source) -> Option<World> {
    let world = source.document.scenario().ok()?.world().ok()?;
    (world.autoscalers.len() == 1).then_some(world)
}
