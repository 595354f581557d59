//! Whether the cluster's release of Kubernetes is the cause of a difference, because the shadow decides as another one.

use flyball_core::policy::Policy;
use flyball_core::release::{Change, Release};
use flyball_hpa::reading::{CONTAINER_NOT_IN_METRICS, Gathered};

use crate::shadow::replay::{Question, Sight};

/// The policy as a controller of this release applies it.
pub(super) fn policy_in(release: Release, policy: &Policy) -> Policy {
    let mut policy = policy.clone();
    policy.settings.gates = policy.settings.gates.in_release(release);
    policy
}

/// The change with which the published values lead to the published decision, if they don't without it.
pub(super) fn in_decision(
    cluster: Release,
    question: &Question<'_>,
    sights: &[&Sight],
) -> Option<Change> {
    let steps = question.policy.settings.release().steps_to(cluster);
    if steps.is_empty() || question.explains(sights) {
        return None;
    }
    let explains = |(_, release): &(Change, Release)| {
        let policy = &policy_in(*release, question.policy);
        Question {
            policy,
            ..*question
        }
        .explains(sights)
    };
    steps.into_iter().find(explains).map(|(change, _)| change)
}

/// A change by which the two controllers count one of the pods differently.
pub(super) fn in_pods(cluster: Release, policy: &Policy, sights: &[&Sight]) -> Option<Change> {
    let concerns = |change: &Change| {
        let mut readings = sights.iter().flat_map(|sight| sight.readings.iter());
        readings.any(|timed| {
            matches!(&timed.gathered, Gathered::PerPod(groups) if groups.depends_on().has(*change))
        })
    };
    let steps = policy.settings.release().steps_to(cluster).into_iter();
    steps.map(|(change, _)| change).find(concerns)
}

/// The change without which the other controller fails with this message.
pub(super) fn in_failure(cluster: Release, policy: &Policy, message: &str) -> Option<Change> {
    let change = Change::SampleWithoutContainer;
    let differs = policy.settings.release().has(change) && !cluster.has(change);
    (differs && message.contains(CONTAINER_NOT_IN_METRICS)).then_some(change)
}
