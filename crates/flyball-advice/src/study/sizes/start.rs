//! Whether pods still start with another CPU request. A crowded node gives a pod no more than it requests, and a probe then kills a slow
//! start again and again.

use flyball_scenario::scenario::scaled::written;
use flyball_sim::number::{float, integer};
use flyball_text::screen::duration::duration_in_words;
use serde_json::Value;

use super::record::Reading;
use super::service::Service;
use super::{Hold, Reason};

/// The default of `progressDeadlineSeconds`.
const PROGRESS_DEADLINE: f64 = 600.0;

/// The smallest request, and that if no start is recorded. Few programs start well with less.
const SMALLEST_MILLI: i64 = 50;
const SMALLEST_UNCHECKED_MILLI: i64 = 100;

/// How the main container has started.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct StartRecord {
    /// The time until its pod was ready.
    pub seconds: f64,
    /// The CPU time that it used until then.
    pub cpu_seconds: f64,
    /// The cores that it used in the next two minutes, beyond those for its load.
    pub warm_up_cores: f64,
}

/// The field that ends a start, and after how many seconds. The first attempt of a probe comes at any time in its first period.
#[derive(Clone, Copy)]
struct Deadline {
    name: &'static str,
    earliest: f64,
    latest: f64,
}

impl StartRecord {
    /// The seconds of a start that gets so many thousandths of a core.
    pub(super) fn seconds_with(self, milli: i64) -> f64 {
        self.seconds
            .max(self.cpu_seconds * 1000.0 / float(milli.max(1)))
    }
}

impl Service {
    /// The probe that kills a container which has not started.
    fn killing_probe(&self) -> Option<Deadline> {
        let main = self.main_containers().next()?;
        let mut names = ["startupProbe", "livenessProbe"].into_iter();
        let name = names.find(|it| main[*it].is_object())?;

        // The API server takes 0 for the default.
        let field = |field: &str| main[name][field].as_f64().filter(|it| *it > 0.0);
        let period = field("periodSeconds").unwrap_or(10.0);
        let latest = field("initialDelaySeconds").unwrap_or(0.0)
            + field("failureThreshold").unwrap_or(3.0) * period;

        Some(Deadline {
            name,
            earliest: latest - period,
            latest,
        })
    }

    /// What ends a start first.
    fn deadline(&self) -> Deadline {
        let name = "progressDeadlineSeconds";
        let progress = self.workload["spec"].get(name).and_then(Value::as_f64);
        let progress = progress.unwrap_or(PROGRESS_DEADLINE);

        let probe = self.killing_probe().filter(|it| it.latest <= progress);
        probe.unwrap_or(Deadline {
            name,
            earliest: progress,
            latest: progress,
        })
    }

    /// Fails unless a start fits its deadline with so many thousandths of a core.
    pub(super) fn check_start(&self, milli: i64) -> Result<(), Reason> {
        match (&self.record.start, self.killing_probe()) {
            (Reading::Read(start), _) => {
                let deadline = self.deadline();
                let seconds = start.seconds_with(milli);

                // A start that gets no slower has been seen to pass.
                let allowed = if seconds > start.seconds {
                    deadline.earliest
                } else {
                    deadline.latest
                };
                Hold::Start.refuse_if(seconds > allowed, || {
                    let [takes, allowed] =
                        [seconds, allowed].map(|it| duration_in_words(integer(it.ceil())));
                    let cpu = if seconds > start.seconds {
                        format!("with only {} of CPU ", written(float(milli)))
                    } else {
                        String::new()
                    };
                    format!(
                        "{cpu}a start takes {takes}, and the {} allows {allowed}",
                        deadline.name
                    )
                })
            }
            (Reading::Failed, _) => {
                Err(Hold::Unread.because("the starts of its pods can't be read"))
            }
            (Reading::Absent, Some(Deadline { name, .. })) => Err(Hold::Start.because(format!(
                "no start of a pod is recorded, and the {name} could kill a slower one"
            ))),
            (Reading::Absent, None) => Ok(()),
        }
    }

    /// Fails if a new pod alone would make the autoscaler add more. The target is in thousandths of a core.
    pub(super) fn check_warm_up(&self, target_milli: f64) -> Result<(), Reason> {
        let extra = self
            .record
            .start
            .read()
            .map_or(0.0, |it| it.warm_up_cores * 1000.0);

        Hold::WarmUp.refuse_if(extra > target_milli, || {
            let [extra, target] = [extra, target_milli].map(written);
            format!("a new pod uses {extra} more CPU while it warms up, which a target of {target} would take for load")
        })
    }

    /// The smallest CPU request, in thousandths of a core.
    pub(super) const fn smallest_cpu(&self) -> i64 {
        match self.record.start {
            Reading::Read(_) => SMALLEST_MILLI,
            Reading::Absent | Reading::Failed => SMALLEST_UNCHECKED_MILLI,
        }
    }
}
