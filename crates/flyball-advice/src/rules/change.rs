//! What a rule judges, and how searches and reviews ask the table about it.

use flyball_manifest::scaled_workload::ScaledWorkload;
use flyball_manifest::scaled_workload::container::ContainerResources;

use super::finding::{Check, Objection, fail_for};
use super::{RULES, Rule};
use crate::candidate::Candidate;
use crate::case::Case;
use crate::case::guess::Guess;
use crate::load::Load;

/// A new candidate, with those that it is compared with.
#[derive(Clone, Copy)]
pub(crate) struct Change<'c> {
    pub case: &'c Case,
    /// Today's settings and sizes.
    pub today: &'c Candidate,
    /// What a cut is measured against. For new sizes, it has the settings that remove overload and the values that had to rise, because
    /// those sizes must not bring that trouble back.
    pub reference: &'c Candidate,
    /// The best candidate before this step of a search, which the step has to improve on. It is the reference if there is no step.
    pub before: &'c Candidate,
    pub new: &'c Candidate,
    pub origin: Origin,
    /// The guesses about a queue with which the new candidate must hold.
    pub guesses: &'c [Guess],
}

/// Who wants a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// A search that adds one field at a time.
    Step,
    /// Any other search.
    Search,
    /// The user, with a proposal or by selecting a trade-off.
    User,
}

impl<'c> Change<'c> {
    /// Advice to go from the `reference` to the `new` candidate.
    pub(crate) fn advised(case: &'c Case, reference: &'c Candidate, new: &'c Candidate) -> Self {
        Self {
            case,
            today: &case.unchanged,
            reference,
            before: reference,
            new,
            origin: Origin::Search,
            guesses: case.queue.as_ref().map_or(&[], |queue| &queue.guesses),
        }
    }

    /// One step of a search. The rules for the whole change still compare it with today.
    pub(crate) fn step(case: &'c Case, before: &'c Candidate, new: &'c Candidate) -> Self {
        Self {
            before,
            origin: Origin::Step,
            ..Self::advised(case, &case.unchanged, new)
        }
    }

    /// A change that the user wants.
    pub(crate) fn of_user(case: &'c Case, new: &'c Candidate) -> Self {
        Self {
            origin: Origin::User,
            ..Self::advised(case, &case.unchanged, new)
        }
    }

    /// Each rule that has not passed, in the order of the table. A rule only runs when its result is asked for.
    pub(crate) fn findings(self) -> impl Iterator<Item = Objection> {
        self.findings_of(|_| true)
    }

    /// The first rule that withholds this advice.
    pub(crate) fn objection(self) -> Option<Objection> {
        self.findings().find(Objection::stops)
    }

    /// The first rule that withholds this advice whatever a replay shows.
    pub(crate) fn bar(self) -> Option<Objection> {
        self.findings_of(|rule| !rule.needs_replay)
            .find(Objection::stops)
    }

    /// Whether it may be advised.
    pub(crate) fn is_accepted(self) -> bool {
        self.bar().is_none()
            && !self
                .findings_of(|rule| rule.needs_replay)
                .any(|finding| finding.stops())
    }

    /// The subjects that the input can't show, such as `OOM kills`.
    pub(crate) fn not_checked(self) -> Vec<String> {
        let mut subjects = Vec::new();
        for subject in self
            .findings()
            .filter(|finding| !finding.stops())
            .map(|finding| finding.why())
        {
            if !subjects.contains(&subject) {
                subjects.push(subject);
            }
        }
        subjects
    }

    fn findings_of(self, is_asked: fn(&Rule) -> bool) -> impl Iterator<Item = Objection> {
        let rules = RULES
            .iter()
            .filter(move |rule| is_asked(rule) && (rule.applies_to)(self));
        rules.filter_map(move |rule| {
            Some(Objection {
                rule,
                finding: (rule.check)(self).err()?,
            })
        })
    }

    /// The workload with the manifests of the new candidate.
    pub(super) fn workload(self) -> &'c ScaledWorkload {
        self.case.workload_of(self.new)
    }

    /// What a container of the new candidate is in the reference. One with a new name in the place of a lost one still runs the same program.
    pub(super) fn old_container(self, new: &ContainerResources) -> Option<&'c ContainerResources> {
        let mut places = self.new.containers.iter().zip(&self.reference.containers);
        let renamed = places
            .find(|(own, old)| own.name == new.name && self.new.container(&old.name).is_none());
        self.reference
            .container(&new.name)
            .or_else(|| renamed.map(|(_, old)| old))
    }

    /// Each container of the new candidate that is no new one, with what it is in the reference.
    pub(super) fn container_pairs(
        self,
    ) -> impl Iterator<Item = (&'c ContainerResources, &'c ContainerResources)> {
        self.new
            .containers
            .iter()
            .filter_map(move |new| Some((new, self.old_container(new)?)))
    }

    /// Fails if the new candidate has a `problem`. A user's change only fails if today's doesn't have it, too.
    pub(super) fn fail_if_caused(self, problem: impl Fn(&Candidate) -> Option<String>) -> Check {
        fail_for(
            problem(self.new)
                .filter(|_| self.origin != Origin::User || problem(self.today).is_none()),
        )
    }

    /// How many times today's highest load a pod gets.
    pub(super) fn more_load(self) -> f64 {
        let Self { today, new, .. } = self;
        let has_same_requests = new
            .containers
            .iter()
            .zip(&today.containers)
            .all(|(new, old)| {
                new.cpu_request == old.cpu_request && new.memory_request <= old.memory_request
            });
        let keeps_its_pods = has_same_requests
            || !new.has_autoscaler
            || !(new.scales_on("cpu") || new.scales_on("memory"));
        if keeps_its_pods && new.autoscaler.hpa.spec == today.autoscaler.hpa.spec {
            return 1.0;
        }

        let peak = |candidate| self.case.evaluator.run(candidate, Load::Crowded).main.peak;
        peak(self.new) / peak(self.today).max(1.0)
    }
}
