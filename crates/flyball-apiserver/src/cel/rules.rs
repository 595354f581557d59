//! The rules of schemas, `x-kubernetes-validations`: compiled once, and evaluated for every value
//! whose schema has rules. Source: apiextensions apiserver/schema/cel/validation.go.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use flyball_api::InputError;
use flyball_api::field::{BadValue, FieldError, FieldErrorKind, FieldPath};
use flyball_manifest::field;
use kube_cel::cel::Value;
use kube_cel::cel::objects::OptionalValue;
use serde_json::Value as Json;

use super::program::Program;
use super::run::{Failure, Names};
use super::value::typed;
use super::{BUDGET, message};

/// The rules of a schema, compiled.
pub(crate) struct Rules {
    schema: Json,
    root: Node,
}

impl fmt::Debug for Rules {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Rules")
    }
}

/// The rules of one part of a schema and everything below it; parts without rules are left out.
#[derive(Default)]
struct Node {
    rules: Vec<Rule>,
    properties: BTreeMap<String, Node>,
    items: Option<Box<Node>>,
    additional: Option<Box<Node>>,
    all_of: Vec<(usize, Node)>,
}

struct Rule {
    /// The rule as written in the schema.
    said: Json,
    program: Result<Program, InputError>,
    message: Option<Program>,
    is_transition: bool,
}

/// A value, its old value and its path.
#[derive(Clone, Copy)]
struct Place<'a> {
    schema: &'a Json,
    value: &'a Json,
    old: Option<&'a Json>,
    path: &'a str,
}

struct Selves {
    this: Value,
    old: Option<Value>,
}

impl Names for Selves {
    fn value(&self, name: &str) -> Option<Value> {
        match name {
            "self" => Some(self.this.clone()),
            "oldSelf" => self.old.clone(),
            _ => None,
        }
    }
}

impl Rules {
    /// The rules of an `openAPIV3Schema`; `None` when it has none.
    pub(crate) fn of(schema: &Json) -> Option<Self> {
        Some(Self {
            root: Node::of(schema)?,
            schema: schema.clone(),
        })
    }

    /// Adds the problems that the rules find in `object`; `old` is the old object. If earlier
    /// checks found values of the wrong type, rules are not evaluated.
    pub(crate) fn check(&self, object: &Json, old: Option<&Json>, problems: &mut Vec<FieldError>) {
        let blocks = |problem: &FieldError| {
            matches!(
                problem.kind,
                FieldErrorKind::NotSupported
                    | FieldErrorKind::Required
                    | FieldErrorKind::TooLong
                    | FieldErrorKind::TooMany
                    | FieldErrorKind::TypeInvalid
            )
        };
        if problems.iter().any(blocks) {
            let why = "some validation rules were not checked because the object was invalid; correct the existing errors to complete validation";
            problems.push(field::invalid(
                FieldPath::nil().to_string(),
                Json::Null,
                why,
            ));
            return;
        }

        let place = Place {
            schema: &self.schema,
            value: object,
            old,
            path: "",
        };
        let mut check = Check {
            budget: BUDGET,
            problems,
        };
        // If the budget was exceeded, the last problem reports it.
        let _ = check.node(&self.root, place);
    }
}

impl Node {
    fn of(schema: &Json) -> Option<Self> {
        schema.as_object()?;
        let rules = schema["x-kubernetes-validations"].as_array();
        let boxed = |schema: &Json| Self::of(schema).map(Box::new);
        let properties = schema["properties"].as_object().into_iter().flatten();
        let all_of = schema["allOf"].as_array().into_iter().flatten().enumerate();
        let node = Self {
            rules: rules.into_iter().flatten().map(Rule::of).collect(),
            properties: properties
                .filter_map(|(name, schema)| Some((name.clone(), Self::of(schema)?)))
                .collect(),
            items: boxed(&schema["items"]),
            additional: boxed(&schema["additionalProperties"]),
            all_of: all_of
                .filter_map(|(index, schema)| Some((index, Self::of(schema)?)))
                .collect(),
        };
        let is_empty = node.rules.is_empty()
            && node.properties.is_empty()
            && node.items.is_none()
            && node.additional.is_none()
            && node.all_of.is_empty();
        (!is_empty).then_some(node)
    }
}

impl Rule {
    fn of(said: &Json) -> Self {
        let program = Program::parse(said["rule"].as_str().unwrap_or_default());
        let message = said["messageExpression"].as_str();
        Self {
            is_transition: program.as_ref().is_ok_and(|rule| rule.names("oldSelf")),
            program,
            message: message.and_then(|text| Program::parse(text).ok()),
            said: said.clone(),
        }
    }

    /// The name of the rule in problems. Upstream: `ruleErrorString`.
    fn title(&self) -> &str {
        let text = |field: &str| self.said[field].as_str().unwrap_or_default().trim();
        match text("message") {
            "" => text("rule"),
            message => message,
        }
    }

    fn problem(&self, place: Place<'_>, detail: String) -> FieldError {
        let mut path = place.path.to_owned();
        if let Some(below) = self.said["fieldPath"].as_str() {
            path = format!("{path}.{}", below.trim_start_matches('.'));
        }
        let path = at(&path);
        let value = match (place.schema["type"].as_str(), place.value) {
            (Some("object" | "array"), _) => BadValue::Omitted,
            (_, Json::String(text)) => BadValue::Text(text.clone()),
            (_, value) => BadValue::Json(value.clone()),
        };
        match self.said["reason"].as_str() {
            Some("FieldValueRequired") => FieldError::required(&path, detail),
            Some("FieldValueForbidden") => FieldError::forbidden(&path, detail),
            Some("FieldValueDuplicate") => FieldError::duplicate(&path, value),
            _ => FieldError::invalid(&path, value, detail),
        }
    }
}

fn at(path: &str) -> FieldPath {
    match path.trim_start_matches('.') {
        "" => FieldPath::nil(),
        path => FieldPath::new(path),
    }
}

/// The budget is used up, so no more rules are evaluated.
struct OutOfBudget;

struct Check<'a> {
    budget: u64,
    problems: &'a mut Vec<FieldError>,
}

impl Check<'_> {
    fn node(&mut self, node: &Node, place: Place<'_>) -> Result<(), OutOfBudget> {
        // Rules for a value that may be null are at its parent.
        if place.value.is_null() {
            return Ok(());
        }

        if !node.rules.is_empty() {
            self.rules(&node.rules, place)?;
        }
        for (index, branch) in &node.all_of {
            let schema = &place.schema["allOf"][index];
            self.node(branch, Place { schema, ..place })?;
        }

        match place.value {
            Json::Array(items) => self.items(node, place, items),
            Json::Object(fields) => {
                for (name, value) in fields {
                    let old = place.old.and_then(|old| old.get(name));
                    let (below, schema, path) = match (node.properties.get(name), &node.additional)
                    {
                        (Some(below), _) => {
                            let schema = &place.schema["properties"][name];
                            (below, schema, format!("{}.{name}", place.path))
                        }
                        (None, Some(below)) => {
                            let schema = &place.schema["additionalProperties"];
                            (&**below, schema, format!("{}[{name}]", place.path))
                        }
                        (None, None) => continue,
                    };
                    let path = &path;
                    self.node(
                        below,
                        Place {
                            schema,
                            value,
                            old,
                            path,
                        },
                    )?;
                }
                Ok(())
            }
            _ => Ok(()),
        }
    }

    fn items(&mut self, node: &Node, place: Place<'_>, items: &[Json]) -> Result<(), OutOfBudget> {
        let Some(below) = &node.items else {
            return Ok(());
        };
        for (index, value) in items.iter().enumerate() {
            let place = Place {
                schema: &place.schema["items"],
                value,
                old: same_item(place, value),
                path: &format!("{}[{index}]", place.path),
            };
            self.node(below, place)?;
        }
        Ok(())
    }

    fn rules(&mut self, rules: &[Rule], place: Place<'_>) -> Result<(), OutOfBudget> {
        let old = place.old.filter(|old| !old.is_null());
        let mut selves = Selves {
            this: typed(place.value, place.schema),
            old: None,
        };
        let old = old.map(|old| typed(old, place.schema));
        for rule in rules {
            let is_optional = rule.said["optionalOldSelf"] == true;
            if rule.is_transition && old.is_none() && !is_optional {
                continue;
            }
            selves.old = if is_optional {
                let old = old
                    .clone()
                    .map_or_else(OptionalValue::none, OptionalValue::of);
                Some(Value::Opaque(Arc::new(old)))
            } else {
                old.clone()
            };
            self.rule(rule, place, &selves)?;
        }
        Ok(())
    }

    fn rule(&mut self, rule: &Rule, place: Place<'_>, selves: &Selves) -> Result<(), OutOfBudget> {
        let kind = place.schema["type"].as_str().unwrap_or_default();
        let invalid = |why: String| field::invalid(at(place.path).to_string(), kind, why);
        let program = match &rule.program {
            Ok(program) => program,
            Err(why) => {
                let why = format!("rule compile error: compilation failed: {why}");
                self.problems.push(invalid(why));
                return Ok(());
            }
        };

        let (outcome, cost) = program.run(selves);
        let Some(left) = self.budget.checked_sub(cost) else {
            self.problems.push(invalid(
                "validation failed due to running out of cost budget, no further validation \
                 rules will be run"
                    .to_owned(),
            ));
            return Err(OutOfBudget);
        };
        self.budget = left;

        let title = rule.title();
        match outcome {
            Ok(Value::Bool(true)) => {}
            Ok(_) => {
                let message = rule.message.as_ref().and_then(|text| message(text, selves));
                let said = rule.said["message"].as_str().unwrap_or_default().trim();
                let detail = message.unwrap_or_else(|| match said {
                    "" => format!("failed rule: {title}"),
                    said => said.to_owned(),
                });
                self.problems.push(rule.problem(place, detail));
            }
            Err(Failure::TooCostly) => {
                let why = format!(
                    "'{}': no further validation rules will be run due to call cost exceeds limit for rule: {title}",
                    Failure::TooCostly
                );
                self.problems.push(invalid(why));
                return Err(OutOfBudget);
            }
            Err(Failure::Error(why)) if why == "no such overload" => {
                let why = format!(
                    "'{why}': call arguments did not match a supported operator, function or macro signature for rule: {title}"
                );
                self.problems.push(invalid(why));
            }
            Err(Failure::Error(why)) => {
                self.problems
                    .push(invalid(format!("{why} evaluating rule: {title}")));
            }
        }

        Ok(())
    }
}

/// The old value of an item in a list. Only lists of type `map` have one.
fn same_item<'a>(list: Place<'a>, item: &Json) -> Option<&'a Json> {
    let keys = list.schema["x-kubernetes-list-map-keys"].as_array()?;
    let is_same = |old: &&Json| {
        keys.iter()
            .filter_map(Json::as_str)
            .all(|key| old.get(key) == item.get(key))
    };
    list.old?.as_array()?.iter().find(is_same)
}
