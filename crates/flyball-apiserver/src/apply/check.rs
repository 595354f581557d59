//! Checks a configuration against its schema before it is merged. Source: structured-merge-diff `typed/validate.go`.

use std::collections::BTreeSet;

use flyball_api::go_text::quote;
use serde_json::Value;

use super::fields::name_text;
use super::schema::{Form, Type};
use crate::patch::golang;

/// The problems of a configuration, as upstream lists them; `None` if there are none.
pub(super) fn problems(of: Type<'_>, value: &Value) -> Option<String> {
    let mut problems = Vec::new();
    check(of, value, "", &mut problems);
    match problems.as_slice() {
        [] => None,
        [one] => Some(one.clone()),
        several => Some(format!("errors:\n  {}", several.join("\n  "))),
    }
}

fn check(of: Type<'_>, value: &Value, path: &str, problems: &mut Vec<String>) {
    if let Some(why) = mismatch(of, value) {
        return problems.push(problem(path, &why));
    }

    match value {
        Value::Object(object) => {
            for (name, value) in object {
                let path = format!("{path}.{name}");
                match of.field(name) {
                    Some((of, _)) => check(of, value, &path, problems),
                    None => return problems.push(problem(&path, "field not declared in schema")),
                }
            }
        }
        Value::Array(items) => {
            let form = of.form(value);
            let mut names = BTreeSet::new();
            for (index, item) in items.iter().enumerate() {
                let place = if matches!(form, Form::Leaf | Form::Map) {
                    format!("[{index}]")
                } else {
                    match of.element_name(form, item) {
                        Ok(name) => name_text(&name),
                        Err(why) => {
                            return problems
                                .push(problem(path, &format!("element {index}: {why}")));
                        }
                    }
                };

                if !names.insert(place.clone()) {
                    let why = format!("duplicate entries for key {place}");
                    problems.push(problem(path, &why));
                }
                check(of.element(), item, &format!("{path}{place}"), problems);
            }
        }
        _ => {}
    }
}

fn problem(path: &str, why: &str) -> String {
    let separator = if path.is_empty() { "" } else { ": " };
    format!("{path}{separator}{why}")
}

/// Why the value does not have the declared type. Null has every type.
fn mismatch(of: Type<'_>, value: &Value) -> Option<String> {
    let fits = match of.scalar()? {
        "object" => value.is_object(),
        "array" => value.is_array(),
        "string" => value.is_string(),
        "boolean" => value.is_boolean(),
        _ => value.is_number(),
    };
    if fits || value.is_null() {
        return None;
    }

    let shown = || golang::text(value);
    Some(match of.scalar()? {
        "object" => format!("expected map, got &{{{}}}", shown()),
        "array" => format!("expected list, got &{{{}}}", shown()),
        "string" => {
            let value = value.as_str().map_or_else(shown, quote);
            format!("expected string, got &value.valueUnstructured{{Value:{value}}}")
        }
        "boolean" => format!("expected boolean, got &{{{}}}", shown()),
        _ => format!(
            "expected numeric (int or float), got {}",
            golang::type_name(value)
        ),
    })
}
