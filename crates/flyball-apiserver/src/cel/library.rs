//! The functions of expressions. Most come from `kube_cel`, which has Kubernetes' library; the few
//! that are called most are here, because they are faster.

use std::collections::BTreeMap;

use kube_cel::KubeCelExt as _;
use kube_cel::cel::common::ast::{CallExpr, Expr};
use kube_cel::cel::{Context, IdedExpr, Value};
use regex::Regex;

use super::run::{Failure, Outcome};

/// Prefixes of functions, which are not variables.
const SPACES: [&str; 6] = ["sets", "optional", "ip", "format", "lists", "strings"];
/// Names for the arguments of a call; no function of the library takes more.
const ARGUMENTS: [&str; 6] = ["@0", "@1", "@2", "@3", "@4", "@5"];

/// The compiled patterns of one evaluation, because loops use the same ones again.
#[derive(Default)]
pub(super) struct Regexes(BTreeMap<String, Regex>);

thread_local! {
    /// Created once, because that registers a hundred functions.
    static LIBRARY: Context<'static> = Context::default().with_all();
}

/// Whether `name` is the prefix of functions, as in `sets.contains(a, b)`.
pub(super) fn is_space(name: &str) -> bool {
    SPACES.contains(&name)
}

/// The cost of reading a value: 1 for a simple one, 1 for ten characters of text, the sum of the parts for others.
/// Upstream: `StringTraversalCostFactor`.
pub(super) fn size(value: &Value) -> u64 {
    let text = |length: usize| length as u64 / 10 + 1;
    match value {
        Value::String(one) => text(one.len()),
        Value::Bytes(bytes) => text(bytes.len()),
        Value::List(items) => items.iter().map(size).fold(1, u64::saturating_add),
        Value::Map(map) => map.map.values().map(size).fold(1, u64::saturating_add),
        _ => 1,
    }
}

/// The cost of a call: usually that of reading its arguments. Some functions return much larger
/// values, a new pattern costs as much as a thousand steps, and calling the library some ten.
pub(super) fn cost(regexes: &Regexes, name: &str, values: &[Value]) -> u64 {
    let product = |one: usize, other: usize| (one as u64).saturating_mul(other as u64) / 10;
    let more = match (name, values) {
        ("size", [Value::List(_) | Value::Map(_)]) | ("dyn", _) => return 1,
        ("size" | "startsWith" | "endsWith" | "contains", _) => 1,
        ("matches", [_, Value::String(pattern)]) if regexes.0.contains_key(&**pattern) => 1,
        ("matches", _) => 1000,
        ("find" | "findAll", _) => 100,
        ("range", [Value::Int(count)]) => u64::try_from(*count).unwrap_or(0),
        ("replace", [Value::String(text), _, Value::String(by), ..]) => {
            product(text.len() + 1, by.len())
        }
        ("join", [Value::List(items), Value::String(between)]) => {
            product(items.len(), between.len())
        }
        _ => 10,
    };
    values.iter().map(size).fold(more, u64::saturating_add)
}

/// Calls a function. `values` are its receiver, if there is one, and its arguments.
pub(super) fn call(
    regexes: &mut Regexes,
    space: Option<&str>,
    call: &CallExpr,
    values: Vec<Value>,
) -> Outcome {
    let answer = match (call.func_name.as_str(), values.as_slice()) {
        _ if space.is_some() => None,
        ("dyn", [one]) => Some(one.clone()),
        ("size", [Value::List(items)]) => Some(count(items.len())),
        ("size", [Value::Map(map)]) => Some(count(map.map.len())),
        ("size", [Value::String(text)]) => Some(count(text.chars().count())),
        ("startsWith", [Value::String(text), Value::String(part)]) => {
            Some(text.starts_with(part.as_str()).into())
        }
        ("endsWith", [Value::String(text), Value::String(part)]) => {
            Some(text.ends_with(part.as_str()).into())
        }
        ("contains", [Value::String(text), Value::String(part)]) => {
            Some(text.contains(part.as_str()).into())
        }
        ("matches", [Value::String(text), Value::String(pattern)]) => {
            Some(regexes.get(pattern)?.is_match(text).into())
        }
        _ => None,
    };

    match answer {
        Some(value) => Ok(value),
        None => of_library(space, call, values),
    }
}

impl Regexes {
    fn get(&mut self, pattern: &str) -> Result<&Regex, Failure> {
        if !self.0.contains_key(pattern) {
            let regex = Regex::new(pattern).map_err(|error| Failure::Error(error.to_string()))?;
            self.0.insert(pattern.to_owned(), regex);
        }
        Ok(&self.0[pattern])
    }
}

/// Calls a function that parses a text, such as `timestamp`.
pub(super) fn read(function: &str, text: &str) -> Outcome {
    let call = CallExpr {
        func_name: function.to_owned(),
        ..CallExpr::default()
    };
    of_library(None, &call, vec![text.into()])
}

fn count(length: usize) -> Value {
    Value::Int(i64::try_from(length).unwrap_or(i64::MAX))
}

fn of_library(space: Option<&str>, call: &CallExpr, values: Vec<Value>) -> Outcome {
    if values.len() > ARGUMENTS.len() {
        return Err(Failure::no_such_overload());
    }

    let named = |name: &str| IdedExpr {
        id: 0,
        expr: Expr::Ident(name.to_owned()),
    };
    let mut arguments = ARGUMENTS[..values.len()].iter().map(|name| named(name));
    let target = match space {
        Some(space) => Some(named(space)),
        None if call.target.is_some() => arguments.next(),
        None => None,
    };
    let call = IdedExpr {
        id: 0,
        expr: Expr::Call(CallExpr {
            func_name: call.func_name.clone(),
            target: target.map(Box::new),
            args: arguments.collect(),
        }),
    };

    LIBRARY.with(|library| {
        let mut scope = library.new_inner_scope();
        for (name, value) in ARGUMENTS.iter().zip(values) {
            scope.add_variable_from_value(*name, value);
        }
        Ok(Value::resolve(&call, &scope)?)
    })
}
