//! The cases that every test run compares. They include each story, metric, mode, exception and known fault.

use super::case::{Case, Mode, Story};
use super::exceptions::EXCEPTIONS;
use super::known_faults::KNOWN_FAULTS;
use crate::days::options::demand::Metric;

/// The cases, with a group for each kind of day.
pub(super) fn groups() -> Vec<Vec<Case>> {
    let mut groups: Vec<_> = Case::groups().collect();
    for cases in &mut groups {
        cases.retain(|case| stands_for_its_story(*case) || shows_a_problem(*case));
    }

    groups.retain(|cases| !cases.is_empty());
    groups
}

fn stands_for_its_story(case: Case) -> bool {
    // A shadow writes nothing, and `Replace` decides as `Twin` does. So one story is enough for them.
    let is_repetition =
        matches!(case.mode, Mode::Shadow | Mode::Replace) && case.story != Story::Fall;

    case.metric == metric_of(case.story) && !is_repetition
}

fn metric_of(story: Story) -> Metric {
    match story {
        Story::Rise | Story::StuckRollout => Metric::Cpu,
        Story::RiseWithSlowPods | Story::Bursts => Metric::Latency,
        Story::Fall => Metric::PodLatency,
        Story::BurstsWithPolicy | Story::BurstsWithoutWindow => Metric::WaitingJobs,
        Story::FallWithEdits | Story::SelfHeal | Story::SelfHealInFall => Metric::AllJobs,
        Story::Redeploy | Story::HangingMetric | Story::Restart => Metric::InFlight,
    }
}

/// Whether an exception names this case, or it is the first one of a known fault.
fn shows_a_problem(case: Case) -> bool {
    let name = case.to_string();

    EXCEPTIONS
        .iter()
        .any(|exception| exception.needed_by == name)
        || KNOWN_FAULTS.iter().any(|fault| fault.cases[0].0 == name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_sample_has_each_story_each_metric_and_each_mode() {
        let sample = groups().concat();

        for case in Case::groups().flatten() {
            assert!(sample.iter().any(|one| one.story == case.story), "{case}");
            assert!(sample.iter().any(|one| one.metric == case.metric), "{case}");
            assert!(sample.iter().any(|one| one.mode == case.mode), "{case}");
        }
    }
}
