//! KEDA's HTTP add-on. Its trigger only names an InterceptorRoute or an HTTPScaledObject, and that object has the target.
//!
//! Source: kedacore/http-add-on v0.15.0, scaler/handlers.go and scaler/naming.go.

use serde_json::Value;

use super::text;

/// The kind that has the target of a ScaledObject which the user writes.
pub const ROUTE: &str = "InterceptorRoute";
/// The deprecated kind from which the add-on's operator creates the ScaledObject.
pub const HTTP_SCALED_OBJECT: &str = "HTTPScaledObject";

/// The fields of a trigger's metadata that name each kind. The scaler uses the first that is set.
const FIELDS: [(&str, &str); 2] = [
    ("interceptorRoute", ROUTE),
    ("httpScaledObject", HTTP_SCALED_OBJECT),
];
/// The target of an HTTPScaledObject that has none.
const DEFAULT_TARGET: i64 = 100;

/// The object that a trigger names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Reference {
    pub(super) field: &'static str,
    pub(super) kind: &'static str,
    pub(super) name: String,
}

/// A metric of the add-on's scaler.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Metric {
    /// Without the index of the trigger, which KEDA puts before it.
    pub(super) name: String,
    /// Requests in progress, or requests per second, for one pod.
    pub(super) target: i64,
    /// The time that a rate is averaged over, such as `1m`; `None` for requests in progress.
    pub(super) window: Option<String>,
}

impl Reference {
    /// `None` for the triggers of other scalers.
    pub(super) fn of(trigger: &Value) -> Option<Self> {
        let is_external = trigger["type"] == "external-push" || trigger["type"] == "external";
        let named = FIELDS.into_iter().find_map(|(field, kind)| {
            let name = text(&trigger["metadata"][field])?;
            Some(Self { field, kind, name })
        });
        named.filter(|_| is_external)
    }

    /// The metrics for the `spec` of that object, in the order of the scaler. Empty if it has no valid target.
    pub(super) fn metrics(&self, spec: &Value, namespace: &str) -> Vec<Metric> {
        let concurrency = &spec["scalingMetric"]["concurrency"];
        let rate = &spec["scalingMetric"]["requestRate"];
        let metric = |name: String, target: &Value, default: Option<i64>, is_rate: bool| {
            let target = if target.is_null() {
                default
            } else {
                target.as_i64()
            };
            Some(Metric {
                name,
                target: target.filter(|target| (1..=i32::MAX.into()).contains(target))?,
                window: is_rate.then(|| text(&rate["window"]).unwrap_or_else(|| "1m".to_owned())),
            })
        };

        if self.kind == ROUTE {
            let both = [(concurrency, "concurrency"), (rate, "rate")].into_iter();
            let set = both.filter(|(of, _)| !of.is_null()).map(|(of, word)| {
                let name = format!("http_{}_{word}", self.name);
                metric(name, &of["targetValue"], None, word == "rate")
            });
            return set.collect::<Option<_>>().unwrap_or_default();
        }

        let set = [rate, concurrency].into_iter().find(|of| !of.is_null());
        let target = set.map_or(&spec["targetPendingRequests"], |of| &of["targetValue"]);
        let name = format!("http-{namespace}_002F{}", self.name);
        let metric = metric(name, target, Some(DEFAULT_TARGET), !rate.is_null());
        metric.into_iter().collect()
    }
}

/// Whether a trigger of a ScaledObject is one of the add-on.
pub(crate) fn is_trigger(trigger: &Value) -> bool {
    Reference::of(trigger).is_some()
}

/// Whether a remark about this field of a ScaledObject is about the object that a trigger of the add-on names.
pub fn is_reference(field: &str) -> bool {
    let last = field.rsplit('.').next();
    FIELDS.iter().any(|(name, _)| last == Some(name))
}

/// Where a user sets the target of an external metric of KEDA, if its name is one of the add-on's. For
/// `s0-http_shop_rate`, that is `InterceptorRoute/shop spec.scalingMetric.requestRate.targetValue`.
pub fn place_of_target(metric: &str) -> Option<String> {
    let (_, name) = metric.split_once('-')?;
    if let Some((_, object)) = name
        .strip_prefix("http-")
        .and_then(|rest| rest.split_once("_002F"))
    {
        return Some(format!(
            "{HTTP_SCALED_OBJECT}/{object} targetValue in spec.scalingMetric"
        ));
    }
    let (route, field) = match name.strip_prefix("http_")?.rsplit_once('_')? {
        (route, "concurrency") => (route, "concurrency"),
        (route, "rate") => (route, "requestRate"),
        _ => return None,
    };
    Some(format!(
        "{ROUTE}/{route} spec.scalingMetric.{field}.targetValue"
    ))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::ScaledObject;
    use super::*;

    /// The names and targets of the metrics, or else the obstacle, if the trigger has this field and the object this `spec`.
    fn read(field: &str, kind: &str, spec: &Value) -> Result<Vec<String>, String> {
        let trigger = json!({"type": "external-push", "metadata": {field: "shop"}});
        let object = json!({"metadata": {"name": "web", "namespace": "store"},
            "spec": {"scaleTargetRef": {"name": "web"}, "triggers": [trigger]}});
        let named = |namespace| json!({"kind": kind, "metadata": {"name": "shop", "namespace": namespace}, "spec": spec});
        let mut elsewhere = named("other");
        elsewhere["spec"] = json!({"scalingMetric": {"concurrency": {"targetValue": 999}}});
        let scaled = ScaledObject::read_among(&object, &[elsewhere, named("store")]);
        if let Some(obstacle) = scaled.obstacle() {
            return Err(obstacle.message.clone());
        }
        let metrics = scaled.unpaused["spec"]["metrics"]
            .as_array()
            .unwrap()
            .iter();
        let metrics = metrics.map(|one| &one["external"]);
        Ok(metrics
            .map(|one| {
                format!(
                    "{} {}",
                    one["metric"]["name"], one["target"]["averageValue"]
                )
                .replace('"', "")
            })
            .collect())
    }

    #[test]
    fn a_route_has_a_metric_for_each_target() {
        let spec = json!({"scalingMetric": {"requestRate": {"targetValue": 20}, "concurrency": {"targetValue": 5}}});
        let metrics = read("interceptorRoute", ROUTE, &spec).unwrap();
        assert_eq!(
            metrics,
            ["s0-http_shop_concurrency 5", "s0-http_shop_rate 20"]
        );
    }

    #[test]
    fn an_http_scaled_object_has_one_metric_and_the_rate_wins() {
        for (spec, target) in [
            (json!({}), 100),
            (json!({"targetPendingRequests": 7}), 7),
            (
                json!({"targetPendingRequests": 7, "scalingMetric": {"concurrency": {}}}),
                100,
            ),
            (
                json!({"scalingMetric": {"requestRate": {"targetValue": 20}, "concurrency": {"targetValue": 5}}}),
                20,
            ),
        ] {
            let metrics = read("httpScaledObject", HTTP_SCALED_OBJECT, &spec).unwrap();
            assert_eq!(metrics, [format!("s0-http-store_002Fshop {target}")]);
        }
    }

    #[test]
    fn no_target_is_guessed() {
        let variable = json!({"scalingMetric": {"concurrency": {"targetValue": "${TARGET}"}}});
        for (kind, spec, why) in [
            (HTTP_SCALED_OBJECT, json!({}), "is missing"),
            (ROUTE, json!({}), "has no valid target"),
            (ROUTE, variable, "has no valid target"),
        ] {
            let obstacle = read("interceptorRoute", kind, &spec).unwrap_err();
            assert!(obstacle.contains(why), "{obstacle}");
        }
    }

    #[test]
    fn the_name_of_a_metric_says_where_its_target_is() {
        let place = place_of_target("s1-http_my-shop_rate").unwrap();
        assert_eq!(
            place,
            "InterceptorRoute/my-shop spec.scalingMetric.requestRate.targetValue"
        );
        let place = place_of_target("s0-http-store_002Fshop").unwrap();
        assert!(place.starts_with("HTTPScaledObject/shop "));
        assert_eq!(place_of_target("s0-prometheus-http_requests_rate"), None);
    }
}
