//! What the objects of a cluster show about it, so that no command has to assume it: the flags of its controller, the window of its
//! samples, and which controller scales an autoscaler. A flag of the user comes first, then this, and then a default.
//!
//! A cluster, an export and a bundle have the same objects, so all commands read them here. `flyball_api::pod::start` measures the starts of pods.

use flyball_api::autoscaling::TWIN;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::duration::parse_millis;
use flyball_api::json::{items, text};
use flyball_api::object;
use flyball_api::simulation::kinds::CONTROLLER_FLAGS;
use flyball_core::options::{METRICS_FAILING, OVERRIDDEN, SAFER_RULES};
use flyball_core::time::Span;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::settings::Controller;

/// The namespace of the built-in controller's pods, if it has any.
pub const CONTROLLER_NAMESPACE: &str = "kube-system";
/// The label that kubeadm gives them.
pub const CONTROLLER_LABEL: (&str, &str) = ("component", "kube-controller-manager");

/// How the names of its flags for autoscalers begin.
const PREFIX: &str = "--horizontal-pod-autoscaler-";

/// The default resolution of metrics-server, in seconds. Others are multiples of twice that, such as 30 s and a minute. A window differs
/// from the resolution by up to this much, because the kubelet measures at its own times.
const RESOLUTION: i64 = 15;
/// **Bound:** the seconds of a window, so that a run needs little of the past.
const WINDOW_MAX: i64 = 600;

/// Which controller scales an autoscaler.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ScaledBy {
    /// Its options apply, and the flags of the built-in controller don't.
    Flyball,
    /// Most options have no effect.
    BuiltIn,
    /// It is a manifest, or was printed without its field managers.
    Unknown,
}

impl ScaledBy {
    /// That of an autoscaler as it is stored.
    pub fn of(hpa: &HorizontalPodAutoscaler) -> Self {
        let ours = [OVERRIDDEN, SAFER_RULES, METRICS_FAILING];
        let mut conditions = hpa.status.conditions.iter();

        match status_manager(hpa) {
            _ if hpa.api_version == TWIN => Self::Flyball,
            Some("flyball") => Self::Flyball,
            // It keeps conditions that it doesn't know, so those of options may be left over.
            Some(_) => Self::BuiltIn,
            None if conditions.any(|one| ours.contains(&&*one.r#type)) => Self::Flyball,
            None => Self::Unknown,
        }
    }
}

/// The program that has written the status last, if `managedFields` were read.
pub fn status_manager(hpa: &HorizontalPodAutoscaler) -> Option<&str> {
    let managers = hpa.metadata.managed_fields.iter();
    let of_status = managers.filter(|entry| entry.subresource == "status");
    Some(&of_status.max_by_key(|entry| entry.time)?.manager)
}

/// The flags of a controller that are known. Times are in milliseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct ControllerFlags {
    /// `--horizontal-pod-autoscaler-tolerance`
    pub tolerance: Option<f64>,
    /// `--horizontal-pod-autoscaler-sync-period`
    pub sync_period_ms: Option<i64>,
    /// `--horizontal-pod-autoscaler-downscale-stabilization`
    pub downscale_stabilization_ms: Option<i64>,
    /// `--horizontal-pod-autoscaler-cpu-initialization-period`
    pub cpu_initialization_period_ms: Option<i64>,
    /// `--horizontal-pod-autoscaler-initial-readiness-delay`
    pub initial_readiness_delay_ms: Option<i64>,
}

impl ControllerFlags {
    /// None is known.
    pub const UNKNOWN: Self = Self {
        tolerance: None,
        sync_period_ms: None,
        downscale_stabilization_ms: None,
        cpu_initialization_period_ms: None,
        initial_readiness_delay_ms: None,
    };

    /// Those of the built-in controller, from its pods or from the object of [`Self::object`]. A flag in which its pods differ is unknown.
    pub fn of<'o>(objects: impl IntoIterator<Item = &'o Value>) -> Self {
        let each = objects.into_iter().filter_map(|one| {
            if one["kind"] == CONTROLLER_FLAGS {
                Self::deserialize(&one["spec"]).ok()
            } else {
                Self::of_pod(one)
            }
        });
        each.reduce(Self::common).unwrap_or_default()
    }

    /// They as an object without the rest of the pods, which names addresses and files. `None` if none is known.
    pub fn object(self) -> Option<Value> {
        let metadata = json!({"name": CONTROLLER_LABEL.1});
        (self != Self::UNKNOWN).then(
            || json!({"apiVersion": "flyball.dev/v1", "kind": CONTROLLER_FLAGS, "metadata": metadata, "spec": self}),
        )
    }

    /// Those that count for an autoscaler: these `given` ones, and then the `shown` ones of the built-in controller unless Flyball scales.
    pub fn in_force(given: Self, shown: Self, scaled_by: ScaledBy) -> Self {
        if scaled_by == ScaledBy::Flyball {
            return given;
        }
        Self::of_times(given.tolerance.or(shown.tolerance), |at| {
            given.times()[at].or_else(|| shown.times()[at])
        })
    }

    /// Only those that differ from their defaults.
    #[must_use]
    pub fn unusual(self) -> Self {
        let usual = Self::usual();
        let tolerance = self.tolerance.filter(|it| Some(*it) != usual.tolerance);
        Self::of_times(tolerance, |at| {
            self.times()[at].filter(|it| Some(*it) != usual.times()[at])
        })
    }

    /// Whether the value of a flag such as `--horizontal-pod-autoscaler-tolerance=0.1` is known.
    pub fn has(self, flag: &str) -> bool {
        let name = flag.strip_prefix(PREFIX).unwrap_or_default();
        let mut times = Self::TIMES.iter().zip(self.times());

        name.starts_with("tolerance") && self.tolerance.is_some()
            || times.any(|(known, time)| name.starts_with(known) && time.is_some())
    }

    /// Sets those that are known.
    pub fn apply_to(self, controller: &mut Controller) {
        let settings = &mut controller.settings;
        settings.tolerance = self.tolerance.unwrap_or(settings.tolerance);

        let fields = [
            &mut controller.sync_period,
            &mut settings.downscale_window,
            &mut settings.cpu_initialization,
            &mut settings.readiness_delay,
        ];
        for (field, time) in fields.into_iter().zip(self.times()) {
            *field = time.map_or(*field, Span);
        }
        controller.sync_period = controller.sync_period.max(Span(1));
    }

    /// The names of the flags of [`Self::times`].
    const TIMES: [&str; 4] = [
        "sync-period",
        "downscale-stabilization",
        "cpu-initialization-period",
        "initial-readiness-delay",
    ];

    const fn times(self) -> [Option<i64>; 4] {
        [
            self.sync_period_ms,
            self.downscale_stabilization_ms,
            self.cpu_initialization_period_ms,
            self.initial_readiness_delay_ms,
        ]
    }

    fn of_times(tolerance: Option<f64>, time: impl Fn(usize) -> Option<i64>) -> Self {
        Self {
            tolerance,
            sync_period_ms: time(0),
            downscale_stabilization_ms: time(1),
            cpu_initialization_period_ms: time(2),
            initial_readiness_delay_ms: time(3),
        }
    }

    fn usual() -> Self {
        let controller = Controller::default();
        let settings = &controller.settings;
        Self {
            tolerance: Some(settings.tolerance),
            sync_period_ms: Some(controller.sync_period.0),
            downscale_stabilization_ms: Some(settings.downscale_window.0),
            cpu_initialization_period_ms: Some(settings.cpu_initialization.0),
            initial_readiness_delay_ms: Some(settings.readiness_delay.0),
        }
    }

    fn common(self, other: Self) -> Self {
        let tolerance = self.tolerance.filter(|it| Some(*it) == other.tolerance);
        Self::of_times(tolerance, |at| {
            self.times()[at].filter(|it| Some(*it) == other.times()[at])
        })
    }

    /// A flag that the command lacks has its default. `None` for any other pod, and for one that was saved without its command.
    fn of_pod(pod: &Value) -> Option<Self> {
        let (label, value) = CONTROLLER_LABEL;
        if object::label(pod, label) != Some(value)
            || object::namespace(pod) != CONTROLLER_NAMESPACE
        {
            return None;
        }

        // A shell can get the whole command as one argument.
        let lists = items(&pod["spec"]["containers"]).flat_map(|it| [&it["command"], &it["args"]]);
        let words: Vec<_> = lists
            .flat_map(items)
            .flat_map(|it| text(it).split([' ', '\t', '\n', '=', '"', '\'']))
            .filter(|word| !word.is_empty())
            .collect();
        let written = |name: &str| {
            let mut pairs = words.windows(2).rev();
            let found = pairs.find(|it| it[0].replace('_', "-").strip_prefix(PREFIX) == Some(name));
            found.map(|it| it[1])
        };

        let usual = Self::usual();
        let number = |text: &str| text.parse::<f64>().ok().filter(|it| it.is_finite());
        let tolerance = written("tolerance").map_or(usual.tolerance, number);
        let time = |at: usize| {
            let parse = |text| Some(parse_millis(text).ok()?.max(0));
            written(Self::TIMES[at]).map_or_else(|| usual.times()[at], parse)
        };
        (!words.is_empty()).then(|| Self::of_times(tolerance, time))
    }
}

/// The seconds that a sample of CPU covers, from the PodMetrics among these objects and in their lists. A cluster has one server for them.
pub fn sample_window<'o>(objects: impl IntoIterator<Item = &'o Value>) -> Option<i64> {
    let samples = objects
        .into_iter()
        .flat_map(|one| std::iter::once(one).chain(items(&one["items"])));
    let mut windows: Vec<_> = samples
        .filter(|one| one["containers"].is_array())
        .filter_map(|one| parse_millis(one["window"].as_str()?).ok())
        .filter(|millis| *millis > 0)
        .collect();
    windows.sort_unstable();

    let seconds = (windows.get(windows.len() / 2)? / 1000).min(WINDOW_MAX);
    if seconds <= RESOLUTION * 3 / 2 {
        return Some(RESOLUTION);
    }
    let step = 2 * RESOLUTION;
    Some((seconds + step / 2) / step * step)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pod(command: &[&str]) -> Value {
        let metadata = json!({"namespace": CONTROLLER_NAMESPACE, "labels": {CONTROLLER_LABEL.0: CONTROLLER_LABEL.1}});
        json!({"metadata": metadata, "spec": {"containers": [{"command": command}]}})
    }

    #[test]
    fn a_flag_is_read_in_each_spelling_unless_the_pods_differ() {
        let wide = "--horizontal-pod-autoscaler-tolerance=0.3";
        let script = format!("exec manager {wide} --v=2");

        #[rustfmt::skip]
        let rows = [
            (vec![pod(&[wide])], Some(0.3)),
            (vec![pod(&["--horizontal_pod_autoscaler_tolerance", "0.3"])], Some(0.3)),
            (vec![pod(&["sh", "-c", &script])], Some(0.3)),
            (vec![pod(&[wide, "--horizontal-pod-autoscaler-tolerance=0"])], Some(0.0)),
            (vec![pod(&["manager"])], Some(0.1)),
            (vec![pod(&["--horizontal-pod-autoscaler-tolerance=$(TOLERANCE)"])], None),
            (vec![pod(&[wide]), pod(&[wide])], Some(0.3)),
            (vec![pod(&[wide]), pod(&["manager"])], None),
            (vec![pod(&[])], None),
            (vec![json!({"spec": {"containers": [{"command": [wide]}]}})], None),
        ];
        for (pods, expected) in rows {
            let flags = ControllerFlags::of(&pods);
            assert_eq!(flags.tolerance, expected, "{pods:?}");
            assert_eq!(ControllerFlags::of(&flags.object()), flags);
        }
    }

    #[test]
    fn a_given_flag_wins_and_flyball_has_none_of_the_built_in_controller() {
        let shown = ControllerFlags::of(&[pod(&[
            "--horizontal-pod-autoscaler-tolerance=0.3",
            "--horizontal-pod-autoscaler-sync-period=1m",
        ])]);
        let given = ControllerFlags {
            tolerance: Some(0.1),
            ..ControllerFlags::UNKNOWN
        };

        for (scaled_by, seconds) in [(ScaledBy::BuiltIn, 60), (ScaledBy::Flyball, 15)] {
            let mut controller = Controller::default();
            let flags = ControllerFlags::in_force(given, shown, scaled_by);
            flags.apply_to(&mut controller);

            assert_eq!(flags.tolerance, Some(0.1));
            assert_eq!(controller.sync_period, Span::seconds(seconds));
        }
    }

    #[test]
    fn the_usual_window_is_rounded_to_a_resolution() {
        for (windows, expected) in [
            (&["10.4s", "19.9s", "17s"][..], Some(15)),
            (&["51s", "1m4.2s", "12s"], Some(60)),
            (&["24s"], Some(30)),
            (&["1m11s"], Some(60)),
            (&["0s"], None),
        ] {
            let sample = |window: &&str| json!({"window": window, "containers": []});
            let list = json!({"items": windows.iter().map(sample).collect::<Value>()});
            assert_eq!(sample_window([&list]), expected, "{windows:?}");
        }
    }
}
