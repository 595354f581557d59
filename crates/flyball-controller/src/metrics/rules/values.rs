//! Takes the values from the result of a rule's query, as prometheus-adapter does. Nothing is added up.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::time::UnixMs;
use flyball_client::prometheus::{QueryResult, Series};
use flyball_core::pod::Sample;
use flyball_core::time::{Instant, Span};
use flyball_hpa::metrics_list::Samples;
use flyball_manifest::adapter::kinds::ObjectKind;
use flyball_manifest::adapter::selectors::name_list;

use super::RuleError;
use super::query::RuleQuery;

/// Above this, thousandths do not fit into an integer.
const VALUE_MAX: f64 = 9e15;

/// What a rule has for a request.
#[derive(Debug)]
pub struct RuleValues {
    /// The place of the rule in the file, such as `rules[3]`.
    pub rule: String,
    /// The query that was sent.
    pub query: String,
    /// When it was sent.
    pub at_ms: UnixMs,
    /// The kind of the described objects; `None` for an external metric.
    pub kind: Option<ObjectKind>,
    /// One for each described object that has a value, or for each series of an external metric.
    pub values: Vec<RuleValue>,
    /// If there are none: a sentence with the rule, the query and the reason.
    pub why_empty: Option<String>,
    pub(super) absence: Option<Absence>,
}

/// Why a result has no value for a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Absence {
    EmptyResult,
    NoObjectLabel,
    OtherObjects,
}

/// One value of a rule.
#[derive(Debug)]
pub struct RuleValue {
    /// The name of the described object; empty for an external metric.
    pub object: String,
    /// The labels of the series of an external metric.
    pub labels: BTreeMap<String, String>,
    /// Thousandths. Further digits are cut off.
    pub milli: i64,
}

impl RuleValues {
    pub(super) fn new(
        query: &RuleQuery<'_>,
        result: &QueryResult,
        at_ms: UnixMs,
    ) -> Result<Self, RuleError> {
        let rule = query.rule;
        let failed = |why: &str| RuleError::Failed(query.report(why));

        let values = match (&rule.kind, result.kind.as_str()) {
            (None, "vector" | "scalar") => of_series(&result.series),
            (_, "vector") => of_objects(&result.series, &rule.object_label, query.objects),
            (_, kind) => {
                return Err(failed(&format!(
                    "its result is a {kind}, and must be an instant vector"
                )));
            }
        };
        let values = values.ok_or_else(|| failed("its result is not a number"))?;

        let (absence, why) = values
            .is_empty()
            .then(|| absence(query, &result.series))
            .unzip();
        Ok(Self {
            rule: rule.title().to_owned(),
            query: query.text.clone(),
            at_ms,
            kind: rule.kind.clone(),
            values,
            why_empty: why.map(|why| query.report(&why)),
            absence,
        })
    }

    /// For an autoscaler, an empty result is a failure.
    pub(crate) fn at_least_one(self) -> Result<Self, RuleError> {
        match self.why_empty {
            Some(why) => Err(RuleError::NoValue(why).of_flyball()),
            None => Ok(self),
        }
    }

    /// The values of pods in the form that a decision needs.
    pub(crate) fn samples(&self) -> Samples {
        let sample = |value: &RuleValue| {
            let sample = Sample {
                timestamp: Instant(self.at_ms),
                window: Span::seconds(0),
                value: value.milli,
            };
            (value.object.as_str().into(), sample)
        };
        self.values.iter().map(sample).collect()
    }
}

/// The text names no value of a label, because the result can have series of any namespace.
fn absence(query: &RuleQuery<'_>, result: &[Series]) -> (Absence, String) {
    let label = &query.rule.object_label;
    let labels: BTreeSet<_> = result.iter().flat_map(|one| one.labels.keys()).collect();

    if result.is_empty() {
        let hint = query.rule.hint(&query.text).map(|hint| format!("; {hint}"));
        (
            Absence::EmptyResult,
            format!("its result is empty{}", hint.unwrap_or_default()),
        )
    } else if labels.contains(label) {
        (
            Absence::OtherObjects,
            format!("its result only has other names in the label {label}"),
        )
    } else {
        let why = format!(
            "its result has no label {label} (its labels: {}); metricsQuery must keep that label, as `by (<<.GroupBy>>)` does",
            name_list(labels)
        );
        (Absence::NoObjectLabel, why)
    }
}

/// `None` if a series has no number, because the autoscaler's sum would lack it.
fn of_series(all: &[Series]) -> Option<Vec<RuleValue>> {
    let value = |series: &Series| {
        Some(RuleValue {
            object: String::new(),
            milli: milli(series.points.first()?.1)?,
            labels: series.labels.clone(),
        })
    };
    all.iter().map(value).collect()
}

/// The last series of each object, with NaN as zero. An infinite value is left out; `None` if only such values are there.
fn of_objects(all: &[Series], label: &str, objects: &[&str]) -> Option<Vec<RuleValue>> {
    let by_object: BTreeMap<_, _> = all
        .iter()
        .filter_map(|series| Some((series.labels.get(label)?.as_str(), series.points.first()?.1)))
        .collect();

    let value = |object: &&str| {
        let number = *by_object.get(object)?;
        Some(RuleValue {
            object: (*object).to_owned(),
            labels: BTreeMap::new(),
            milli: if number.is_nan() { 0 } else { milli(number)? },
        })
    };
    let values: Vec<_> = objects.iter().filter_map(value).collect();

    let has_series = objects.iter().any(|object| by_object.contains_key(object));
    (!values.is_empty() || !has_series).then_some(values)
}

fn milli(number: f64) -> Option<i64> {
    (number.abs() < VALUE_MAX).then_some((number * 1000.0) as i64)
}
