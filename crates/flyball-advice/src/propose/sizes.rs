//! The search for sizes: the requests of each container, the minimum and the maximum. They spend the same reserve as a higher target and a
//! shorter window, so each candidate has all of them, and is accepted or rejected whole.
//!
//! What is too small rises first (`fixes`). On top of that, the cheapest cut wins: one that the minimum of pods holds alone (`at_minimum`),
//! or one that relies on the autoscaler (`smaller`), if that is clearly cheaper.

mod at_minimum;
pub(crate) mod fixes;
mod larger;
pub(crate) mod memory;
pub(crate) mod smaller;

use flyball_manifest::scaled_workload::Input;

use self::fixes::{Fix, with_fixes};
use self::smaller::SmallerSizes;
use crate::candidate::Candidate;
use crate::case::Case;
use crate::rules::change::Change;

/// A cut must leave at most this part of a request, and of the pods' cost. Smaller savings are near the load, and did harm in later weeks.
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
    /// What is too small today, also if a rule keeps it from rising.
    pub fixes: Vec<Fix>,
}

/// Settings on which sizes can build.
#[derive(Clone, Debug)]
struct Base {
    /// With today's pods.
    settings: Candidate,
    /// With the fixes.
    fixed: Candidate,
}

impl Base {
    fn new(case: &Case, settings: &Candidate, fixes: &[Fix]) -> Self {
        Self {
            settings: settings.clone(),
            fixed: with_fixes(case, settings, fixes),
        }
    }

    /// The choice of sizes that the rules have measured against this base.
    fn choice(&self, whole: Candidate) -> Choice {
        Choice {
            settings: self.settings.clone(),
            whole,
            reference: self.fixed.clone(),
            fixes: Vec::new(),
        }
    }
}

impl Choice {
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
    if !case.is_sized() {
        return Base::new(case, settings, &[]).choice(settings.clone());
    }
    let fixes = fixes::propose(case, settings);
    let best = Base::new(case, settings, &fixes);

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
    let plain = Base::new(case, plain.as_ref().unwrap_or(settings), &fixes);

    let cost = |choice: &Choice| case.cost(&choice.whole);
    let cheaper = |one: Choice, other: Choice| {
        if cost(&other).total < cost(&one).total {
            other
        } else {
            one
        }
    };

    let less_memory = best.choice(memory::with_smallest_requests(
        case,
        &best.fixed,
        &best.fixed,
    ));
    let by_use = at_minimum::propose(case, &plain).fold(less_memory, cheaper);
    let scaling = SmallerSizes::new(case, &plain, &by_use).run(&best);

    // Pods that restart for a fix can take a small cut along.
    let uncut = best.choice(best.fixed.clone());
    let is_worth_it =
        best.fixed != best.settings || cost(&by_use).pods <= WORTH_A_CHANGE * cost(&uncut).pods;
    let chosen = if is_worth_it { by_use } else { uncut };

    let other_pods = scaling.or_else(|| larger::propose(case, &best, &chosen.whole));
    let proposals = other_pods
        .into_iter()
        .chain(memory::letting_idle_pods_go(case, &plain));
    Choice {
        fixes,
        ..proposals.fold(chosen, cheaper)
    }
}

/// The candidate with the smallest of these `amounts` that is accepted. No rule that accepts an amount rejects a larger one.
fn smallest_accepted(
    case: &Case,
    reference: &Candidate,
    amounts: &[i64],
    with: impl Fn(i64) -> Candidate,
    is_wanted: fn(Change<'_>) -> bool,
) -> Option<Candidate> {
    let passes = |amount: &i64, passes: fn(Change<'_>) -> bool| {
        let new = with(*amount);
        let change = Change::advised(case, reference, &new);
        is_wanted(change) && passes(change)
    };
    let is_unbarred = |amount: &i64| passes(amount, |change| change.bar().is_none());
    #[expect(
        clippy::redundant_closure_for_method_calls,
        reason = "the method fits only one lifetime"
    )]
    let is_accepted = |amount: &i64| passes(amount, |change| change.is_accepted());

    // A replay is dear, and usually agrees with the rules that need none.
    amounts.last().filter(|largest| is_unbarred(largest))?;
    let open = &amounts[amounts.partition_point(|amount| !is_unbarred(amount))..];
    let amount = open
        .first()
        .filter(|smallest| is_accepted(smallest))
        .or_else(|| {
            open.last().filter(|largest| is_accepted(largest))?;
            open.get(open.partition_point(|amount| !is_accepted(amount)))
        });
    amount.copied().map(with)
}

impl Case {
    /// Whether the input can say anything about any size.
    pub(crate) fn is_sized(&self) -> bool {
        let main = self.main_record();
        let has_usage = main.memory != Input::Absent || main.cpu != Input::Absent;
        let is_possible =
            self.goal.wants_sizes && self.workload.main().is_some() && !self.is_paused;

        is_possible && (has_usage || self.pods_without_memory_metric().is_some())
    }
}
