//! The number of pods for which a workload without an autoscaler is sized. A job or a person can scale it even so.

use crate::past::Past;
use crate::subject::Subject;

const DAY: i64 = 86_400;

/// The pods of a workload without an autoscaler.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct FixedPods {
    /// Those that carry its highest load.
    pub count: i32,
    /// Their mean on the last day, if that differs.
    pub mean: Option<f64>,
}

impl FixedPods {
    /// It is the last day's highest count. But if the workload now has fewer replicas than ever before that day, those are here to stay.
    pub(crate) fn of(subject: &Subject, past: &Past) -> Self {
        let (earlier, last_day) = past
            .desired
            .split_at(past.desired.len().saturating_sub(past.grid.steps(DAY)));
        let highest = last_day.iter().copied().fold(1.0, f64::max);
        let mean = last_day.iter().sum::<f64>() / last_day.len().max(1) as f64;

        let now = subject.workload["replicas"]
            .as_f64()
            .or_else(|| last_day.last().copied());
        match now
            .filter(|now| (1.0..highest).contains(now) && earlier.iter().all(|then| then > now))
        {
            Some(fewer) => Self {
                count: fewer as i32,
                mean: None,
            },
            None => Self {
                count: highest as i32,
                mean: (mean < highest).then_some(mean),
            },
        }
    }

    /// The count with a `proposal`, which only changes it by other `replicas` than `today`'s.
    pub(crate) fn count_with(self, today: &Subject, proposal: &Subject) -> i32 {
        let replicas = &proposal.workload["replicas"];
        replicas
            .as_i64()
            .filter(|_| *replicas != today.workload["replicas"])
            .map_or(self.count, |replicas| replicas.max(1) as i32)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_nightly_scale_down_keeps_the_count_but_a_new_low_replaces_it() {
        let pods = |days: &[[f64; 2]], replicas: i32| {
            let desired: Vec<_> = days
                .iter()
                .flatten()
                .flat_map(|count| [*count; 1440])
                .collect();
            let workload = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {"replicas": replicas, "template": {"spec": {}}}});
            let FixedPods { count, mean } = FixedPods::of(
                &Subject::all(&[workload], "shop")[0],
                &Past::of_replicas(desired.clone(), desired),
            );
            (count, mean)
        };

        assert_eq!(pods(&[[6.0, 6.0], [6.0, 6.0]], 6), (6, None));
        assert_eq!(pods(&[[6.0, 2.0], [6.0, 2.0]], 2), (6, Some(4.0)));
        assert_eq!(pods(&[[6.0, 6.0], [6.0, 2.0]], 2), (2, None));
        assert_eq!(pods(&[[6.0, 6.0], [3.0, 3.0]], 3), (3, None));
    }
}
