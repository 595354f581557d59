//! The status of each MetricSource, from its findings. It is only written when it has changed.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use flyball_api::time::{Time, UnixMs};
use flyball_client::api_client::{ApiClient, Call};
use flyball_client::api_error::Asked;
use flyball_client::path;
use flyball_series::source::{Condition, GROUP, PLURAL, Problem, Status, VERSION};
use http::Method;
use serde_json::json;

use super::catalog::Entry;
use super::findings::Findings;
use super::trouble::Trouble;
use super::{Shared, lock};

/// The reason of a problem that ends by itself.
pub(super) const STARTING: &str = "Starting";
/// The time for which a source may be starting before its status says so. The default window fits into it.
const START_MS: i64 = 16_000;
/// The time in which the first step of a counter is usually seen.
const FIRST_STEP_S: i64 = 60;
const CHECK_EVERY: Duration = Duration::from_secs(1);
/// **Bound:** one write for each source in this time.
const WRITE_EVERY_MS: i64 = 10_000;
const WRITE_LIMIT: Duration = Duration::from_secs(5);
/// **Bound:** characters of a message.
const MESSAGE_MAX: usize = 500;

/// Never returns.
pub(super) async fn write_all(shared: &Shared, client: ApiClient) {
    let client = client.with_time_limit(WRITE_LIMIT);
    loop {
        shared.clock.sleep(CHECK_EVERY).await;
        let entries: Vec<_> = lock(&shared.catalog).all().map(Arc::downgrade).collect();
        for entry in entries.iter().filter_map(std::sync::Weak::upgrade) {
            let now_ms = shared.clock.now_ms();
            if now_ms < *lock(&entry.check_ms) || !entry.pacer.is_past(1, now_ms) {
                continue;
            }
            let status = status(&entry, now_ms);
            if is_settled(&entry, &status, now_ms) && status != *lock(&entry.written) {
                write(&client, &entry, &status).await;
                *lock(&entry.check_ms) = shared.clock.now_ms() + WRITE_EVERY_MS;
            }
        }
    }
}

/// A status that only says `Starting` would delay the next one, and make a source unready whenever the controller starts.
fn is_settled(entry: &Entry, status: &Status, now_ms: UnixMs) -> bool {
    let problems = &status.problems;
    let is_starting =
        !problems.is_empty() && problems.iter().all(|problem| problem.reason == STARTING);
    (!is_starting || now_ms >= entry.started_ms + START_MS) && !lags_behind(entry, status, now_ms)
}

pub(super) fn is_ready(status: &Status) -> bool {
    status.conditions.iter().any(|one| one.status == "True")
}

/// Whether another replica has the values that this one still waits for. The two would overwrite each other's status.
fn lags_behind(entry: &Entry, status: &Status, now_ms: UnixMs) -> bool {
    let metrics = entry.source.spec.metrics.iter();
    let windows = metrics.filter_map(|metric| entry.source.window_seconds(metric));
    let wait_ms = windows.map(i64::from).fold(FIRST_STEP_S, i64::max) * 1000;
    let is_waiting = now_ms < entry.started_ms + START_MS + wait_ms
        && status.problems.iter().any(|one| one.reason == STARTING);
    let written = lock(&entry.written);
    let was_ready = written.observed_generation == status.observed_generation && is_ready(&written);
    is_waiting && was_ready && !is_ready(status)
}

async fn write(client: &ApiClient, entry: &Entry, status: &Status) {
    let namespace = &entry.source.metadata.namespace;
    let name = &entry.source.metadata.name;
    let all = path::collection(GROUP, VERSION, namespace, PLURAL);
    let call = Call {
        method: Method::PATCH,
        path: &format!("{all}/{}/status", path::segment(name)),
        asked: Asked {
            resource: PLURAL,
            name,
        },
        body: Some((
            "application/merge-patch+json",
            json!({"status": status}).to_string().into_bytes(),
        )),
    };
    if let Err(error) = client.call(call).await {
        tracing::warn!(namespace, name, %error, "cannot write the status of a MetricSource, will try again");
    }
}

/// By metric and reason; those of all metrics come first.
#[derive(Default)]
struct Problems<'a>(BTreeMap<(Option<&'a str>, &'static str), Problem>);

impl<'a> Problems<'a> {
    fn add(&mut self, trouble: &Trouble, metric: Option<&'a str>, pod: Option<&str>) {
        let problem = self.0.entry((metric, trouble.reason())).or_insert_with(|| {
            let mut problem = Problem::default();
            trouble.reason().clone_into(&mut problem.reason);
            problem.metric = metric.map(str::to_owned);
            let message =
                pod.map_or_else(|| trouble.to_string(), |pod| format!("{pod}: {trouble}"));
            problem.message = message.chars().take(MESSAGE_MAX).collect();
            problem
        });
        problem.pods = pod.map(|_| problem.pods.unwrap_or_default() + 1);
    }
}

pub(super) fn status(entry: &Entry, now_ms: UnixMs) -> Status {
    let source = &entry.source;
    let findings = lock(&entry.findings);
    let mut status = Status::default();
    let mut problems = Problems::default();
    let mut lacking = Vec::new();

    match &*findings {
        Findings::Nothing(trouble) => problems.add(trouble, None, None),
        Findings::Pods(pods) => {
            let failed = || {
                pods.scrapes()
                    .filter_map(|(name, trouble)| Some((name, trouble?)))
            };
            let count = pods.scrapes().len();
            status.pods = Some(count);
            status.answered = Some(count - failed().count());
            failed().for_each(|(name, trouble)| problems.add(trouble, None, Some(name)));
            if count == 0 {
                problems.add(&Trouble::NoPods, None, None);
            }
        }
        Findings::Queries(_) => {}
    }

    for (index, metric) in source.spec.metrics.iter().enumerate() {
        let name = metric.name.as_str();
        let mut report =
            |trouble: &Trouble, pod: Option<&str>| problems.add(trouble, Some(name), pod);
        let has_value = if let Some(trouble) = entry.invalid.get(&index) {
            report(trouble, None);
            false
        } else {
            findings.check(entry.reading(index, now_ms), &mut report)
        };
        lacking.extend((!has_value).then_some(name));
    }

    status.observed_generation = source.metadata.generation;
    status.problems = problems.0.into_values().collect();
    status.conditions = vec![ready(
        &lacking,
        &status.problems,
        &lock(&entry.written),
        now_ms,
    )];

    add_warnings(entry, &mut status);
    status
}

/// Adds what never explains a missing value, and so must not become the reason of the condition.
fn add_warnings(entry: &Entry, status: &mut Status) {
    let spec = &entry.source.spec;
    let mut warnings = Problems::default();

    for (index, other) in &*lock(&entry.overlaps) {
        warnings.add(
            &Trouble::Overlap(other.clone()),
            Some(&spec.metrics[*index].name),
            None,
        );
    }
    if entry.is_unconfined {
        status.conditions[0]
            .message
            .push_str("; the queries are not confined to this namespace");
        if spec.confined.is_none() {
            warnings.add(&Trouble::Unconfined, None, None);
        }
    }

    status.problems.extend(warnings.0.into_values());
}

/// `lacking` are the metrics without any value.
fn ready(lacking: &[&str], problems: &[Problem], before: &Status, now_ms: UnixMs) -> Condition {
    let explains = |problem: &&Problem| {
        problem
            .metric
            .as_deref()
            .is_none_or(|metric| lacking.contains(&metric))
    };
    let (status, reason, message) = match problems.iter().find(explains) {
        Some(problem) if !lacking.is_empty() => (
            "False",
            &*problem.reason,
            format!("no value for {}: {}", lacking.join(", "), problem.message),
        ),
        _ => ("True", "HasValues", "each metric has a value".to_owned()),
    };

    let unchanged = before.conditions.iter().find(|old| old.status == status);
    let mut condition = Condition::default();
    "Ready".clone_into(&mut condition.r#type);
    status.clone_into(&mut condition.status);
    reason.clone_into(&mut condition.reason);
    condition.message = message;
    let since = unchanged.and_then(|old| old.last_transition_time);
    condition.last_transition_time = since.or_else(|| Some(Time::from_millis(now_ms)));
    condition
}
