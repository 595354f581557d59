//! Treat a negative value as a failed metric. Kubernetes reads one as no need for pods, or as the
//! largest number there is.

use crate::snapshot::Reading;

/// Whether the value of a metric is negative.
pub(crate) fn is_in(reading: &Reading<'_>) -> bool {
    match reading {
        Reading::Object { value, .. } => *value < 0,
        Reading::External { values, .. } => {
            values.iter().map(|value| i128::from(*value)).sum::<i128>() < 0
        }
        Reading::PerPod(groups) => groups.counted().usage < 0,
        Reading::AtMost(_) | Reading::BadSelector(_) | Reading::Unavailable(_) => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::groups::{GroupRule, Groups};
    use crate::time::Span;

    #[test]
    fn the_sum_of_the_series_counts() {
        let rule = GroupRule {
            request: None,
            readiness: false,
            cpu_initialization: Span(0),
            readiness_delay: Span(0),
        };
        let groups = Groups::new(rule);
        let external = |values| {
            is_in(&Reading::External {
                values,
                groups: &groups,
            })
        };
        assert!(external(&[-5000]));
        assert!(external(&[1000, -2000]));
        assert!(!external(&[-1000, 2000]));
        assert!(!external(&[i64::MAX, i64::MAX]));
    }
}
