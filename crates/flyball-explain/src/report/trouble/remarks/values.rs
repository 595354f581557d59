//! Traps around what metrics say: totals, and percentages that are cut.

use flyball_core::metric::Aim;
use flyball_core::policy::Profile;
use flyball_hpa::settings::Controller;

use crate::statement::{Id, Statement};
use crate::view::{MetricView, View};
use crate::words::{amount, number, span};

/// Below this target a percent more or less is a step of a twentieth.
const SMALL_TARGET: i32 = 20;

pub(super) fn notes(view: &View<'_>) -> Vec<Statement> {
    let mut notes = Vec::new();
    for metric in &view.metrics {
        notes.extend(value_target(view, metric));
        notes.extend(cut_percent(view, metric));
        notes.extend(read_again(view, metric));
    }
    notes
}

/// A Value target is multiplied by the ready pods at every sync, so it only settles when the metric itself falls.
fn value_target(view: &View<'_>, metric: &MetricView<'_>) -> Option<Statement> {
    let Aim::Value(target) = metric.metric.aim() else {
        return None;
    };
    let ratio = metric.ratio()?;
    let exact = metric.exact?;
    if ratio <= 1.0 || view.from() == 0 || !view.knows_pods() {
        return None;
    }
    let ready = (exact / ratio).round();
    let text = format!(
        "a target of type Value multiplies {} by the ready pods ({}) at every sync, whatever they achieve; averageValue {} doesn't depend on them and recommends {}",
        number(ratio),
        number(ready),
        amount(target as f64, metric.unit()),
        number(ratio.ceil())
    );
    Some(
        Statement::of(
            &[
                Id::ReadyPodsMultiplier,
                Id::PreferAverageValue,
                Id::ValueTargetForTotal,
            ],
            text,
        )
        .field(metric.target_path()),
    )
}

/// Utilization is a whole percent. That matters if the lost fraction changes the replica count.
fn cut_percent(view: &View<'_>, metric: &MetricView<'_>) -> Option<Statement> {
    let Aim::Utilization(target) = metric.metric.aim() else {
        return None;
    };

    let measure = metric.first.filter(|measure| measure.request > 0)?;
    let whole = measure.usage as f64 * 100.0 / measure.request as f64;
    let pods = measure.entries as f64;
    let product = |percent: f64| percent / f64::from(target) * pods + 1e-9;

    let mut exact = view.inputs.clone();
    exact.policy.settings.profile = Profile::Fraction;
    let decides =
        exact.size() != view.verdict.to || product(whole).floor() > product(measure.value).floor();
    if whole > measure.value && decides && view.inputs.policy.settings.profile == Profile::Upstream
    {
        let text = format!(
            "utilization is a whole percent: {:.2}% is cut to {}% before it is compared",
            whole,
            number(measure.value)
        );
        return Some(Statement::new(Id::TruncatedPercent, text));
    }

    let text = format!(
        "with a target of {target}% one percent more or less moves the result by {}%",
        100 / target.max(1)
    );
    (target < SMALL_TARGET)
        .then(|| Statement::new(Id::SmallTargetCoarse, text).field(metric.target_path()))
}

/// A sync period that was set far below the time that a value covers: several syncs read the same one. That time differs from
/// pod to pod and from value to value, so the shortest counts.
fn read_again(view: &View<'_>, metric: &MetricView<'_>) -> Option<Statement> {
    let samples = metric.samples()?;
    let every = samples.values().map(|sample| sample.window).min()?;
    let period = view.situation.sync_period();
    let times = every.0.checked_div(period.0)?;
    if times < 2 || period >= Controller::default().sync_period {
        return None;
    }
    let text = format!(
        "a sync every {} can read the same value of {} {times} times, because a value covers {} or more",
        span(period),
        metric.name(),
        span(every)
    );
    Some(Statement::new(Id::SameSampleAgain, text).field("--horizontal-pod-autoscaler-sync-period"))
}
