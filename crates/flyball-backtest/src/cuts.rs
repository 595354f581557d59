//! What has last happened to each request and minimum of a workload, and what the rules for advice make of that. It comes from the file
//! of the repository, or else from the record.

pub mod file;
mod harm;

use std::collections::BTreeMap;

use flyball_advice::case::goal::Floor;
use flyball_advice::case::record::cuts::{Cut, CutState};
use flyball_advice::sized_value::{Resource, SizedValue};
use flyball_api::pod::admitted::AdmittedPod;
use flyball_api::quantity::Quantity;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::judge::Judge;
use crate::past_change::PastChange;
use crate::past_change::values::{ChangedValue, Setting};
use crate::pod::{Amount, milli};
use crate::subject::Subject;

const DAY: i64 = 86_400;

/// The values of one workload that have a history.
pub(crate) type Entries = BTreeMap<SizedValue, Entry>;

/// The last change of a value. Amounts are pods, thousandths of a core, or bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Entry {
    pub event: Event,
    /// The amount before the first cut, or else before this change.
    pub before: i64,
    pub after: i64,
    /// In Unix seconds.
    pub at: i64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Event {
    Cut,
    /// Wholly or in part.
    TakenBack,
    Raised,
    ChangedByHand,
}

impl Entry {
    /// The entry for a value that goes from `old` to `new`, if this was its `last` one.
    fn of_write(last: Option<Self>, old: i64, new: i64, at: i64) -> Self {
        let first = last
            .filter(|last| last.is_standing_cut() && last.after == old)
            .map(|last| last.before);
        let (event, before) = match first {
            _ if new < old => (Event::Cut, first.unwrap_or(old)),
            Some(first) if new <= first => (Event::TakenBack, first),
            _ => (Event::Raised, old),
        };
        Self {
            event,
            before,
            after: new,
            at,
        }
    }

    /// Whether a cut, or a part of it, is still there to be taken back.
    const fn is_standing_cut(self) -> bool {
        matches!(self.event, Event::Cut | Event::TakenBack) && self.after < self.before
    }

    /// What the rules know about it. A raise is one of the [`floors`].
    fn states(self, value: &SizedValue, harm: impl FnOnce() -> Option<String>) -> Vec<CutState> {
        if !self.is_standing_cut() {
            return Vec::from_iter((self.event != Event::Raised).then_some(CutState::Ended));
        }

        // The rest of a cut of CPU makes the next one wait anyway.
        let is_partly_ended = self.event == Event::TakenBack && !value.is_of_cpu();
        let standing = harm().map_or(CutState::Stands, CutState::DidHarm);
        [standing]
            .into_iter()
            .chain(is_partly_ended.then_some(CutState::Ended))
            .collect()
    }
}

impl Judge<'_> {
    /// The cuts of the file, and those of the last `change` in the record that the file doesn't have.
    pub(crate) fn cuts(&self, change: Option<&PastChange>) -> Vec<Cut> {
        let mut entries = recorded_cuts(self.subject, change);
        entries.extend(self.subject.entries.clone());
        let end = self.past.grid.time(self.past.grid.count);

        let of_entry = |(value, entry): (SizedValue, Entry)| {
            let states = entry.states(&value, || self.harm_of_cut(&value, entry.at, change));
            states.into_iter().map(move |state| Cut {
                value: value.clone(),
                before: entry.before,
                days_ago: (end - entry.at).max(0) / DAY,
                state,
            })
        };
        entries.into_iter().flat_map(of_entry).collect()
    }
}

/// The values that Flyball or a person has raised. That has ended the trouble, so the record would soon allow the old value again.
pub(crate) fn floors(entries: &Entries) -> impl Iterator<Item = Floor> {
    let raised = entries
        .iter()
        .filter(|(_, entry)| entry.after > entry.before);
    raised.map(|(value, entry)| Floor {
        value: value.clone(),
        amount: entry.after,
        why: format!(
            "it was raised, and stays until you delete its line in {}",
            file::NAME
        ),
    })
}

/// The cuts of a `change` in the record that the subject still has.
fn recorded_cuts(subject: &Subject, change: Option<&PastChange>) -> Entries {
    let Some(change) = change else {
        return Entries::new();
    };

    let entry = |changed: &ChangedValue| {
        let value = sized_value(&changed.setting)?;
        let [before, after] =
            [changed.before?, changed.after?].map(|amount| in_unit(&value, milli(amount)));
        let entry = Entry {
            event: Event::Cut,
            before,
            after,
            at: change.at_seconds,
        };
        (after < before && after == subject.amount(&value)).then_some((value, entry))
    };
    change.values.iter().filter_map(entry).collect()
}

/// `None` for a setting that advice never cuts.
fn sized_value(setting: &Setting) -> Option<SizedValue> {
    match setting {
        Setting::MinReplicas => Some(SizedValue::Minimum),
        Setting::Container {
            container,
            amount: Amount::CpuRequest,
        } => Some(SizedValue::Container(
            container.clone(),
            Resource::CpuRequest,
        )),
        Setting::Container {
            container,
            amount: Amount::MemoryRequest,
        } => Some(SizedValue::Container(
            container.clone(),
            Resource::MemoryRequest,
        )),
        _ => None,
    }
}

/// The value at this `path` of an autoscaler, or of a workload if it is in a `container`. `None` if it is no size.
pub fn value_at(path: &str, container: Option<&str>) -> Option<SizedValue> {
    let Some(container) = container else {
        return ["spec.minReplicas", "spec.minReplicaCount"]
            .contains(&path)
            .then_some(SizedValue::Minimum);
    };
    let resource = Resource::ALL
        .into_iter()
        .find(|resource| path.ends_with(resource.path()))?;
    Some(SizedValue::Container(container.to_owned(), resource))
}

/// The amount of a number or a quantity in a manifest.
pub(crate) fn amount_of(value: &SizedValue, written: &Value) -> Option<i64> {
    Some(in_unit(
        value,
        Quantity::deserialize(written).ok()?.milli_value(),
    ))
}

const fn in_unit(value: &SizedValue, milli: i64) -> i64 {
    match value {
        SizedValue::Container(_, Resource::CpuRequest | Resource::CpuLimit) => milli,
        _ => milli / 1000,
    }
}

/// The amount of a minimum or a request in an HPA or a ScaledObject with this pod; 0 for a request that is not set.
fn amount_in(value: &SizedValue, autoscaler: &Value, pod: &AdmittedPod) -> i64 {
    match value {
        SizedValue::Minimum => {
            let spec = &autoscaler["spec"];
            let default = i64::from(spec["triggers"].is_null());
            spec["minReplicas"]
                .as_i64()
                .or_else(|| spec["minReplicaCount"].as_i64())
                .unwrap_or(default)
        }
        SizedValue::Container(name, _) => {
            let resource = if value.is_of_cpu() { "cpu" } else { "memory" };
            in_unit(value, pod.request(resource, Some(name)).unwrap_or(0))
        }
    }
}

impl Subject {
    /// Today's amount of a minimum or a request.
    fn amount(&self, value: &SizedValue) -> i64 {
        amount_in(value, &self.manifest, &self.admitted_pod())
    }
}

#[cfg(test)]
mod tests {
    use super::Event::{ChangedByHand, Cut, Raised, TakenBack};
    use super::*;

    const fn entry(event: Event, before: i64, after: i64) -> Entry {
        Entry {
            event,
            before,
            after,
            at: 0,
        }
    }

    #[test]
    fn a_write_keeps_the_amount_from_before_the_first_cut() {
        for (last, new, expected) in [
            (None, 300, entry(Cut, 400, 300)),
            (None, 500, entry(Raised, 400, 500)),
            (Some(entry(Cut, 1000, 400)), 300, entry(Cut, 1000, 300)),
            (
                Some(entry(Cut, 1000, 400)),
                600,
                entry(TakenBack, 1000, 600),
            ),
            (
                Some(entry(TakenBack, 1000, 400)),
                1000,
                entry(TakenBack, 1000, 1000),
            ),
            (Some(entry(Cut, 1000, 400)), 1200, entry(Raised, 400, 1200)),
            (
                Some(entry(ChangedByHand, 1000, 400)),
                300,
                entry(Cut, 400, 300),
            ),
            (
                Some(entry(ChangedByHand, 1000, 400)),
                600,
                entry(Raised, 400, 600),
            ),
        ] {
            assert_eq!(Entry::of_write(last, 400, new, 0), expected, "{last:?}");
        }
    }

    #[test]
    fn only_what_is_left_of_a_cut_can_be_taken_back() {
        let memory = SizedValue::Container("app".to_owned(), Resource::MemoryRequest);
        let harmful = || CutState::DidHarm("1 eviction".to_owned());

        for (entry, expected) in [
            (entry(Cut, 1000, 400), vec![harmful()]),
            (
                entry(TakenBack, 1000, 600),
                vec![harmful(), CutState::Ended],
            ),
            (entry(TakenBack, 1000, 1000), vec![CutState::Ended]),
            (entry(ChangedByHand, 1000, 300), vec![CutState::Ended]),
            (entry(Raised, 400, 600), vec![]),
        ] {
            assert_eq!(
                entry.states(&memory, || Some("1 eviction".to_owned())),
                expected,
                "{entry:?}"
            );
        }
    }
}
