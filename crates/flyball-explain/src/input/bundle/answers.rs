//! Finds the answers of the metrics APIs among the objects of a bundle.

use flyball_api::selector::{LabelSelector, Selector};
use flyball_hpa::metrics_list::{MetricList, PodMetricsList};
use flyball_series::source::request::plural;
use serde_json::{Value, json};

use super::{Bundle, BundleError, matches, read, text};
use crate::input::served::{Absent, Custom, External, Served};

impl Bundle {
    pub(super) fn served(
        &self,
        namespace: &str,
        selector: Option<&Selector>,
    ) -> Result<Served, BundleError> {
        let mut served = Served::default();

        let is_own = |list: &Value| {
            let place = text(list, "/metadata/selfLink");
            place.is_empty() || place.contains(&format!("/namespaces/{namespace}/"))
        };
        let lists = self.of("PodMetricsList");
        if !self.of("PodMetrics").is_empty() || lists.iter().any(is_own) {
            // The server has applied the selector to a collected list, and not every server returns labels.
            let is_selected = matches!(lists, [only] if is_own(only) && asked(only).is_some());
            let selector = selector.filter(|_| !is_selected);

            let mut items = self.usage(namespace, selector, is_own);
            items.retain(|item| selector.is_none_or(|selector| matches(selector, item)));
            served.resource = Some(read::<PodMetricsList>(&json!({"items": items}))?);
        }

        for list in self.of("MetricValueList") {
            if let Some([resource, object, metric]) = place_of_custom(list, namespace) {
                served.custom.push(Custom {
                    resource,
                    object,
                    metric,
                    selector: asked(list),
                    list: read::<MetricList>(list)?,
                });
            }
        }

        for list in self.of("ExternalMetricValueList") {
            let name = last_part(list, namespace)
                .unwrap_or_else(|| text(list, "/items/0/metricName").to_owned());
            served.external.push(External {
                metric: name,
                selector: asked(list),
                list: read(list)?,
            });
        }

        for refusal in self
            .of("Status")
            .iter()
            .filter(|status| status["code"] == 403)
        {
            let place = text(refusal, "/metadata/selfLink");
            let apis = [
                ("/apis/metrics.", "resource"),
                ("/apis/custom.", "custom"),
                ("/apis/external.", "external"),
            ];
            let asked = apis
                .into_iter()
                .filter(|(begin, _)| place.starts_with(begin));
            served.forbidden.extend(asked.map(|(_, api)| api));
        }

        let is_empty = served.resource.is_none()
            && served.custom.is_empty()
            && served.external.is_empty()
            && self.of("Status").is_empty();
        // Files with one answer or error are taken to have all of them.
        served.absent = if is_empty {
            Absent::NotAsked
        } else {
            Absent::Failed
        };
        Ok(served)
    }
}

/// Resource, object and metric of a list of the custom metrics API: from the path it was read under, or from its first figure.
fn place_of_custom(list: &Value, namespace: &str) -> Option<[String; 3]> {
    let place = text(list, "/metadata/selfLink");
    if place.is_empty() {
        let first = list.pointer("/items/0")?;
        let kind = text(first, "/describedObject/kind");
        let metric = Some(text(first, "/metric/name")).filter(|one| !one.is_empty());
        let metric = metric.unwrap_or_else(|| text(first, "/metricName"));
        let object = if kind == "Pod" {
            "*"
        } else {
            text(first, "/describedObject/name")
        };
        return Some([plural(kind), object.to_owned(), metric.to_owned()]);
    }
    let (_, rest) = place.split_once(&format!("/namespaces/{namespace}/"))?;
    let mut parts = rest.split('/').map(str::to_owned);
    match (parts.next(), parts.next(), parts.next()) {
        (Some(resource), Some(object), Some(metric)) => Some([resource, object, metric]),
        (Some(resource), Some(metric), None) => Some([resource, String::new(), metric]),
        _ => None,
    }
}

fn last_part(list: &Value, namespace: &str) -> Option<String> {
    let place = text(list, "/metadata/selfLink");
    let (_, name) = place.split_once(&format!("/namespaces/{namespace}/"))?;
    Some(name.to_owned())
}

/// The selector of the request for a list, if it was kept with it.
fn asked(list: &Value) -> Option<Selector> {
    let selector: LabelSelector = read(list.get("selector")?).ok()?;
    LabelSelector::compile(Some(&selector)).ok()
}
