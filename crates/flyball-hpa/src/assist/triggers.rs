//! What the triggers of a ScaledObject mean for a second reader of their metrics.

use flyball_core::policy::Policy;
use flyball_core::time::Span;

use super::Limit;
use crate::keda::{Owner, PersistentLag};

/// Why only one controller may read the metrics of this ScaledObject, if that is so.
pub fn limit_of_reads(owner: &Owner) -> Option<Limit> {
    (owner.persistent_lag == Some(PersistentLag::Live)).then_some(Limit::ReadsHideLag)
}

/// [`Limit::of_metrics`], but without the advice to remove a cache that protects a trigger.
pub fn limit_of_values(policy: &Policy, period: Span, owner: Option<&Owner>) -> Option<Limit> {
    let cached_seconds = owner.and_then(|owner| owner.cached_seconds);
    let needs_cache = owner.is_some_and(|owner| owner.persistent_lag.is_some());

    match Limit::of_metrics(policy, period, cached_seconds) {
        Some(Limit::Cached(polling)) if needs_cache => Some(Limit::CachedLag(polling)),
        limit => limit,
    }
}

#[cfg(test)]
mod tests {
    use flyball_core::policy::Settings;
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn a_kafka_trigger_that_excludes_persistent_lag_is_read_only_from_the_cache() {
        let hpa = json!({"spec": {"metrics": [{"type": "External", "external": {}}]}});
        let policy = crate::lower::policy(&from_value(hpa).unwrap(), &Settings::default());
        let polling = Span::seconds(30);

        for (kind, excludes, is_cached, expected) in [
            ("kafka", json!("true"), false, Some(Limit::ReadsHideLag)),
            ("apache-kafka", json!("1"), false, Some(Limit::ReadsHideLag)),
            (
                "kafka",
                json!("True"),
                true,
                Some(Limit::CachedLag(polling)),
            ),
            ("kafka", json!("false"), true, Some(Limit::Cached(polling))),
            ("kafka", json!([]), false, None),
            ("redis", json!("true"), false, None),
        ] {
            let trigger = json!({"type": kind, "useCachedMetrics": is_cached, "metadata": {"excludePersistentLag": excludes}});
            let owner = from_value(json!({"spec": {"triggers": [trigger]}})).unwrap();

            let of_values = limit_of_values(&policy, Span::seconds(3), Some(&owner));
            assert_eq!(limit_of_reads(&owner).or(of_values), expected, "{trigger}");
        }
    }
}
