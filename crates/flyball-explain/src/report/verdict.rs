//! Decides how bad it is. The sync, the rules and the symptoms only supply the grounds, and printing only reads the result.

use std::cmp::Reverse;
use std::fmt::Debug;

use flyball_core::time::Span;

use super::Report;
use super::explanation::Explanation;
use super::group::Group;
use super::impact::{Counts, Impact, Measurements};
use super::routine::Routine;
use super::short;
use crate::evidence::harm::{Course, Effect, Harm};
use crate::state::State;

/// What the sync or one rule says about an autoscaler.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Claim {
    pub(crate) state: State,
    pub(crate) group: Group,
    pub(crate) short: String,
    /// Whether it says why pods don't serve. The autoscaler itself then works.
    pub(crate) explains_shortage: bool,
    /// Whether it only states a symptom, which has its own weight.
    pub(crate) is_symptom: bool,
    /// Whether the answer begins with it.
    pub(crate) leads: bool,
    pub(crate) routine: Option<Routine>,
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
    /// Its worst problem, apart from pods that don't serve, and the words for a failure.
    pub(crate) other_problem: Option<(Group, String)>,
    pub(crate) routine: Option<Routine>,
}

impl Claim {
    pub(crate) fn of_sync(explanation: &Explanation) -> Self {
        let group = Group::of_explanation(explanation);
        Self {
            state: explanation.state,
            group,
            ..Self::unknown(short::of_explanation(explanation, group))
        }
    }

    pub(crate) fn unknown(short: &str) -> Self {
        Self {
            state: State::Unknown,
            group: Group::Unknown,
            short: short.to_owned(),
            explains_shortage: false,
            is_symptom: false,
            leads: false,
            routine: None,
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
        // Of several problems, the one that begins the answer is the cause of the others.
        let mut findings = self.findings.iter();
        let leader = findings.find(|one| one.leads && one.group.is_problem());
        let states = self.claims().map(|one| one.state);
        let state = leader.map_or_else(|| states.fold(State::Fine, State::min), |one| one.state);
        let worst = leader.or_else(|| {
            self.claims()
                .min_by_key(|one| (one.group, one.routine.is_some()))
        });
        let group = worst.map_or(Group::Healthy, |one| one.group);

        let mut impacts = self.symptoms();
        let routine = self.routine(group, &impacts);
        impacts.splice(..0, self.claims().filter_map(|claim| self.impact_of(claim)));
        impacts.sort_by_key(|one| Reverse(Impact::harm([one])));

        Assessment {
            state,
            group: match routine {
                Some(Routine::LongOff) => Group::LongOff,
                _ => group,
            },
            // An outage hides other symptoms, so their sum must not outweigh it.
            harm: Impact::harm(impacts.iter().filter(|_| routine.is_none())).min(Harm::OUTAGE),
            age: age(&impacts),
            short: self.short_finding(worst, &impacts),
            is_hurt: impacts.iter().any(|one| one.size.is_some()),
            other_problem: self.other_problem(),
            routine,
        }
    }

    /// Whether neither the sync nor a rule has found anything.
    pub(crate) fn is_calm(&self) -> bool {
        self.observed_group() == Group::Healthy
    }

    /// Whether a sync decides the replica count, and at most something routine was found.
    pub(crate) fn follows_metrics(&self) -> bool {
        self.sync.is_some() && self.observed().all(|one| one.routine.is_some())
    }

    fn observed(&self) -> impl Iterator<Item = &Claim> {
        let all = self.findings.iter().chain(&self.sync);
        all.filter(|one| one.group != Group::Healthy)
    }

    fn observed_group(&self) -> Group {
        self.observed()
            .map(|one| one.group)
            .fold(Group::Healthy, Group::min)
    }

    /// Of two in one group, the earlier one gives the words.
    fn claims(&self) -> impl Iterator<Item = &Claim> {
        let blind_spot = self.blind_spot.as_ref().filter(|_| self.is_calm());
        let lint = self.lint.iter().filter(|one| one.group != Group::Healthy);
        self.observed().chain(blind_spot).chain(lint)
    }

    fn other_problem(&self) -> Option<(Group, String)> {
        let others = self.claims().filter(|one| !one.explains_shortage);
        let worst = others.min_by_key(|one| one.group)?;

        // Beside a loss of pods, each failure is a fault of its own.
        let is_second_fault = worst.state == State::Failing && self.measured.shortage.is_some();
        let words = if is_second_fault { &*worst.short } else { "" };
        worst
            .group
            .is_problem()
            .then(|| (worst.group, words.to_owned()))
    }

    fn symptoms(&self) -> Vec<Impact> {
        let group = self.observed_group();
        let counts = |impact: &&Impact| match impact.counts {
            Counts::WithFinding => group != Group::Healthy,
            Counts::WithDelay => group <= Group::Delayed,
            Counts::WithProblem => group.is_problem(),
            Counts::AtMaximum => self.observed().any(|one| one.state == State::AtMaximum),
        };

        let all = self.measured.shortage.iter().chain(&self.measured.others);
        all.filter(counts).cloned().collect()
    }

    fn impact_of(&self, claim: &Claim) -> Option<Impact> {
        let measured = &self.measured;
        let effect = Impact::of_group(claim.group)?.effect;

        Some(match (claim.state, &measured.shortage, &measured.failure) {
            (State::Failing, Some(pods), _) if claim.explains_shortage => {
                Impact::new(Effect::Hindered, pods.age)
            }
            (State::Failing, ..) if claim.is_symptom => Impact::new(Effect::Hindered, None),
            (State::Failing, _, Some(failure)) => failure.clone(),
            (State::AtMaximum, ..) => Impact::new(effect, measured.time_at_maximum),
            (State::Off, ..) => Impact::new(effect, measured.time_at_zero),
            _ => Impact::new(effect, None),
        })
    }

    fn routine(&self, group: Group, symptoms: &[Impact]) -> Option<Routine> {
        let is_long_off = Course::of_age(self.measured.time_at_zero) == Course::Standing
            && !self.findings.iter().any(|one| one.group.is_problem());

        match group {
            _ if !symptoms.iter().all(|one| one.effect.is_rare_restart()) => None,
            Group::Problem(State::Off) if is_long_off => Some(Routine::LongOff),
            // One claim that is not routine makes this `None`.
            Group::Risk if self.blind_spot.is_none() => {
                self.claims().map(|one| one.routine).min()?
            }
            _ => None,
        }
    }

    /// The pods that don't serve, the finding, and the size of the worst symptom, each once.
    fn short_finding(&self, claim: Option<&Claim>, worst_first: &[Impact]) -> String {
        let shortage = self
            .measured
            .shortage
            .as_ref()
            .and_then(|one| one.size.as_deref());
        let finding = claim.map(|claim| &*claim.short);
        let size = worst_first.iter().find_map(|one| one.size.as_deref());

        let mut parts: Vec<&str> = Vec::new();
        for part in [shortage, finding, size].into_iter().flatten() {
            if !parts.iter().any(|earlier| earlier.starts_with(part)) {
                parts.push(part);
            }
        }
        parts.join("; ")
    }
}

/// The value by which overviews rank a report.
pub fn harm_of(report: &Report) -> impl Ord + Copy + Debug + use<> {
    report.grounds.assess().harm
}

/// An old symptom must not make a worse one of unknown age look old.
fn age(worst_first: &[Impact]) -> Option<Span> {
    let ages = worst_first.iter().map(|one| one.age);
    let mut recent = ages
        .filter(|age| Course::of_age(*age) == Course::New)
        .flatten();
    worst_first.first()?.age.or_else(|| recent.next())
}
