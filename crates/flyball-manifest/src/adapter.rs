//! Translates the rules of prometheus-adapter into MetricSources. Source: prometheus-adapter 0.12, `pkg/naming`.
//!
//! A rule is a template, which the adapter fills in for each request. So each different request of an autoscaler gets a source with
//! the query that the adapter would send. `rule` finds the series and labels of a request, and `query` fills in the template.

mod query;
mod rule;

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::InputError;
use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, MetricSpec};
use flyball_api::field::aggregate;
use flyball_series::internal::{Request, Subject};
use flyball_series::source::{API_VERSION, KIND};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::{source, yaml};
use query::Query;
use rule::Rule;

/// The longest part of a metric's name in the name of its source.
const NAME_PART_MAX: usize = 40;

/// The configuration of prometheus-adapter.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AdapterConfig {
    rules: Option<Vec<Rule>>,
    external_rules: Option<Vec<Rule>>,
    resource_rules: Option<Value>,
    /// The names of all series in Prometheus, if they are known.
    #[serde(skip)]
    series_names: Option<Vec<String>>,
}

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
    /// Empty unless the metric has the type `Object`.
    object_kind: &'a str,
}

impl<'a> WantedMetric<'a> {
    fn of(spec: &'a MetricSpec, namespace: &'a str) -> Option<Self> {
        Some(Self {
            request: Request::of(spec, namespace)?,
            object_kind: spec
                .object
                .as_ref()
                .map_or("", |object| &object.described_object.kind),
        })
    }
}

impl AdapterConfig {
    /// Reads the adapter's configuration file, or the ConfigMap that has it.
    pub fn read(text: &[u8]) -> Result<Self, InputError> {
        let parse =
            |text: &[u8]| yaml::read(text, yaml::Options::default()).map_err(InputError::new);

        let mut config = parse(text)?;
        if config["kind"] == "ConfigMap" {
            let file = config["data"]["config.yaml"]
                .as_str()
                .ok_or("the ConfigMap has no key config.yaml")?;
            config = parse(file.as_bytes())?;
        }
        Self::deserialize(config).map_err(InputError::new)
    }

    /// Reads Prometheus' response to `/api/v1/label/__name__/values`. Rules that select series by a pattern need it.
    pub fn read_series_names(&mut self, response: &[u8]) -> Result<(), InputError> {
        let response: Value = serde_json::from_slice(response).map_err(InputError::new)?;
        self.series_names = Some(Vec::deserialize(&response["data"]).map_err(InputError::new)?);
        Ok(())
    }

    /// The sources for the custom and external metrics of these autoscalers. They query the Prometheus server named `server`.
    pub fn translate(&self, autoscalers: &[HorizontalPodAutoscaler], server: &str) -> Translation {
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
                    Some(wanted) => self
                        .query(&wanted, &mut used)
                        .and_then(|query| translation.add(&wanted.request, &query, server))
                        .map_err(|why| format!("{}: {why}", wanted.request.metric)),
                    None if spec.r#type.ends_with("Resource") => Ok(()),
                    None => Err(format!("spec.metrics[{index}] has an invalid selector")),
                };
                translation
                    .failures
                    .extend(result.err().map(|why| format!("{namespace}/{name}: {why}")));
            }
        }

        let all = self
            .rules_for(&Subject::Pods)
            .chain(self.rules_for(&Subject::External));
        let unused: Vec<_> = all
            .map(|(title, _)| title)
            .filter(|title| !used.contains(title))
            .collect();
        if !unused.is_empty() {
            translation
                .notes
                .insert(format!("no source was made from {}", unused.join(", ")));
        }
        if self.resource_rules.is_some() {
            let note = "resourceRules can't be translated, because Flyball does not serve CPU and memory; install metrics-server before you remove the adapter";
            translation.notes.insert(note.to_owned());
        }
        translation
    }

    /// The rules of the API that has a subject, each with its place in the file.
    fn rules_for(&self, subject: &Subject<'_>) -> impl Iterator<Item = (String, &Rule)> + use<'_> {
        let (list, rules) = match subject {
            Subject::External => ("externalRules", &self.external_rules),
            Subject::Pods | Subject::Object { .. } => ("rules", &self.rules),
        };
        let rules = rules.as_deref().unwrap_or_default().iter().enumerate();
        rules.map(move |(index, rule)| (format!("{list}[{index}]"), rule))
    }

    /// The only query that the adapter can send for a request. Adds the places of its rules to `used`.
    fn query(
        &self,
        wanted: &WantedMetric<'_>,
        used: &mut BTreeSet<String>,
    ) -> Result<Query, String> {
        let mut found = Vec::new();

        for (title, rule) in self.rules_for(&wanted.request.subject) {
            let in_rule = |why| format!("{title} can't be translated: {why}");
            let names = rule
                .series_for(wanted, self.series_names.as_deref())
                .map_err(in_rule)?;
            let names = names.ok_or_else(|| {
                format!("{title} selects its series by a pattern, so it needs --series-names")
            })?;

            for series in names {
                let query = Query::new(rule, &series, wanted).map_err(in_rule)?;
                found.push((title.clone(), series, query));
            }
        }

        if found.windows(2).any(|pair| pair[0].2 != pair[1].2) {
            let all: Vec<_> = found
                .iter()
                .map(|(title, series, _)| format!("{title} from {series}"))
                .collect();
            return Err(format!(
                "it can come from {}, depending on the labels in Prometheus; remove the wrong rules or names from your copy of the files",
                all.join(", or ")
            ));
        }

        used.extend(found.iter().map(|(title, ..)| title.clone()));
        let (.., query) = found
            .pop()
            .ok_or("no rule has a metric with this name and type")?;
        Ok(query)
    }
}

impl Translation {
    fn add(&mut self, request: &Request<'_>, query: &Query, server: &str) -> Result<(), String> {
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
fn metric(request: &Request<'_>, query: &Query) -> Value {
    let mut metric = json!({"name": request.metric, "query": query.text, "forSelector": request.series.to_string()});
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
