//! Decides how bad it is. The sync, the rules and the symptoms only supply the grounds, and printing only reads the result.

use std::cmp::Reverse;

use flyball_core::time::Span;

use super::explanation::Explanation;
use super::group::Group;
use super::impact::{Counts, Impact, Measurements};
use super::routine::Routine;
use super::short;
use crate::evidence::harm::{Course, Effect, Harm};
use crate::state::State;
use crate::statement::Id;

/// What the sync or one rule says about an autoscaler.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Claim {
    /// That of the finding; empty for the sync.
    pub(crate) id: &'static str,
    pub(crate) state: State,
    pub(crate) group: Group,
    pub(crate) short: String,
}

/// All that a verdict depends on.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Grounds {
    /// By rank.
    pub(crate) findings: Vec<Claim>,
    /// `None` if no sync decides the replica count.
    pub(crate) sync: Option<Claim>,
    /// What was not read, and could hide a symptom.
    pub(crate) blind_spot: Option<Claim>,
    pub(crate) lint: Vec<Claim>,
    pub(crate) measured: Measurements,
}

/// The verdict on one autoscaler.
pub(crate) struct Assessment {
    pub(crate) state: State,
    pub(crate) group: Group,
    pub(crate) harm: Harm,
    /// For how long the worst symptom has been there.
    pub(crate) age: Option<Span>,
    /// The finding in a few words; empty if there is none.
    pub(crate) short: String,
    /// Whether its pods or its load show a symptom.
    pub(crate) is_hurt: bool,
    pub(crate) routine: Option<Routine>,
}

impl Claim {
    pub(crate) fn of_sync(explanation: &Explanation) -> Self {
        let group = Group::of_explanation(explanation);
        Self {
            id: "",
            state: explanation.state,
            group,
            short: short::of_explanation(explanation, group).to_owned(),
        }
    }

    pub(crate) fn unknown(short: &str) -> Self {
        Self {
            id: "",
            state: State::Unknown,
            group: Group::Unknown,
            short: short.to_owned(),
        }
    }
}

impl Grounds {
    pub(crate) fn of_sync(sync: Claim) -> Self {
        Self {
            sync: Some(sync),
            ..Self::default()
        }
    }

    pub(crate) fn assess(&self) -> Assessment {
        let state = self
            .claims()
            .map(|one| one.state)
            .fold(State::Fine, State::min);
        let worst = self.claims().min_by_key(|one| one.group);
        let group = worst.map_or(Group::Healthy, |one| one.group);

        let mut impacts = self.symptoms();
        let routine = self.routine(state, group, &impacts);
        if !self.is_calm() {
            impacts.splice(..0, self.impact_of(self.observed_group()));
        } else if impacts.is_empty() {
            impacts.extend(Impact::of_group(group));
        }
        impacts.sort_by_key(|one| Reverse(Impact::harm([one])));

        Assessment {
            state,
            group: match routine {
                Some(Routine::LongOff) => Group::LongOff,
                _ => group,
            },
            harm: Impact::harm(impacts.iter().filter(|_| routine.is_none())),
            age: age(&impacts),
            short: short_finding(worst.filter(|_| group != Group::Healthy), &impacts),
            is_hurt: impacts.iter().any(|one| one.size.is_some()),
            routine,
        }
    }

    /// Whether neither the sync nor a rule has found anything.
    pub(crate) fn is_calm(&self) -> bool {
        self.observed_group() == Group::Healthy
    }

    fn observed(&self) -> impl Iterator<Item = &Claim> {
        self.findings.iter().chain(&self.sync)
    }

    fn observed_group(&self) -> Group {
        self.observed()
            .map(|one| one.group)
            .fold(Group::Healthy, Group::min)
    }

    /// Of two in one group, the earlier one gives the words.
    fn claims(&self) -> impl Iterator<Item = &Claim> {
        let blind_spot = self.blind_spot.as_ref().filter(|_| self.is_calm());
        self.observed().chain(blind_spot).chain(&self.lint)
    }

    fn symptoms(&self) -> Vec<Impact> {
        let group = self.observed_group();
        let counts = |impact: &&Impact| match impact.counts {
            Counts::Always => true,
            Counts::WithFinding => group != Group::Healthy,
            Counts::WithDelay => group <= Group::Delayed,
            Counts::WithProblem => group.is_problem(),
            Counts::AtMaximum => group == Group::Problem(State::AtMaximum),
        };

        let all = self.measured.shortage.iter().chain(&self.measured.others);
        all.filter(counts).cloned().collect()
    }

    fn impact_of(&self, group: Group) -> Option<Impact> {
        let measured = &self.measured;
        let effect = Impact::of_group(group)?.effect;

        Some(match group {
            Group::Problem(State::Failing) => match (&measured.failure, &measured.shortage) {
                (Some(failure), _) => failure.clone(),
                // The autoscaler itself works.
                (None, Some(pods)) => Impact::new(Effect::Hindered, pods.age),
                (None, None) => Impact::new(effect, None),
            },
            Group::Problem(State::AtMaximum) => Impact::new(effect, measured.time_at_maximum),
            Group::Problem(State::Off) => Impact::new(effect, measured.time_at_zero),
            _ => Impact::new(effect, None),
        })
    }

    fn routine(&self, state: State, group: Group, symptoms: &[Impact]) -> Option<Routine> {
        let is_long_off = Course::of_age(self.measured.time_at_zero) == Course::Standing
            && !self.findings.iter().any(|one| one.group.is_problem());
        let is_fixed = self
            .lint
            .iter()
            .any(|one| one.id == Id::Lint("no-room-to-scale"));

        match group {
            _ if !symptoms.is_empty() => None,
            Group::Problem(State::Off) if is_long_off => Some(Routine::LongOff),
            Group::Risk if state == State::Fine && is_fixed => Some(Routine::FixedSize),
            Group::Risk if state == State::Fine => Some(Routine::Lint),
            _ => None,
        }
    }
}

/// An old symptom must not make a worse one of unknown age look old.
fn age(worst_first: &[Impact]) -> Option<Span> {
    let ages = worst_first.iter().map(|one| one.age);
    let mut recent = ages
        .filter(|age| Course::of_age(*age) == Course::New)
        .flatten();
    worst_first.first()?.age.or_else(|| recent.next())
}

fn short_finding(claim: Option<&Claim>, worst_first: &[Impact]) -> String {
    let is_stated = |impact: &&Impact| {
        claim.is_some_and(|claim| impact.stated_by.iter().any(|id| claim.id == *id))
    };
    let sized = worst_first.iter().find(|one| one.size.is_some());
    let size = sized
        .filter(|one| !is_stated(one))
        .and_then(|one| one.size.as_deref());

    let parts = claim.map(|claim| &*claim.short).into_iter().chain(size);
    parts.collect::<Vec<_>>().join("; ")
}
