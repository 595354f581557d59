//! Further statements: known traps that are at work in this decision, each with the field to change. What the answer and the
//! steps say already isn't repeated.
//!
//! A note must be about this autoscaler now. General advice belongs in the manual, or in a rule of the linter.

pub(crate) mod assist;
pub(crate) mod doubts;
pub(crate) mod keda;
pub(crate) mod memory_metric;
pub(crate) mod owner;
mod pods;
mod requests;
mod rules;
mod status;
mod values;

use std::collections::BTreeSet;

pub(crate) use pods::{percent, whose};
pub(crate) use requests::unit;
pub(crate) use values::{AGE_MAX, adapter, old};

use crate::statement::Statement;
use crate::view::View;

/// How many further statements an explanation has.
const NOTES_MAX: usize = 5;

/// The most important statements that `said` doesn't have yet.
pub(crate) fn notes(view: &View<'_>, said: &BTreeSet<&'static str>) -> Vec<Statement> {
    // What breaks the autoscaler or misleads it comes first, what is merely good to know last.
    let all = [
        status::before(view),
        whose(view),
        requests::notes(view),
        memory_metric::notes(view).into_iter().collect(),
        values::notes(view),
        pods::load(view),
        view.situation.around.rescales.note().into_iter().collect(),
        rules::notes(view),
        status::after(view),
    ];
    let mut said = said.clone();
    let mut notes = Vec::new();
    for note in all.into_iter().flatten() {
        let is_new = note.ids.iter().any(|id| !said.contains(id));
        if is_new && notes.len() < NOTES_MAX {
            said.extend(note.ids.iter().copied());
            notes.push(note);
        }
    }
    notes
}
