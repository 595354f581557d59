//! MetricSources in manifests: their problems, and which one serves a metric. The rules are those of `flyball-series`.

use std::sync::LazyLock;

use flyball_api::field::FieldError;
use flyball_api::object;
use flyball_series::source::validation::query_errors;
use flyball_series::source::{API_VERSION, DEFINITION, GROUP, KIND, MetricSource};
use serde::Deserialize as _;
use serde_json::Value;

use crate::autoscaler::{AutoscalerNode, RULES_MAX};
use crate::structural::schema::Schema;
use crate::structural::{self, validate};
use crate::{Fault, Node, Problem, advice, partial, yaml};

static SCHEMA: LazyLock<Option<Schema>> = LazyLock::new(|| {
    let definition: Value = yaml::read(DEFINITION.as_bytes(), yaml::Options::default()).ok()?;
    let version = definition.pointer("/spec/versions/0/schema/openAPIV3Schema")?;
    Some(Schema::of(version))
});

/// Whether an object is a MetricSource, in any version. Other groups have kinds of this name.
pub fn is_source(api_version: &str, kind: &str) -> bool {
    kind == KIND && api_version.split('/').next() == Some(GROUP)
}

/// The source in a manifest, as it would be in `namespace` unless it names its own. `None` if a value has a wrong type.
pub fn read(manifest: &Value, namespace: &str) -> Option<MetricSource> {
    let mut source = MetricSource::deserialize(manifest).ok()?;
    if source.metadata.namespace.is_empty() || namespace.is_empty() {
        namespace.clone_into(&mut source.metadata.namespace);
    }
    Some(source)
}

/// What an API server or the controller would refuse. Nothing if the source has variables.
pub fn problems(node: &Node) -> Vec<Problem> {
    let mut manifest = node.to_value();
    let is_known = manifest.is_object() && partial::variable(&manifest).is_none();
    let Some(schema) = SCHEMA.as_ref().filter(|_| is_known) else {
        return Vec::new();
    };

    let found = AutoscalerNode {
        node,
        api_version: node.text("apiVersion"),
        kind: KIND,
    };
    // Elements of a list may omit their version.
    if ![API_VERSION, ""].contains(&found.api_version) {
        let message = format!(
            "no matches for kind {KIND:?} in version {:?}",
            found.api_version
        );
        let advice = format!("write apiVersion: {API_VERSION}");
        return vec![found.problem("apiVersion", Fault::VersionNotServed, message, advice)];
    }

    object::fields(&mut manifest).remove("status");
    let unknown = match structural::read(&mut manifest, schema) {
        Ok(unknown) => unknown,
        Err(why) => return vec![found.whole(why.0)],
    };
    let unknown = unknown.iter().map(|field| {
        let message = format!("unknown field {field:?}");
        let advice = "remove it, or correct its name: `kubectl explain metricsources --recursive` \
            lists the fields";
        found.problem(field, Fault::UnknownField, message, advice.to_owned())
    });

    let errors = match read(&manifest, "") {
        Some(source) => [source.validate(), query_errors(&source)].concat(),
        None => validate::check(&manifest, schema),
    };
    // If a value must match one of several schemas, there is an additional problem without a field.
    let errors = errors.iter().filter(|error| error.field != "<nil>");
    let broken = errors.map(|error: &FieldError| {
        let fault = Fault::Rule(error.kind);
        let advice = advice::in_general(error.kind);
        found.problem(&error.field, fault, error.body(), advice.to_owned())
    });

    let mut problems: Vec<_> = unknown.chain(broken).take(RULES_MAX).collect();
    problems.sort_by_key(|problem| (problem.line, problem.column));
    problems
}

#[cfg(test)]
mod tests {
    use flyball_api::gates::Gates;

    use crate::Checker;

    const SOUND: &str = "\
apiVersion: metrics.flyball.dev/v1
kind: MetricSource
metadata: {name: web}
spec:
  pods: {selector: {matchLabels: {app: web}}, port: 8080}
  periodSeconds: 3
  metrics:
  - {name: hits, rate: hits_total}
";

    #[test]
    fn a_query_may_only_use_extensions_of_promql_if_it_can_be_unconfined() {
        for (query, confined, problems) in [
            ("sum(a)", true, 0),
            ("sum(a", false, 1),
            ("a default 0", false, 0),
            ("a default 0", true, 1),
        ] {
            let (head, _) = SOUND.split_once("  pods").unwrap();
            let text = format!(
                "{head}  prometheus: main\n  confined: {confined}\n  metrics: [{{name: a, query: {query}}}]"
            );
            let report = Checker::new(Gates::default()).check(text.as_bytes());
            assert_eq!(report.problems.len(), problems, "{text}");
        }
    }

    #[test]
    fn each_mistake_in_a_source_is_reported_with_its_line() {
        for (right, wrong, expected) in [
            ("web", "mail", ""),
            ("dev/v1", "dev/v2", "1 apiVersion"),
            ("periodSeconds", "period", "6 spec.period"),
            ("Seconds: 3", "Seconds: 3s", "6 spec.periodSeconds"),
            ("Seconds: 3", "Seconds: ${PERIOD}", ""),
            ("8080", "0", "5 spec.pods.port"),
            (
                "hits_total",
                "'rate(hits_total[1m])'",
                "8 spec.metrics[0].rate",
            ),
            ("metrics.flyball.dev/v1\n", "example.com/v1\nother: 1\n", ""),
        ] {
            let text = SOUND.replace(right, wrong);
            let problems = Checker::new(Gates::default())
                .check(text.as_bytes())
                .problems;
            let found = problems
                .iter()
                .map(|one| format!("{} {}", one.line, one.field));
            assert_eq!(found.collect::<String>(), expected, "{wrong}");
        }
    }
}
