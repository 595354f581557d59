//! Decides whether a metric is a load or a backlog. The user's annotation comes first, then KEDA's scaler, its query, and the names.

use serde_json::Value;

use super::{LEVELS, has_any, names_time, queries_time, words};

/// The annotation with `load`, `backlog`, or a list such as `rps=load,jobs=backlog`. The first entry that fits a metric applies.
pub const METRIC_KIND: &str = "flyball.dev/metric-kind";

/// How the metrics of KEDA's scalers for queues begin, after the number of the trigger.
const QUEUE_SCALERS: &str = "activemq artemis aws-sqs azure-blob azure-cosmosdb azure-eventhub \
    azure-pipelines azure-queue azure-servicebus beanstalkd forgejo gcp-ct gcp-ps gcp-storage \
    github-runner ibmmq kafka liiklus nats-jetstream nsq openstack-swift pulsar rabbitmq redis \
    selenium-grid temporal";

const RATES: &str = "rate irate increase rps qps tps rpm msgrcvrate";

/// Words of work that the pods have done. That is less than the load if they don't keep up.
const DONE: &str = "ack acked completed consumed deleted deliver delivered finished processed";

const WAITING: &str = "backlog depth enqueued lag msgcount msgspoolusage oldest pending queue \
    queued queues unacked undelivered unprocessed waiting";

const TRAFFIC: &str = "arrivals clients connections hits incoming published request requests \
    sent sessions users";

/// These only suggest a queue if no other word decides.
const BROKERS: &str = "activemq eventhub jetstream kafka messages pubsub pulsar rabbitmq redis \
    servicebus sqs subscription";

/// Whether the total of a metric depends on the number of pods.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MetricKind {
    /// Work that arrives however many pods there are, such as requests per second.
    Load,
    /// Work that the pods have left, such as the length of a queue.
    Backlog,
    /// Nothing shows which, or it is neither.
    Unknown,
}

impl MetricKind {
    /// The kind of an entry of an HPA's `spec.metrics`. `manifest` is the ScaledObject, or else the HPA.
    pub fn of(metric: &Value, manifest: &Value) -> Self {
        let Some(name) = custom_name(metric) else {
            let is_cpu = ["resource", "containerResource"]
                .iter()
                .any(|source| metric[source]["name"] == "cpu");
            return if is_cpu { Self::Load } else { Self::Unknown };
        };

        if let Some(kind) = Self::annotated(name, manifest) {
            return kind;
        }

        let triggers = &manifest["spec"]["triggers"];
        match split_keda_name(name) {
            Some((index, rest)) => Self::of_trigger(rest, &triggers[index]),
            None if name == "composite-metric" => Self::of_formula(triggers),
            None => Self::of_name(name),
        }
    }

    /// The value of [`METRIC_KIND`] that gives the metrics of an HPA their kinds without the `manifest`.
    pub fn annotation(hpa: &Value, manifest: &Value) -> Option<String> {
        let metrics = hpa["spec"]["metrics"].as_array()?.iter();
        let entry = |metric| {
            Some(format!(
                "{}={}",
                custom_name(metric)?,
                Self::of(metric, manifest).word()
            ))
        };
        let entries: Vec<_> = metrics.filter_map(entry).collect();

        (!entries.is_empty()).then(|| entries.join(","))
    }

    /// Reads one entry of the annotation: the name of a metric, if it has one, and the kind.
    pub fn parse_entry(entry: &str) -> Option<(Option<&str>, Self)> {
        let (name, word) = match entry.rsplit_once('=') {
            Some((name, word)) => (Some(name.trim()), word),
            None => (None, entry),
        };

        let mut all = [Self::Load, Self::Backlog, Self::Unknown].into_iter();
        Some((name, all.find(|kind| kind.word() == word.trim())?))
    }

    const fn word(self) -> &'static str {
        match self {
            Self::Load => "load",
            Self::Backlog => "backlog",
            Self::Unknown => "unknown",
        }
    }

    fn annotated(name: &str, manifest: &Value) -> Option<Self> {
        let text = manifest["metadata"]["annotations"][METRIC_KIND].as_str()?;
        let mut entries = text.split(',').filter_map(Self::parse_entry);

        entries.find_map(|(meant, kind)| meant.is_none_or(|it| it == name).then_some(kind))
    }

    /// `name` begins with the scaler. The trigger is null if only the HPA is known.
    fn of_trigger(name: &str, trigger: &Value) -> Self {
        let metadata = &trigger["metadata"];
        if name.starts_with("cron") {
            return Self::Load;
        }
        if QUEUE_SCALERS.split(' ').any(|it| name.starts_with(it)) {
            return metadata["mode"]
                .as_str()
                .map_or(Self::Backlog, Self::of_name);
        }

        let queries = ["query", "expression", "nrql", "filter"].map(|it| metadata[it].as_str());
        let names = [
            metadata["metricName"].as_str(),
            trigger["name"].as_str(),
            Some(name),
        ];

        let of_queries = queries.into_iter().flatten().map(Self::of_query);
        let mut kinds = of_queries.chain(names.into_iter().flatten().map(Self::of_name));
        kinds
            .find(|kind| *kind != Self::Unknown)
            .unwrap_or(Self::Unknown)
    }

    fn of_formula(triggers: &Value) -> Self {
        let kinds = triggers
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|trigger| {
                let scaler = trigger["type"]
                    .as_str()
                    .filter(|it| !["cpu", "memory"].contains(it))?;
                Some(Self::of_trigger(scaler, trigger))
            });

        let joined = kinds.reduce(|one, other| match (one, other) {
            (Self::Backlog, _) | (_, Self::Backlog) => Self::Backlog,
            (Self::Load, Self::Load) => Self::Load,
            _ => Self::Unknown,
        });
        joined.unwrap_or(Self::Unknown)
    }

    /// One backlog among its series makes the result depend on the pods.
    fn of_query(query: &str) -> Self {
        // A series and the function that makes a rate of it become one name.
        let text = without_labels(query)
            .replace("rate(", "rate_")
            .replace("increase(", "increase_");
        let names = text.split(|letter: char| !letter.is_alphanumeric() && !"_:.".contains(letter));
        let kinds: Vec<_> = names.map(Self::of_name).collect();

        // An average or a quotient may already be divided by the pods.
        let is_total = !text.contains("avg") && !text.contains('/') && !queries_time(query);

        if kinds.contains(&Self::Backlog) {
            Self::Backlog
        } else if kinds.contains(&Self::Load) && is_total {
            Self::Load
        } else {
            Self::Unknown
        }
    }

    fn of_name(name: &str) -> Self {
        // A recording rule ends with its window, as in `rate5m`.
        let words = words(&name.replace(|letter: char| letter.is_ascii_digit(), " "));
        let has = |list| has_any(&words, list);
        let is_rate = has(RATES) || has("per") && has("s sec second min minute");

        if has(WAITING) && (!is_rate || has("backlog depth lag length size")) {
            Self::Backlog
        } else if has(DONE) || names_time(name) {
            Self::Unknown
        } else if is_rate || has(TRAFFIC) && !has(LEVELS) {
            Self::Load
        } else if has(BROKERS) {
            Self::Backlog
        } else {
            Self::Unknown
        }
    }
}

/// `None` for a resource.
fn custom_name(metric: &Value) -> Option<&str> {
    ["external", "pods", "object"]
        .iter()
        .find_map(|source| metric[source]["metric"]["name"].as_str())
}

/// The index of the trigger and the rest of a name such as `s0-prometheus`.
fn split_keda_name(name: &str) -> Option<(usize, &str)> {
    let (index, rest) = name.strip_prefix('s')?.split_once('-')?;
    Some((index.parse().ok()?, rest))
}

/// The query without its selectors, without lists such as `by (queue)`, and without spaces around an opening parenthesis.
fn without_labels(query: &str) -> String {
    let text: String = query.split(['{', '}']).step_by(2).collect();
    let mut parts = Vec::new();
    let mut is_list = false;

    for part in text.split('(').map(str::trim) {
        let after_list = part.split_once(')').filter(|_| is_list);
        parts.push(after_list.map_or(part, |(_, rest)| rest));

        let last_word = part.rsplit(|letter: char| !letter.is_alphanumeric()).next();
        is_list = matches!(last_word, Some("by" | "without" | "on" | "ignoring"));
    }
    parts.join("(")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::MetricKind::{Backlog, Load, Unknown};
    use super::*;

    fn kind(name: &str, manifest: &Value) -> MetricKind {
        MetricKind::of(&json!({"external": {"metric": {"name": name}}}), manifest)
    }

    #[test]
    fn a_name_alone_can_show_the_kind() {
        for (name, expected) in [
            ("http_requests_per_second", Load),
            ("queue_messages_per_second", Load),
            ("job:messages:rate5m", Load),
            ("redis_connected_clients", Load),
            ("NumberOfMessagesSent", Load),
            ("ApproximateNumberOfMessagesVisible", Backlog),
            ("ApproximateAgeOfOldestMessage", Backlog),
            ("backlog_per_instance", Backlog),
            ("rate_limiter_queue_length", Backlog),
            ("queue_wait_sec", Backlog),
            ("vllm:num_requests_waiting", Backlog),
            ("s1-kafka-exchange-rate", Backlog),
            ("s0-prometheus", Unknown),
            ("request_latency", Unknown),
            ("orders", Unknown),
        ] {
            assert_eq!(kind(name, &Value::Null), expected, "{name}");
        }
    }

    #[test]
    fn a_query_is_a_backlog_if_one_of_its_series_is() {
        for (query, expected) in [
            ("sum(sidekiq_backlog)", Backlog),
            ("sum(rate(jobs[1m])) + max(queue_size)", Backlog),
            ("SELECT count(*) FROM jobs WHERE state = 'pending'", Backlog),
            ("sum by (queue) (rate( enqueued_total{a='lag'}[1m]))", Load),
            ("sum:kafka.messages_in{*}.as_rate()", Load),
            ("avg(rate(hits[1m]))", Unknown),
            ("sum(rate(jobs_processed_total[1m]))", Unknown),
            ("histogram_quantile(0.9, rate(latency_bucket[1m]))", Unknown),
            ("sum(jobs{queue='mail'})", Unknown),
        ] {
            let manifest = json!({"spec": {"triggers": [{}, {"metadata": {"query": query}}]}});
            assert_eq!(kind("s1-prometheus", &manifest), expected, "{query}");
        }
    }

    #[test]
    fn a_trigger_decides_by_its_mode_or_its_name_also_in_a_formula() {
        let rate = json!({"type": "rabbitmq", "metadata": {"mode": "MessageRate"}});
        let named = json!({"type": "prometheus", "name": "mail_backlog"});
        let manifest = json!({"spec": {"triggers": [rate, named]}});

        let kinds = ["s0-rabbitmq-mail", "s1-prometheus", "composite-metric"]
            .map(|name| kind(name, &manifest));
        assert_eq!(kinds, [Load, Backlog, Backlog]);
    }

    #[test]
    fn the_first_fitting_entry_of_the_annotation_overrides_the_name() {
        let manifest = json!({"metadata": {"annotations": {METRIC_KIND: "lag=load, backlog"}}});
        assert_eq!(
            ["lag", "rps"].map(|name| kind(name, &manifest)),
            [Load, Backlog]
        );

        let cpu = json!({"resource": {"name": "cpu"}});
        assert_eq!(MetricKind::of(&cpu, &manifest), Load);
    }
}
