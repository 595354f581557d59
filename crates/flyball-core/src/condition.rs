//! The conditions of the status, and the one function that sets them.

use crate::message::{Message, Reason};
use crate::policy::Text;
use crate::time::Instant;

/// One condition of the next status.
#[derive(Clone, Debug, PartialEq)]
pub struct Condition {
    /// Its type.
    pub kind: ConditionKind,
    /// Its status.
    pub state: ConditionState,
    /// Its reason.
    pub reason: Phrase<Reason>,
    /// Its message.
    pub message: Phrase<Message>,
    /// When the status last changed.
    pub since: Option<Instant>,
}

/// The type of a condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConditionKind {
    /// The scale can be read and written.
    AbleToScale,
    /// A replica count can be computed.
    ScalingActive,
    /// The replica count was limited by a policy or a bound.
    ScalingLimited,
    /// The autoscaler itself scaled the target to zero.
    ScaledToZero,
    /// Any other text, also an empty one.
    Other(Text),
}

impl ConditionKind {
    /// The text in `type`.
    pub fn name(&self) -> &str {
        match self {
            Self::AbleToScale => "AbleToScale",
            Self::ScalingActive => "ScalingActive",
            Self::ScalingLimited => "ScalingLimited",
            Self::ScaledToZero => "ScaledToZero",
            Self::Other(text) => text,
        }
    }

    /// The type with this text.
    pub fn parse(name: &str) -> Self {
        [
            Self::AbleToScale,
            Self::ScalingActive,
            Self::ScalingLimited,
            Self::ScaledToZero,
        ]
        .into_iter()
        .find(|k| k.name() == name)
        .unwrap_or_else(|| Self::Other(name.into()))
    }
}

/// The status of a condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConditionState {
    /// `True`.
    True,
    /// `False`.
    False,
    /// `Unknown` or any other text that an object may have. The controller itself writes only the
    /// empty text.
    Other(Text),
}

impl ConditionState {
    /// The text in `status`.
    pub fn name(&self) -> &str {
        match self {
            Self::True => "True",
            Self::False => "False",
            Self::Other(text) => text,
        }
    }

    /// The status with this text in `status`.
    pub fn parse(name: &str) -> Self {
        match name {
            "True" => Self::True,
            "False" => Self::False,
            other => Self::Other(other.into()),
        }
    }
}

/// A reason or message: new, or copied from the previous status.
#[derive(Clone, Debug, PartialEq)]
pub enum Phrase<T> {
    /// Set by this sync.
    New(T),
    /// Copied from the previous status.
    Kept(Text),
}

impl<T: std::fmt::Display> std::fmt::Display for Phrase<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::New(said) => said.fmt(f),
            Self::Kept(text) => f.write_str(text),
        }
    }
}

/// A condition to set.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Statement {
    /// Which condition.
    pub kind: ConditionKind,
    /// Its status.
    pub state: ConditionState,
    /// Its reason.
    pub reason: Reason,
    /// Its message.
    pub message: Message,
}

impl Statement {
    /// A condition with status `True`.
    pub(crate) const fn holds(kind: ConditionKind, reason: Reason, message: Message) -> Self {
        Self {
            kind,
            state: ConditionState::True,
            reason,
            message,
        }
    }

    /// A condition with status `False`.
    pub(crate) const fn fails(kind: ConditionKind, reason: Reason, message: Message) -> Self {
        Self {
            kind,
            state: ConditionState::False,
            reason,
            message,
        }
    }
}

/// Sets a condition, or adds it. Its time changes only if its status does; reason and message are
/// always replaced. A new condition with an empty status gets no time. Upstream: horizontal.go
/// `setConditionInList`, 1.37.2.
pub(crate) fn set(conditions: &mut Vec<Condition>, statement: Statement, now: Instant) {
    let Statement {
        kind,
        state,
        reason,
        message,
    } = statement;
    let reason = Phrase::New(reason);
    let message = Phrase::New(message);

    if let Some(condition) = conditions.iter_mut().find(|c| c.kind == kind) {
        if condition.state != state {
            condition.since = Some(now);
        }
        condition.state = state;
        condition.reason = reason;
        condition.message = message;
    } else {
        let since = (!state.name().is_empty()).then_some(now);
        conditions.push(Condition {
            kind,
            state,
            reason,
            message,
            since,
        });
    }
}
