//! The stabilization windows in words: how long they are, which recommendation they hold, and until when.

use flyball_api::time::Time;
use flyball_core::behavior::stabilize::{Held, Stabilized, Windows};
use flyball_core::history::Recommendation;
use flyball_core::policy::Policy;
use flyball_core::step::Hold;
use flyball_core::time::{Instant, Span};

use crate::evidence::last_sync::{Cause, LastSync};
use crate::evidence::pace::Pace;
use crate::evidence::witness::{Steps, history};
use crate::input::situation::Memory;
use crate::statement::{Id, Statement};
use crate::view::View;
use crate::words::span;

/// The time of day, as clusters write it.
pub(crate) fn clock(at: Instant) -> String {
    let text = Time::from_millis(at.0).to_string();
    let time = text.split_once('T').map_or(text.as_str(), |(_, time)| time);
    format!("{} UTC", time.trim_end_matches('Z'))
}

/// The length of the window that holds back growth or shrinking.
pub(crate) fn length(view: &View<'_>, held: Held) -> Span {
    of_policy(&view.inputs.policy, held)
}

/// The same without a decision.
pub(crate) fn of_policy(policy: &Policy, held: Held) -> Span {
    let downscale = policy.settings.downscale_window;
    let windows = policy
        .behavior
        .as_ref()
        .map(|behavior| Windows::of(behavior, downscale));
    match (windows, held) {
        (Some(windows), Held::Up) => windows.up,
        (Some(windows), Held::Down) => windows.down,
        (None, Held::Up) => Span(0),
        (None, Held::Down) => downscale,
    }
}

/// The newest recommendation of the same size: the window counts from there.
pub(crate) fn newest(view: &View<'_>, by: Recommendation) -> Recommendation {
    let made = view.inputs.history.recommendations().iter();
    let same = made.filter(|one| one.replicas == by.replicas);
    same.max_by_key(|one| one.at).copied().unwrap_or(by)
}

/// When the window lets go of a recommendation.
pub(crate) fn until(view: &View<'_>, by: Recommendation) -> String {
    let held = view
        .stabilized
        .and_then(|one| one.held)
        .unwrap_or(Held::Down);
    clock(by.at.plus(length(view, held)))
}

/// What a window does whose recommendations are not known. None of them is newer than now, and a
/// sync follows within one period.
pub(crate) fn holds(view: &View<'_>, held: Held) -> String {
    let (which, action) = if held == Held::Up {
        ("lower", "scale-up")
    } else {
        ("higher", "scale-down")
    };
    let verb = if view.range.is_some() {
        "can delay"
    } else {
        "delays"
    };

    let length = length(view, held);
    let end = if view.knows_time() {
        let period = view.situation.sync_period();
        let end = clock(view.inputs.now.plus(length).plus(period));
        format!("; if the load stays, that ends at {end} at the latest")
    } else {
        String::new()
    };

    format!(
        "a {which} recommendation in the last {} {verb} the {action}{end}",
        span(length)
    )
}

/// `with the scaling policies, it takes about 20 min to reach 6`.
pub(crate) fn paced(pace: Pace) -> String {
    let time = pace.duration();
    format!(
        "with the scaling policies, it takes {time} to reach {}",
        pace.replicas
    )
}

/// What happens if surplus pods of a rollout lower an average below the tolerance, and the replicas alone would not. The window
/// then only bridges the rollout, and its end is not when the target scales down.
pub(crate) fn surge(view: &View<'_>) -> Option<Statement> {
    view.stabilized.filter(|one| one.held == Some(Held::Down))?;
    view.winner()
        .filter(|one| one.metric.is_external() || one.metric.is_object())?;
    let mut later = view.inputs.clone();
    let scale = later
        .scale
        .as_mut()
        .ok()
        .filter(|scale| scale.status > scale.spec)?;
    let pods = scale.status;
    let replicas = scale.spec;
    scale.status = replicas;
    later.history = history(None, Steps::None, later.now);
    let text = format!(
        "the recommendation is only lower while {pods} pods exist, as in a rollout, and the stabilization window delays it; with {replicas} pods the value is inside the tolerance, so {replicas} stays if the rollout ends within {}",
        span(length(view, Held::Down))
    );
    (later.decide().outcome.hold == Some(Hold::InsideTolerance))
        .then(|| Statement::new(Id::SurgeCountStays, text))
}

/// The last sync, if the window delayed a scale-down that an average over the pods no longer asks for, as at the end of a rollout.
pub(crate) fn bridged(view: &View<'_>, last: &LastSync) -> Option<Statement> {
    let winner = view
        .winner()
        .filter(|one| one.metric.is_external() || one.metric.is_object())?;
    let size = last
        .to
        .filter(|size| last.from == last.to && view.verdict.from == Some(*size))?;
    let is_over = last.causes == [Cause::Window].into()
        && view.range.is_none()
        && view.hold() == Some(Hold::InsideTolerance);
    let text = format!(
        "{} stays at {size}: in the last sync the stabilization window delayed a change that {} no longer recommends.",
        view.name(),
        winner.name()
    );
    is_over.then(|| Statement::new(Id::WindowBridged, text))
}

/// What the window did to the recommendation; `None` if there is nothing to say.
pub(crate) fn step(view: &View<'_>, stabilized: &Stabilized) -> Option<Statement> {
    let wanted = view.recommended.unwrap_or_default();
    let (Some(held), Some(by)) = (stabilized.held, stabilized.by) else {
        return unheld(view, wanted);
    };
    if let Some(said) = surge(view) {
        return Some(said);
    }
    if !view.knows_history() {
        // At minReplicas the end of the window changes nothing.
        let matters = held == Held::Up || view.to() > view.inputs.policy.min();
        return matters.then(|| Statement::new(Id::StabilizationWindowHolds, holds(view, held)));
    }

    let by = newest(view, by);
    let window = length(view, held);
    let (which, still) = match held {
        Held::Down => ("highest", "scale down"),
        Held::Up => ("lowest", "scale up"),
    };
    let edge = if view.has_behavior() {
        ""
    } else {
        " (inclusive)"
    };
    let mut text = format!(
        "{} is the {which} recommendation of the last {}, made {} ago at {}; the window starts there, so the workload may not {still} because of it until {}{edge}",
        by.replicas,
        span(window),
        span(view.age(by.at)),
        clock(by.at),
        until(view, by),
    );

    let first_sync = begins_within(view, window);
    if let Some(first) = first_sync {
        text = format!(
            "{text}; the controller's memory begins at {} with {}, the replica count at that time",
            clock(first.at),
            first.replicas
        );
    }

    let said = Statement::of(
        &[Id::StabilizationWindowHolds, Id::WindowCountsFromLastHigh],
        text,
    )
    .also(!view.has_behavior(), Id::WindowEdge)
    .also(first_sync.is_some(), Id::WindowIsCold);
    Some(said)
}

fn unheld(view: &View<'_>, wanted: i32) -> Option<Statement> {
    let shrinks = wanted < view.from();
    let window = length(view, if shrinks { Held::Down } else { Held::Up });
    if wanted == view.from() || window.0 > 0 && !view.knows_history() {
        return None;
    }
    let text = if window.0 == 0 {
        let direction = if shrinks { "down" } else { "up" };
        format!("scaling {direction} is not delayed")
    } else {
        let other = if shrinks { "higher" } else { "lower" };
        format!(
            "nothing {other} than {wanted} was recommended in the last {}",
            span(window)
        )
    };
    Some(Statement::of(&[], text))
}

/// The first recommendation, if the controller began to remember within the window.
fn begins_within(view: &View<'_>, window: Span) -> Option<Recommendation> {
    let Memory::Known(history) = &view.situation.memory else {
        return None;
    };
    let Some(oldest) = history.recommendations().iter().min_by_key(|one| one.at) else {
        // The first sync after a start takes the present size for a recommendation.
        return Some(Recommendation {
            replicas: view.from(),
            at: view.inputs.now,
        });
    };
    let is_first = history.recommendations().first() == Some(oldest);
    (is_first && view.age(oldest.at).0 <= window.0).then_some(*oldest)
}
