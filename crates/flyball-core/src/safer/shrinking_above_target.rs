//! Never scale down for a metric that is above its target. A target of type Value is multiplied by
//! the ready pods, so Kubernetes scales down an overloaded workload whose pods aren't ready.

/// The corrected proposal of a metric with this ratio; `None` if it needs no correction.
pub(crate) fn replicas(ratio: f64, wanted: i32, current: i32) -> Option<i32> {
    (ratio > 1.0 && wanted < current).then_some(current)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_shrinking_above_the_target_is_taken_back() {
        for (ratio, wanted, expected) in [
            (2.0, 0, Some(20)),
            (2.0, 40, None),
            (1.0, 3, None),
            (0.5, 3, None),
        ] {
            assert_eq!(replicas(ratio, wanted, 20), expected);
        }
    }
}
