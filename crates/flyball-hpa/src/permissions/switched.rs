//! The permissions that only a flag needs. The chart grants each with the switch of that flag, so they are not in `deploy/rbac`.

use flyball_api::kinds::METRIC_SOURCES;

use super::{ROW, Right, Source};

const SOURCES: &str = METRIC_SOURCES.group_and_version().0;

const SWITCHED_ROW: Right = Right {
    source: Source::User,
    ..ROW
};

/// The rows, which come after those of [`RIGHTS`](super::RIGHTS).
pub const SWITCHED: &[Right] = &[
    Right {
        group: "autoscaling",
        resources: &["horizontalpodautoscalers"],
        verbs: &["get", "patch"],
        purpose: "Assist mode makes the built-in controller sync early.",
        without: "workloads scale up only when the built-in controller syncs",
        ..SWITCHED_ROW
    },
    Right {
        resources: &["pods"],
        verbs: &["patch"],
        purpose: "--idle-pods-first sets the deletion cost of pods.",
        without: "a scale-down can remove busy pods",
        ..SWITCHED_ROW
    },
    Right {
        resources: &["events"],
        verbs: &["get"],
        purpose: "--manage-scale-down reads which pods it had removed before a restart.",
        without: "after a restart, a scale-up policy can delay the return of removed pods",
        ..SWITCHED_ROW
    },
    Right {
        resources: &["configmaps"],
        verbs: &["get", "patch"],
        purpose: "--keep-history stores the history of autoscalers.",
        without: "a new leader forgets stabilization windows and rate policies",
        ..SWITCHED_ROW
    },
    Right {
        group: SOURCES,
        resources: &["metricsources"],
        verbs: &["list", "watch"],
        purpose: "--pod-metrics finds what to scrape.",
        without: "autoscalers do not see the metrics of MetricSources",
        ..SWITCHED_ROW
    },
    Right {
        group: SOURCES,
        resources: &["metricsources/status"],
        verbs: &["patch"],
        purpose: "--pod-metrics reports how many pods answered.",
        without: "the status of MetricSources is out of date",
        ..SWITCHED_ROW
    },
];
