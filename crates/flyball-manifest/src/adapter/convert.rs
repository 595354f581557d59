//! Translates rules into MetricSources. Each different request of an autoscaler gets a source with the query that the adapter would send.

mod choice;
mod source_query;

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::InputError;
use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, MetricSpec};
use flyball_api::field::aggregate;
use flyball_api::target::group;
use flyball_series::source::request::{Request, Subject};
use flyball_series::source::{API_VERSION, KIND};
use serde::Deserialize as _;
use serde_json::{Value, json};

use super::AdapterConfig;
use super::kinds::ObjectKind;
use crate::source;
use choice::{ChosenRule, RuleChoice};
use source_query::SourceQuery;

/// The longest part of a metric's name in the name of its source.
const NAME_PART_MAX: usize = 40;

/// The result of [`AdapterConfig::translate`].
#[derive(Debug, Default)]
pub struct Translation {
    /// The manifests, by namespace and name.
    pub sources: BTreeMap<(String, String), Value>,
    /// For each metric without a source: its autoscaler, and why.
    pub failures: Vec<String>,
    /// What the sources need of the controller, and which rules were left out.
    pub notes: BTreeSet<String>,
}

/// A metric of an autoscaler that the adapter may serve.
struct WantedMetric<'a> {
    request: Request<'a>,
    /// That of the described objects; `None` for an external metric.
    kind: Option<ObjectKind>,
}

impl<'a> WantedMetric<'a> {
    fn of(spec: &'a MetricSpec, namespace: &'a str) -> Option<Self> {
        let request = Request::of(spec, namespace)?;
        let kind = match request.subject {
            Subject::Pods => Some(ObjectKind::pod()),
            Subject::Object { .. } => {
                let object = &spec.object.as_ref()?.described_object;
                Some(ObjectKind::usual(group(&object.api_version), &object.kind))
            }
            Subject::External => None,
        };
        Some(Self { request, kind })
    }
}

impl AdapterConfig {
    /// Reads Prometheus' response to `/api/v1/label/__name__/values`. Rules that select series by a pattern need it.
    pub fn read_series_names(&mut self, response: &[u8]) -> Result<(), InputError> {
        let response: Value = serde_json::from_slice(response).map_err(InputError::new)?;
        let names = BTreeSet::deserialize(&response["data"]).map_err(InputError::new)?;
        self.series_names = Some(names);
        Ok(())
    }

    /// The sources for the custom and external metrics of these autoscalers. They query the Prometheus server named `server`.
    pub fn translate(&self, autoscalers: &[HorizontalPodAutoscaler], server: &str) -> Translation {
        let choice = RuleChoice::new(self, self.series_names.as_ref());
        let mut translation = Translation::default();
        let mut used = BTreeSet::new();

        // KEDA serves the metrics of its own HPAs.
        for hpa in autoscalers
            .iter()
            .filter(|hpa| flyball_api::keda::owner(&hpa.metadata).is_none())
        {
            let namespace = &hpa.metadata.namespace;
            let name = &hpa.metadata.name;

            for (index, spec) in hpa.spec.metrics.iter().enumerate() {
                let result = match WantedMetric::of(spec, namespace) {
                    Some(wanted) if wanted.request.subject.is_source() => Ok(()),
                    Some(wanted) => choice
                        .choose(&wanted)
                        .and_then(|chosen| {
                            used.insert(chosen.title);
                            translation.note_choice(wanted.request.metric, &chosen);
                            translation.add(&wanted.request, &chosen.query, server)
                        })
                        .map_err(|why| format!("{}: {why}", wanted.request.metric)),
                    None if spec.r#type.ends_with("Resource") => Ok(()),
                    None => Err(format!("spec.metrics[{index}] has an invalid selector")),
                };
                translation
                    .failures
                    .extend(result.err().map(|why| format!("{namespace}/{name}: {why}")));
            }
        }

        let titles = self.all().map(|rule| rule.title.as_str());
        let unused: Vec<_> = titles.filter(|title| !used.contains(title)).collect();
        if !unused.is_empty() {
            translation
                .notes
                .insert(format!("no source was made from {}", unused.join(", ")));
        }
        if self.has_resource_rules {
            let note = "resourceRules can't be translated, because Flyball does not serve CPU and \
                        memory; install metrics-server before you remove the adapter";
            translation.notes.insert(note.to_owned());
        }
        translation
    }
}

impl Translation {
    fn note_choice(&mut self, metric: &str, chosen: &ChosenRule<'_>) {
        let title = chosen.title;
        if !chosen.overridden.is_empty() {
            self.notes.insert(format!(
                "{metric} comes from {title} and not from {}, because the last rule wins. If \
                 {title} finds no series in Prometheus, remove it and convert again",
                chosen.overridden.join(" or ")
            ));
        }

        if chosen.query.takes_highest {
            self.notes.insert(format!(
                "{title} can have several series of {metric} for one {}. The adapter then uses \
                 any of them, and the source uses the highest",
                chosen.query.object_label
            ));
        }
    }

    fn add(
        &mut self,
        request: &Request<'_>,
        query: &SourceQuery,
        server: &str,
    ) -> Result<(), String> {
        let namespace = request.namespace;
        let name = source_name(request);
        let mut spec = json!({"prometheus": server, "confined": query.confined_by.is_some(), "metrics": [metric(request, query)]});

        if let Some(label) = &query.confined_by {
            spec["namespaceLabel"] = json!(label);
            if label != "namespace" {
                self.notes.insert(format!(
                    "add {label} to the chart's podMetrics.namespaceLabels"
                ));
            }
        } else {
            self.notes.insert(format!(
                "{namespace}/{name} can read other namespaces, as its rule does. If it \
                 only needs series of {namespace}, set its spec.confined to true. \
                 Otherwise set that in your own sources there, and then add {namespace} to \
                 the chart's podMetrics.unconfined"
            ));
        }

        let manifest = json!({"apiVersion": API_VERSION, "kind": KIND, "metadata": {"namespace": namespace, "name": name}, "spec": spec});
        let errors = source::read(&manifest, namespace)
            .unwrap_or_default()
            .validate();
        if !errors.is_empty() {
            return Err(format!(
                "its MetricSource would be invalid: {}",
                aggregate(&errors)
            ));
        }
        self.sources.insert((namespace.to_owned(), name), manifest);
        Ok(())
    }
}

/// The entry of `spec.metrics` that serves exactly this request.
fn metric(request: &Request<'_>, query: &SourceQuery) -> Value {
    let mut metric = json!({"name": request.metric, "query": query.text, "forSelector": request.series.to_string()});
    // With a target of the type Value, each sync would scale on a kept value again.
    metric["keepLastValue"] = json!(false);

    match &request.subject {
        Subject::Pods => metric["onlyFor"] = json!("Pods"),
        Subject::External => metric["onlyFor"] = json!("External"),
        Subject::Object { resource, name } => {
            metric["object"] =
                json!({"resource": resource, "name": name, "label": query.object_label});
        }
    }

    // The adapter does that only in the custom metrics API.
    if request.subject != Subject::External {
        metric["nanAsZero"] = json!(true);
    }
    metric
}

/// A name that depends only on the request, so that a later translation replaces the source.
fn source_name(request: &Request<'_>) -> String {
    let subject = match &request.subject {
        Subject::Pods => "pods/*".to_owned(),
        Subject::Object { resource, name } => format!("{resource}/{name}"),
        Subject::External => String::new(),
    };
    // FNV-1a, because the hash of the standard library can change.
    let key = format!("{subject}/{}?{}", request.metric, request.series);
    let hash = key.bytes().fold(0x811c_9dc5_u32, |hash, byte| {
        (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193)
    });

    let mut name = request
        .metric
        .replace(|letter: char| !letter.is_ascii_alphanumeric(), "-");
    name.truncate(NAME_PART_MAX);
    format!("{}-{hash:08x}", name.to_lowercase())
}

#[cfg(test)]
mod tests;
