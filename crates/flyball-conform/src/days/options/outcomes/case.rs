//! What is compared: each metric, with each story, in each mode.

use std::fmt;
use std::ops::Range;

use flyball_controller::config::{self, Config};
use flyball_core::release::Release;
use flyball_hpa::assist::Way;
use flyball_hpa::kind::Kind;
use serde_json::json;

use crate::days::options::cluster::Cluster;
use crate::days::options::demand::Metric;

const SEEDS: Range<u64> = 100..120;
const DAYS_PER_CASE: usize = 4;

/// One kind of day in one mode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Case {
    pub(super) metric: Metric,
    pub(super) story: Story,
    pub(super) mode: Mode,
}

impl Case {
    fn new(metric: Metric, story: Story, mode: Mode) -> Self {
        Self {
            metric,
            story,
            mode,
        }
    }

    /// All cases, with a group for each kind of day.
    pub(super) fn groups() -> impl Iterator<Item = Vec<Self>> {
        Metric::ALL.into_iter().flat_map(|metric| {
            Story::ALL
                .into_iter()
                .filter(move |story| story.runs_with(metric))
                .map(move |story| Mode::ALL.map(|mode| Self::new(metric, story, mode)).into())
        })
    }

    /// The seeds of its days. Each kind of day has its own part of all seeds, so that no limit fits only a few of them.
    pub(super) fn seeds(self) -> impl Iterator<Item = u64> {
        let offset = 7 * self.metric as usize + self.story as usize;
        SEEDS.cycle().skip(offset).take(self.days())
    }

    fn days(self) -> usize {
        match self.story {
            _ if self.mode.assists() => DAYS_PER_CASE,
            _ if self.mode == Mode::Shadow => 1,
            // A restart shifts the syncs. With this metric, their moments decide which jobs are interrupted, which evens out slowly.
            Story::Restart if self.metric == Metric::WaitingJobs => SEEDS.count(),
            Story::Restart | Story::SelfHeal | Story::SelfHealInFall => DAYS_PER_CASE,
            // Flyball decides as the built-in controller would, and at the same moments, so more days show nothing new.
            _ => 1,
        }
    }
}

impl fmt::Display for Case {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}/{:?}/{:?}", self.metric, self.story, self.mode)
    }
}

/// How Flyball runs. A mode that wakes or writes has a sync period of 3 seconds, and the others have the default one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mode {
    Shadow,
    Wake,
    Write,
    /// Assist mode manages scale-down, and keeps the busy pods of a queue.
    Managed,
    ManagedWake,
    ManagedWrite,
    Twin,
    Replace,
}

impl Mode {
    const ALL: [Self; 8] = [
        Self::Shadow,
        Self::Wake,
        Self::Write,
        Self::Managed,
        Self::ManagedWake,
        Self::ManagedWrite,
        Self::Twin,
        Self::Replace,
    ];

    pub(super) fn assists(self) -> bool {
        self.has_short_period() || self.manages_scale_down()
    }

    pub(super) fn has_short_period(self) -> bool {
        matches!(
            self,
            Self::Wake | Self::Write | Self::ManagedWake | Self::ManagedWrite
        )
    }

    pub(super) fn manages_scale_down(self) -> bool {
        matches!(self, Self::Managed | Self::ManagedWake | Self::ManagedWrite)
    }

    pub(super) fn replaces_built_in(self) -> bool {
        matches!(self, Self::Twin | Self::Replace)
    }

    pub(super) fn config(self) -> Config {
        let mut config = Config::default().in_release(Some(self.release()));
        match self {
            Self::Shadow => config.mode = config::Mode::Shadow,
            Self::Wake => config.mode = config::Mode::assist(Way::Wake),
            Self::Write => config.mode = config::Mode::assist(Way::Write),
            Self::Managed | Self::ManagedWake | Self::ManagedWrite => {
                config.mode = config::Mode::Assist {
                    way: Way::Wake,
                    manages_scale_down: true,
                };
            }
            Self::Twin => config.kinds = [Kind::Twin].into(),
            Self::Replace => {}
        }
        config
    }

    /// Gives the autoscaler what this mode needs. A managed scale-down keeps busy pods if the workload `has_jobs`.
    pub(super) fn annotate(self, cluster: &mut Cluster, has_jobs: bool) {
        if self.has_short_period() {
            cluster.annotate(&json!({"sync-period-seconds": "3"}));
        }
        if self.manages_scale_down() {
            cluster.set_annotation_line(true);
            cluster.set_policy_line(true);
            if has_jobs {
                cluster.annotate(&json!({"scale-down-order": "least-loaded", "scale-down-metric": "jobs", "busy-above": "0"}));
            }
        }
    }

    /// The cluster's release. A wake needs 1.37.
    pub(super) fn release(self) -> Release {
        match self {
            Self::Write | Self::Managed | Self::ManagedWrite => Release::nearest(34),
            _ => Release::nearest(37),
        }
    }
}

/// What happens on a day. Unless it says otherwise, the load rises for 150 seconds, and pods start within seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Story {
    /// The load stays high.
    Rise,
    RiseWithSlowPods,
    /// A few jobs at once, ten seconds of double load, or a database that is slow for 45 seconds.
    Bursts,
    /// The same, with a policy that removes one pod at a time.
    BurstsWithPolicy,
    /// The same, with a scale-down window of 0.
    BurstsWithoutWindow,
    /// The load falls after a minute, and the scale-down window is a minute, too.
    Fall,
    /// The same, while the user adds and removes the two lines for a managed scale-down.
    FallWithEdits,
    /// The load is constant, and the surge pod never gets ready.
    StuckRollout,
    /// A tool resets the replica count once.
    Redeploy,
    /// Argo CD resets each replica count that the built-in controller has not written.
    SelfHeal,
    /// The same, while the load falls in three steps, with a scale-down window of a minute.
    SelfHealInFall,
    HangingMetric,
    /// Flyball is killed, and starts again.
    Restart,
}

impl Story {
    const ALL: [Self; 13] = [
        Self::Rise,
        Self::RiseWithSlowPods,
        Self::Bursts,
        Self::BurstsWithPolicy,
        Self::BurstsWithoutWindow,
        Self::Fall,
        Self::FallWithEdits,
        Self::StuckRollout,
        Self::Redeploy,
        Self::SelfHeal,
        Self::SelfHealInFall,
        Self::HangingMetric,
        Self::Restart,
    ];

    pub(super) fn has_bursts(self) -> bool {
        matches!(
            self,
            Self::Bursts | Self::BurstsWithPolicy | Self::BurstsWithoutWindow
        )
    }

    pub(super) fn is_fall(self) -> bool {
        matches!(self, Self::Fall | Self::FallWithEdits)
    }

    pub(super) fn has_argo_cd(self) -> bool {
        matches!(self, Self::SelfHeal | Self::SelfHealInFall)
    }

    /// The scale-down window in seconds, if the autoscaler sets one.
    pub(super) fn window(self) -> Option<usize> {
        match self {
            Self::BurstsWithoutWindow => Some(0),
            Self::Fall | Self::FallWithEdits | Self::SelfHealInFall => Some(60),
            _ => None,
        }
    }

    /// To save time, variations run only with the metrics for which they matter.
    fn runs_with(self, metric: Metric) -> bool {
        match self {
            Self::Rise | Self::Bursts | Self::Fall => true,
            Self::BurstsWithPolicy | Self::BurstsWithoutWindow | Self::FallWithEdits => {
                metric.is_queue()
            }
            Self::SelfHealInFall => matches!(metric, Metric::AllJobs | Metric::InFlight),
            _ => metric != Metric::PodLatency,
        }
    }

    pub(super) fn is_lasting_rise(self) -> bool {
        matches!(self, Self::Rise | Self::RiseWithSlowPods)
    }
}
