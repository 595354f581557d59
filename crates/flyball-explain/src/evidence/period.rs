//! Which sync period is in force for an autoscaler, and whether that is known. All commands ask [`SyncPeriod::of`].
//!
//! The field manager of the status shows which controller syncs it. Only Flyball's events show its mode and its feature gate.

pub mod unused;

use std::fmt;

use flyball_api::autoscaling::TWIN;
use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, KIND};
use flyball_api::options::{Options, SYNC_PERIOD};
use flyball_core::time::{Instant, Span};
use flyball_hpa::assist::scale_down::SCALE_DOWN_MANAGED;
use flyball_hpa::assist::{ASSISTED, Limit};
use flyball_hpa::keda::period::{
    has_copied_period, has_period_only_on_hpa, period_source, shows_period_writer,
};
use flyball_hpa::keda::{self, Owner};
use flyball_hpa::messages::period_events::{PERIOD_APPLIED, PERIOD_GATE_IS_OFF, PERIOD_IGNORED};
use flyball_hpa::settings::Controller;
use flyball_hpa::shown::status_manager;
use flyball_hpa::writer::Writer;
use serde::Deserialize as _;
use serde_json::Value;

use crate::evidence::assist::{Assisted, is_about_assist, reports_no_wake};
use crate::input::bundle::Bundle;
use crate::input::edit::last_status_write;
use crate::input::rescales::last_seen;
use crate::input::situation::{Situation, own_period};
use crate::words::span;

/// The periods of one autoscaler. It prints as a fact.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SyncPeriod {
    /// That of the controller's flag.
    pub(crate) global: Span,
    /// That of the field or the annotation; the global one if it has neither.
    pub(crate) requested: Span,
    pub(crate) effect: Effect,
    pub(crate) setting: Setting,
}

/// Where a period is requested.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Setting {
    Field,
    Annotation,
    /// The annotation of a KEDA HPA whose ScaledObject has none.
    KedaHpa,
    /// The same, if it is KEDA's copy of a period that was removed.
    StaleCopy,
    /// Nothing shows which of those two it is.
    KedaHpaOrStaleCopy,
}

impl Setting {
    fn of(stored: &HorizontalPodAutoscaler, with_options: &HorizontalPodAutoscaler) -> Self {
        let is_requested = with_options.metadata.annotations.contains_key(SYNC_PERIOD);

        if stored.spec.sync_period_seconds.is_some() {
            Self::Field
        } else if !is_requested && has_copied_period(&stored.metadata) {
            Self::StaleCopy
        } else if !has_period_only_on_hpa(stored, with_options) {
            Self::Annotation
        } else if shows_period_writer(&stored.metadata) {
            Self::KedaHpa
        } else {
            Self::KedaHpaOrStaleCopy
        }
    }
}

/// What becomes of the requested period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    /// There is none.
    Unset,
    /// Its controller uses it.
    Applied,
    /// Nothing shows whether its controller uses it.
    Assumed,
    /// Flyball syncs the HPA, and has reported that its feature gate is off.
    GateOff,
    /// The built-in controller syncs the HPA, and an event shows that assist mode uses the period.
    Assisted,
    /// The same without such an event.
    MaybeAssisted,
    /// The built-in controller syncs the HPA, and assist mode can't use the period.
    NotAssisted,
}

impl SyncPeriod {
    /// `hpa` is as it is stored. Its ScaledObject and its events are taken from the bundle.
    pub(crate) fn of(
        bundle: &Bundle,
        hpa: &HorizontalPodAutoscaler,
        controller: &Controller,
    ) -> Self {
        let global = controller.sync_period;
        let scaled_object = scaled_object(bundle, hpa);
        let changed = scaled_object.and_then(|object| with_options_of(object, hpa));
        let with_options = changed.as_ref().unwrap_or(hpa);

        let setting = Setting::of(hpa, with_options);
        let hpa = period_source(hpa, with_options);

        let Some(seconds) = Options::of(hpa).sync_period_seconds else {
            return Self {
                global,
                requested: global,
                effect: Effect::Unset,
                setting,
            };
        };

        let lacks_owner = keda::owner(hpa).is_some() && scaled_object.is_none();
        let may_have_ended = lacks_owner || setting == Setting::KedaHpaOrStaleCopy;

        let events = events(bundle, hpa);
        let effect = if hpa.api_version == TWIN {
            Effect::Applied
        } else if let Some(effect) = reported(hpa, &events) {
            match effect {
                // The event stays for an hour after the period has ended.
                Effect::Applied if may_have_ended => Effect::Assumed,
                _ => effect,
            }
        } else if setting == Setting::Field {
            Effect::Assumed
        } else if own_period(hpa).is_some() {
            let is_shorter = Span::seconds(seconds.into()) < global;
            alongside_built_in(hpa, &events, is_shorter).unwrap_or(Effect::Assumed)
        } else {
            Assisted::of(hpa, scaled_object, controller).map_or(Effect::NotAssisted, |assisted| {
                in_assist_mode(&assisted, &events)
            })
        };

        Self {
            global,
            requested: Span::seconds(seconds.into()),
            effect,
            setting,
        }
    }

    /// The time between two syncs of the controller that writes the status.
    pub(crate) const fn in_force(self) -> Span {
        if self.is_own() {
            self.requested
        } else {
            self.global
        }
    }

    /// Whether that is the requested period.
    pub(crate) const fn is_own(self) -> bool {
        matches!(self.effect, Effect::Applied | Effect::Assumed)
    }

    /// Whether the period in force is set on a KEDA HPA, and not on its ScaledObject.
    pub(crate) fn is_from_keda_hpa(self) -> bool {
        matches!(self.setting, Setting::KedaHpa | Setting::KedaHpaOrStaleCopy) && self.is_own()
    }

    /// Whether only assist mode could use the requested period.
    pub(crate) const fn needs_assist(self) -> bool {
        matches!(
            self.effect,
            Effect::Assisted | Effect::MaybeAssisted | Effect::NotAssisted
        )
    }

    pub(crate) fn is_default(self) -> bool {
        self.effect == Effect::Unset && self.global == Controller::default().sync_period
    }

    /// Makes [`Situation::sync_period`], which has no events, return the period in force.
    pub(crate) fn apply_to(self, situation: &mut Situation) {
        situation.controller.sync_period = self.in_force();
        if self.effect == Effect::GateOff || !self.is_own() && own_period(&situation.hpa).is_some()
        {
            situation.hpa.metadata.annotations.remove(SYNC_PERIOD);
            situation.hpa.spec.sync_period_seconds = None;
        }
    }
}

impl fmt::Display for SyncPeriod {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let requested = span(self.requested);
        let mut global = span(self.global);
        if self.global == Controller::default().sync_period {
            global += " (assumed)";
        }

        match self.effect {
            Effect::Unset => f.write_str(&global),
            Effect::Applied => f.write_str(&requested),
            Effect::Assumed => write!(f, "{requested}, unless its controller ignores that"),
            Effect::Assisted => write!(f, "{requested} while Flyball assists"),
            Effect::MaybeAssisted => write!(f, "{global}, or {requested} if Flyball assists"),
            Effect::GateOff if self.setting == Setting::Field => {
                write!(f, "{global}, not the {requested} of its spec")
            }
            Effect::GateOff | Effect::NotAssisted => {
                write!(f, "{global}, not the {requested} of its annotation")
            }
        }
    }
}

fn scaled_object<'b>(bundle: &'b Bundle, hpa: &HorizontalPodAutoscaler) -> Option<&'b Value> {
    let name = keda::owner(hpa)?;
    let found = bundle.in_namespace("ScaledObject", &hpa.metadata.namespace, Some(name));
    found.first().copied()
}

/// The HPA with the annotations of its ScaledObject, if they differ from its own.
fn with_options_of(
    scaled_object: &Value,
    hpa: &HorizontalPodAutoscaler,
) -> Option<HorizontalPodAutoscaler> {
    let owner = Owner::deserialize(scaled_object).ok()?;
    keda::with_options(hpa, &owner.options)
}

/// The newest first, and without those of a deleted HPA that had the same name.
fn events<'b>(bundle: &'b Bundle, hpa: &HorizontalPodAutoscaler) -> Vec<&'b Value> {
    let metadata = &hpa.metadata;
    let is_own = |event: &&Value| {
        let about = &event["involvedObject"];
        let has_same_uid = about["uid"].as_str().is_none_or(|uid| uid == metadata.uid);
        about["kind"] == KIND && (has_same_uid || metadata.uid.is_empty())
    };

    let all = bundle.events_about(&metadata.namespace, &metadata.name);
    let mut events: Vec<_> = all.filter(is_own).collect();
    events.sort_by_cached_key(|event| last_seen(event, Instant::default()));
    events
}

/// What Flyball has last reported as the controller of this HPA, unless the built-in one has taken over since.
fn reported(hpa: &HorizontalPodAutoscaler, events: &[&Value]) -> Option<Effect> {
    let event = events
        .iter()
        .find(|event| event["reason"] == PERIOD_APPLIED || is_about_assist(event))?;

    // A controller that takes over writes no status until that changes.
    let is_of_built_in = Writer::of(status_manager(hpa)) == Writer::BuiltIn;
    if is_of_built_in && last_seen(event, last_status_write(hpa)?)? >= Span(0) {
        return None;
    }

    let message = event["message"].as_str().unwrap_or_default();
    match event["reason"].as_str()? {
        PERIOD_APPLIED => Some(Effect::Applied),
        PERIOD_IGNORED if message.contains(PERIOD_GATE_IS_OFF) => Some(Effect::GateOff),
        _ => None,
    }
}

/// The effect if an event shows that the built-in controller syncs the HPA, although the field managers don't.
fn alongside_built_in(
    hpa: &HorizontalPodAutoscaler,
    events: &[&Value],
    is_shorter: bool,
) -> Option<Effect> {
    let event = events
        .iter()
        .find(|event| is_about_assist(event) && event["reason"] != PERIOD_IGNORED)?;
    if last_status_write(hpa).is_some_and(|written| last_seen(event, written) >= Some(Span(0))) {
        return None;
    }

    Some(if !is_shorter {
        Effect::NotAssisted
    } else if event["reason"] == ASSISTED {
        Effect::Assisted
    } else {
        Effect::MaybeAssisted
    })
}

fn in_assist_mode(assisted: &Assisted, events: &[&Value]) -> Effect {
    let manages = |event: &Value| assisted.is_managed && event["reason"] == SCALE_DOWN_MANAGED;
    let newest = events
        .iter()
        .find(|event| is_about_assist(event) || manages(event));

    match (assisted.limit, newest) {
        (Some(Limit::NotShorter(_) | Limit::ReadsHideLag), _) => Effect::NotAssisted,
        // A managed scale-down still has the short period.
        (Some(Limit::NoScaleUp | Limit::StrictScaleUp), _) if !assisted.is_managed => {
            Effect::NotAssisted
        }
        (_, Some(event)) if reports_no_wake(event) && !assisted.missing.is_empty() => {
            Effect::NotAssisted
        }
        (_, Some(event)) if event["reason"] == ASSISTED || manages(event) => Effect::Assisted,
        _ => Effect::MaybeAssisted,
    }
}
