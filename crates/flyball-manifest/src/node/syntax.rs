//! Calls the YAML parser with limits for size and depth, and explains its errors. It knows no kinds.

use std::thread;

use serde_saphyr::budget::BudgetBreach;
use serde_saphyr::options::DuplicateKeyPolicy;
use serde_saphyr::{Error, Spanned, UserMessageFormatter};

use super::{Place, Written};
use crate::advice;
use crate::stream::Document;

/// The highest nesting level. CustomResourceDefinitions with pods in their schema can have 50.
const DEPTH_MAX: usize = 100;
/// The levels that are read on the caller's stack. In a debug build, each needs 43 KB, and a thread has 2 MB.
const DEPTH_USUAL: usize = 40;
/// The stack for deeper documents, in bytes.
const DEEP_STACK: usize = 16 << 20;
/// The highest number of values in one document, including those repeated by aliases. This is
/// enough for about 4,000 autoscalers with their status.
const NODES_MAX: usize = 500_000;
/// The highest number of values that aliases may repeat.
const REPEATED_MAX: usize = 50_000;

/// The only document of a text.
pub(super) fn read(text: &str) -> Result<Spanned<Written>, Box<Error>> {
    parse(text, DEPTH_USUAL).or_else(|error| {
        if !is_too_deep(&error) {
            return Err(error);
        }
        // A browser has no threads.
        let deep = thread::scope(|scope| {
            let thread = thread::Builder::new().stack_size(DEEP_STACK);
            let thread = thread.spawn_scoped(scope, || parse(text, DEPTH_MAX));
            thread.ok()?.join().ok()
        });
        deep.unwrap_or(Err(error))
    })
}

fn parse(text: &str, depth: usize) -> Result<Spanned<Written>, Box<Error>> {
    let options = serde_saphyr::options! {
        legacy_octal_numbers: true,
        with_snippet: false,
        emit_comments: false,
        duplicate_keys: DuplicateKeyPolicy::PassThrough,
        budget: serde_saphyr::budget! {
            max_depth: depth,
            max_nodes: NODES_MAX,
            max_events: 3 * NODES_MAX,
        },
        alias_limits: serde_saphyr::alias_limits! {
            max_total_replayed_events: REPEATED_MAX,
        },
    };
    serde_saphyr::from_str_with_options(text, options).map_err(Box::new)
}

fn is_too_deep(error: &Error) -> bool {
    matches!(error.budget_breach(), Some(BudgetBreach::Depth { .. }))
}

/// The first no-break space up to this line of the document, if it is in this line or the one
/// before. Text copied from web pages has them.
pub(super) fn space(document: &Document<'_>, line: usize) -> Option<Place> {
    let lines = document.text.split_inclusive('\n').take(line);
    let (before, near): (Vec<_>, Vec<_>) =
        lines.enumerate().partition(|(index, _)| index + 2 < line);
    let near = near.into_iter().map(|(_, text)| text).collect::<String>();
    let before: String = before.into_iter().map(|(_, text)| text).collect();
    let at = near.find('\u{a0}')?;
    Some(document.start.after(&before).after(&near[..at]))
}

/// The reason without its position, which is relative to the start of the document, and what to do.
pub(super) fn explained(error: &Error) -> (String, &'static str) {
    match error.original_error() {
        Error::AliasReplayLimitExceeded { .. } => {
            let why = format!("aliases repeat more than {REPEATED_MAX} values");
            (why, "replace aliases with their values")
        }
        Error::Budget {
            breach: BudgetBreach::Depth { .. },
            ..
        } => {
            let why = format!("it has more than {DEPTH_MAX} levels of nesting");
            (why, "reduce the nesting; no manifest needs as much")
        }
        Error::Budget { .. } => {
            let why = format!("it has more than {NODES_MAX} values, or too many aliases");
            (why, advice::SPLIT)
        }
        _ => {
            let text = error.render_with_formatter(&UserMessageFormatter);
            let end = text.find(" at line ").unwrap_or(text.len());
            (text[..end].to_owned(), advice::SYNTAX)
        }
    }
}
