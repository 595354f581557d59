//! Parses expressions into trees, with limits. Not here: what they come to (`run`), whether their names are known (`check`).

use std::fmt;
use std::thread;

use flyball_api::InputError;
use kube_cel::cel::common::ast::{EntryExpr, Expr};
use kube_cel::cel::parser::Parser;
use kube_cel::cel::{IdedExpr, Value};

use super::run::{Failure, Names, Run};

/// The deepest nesting of an expression, because evaluating it needs stack for each level. Upstream: cel-go parser, `maxRecursionDepth`.
const DEPTH_MAX: usize = 250;
/// The most characters that can open a nested level. The parser panics if it runs out of stack, so
/// a text that could do that is refused first: without optimisation, each bracket needs some 110
/// KiB.
const OPENERS_MAX: usize = 2000;
const PARSER_STACK_BYTES: usize = 256 << 20;
const TOO_DEEP: &str = "ERROR: <input>:-1:0: max recursion depth exceeded";

/// An expression, parsed.
pub(crate) struct Program {
    pub(super) root: IdedExpr,
    /// As it was written.
    pub(super) text: String,
}

impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Program({:?})", self.text)
    }
}

impl fmt::Display for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl Program {
    /// Parses `text`.
    ///
    /// # Errors
    /// The errors, with the messages of cel-go.
    pub(crate) fn parse(text: &str) -> Result<Self, InputError> {
        let openers = text.chars().filter(|one| "([{.?+-*/%=<>!".contains(*one));
        if openers.count() > OPENERS_MAX {
            return Err(TOO_DEEP.into());
        }
        let root = thread::scope(|scope| {
            let parser = thread::Builder::new().stack_size(PARSER_STACK_BYTES);
            match parser.spawn_scoped(scope, || parse(text)) {
                Ok(parser) => parser.join().unwrap_or_else(|_| Err(TOO_DEEP.into())),
                Err(error) => Err(format!("no thread to parse with: {error}").into()),
            }
        })?;
        let text = text.to_owned();
        Ok(Self { root, text })
    }

    /// Whether the expression uses a variable.
    pub(super) fn names(&self, variable: &str) -> bool {
        self.root.references().has_variable(variable)
    }

    /// The result of the expression, and its cost.
    pub(crate) fn run(&self, names: &dyn Names) -> (Result<Value, Failure>, u64) {
        let mut run = Run::new(names);
        let outcome = run.value(&self.root.expr);
        (outcome, run.spent())
    }
}

fn parse(text: &str) -> Result<IdedExpr, InputError> {
    let parser = Parser::new()
        .enable_optional_syntax(true)
        .max_recursion_depth(u16::MAX);
    // cel-go puts a space before the line that it shows.
    let mistakes = |errors: String| errors.replace("\n| ", "\n | ");
    let root = parser
        .parse(text)
        .map_err(|errors| mistakes(errors.to_string()))?;
    if depth(&root) > DEPTH_MAX {
        return Err(TOO_DEEP.into());
    }
    Ok(root)
}

fn depth(expr: &IdedExpr) -> usize {
    let below = parts(&expr.expr).into_iter().map(depth);
    below.max().map_or(1, |below| below + 1)
}

/// The direct parts of an expression.
pub(super) fn parts(expr: &Expr) -> Vec<&IdedExpr> {
    match expr {
        Expr::Call(call) => call
            .target
            .as_deref()
            .into_iter()
            .chain(&call.args)
            .collect(),
        Expr::Select(select) => vec![&select.operand],
        Expr::List(list) => list.elements.iter().collect(),
        Expr::Map(map) => {
            let entries = map.entries.iter().map(|entry| match &entry.expr {
                EntryExpr::MapEntry(entry) => vec![&entry.key, &entry.value],
                EntryExpr::StructField(field) => vec![&field.value],
            });
            entries.flatten().collect()
        }
        Expr::Comprehension(fold) => vec![
            &fold.iter_range,
            &fold.accu_init,
            &fold.loop_cond,
            &fold.loop_step,
            &fold.result,
        ],
        Expr::Struct(_) | Expr::Unspecified | Expr::Ident(_) | Expr::Literal(_) => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::super::run::Nothing;
    use super::*;

    #[test]
    fn errors_have_the_messages_of_cel_go() {
        let table = [
            (
                "object.",
                "ERROR: <input>:1:8: Syntax error: no viable alternative at input '.'\n | object.\n | .......^",
            ),
            (
                "has(object)",
                "ERROR: <input>:1:5: invalid argument to has() macro\n | has(object)\n | ....^",
            ),
        ];
        for (text, mistakes) in table {
            assert_eq!(Program::parse(text).unwrap_err().0, mistakes);
        }
    }

    #[test]
    fn an_expression_that_would_exhaust_the_stack_is_refused() {
        let table = [
            ("", ".b"),
            ("", "[b]"),
            ("", " + b"),
            ("b ? b : ", ""),
            ("[", "]"),
            ("!f(", ")"),
            ("b.all(x, ", ")"),
        ];
        for (before, after) in table {
            let parse = |count: usize| {
                let text = format!("{}a{}", before.repeat(count), after.repeat(count));
                Program::parse(&text)
            };
            for count in [DEPTH_MAX + 1, 100_000] {
                assert_eq!(parse(count).unwrap_err().0, TOO_DEEP, "{before}{after}");
            }
            // The deepest allowed nesting, on the stack of a worker thread.
            let most = [DEPTH_MAX - 1, DEPTH_MAX / 2 - 1]
                .into_iter()
                .find_map(|count| parse(count).ok());
            assert!(
                most.is_some_and(|most| most.run(&Nothing).1 > 0),
                "{before}{after}"
            );
        }
    }
}
