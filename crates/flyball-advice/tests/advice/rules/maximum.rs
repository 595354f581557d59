//! When the maximum rises, and how far.

use serde_json::{Value, json};

use super::{Case, Load, MAXIMUM};

#[test]
fn it_follows_the_target_if_it_limits_the_autoscaler_for_a_tenth_of_the_time() {
    for (why, busy_minutes, spike, is_kept, expected) in [
        ("often", 40, 7.0, false, json!(14)),
        ("rarely", 20, 7.0, false, Value::Null),
        ("a spike that needs 19", 120, 9.5, false, json!(16)),
        ("a budget", 40, 7.0, true, Value::Null),
    ] {
        let load = Load::of_cpu(300 * 60, 60, |second| match second / 60 {
            10 => spike,
            minute if minute < busy_minutes => 7.0,
            _ => 4.0,
        });

        // Each pod aims at half a core.
        let mut case = Case::of_service(&json!({"requests": {"cpu": "1"}}), load);
        case.set_replicas(1, 10);
        case.set_target(50);
        case.goal.fixed.extend(is_kept.then(|| MAXIMUM.to_owned()));

        assert_eq!(case.advice()["set"][MAXIMUM], expected, "{why}");
    }
}
