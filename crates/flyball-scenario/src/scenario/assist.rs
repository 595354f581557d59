//! A scenario whose autoscalers are those of the built-in controller, with
//! `flyball controller --assist` alongside it.

use flyball_api::autoscaling;
use flyball_api::options::{Annotated, Options, PREFIX, SYNC_PERIOD};
use flyball_core::time::Span;
use flyball_hpa::assist::{Limit, Way};
use flyball_sim::assist::{is_left_to_its_controller, left_out};
use flyball_sim::scale_down::is_managed;
use flyball_sim::setup::Setup;
use flyball_sim::world::Autoscaler;
use serde_json::Value;

use super::Scenario;
use super::build::BuildError;

impl Scenario {
    /// Leaves the autoscalers to the built-in controller, which Flyball assists in this way. Returns a sentence for each autoscaler that
    /// gains nothing or little by that, and for each option that is left out.
    ///
    /// # Errors
    /// The scenario has no world.
    pub fn assist(&mut self, way: Way) -> Result<Vec<String>, BuildError> {
        let notes = self
            .world()?
            .autoscalers
            .iter()
            .flat_map(|one| notes(one, way))
            .collect();

        let setup = Setup {
            assist: Some(way),
            ..Setup::default()
        };
        for workload in self.workloads.iter_mut().filter(|one| !one.hpa.is_null()) {
            setup.add_to(&mut workload.hpa);

            let keeps_options =
                autoscaling::stored(&workload.hpa).is_ok_and(|hpa| is_managed(&hpa));
            if !keeps_options
                && let Some(Value::Object(annotations)) =
                    workload.hpa.pointer_mut("/metadata/annotations")
            {
                annotations.retain(|name, _| name == SYNC_PERIOD || !name.starts_with(PREFIX));
            }
        }
        Ok(notes)
    }
}

fn notes(autoscaler: &Autoscaler, way: Way) -> Vec<String> {
    let has_period = Options::of(&autoscaler.hpa).sync_period_seconds.is_some();

    // Such an autoscaler uses assist mode only to scale down.
    if autoscaler.has_managed_scale_down() && !has_period {
        return Vec::new();
    }

    let limit = left_out(autoscaler, way).or_else(|| limit_of_metrics(autoscaler));
    let limit = if is_left_to_its_controller(autoscaler) {
        Some(format!(
            "assist mode leaves an HPA with spec.syncPeriodSeconds to its controller; use the annotation {SYNC_PERIOD} instead"
        ))
    } else if has_period {
        limit.map(|limit| format!("{limit}; {}", limit.advice()))
    } else if limit_of_metrics(autoscaler) == Some(Limit::ResourcesAlone) {
        Some(format!(
            "it has no sync period of its own, and would gain little from one with only CPU and memory; {}",
            Limit::ResourcesAlone.advice()
        ))
    } else {
        Some(format!(
            "it has no sync period of its own, so assist mode leaves it alone; add the annotation {SYNC_PERIOD}=3"
        ))
    };

    let problems = Annotated::of(&autoscaler.hpa).beside_built_in().problems;
    let all = limit
        .into_iter()
        .chain(problems.iter().map(ToString::to_string));
    let name = &autoscaler.hpa.metadata.name;
    all.map(|note| format!("{name}: {note}")).collect()
}

/// Why reading the metrics more often gains nothing.
fn limit_of_metrics(autoscaler: &Autoscaler) -> Option<Limit> {
    let plan = autoscaler.keda.as_deref();
    let needs_cache = plan.is_some_and(|plan| plan.needs_cache);
    let cached = plan
        .map(|plan| &plan.operator)
        .filter(|operator| operator.triggers.iter().all(|one| one.is_cached));
    let period = Span::seconds(autoscaler.period.into());

    match Limit::of_metrics(&autoscaler.policy, period, cached.map(|one| one.polling)) {
        Some(Limit::Cached(polling)) if needs_cache => Some(Limit::CachedLag(polling)),
        limit => limit,
    }
}
