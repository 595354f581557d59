//! The first line: what becomes of the size and why, in one sentence with numbers.

use flyball_core::behavior::bounds::Limit;
use flyball_core::failure::{ComputeError, Failure, ScaleProblem, SyncError};
use flyball_core::metric::Aim;
use flyball_core::needs::Needs;
use flyball_core::policy::Policy;
use flyball_core::policy::SelectPolicy;
use flyball_core::step::{Hold, Measure};

use crate::evidence::keda::is_cron;
use crate::evidence::pace::Pace;
use crate::input::served::Answer;
use crate::input::situation::leaves_scale_down;
use crate::sentences::limits::left_to_flyball;
use crate::sentences::manifest;
use crate::sentences::{failure, window};
use crate::statement::{Id, Statement};
use crate::view::{MetricView, View};
use crate::words::{self, amount, count, number, span};

/// The answer for a sync that has happened.
pub(crate) fn past(view: &View<'_>) -> Statement {
    sentence(view, "went")
}

/// The answer for the next sync, if nothing is known of the last one. `is_first` if the status is still empty.
pub(crate) fn coming(view: &View<'_>, is_first: bool) -> Statement {
    if is_first {
        sentence(view, "has no status yet, and a sync would take it")
    } else {
        sentence(view, "goes")
    }
}

/// Whether each metric works, and together they certainly recommend the present replica count.
pub(crate) fn is_calm(view: &View<'_>) -> bool {
    view.range.is_none()
        && view.recommended == view.verdict.from
        && view.verdict.from == Some(view.to())
        && view.metrics.iter().all(|one| one.failure.is_none())
}

/// The next sync, as a sentence after one about the last.
pub(crate) fn next(view: &View<'_>, has_failed: bool, doubts_tolerance: bool) -> Statement {
    let Some(from) = view.verdict.from else {
        let mut said = unreadable(view);
        said.text = format!("Now {}", said.text);
        return said;
    };

    let to = view.to();
    let does = match view.range {
        Some((least, most)) => format!("gives {least} to {most}"),
        None if from == to => format!("keeps {to}"),
        None => format!("goes from {from} to {to}"),
    };
    let condition = match (doubts_tolerance, has_failed) {
        _ if view.range.is_none() && from == to => "",
        (true, _) => " and the tolerance that is assumed here",
        (_, true) => " and no further failure",
        _ => "",
    };

    let mut said = reason(view);
    said.text = format!(
        "With the newest values{condition}, the next sync {does}: {}.",
        said.text
    );
    said
}

fn sentence(view: &View<'_>, goes: &str) -> Statement {
    let name = view.name();
    let Some(from) = view.verdict.from else {
        return unreadable(view);
    };
    let to = view.to();
    let mut reason = reason(view);
    let is_unknown = |metric: &MetricView<'_>| matches!(metric.answer, Answer::Unknown);
    let begin = if let Some((least, most)) = view.range {
        format!("{name} is at {from}, and the next sync gives {least} to {most}")
    } else if from == to && reason.ids.is_empty() && view.metrics.iter().any(is_unknown) {
        format!("{name} is at {from}, and its next replica count is not known")
    } else if from == to {
        format!("{name} stays at {to}")
    } else {
        format!("{name} {goes} from {from} to {to}")
    };
    reason.text = format!("{begin}: {}.", reason.text);
    reason
}

fn reason(view: &View<'_>) -> Statement {
    let mut said = if view.from() == view.to() {
        stays(view)
    } else {
        changes(view)
    };
    let failed = view.metrics.iter().find(|one| one.failure.is_some());
    if let Some(failed) = failed.filter(|_| view.recommended.is_some() && view.from() == view.to())
    {
        let why = failure::of(view, failed);
        said.text = format!(
            "{}; {}, and it can't scale down while a metric fails",
            said.text, why.text
        );
        said.ids.extend(why.ids);
    }
    if view.range.is_some() && view.hold() != Some(Hold::StabilizationWindow) {
        said.text += "; windows and policies also count earlier syncs, which are not known";
    }
    said
}

fn unreadable(view: &View<'_>) -> Statement {
    let problem = match view.verdict.outcome.error.as_deref() {
        Some(SyncError::Scale { problem, .. }) => problem.text().to_string(),
        _ => "its target can't be read".to_owned(),
    };

    let target = &view.situation.hpa.spec.scale_target_ref;
    let around = &view.situation.around;
    if around.lacks_targets && target.name.is_empty() {
        let text = format!("{} scales nothing: it names no target.", view.name());
        return Statement::of(&[], text);
    }

    if around.lacks_targets {
        let mut conditions = view.situation.hpa.status.conditions.iter();
        let name = view.name();
        let kind = &target.kind;
        let Some(failed) = conditions.find(|one| one.reason == "FailedGetScale") else {
            let absent = format!(", and {kind} {} is not in the files", target.name);
            return manifest::answer(&view.situation.hpa, &absent);
        };
        let text = format!("{name} scales nothing: {}.", failed.message);
        return Statement::new(Id::TargetUnreadable, text).field("spec.scaleTargetRef");
    }

    let (hint, field) = match (&around.other_group, &view.situation.scale) {
        (Some(version), _) => {
            let hint = format!("; {version} has {} {}", target.kind, target.name);
            (hint, "spec.scaleTargetRef.apiVersion")
        }
        (None, Err(ScaleProblem::ApiVersion(_))) => {
            (String::new(), "spec.scaleTargetRef.apiVersion")
        }
        _ => (String::new(), "spec.scaleTargetRef.name"),
    };
    let text = format!("{} scales nothing: {problem}{hint}.", view.name());
    Statement::new(Id::TargetUnreadable, text).field(field)
}

/// Why the replica count changes.
fn changes(view: &View<'_>) -> Statement {
    let policy = &view.inputs.policy;
    let from = view.from();
    let to = view.to();
    match view.needs {
        Some(Needs::NothingAboveMax) => {
            let text = format!("maxReplicas is {}", policy.replicas_max);
            return Statement::new(Id::ClampedToMax, text).field("spec.maxReplicas");
        }
        Some(Needs::NothingBelowMin) => {
            let text = format!("minReplicas is {}", policy.min());
            return Statement::new(Id::ClampedToMin, text).field("spec.minReplicas");
        }
        _ => {}
    }

    let Some(metric) = view.winner().filter(|metric| metric.first.is_some()) else {
        let text = format!(
            "no metric recommends any replicas, and minReplicas is {}",
            policy.min()
        );
        return Statement::new(Id::ClampedToMin, text);
    };

    let wanted = view.recommended.unwrap_or(to);
    let ratio = metric.ratio().unwrap_or(1.0);
    let mut text = compare(metric);
    if let Some(failed) = view.metrics.iter().find(|one| one.failure.is_some()) {
        text = format!(
            "{text}, and a failing metric ({}) doesn't block a scale-up",
            failed.name()
        );
    }

    let mut said = Statement::of(&[], text);
    if wanted == to {
        said = said.also(to > from && ratio > 1.0, Id::LoadAboveTarget);
        let is_low =
            to < from && ratio < 1.0 && ratio > 0.01 && view.pods_being_resized(metric).is_empty();
        said = said.also(is_low, Id::LoadBelowTarget);
    }

    if (to > from) != (ratio > 1.0) || wanted != to {
        said.text = format!("{}, and {}", said.text, calculation(metric, wanted));
    }

    if wanted != to {
        let obstacle = match view.limited.map(|limited| limited.by) {
            Some(Limit::UpRate) => format!("one scale-up may go to {to} at most"),
            Some(Limit::DownRate) => format!("one scale-down may go no lower than {to}"),
            Some(Limit::Max) => format!("maxReplicas is {}", policy.replicas_max),
            Some(Limit::Min) => format!("minReplicas is {}", policy.min()),
            _ if wanted > to => format!("{to} is the lowest recent recommendation"),
            _ => format!("{to} is the highest recent recommendation"),
        };
        said.text = format!("{}, but {obstacle}", said.text);
    }
    said
}

/// Why the replica count stays the same.
fn stays(view: &View<'_>) -> Statement {
    let policy = &view.inputs.policy;
    let from = view.from();
    let Some(hold) = view.hold() else {
        return Statement::of(&[], "there is nothing to change");
    };

    let metric = view.winner();
    let compared = metric.map_or_default(compare);
    let wanted = view.recommended.unwrap_or(from);

    match hold {
        Hold::InsideTolerance => {
            let text = format!(
                "{compared}, and changes below {} are ignored",
                metric.map_or_default(tolerance)
            );
            Statement::new(Id::InsideTolerance, text)
        }
        Hold::InsideToleranceAfterRefill | Hold::DirectionFlip | Hold::CountGuard => {
            let text = metric.map_or_default(|metric| kept_by_assumed_usage(metric, hold));
            Statement::of(&[], text)
        }
        Hold::SaferRule => Statement::of(
            &[],
            format!("{compared}, and a safer rule prevents the change"),
        ),
        Hold::SameCount => {
            let text = metric.map_or_default(|metric| calculation(metric, wanted));
            Statement::of(&[], format!("{compared}, and {text}"))
        }
        // The end of the window would change nothing.
        Hold::StabilizationWindow
            if wanted < from
                && from == policy.min()
                && view.range.is_none()
                && !view.knows_history() =>
        {
            forbidden(policy, Hold::BoundMin, &compared, wanted, from)
        }
        Hold::StabilizationWindow if wanted < from && never_scales_down(view) => {
            let mut said = forbidden(policy, Hold::Disabled, &compared, wanted, from);
            said.ids.extend(held_by_window(view, &compared, wanted).ids);
            said
        }
        Hold::StabilizationWindow => held_by_window(view, &compared, wanted),
        Hold::RateLimit => {
            let text = format!(
                "{compared}, which recommends {wanted}, but the scaling policies allow no further change yet"
            );
            Statement::new(Id::RateLimitPolicy, text)
        }
        Hold::Disabled if wanted < from && leaves_scale_down(&view.situation.hpa) => {
            left_to_flyball()
                .reworded(|text| format!("{compared}, which recommends {wanted}, but {text}"))
        }
        Hold::Disabled | Hold::BoundMin | Hold::BoundMax => {
            forbidden(policy, hold, &compared, wanted, from)
        }
        Hold::MetricsFailed => {
            let failed = view.metrics.iter().find(|one| one.failure.is_some());
            failed.map_or_else(Statement::default, |metric| failure::of(view, metric))
        }
        Hold::PartialFailure => partial(view),
        Hold::Selector => selector(view),
        Hold::ScaleUnreadable | Hold::TargetTaken => {
            Statement::of(&[], "another autoscaler scales its target")
        }
        Hold::Paused => paused(),
    }
}

/// Whether not even the end of a window brings a scale-down.
fn never_scales_down(view: &View<'_>) -> bool {
    let behavior = view.inputs.policy.behavior.as_ref();

    behavior.is_some_and(|it| it.down.select == SelectPolicy::Disabled)
        && !leaves_scale_down(&view.situation.hpa)
}

pub(crate) fn paused() -> Statement {
    let text =
        "a user or another controller set the target to 0 replicas, which switches autoscaling off";
    Statement::new(Id::PausedAtZero, text)
}

/// The replica count stays the same because the spec allows no other one.
fn forbidden(policy: &Policy, hold: Hold, compared: &str, wanted: i32, from: i32) -> Statement {
    match hold {
        Hold::BoundMin => {
            let min = policy.min();
            let text = format!("{compared}, which needs {wanted}, and minReplicas is {min}");
            Statement::of(&[Id::ClampedToMin, Id::AtMinimum], text).field("spec.minReplicas")
        }
        Hold::BoundMax => {
            let max = policy.replicas_max;
            let text = format!("{compared}, which recommends {wanted}, but maxReplicas is {max}");
            Statement::new(Id::ClampedToMax, text)
        }
        _ => {
            let (direction, rules) = if wanted > from {
                ("up", "scaleUp")
            } else {
                ("down", "scaleDown")
            };
            let text = format!(
                "{compared}, which recommends {wanted}, but selectPolicy Disabled switches scaling {direction} off"
            );
            Statement::new(Id::DirectionDisabled, text)
                .field(format!("spec.behavior.{rules}.selectPolicy"))
        }
    }
}

fn partial(view: &View<'_>) -> Statement {
    let Some(failed) = view.metrics.iter().find(|one| one.failure.is_some()) else {
        return Statement::default();
    };
    let asked = view
        .metrics
        .iter()
        .filter_map(|one| Some((one.name(), one.replicas?)));
    let asked: Vec<_> = asked
        .map(|(name, replicas)| format!("{name} recommends {replicas}"))
        .collect();
    let mut said = failure::of(view, failed);
    said.text = format!(
        "{}, and while a metric fails it can scale up but not down; {}",
        said.text,
        words::list(&asked)
    );
    said.also(true, Id::PartialFailureBlocksScaleDown)
}

fn selector(view: &View<'_>) -> Statement {
    let Some(SyncError::Compute { cause, .. }) = view.verdict.outcome.error.as_deref() else {
        return Statement::of(&[], "its pods can't be told apart");
    };
    match cause {
        ComputeError::Ambiguous { autoscalers, .. } => {
            let namespace = format!("{}/", view.situation.hpa.metadata.namespace);
            let names: Vec<_> = autoscalers
                .iter()
                .map(|one| one.trim_start_matches(&namespace))
                .collect();
            let text = format!(
                "the autoscalers {} select the same pods, and that stops all of them",
                words::list(&names)
            );
            Statement::new(Id::AmbiguousSelector, text).field("spec.scaleTargetRef")
        }
        ComputeError::SelectorMissing => {
            let text = "the scale of its target has no selector, so the controller can't tell which pods belong to it";
            Statement::new(Id::SelectorMissing, text)
        }
        other => Statement::of(&[Id::SelectorMissing], other.to_string()),
    }
}

fn held_by_window(view: &View<'_>, compared: &str, wanted: i32) -> Statement {
    let Some((held, by)) = view.stabilized.and_then(|one| one.held.zip(one.by)) else {
        return Statement::default();
    };
    if let Some(mut said) = window::surge(view) {
        said.text = format!("{compared}, but that average includes extra pods, as in a rollout");
        return said;
    }

    if !view.knows_history() {
        let holds = window::holds(view, held);
        let mut text = format!("{compared}, which recommends {wanted}, but {holds}");
        if let Some(pace) = Pace::of(view).filter(|_| view.knows_time()) {
            text = format!("{text}; {}", window::paced(pace));
        }
        return Statement::new(Id::StabilizationWindowHolds, text)
            .also(view.knows_time(), Id::WindowEndStated);
    }

    let by = window::newest(view, by);
    let from = view.from();
    let age = view.age(by.at);
    let until = window::until(view, by);
    let text = if wanted < from {
        let needed = words::were(by.replicas);
        format!(
            "{wanted} would do now, but {needed} needed {} ago, and it may not scale down before {until}",
            span(age)
        )
    } else {
        format!(
            "{} needed now, but {} enough {} ago, and it may not scale up before {until}",
            words::are(wanted),
            words::were(by.replicas),
            span(age)
        )
    };
    Statement::new(Id::StabilizationWindowHolds, text)
}

/// `CPU is at 83% (target 80%)`.
pub(crate) fn compare(metric: &MetricView<'_>) -> String {
    let name = words::in_prose(&metric.name());
    let Some(Measure {
        usage,
        value,
        target,
        entries,
        ..
    }) = metric.first
    else {
        return format!("{name} is unknown");
    };

    let unit = crate::view::printed_unit(metric.metric);
    let target_text = amount(target as f64, unit);
    let is_total = metric.metric.is_object() || metric.metric.is_external();

    match metric.metric.aim() {
        Aim::Utilization(_) => format!("{name} is at {}% (target {target}%)", number(value)),
        // The status has the average, but not the total.
        Aim::AverageValue(_) if matches!(metric.answer, Answer::InStatus(_)) => format!(
            "{name} is at {} per pod (target {target_text})",
            amount(value, unit)
        ),
        Aim::AverageValue(_) if is_cron(metric.spec) => {
            format!("the cron trigger is at {}", count(usage / 1000, "replica"))
        }
        Aim::AverageValue(_) if is_total && entries > 1 => {
            let total = amount(usage as f64, unit);
            let each = amount(value, unit);
            format!("{name} is at {total}, or {each} per pod (target {target_text})")
        }
        Aim::AverageValue(_) if is_total => {
            format!(
                "{name} is at {} (target {target_text} per pod)",
                amount(usage as f64, unit)
            )
        }
        Aim::AverageValue(_) => format!(
            "{name} is at {} per pod (target {target_text})",
            amount(value, unit)
        ),
        _ => format!(
            "{name} is at {} (target {target_text})",
            amount(value, unit)
        ),
    }
}

/// How many pods a metric asks for, and the arithmetic: `0.817 x 3 pods is 2.45, rounded up to 3`.
pub(crate) fn product(metric: &MetricView<'_>, wanted: i32) -> String {
    let (Some(measure), Some(exact)) = (metric.last(), metric.exact) else {
        return format!("that recommends {wanted}");
    };
    let rounded = if exact.fract() == 0.0 {
        String::new()
    } else {
        format!(", rounded up to {wanted}")
    };
    let exact = number(exact);
    match metric.metric.aim() {
        Aim::AverageValue(target) if metric.metric.is_object() || metric.metric.is_external() => {
            let unit = crate::view::printed_unit(metric.metric);
            let total = amount(measure.usage as f64, unit);
            let target = amount(target as f64, unit);
            format!("{total} / {target} is {exact}{rounded}")
        }
        // The number of pods can't be recovered from a product of 0.
        _ if measure.ratio == 0.0 => format!("that recommends {wanted}"),
        _ => format!(
            "{} x {} is {exact}{rounded}",
            number(measure.ratio),
            multiplied(metric)
        ),
    }
}

/// What the ratio is multiplied by: `3 pods`, `0 ready pods`.
fn multiplied(metric: &MetricView<'_>) -> String {
    let is_total = metric.metric.is_object() || metric.metric.is_external();
    let ratio = metric.last().map_or(1.0, |measure| measure.ratio);
    let pods = metric.exact.map_or(0.0, |exact| (exact / ratio).round());
    count(pods as i64, if is_total { "ready pod" } else { "pod" })
}

/// [`product`], after the assumption that has changed its ratio, if there is one.
fn calculation(metric: &MetricView<'_>, wanted: i32) -> String {
    let product = product(metric, wanted);

    match with_assumed_usage(metric) {
        Some(assumed) => format!("{assumed}, so {product}"),
        None => product,
    }
}

/// `with 2 pods without a value counted as idle, it is at 40%`; `None` if the controller has assumed nothing.
fn with_assumed_usage(metric: &MetricView<'_>) -> Option<String> {
    let refill = metric.refill?;

    let missing = format!("{} without a value", count(refill.missing, "pod"));
    let unready = count(refill.unready, "starting or unready pod");
    let pods = match (refill.missing, refill.unready) {
        (_, 0) => missing,
        (0, _) => unready,
        _ => format!("{missing} and {unready}"),
    };
    let assumed = if metric.ratio() > Some(1.0) {
        "idle"
    } else {
        "busy"
    };

    let again = with_unit(metric, refill.measure.value);
    Some(format!(
        "with {pods} counted as {assumed}, it is at {again}"
    ))
}

fn with_unit(metric: &MetricView<'_>, value: f64) -> String {
    if metric.is_utilization() {
        format!("{}%", number(value))
    } else {
        amount(value, metric.unit())
    }
}

fn kept_by_assumed_usage(metric: &MetricView<'_>, hold: Hold) -> String {
    let Some((assumed, first)) = with_assumed_usage(metric).zip(metric.first) else {
        return String::new();
    };

    let end = match hold {
        Hold::InsideToleranceAfterRefill => {
            format!("and changes below {} are ignored", tolerance(metric))
        }
        Hold::CountGuard => {
            let would_be = metric.exact.map_or(0.0, f64::ceil);
            format!(
                "which gives {} replicas, but the controller never scales against the direction of the load",
                number(would_be)
            )
        }
        _ => format!(
            "which is across the target of {}, so the controller waits",
            with_unit(metric, first.target as f64)
        ),
    };
    format!("{}, but {assumed}, {end}", compare(metric))
}

/// The tolerance in the direction of the ratio: `10 %`.
fn tolerance(metric: &MetricView<'_>) -> String {
    let above = metric.last().is_some_and(|measure| measure.ratio > 1.0);
    let band = metric
        .band
        .map_or(0.1, |band| if above { band.up } else { band.down });
    format!("{}%", number(band * 100.0))
}

/// Whether a failure is that of an API or of what it serves.
pub(crate) const fn is_fetch(failure: &Failure) -> bool {
    matches!(failure, Failure::Fetch { .. })
}
