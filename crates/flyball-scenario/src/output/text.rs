//! Prints a report for people: results, a chart of the pods, the syncs, and the parts of the delay. All
//! values are taken from the report.

mod brief;
mod chart;
pub mod grid;

use std::fmt::{self, Write as _};

use flyball_core::policy::Profile;
use flyball_core::release::Release;
use flyball_sim::Second;
use flyball_sim::figures::capacity::{Basis, overload_words};
use flyball_sim::figures::cost::Requested;
use flyball_sim::figures::measured_cpu::TRUE_LOAD_UNKNOWN;
use flyball_sim::number::{index, integer};
use flyball_sim::timing::timings_note;
use flyball_text::screen::duration::duration_in_words;
use flyball_text::words::{grouped, harmless};
use jiff::Timestamp;

use crate::output::report::rated::{Rated, Results};
use crate::output::report::{AutoscalerReport, FiguresReport, MetricReport, Report, SyncReport};
pub use brief::brief;
use chart::Chart;

/// The height of the chart. With it, the short form of a report and its assumptions fit into 24 rows.
const POD_ROWS: usize = 3;

/// Which syncs are printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Log {
    /// All.
    All,
    /// Those that did not scale.
    Holds,
    /// None.
    None,
}

/// A time as `m:ss`, or as `h:mm:ss` from one hour on.
pub fn clock(second: Second) -> impl fmt::Display {
    fmt::from_fn(move |f| {
        let hours = second / 3600;
        let minutes = second / 60 % 60;
        let seconds = second % 60;
        match hours {
            0 => write!(f, "{minutes}:{seconds:02}"),
            _ => write!(f, "{hours}:{minutes:02}:{seconds:02}"),
        }
    })
}

/// A second of a run: the date and time in UTC if its start is known, and else as [`clock`].
fn time(start_ms: Option<i64>, second: Second) -> String {
    let at_ms = start_ms.map(|start_ms| start_ms.saturating_add(i64::from(second) * 1000));
    match at_ms.and_then(|at_ms| Timestamp::from_millisecond(at_ms).ok()) {
        // The file only has times of day.
        Some(at) if start_ms < Some(86_400_000) => at.strftime("%H:%M:%S").to_string(),
        Some(at) => at.strftime("%Y-%m-%d %H:%M:%S").to_string(),
        None => clock(second).to_string(),
    }
}

/// An amount with three significant digits, or more if it has them before the point: `0.0421`, `1.16`, `12,040`.
pub fn amount(value: f64) -> String {
    let decimals = match value.abs() {
        100.0.. | 0.0 => return grouped(integer(value.round())),
        10.0.. => 1,
        1.0.. => 2,
        0.1.. => 3,
        _ => 4,
    };
    format!("{value:.decimals$}")
}

/// What the pods request before and after a change, in a sentence.
pub fn compare_requested(old: Requested, new: Requested) -> String {
    let [cores, old_cores, gib, old_gib] =
        [new.core_hours, old.core_hours, new.gib_hours, old.gib_hours].map(amount);

    match (cores == old_cores, gib == old_gib) {
        (true, false) => format!("The pods request {gib} GiB-hours instead of {old_gib}."),
        (false, true) => format!("The pods request {cores} core-hours instead of {old_cores}."),
        _ => format!(
            "The pods request {cores} core-hours instead of {old_cores}, and {gib} GiB-hours instead of {old_gib}."
        ),
    }
}

/// What a [`Rated`] report has in addition, for one autoscaler.
#[derive(Clone, Copy, Default)]
struct More<'r> {
    results: Option<&'r Results>,
    start_ms: Option<i64>,
}

/// The names of results about the load in relation to the targets.
const USE: &[&str] = &[
    "above target",
    "peak utilization",
    "95th percentile",
    "median",
    "time to react",
];

/// [`part`] with overload and cost, and with the times of the export.
pub fn rated(rated: &Rated, form: (Log, usize), before: usize, all: usize) -> String {
    let (log, width) = form;
    detailed(&rated.report, Some(rated), log, width, before, all)
}

/// The long form of a report. The scenario has `all` autoscalers, of which `before` are in earlier
/// parts.
pub fn detailed(
    report: &Report,
    rated: Option<&Rated>,
    log: Log,
    width: usize,
    before: usize,
    all: usize,
) -> String {
    write_part(report, rated, before, all, |text, autoscaler, more| {
        write_autoscaler(text, report, autoscaler, more, log, width)
    })
}

/// Joins the texts that `write` makes for each autoscaler.
fn write_part(
    report: &Report,
    rated: Option<&Rated>,
    before: usize,
    all: usize,
    write: impl Fn(&mut String, &AutoscalerReport, More<'_>) -> fmt::Result,
) -> String {
    let mut text = String::new();
    for (index, autoscaler) in report.autoscalers.iter().enumerate() {
        if before + index > 0 {
            text.push('\n');
        }
        if all > 1 {
            let _ = write!(text, "{}: ", harmless(&autoscaler.name));
        }

        let more = rated.map_or_else(More::default, |rated| More {
            results: rated.results.get(index),
            start_ms: rated.start_ms,
        });
        let _ = write(&mut text, autoscaler, more);
    }
    text
}

/// The results of two runs next to each other, for the first autoscaler of each.
pub(crate) fn compared(one: &Report, other: &Report) -> String {
    let results = |report: &Report| {
        report
            .autoscalers
            .first()
            .map(|first| (first.name.clone(), figures(&figures_of_run(report, first))))
    };
    let (Some((_, one)), Some((_, other))) = (results(one), results(other)) else {
        return "there is no autoscaler to compare\n".to_owned();
    };
    let mut text = format!("{:<22} {:>18} {:>18}\n", "", "input", "--compare");
    for ((mine, name, _), (theirs, ..)) in one.iter().zip(&other) {
        text.push_str(&side_by_side(name, mine, theirs));
    }
    text
}

/// [`compared`] with overload and cost.
pub fn compared_rated(one: &Rated, other: &Rated) -> String {
    let mut text = compared(&one.report, &other.report);
    let both = one.results.first().zip(other.results.first());
    let Some((one, other)) = both else {
        return text;
    };

    let mut sides = [one.clone(), other.clone()];
    let lines = sides.iter_mut().filter_map(|it| it.usage.line.as_mut());
    let mut targets: Vec<_> = lines.filter(|line| line.basis == Basis::Target).collect();
    // Both are measured against the same target, so they share a row.
    if targets.iter().any(|line| line.is_old_target) {
        for line in &mut targets {
            line.is_old_target = true;
        }
    }

    let [one, other] = sides.each_ref().map(results);
    for (mine, name, _) in &one {
        let theirs = other.iter().find(|(_, other, _)| other == name);
        text.push_str(&side_by_side(
            name,
            mine,
            theirs.map_or("-", |(value, ..)| value),
        ));
    }

    // With another request or limit, the overload can have another name.
    for (theirs, name, _) in &other {
        if one.iter().all(|(_, known, _)| known != name) {
            text.push_str(&side_by_side(name, "-", theirs));
        }
    }

    if both.is_some_and(|(one, _)| one.measured_at_limit) {
        text.extend([TRUE_LOAD_UNKNOWN, "\n"]);
    }
    if both.is_some_and(|(one, _)| one.timings.is_some()) {
        text.extend([&timings_note(), "\n"]);
    }
    text
}

fn side_by_side(name: &str, mine: &str, theirs: &str) -> String {
    let mark = if mine == theirs { "" } else { "  differs" };
    format!("{name:<22} {mine:>18} {theirs:>18}{mark}\n")
}

/// The first row of [`csv`].
pub const CSV_HEADER: &str =
    "autoscaler,second,from,to,recommendation,ratio,reporting,existing,hold\n";

/// One row for each sync, below a row with the names of the columns.
pub fn csv(report: &Report) -> String {
    let mut text = CSV_HEADER.to_owned();
    for autoscaler in &report.autoscalers {
        for sync in &autoscaler.syncs {
            let SyncReport {
                at,
                from,
                to,
                existing,
                ..
            } = sync;
            let reporting = sync.reporting.map_or_default(|pods| pods.to_string());
            let recommended = sync
                .recommendation
                .map_or_default(|recommended| recommended.to_string());
            let ratio = sync.ratio.map_or_default(|ratio| ratio.to_string());
            let hold = sync.hold.as_deref().unwrap_or_default();

            let _ = writeln!(
                text,
                "{},{at},{from},{to},{recommended},{ratio},{reporting},{existing},{hold}",
                harmless(&autoscaler.name)
            );
        }
    }
    text
}

fn write_autoscaler(
    text: &mut String,
    report: &Report,
    autoscaler: &AutoscalerReport,
    more: More<'_>,
    log: Log,
    width: usize,
) -> fmt::Result {
    let rules = if autoscaler.has_behavior {
        "from spec.behavior"
    } else {
        "the controller's defaults, because spec.behavior is not set"
    };
    write_head(text, report, autoscaler, more, log)?;
    writeln!(text, "windows and limits: {rules}")?;
    writeln!(text)?;

    for (value, name, what) in more.results.map_or_default(results) {
        writeln!(text, "{value:>10}  {name:<21}  {what}")?;
    }
    if more.results.is_some_and(|it| it.timings.is_some()) {
        writeln!(text, "{}; the rest is from one run:", timings_note())?;
    }
    write_figures(text, report, autoscaler)?;
    write_chart(text, report, autoscaler, width, more)?;
    write_log(text, &autoscaler.syncs, log, more.start_ms)?;
    write_budget(text, autoscaler)
}

/// The verdict, and what was simulated.
fn write_head(
    text: &mut String,
    report: &Report,
    autoscaler: &AutoscalerReport,
    more: More<'_>,
    log: Log,
) -> fmt::Result {
    writeln!(text, "{}", harmless(&autoscaler.summary))?;
    if let Some(cause) = more
        .results
        .and_then(|results| results.empty_queue.as_ref())
    {
        writeln!(text, "{cause}")?;
    }
    if let Some(assumed) = more.results.and_then(|it| it.assumed_count.as_ref()) {
        writeln!(text, "{assumed}")?;
    }
    if more
        .results
        .is_some_and(|results| results.measured_at_limit)
    {
        writeln!(text, "{TRUE_LOAD_UNKNOWN}")?;
    }

    let pace = more.results.and_then(|results| results.pace.clone());
    let pace = pace.unwrap_or_else(|| format!("a sync every {} s", autoscaler.period_seconds));
    let name = harmless(&autoscaler.name);
    let length = duration_in_words(report.seconds);
    writeln!(
        text,
        "{name} for {length}, {pace}, {}",
        profile(report.profile)
    )?;

    let mut syncs = autoscaler.syncs.iter();
    if log == Log::None && syncs.all(|sync| sync.recommendation.is_none()) {
        // The first line only has the end of a long reason.
        let first = autoscaler.syncs.first();
        let sentence = first.map_or("", |sync| &sync.text);
        writeln!(text, "{}", harmless(sentence))?;
    }
    Ok(())
}

/// How the autoscaler decides with the profile of this name.
fn profile(name: &str) -> String {
    match Release::named(name) {
        _ if name == Profile::Upstream.name() => format!("as in Kubernetes {}", Release::DEFAULT),
        Some(release) => format!("as in Kubernetes {release}"),
        None => format!("with the profile {name}"),
    }
}

/// Overload and cost, in the form of [`figures`].
fn results(results: &Results) -> Vec<(String, &'static str, String)> {
    let usage = &results.usage;
    let mut rows = Vec::new();
    if let Some(waits) = usage.waits {
        let acceptable = duration_in_words(waits.acceptable_seconds);
        rows.extend([
            (
                waits.late(),
                "late jobs",
                format!("jobs that wait longer than {acceptable} (--wait)"),
            ),
            (
                format!("{} s", waits.p95_seconds),
                "wait",
                "95% of the jobs wait at most this long".to_owned(),
            ),
        ]);
    }

    // The time above the target has its own line.
    if let Some(line) = usage.line.as_ref().filter(|it| !it.is_own_target()) {
        let what = format!("time with {}", line.describe());
        rows.push((
            format!("{} s", usage.overload_duration()),
            overload_words(line),
            what,
        ));
    }

    let hours = match results.requested {
        None => vec![(results.pod_hours, "pod-hours", "the cost")],
        Some(requested) => vec![
            (results.pod_hours, "pod-hours", "the time of all pods"),
            (requested.core_hours, "core-hours", "requested CPU"),
            (requested.gib_hours, "GiB-hours", "requested memory"),
            (
                requested.weighted_pod_hours,
                "weighted hours",
                "the cost, in hours of today's pod",
            ),
        ],
    };
    for (value, name, what) in hours {
        rows.push((amount(value), name, what.to_owned()));
    }

    if let Some(cost) = results.cost {
        let time = duration_in_words((usage.seconds - 1).max(0));
        rows.push((
            amount(cost),
            "cost",
            format!("at the given price, for {time}"),
        ));
    }
    rows
}

/// The results, one line each: value, name, explanation.
pub(crate) fn figures(figures: &FiguresReport) -> Vec<(String, &'static str, &'static str)> {
    let percent =
        |value: Option<f64>| value.map_or_else(|| "-".to_owned(), |value| format!("{value}%"));
    vec![
        (
            format!("{} s", figures.seconds_above_target),
            "above target",
            "time with the load per pod above a target",
        ),
        (
            format!("{}%", figures.peak_percent),
            "peak utilization",
            "highest load, in percent of request or target",
        ),
        (
            percent(figures.p95_percent),
            "95th percentile",
            "load not exceeded in 95% of the time",
        ),
        (
            percent(figures.median_percent),
            "median",
            "load not exceeded in half of the time",
        ),
        (
            figures.pod_seconds.to_string(),
            "pod-seconds",
            "pods, summed over all seconds",
        ),
        (
            format!("{}", figures.unserved_core_seconds),
            "unserved core-seconds",
            "cpu above the limits, or else the requests",
        ),
        (
            figures.scaling_actions.to_string(),
            "scaling actions",
            "changes of the replica count",
        ),
        (
            figures.flaps.to_string(),
            "flaps",
            "changes reversed within 10 minutes",
        ),
        (
            format!("{} s", figures.reaction_seconds),
            "time to react",
            "longest time above a target before a scale-up",
        ),
        (
            figures.max_replicas.to_string(),
            "max replicas",
            "highest replica count",
        ),
        (
            figures.final_replicas.to_string(),
            "final replicas",
            "replica count at the end",
        ),
    ]
}

/// The figures with no time that is longer than the run. The counts include both its first and its last second.
fn figures_of_run(report: &Report, autoscaler: &AutoscalerReport) -> FiguresReport {
    let mut printed = autoscaler.figures.clone();
    printed.seconds_above_target = printed.seconds_above_target.min(report.seconds.into());
    printed
}

fn write_figures(text: &mut String, report: &Report, autoscaler: &AutoscalerReport) -> fmt::Result {
    // If no metric reads a load, the utilization is unknown.
    let unknown = if autoscaler.metrics.is_empty() {
        USE
    } else {
        &[]
    };
    for (value, name, what) in figures(&figures_of_run(report, autoscaler)) {
        let value = if unknown.contains(&name) { "?" } else { &value };
        writeln!(text, "{value:>10}  {name:<21}  {what}")?;
    }

    if autoscaler.metrics.len() > 1 {
        for metric in &autoscaler.metrics {
            let MetricReport {
                name,
                seconds_above_target: above,
                peak_percent: peak,
                target_percent: target,
            } = metric;
            let name = harmless(name);
            let above = (*above).min(report.seconds.into());
            writeln!(
                text,
                "{above:>8} s  above target: {name}, highest load {peak}%, target {target}%"
            )?;
        }
    }

    for (hold, syncs) in &autoscaler.figures.holds {
        writeln!(text, "{syncs:>10}  did not scale: {hold}")?;
    }
    Ok(())
}

fn write_chart(
    text: &mut String,
    report: &Report,
    autoscaler: &AutoscalerReport,
    width: usize,
    more: More<'_>,
) -> fmt::Result {
    writeln!(text)?;
    let spans = &report.workloads[autoscaler.workload].pods;
    let ready = |at: Second| {
        spans
            .iter()
            .rev()
            .find(|span| span.at <= at)
            .map_or(0, |span| span.pods.ready)
    };
    let seconds = (0..=report.seconds).step_by(index(report.step_seconds));
    let pods: Vec<_> = seconds.map(|at| Some(f64::from(ready(at)))).collect();
    let chart = Chart {
        title: "ready pods",
        values: &pods,
        width,
        height: POD_ROWS,
    };
    write!(text, "{chart}")?;

    let first = time(more.start_ms, 0);
    let last = time(more.start_ms, report.seconds);
    let width = (width + 3).saturating_sub(first.len());
    writeln!(text, "    {first}{last:>width$}")
}

fn write_log(
    text: &mut String,
    syncs: &[SyncReport],
    log: Log,
    start_ms: Option<i64>,
) -> fmt::Result {
    if log == Log::None {
        return Ok(());
    }

    let width = time(start_ms, 0).len().max(8);
    writeln!(
        text,
        "\n{:>width$}  {:>9}  {:>11}  decision",
        "time", "reporting", "recommended"
    )?;

    for sync in syncs
        .iter()
        .filter(|sync| log == Log::All || sync.from == sync.to)
    {
        let pods = sync.reporting.map_or_else(
            || "-".to_owned(),
            |reporting| format!("{reporting}/{}", sync.existing),
        );
        let recommended = sync
            .recommendation
            .map_or_else(|| "-".to_owned(), |recommended| recommended.to_string());
        writeln!(
            text,
            "{:>width$}  {pods:>9}  {recommended:>11}  {}",
            time(start_ms, sync.at),
            harmless(&sync.text)
        )?;
    }
    Ok(())
}

fn write_budget(text: &mut String, autoscaler: &AutoscalerReport) -> fmt::Result {
    let budget = &autoscaler.budget;
    let parts = budget.parts().map(|(name, seconds)| match seconds {
        Some(seconds) => format!("{name} {seconds} s"),
        None => format!("{name} without end"),
    });
    writeln!(
        text,
        "\ntypical time from a rise in load until new pods are ready:\n{}",
        parts.join(" + ")
    )?;
    match budget.total() {
        Some(total) => writeln!(
            text,
            "{total} s in total; the longest part is the {}",
            budget.dominant
        ),
        None => writeln!(text, "new pods never become ready"),
    }
}
