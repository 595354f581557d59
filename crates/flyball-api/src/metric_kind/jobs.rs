//! Which jobs a backlog counts, as far as its scaler, its query or its name says. [`super::kind::MetricKind`] asks here.

use std::fmt;

use serde_json::Value;

use super::kind::METRIC_KIND;
use super::queue_scalers;
use super::{has_any, names_time, without_selectors, words};

/// Words for jobs that a pod has taken.
const RUNNING: &str = "busy executing processing reserved running unacked unacknowledged";

/// Words for requests from their arrival until their response, so also while they wait in the server.
const IN_FLIGHT: &str =
    "concurrency concurrent flight inflight inprogress ongoing outstanding progress";

const REQUESTS: &str = "request requests rq";

const JOBS: &str = "job jobs message messages task tasks";

/// Parts of the names of metrics, in lower case and without separators: those of TGI, RabbitMQ and SQS.
const ONLY_WAITING: [&str; 4] = [
    "waiting",
    "tgiqueuesize",
    "messagesready",
    "numberofmessagesvisible",
];

/// The same for Pub/Sub's metric, which counts each message until it is acknowledged.
const UNDELIVERED: &str = "numundeliveredmessages";

/// Brokers that give each partition to one consumer.
const PARTITIONED: &str = "eventhub kafka kinesis liiklus";

/// The jobs that a backlog counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CountedJobs {
    /// Those that no pod has taken yet.
    Waiting,
    /// Those that the pods work on.
    Running,
    /// Both.
    All,
}

impl CountedJobs {
    /// Its word in the annotation.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Waiting => "waiting",
            Self::Running => "running",
            Self::All => "waiting+running",
        }
    }

    /// What the sum of two metrics counts.
    #[must_use]
    pub fn plus(self, other: Self) -> Self {
        if self == other { self } else { Self::All }
    }

    pub(super) fn of_trigger(trigger: &Value) -> Option<Self> {
        let text = |name: &str| trigger["metadata"][name].as_str().unwrap_or_default();
        let of_names = || match trigger["type"].as_str()? {
            "prometheus" => Self::of_query(text("query")),
            "gcp-stackdriver" => Self::of_query(text("filter")),
            _ => Self::of_name(text("metricName")),
        };

        queue_scalers::counted_jobs(trigger)
            .or_else(of_names)
            .or_else(|| Self::of_name(trigger["name"].as_str()?))
    }

    fn of_query(query: &str) -> Option<Self> {
        let text = without_selectors(query);
        let names = text.split(|letter: char| !letter.is_alphanumeric() && !"_:.".contains(letter));
        let counted = names.filter_map(Self::of_name).reduce(Self::plus)?;

        // A sum or a pattern may add the other jobs.
        (counted == Self::All || !query.contains(['+', '|'])).then_some(counted)
    }

    pub(super) fn of_name(name: &str) -> Option<Self> {
        let words = words(name);
        let has = |list| has_any(&words, list);
        let joined = words.concat();

        let is_running =
            has(RUNNING) || joined.contains("notvisible") || has("active") && has("jobs tasks");
        let is_waiting = ONLY_WAITING.iter().any(|part| joined.contains(part));
        let is_in_flight = has(IN_FLIGHT) || has("active") && has(REQUESTS);

        if is_in_flight || joined.contains(UNDELIVERED) || is_running && is_waiting {
            Some(Self::All)
        } else if is_running {
            Some(Self::Running)
        } else {
            is_waiting.then_some(Self::Waiting)
        }
    }
}

/// Whether these words of a name stand for requests or jobs that are not finished yet.
pub(super) fn names_unfinished_work(words: &[String]) -> bool {
    let has = |list| has_any(words, list);
    let is_unfinished = has(RUNNING) || has(IN_FLIGHT) || has("active");

    is_unfinished && (has(REQUESTS) || has(JOBS)) || has("flight inflight")
}

/// Why a backlog is not one queue from which any pod can take any job. It prints as a clause about the metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QueueObstacle {
    /// Each partition belongs to one pod.
    Partitions,
    /// The query divides or multiplies the jobs.
    Arithmetic,
    /// Its name is that of a time.
    Time,
    /// It is an average or a maximum, which may be one over copies of the same number.
    Average,
}

impl QueueObstacle {
    /// That of a backlog with this name and trigger.
    pub(super) fn of(name: &str, trigger: &Value) -> Option<Self> {
        let text = |name: &str| trigger["metadata"][name].as_str().unwrap_or_default();
        let scaler = trigger["type"].as_str().unwrap_or_default();

        // Labels and the strings of SQL can have any words and signs.
        let query = without_selectors(text("query"));
        let query: String = query.split('\'').step_by(2).collect();
        let signs = query.replace(char::is_whitespace, "").replace("(*)", "");

        // The name of a trigger's metric ends with that of the user's queue, which can be anything.
        let own_name = if scaler.is_empty() { name } else { scaler };
        let names = [own_name, text("metricName"), text("mode"), &query];
        let has = |list| names.iter().any(|name| has_any(&words(name), list));

        let is_time = has("oldest seconds sec")
            || text("mode").ends_with("Time")
            || names.iter().any(|name| names_time(name));

        // RabbitMQ's scaler can combine several queues.
        let is_no_sum = has("avg") || matches!(text("operation"), "avg" | "max");

        // CloudWatch adds up the samples of a period, of which it gets one each minute.
        let is_multiple = text("metricStat") == "Sum" && text("metricStatPeriod") != "60";

        if has(PARTITIONED) {
            Some(Self::Partitions)
        } else if signs.contains(['/', '*']) || is_multiple {
            Some(Self::Arithmetic)
        } else if is_time {
            Some(Self::Time)
        } else {
            is_no_sum.then_some(Self::Average)
        }
    }

    /// Whether it holds even if the user says which jobs the metric counts.
    pub const fn is_certain(self) -> bool {
        matches!(self, Self::Partitions | Self::Arithmetic)
    }

    /// What the user can do, in whole sentences.
    pub fn remedy(self) -> String {
        match self {
            Self::Partitions => {
                "Flyball has no model of partitions. One partition can lag alone, and pods beyond the number of partitions get no jobs."
                    .to_owned()
            }
            Self::Arithmetic => {
                "For advice, let the query return the plain number of jobs, and change the target by the same factor."
                    .to_owned()
            }
            Self::Time | Self::Average => format!(
                "For advice, scale on the number of jobs. If the metric is that number after all, say which jobs it counts with the \
                 annotation {METRIC_KIND}: waiting, or waiting+running."
            ),
        }
    }
}

impl fmt::Display for QueueObstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Partitions => "has partitions, which limit the pods that can work",
            Self::Time => "is a time, and no number of jobs",
            Self::Arithmetic | Self::Average => "is not simply the number of all jobs",
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::CountedJobs::{All, Running, Waiting};
    use super::*;

    #[test]
    fn a_trigger_shows_which_jobs_it_counts() {
        for (kind, field, value, expected) in [
            ("rabbitmq", "protocol", "amqp", Some(Waiting)),
            ("rabbitmq", "protocol", "http", Some(All)),
            ("rabbitmq", "excludeUnacknowledged", "true", Some(Waiting)),
            ("rabbitmq", "hostFromEnv", "HOST", None),
            ("aws-sqs-queue", "scaleOnInFlight", "False", Some(Waiting)),
            ("aws-sqs-queue", "queueLength", "5", Some(All)),
            ("azure-queue", "queueName", "mail", Some(All)),
            ("gcp-pubsub", "subscriptionName", "mail", Some(All)),
            ("azure-pipelines", "poolID", "1", Some(All)),
            ("azure-pipelines", "scaleOnInFlight", "false", Some(Waiting)),
            ("azure-servicebus", "queueName", "mail", None),
            (
                "prometheus",
                "query",
                r#"{"__name__"="pubsub.googleapis.com/subscription/num_undelivered_messages"}"#,
                Some(All),
            ),
            ("redis", "listName", "mail", Some(Waiting)),
            ("redis", "listName", "mail-running", Some(Running)),
            ("redis", "listName", "bull:mail:active", Some(Running)),
            (
                "prometheus",
                "query",
                "vllm:num_requests_waiting",
                Some(Waiting),
            ),
            (
                "prometheus",
                "query",
                "vllm:num_requests_running",
                Some(Running),
            ),
            (
                "prometheus",
                "query",
                "sum(http_requests_in_flight)",
                Some(All),
            ),
            ("prometheus", "query", "messages_ready + running", Some(All)),
            ("prometheus", "query", "messages_ready + other", None),
            ("prometheus", "query", "sum(backlog{state='running'})", None),
        ] {
            let trigger = json!({"type": kind, "metadata": {field: value}});
            assert_eq!(CountedJobs::of_trigger(&trigger), expected, "{trigger}");
        }
    }

    #[test]
    fn a_sum_over_several_minutes_is_a_multiple_of_the_jobs() {
        for (metadata, is_multiple) in [
            (json!({"metricStat": "Sum"}), true),
            (
                json!({"metricStat": "Sum", "metricStatPeriod": "60"}),
                false,
            ),
            (json!({"metricStat": "Average"}), false),
        ] {
            let trigger = json!({"type": "aws-cloudwatch", "metadata": metadata});
            let why = QueueObstacle::of("aws-cloudwatch", &trigger);
            assert_eq!(why.is_some(), is_multiple, "{trigger}");
        }
    }

    #[test]
    fn partitions_times_and_quotients_are_no_queue() {
        for (kind, query, expected) in [
            ("kafka", "", "partitions"),
            ("prometheus", "sum(kafka_consumergroup_lag)", "partitions"),
            ("prometheus", "max(oldest_job_age_seconds)", "a time"),
            ("prometheus", "sum(waiting) / count(up)", "not simply"),
            ("prometheus", "sum(waiting{path='/kafka'})", "a queue"),
            ("prometheus", r#"sum({"jobs.example/waiting"})"#, "a queue"),
            ("redis", "", "a queue"),
            (
                "mysql",
                "SELECT COUNT( * ) FROM jobs WHERE kind = 'a/b'",
                "a queue",
            ),
            ("mysql", "SELECT COUNT(*) / 16 FROM jobs", "not simply"),
        ] {
            let trigger = json!({"type": kind, "metadata": {"query": query}});
            let why = QueueObstacle::of("s0-redis-kafka-age", &trigger);
            let why = why.map_or_else(|| "a queue".to_owned(), |it| it.to_string());
            assert!(why.contains(expected), "{trigger}: {why}");
        }
    }
}
