//! A rule that has the metric of a request, and its query.

use std::collections::BTreeSet;
use std::sync::Arc;

use flyball_series::source::request::Request;

use crate::adapter::kinds::ObjectKind;
use crate::adapter::query::QueryInputs;
use crate::adapter::rule::Rule;
use crate::adapter::selectors::{SeriesSelector, name_list};
use crate::adapter::template::QueryTemplate;

/// The rule and the series that serve a request.
#[derive(Debug)]
pub struct RuleMatch {
    rule: Arc<Rule>,
    /// The name of the series.
    pub series: String,
    labels: BTreeSet<String>,
    namespace_label: Option<String>,
    /// The kind of the described objects; `None` for an external metric.
    pub kind: Option<ObjectKind>,
    /// The label that has their names in the result.
    pub object_label: String,
}

impl RuleMatch {
    pub(super) fn new(
        rule: &Arc<Rule>,
        series: &str,
        labels: &BTreeSet<String>,
        kind: Option<&ObjectKind>,
    ) -> Self {
        // Of several labels for a kind, only one that the series has can find anything.
        let label_for = |kind: &ObjectKind| {
            let candidates = rule.labels_for(kind).into_iter();
            candidates.min_by_key(|label| !labels.contains(label))
        };

        Self {
            rule: rule.clone(),
            series: series.to_owned(),
            labels: labels.clone(),
            namespace_label: label_for(&ObjectKind::namespace()),
            kind: kind.cloned(),
            object_label: kind.and_then(label_for).unwrap_or_default(),
        }
    }

    /// The place of the rule in the file, such as `rules[3]`.
    pub fn title(&self) -> &str {
        &self.rule.title
    }

    /// Whether the query must be limited to a namespace, and the rule has no label for that.
    pub fn lacks_namespace_label(&self) -> bool {
        self.needs_namespace() && self.namespace_label.is_none()
    }

    /// The label that limits the query to the namespace of the request.
    pub fn namespace_label(&self) -> Option<&str> {
        self.namespace_label
            .as_deref()
            .filter(|_| self.needs_namespace())
    }

    /// The labels whose values the query takes from the request.
    pub fn requested_labels(&self) -> impl Iterator<Item = &str> {
        self.rule
            .template()
            .into_iter()
            .flat_map(QueryTemplate::labels)
    }

    /// What the names of the series' labels say about a query without a result.
    pub fn hint(&self, query: &str) -> Option<String> {
        let Self { series, labels, .. } = self;
        let selectors = SeriesSelector::all_in(query);
        let selector = selectors.iter().find(|one| one.name == *series)?;

        if let Some(label) = selector.lacking(labels).first() {
            let is_optional = self.kind.is_none() && self.namespace_label() == Some(label);
            let way_out = if is_optional {
                "; `resources.namespaced: false` leaves the namespace out"
            } else {
                ""
            };
            return Some(format!(
                "the listed series {series} has no label {label} (its labels: {}){way_out}",
                name_list(labels)
            ));
        }

        let mut matched = selector.matchers.iter().map(|one| &one.label);
        let label = matched.find(|label| labels.contains(&format!("exported_{label}")))?;
        Some(format!(
            "{series} also has the label exported_{label}, so its label {label} may describe the exporter"
        ))
    }

    fn needs_namespace(&self) -> bool {
        let kind = self.kind.as_ref();
        kind.map_or(self.rule.is_namespaced, ObjectKind::is_namespaced)
    }

    /// The query for a request about the objects with these names, or why the rule has none.
    pub fn query(&self, request: &Request<'_>, objects: &[&str]) -> Result<String, String> {
        if self.lacks_namespace_label() {
            let way_out = if self.kind.is_none() {
                ", or set resources.namespaced to false"
            } else {
                ""
            };
            return Err(format!(
                "its resources have no label for the namespace; map one of the labels of {} ({}) in resources.overrides{way_out}",
                self.series,
                name_list(&self.labels)
            ));
        }

        let inputs = QueryInputs {
            series: &self.series,
            selector: &request.series,
            namespace: self
                .namespace_label()
                .map(|label| (label, request.namespace)),
            object_label: &self.object_label,
            objects,
        };
        inputs.fill(self.rule.template()?)
    }
}
