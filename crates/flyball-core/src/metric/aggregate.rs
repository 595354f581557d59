//! From one total to a replica count: Object and External metrics. Unready, starting and missing
//! pods play no part here.

use crate::failure::Failure;
use crate::go_amd64;
use crate::groups::Groups;
use crate::metric::per_pod::Proposal;
use crate::outcome::Slot;
use crate::ratio::Band;
use crate::release::{Change, Release};
use crate::snapshot::ScaleView;
use crate::step::{Hold, Measure, Recorder, Step, record};

/// Where a total comes from. Object and External differ when a number overflows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The value of an Object metric.
    Object,
    /// The sum of the series of an External metric.
    External,
}

/// One total and its target, at one instant.
#[derive(Clone, Copy, Debug)]
pub struct Aggregate {
    /// Index of the metric, for steps.
    pub index: usize,
    /// Where the total comes from.
    pub origin: Origin,
    /// The total in thousandths.
    pub usage: i64,
    /// The target in thousandths.
    pub target: i64,
    /// The tolerance band.
    pub band: Band,
}

/// Sum of the series for a `Value` target. A sum that is too large becomes the largest number; a
/// negative sum is kept.
/// Upstream: replica_calculator.go `GetExternalMetricReplicas`, 1.37.2.
pub fn sum_for_value(values: &[i64]) -> i64 {
    let mut sum = 0_i64;
    for &value in values {
        if value > 0 && sum > i64::MAX.wrapping_sub(value) {
            return i64::MAX;
        }
        sum = sum.wrapping_add(value);
    }
    sum
}

/// Sum of the series for an `AverageValue` target. As soon as a partial sum is negative, upstream
/// takes it for an overflow, and the result is the largest number.
/// Upstream: replica_calculator.go `GetExternalPerPodMetricReplicas`, 1.37.2.
pub fn sum_for_average(values: &[i64]) -> i64 {
    let mut sum = 0_i64;
    for &value in values {
        sum = sum.wrapping_add(value);
        if sum < 0 {
            return i64::MAX;
        }
    }
    sum
}

/// Sum of the series of an External metric in any release.
pub(crate) fn sum(values: &[i64], is_average: bool, release: Release) -> i64 {
    match is_average {
        true if release.has(Change::AverageCapped) => sum_for_average(values),
        false if release.has(Change::ValueCapped) => sum_for_value(values),
        _ => values.iter().copied().fold(0, i64::wrapping_add),
    }
}

impl Aggregate {
    /// The replica count for a `Value` target: usage / target x ready pods. From zero replicas it
    /// is usage / target.
    ///
    /// Upstream: replica_calculator.go `getUsageRatioReplicaCount`, 1.37.2.
    pub fn propose_value(
        &self,
        release: Release,
        scale: ScaleView,
        groups: &Groups,
        recorder: &mut impl Recorder,
    ) -> Result<Proposal, Failure> {
        let ratio = go_amd64::i64_to_f64(self.usage) / go_amd64::i64_to_f64(self.target);
        let from_zero = scale.spec == 0;
        let inside = !from_zero && self.band.contains(ratio);
        self.record_ratio(1, go_amd64::i64_to_f64(self.usage), ratio, inside, recorder);

        let slot = Slot::Value(self.usage);
        if inside {
            return Ok(self.keep(scale.spec, ratio, slot, recorder));
        }
        if from_zero {
            let replicas = go_amd64::ceil_to_i32_if(release.has(Change::AllCapped), ratio);
            return Ok(self.proposal(replicas, ratio, ratio, slot, scale, recorder));
        }

        if groups.listed() == 0 {
            return Err(Failure::NoReadyPods);
        }
        let exact = ratio * go_amd64::i64_to_f64(groups.running_and_ready());
        let replicas = go_amd64::ceil_to_i32_if(release.has(Change::ValueCapped), exact);
        Ok(self.proposal(replicas, exact, ratio, slot, scale, recorder))
    }

    /// The replica count for an `AverageValue` target: usage / target, rounded up. Inside the
    /// tolerance the result is `status.replicas` of the scale, which during a rollout includes
    /// surge pods.
    ///
    /// Upstream: replica_calculator.go `GetObjectPerPodMetricReplicas` and
    /// `GetExternalPerPodMetricReplicas`, 1.37.2.
    pub fn propose_average(
        &self,
        release: Release,
        scale: ScaleView,
        recorder: &mut impl Recorder,
    ) -> Proposal {
        let is_capped = release.has(match self.origin {
            Origin::Object => Change::AllCapped,
            Origin::External => Change::AverageCapped,
        });

        let usage = go_amd64::i64_to_f64(self.usage);
        let target = go_amd64::i64_to_f64(self.target);
        let ratio = usage / (target * f64::from(scale.status));
        let inside = self.band.contains(ratio);
        let per_pod = usage / f64::from(scale.status);
        self.record_ratio(i64::from(scale.status), per_pod, ratio, inside, recorder);

        let slot = Slot::Average(self.usage_per_pod(scale.status, is_capped, release));
        if inside {
            return self.keep(scale.status, ratio, slot, recorder);
        }

        let exact = usage / target;
        let replicas = go_amd64::ceil_to_i32_if(is_capped, exact);
        self.proposal(replicas, exact, ratio, slot, scale, recorder)
    }

    /// The average per pod for the status. With zero replicas Go divides by zero, and on amd64 the
    /// result is the smallest integer.
    /// Upstream: replica_calculator.go, `usagePerPod` in both functions above, 1.37.2.
    fn usage_per_pod(&self, replicas: i32, is_capped: bool, release: Release) -> i64 {
        let usage = go_amd64::i64_to_f64(self.usage);
        if is_capped && usage >= 9_223_372_036_854_775_808.0 {
            return i64::MAX;
        }
        if replicas == 0 && release.has(Change::AverageOfNoPods) {
            return 0;
        }
        go_amd64::f64_to_i64((usage / f64::from(replicas)).ceil())
    }

    fn record_ratio(
        &self,
        entries: i64,
        value: f64,
        ratio: f64,
        inside: bool,
        recorder: &mut impl Recorder,
    ) {
        let measure = Measure {
            usage: self.usage,
            request: 0,
            entries,
            value,
            target: self.target,
            ratio,
        };

        let metric = self.index;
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
    }

    fn keep(
        &self,
        replicas: i32,
        ratio: f64,
        slot: Slot,
        recorder: &mut impl Recorder,
    ) -> Proposal {
        let metric = self.index;
        let hold = Some(Hold::InsideTolerance);
        record!(
            recorder,
            Step::Proposed {
                metric,
                replicas,
                exact: None,
                hold,
            }
        );
        Proposal {
            replicas,
            slot,
            hold,
            ratio,
        }
    }

    fn proposal(
        &self,
        replicas: i32,
        exact: f64,
        ratio: f64,
        slot: Slot,
        scale: ScaleView,
        recorder: &mut impl Recorder,
    ) -> Proposal {
        let hold = (replicas == scale.spec).then_some(Hold::SameCount);
        let metric = self.index;
        record!(
            recorder,
            Step::Proposed {
                metric,
                replicas,
                exact: Some(exact),
                hold,
            }
        );

        Proposal {
            replicas,
            slot,
            hold,
            ratio,
        }
    }
}
