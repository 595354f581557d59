//! Gives a scenario what its objects show of their cluster, in place of the defaults. Flags change the scenario afterwards, so they win.
//!
//! The notes state facts, which stay true if a flag overrides them.

use flyball_api::autoscaling;
use flyball_api::object;
use flyball_api::options::names::{self, short};
use flyball_api::pod::running::RunningPods;
use flyball_api::pod::start::Start;
use flyball_hpa::shown::{ControllerFlags, ScaledBy, sample_window};
use flyball_manifest::objects::Object;
use flyball_sim::scale_down::is_managed;
use flyball_text::screen::duration::duration_in_words;
use serde_json::{Value, json};

use crate::scenario::Controller;
use crate::scenario::unit::Seconds;

/// The default `--metric-resolution` of metrics-server, in seconds.
const RESOLUTION: i64 = 15;
/// An adapter averages over a longer window than the time between its samples, which is a minute at most.
const INTERVAL_MAX: i64 = 60;

/// The options that only work if Flyball scales, or at least manages the scale-down.
const NEED_FLYBALL: [&str; 8] = [
    names::SAFER_RULES,
    names::FALLBACK_REPLICAS,
    names::FALLBACK_AFTER,
    names::SCHEDULE,
    names::PAUSED,
    names::PAUSED_UNTIL,
    names::BUSY_ABOVE,
    names::BUSY_TIMEOUT,
];

/// What the objects of a cluster show about all its workloads.
#[derive(Clone, Copy, Debug, Default, PartialEq, serde::Serialize)]
pub struct Shown {
    /// The seconds that a sample of CPU covers.
    pub window: Option<i64>,
    flags: ControllerFlags,
}

impl Shown {
    /// The objects can be of any kinds.
    pub fn of<'o>(objects: impl IntoIterator<Item = &'o Value, IntoIter: Clone>) -> Self {
        let objects = objects.into_iter();
        Self {
            window: sample_window(objects.clone()),
            flags: ControllerFlags::of(objects).unusual(),
        }
    }

    /// The `scrape` of a workload that scales on CPU or memory. The lag was measured with a real metrics-server.
    pub fn scrape(self) -> Value {
        let window = self.window.unwrap_or(RESOLUTION);
        let [interval, window] = [window.min(INTERVAL_MAX), window].map(|it| format!("{it}s"));
        json!({"interval": interval, "window": window, "lag": "5s"})
    }

    /// The `given` flags, and those of the cluster that count for an autoscaler.
    pub fn controller(self, given: &Controller, scaled_by: ScaledBy) -> Controller {
        let flags = ControllerFlags::in_force(ControllerFlags::UNKNOWN, self.flags, scaled_by);
        let time = |given: Option<Seconds>, millis: Option<i64>| {
            given.or_else(|| Some(Seconds((millis? / 1000).try_into().ok()?)))
        };

        Controller {
            tolerance: given
                .tolerance
                .or_else(|| flags.tolerance.map(|it| it.max(0.0))),
            sync_period: time(
                given.sync_period,
                flags.sync_period_ms.map(|it| it.max(1000)),
            ),
            downscale_stabilization: time(
                given.downscale_stabilization,
                flags.downscale_stabilization_ms,
            ),
            cpu_initialization_period: time(
                given.cpu_initialization_period,
                flags.cpu_initialization_period_ms,
            ),
            initial_readiness_delay: time(
                given.initial_readiness_delay,
                flags.initial_readiness_delay_ms,
            ),
            ..given.clone()
        }
    }

    /// A note on a window that is not the default.
    pub(super) fn note_on_window(self) -> Option<String> {
        let window = self.window.filter(|it| *it != RESOLUTION)?;
        Some(format!(
            "each sample of CPU covers {}, according to the PodMetrics",
            duration_in_words(window)
        ))
    }

    /// Sets the `controller` of a scenario, and returns a note. A scenario has one, so it is the built-in one if that scales anything.
    pub(super) fn add_controller(
        self,
        scenario: &mut Value,
        mut scaled_by: impl Iterator<Item = ScaledBy>,
    ) -> Option<String> {
        let scaled_by = scaled_by.find(|it| *it != ScaledBy::Flyball)?;
        let controller = json!(self.controller(&Controller::default(), scaled_by));

        let flags = controller.as_object().filter(|it| !it.is_empty())?.iter();
        let flags: Vec<_> = flags
            .map(|(name, value)| format!("{name} {value}").replace('"', ""))
            .collect();
        scenario["controller"] = controller;
        Some(format!("kube-controller-manager has {}", flags.join(", ")))
    }
}

/// Which controller scales an HPA of the objects.
pub(super) fn scaled_by(hpa: Option<&Object>) -> ScaledBy {
    let stored = hpa.and_then(|hpa| autoscaling::stored(&hpa.whole()).ok());
    stored.as_ref().map_or(ScaledBy::Unknown, ScaledBy::of)
}

/// Removes the options of an HPA that its controller ignores, and says so in a clause.
pub fn drop_ignored_options(hpa: &mut Value, scaled_by: ScaledBy) -> Option<String> {
    if scaled_by != ScaledBy::BuiltIn || autoscaling::stored(hpa).is_ok_and(|it| is_managed(&it)) {
        return None;
    }

    let annotations = hpa.pointer_mut("/metadata/annotations")?.as_object_mut()?;
    let mut dropped = NEED_FLYBALL.to_vec();
    dropped.retain(|name| annotations.remove(*name).is_some());
    let dropped: Vec<_> = dropped.into_iter().map(short).collect();

    (!dropped.is_empty()).then(|| {
        format!(
            "the built-in controller scales {}, and ignores its {}",
            object::name(hpa),
            dropped.join(", ")
        )
    })
}

/// Sets the `startup` of a scenario's workload to that of its pods, and returns a note.
pub(super) fn add_startup(running: &RunningPods<'_>, workload: &mut Value) -> Option<String> {
    let starts = Start::of_pods(running.of(&workload["deployment"]));
    workload["startup"] = Start::quantiles(&starts)?.into();

    let seconds = starts.iter().map(Start::seconds);
    let mut range = vec![seconds.clone().min()?, seconds.max()?];
    range.dedup();
    let range: Vec<_> = range.into_iter().map(duration_in_words).collect();
    Some(format!(
        "{}: its pods took {} to start",
        object::name(&workload["deployment"]),
        range.join(" to ")
    ))
}
