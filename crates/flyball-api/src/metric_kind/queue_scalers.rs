//! What is known about the metric of each of KEDA's scalers for queues: which jobs it counts, and how old its value is. What no source
//! states is left unknown.
//!
//! Sources: KEDA 2.21.0, `pkg/scalers`, and the providers' lists of metrics.

use serde_json::Value;

use super::jobs::CountedJobs::{self, All, Running, Waiting};
use super::{has_any, words};

/// Cloud Monitoring samples a subscription each minute, and shows the sample up to two minutes later.
const PUB_SUB: MetricAge = MetricAge {
    source: "Cloud Monitoring",
    interval: 60,
    window: 0,
    lag: 120,
};

/// SQS reports to CloudWatch each minute, and a minute can be read when it is over.
const SQS_IN_CLOUD_WATCH: MetricAge = MetricAge {
    source: "CloudWatch",
    interval: 60,
    window: 0,
    lag: 60,
};

/// **Bound:** the seconds of CloudWatch's period and offset, so that a run needs little of the past.
const CLOUD_WATCH_MAX: i64 = 3600;

/// The last word in the name of a Redis list with running jobs. It is not `processing`, which also names queues such as `image-processing`.
const SECOND_LIST: &str = "active flight inflight inprogress progress reserved running unacked";

/// Words in the metrics of brokers whose workers usually take jobs before they have room for them.
const PREFETCHING: &str = "activemq artemis celery rabbitmq redis";

/// How late a metric shows the truth. All times are seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MetricAge {
    /// The service that causes the delay.
    pub source: &'static str,
    /// The time between two samples.
    pub interval: i64,
    /// The time over which a sample is averaged.
    pub window: i64,
    /// The time until a sample can be read.
    pub lag: i64,
}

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

        "azure-pipelines" | "nsq" => Waiting,
        "beanstalkd" | "github-runner" | "nats-jetstream" | "selenium-grid" => All,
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

/// How old the value of a metric is; `None` if no delay is known. For KEDA's metrics, `name` begins with the scaler. The trigger is null
/// if only the HPA is known.
pub(super) fn age(name: &str, trigger: &Value) -> Option<MetricAge> {
    let metadata = &trigger["metadata"];
    let filter = metadata["filter"].as_str().unwrap_or_default();
    let is_pub_sub = |text: &str| text.contains("pubsub.googleapis.com");

    if name.starts_with("gcp-ps-") || is_pub_sub(name) || is_pub_sub(filter) {
        Some(PUB_SUB)
    } else if name.starts_with("aws-cloudwatch") {
        Some(of_cloud_watch(metadata))
    } else {
        let is_of_sqs = words(name).concat().contains("approximatenumberofmessages");
        is_of_sqs.then_some(SQS_IN_CLOUD_WATCH)
    }
}

/// KEDA reads the last whole period, by default as an average.
fn of_cloud_watch(metadata: &Value) -> MetricAge {
    let seconds = |field: &str, usual: i64| {
        let written = metadata[field].as_str().and_then(|it| it.parse().ok());
        written.unwrap_or(usual).clamp(0, CLOUD_WATCH_MAX)
    };
    let period = seconds("metricStatPeriod", 300);

    MetricAge {
        source: "CloudWatch",
        interval: period,
        window: period,
        lag: seconds("metricEndTimeOffset", 0),
    }
}

/// Whether the workers behind a metric usually prefetch jobs. The arguments are those of [`age`].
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

    #[test]
    fn the_metrics_of_cloud_monitoring_and_cloud_watch_are_old() {
        let minute = json!({"metadata": {"metricStatPeriod": "60", "metricEndTimeOffset": "30"}});

        for (name, trigger, expected) in [
            ("gcp-ps-mail", &Value::Null, Some([60, 0, 120])),
            (
                "pubsub.googleapis.com|subscription|num_undelivered_messages",
                &Value::Null,
                Some([60, 0, 120]),
            ),
            ("aws-cloudwatch", &Value::Null, Some([300, 300, 0])),
            ("aws-cloudwatch", &minute, Some([60, 60, 30])),
            (
                "ApproximateNumberOfMessagesVisible",
                &Value::Null,
                Some([60, 0, 60]),
            ),
            ("aws-sqs-mail", &Value::Null, None),
        ] {
            let times = age(name, trigger).map(|it| [it.interval, it.window, it.lag]);
            assert_eq!(times, expected, "{name}");
        }
    }
}
