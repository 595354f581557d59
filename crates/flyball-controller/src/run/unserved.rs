//! Reports what HPAs ask for in vain: options on native HPAs if the controller scales only twins, and a managed scale-down.

use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::names::is_option;
use flyball_api::options::scale_down::{MANAGE_SCALE_DOWN, ManagedScaleDown, disables_scale_down};
use flyball_api::options::{Annotated, Problem};
use flyball_client::api_client::FIELD_MANAGER;
use flyball_hpa::kind::Kind;
use flyball_hpa::messages::period_events::ONLY_TWINS;

use super::{Loops, Parts};
use crate::cache::hpa_cache::key_of;
use crate::events::reminders::{Reminders, invalid_options};
use crate::sync::act::regarding;

/// Short, because `helm uninstall` stops the controller soon after it has handed the twins back.
const EVERY: Duration = Duration::from_secs(1);

impl Parts {
    pub(super) fn report_managed_scale_downs(&self, loops: &Loops) {
        let cache = self.handler.cache.clone();
        let gauge = self.handler.monitor.scale_downs.clone();

        loops.every(self.config.sync_period, move || {
            let mut hpas = cache.all(Kind::Native);
            hpas.retain(|hpa| disables_scale_down(&hpa.spec));
            hpas.retain(|hpa| asks_for_scale_down(&cache.scaled_objects.with_options(hpa)));

            gauge.publish(hpas.iter().map(|hpa| key_of(hpa)).collect());
        });
    }

    pub(super) fn report_unserved_options(&self, loops: &Loops) {
        let kinds = &self.config.kinds;
        let mode = self.config.mode;
        if !mode.acts() || kinds.contains(&Kind::Native) || !kinds.contains(&Kind::Twin) {
            return;
        }

        let cache = self.handler.cache.clone();
        let clock = self.clock.clone();
        let recorder = self.reconciler.actor.recorder.clone();
        let reminders = Reminders::default();
        loops.every(EVERY, move || {
            for hpa in cache.all(Kind::Native) {
                let hpa = cache.scaled_objects.with_options(&hpa);
                // Another instance of Flyball may scale the native kind.
                let writes = hpa
                    .metadata
                    .managed_fields
                    .iter()
                    .filter(|one| one.subresource == "status");
                let newest = writes.max_by_key(|one| one.time);
                let is_served = newest.is_some_and(|one| one.manager == FIELD_MANAGER);
                // Or one in assist mode may manage its scale-down.
                let is_served = is_served || ManagedScaleDown::of(&Annotated::of(&hpa)).is_some();
                let names = hpa.metadata.annotations.keys();
                let names = names.filter(|name| !is_served && is_option(name));
                let problems: Vec<_> = names.map(|name| problem(name)).collect();

                let warnings = invalid_options(&problems).into_iter().collect();
                for warning in reminders.due(&hpa.metadata, warnings, clock.now_ms()) {
                    recorder.record(&regarding(&hpa), warning);
                }
            }
        });
    }
}

/// A value that is not valid counts, too, because nothing scales down then.
fn asks_for_scale_down(hpa: &HorizontalPodAutoscaler) -> bool {
    let value = hpa.metadata.annotations.get(MANAGE_SCALE_DOWN);
    value.is_some_and(|text| !text.trim().eq_ignore_ascii_case("false"))
}

fn problem(annotation: &str) -> Problem {
    let advice = "make it a twin with `flyball adopt`, or remove the annotation";
    Problem::without_effect(annotation, ONLY_TWINS, advice)
}
