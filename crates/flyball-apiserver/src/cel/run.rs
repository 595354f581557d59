//! Evaluates expressions. It goes through the parsed tree, counts the cost and stops at a limit,
//! which the evaluator of the `cel` crate does not do; values and functions come from that crate.
//! Source: cel-go interpreter, runtimecost.go; apiserver apis/cel/config.go. Common operations have
//! the costs of cel-go; for others the cost depends on the size of the arguments.

use std::sync::Arc;

use kube_cel::cel::common::ast::{
    CallExpr, ComprehensionExpr, EntryExpr, Expr, IdedExpr, LiteralValue, SelectExpr, operators,
};
use kube_cel::cel::objects::{Key, Map, OptionalValue};
use kube_cel::cel::{ExecutionError, Value};

use super::library::{self, Regexes};

/// The cost limit of one expression. Upstream: `PerCallLimit`.
const CALL_COST_MAX: u64 = 1_000_000;
/// The cost of creating a list or a map. Upstream: `ListCreateBaseCost`, `MapCreateBaseCost`.
const LIST_COST: u64 = 10;
const MAP_COST: u64 = 30;
/// The variable in which the parser's macros store their intermediate result.
const RESULT: &str = "@result";

/// Why an expression has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Failure {
    /// An error with the message of cel-go. `&&` and `||` ignore it if the other side decides.
    Error(String),
    /// It exceeds the cost limit.
    TooCostly,
}

impl Failure {
    pub(super) fn no_such_overload() -> Self {
        Self::Error("no such overload".to_owned())
    }

    fn no_such_key(key: &str) -> Self {
        Self::Error(format!("no such key: {key}"))
    }
}

impl std::fmt::Display for Failure {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Error(why) => f.write_str(why),
            Self::TooCostly => f.write_str("operation cancelled: actual cost limit exceeded"),
        }
    }
}

impl From<ExecutionError> for Failure {
    fn from(error: ExecutionError) -> Self {
        Self::Error(match error {
            ExecutionError::NoSuchKey(key) => return Self::no_such_key(&key),
            ExecutionError::DivisionByZero(_) => "division by zero".to_owned(),
            ExecutionError::RemainderByZero(_) => "modulus by zero".to_owned(),
            ExecutionError::Overflow(..) => "integer overflow".to_owned(),
            ExecutionError::FunctionError { message, .. } => message,
            _ => return Self::no_such_overload(),
        })
    }
}

pub(super) type Outcome = Result<Value, Failure>;

/// The variables of an expression.
pub(crate) trait Names {
    /// The value of a variable; `None` if it does not exist.
    fn value(&self, name: &str) -> Option<Value>;

    /// The value of `variables.NAME`, which is computed when it is first used.
    fn composed(&self, name: &str) -> Outcome {
        Err(Failure::no_such_key(name))
    }
}

/// No names at all.
#[cfg(test)]
pub(super) struct Nothing;

#[cfg(test)]
impl Names for Nothing {
    fn value(&self, _name: &str) -> Option<Value> {
        None
    }
}

/// One evaluation.
pub(super) struct Run<'a> {
    names: &'a dyn Names,
    /// The variables of the enclosing loops, the innermost last. The intermediate result of a loop may be an error that a later item makes irrelevant.
    locals: Vec<(&'a str, Outcome)>,
    regexes: Regexes,
    spent: u64,
}

impl<'a> Run<'a> {
    pub(super) fn new(names: &'a dyn Names) -> Self {
        Self {
            names,
            locals: Vec::new(),
            regexes: Regexes::default(),
            spent: 0,
        }
    }

    pub(super) const fn spent(&self) -> u64 {
        self.spent
    }

    fn spend(&mut self, cost: u64) -> Result<(), Failure> {
        // Stop before doing something too expensive, and count no more than the limit.
        self.spent = self.spent.saturating_add(cost).min(CALL_COST_MAX + 1);
        if self.spent > CALL_COST_MAX {
            return Err(Failure::TooCostly);
        }
        Ok(())
    }

    pub(super) fn value(&mut self, expr: &'a Expr) -> Outcome {
        match expr {
            Expr::Literal(literal) => Ok(constant(literal)),
            Expr::Ident(name) => self.variable(name),
            Expr::Select(select) => self.select(select),
            Expr::Call(call) => self.call(call),
            Expr::Comprehension(fold) => self.fold(fold),
            Expr::List(list) => {
                self.spend(LIST_COST)?;
                let items = list.elements.iter().map(|item| self.value(&item.expr));
                Ok(Value::List(Arc::new(items.collect::<Result<_, _>>()?)))
            }
            Expr::Map(map) => {
                self.spend(MAP_COST)?;
                let entries = map.entries.iter().map(|entry| self.entry(&entry.expr));
                let map = Arc::new(entries.collect::<Result<_, _>>()?);
                Ok(Value::Map(Map { map }))
            }
            Expr::Struct(_) | Expr::Unspecified => Err(Failure::no_such_overload()),
        }
    }

    fn entry(&mut self, entry: &'a EntryExpr) -> Result<(Key, Value), Failure> {
        let EntryExpr::MapEntry(entry) = entry else {
            return Err(Failure::no_such_overload());
        };
        let key = self.value(&entry.key.expr)?;
        let key = key.try_into().map_err(|_| Failure::no_such_overload())?;
        Ok((key, self.value(&entry.value.expr)?))
    }

    fn variable(&mut self, name: &'a str) -> Outcome {
        self.spend(1)?;
        if let Some((_, value)) = self.locals.iter().rev().find(|(local, _)| *local == name) {
            return value.clone();
        }
        let undeclared = || Failure::Error(format!("no such attribute(s): {name}"));
        self.names.value(name).ok_or_else(undeclared)
    }

    fn is_local(&self, name: &str) -> bool {
        self.locals.iter().any(|(local, _)| *local == name)
    }

    fn select(&mut self, select: &'a SelectExpr) -> Outcome {
        self.spend(1)?;
        if matches!(&select.operand.expr, Expr::Ident(name) if name == "variables") {
            return if select.test {
                Ok(true.into())
            } else {
                self.names.composed(&select.field)
            };
        }
        let operand = self.value(&select.operand.expr)?;
        let found = member(&operand, &select.field);
        match operand {
            _ if select.test => Ok(found.is_some().into()),
            Value::Opaque(_) => Ok(optional(found)),
            _ => found.ok_or_else(|| Failure::no_such_key(&select.field)),
        }
    }

    fn truth(&mut self, expr: &'a IdedExpr) -> Result<bool, Failure> {
        match self.value(&expr.expr)? {
            Value::Bool(truth) => Ok(truth),
            _ => Err(Failure::no_such_overload()),
        }
    }

    /// `&&` and `||`: if one side decides, an error of the other is ignored.
    fn vote(&mut self, sides: [&'a IdedExpr; 2], deciding: bool) -> Outcome {
        let mut failure = None;
        for side in sides {
            match self.truth(side) {
                Ok(truth) if truth == deciding => return Ok(deciding.into()),
                Ok(_) => {}
                Err(Failure::TooCostly) => return Err(Failure::TooCostly),
                Err(error) => failure = failure.or(Some(error)),
            }
        }
        failure.map_or(Ok((!deciding).into()), Err)
    }

    fn call(&mut self, call: &'a CallExpr) -> Outcome {
        match (call.func_name.as_str(), call.args.as_slice()) {
            (operators::LOGICAL_AND, [left, right]) => self.vote([left, right], false),
            (operators::LOGICAL_OR, [left, right]) => self.vote([left, right], true),
            (operators::CONDITIONAL, [condition, yes, no]) => {
                let branch = if self.truth(condition)? { yes } else { no };
                self.value(&branch.expr)
            }
            (operators::NOT_STRICTLY_FALSE, [one]) => {
                self.spend(1)?;
                match self.truth(one) {
                    Err(Failure::TooCostly) => Err(Failure::TooCostly),
                    answer => Ok(answer.unwrap_or(true).into()),
                }
            }
            (operators::LOGICAL_NOT, [one]) => {
                self.spend(1)?;
                Ok((!self.truth(one)?).into())
            }
            // The intermediate result of a loop is moved instead of copied, because nothing else uses it during this step.
            (operators::ADD, [left, right]) if is_result(left) => {
                self.spend(2)?;
                let so_far = self
                    .locals
                    .iter_mut()
                    .rev()
                    .find(|(name, _)| *name == RESULT);
                let so_far = so_far.map(|(_, value)| std::mem::replace(value, Ok(Value::Null)));
                let so_far = so_far.unwrap_or_else(|| Err(Failure::no_such_overload()))?;
                Ok((so_far + self.value(&right.expr)?)?)
            }
            (name, [left, right]) if call.target.is_none() && is_operator(name) => {
                let left = self.value(&left.expr)?;
                let right = self.value(&right.expr)?;
                self.binary(name, left, right)
            }
            _ => self.function(call),
        }
    }

    fn binary(&mut self, name: &str, left: Value, right: Value) -> Outcome {
        use std::cmp::Ordering::{Equal, Greater, Less};

        let compared = |allowed: [std::cmp::Ordering; 2]| match left.partial_cmp(&right) {
            Some(ordering) => Ok(allowed.contains(&ordering).into()),
            None => Err(Failure::no_such_overload()),
        };

        self.spend(match name {
            operators::INDEX | operators::OPT_INDEX | operators::OPT_SELECT => 1,
            operators::ADD => library::size(&left).saturating_add(library::size(&right)),
            operators::IN if matches!(right, Value::Map(_)) => 1,
            operators::IN => library::size(&right),
            _ => library::size(&left).min(library::size(&right)),
        })?;

        match name {
            operators::EQUALS => Ok((left == right).into()),
            operators::NOT_EQUALS => Ok((left != right).into()),
            operators::LESS => compared([Less, Less]),
            operators::LESS_EQUALS => compared([Less, Equal]),
            operators::GREATER => compared([Greater, Greater]),
            operators::GREATER_EQUALS => compared([Greater, Equal]),
            operators::ADD => Ok((left + right)?),
            operators::SUBSTRACT => Ok((left - right)?),
            operators::MULTIPLY => Ok((left * right)?),
            operators::DIVIDE => Ok((left / right)?),
            operators::MODULO => Ok((left % right)?),
            operators::IN => match &right {
                Value::List(items) => Ok(items.contains(&left).into()),
                Value::Map(_) => Ok(indexed(&right, &left)?.is_some().into()),
                _ => Err(Failure::no_such_overload()),
            },
            operators::INDEX => match (indexed(&left, &right)?, &left, &right) {
                (found, Value::Opaque(_), _) => Ok(optional(found)),
                (Some(found), ..) => Ok(found),
                (None, Value::List(_), Value::Int(index)) => {
                    Err(Failure::Error(format!("index out of bounds: {index}")))
                }
                (None, _, Value::String(key)) => Err(Failure::no_such_key(key)),
                (None, ..) => Err(Failure::no_such_overload()),
            },
            _ => Ok(optional(indexed(&left, &right)?)),
        }
    }

    fn function(&mut self, call: &'a CallExpr) -> Outcome {
        let mut values = Vec::with_capacity(call.args.len() + 1);
        let space = match call.target.as_deref().map(|target| &target.expr) {
            // `sets.contains(a, b)`: a function of the library, not a variable.
            Some(Expr::Ident(name)) if library::is_space(name) && !self.is_local(name) => {
                Some(name.as_str())
            }
            Some(target) => {
                values.push(self.value(target)?);
                None
            }
            None => None,
        };
        for argument in &call.args {
            values.push(self.value(&argument.expr)?);
        }
        self.spend(library::cost(&self.regexes, &call.func_name, &values))?;
        library::call(&mut self.regexes, space, call, values)
    }

    fn fold(&mut self, fold: &'a ComprehensionExpr) -> Outcome {
        let items = match self.value(&fold.iter_range.expr)? {
            Value::List(items) => items,
            Value::Map(map) => {
                let mut keys: Vec<&Key> = map.map.keys().collect();
                keys.sort_unstable();
                Arc::new(keys.into_iter().map(Value::from).collect())
            }
            _ => return Err(Failure::no_such_overload()),
        };
        let first = self.value(&fold.accu_init.expr);
        let outer = self.locals.len();
        self.locals.push((&fold.accu_var, first));
        let outcome = self.repeat(fold, &items);
        self.locals.truncate(outer);
        outcome
    }

    fn repeat(&mut self, fold: &'a ComprehensionExpr, items: &[Value]) -> Outcome {
        let result = self.locals.len() - 1;
        for item in items {
            if !self.truth(&fold.loop_cond)? {
                break;
            }
            self.locals.push((&fold.iter_var, Ok(item.clone())));
            let step = self.value(&fold.loop_step.expr);
            self.locals.truncate(result + 1);
            if step == Err(Failure::TooCostly) {
                return step;
            }
            self.locals[result].1 = step;
        }
        self.value(&fold.result.expr)
    }
}

fn constant(literal: &LiteralValue) -> Value {
    // Use the crate's own conversion; it cannot fail for a constant.
    Value::try_from(literal.to_val().as_ref()).unwrap_or(Value::Null)
}

fn is_result(expr: &IdedExpr) -> bool {
    matches!(&expr.expr, Expr::Ident(name) if name == RESULT)
}

fn is_operator(name: &str) -> bool {
    !name.starts_with(|first: char| first.is_ascii_alphabetic())
}

fn optional(value: Option<Value>) -> Value {
    Value::Opaque(Arc::new(
        value.map_or_else(OptionalValue::none, OptionalValue::of),
    ))
}

/// The field of a map, or of an optional map.
fn member(value: &Value, name: &str) -> Option<Value> {
    match value {
        Value::Map(map) => map.get(&Key::from(name)).cloned(),
        Value::Opaque(opaque) => {
            let inner = opaque.downcast_ref::<OptionalValue>()?.value()?;
            member(inner, name)
        }
        _ => None,
    }
}

/// The item of a list or the value of a key; `None` if it does not exist.
fn indexed(value: &Value, index: &Value) -> Result<Option<Value>, Failure> {
    match (value, index) {
        (Value::List(items), Value::Int(index)) => {
            let index = usize::try_from(*index).ok();
            Ok(index.and_then(|index| items.get(index)).cloned())
        }
        (Value::Map(map), index) => {
            let key: Key = (index.clone())
                .try_into()
                .map_err(|_| Failure::no_such_overload())?;
            Ok(map.get(&key).cloned())
        }
        (Value::Opaque(opaque), index) => match opaque.downcast_ref::<OptionalValue>() {
            Some(inner) => inner
                .value()
                .map_or(Ok(None), |inner| indexed(inner, index)),
            None => Err(Failure::no_such_overload()),
        },
        _ => Err(Failure::no_such_overload()),
    }
}

#[cfg(test)]
mod tests;
