//! CEL expressions about Kubernetes objects, parsed once and evaluated with a cost limit, as upstream does. The language is
//! parsed by the `cel` crate, and Kubernetes' functions are `kube_cel`'s. Source: apiserver pkg/cel, apis/cel/config.go.

mod library;
mod program;
mod rules;
mod run;
mod value;

use kube_cel::cel::Value;

pub(crate) use program::Program;
pub(crate) use rules::Rules;
pub(crate) use run::{Failure, Names};
pub(crate) use value::plain;

/// The cost limit for all rules of one object. Upstream: `RuntimeCELCostBudget`.
pub(crate) const BUDGET: u64 = 10_000_000;
/// Bytes of a message that an expression makes. Upstream: `MaxEvaluatedMessageExpressionSizeBytes`.
const MESSAGE_BYTES_MAX: usize = 5 * 1024;

/// The message that an expression returns, if it is one line of text and not too long.
pub(crate) fn message(program: &Program, names: &dyn Names) -> Option<String> {
    let (Ok(Value::String(text)), _) = program.run(names) else {
        return None;
    };
    let text = text.trim();
    let is_good = !text.is_empty() && text.len() <= MESSAGE_BYTES_MAX && !text.contains('\n');
    is_good.then(|| text.to_owned())
}
