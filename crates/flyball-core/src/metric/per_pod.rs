//! From one value for each pod to a replica count: Pods, Resource and ContainerResource metrics.

use std::cmp::Ordering;

use crate::failure::Failure;
use crate::go_amd64;
use crate::groups::Groups;
use crate::metric::Aim;
use crate::outcome::Slot;
use crate::policy::{MissingPods, Profile};
use crate::ratio::Band;
use crate::release::{Change, Release};
use crate::step::{Hold, Measure, PodCounts, Recorder, Step, record};

/// What one metric recommends.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Proposal {
    /// Replicas; can be negative, see `go_amd64`.
    pub replicas: i32,
    /// The current value for the status.
    pub slot: Slot,
    /// Why the replica count was kept, if it was.
    pub hold: Option<Hold>,
    /// The ratio to the target, before pods without a sample were put back.
    pub ratio: f64,
}

/// One metric with a value for each pod, at one instant.
#[derive(Clone, Copy, Debug)]
pub struct PerPod<'a> {
    /// Index of the metric, for steps.
    pub index: usize,
    /// The pods.
    pub groups: &'a Groups,
    /// The target: a utilization or an average.
    pub aim: Aim,
    /// The tolerance band.
    pub band: Band,
    /// What is assumed for a pod without a sample.
    pub missing: MissingPods,
}

/// The sums that an average is computed from.
#[derive(Clone, Copy, Debug)]
struct Sums {
    /// Sum of usage in thousandths.
    usage: i64,
    /// Sum of requests in thousandths.
    request: i64,
    /// Number of samples that have a request.
    requested: i64,
    /// Number of all samples, including those whose pod doesn't exist.
    entries: i64,
}

/// An average and its ratio to the target.
#[derive(Clone, Copy, Debug)]
struct Pass {
    measure: Measure,
    slot: Slot,
}

impl PerPod<'_> {
    /// The replica count that this metric recommends when the target has `current` replicas.
    ///
    /// Upstream: replica_calculator.go `GetResourceReplicas` and `calcPlainMetricReplicas`, 1.37.2.
    pub fn propose(
        &self,
        release: Release,
        current: i32,
        recorder: &mut impl Recorder,
    ) -> Result<Proposal, Failure> {
        let groups = self.groups;
        let is_capped = release.has(Change::AllCapped);
        if groups.listed() == 0 {
            return Err(Failure::NoPods);
        }

        let metric = self.index;
        let pods = counts(groups);
        record!(recorder, Step::Sorted { metric, pods });

        let first = self.first()?;
        if self.measures_utilization()
            && let Some(problem) = groups.request_problem()
        {
            return Err(Failure::Request(problem));
        }

        let first_pass = self.pass(first, is_capped)?;
        let measure = first_pass.measure;
        let inside = self.band.contains(measure.ratio);
        let band = self.band;
        record!(
            recorder,
            Step::Ratio {
                metric,
                measure,
                band,
                inside,
            }
        );

        let refill_unready = groups.unready().count > 0 && measure.ratio > 1.0;
        let refill_missing = groups.missing().count > 0 && self.missing == MissingPods::Count;
        if refill_unready || refill_missing {
            return self.refilled(current, first, &first_pass, is_capped, recorder);
        }
        if inside {
            let hold = Some(Hold::InsideTolerance);
            return Ok(self.proposal(current, &first_pass, None, hold, recorder));
        }
        let exact = measure.ratio * go_amd64::i64_to_f64(groups.counted().count);
        let replicas = go_amd64::ceil_to_i32_if(is_capped, exact);
        let hold = (replicas == current).then_some(Hold::SameCount);
        Ok(self.proposal(replicas, &first_pass, Some(exact), hold, recorder))
    }

    /// The sums over counted pods only, with nothing assumed for the others.
    fn first(&self) -> Result<Sums, Failure> {
        let counted = self.groups.counted();
        let stray = self.groups.stray();
        let entries = counted.count.wrapping_add(stray.count);
        if entries == 0 {
            return Err(Failure::NoSamples);
        }
        // A sample without a pod has no request, so utilization leaves it out; a plain average
        // includes it.
        let stray_usage = if self.measures_utilization() {
            0
        } else {
            stray.usage
        };
        Ok(Sums {
            usage: counted.usage.wrapping_add(stray_usage),
            request: counted.request,
            requested: counted.count,
            entries,
        })
    }

    /// Computes the average again with unready and missing pods included. The current replica count
    /// is kept if the new result points in the other direction.
    fn refilled(
        &self,
        current: i32,
        first: Sums,
        first_pass: &Pass,
        is_capped: bool,
        recorder: &mut impl Recorder,
    ) -> Result<Proposal, Failure> {
        let ratio = first_pass.measure.ratio;
        let (sums, put_back) = self.refill(first, ratio);
        let measure = self.pass(sums, is_capped)?.measure;
        let again = measure.ratio;
        let metric = self.index;
        record!(
            recorder,
            Step::Refilled {
                metric,
                missing: put_back.missing,
                missing_usage: put_back.missing_usage,
                unready: put_back.unready,
                measure,
            }
        );

        if self.band.contains(again) {
            let hold = Some(Hold::InsideToleranceAfterRefill);
            return Ok(self.proposal(current, first_pass, None, hold, recorder));
        }
        if (ratio < 1.0 && again > 1.0) || (ratio > 1.0 && again < 1.0) {
            let hold = Some(Hold::DirectionFlip);
            return Ok(self.proposal(current, first_pass, None, hold, recorder));
        }

        let exact = again * go_amd64::i64_to_f64(sums.entries);
        let replicas = go_amd64::ceil_to_i32_if(is_capped, exact);
        if (again < 1.0 && replicas > current) || (again > 1.0 && replicas < current) {
            let hold = Some(Hold::CountGuard);
            return Ok(self.proposal(current, first_pass, Some(exact), hold, recorder));
        }

        let hold = (replicas == current).then_some(Hold::SameCount);
        Ok(self.proposal(replicas, first_pass, Some(exact), hold, recorder))
    }

    /// Adds missing pods with the usage assumed for them and, if the ratio is above 1, unready
    /// pods with zero usage.
    fn refill(&self, first: Sums, ratio: f64) -> (Sums, PutBack) {
        let missing = self.groups.missing();
        let unready = self.groups.unready();
        let mut put_back = PutBack::default();
        let mut sums = first;
        let mut put = |count: i64, usage: i64, request: i64| {
            sums.usage = sums.usage.wrapping_add(usage);
            sums.request = sums.request.wrapping_add(request);
            sums.requested = sums.requested.wrapping_add(count);
            sums.entries = sums.entries.wrapping_add(count);
        };

        let side = ratio.partial_cmp(&1.0);
        // At a ratio of exactly 1, or if it is not a number, upstream leaves missing pods out.
        if self.missing == MissingPods::Count
            && let Some(side @ (Ordering::Less | Ordering::Greater)) = side
        {
            let usage = if side == Ordering::Less {
                self.assumed_usage()
            } else {
                0
            };
            put(missing.count, usage, missing.request);
            put_back.missing = missing.count;
            put_back.missing_usage = usage;
        }

        if side == Some(Ordering::Greater) {
            put(unready.count, 0, unready.request);
            put_back.unready = unready.count;
        }

        (sums, put_back)
    }

    /// The usage assumed for missing pods when scaling down: `max(100, target)` percent of their
    /// request, or the target average.
    fn assumed_usage(&self) -> i64 {
        match self.aim {
            Aim::AverageValue(target) => self.groups.missing().count.wrapping_mul(target),
            _ => self.groups.missing().assumed,
        }
    }

    /// Upstream: metrics/utilization.go `GetResourceUtilizationRatio` and `GetMetricUsageRatio`,
    /// 1.37.2.
    fn pass(&self, sums: Sums, is_capped: bool) -> Result<Pass, Failure> {
        let Sums {
            usage,
            request,
            requested,
            entries,
        } = sums;

        let (measure, slot) = match self.aim {
            Aim::Utilization(target) => {
                let percent = percent(usage, request, is_capped).ok_or(Failure::NoRequests)?;
                let average = go_amd64::divide(usage, requested).ok_or(Failure::NoRequests)?;
                let (value, ratio) = match self.band.profile {
                    Profile::Upstream | Profile::Upstream132 => {
                        (f64::from(percent), f64::from(percent) / f64::from(target))
                    }
                    // Keep whole units and fractions here: thousandths or percent would round
                    // differently at the edge of the tolerance.
                    Profile::Fraction => {
                        let fraction = (go_amd64::i64_to_f64(usage) / 1000.0)
                            / (go_amd64::i64_to_f64(request) / 1000.0);
                        (fraction * 100.0, fraction / (f64::from(target) / 100.0))
                    }
                };

                let target = i64::from(target);
                let measure = Measure {
                    usage,
                    request,
                    entries: requested,
                    value,
                    target,
                    ratio,
                };
                (measure, Slot::Utilization { percent, average })
            }
            Aim::AverageValue(target) | Aim::Value(target) => {
                let average = go_amd64::divide(usage, entries).ok_or(Failure::NoSamples)?;
                let value = go_amd64::i64_to_f64(average);
                let ratio = value / go_amd64::i64_to_f64(target);
                (
                    Measure {
                        usage,
                        request,
                        entries,
                        value,
                        target,
                        ratio,
                    },
                    Slot::Average(average),
                )
            }
            Aim::Nothing => return Err(Failure::NoTarget),
        };

        Ok(Pass { measure, slot })
    }

    const fn measures_utilization(&self) -> bool {
        matches!(self.aim, Aim::Utilization(_))
    }

    fn proposal(
        &self,
        replicas: i32,
        first_pass: &Pass,
        exact: Option<f64>,
        hold: Option<Hold>,
        recorder: &mut impl Recorder,
    ) -> Proposal {
        let metric = self.index;
        record!(
            recorder,
            Step::Proposed {
                metric,
                replicas,
                exact,
                hold,
            }
        );

        Proposal {
            replicas,
            slot: first_pass.slot,
            hold,
            ratio: first_pass.measure.ratio,
        }
    }
}

/// `usage` in whole percent of `request`; `None` if that is zero.
fn percent(usage: i64, request: i64, is_capped: bool) -> Option<i32> {
    if !is_capped {
        return go_amd64::divide(usage.wrapping_mul(100), request).map(go_amd64::i64_to_i32);
    }
    let exact = (i128::from(usage) * 100).checked_div(request.into())?;
    Some(i32::try_from(exact).unwrap_or(if exact < 0 { i32::MIN } else { i32::MAX }))
}

/// What was added for the second average.
#[derive(Clone, Copy, Debug, Default)]
struct PutBack {
    missing: i64,
    missing_usage: i64,
    unready: i64,
}

fn counts(groups: &Groups) -> PodCounts {
    PodCounts {
        selected: groups.listed(),
        counted: groups.counted().count,
        unready: groups.unready().count,
        missing: groups.missing().count,
        ignored: groups.ignored().count,
        extraneous: groups.stray().count,
    }
}
