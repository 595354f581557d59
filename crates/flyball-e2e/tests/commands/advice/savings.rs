//! Savings that look safe in a simulation, and are not.

use serde_json::{Value, json};

use super::requests::{DAY, requests, with_day};
use super::{TARGET, advice, cpu_target, manifests};

#[test]
fn pods_still_scale_up_below_one_core_unless_their_capacity_is_given() {
    let web = manifests(&requests("1500m"), 5, &json!({"metrics": cpu_target(50)}));
    let repository = with_day(&web, 10.0, 20.0);

    // With the tolerance, that is 990m.
    let careful = advice(&repository, DAY);
    assert_eq!(careful["set"][TARGET], 60, "{careful}");
    assert_eq!(careful["sizes"]["request"], Value::Null);

    let flag = careful["alternative"]["flag"].as_str().unwrap();
    assert_eq!(
        advice(&repository, &format!("{DAY} {flag}"))["set"][TARGET],
        75
    );
}
