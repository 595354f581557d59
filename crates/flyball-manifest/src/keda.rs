//! Reads a ScaledObject as KEDA 2.21 does: the HorizontalPodAutoscaler that KEDA creates for it, and the settings with which KEDA's
//! operator acts beside that autoscaler. Upstream: kedacore/keda `controllers/keda/hpa.go` and the scalers; `conformance/keda`
//! has recordings of that code.
//!
//! Reading never fails. What is wrong or unknown is left out, and becomes a [`Remark`].
//!
//! A scaler is one line of `keda/scalers.txt`. To add one, first add it to `conformance/keda/inputs`, and record again.

mod cron;
mod fields;
mod formula;
pub mod http;
pub mod ineffective;
mod operator;
pub mod scalers;
mod trigger;

use flyball_api::object;
use serde_json::{Value, json};

use crate::objects::AUTOSCALER;
use crate::partial::has_variable;
use formula::FormulaError;

pub(crate) use cron::Schedule;
pub use cron::Timetable;
pub use fields::{fields, problems};
pub use formula::Formula;
pub(crate) use operator::Composite;
pub use operator::{FallbackBehavior, Operator, Trigger};
pub use trigger::is_capped_by_partitions;

/// The kind that KEDA reads.
pub const SCALED_OBJECT: &str = flyball_api::keda::SCALED_OBJECT;

/// The name of the metric that has the result of a formula.
pub const COMPOSITE_METRIC: &str = "composite-metric";

/// The start of the names of the annotations that pause KEDA, or keep it active.
pub const ANNOTATION_PREFIX: &str = "autoscaling.keda.sh/";

const MODIFIERS: &str = "spec.advanced.scalingModifiers";

/// What KEDA makes of a ScaledObject.
#[derive(Clone, Debug)]
pub struct ScaledObject {
    /// The autoscaler, without the effects of annotations. Its minimum is at least 1, because the operator scales to zero.
    pub unpaused: Value,
    /// For each metric of the autoscaler, the path of the trigger or formula that it stands for.
    pub origins: Vec<String>,
    /// The settings of the operator.
    pub operator: Operator,
    /// What a user should know about it.
    pub remarks: Vec<Remark>,
}

/// Something that is wrong with a ScaledObject, or that is not known about it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// What follows from it.
    pub concern: Concern,
    /// The path of the field.
    pub field: String,
    /// What is the matter, in one sentence without its full stop.
    pub message: String,
    /// What to do, in the same form; empty for [`Concern::Simplified`].
    pub advice: String,
}

/// The types of remarks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Concern {
    /// KEDA creates no autoscaler.
    Refused,
    /// Only earlier releases of KEDA accept the field. It is read as they did.
    Removed,
    /// The setting does not have the effect that it seems to have.
    Ineffective,
    /// What KEDA makes of it can't be known from the manifest, so it is left out.
    Unknown,
    /// KEDA does more than a simulation shows.
    Simplified,
}

/// The remarks so far.
#[derive(Default)]
struct Remarks(Vec<Remark>);

impl Remarks {
    fn add(&mut self, concern: Concern, field: &str, message: impl Into<String>, advice: &str) {
        self.0.push(Remark {
            concern,
            field: field.to_owned(),
            message: message.into(),
            advice: advice.to_owned(),
        });
    }

    /// A value that can't be used. If a tool has yet to fill it in, it is unknown and not wrong.
    fn unusable(&mut self, field: &str, text: &str, advice: &str) {
        let name = field.rsplit(['.', '/']).next().unwrap_or(field);
        if has_variable(text) {
            let message = format!("{name} is the variable {text}");
            self.add(Concern::Unknown, field, message, "write its value");
        } else {
            let message = format!("{name} can't be {text:?}");
            self.add(Concern::Refused, field, message, advice);
        }
    }
}

/// Returns the object of a kind and a name, if it is known.
pub type Find<'f, 'o> = &'f dyn Fn(&str, &str) -> Option<&'o Value>;

/// A metric of the autoscaler, with the path of its origin.
type Metric = (String, Value);

/// The field of a ScaledObject from which KEDA makes a field of the HPA, such as `spec.maxReplicaCount` for `spec.maxReplicas`.
/// `None` for metrics, which come from triggers, and for fields outside `spec`.
pub fn field_of_scaled_object(field: &str) -> Option<String> {
    match field.strip_prefix("spec.")? {
        "minReplicas" => Some("spec.minReplicaCount".to_owned()),
        "maxReplicas" => Some("spec.maxReplicaCount".to_owned()),
        rest if rest.starts_with("scaleTargetRef") => Some(field.to_owned()),
        rest if rest.starts_with("behavior") => Some(format!(
            "spec.advanced.horizontalPodAutoscalerConfig.{rest}"
        )),
        _ => None,
    }
}

impl ScaledObject {
    /// Reads a manifest alone. The target of a trigger of the HTTP add-on is then unknown.
    pub fn read(object: &Value) -> Self {
        Self::read_with(object, &|_, _| None)
    }

    /// Reads a manifest, and takes what its triggers name from the `others`. An object without a namespace can be in any.
    pub fn read_among<'o>(
        object: &Value,
        others: impl IntoIterator<Item = &'o Value, IntoIter: Clone>,
    ) -> Self {
        let others = others.into_iter();
        let own = object::namespace(object);
        Self::read_with(object, &|kind, name| {
            let named =
                (others.clone()).filter(|one| one["kind"] == kind && object::name(one) == name);
            let near =
                named.filter(|one| own.is_empty() || [own, ""].contains(&object::namespace(one)));
            near.min_by_key(|one| object::namespace(one) != own)
        })
    }

    /// Reads a manifest. `find` returns the object of a kind and a name in its namespace.
    pub fn read_with(object: &Value, find: Find<'_, '_>) -> Self {
        let spec = &object["spec"];
        let mut remarks = Remarks::default();
        let max = operator::count(spec, "maxReplicaCount", &mut remarks).unwrap_or(100);
        let mut operator = Operator::read(object, &mut remarks);
        let is_certain = remarks.0.is_empty() && is_whole(object);
        let mut metrics = trigger::all(object, find, &mut operator.triggers, &mut remarks);
        if has_formula(spec) {
            operator.composite = composite(object, &mut metrics, &mut remarks);
        }

        if is_certain {
            operator.check(spec, max, &mut remarks);
            ineffective::check(spec, &operator, max, &mut remarks);
        }

        check_names(object, &mut remarks);

        if is_of_keda_1(object) {
            remarks.0.clear();
            let message = "this is a KEDA 1 ScaledObject, which KEDA 2 does not read";
            let advice = "write keda.sh/v1alpha1, rename scaleTargetRef.deploymentName to name, and check the triggers again";
            remarks.add(Concern::Refused, "apiVersion", message, advice);
        }

        metrics.sort_by_key(|(origin, metric)| (origin == MODIFIERS, text(&metric["type"])));
        let (origins, metrics): (Vec<_>, Vec<_>) = metrics.into_iter().unzip();
        Self {
            unpaused: hpa(object, operator.min.max(1), max, &metrics),
            origins,
            operator,
            remarks: remarks.0,
        }
    }

    /// The autoscaler as KEDA creates it. While [`Operator::pause`] is set, KEDA deletes it.
    pub fn autoscaler(&self) -> Value {
        let mut hpa = self.unpaused.clone();
        let operator = &self.operator;
        for (direction, is_paused) in [
            ("scaleUp", operator.is_scale_out_paused),
            ("scaleDown", operator.is_scale_in_paused),
        ] {
            if is_paused {
                hpa["spec"]["behavior"][direction]["selectPolicy"] = "Disabled".into();
            }
        }
        hpa
    }

    /// Why there is no autoscaler, or too little is known about it. A trigger may be unknown if others remain.
    pub fn obstacle(&self) -> Option<&Remark> {
        let is_needed =
            |one: &&Remark| self.origins.is_empty() || !one.field.starts_with("spec.triggers[");
        let refused = self.about(Concern::Refused).next();
        refused.or_else(|| self.about(Concern::Unknown).find(is_needed))
    }

    /// The autoscaler with a reference to its ScaledObject, which has this name.
    pub fn owned_autoscaler(&self, name: &str) -> Value {
        let mut hpa = self.autoscaler();
        hpa["metadata"]["ownerReferences"] = json!([{"kind": SCALED_OBJECT, "name": name}]);
        hpa
    }

    /// The remarks of one type.
    pub fn about(&self, concern: Concern) -> impl Iterator<Item = &Remark> {
        let all = self.remarks.iter();
        all.filter(move |remark| remark.concern == concern)
    }
}

fn hpa(object: &Value, min: i32, max: i32, metrics: &[Value]) -> Value {
    let target = &object["spec"]["scaleTargetRef"];
    let config = &object["spec"]["advanced"]["horizontalPodAutoscalerConfig"];
    let or = |value: &Value, default: &str| text(value).unwrap_or_else(|| default.to_owned());
    let mut hpa = json!({
        "apiVersion": "autoscaling/v2",
        "kind": AUTOSCALER,
        "metadata": {"name": flyball_api::keda::hpa_name(object)},
        "spec": {
            "scaleTargetRef": {
                "apiVersion": or(&target["apiVersion"], "apps/v1"),
                "kind": or(&target["kind"], "Deployment"),
                "name": or(&target["name"], ""),
            },
            "minReplicas": min,
            "maxReplicas": max,
            "metrics": metrics,
        },
    });

    if let Some(behavior) = fields::behavior(&config["behavior"]) {
        hpa["spec"]["behavior"] = behavior;
    }
    if let Some(namespace) = object["metadata"].get("namespace") {
        hpa["metadata"]["namespace"] = namespace.clone();
    }
    hpa
}

/// Reads `scalingModifiers`, whose metric replaces all others but those of whole pods.
fn composite(
    object: &Value,
    metrics: &mut Vec<Metric>,
    remarks: &mut Remarks,
) -> Option<Composite> {
    let modifiers = &object["spec"]["advanced"]["scalingModifiers"];
    let path = |name: &str| format!("{MODIFIERS}.{name}");

    for (origin, metric) in &*metrics {
        if metric["type"] == "ContainerResource" {
            let message = "with a formula, KEDA leaves out a trigger that has containerName";
            remarks.add(
                Concern::Ineffective,
                origin,
                message,
                "remove containerName",
            );
        }
    }
    metrics.retain(|(_, metric)| metric["type"] == "Resource");

    let formula = text(&modifiers["formula"]).unwrap_or_default();
    let sources = trigger::written(&object["spec"]).iter();
    let sources = sources.filter(|one| !trigger::is_resource(one));
    let names: Vec<String> = sources.filter_map(|one| text(&one["name"])).collect();
    match Formula::parse(&formula, &names) {
        Err(FormulaError::Invalid(why)) if !has_variable(&formula) && is_whole(object) => {
            let message = format!("the formula is invalid: {why}");
            let advice = "write a formula that makes a number of the names of the triggers";
            remarks.add(Concern::Refused, &path("formula"), message, advice);
        }
        Err(error) => {
            let message = format!("the formula can't be computed here: {error}");
            let advice =
                "to simulate it, use only arithmetic, conditions, and min, max or the like";
            remarks.add(Concern::Unknown, &path("formula"), message, advice);
        }
        Ok(_) => {}
    }

    let mut number = |name: &str, is_valid: fn(f64) -> bool, default: &str| {
        let written = text(&modifiers[name]).unwrap_or_else(|| default.to_owned());
        let number = written.parse().ok().filter(|number| is_valid(*number));
        if number.is_none() && is_whole(object) {
            remarks.unusable(&path(name), &written, "write a number above zero");
        }
        number
    };
    let target = number("target", |target| target >= 0.001, "")?;
    let activation = number("activationTarget", f64::is_finite, "0")?;

    let is_total = modifiers["metricType"] == "Value";
    let milli = (target * 1000.0) as i64;
    let metric = trigger::external(object, COMPOSITE_METRIC, milli, is_total);
    metrics.push((MODIFIERS.to_owned(), metric));
    Some(Composite {
        formula,
        activation_milli: (activation * 1000.0).round() as i64,
    })
}

fn has_formula(spec: &Value) -> bool {
    text(&spec["advanced"]["scalingModifiers"]["formula"]).is_some()
}

/// Whether the manifest has a target. Otherwise it may be a patch.
fn is_whole(object: &Value) -> bool {
    !object["spec"]["scaleTargetRef"].is_null()
}

/// Upstream: `verifyName` in `apis/keda/v1alpha1/scaledobject_webhook.go`. The name becomes the value of a label.
fn check_names(object: &Value, remarks: &mut Remarks) {
    const LENGTH_MAX: usize = 63;

    let is_too_long = |name: &str| name.len() > LENGTH_MAX && !has_variable(name);
    let name = object::name(object);
    let hpa = flyball_api::keda::hpa_name(object);

    if is_too_long(name) {
        let message = format!(
            "its name has {} characters, and KEDA allows {LENGTH_MAX}",
            name.len()
        );
        remarks.add(Concern::Refused, "metadata.name", message, "shorten it");
    } else if is_too_long(&hpa) {
        let message = format!(
            "the name of its HPA has {} characters, and KEDA 2.21 allows {LENGTH_MAX}",
            hpa.len()
        );
        let advice = "set a shorter spec.advanced.horizontalPodAutoscalerConfig.name";
        remarks.add(Concern::Removed, "metadata.name", message, advice);
    }
}

/// Its fields have other names and meanings, so nothing is said about them.
fn is_of_keda_1(object: &Value) -> bool {
    object["apiVersion"] == "keda.k8s.io/v1alpha1"
}

/// A value as text, without the blanks around it; `None` if it is missing or empty.
fn text(value: &Value) -> Option<String> {
    let text = match value {
        Value::Null => return None,
        Value::String(text) => text.trim().to_owned(),
        other => other.to_string(),
    };
    (!text.is_empty()).then_some(text)
}

#[cfg(test)]
mod tests;
