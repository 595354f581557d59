//! The query of a MetricSource for a request. It is the adapter's, but that for pods is about all pods of the namespace.

use flyball_series::confine::{Refusal, confine};
use flyball_series::source::request::{NAMESPACES, Subject};

use super::WantedMetric;
use crate::adapter::kinds::ObjectKind;
use crate::adapter::query::QueryInputs;
use crate::adapter::rule::Rule;

#[derive(Debug, PartialEq, Eq)]
pub(super) struct SourceQuery {
    pub(super) text: String,
    /// The label with which each of its selectors names the autoscaler's namespace; `None` if one does not.
    pub(super) confined_by: Option<String>,
    /// The label that has the described object in its result.
    pub(super) object_label: String,
    /// Whether the rule can have several series for one object, of which this query takes the highest.
    pub(super) takes_highest: bool,
}

impl SourceQuery {
    /// Fails if a MetricSource could not give the adapter's values.
    pub(super) fn new(
        rule: &Rule,
        series: &str,
        wanted: &WantedMetric<'_>,
    ) -> Result<Self, String> {
        let request = &wanted.request;
        let namespace_label = only_label(rule, &ObjectKind::namespace())?;
        let object_label = match &wanted.kind {
            Some(kind) => only_label(rule, kind)?.unwrap_or_default(),
            None => String::new(),
        };

        let (adds_namespace, objects) = match &request.subject {
            Subject::Pods => (true, Vec::new()),
            Subject::Object { resource, name } => (resource != NAMESPACES, vec![*name]),
            Subject::External => (rule.is_namespaced, Vec::new()),
        };
        let added_label = namespace_label.as_deref().filter(|_| adds_namespace);
        if adds_namespace && added_label.is_none() {
            return Err("its resources have no label for the namespace".to_owned());
        }

        let inputs = QueryInputs {
            series,
            selector: &request.series,
            namespace: added_label.map(|label| (label, request.namespace)),
            object_label: &object_label,
            objects: &objects,
        };
        let mut text = inputs.fill(rule.template()?)?;

        // No selector has a label without a name, so this only parses.
        let parsed = confine(&text, "", "").map_err(|why| format!("{text}: {why}"))?;
        let merges_pods = parsed
            .aggregations
            .iter()
            .any(|one| one.merges(&object_label));
        if request.subject == Subject::Pods && merges_pods {
            let why =
                "its query combines several pods, so it would include those of other workloads";
            return Err(why.to_owned());
        }

        // A source adds up the series of an object, and the adapter uses one. The line breaks end a comment in the query.
        let takes_highest = wanted.kind.is_some() && !parsed.has_only_label(&object_label);
        if takes_highest {
            text = format!("max by ({object_label}) (\n{text}\n)");
        }
        if request.subject == Subject::Pods && object_label != "pod" {
            text =
                format!("label_replace(\n{text}\n, \"pod\", \"$1\", \"{object_label}\", \"(.*)\")");
        }

        let label = namespace_label.unwrap_or_else(|| "namespace".to_owned());
        let confined_by = match confine(&text, &label, request.namespace) {
            Ok(confined) => (!confined.is_narrowed).then_some(label),
            Err(Refusal::OtherNamespace(_)) => None,
            Err(why) => return Err(format!("{text}: {why}")),
        };
        Ok(Self {
            text,
            confined_by,
            object_label,
            takes_highest,
        })
    }
}

/// The label with the names of the objects of a kind; `None` if the rule has none.
fn only_label(rule: &Rule, kind: &ObjectKind) -> Result<Option<String>, String> {
    match &rule.labels()?.of_kind(kind)[..] {
        [] => Ok(None),
        [label] => Ok(Some(label.clone())),
        [label, other, ..] => Err(format!(
            "both {label} and {other} name a {}, and the adapter picks one at random",
            kind.kind
        )),
    }
}
