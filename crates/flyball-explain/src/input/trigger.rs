//! The parts of a KEDA trigger that an explanation reads. The rest of its metadata can have passwords.

use flyball_manifest::keda::ineffective::is_field_of_spec;
use flyball_manifest::keda::scalers::target_fields;
use serde_json::{Map, Value, json};

/// Stands for any query that is an average.
const AVERAGE: &str = "avg(...)";

/// The trigger with only its type, its thresholds, numbers that belong in `spec`, its container, a cron schedule, RabbitMQ's mode, whether its query is an average, and whether it has a consumer group.
pub(crate) fn trigger_without_secrets(trigger: &Value) -> Value {
    let kind = trigger["type"].as_str().unwrap_or_default();
    let targets = target_fields(kind);
    let is_harmless = |name: &str, value: &str| match name {
        "excludePersistentLag" | "ignoreNullValues" | "allowIdleConsumers" => true,
        "containerName" | "type" | "value" if ["cpu", "memory"].contains(&kind) => true,
        "start" | "end" | "timezone" => kind == "cron",
        "mode" => kind == "rabbitmq" && value.chars().all(|letter| letter.is_ascii_alphabetic()),
        _ => {
            (name.starts_with("activation")
                || ["value", "desiredReplicas"].contains(&name)
                || targets.contains(&name)
                || is_field_of_spec(name))
                && value.parse::<f64>().is_ok()
        }
    };

    let all = trigger["metadata"].as_object().into_iter().flatten();
    let kept =
        all.filter(|(name, value)| value.as_str().is_some_and(|value| is_harmless(name, value)));
    let mut metadata: Map<_, _> = kept
        .map(|(name, value)| (name.clone(), value.clone()))
        .collect();
    if is_average(trigger) {
        metadata.insert("query".to_owned(), AVERAGE.into());
    }

    // Which target of a Redis stream counts depends on whether there is a group.
    if kind.ends_with("-streams") && trigger["metadata"]["consumerGroup"].is_string() {
        metadata.insert("consumerGroup".to_owned(), "...".into());
    }

    let mut reduced = json!({"type": kind, "useCachedMetrics": trigger["useCachedMetrics"] == true, "metadata": metadata});
    for field in ["name", "metricType"] {
        if let Some(text) = trigger[field].as_str() {
            reduced[field] = text.into();
        }
    }
    reduced
}

/// The same for a diagnosis in a cluster, which also shows a PromQL query. A bundle has none.
pub fn trigger_with_query(trigger: &Value) -> Value {
    let mut reduced = trigger_without_secrets(trigger);
    if let Some(query) = shown_query(trigger) {
        reduced["metadata"]["query"] = query.into();
    }
    reduced
}

/// The query of a Prometheus trigger in one line. Those of databases can have any data.
pub(crate) fn shown_query(trigger: &Value) -> Option<String> {
    let query = trigger["metadata"]["query"].as_str()?;
    let words: Vec<_> = query.split_whitespace().collect();
    (trigger["type"] == "prometheus" && query != AVERAGE).then(|| words.join(" "))
}

/// Whether the query begins with the aggregation `avg`.
pub fn is_average(trigger: &Value) -> bool {
    let query = trigger["metadata"]["query"].as_str().unwrap_or_default();
    let mut words = query.split(|letter: char| !letter.is_alphabetic() && letter != '_');
    words.find(|word| !word.is_empty()) == Some("avg")
}

#[cfg(test)]
mod tests {
    use flyball_manifest::keda::{Concern, ScaledObject};

    use super::*;

    #[test]
    fn only_a_prometheus_query_is_shown_and_none_is_shared() {
        for (kind, is_shown) in [("prometheus", true), ("mysql", false)] {
            let metadata = json!({"query": "sum(jobs)", "serverAddress": "secret"});
            let read = trigger_with_query(&json!({"type": kind, "metadata": metadata}));

            assert_eq!(read.to_string().contains("jobs"), is_shown);
            assert!(!read.to_string().contains("secret"));
            assert!(!trigger_without_secrets(&read).to_string().contains("jobs"));
        }
    }

    #[test]
    fn a_rabbitmq_trigger_keeps_the_mode_that_tells_a_rate_from_a_backlog() {
        let metadata = json!({"host": "secret", "mode": "MessageRate", "value": "5"});
        let kept = trigger_without_secrets(&json!({"type": "rabbitmq", "metadata": metadata}));

        assert_eq!(
            kept["metadata"],
            json!({"mode": "MessageRate", "value": "5"})
        );
    }

    #[test]
    fn a_maximum_in_the_wrong_place_is_kept_so_that_lint_finds_it() {
        let metadata = json!({"threshold": "5", "maxReplicaCount": "20", "minReplicas": "secret"});
        let kept = trigger_without_secrets(&json!({"type": "prometheus", "metadata": metadata}));
        let spec = json!({"scaleTargetRef": {"name": "web"}, "triggers": [kept]});
        let read = ScaledObject::read(&json!({"metadata": {"name": "web"}, "spec": spec}));

        assert!(!kept.to_string().contains("secret"));
        assert_eq!(read.about(Concern::Ineffective).count(), 1);
    }

    #[test]
    fn the_target_of_a_consumer_group_still_counts_without_its_name() {
        let metadata = json!({"consumerGroup": "secret", "pendingEntriesCount": "5"});
        let kept = trigger_without_secrets(&json!({"type": "redis-streams", "metadata": metadata}));
        let spec = json!({"scaleTargetRef": {"name": "web"}, "triggers": [kept]});
        let read = ScaledObject::read(&json!({"metadata": {"name": "web"}, "spec": spec}));

        assert!(!kept.to_string().contains("secret"));
        assert_eq!(read.about(Concern::Ineffective).count(), 0);
    }
}
