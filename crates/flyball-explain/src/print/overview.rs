//! What a table says about one autoscaler.

use std::cmp::Reverse;

use flyball_core::time::Span;

use crate::change::Next;
use crate::evidence::harm::{Course, Harm};
use crate::fit::shared_row::{OwnRow, Shareable};
use crate::input::unread::NotRead;
use crate::report::cluster_cause::ClusterCause;
use crate::report::explanation::Explanation;
use crate::report::facts::Cells;
use crate::report::group::Group;
use crate::report::routine::Routine;
use crate::report::verdict::{Claim, Grounds};
use crate::state::State;
use crate::statement::Id;

/// One autoscaler of an overview. Rows are sorted by harm, by what is wrong, and then by name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Row {
    pub(super) harm: Reverse<Harm>,
    pub(crate) group: Group,
    /// The id that rows with the same cause share; empty if there is none.
    pub(crate) cause: &'static str,
    pub(crate) autoscaler: String,
    /// The risk, or else the answer.
    pub(super) finding: String,
    /// The same in a few words.
    pub(super) short_finding: String,
    /// For how long the worst symptom has been there.
    pub(super) age: Option<Span>,
    pub(super) nodes: Vec<String>,
    /// Why its pods don't serve or restart.
    pub(super) reasons: Vec<String>,
    pub(super) other_problem: Option<(Group, String)>,
    /// Whether its pods or its load show a symptom.
    pub(super) is_hurt: bool,
    pub(super) routine: Option<Routine>,
    pub(super) cells: Cells,
    pub(crate) next: Vec<Next>,
    pub(crate) cluster_cause: Option<ClusterCause>,
    /// Further harms and risks, with their ids.
    pub(crate) others: Vec<(&'static str, String)>,
    pub(crate) unread: Vec<NotRead>,
    /// Whether something was not read that could hide a symptom.
    pub(super) has_blind_spot: bool,
}

impl Row {
    /// The row of an autoscaler.
    pub fn new(explanation: &Explanation) -> Self {
        Self::assessed(explanation, &Grounds::of_sync(Claim::of_sync(explanation)))
    }

    pub(super) fn assessed(explanation: &Explanation, grounds: &Grounds) -> Self {
        let verdict = grounds.assess();
        Self {
            harm: Reverse(verdict.harm),
            group: verdict.group,
            cause: "",
            autoscaler: explanation.autoscaler.clone(),
            finding: explanation.answer.text.clone(),
            short_finding: verdict.short,
            age: verdict.age,
            nodes: grounds.measured.nodes.clone(),
            reasons: grounds.measured.reasons.clone(),
            other_problem: verdict.other_problem,
            is_hurt: verdict.is_hurt,
            routine: verdict.routine,
            cells: Cells::default(),
            cluster_cause: None,
            next: Vec::new(),
            others: Vec::new(),
            unread: Vec::new(),
            has_blind_spot: grounds.blind_spot.is_some(),
        }
    }

    /// Gives the commands flags such as `--context prod`.
    pub fn add_flags(&mut self, flags: &[String]) {
        let of_cluster = self.cluster_cause.as_mut().map(|cause| &mut cause.next);
        for next in self.next.iter_mut().chain(of_cluster) {
            next.add_flags(flags);
        }
    }

    /// Whether it may have a problem that was not seen.
    pub(crate) const fn is_unchecked(&self) -> bool {
        match self.group {
            Group::Unknown => true,
            Group::Delayed | Group::Risk => self.has_blind_spot && !self.unread.is_empty(),
            Group::Problem(_) | Group::LongOff | Group::Healthy => false,
        }
    }

    /// The finding, after the namespace and the name.
    pub(crate) fn line(&self) -> String {
        let (namespace, name) = self.autoscaler.split_once('/').unwrap_or_default();
        if self.finding.starts_with(&format!("{name} ")) {
            format!("{namespace}/{}", self.finding)
        } else {
            format!("{}: {}", self.autoscaler, self.finding)
        }
    }
}

impl Shareable for Row {
    fn kind(&self) -> Option<impl Ord> {
        let is_recent = self.own_row().age.is_some();
        if self.is_hurt && !is_recent {
            return None;
        }

        // Without a time or a place, only equal words show a common cause.
        let words = (!is_recent && self.nodes.is_empty()).then_some(&self.short_finding);
        let size = (self.is_hurt, self.harm.0 == Harm::OUTAGE);
        // One lost pod is a problem for a small workload, and only a risk for a large one.
        let verdict = if self.cause == Id::SymptomUnreadyPods {
            (Group::Problem(State::Failing), Id::PodsUnready.as_str())
        } else {
            (self.group, self.cause)
        };
        Some((
            verdict,
            &self.reasons,
            &self.other_problem,
            &self.cluster_cause,
            size,
            words,
        ))
    }

    fn own_row(&self) -> OwnRow<'_> {
        OwnRow {
            autoscaler: &self.autoscaler,
            finding: &self.short_finding,
            harm: self.harm.0,
            age: self.age.filter(|_| Course::of_age(self.age) == Course::New),
            nodes: &self.nodes,
        }
    }
}
