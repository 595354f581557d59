//! Estimates from the probes of a pod how long it takes to become ready.

use serde_json::Value;

use super::super::object::{int, items};

/// Seconds from the start of a pod's containers until the last one is ready; `None` if no probe
/// determines it. `spec` is the pod's spec.
///
/// The first readiness probe runs after its initial delay. A container with a startup probe is
/// assumed to start slowly: its second startup probe succeeds.
pub fn ready_seconds(spec: &Value) -> Option<i64> {
    let probed = items(spec, "/containers").iter().filter_map(|container| {
        let probe = |field: &str| container.get(field).filter(|probe| probe.is_object());
        let ready = probe("readinessProbe").map(|probe| {
            let repeats = seconds(probe, "/successThreshold", 1) - 1;
            seconds(probe, "/initialDelaySeconds", 0)
                + repeats * seconds(probe, "/periodSeconds", 10)
        });
        let started = probe("startupProbe").map(|probe| {
            seconds(probe, "/initialDelaySeconds", 0) + seconds(probe, "/periodSeconds", 10)
        });
        ready.max(started)
    });
    probed.max().map(|seconds| seconds.max(1))
}

/// At most a day.
fn seconds(probe: &Value, field: &str, default: i64) -> i64 {
    int(probe, field).map_or(default, |value| value.clamp(0, 86_400))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_slowest_container_counts() {
        for (containers, expected) in [
            (json!([{}]), None),
            (json!([{"readinessProbe": {}}]), Some(1)),
            (
                json!([{"readinessProbe": {"initialDelaySeconds": 60}}, {}]),
                Some(60),
            ),
            (
                json!([{"readinessProbe": {"initialDelaySeconds": 5, "successThreshold": 3, "periodSeconds": 2}}]),
                Some(9),
            ),
            (
                json!([{"startupProbe": {"initialDelaySeconds": 20, "periodSeconds": 15}, "readinessProbe": {}}]),
                Some(35),
            ),
        ] {
            let spec = json!({"containers": containers});
            assert_eq!(ready_seconds(&spec), expected, "{spec}");
        }
    }
}
