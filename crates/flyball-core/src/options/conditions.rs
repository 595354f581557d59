//! The conditions in which options report what they do, and remember since when. Kubernetes has
//! none of them.

use super::Size;
use crate::condition::{self, Condition, ConditionKind, ConditionState, Phrase, Statement};
use crate::decide::Decision;
use crate::message::{Message, Reason};
use crate::safer::{SaferRule, SaferRules};
use crate::step::Hold;
use crate::time::{Instant, Span};

/// The condition that is `True` if an option has changed the replica count of the last decision,
/// and `False` if one applies but has not.
pub const OVERRIDDEN: &str = "ScalingOverridden";
/// The condition that lists the autoscaler's own safer rules.
pub const SAFER_RULES: &str = "SaferRules";
/// The condition of an autoscaler with a fallback while a metric fails.
pub const METRICS_FAILING: &str = "MetricsFailing";
/// The condition while a scale-down would remove busy pods.
pub const PODS_BUSY: &str = "PodsBusy";

/// An option that can change a replica count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Override {
    /// A window of the schedule.
    Schedule,
    /// The fallback.
    Fallback,
    /// Busy pods.
    Busy,
    /// A pause.
    Pause,
}

impl Override {
    pub(crate) const ALL: [Self; 4] = [Self::Schedule, Self::Fallback, Self::Busy, Self::Pause];

    /// The reason of the condition [`OVERRIDDEN`].
    pub const fn reason(self) -> &'static str {
        match self {
            Self::Schedule => "ScheduledMinimum",
            Self::Fallback => "Fallback",
            Self::Busy => "BusyPods",
            Self::Pause => "Paused",
        }
    }

    /// The name that records and explanations use if it keeps a replica count. It never changes.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Schedule => "option-schedule",
            Self::Fallback => "option-fallback",
            Self::Busy => "option-busy-pods",
            Self::Pause => "option-paused",
        }
    }

    /// The option with this reason.
    pub fn of_reason(reason: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|one| one.reason() == reason)
    }
}

/// The option that has changed the replica count of a decision with these conditions, and its
/// message.
pub fn overridden(conditions: &[Condition]) -> Option<(Override, &Phrase<Message>)> {
    let condition = find(conditions, OVERRIDDEN)?;
    let Phrase::Kept(reason) = &condition.reason else {
        return None;
    };
    Some((Override::of_reason(reason)?, &condition.message))
}

/// Whether the options of later syncs read this condition.
pub fn is_memory(condition: &Condition) -> bool {
    is(condition, METRICS_FAILING) || is(condition, PODS_BUSY)
}

fn is(condition: &Condition, kind: &str) -> bool {
    matches!(&condition.kind, ConditionKind::Other(name) if **name == *kind)
}

fn find<'c>(conditions: &'c [Condition], kind: &str) -> Option<&'c Condition> {
    conditions.iter().find(|condition| is(condition, kind))
}

/// For how long a condition has had its status, if there is one.
pub(super) fn age(conditions: &[Condition], kind: &str, now: Instant) -> Option<Span> {
    Some(now.since(find(conditions, kind)?.since?))
}

pub(super) fn remove(conditions: &mut Vec<Condition>, kind: &str) {
    conditions.retain(|condition| !is(condition, kind));
}

/// Removes a condition that has another reason, so that its time starts again.
pub(super) fn remove_unless(conditions: &mut Vec<Condition>, kind: &str, reason: &str) {
    let has_reason = |one: &Condition| matches!(&one.reason, Phrase::Kept(own) if **own == *reason);
    conditions.retain(|one| !is(one, kind) || has_reason(one));
}

pub(super) fn remove_all(conditions: &mut Vec<Condition>) {
    conditions.retain(|one| !(is(one, OVERRIDDEN) || is(one, SAFER_RULES) || is_memory(one)));
}

/// Sets a condition, and returns for how long it has had this status.
pub(super) fn set(
    conditions: &mut Vec<Condition>,
    kind: &str,
    state: ConditionState,
    reason: &str,
    message: String,
    now: Instant,
) -> Span {
    let statement = Statement {
        kind: ConditionKind::Other(kind.into()),
        state,
        reason: Reason::Nothing,
        message: Message::Verbatim(message.into()),
    };
    condition::set(conditions, statement, now);

    let condition = conditions.iter_mut().find(|one| is(one, kind));
    condition.map_or(Span(0), |condition| {
        condition.reason = Phrase::Kept(reason.into());
        now.since(*condition.since.get_or_insert(now))
    })
}

pub(super) fn report_rules(decision: &mut Decision, rules: SaferRules, now: Instant) {
    let conditions = &mut decision.status.conditions;
    if rules.is_empty() {
        return remove(conditions, SAFER_RULES);
    }

    let names: Vec<_> = Vec::from(rules).into_iter().map(SaferRule::name).collect();
    let message = format!("the replica count is computed with {}", names.join(", "));
    let hold = decision.recommendation.as_ref().and_then(|best| best.hold);
    let (reason, message) = if hold == Some(Hold::SaferRule) {
        let message = format!("{message}; a rule has changed what a metric recommends");
        ("ProposalChanged", message)
    } else {
        ("InUse", message)
    };

    set(
        conditions,
        SAFER_RULES,
        ConditionState::True,
        reason,
        message,
        now,
    );
}

/// `decided` is the replica count without options.
pub(super) fn report_size(decision: &mut Decision, size: &Size, decided: i32, now: Instant) {
    let conditions = &mut decision.status.conditions;
    let changed = size.changed.iter().map(|(_, text)| text);
    let texts: Vec<_> = changed.chain(&size.unchanged).map(String::as_str).collect();
    let asked = texts.join("; ");

    let (state, reason, message) = match &size.changed {
        Some((by, _)) if size.to != decided => {
            let message = super::messages::overridden(&asked, decided);
            (ConditionState::True, by.reason(), message)
        }
        _ if texts.is_empty() => return remove(conditions, OVERRIDDEN),
        _ => (ConditionState::False, "SizeUnchanged", asked),
    };
    set(conditions, OVERRIDDEN, state, reason, message, now);
}

/// A duration as in an annotation, in its largest whole unit: `3m`, `90s`.
pub(super) fn duration(span: Span) -> String {
    let units = [(3_600_000, "h"), (60_000, "m"), (1000, "s")];
    let fits = |(length, _): &(i64, &str)| span.0 % length == 0 && span.0 != 0;
    match units.into_iter().find(fits) {
        Some((length, unit)) => format!("{}{unit}", span.0 / length),
        None if span.0 == 0 => "0s".to_owned(),
        None => format!("{}ms", span.0),
    }
}
