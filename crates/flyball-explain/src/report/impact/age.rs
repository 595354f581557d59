//! For how long a symptom has been there. An old one weighs less, so of several times the newest counts.

use flyball_core::time::Span;

use crate::evidence::harm::Course;
use crate::evidence::{keda, onset};
use crate::report::symptoms::restart::Restart;
use crate::report::symptoms::unready::{UnreadyPod, Why};
use crate::report::trouble::subject::{Subject, condition, items};

/// Since something else than KEDA has set the workload to zero.
pub(super) fn at_zero(subject: &Subject<'_>) -> Option<Span> {
    let has_pods = !subject.symptoms.pods.is_empty();
    if !subject.is_at_zero() || has_pods || keda::owner(subject.hpa).is_some() {
        return None;
    }
    let disabled = subject.time_since(onset::at_zero(subject.hpa))?;

    // The condition keeps its time if a metric was failing before.
    let status_writes = items(&subject.raw["metadata"]["managedFields"])
        .filter(|entry| entry["subresource"] == "status")
        .filter_map(|entry| subject.age(&entry["time"]));
    let events = subject
        .own_events()
        .into_iter()
        .filter_map(|event| event.age);

    Some(status_writes.chain(events).fold(disabled, Span::min))
}

pub(super) fn of_unready_pods(subject: &Subject<'_>) -> Option<Span> {
    let ages = subject
        .symptoms
        .unready
        .iter()
        .map(|pod| unready_for(subject, pod));
    ages.min()?
}

/// A status has only the time of the last restart, so the start is often not known.
pub(super) fn of_restarts(subject: &Subject<'_>) -> Option<Span> {
    let symptoms = &subject.symptoms;
    let ages = symptoms.restarts.iter().map(|restart| {
        let unready = symptoms.unready.iter().find(|pod| pod.name == restart.pod);
        unready
            .and_then(|pod| unready_for(subject, pod))
            .max(of_old_crash_loop(subject, restart.pod))
    });
    ages.min()?
}

pub(crate) fn unready_for(subject: &Subject<'_>, pod: &UnreadyPod<'_>) -> Option<Span> {
    match pod.why {
        Why::Container { .. } => {
            let ready = condition(subject.object("Pod", pod.name)?, "Ready");
            subject
                .age(&ready["lastTransitionTime"])
                .max(of_old_crash_loop(subject, pod.name))
        }
        _ => Some(pod.age),
    }
}

/// A pod without a readiness probe is ready at each start, so only the number of its restarts shows that they are old.
fn of_old_crash_loop(subject: &Subject<'_>, pod: &str) -> Option<Span> {
    let own = subject
        .symptoms
        .restarts
        .iter()
        .filter(|one| one.pod == pod);
    let age = own.map(Restart::time_needed).min()?;
    age.filter(|_| Course::of_age(age) == Course::Standing)
}
