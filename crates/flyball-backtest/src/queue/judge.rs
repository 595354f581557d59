//! The parts of a row that differ for a queue: whether its model fits the record, the verdict on a proposal, and what to do without a
//! counter of finished jobs.

use flyball_advice::study::backlog::FixedBacklog;
use flyball_sim::figures::usage::{Usage, waits};
use flyball_sim::world::World;
use flyball_text::command_line::CommandLine;

use super::jobs::Jobs;
use super::{FINISHED_JOBS, QueueMetrics};
use crate::fit::{Comparison, Fit, RECORDED_MIN, tenths};
use crate::judge::sentence;
use crate::subject::Subject;
use crate::{Report, Row};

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

/// Whether more than 5% of the jobs wait too long.
pub(crate) fn misses_wait(usage: &Usage) -> bool {
    waits(usage).is_some_and(|waits| !waits.is_met())
}

/// Fails if a recorded backlog keeps settings from being compared. The row then says what to do instead.
pub(crate) fn refuse_backlog(
    row: &mut Row,
    subject: &Subject,
    world: &World,
) -> Result<(), String> {
    let Some(backlog) = FixedBacklog::of(world, 0) else {
        return Ok(());
    };

    let remedy = match QueueMetrics::of(subject) {
        Ok(_) => {
            let command = CommandLine::new("flyball backtest")
                .arg(format!("{}/{}", row.kind.to_lowercase(), row.name))
                .fixed("-n")
                .arg(&row.namespace)
                .fixed("--finished-jobs COUNTER");
            row.queue_command = Some(command.to_string());

            format!(
                "For advice, name a counter of its finished jobs, with --finished-jobs or the annotation {FINISHED_JOBS}."
            )
        }
        Err(why) => {
            let why = sentence(&format!("its queue can't be simulated: {why}"));
            let remedy = QueueMetrics::remedy(subject).map(|it| format!(" {it}"));
            why + &remedy.unwrap_or_default()
        }
    };

    row.notes.splice(..0, [remedy, backlog.override_remedy()]);
    row.queue_scenario.clone_from(&backlog.scenario);
    Err(format!("the metric {}", backlog.reason()))
}

/// Adds the flags that name the files, the cluster and Prometheus to each command that the report suggests.
pub fn complete_queue_commands(report: &mut Report, flags: &[String]) {
    let rows = report.autoscalers.iter_mut();

    for command in rows.filter_map(|row| row.queue_command.as_mut()) {
        for flag in flags {
            command.push(' ');
            command.push_str(&CommandLine::default().arg(flag).to_string());
        }
    }
}
