//! A report as text, CSV and HTML. The three share the cells of the table, and compute no figure of their own.

mod html;
mod summary;
mod svg;
pub mod terminal;

use flyball_advice::advice::Surge;
use flyball_advice::advice::sizes::Sizes;
use flyball_text::screen::duration::duration_in_words;
use flyball_text::words::{grouped, harmless};

pub use html::html;

use self::summary::{monthly_costs, totals, unseen};
use crate::cost::Cost;
use crate::judge::sentence;
use crate::offer::OfferedAutoscaler;
use crate::past_change::PastChange;
use crate::queue::judge as queue;
use crate::row::Figures;
use crate::total::saved_percent;
use crate::{Outcome, Report, Row};

/// The autoscalers that a note names, unless all are asked for.
const NAMED_MAX: usize = 5;

const MATCH: &str = "MATCH is the time in which the replayed replica count was within one pod or 10% of the recorded one. \
    The other results are simulated with today's settings; behavior is assumed unchanged.";
const SHORT_MATCH: &str =
    "MATCH is how well a replay matches the real replicas. --details prints more.";
const UNSEARCHED: &str = "* Not searched: only about ten settings were tried. Leave out --search-time for the full search.";

/// A line for each workload, with plain numbers.
pub fn csv(report: &Report) -> String {
    const COLUMNS: &str = "namespace,kind,name,outcome,summary,searched,fit/agreeing_percent,fit/pod_hours_percent,\
        today/overload,today/pod_hours,today/cost,today/overload_seconds,today/changes,today/flaps,\
        changed/pod_hours,changed/cost,changed/overload_seconds,changed/changes,changed/flaps,gain,overloaded,\
        cost/before/cores,cost/after/cores,cost/before/gib,cost/after/gib,cost/before/monthly,cost/after/monthly";
    let mut writer = csv::Writer::from_writer(Vec::new());
    // Writing to memory can't fail.
    let _ = writer.write_record(COLUMNS.replace('/', "_").split(','));
    for row in report.rows() {
        let row = serde_json::json!(row);
        let cell = |column| match row.pointer(&format!("/{column}")) {
            None | Some(serde_json::Value::Null) => String::new(),
            // A spreadsheet would run a text that begins like a formula.
            Some(serde_json::Value::String(text)) if text.starts_with(['=', '+', '-', '@']) => {
                format!("'{}", harmless(text))
            }
            Some(serde_json::Value::String(text)) => harmless(text),
            Some(other) => other.to_string(),
        };
        let _ = writer.write_record(COLUMNS.split(',').map(cell));
    }
    String::from_utf8_lossy(&writer.into_inner().unwrap_or_default()).into_owned()
}

/// The heads of the table.
fn heads(report: &Report) -> [String; 6] {
    let rows = report.noun().trim_end_matches('s').to_uppercase();
    [&rows, "MATCH", "POD-HOURS", "OVERLOAD", "GAIN", "CHANGE"].map(str::to_owned)
}

fn heading(report: &Report) -> String {
    let since = &report.since;
    let until = &report.until;
    let step = report.step_seconds;
    format!("From {since} to {until}. Peaks under {step} s don't show.")
}

fn legend(report: &Report, has_details: bool) -> Vec<String> {
    let is_partly = report.rows().iter().any(is_unsearched);
    let has_queue = report.rows().iter().any(|row| row.queue.is_some());
    let lines = [
        Some(if has_details { MATCH } else { SHORT_MATCH }),
        (has_queue && has_details).then_some(queue::MATCH),
        is_partly.then_some(UNSEARCHED),
    ];
    let lines = lines.into_iter().flatten().map(str::to_owned);
    unseen(report).into_iter().chain(lines).collect()
}

fn missing(report: &Report) -> impl Iterator<Item = String> {
    report.missing.iter().map(|one| {
        let series = one.series;
        let effect = one.effect;
        let remedy = one.remedy;
        format!("Prometheus has no {series}, so {effect}. To get it, {remedy}.")
    })
}

fn is_unsearched(row: &Row) -> bool {
    !row.judgement.searched && matches!(row.judgement.outcome, Outcome::Change | Outcome::Keep)
}

/// The notes of a row, after the reasons for its verdict. The gain of each field and the surge are details. Unless the row `is_alone`,
/// so is what the table says about its sizes.
fn notes_of(row: &Row, has_details: bool, is_alone: bool) -> Vec<String> {
    let reason = match (row.judgement.outcome, row.fit) {
        (Outcome::NoFit, Some(fit)) => Some(format!(
            "The replica counts agree in {:.0}% of the time, and pod-hours differ by {:+.1}%. {}",
            fit.agreeing_percent.floor(),
            fit.pod_hours_percent,
            sentence(&row.judgement.summary)
        )),
        (Outcome::NoAdvice | Outcome::Unknown, _) => Some(sentence(&row.judgement.summary)),
        _ => None,
    };

    let surge = row
        .judgement
        .surge
        .as_ref()
        .filter(|_| has_details)
        .map(|surge| {
            let changed = surge
                .changed
                .as_ref()
                .map(|it| format!(" With the change, {it}."));
            format!(
                "{}, with today's settings {}.{}",
                Surge::HEADING,
                surge.today,
                changed.unwrap_or_default()
            )
        });

    let gains = row
        .judgement
        .gains
        .iter()
        .filter(|_| has_details)
        .map(|gain| sentence(gain));
    let sizes = row.sizes().filter(|_| has_details || is_alone);
    let result = sizes
        .map(|it| it.notes.join(" "))
        .filter(|it| !it.is_empty());

    let past_change = row.past_change.as_ref();
    let past_change = past_change.filter(|it| has_details || is_alone || it.harm.is_some());

    let all = reason
        .into_iter()
        .chain(past_change.map(PastChange::sentences))
        .chain(gains)
        .chain(result)
        .chain(row.sizes().into_iter().flat_map(|it| it.checks.clone()))
        .chain(sizes.into_iter().flat_map(Sizes::reasons))
        .chain(row.offer().map(OfferedAutoscaler::note))
        .chain(row.judgement.held_back.clone())
        .chain(surge);
    all.chain(row.judgement.notes.clone()).collect()
}

/// The cells under the [`heads`].
fn cells(row: &Row) -> [String; 6] {
    let none = || "-".to_owned();
    let fit = row.fit.map(|fit| fit.agreeing_percent.floor());
    let change = match row.judgement.outcome {
        Outcome::NoFit => "does not fit",
        Outcome::NoAdvice | Outcome::Unknown => "unknown",
        _ => &row.judgement.summary,
    };
    let star = if is_unsearched(row) { " *" } else { "" };
    [
        row.title(),
        fit.map_or_else(none, |fit| format!("{fit}%")),
        row.judgement.today.as_ref().map_or_else(none, cost),
        row.judgement.today.as_ref().map_or_else(none, overload),
        gain_of(row).unwrap_or_else(none),
        format!("{change}{star}"),
    ]
    .map(|cell| harmless(&cell))
}

fn cost(figures: &Figures) -> String {
    let hours = match figures.waits {
        Some(_) => flyball_scenario::output::text::amount(figures.pod_hours),
        None => grouped(figures.pod_hours.round()),
    };
    match figures.cost {
        Some(cost) => format!("{hours} (costs {cost:.2})"),
        None => hours,
    }
}

fn overload(figures: &Figures) -> String {
    if let Some(waits) = figures.waits {
        return waits.late_in_brief();
    }

    match figures.overload_seconds {
        0 => format!("never {}", figures.overload),
        seconds => format!("{} {}", duration_in_words(seconds), figures.overload),
    }
}

pub(crate) fn gain_of(row: &Row) -> Option<String> {
    let cost = row.judgement.cost?;
    match row
        .judgement
        .today
        .as_ref()
        .zip(row.judgement.changed.as_ref())
    {
        _ if cost.before.weight == 0.0 && cost.after.weight > 0.0 => {
            Some("first requests".to_owned())
        }
        Some((today, changed)) => Some(gain(today, changed, cost)),
        None => row
            .new_sizes()
            .map(|_| format!("{:+.0}% cost", -saved_percent(cost).round() + 0.0)),
    }
}

fn gain(today: &Figures, changed: &Figures, cost: Cost) -> String {
    let (percent, unit) = if changed.requested.is_some() {
        (-saved_percent(cost), "cost")
    } else {
        let part = changed.pod_hours / today.pod_hours.max(0.1);
        ((part - 1.0) * 100.0, "pod-hours")
    };

    let mut parts = vec![format!("{:+.0}% {unit}", percent.round() + 0.0)];
    if let Some((before, after)) = today.cost.zip(changed.cost) {
        parts[0] = format!("{} ({:+.2})", parts[0], after - before);
    }
    if changed.waits.is_some() {
        return format!("{}, {}", parts[0], overload(changed));
    }

    let longer = changed.overload_seconds - today.overload_seconds;
    if longer != 0 {
        let sign = if longer > 0 { '+' } else { '-' };
        parts.push(format!(
            "{sign}{} overload",
            duration_in_words(longer.abs())
        ));
    }
    // Fewer flaps or scaling actions can be the main gain.
    if percent > -4.0 && changed.flaps < today.flaps {
        parts.push(format!("{:+} flaps", changed.flaps - today.flaps));
    } else if percent.abs() < 1.0 && longer == 0 && changed.changes != today.changes {
        parts.push(format!(
            "{:+} scaling actions",
            changed.changes - today.changes
        ));
    }
    parts.join(", ")
}
