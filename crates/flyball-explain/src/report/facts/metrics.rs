//! Each metric with its value and its target. For KEDA, these are the triggers of the ScaledObject.

use flyball_core::metric::Aim;
use flyball_manifest::keda::scalers::Activation;
use serde_json::Value;

use super::Fact;
use crate::evidence::keda::{self, is_cron, is_formula, trigger_of};
use crate::evidence::status::Reading;
use crate::input::gaps::Gap;
use crate::input::served::{Answer, current, entry};
use crate::report::trouble::keda::was_never_active;
use crate::report::trouble::subject::{Subject, items, text};
use crate::view::MetricView;
use crate::words::{Unit, amount, range};

pub(super) fn facts(subject: &Subject<'_>) -> Vec<Fact> {
    let scaled = subject.scaled_object();
    let mut facts = Vec::new();
    let mut measured = Vec::new();

    for metric in shown(subject) {
        let index = trigger_of(scaled, metric.spec);
        measured.extend(index);
        facts.push(match index {
            Some(index) => trigger(subject, metric, &scaled["spec"]["triggers"][index]),
            None => plain(subject, metric),
        });
    }

    facts.extend(unmeasured_triggers(scaled, &measured));
    facts
}

/// The triggers without a metric of their own, such as those in a formula.
pub(super) fn unmeasured_triggers(scaled: &Value, measured: &[usize]) -> Vec<Fact> {
    let all = items(&scaled["spec"]["triggers"]).enumerate();
    let facts = all
        .filter(|(index, _)| !measured.contains(index))
        .filter_map(|(_, trigger)| {
            let parts = [
                Some(title(trigger)),
                schedule(trigger),
                never_active(scaled, trigger),
            ];
            Fact::of_parts("Trigger", parts.into_iter().flatten())
        });
    facts.collect()
}

pub(super) fn cell(subject: &Subject<'_>) -> String {
    let cells = shown(subject).map(|metric| {
        let value =
            compared(subject, metric).map_or_else(|| "?".to_owned(), |value| show(metric, value));
        format!("{} {value}/{}", metric.metric_name(), target(metric))
    });
    cells.collect::<Vec<_>>().join(", ")
}

/// A text without metrics gets the default one, which it has not shown.
fn shown<'a>(subject: &Subject<'a>) -> impl Iterator<Item = &'a MetricView<'a>> {
    let all = subject.present.metrics.iter();
    all.filter(|metric| !subject.lacks(Gap::Metrics) || entry(subject.hpa, metric.index).is_some())
}

fn plain(subject: &Subject<'_>, metric: &MetricView<'_>) -> Fact {
    let name = if is_formula(metric.spec) {
        "scalingModifiers.formula".to_owned()
    } else {
        metric.name()
    };
    let text = format!(
        "{name}: {} (target {}{})",
        value(subject, metric),
        target(metric),
        target_type(subject, metric)
    );
    Fact::new("Metric", text)
}

fn trigger(subject: &Subject<'_>, metric: &MetricView<'_>, trigger: &Value) -> Fact {
    let mut title = title(trigger);
    if metric.metric.is_external() && !is_cron(metric.spec) {
        title = format!("{title} ({})", metric.name());
    } else if let Some(container) = metric.metric.container() {
        title = format!("{title} of container {container}");
    }

    let mut parts = vec![match (schedule(trigger), total(metric)) {
        (Some(schedule), Some(total)) => {
            format!("{title}: {} now ({schedule})", show(metric, total))
        }
        (Some(schedule), None) => format!("{title}: {schedule}"),
        (None, _) => {
            let keda = keda::metrics(subject.hpa, subject.scaled_object());
            let field = keda.target_field(metric.index).unwrap_or("target");
            format!(
                "{title}: {} ({field} {}{})",
                value(subject, metric),
                target(metric),
                target_type(subject, metric)
            )
        }
    }];

    let activation = Activation::of(trigger).filter(|one| one.milli != 0);
    parts.extend(
        activation.map(|one| format!("{} {}", one.field, amount(one.milli as f64, Unit::Plain))),
    );
    if trigger["useCachedMetrics"] == true {
        parts.push("useCachedMetrics".to_owned());
    }
    parts.extend(never_active(subject.scaled_object(), trigger));
    parts.extend(empty_result(subject, metric, trigger));
    Fact::new("Trigger", parts.join("; "))
}

fn title(trigger: &Value) -> String {
    let kind = text(&trigger["type"]);
    trigger["name"]
        .as_str()
        .map_or_else(|| kind.to_owned(), |name| format!("{kind} {name:?}"))
}

fn schedule(trigger: &Value) -> Option<String> {
    let [replicas, start, end, zone] = ["desiredReplicas", "start", "end", "timezone"]
        .map(|field| trigger["metadata"][field].as_str());
    Some(format!(
        "desiredReplicas {} from {:?} to {:?} in {}",
        replicas?, start?, end?, zone?
    ))
}

fn never_active(scaled: &Value, trigger: &Value) -> Option<String> {
    let can_wake = !["cpu", "memory"].contains(&text(&trigger["type"]));
    (can_wake && was_never_active(scaled)).then(|| "never active".to_owned())
}

/// An older bundle lacks `ignoreNullValues`, so the sentence must be true without it.
fn empty_result(subject: &Subject<'_>, metric: &MetricView<'_>, trigger: &Value) -> Option<String> {
    let is_query = ["prometheus", "loki"].contains(&text(&trigger["type"]));
    let is_zero = total(metric).or_else(|| compared(subject, metric)) == Some(0.0);
    let is_strict = text(&trigger["metadata"]["ignoreNullValues"]).eq_ignore_ascii_case("false");

    (is_query && is_zero && !is_strict)
        .then(|| "an empty result also reads as 0, unless ignoreNullValues is false".to_owned())
}

fn value(subject: &Subject<'_>, metric: &MetricView<'_>) -> String {
    let total = total(metric).map(|total| match &metric.answer {
        Answer::External(series) if series.len() > 1 => format!(
            "{} as the sum of {} series",
            show(metric, total),
            series.len()
        ),
        _ => show(metric, total),
    });
    let Some(compared) = compared(subject, metric) else {
        return total.unwrap_or_else(|| "unknown".to_owned());
    };

    let shown = show(metric, compared);
    let value = match (metric.metric.aim(), total) {
        (Aim::Utilization(_), _) => format!(
            "{shown} of the request{}",
            usage_in_status(subject, metric, compared).unwrap_or_default()
        ),
        (Aim::AverageValue(_), Some(total)) if total != shown => {
            format!("{total}, or {shown} per pod")
        }
        (_, Some(total)) => total,
        (Aim::AverageValue(_), None) if !subject.lacks(Gap::Sources) => {
            format!("{shown} per pod{}", spread(metric).unwrap_or_default())
        }
        _ => shown,
    };

    // Next to facts that were just read, it would pass for the present value.
    if matches!(metric.answer, Answer::InStatus(_)) && subject.case.bundle.is_collected() {
        format!("{value} in the last sync")
    } else {
        value
    }
}

/// What is compared with the target: the newest value, or else that of the last sync.
fn compared(subject: &Subject<'_>, metric: &MetricView<'_>) -> Option<f64> {
    if subject.lacks_scale() || subject.is_at_zero() {
        return None;
    }

    let is_in_status = matches!(metric.answer, Answer::InStatus(_) | Answer::Unknown)
        || subject.case.situation.around.lacks_targets;
    match subject.status.readings.get(metric.index)? {
        _ if !is_in_status => metric
            .first
            .map(|one| one.value)
            .filter(|value| value.is_finite()),
        Reading::Known(figure) => Some(figure.value as f64),
        _ => None,
    }
}

fn total(metric: &MetricView<'_>) -> Option<f64> {
    match &metric.answer {
        Answer::Object(total, _) => Some(*total as f64),
        Answer::External(series) => series
            .iter()
            .map(|one| one.value as f64)
            .reduce(|sum, one| sum + one),
        _ => None,
    }
}

/// Without pods, only the status shows the usage, and with its percentage the request.
fn usage_in_status(subject: &Subject<'_>, metric: &MetricView<'_>, percent: f64) -> Option<String> {
    /// A smaller whole percentage says too little about the request.
    const PERCENT_MIN: f64 = 10.0;

    let status =
        current(entry(subject.hpa, metric.index)?).filter(|_| metric.samples().is_none())?;
    let used = status.average_value.as_ref()?.milli_value() as f64;
    let request = (percent >= PERCENT_MIN).then(|| {
        format!(
            " of about {}",
            amount((used * 100.0 / percent).round(), metric.unit())
        )
    });
    Some(format!(
        ", or {}{} per pod",
        amount(used, metric.unit()),
        request.unwrap_or_default()
    ))
}

/// The lowest and the highest value of a custom metric of pods.
fn spread(metric: &MetricView<'_>) -> Option<String> {
    let samples = metric.samples().filter(|_| metric.unit() == Unit::Plain)?;
    let values: Vec<_> = samples.values().map(|one| one.value).collect();
    let range = range(&values, |value| show(metric, value as f64))?;

    match values[..] {
        [_] => None,
        [first, ..] if values.iter().all(|value| *value == first) => {
            Some(format!(", the same in all {} pods", values.len()))
        }
        _ => Some(format!(" on average, from {range}")),
    }
}

fn target(metric: &MetricView<'_>) -> String {
    match metric.metric.aim() {
        Aim::Utilization(percent) => show(metric, percent.into()),
        Aim::AverageValue(milli) | Aim::Value(milli) => show(metric, milli as f64),
        Aim::Nothing => "none".to_owned(),
    }
}

fn target_type(subject: &Subject<'_>, metric: &MetricView<'_>) -> &'static str {
    match metric.metric.aim() {
        _ if subject.lacks(Gap::Sources) => "",
        Aim::AverageValue(_) => " per pod",
        Aim::Value(_) => ", type Value",
        _ => "",
    }
}

fn show(metric: &MetricView<'_>, value: f64) -> String {
    if metric.is_utilization() {
        format!("{value:.0}%")
    } else {
        amount(value, crate::view::printed_unit(metric.metric))
    }
}
