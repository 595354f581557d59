//! Fields that a write takes from their managers. Source: structured-merge-diff `merge/update.go` `update`, apimachinery
//! `managedfields/internal/conflict.go`.

use super::fields::{Fields, path_text};
use super::managers::{self, Entry, Managers};
use super::versions::Change;
use crate::refusal::Refusal;

/// A field that belongs to another manager and gets another value.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Conflict {
    /// The other manager, as it is shown.
    manager: String,
    path: Vec<String>,
}

/// Takes the fields that a change sets or removes from all managers except `author`. Returns those that get another value.
pub(super) fn release(
    managers: &mut Managers,
    change: &mut Change<'_>,
    author: Option<&Entry>,
) -> Vec<Conflict> {
    let mut conflicts = Vec::new();

    // Conflicts are shown in this order.
    managers.sort_by(|a, b| a.identity().cmp(&b.identity()));
    managers.retain_mut(|entry| {
        if author.is_some_and(|author| author.is_of(entry)) {
            return true;
        }
        // A version that is not served any more has no managers.
        let Some(difference) = change.difference(&entry.api_version) else {
            return false;
        };

        let taken = entry.fields.common(&difference.changed);
        if !taken.is_empty() {
            let manager = managers::shown(entry);
            let paths = taken.paths().into_iter();
            conflicts.extend(paths.map(|path| Conflict {
                manager: manager.clone(),
                path,
            }));
            entry.fields.remove(&taken);
        }

        entry.fields.remove(&difference.removed);
        !entry.fields.is_empty()
    });

    conflicts
}

/// The conflicts about other fields than these.
pub(super) fn except(mut conflicts: Vec<Conflict>, fields: &Fields) -> Vec<Conflict> {
    conflicts.retain(|conflict| !fields.has(&conflict.path));
    conflicts
}

/// 409 with all conflicts.
pub(super) fn refusal(conflicts: &[Conflict]) -> Refusal {
    let message = match conflicts {
        [one] => format!(
            "1 conflict: conflict with {}: {}",
            one.manager,
            path_text(&one.path)
        ),
        several => {
            let managers = several.chunk_by(|one, next| one.manager == next.manager);
            let managers = managers.map(|of_one| {
                let paths = of_one.iter().map(|one| path_text(&one.path));
                let paths: Vec<String> = paths.collect();
                format!(
                    "conflicts with {}:\n- {}",
                    of_one[0].manager,
                    paths.join("\n- ")
                )
            });
            let managers: Vec<String> = managers.collect();
            format!("{} conflicts: {}", several.len(), managers.join("\n"))
        }
    };

    let causes = conflicts.iter().map(|one| {
        let why = format!("conflict with {}", one.manager);
        (why, path_text(&one.path))
    });
    Refusal::apply_conflict(&format!("Apply failed with {message}"), causes)
}
