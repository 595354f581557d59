//! The parts of a row that differ for a queue: whether its model fits the record, and what to do without a counter of finished jobs.

use flyball_advice::case::backlog::FixedBacklog;
use flyball_sim::world::World;
use flyball_text::command_line::CommandLine;
use flyball_workloads::object::text;

use super::jobs::Jobs;
use super::{FINISHED_JOBS, QueueMetrics};
use crate::Options;
use crate::fit::{Comparison, Fit, RECORDED_MIN, tenths};
use crate::judge::sentence;
use crate::subject::Subject;

/// The replicas of a queue depend on the luck of single jobs, so their means over this many seconds are compared...
const COMPARED_SECONDS: i64 = 3600;
/// ...and they agree if they differ by at most one pod, or by this part.
const NEAR: f64 = 0.2;

/// Advice needs means that agree in this percentage of the time...
const AGREEING_MIN: f64 = 75.0;
/// ...and pod-hours that differ by at most this percentage. `docs/benchmarks.md` has the measurements.
const POD_HOURS_MAX: f64 = 12.0;

pub(crate) const MATCH: &str =
    "For a queue, MATCH compares the mean replicas of each hour, within one pod or 20%.";

/// How well the model of a queue agrees with its record.
pub(crate) fn fit(comparison: &Comparison<'_>) -> Fit {
    let Comparison { past, sizes } = comparison;
    let steps = past.grid.steps(COMPARED_SECONDS);

    let hours = sizes.chunks(steps).zip(past.desired.chunks(steps));
    let agreeing = hours.filter(|(replayed, recorded)| {
        let [replayed, recorded] =
            [replayed, recorded].map(|it| it.iter().sum::<f64>() / it.len() as f64);
        (replayed - recorded).abs() <= (NEAR * recorded).max(1.0)
    });
    let agreeing: usize = agreeing.map(|(hour, _)| hour.len()).sum();

    Fit {
        agreeing_percent: tenths(agreeing as f64 * 100.0 / sizes.len() as f64),
        ..comparison.fit()
    }
}

pub(crate) fn is_good(fit: Fit) -> bool {
    fit.agreeing_percent >= AGREEING_MIN
        && fit.pod_hours_percent.abs() <= POD_HOURS_MAX
        && fit.recorded_percent >= RECORDED_MIN
}

/// What can make the model of a queue differ from its record.
pub(crate) fn possible_causes(jobs: &Jobs) -> Vec<String> {
    let summary = &jobs.summary;
    let counted = if summary.counts_running {
        "leaves out"
    } else {
        "also counts"
    };

    vec![
        format!(
            "{} {counted} the running jobs (annotation flyball.dev/metric-kind)",
            summary.metric
        ),
        format!("--jobs-per-pod is not {}", summary.jobs_per_pod),
        "the counter has the jobs of other workloads, or lacks some".to_owned(),
        "the time of a job changes, or jobs are retried".to_owned(),
    ]
}

/// A recorded backlog that keeps settings from being compared, with what to do instead.
#[derive(Clone, Debug)]
pub(crate) struct Backlog {
    /// A clause.
    pub why: String,
    pub notes: [String; 2],
    /// The outline of a scenario with its queue.
    pub scenario: Option<String>,
    /// The command that names a counter of finished jobs, if one would allow advice.
    pub command: Option<String>,
}

impl Backlog {
    pub(crate) fn of(subject: &Subject, world: &World, options: &Options) -> Option<Self> {
        let backlog = FixedBacklog::of(world, 0)?;
        let queue = QueueMetrics::of(subject);

        let remedy = match &queue {
            Ok(_) => format!(
                "For advice, name a counter of its finished jobs, with --finished-jobs or the annotation {FINISHED_JOBS}."
            ),
            Err(why) => {
                let why = sentence(&format!("its queue can't be simulated: {why}"));
                why + &QueueMetrics::remedy(subject).map_or_default(|remedy| format!(" {remedy}"))
            }
        };
        let command = queue.is_ok().then(|| {
            let command = CommandLine::new("flyball backtest")
                .arg(format!(
                    "{}/{}",
                    text(&subject.manifest, "/kind").to_lowercase(),
                    text(&subject.manifest, "/metadata/name")
                ))
                .fixed("-n")
                .arg(subject.namespace())
                .fixed("--finished-jobs COUNTER");
            options
                .source_flags
                .iter()
                .fold(command, CommandLine::arg)
                .to_string()
        });

        Some(Self {
            why: format!("the metric {}", backlog.reason()),
            notes: [remedy, backlog.override_remedy()],
            scenario: backlog.scenario,
            command,
        })
    }
}
