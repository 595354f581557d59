//! Is a workload worse off with Flyball? The same days run with the built-in controller alone, and with Flyball in each mode.
//!
//! No measure may be more than 20% worse, summed over the seeds of a kind of day, unless `exceptions` names the reason.

mod day;
mod exceptions;

use std::io::Write;

use anyhow::Result;
use flyball_core::release::Release;
use rayon::prelude::*;

use super::demand::Metric;
use day::Day;

const SEEDS: u64 = 4;
const ALLOWED_PERCENT: usize = 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Mode {
    Shadow,
    Wake,
    Write,
    /// Assist mode with the short period also manages scale-down, and keeps the busy pods of a queue.
    ScaleDown,
    Twin,
    Replace,
}

/// What happens on a day. Unless it says otherwise, the load rises for 150 seconds, and pods start within seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Story {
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
    HangingMetric,
    /// Flyball is killed, and starts again.
    Restart,
}

impl Story {
    const ALL: [Self; 12] = [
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
        Self::HangingMetric,
        Self::Restart,
    ];

    fn has_bursts(self) -> bool {
        matches!(
            self,
            Self::Bursts | Self::BurstsWithPolicy | Self::BurstsWithoutWindow
        )
    }

    fn is_fall(self) -> bool {
        matches!(self, Self::Fall | Self::FallWithEdits)
    }

    /// To save time, variations run only with the metrics for which they matter.
    fn runs_with(self, metric: Metric) -> bool {
        match self {
            Self::Rise | Self::Bursts | Self::Fall => true,
            Self::BurstsWithPolicy | Self::BurstsWithoutWindow | Self::FallWithEdits => {
                metric.is_queue()
            }
            _ => metric != Metric::PodLatency,
        }
    }

    fn is_lasting_rise(self) -> bool {
        matches!(self, Self::Rise | Self::RiseWithSlowPods)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Measure {
    Interrupted,
    Waiting,
    PodTime,
    Peak,
}

impl Measure {
    const ALL: [Self; 4] = [Self::Interrupted, Self::Waiting, Self::PodTime, Self::Peak];

    fn of(self, outcome: &Outcome) -> usize {
        match self {
            Self::Interrupted => outcome.interrupted,
            Self::Waiting => outcome.waited_seconds,
            Self::PodTime => outcome.pod_seconds,
            Self::Peak => outcome.peak,
        }
    }
}

/// What became of a workload, summed over days.
#[derive(Clone, Default)]
struct Outcome {
    days: usize,
    interrupted: usize,
    waited_seconds: usize,
    pod_seconds: usize,
    /// The highest replica count.
    peak: usize,
    warnings: Vec<String>,
}

/// One kind of day in one mode.
struct Comparison {
    metric: Metric,
    story: Story,
    mode: Mode,
    release: Release,
    alone: Outcome,
    with_flyball: Outcome,
}

/// Runs all days, prints their measures without and with Flyball, and returns what is wrong.
pub fn run(out: &mut dyn Write) -> Result<Vec<String>> {
    let all = Metric::ALL.into_iter().flat_map(|metric| {
        Story::ALL
            .into_iter()
            .filter(move |story| story.runs_with(metric))
            .map(move |story| (metric, story))
    });
    let chosen: Vec<_> = flyball_testkit::cases_of(all).collect();

    let kinds = chosen
        .into_par_iter()
        .map(|(metric, story)| compare(metric, story));
    let kinds: Vec<_> = kinds.collect::<Result<_>>()?;

    let mut problems = Vec::new();
    for one in kinds.iter().flatten() {
        let name = format!(
            "{:?}, {:?}, {:?} on {}",
            one.metric, one.story, one.mode, one.release
        );
        let measures = Measure::ALL.map(|measure| one.print(measure));
        writeln!(out, "{name}: {}", measures.join(", "))?;

        problems.extend(
            one.problems()
                .iter()
                .map(|problem| format!("{name}: {problem}")),
        );
    }
    Ok(problems)
}

fn compare(metric: Metric, story: Story) -> Result<Vec<Comparison>> {
    let mut all = Vec::new();

    // Without options, the other modes decide as the built-in controller does, so one seed is enough. But a restart shifts
    // their syncs, which only evens out over several seeds.
    let few = if story == Story::Restart { SEEDS } else { 1 };

    for (minor, seeds, modes) in [
        (34, SEEDS, &[Mode::Write, Mode::ScaleDown][..]),
        (37, SEEDS, &[Mode::Wake, Mode::ScaleDown]),
        (37, few, &[Mode::Shadow, Mode::Twin, Mode::Replace]),
    ] {
        let release = Release::nearest(minor);
        let sum = |mode| -> Result<Outcome> {
            let mut sum = Outcome::default();
            for seed in 0..seeds {
                Day {
                    metric,
                    story,
                    seed,
                    release,
                    mode,
                }
                .add_to(&mut sum)?;
            }
            Ok(sum)
        };

        let alone = sum(None)?;
        for &mode in modes {
            all.push(Comparison {
                metric,
                story,
                mode,
                release,
                alone: alone.clone(),
                with_flyball: sum(Some(mode))?,
            });
        }
    }
    Ok(all)
}

impl Comparison {
    fn problems(&self) -> Vec<String> {
        let worse = Measure::ALL.into_iter().filter(|measure| {
            !self.is_within(*measure, ALLOWED_PERCENT) && !self.is_excepted(*measure)
        });
        let mut problems: Vec<_> = worse.map(|measure| self.print(measure)).collect();

        // Otherwise, assist mode could pass by doing nothing.
        if self.story.is_lasting_rise() && self.assists() {
            if self.expects_gain() && self.with_flyball.waited_seconds >= self.alone.waited_seconds
            {
                problems.push(format!("no gain: {}", self.print(Measure::Waiting)));
            }

            let warnings = self.with_flyball.warnings.iter();
            problems.extend(warnings.filter(|text| !self.expects_warning(text)).cloned());
        }

        // A job can start between the read of the loads and the scale-down, so a few are interrupted.
        let protects =
            self.mode == Mode::ScaleDown && self.metric.is_queue() && self.story == Story::Fall;
        if protects && 4 * self.with_flyball.interrupted > self.alone.interrupted {
            problems.push(format!(
                "busy pods are removed: {}",
                self.print(Measure::Interrupted)
            ));
        }

        let writes = matches!(self.mode, Mode::Write | Mode::Twin | Mode::Replace);
        if self.story == Story::SelfHeal && writes && !self.has_warned("argocd-controller") {
            problems.push("no warning names Argo CD".to_owned());
        }
        problems
    }

    fn assists(&self) -> bool {
        matches!(self.mode, Mode::Wake | Mode::Write | Mode::ScaleDown)
    }

    fn has_warned(&self, text: &str) -> bool {
        self.with_flyball
            .warnings
            .iter()
            .any(|one| one.contains(text))
    }

    /// Whether Flyball is at most `percent` worse.
    fn is_within(&self, measure: Measure, percent: usize) -> bool {
        100 * measure.of(&self.with_flyball) <= (100 + percent) * measure.of(&self.alone)
    }

    fn print(&self, measure: Measure) -> String {
        format!(
            "{measure:?} {} -> {}",
            measure.of(&self.alone),
            measure.of(&self.with_flyball)
        )
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn no_workload_is_worse_off_with_flyball() {
        let problems = super::run(&mut std::io::stdout()).unwrap();

        assert!(problems.is_empty(), "{problems:#?}");
    }
}
