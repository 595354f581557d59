//! The last sync in words, from the status alone. It says what is certain, and names the causes that are left to choose from.

use std::ops::RangeInclusive;

use flyball_core::behavior::bounds::Limit;
use flyball_core::behavior::stabilize::Held;
use flyball_core::metric::Aim;
use flyball_core::policy::SelectPolicy;

use crate::evidence::last_sync::{Cause, LastSync};
use crate::evidence::status::{End, Figure, Reading, Status};
use crate::input::gaps::Gap;
use crate::input::situation::leaves_scale_down;
use crate::sentences::limits::left_to_flyball;
use crate::sentences::steps::Step;
use crate::sentences::{failure, manifest, rows, window};
use crate::statement::{Id, Statement};
use crate::view;
use crate::words::{amount, count, list, number, span};

/// What the last sync did, and why.
pub(crate) fn answer(status: &Status<'_>, last: &LastSync) -> Statement {
    let name = &status.hpa.metadata.name;
    let begin = match (status.end(), last.from, last.to) {
        (End::NoScale, ..) => "scales nothing".to_owned(),
        (End::Scaled, Some(from), Some(to)) => format!("went from {from} to {to}"),
        (End::Scaled, None, Some(to)) => format!("went to {to}"),
        (End::Scaled, _, None) => "was scaled".to_owned(),
        (End::Unknown, Some(from), _) => match status.desired {
            Some(desired) if desired != from && desired > 0 => {
                format!("has {from} current and {desired} desired replicas")
            }
            _ => format!("is at {from}"),
        },
        // The text may be one event, which shows neither the other syncs nor the other metrics.
        (End::Unknown, None, _) if status.failure().is_some() && status.gaps.has(Gap::Metrics) => {
            "has reported a failure".to_owned()
        }
        (End::Unknown | End::NoSize, None, _) if status.failure().is_some() => {
            "does not scale".to_owned()
        }
        (End::Unknown, None, _) if status.is_manifest() => return manifest::answer(status.hpa, ""),
        (End::Unknown, None, _) => {
            return reason(status, last).reworded(|text| format!("For {name}, {text}."));
        }
        (_, _, Some(to)) => format!("stays at {to}"),
        (_, _, None) => "keeps its replica count".to_owned(),
    };

    let mut said = reason(status, last);
    said.text = format!("{name} {begin}: {}.", said.text.trim_end_matches('.'));
    said
}

fn reason(status: &Status<'_>, last: &LastSync) -> Statement {
    let failed = status.failed();
    let has_figures = status.figures().next().is_some();
    let partial = "while a metric fails it can scale up but not down";
    if let Some(condition) = status.failure() {
        let mut said = failure::reported(status.hpa, condition);
        if status.end() == End::NoSize && has_figures && !failed.is_empty() {
            said.text = format!("{}, and {partial}", said.text);
            said.ids.push(Id::PartialFailureBlocksScaleDown.as_str());
        }
        return said;
    }

    let verb = if failed.len() == 1 { "has" } else { "have" };
    let without = format!("{} {verb} no value", list(&failed));
    let mut said = match status.end() {
        End::Paused => return super::answer::paused(),
        End::Backoff => {
            let text = "it was scaled a short time ago, and Kubernetes before 1.12 waits after each change";
            Statement::new(Id::Backoff, text)
        }
        _ if !has_figures && !failed.is_empty() => {
            let text = if status.gaps.has(Gap::Metrics) {
                format!("{without}, and {partial}; a metric that is not shown may have one")
            } else {
                format!("{without}, so the controller can't compute a replica count")
            };
            return Statement::new(Id::MetricFailed, text);
        }
        End::NoSize => Statement::new(
            Id::MetricFailed,
            "the controller could not compute a replica count",
        ),
        End::Unknown => undecided(status),
        _ if !status.is_current() => {
            let text = "that is from before the autoscaler was last changed";
            return Statement::new(Id::SpecNewerThanStatus, text);
        }
        _ if status.is_clamped() == Some(true) => clamped(status),
        _ => decided(status, last),
    };

    if !failed.is_empty() {
        said.text = format!("{}; {without}, and {partial}", said.text);
        said.ids.push(Id::MetricFailed.as_str());
    }
    said
}

/// A size outside the bounds.
fn clamped(status: &Status<'_>) -> Statement {
    let is_above = status.max.is_some_and(|max| status.current > Some(max));
    bound(status, if is_above { Limit::Max } else { Limit::Min }, None)
}

/// `maxReplicas is 5`. The size after a sync that a bound has limited is that bound.
fn bound(status: &Status<'_>, limit: Limit, to: Option<i32>) -> Statement {
    let (id, field, value) = if limit == Limit::Max {
        (Id::ClampedToMax, "maxReplicas", status.max)
    } else {
        (Id::ClampedToMin, "minReplicas", status.min)
    };
    let text = match (value, to) {
        (Some(value), Some(to)) if value != to => format!("{field} was {to} in the last sync"),
        (Some(value), _) | (_, Some(value)) => format!("{field} is {value}"),
        (None, None) => format!("it is at {field}"),
    };
    Statement::new(id, text).field(format!("spec.{field}"))
}

/// A sync that had a recommendation.
fn decided(status: &Status<'_>, last: &LastSync) -> Statement {
    let is_kept = last.from == last.to && status.end() != End::Scaled;
    let obstacles = obstacles(status, last);
    let is_unchanged = is_kept && obstacles.is_empty() && status.limit().is_some();
    let mut said = match status.asked(status.band()) {
        Some((figure, asked)) if status.has_all_figures() => {
            if is_unchanged && last.from.is_some_and(|from| asked.contains(&from)) {
                near(status, figure)
            } else {
                asks(status, last, figure, &asked)
            }
        }
        _ => unsized_figures(status, is_unchanged),
    };

    // Without this, maxReplicas would seem to hold back a metric that recommends fewer pods.
    let asked = status
        .asked(status.band())
        .filter(|_| status.has_all_figures());
    let wanted_more = status.limit() == Some(Limit::Max)
        && !last.has(Cause::Window)
        && asked.is_some_and(|(_, asked)| Some(*asked.end()) < status.max);
    if wanted_more {
        said.text += ", but the controller recommended more replicas";
    }

    for (index, obstacle) in obstacles.into_iter().enumerate() {
        let word = if index == 0 && !wanted_more {
            "but"
        } else {
            "and"
        };
        said.text = format!("{}, {word} {}", said.text, obstacle.text);
        said.ids.extend(obstacle.ids);
        said.field = said.field.or(obstacle.field);
    }

    if let Some(choice) = choice(status, last) {
        said.text = format!("{}. {}", said.text, choice.text);
        said.ids.extend(choice.ids);
    }
    said
}

/// The metrics' values, and what they recommended according to the conditions. For a status that
/// lacks the replica count or some of the values.
fn unsized_figures(status: &Status<'_>, is_unchanged: bool) -> Statement {
    let figures: Vec<_> = status.figures().map(compare).collect();
    let figures = figures.join("; ");
    let highest = status.figures().map(Figure::ratio).fold(0.0, f64::max);

    let (asked, fits) = match (status.end(), status.limit()) {
        _ if is_unchanged => (
            "the current replica count",
            highest <= 1.0 + status.band().up,
        ),
        (_, Some(Limit::Min | Limit::DownRate))
        | (End::Kept(Some(Held::Down)), Some(Limit::Nothing)) => ("fewer pods", highest < 1.0),
        (End::Kept(Some(Held::Up)), _) | (End::Kept(None), Some(_)) => ("more pods", highest > 1.0),
        _ if figures.is_empty() => return Statement::of(&[], "its metrics are not shown"),
        _ if status.has_all_figures() => return Statement::of(&[], figures),
        _ => {
            return Statement::of(
                &[],
                format!("{figures}, and there may be metrics that are not shown"),
            );
        }
    };

    if figures.is_empty() {
        Statement::of(&[], format!("the metrics recommend {asked}"))
    } else if fits || !status.has_all_figures() {
        Statement::of(&[], format!("the metrics recommend {asked} ({figures})"))
    } else {
        let text = format!(
            "the metrics recommend {asked}, which their values alone don't explain ({figures})"
        );
        Statement::new(Id::SeveralCauses, text)
    }
}

/// Why a value recommends the current replica count.
fn near(status: &Status<'_>, figure: &Figure) -> Statement {
    let compared = compare(figure);
    let band = status.band();
    let ratio = figure.ratio();
    let pods = status.current.unwrap_or_default();

    if band.contains(ratio) {
        let percent = number(if ratio > 1.0 { band.up } else { band.down } * 100.0);
        let unless = if status.knows_tolerance() || figure.value == figure.target {
            ""
        } else {
            " unless spec.behavior has another tolerance"
        };
        let text = format!("{compared}, and changes below {percent}% are ignored{unless}");
        return Statement::new(Id::InsideTolerance, text);
    }
    if figure.is_divided() {
        return Statement::new(Id::RoundingUp, format!("{compared}, which needs {pods}"));
    }

    let text = format!(
        "{compared}, and {} x {} is {}, rounded up to {pods}",
        number(ratio),
        count(pods, "pod"),
        number(ratio * f64::from(pods))
    );
    Statement::new(Id::RoundingUp, text)
}

/// What a figure asks for. That is what the metric asked for only if all replicas counted.
fn asks(
    status: &Status<'_>,
    last: &LastSync,
    figure: &Figure,
    asked: &RangeInclusive<i32>,
) -> Statement {
    let pods = status.current.unwrap_or_default();
    let differs = last.has(Cause::Pods) || last.possible.contains(&Cause::Pods);
    let is_reached = last.to.is_some_and(|to| asked.contains(&to));
    let sizes = match last.to {
        Some(to) if is_reached && !differs => to.to_string(),
        _ => sizes(asked),
    };
    let text = if differs {
        format!("which recommends {sizes} if {}", all_count(pods))
    } else if is_reached {
        format!("which recommends {sizes}")
    } else {
        format!("which with {} recommends {sizes}", count(pods, "pod"))
    };
    let is_free = is_reached && !differs && status.end() == End::Scaled;
    Statement::of(&[], format!("{}, {text}", compare(figure)))
        .also(is_free && last.to > last.from, Id::LoadAboveTarget)
        .also(is_free && last.to < last.from, Id::LoadBelowTarget)
}

fn all_count(pods: i32) -> String {
    if pods == 1 {
        "1 pod counts".to_owned()
    } else {
        format!("{pods} pods count")
    }
}

/// `5`, `5 or 6`, `5 to 8`.
pub(super) fn sizes(range: &RangeInclusive<i32>) -> String {
    let least = *range.start();
    let most = *range.end();
    match most - least {
        _ if most == i32::MAX => "more pods than can be counted".to_owned(),
        0 => least.to_string(),
        1 => format!("{least} or {most}"),
        _ => format!("{least} to {most}"),
    }
}

/// The certain causes that stood between the recommendation and the size.
fn obstacles(status: &Status<'_>, last: &LastSync) -> Vec<Statement> {
    let mut found = Vec::new();
    let is_up = status.end() == End::Kept(Some(Held::Up));
    // If the recommendation is beyond minReplicas or maxReplicas, the end of the window changes nothing.
    let is_at_min = !is_up && last.to.is_some() && last.to == status.min && last.from == last.to;
    let is_at_max = status.limit() == Some(Limit::Max) && status.asks_above_max();
    if last.has(Cause::Window) && is_at_min && status.limit() != Some(Limit::Max) {
        return vec![bound(status, Limit::Min, last.to).also(true, Id::AtMinimum)];
    }

    if last.has(Cause::Window) && !is_at_max {
        let held = if is_up { Held::Up } else { Held::Down };
        let which = if is_up { "lower" } else { "higher" };
        let action = if is_up { "scale-up" } else { "scale-down" };
        let length = window::of_policy(&status.policy, held);
        let text = if status.gaps.has(Gap::Behavior) || length.0 == 0 {
            format!("a {which} recommendation in the stabilization window delays the {action}")
        } else {
            let length = span(length);
            format!("a {which} recommendation in the last {length} delays the {action}")
        };
        found.push(Statement::new(Id::StabilizationWindowHolds, text));
    }

    found.extend(match status.limit() {
        Some(limit @ (Limit::Max | Limit::Min)) => {
            let is_at_minimum = limit == Limit::Min && last.from == last.to;
            Some(bound(status, limit, last.to).also(is_at_minimum, Id::AtMinimum))
        }
        Some(Limit::Nothing) | None => None,
        Some(limit) => Some(rate(status, last, limit == Limit::UpRate)),
    });
    found
}

fn rate(status: &Status<'_>, last: &LastSync, is_up: bool) -> Statement {
    if !is_up && leaves_scale_down(status.hpa) {
        return left_to_flyball();
    }

    let (direction, field) = if is_up {
        ("up", "spec.behavior.scaleUp")
    } else {
        ("down", "spec.behavior.scaleDown")
    };
    let behavior = status.policy.behavior.as_ref();
    let rules = behavior.map(|one| if is_up { &one.up } else { &one.down });
    if rules.is_some_and(|rules| rules.select == SelectPolicy::Disabled) {
        let text = format!("selectPolicy Disabled switches scaling {direction} off");
        return Statement::new(Id::DirectionDisabled, text).field(format!("{field}.selectPolicy"));
    }

    let text = match last.to {
        Some(to) if last.from != last.to && is_up => format!("one scale-up may go to {to} at most"),
        Some(to) if last.from != last.to => format!("one scale-down may go no lower than {to}"),
        _ if status.end() == End::Scaled => "the scaling rate is limited".to_owned(),
        _ => "the scaling policies allow no further change now".to_owned(),
    };

    let is_built_in = behavior.is_none() && !status.gaps.has(Gap::Behavior);
    let id = if is_built_in {
        Id::RateLimitBuiltIn
    } else {
        Id::RateLimitPolicy
    };
    Statement::new(id, text).field(field)
}

/// A sentence with the causes of which one is needed to explain the result.
fn choice(status: &Status<'_>, last: &LastSync) -> Option<Statement> {
    let may = |cause| last.has(cause) || last.possible.contains(&cause);
    let asked = status
        .asked(status.band())
        .filter(|_| status.has_all_figures())?
        .1;
    let is_near = last.possible.contains(&Cause::NearTarget);
    let is_asked = last.from == last.to && last.to.is_some_and(|to| asked.contains(&to));
    if is_near && is_asked && status.limit().is_some() {
        return None;
    }

    let tolerance = last.fitting_tolerance.map(|tolerance| {
        let is_larger = tolerance > status.policy.settings.tolerance;
        let side = if is_larger { "more" } else { "less" };
        format!(
            "the controller's tolerance is {} or {side}",
            number(tolerance)
        )
    });

    let is_hidden = !status.knows_tolerance() && may(Cause::Pods);
    let open = |cause, text: &str| last.possible.contains(&cause).then(|| text.to_owned());
    let causes = [
        may(Cause::Pods).then(|| {
            "the pods that count are not the replicas (some are not ready, have no \
             metrics, or are extra)"
                .to_owned()
        }),
        open(Cause::Window, "a stabilization window applied"),
        open(Cause::Rate, "the scaling rate is limited"),
        open(Cause::Bound, "it is at minReplicas or maxReplicas"),
        is_hidden.then(|| "spec.behavior has another tolerance".to_owned()),
        tolerance.clone(),
    ];
    let causes: Vec<_> = causes.into_iter().flatten().collect();

    let text = match &causes[..] {
        [] => return None,
        [only] if tolerance.is_some() => {
            format!("No cause fits these flags, since all its pods count; it fits if {only}")
        }
        [only] => format!("So {only}"),
        all => format!("Either {}", all.join(", or ")),
    };
    let said = Statement::of(&[], text)
        .also(causes.len() > 1, Id::SeveralCauses)
        .also(may(Cause::Pods), Id::PodsDiffer);
    Some(said.also(tolerance.is_some(), Id::FlagsDiffer))
}

/// What the metrics recommend, if no condition says what the controller did.
fn undecided(status: &Status<'_>) -> Statement {
    let Some((figure, asked)) = status.asked(status.band()) else {
        let shown: Vec<_> = status.figures().map(compare).collect();
        return match status.current {
            _ if status.is_clamped() == Some(true) && status.current > Some(0) => clamped(status),
            _ if !shown.is_empty() => Statement::of(&[], shown.join("; ")),
            Some(0) => Statement::of(
                &[],
                "its target has no replicas, or no sync has read the target yet",
            ),
            _ => Statement::of(&[], hint(status)),
        };
    };

    let pods = status.current.unwrap_or_default();
    let mut said = if asked.contains(&pods) {
        near(status, figure)
    } else {
        let compared = compare(figure);
        let pods = count(pods, "pod");
        let sizes = sizes(&asked);
        let text = format!("{compared}, which with {pods} recommends {sizes}");
        Statement::of(&[], text)
    };

    let is_above = status.asks_above_max();
    let is_below = status.min.is_some_and(|min| *asked.end() < min);
    if is_above || is_below {
        let bound = bound(status, if is_above { Limit::Max } else { Limit::Min }, None);
        said.text = format!("{}, but {}", said.text, bound.text);
        said.ids.extend(bound.ids);
    }
    if !status.has_all_figures() {
        said.text += "; a metric that is not shown may recommend more";
    }

    let is_stuck = is_above && status.max == Some(pods) || is_below && status.min == Some(pods);
    if !asked.contains(&pods) && !is_stuck && status.desired.is_none_or(|one| one == pods) {
        let why = rows::why_unchanged(status, *asked.end() < pods);
        said.text = format!("{}. {}", said.text, why.text);
        said.ids.extend(why.ids);
    }
    said
}

/// Without the other conditions, `ScalingLimited` can be from an earlier sync.
fn hint(status: &Status<'_>) -> String {
    let (wanted, bound) = match status.reason("ScalingLimited") {
        "TooFewReplicas" => ("fewer", "minReplicas"),
        "TooManyReplicas" => ("more", "maxReplicas"),
        _ => return "too little of its status is shown to say why".to_owned(),
    };
    format!(
        "the last sync that computed a replica count recommended {wanted} pods than {bound} allows"
    )
}

/// `CPU is at 83% (target 80%)`.
pub(crate) fn compare(figure: &Figure) -> String {
    let name = crate::words::in_prose(&figure.name);
    let unit = view::printed_unit(&figure.metric);
    let [value, target] = [figure.value, figure.target].map(|one| amount(one as f64, unit));
    match figure.metric.aim() {
        Aim::Utilization(_) => {
            format!("{name} is at {}% (target {}%)", figure.value, figure.target)
        }
        Aim::AverageValue(_)
            if figure.is_divided() || !view::metric_name(&figure.metric).is_empty() =>
        {
            format!("{name} is at {value} per pod (target {target})")
        }
        _ => format!("{name} is at {value} (target {target})"),
    }
}

/// What the status says of each metric, if there is more than the answer names.
pub(crate) fn steps(status: &Status<'_>) -> Vec<Step> {
    if status.readings.len() < 2 || matches!(status.end(), End::NoScale | End::Paused) {
        return Vec::new();
    }

    let pods = status.current.filter(|pods| *pods > 0);
    let steps = status.readings.iter().filter_map(|reading| {
        let (name, text) = match (reading, pods) {
            (Reading::Known(figure), Some(pods)) => {
                let asked = sizes(&figure.asks(pods, status.band()));
                let compared = compare(figure);
                let all = count(pods, "pod");
                let text = format!("{compared}, which with {all} recommends {asked}");
                (&figure.name, text)
            }
            (Reading::Known(figure), None) => (&figure.name, compare(figure)),
            (Reading::Empty(name), _) => (name, "the status has no value".to_owned()),
            (Reading::Unknown, _) => return None,
        };
        Some(Step {
            about: name.clone(),
            said: Statement::of(&[], text),
        })
    });
    steps.collect()
}
