//! The fields of a ScaledObject with their types, and what an API server with KEDA's CustomResourceDefinition reports about them.

use flyball_api::field::FieldErrorKind;
use flyball_api::quantity::Quantity;
use serde_json::Value;

use super::{ANNOTATION_PREFIX, is_of_keda_1, is_whole, text};
use crate::advice::spellings;
use crate::autoscaler::RULES_MAX;
use crate::partial::has_variable;
use crate::{Fault, Node, Problem};

#[derive(Clone, Copy)]
enum Type {
    Any,
    Text,
    Flag,
    Amount,
    /// A whole number from this one on.
    From(i32),
    OneOf(&'static [&'static str]),
    /// Any names, with texts.
    Texts,
    List(&'static Self),
    /// The fields, and how many of the first ones are required.
    Fields(&'static [(&'static str, Self)], usize),
}

use Type::{Amount, Any, Fields, Flag, From, List, OneOf, Text, Texts};

const ROOT: Type = Fields(
    &[
        ("apiVersion", Any),
        ("kind", Any),
        ("metadata", Any),
        ("spec", SPEC),
        ("status", Any),
    ],
    0,
);
const SPEC: Type = Fields(
    &[
        ("scaleTargetRef", TARGET),
        ("triggers", List(&TRIGGER)),
        ("minReplicaCount", From(0)),
        ("maxReplicaCount", From(1)),
        ("idleReplicaCount", From(0)),
        ("pollingInterval", From(1)),
        ("cooldownPeriod", From(0)),
        ("initialCooldownPeriod", From(0)),
        ("fallback", FALLBACK),
        ("advanced", ADVANCED),
    ],
    0,
);
const TARGET: Type = Fields(
    &[
        ("name", Text),
        ("apiVersion", Text),
        ("kind", Text),
        ("envSourceContainerName", Text),
    ],
    1,
);
const TRIGGER: Type = Fields(
    &[
        ("type", Text),
        ("metadata", Texts),
        ("name", Text),
        (
            "metricType",
            OneOf(&["AverageValue", "Value", "Utilization"]),
        ),
        ("useCachedMetrics", Flag),
        (
            "authenticationRef",
            Fields(&[("name", Text), ("kind", Text)], 1),
        ),
    ],
    2,
);
const FALLBACK: Type = Fields(
    &[
        ("failureThreshold", From(0)),
        ("replicas", From(0)),
        ("behavior", OneOf(&FALLBACK_BEHAVIORS)),
    ],
    2,
);
const FALLBACK_BEHAVIORS: [&str; 5] = [
    "static",
    "currentReplicas",
    "currentReplicasIfHigher",
    "currentReplicasIfLower",
    "scalingModifiers",
];
const ADVANCED: Type = Fields(
    &[
        ("horizontalPodAutoscalerConfig", CONFIG),
        ("restoreToOriginalReplicaCount", Flag),
        ("scalingModifiers", MODIFIERS),
    ],
    0,
);
const CONFIG: Type = Fields(&[("name", Text), ("behavior", BEHAVIOR)], 0);
const MODIFIERS: Type = Fields(
    &[
        ("formula", Text),
        ("target", Text),
        ("activationTarget", Text),
        ("metricType", OneOf(&["AverageValue", "Value"])),
    ],
    0,
);
const BEHAVIOR: Type = Fields(&[("scaleUp", RULES), ("scaleDown", RULES)], 0);
const RULES: Type = Fields(
    &[
        ("stabilizationWindowSeconds", From(0)),
        ("selectPolicy", OneOf(&["Max", "Min", "Disabled"])),
        ("policies", List(&POLICY)),
        ("tolerance", Amount),
    ],
    0,
);
const POLICY: Type = Fields(
    &[
        ("type", OneOf(&["Pods", "Percent"])),
        ("value", From(1)),
        ("periodSeconds", From(1)),
    ],
    3,
);

/// Fields of an HPA that people write into the spec, with what a ScaledObject has for them.
const OF_AN_HPA: [(&str, &str); 4] = [
    ("minReplicas", "minReplicaCount"),
    ("maxReplicas", "maxReplicaCount"),
    ("metrics", "triggers"),
    (
        "behavior",
        "it below advanced.horizontalPodAutoscalerConfig",
    ),
];

/// The names of the fields that a ScaledObject may have at a path such as `spec.triggers[0]`.
pub fn fields(path: &str) -> Vec<&'static str> {
    let mut steps = path.split(['.', '[']).filter(|step| !step.is_empty());
    let found = steps.try_fold(ROOT, |of, step| match of {
        List(element) => Some(*element),
        Fields(fields, _) => named(fields, step),
        _ => None,
    });
    match found {
        Some(Fields(fields, _)) => fields.iter().map(|(name, _)| *name).collect(),
        _ => Vec::new(),
    }
}

/// Unknown and missing fields of a ScaledObject, and values that don't fit their fields.
pub fn problems(node: &Node) -> Vec<Problem> {
    let object = node.to_value();
    if is_of_keda_1(&object) {
        return Vec::new();
    }

    let mut walk = Walk {
        found: Vec::new(),
        is_whole: is_whole(&object),
    };
    walk.kept(&object, ROOT, "");
    let annotations = object["metadata"]["annotations"].as_object();
    for (name, value) in annotations.into_iter().flatten() {
        if name.starts_with(ANNOTATION_PREFIX) {
            walk.kept(value, Text, &format!("metadata.annotations.{name}"));
        }
    }

    let placed = |(field, fault, message, advice): FieldProblem| {
        let at = node.place_of(&field);
        Problem {
            line: at.line,
            column: at.column,
            object: text(&object["metadata"]["name"]).unwrap_or_default(),
            field,
            fault,
            message,
            advice,
        }
    };
    walk.found.into_iter().take(RULES_MAX).map(placed).collect()
}

/// A `behavior` without unknown fields, which a server drops, and without values that can't be read.
pub(super) fn behavior(written: &Value) -> Option<Value> {
    Walk::default().kept(written, BEHAVIOR, "")
}

fn named(fields: &[(&str, Type)], name: &str) -> Option<Type> {
    let found = fields.iter().find(|(known, _)| *known == name);
    found.map(|(_, of)| *of)
}

/// A problem without its place: field, type, message and advice.
type FieldProblem = (String, Fault, String, String);

#[derive(Default)]
struct Walk {
    found: Vec<FieldProblem>,
    /// Whether required fields must be there.
    is_whole: bool,
}

impl Walk {
    /// Checks a value, and returns the part of it that has the right types.
    fn kept(&mut self, value: &Value, of: Type, path: &str) -> Option<Value> {
        let name = path.rsplit(['.', '/']).next().unwrap_or(path);
        let mut add = |fault, message: String, advice: String| {
            self.found.push((path.to_owned(), fault, message, advice));
        };

        let wanted = match (of, value) {
            (Any, _) | (_, Value::Null) => return None,
            (_, Value::String(text)) if has_variable(text) => return None,
            (Text, Value::String(_)) | (Flag, Value::Bool(_)) | (Amount, Value::Number(_)) => {
                return Some(value.clone());
            }
            (Amount, Value::String(text)) if Quantity::parse(text).is_ok() => {
                return Some(value.clone());
            }
            (From(least), _) if value.as_i64().is_some_and(|it| i32::try_from(it).is_ok()) => {
                if value.as_i64() < Some(least.into()) {
                    let fault = Fault::Rule(FieldErrorKind::Invalid);
                    let advice = format!("write {least} or more");
                    add(fault, format!("{name} can't be {value}"), advice);
                }
                return Some(value.clone());
            }
            (OneOf(words), Value::String(word)) => {
                if !word.is_empty() && !words.contains(&word.as_str()) {
                    let fault = Fault::Rule(FieldErrorKind::NotSupported);
                    let advice = format!("write one of {}", words.join(", "));
                    add(fault, format!("{name} can't be {value}"), advice);
                }
                return Some(value.clone());
            }
            (List(element), Value::Array(all)) => {
                let all = all.iter().enumerate();
                let kept = |(at, one)| self.kept(one, *element, &format!("{path}[{at}]"));
                return Some(all.filter_map(kept).collect());
            }
            (Texts, Value::Object(all)) => {
                for (name, text) in all {
                    self.kept(text, Text, &format!("{path}.{name}"));
                }
                return Some(value.clone());
            }
            (Fields(fields, required), Value::Object(_)) => {
                return Some(self.object(value, fields, required, path));
            }
            (Text | OneOf(_), _) => "a text in quotes",
            (Flag, _) => "true or false",
            (Amount, _) => "a number such as 0.05",
            (From(_), _) => "a whole number without quotes",
            (List(_), _) => "a list",
            (Texts | Fields(..), _) => "an object",
        };

        let message = format!("{name} has a value of the wrong type");
        add(Fault::WrongType, message, format!("write {wanted}"));
        None
    }

    fn object(
        &mut self,
        object: &Value,
        fields: &[(&str, Type)],
        required: usize,
        path: &str,
    ) -> Value {
        let below = |name: &str| format!("{path}.{name}").trim_start_matches('.').to_owned();
        for (name, _) in &fields[..required] {
            if self.is_whole && object[*name].is_null() {
                let fault = Fault::Rule(FieldErrorKind::Required);
                let message = format!("{name} is missing");
                let advice = format!("add {name}");
                self.found.push((below(name), fault, message, advice));
            }
        }

        let mut kept = serde_json::Map::new();
        for (name, value) in object.as_object().into_iter().flatten() {
            let field = below(name);
            if let Some(of) = named(fields, name) {
                let value = self.kept(value, of, &field);
                kept.extend(value.map(|value| (name.clone(), value)));
                continue;
            }

            let known: Vec<_> = fields.iter().map(|(known, _)| *known).collect();
            let of_an_hpa = OF_AN_HPA.iter().find(|(of_an_hpa, _)| of_an_hpa == name);
            let of_an_hpa = of_an_hpa.filter(|_| path == "spec").map(|(_, own)| *own);
            let near = || spellings(name, known.iter().copied()).first().copied();
            let advice = of_an_hpa.or_else(near).map_or_else(
                || format!("the possible fields are {}", known.join(", ")),
                |meant| format!("write {meant}"),
            );
            let message = format!("unknown field {field:?}");
            self.found
                .push((field, Fault::UnknownField, message, advice));
        }
        kept.into()
    }
}
