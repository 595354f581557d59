//! The part of a sync that finds the options of an HPA, and reports those that have no effect. What they do is in `flyball-core`.

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::scale_down::ManagedScaleDown;
use flyball_api::options::{Annotated, SYNC_PERIOD, names};
use flyball_hpa::keda;
use serde_json::{Map, Value, json};

use super::Reconciler;
use super::preconditions::Outdated;
use crate::events::event::{Event, EventType};
use crate::events::reminders::invalid_options;
use crate::schedule::lanes;
use crate::sync::period_events;
use crate::sync::report::SyncReport;

/// The options that apply in one sync.
pub(super) struct EffectiveOptions {
    pub(super) values: Annotated,
    /// Whether the HPA's ScaledObject was never read. Then the HPA's own annotations are used.
    pub(super) is_unknown: bool,
    /// The HPA with the annotations that they were read from; `None` in a shadow.
    source: Option<Arc<HorizontalPodAutoscaler>>,
}

impl Reconciler {
    /// A shadow has no options, because it is compared with a controller that ignores them.
    pub(super) fn effective_options(&self, hpa: &Arc<HorizontalPodAutoscaler>) -> EffectiveOptions {
        let acts = self.actor.mode.acts();
        let scaled_objects = &self.cache.scaled_objects;
        // Ask this before reading the options: the ScaledObjects can arrive in between.
        let is_unknown = acts && scaled_objects.is_unknown(hpa);

        let source = acts.then(|| scaled_objects.with_options(hpa));
        let options = source.as_deref().map_or_default(Annotated::of);
        let mut options = ManagedScaleDown::refuse(
            options.at(self.clock.now_ms()),
            "it is for assist mode, and here Flyball is the only controller",
            "to scale down, remove the annotation, and set behavior.scaleDown.selectPolicy to Max",
        );
        if !self.marker.as_ref().is_some_and(|marker| marker.may_mark) {
            options = options.without_marks();
        }

        if let Some(owner) = scaled_objects.owner(hpa).filter(|_| acts) {
            let mut problems = owner.misplaced_options(&hpa.metadata);
            // A period on the HPA takes effect if the ScaledObject has none.
            problems.retain(|one| {
                one.annotation != SYNC_PERIOD || owner.options.contains_key(SYNC_PERIOD)
            });
            problems.extend(owner.bypassed_options(&options));
            options.problems.extend(problems);
        }

        EffectiveOptions {
            values: options,
            is_unknown,
            source,
        }
    }

    /// The options that apply if assist mode manages scale-down. That mode reports their problems.
    pub(super) fn managed_options(&self, hpa: &Arc<HorizontalPodAutoscaler>) -> EffectiveOptions {
        let source = self.cache.scaled_objects.with_options(hpa);

        let all = Annotated::of(&source).at(self.clock.now_ms());

        // A pause can't stop the scale-ups of the built-in controller, but it stops those of Flyball.
        let pause = all.pause;
        let mut values = all.beside_built_in();
        values.pause = pause;

        EffectiveOptions {
            values,
            is_unknown: false,
            source: Some(source),
        }
    }

    /// Sends the events about the annotations of an HPA that are due.
    pub(super) fn warn_about_options(
        &self,
        hpa: &HorizontalPodAutoscaler,
        options: &EffectiveOptions,
        report: &mut SyncReport,
    ) {
        let unread = keda::owner(hpa)
            .filter(|_| options.is_unknown)
            .map(|name| Event {
                event_type: EventType::Warning,
                reason: "FailedGetScaledObject".to_owned(),
                message: format!(
                    "the options of the ScaledObject {name} are unknown, because it can't be \
                     read; the autoscaler waits for it for at most a minute, and then uses its \
                     own annotations; check that the controller may list scaledobjects.keda.sh"
                ),
            });

        let period = options
            .source()
            .and_then(|source| period_events::of_synced(hpa, source, self.gates));

        let warnings = [invalid_options(&options.values.problems), unread, period];
        let warnings = warnings.into_iter().flatten().collect();
        for warning in self
            .reminders
            .due(&hpa.metadata, warnings, self.clock.now_ms())
        {
            self.actor.emit(hpa, warning, report);
        }
    }

    /// Waits for a ScaledObject that was never read, if there is time left for that. After a wait, the sync has to begin again.
    pub(super) async fn wait_for_options(
        &self,
        hpa: &HorizontalPodAutoscaler,
    ) -> Result<(), Outdated> {
        let scaled_objects = &self.cache.scaled_objects;
        if scaled_objects.time_left(&self.clock).is_zero() {
            return Ok(());
        }
        let read = scaled_objects.wait_for(hpa, &self.clock);
        lanes::without_seat(self.stop.run_until_cancelled(read)).await;
        Err(Outdated::default())
    }
}

impl EffectiveOptions {
    /// The HPA with the annotations that the options were read from; `None` in a shadow.
    pub(super) fn source(&self) -> Option<&HorizontalPodAutoscaler> {
        self.source.as_deref()
    }

    /// What a record keeps of an HPA.
    pub(super) fn recorded(&self, hpa: &HorizontalPodAutoscaler) -> Value {
        let mut metadata = json!({
            "namespace": hpa.metadata.namespace,
            "name": hpa.metadata.name,
            "generation": hpa.metadata.generation,
        });
        let all = self
            .source
            .iter()
            .flat_map(|source| &source.metadata.annotations);
        let options = all.filter(|(name, _)| names::OPTIONS.contains(&name.as_str()));
        let options: Map<_, _> = options
            .map(|(name, text)| (name.clone(), text.as_str().into()))
            .collect();
        if !options.is_empty() {
            metadata["annotations"] = options.into();
        }
        let mut recorded = json!({"metadata": metadata, "spec": hpa.spec, "status": hpa.status});
        // A twin has other rules than a native HPA in some profiles.
        if hpa.api_version == flyball_api::autoscaling::TWIN {
            recorded["apiVersion"] = hpa.api_version.as_str().into();
        }
        recorded
    }
}
