//! Checks the problems of a comparison against the exceptions and known faults, in both directions.

use super::comparison::{Comparison, Limit};
use super::exceptions::EXCEPTIONS;
use super::known_faults::KNOWN_FAULTS;

/// One limit of an exception or a known fault, for one comparison.
struct Allowance {
    source: String,
    limit: Limit,
    /// Whether the comparison meets its conditions, and stays within the limit.
    applies: bool,
    /// Whether this comparison has to show that it is needed.
    must_be_needed: bool,
}

/// Returns a message for each problem that nothing allows.
pub(super) fn unexpected_problems(comparison: &Comparison) -> Vec<String> {
    let mut allowances = allowances(comparison);
    allowances.retain(|one| one.applies);

    comparison
        .problems()
        .filter(|problem| !allowances.iter().any(|one| one.limit.problem() == *problem))
        .map(|problem| format!("{problem:?} is beyond all exceptions and known faults"))
        .collect()
}

/// Returns a message for each allowance that names this case, but makes no difference to it.
pub(super) fn unneeded_allowances(comparison: &Comparison) -> Vec<String> {
    let allowances = allowances(comparison);
    let is_needed = |one: &Allowance| {
        let problem = one.limit.problem();
        let is_allowed_anyway = allowances.iter().any(|other| {
            other.source != one.source && other.applies && other.limit.problem() == problem
        });

        comparison.has(problem) && !is_allowed_anyway
    };

    allowances
        .iter()
        .filter(|one| one.must_be_needed && !is_needed(one))
        .map(|one| format!("{} no longer needs {:?}; remove it", one.source, one.limit))
        .collect()
}

fn allowances(comparison: &Comparison) -> Vec<Allowance> {
    let case = comparison.case.to_string();
    let mut all = Vec::new();

    for exception in EXCEPTIONS {
        all.extend(exception.limits.iter().map(|&limit| Allowance {
            source: format!("the exception {}", exception.name),
            limit,
            applies: (exception.applies)(comparison) && comparison.keeps(limit),
            must_be_needed: exception.needed_by == case,
        }));
    }

    for fault in KNOWN_FAULTS {
        for (_, limits) in fault.cases.iter().filter(|(name, _)| *name == case) {
            all.extend(limits.iter().map(|&limit| Allowance {
                source: format!("the known fault {}", fault.name),
                limit,
                applies: comparison.keeps(limit),
                must_be_needed: true,
            }));
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::super::case::Case;
    use super::super::day::Outcome;
    use super::*;

    fn case(name: &str) -> Case {
        let found = Case::groups()
            .flatten()
            .find(|case| case.to_string() == name);
        found.unwrap_or_else(|| panic!("there is no case {name}"))
    }

    /// One day, on which all measures are 0 without Flyball.
    fn comparison(name: &str, with_flyball: Outcome) -> Comparison {
        let mut comparison = Comparison::new(case(name));
        comparison.add(0, Outcome::default(), with_flyball);
        comparison
    }

    #[test]
    fn each_exception_names_a_case_that_fails_without_its_problems() {
        for exception in EXCEPTIONS {
            let mut harmless = comparison(exception.needed_by, Outcome::default());
            harmless.alone[0].waited_seconds = 1;

            let failures = unneeded_allowances(&harmless).concat();
            assert!(failures.contains(exception.name), "{}", exception.name);
        }
    }

    #[test]
    fn each_case_of_a_known_fault_fails_once_the_fault_is_gone() {
        for fault in KNOWN_FAULTS {
            for (name, _) in fault.cases {
                let mut harmless = comparison(name, Outcome::default());
                harmless.alone[0].waited_seconds = 1;

                let failures = unneeded_allowances(&harmless).concat();
                assert!(failures.contains(fault.name), "{name}");
            }
        }
    }

    #[test]
    fn a_reset_excuses_harm_up_to_its_limit_and_a_warning_alone_does_not() {
        for (resets, interrupted, failures) in [(1, 5, 0), (1, 6, 1), (0, 1, 1)] {
            let outcome = Outcome {
                interrupted,
                resets,
                warnings: vec!["argocd-controller has undone".to_owned()],
                ..Outcome::default()
            };

            let found = unexpected_problems(&comparison("AllJobs/SelfHeal/Write", outcome));
            assert_eq!(found.len(), failures, "{resets}, {interrupted}: {found:?}");
        }
    }
}
