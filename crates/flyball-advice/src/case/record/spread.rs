//! The CPU usage that a replay doesn't show. It gives each pod the same load, and only has the replayed time.

/// A load is uneven if the busiest pod mostly uses this many times as much as the median one. Round robin stays far below that.
const UNEVEN: f64 = 1.5;

/// How the main container's CPU usage is spread over the pods, and over two weeks.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct SpreadRecord {
    /// The cores that the busiest pod uses beyond the median one, as a leader does; 0 if the load is even.
    pub extra_cores: f64,
    /// The highest load before the replayed time, as a multiple of the highest one in it.
    pub earlier_peak: f64,
}

impl SpreadRecord {
    /// Each of the `moments` has the cores of each pod. The `peaks` are those before the replayed time, and in it.
    pub fn of(moments: impl Iterator<Item = Vec<f64>>, peaks: [f64; 2]) -> Self {
        let mut uneven = Vec::new();
        let mut count = 0;
        for mut pods in moments.filter(|it| it.len() > 1) {
            pods.sort_by(f64::total_cmp);
            let median = pods[(pods.len() - 1) / 2];
            let busiest = pods[pods.len() - 1];

            count += 1;
            if busiest > UNEVEN * median {
                uneven.push(busiest - median);
            }
        }

        // The few highest are those of pods that start.
        uneven.sort_by(|one, other| other.total_cmp(one));
        let extra = uneven.get(count / 20).filter(|_| 2 * uneven.len() > count);
        let [earlier, replayed] = peaks;

        Self {
            extra_cores: extra.copied().unwrap_or(0.0),
            earlier_peak: earlier / replayed.max(0.001),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_pod_that_is_mostly_busier_has_extra_usage() {
        for (uneven_hours, expected) in [(0, 0.0), (10, 0.0), (11, 0.5), (20, 0.5)] {
            let pods = |hour| vec![0.25, if hour < uneven_hours { 0.75 } else { 0.3 }, 0.25];
            let record = SpreadRecord::of((0..20).map(pods), [1.0, 2.0]);

            let expected = SpreadRecord {
                extra_cores: expected,
                earlier_peak: 0.5,
            };
            assert_eq!(record, expected, "{uneven_hours}");
        }
    }
}
