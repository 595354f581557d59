//! Decides whether a metric is a load or a backlog, and which jobs a backlog counts. The user's annotation comes first, then KEDA's scaler, its query, and the names.

use serde_json::Value;

use super::age::MetricAge;
use super::jobs::{CountedJobs, QueueObstacle, names_unfinished_work};
use super::queue_scalers;
use super::{LEVELS, has_any, names_time, queries_time, without_selectors, words};

/// The annotation with `load`, `backlog`, or a list such as `rps=load,jobs=backlog`. The first entry that fits a metric applies.
/// The words of [`CountedJobs`] stand for a backlog, too.
pub const METRIC_KIND: &str = "flyball.dev/metric-kind";

/// How KEDA's scalers for queues begin, and their metrics after the number of the trigger.
const QUEUE_SCALERS: &str = "activemq artemis aws-sqs azure-blob azure-cosmosdb azure-eventhub \
    apache-kafka gcp-cloudtasks gcp-pubsub \
    azure-pipelines azure-queue azure-servicebus beanstalkd forgejo gcp-ct gcp-ps gcp-storage \
    github-runner ibmmq kafka liiklus nats-jetstream nsq openstack-swift pulsar rabbitmq redis \
    selenium-grid temporal";

/// The metric of a ScaledObject with a formula.
const COMPOSITE: &str = "composite-metric";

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

        Reading::of_metric(name, manifest).kind()
    }

    /// The jobs that a metric counts; `None` if it is no backlog, or if nothing shows that.
    pub fn counted_jobs(metric: &Value, manifest: &Value) -> Option<CountedJobs> {
        Reading::of_metric(custom_name(metric)?, manifest).counted_jobs()
    }

    /// The same for the trigger with this index in a ScaledObject.
    pub fn counted_by_trigger(index: usize, manifest: &Value) -> Option<CountedJobs> {
        Reading::of_trigger(index, manifest).counted_jobs()
    }

    /// The kind of the trigger with this index in a ScaledObject.
    pub fn of_trigger_in(index: usize, manifest: &Value) -> Self {
        Reading::of_trigger(index, manifest).kind()
    }

    /// Why a backlog can't be simulated as one queue of jobs. The annotation overrides a reason that is not certain.
    pub fn unlike_a_queue(metric: &Value, manifest: &Value) -> Option<QueueObstacle> {
        Reading::of_metric(custom_name(metric)?, manifest).unlike_a_queue()
    }

    /// How old the value of a metric is; `None` if no delay is known.
    pub fn age(metric: &Value, manifest: &Value) -> Option<MetricAge> {
        let sources = Reading::of_metric(custom_name(metric)?, manifest).sources();
        let known = sources
            .iter()
            .filter_map(|it| MetricAge::of(it.own_name(), it.trigger));

        MetricAge::annotated(manifest).or_else(|| known.max_by_key(|it| it.seconds()))
    }

    /// A plausible age for a metric without an [`Self::age`]; `None` if it is read from its source.
    pub fn guessed_age(metric: &Value, manifest: &Value) -> Option<MetricAge> {
        let sources = Reading::of_metric(custom_name(metric)?, manifest).sources();
        let guesses = sources
            .iter()
            .filter_map(|it| MetricAge::guess(it.own_name(), it.index.is_some()));

        let oldest = guesses.max_by_key(|it| it.seconds());
        oldest.filter(|_| Self::age(metric, manifest).is_none())
    }

    /// Whether a metric of the waiting jobs also counts the running ones once the queue is long.
    pub fn counts_all_when_long(metric: &Value, manifest: &Value) -> bool {
        let reading = custom_name(metric).map(|name| Reading::of_metric(name, manifest));
        reading.is_some_and(|it| queue_scalers::counts_all_when_long(it.trigger))
    }

    /// Whether the workers behind a metric usually take jobs before they have room for them.
    pub fn has_usual_prefetch(metric: &Value, manifest: &Value) -> bool {
        let reading = custom_name(metric).map(|name| Reading::of_metric(name, manifest));
        reading.is_some_and(|it| queue_scalers::has_usual_prefetch(it.own_name(), it.trigger))
    }

    /// The value of [`METRIC_KIND`] that gives the metrics of an HPA, and the triggers of its formula, their kinds without the
    /// `manifest`.
    pub fn annotation(hpa: &Value, manifest: &Value) -> Option<String> {
        let names = hpa["spec"]["metrics"].as_array()?.iter();
        let mut entries = Vec::new();

        for name in names.filter_map(custom_name) {
            let metric = Reading::of_metric(name, manifest);
            entries.push(format!("{name}={}", metric.word()));
            entries.extend(metric.parts().iter().filter_map(|trigger| {
                let name = trigger.trigger["name"].as_str()?;
                Some(format!("{name}={}", trigger.word()))
            }));
        }
        (!entries.is_empty()).then(|| entries.join(","))
    }

    /// Reads one entry of the annotation: the name of a metric, if it has one, the kind, and the jobs that it counts.
    pub(crate) fn parse_entry(entry: &str) -> Option<(Option<&str>, Self, Option<CountedJobs>)> {
        let (name, word) = match entry.rsplit_once('=') {
            Some((name, word)) => (Some(name.trim()), word),
            None => (None, entry),
        };
        let word = word.replace(' ', "").to_lowercase();

        let mut jobs = [CountedJobs::Waiting, CountedJobs::Running, CountedJobs::All].into_iter();
        if let Some(counted) = jobs.find(|jobs| jobs.word() == word) {
            return Some((name, Self::Backlog, Some(counted)));
        }

        let mut all = [Self::Load, Self::Backlog, Self::Unknown].into_iter();
        Some((name, all.find(|kind| kind.word() == word)?, None))
    }

    const fn word(self) -> &'static str {
        match self {
            Self::Load => "load",
            Self::Backlog => "backlog",
            Self::Unknown => "unknown",
        }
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
        } else if names_unfinished_work(&words) && !is_rate && !has(LEVELS) {
            Self::Backlog
        } else if is_rate || has(TRAFFIC) && !has(LEVELS) {
            Self::Load
        } else if has(BROKERS) {
            Self::Backlog
        } else {
            Self::Unknown
        }
    }
}

/// A metric or a trigger in its manifest.
struct Reading<'m> {
    /// The name of the metric. That of a trigger alone is its scaler.
    name: &'m str,
    /// The index of its trigger, if it has one.
    index: Option<usize>,
    /// Null if only the HPA is known.
    trigger: &'m Value,
    manifest: &'m Value,
}

impl<'m> Reading<'m> {
    fn of_metric(name: &'m str, manifest: &'m Value) -> Self {
        let index = split_keda_name(name).map(|(index, _)| index);

        Self {
            name,
            index,
            trigger: index.map_or(&Value::Null, |at| &manifest["spec"]["triggers"][at]),
            manifest,
        }
    }

    fn of_trigger(index: usize, manifest: &'m Value) -> Self {
        let trigger = &manifest["spec"]["triggers"][index];

        Self {
            name: trigger["type"].as_str().unwrap_or_default(),
            index: Some(index),
            trigger,
            manifest,
        }
    }

    /// Its name without the number of a trigger.
    fn own_name(&self) -> &'m str {
        split_keda_name(self.name).map_or(self.name, |(_, rest)| rest)
    }

    /// The triggers of its formula; none for any other metric.
    fn parts(&self) -> Vec<Self> {
        let triggers = self.manifest["spec"]["triggers"].as_array();
        let count = triggers.filter(|_| self.name == COMPOSITE);

        (0..count.map_or(0, Vec::len))
            .map(|index| Self::of_trigger(index, self.manifest))
            .filter(|trigger| !["cpu", "memory"].contains(&trigger.name))
            .collect()
    }

    /// The triggers of its formula, or else itself.
    fn sources(self) -> Vec<Self> {
        let parts = self.parts();
        if parts.is_empty() { vec![self] } else { parts }
    }

    fn annotated(&self) -> Option<(MetricKind, Option<CountedJobs>)> {
        let is_meant = |name: &str| {
            let index = split_keda_name(name).map(|(index, _)| index);
            name == self.name
                || self.trigger["name"] == name
                || index.is_some() && index == self.index
        };

        let text = self.manifest["metadata"]["annotations"][METRIC_KIND].as_str()?;
        let mut entries = text.split(',').filter_map(MetricKind::parse_entry);
        entries.find_map(|(name, kind, jobs)| name.is_none_or(is_meant).then_some((kind, jobs)))
    }

    fn kind(&self) -> MetricKind {
        use MetricKind::{Backlog, Load, Unknown};

        if let Some((kind, _)) = self.annotated() {
            return kind;
        }

        let of_parts = self.parts().into_iter().map(|part| part.kind());
        let joined = of_parts.reduce(|one, other| match (one, other) {
            (Backlog, _) | (_, Backlog) => Backlog,
            (Load, Load) => Load,
            _ => Unknown,
        });

        joined.unwrap_or_else(|| match self.index {
            Some(_) => MetricKind::of_trigger(self.own_name(), self.trigger),
            None => MetricKind::of_name(self.name),
        })
    }

    fn counted_jobs(&self) -> Option<CountedJobs> {
        if self.kind() != MetricKind::Backlog || self.unlike_a_queue().is_some() {
            return None;
        }
        if let Some((_, jobs @ Some(_))) = self.annotated() {
            return jobs;
        }

        let parts = self.parts();
        if !parts.is_empty() {
            let each = parts.iter().map(Self::counted_jobs);
            return each.reduce(|one, other| Some(one?.plus(other?)))?;
        }
        match self.index {
            Some(_) => CountedJobs::of_trigger(self.trigger),
            None => CountedJobs::of_name(self.name),
        }
    }

    fn unlike_a_queue(&self) -> Option<QueueObstacle> {
        let is_annotated = matches!(self.annotated(), Some((_, Some(_))));

        let of_parts = self.parts().iter().find_map(Self::unlike_a_queue);
        let obstacle = of_parts.or_else(|| QueueObstacle::of(self.name, self.trigger));
        obstacle.filter(|it| it.is_certain() || !is_annotated)
    }

    /// All that is known about it, as a word of the annotation.
    fn word(&self) -> &'static str {
        self.counted_jobs()
            .map_or_else(|| self.kind().word(), CountedJobs::word)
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
    let text = without_selectors(query);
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
            ("http_requests_in_flight", Backlog),
            ("http_server_active_requests", Backlog),
            ("ConcurrentRequests", Backlog),
            ("vllm:num_requests_running", Backlog),
            ("nginx_connections_active", Load),
            ("concurrent_users", Load),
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
    fn a_formula_counts_the_jobs_of_its_triggers_and_the_annotation_can_name_those() {
        let list = |name| json!({"type": "redis", "name": name, "metadata": {"listName": name}});
        let formula = json!({"external": {"metric": {"name": COMPOSITE}}});
        let hpa = json!({"spec": {"metrics": [formula]}});

        for (annotation, expected) in [
            ("", "composite-metric=waiting,a=waiting,b=waiting"),
            (
                "b=Running",
                "composite-metric=waiting+running,a=waiting,b=running",
            ),
            (
                "s0-redis-a=running",
                "composite-metric=waiting+running,a=running,b=waiting",
            ),
        ] {
            let manifest = json!({
                "metadata": {"annotations": {METRIC_KIND: annotation}},
                "spec": {"triggers": [list("a"), list("b")]},
            });
            assert_eq!(MetricKind::annotation(&hpa, &manifest).unwrap(), expected);
        }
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
