//! Whether a pod is idle, busy or unknown. The order of a scale-down and the number of pods that it keeps both follow from that.

use flyball_api::options::BusyPods;

/// What is known about the work of a pod. A scale-down removes the smallest first. Values are in thousandths.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PodLoad {
    /// It probably hangs. For `busy-timeout`, it has had no value while other pods had one, or has held a scale-down without being ready.
    LongUnknown,
    /// A fresh value is at most `busy-above`. Without that option, any value is.
    Idle(i64),
    /// It has no value, or only an old one that is not above `busy-above`.
    Unknown,
    /// Its last value is above `busy-above`.
    Busy(i64),
}

impl PodLoad {
    /// The load of a pod that has this fresh value, or none.
    pub fn of_fresh(value: Option<i64>, busy: Option<BusyPods>) -> Self {
        match value {
            None => Self::Unknown,
            Some(value) if busy.is_some_and(|busy| value > busy.above_milli) => Self::Busy(value),
            Some(value) => Self::Idle(value),
        }
    }

    /// The load of a pod whose last value is old. It may have taken a job since, so it is not idle.
    ///
    /// Without `busy-above`, an unknown pod would stay longer than any other. So it only goes after those with the same value.
    pub fn of_old(value: i64, busy: Option<BusyPods>) -> Self {
        match busy {
            Some(_) => Self::of_fresh(Some(value), busy).max(Self::Unknown),
            None => Self::Idle(value.saturating_add(1)),
        }
    }

    /// Whether a scale-down with `busy-above` waits for this pod.
    pub fn is_protected(self) -> bool {
        self >= Self::Unknown
    }

    /// Whether it is neither idle nor busy.
    pub fn is_unknown(self) -> bool {
        matches!(self, Self::Unknown | Self::LongUnknown)
    }
}

/// The numbers of pods that a scale-down with `busy-above` waits for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ProtectedPods {
    /// Those that are busy.
    pub busy: i32,
    /// Those that may be.
    pub unknown: i32,
}

impl ProtectedPods {
    /// Counts them among pods with these loads.
    pub fn count(loads: impl Iterator<Item = PodLoad>) -> Self {
        let mut count = Self::default();
        for load in loads {
            match load {
                PodLoad::Busy(_) => count.busy += 1,
                PodLoad::Unknown => count.unknown += 1,
                PodLoad::Idle(_) | PodLoad::LongUnknown => {}
            }
        }
        count
    }

    /// Both kinds together.
    pub fn total(self) -> i32 {
        self.busy + self.unknown
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_busy_above_an_old_zero_goes_between_a_fresh_zero_and_a_job() {
        let old = PodLoad::of_old(0, None);

        assert!(PodLoad::of_fresh(Some(0), None) < old);
        assert!(old < PodLoad::of_fresh(Some(1000), None));
    }
}
