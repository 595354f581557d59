//! A suggested CPU request in words.

use flyball_text::words::harmless;

use super::{Candidate, Sizing};
use crate::number::float;
use crate::scenario::scaled::written;
use crate::tune::study::difference::{Difference, percent_more};
use crate::tune::study::suggestion::{SuggestedChange, Suggestion};
use crate::tune::study::trials::Results;

/// The cost with idle usage is named if it differs by more than this many percentage points.
const SAME_COST_POINTS: i64 = 5;

/// Such as `2 to 5`.
fn replicas(results: &Results) -> String {
    match (results.replicas_min, results.replicas_max) {
        (lowest, highest) if lowest < highest => format!("{lowest} to {highest}"),
        (_, always) => always.to_string(),
    }
}

impl Sizing<'_> {
    pub(super) fn advice(&self, new: &Candidate) -> Suggestion {
        let request = self.request;
        let [from, to] = [request.today, new.milli].map(|milli| written(float(milli)));
        let gain = self.difference(new);

        let before = request
            .pod
            .requested(self.old.results.given.pod_hours(), request.pod);
        let after = self.requested(new.milli, new.pod_hours);

        let container = harmless(&request.container);
        let when = if self.old.set.is_empty() {
            "A"
        } else {
            "After that change, a"
        };
        let mut notes = vec![
            format!(
                "{when} CPU request of {to} instead of {from} for the container {container}: {gain}."
            ),
            after.compared_with(before),
            format!(
                "The replica count is then {} (without it, {}).",
                replicas(&new.tested.results),
                replicas(&self.old.results)
            ),
        ];
        notes.extend(self.idle_note(new));
        notes.extend(self.what_to_check(new));
        for resource in &request.unread {
            notes.push(format!("The {resource} can't be read: check that none of them sets or restricts this request."));
        }

        Suggestion {
            change: SuggestedChange::Request {
                container: request.container.clone(),
                from,
                to,
            },
            overload_seconds: new.tested.results.given.overload_seconds,
            before,
            after,
            gain,
            notes,
        }
    }

    /// Why a smaller request is not suggested, although its results are better.
    pub(super) fn startup_note(&self, new: &Candidate) -> Option<String> {
        let [to, used] = [new.milli, self.request.startup?].map(|milli| written(float(milli)));

        Some(format!(
            "A CPU request of {to} would have {}, but is too small for the {used} that pods used while they started.",
            self.difference(new)
        ))
    }

    fn difference(&self, new: &Candidate) -> String {
        Difference::of(&new.tested.results.given, &self.old.results.given).to_string()
    }

    /// A smaller request saves less if pods have idle usage.
    fn idle_note(&self, new: &Candidate) -> Option<String> {
        if new.milli > self.request.today {
            return None;
        }

        let [idle_after, idle_before] = self.with_idle_usage(new)?;
        let [usual, idle] = [
            [&new.tested.results, &self.old.results],
            [&idle_after, &idle_before],
        ]
        .map(|[after, before]| {
            percent_more(
                float(after.given.pod_seconds),
                float(before.given.pod_seconds),
            )
        });

        (idle - usual > SAME_COST_POINTS).then(|| {
            format!(
                "If the lowest usage of a pod is all idle usage, the cost changes by {idle:+}%."
            )
        })
    }

    fn what_to_check(&self, new: &Candidate) -> Option<String> {
        if new.milli > self.request.today {
            return Some("Each pod gets more traffic: check that it has the memory and the threads for that.".to_owned());
        }

        self.request.startup.is_none().then(|| {
            format!(
                "The data doesn't show how much CPU a pod uses while it starts: check that it is below {}.",
                written(float(new.startup_allowance()))
            )
        })
    }
}
