//! Are the MetricSources read, and do their pods answer?

use flyball_api::autoscaling::v2::MetricSpec;
use flyball_series::source::{KIND, MetricSource, serving};
use serde::Deserialize as _;
use serde_json::{Value, json};

use super::apis::Api;
use super::{Finding, step};
use crate::change::Next;
use crate::sentences::sources::{NOT_READ, state};
use crate::statement::Id;
use crate::words::count;

const ID: &str = Id::MetricSources.as_str();
/// How many sources with problems are named.
const NAMED_MAX: usize = 10;

/// The MetricSources of a cluster.
#[derive(Debug, Default)]
pub struct Sources(Vec<MetricSource>);

impl Sources {
    /// Those among these objects.
    pub fn among(objects: &[Value]) -> Self {
        let found = objects.iter().filter(|object| object["kind"] == KIND);
        Self(found.flat_map(MetricSource::deserialize).collect())
    }

    /// Whether an autoscaler has a metric of this API that no source has.
    pub fn leave_to(&self, api: Api, autoscaler: &Value) -> bool {
        let namespace = autoscaler["metadata"]["namespace"].as_str();
        let is_left = |metric: &&Value| {
            let spec = MetricSpec::deserialize(*metric).unwrap_or_default();
            serving(&self.0, namespace.unwrap_or_default(), &spec, None).is_none()
        };
        let metrics = autoscaler["spec"]["metrics"].as_array();
        match metrics.filter(|metrics| !metrics.is_empty()) {
            None => api.is_read_by(autoscaler),
            Some(metrics) => (metrics.iter().filter(is_left))
                .any(|metric| api.is_read_by(&json!({"spec": {"metrics": [metric]}}))),
        }
    }

    /// One finding for each source with problems, and one for all others.
    pub fn findings(&self) -> Vec<Finding> {
        let (unread, read): (Vec<_>, Vec<_>) =
            (self.0.iter()).partition(|source| source.status.observed_generation == 0);
        let (fine, failing): (Vec<&MetricSource>, Vec<_>) =
            (read.into_iter()).partition(|source| source.status.problems.is_empty());

        let mut findings: Vec<_> = failing
            .iter()
            .take(NAMED_MAX)
            .map(|one| problem(one))
            .collect();
        let sources = |number: usize| count(number as i64, KIND);
        if failing.len() > NAMED_MAX {
            let text = format!(
                "Of {} with problems, {NAMED_MAX} are named here.",
                sources(failing.len())
            );
            let next = Next::new(Id::MetricSources, "This lists all:").run(&[
                "kubectl",
                "get",
                "metricsources",
                "-A",
            ]);
            findings.push(Finding::problem(ID, text, step(&next)));
        }

        if !unread.is_empty() {
            let text = format!("No controller has reported on {}.", sources(unread.len()));
            findings.push(Finding::problem(ID, text, NOT_READ));
        }

        if !fine.is_empty() {
            let pods: usize = fine
                .iter()
                .filter_map(|source| source.status.answered)
                .sum();
            let text = format!(
                "{} reported no problem; {} answered. That status stays if Flyball stops.",
                sources(fine.len()),
                count(pods as i64, "pod")
            );
            findings.push(Finding::fine(ID, text));
        }

        findings
    }
}

fn problem(source: &MetricSource) -> Finding {
    let namespace = &source.metadata.namespace;
    let name = &source.metadata.name;
    let text = format!(
        "In {namespace}, values are missing or unreliable in {}.",
        state(source, None)
    );
    let next = Next::new(
        Id::MetricSources,
        "This shows what is read, and why it fails:",
    );
    let next = next.run(&[
        "kubectl",
        "-n",
        namespace,
        "describe",
        &format!("metricsource/{name}"),
    ]);
    Finding::problem(ID, text, step(&next))
}
