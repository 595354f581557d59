//! The times between two syncs of an autoscaler, and the waits of its statuses, from the log of a controller.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::statistics::percentile;

/// Both controllers log one of these in each sync that reaches a decision.
const DECISIONS: [&str; 2] = ["Decided not to scale", "Successfully rescaled"];
const SECONDS_A_DAY: f64 = 86_400.0;

/// The median and the 99th percentile of the periods that end after the first `earlier` lines of the log. The first period of an
/// autoscaler doesn't count, because `--spread` lengthens it on purpose. So they are null if no autoscaler was synced three times.
pub(super) fn of(log: &str, earlier: usize) -> Value {
    let mut last = BTreeMap::new();
    let periods = log.lines().enumerate().filter_map(|(number, line)| {
        let (name, at) = sync(line)?;
        let is_first = !last.contains_key(name);
        let (before, was_first) = last.insert(name, (at, is_first))?;
        (!was_first && number >= earlier).then(|| (at - before).rem_euclid(SECONDS_A_DAY))
    });
    let periods: Vec<f64> = periods.collect();
    let waits: Vec<f64> = log.lines().skip(earlier).filter_map(status_wait).collect();

    json!({
        "periods": periods.len(),
        "periodSecondsP50": percentile(&periods, 50),
        "periodSecondsP99": percentile(&periods, 99),
        "statusWaitSecondsMax": percentile(&waits, 100),
    })
}

/// The seconds that a status has waited, if the line is one of Flyball's background writer.
fn status_wait(line: &str) -> Option<f64> {
    line.split_once(" waited_seconds=")?.1.parse().ok()
}

/// The number in the name of the autoscaler and the second of the day, if the line is that of a decision.
fn sync(line: &str) -> Option<(&str, f64)> {
    DECISIONS.iter().find(|text| line.contains(**text))?;
    let mut words = line.split([' ', 'T', 'Z']);
    let time = words.find(|word| word.contains(':'))?;
    let seconds = time.split(':').try_fold(0.0, |sum, part| {
        Some(sum * 60.0 + part.parse::<f64>().ok()?)
    })?;
    let (_, name) = line.split_once("/app-")?;
    Some((name.split(['"', ' ']).next()?, seconds))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn periods_are_those_of_each_autoscaler_in_both_formats_and_across_midnight() {
        let log = r#"
I0101 23:59:21.000000    7 horizontal.go:1059] "Decided not to scale" scaleTarget="Deployment/population/app-00001" desiredReplicas=10
2026-01-01T23:59:26.000000Z DEBUG flyball_controller::sync::reconcile: Decided not to scale hpa=population/app-00002 desired=10
I0101 23:59:50.000000    7 horizontal.go:1059] "Decided not to scale" scaleTarget="Deployment/population/app-00001" desiredReplicas=10
2026-01-01T23:59:55.000000Z DEBUG flyball_controller::sync::reconcile: Decided not to scale hpa=population/app-00002 desired=10
2026-01-01T23:59:56.000000Z DEBUG flyball_controller::sync::act: Successfully updated status hpa=population/app-00002 waited_seconds=0.75
I0102 00:00:05.500000    7 horizontal.go:1059] "Decided not to scale" scaleTarget="Deployment/population/app-00001" desiredReplicas=10
2026-01-02T00:00:12.000000Z DEBUG flyball_controller::sync::reconcile: Decided not to scale hpa=population/app-00002 desired=10
"#;
        let wanted = json!({"periods": 2, "periodSecondsP50": 15.5, "periodSecondsP99": 17.0, "statusWaitSecondsMax": 0.75});
        assert_eq!(of(log, 0), wanted);
        assert_eq!(of(log, 7)["periods"], 1);
        assert_eq!(of("", 0)["periodSecondsP99"], Value::Null);
    }
}
