//! What the name of a series says: what is measured, and of which pod or node. A name is the heading
//! of a column, or a metric with its labels, as in `cpu{pod="web-0"}`.
//!
//! It looks at no values.

/// Labels that name the metric in a table with one row for each sample.
const METRICS: &str =
    "metric metric_name metricname __name__ _field series variable measurement counter";
/// Other labels that say what is measured.
const DETAILS: &str = "name resource unit units type stat statistic";
/// Labels whose numbers don't count pods or nodes.
const EXACT: &str = "quantile percentile le run experiment trial iteration scenario test";
/// Labels that name a pod.
const PODS: &str = "pod pod_name podname kubernetes_pod_name k8s_pod_name exported_pod";
/// Other labels that name where a sample was taken.
const PLACES: &str = "container container_name instance node nodename host hostname";
/// Labels that split one load into parts.
const PARTS: &str = "id uid image image_name container_id cpu zone code status status_code \
    response_code method verb path handler route uri url endpoint outcome exception partition";

const CPU: &str =
    "cpu cpus vcpu vcpus core cores mcpu millicores mcores millicpu nanocores nanocore";
pub(super) const PERCENT: &str = "percent percentage pct perc utilization utilisation util";
const MEMORY: &str = "memory mem ram rss";
const SETTINGS: &str = "limit limits quota throttled throttling throttle capacity allocatable \
    allocated target threshold reserved requested idle free available recommendation";
/// Words for the processors that a machine has.
const PROCESSORS: &str =
    "num-cpu num-cpus num-cores number-of-cpus number-of-cores cpu-count core-count";
/// Words for what else is measured of a processor.
const NO_USAGE: &str = "cpu-queue queue-cpu run-queue steal iowait pressure temperature frequency mhz ghz credit credits";
const REQUESTS: &str = "request requests req reqs rps qps tps rpm throughput hits";
const OTHERS: &str = "latency duration elapsed error errors failure failures failed user users \
    vus threads replica replicas pods pod-count restarts network disk response";

/// Words for the CPU or memory that nothing uses.
const UNUSED: &str = "idle free available avail unused";

/// What a series measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Topic {
    Cpu,
    Memory,
    Requests,
    /// Something that is none of these, such as a limit or a latency.
    Other,
    /// The name does not say.
    Unknown,
}

/// The name of a series.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Name {
    /// The name without labels.
    pub(super) metric: String,
    /// Keys are in lower case.
    pub(super) labels: Vec<(String, String)>,
    /// The heading as it was written, if it is a query. People would not recognize it with the labels at its end.
    pub(super) query: Option<String>,
}

/// The words of a text in lower case, with a space before and after each. `/` is the word `per`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Words(String);

impl Words {
    pub(super) fn of(text: &str) -> Self {
        let mut spaced = String::new();
        let mut before = ' ';
        let text = text.replace("CPU", " cpu ").replace("iB", "ib");
        for letter in text.replace("kB", "kb").chars() {
            match letter {
                '/' => spaced.push_str(" per "),
                '%' => spaced.push_str(" percent "),
                _ if !letter.is_alphanumeric() => spaced.push(' '),
                _ if before.is_lowercase() && letter.is_uppercase() => spaced.extend([' ', letter]),
                _ => spaced.push(letter),
            }
            before = letter;
        }
        let words: Vec<&str> = spaced.split_whitespace().collect();
        Self(format!(" {} ", words.join(" ").to_lowercase()))
    }

    /// Whether it has one of these. They are separated by spaces; `per-min` is two words in a row.
    pub(super) fn has(&self, any: &str) -> bool {
        let mut any = any.split_whitespace();
        any.any(|word| self.0.contains(&format!(" {} ", word.replace('-', " "))))
    }

    pub(super) fn each(&self) -> impl Iterator<Item = &str> {
        self.0.split_whitespace()
    }

    /// Whether it has the words of `other` in a row.
    pub(super) fn includes(&self, other: &Self) -> bool {
        self.0.contains(&other.0)
    }

    pub(super) fn topic(&self) -> Topic {
        let resource = [(CPU, Topic::Cpu), (MEMORY, Topic::Memory)];
        match resource.into_iter().find(|(words, _)| self.has(words)) {
            _ if self.has(SETTINGS) || self.has(PROCESSORS) => Topic::Other,
            Some(_) if self.has(NO_USAGE) => Topic::Other,
            Some(_) if self.has("request requests req") && !self.has("of-request of-requests") => {
                Topic::Other
            }
            Some((_, topic)) => topic,
            None if self.has(OTHERS) => Topic::Other,
            None if self.has(REQUESTS) => Topic::Requests,
            None => Topic::Unknown,
        }
    }
}

/// Whether the word is in a list that is separated by spaces.
pub(super) fn is_in(list: &str, word: &str) -> bool {
    list.split_whitespace().any(|one| one == word)
}

/// The heading of a column as the key of a label.
pub(super) fn key(heading: &str) -> String {
    heading.trim().to_lowercase().replace([' ', '.', '-'], "_")
}

/// Whether a label names the metric.
pub(super) fn is_metric(key: &str) -> bool {
    is_in(METRICS, key)
}

/// Whether a label names a pod.
pub(super) fn is_pod(key: &str) -> bool {
    is_in(PODS, key)
}

/// Whether a label says what is measured, or where.
pub(super) fn describes(key: &str) -> bool {
    let lists = [METRICS, PODS, PLACES, "resource unit units"];
    lists.iter().any(|list| is_in(list, key))
}

/// Whether the series with different values of this label are parts of one load.
pub(super) fn is_part(key: &str) -> bool {
    is_in(PARTS, key) || is_in(PLACES, key)
}

/// Whether a column with this key has labels, even if they are numbers.
pub(super) fn is_identifier(key: &str) -> bool {
    key != "cpu" && is_part(key) || key.ends_with("_id") || is_in(EXACT, key)
}

impl Name {
    /// Reads `name`, `name{a="b", c="d"}` or `name{a:b,c:d}`, or `name.a_name:b.c:d` of Google Cloud.
    pub(super) fn read(text: &str) -> Self {
        if text.contains("_name:") && !text.contains('{') {
            let mut name = Self::plain(text.split('.').next().unwrap_or_default());
            for (label, value) in text.split('.').filter_map(|part| part.split_once(':')) {
                name.add(key(label), value);
            }
            return name;
        }
        let parts = text.split_once('{');
        let parts = parts.and_then(|(start, rest)| Some((start, rest.rsplit_once('}')?)));
        let Some((start, (inside, end))) = parts else {
            return Self::plain(text);
        };
        let mut name = Self::plain(format!("{start}{end}").trim());
        let mut is_quoted = false;
        let labels = inside.split(|letter| {
            is_quoted ^= letter == '"';
            letter == ',' && !is_quoted
        });
        for (label, value) in labels.filter_map(|label| label.split_once(['=', ':'])) {
            name.add(key(label.trim_matches([' ', '"'])), value);
        }
        name
    }

    /// Reads a heading, which can also be a query such as `sum(rate(name{a="b"}[2m]))`.
    pub(super) fn of_heading(text: &str) -> Self {
        let start = text.split_once('{').map_or("", |(start, _)| start);
        let is_query = start.matches('(').count() > start.matches(')').count();
        Self {
            query: is_query.then(|| text.to_owned()),
            ..Self::read(text)
        }
    }

    /// A name without labels.
    pub(super) fn plain(metric: &str) -> Self {
        Self {
            metric: metric.to_owned(),
            ..Self::default()
        }
    }

    pub(super) fn add(&mut self, key: String, value: &str) {
        let value = value.trim_matches([' ', '"']);
        if key == "__name__" && self.metric.is_empty() {
            value.clone_into(&mut self.metric);
        } else if !value.is_empty() {
            self.labels.push((key, value.to_owned()));
        }
    }

    /// The value of the first of these labels.
    pub(super) fn label(&self, keys: &str) -> Option<&str> {
        let found = self.labels.iter().find(|(key, _)| is_in(keys, key));
        found.map(|(_, value)| value.as_str())
    }

    pub(super) fn pod(&self) -> Option<&str> {
        self.label(PODS)
    }

    /// The name without what differs between the parts of one load: `cpu{pod=web-*}` for
    /// `cpu{node="a", pod="web-0"}`. Only series with the same meaning may be added up.
    pub(super) fn meaning(&self) -> Self {
        // The container runtime gives each container a name of its own, and Prometheus adds the labels of the node.
        let is_of_pod = |key: &str| key == "name" || key.contains("kubernetes_io_");
        let is_of_part = |key: &str| is_part(key) || is_of_pod(key) && self.pod().is_some();
        let kept = self.labels.iter().filter(|(key, _)| !is_of_part(key));
        let labels = kept.map(|(key, value)| {
            let is_exact = is_in(EXACT, key);
            let value = if is_exact { value.clone() } else { stem(value) };
            (key.clone(), value)
        });
        Self {
            metric: stem(&self.metric),
            labels: labels.collect(),
            query: self.query.clone(),
        }
    }

    /// The words that say what is measured. The name of a pod, such as `cpu-test-0`, has none.
    pub(super) fn words(&self) -> Words {
        let is_detail = |key: &str| is_metric(key) || is_in(DETAILS, key);
        let details = self.labels.iter().filter(|(key, _)| is_detail(key));
        let texts = details.map(|(_, value)| value).chain([&self.metric]);
        let parts = texts.flat_map(|text| text.split(' '));
        let parts: Vec<&str> = parts.filter(|part| !stem(part).ends_with("-*")).collect();
        Words::of(&parts.join(" "))
    }

    /// Whether it is what is left of a resource, such as idle time. The name of the `workload` may have such a word by chance.
    pub(super) fn is_unused(&self, workload: &str) -> bool {
        let words = self.words();
        let mode = Words::of(self.label("mode state").unwrap_or_default());

        // `100 - idle` and `total - free` are usage.
        let is_whole = |before: &str| {
            let last = before.trim_end().rsplit([' ', '(', '*']).next();
            last.is_some_and(|it| is_in("1 100", it) || it.to_lowercase().contains("memtotal"))
        };
        let mut minuses = self.metric.match_indices('-');
        let is_inverted = minuses.any(|(at, _)| is_whole(&self.metric[..at]))
            || words.has("non not without excluding");

        (words.has(UNUSED) || mode.has(UNUSED)) && !is_inverted && !Words::of(workload).has(UNUSED)
    }

    /// The name without labels, and the value of each label.
    pub(super) fn texts(&self) -> impl Iterator<Item = &str> {
        let values = self.labels.iter().map(|(_, value)| value.as_str());
        [self.metric.as_str()].into_iter().chain(values)
    }
}

impl std::fmt::Display for Name {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.metric)?;
        if self.labels.is_empty() {
            return Ok(());
        }
        let labels = self.labels.iter();
        let labels: Vec<String> = labels.map(|(key, one)| format!("{key}={one}")).collect();
        write!(f, "{{{}}}", labels.join(","))
    }
}

/// The text with `*` for the generated parts of names of pods and nodes, and for addresses.
fn stem(text: &str) -> String {
    let is_address = text.matches('.').count() == 3
        && text.chars().all(|c| c.is_ascii_digit() || ".:".contains(c));
    if is_address {
        return "*".to_owned();
    }

    let mut stem = String::new();
    for part in text.split_inclusive(|c: char| !c.is_alphanumeric()) {
        let word = part.trim_end_matches(|c: char| !c.is_alphanumeric());
        let letters = word.trim_end_matches(|c: char| c.is_ascii_digit());
        let is_instance = |text: &str| {
            let nouns = "pod node replica instance worker server host container vm";
            is_in(nouns, &text.trim_end_matches([' ', '_']).to_lowercase())
        };
        let is_number = letters.is_empty() && !word.is_empty();

        if stem.ends_with('-') && is_generated(word) || is_number && is_instance(&stem) {
            // The hash and the suffix of a pod are one `*`.
            if stem.ends_with("*-") {
                stem.pop();
            } else {
                stem.push('*');
            }
        } else if letters != word && is_instance(letters) {
            stem.extend([letters, "*"]);
        } else {
            stem.push_str(word);
        }
        stem.push_str(&part[word.len()..]);
    }
    stem
}

/// Whether a word after a dash is an ordinal, a single letter, a hash, or the suffix of a pod. The
/// suffixes of Kubernetes have no vowels.
fn is_generated(word: &str) -> bool {
    let is_suffix = word
        .bytes()
        .all(|c| b"bcdfghjklmnpqrstvwxz2456789".contains(&c));
    let is_hash = word.contains(|c: char| c.is_ascii_digit());
    match word.len() {
        0 => false,
        1 => true,
        2..5 => word.bytes().all(|c| c.is_ascii_digit()),
        _ => is_suffix || is_hash,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_meaning_of_a_name_leaves_out_the_pod_or_node() {
        for (name, meaning) in [
            ("web-7d9f8b6c5d-x2x4z", "web-*"),
            ("web-0", "web-*"),
            ("web-b cpu", "web-* cpu"),
            ("web-api", "web-api"),
            ("Pod 12", "Pod *"),
            ("node3", "node*"),
            ("192.0.2.15:10250", "*"),
            ("p95", "p95"),
            ("95%", "95%"),
            ("load15", "load15"),
            ("Value #A", "Value #A"),
            ("cpu{node=\"a\", pod=\"web-0\"}", "cpu{pod=web-*}"),
            ("cpu{pod=web-0,kubernetes_io_arch=arm64}", "cpu{pod=web-*}"),
            ("{__name__=\"up\", job=\"a,b\"}", "up{job=a,b}"),
            (
                "cpu{pod_name:web-0,env:prod}",
                "cpu{pod_name=web-*,env=prod}",
            ),
            ("cpu.RATE.pod_name:web-0.zone:a", "cpu{pod_name=web-*}"),
            ("time{quantile=\"0.5\",code=\"200\"}", "time{quantile=0.5}"),
        ] {
            assert_eq!(Name::read(name).meaning().to_string(), meaning);
        }
    }

    #[test]
    fn idle_time_and_free_memory_are_no_usage_unless_they_are_subtracted() {
        for (name, is_unused) in [
            ("system.cpu.idle{service:api}", true),
            ("%idle", true),
            ("Idle - Waiting for something to happen", true),
            ("node_cpu_seconds_total{mode=\"idle\"}", true),
            ("node_memory_MemAvailable_bytes", true),
            ("node_cpu_seconds_total{mode!=\"idle\"}", false),
            ("100 - avg(rate(cpu{mode=\"idle\"}[5m])) * 100", false),
            ("(1-system.cpu.idle)", false),
            (
                "node_memory_MemTotal_bytes - node_memory_MemFree_bytes",
                false,
            ),
            ("non-idle CPU", false),
            ("idle-worker-0", false),
        ] {
            assert_eq!(Name::read(name).is_unused("web"), is_unused, "{name}");
        }
        assert!(!Name::read("free-tier cpu").is_unused("free-tier"));
    }

    #[test]
    fn the_words_of_a_name_show_what_is_measured() {
        for (name, topic) in [
            ("CPU usage", Topic::Cpu),
            ("CPUUtilization", Topic::Cpu),
            ("CPU requests", Topic::Other),
            ("Num Cpus", Topic::Other),
            ("quota - limits", Topic::Other),
            ("memoryUsage", Topic::Memory),
            ("Requests/s", Topic::Requests),
            ("http_req_duration", Topic::Other),
            ("cpu-test-0", Topic::Unknown),
            ("value{resource=\"memory\",job=\"cpu\"}", Topic::Memory),
        ] {
            assert_eq!(Name::read(name).words().topic(), topic, "{name}");
        }
    }
}
