//! The short form of a report: the verdict, the chart, and overload, peak, cost and scaling actions.

use std::fmt::{self, Write as _};

use flyball_sim::figures::usage::Usage;
use flyball_sim::timing::timings_note;

use super::{
    Log, More, figures, figures_of_run, results, write_chart, write_head, write_log, write_part,
};
use crate::output::report::rated::Rated;
use crate::output::report::{AutoscalerReport, Report};

/// The short form of [`rated`](super::rated). Without a log, it fits on one screen for each autoscaler.
pub fn brief(rated: &Rated, form: (Log, usize), before: usize, all: usize) -> String {
    let (log, width) = form;
    let report = &rated.report;
    write_part(
        report,
        Some(rated),
        before,
        all,
        |text, autoscaler, more| write(text, report, autoscaler, more, log, width),
    )
}

fn write(
    text: &mut String,
    report: &Report,
    autoscaler: &AutoscalerReport,
    more: More<'_>,
    log: Log,
    width: usize,
) -> fmt::Result {
    write_head(text, report, autoscaler, more, log)?;
    write_chart(text, report, autoscaler, width, more)?;
    if log != Log::None {
        write_log(text, &autoscaler.syncs, log, more.start_ms)?;
        writeln!(text)?;
    }

    let usage = more.results.map(|results| &results.usage);
    let has_means = more.results.is_some_and(|it| it.timings.is_some());

    let mut printed = figures_of_run(report, autoscaler);
    if let Some(mean) = usage.filter(|_| has_means) {
        printed.scaling_actions = mean.changes;
        printed.seconds_above_target = mean.overload_duration();
    }

    let all = figures(&printed);
    let named = |wanted: &str| {
        let (value, name, what) = all.iter().find(|(_, name, _)| *name == wanted)?;
        Some((value.clone(), *name, (*what).to_owned()))
    };
    // Without a capacity, the time above the target stands for overload. If no metric reads a load, it is unknown.
    let line = usage.and_then(|usage| usage.line.as_ref());
    let has_capacity = line.is_some_and(|line| !line.is_own_target());
    let has_waits = usage.is_some_and(|usage| usage.waits.is_some());
    let above = named("above target")
        .filter(|_| !has_capacity && !has_waits && !autoscaler.metrics.is_empty());

    let rows = above
        .into_iter()
        .chain(usage.and_then(peak).filter(|_| !has_waits))
        .chain(more.results.map_or_default(results))
        .chain(named("scaling actions"));
    for (value, name, what) in rows {
        writeln!(text, "{value:>10}  {name:<17}  {what}")?;
    }

    if has_means {
        writeln!(text, "{}", timings_note())?;
    }
    Ok(())
}

/// The row with the highest load of a pod; `None` if no metric has a load.
fn peak(usage: &Usage) -> Option<(String, &'static str, String)> {
    usage.line.as_ref()?;

    let unit = usage.peak_unit();
    let what = format!("highest load of a pod, in percent of its {unit}");
    Some((format!("{:.0}%", usage.peak()), "peak", what))
}
