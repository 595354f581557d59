//! What would change it: the smallest change of load, of a setting or of the time that gives another size. Each is found by
//! deciding again, so one step less gives the same size as now.
//!
//! Nothing here may compute a size with a formula of its own.

mod load;
mod next;
pub(crate) mod safer;
mod setting;
pub(crate) mod threshold;

use flyball_core::behavior::bounds::Limit;
use flyball_core::behavior::stabilize::Held;
use flyball_core::metric::Aim;
use flyball_core::step::Hold;
use flyball_core::time::Instant;
use serde::Serialize;

use crate::evidence::doubts::is_demand_false;
use crate::evidence::usage;
use crate::input::inputs::Inputs;
use crate::sentences::window::{self, clock};
use crate::statement::{Id, Statement};
use crate::view::View;
use crate::words::{in_prose, span};
pub use next::Next;
pub(crate) use next::Purpose;

/// Something that gives another size.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Change {
    /// What changes: `load`, `setting` or `time`.
    pub kind: Kind,
    /// The metric whose load changes, as an index into `spec.metrics`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metric: Option<usize>,
    /// The smallest change that has an effect: percent, thousandths of the metric's unit, a number as the field has it, or
    /// milliseconds since the Unix epoch. For `maxReplicas` it is the least that the load needs.
    pub value: i64,
    /// One step less, which has none; for `maxReplicas` the present value.
    pub without_effect: i64,
    /// The size that it gives.
    pub replicas: i32,
    /// The same as a sentence.
    #[serde(flatten)]
    pub said: Statement,
}

/// What changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    /// What a metric measures.
    Load,
    /// A field of the autoscaler.
    Setting,
    /// Nothing but the time.
    Time,
}

/// At most one change of each sort: more load, less load, a setting, the time.
pub(crate) fn changes(view: &View<'_>) -> Vec<Change> {
    let mut found = load::changes(view);
    found.extend(setting::change(view));
    found.extend(time(view));
    found
}

/// The `maxReplicas` that the load needs at least. Usage only shows the load that is served.
pub(crate) struct NeededMaximum {
    pub(crate) replicas: i32,
    /// Pods at their CPU limit hide a part of the load.
    is_throttled: bool,
    /// What it assumes, as the end of a sentence.
    condition: String,
}

impl NeededMaximum {
    /// The advice for the field with this name, without a full stop.
    pub(crate) fn advice(&self, field: &str) -> String {
        let hidden = if self.is_throttled {
            ". Pods at their CPU limit hide how much more the load needs"
        } else {
            ""
        };
        let least = self.replicas;
        format!("{field} must be at least {least}{}{hidden}", self.condition)
    }
}

/// `None` unless the present maximum is too low.
pub(crate) fn enough(view: &View<'_>) -> Option<NeededMaximum> {
    view.limited.filter(|limited| limited.by == Limit::Max)?;
    needed_maximum(view)
}

/// The same for a caller who knows that the maximum limits the replica count.
pub(crate) fn needed_maximum(view: &View<'_>) -> Option<NeededMaximum> {
    let winner = view.winner().filter(|_| !is_demand_false(view))?;
    // A Value target asks for more with each new pod, and the controller reads a negative value as a huge one.
    let has_end = !matches!(winner.metric.aim(), Aim::Value(_)) && winner.first?.usage >= 0;
    let needed = view.recommended.filter(|size| {
        (view.inputs.policy.replicas_max.saturating_add(1)..i32::MAX).contains(size)
    })?;

    let name = in_prose(&winner.name());
    let assumption = if winner.metric.is_object() || winner.metric.is_external() {
        format!("{name} measures it and does not rise with the pods")
    } else {
        format!("its {name} load spreads over the new pods")
    };
    let condition = match proviso(view).as_str() {
        "" => format!(", if {assumption}"),
        proviso => format!("{proviso}, and if {assumption}"),
    };

    let pods = Vec::from_iter(&view.situation.pods);
    has_end.then(|| NeededMaximum {
        replicas: needed,
        is_throttled: !usage::at_limit(view, &pods, "cpu").is_empty(),
        condition,
    })
}

/// `gives 5`, with what that rests on. An unknown history may delay a change for a whole window.
fn gives(view: &View<'_>, size: i32) -> String {
    let window = window::length(
        view,
        if size < view.from() {
            Held::Down
        } else {
            Held::Up
        },
    );
    let delay = if view.knows_history() || window.0 == 0 || size == view.from() {
        String::new()
    } else {
        format!(", after up to {}", span(window))
    };
    format!("gives {size}{delay}{}", proviso(view))
}

/// What a size rests on that comes from the averages in a status, as the end of a sentence; nothing if the pods are known.
pub(crate) fn proviso(view: &View<'_>) -> String {
    let mut metrics = view.metrics.iter();
    let is_of_pods = metrics.any(|one| {
        matches!(one.metric.aim(), Aim::Value(_))
            || !(one.metric.is_object() || one.metric.is_external())
    });
    if view.knows_pods() || !is_of_pods {
        return String::new();
    }
    ", if every replica has a ready pod with metrics".to_owned()
}

/// When a window or a policy stops delaying the change, if the load stays as it is.
fn time(view: &View<'_>) -> Option<Change> {
    let waits = matches!(
        view.hold(),
        Some(Hold::StabilizationWindow | Hold::RateLimit)
    );
    let inputs = view.inputs;
    let to = view.verdict.to?;
    if !waits || window::surge(view).is_some() {
        return None;
    }

    let history = &view.verdict.outcome.history;
    let moments = history.recommendations().iter().map(|one| one.at);
    let moments = moments.chain(history.ups.iter().chain(&history.downs).map(|one| one.at));
    let moments: Vec<_> = moments.collect();
    let at = |second: i64| {
        let mut later = inputs.clone();
        later.history = history.clone();
        later.now.0 = second;
        later
    };

    // A window or a period ends a whole number of seconds after a recommendation or scaling action.
    let mut ends: Vec<i64> = Vec::new();
    for length in lengths(inputs) {
        ends.extend(moments.iter().map(|moment| moment.0 + length));
    }
    ends.retain(|end| *end > inputs.now.0);
    ends.sort_unstable();
    ends.dedup();

    let different = |moment: i64| at(moment).size().filter(|size| *size != to);
    // Without a behavior the last moment of the window still counts.
    let found = ends
        .iter()
        .flat_map(|end| [*end, end + 1])
        .find_map(|end| Some((end, different(end)?)));
    let (value, replicas) = found?;

    let period = view.situation.sync_period().0.max(1);
    let syncs = -(inputs.now.0 - value).div_euclid(period);
    let text = if view.knows_history() {
        let sync = clock(Instant(inputs.now.0 + syncs * period));
        format!(
            "if the load stays as it is, the replica count goes to {replicas} with the sync at about {sync}"
        )
    } else {
        // Neither the age of the recommendation nor the times of the syncs are known.
        let held = if replicas < to { Held::Down } else { Held::Up };
        let whole = inputs.now.plus(window::length(view, held));
        let is_window = view.hold() == Some(Hold::StabilizationWindow);
        let latest = Instant(if is_window { value.max(whole.0) } else { value } + period);
        let end = if view.knows_time() {
            format!("by {} at the latest", clock(latest))
        } else {
            format!("within {}", span(latest.since(inputs.now)))
        };
        let verb = if replicas < to {
            "scales down"
        } else {
            "scales up"
        };
        format!("if the load stays as it is, it {verb} {end}")
    };

    Some(Change {
        kind: Kind::Time,
        metric: None,
        value,
        without_effect: value - 1,
        replicas,
        said: Statement::of(&[], text).also(
            view.knows_history() && view.hold() == Some(Hold::StabilizationWindow),
            Id::WindowCountsFromLastHigh,
        ),
    })
}

/// Lengths of all windows and periods in milliseconds.
fn lengths(inputs: &Inputs) -> Vec<i64> {
    let policy = &inputs.policy;
    let downscale = policy.settings.downscale_window;
    let mut lengths = vec![downscale.0, downscale.whole_seconds() * 1000];
    for rules in policy
        .behavior
        .iter()
        .flat_map(|behavior| [&behavior.up, &behavior.down])
    {
        lengths.extend(rules.window.map(|window| window.0));
        lengths.extend(
            rules
                .policies
                .iter()
                .map(|one| i64::from(one.period_seconds) * 1000),
        );
    }
    lengths.sort_unstable();
    lengths.dedup();
    lengths
}
