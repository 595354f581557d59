//! Inside the tolerance keep the wanted number of replicas. For an average of a total Kubernetes
//! answers with the number that exists, so a rollout writes its surplus pods into the replica
//! count.

use crate::step::Hold;

/// The wanted number, if the ratio was inside the tolerance.
pub(crate) fn replicas(hold: Option<Hold>, current: i32) -> Option<i32> {
    (hold == Some(Hold::InsideTolerance)).then_some(current)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_ratio_inside_the_tolerance_keeps_the_size() {
        assert_eq!(replicas(Some(Hold::InsideTolerance), 10), Some(10));
        assert_eq!(replicas(Some(Hold::SameCount), 10), None);
        assert_eq!(replicas(None, 10), None);
    }
}
