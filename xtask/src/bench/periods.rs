//! The times between two syncs of an autoscaler, from the log of a controller.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use serde_json::{Value, json};

/// Both controllers log one of these in each sync that reaches a decision.
const DECISIONS: [&str; 2] = ["Decided not to scale", "Successfully rescaled"];
const SECONDS_A_DAY: f64 = 86_400.0;

/// The median and the 99th percentile of the periods that end after the first `earlier` lines of the log. The first period of an
/// autoscaler doesn't count, because `--spread` lengthens it on purpose.
pub(super) fn of(log: &str, earlier: usize) -> Result<Value> {
    let mut last = BTreeMap::new();
    let periods = log.lines().enumerate().filter_map(|(number, line)| {
        let (name, at) = sync(line)?;
        let is_first = !last.contains_key(name);
        let (before, was_first) = last.insert(name, (at, is_first))?;
        (!was_first && number >= earlier).then(|| (at - before).rem_euclid(SECONDS_A_DAY))
    });
    let mut periods: Vec<f64> = periods.collect();
    ensure!(
        !periods.is_empty(),
        "no autoscaler was synced three times: use more --seconds"
    );
    periods.sort_by(f64::total_cmp);
    let percentile = |percent: usize| periods[(periods.len() * percent).div_ceil(100) - 1];
    Ok(
        json!({"periods": periods.len(), "periodSecondsP50": percentile(50), "periodSecondsP99": percentile(99)}),
    )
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
2026-01-01T23:59:56.000000Z DEBUG flyball_controller::sync::act: Successfully updated status hpa=population/app-00002
I0102 00:00:05.500000    7 horizontal.go:1059] "Decided not to scale" scaleTarget="Deployment/population/app-00001" desiredReplicas=10
2026-01-02T00:00:12.000000Z DEBUG flyball_controller::sync::reconcile: Decided not to scale hpa=population/app-00002 desired=10
"#;
        let wanted = json!({"periods": 2, "periodSecondsP50": 15.5, "periodSecondsP99": 17.0});
        assert_eq!(of(log, 0).unwrap(), wanted);
        assert_eq!(of(log, 7).unwrap()["periods"], 1);
        assert!(of("", 0).is_err());
    }
}
