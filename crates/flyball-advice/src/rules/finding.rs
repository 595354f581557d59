//! The three results of a rule: passed, failed, and not checked.

use flyball_manifest::scaled_workload::Input;

use super::{Rule, UNREAD};

/// `Ok` means passed.
pub(crate) type Check = Result<(), Finding>;

/// Why a rule has not passed. Each text is a clause, unless it says otherwise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Finding {
    /// The change breaks the rule.
    Failed(String, Option<Remedy>),
    NotChecked(Unchecked),
}

/// Why a rule could not be checked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Unchecked {
    /// Its input is forbidden, or a query for it has failed. That stops the change.
    Unreadable(String),
    /// The change needs an input that is not there. That stops the change.
    Missing(String),
    /// The input can't show this subject, such as `OOM kills`. The change goes on, and the answer names the subject.
    BeyondInput(String),
}

/// How the user lifts a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Remedy {
    /// The flag to add or to leave out, such as `--peak 150`.
    pub flag: String,
    /// What to do with it, as a sentence.
    pub sentence: String,
}

/// A rule that has not passed.
#[derive(Clone, Debug)]
pub(crate) struct Objection {
    pub rule: &'static Rule,
    pub finding: Finding,
}

impl Finding {
    pub(super) fn failed(why: impl Into<String>) -> Self {
        Self::Failed(why.into(), None)
    }

    pub(super) const fn with_remedy(why: String, flag: String, sentence: String) -> Self {
        Self::Failed(why, Some(Remedy { flag, sentence }))
    }

    pub(super) fn unreadable(why: impl Into<String>) -> Self {
        Self::NotChecked(Unchecked::Unreadable(why.into()))
    }

    pub(super) fn missing(why: impl Into<String>) -> Self {
        Self::NotChecked(Unchecked::Missing(why.into()))
    }

    pub(super) fn beyond_input(subject: impl Into<String>) -> Self {
        Self::NotChecked(Unchecked::BeyondInput(subject.into()))
    }
}

/// Fails the rule if it `is_broken`.
pub(super) fn fail_if<T: Into<String>>(is_broken: bool, why: impl FnOnce() -> T) -> Check {
    if is_broken {
        Err(Finding::failed(why()))
    } else {
        Ok(())
    }
}

/// Fails the rule if there is a reason.
pub(super) fn fail_for(why: Option<String>) -> Check {
    why.map_or(Ok(()), |why| Err(Finding::failed(why)))
}

/// The result for several containers. What one of them can't show must not hide that another fails.
pub(super) fn worst(checks: impl Iterator<Item = Check>) -> Check {
    let rank = |finding: &Finding| match finding {
        Finding::Failed(..) => 0,
        Finding::NotChecked(Unchecked::Unreadable(_) | Unchecked::Missing(_)) => 1,
        Finding::NotChecked(Unchecked::BeyondInput(_)) => 2,
    };
    checks
        .filter_map(Result::err)
        .min_by_key(rank)
        .map_or(Ok(()), Err)
}

/// An input without which the change must not go on. `why_absent` is the clause for a source that lacks it.
pub(super) fn required<'i, T>(input: &'i Input<T>, why_absent: &str) -> Result<&'i T, Finding> {
    match input {
        Input::Read(value) => Ok(value),
        Input::Absent => Err(Finding::missing(why_absent)),
        Input::Unread(why) => Err(Finding::unreadable(why)),
    }
}

/// An input that some sources can't have. The answer then names the `subject` as not checked.
pub(super) fn named_if_absent<'i, T>(input: &'i Input<T>, subject: &str) -> Result<&'i T, Finding> {
    match input {
        Input::Absent => Err(Finding::beyond_input(subject)),
        _ => required(input, subject),
    }
}

impl Objection {
    /// Whether it withholds advice.
    pub(crate) const fn stops(&self) -> bool {
        !matches!(self.finding, Finding::NotChecked(Unchecked::BeyondInput(_)))
    }

    /// Whether its rule has this name.
    pub(crate) fn is(&self, name: &str) -> bool {
        self.rule.name == name
    }

    /// Whether it is known that the change does harm.
    pub(crate) const fn is_known_harm(&self) -> bool {
        self.rule.harm.is_some() && matches!(self.finding, Finding::Failed(..))
    }

    /// What JSON calls it.
    pub(crate) const fn id(&self) -> &'static str {
        match self.finding {
            Finding::NotChecked(Unchecked::Unreadable(_)) => UNREAD,
            _ => self.rule.id,
        }
    }

    /// The text of its finding, without characters that could control a terminal.
    pub(crate) fn why(&self) -> String {
        let (Finding::Failed(why, _)
        | Finding::NotChecked(
            Unchecked::Unreadable(why) | Unchecked::Missing(why) | Unchecked::BeyondInput(why),
        )) = &self.finding;
        flyball_text::words::harmless(why)
    }

    pub(crate) const fn remedy(&self) -> Option<&Remedy> {
        match &self.finding {
            Finding::Failed(_, remedy) => remedy.as_ref(),
            Finding::NotChecked(_) => None,
        }
    }
}
