//! The controls of the web UI: the field of the scenario that each one changes, and the format of
//! its values. The web UI has their labels.

use std::collections::BTreeMap;

use flyball_api::InputError;
use flyball_manifest::{field, keda};
use flyball_scenario::scenario::read::{Document, FIELDS};
use flyball_scenario::scenario::scaled::{scaled, written};
use flyball_scenario::scenario::unit::Seconds;
use flyball_workloads::load::curve::amount;
use serde::Serialize;
use serde_json::{Value, json};

use crate::target::Target;

/// New values by the names of controls; null removes the field. A field of the autoscaler without a
/// control has its path as the name, such as `spec.metrics`, and one of the workload `deployment.` before its path. For any workload but the first, its index comes before the name: `1.startup`.
pub(crate) type Changes = BTreeMap<String, Value>;

/// The name of the change that has the fields of a better setting. It is applied before the
/// controls.
const TUNED: &str = "tuned";

/// One control.
struct Control {
    name: &'static str,
    /// The path of the field, as for [`Document::set`].
    path: &'static str,
    form: Form,
    /// The default as JSON; `null` if the default depends on other fields.
    unset: &'static str,
}

/// How the web UI's value is converted for the scenario.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    /// It is not converted.
    Plain,
    /// From seconds to a duration such as `1m30s`.
    Time,
    /// From cores to a quantity.
    Cores,
    /// From any other number to a quantity.
    Amount,
    /// From a name in [`TRAFFIC`] to a load.
    Traffic,
}

/// Loads by name: the two of the article, and other typical ones.
const TRAFFIC: [(&str, &str); 5] = [
    (
        "ramp",
        r#"{"ramp":{"from":"2400m","to":"7200m","start":"1m","end":"6m"}}"#,
    ),
    (
        "spike",
        r#"{"spike":{"base":"2400m","peak":"9600m","start":"1m","end":"4m"}}"#,
    ),
    ("constant", r#""2400m""#),
    (
        "wave",
        r#"{"sine":{"low":"2400m","high":"7200m","period":"5m","peak":"2m"}}"#,
    ),
    (
        "noise",
        r#"{"sum":["3200m",{"noise":{"amplitude":"1200m","every":"15s"}}]}"#,
    ),
];

const fn control(
    name: &'static str,
    path: &'static str,
    form: Form,
    unset: &'static str,
) -> Control {
    Control {
        name,
        path,
        form,
        unset,
    }
}

/// In the order in which they are applied: a section comes before its fields, and `behavior` before
/// `window`, which depends on it. The defaults are those of kube-controller-manager's flags and of
/// the API.
const CONTROLS: [Control; 32] = [
    control("traffic", "load.cpu", Form::Traffic, "null"),
    control(
        "target",
        "hpa.spec.metrics[0].resource.target.averageUtilization",
        Form::Plain,
        "null",
    ),
    control(
        "externalTarget",
        "hpa.spec.metrics[0].external.target.averageValue",
        Form::Amount,
        "null",
    ),
    control(
        "podsTarget",
        "hpa.spec.metrics[0].pods.target.averageValue",
        Form::Amount,
        "null",
    ),
    control(
        "objectTarget",
        "hpa.spec.metrics[0].object.target.averageValue",
        Form::Amount,
        "null",
    ),
    control("tolerance", "controller.tolerance", Form::Plain, "0.1"),
    control("startup", "startup", Form::Time, "null"),
    control(
        "missing",
        "controller.missingPods",
        Form::Plain,
        r#""count""#,
    ),
    control(
        "profile",
        "controller.profile",
        Form::Plain,
        r#""upstream""#,
    ),
    control("period", "controller.syncPeriod", Form::Time, "15"),
    control(
        "initialization",
        "controller.cpuInitializationPeriod",
        Form::Time,
        "300",
    ),
    control(
        "readiness",
        "controller.initialReadinessDelay",
        Form::Time,
        "30",
    ),
    control("min", "hpa.spec.minReplicas", Form::Plain, "1"),
    control("max", "hpa.spec.maxReplicas", Form::Plain, "null"),
    control(
        "ownPeriod",
        "hpa.spec.syncPeriodSeconds",
        Form::Plain,
        "null",
    ),
    control("behavior", "hpa.spec.behavior", Form::Plain, "null"),
    control(
        "window",
        "controller.downscaleStabilization",
        Form::Time,
        "300",
    ),
    control(
        "upWindow",
        "hpa.spec.behavior.scaleUp.stabilizationWindowSeconds",
        Form::Plain,
        "null",
    ),
    control(
        "upTolerance",
        "hpa.spec.behavior.scaleUp.tolerance",
        Form::Plain,
        "null",
    ),
    control(
        "upSelect",
        "hpa.spec.behavior.scaleUp.selectPolicy",
        Form::Plain,
        "null",
    ),
    control(
        "upPolicies",
        "hpa.spec.behavior.scaleUp.policies",
        Form::Plain,
        "null",
    ),
    control(
        "downWindow",
        "hpa.spec.behavior.scaleDown.stabilizationWindowSeconds",
        Form::Plain,
        "null",
    ),
    control(
        "downTolerance",
        "hpa.spec.behavior.scaleDown.tolerance",
        Form::Plain,
        "null",
    ),
    control(
        "downSelect",
        "hpa.spec.behavior.scaleDown.selectPolicy",
        Form::Plain,
        "null",
    ),
    control(
        "downPolicies",
        "hpa.spec.behavior.scaleDown.policies",
        Form::Plain,
        "null",
    ),
    control("replicas", "deployment.spec.replicas", Form::Plain, "1"),
    control(
        "request",
        "deployment.spec.template.spec.containers[0].resources.requests.cpu",
        Form::Cores,
        "null",
    ),
    control("shutdown", "shutdown", Form::Time, "1"),
    control("scrapeInterval", "scrape.interval", Form::Time, "0"),
    control("scrapeLag", "scrape.lag", Form::Time, "0"),
    control("duration", "duration", Form::Time, "null"),
    control("seed", "seed", Form::Plain, "0"),
];

/// The state of a control.
#[derive(Debug, PartialEq, Serialize)]
pub(crate) struct Setting {
    /// The current value, which may be a default. Null if there is none, or if the control can't
    /// show it.
    value: Value,
    /// Whether the scenario has the field.
    is_set: bool,
    /// Why the value is not allowed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) problem: Option<String>,
    /// Why the control has nothing to change in this scenario.
    #[serde(skip_serializing_if = "Option::is_none")]
    idle: Option<&'static str>,
}

/// Applies changes to a scenario.
///
/// # Errors
/// A text that describes which change is not possible and why.
pub(crate) fn apply(document: &mut Document, changes: &Changes) -> Result<(), InputError> {
    let mut by_workload = BTreeMap::<usize, Changes>::new();
    for (name, value) in changes {
        let indexed = name.split_once('.');
        let indexed = indexed.and_then(|(index, name)| Some((index.parse().ok()?, name)));
        let (workload, name) = indexed.unwrap_or((0, name));
        let own = by_workload.entry(workload).or_default();
        own.insert(name.to_owned(), value.clone());
    }

    let mut all = by_workload.iter();
    all.try_for_each(|(workload, changes)| apply_to(document, *workload, changes))
}

fn apply_to(document: &mut Document, workload: usize, changes: &Changes) -> Result<(), InputError> {
    let full = |path: &str| full_path(workload, path);
    if let Some(fields) = changes.get(TUNED) {
        let fields = serde_json::from_value(fields.clone()).map_err(InputError::new)?;
        let hpa = &document.value()["workloads"][workload]["hpa"];
        let patched = flyball_manifest::change::patched(hpa, &fields)?;
        document.try_set(&full("hpa"), patched)?;
    }

    for (name, value) in changes.iter().filter(|(name, _)| *name != TUNED) {
        if name.starts_with("spec.") {
            let is_amount = name.ends_with(".averageValue") && value.is_number();
            let form = if is_amount { Form::Amount } else { Form::Plain };
            document.try_set(&full(&format!("hpa.{name}")), form.written(value)?)?;
        } else if name.starts_with("deployment.spec.") {
            document.try_set(&full(name), value.clone())?;
        } else if CONTROLS.iter().all(|control| control.name != name) {
            return Err(format!("there is no control {name}").into());
        }
    }

    for control in &CONTROLS {
        let own = &document.value()["workloads"][workload];
        // The user may have set it for other files, or for an earlier text.
        let value = changes.get(control.name);
        let Some(value) = value.filter(|_| control.lack(own).is_none()) else {
            continue;
        };
        let mut written = control.form.written(value)?;
        if control.form == Form::Traffic {
            written = as_high_as(&written, &own["load"]["cpu"]);
        }

        // The stabilization window of the manifest takes precedence over the controller's, so that
        // one is changed if it exists.
        if control.name == "window" && !written.is_null() && !own_window(own).is_null() {
            document.try_set(&full(DOWN_WINDOW), value.clone())?;
        } else {
            document.try_set(&full(control.path), written)?;
        }
    }

    Ok(())
}

/// The name of a control of the workload with this index.
pub(crate) fn for_workload(workload: usize, name: &str) -> String {
    match workload {
        0 => name.to_owned(),
        _ => format!("{workload}.{name}"),
    }
}

/// Whether a field is one of the whole scenario.
fn is_shared(path: &str) -> bool {
    FIELDS.iter().any(|field| path.starts_with(field))
}

fn full_path(workload: usize, path: &str) -> String {
    if is_shared(path) {
        path.to_owned()
    } else {
        format!("workloads[{workload}].{path}")
    }
}

/// A quantity or a number as a number.
pub(crate) fn number(written: &Value) -> Option<f64> {
    Some(amount(written).ok()? as f64 / 1e9)
}

/// The changes with these fields of a workload's autoscaler, and without the controls that would undo them.
pub(crate) fn tuned(
    changes: &Changes,
    workload: usize,
    fields: &BTreeMap<String, Value>,
) -> Changes {
    let mut changes = changes.clone();
    for (field, value) in fields {
        let control = of_field(field);
        let window = (control == Some("downWindow")).then_some("window");
        for name in [Some(&**field), control, window].into_iter().flatten() {
            changes.remove(&for_workload(workload, name));
        }
        let all = changes.entry(for_workload(workload, TUNED));
        if let Some(all) = all.or_insert_with(|| json!({})).as_object_mut() {
            all.insert(field.clone(), value.clone());
        }
    }
    changes
}

/// Sets a field of a workload's manifest, such as `deployment.spec.replicas`, and removes the control that would undo that.
pub(crate) fn set_in_workload(changes: &mut Changes, workload: usize, path: &str, value: Value) {
    if let Some(control) = of_field(path) {
        changes.remove(&for_workload(workload, control));
    }
    changes.insert(for_workload(workload, path), value);
}

const DOWN_WINDOW: &str = "hpa.spec.behavior.scaleDown.stabilizationWindowSeconds";

fn own_window(workload: &Value) -> &Value {
    &workload["hpa"]["spec"]["behavior"]["scaleDown"]["stabilizationWindowSeconds"]
}

/// A load of this shape that begins with the same amount as the scenario's own.
fn as_high_as(traffic: &Value, own: &Value) -> Value {
    match (first_amount(own), first_amount(traffic)) {
        (Some(own), Some(first)) if own > 0.0 && first > 0.0 => scaled(traffic, own / first),
        _ => traffic.clone(),
    }
}

/// The first amount of a curve.
fn first_amount(curve: &Value) -> Option<f64> {
    let first = match curve {
        Value::Object(fields) => match fields.iter().next()? {
            (_, Value::Array(list)) if list.first()?.is_array() => &list[0][1],
            (_, Value::Array(list)) => return first_amount(list.first()?),
            (_, Value::Object(shape)) => ["from", "base", "low"]
                .into_iter()
                .find_map(|field| shape.get(field))?,
            _ => return None,
        },
        amount => amount,
    };
    let nano = amount(first).ok()?;
    Some(nano as f64)
}

/// The control of a field of the first workload, or of one of its manifests.
pub(crate) fn of_field(field: &str) -> Option<&'static str> {
    let field = field.strip_prefix("workloads[0].").unwrap_or(field);
    let manifests = ["", "hpa.", "deployment."];
    let is_of = |control: &&Control| {
        let fields = manifests.iter();
        let mut fields = fields.filter_map(|manifest| control.path.strip_prefix(manifest));
        fields.any(|own| own == field)
    };
    CONTROLS.iter().find(is_of).map(|control| control.name)
}

/// The states of all controls for a scenario.
pub(crate) fn settings(scenario: &Value) -> BTreeMap<String, Setting> {
    let mut settings = BTreeMap::new();
    let workloads = scenario["workloads"].as_array().map_or(0, Vec::len);
    for index in 0..workloads.clamp(1, crate::prepared::WORKLOADS_MAX) {
        // Each autoscaler can have its own window.
        let is_own = |it: &&Control| index == 0 || !is_shared(it.path) || it.name == "window";
        for control in CONTROLS.iter().filter(is_own) {
            settings.insert(
                for_workload(index, control.name),
                control.setting(scenario, index),
            );
        }
    }

    for target in Target::all(scenario).into_iter().flatten() {
        settings.entry(target.control).or_insert_with(|| Setting {
            value: target.value.into(),
            is_set: true,
            problem: None,
            idle: None,
        });
    }
    settings
}

impl Control {
    fn setting(&self, scenario: &Value, index: usize) -> Setting {
        let workload = &scenario["workloads"][index];
        let written = scenario.pointer(&field::pointer(&full_path(index, self.path)));
        let value = match written {
            _ if self.name == "window" && !own_window(workload).is_null() => {
                own_window(workload).clone()
            }
            Some(written) => self.form.shown(written),
            // This can't fail, because it is a constant in this file.
            None => serde_json::from_str(self.unset).unwrap_or_default(),
        };
        Setting {
            value,
            is_set: written.is_some(),
            problem: None,
            idle: self.lack(workload).or_else(|| self.overridden(workload)),
        }
    }

    /// Why the workload doesn't have the field.
    fn lack(&self, workload: &Value) -> Option<&'static str> {
        let spec = &workload["hpa"]["spec"];
        match self.name {
            _ if workload.is_null() => None,
            _ if self.path.starts_with("hpa.") && workload["hpa"].is_null() => {
                Some("The workload has no autoscaler.")
            }
            _ if self.path.starts_with("hpa.")
                && workload["hpa"]["kind"] == keda::SCALED_OBJECT =>
            {
                Some("This is a ScaledObject: change it in the scenario's text.")
            }
            "target" if spec["metrics"][0]["resource"]["target"]["type"] != "Utilization" => Some(
                "The first metric names no utilization: change its target in the scenario's text.",
            ),
            "traffic" if workload["load"]["cpu"].is_null() => {
                Some("The load is not CPU: change it in the scenario's text.")
            }
            _ => None,
        }
    }

    /// Why a flag of the controller has no effect on the workload.
    fn overridden(&self, workload: &Value) -> Option<&'static str> {
        let spec = &workload["hpa"]["spec"];
        let has_tolerance = |way: &str| !spec["behavior"][way]["tolerance"].is_null();

        match self.name {
            "tolerance" if has_tolerance("scaleUp") && has_tolerance("scaleDown") => {
                Some("behavior sets both tolerances, so the flag has no effect.")
            }
            "period" if !spec["syncPeriodSeconds"].is_null() => {
                Some("The autoscaler has its own sync period, so the flag has no effect.")
            }
            _ => None,
        }
    }
}

impl Form {
    fn written(self, value: &Value) -> Result<Value, InputError> {
        match self {
            _ if value.is_null() => Ok(Value::Null),
            Self::Plain => Ok(value.clone()),
            Self::Time => {
                let seconds: Seconds =
                    serde_json::from_value(value.clone()).map_err(InputError::new)?;
                Ok(seconds.to_string().into())
            }
            Self::Cores => {
                let cores = value.as_f64().ok_or("cores must be a number")?;
                Ok(format!("{}m", (cores * 1000.0).round()).into())
            }
            Self::Amount => {
                let amount = value.as_f64().ok_or("the amount must be a number")?;
                Ok(written(amount * 1000.0).into())
            }
            Self::Traffic => TRAFFIC
                .iter()
                .find(|(name, _)| value == name)
                .and_then(|(_, load)| serde_json::from_str(load).ok())
                .ok_or_else(|| format!("there is no traffic with the name {value}").into()),
        }
    }

    fn shown(self, written: &Value) -> Value {
        match self {
            Self::Plain => written.clone(),
            Self::Time => serde_json::from_value::<Seconds>(written.clone())
                .map_or(Value::Null, |seconds| json!(seconds.0)),
            Self::Cores | Self::Amount => json!(number(written)),
            Self::Traffic => TRAFFIC
                .iter()
                .find(|(_, load)| {
                    let load = serde_json::from_str::<Value>(load);
                    load.is_ok_and(|load| as_high_as(&load, written) == *written)
                })
                .map_or(Value::Null, |(name, _)| json!(name)),
        }
    }
}
