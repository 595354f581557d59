//! One rule of prometheus-adapter, compiled once.

use flyball_api::selector::Selector;
use flyball_api::wire::nullable;
use regex::Regex;
use serde::Deserialize;
use serde_json::Value;

use super::EXTERNAL_RULES;
use super::kinds::ObjectKind;
use super::labels::{ObjectLabels, Resources};
use super::naming::{Name, Naming, SeriesFilter};
use super::query::QueryInputs;
use super::template::QueryTemplate;

/// Each part has its own error, because `convert` only fails for the metrics that need that part.
#[derive(Debug)]
pub(super) struct Rule {
    /// Its place in the file, such as `rules[3]`.
    pub(super) title: String,
    /// As it is in the file.
    pub(super) text: Value,
    /// False if a field is unknown, or has another type.
    pub(super) is_readable: bool,
    pub(super) series_query: String,
    /// Whether the query of an external metric has the namespace of the request.
    pub(super) is_namespaced: bool,
    name_template: String,
    naming: Result<Naming, String>,
    labels: Result<ObjectLabels, String>,
    template: Result<QueryTemplate, String>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase", deny_unknown_fields)]
struct RuleFields {
    series_query: String,
    #[serde(deserialize_with = "nullable")]
    series_filters: Vec<SeriesFilter>,
    #[serde(deserialize_with = "nullable")]
    resources: Resources,
    #[serde(deserialize_with = "nullable")]
    name: Name,
    metrics_query: String,
}

impl Rule {
    pub(super) fn read(title: String, text: &Value) -> Self {
        match RuleFields::deserialize(text) {
            Ok(fields) => Self::new(title, text, fields),
            Err(error) => Self::unreadable(title, text, error.to_string()),
        }
    }

    /// Any field may be misspelled, so only `name.as` still says which metric is meant.
    fn unreadable(title: String, text: &Value, why: String) -> Self {
        let mut fields = RuleFields::default();
        fields.name.r#as = String::deserialize(&text["name"]["as"]).unwrap_or_default();

        Self {
            is_readable: false,
            labels: Err(why),
            ..Self::new(title, text, fields)
        }
    }

    fn new(title: String, text: &Value, fields: RuleFields) -> Self {
        Self {
            title,
            text: text.clone(),
            is_readable: true,
            is_namespaced: fields.resources.namespaced != Some(false),
            naming: Naming::new(&fields.series_query, &fields.series_filters, &fields.name),
            labels: ObjectLabels::new(fields.resources),
            template: QueryTemplate::parse(fields.metrics_query.trim()),
            name_template: fields.name.r#as,
            series_query: fields.series_query,
        }
    }

    pub(super) fn is_external(&self) -> bool {
        self.title.starts_with(EXTERNAL_RULES)
    }

    pub(super) fn naming(&self) -> Result<&Naming, String> {
        self.naming.as_ref().map_err(String::clone)
    }

    pub(super) fn labels(&self) -> Result<&ObjectLabels, String> {
        self.labels.as_ref().map_err(String::clone)
    }

    pub(super) fn template(&self) -> Result<&QueryTemplate, String> {
        self.template.as_ref().map_err(String::clone)
    }

    /// Its title and its first mistake; `None` if it is valid.
    pub(super) fn problem(&self) -> Option<String> {
        Some(format!("{}: {}", self.title, self.mistake()?))
    }

    pub(super) fn mistake(&self) -> Option<&str> {
        let mistakes = [
            self.labels.as_ref().err(),
            self.naming.as_ref().err(),
            self.template.as_ref().err(),
        ];
        mistakes.into_iter().flatten().next().map(String::as_str)
    }

    pub(super) fn only_series(&self) -> Option<&str> {
        self.naming.as_ref().ok()?.only_series()
    }

    pub(super) fn labels_for(&self, kind: &ObjectKind) -> Vec<String> {
        self.labels().map_or_default(|labels| labels.of_kind(kind))
    }

    /// The name of its metric, if that doesn't depend on the series in Prometheus.
    pub(super) fn stated_metric(&self) -> Option<String> {
        let name = &self.name_template;
        if !name.is_empty() && !name.contains('$') {
            return Some(name.clone());
        }

        match &self.naming {
            Ok(naming) => naming.metric(naming.only_series()?),
            Err(_) if self.text["name"].is_null() => {
                let series = self.series_query.split('{').next()?.trim();
                (!series.is_empty()).then(|| series.to_owned())
            }
            Err(_) => None,
        }
    }

    pub(super) fn states(&self, metric: &str) -> bool {
        self.stated_metric().is_some_and(|name| {
            name == metric || self.is_external() && name.eq_ignore_ascii_case(metric)
        })
    }

    /// For a metric that it may make: whether its patterns point to that name, and don't just allow any.
    pub(super) fn suggests(&self, metric: &str) -> bool {
        let has_own_words = self.name_template.contains(char::is_alphabetic);
        has_own_words || self.naming().is_ok_and(|naming| naming.selects(metric))
    }

    pub(super) fn trial_query(&self) -> Option<String> {
        const NAME: &str = "flyball_trial";

        let inputs = QueryInputs {
            series: NAME,
            selector: &Selector::everything(),
            namespace: Some((NAME, NAME)),
            object_label: if self.is_external() { "" } else { NAME },
            objects: &[NAME],
        };
        let template = self.template().ok()?;
        inputs
            .fill(template)
            .ok()
            .filter(|_| template.works_for_any_request())
    }

    /// False if it can't make a metric with this name, whichever series Prometheus has.
    pub(super) fn may_make(&self, metric: &str) -> bool {
        if let Ok(naming) = &self.naming
            && let Some(series) = naming.only_series()
        {
            return naming.metric(series).as_deref() == Some(metric);
        }

        let name = &self.name_template;
        let Some((start, _)) = name.split_once('$') else {
            return name.is_empty() || name == metric;
        };
        let end = name.rsplit_once('}').map_or("", |(_, end)| end);
        metric.starts_with(start) && (end.contains('$') || metric.ends_with(end))
    }
}

pub(super) fn compile(pattern: &str) -> Result<Regex, String> {
    Regex::new(pattern).map_err(|_| format!("the regular expression {pattern:?} is not supported"))
}
