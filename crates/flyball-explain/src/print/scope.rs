//! Says where a summary looked, and lists once what it could not read.

use super::overview::Row;
use crate::input::bundle::Bundle;
use crate::input::unread::{NotRead, not_checked};

/// What one run has checked.
#[derive(Clone, Debug, Default)]
pub struct Scope {
    /// `None` for all.
    pub namespace: Option<String>,
    /// What was not read, apart from what the rows have. Without ScaledObjects, for example, a row can be missing.
    pub unread: Vec<NotRead>,
}

impl Scope {
    pub(crate) fn text(&self, rows: &[Row]) -> String {
        let place = match &self.namespace {
            Some(name) => format!("Checked only namespace {name}; -A checks all."),
            None => "Checked all namespaces.".to_owned(),
        };

        let unread = rows.iter().flat_map(|row| &row.unread).chain(&self.unread);
        followed_by(&place, not_checked(unread))
    }
}

/// The same for files.
pub(super) fn of_files(bundle: &Bundle) -> String {
    followed_by("Checked only the files.", not_checked(&bundle.absent()))
}

fn followed_by(place: &str, not_checked: Option<String>) -> String {
    not_checked.map_or_else(|| place.to_owned(), |more| format!("{place} {more}"))
}
