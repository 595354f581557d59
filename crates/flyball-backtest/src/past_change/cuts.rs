//! Finds the harm that the record itself shows after a cut: new OOM kills or evictions after one of memory, and new overload or failed probes
//! after one of CPU. Other restarts have too many causes, so they are only counted.

use std::ops::Range;

use flyball_advice::case::record::Record;
use flyball_advice::case::record::container::ContainerRecord;
use flyball_advice::case::record::cpu_use::STEP_SECONDS;
use flyball_manifest::scaled_workload::Input;
use flyball_text::screen::duration::duration_in_words;
use serde::{Deserialize, Serialize};

use super::allowed_overload;
use super::values::{ChangedValue, Resource, Setting};
use crate::pod::Amount;
use crate::read::troubles::{Trouble, Troubles};

/// A trouble is new if it happens more than so many times as often as before.
const MORE_OFTEN: f64 = 2.0;
/// A probe can fail once for any reason, so it must do that at so many times.
pub(crate) const FAILED_PROBES_MIN: usize = 2;

/// Something that a change has made worse.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Harm {
    /// What the pods have too little of; `None` if they only cost more.
    pub resource: Option<Resource>,
    /// `None` if it concerns whole pods, or their number.
    pub container: Option<String>,
    /// Such as `36 OOM kills`.
    pub text: String,
}

/// The record around a change.
pub(super) struct Cuts<'c> {
    pub values: &'c [ChangedValue],
    pub record: &'c Record,
    pub troubles: &'c Troubles,
    /// The times with the old settings and with the new ones, in Unix seconds.
    pub before: Range<i64>,
    pub after: Range<i64>,
}

/// What followed the cuts of a change.
#[derive(Debug, Default)]
pub(super) struct Findings {
    pub harms: Vec<Harm>,
    /// The troubles that would be harm, but that the record doesn't show.
    pub not_checked: Vec<String>,
}

impl Cuts<'_> {
    /// `replayed` is the container whose overload a replay shows, if there is one.
    pub(super) fn findings(&self, replayed: Option<&str>) -> Findings {
        let mut found = Findings::default();
        let cuts = |resource| {
            let all = self.values.iter();
            all.filter(move |it| it.is_cut() && it.resource() == resource)
        };

        if cuts(Resource::Memory).next().is_some() {
            let evictions = self.troubles.evictions.read();
            let count = evictions.map(|it| self.new_ones(it.iter().map(|it| it.at)));
            found.add_count(Resource::Memory, None, "eviction", count);
        }

        for (name, container) in &self.record.containers {
            // A lower minimum is a cut for each container.
            let is_own = |it: &ChangedValue| it.container().is_none_or(|it| it == name);

            if cuts(Resource::Memory).any(is_own) {
                let kills = container.oom_kills.read();
                let count = kills.map(|it| self.new_ones(it.iter().map(|it| it.at)));
                found.add_count(Resource::Memory, Some(name), "OOM kill", count);
            }

            if cuts(Resource::Cpu).any(is_own) {
                let probes = self.troubles.failed_probes.read();
                let count = probes.map(|it| self.new_ones(times_of(it, name)));
                let count = count.map(|it| if it < FAILED_PROBES_MIN { 0 } else { it });
                found.add_count(Resource::Cpu, Some(name), "failed probe", count);
            }

            let mut requests = cuts(Resource::Cpu).filter(|it| is_own(it) && is_cpu_request(it));
            if let Some(request) = requests.next().filter(|_| replayed != Some(name)) {
                found.harms.extend(self.overload(name, container, request));
            }
        }
        found
    }

    /// The restarts since the change that were no OOM kills; `None` if either is not recorded.
    pub(super) fn other_restarts(&self) -> Option<usize> {
        let restarts = self.troubles.restarts.read()?.iter();
        let restarts = restarts.filter(|it| self.is_after(it.at)).count();

        let mut kills = 0;
        for container in self.record.containers.values() {
            let own = container.oom_kills.read()?.iter();
            kills += own.filter(|it| self.is_after(it.at)).count();
        }
        Some(restarts.saturating_sub(kills))
    }

    /// Whether a container has got more memory, and had too little before.
    pub(super) fn has_needed_raise(&self) -> bool {
        let all = self.values.iter();
        let mut raises = all.filter(|it| it.resource() == Resource::Memory && !it.is_cut());

        raises.any(|value| {
            let own = value
                .container()
                .and_then(|it| self.record.containers.get(it));
            own.is_some_and(|own| {
                let mut peaks = own
                    .memory
                    .read()
                    .into_iter()
                    .flat_map(|it| &it.hourly_peaks);
                own.oom_kills.read().is_some_and(|it| !it.is_empty())
                    || peaks.any(|peak| Some(*peak) > value.before)
            })
        })
    }

    /// The times after the change, or none if there were about as many before it.
    fn new_ones(&self, times: impl Iterator<Item = i64> + Clone) -> usize {
        let before = times.clone().filter(|at| self.before.contains(at)).count();
        let after = times.filter(|at| self.is_after(*at)).count();

        let rate =
            |count: usize, time: &Range<i64>| count as f64 / (time.end - time.start).max(1) as f64;
        let is_new = rate(after, &self.after) > MORE_OFTEN * rate(before, &self.before);
        if is_new { after } else { 0 }
    }

    const fn is_after(&self, at: i64) -> bool {
        at > self.after.start
    }

    fn overload(
        &self,
        name: &str,
        container: &ContainerRecord,
        request: &ChangedValue,
    ) -> Option<Harm> {
        let above = |cores| seconds_above(container, cores, &self.after);
        let longer = above(request.after?)? - above(request.before?)?;

        (longer > allowed_overload(self.after.end - self.after.start)).then(|| Harm {
            resource: Some(Resource::Cpu),
            container: Some(name.to_owned()),
            text: format!(
                "{} longer above the CPU request of {name}",
                duration_in_words(longer)
            ),
        })
    }
}

impl Findings {
    /// `count` is `None` if the record doesn't show such a `trouble`.
    fn add_count(
        &mut self,
        resource: Resource,
        container: Option<&str>,
        trouble: &str,
        count: Option<usize>,
    ) {
        let plural = format!("{trouble}s");
        match count {
            None if !self.not_checked.contains(&plural) => self.not_checked.push(plural),
            None | Some(0) => {}
            Some(count) => {
                let trouble = if count == 1 { trouble } else { &plural };
                let of = container.map_or_default(|name| format!(" of {name}"));
                self.harms.push(Harm {
                    resource: Some(resource),
                    container: container.map(str::to_owned),
                    text: format!("{count} {trouble}{of}"),
                });
            }
        }
    }
}

/// The seconds of a `time` in which the busiest pod used more than so many cores in this container; `None` without its usage.
pub(super) fn seconds_above(
    container: &ContainerRecord,
    cores: f64,
    time: &Range<i64>,
) -> Option<i64> {
    let Input::Read(cpu) = &container.cpu else {
        return None;
    };
    let inside = cpu
        .steps
        .iter()
        .filter(|it| time.start < it.end && it.end <= time.end);
    Some(inside.filter(|it| it.busiest > cores).count() as i64 * STEP_SECONDS)
}

fn times_of(troubles: &[Trouble], container: &str) -> impl Iterator<Item = i64> + Clone {
    let own = troubles.iter().filter(move |it| it.container == container);
    own.map(|it| it.at)
}

const fn is_cpu_request(value: &ChangedValue) -> bool {
    matches!(
        value.setting,
        Setting::Container {
            amount: Amount::CpuRequest,
            ..
        }
    )
}

#[cfg(test)]
mod tests {
    use flyball_advice::case::record::container::OomKill;

    use super::*;

    const DAY: i64 = 86_400;

    /// The harm if an amount of `app` goes from 2 to `after` at the end of day 2 of 4, and both containers are killed on these days.
    fn harms(amount: Amount, after: f64, days: &[i64]) -> Vec<String> {
        let kills = days.iter().map(|day| OomKill {
            at: day * DAY - 1,
            limit: None,
        });
        let container = ContainerRecord {
            oom_kills: Input::Read(kills.collect()),
            ..ContainerRecord::default()
        };
        let value = ChangedValue {
            name: String::new(),
            from: String::new(),
            to: String::new(),
            setting: Setting::Container {
                container: "app".to_owned(),
                amount,
            },
            before: Some(2.0),
            after: Some(after),
        };

        let cuts = Cuts {
            values: &[value],
            record: &Record {
                containers: ["app", "proxy"]
                    .map(|it| (it.to_owned(), container.clone()))
                    .into(),
                ..Record::default()
            },
            troubles: &Troubles::default(),
            before: 0..2 * DAY,
            after: 2 * DAY..4 * DAY,
        };
        let harms = cuts.findings(None).harms.into_iter();
        harms.map(|it| it.text).collect()
    }

    #[test]
    fn only_new_kills_of_the_container_whose_memory_was_cut_are_harm() {
        for (amount, after, days, expected) in [
            (
                Amount::MemoryLimit,
                1.0,
                &[3][..],
                Some("1 OOM kill of app"),
            ),
            (
                Amount::MemoryRequest,
                1.0,
                &[1, 3, 3, 4],
                Some("3 OOM kills of app"),
            ),
            (Amount::MemoryLimit, 1.0, &[1, 3, 4], None),
            (Amount::MemoryLimit, 1.0, &[2], None),
            (Amount::MemoryLimit, 3.0, &[3], None),
            (Amount::CpuRequest, 1.0, &[3], None),
        ] {
            let found = harms(amount, after, days);
            assert_eq!(
                found,
                Vec::from_iter(expected),
                "{amount:?} {after} {days:?}"
            );
        }
    }
}
