//! Never scale up for a metric that is below its target. Kubernetes multiplies the ratio by all
//! pods that match, so during a rollout or with a canary it can add pods although nothing is
//! overloaded.

/// The corrected proposal of a metric with this ratio; `None` if it needs no correction.
pub(crate) fn replicas(ratio: f64, wanted: i32, current: i32) -> Option<i32> {
    (ratio < 1.0 && wanted > current).then_some(current)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_growth_below_the_target_is_taken_back() {
        for (ratio, wanted, expected) in [
            (0.86, 12, Some(10)),
            (0.86, 9, None),
            (1.0, 12, None),
            (1.2, 12, None),
        ] {
            assert_eq!(replicas(ratio, wanted, 10), expected);
        }
    }
}
