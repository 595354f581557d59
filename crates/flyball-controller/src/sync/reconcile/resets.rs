//! Finds out whether another client has reset a write of the replica count, and warns. `WriteRecord` has the rules.
//!
//! The best evidence is the target with its field managers. If that can't be read, there are only its scale and the status that the
//! built-in controller writes.

use std::sync::Arc;

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerStatus};
use flyball_api::options::Annotated;
use flyball_api::options::names::is_for_flyball;
use flyball_api::options::scale_down::disables_scale_down;
use flyball_core::policy::Policy;
use flyball_core::time::{Instant, Span};
use flyball_hpa::kind::Kind;
use flyball_hpa::lower;
use flyball_hpa::write_record::ScaleWrite;
use flyball_hpa::writer::Writer;

use super::Reconciler;
use crate::cache::hpa_cache::key_of;
use crate::events::event::Event;
use crate::key::ObjectKey;
use crate::scale::write_records::{TargetWrites, WriteRecords};
use crate::scale::writers::{TargetWatch, WrittenCount};
use crate::sync::act::regarding;

/// `lastScaleTime` has whole seconds, and comes from another clock.
const TIME_ERROR: Span = Span::seconds(2);

impl Reconciler {
    pub(crate) fn writes(&self) -> &WriteRecords {
        &self.actor.scales.writes
    }

    /// Records a write of assist mode, and watches what follows.
    pub(crate) fn follow_write(&self, hpa: &HorizontalPodAutoscaler, write: ScaleWrite) {
        let watch = self.actor.scales.watch_target(hpa, &self.clock, &self.stop);
        self.writes().wrote(&key_of(hpa), write, Some(watch));
    }

    /// Brings the record of an autoscaler up to date. `replicas` is the count that was just read, if any.
    ///
    /// This must come before the next write, which would replace the field manager.
    pub(crate) async fn check_for_reset(&self, key: &ObjectKey, replicas: Option<i32>) {
        if self.writes().needs_check(key, replicas)
            && let Some(hpa) = self.cache.get(key)
        {
            let check = ResetCheck {
                reconciler: self,
                key,
                policy: lower::policy(&hpa, &self.settings),
                hpa: self.cache.scaled_objects.with_options(&hpa),
                now: self.now(),
            };
            Box::pin(check.run(replicas)).await;
        }
    }
}

struct ResetCheck<'a> {
    reconciler: &'a Reconciler,
    key: &'a ObjectKey,
    hpa: Arc<HorizontalPodAutoscaler>,
    policy: Policy,
    now: Instant,
}

impl ResetCheck<'_> {
    async fn run(self, replicas: Option<i32>) {
        let Some(write) = self.with(|writes| writes.record.recent_write(&self.policy, self.now))
        else {
            return self.stop_following();
        };

        let changes = self.with(|writes| writes.watch.as_mut().map(TargetWatch::take_changes));
        for count in changes.iter().flatten() {
            self.saw_with_manager(count, write);
        }

        if self.is_watch_open() == Some(false)
            && let Some(replicas) = overwritten_reset(&self.hpa, write)
        {
            self.saw(replicas, Writer::Unknown, None);
        }

        let Some(replicas) = replicas else { return };
        if !self.with(|writes| writes.record.may_be_reset(replicas, &self.policy, self.now)) {
            return self.saw(replicas, Writer::Unknown, None);
        }

        // After a single manual change, an HPA without options has the same requests and events as in Kubernetes.
        let was_undone = self.with(|writes| std::mem::replace(&mut writes.was_undone, true));
        if was_undone || self.has_options() {
            self.find_writer(write).await;
        } else {
            self.stop_following();
        }
    }

    /// Reads the replica count again, because it may have come from a watch that doesn't show `write` yet.
    async fn find_writer(&self, write: ScaleWrite) {
        let Reconciler {
            gatherer,
            cache,
            clock,
            ..
        } = self.reconciler;
        if let Some(count) = gatherer.scales.written_count(&self.hpa, clock).await {
            return self.saw_with_manager(&count, write);
        }

        // An open watch will soon name the writer.
        if self.is_watch_open() == Some(true) {
            return;
        }
        let Ok(found) = gatherer.scale(&self.hpa).await else {
            return;
        };

        let replicas = found.scale.spec.replicas;
        let assisted = cache
            .get(self.key)
            .filter(|_| self.is_watch_open().is_some());
        let writer = assisted.map_or(Writer::Unknown, |hpa| {
            likely_writer(&hpa.status, write, replicas)
        });
        self.saw(replicas, writer, None);
    }

    fn saw_with_manager(&self, count: &WrittenCount, write: ScaleWrite) {
        // If no manifest has ever had the replica count, the API server records no manager for a write of the scale. A tool that
        // resets the count would own it.
        let is_assisted = self.is_watch_open().is_some();
        let writer = match Writer::of_entry(&count.entry, &self.hpa.metadata) {
            Writer::Unknown if is_assisted && count.replicas > write.to => Writer::BuiltIn,
            Writer::Unknown if is_assisted => {
                likely_writer(&self.hpa.status, write, count.replicas)
            }
            writer => writer,
        };

        self.saw(count.replicas, writer, count.entry["manager"].as_str());
    }

    fn saw(&self, replicas: i32, writer: Writer, manager: Option<&str>) {
        // During a pause, the user is meant to set the replica count. Argo CD knows of no pause.
        if writer != Writer::ArgoCd && self.is_paused() {
            return self.with(|writes| writes.record.saw_intended(replicas));
        }
        if !self.with(|writes| writes.record.saw(replicas, writer, &self.policy, self.now)) {
            return;
        }

        // It is about an earlier sync, so it is no part of this one's report.
        let warnings = vec![warning(writer, manager)];
        let reminders = &self.reconciler.writes().reminders;
        for warning in reminders.due(&self.hpa.metadata, warnings, self.now.0) {
            self.reconciler
                .actor
                .recorder
                .record(&regarding(&self.hpa), warning);
        }
    }

    fn stop_following(&self) {
        self.with(|writes| {
            writes.record.forget_write();
            writes.watch = None;
        });
    }

    fn is_paused(&self) -> bool {
        let by_keda = self.reconciler.cache.scaled_objects.pauses(&self.hpa);

        Annotated::of(&self.hpa).at(self.now.0).pause.is_some()
            || by_keda.is_some_and(|pauses| pauses.up() && pauses.down())
    }

    fn has_options(&self) -> bool {
        let mut names = self.hpa.metadata.annotations.keys();
        self.key.kind == Kind::Twin || names.any(|name| is_for_flyball(name))
    }

    /// `None` unless the write was one of assist mode.
    fn is_watch_open(&self) -> Option<bool> {
        self.with(|writes| writes.watch.as_ref().map(TargetWatch::is_open))
    }

    fn with<T: Default>(&self, action: impl FnOnce(&mut TargetWrites) -> T) -> T {
        self.reconciler.writes().with(self.key, action)
    }
}

/// The count from which the built-in controller has scaled up after `write`, if neither controller can have set it.
fn overwritten_reset(hpa: &HorizontalPodAutoscaler, write: ScaleWrite) -> Option<i32> {
    // A sync that began just before a scale-up of Flyball has read a lower count, too.
    let since = if write.to > write.from {
        write.at.plus(TIME_ERROR)
    } else {
        write.at.minus(TIME_ERROR)
    };

    let found = hpa.status.current_replicas;
    let is_reset =
        disables_scale_down(&hpa.spec) && found < write.to && has_scaled_since(&hpa.status, since);
    is_reset.then_some(found)
}

/// Who has set `replicas` after `write`, as far as the status of the built-in controller shows.
fn likely_writer(
    status: &HorizontalPodAutoscalerStatus,
    write: ScaleWrite,
    replicas: i32,
) -> Writer {
    let is_in_status =
        status.desired_replicas == replicas && has_scaled_since(status, write.at.minus(TIME_ERROR));
    // A status can be late or lost. A tool that resets each scale-down returns to the same count each time.
    let is_new_scale_up = replicas > write.to && replicas != write.from;

    if is_in_status || is_new_scale_up {
        Writer::BuiltIn
    } else {
        Writer::Unknown
    }
}

fn has_scaled_since(status: &HorizontalPodAutoscalerStatus, since: Instant) -> bool {
    status
        .last_scale_time
        .is_some_and(|time| time.millis() >= since.0)
}

/// It has no numbers, so that repetitions count as one event.
fn warning(writer: Writer, manager: Option<&str>) -> Event {
    let who = match (manager, writer) {
        (Some(name), _) => format!("the field manager {name}"),
        (None, Writer::BuiltIn) => "the built-in controller".to_owned(),
        (None, _) => "an unknown field manager".to_owned(),
    };
    let remedy = writer.remedy();

    Event::warning(
        "ScaleUndone",
        format!("{who} has undone Flyball's change of the replica count; {remedy}"),
    )
}
