//! What is known about the metric of each of KEDA's scalers for queues: which jobs it counts. What no source states is left unknown.
//!
//! Sources: KEDA 2.21.0, `pkg/scalers`, and the providers' lists of metrics.

use serde_json::Value;

use super::jobs::CountedJobs::{self, All, Running, Waiting};
use super::{has_any, words};

/// The last word in the name of a Redis list with running jobs. It is not `processing`, which also names queues such as `image-processing`.
const SECOND_LIST: &str = "active flight inflight inprogress progress reserved running unacked";

/// Words in the metrics of brokers whose workers usually take jobs before they have room for them.
const PREFETCHING: &str = "activemq artemis celery rabbitmq redis";

/// The jobs that a trigger counts, if its type and its fields decide that.
#[expect(
    clippy::match_same_arms,
    reason = "it is a table, in the order of the scalers"
)]
pub(super) fn counted_jobs(trigger: &Value) -> Option<CountedJobs> {
    let text = |name: &str| trigger["metadata"][name].as_str().unwrap_or_default();
    let is = |name: &str, value: &str| text(name).eq_ignore_ascii_case(value);
    let uses = |protocol| text("protocol") == protocol || text("host").starts_with(protocol);

    let scaler = trigger["type"].as_str()?;
    let scaler = scaler.replace("-cluster", "").replace("-sentinel", "");

    Some(match scaler.as_str() {
        "aws-sqs-queue" if is("scaleOnInFlight", "false") => Waiting,
        "azure-queue" if is("queueLengthStrategy", "visibleonly") => Waiting,
        "aws-sqs-queue" | "azure-queue" => All,

        "gcp-pubsub" if is("mode", "NumUndeliveredMessages") => All,
        "gcp-pubsub" if is("mode", "SubscriptionSize") || is("mode", "") => All,

        "rabbitmq" if uses("amqp") || is("excludeUnacknowledged", "true") => Waiting,
        "rabbitmq" if uses("http") => All,

        "redis" if is_second_list(trigger) => Running,
        "redis" => Waiting,

        // Without a group, KEDA reads the length of the stream, which has all entries that no worker has deleted.
        "redis-streams" if is("consumerGroup", "") => return None,
        "redis-streams" if is("lagCount", "") || is("lagCount", "0") => Running,
        "redis-streams" => Waiting,

        // Only KEDA 2.20 left out the running builds by default.
        "azure-pipelines" if is("scaleOnInFlight", "false") => Waiting,
        "nsq" => Waiting,
        "azure-pipelines" | "beanstalkd" | "github-runner" | "nats-jetstream" | "selenium-grid" => {
            All
        }
        _ => return None,
    })
}

/// Workers can move each job to a second list while they work on it.
fn is_second_list(trigger: &Value) -> bool {
    let names = [&trigger["name"], &trigger["metadata"]["listName"]];

    names.into_iter().filter_map(Value::as_str).any(|name| {
        let words = words(name);
        has_any(&words[words.len() - 1..], SECOND_LIST)
    })
}

/// Whether a trigger that counts the waiting jobs counts all once there are many. Azure shows at most 32 visible messages.
pub(super) fn counts_all_when_long(trigger: &Value) -> bool {
    trigger["type"] == "azure-queue" && counted_jobs(trigger) == Some(Waiting)
}

/// Whether the workers behind a metric usually prefetch jobs. The arguments are those of `MetricAge::of`.
pub(super) fn has_usual_prefetch(name: &str, trigger: &Value) -> bool {
    let query = trigger["metadata"]["query"].as_str().unwrap_or_default();
    let names_broker = |text: &str| has_any(&words(text), PREFETCHING);

    !name.starts_with("redis-streams-") && (names_broker(name) || names_broker(query))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_stream_counts_the_jobs_that_its_fields_select() {
        for (metadata, expected) in [
            (json!({"consumerGroup": "a"}), Some(Running)),
            (
                json!({"consumerGroup": "a", "lagCount": "0"}),
                Some(Running),
            ),
            (
                json!({"consumerGroup": "a", "lagCount": "5"}),
                Some(Waiting),
            ),
            (json!({"streamLength": "5"}), None),
        ] {
            for scaler in ["redis-streams", "redis-sentinel-streams"] {
                let trigger = json!({"type": scaler, "metadata": metadata});
                assert_eq!(counted_jobs(&trigger), expected, "{trigger}");
            }
        }
    }
}
