//! What a metric measures, as far as its name or its query says. `explain`, `lint` and the simulator all ask here.

pub mod age;
pub mod jobs;
pub mod kind;
mod queue_scalers;

use serde_json::Value;

/// Words in the name of a time.
const TIMES: &str = "latency duration age responsetime p50 p75 p90 p95 p99";

/// The last words of such names that are sums after all.
const SUMS: &str = "count sum total bucket";

/// Words in the names of other metrics that may fall if there are more pods.
const LEVELS: &str = "seconds ms milliseconds minutes time percent percentage ratio utilization \
    usage saturation average avg perpod";

/// Words in the name of a metric that counts something for all pods together.
const TOTALS: &str = "queue queued depth backlog length messages message msgs pending waiting \
    undelivered unacked visible jobs tasks items requests rps qps connections sessions users \
    clients events total lag";

/// Whether a metric of this name is a time, such as a latency.
pub fn names_time(name: &str) -> bool {
    let words = words(name);
    let last = &words[words.len() - 1..];

    has_any(&words, TIMES) && !has_any(last, SUMS)
}

/// Whether a metric of this name is a total that more pods don't lower.
pub fn names_total(name: &str) -> bool {
    let words = words(name);

    has_any(&words, TOTALS) && !has_any(&words, TIMES) && !has_any(&words, LEVELS)
}

/// The paths of the metrics of an HPA, or the triggers of a ScaledObject, whose value is a time that is divided by the replicas.
pub fn divided_times(manifest: &Value) -> Vec<String> {
    let spec = &manifest["spec"];

    // A formula has its own target.
    if spec["advanced"]["scalingModifiers"]["formula"].is_string() {
        return Vec::new();
    }

    let paths = |list: &'static str, divides_time: fn(&Value) -> bool| {
        let entries = spec[list].as_array().into_iter().flatten().enumerate();
        entries
            .filter(move |(_, entry)| divides_time(entry))
            .map(move |(index, _)| format!("spec.{list}[{index}]"))
    };
    paths("metrics", metric_divides_time)
        .chain(paths("triggers", trigger_divides_time))
        .collect()
}

fn metric_divides_time(metric: &Value) -> bool {
    [&metric["external"], &metric["object"]]
        .iter()
        .any(|source| {
            let name = source["metric"]["name"].as_str();
            !source["target"]["averageValue"].is_null() && name.is_some_and(names_time)
        })
}

fn trigger_divides_time(trigger: &Value) -> bool {
    let metadata = &trigger["metadata"];
    let is_time = match metadata["query"].as_str() {
        Some(query) => trigger["type"] == "prometheus" && queries_time(query),
        None => metadata["metricName"].as_str().is_some_and(names_time),
    };

    is_time && trigger["metricType"] != "Value"
}

/// Whether a PromQL query returns a time. One that also compares, counts or reads a total may return anything.
fn queries_time(query: &str) -> bool {
    let without_labels = without_selectors(query);
    let names: Vec<_> = without_labels
        .split(|letter: char| !letter.is_alphanumeric() && !"_:".contains(letter))
        .collect();

    let is_time = |name: &&str| match name.rsplit_once('_') {
        Some((series, "bucket")) => names.contains(&"histogram_quantile") && names_time(series),
        Some((series, "sum")) => names.contains(&&*format!("{series}_count")) && names_time(series),
        _ => names_time(name),
    };
    let is_amount =
        |name: &&str| *name == "count" || name.contains("replicas") || names_total(name);

    names.iter().any(is_time)
        && !names.iter().any(is_amount)
        && !without_labels.contains(['<', '>'])
}

/// A query without what is between braces. A name there stays, with underscores in place of the signs that it had to be quoted for.
fn without_selectors(query: &str) -> String {
    let plain = |name: &str| name.replace(|letter: char| !letter.is_alphanumeric(), "_");
    let parts = query.split(['{', '}']).enumerate();

    parts
        .map(|(at, part)| match at % 2 {
            0 => part.to_owned(),
            _ => name_among(part).map_or_default(plain),
        })
        .collect()
}

/// The name of the series among the matchers of a selector: `"a.b"`, `__name__="a.b"` or `"__name__"="a.b"`.
pub(crate) fn name_among(matchers: &str) -> Option<&str> {
    const QUOTES: [char; 2] = ['"', '\''];

    matchers.split(',').find_map(|matcher| {
        let name = match matcher.split_once('=') {
            Some((label, name)) if label.trim().trim_matches(QUOTES) == "__name__" => name,
            Some(_) => return None,
            None => matcher,
        };
        name.trim().strip_prefix(QUOTES)?.strip_suffix(QUOTES)
    })
}

fn has_any(words: &[String], list: &str) -> bool {
    list.split(' ')
        .any(|known| words.iter().any(|word| word == known))
}

/// The words of a name such as `ApproximateNumberOfMessages` or `http_requests`; at least one.
fn words(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut was_lower = false;

    for letter in name.chars() {
        if !letter.is_alphanumeric() || letter.is_uppercase() && was_lower {
            spaced.push(' ');
        }
        if letter.is_alphanumeric() {
            spaced.extend(letter.to_lowercase());
        }
        was_lower = letter.is_lowercase();
    }

    let joined = spaced
        .replace("response time", "responsetime")
        .replace("per pod", "perpod");
    joined.split(' ').map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_a_time_or_a_total_or_neither() {
        for (name, is_time, is_total) in [
            ("TargetResponseTime", true, false),
            ("queue_latency_p75", true, false),
            ("ApproximateNumberOfMessages", false, true),
            ("request_duration_seconds_count", false, false),
            ("requests_per_pod", false, false),
            ("", false, false),
        ] {
            assert_eq!(
                [names_time(name), names_total(name)],
                [is_time, is_total],
                "{name}"
            );
        }
    }

    #[test]
    fn only_a_quantile_or_a_mean_of_a_histogram_is_a_time() {
        for (query, is_time) in [
            ("histogram_quantile(0.9, rate(duration_bucket[1m]))", true),
            ("rate(duration_sum[1m]) / rate(duration_count[1m])", true),
            ("max(job:latency:p99{queue='a'})", true),
            ("sum(rate(duration_count[1m]))", false),
            ("sum(rate(duration_sum[1m]))", false),
            ("sum(rate(duration_bucket{le='1'}[1m]))", false),
            ("sum(up{job='latency'})", false),
            ("latency * kube_deployment_status_replicas", false),
            ("sum(latency > bool 1)", false),
        ] {
            assert_eq!(queries_time(query), is_time, "{query}");
        }
    }
}
