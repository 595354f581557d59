//! The rules for the memory request. The kubelet first evicts the pods that use more than they request.
//!
//! No margin is always enough, so the limit never changes. The margins were chosen on 1,042 pairs of weeks of virtual machines.

use std::collections::BTreeMap;

use flyball_api::json::{items, text};
use flyball_api::pod::admitted::ResourceBound;
use flyball_core::metric::{Aim, Metric};
use flyball_sim::number::{float, integer, signed};

use super::record::Reading;
use super::service::Service;
use super::{Hold, Reason, Values};
use crate::study::minimum::reads;

pub(super) const MIB: f64 = 1_048_576.0;
const DAY: usize = 24;

/// The hours that a record should have.
pub const RECORD_HOURS: usize = 14 * DAY;
/// The margins above the peak, by the hours of the record. A few hours may be missing.
const MARGINS: [(usize, f64); 2] = [(RECORD_HOURS - 12, 1.3), (7 * DAY - 6, 1.5)];

const SMALLEST: f64 = 64.0 * MIB;
const ROUNDED_TO: f64 = 16.0 * MIB;
/// A request above this part of today's is not worth new pods.
const WORTH_A_CUT: f64 = 0.9;

/// Memory grows if the daily peak rose by this factor between the halves of the record,
const TREND: f64 = 1.1;
/// or if a container gains this part each day. Two weeks of that use up the margin.
const LEAK_PER_DAY: f64 = 0.02;
/// A slower leak must fit the request for so many days without a deploy, as over the end of a year.
const FREEZE_DAYS: f64 = 21.0;
/// Heaps and caches fill in these first hours of a container.
const WARM_UP_HOURS: usize = 12;

/// From this many times the recorded load of a pod on, its memory may be higher, too.
pub(super) const MORE_LOAD: f64 = 1.1;
/// The margin for a peak that is compared with a limit or a target.
const RESERVE: f64 = 1.1;

/// Working sets in bytes.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MemoryRecord {
    /// The highest of each container, by its name.
    pub peaks: BTreeMap<String, f64>,
    /// The highest of the main container in any pod, for each recorded hour.
    pub hourly_peaks: Vec<f64>,
    /// The lowest of the main container that has lived longest, for each of its hours.
    pub oldest: Vec<f64>,
    /// Whether the main container was killed for its memory.
    pub was_killed: bool,
}

impl MemoryRecord {
    pub(super) fn peak(&self) -> f64 {
        self.hourly_peaks.iter().copied().fold(0.0, f64::max)
    }

    fn grown(&self) -> &[f64] {
        self.oldest.get(WARM_UP_HOURS..).unwrap_or_default()
    }

    /// The lowest value of a warm container.
    pub(super) fn lowest(&self) -> f64 {
        lowest(self.grown())
    }

    /// The part of the peak that is known not to depend on the load.
    fn floor(&self) -> f64 {
        if self.was_killed || self.grown().len() < 2 * DAY {
            0.0
        } else {
            self.lowest()
        }
    }

    /// The peak if a pod gets `more` times the load, and all above the `floor` grows with that.
    pub(super) fn peak_with(&self, more: f64, floor: f64) -> f64 {
        floor + (self.peak() - floor) * more.max(1.0)
    }

    /// The smallest safe request. Fails if the record can't show one.
    pub(super) fn enough(&self) -> Result<f64, Reason> {
        Hold::OomKill.refuse_if(self.was_killed, || {
            "the container was OOM-killed, so its real peak is unknown".to_owned()
        })?;

        let hours = self.hourly_peaks.len();
        let margin = MARGINS.into_iter().find(|(least, _)| hours >= *least);
        let (_, margin) = margin.ok_or_else(|| {
            Hold::ShortRecord.because("a smaller one needs a week of memory usage")
        })?;

        let leaked = self.daily_gain()? * FREEZE_DAYS;
        Ok(margin.max(RESERVE * (1.0 + leaked)) * self.peak())
    }

    /// The part of its memory that a container gains each day. Fails if that is too much, or unknown.
    fn daily_gain(&self) -> Result<f64, Reason> {
        let highest = |hours: &[f64]| hours.iter().copied().fold(0.0, f64::max);
        let days: Vec<_> = self.hourly_peaks.chunks(DAY).map(highest).collect();
        let (earlier, later) = days.split_at(days.len() / 2);
        let trend = median(later) / median(earlier);
        Hold::MemoryGrows.refuse_if(trend > TREND, || {
            format!(
                "the daily peak of memory has risen by {:.0}%",
                (trend - 1.0) * 100.0
            )
        })?;

        let grown = self.grown();
        Hold::ShortRecord.refuse_if(grown.len() < 2 * DAY, || {
            "no container has lived for 60 hours, so a leak would not show".to_owned()
        })?;

        let days = float(signed(grown.len() - DAY)) / 24.0;
        let gain = (lowest(&grown[grown.len() - DAY..]) / lowest(&grown[..DAY]) - 1.0) / days;
        Hold::MemoryGrows.refuse_if(gain > LEAK_PER_DAY, || {
            format!(
                "a container gains {:.0}% of memory a day, which may be a leak",
                gain * 100.0
            )
        })?;
        Ok(gain)
    }
}

fn lowest(values: &[f64]) -> f64 {
    values.iter().copied().reduce(f64::min).unwrap_or(0.0)
}

fn median(values: &[f64]) -> f64 {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    f64::midpoint(sorted[(sorted.len() - 1) / 2], sorted[sorted.len() / 2])
}

/// Bytes, rounded up to a request.
pub(super) fn rounded(bytes: f64) -> i64 {
    integer((bytes / ROUNDED_TO).ceil() * ROUNDED_TO)
}

/// Bytes as a quantity, rounded up to `Mi`.
pub(super) fn in_words(bytes: f64) -> String {
    match integer((bytes / MIB).ceil()) {
        mib if mib > 0 && mib % 1024 == 0 => format!("{}Gi", mib / 1024),
        mib => format!("{mib}Mi"),
    }
}

impl Service {
    /// The main container's limit in bytes.
    pub(super) fn memory_limit(&self) -> Option<f64> {
        let milli = self.pod.limit("memory", Some(&self.container))?;
        Some(float(milli) / 1000.0)
    }

    /// The smaller request for pods that get no more load than in the record.
    pub(super) fn smaller_memory(
        &self,
        today: Values,
        minimum: i32,
        metrics: &[&Metric],
    ) -> Result<i64, Reason> {
        let record = match &self.record.memory {
            Reading::Read(record) => record,
            Reading::Failed => return Err(unread()),
            Reading::Absent => {
                return Err(
                    Hold::ShortRecord.because("the input has no memory usage of single pods")
                );
            }
        };
        let most = WORTH_A_CUT * float(today.memory);
        let is_too_large = |bytes: f64| float(rounded(bytes)) > most;

        let of_peak = record.enough()?.max(SMALLEST);
        Hold::NothingToSave.refuse_if(is_too_large(of_peak), || {
            format!(
                "pods use up to {}, and need a margin",
                in_words(record.peak())
            )
        })?;

        let silent = self.silent_request(record.peak(), minimum, metrics);
        Hold::MemoryTarget.refuse_if(is_too_large(silent), || HOLDS_PODS.to_owned())?;

        let admitted = self.smallest_admitted("memory", self.memory_limit());
        Hold::LimitRange.refuse_if(is_too_large(admitted), || {
            "a LimitRange for memory would reject the pods".to_owned()
        })?;

        let half = float(today.memory) / 2.0;
        Ok(rounded(of_peak.max(silent).max(admitted).max(half)))
    }

    /// Fails if a pod with `more` times the recorded load could run out of memory. Pods that are above their request already are
    /// held to their limit, and so are sidecars.
    pub(super) fn check_memory_per_pod(&self, request: i64, more: f64) -> Result<(), Reason> {
        let record = match &self.record.memory {
            Reading::Read(record) if more > MORE_LOAD => record,
            Reading::Failed if more > MORE_LOAD => return Err(unread()),
            _ => return Ok(()),
        };

        let check = |who: &str, peak: f64, room: f64| {
            Hold::MemoryPerPod.refuse_if(RESERVE * peak > room, || {
                format!(
                    "a pod would get {:.0}% more load, and {who}might then need {} of memory",
                    (more - 1.0) * 100.0,
                    in_words(RESERVE * peak)
                )
            })
        };

        let room = match self.memory_limit() {
            Some(limit) if record.peak() > float(request) => limit,
            _ => float(request),
        };
        check("", record.peak_with(more, record.floor()), room)?;

        let mut sidecars = record.peaks.iter().filter(|it| *it.0 != self.container);
        sidecars.try_for_each(|(name, peak)| {
            let milli = self.pod.limit("memory", Some(name));
            let limit = milli.map_or(f64::INFINITY, |it| float(it) / 1000.0);
            check(&format!("its container {name} "), peak * more, limit)
        })
    }

    /// Fails unless the memory targets stay silent, so that the replay needs no model of memory.
    pub(super) fn check_silent(
        &self,
        new: Values,
        more: f64,
        metrics: &[&Metric],
    ) -> Result<(), Reason> {
        if !metrics.iter().any(|it| reads(it, "memory")) {
            return Ok(());
        }

        let record = self.record.memory.read().ok_or_else(|| {
            Hold::MemoryTarget.because(
                "it also scales on memory, and the input doesn't show how much of that other pods would use",
            )
        })?;
        let silent =
            self.silent_request(record.peak_with(more, record.floor()), new.minimum, metrics);
        Hold::MemoryTarget.refuse_if(float(new.memory) < silent, || HOLDS_PODS.to_owned())
    }

    /// The smallest request with which no memory target keeps one pod more than the `minimum`, if the main container has this `peak`.
    pub(super) fn silent_request(&self, peak: f64, minimum: i32, metrics: &[&Metric]) -> f64 {
        let pods = f64::from(minimum.max(1));
        let part = pods / (pods + 1.0);

        let peaks = self
            .record
            .memory
            .read()
            .into_iter()
            .flat_map(|it| &it.peaks);
        let used_by_others: f64 = peaks
            .filter(|(name, _)| **name != self.container)
            .map(|(_, it)| it)
            .sum();
        let whole = self
            .pod
            .total(ResourceBound::Request, "memory")
            .unwrap_or(0)
            / 1000;
        let requested_by_others = float(whole - self.values(0, 0).memory);

        let needed = metrics
            .iter()
            .filter(|it| reads(it, "memory"))
            .map(|metric| {
                let (used, requested) = match metric.container() {
                    None => (RESERVE * peak + used_by_others, requested_by_others),
                    Some(name) if **name == *self.container => (RESERVE * peak, 0.0),
                    Some(_) => return 0.0,
                };

                match metric.aim() {
                    Aim::Utilization(percent) => {
                        used / (f64::from(percent) / 100.0 * part) - requested
                    }
                    Aim::AverageValue(milli) if used > float(milli) / 1000.0 * part => {
                        f64::INFINITY
                    }
                    _ => 0.0,
                }
            });
        needed.fold(0.0, f64::max)
    }

    /// The bytes to which the heap of a JVM may grow, if its flags show that.
    pub(super) fn heap_ceiling(&self) -> Option<f64> {
        let main = self.main_containers().last()?;
        let variables = items(&main["env"]).map(|it| &it["value"]);
        let texts = variables
            .chain(items(&main["command"]))
            .chain(items(&main["args"]));
        let words: Vec<_> = texts.flat_map(|it| text(it).split_whitespace()).collect();
        let flag = |name: &str| words.iter().rev().find_map(|it| it.strip_prefix(name));

        if let Some(size) = flag("-Xmx") {
            let (number, unit) = size.split_at_checked(size.len().checked_sub(1)?)?;
            let bytes = match unit {
                "m" | "M" => MIB,
                "g" | "G" => 1024.0 * MIB,
                _ => return None,
            };
            return Some(number.parse::<f64>().ok()? * bytes);
        }

        let percent: f64 = flag("-XX:MaxRAMPercentage=")?.parse().ok()?;
        Some(self.memory_limit()? * percent / 100.0)
    }
}

const HOLDS_PODS: &str = "the memory target could then hold more pods than the minimum";

fn unread() -> Reason {
    Hold::Unread.because("the memory usage of its pods can't be read")
}
