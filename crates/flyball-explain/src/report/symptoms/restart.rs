//! Reads when and why containers were started again.

use flyball_api::pod::Pod;
use flyball_core::time::Span;

use super::unready::FIRST_STATUS_MAX;
use crate::evidence::symptom::{RESTART_RECENT, START_MAX};
use crate::input::rescales::OFTEN;
use crate::report::trouble::subject::{Subject, items, text};

/// The kubelet waits this long before each restart of a container that keeps crashing.
const BACK_OFF: Span = Span::seconds(300);
/// It waits at most this long before each of the first four.
const EARLY_BACK_OFF: Span = Span::seconds(80);

/// The last restart of a container.
pub(crate) struct Restart<'a> {
    pub(crate) age: Span,
    /// Why the container has ended, in the kubelet's words.
    pub(crate) reason: &'a str,
    pub(crate) pod: &'a str,
    pub(crate) container: &'a str,
    /// All restarts of the container since its pod was created.
    pub(crate) times: u32,
    /// How long ago the run began that has ended. Older bundles lack that.
    run_age: Option<Span>,
    pod_age: Option<Span>,
}

impl<'a> Restart<'a> {
    pub(crate) fn is_out_of_memory(&self) -> bool {
        self.reason == "OOMKilled"
    }

    /// How long the container ran before it ended.
    pub(crate) fn last_run(&self) -> Option<Span> {
        Some(Span(self.run_age?.0 - self.age.0))
    }

    /// Whether it was in the first minutes of its pod, when many programs crash until a dependency answers.
    pub(crate) fn is_of_start(&self) -> bool {
        let is_early = (self.pod_age).is_some_and(|age| age.0 - self.age.0 < START_MAX.0);
        is_early && !self.may_crash_again()
    }

    /// Whether the container keeps ending after it has started, and has not yet outlived its last run.
    fn may_crash_again(&self) -> bool {
        let is_due = |run: Span| run >= FIRST_STATUS_MAX && self.age.0 <= run.0 + EARLY_BACK_OFF.0;
        u64::from(self.times) >= OFTEN && self.last_run().is_some_and(is_due)
    }

    /// The age of the container's earliest restart that is known, or a higher one if some are older than an hour.
    pub(crate) fn first_known(&self) -> Span {
        let earlier = match self.times {
            ..=1 => None,
            times if u64::from(times) > self.in_last_hour() => self.pod_age,
            _ => self.run_age,
        };
        earlier.unwrap_or(self.age)
    }

    /// An estimate from the last run or the pod's whole life, whichever has the higher rate. Without those times, all restarts count.
    pub(crate) fn in_last_hour(&self) -> u64 {
        let times = i64::from(self.times.max(1));
        let last_run = self.last_run().map_or(0, |time| time.0);
        let average_run = self.pod_age.map_or(0, |age| age.0 / times);

        let earlier = (RESTART_RECENT.0 - self.age.0) / last_run.min(average_run).max(1);
        (1 + earlier).clamp(1, times) as u64
    }

    /// About the shortest time in which a container can restart so often.
    pub(crate) fn time_needed(&self) -> Option<Span> {
        Some(self.pod_age?.min(Span(BACK_OFF.0 * i64::from(self.times))))
    }

    /// Those of all containers of the pods, the newest first.
    pub(crate) fn all(subject: &Subject<'a>, pods: &[&Pod]) -> Vec<Self> {
        // Only the whole object has the reason.
        let objects = pods
            .iter()
            .filter_map(|pod| subject.object("Pod", &pod.metadata.name));

        let mut all = Vec::new();
        for pod in objects {
            let status = &pod["status"];
            let containers =
                items(&status["containerStatuses"]).chain(items(&status["initContainerStatuses"]));

            all.extend(containers.filter_map(|container| {
                let end = &container["lastState"]["terminated"];
                Some(Self {
                    age: subject.age(&end["finishedAt"])?,
                    run_age: subject.age(&end["startedAt"]),
                    pod_age: subject.age(&status["startTime"]),
                    reason: end["reason"].as_str()?,
                    pod: text(&pod["metadata"]["name"]),
                    container: text(&container["name"]),
                    times: container["restartCount"].as_u64().unwrap_or(1) as u32,
                })
            }));
        }

        all.sort_by_key(|restart| restart.age);
        all
    }
}
