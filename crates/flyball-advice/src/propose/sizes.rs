//! The search for sizes: the CPU request, the memory request, the minimum and the maximum. They spend the same reserve as a higher target
//! and a shorter window, so each candidate has all of them, and is accepted or rejected whole. A run at most halves a value.

mod larger;
pub(crate) mod memory;
pub(crate) mod smaller;

use flyball_manifest::scaled_workload::Input;

use self::smaller::SmallerSizes;
use crate::candidate::Candidate;
use crate::case::Case;
use crate::rules::change::Change;

/// New sizes must leave at most this part of the pods' cost. Smaller savings are near the load, and did harm in later weeks.
pub(crate) const WORTH_A_CHANGE: f64 = 0.9;

/// What is advised.
#[derive(Clone, Debug)]
pub(crate) struct Choice {
    /// The settings with today's pods, which are safe alone.
    pub settings: Candidate,
    /// The settings together with the sizes.
    pub whole: Candidate,
    /// What the rules have measured `whole` against.
    pub reference: Candidate,
}

impl Choice {
    fn new(settings: &Candidate, whole: Candidate, reference: &Candidate) -> Self {
        Self {
            settings: settings.clone(),
            whole,
            reference: reference.clone(),
        }
    }

    /// The change that the rules have accepted.
    pub(crate) fn change<'c>(&'c self, case: &'c Case) -> Change<'c> {
        Change::advised(case, &self.reference, &self.whole)
    }

    /// The subjects that the input can't show for the settings or for the sizes, each once.
    pub(crate) fn not_checked(&self, case: &Case) -> Vec<String> {
        let mut subjects = Vec::new();
        if self.settings != case.unchanged {
            subjects = Change::step(case, &case.unchanged, &self.settings).not_checked();
        }

        let of_sizes = self.change(case).not_checked();
        subjects.retain(|subject| !of_sizes.contains(subject));
        [of_sizes, subjects].concat()
    }
}

/// The cheapest accepted candidate that builds on the best `settings`. Unless the user has selected those, sizes can take the place of
/// their cheaper fields.
pub(crate) fn choose(case: &Case, settings: &Candidate, is_selected: bool) -> Choice {
    let unsized_choice = Choice::new(settings, settings.clone(), settings);
    if !case.is_sized() {
        return unsized_choice;
    }
    if let Some(whole) = case
        .with_twice_the_cpu_limit(settings)
        .filter(|whole| Change::advised(case, settings, whole).is_accepted())
    {
        return Choice::new(settings, whole, settings);
    }

    let mut plain = settings.set.clone();
    for field in case
        .cheaper_fields(settings, &case.unchanged)
        .filter(|_| !is_selected)
    {
        plain.remove(field);
    }
    let plain = Some(case.candidate(plain)).filter(|plain| {
        plain == settings || Change::advised(case, &case.unchanged, plain).is_accepted()
    });
    let plain = plain.as_ref().unwrap_or(settings);

    let less_memory = memory::with_smallest_request(case, settings, |new| {
        Change::advised(case, settings, new).is_accepted()
    });
    let best = if case.pod_weight(&less_memory) <= WORTH_A_CHANGE {
        Choice::new(settings, less_memory, settings)
    } else {
        unsized_choice
    };

    let other_pods = SmallerSizes::new(case, plain, &best)
        .run(settings)
        .or_else(|| larger::propose(case, settings, &best.whole));
    let proposals = other_pods
        .into_iter()
        .chain(memory::letting_idle_pods_go(case, plain));

    let cost = |choice: &Choice| case.cost(&choice.whole).total;
    proposals.fold(best, |best, other| {
        if cost(&other) < cost(&best) {
            other
        } else {
            best
        }
    })
}

impl Case {
    /// Whether the input can say anything about any size.
    pub(crate) fn is_sized(&self) -> bool {
        let has_memory = self.record.memory != Input::Absent;
        let is_possible =
            self.goal.wants_sizes && self.workload.main().is_some() && !self.is_paused;

        is_possible
            && (self.has_cpu_usage() || has_memory || self.pods_without_memory_metric().is_some())
    }

    /// For pods that are at a CPU limit which leaves them little room above their request.
    pub(crate) fn with_twice_the_cpu_limit(&self, candidate: &Candidate) -> Option<Candidate> {
        self.seconds_at_cpu_limit()?;
        let main = candidate.main();
        let limit = main
            .cpu_limit
            .filter(|limit| *limit < 2 * main.cpu_request)?;

        Some(candidate.resized(|main| main.cpu_limit = Some(2 * limit)))
    }
}
