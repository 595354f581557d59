//! The releases of Kubernetes, and the one table of what their autoscalers do differently. Other code asks whether a release has a
//! [`Change`], and never compares version numbers.
//!
//! Source: pkg/controller/podautoscaler of v1.31.14, v1.32.13, v1.33.13, v1.34.4, v1.35.12, v1.36.8, v1.37.2 and v1.38.0-rc.0.

pub mod request;

use std::fmt;

use crate::metric::{Aim, Metric};

/// Declares the changes with their first release, their upstream function, and what happens since then.
macro_rules! changes {
    ($(#[doc = $text:literal] $change:ident: $since:literal, $function:literal;)*) => {
        /// Something that the autoscaler does since a release.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Change {
            $(#[doc = $text] $change,)*
        }

        const TABLE: &[(Change, u8, &str, &str)] = &[$((Change::$change, $since, $function, $text.trim_ascii()),)*];
    };
}

// Ordered by release.
changes! {
    /// a ratio exactly at the edge of the tolerance is inside it
    ToleranceEdge: 33, "Tolerances.isWithin";
    /// a pod whose sample lacks the container counts as a pod without metrics, and the metric does not fail
    SampleWithoutContainer: 33, "getContainerMetrics";
    /// the API server knows the field `tolerance`, but drops it unless a feature gate is on
    ToleranceField: 33, "dropDisabledFields";
    /// a pod-level request replaces those of the containers
    PodLevelRequests: 34, "calculateRequests";
    /// a huge or negative external metric with an `AverageValue` target asks for the most replicas, not for the fewest
    AverageCapped: 34, "GetExternalPerPodMetricReplicas";
    /// after a conflict, the replica count is written again at once
    ConflictRetry: 34, "reconcileAutoscaler";
    /// the API server refuses a target whose `apiVersion` has no group
    ApiVersionCheck: 34, "ValidateAPIVersion";
    /// `tolerance` in `spec.behavior` counts
    Tolerance: 35, "tolerancesForHpa";
    /// a huge metric with a `Value` target asks for the most replicas, not for the fewest
    ValueCapped: 35, "getUsageRatioReplicaCount";
    /// a `ContainerResource` metric fails if one pod lacks the container
    ContainerRequired: 35, "calculatePodRequestsFromContainers";
    /// a workload at zero replicas is only scaled up if the autoscaler has scaled it to zero, and set the condition `ScaledToZero`
    ZeroCondition: 36, "shouldComputeMetricsForZeroReplicas";
    /// `minReplicas` may be 0 without a feature gate
    ScaleToZero: 37, "validationOptionsForHorizontalPodAutoscaler";
    /// an autoscaler has a generation, and is synced at once when its spec changes
    Generation: 37, "updateHPA";
    /// pods in the phase `Succeeded` are ignored
    SucceededIgnored: 38, "groupPods";
    /// a pod-level request counts without the pod's overhead, and only for its own resource
    PodLevelAlone: 38, "podLevelRequest";
    /// cpu and memory that a pod gets by dynamic resource allocation count as requests
    AllocatedRequests: 38, "extraNodeAllocatableRequest";
    /// every huge metric or `Percent` policy gives the most replicas, not the fewest
    AllCapped: 38, "ceilToInt32";
    /// the average of a total is 0 in the status while there are no pods
    AverageOfNoPods: 38, "getPerPodUsage";
}

impl Change {
    /// Every change, the oldest first.
    pub fn all() -> impl DoubleEndedIterator<Item = Self> {
        TABLE.iter().map(|row| row.0)
    }

    /// The first release that has it.
    pub const fn since(self) -> Release {
        Release::nearest(TABLE[self as usize].1)
    }

    /// The function of Kubernetes that has changed.
    pub const fn function(self) -> &'static str {
        TABLE[self as usize].2
    }

    /// The change since which this metric asks for the largest replica count where the result is even larger.
    pub fn cap_of(metric: &Metric) -> Self {
        match metric.aim() {
            Aim::Value(_) => Self::ValueCapped,
            Aim::AverageValue(_) if metric.is_external() => Self::AverageCapped,
            _ => Self::AllCapped,
        }
    }

    const fn bit(self) -> u32 {
        1 << self as u8
    }
}

/// A sentence without its full stop, such as "since 1.38, pods in the phase `Succeeded` are ignored".
impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "since {}, {}", self.since(), TABLE[*self as usize].3)
    }
}

/// A set of changes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Changes(u32);

impl Changes {
    /// Whether `change` is in the set.
    pub const fn has(self, change: Change) -> bool {
        self.0 & change.bit() != 0
    }

    pub(crate) const fn add(&mut self, change: Change) {
        self.0 |= change.bit();
    }
}

/// The names of the known releases, from [`Release::OLDEST`] on.
const NAMES: [&str; 8] = [
    "1.31", "1.32", "1.33", "1.34", "1.35", "1.36", "1.37", "1.38",
];
const OLDEST_MINOR: u8 = 31;
const NEWEST_MINOR: u8 = 38;

/// A minor release of Kubernetes; patch releases don't change the autoscaler. The default is 1.37. It prints as `1.37`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Release {
    minor: u8,
    changes: Changes,
}

impl Default for Release {
    fn default() -> Self {
        Self::DEFAULT
    }
}

impl Release {
    /// The oldest known release.
    pub const OLDEST: Self = Self::nearest(OLDEST_MINOR);
    /// The release that decisions follow unless another one is named.
    pub const DEFAULT: Self = Self::nearest(37);
    /// The newest known release. Only its release candidate is known.
    pub const NEWEST: Self = Self::nearest(NEWEST_MINOR);

    /// The known release that is nearest to `1.minor`.
    pub const fn nearest(minor: u8) -> Self {
        let minor = match minor {
            ..OLDEST_MINOR => OLDEST_MINOR,
            OLDEST_MINOR..=NEWEST_MINOR => minor,
            _ => NEWEST_MINOR,
        };
        let mut changes = Changes(0);
        let mut row = 0;
        while row < TABLE.len() && TABLE[row].1 <= minor {
            changes.add(TABLE[row].0);
            row += 1;
        }
        Self { minor, changes }
    }

    /// The known release with exactly this name, such as `1.34`.
    pub fn named(name: &str) -> Option<Self> {
        let mut all = (OLDEST_MINOR..=NEWEST_MINOR).map(Self::nearest);
        all.find(|release| release.name() == name)
    }

    /// Its name, such as `1.34`.
    pub const fn name(self) -> &'static str {
        NAMES[(self.minor - OLDEST_MINOR) as usize]
    }

    /// The second number of its name.
    pub const fn minor(self) -> u8 {
        self.minor
    }

    /// Whether its autoscaler has this change.
    pub const fn has(self, change: Change) -> bool {
        self.changes.has(change)
    }

    /// The same release, but with the opposite of one change. It shows what that change alone does.
    #[must_use]
    pub const fn toggled(self, change: Change) -> Self {
        Self {
            minor: self.minor,
            changes: Changes(self.changes.0 ^ change.bit()),
        }
    }

    /// The way to `other`, one change at a time: each change, with the behaviour after it was made or undone.
    pub fn steps_to(self, other: Self) -> Vec<(Change, Self)> {
        let differs = |change: &Change| self.has(*change) != other.has(*change);
        let mut changes: Vec<_> = Change::all().filter(differs).collect();
        if other.minor < self.minor {
            changes.reverse();
        }
        let steps = changes.into_iter().scan(self, |reached, change| {
            *reached = reached.toggled(change);
            Some((change, *reached))
        });
        steps.collect()
    }
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The minor number of a version of Kubernetes, such as `1.34`, `v1.34.4` or `v1.34.1-gke.1000`; `None` for any other text.
pub fn minor_of(version: &str) -> Option<u8> {
    let version = version.trim();
    let rest = version.trim_start_matches(['v', 'V']).strip_prefix("1.")?;
    rest.split(['.', '-', '+']).next()?.parse().ok()
}

/// What a user should know about answers for Kubernetes `1.minor`, as a sentence without its full stop.
pub fn caveat(minor: u8) -> Option<String> {
    let used = Release::nearest(minor);
    let candidate = if used == Release::NEWEST {
        "the release candidate of "
    } else {
        ""
    };
    if used.minor != minor {
        return Some(format!(
            "Flyball does not know Kubernetes 1.{minor}, and follows {candidate}{used}"
        ));
    }
    (used == Release::NEWEST).then(|| format!("Flyball follows {candidate}Kubernetes {used}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_of_providers_are_understood() {
        for version in [
            "1.34",
            "v1.34.4",
            "1.34+",
            "v1.34.1-gke.1000",
            "v1.34.2-eks-b3126f4",
            "v1.34.3+k3s1",
            "v1.34.0-rc.0",
        ] {
            assert_eq!(minor_of(version), Some(34), "{version}");
        }
        for text in ["", "34", "4.16", "1.x", "1.34a", "11.34"] {
            assert_eq!(minor_of(text), None, "{text}");
        }
    }

    #[test]
    fn an_unknown_release_gets_the_nearest_one_but_has_no_name() {
        let names = [9, 31, 38, 44].map(|minor| Release::nearest(minor).name());
        assert_eq!(names, ["1.31", "1.31", "1.38", "1.38"]);
        assert_eq!(Release::named("1.37"), Some(Release::default()));
        assert_eq!(Release::named("1.30"), None);
    }

    #[test]
    fn a_release_has_each_change_from_its_first_release_on() {
        for minor in OLDEST_MINOR..=NEWEST_MINOR {
            for change in Change::all() {
                let has = Release::nearest(minor).has(change);
                assert_eq!(has, change.since().minor <= minor, "{change} in 1.{minor}");
            }
        }
    }

    #[test]
    fn the_way_to_an_older_release_undoes_the_newest_change_first() {
        let from = Release::nearest(37);
        let to = Release::nearest(35);
        let steps = from.steps_to(to);
        let changes: Vec<_> = steps.iter().map(|(change, _)| *change).collect();
        let expected = [
            Change::Generation,
            Change::ScaleToZero,
            Change::ZeroCondition,
        ];
        assert_eq!(changes, expected);
        assert_eq!(steps[2].1.changes, to.changes);
    }
}
