//! Overload, cost and scaling actions in a part of a run: the results by which settings are
//! compared.
//!
//! None of them may depend on the target of the autoscaler that ran.

pub mod mean;

use std::ops::Range;

use flyball_text::screen::duration::duration_in_words;
use serde::Serialize;

use super::capacity::overload_words;
use super::waits::Waits;
use super::{FLAP_SECONDS, larger};
use crate::Second;
use crate::demand::Demand;
use crate::figures::capacity::{Basis, Capacity, Line};
use crate::number::{float, signed};
use crate::recording::Recording;
use crate::run::{Pods, Replay};
use crate::world::World;

/// A load has settled if it stays within the tolerance for so many seconds.
const SETTLED_MIN: i64 = 60;

/// The results of one autoscaler in some time.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Usage {
    /// The length of that time.
    pub seconds: i64,
    /// The number of pods, summed over all seconds.
    pub pod_seconds: i64,
    /// Seconds in which the load per ready pod was above `line`.
    pub overload_seconds: i64,
    /// The number of pods that would have been needed for the load above the capacity, summed over
    /// all seconds and metrics.
    pub missing_pod_seconds: f64,
    /// The part of the load that was above `line`, in percent.
    pub overload_percent: f64,
    /// The highest load per ready pod, in percent of its capacity, for any metric.
    pub peak_percent: f64,
    /// Changes of the replica count.
    pub changes: i64,
    /// Changes that reversed the previous one within [`FLAP_SECONDS`].
    pub flaps: i64,
    /// The capacity that was exceeded for the longest time, or else the main one. A target only
    /// comes before another line if that was never exceeded. `None` if no metric has a load.
    pub line: Option<Line>,
    /// The last seconds of the overload, if the load has settled above the target, but within the tolerance.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub settled_seconds: Option<i64>,
    /// How long the jobs wait, if a metric reads a simulated queue.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub waits: Option<Waits>,
    /// The sums for each line.
    #[serde(skip)]
    sums: Vec<(Line, Sums)>,
    /// The number of runs whose end is in that time. A run counts both its first and its last second.
    #[serde(skip)]
    ends: i64,
}

/// One load against its capacity; amounts in thousandths, summed over all seconds.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct Sums {
    load: f64,
    excess: f64,
    seconds: i64,
    /// Those of the seconds that follow each other up to the end.
    last_seconds: i64,
    /// The seconds since the load was last beyond the tolerance.
    tolerated_seconds: i64,
    /// The highest load per ready pod.
    peak: f64,
}

/// Whether most of the overload lasts to the end of the run, so that it has no duration to report.
pub fn stays_overloaded(usage: &Usage) -> bool {
    usage.stays_overloaded()
}

/// The seconds of overload that a sentence names: those until the load has settled within the tolerance, and at most the whole run.
pub fn overload_before_settling(usage: &Usage) -> i64 {
    let all = usage.overload_duration();
    usage
        .seconds_before_settling()
        .map_or(all, |seconds| seconds.min(all))
}

/// How long the jobs wait, if a metric reads a simulated queue.
pub const fn waits(usage: &Usage) -> Option<Waits> {
    usage.waits
}

impl Usage {
    /// The cost in hours of one pod.
    pub fn pod_hours(&self) -> f64 {
        float(self.pod_seconds) / 3600.0
    }

    /// The overload in words, such as `near the limit for 7 min` or `never overloaded`.
    pub fn overload(&self) -> String {
        let Some(words) = self.line.as_ref().map(overload_words) else {
            return "no metric has a load, so overload is unknown".to_owned();
        };

        match self.seconds_before_settling() {
            None => self.overload_in_words(words),
            Some(0) => format!("{words}, but within the tolerance"),
            Some(time) => format!(
                "{words} for {}, then within the tolerance",
                duration_in_words(time)
            ),
        }
    }

    /// The overload as texts print it, which is never longer than the run.
    pub fn overload_duration(&self) -> i64 {
        self.overload_seconds.min(self.seconds - self.ends)
    }

    /// The overload until the load has settled within the tolerance; `None` if it doesn't end that way.
    pub fn seconds_before_settling(&self) -> Option<i64> {
        Some(self.overload_seconds - self.settled_seconds?)
    }

    /// How long the overload lasts, with `words` such as "above the request".
    pub fn overload_in_words(&self, words: &str) -> String {
        match self.overload_seconds {
            0 => format!("never {words}"),
            _ if self.stays_overloaded() => format!("stays {words} until the end"),
            time => format!("{words} for {}", duration_in_words(time)),
        }
    }

    /// Whether most of the overload lasts to the end, so that its duration only shows how long the run was.
    pub fn stays_overloaded(&self) -> bool {
        let mut sums = self.sums.iter();
        self.settled_seconds.is_none()
            && sums.any(|(line, it)| {
                self.line.as_ref() == Some(line) && 2 * it.last_seconds > it.seconds
            })
    }

    /// Each line with the highest load of a ready pod, in percent of its request, or else of its capacity. The main one is first.
    pub fn peaks(&self) -> impl Iterator<Item = (&Line, f64)> {
        let sums = self.sums.iter();
        sums.map(|(line, it)| (line, it.peak * 100.0 / line.whole_milli()))
    }

    /// The peak of the main metric as texts print it, and as `--peak` takes it.
    pub fn peak(&self) -> f64 {
        self.peaks().next().map_or(0.0, |(_, peak)| peak)
    }

    /// What [`Self::peak`] is a percentage of.
    pub fn peak_unit(&self) -> &'static str {
        match self.peaks().next() {
            Some((line, _)) if line.request_milli.is_some() => "request",
            Some((line, _)) if line.basis == Basis::Target => "target",
            _ => "capacity",
        }
    }

    /// The number of metrics with a capacity.
    pub const fn lines(&self) -> usize {
        self.sums.len()
    }

    /// The missing pod-seconds, counted in the pods of `other`, which may have another capacity.
    pub fn missing_pods_like(&self, other: &Self) -> f64 {
        let pairs = self.sums.iter().zip(&other.sums);
        let missing =
            pairs.map(|((_, it), (line, _))| it.excess / float(line.per_pod_milli.max(1)));

        missing.fold(0.0, |sum, one| sum + one)
    }

    /// Adds another time with the same capacity.
    pub fn add(&mut self, other: &Self) {
        if self.sums.is_empty() {
            self.sums.clone_from(&other.sums);
        } else {
            for ((_, mine), (_, theirs)) in self.sums.iter_mut().zip(&other.sums) {
                mine.load += theirs.load;
                mine.excess += theirs.excess;
                mine.seconds += theirs.seconds;
                extend_end(&mut mine.last_seconds, theirs.last_seconds, other.seconds);
                extend_end(
                    &mut mine.tolerated_seconds,
                    theirs.tolerated_seconds,
                    other.seconds,
                );
                mine.peak = mine.peak.max(theirs.peak);
            }
        }
        self.waits = Waits::joined(self.waits, other.waits);
        self.seconds += other.seconds;
        self.pod_seconds += other.pod_seconds;
        self.changes += other.changes;
        self.flaps += other.flaps;
        self.ends += other.ends;
        self.conclude();
    }

    /// Computes the public figures from the sums.
    fn conclude(&mut self) {
        let pods = |line: &Line, milli: f64| milli / float(line.per_pod_milli.max(1));
        let sums = self.sums.iter();
        self.missing_pod_seconds = self.missing_pods_like(self);
        let peaks = sums.clone().map(|(line, it)| pods(line, it.peak) * 100.0);
        self.peak_percent = peaks.fold(0.0, f64::max);
        // `max_by_key` returns the last of equal elements, and the first is wanted.
        let worst = sums
            .rev()
            .max_by_key(|(line, it)| (it.seconds > 0 && line.basis != Basis::Target, it.seconds));
        if let Some((line, sums)) = worst {
            self.overload_seconds = sums.seconds;
            self.overload_percent = sums.excess * 100.0 / sums.load.max(1.0);
            self.line = Some(line.clone());

            let tolerated = self.sums.iter().map(|(_, it)| it.tolerated_seconds);
            let settled = tolerated.fold(sums.last_seconds, i64::min);
            self.settled_seconds = (settled >= SETTLED_MIN).then_some(settled);
        }
    }
}

impl Replay {
    /// The results in the seconds of `time`. `world` is the one that was replayed.
    pub fn usage(&self, world: &World, capacity: &Capacity, time: Range<Second>) -> Usage {
        let mut usage = Usage {
            waits: capacity.waits(world, self.pods(), &time),
            ..Usage::default()
        };
        let first = self.pods().partition_point(|(at, _)| at.end <= time.start);
        let spans = self.pods()[first..].iter();
        let spans = spans.take_while(|(at, _)| at.start < time.end);
        let spans = spans.map(|(at, pods)| (at.start.max(time.start), at.end.min(time.end), pods));

        for (from, to, pods) in spans.clone() {
            usage.seconds += i64::from(to - from);
            usage.pod_seconds += i64::from(pods.existing + pods.leaving) * i64::from(to - from);
        }

        usage.ends = (time.end > world.end).into();

        for (line, demand) in capacity.demands(world) {
            let tolerance = capacity.tolerance(line);
            let mut sums = Sums::default();
            for (from, to, pods) in spans.clone() {
                let loads = demand.between(self.carried(), pods.ready, from, to);
                sums.pass(&demand, tolerance, pods.ready.into(), &loads);
            }
            usage.sums.push((line.clone(), sums));
        }

        let mut last = None;
        for pair in self.sizes().windows(2) {
            let at = pair[1].0;
            let grows = pair[1].1 > pair[0].1;
            let is_flap = |(then, grew)| grew != grows && at - then <= FLAP_SECONDS;
            if time.contains(&at) {
                usage.changes += 1;
                usage.flaps += i64::from(last.is_some_and(is_flap));
            }
            last = Some((at, grows));
        }

        usage.conclude();
        usage
    }
}

impl Sums {
    /// Adds seconds with the same number of ready pods.
    fn pass(&mut self, demand: &Demand<'_>, tolerance: f64, ready: i64, loads: &[f64]) {
        let mut sum = 0.0;
        let mut most = 0.0;
        for load in loads {
            sum += load;
            most = larger(*load, most);
        }
        self.load += sum;
        if ready > 0 {
            self.peak = self.peak.max(most / float(demand.sharers(ready)));
        }
        let limit = demand.limit(ready);
        if most > limit {
            let above = loads.iter().filter(|load| **load > limit);
            self.seconds += signed(above.clone().count());
            self.excess += above.map(|load| load - limit).sum::<f64>();
        }

        let last = loads.iter().rev().take_while(|load| **load > limit);
        extend_end(
            &mut self.last_seconds,
            signed(last.count()),
            signed(loads.len()),
        );

        let edge = limit * (1.0 + tolerance);
        let tolerated = if most > edge {
            loads.iter().rev().take_while(|load| **load <= edge).count()
        } else {
            loads.len()
        };
        extend_end(
            &mut self.tolerated_seconds,
            signed(tolerated),
            signed(loads.len()),
        );
    }
}

/// Updates the length of a stretch that lasts to the end. It has the `last` of so many further `seconds`.
const fn extend_end(stretch: &mut i64, last: i64, seconds: i64) {
    if last < seconds {
        *stretch = 0;
    }
    *stretch += last;
}

/// The times in which the load was above a target of the autoscaler with this index, if `pods` of
/// its pods shared it. With the ready ones, their lengths add up to `seconds_above_target`.
pub fn above_target(
    world: &World,
    recording: &Recording,
    autoscaler: usize,
    pods: impl Fn(Pods) -> i32,
) -> Vec<Range<Second>> {
    let autoscaler = &world.autoscalers[autoscaler];
    let target = autoscaler.target;
    let measure = autoscaler.measure.as_deref().unwrap_or(autoscaler);
    let demands = Demand::all(measure, &world.workloads[target]);
    let carried = recording.carried[target].as_ref();

    let mut times: Vec<Range<Second>> = Vec::new();
    for (span, count) in &recording.pods[target] {
        let count = pods(*count);
        let rows = demands.iter().map(|(_, demand)| {
            let loads = demand.between(carried, count, span.start, span.end);
            (loads, demand.limit(count.into()))
        });
        let rows: Vec<_> = rows.collect();

        for (index, at) in span.clone().enumerate() {
            let mut rows = rows.iter();
            if rows.any(|(loads, limit)| loads.get(index).is_some_and(|load| load > limit)) {
                match times.last_mut() {
                    Some(last) if last.end == at => last.end += 1,
                    _ => times.push(at..at + 1),
                }
            }
        }
    }
    times
}
